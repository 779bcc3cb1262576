#!/usr/bin/env python3
"""Compares the CPU time of the problem `time_series` with that on six Prometheus servers; see docs/reality.md.

    tests/reality/ingestion.py calibrate    measures each operation alone on one server
    tests/reality/ingestion.py predict      runs `fit` on that, and simulates each cell
    tests/reality/ingestion.py measure      runs the cells on six servers
    tests/reality/ingestion.py table        prints all cells, and writes the table

Steps can be combined, and each replaces its file in measured/. A cell is a design, a challenge and a batch size. The
client routes a cell's requests at RF 3, and then replays them server by server. Only `calibrate` and `measure` need
`prometheus` on the PATH; `apt-get download prometheus` and `dpkg -x` provide it without starting a service. The
servers listen on free loopback ports. Measuring takes about two CPU-minutes.

The stored measurements have 20,000 series and ran at a load average of 9 to 15, so the designs' totals are not
separated. 200 reports fill a default remote write. Requests were sent back to back, and `fit` got their CPU times at
constructed loads. Latency, disk reads and compaction were not measured.
"""

import argparse
import collections
import contextlib
import itertools
import json
import random
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from designs import CALIBRATION_LOADS, GOAL, read_rows, write_rows
from designs_cluster import ROUNDS, ZONES, Calibration, alternating, shuffled_operations, token
from experiment import RESULTS, ROOT, publish_table
from ingestion_prometheus import EPOCH_MS, Prometheus, Report, Request, query, remote_write

NODES, DEVICES = 6, 2000
# As in the problem.
POINTS_PER_REPORT, INTERVAL_S, RECENT_POINTS, DASHBOARD_DEVICES, HISTORY_POINTS = 10, 10, 30, 100, 720
WRITE_SHARE, CHATTY_SHARE = 0.95, 0.8
QUERIES = {"last": 0.4, "recent": 0.4, "dashboard": 0.2}

DESIGNS = ["device", "window", "device and window", "device, salts"]
CHALLENGES = ["normal", "chatty devices"]
# Reports per write, and the fleet's reports in a round. Remote write sends up to 2,000 points at once.
REPORTS_BY_BATCH = {1: 760, 200: 3800}
CHATTY_DEVICE = DEVICES
FILES = {"calibrate": RESULTS / "ingestion_one_server.csv", "predict": RESULTS / "ingestion_predicted.csv",
         "measure": RESULTS / "ingestion_designs.csv"}


class ServerLoad(NamedTuple):
    """One server's work in a round. `reports` counts those of the whole fleet, without the chatty device."""

    design: str
    challenge: str
    batch: int
    round: int
    node: int
    reports: int
    cpu_us: int


class Prediction(NamedTuple):
    """CPU time per report, and the most loaded node's share of it after `fit`."""

    design: str
    challenge: str
    batch: int
    default_us: int
    calibrated_us: int
    max_share: float


def in_batches(reports: Sequence[Report], size: int) -> list[Sequence[Report]]:
    return [reports[start:start + size] for start in range(0, len(reports), size)]


class Fleet:
    """Issues reports with rising timestamps."""

    def __init__(self) -> None:
        self.regular, self.replayed = itertools.count(), itertools.count(1)

    def reports(self, count: int) -> list[Report]:
        turns = (divmod(next(self.regular), DEVICES) for _ in range(count))
        return [Report(device, EPOCH_MS + 1000 * INTERVAL_S * (turn + 1), POINTS_PER_REPORT) for turn, device in turns]

    def chatty_reports(self, count: int) -> list[Report]:
        return [Report(CHATTY_DEVICE, EPOCH_MS + next(self.replayed), POINTS_PER_REPORT) for _ in range(count)]


def stored_points(metric: str, devices: int, points: int, step_s: int) -> list[Request]:
    """The writes of one series per device, which end just before the time of all queries."""
    reports = [Report(device, EPOCH_MS - 1 - 1000 * step_s * age, 1, metric)
               for age in range(points - 1, -1, -1) for device in range(devices)]
    return [remote_write(batch) for batch in in_batches(reports, 2000)]


def start_servers(stack: contextlib.ExitStack, folder: Path, count: int, fleet: Fleet) -> list[Prometheus]:
    """Each server has every series, so that it can serve any design."""
    servers = [Prometheus(stack, folder / f"node{node}") for node in range(count)]
    writes = stored_points("sensor", DEVICES, RECENT_POINTS, INTERVAL_S)
    writes += map(remote_write, in_batches(fleet.reports(DEVICES) + fleet.chatty_reports(1), 200))
    for server in servers:
        server.serve(writes)
    return servers


