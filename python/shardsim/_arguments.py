"""Converts Python values to command-line arguments."""

import json
import os
from collections.abc import Iterable, Mapping
from typing import Any


def _json_compatible(value: Any) -> Any:
    if isinstance(value, os.PathLike):
        return os.fspath(value)
    if isinstance(value, Mapping):
        return dict(value)
    if hasattr(value, "tolist"):  # NumPy and pandas
        return value.tolist()
    if isinstance(value, Iterable) and not isinstance(value, bytes):
        return list(value)
    raise TypeError(f"{value!r} can't be written as JSON")


def to_json(value: Any) -> str:
    """One line of JSON. Also accepts paths, iterables and NumPy values."""
    return json.dumps(value, default=_json_compatible, allow_nan=False)


def is_collection(value: object) -> bool:
    return isinstance(value, Iterable) and not isinstance(value, (str, bytes))


def option_arguments(options: Mapping[str, Any]) -> list[str]:
    """`rank_by="p99"` becomes --rank-by=p99, True a flag, a list "1,2", a dict "0=2,7=1"; None and False nothing."""
    arguments = []
    for name, value in options.items():
        option = "--" + name.replace("_", "-")
        if value is None or value is False:
            continue
        if value is True:
            arguments.append(option)
            continue
        if name == "over" and isinstance(value, Mapping):
            arguments += over_arguments(value)
            continue
        if name in ("design", "challenge", "at") and is_collection(value):  # names may have commas
            arguments += [f"{option}={item}" for item in value]
            continue
        if isinstance(value, Mapping):
            value = [f"{key}={item}" for key, item in value.items()]
        if is_collection(value):
            text = ",".join(map(str, value))
        else:
            text = os.fspath(value) if isinstance(value, os.PathLike) else str(value)
        arguments += [f"{option}={text}"] if text else [option, ""]
    return arguments


def set_arguments(settings: Mapping[str, Any]) -> list[str]:
    return [f"--set={setting}={to_json(value)}" for setting, value in settings.items()]


def over_arguments(grid: Mapping[str, Iterable[Any]]) -> list[str]:
    arguments = []
    for setting, values in grid.items():
        if not is_collection(values) or isinstance(values, Mapping):
            raise TypeError(f"{setting}: a swept setting needs a list of values, not {values!r}")
        text = ",".join(map(to_json, values))
        # --over treats every quotation mark as a string's start or end, even an escaped one.
        text = text.replace(r"\\", r"\u005c").replace(r"\"", r"\u0022")
        arguments.append(f"--over={setting}={text}")
    return arguments
