"""Exceptions and warnings."""

from __future__ import annotations

import inspect
import warnings
from collections.abc import Sequence
from typing import Any, NamedTuple


class Problem(NamedTuple):
    """An error that the binary reported."""

    setting: str  # JSON pointer, such as "/cluster/nodes"; empty if no setting is concerned
    message: str  # the cause and the suggested fix
    place: str  # "file:line" or the option; may be empty


class ShardsimError(Exception):
    """Base class of the package's exceptions.

    `setting` and `message` are those of the first of `problems`. If only some runs of a sweep failed, `result` has
    the others.
    """

    def __init__(self, text: str, problems: Sequence[Problem] = ()) -> None:
        super().__init__(text)
        self.problems = list(problems)
        self.setting = problems[0].setting if problems else ""
        self.message = problems[0].message if problems else text
        self.result: Any = None  # a SweepResult, whose module depends on this one


class ConfigError(ShardsimError, ValueError):
    """An invalid config, option or input file (exit status 2)."""


class RunError(ShardsimError, RuntimeError):
    """A run or a plug-in failed after the config was accepted."""


class ShardsimWarning(UserWarning):
    """A warning about a config or its results. `setting` is a JSON pointer, or empty."""

    def __init__(self, text: str, setting: str = "") -> None:
        super().__init__(text)
        self.setting = setting


class ExpectationWarning(ShardsimWarning):
    """An `expect` entry failed, or `capacity` found no limit (exit status 3)."""


def warn(warning: ShardsimWarning) -> None:
    """Issues the warning at the first source line outside this package."""
    level, frame = 1, inspect.currentframe()
    while frame is not None and frame.f_globals.get("__name__", "").startswith("shardsim."):
        level, frame = level + 1, frame.f_back
    warnings.warn(warning, stacklevel=level)