def read_request(operation: str, devices: Sequence[int]) -> Request:
    return query(devices) if operation == "last" else query(devices, RECENT_POINTS, INTERVAL_S)


def calibrate(stack: contextlib.ExitStack, folder: Path) -> Iterator[Calibration]:
    rng, fleet = random.Random(1), Fleet()
    (server,) = start_servers(stack, folder, 1, fleet)
    # A month of hourly roll-ups. They are a second apart here, so that they stay in memory.
    archived_devices = 40
    server.serve(stored_points("hourly", archived_devices, HISTORY_POINTS, 1))

    def writes(count: int, batch: int) -> list[Request]:
        return [remote_write(fleet.reports(batch)) for _ in range(count)]

    def reads(operation: str, count: int, devices: int = 1) -> list[Request]:
        return [read_request(operation, rng.sample(range(DEVICES), devices)) for _ in range(count)]

    for _ in range(ROUNDS):
        histories = [query([rng.randrange(archived_devices)], HISTORY_POINTS, 1, "hourly") for _ in range(400)]
        for operation, requests in [
                ("write", writes(2500, 1)), ("write", writes(500, 20)), ("write", writes(80, 200)),
                ("last", reads("last", 1200)), ("recent", reads("recent", 1200)), ("history", histories),
                ("dashboard", reads("dashboard", 300, 20)), ("dashboard", reads("dashboard", 80, DASHBOARD_DEVICES))]:
            start = time.monotonic()
            cpu_us = server.serve(requests)
            yield Calibration(operation, round(time.monotonic() - start, 4), cpu_us / 1e6, len(requests),
                              sum(request.points for request in requests))


