#!/usr/bin/env python3
"""Compares the product redis_cluster with a running Redis Cluster; see docs/reality.md.

    tests/reality/redis_cluster.py              predicts, measures and writes the table
    tests/reality/redis_cluster.py --joins      measures only the joins again
    tests/reality/redis_cluster.py --predict    uses the stored measurements

Four masters with one replica each listen on the loopback interface, with default settings and no
snapshots. Measuring takes up to ten minutes, mostly for joins and failovers, and needs an idle machine.

Only the 5 ms per slot were calibrated on joins; the largest join was predicted beforehand. It is underestimated because
each ten-key call took 0.5 to 0.8 ms, against 0.15 ms of modeled round trips. Saturation slowed joins fivefold. The
masters' delay in agreeing on a failure, 30% of their timeout, was fitted to failovers on a saturated machine.
"""

import argparse
import binascii
import collections
import contextlib
import itertools
import random
import shutil
import socket
import statistics
import subprocess
import tempfile
import time
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

from experiment import (HOST, LOOPBACK, RESULTS, ROOT, Samples, median_and_range, publish_table, read_samples,
                        simulated_metrics, wait_until, write_samples)

MEASURED = RESULTS / "redis_cluster.csv"
BUS_PORT_OFFSET = 10
MASTERS = 4
SLOTS = 16384
KEY_COUNTS = (100_000, 1_000_000, 3_000_000)
VALUE_BYTES = 100
ZIPF = 0.99
LAYOUTS = 40  # sets of key names, or seeds
READS = 10_000  # per layout
FORMATS = {
    "load of the busiest master / mean": "{:.2f}",
    **{f"share of {keys:,} keys moved by a join": "{:.1%}" for keys in KEY_COUNTS},
    **{f"duration of that join with {keys:,} keys, s": "{:.1f}" for keys in KEY_COUNTS},
    "write outage of a killed master's slots, s": "{:.1f}",
    "outage of all other slots, s": "{:.2f}",
}
IMBALANCE, *JOIN, OUTAGE, CLUSTER_DOWN = FORMATS
MOVED = dict(zip(KEY_COUNTS, JOIN))
JOIN_TIME = dict(zip(KEY_COUNTS, JOIN[len(KEY_COUNTS):]))


class Server:
    """A server process, and a connection for commands whose reply is one line or string."""

    def __init__(self, program: str, port: int, folder: Path, stack: contextlib.ExitStack) -> None:
        self.program, self.port, self.folder, self.stack = program, port, folder, stack
        self.address = f"{HOST}:{port}"
        self.start()

    def start(self) -> None:
        """Starts without data. A restart keeps the cluster config file, which is the node's identity."""
        log, snapshot = self.folder / f"{self.port}.log", self.folder / f"{self.port}.rdb"
        log.unlink(missing_ok=True)
        snapshot.unlink(missing_ok=True)
        self.process = self.stack.enter_context(subprocess.Popen(
            [self.program, "--port", str(self.port), "--bind", HOST, "--save", "", "--dir", self.folder,
             "--cluster-enabled", "yes", "--cluster-config-file", f"{self.port}.conf",
             "--cluster-port", str(self.port + BUS_PORT_OFFSET), "--dbfilename", snapshot.name, "--logfile", log]))
        self.stack.callback(self.process.kill)

        def is_ready() -> bool:
            if self.process.poll() is not None:
                raise SystemExit(f"{self.program} can't use port {self.port}; choose another --first-port")
            return log.exists() and "Ready to accept" in log.read_text()

        wait_until(is_ready)
        self.stream = self.stack.enter_context(self.stack.enter_context(
            socket.create_connection((HOST, self.port))).makefile("rwb"))

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def is_synced(self) -> bool:
        """False for a replica that lacks its master's data."""
        return self.info("replication").get("master_link_status", "up") == "up"

    def pipeline(self, commands: list[str]) -> list[str]:
        self.stream.write("".join(f"{command}\r\n" for command in commands).encode())
        self.stream.flush()
        replies = []
        for _ in commands:
            line = self.stream.readline().decode().strip()
            is_string = line.startswith("$") and line != "$-1"
            replies.append(self.stream.read(int(line[1:]) + 2).decode() if is_string else line)
        return replies

    def call(self, command: str) -> str:
        return self.pipeline([command])[0]

    def info(self, section: str) -> dict[str, str]:
        return dict(line.split(":", 1) for line in self.call(f"INFO {section}").split() if ":" in line)

    def key_count(self) -> int:
        return int(self.call("DBSIZE")[1:])


def slot_of(key: str) -> int:
    return binascii.crc_hqx(key.encode(), 0) % SLOTS


