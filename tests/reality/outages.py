#!/usr/bin/env python3
"""Compares how long errors last on Redis Cluster and MongoDB with the prediction; see docs/reality.md.

    tests/reality/outages.py predict    simulates, and stores the predictions
    tests/reality/outages.py measure    plays the events on new clusters, and stores the measurements
    tests/reality/outages.py table      writes the table from both

Needs pymongo and, to measure, redis-server and mongod, and 15 minutes. The servers listen on 127.0.0.1 only.

Redis has four shards at RF 2, and MongoDB one at RF 3, under the load of events.py. Compilers shared the cores during
the stored measurements; Redis and its client had real-time priority. The overload pipelines scripts of 2 ms to one
master. MongoDB's was not measured, since its capacity varies with the load on these cores.
"""

import argparse
import collections
import contextlib
import random
import socket
import statistics
import tempfile
import threading
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import events
import redis_cluster
from events import REPETITIONS, TIMEOUT_S, Values
from experiment import (HOST, LOOPBACK, RESULTS, ROOT, Samples, median_and_range, publish_table, read_samples,
                        simulated_metrics, wait_until, write_samples)

DOWNTIME_S = 2
WINDOW_S = 30
SERVICE_MS = 2
LOAD_STEPS = [(0, 250), (3, 1000), (13, 250), (45, 0)]  # from which second, and how many reads/s
FORMATS = {
    "crash of a primary: errors last, s": "{:.1f}",
    f"its restart after {DOWNTIME_S} s: errors last, s": "{:.1f}",
    "rolling restart: failed writes": "{:.0f}",
    "twice the capacity for 10 s: timeouts last, s": "{:.1f}",
}
CRASH, RESTART, ROLLING, OVERLOAD = FORMATS


class Redis(events.Valkey):
    program, keys = "redis-server", 1000

    def restart_primary(self) -> None:
        self.primary.kill()
        time.sleep(DOWNTIME_S)
        self.primary.start()

    def restart_in_turn(self) -> None:
        """The first shard's replica, and then its master, after a manual failover."""
        replica = self.cluster.replica_of(self.primary)
        for server in (replica, self.primary):
            if server is self.primary:
                replica.call("CLUSTER FAILOVER")
                wait_until(lambda: self.primary.info("replication")["role"] == "slave")
                time.sleep(1)
            server.kill()
            time.sleep(DOWNTIME_S)
            server.start()
            self.cluster.wait_until_ready()
            time.sleep(5)
        self.primary = replica

    def overload(self) -> float:
        """Pipelines scripts that take SERVICE_MS, and returns the time from the first late one to the last."""
        key = next(iter(self.keys_of_first_shard()))
        now = "local t = redis.call('TIME')"
        script = (f"{now} local e = t[1] * 1e6 + t[2] + {1000 * SERVICE_MS} "
                  f"repeat {now} until t[1] * 1e6 + t[2] >= e return 1")
        offsets = [first + i / rate for (first, rate), (last, _) in zip(LOAD_STEPS, LOAD_STEPS[1:])
                   for i in range((last - first) * rate)]
        with socket.create_connection((HOST, self.primary.port)) as link, link.makefile() as replies:
            start = time.monotonic()

            def send() -> None:
                for offset in offsets:
                    time.sleep(max(0, start + offset - time.monotonic()))
                    link.sendall(f'EVAL "{script}" 1 {key}\r\n'.encode())

            sender = threading.Thread(target=send)
            sender.start()
            late = []
            for offset in offsets:
                assert replies.readline().strip() == ":1"
                if time.monotonic() > start + offset + TIMEOUT_S:
                    late.append(offset)
            sender.join()
        return late[-1] - late[0]


class MongoDB(events.MongoDB):
    shards, keys, value_bytes = 1, 1000, 1000

    def restart_primary(self) -> None:
        self.kill_primary()
        time.sleep(DOWNTIME_S)
        self.cluster.restart(self.primary)

    def restart_in_turn(self) -> None:
        """The secondaries, and then the primary, which steps down on SIGTERM."""
        (primary,) = self.cluster.members_that("isWritablePrimary", "shard0")
        for name in [*self.cluster.members_that("secondary", "shard0"), primary]:
            self.cluster.processes[name].terminate()
            self.cluster.processes[name].wait()
            time.sleep(DOWNTIME_S)
            self.restart(name)
            time.sleep(5)
        (self.primary,) = self.cluster.members_that("isWritablePrimary", "shard0")


DEPLOYMENTS: dict[str, type[Redis] | type[MongoDB]] = {"redis": Redis, "mongodb": MongoDB}


