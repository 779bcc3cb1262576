#!/usr/bin/env python3
"""Compares the cache tier with real caches; see docs/reality.md.

    tests/reality/caches.py steady BINARY     simulates the rows of measured/caches.csv
    tests/reality/caches.py predict BINARY    simulates the loss of a cache
    tests/reality/caches.py measure           measures it, after the prediction, in 70 s

`measure` needs Debian's memcached and nutcracker (twemproxy), and starts them on 127.0.0.1. Its
client reads look-aside from a store in the same process, and treats a cache's error as a miss.

Each row of measured/caches.csv was measured once, for 25 s, with Varnish 7.1, nginx 1.22, Redis 7.0, memcached 1.6,
twemproxy 0.5 or Go's singleflight. Behind them, 16 FIFO shards slept for an exponential 20 ms, and a reply after 2 s
was an error. Varnish and nginx ran three times slower in every respect. The stampede of the last row is simulated as
`look_aside`, where late replies fill nothing; `read_through` gives 82.4% hits, against the measured 81.1%. On
memcached, a miss with its fill took 2.1, 2.1 and 2.6 times the CPU time of a hit, and `per_fill` is fitted to the
median. A host that fails silently, instead of refusing connections, was not measured.
"""

import argparse
import asyncio
import contextlib
import csv
import json
import random
import socket
import statistics
import subprocess
import tempfile
import time
from collections import Counter
from pathlib import Path
from typing import Any, NamedTuple

from experiment import RESULTS

PREDICTED = RESULTS / "cache_loss_predicted.csv"
MEASURED = RESULTS / "cache_loss_measured.csv"
HOST = "127.0.0.1"
CACHES = 4
STORE_S = 0.01
KILL_S, RESTART_S, END_S = 15, 25, 35
PHASES = {"filling": (0, 5), "before": (10, KILL_S), "just_down": (KILL_S, 17),
          "down": (20, RESTART_S), "just_back": (RESTART_S, 27), "back": (30, END_S)}

Json = dict[str, Any]


class Request(NamedTuple):
    time: float
    key: int
    operation: str


def draw_requests(rate: float, keys: int, zipf: float, writes: float, end_s: int,
                  seed: int = 1) -> list[Request]:
    draws = random.Random(seed)
    count = round(rate * end_s)
    times = sorted(draws.uniform(0, end_s) for _ in range(count))
    ranks = draws.choices(range(keys), [(k + 1) ** -zipf for k in range(keys)], k=count)
    return [Request(t, k, "put" if draws.random() < writes else "get") for t, k in zip(times, ranks)]


def loss_requests() -> list[Request]:
    return draw_requests(rate=400, keys=2000, zipf=0.8, writes=0.05, end_s=END_S)


def write_rows(path: Path, rows: list[Json]) -> None:
    with path.open("w", newline="") as file:
        writer = csv.DictWriter(file, list(rows[0]), lineterminator="\n")
        writer.writeheader()
        writer.writerows(rows)


# Simulation.

def simulate(binary: Path, config: Json, requests: list[Request]) -> Json:
    """The metrics of a run that replays the requests."""
    trace = {"file": "trace.csv", "columns": {name: name for name in Request._fields}}
    config = {**config, "workload": {"trace": trace, "value_size": "16B"},
              "clients": {"timeout": "2s", "retries": 0}}
    with tempfile.TemporaryDirectory() as folder:
        write_rows(Path(folder, "trace.csv"), [{**r._asdict(), "time": f"{r.time:.6f}"} for r in requests])
        Path(folder, "c.json").write_text(json.dumps(config))
        output = subprocess.run([binary.resolve(), "run", "c.json", "--jobs", "1", "--json", "--out", "r.json"],
                                cwd=folder, check=True, capture_output=True, text=True).stdout
    metrics: Json = json.loads(output)["metrics"]
    return metrics


