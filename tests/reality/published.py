#!/usr/bin/env python3
"""Compares the database presets with the benchmarks of measured/published.csv; see docs/reality.md.

    tests/reality/published.py    predicts and writes the table, in a few seconds

One replica group runs a benchmark's mix at a low rate. Its CPU time per operation, times the published rate, gives the
vCPUs that the benchmark would need. Nothing is calibrated.

Replicas of a primary count as machines of its size, and routers are left out. Where a source is silent, records have
100 bytes, and Cassandra uses QUORUM. MongoDB's benchmark ran without sharding. Kafka's six cores are physical, and
are not doubled, because the benchmark only bounds the CPU time from above. Mimir's cores include all its components;
Prometheus's costs alone would be 7x too low. Citus workers also pay for each task, which only a schema includes.
"""

import argparse
import csv
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from experiment import RESULTS, ROOT, publish_table, simulated_metrics

CORES, RATE, DEFAULT_RECORD_BYTES = 8, 2000, 100
KAFKA_BATCH, MIMIR_BATCH = 80, 2000  # assumed records per request

Row = dict[str, str]


@dataclass
class Setup:
    """How a benchmark is simulated."""

    preset: str
    product: str = "generic"
    replicas: int = 3  # if the benchmark states none
    has_primary: bool = False  # if so, its replicas are machines of the primary's size
    batch: int = 1
    why_no_test: str = ""  # why the row does not count toward the preset's known error
    config: dict[str, Any] = field(default_factory=dict)  # replaces sections


SETUPS = {
    "netflix_2011": Setup("cassandra", "cassandra"),
    "benchant_cassandra_4": Setup("cassandra", "cassandra"),
    "benchant_cassandra_5": Setup("cassandra", "cassandra"),
    "benchant_scylladb_10tb": Setup("scylladb", "scylladb"),
    "cockroachdb_point_reads": Setup("cockroachdb", "cockroachdb"),
    "benchant_mongodb_8": Setup("mongodb", "mongodb", has_primary=True),
    "citus_updates": Setup("postgresql", "citus", replicas=1, has_primary=True),
    "valkey_billion": Setup("redis", "redis_cluster", has_primary=True),
    "linkedin_kafka": Setup("kafka", batch=KAFKA_BATCH, why_no_test="the preset's source", config={
        "store": {"placement": {"strategy": "slots", "slots": 3}, "subrequests": "per_node",
                  "replication": {"scheme": "leaderless"}},
        "workload": {"arrivals": {"rate": RATE}, "mix": {"multi_put": 1}, "multi_keys": KAFKA_BATCH,
                     "value_size": 100, "keys": {"distribution": "uniform"}}}),
    "mimir_billion": Setup("prometheus_server", batch=MIMIR_BATCH, why_no_test="borrowed costs", config={
        "system": "time_series",
        "time_series": {"preset": "mimir", "write_devices": MIMIR_BATCH, "series_per_core": "300k"},
        # As in the benchmark, each series has a sample every 20 s.
        "workload": {"arrivals": {"process": "constant", "rate": 10}, "mix": {"write": 1}, "value_size": 16,
                     "keys": {"count": 10 * MIMIR_BATCH * 20, "distribution": "uniform"}}}),
}


def published_rows() -> list[Row]:
    with (RESULTS / "published.csv").open(newline="") as file:
        return list(csv.DictReader(file))


def rates_of(row: Row) -> dict[str, int]:
    return {name: int(row[column] or 0) for name, column in (("get", "reads_per_s"), ("put", "writes_per_s"))}


def published_vcpus(row: Row) -> float:
    return int(row["nodes"]) * float(row["vcpus_per_node"])


def predicted_vcpus(binary: Path, row: Row) -> float:
    setup, rates = SETUPS[row["name"]], rates_of(row)
    replicas = int(row["replicas"] or setup.replicas)
    metrics = simulated_metrics(binary, {
        "system": "kv_store", "product": setup.product, "seed": 1, "duration": "11s", "warmup": "1s",
        "cluster": {"nodes": replicas, "node": {"database": setup.preset, "cores": CORES}},
        "store": {"replication": {"replicas": replicas}},
        "workload": {"arrivals": {"rate": RATE}, "mix": rates, "keys": {"count": "1M", "distribution": "uniform"},
                     "value_size": int(row["record_bytes"] or DEFAULT_RECORD_BYTES)}} | setup.config)
    utilization = metrics["hotspot"]["served"]["max" if setup.has_primary else "mean"]
    cpu_s_per_record = utilization * replicas * CORES / metrics["requests"]["offered_per_s"] / setup.batch
    return float(cpu_s_per_record * sum(rates.values()))


def table_lines(binary: Path) -> list[str]:
    lines = ["| benchmark | preset | ops/s | vCPUs | predicted | ratio | independent |",
             "|---|---|--:|--:|--:|--:|---|"]
    for row in published_rows():
        setup, real, predicted = SETUPS[row["name"]], published_vcpus(row), predicted_vcpus(binary, row)
        name = f"[{row['product']}, {int(row['nodes']):,} nodes]({row['source'].split()[0]})"
        lines.append(f"| {name} | `{setup.preset}` | {sum(rates_of(row).values()):,} | {real:,.0f} "
                     f"| {predicted:,.{0 if predicted >= 10 else 1}f} | {predicted / real:#.2g} "
                     f"| {f'no: {setup.why_no_test}' if setup.why_no_test else 'yes'} |")
    return lines


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--shardsim", type=Path, default=ROOT / "shardsim", help="the command")
    publish_table("published.py", table_lines(parser.parse_args().shardsim.resolve()))


if __name__ == "__main__":
    main()
