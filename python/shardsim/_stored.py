"""Reads stored files in the current format. The binary migrates older files, and refuses later ones."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

from ._binary import call_binary
from ._errors import ConfigError

FORMAT = 6  # kStoredFormat in sim/tools/results/migrate.h

_FILES_PER_CALL = 100


def _parse(path: Path) -> dict[str, Any]:
    try:
        data = json.loads(path.read_bytes())
    except OSError as error:
        raise ConfigError(f"{path}: can't be read: {error.strerror}") from None
    except ValueError as error:
        raise ConfigError(f"{path}: is not a shardsim result: {error}") from None
    if not isinstance(data, dict):
        raise ConfigError(f"{path}: is not a shardsim result")
    return data


def _migrated_text(paths: Sequence[Path]) -> str:
    output = call_binary(["migrate", *map(str, paths)], progress=False)
    if output.error:
        raise output.error
    return output.stdout


def read_json_files(paths: Sequence[Path]) -> Iterator[dict[str, Any]]:
    """Yields the content of each file."""
    for start in range(0, len(paths), _FILES_PER_CALL):
        stored = [(path, _parse(path)) for path in paths[start:start + _FILES_PER_CALL]]
        others = [path for path, data in stored if data.get("format") != FORMAT]
        migrated = _migrated_text(others) if others else ""
        for path, data in stored:
            if path in others:
                data, end = json.JSONDecoder().raw_decode(migrated)
                migrated = migrated[end:].lstrip()
            if data["format"] != FORMAT:
                raise ConfigError(f"{path}: the binary gives format {data['format']}, but this package reads {FORMAT}")
            yield data


def read_json(path: Path) -> dict[str, Any]:
    return next(read_json_files([path]))


def read_tables(folder: Path) -> dict[str, str]:
    """The texts of `points` and `index` of a finished sweep. A table that was deleted is left out."""
    is_current = _parse(folder / "summary.json").get("format") == FORMAT
    tables = {}
    for name in ("points", "index"):
        path = folder / f"{name}.csv"
        try:
            tables[name] = path.read_text("utf-8") if is_current else _migrated_text([path])
        except (FileNotFoundError, ConfigError):
            if path.exists():
                raise
    return tables
