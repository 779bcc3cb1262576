"""Converts the binary's JSON and CSV to DataFrames.

pandas is imported on first use, because the `shardsim` command also imports this package.
"""

from __future__ import annotations

import io
import json
import math
from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from pandas import DataFrame

Row = dict[str, Any]

_TEXT_COLUMNS = ("design", "challenge", "resource", "bounds", "flag", "outcome", "file", "config_hash", "error")
# Columns of the per-node table, and the metric group whose `loads` fills each.
_NODE_COLUMNS = {"utilisation": "served", "requests": "node_requests", "stored_bytes": "storage", "demand": "node"}
# The terminal's headline columns, and the metrics behind each; the first that a table has counts.
_SHORT_NAMES = {
    "max_throughput": ["hotspot.max_throughput_per_s"],
    "throughput": ["requests.goodput_per_s"],
    "p99": ["requests.latency_us.p99"],
    "errors": ["requests.error_fraction"],
    "max_cpu": ["hotspot.node.max"],
    "imbalance": ["hotspot.serving_nodes.max_over_mean", "hotspot.node.max_over_mean"],
    "data_moved": ["rebalance.keys_moved_over_all"],
    "stale_reads": ["replication.stale_fraction"],
    "demand": ["demand.peak"],
}


def _cell(value: Any) -> Any:
    return math.nan if value is None else math.inf if value == "Infinity" else value


def _leaves(tree: Mapping[str, Any], prefix: str = "") -> Row:
    leaves = {}
    for key, value in tree.items():
        leaves.update(_leaves(value, f"{prefix}{key}.") if isinstance(value, dict) else {prefix + key: value})
    return leaves


def scalars(tree: Mapping[str, Any]) -> Row:
    """The values of a JSON object other than lists, by dotted name."""
    return {name: _cell(value) for name, value in _leaves(tree).items() if not isinstance(value, list)}


def from_rows(rows: Iterable[Row]) -> DataFrame:
    import pandas

    return pandas.DataFrame(list(rows))


def from_csv(text: str) -> DataFrame:
    import pandas

    # Only empty cells are missing values: "None" and "NA" are valid names.
    table = pandas.read_csv(
        io.StringIO(text),
        dtype=dict.fromkeys(_TEXT_COLUMNS, str),
        keep_default_na=False,
        na_values=[""],
        float_precision="round_trip",
    )
    return table.fillna(dict.fromkeys(_TEXT_COLUMNS, "")).copy()  # the copy merges the columns' blocks


def with_short_names(points: DataFrame) -> DataFrame:
    """Appends the mean of each headline metric under its short name."""
    columns = {}
    for name, metrics in _SHORT_NAMES.items():
        known = [f"{metric}.mean" for metric in metrics if f"{metric}.mean" in points]
        if known and name not in points:
            columns[name] = points[known[0]]
    return points.assign(**columns)


def rows_of_columns(columns: Mapping[str, list[Any]]) -> list[Row]:
    length = max(map(len, columns.values()), default=0)
    return [{name: _cell(cells[i]) for name, cells in columns.items() if i < len(cells)} for i in range(length)]


def _dotted(pointer: str) -> str:
    return pointer.removeprefix("/metrics/").removeprefix("/").replace("/", ".")


def _setting_cell(value: Any) -> Any:
    return json.dumps(value) if isinstance(value, (dict, list)) else value


def section_point_rows(report: Mapping[str, Any]) -> list[Row]:
    """One row per section and design, with columns named as in points.csv, and the sized cluster if there is one."""
    rows = []
    for section in report["sections"]:
        for point in section["points"]:
            row = {"section": section["name"], "design": point["label"]}
            row |= {_dotted(pointer): _setting_cell(value) for pointer, value in point["values"].items()}
            for metric, estimate in point["metrics"].items():
                column, mean, half_width = _dotted(metric), _cell(estimate["value"]), _cell(estimate["within"])
                row |= {f"{column}.mean": mean, f"{column}.low": mean - half_width, f"{column}.high": mean + half_width}
            rows.append(row | scalars({"sized": point.get("sized") or {}}))
    return rows


def _design_key(card: Mapping[str, Any], design: Mapping[str, Any]) -> Row:
    conditions = {_dotted(pointer): _setting_cell(value) for pointer, value in card["conditions"].items()}
    return conditions | {"design": design["name"]}


def _strength_columns(strength: Mapping[str, Any]) -> Row:
    return {"strength": strength.get("set", strength.get("text", "")), "strength_value": _cell(strength.get("value"))}


def _imbalance(measurements: list[Row]) -> Any:
    return next((_cell(m["value"]) for m in measurements if m["metric"].endswith("/max_over_mean")), math.nan)


def scored_design_rows(summary: Mapping[str, Any]) -> list[Row]:
    """One row per scorecard and design."""
    return [
        _design_key(card, design)
        | {"recommended": design["name"] == card["recommended"]}
        | {name: _cell(design.get(name)) for name in ("holds", "headroom", "limiting_challenge", "growth_limit")}
        | {_dotted(measured["metric"]): _cell(measured["value"]) for measured in design.get("measurements", [])}
        | {"demand.max_over_mean": _imbalance(design.get("measurements", []))}
        for card in summary.get("scorecards", [])
        for design in card["designs"]
    ]


def scorecard_rows(summary: Mapping[str, Any]) -> list[Row]:
    """One row per design and challenge. A cell without a result has no file and no measurements."""
    return [
        _design_key(card, design)
        | {"challenge": cell["challenge"], "holds": cell["state"] == "holds"}
        | {name: cell.get(name, "") for name in ("state", "text", "reason", "resource")}
        | {name: _cell(cell.get(name)) for name in ("utilization", "errors", "errors_before")}
        | {"recommended": design["name"] == card["recommended"], "file": cell.get("file", "")}
        | _strength_columns(card.get("strengths", {}).get(cell["challenge"], {}))
        | {"demand": _cell(cell.get("demand"))}
        for card in summary.get("scorecards", [])
        for design in card["designs"]
        for cell in design["cells"]
    ]


def scorecard_grid(card: Mapping[str, Any]) -> DataFrame:
    """The terminal's table: a row per challenge and a column per design."""
    import pandas

    texts = {design["name"]: [cell["text"] for cell in design["cells"]] for design in card["designs"]}
    return pandas.DataFrame(texts, index=pandas.Index(card["challenges"], name=card["title"] or None))


def timeline_rows(metrics: Mapping[str, Any]) -> list[Row]:
    series = _leaves(metrics.get("timeline", {}))
    return rows_of_columns({name: values for name, values in series.items() if isinstance(values, list)})


def node_rows(metrics: Mapping[str, Any]) -> list[Row]:
    """Results list up to 1,000 nodes by ID. Larger clusters have quantiles instead, which get no node ID."""
    hotspot = metrics.get("hotspot", {})
    groups = {column: hotspot[group] for column, group in _NODE_COLUMNS.items() if group in hotspot}
    by_id = all(group["loads_by"] == "id" for group in groups.values() if group["loads"])
    rows = rows_of_columns({column: group["loads"] for column, group in groups.items()})
    if by_id:
        return [{"node": i, **row} for i, row in enumerate(rows)]
    return [{"quantile": (i + 0.5) / len(rows), **row} for i, row in enumerate(rows)]
