#!/usr/bin/env python3
"""Compares a rebuild, a failover and a join with Valkey Cluster and sharded MongoDB; see docs/reality.md.

    tests/reality/events.py predict    simulates, and stores the predictions
    tests/reality/events.py measure    runs the events on new clusters, and stores the measurements
    tests/reality/events.py table      writes the table from both

Needs pymongo and, to measure, the servers (conda-forge: pymongo, mongodb, valkey-server), 10 GB of memory,
15 GB of disk and 20 minutes. The servers listen on 127.0.0.1 only.

Valkey has four shards at RF 2, and MongoDB two at RF 3, with default timeouts. A killed replica restarts empty after
1 s, and its rebuild is timed from the kill. Writes have a timeout of 1 s and no retries. Compilers of lower priority
shared the cores during the stored measurements.
"""

import argparse
import collections
import contextlib
import os
import random
import shutil
import socket
import statistics
import tempfile
import threading
import time
from abc import ABC, abstractmethod
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, NamedTuple

import pymongo

import mongodb_cluster
import redis_cluster
from experiment import (HOST, LOOPBACK, RESULTS, ROOT, Samples, median_and_range, publish_table, read_samples,
                        simulated_metrics, wait_until, write_samples)

RATE = 50  # writes/s
TIMEOUT_S = 1
DOWNTIME_S = 1  # of the replica that loses its data
FAILOVER_WINDOW_S = 30
REPETITIONS = 3
FORMATS = {
    "rebuild: duration, s": "{:.1f}",
    "rebuild: primary's share of bytes": "{:.0%}",
    "rebuild: errors": "{:.0f}",
    "failover: write outage, s": "{:.1f}",
    f"failover: errors within {FAILOVER_WINDOW_S} s": "{:.0%}",
    "join: data moved": "{:.0%}",
    "join: duration, s": "{:.1f}",
    "join: errors": "{:.0f}",
}
REBUILD_TIME, FROM_PRIMARY, REBUILD_ERRORS, OUTAGE, FAILED_SHARE, MOVED, JOIN_TIME, JOIN_ERRORS = FORMATS

Values = Iterator[tuple[str, float]]


class Deployment(ABC):
    """A running cluster that holds the keys 0 to `keys` - 1. Faults hit its first shard."""

    product: str
    program: str
    shards: int
    replicas: int
    keys: int
    value_bytes: int

    @abstractmethod
    def __init__(self, first_port: int, folder: Path, stack: contextlib.ExitStack) -> None:
        """Starts and fills the cluster, which `stack` stops."""

    @abstractmethod
    def write(self, key: int) -> bool:
        """Whether one attempt was acknowledged. Thread-safe."""

    @abstractmethod
    def keys_of_first_shard(self) -> set[int]:
        """Valid until the join."""

    @abstractmethod
    def bytes_sent(self) -> list[int]:
        """The counters of the nodes that can rebuild the replica, the primary's first."""

    @abstractmethod
    def rebuild_replica(self) -> None:
        """Kills a replica, restarts it without data after DOWNTIME_S, and waits until it is refilled."""

    @abstractmethod
    def kill_primary(self) -> None:
        """Sends SIGKILL."""

    @abstractmethod
    def prepare_join(self) -> None:
        """Restores the killed primary as a replica, and adds an empty shard."""

    @abstractmethod
    def rebalance(self) -> int:
        """Waits until the product stops moving data, and returns the new shard's key count."""


