#!/usr/bin/env python3
"""Compares the CPU time per request of two design problems with that on 12 real servers; see docs/reality.md.

    tests/reality/designs.py calibrate    measures each operation alone on one server
    tests/reality/designs.py predict      runs `fit` on that, and simulates each design and challenge
    tests/reality/designs.py measure      runs them on 12 servers
    tests/reality/designs.py table        prints all cells, and writes the table

Steps can be combined, and each replaces its files in measured/. An application shards `orders` over PostgreSQL and
`feed` over Redis. It routes a round's requests first, and then replays them server by server, so that servers do not
evict each other from the CPU's caches. They listen on free loopback ports, with their data (2 GB) in a temporary
folder. Calibrate and measure under the same background load. All steps take a few minutes per mix.

The default mix was known when `fit` was developed. The second has 60% lists and 8% writes for orders, and 15% posts
instead of 2% for the feed. It ran at a load average of 8 to 13, and a repeat (measured/feed_second_repeat_*) took 1.3x
to 2.2x the CPU time. `fit` needs an idle machine, so it got measured CPU times but constructed durations, except for
the default mix of orders.
"""

import argparse
import collections
import contextlib
import csv
import json
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple

import designs_feed as feed
import designs_orders as orders
from designs_cluster import NODES, ROUNDS, Calibration, Mix, NodeLoad
from experiment import RESULTS, ROOT, publish_table

MIXES = ("default", "second")
GOAL = 1.5  # the largest acceptable error factor
CALIBRATION_LOADS = (0.2, 0.4, 0.6)  # the CPU utilizations that `fit` asks for


@dataclass
class Problem:
    name: str
    program: str
    size: str  # a setting
    rate: int
    mixes: dict[str, Mix]
    designs: dict[str, list[str]]  # by challenge
    calibrate: Callable[[contextlib.ExitStack, Path], Iterator[Calibration]]
    measure: Callable[[contextlib.ExitStack, Path, Mix], Iterator[NodeLoad]]

    def stored(self, mix: str, step: str) -> Path:
        content = {"calibrate": "one_server", "predict": "predicted", "measure": "designs"}[step]
        return RESULTS / (f"{self.name}_{content}.csv" if mix == "default" else f"{self.name}_{mix}_{content}.csv")


PROBLEMS = [Problem("orders", "pg_config", f"customers={orders.CUSTOMERS}", orders.RATE, orders.MIXES, orders.DESIGNS,
                    orders.calibrate, orders.measure),
            Problem("feed", "redis-server", f"users={feed.USERS}", feed.RATE, feed.MIXES, feed.DESIGNS,
                    feed.calibrate, feed.measure)]


class Prediction(NamedTuple):
    """CPU time per request: the median of as many seeds as a measurement has rounds."""

    design: str
    challenge: str
    default_us: int
    calibrated_us: int


def read_rows(path: Path) -> list[dict[str, str]]:
    return list(csv.DictReader(path.read_text().splitlines()))


def write_rows(path: Path, rows: Iterable[Calibration | Prediction | NodeLoad]) -> None:
    complete = list(rows)  # a step that fails keeps the old file
    with path.open("w", newline="") as file:
        csv.writer(file, lineterminator="\n").writerows([complete[0]._fields, *complete])


def input_of_fit(path: Path) -> list[Calibration]:
    """On a busy machine, a server gets a small and nearly constant share of a core, which `fit` refuses or takes for
    background work. Each measured CPU time is then given the durations of CALIBRATION_LOADS."""
    rows = [Calibration(row["operation"], float(row["seconds"]), float(row["cpu_s"]), int(row["requests"]),
                        int(row["records"])) for row in read_rows(path)]
    if statistics.median(row.cpu_s / row.seconds for row in rows) >= min(CALIBRATION_LOADS):
        return rows
    print(f"{path.name} is from a busy machine, so its durations are replaced")
    return [row._replace(seconds=row.cpu_s / load) for load in CALIBRATION_LOADS for row in rows]


