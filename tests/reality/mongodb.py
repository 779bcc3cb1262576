#!/usr/bin/env python3
"""Compares the predicted ranking of five shard keys with a MongoDB cluster; see docs/reality.md.

    tests/reality/mongodb.py              measures, calibrates, predicts and writes the tables
    tests/reality/mongodb.py --predict    uses the stored measurements
    tests/reality/mongodb.py --costs      prints the calibrated costs, in microseconds

Measuring needs mongod, mongos and pymongo (conda-forge: mongodb, pymongo), and takes seven minutes
on an otherwise idle machine. The servers listen on 127.0.0.1 only. Costs are calibrated on queries
that reach one shard; only the router's cost per shard also uses a get that reaches all four.

Shards are single nodes behind one mongos. They share the cores, so throughput is inferred from CPU time. The mix `feed`
has 30% inserts, 20% gets by ID, 40% reads of a user's latest 20 rows and 10% of a tenant's last hour; `lookup` has 5%,
80%, 10% and 5%. Charging a scatter-gather get one `get` per shard, not a `scan`, was fitted to these measurements.
"""

import argparse
import csv
import itertools
import json
import shutil
import statistics
import subprocess
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from mongodb_plan import BATCH, KEYS, MEASURED, MIXES, ROOT, SCAN_ROWS, SHARDS, Key

BEGIN = "<!-- tests/reality/mongodb.py writes the tables. -->\n\n"
END = "<!-- Here it ends. -->"
DISTINCT = 1.15  # measured throughputs that differ by less have no established order
AIM = 1.25
SEEDS_PER_ID_SET = 4

Row = dict[str, str]
Costs = dict[str, dict[str, float]]


@dataclass
class Load:
    """CPU time per request under one key."""

    busiest_us: float  # at the most loaded shard; the inverse of max throughput
    router_share: float  # of the routers' and shards' total


def calibrated_costs(rows: list[Row]) -> Costs:
    def us(column: str, phase: str) -> float:
        return statistics.median(float(row[column]) for row in rows if row["phase"] == phase)

    def scan_line(column: str) -> tuple[float, float]:
        per_row, fixed = statistics.linear_regression(SCAN_ROWS, [us(column, f"scan_{n}") for n in SCAN_ROWS])
        return fixed, per_row

    get, put = us("shards_us", "get"), us("shards_us", "insert")
    scan, scan_row = scan_line("shards_us")
    per_shard = (us("router_us", "scattered_get") - us("router_us", "get")) / (max(SHARDS) - 1)
    return {"service": {"get": get, "multi_get": (us("shards_us", "get_batch") - get) / (BATCH - 1),
                        "put": put, "multi_put": (us("shards_us", "insert_batch") - put) / (BATCH - 1),
                        "scan": scan, "scan_row": scan_row},
            "routers": {"per_request": us("router_us", "get") - per_shard, "per_shard": per_shard,
                        "per_row": scan_line("router_us")[1]}}


def measured_load(rows: list[Row], key: Key, mix: str, shards: int) -> Load:
    """The median over rounds, averaged over the key's sets of ids."""
    def average(value: Callable[[Row], float]) -> float:
        return statistics.mean(
            statistics.median(value(row) for row in rows
                              if (row["key"], row["phase"], int(row["shards"])) == (name, mix, shards))
            for name in key.table_names())

    return Load(average(lambda row: float(row["busiest_us"])),
                average(lambda row: float(row["router_us"]) / (float(row["router_us"]) + float(row["shards_us"]))))


def config_of(costs: Costs, key: Key, mix: str, shards: int) -> dict[str, object]:
    times = {tier: {name: f"{us:.2f}us" for name, us in values.items()} for tier, values in costs.items()}
    placement = {} if key.hashed else {"placement": {"strategy": "range", "partitions": shards}}
    return {
        "system": "table", "product": "mongodb", "duration": "41s", "warmup": "1s",
        "cluster": {"shards": shards, "routers": times["routers"],
                    # The calibrated costs include the bytes of a row.
                    "node": {"cores": 1, "service": {**times["service"], "read_kib": "0s", "write_kib": "0s"}}},
        "store": {"replication": {"replicas": 1}, **placement},
        "table": {
            "rows": 60_000, "row_size": "400B", "history": "1d", "shard_key": key.columns,
            "columns": {"tenant": {"distinct": 200, "distribution": {"zipf": 1.1}},
                        "user": {"distinct": 2000, "within": "tenant"}, "id": "unique", "ts": "time"},
            "queries": {"insert": {"insert": True}, "get": {"where": ["id"]},
                        "latest": {"where": ["tenant", "user"], "rows": 20},
                        "hour": {"where": ["tenant"], "last": "1h", "rows": 1000}}},
        "workload": {"arrivals": {"rate": "400/s"}, "mix": MIXES[mix]},
    }