def steady_config(row: dict[str, str], seed: int) -> Json:
    mitigations: list[Any] = []
    if row["ttl"]:
        is_proxy = row["software"] in ("varnish", "nginx")
        mitigations.append({"kind": "front_cache", "entries": 10_000, "ttl": row["ttl"],
                            "invalidation": row["invalidation"],
                            "filling": "read_through" if is_proxy else "look_aside"})
    if row["coalescing"] == "1":
        mitigations.append("coalescing")
    time_at_shard = {"exponential": "20ms"}
    return {"seed": seed, "duration": "30s", "warmup": "5s",
            "cluster": {"nodes": 16, "topology": {"zones": 1},
                        "node": {"cores": 1, "queue": 100_000,
                                 "service": {"get": time_at_shard, "put": time_at_shard}}},
            "store": {"placement": {"strategy": "modulo", "hash": "identity"},
                      "replication": {"replicas": 1}, "mitigations": mitigations,
                      "caches": {"count": int(row["caches"]), "routing": row["routing"]}}}


def shares_of(metrics: Json) -> dict[str, float]:
    reads = metrics["ops"]["get"]["offered"]
    mitigations = metrics["mitigations"].values()
    return {"hits": sum(m["hits"] for m in mitigations) / reads,
            "coalesced": sum(m["coalesced"] for m in mitigations) / reads,
            "stale": metrics["replication"]["stale_reads"] / reads,
            "errors": metrics["requests"]["failed"]["total"] / metrics["requests"]["offered"]}


def compare_steady(binary: Path) -> None:
    """Prints each row as Markdown, with the mean of three seeds."""
    for row in csv.DictReader((RESULTS / "caches.csv").read_text().splitlines()):
        runs = [shares_of(simulate(binary, steady_config(row, seed), draw_requests(
            float(row["rate"]), 10_000, float(row["zipf"]), float(row["writes"]), 30, seed)))
            for seed in (1, 2, 3)]
        cells = [f"{100 * statistics.mean(run[name] for run in runs):.1f} / {100 * float(row[name]):.1f}"
                 for name in runs[0]]
        print("|", " | ".join([row["software"], f"{row['caches']}, {row['routing']}",
                               row["invalidation"], *cells]), "|", flush=True)


def predict_loss(binary: Path, eject: bool, seed: int) -> Json:
    # A killed process refuses connections at once.
    metrics = simulate(binary, {
        "seed": seed, "duration": f"{END_S}s", "metrics": {"interval": "1s"},
        "cluster": {"nodes": 1, "topology": {"zones": 1}, "failure_detection": "1ms",
                    "node": {"cores": 64, "service": {"get": f"{STORE_S}s", "put": f"{STORE_S}s"}}},
        "store": {"replication": {"replicas": 1},
                  "caches": {"count": CACHES, "routing": "key", "eject": eject, "connect_timeout": "0s"},
                  "mitigations": [{"kind": "front_cache", "entries": 10_000, "ttl": "1h",
                                   "filling": "look_aside"}]},
        "events": [{"at": f"{KILL_S}s", "crash_caches": [0], "for": f"{RESTART_S - KILL_S}s"}],
    }, loss_requests())
    hits = metrics["timeline"]["cache"]["hit_ratio"]
    return {"eject": eject, "seed": seed,
            **{name: round(statistics.mean(hits[a:b]), 4) for name, (a, b) in PHASES.items()},
            "stale": round(shares_of(metrics)["stale"], 4)}


# Measurement.

def unused_ports(count: int) -> list[int]:
    with contextlib.ExitStack() as stack:
        return [stack.enter_context(socket.create_server((HOST, 0))).getsockname()[1] for _ in range(count)]