class Cluster:
    """Masters with one replica each, and a spare server. `flavor` is redis or valkey."""

    def __init__(self, flavor: str, first_port: int, folder: Path, stack: contextlib.ExitStack) -> None:
        self.flavor = flavor
        self.new_servers = (Server(f"{flavor}-server", first_port + i, folder, stack) for i in range(BUS_PORT_OFFSET))
        *self.servers, self.spare = itertools.islice(self.new_servers, 2 * MASTERS + 1)
        self.tool("create", *(server.address for server in self.servers), "--cluster-replicas", "1")
        self.masters = self.servers[:MASTERS]
        self.wait_until_ready()

    def tool(self, *words: str) -> None:
        subprocess.run([f"{self.flavor}-cli", "--cluster", *words, "--cluster-yes"], check=True,
                       stdout=subprocess.DEVNULL)

    def wait_until_ready(self) -> None:
        wait_until(lambda: all("cluster_state:ok" in server.call("CLUSTER INFO") and server.is_synced()
                               for server in self.servers))

    def replica_of(self, master: Server) -> Server:
        return next(server for server in self.servers if server.process.poll() is None
                    and server.info("replication").get("master_port") == str(master.port))

    def owners(self) -> dict[int, Server]:
        """The master of each slot."""
        owners: dict[int, Server] = {}
        for server in self.servers:
            if server.process.poll() is not None:
                continue
            own = next(line for line in server.call("CLUSTER NODES").splitlines() if "myself" in line)
            for slots in own.split()[8:]:
                first, _, last = slots.partition("-")
                owners.update(dict.fromkeys(range(int(first), int(last or first) + 1), server))
        return owners

    def send(self, pattern: str, keys: Iterable[str]) -> None:
        owners = self.owners()
        rest = iter(keys)
        while some := list(itertools.islice(rest, 10_000)):
            commands = collections.defaultdict(list)
            for key in some:
                commands[owners[slot_of(key)]].append(pattern.format(key))
            for server, own in commands.items():
                if errors := [reply for reply in server.pipeline(own) if reply.startswith("-")]:
                    raise SystemExit(f"{server.address}: {errors[0]}")

    def imbalances(self, keys: int) -> Iterator[float]:
        weights = list(itertools.accumulate(rank ** -ZIPF for rank in range(1, keys + 1)))
        for layout in range(LAYOUTS):
            for master in self.masters:
                master.call("CONFIG RESETSTAT")
            draws = random.Random(layout)
            # CRC16 is linear, so a common prefix would only permute the slots.
            names: dict[int, str] = collections.defaultdict(lambda: f"key:{draws.randrange(keys)}")
            self.send("GET {}", (names[rank] for rank in draws.choices(range(keys), cum_weights=weights, k=READS)))
            reads = [int(master.info("stats")["keyspace_hits"]) for master in self.masters]
            yield max(reads) / statistics.mean(reads)

    def add(self, new: Server, *options: str) -> None:
        self.tool("add-node", new.address, self.servers[0].address, *options)
        self.servers.append(new)
        wait_until(lambda: all(f"cluster_known_nodes:{len(self.servers)}\r" in server.call("CLUSTER INFO")
                               and "handshake" not in server.call("CLUSTER NODES") for server in self.servers))
        self.wait_until_ready()

    def rebalance(self) -> int:
        """Moves slots to the spare, once added, and returns the keys that it received."""
        self.tool("rebalance", self.servers[0].address, "--cluster-use-empty-masters")
        return self.spare.key_count()

    def fail_over(self, master: Server) -> tuple[float, float]:
        """Kills a master, and returns for how long its slots and the spare's refused writes."""
        owners = self.owners()
        lost, other = (next(key for key in map(str, itertools.count()) if owners[slot_of(key)] is server)
                       for server in (master, self.spare))
        replica = self.replica_of(master)
        refusals: list[float] = []

        def refuses(server: Server, key: str) -> bool:
            refused = server.call(f"SET {key} x").startswith("-")
            if refused and server is self.spare:
                refusals.append(time.monotonic())
            return refused

        start = time.monotonic()
        master.kill()
        wait_until(lambda: not any([refuses(self.spare, other), refuses(replica, lost)]))
        return time.monotonic() - start, refusals[-1] - refusals[0] if refusals else 0