def predicted_load(binary: Path, config: dict[str, object], seeds: int) -> Load:
    loads = []
    with tempfile.TemporaryDirectory(prefix="shardsim_mongodb_") as folder:
        file = Path(folder) / "events.json"
        file.write_text(json.dumps(config))
        for seed in range(1, seeds + 1):
            command = [str(binary), "run", str(file), "--json", "--quiet", "--seed", str(seed),
                       "--out", str(file.with_name("result.json"))]
            metrics = json.loads(subprocess.run(command, check=True, stdout=subprocess.PIPE).stdout)["metrics"]
            loads.append(Load(1e6 * metrics["hotspot"]["served"]["max"] / metrics["requests"]["offered_per_s"],
                              metrics["routers"]["cpu_fraction"]))
    return Load(statistics.mean(load.busiest_us for load in loads),
                statistics.mean(load.router_share for load in loads))


def error_factor(a: float, b: float) -> float:
    return max(a / b, b / a)


def comparison_column(predicted: list[Load], measured: list[Load]) -> list[str]:
    """The cells of one mix and shard count. Throughput is relative to the key that measured best."""
    best = min(range(len(measured)), key=lambda i: measured[i].busiest_us)
    relative = [(predicted[best].busiest_us / p.busiest_us, measured[best].busiest_us / m.busiest_us)
                for p, m in zip(predicted, measured)]
    cells = [("**{}**" if error_factor(p, m) > AIM else "{}").format(f"{p:.2f} / {m:.2f}") for p, m in relative]
    in_order = [(p > q) == (m > n) for (p, m), (q, n) in itertools.combinations(relative, 2)
                if error_factor(m, n) > DISTINCT]
    shares = [f"{min(load.router_share for load in loads):.0%} to {max(load.router_share for load in loads):.0%}"
              for loads in (predicted, measured)]
    absolute = max(error_factor(p.busiest_us, m.busiest_us) for p, m in zip(predicted, measured))
    return [*cells, f"{sum(in_order)} of {len(in_order)}", f"{max(error_factor(p, m) for p, m in relative):.2f}",
            f"{absolute:.2f}", *shares]


def markdown_table(rows: list[list[str]]) -> str:
    lines = ["| " + " | ".join(row) + " |" for row in rows]
    return "\n".join([lines[0], "|---" * len(rows[0]) + "|", *lines[1:]]) + "\n\n"


def write_tables(binary: Path, rows: list[Row]) -> None:
    costs = calibrated_costs(rows)
    columns = [["predicted / measured", *(key.label for key in KEYS), "pairs in the measured order",
                "worst error, relative throughput", "worst error, absolute throughput",
                "router's share of CPU, predicted", "router's share of CPU, measured"]]
    for mix, shards in itertools.product(MIXES, SHARDS):
        predicted = [predicted_load(binary, config_of(costs, key, mix, shards), SEEDS_PER_ID_SET * key.id_sets)
                     for key in KEYS]
        measured = [measured_load(rows, key, mix, shards) for key in KEYS]
        columns.append([f"{mix}, {shards} shards", *comparison_column(predicted, measured)])
    flat = costs["service"] | costs["routers"]
    text = markdown_table([["cost", *(f"`{name}`" for name in flat)],
                           ["µs", *(f"{us:,.{0 if us >= 10 else 1}f}" for us in flat.values())]])
    text += markdown_table([list(row) for row in zip(*columns)])
    page = ROOT / "docs" / "reality.md"
    before, rest = page.read_text().split(BEGIN)
    page.write_text(before + BEGIN + text + END + rest.partition(END)[2])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    step = parser.add_mutually_exclusive_group()
    step.add_argument("--measure", action="store_true", help="only measure")
    step.add_argument("--predict", action="store_true", help="only calibrate and predict")
    step.add_argument("--costs", action="store_true", help="only calibrate")
    parser.add_argument("--rounds", type=int, default=6, help="measurements of each cell [6]")
    parser.add_argument("--shardsim", type=Path, default=ROOT / "shardsim", help="the command")
    options = parser.parse_args()
    if not options.predict and not options.costs:
        if not shutil.which("mongos"):
            raise SystemExit("there is no mongos: install mongodb and pymongo from conda-forge")
        from mongodb_measure import measure_all  # imports pymongo
        measure_all(options.rounds)
    with MEASURED.open(newline="") as file:
        rows = list(csv.DictReader(file))
    if options.costs:
        for tier, values in calibrated_costs(rows).items():
            print("\n".join(f"{tier}.{name} {us:.1f}" for name, us in values.items()))
    elif not options.measure:
        write_tables(options.shardsim.resolve(), rows)


if __name__ == "__main__":
    main()