def measure(kind: type[Redis] | type[MongoDB], first_port: int) -> Values:
    with tempfile.TemporaryDirectory(prefix="shardsim_outages_") as folder, contextlib.ExitStack() as stack:
        deployment = kind(first_port, Path(folder), stack)

        def failures(event: Callable[[], None], watched_s: float) -> list[float]:
            with events.client_load(deployment) as writes:
                time.sleep(2)
                event()
                time.sleep(watched_s)
            return [write.due for write in writes if write.failed]

        time.sleep(5)  # for the replicas to catch up
        failed = failures(deployment.restart_primary, WINDOW_S - 10)
        yield RESTART, failed[-1] - failed[0]
        yield ROLLING, len(failures(deployment.restart_in_turn, 0))
        if isinstance(deployment, Redis):
            yield OVERLOAD, deployment.overload()
        failed = failures(deployment.kill_primary, WINDOW_S)
        yield CRASH, failed[-1] - failed[0]


def predict(kind: type[Redis] | type[MongoDB], binary: Path, seed: int) -> Values:
    def simulate(**settings: Any) -> Any:
        return simulated_metrics(binary, {
            "product": kind.product, "seed": seed, "duration": f"{LOAD_STEPS[-1][0]}s", "warmup": "0s",
            "cluster": {"shards": kind.shards, **LOOPBACK}, "clients": {"retries": 0, "timeout": f"{TIMEOUT_S}s"},
            "metrics": {"interval": "250ms"},
            "workload": {"arrivals": {"rate": events.RATE}, "mix": {"put": 1}, "value_size": kind.value_bytes,
                         "keys": {"count": kind.keys, "distribution": "uniform"}}} | settings)

    def time_with_errors(metrics: Any) -> float:
        intervals = [i for i, failed in enumerate(metrics["timeline"]["failed"]) if failed > 0]
        return float(metrics["timeline"]["interval_s"] * (intervals[-1] - intervals[0]))

    downtime = {"at": "2s", "for": f"{DOWNTIME_S}s"}
    yield CRASH, time_with_errors(simulate(events=[{"at": "2s", "crash": [0]}]))
    yield RESTART, time_with_errors(simulate(events=[{"crash": [0], **downtime}]))
    rolling = simulate(events=[{"restart": list(reversed(range(kind.replicas))), **downtime}])
    yield ROLLING, rolling["requests"]["failed"]["total"]
    if kind is Redis:
        yield OVERLOAD, time_with_errors(simulate(
            cluster={"shards": redis_cluster.MASTERS, "node": {"service": {"get": f"{SERVICE_MS}ms"}}, **LOOPBACK},
            workload={"arrivals": {"rate": [[f"{at}s", rate] for at, rate in LOAD_STEPS[:-1]]}, "mix": {"get": 1},
                      "keys": {"count": 1}}))


def stored(name: str, step: str) -> Path:
    return RESULTS / f"{name}_outages_{'predicted' if step == 'predict' else 'measured'}.csv"


def write_table() -> None:
    rows = [["event"], *([quantity] for quantity in FORMATS)]
    for name, kind in DEPLOYMENTS.items():
        predicted, measured = (read_samples(stored(name, step)) for step in ("predict", "measure"))
        rows[0] += [f"{kind.__name__}, predicted", "measured"]
        for row, (quantity, pattern) in zip(rows[1:], FORMATS.items()):
            row += ([pattern.format(statistics.median(predicted[quantity])),
                     median_and_range(pattern, measured[quantity])] if measured[quantity] else ["", ""])
    header, *lines = (f"| {' | '.join(row)} |" for row in rows)
    publish_table("outages.py", [header, "|---" * len(rows[0]) + "|", *lines])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("step", choices=["predict", "measure", "table"])
    parser.add_argument("--only", choices=DEPLOYMENTS, help="predict or measure one product")
    parser.add_argument("--first-port", type=int, default=7600, help="first of 20 ports [7600]")
    parser.add_argument("--shardsim", type=Path, default=ROOT / "shardsim", help="the command")
    options = parser.parse_args()
    if options.step == "table":
        return write_table()
    for name in [options.only] if options.only else DEPLOYMENTS:
        samples: Samples = collections.defaultdict(list)
        for seed in range(1, REPETITIONS + 1):
            random.seed(seed)
            for quantity, value in (predict(DEPLOYMENTS[name], options.shardsim.resolve(), seed)
                                    if options.step == "predict" else measure(DEPLOYMENTS[name], options.first_port)):
                print(f"{name}, seed {seed}, {quantity}: {value:.4g}", flush=True)
                samples[quantity].append(value)
            write_samples(stored(name, options.step), samples)


if __name__ == "__main__":
    main()