class Valkey(Deployment):
    product, program = "redis_cluster", "valkey-server"
    shards, replicas, keys, value_bytes = redis_cluster.MASTERS, 2, 400_000, 1000

    def __init__(self, first_port: int, folder: Path, stack: contextlib.ExitStack) -> None:
        self.cluster = redis_cluster.Cluster(self.program.removesuffix("-server"), first_port, folder, stack)
        self.primary = self.cluster.masters[0]
        self.command = "SET {} " + random.randbytes(self.value_bytes // 2).hex()
        self.cluster.send(self.command, map(str, range(self.keys)))

    def write(self, key: int) -> bool:
        """Follows the redirects of a master that never fails, so that no cached route delays recovery."""
        port = self.cluster.masters[-1].port
        prefix: list[str] = []
        deadline = time.monotonic() + TIMEOUT_S
        with contextlib.suppress(OSError):
            while time.monotonic() < deadline:
                commands = [*prefix, self.command.format(key)]
                with socket.create_connection((HOST, port), TIMEOUT_S) as link, link.makefile() as replies:
                    link.sendall("".join(f"{command}\r\n" for command in commands).encode())
                    reply = [replies.readline() for _ in commands][-1]
                if not reply.startswith(("-MOVED", "-ASK")):
                    return reply.startswith("+OK")
                port, prefix = int(reply.rpartition(":")[2]), ["ASKING"] if reply.startswith("-ASK") else []
        return False

    def keys_of_first_shard(self) -> set[int]:
        owners = self.cluster.owners()
        return {key for key in range(self.keys) if owners[redis_cluster.slot_of(str(key))] is self.primary}

    def bytes_sent(self) -> list[int]:
        return [int(self.primary.info("stats")["total_net_repl_output_bytes"])]

    def rebuild_replica(self) -> None:
        replica = self.cluster.replica_of(self.primary)
        replica.kill()
        time.sleep(DOWNTIME_S)
        replica.start()
        wait_until(lambda: replica.is_synced() and replica.call("DBSIZE") == self.primary.call("DBSIZE"))

    def kill_primary(self) -> None:
        self.primary.kill()

    def prepare_join(self) -> None:
        self.primary.start()
        self.cluster.wait_until_ready()
        self.cluster.add(self.cluster.spare)
        self.cluster.add(next(self.cluster.new_servers), "--cluster-slave",
                         "--cluster-master-id", self.cluster.spare.call("CLUSTER MYID").strip())

    def rebalance(self) -> int:
        return self.cluster.rebalance()


class MongoDB(Deployment):
    product, program = "mongodb", "mongod"
    # The balancer ignores differences below three ranges of 128 MB, so each shard needs more data than that.
    shards, replicas, keys, value_bytes = 2, 3, 300_000, 4000

    def __init__(self, first_port: int, folder: Path, stack: contextlib.ExitStack) -> None:
        self.cluster = mongodb_cluster.Cluster(folder, self.replicas, first_port, checkpoint_s=60)
        stack.callback(self.cluster.stop)
        self.cluster.start()
        self.cluster.grow_to(self.shards)
        self.router = self.cluster.clients["router"]
        self.router.admin.command("shardCollection", "bench.rows", key={"_id": "hashed"})
        rows = self.router.bench.get_collection("rows", write_concern=pymongo.WriteConcern(self.replicas))
        for first in range(0, self.keys, 5000):
            rows.insert_many(({"_id": key, **self.value()} for key in range(self.keys)[first:first + 5000]),
                             ordered=False)
        (address,) = self.router.nodes
        self.writer: pymongo.MongoClient[Any] = stack.enter_context(
            pymongo.MongoClient(*address, retryWrites=False, timeoutMS=1000 * TIMEOUT_S))
        (self.primary,) = self.cluster.members_that("isWritablePrimary", "shard0")
        self.replica, self.other_replica = self.cluster.members_that("secondary", "shard0")

    def value(self) -> dict[str, bytes]:
        return {"value": random.randbytes(self.value_bytes)}

    def write(self, key: int) -> bool:
        try:
            return bool(self.writer.bench.rows.replace_one({"_id": key}, self.value()).matched_count)
        except pymongo.errors.PyMongoError:
            return False

    def keys_of_first_shard(self) -> set[int]:
        return set(self.cluster.clients[self.primary].bench.rows.distinct("_id"))

    def bytes_sent(self) -> list[int]:
        return [self.cluster.clients[name].admin.command("serverStatus")["network"]["bytesOut"]
                for name in (self.primary, self.other_replica)]

    def restart(self, name: str) -> None:
        self.cluster.restart(name)
        wait_until(lambda: name in self.cluster.members_that("secondary", "shard0"), 600, 0.2)

    def rebuild_replica(self) -> None:
        self.cluster.kill(self.replica)
        data = self.cluster.folder / self.replica
        data.rename(data.with_suffix(".lost"))  # deleting would prolong the downtime
        data.mkdir()
        time.sleep(DOWNTIME_S)
        self.restart(self.replica)

    def kill_primary(self) -> None:
        assert self.cluster.members_that("isWritablePrimary", "shard0") == [self.primary]
        self.cluster.kill(self.primary)

    def prepare_join(self) -> None:
        self.restart(self.primary)
        self.cluster.grow_to(self.shards + 1)

    def rebalance(self) -> int:
        admin = self.router.admin
        admin.command("balancerStart")
        wait_until(lambda: bool(admin.command("balancerCollectionStatus", "bench.rows")["balancerCompliant"]),
                   600, 0.5)
        admin.command("balancerStop")  # waits for a running migration
        (primary,) = self.cluster.members_that("isWritablePrimary", self.cluster.shards[-1])
        return int(self.cluster.clients[primary].bench.rows.estimated_document_count())


DEPLOYMENTS: dict[str, type[Deployment]] = {"valkey": Valkey, "mongodb": MongoDB}


class Write(NamedTuple):
    key: int
    due: float
    end: float
    failed: bool


@contextlib.contextmanager
def client_load(deployment: Deployment) -> Iterator[list[Write]]:
    """Writes uniform keys in an open loop. The list is filled when the block ends."""
    stop = threading.Event()

    def attempt(key: int, due: float) -> Write:
        acknowledged = deployment.write(key)
        end = time.monotonic()
        return Write(key, due, end, not acknowledged or end - due > TIMEOUT_S)

    def send() -> list[Write]:
        attempts, due = [], time.monotonic()
        while not stop.wait(due - time.monotonic()):
            attempts.append(pool.submit(attempt, random.randrange(deployment.keys), due))
            due += random.expovariate(RATE)
        return [future.result() for future in attempts]

    writes: list[Write] = []
    with ThreadPoolExecutor(2 * RATE * TIMEOUT_S) as pool:
        sender = pool.submit(send)
        try:
            yield writes
        finally:
            stop.set()
            writes += sender.result()


def errors(writes: list[Write]) -> int:
    return sum(write.failed for write in writes)


def measure(kind: type[Deployment], first_port: int) -> Values:
    with tempfile.TemporaryDirectory(prefix="shardsim_events_") as folder, contextlib.ExitStack() as stack:
        deployment = kind(first_port, Path(folder), stack)
        affected = deployment.keys_of_first_shard()
        with client_load(deployment) as writes:
            time.sleep(15)
        yield "no event: errors", errors(writes)

        before = deployment.bytes_sent()
        with client_load(deployment) as writes:
            start = time.monotonic()
            deployment.rebuild_replica()
            yield REBUILD_TIME, time.monotonic() - start
        sent = [new - old for new, old in zip(deployment.bytes_sent(), before)]
        yield FROM_PRIMARY, sent[0] / sum(sent)
        yield "rebuild: MB sent", sum(sent) / 1e6
        yield REBUILD_ERRORS, errors(writes)

        with client_load(deployment):
            time.sleep(10)  # for the replica to catch up
        deployment.kill_primary()
        start = time.monotonic()
        with client_load(deployment) as writes:
            time.sleep(FAILOVER_WINDOW_S)
        yield OUTAGE, min(write.end for write in writes if write.key in affected and not write.failed) - start
        yield FAILED_SHARE, errors(writes) / len(writes)
        yield "failover: errors on other shards", errors([write for write in writes if write.key not in affected])

        deployment.prepare_join()
        with client_load(deployment) as writes:
            start = time.monotonic()
            yield MOVED, deployment.rebalance() / kind.keys
            yield JOIN_TIME, time.monotonic() - start
        yield JOIN_ERRORS, errors(writes)
        yield "load average", os.getloadavg()[0]


def predict(kind: type[Deployment], binary: Path, seed: int) -> Values:
    def simulate(seconds: int, event: dict[str, Any]) -> Any:
        metrics = simulated_metrics(binary, {
            "product": kind.product, "seed": seed, "duration": f"{1 + seconds}s", "events": [{"at": "1s", **event}],
            "cluster": {"shards": kind.shards, **LOOPBACK}, "clients": {"retries": 0, "timeout": f"{TIMEOUT_S}s"},
            "workload": {"arrivals": {"rate": RATE}, "mix": {"put": 1}, "value_size": kind.value_bytes,
                         "keys": {"count": kind.keys, "distribution": "uniform"}}})
        assert not metrics["rebalance"]["unfinished"]
        return metrics

    rebuild = simulate(60, {"crash": [1], "disk": "lost", "for": f"{DOWNTIME_S}s"})
    sent = {flow["source"]: flow["fraction"] for flow in rebuild["rebalance"]["operations"][0]["largest_flows"]}
    yield REBUILD_TIME, rebuild["replacement"]["at_risk_s"]
    yield FROM_PRIMARY, sent.get(0, 0) / sum(sent.values())
    yield REBUILD_ERRORS, rebuild["requests"]["failed"]["total"]

    failover = simulate(FAILOVER_WINDOW_S, {"crash": [0]})
    yield OUTAGE, failover["replication"]["leaders"]["without_leader_s"]
    requests = failover["requests"]
    yield FAILED_SHARE, requests["failed"]["total"] / (requests["offered_per_s"] * FAILOVER_WINDOW_S)

    join = simulate(60, {"add_nodes": kind.replicas})
    yield MOVED, join["rebalance"]["keys_moved_over_all"]
    yield JOIN_TIME, join["rebalance"]["duration_s"]
    yield JOIN_ERRORS, join["requests"]["failed"]["total"]


def stored(name: str, step: str) -> Path:
    return RESULTS / f"{name}_events_{'predicted' if step == 'predict' else 'measured'}.csv"


def write_table() -> None:
    rows = [["quantity"], *([quantity] for quantity in FORMATS)]
    for name, kind in DEPLOYMENTS.items():
        predicted, measured = (read_samples(stored(name, step)) for step in ("predict", "measure"))
        rows[0] += [f"{kind.__name__}, predicted", "measured"]
        for row, (quantity, pattern) in zip(rows[1:], FORMATS.items()):
            row += [pattern.format(statistics.median(predicted[quantity])),
                    median_and_range(pattern, measured[quantity])]
    header, *lines = (f"| {' | '.join(row)} |" for row in rows)
    publish_table("events.py", [header, "|---" * len(rows[0]) + "|", *lines])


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
        kind = DEPLOYMENTS[name]
        if options.step == "measure" and not shutil.which(kind.program):
            raise SystemExit(f"there is no {kind.program}; see --help")
        samples: Samples = collections.defaultdict(list)
        for seed in range(1, REPETITIONS + 1):
            random.seed(seed)
            for quantity, value in (predict(kind, options.shardsim.resolve(), seed) if options.step == "predict"
                                    else measure(kind, options.first_port)):
                print(f"{name}, seed {seed}, {quantity}: {value:.4g}", flush=True)
                samples[quantity].append(value)
            write_samples(stored(name, options.step), samples)


if __name__ == "__main__":
    main()
