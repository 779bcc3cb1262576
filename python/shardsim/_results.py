"""Result objects: views of the files that the binary wrote."""

from __future__ import annotations

import html
import os
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path, PosixPath
from typing import TYPE_CHECKING, Any

from . import _tables
from ._arguments import option_arguments
from ._binary import call_binary
from ._errors import ConfigError, ShardsimError
from ._stored import read_json, read_json_files, read_tables
from ._tables import Row

if TYPE_CHECKING:
    from pandas import DataFrame

StrPath = str | os.PathLike[str]


def _metrics_with_demand(result: dict[str, Any]) -> dict[str, Any]:
    """The commands address a result's `demand` as a group of its metrics."""
    return dict(result["metrics"]) | ({"demand": result["demand"]} if "demand" in result else {})


class Report(PosixPath):
    """The path of an HTML report. A notebook displays the page itself."""

    def _repr_html_(self) -> str | None:
        if not self.is_file():  # derived paths, such as `parent`, have this class too
            return None
        page = html.escape(self.read_text(encoding="utf-8"))
        return f'<iframe srcdoc="{page}" style="width: 100%; height: 800px; border: 0"></iframe>'


@dataclass(frozen=True)
class FittedConfig:
    """A config file that `fit` wrote. Pass it to `run`, `sweep` or `capacity`."""

    path: Path
    summary: str  # what `fit` found in the data and what it assumed

    def __fspath__(self) -> str:
        return str(self.path)

    def __repr__(self) -> str:
        return self.summary


class Result:
    """A result file or folder. Tables that a kind of result does not have are empty."""

    def __init__(self, path: Path, data: dict[str, Any]) -> None:
        self.path = path
        self.data = data  # the parsed result file, or a sweep's summary.json

    def __fspath__(self) -> str:
        return str(self.path)

    @property
    def answer(self) -> str:
        """The conclusion in words. Its wording is not an interface."""
        return str(self.data.get("answer", ""))

    @cached_property
    def points(self) -> DataFrame:
        """One row per design. Headline metrics also have their short names, such as `max_throughput`."""
        return _tables.with_short_names(self._points())

    @cached_property
    def runs(self) -> DataFrame:
        """One row per run, with every scalar metric."""
        # A sweep's index comes first and takes precedence: it has max throughput from probe runs.
        return _tables.from_rows(row | _tables.scalars(metrics) | row for row, _, metrics in self._runs())

    @cached_property
    def nodes(self) -> DataFrame:
        """One row per run and node."""
        return self._rows_per_run(_tables.node_rows)

    @cached_property
    def timeline(self) -> DataFrame:
        """One row per run and time interval."""
        return self._rows_per_run(_tables.timeline_rows)

    @cached_property
    def tables(self) -> DataFrame:
        """One row per sharding plan and table, the best plan first. Only for a sweep over a schema."""
        plans = self.data.get("sharding", {}).get("plans", [])
        return _tables.from_rows({"plan": plan["name"]} | table for plan in plans for table in plan["tables"])

    @cached_property
    def scorecard(self) -> DataFrame:
        """One row per design and challenge: whether the design holds, or why not. Only for a sweep with challenges."""
        return _tables.from_rows(_tables.scorecard_rows(self.data))

    @cached_property
    def designs(self) -> DataFrame:
        """One row per design of a scorecard: its headroom, growth limit and measurements."""
        return _tables.from_rows(_tables.scored_design_rows(self.data))

    @property
    def breaking_point(self) -> dict[str, Any] | None:
        """The `strengths`, or else the `cores`, with which a `design` has headroom; None if that was not searched."""
        return next((card.get("breaking_point") for card in self.data.get("scorecards", [])), None)

    @property
    def recommended(self) -> str | None:
        """The design that every scorecard of the result recommends; None if there is no such design."""
        names: set[str | None] = {card["recommended"] for card in self.data.get("scorecards", [])}
        return names.pop() if len(names) == 1 else None

    def report(self, out: StrPath | None = None, **options: Any) -> Report:
        """Writes the HTML report, by default beside the result. `options` are those of `shardsim report`."""
        self._check_unchanged()
        beside = self.path.with_name(self.path.name.removesuffix(".json") + ".html")
        page = Report(os.path.abspath(beside if out is None else out))
        output = call_binary(["report", *option_arguments({"out": page, **options}), str(self.path)])
        if output.error:
            raise output.error
        return page

    def __repr__(self) -> str:
        return f"<{type(self).__name__} {self.path}>\n{self.answer}".rstrip()

    def _repr_html_(self) -> str:
        tables = [_tables.scorecard_grid(card) for card in self.data.get("scorecards", [])] or [self.points]
        return f"<p>{html.escape(self.answer)}</p>" + "".join(t.to_html(max_rows=30, max_cols=20) for t in tables)

    def _points(self) -> DataFrame:
        raise NotImplementedError

    def _runs(self) -> Iterator[tuple[Row, Row, dict[str, Any]]]:
        """Yields each run's index row, the columns that identify the run, and its metrics."""
        return iter(())

    def _rows_per_run(self, rows_of: Callable[[dict[str, Any]], list[Row]]) -> DataFrame:
        return _tables.from_rows(key | row for _, key, metrics in self._runs() for row in rows_of(metrics))

    def _check_unchanged(self) -> None:
        """Files are read on demand, so a later call with the same `out` must not pass for this result."""
        current = load(self.path).data
        if current | {"run": None} != self.data | {"run": None}:  # `run` holds wall times
            raise ShardsimError(f"{self.path}: a later call replaced this result; give each call its own `out`")