def replicas(design: str, device: int, rng: random.Random) -> list[int]:
    """The node of the device's partition in each zone. A run stays within one window."""
    is_salted = design == "device, salts" and device == CHATTY_DEVICE
    key = ("device" if design == "device, salts" else design, None if design == "window" else device,
           rng.randrange(4 * NODES) if is_salted else 0)
    return [zone + ZONES * (token(zone, *key) % (NODES // ZONES)) for zone in range(ZONES)]


def route_cell(design: str, challenge: str, batch: int, fleet: Fleet, rng: random.Random) -> list[list[Request]]:
    """The requests of each node. A request sends one message to each node that it needs."""
    count = REPORTS_BY_BATCH[batch]
    requests = count / WRITE_SHARE
    chatty = fleet.chatty_reports(round(CHATTY_SHARE * requests) if challenge == "chatty devices" else 0)
    by_node: list[list[Request]] = [[] for _ in range(NODES)]
    for reports in in_batches(fleet.reports(count), batch) + in_batches(chatty, batch):
        owners = [replicas(design, report.device, rng) for report in reports]
        for node in set(itertools.chain(*owners)):
            by_node[node].append(remote_write([report for report, own in zip(reports, owners) if node in own]))
    for operation in shuffled_operations(rng, round(requests - count), QUERIES):
        devices = rng.sample(range(DEVICES), DASHBOARD_DEVICES if operation == "dashboard" else 1)
        # Each partition is read at one of its replicas, and a window is a single partition.
        zones = [rng.randrange(ZONES)] * len(devices) if design == "window" else rng.choices(range(ZONES),
                                                                                             k=len(devices))
        asked = [replicas(design, device, rng)[zone] for device, zone in zip(devices, zones)]
        for node in set(asked):
            by_node[node].append(read_request(operation, [d for d, own in zip(devices, asked) if own == node]))
    return by_node


def measure(stack: contextlib.ExitStack, folder: Path) -> Iterator[ServerLoad]:
    rng, fleet = random.Random(2), Fleet()
    servers = start_servers(stack, folder, NODES, fleet)
    for number, (batch, count), challenge in itertools.product(range(ROUNDS), REPORTS_BY_BATCH.items(), CHALLENGES):
        for design in alternating(DESIGNS, number):
            for node, requests in enumerate(route_cell(design, challenge, batch, fleet, rng)):
                yield ServerLoad(design, challenge, batch, number, node, count, servers[node].serve(requests))


def input_of_fit() -> list[Calibration]:
    """Rounds are summed, because a garbage collection falls into only one of them. Requests were sent back to back,
    like those of the cells, so each CPU time is given the durations of CALIBRATION_LOADS."""
    rounds = collections.defaultdict(list)
    for row in read_rows(FILES["calibrate"]):
        rounds[row["operation"], int(row["records"]) // int(row["requests"])].append(row)
    rows = []
    for (operation, points), own in rounds.items():
        cpu_s, requests = sum(float(row["cpu_s"]) for row in own), sum(int(row["requests"]) for row in own)
        rows += [Calibration(operation, cpu_s / load, cpu_s, requests, requests * points) for load in CALIBRATION_LOADS]
    return rows


def predict(binary: Path, folder: Path) -> Iterator[Prediction]:
    def shardsim(*arguments: str) -> str:
        done = subprocess.run([binary, *arguments], cwd=folder, capture_output=True, text=True)
        if not done.stdout:  # a design that misses its SLO still has a result
            raise SystemExit(done.stderr)
        return done.stdout

    def node_us_per_report(config: str, design: str, challenge: str, batch: int) -> list[float]:
        # The window holds 100 batches or 5,000 reports.
        settings = [f"nodes={NODES}", f"devices={DEVICES}", f"time_series.write_batch={batch}",
                    f"challenge.window={max(100 * batch, 5000) * INTERVAL_S // DEVICES}s", "challenge.min_requests=0"]
        summary = json.loads(shardsim("run", config, "--json", "--out=r", "--jobs=1", "--design", design,
                                      "--challenge", challenge, *(f"--set={setting}" for setting in settings)))
        file = folder / "r" / summary["scorecards"][0]["designs"][0]["cells"][0]["file"]
        loads = json.loads(file.read_text())["metrics"]["hotspot"]["served"]["loads"]
        return [1e6 * load * INTERVAL_S / DEVICES for load in loads]

    write_rows(folder / "costs.csv", input_of_fit())
    print(shardsim("fit", "costs.csv", "--costs", "--system=time_series", "--out=own.json"))
    for batch, challenge, design in itertools.product(REPORTS_BY_BATCH, CHALLENGES, DESIGNS):
        default, calibrated = (node_us_per_report(config, design, challenge, batch)
                               for config in ("time_series", "own.problem.json"))
        yield Prediction(design, challenge, batch, round(sum(default)), round(sum(calibrated)),
                         round(max(calibrated) / sum(calibrated), 3))


def compare() -> Iterator[str]:
    """Prints every cell, and yields a row of the table for each batch size and challenge."""
    measured_us: dict[Any, list[float]] = collections.defaultdict(lambda: [0.0] * NODES)
    for row in read_rows(FILES["measure"]):
        cell = row["batch"], row["challenge"], row["design"]
        measured_us[cell][int(row["node"])] += int(row["cpu_us"]) / int(row["reports"]) / ROUNDS
    groups = itertools.groupby(read_rows(FILES["predict"]), lambda row: (row["batch"], row["challenge"]))
    for (batch, challenge), rows in groups:
        cells, errors, share_errors = [], [], []
        for row in rows:
            nodes = measured_us[batch, challenge, row["design"]]
            measured, calibrated = sum(nodes), int(row["calibrated_us"])
            cells.append((measured, int(row["default_us"]), calibrated))
            errors.append(max(measured / calibrated, calibrated / measured))
            share_errors.append(abs(max(nodes) / measured - float(row["max_share"])))
            print(f"batch {batch}, {challenge}, {row['design']}: measured {measured:,.0f} us, default costs "
                  f"{row['default_us']} us, after fit {calibrated:,} us, error {errors[-1]:.2f}x; most loaded node "
                  f"{max(nodes) / measured:.0%}, predicted {float(row['max_share']):.0%}")
        means = " | ".join(f"{statistics.mean(column):,.0f}" for column in zip(*cells))
        yield (f"| {batch} | {challenge} | {means} | {sum(error <= GOAL for error in errors)} of {len(errors)} "
               f"| {max(errors):.2f}x | {100 * max(share_errors):.0f} |")


def run_step(step: str, binary: Path) -> None:
    program = str(binary) if step == "predict" else "prometheus"
    if not shutil.which(program):
        raise SystemExit(f"there is no {program}; see --help")
    with tempfile.TemporaryDirectory(prefix="shardsim_ingestion_") as name, contextlib.ExitStack() as stack:
        folder = Path(name)
        write_rows(FILES[step], predict(binary, folder) if step == "predict" else
                   calibrate(stack, folder) if step == "calibrate" else measure(stack, folder))
    print(f"wrote {FILES[step].relative_to(ROOT)}", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("steps", nargs="+", choices=[*FILES, "table"])
    parser.add_argument("--shardsim", type=Path, default=ROOT / "shardsim", help="the command")
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("stopped"))
    for step in options.steps:
        if step != "table":
            run_step(step, options.shardsim.resolve())
    if "table" in options.steps:
        publish_table("ingestion.py", [
            f"| reports per write | challenge | measured | default costs | after `fit` | designs within {GOAL}x "
            "| worst error | most loaded node's share, worst error in points |", "|--:|---|--:|--:|--:|--:|--:|--:|",
            *compare()])


if __name__ == "__main__":
    main()