class Servers(contextlib.ExitStack):
    """The memcached processes and their proxy, which end with the `with` block."""

    def __init__(self) -> None:
        super().__init__()
        self.proxy_port, self.stats_port, *self.ports = unused_ports(CACHES + 2)
        self.caches: dict[int, subprocess.Popen[bytes]] = {}

    def spawn(self, *command: str) -> subprocess.Popen[bytes]:
        process = self.enter_context(subprocess.Popen(command))
        self.callback(process.kill)
        return process

    def start_cache(self, number: int) -> None:
        self.caches[number] = self.spawn("memcached", "-l", HOST, "-p", str(self.ports[number]),
                                         "-U", "0", "-t", "1", "-u", "nobody")

    def start(self, eject: bool) -> None:
        for number in range(CACHES):
            self.start_cache(number)
        config = Path(self.enter_context(tempfile.TemporaryDirectory()), "proxy.yml")
        config.write_text("\n  ".join([
            "pool:", f"listen: {HOST}:{self.proxy_port}", "hash: md5", "distribution: ketama",
            f"auto_eject_hosts: {str(eject).lower()}", "server_failure_limit: 1",
            "server_retry_timeout: 500", "timeout: 1000", "servers:",
            *(f" - {HOST}:{port}:1 cache{i}" for i, port in enumerate(self.ports))]) + "\n")
        proxy = self.spawn("nutcracker", "-c", str(config), "-a", HOST, "-s", str(self.stats_port),
                           "-o", str(config.with_suffix(".log")))
        time.sleep(1)
        if any(process.poll() is not None for process in (proxy, *self.caches.values())):
            raise SystemExit("a server did not start")


class Application:
    """Reads look-aside, and deletes a key from the cache after writing it."""

    def __init__(self, port: int) -> None:
        self.port = port
        self.idle: list[tuple[asyncio.StreamReader, asyncio.StreamWriter]] = []
        self.stored: Counter[int] = Counter()  # versions, by key
        self.acknowledged: Counter[int] = Counter()
        self.reads: Counter[int] = Counter()  # by second
        self.hits: Counter[int] = Counter()
        self.stale = 0

    async def ask(self, command: str) -> int | None:
        """The version in the cache's reply, if it has one."""
        reader, writer = self.idle.pop() if self.idle else await asyncio.open_connection(HOST, self.port)
        writer.write(f"{command}\r\n".encode())
        version = None
        if (await reader.readuntil(b"\r\n")).startswith(b"VALUE"):
            version = int((await reader.readuntil(b"END\r\n")).split()[0])
        self.idle.append((reader, writer))
        return version

    async def serve(self, request: Request) -> None:
        key = request.key
        if request.operation == "put":
            await asyncio.sleep(STORE_S)
            self.stored[key] += 1
            await self.ask(f"delete {key}")
            self.acknowledged[key] += 1
            return
        self.reads[int(request.time)] += 1
        newest = self.acknowledged[key]
        if (cached := await self.ask(f"get {key}")) is not None:
            self.hits[int(request.time)] += 1
            self.stale += cached < newest
            return
        await asyncio.sleep(STORE_S)
        await self.ask(f"set {key} 0 3600 16\r\n{self.stored[key]:016}")


async def replay(servers: Servers, application: Application) -> None:
    loop = asyncio.get_running_loop()
    start = loop.time()
    loop.call_later(KILL_S, servers.caches[0].kill)
    loop.call_later(RESTART_S, servers.start_cache, 0)
    async with asyncio.timeout(END_S + 10), asyncio.TaskGroup() as tasks:
        for request in loss_requests():
            await asyncio.sleep(start + request.time - loop.time())
            tasks.create_task(application.serve(request))
    for _, writer in application.idle:
        writer.close()


def measure_loss(eject: bool) -> Json:
    with Servers() as servers:
        servers.start(eject)
        application = Application(servers.proxy_port)
        asyncio.run(replay(servers, application))
    hits = [application.hits[s] / application.reads[s] for s in range(END_S)]
    return {"eject": eject,
            **{name: round(statistics.mean(hits[a:b]), 4) for name, (a, b) in PHASES.items()},
            "stale": round(application.stale / application.reads.total(), 4)}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    commands = parser.add_subparsers(dest="command", required=True)
    for name in ("steady", "predict"):
        commands.add_parser(name).add_argument("binary", type=Path)
    commands.add_parser("measure")
    arguments = parser.parse_args()
    if arguments.command == "steady":
        compare_steady(arguments.binary)
    elif arguments.command == "predict":
        write_rows(PREDICTED, [predict_loss(arguments.binary, eject, seed)
                               for eject in (False, True) for seed in range(1, 6)])
        print(PREDICTED.read_text(), end="")
    elif not PREDICTED.exists():
        parser.error("predict first")
    else:
        write_rows(MEASURED, [measure_loss(eject) for eject in (False, True)])
        print(MEASURED.read_text(), end="")


if __name__ == "__main__":
    main()