def measure(first_port: int, only_joins: bool) -> None:
    samples: Samples = read_samples(MEASURED) if only_joins else collections.defaultdict(list)
    for keys in KEY_COUNTS:
        with tempfile.TemporaryDirectory(prefix="shardsim_redis_") as folder, contextlib.ExitStack() as stack:
            cluster = Cluster("redis", first_port, Path(folder), stack)
            cluster.send("SET {} " + "v" * VALUE_BYTES, (f"key:{i}" for i in range(keys)))
            if keys == KEY_COUNTS[0] and not only_joins:
                samples[IMBALANCE] += cluster.imbalances(keys)
            cluster.add(cluster.spare)
            start = time.monotonic()
            samples[MOVED[keys]] = [cluster.rebalance() / keys]
            samples[JOIN_TIME[keys]] = [time.monotonic() - start]
            if only_joins or keys == KEY_COUNTS[-1]:
                continue
            for master in cluster.masters:
                time.sleep(2)  # for all nodes to learn of the last change
                outage, cluster_down = cluster.fail_over(master)
                samples[OUTAGE].append(outage)
                samples[CLUSTER_DOWN].append(cluster_down)
    write_samples(MEASURED, {name: samples[name] for name in FORMATS})


def simulate(binary: Path, seed: int, keys: int, seconds: int, rate: int, events: list[dict[str, Any]]) -> Any:
    config = {
        "product": "redis_cluster", "seed": seed, "duration": f"{seconds}s", "events": events,
        "cluster": {"shards": MASTERS, **LOOPBACK},
        "metrics": {"interval": "100ms"}, "clients": {"retries": 0},
        "workload": {"arrivals": {"rate": rate}, "mix": {"put" if events else "get": 1}, "value_size": VALUE_BYTES,
                     "keys": {"count": keys, "distribution": {"zipf": ZIPF}}}}
    return simulated_metrics(binary, config)


def predict(binary: Path) -> Samples:
    samples: Samples = collections.defaultdict(list)
    for seed in range(1, LAYOUTS + 1):
        reads = simulate(binary, seed, KEY_COUNTS[0], 1, READS, [])["hotspot"]["node_requests"]["loads"]
        samples[IMBALANCE].append(max(reads) * MASTERS / sum(reads))
    for keys in KEY_COUNTS:
        join = simulate(binary, 1, keys, 120, 10, [{"at": "0s", "add_nodes": 2}])["rebalance"]
        samples[MOVED[keys]].append(join["keys_moved_over_all"])
        samples[JOIN_TIME[keys]].append(join["duration_s"])
    for seed in range(1, 2 * MASTERS + 1):
        crash = simulate(binary, seed, KEY_COUNTS[0], 25, 300, [{"at": "1s", "crash": [0]}])
        samples[OUTAGE].append(crash["replication"]["leaders"]["without_leader_s"])
        samples[CLUSTER_DOWN].append(crash["requests"]["failed"]["unavailable"] / 300)
    return samples


def cell(name: str, values: list[float]) -> str:
    return median_and_range(FORMATS[name], values)


def write_table(predicted: Samples) -> None:
    measured = read_samples(MEASURED)
    lines = ["| quantity | samples | predicted | measured | error factor |", "|---|---|---|---|---|"]

    def cells(name: str) -> tuple[str, str, str]:
        low, high = sorted(statistics.median(samples[name]) for samples in (predicted, measured))
        return cell(name, predicted[name]), cell(name, measured[name]), f"{high / low:.2f}"

    rows = {"load imbalance (max/mean)": [IMBALANCE],
            f"moved by a join, of {'; '.join(f'{keys / 1e6:g}M' for keys in KEY_COUNTS)} keys": list(MOVED.values()),
            "join duration, s": list(JOIN_TIME.values()),
            "killed master's write outage, s": [OUTAGE],
            "other slots' outage, s": [CLUSTER_DOWN]}
    for label, names in rows.items():
        columns = ("; ".join(column) for column in zip(*map(cells, names)))
        lines.append(f"| {label} | {len(measured[names[0]])} | {' | '.join(columns)} |")
    publish_table("redis_cluster.py", lines)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--predict", action="store_true", help="do not measure")
    parser.add_argument("--joins", action="store_true", help="measure only the joins")
    parser.add_argument("--first-port", type=int, default=7300, help="first of 20 ports [7300]")
    parser.add_argument("--shardsim", type=Path, default=ROOT / "shardsim", help="the command")
    options = parser.parse_args()
    if not options.predict and not shutil.which("redis-server"):
        raise SystemExit("there is no redis-server: sudo apt-get install redis-server")
    predicted = predict(options.shardsim.resolve())
    for name in FORMATS:
        print(f"predicted {name}: {cell(name, predicted[name])}", flush=True)
    if not options.predict:
        measure(options.first_port, options.joins)
    write_table(predicted)


if __name__ == "__main__":
    main()
