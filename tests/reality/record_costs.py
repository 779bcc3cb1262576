#!/usr/bin/env python3
"""Measures what a record costs on Redis, PostgreSQL and MongoDB, for their presets; see docs/reality.md.

    tests/reality/record_costs.py                     writes the table from the stored measurements
    tests/reality/record_costs.py --measure SERVER    first measures one server again

Values are random bytes, and each table has only its primary key. Measuring needs redis-server, PostgreSQL's server, or
mongod, mongos and pymongo (conda-forge: mongodb, pymongo), and takes up to two minutes. The servers listen on
127.0.0.1 only.

Values have 400 B or 64 KiB. MongoDB had 32 clients and the others one; compilers shared the two vCPUs (Xeon, 2.0 GHz).
The preset `mongodb` takes its costs per further row from mongodb.py; here they were 2.0 to 2.6 times as high.
"""

import argparse
import collections
import contextlib
import random
import re
import statistics
import struct
import tempfile
from collections.abc import Callable, Iterator
from pathlib import Path

from designs_cluster import ROUNDS, Server
from designs_orders import SYNC, Postgres, message
from experiment import HOST, RESULTS, Samples, publish_table, read_samples, write_samples

SMALL, LARGE = 400, 65_536  # bytes per value
REQUESTS, STORED_ROWS, TINY = 500, 100_000, 32
NAMES = {"redis": "Redis 7.0.15", "postgresql": "PostgreSQL 15", "mongodb": "MongoDB 8.3"}

Measurements = Iterator[tuple[str, float]]
Operation = Callable[[int, bytes], None]  # takes a key and its value


def measure_sizes(server: Server, put: Operation, get: Operation) -> Measurements:
    """The server's CPU time per request of one client, in microseconds."""
    rng = random.Random(1)
    first_key = STORED_ROWS
    for _ in range(ROUNDS):
        for suffix, size in (("", SMALL), ("_large", LARGE)):
            keys = range(first_key, first_key := first_key + REQUESTS)
            for name, operation in (("insert", put), ("update", put), ("get", get)):
                values = [rng.randbytes(size) for _ in keys]
                before = server.cpu_us()
                for key, value in zip(keys, values):
                    operation(key, value)
                yield name + suffix, (server.cpu_us() - before) / REQUESTS


def measure_redis(stack: contextlib.ExitStack, folder: Path) -> Measurements:
    server = Server(stack, ["redis-server", "--bind", HOST, "--save", "", "--hz", "1"], "--port", folder / "log")
    replies = stack.enter_context(server.connection.makefile("rb"))

    def call(*words: bytes) -> bytes:
        server.connection.sendall(b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(w), w) for w in words))
        line = replies.readline()
        if line.startswith(b"-"):
            raise SystemExit(f"Redis refused a command: {line!r}")
        return replies.read(int(line[1:]) + 2) if line.startswith(b"$") else line

    def used_memory() -> int:
        return int(re.findall(rb"used_memory:(\d+)", call(b"INFO", b"memory"))[0])

    before = used_memory()
    for first in range(0, STORED_ROWS, 100):
        call(b"MSET", *(word for key in range(first, first + 100) for word in (b"key:%012d" % key, b"x" * TINY)))
    yield "overhead", (used_memory() - before) / STORED_ROWS - TINY
    yield from measure_sizes(server, lambda key, value: call(b"SET", b"key:%012d" % key, value),
                             lambda key, _: call(b"GET", b"key:%012d" % key))


def measure_postgresql(stack: contextlib.ExitStack, folder: Path) -> Measurements:
    server = Postgres(stack, folder, 0)
    server.sql("create table records (id bigint primary key, value bytea); insert into records "
               f"select id, repeat('x', {TINY})::bytea from generate_series(0, {STORED_ROWS - 1}) id")
    server.sql(f"copy (select pg_total_relation_size('records')) to '{folder}/size'")
    yield "overhead", int((folder / "size").read_text()) / STORED_ROWS - TINY
    for name, text in (("put", "insert into records values ($1, $2) on conflict (id) do update set value = $2"),
                       ("get", "select value from records where id = $1")):
        server.round_trip(message(b"P", f"{name}\0{text}\0\0\0".encode()) + SYNC)

    def call(name: bytes, key: int, *values: bytes) -> None:
        """Executes a prepared statement, with binary parameters and results."""
        fields = [struct.pack("!i", len(field)) + field for field in (struct.pack("!q", key), *values)]
        bind = b"\0%s\0" % name + struct.pack("!3h", 1, 1, len(fields)) + b"".join(fields) + struct.pack("!2h", 1, 1)
        server.round_trip(message(b"B", bind) + message(b"E", bytes(5)) + SYNC)

    yield from measure_sizes(server, lambda key, value: call(b"put", key, value), lambda key, _: call(b"get", key))


def measure(server: str) -> Samples:
    samples: Samples = collections.defaultdict(list)
    with tempfile.TemporaryDirectory(prefix="shardsim_records_") as folder, contextlib.ExitStack() as stack:
        if server == "mongodb":
            from record_costs_mongodb import measure_mongodb  # imports pymongo
            measurements = measure_mongodb(stack, Path(folder), SMALL, LARGE)
        else:
            measurements = {"redis": measure_redis, "postgresql": measure_postgresql}[server](stack, Path(folder))
        for name, value in measurements:
            samples[name].append(value)
    return samples


def file_of(server: str) -> Path:
    return RESULTS / f"record_costs_{server}.csv"


def costs_of(server: str) -> dict[str, float]:
    """The overhead in bytes, and service times in microseconds. A put is the mean of an insert and an update."""
    us = {name: statistics.median(values) for name, values in read_samples(file_of(server)).items()}
    put, put_large = ((us[f"insert{suffix}"] + us[f"update{suffix}"]) / 2 for suffix in ("", "_large"))
    extra_kib = (LARGE - SMALL) / 1024
    return {"overhead": us["overhead"], "get": us["get"], "put": put,
            "read_kib": (us["get_large"] - us["get"]) / extra_kib, "write_kib": (put_large - put) / extra_kib}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--measure", choices=NAMES, help="the server to measure")
    options = parser.parse_args()
    if options.measure:
        write_samples(file_of(options.measure), measure(options.measure))
    lines = [f"| server | overhead, bytes | get of {SMALL} B, µs | put, µs | `read_kib`, µs | `write_kib`, µs |",
             "|---|--:|--:|--:|--:|--:|"]
    for server, name in NAMES.items():
        cells = (f"{value:.{0 if value >= 10 else 1}f}" for value in costs_of(server).values())
        lines.append(f"| {name} | {' | '.join(cells)} |")
    publish_table("record_costs.py", lines)


if __name__ == "__main__":
    main()