class RunResult(Result):
    """A single run."""

    @property
    def metrics(self) -> dict[str, Any]:
        """The metrics as nested dicts."""
        return dict(self.data["metrics"])

    @property
    def demand(self) -> dict[str, Any]:
        """The demand on each resource, which may exceed 1, and its parts. Empty if the result has none."""
        return dict(self.data.get("demand", {}))

    def _runs(self) -> Iterator[tuple[Row, Row, dict[str, Any]]]:
        row = {"file": self.path.name, "seed": self.data["seed"], "config_hash": self.data["config_hash"]}
        if searched := self.data.get("max_throughput_per_s"):
            row |= _tables.scalars({"hotspot.max_throughput_per_s": searched[0]})
        yield row, {"seed": row["seed"]}, _metrics_with_demand(self.data)

    def _points(self) -> DataFrame:
        metrics = self.runs.drop(columns=["file", "seed", "config_hash"]).select_dtypes("number")
        means = {f"{name}.mean": value for name, value in metrics.iloc[0].items()}
        bounds = " ".join(f"{name}={bound}" for name, bound in self.data.get("bounds", {}).items())
        summary = _tables.scalars(self.data["summary"]) | {"bounds": bounds} if "summary" in self.data else {}
        return _tables.from_rows([{"design": self.data["name"]} | summary | {"runs": 1} | means])


class SweepResult(Result):
    """A sweep's folder. If the sweep was interrupted, `data` and `points` are empty."""

    def __init__(self, path: Path, data: dict[str, Any]) -> None:
        super().__init__(path, data)
        self._csv = read_tables(path) if data else {}

    def _points(self) -> DataFrame:
        if "points" in self._csv:
            return _tables.from_csv(self._csv["points"])
        if self.data:
            raise ConfigError(f"{self.path}: has no points.csv; run the sweep again to write it")
        return _tables.from_rows([])

    def _runs(self) -> Iterator[tuple[Row, Row, dict[str, Any]]]:
        self._check_unchanged()
        if "index" not in self._csv:
            for file in _run_files(self.path):
                for row, key, metrics in load(file)._runs():
                    yield row, {"file": file.name} | key, metrics
            return
        index = _tables.from_csv(self._csv["index"])
        # The index begins with the file, the swept settings, the replication and the seed.
        key_columns = list(index.columns[: list(index.columns).index("seed") + 1])
        results = read_json_files([self.path / file for file in index["file"][index["error"] == ""]])
        for record in index.to_dict("records"):
            row = {str(name): value for name, value in record.items()}
            metrics = {} if row["error"] else _metrics_with_demand(next(results))
            yield row, {name: row[name] for name in key_columns}, metrics


class PartitionResult(RunResult):
    """A comparison of placement strategies. `points` has one row per strategy."""

    def _points(self) -> DataFrame:
        return _tables.from_rows(map(_tables.scalars, self.metrics["strategies"]))

    @cached_property
    def nodes(self) -> DataFrame:
        """One row per strategy and node, with the node's shares of the keys and of the load."""
        return _tables.from_rows(
            {"strategy": strategy["strategy"], "settings": strategy["settings"], "node": node} | row
            for strategy in self.metrics["strategies"]
            for node, row in enumerate(
                _tables.rows_of_columns({f"{of}_share": strategy[of]["shares"] for of in ("keys", "load")})
            )
        )


class CapacityResult(Result):
    """A capacity search. `points` has each design's `rate_per_s.value`, or `sized.nodes` and `nodes.value`."""

    @property
    def recommended(self) -> str | None:
        """The design that `fewest_nodes` or `rate` recommends; None if there is not exactly one."""
        names = [design["name"] for design in self.data["strategies"] if design.get("sized", {}).get("recommended")]
        return names[0] if len(names) == 1 else None

    def _points(self) -> DataFrame:
        return _tables.from_rows(map(_tables.scalars, self.data["strategies"]))


class ReportDataResult(Result):
    """The data of a report, as `capacity --out`, `breakeven --out` and `report --data` write it."""

    @property
    def answer(self) -> str:
        """The conclusion of each section in words. Its wording is not an interface."""
        return "\n".join(section.get("answer", "") for section in self.data["sections"])

    def _points(self) -> DataFrame:
        return _tables.from_rows(_tables.section_point_rows(self.data))


def _run_files(folder: Path) -> list[Path]:
    return sorted(folder.glob("[0-9][0-9][0-9]*.json"))


def load(path: StrPath) -> Result:
    """Reads a result file, a sweep's folder, the data of a report, or saved output of `shardsim capacity --json`."""
    path = Path(os.path.abspath(path))
    if path.is_dir():
        if (path / "summary.json").exists():
            return SweepResult(path, read_json(path / "summary.json"))
        if _run_files(path):
            return SweepResult(path, {})
        raise ConfigError(f"{path}: the folder has no results of a sweep")
    data = read_json(path)
    if "metrics" in data and "config_hash" in data:
        return PartitionResult(path, data) if "strategies" in data["metrics"] else RunResult(path, data)
    if "strategies" in data and "objective" in data:
        return CapacityResult(path, data)
    if "sections" in data:
        return ReportDataResult(path, data)
    raise ConfigError(f"{path}: is not a result of run, sweep, partition, capacity or breakeven")
