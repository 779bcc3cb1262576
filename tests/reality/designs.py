#!/usr/bin/env python3
"""Compares the CPU time per request of two design problems with that measured on 12 real servers.

The application sharded `orders` over PostgreSQL 15 and `feed` over Redis 7.0: a ring, three zones and three replicas.
measured/SYSTEM_designs.csv has each server's CPU time in three rounds, and measured/SYSTEM_one_server.csv the input
of `fit`. In that of `feed`, the CPU times are measured, but the durations are those of a core at 20% to 60%.

    tests/reality/designs.py BINARY
"""
import collections
import csv
import json
import pathlib
import statistics
import subprocess
import sys
import tempfile

MEASURED = pathlib.Path(__file__).resolve().with_name("measured")
# The feed's rate is low enough for "on read" to hold at the default costs.
SIZES = {"orders": ["rate=4800", "customers=6000"], "feed": ["rate=100", "users=1.2M"]}


def measured_us(system):
    """The median of the rounds, by design and challenge."""
    rounds = collections.defaultdict(collections.Counter)
    for row in csv.DictReader((MEASURED / f"{system}_designs.csv").read_text().splitlines()):
        rounds[row["design"], row["challenge"]][row["round"]] += int(row["cpu_us"]) / int(row["requests"])
    return {cell: statistics.median(totals.values()) for cell, totals in rounds.items()}


def predicted_us(binary, folder, config, settings, cell):
    """None for a variant that the problem lacks."""
    done = subprocess.run([binary, "run", config, "--json", "--out=r", "--design", cell[0], "--challenge", cell[1],
                           *(f"--set={setting}" for setting in ["nodes=12", *settings])],
                          cwd=folder, capture_output=True, text=True, check=False)
    if "there is no design" in done.stderr or "there is no challenge" in done.stderr:
        return None
    file = json.loads(done.stdout)["scorecards"][0]["designs"][0]["cells"][0]["file"]
    metrics = json.loads(pathlib.Path(folder, "r", file).read_text())["metrics"]
    return 1e6 * sum(load or 0 for load in metrics["hotspot"]["node"]["loads"]) / metrics["requests"]["offered_per_s"]


def main():
    binary = pathlib.Path(sys.argv[1]).resolve()
    print("| design | challenge | measured, µs | default | after `fit` | error |\n|---|---|--:|--:|--:|--:|")
    for system, sizes in SIZES.items():
        with tempfile.TemporaryDirectory() as folder:
            subprocess.run([binary, "fit", MEASURED / f"{system}_one_server.csv", "--costs", "--system", system,
                            "--quiet", "--out=own.json"], cwd=folder, capture_output=True, check=True)
            for cell, measured in measured_us(system).items():
                default, fitted = (predicted_us(binary, folder, config, sizes, cell)
                                   for config in (system, "own.problem.json"))
                if default is not None:
                    print(f"| {' | '.join(cell)} | {measured:,.0f} | {default:,.0f} | {fitted:,.0f} | "
                          f"{max(fitted / measured, measured / fitted):.2f}x |")


if __name__ == "__main__":
    main()