def predict(problem: Problem, mix: str, binary: Path, folder: Path) -> Iterator[Prediction]:
    def shardsim(*arguments: str) -> str:
        done = subprocess.run([binary, *arguments], cwd=folder, capture_output=True, text=True)
        if not done.stdout:  # a design that misses its SLO still has a result
            raise SystemExit(done.stderr)
        return done.stdout

    def simulated_us(config: str, design: str, challenge: str, seed: int) -> float:
        rates = {operation: f"{share * problem.rate:g}/s" for operation, share in problem.mixes[mix].items()}
        settings = [f"nodes={NODES}", problem.size, f"workload.rates={json.dumps(rates)}", f"seed={seed}"]
        summary = json.loads(shardsim("run", config, "--json", "--out=r", "--design", design, "--challenge", challenge,
                                      *(f"--set={setting}" for setting in settings)))
        file = folder / "r" / summary["scorecards"][0]["designs"][0]["cells"][0]["file"]
        metrics = json.loads(file.read_text())["metrics"]
        cores = sum(load or 0 for load in metrics["hotspot"]["served"]["loads"])
        return float(1e6 * cores / metrics["requests"]["offered_per_s"])

    write_rows(folder / "costs.csv", input_of_fit(problem.stored(mix, "calibrate")))
    shardsim("fit", "costs.csv", "--costs", "--system", problem.name, "--out=own.json")
    for challenge, designs in problem.designs.items():
        for design in designs:
            default, calibrated = (
                statistics.median(simulated_us(config, design, challenge, seed) for seed in range(1, ROUNDS + 1))
                for config in (problem.name, "own.problem.json"))
            yield Prediction(design, challenge, round(default), round(calibrated))


def compare(problem: Problem, mix: str) -> Iterator[str]:
    """Prints every cell, and yields a row of the table for each design."""
    rounds: dict[tuple[str, str], list[float]] = collections.defaultdict(lambda: [0.0] * ROUNDS)
    for row in read_rows(problem.stored(mix, "measure")):
        rounds[row["design"], row["challenge"]][int(row["round"])] += int(row["cpu_us"]) / int(row["requests"])
    normal, errors = {}, collections.defaultdict(list)
    for row in read_rows(problem.stored(mix, "predict")):
        design, challenge, calibrated = row["design"], row["challenge"], int(row["calibrated_us"])
        samples = rounds[design, challenge]
        measured = statistics.median(samples)
        error = max(measured / calibrated, calibrated / measured)
        errors[design].append(error)
        print(f"{mix} mix, {design}, {challenge}: measured {measured:,.0f} us ({min(samples):,.0f} to "
              f"{max(samples):,.0f}), predicted {calibrated:,} us, error {error:.2f}x")
        if challenge == "normal":
            normal[design] = f"{measured:,.0f} | {int(row['default_us']):,} | {calibrated:,}"
    for design, factors in errors.items():
        within = sum(factor <= GOAL for factor in factors)
        yield f"| {mix} | {design} | {normal[design]} | {within} of {len(factors)} | {max(factors):.2f}x |"


def write_table() -> None:
    publish_table("designs.py", [
        f"| mix | design | measured | default costs | after `fit` | challenges within {GOAL}x | worst error |",
        "|---|---|--:|--:|--:|--:|--:|",
        *(line for mix in MIXES for problem in PROBLEMS for line in compare(problem, mix))])


def run_step(step: str, problem: Problem, mix: str, binary: Path) -> None:
    program = str(binary) if step == "predict" else problem.program
    if not shutil.which(program):
        raise SystemExit(f"there is no {program}; see --help")
    path = problem.stored(mix, step)
    with tempfile.TemporaryDirectory(prefix="shardsim_designs_") as folder, contextlib.ExitStack() as servers:
        if step == "calibrate":
            write_rows(path, problem.calibrate(servers, Path(folder)))
        elif step == "predict":
            write_rows(path, predict(problem, mix, binary, Path(folder)))
        else:
            write_rows(path, problem.measure(servers, Path(folder), problem.mixes[mix]))
    print(f"wrote {path.relative_to(ROOT)}", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("steps", nargs="+", choices=["calibrate", "predict", "measure", "table"])
    parser.add_argument("--only", choices=[problem.name for problem in PROBLEMS], help="one problem [both]")
    parser.add_argument("--mix", choices=MIXES, help="one operation mix [both]")
    parser.add_argument("--shardsim", type=Path, default=ROOT / "shardsim", help="the command")
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("stopped"))
    selected = [(problem, mix) for problem in PROBLEMS for mix in MIXES
                if options.only in (None, problem.name) and options.mix in (None, mix)]
    for problem, mix in selected:
        for step in options.steps:
            if step != "table":
                run_step(step, problem, mix, options.shardsim.resolve())
    if "table" in options.steps:
        write_table()


if __name__ == "__main__":
    main()
