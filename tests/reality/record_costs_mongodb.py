"""Measures plain documents on one MongoDB shard of three members, for record_costs.py."""

import contextlib
import random
import socket
import struct
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import bson

from designs_cluster import ROUNDS
from mongodb_cluster import Cluster

CLIENTS, BATCH, SCAN_ROWS, STORED_ROWS = 32, 100, 400, 50_000
OP_MSG, IDLE_S = 2013, 2

Command = dict[str, Any]


class Shard:
    """A sharded collection whose only index is on _id, and concurrent clients of its router."""

    def __init__(self, stack: contextlib.ExitStack, folder: Path, small: int, large: int) -> None:
        self.small, self.large, self.rng = small, large, random.Random(1)
        self.cluster = Cluster(folder, members=3)
        stack.callback(self.cluster.stop)
        self.cluster.start()
        self.cluster.grow_to(1)
        (self.primary,) = self.cluster.members_that("isWritablePrimary", self.cluster.shards[0])
        self.router = self.cluster.clients["router"]
        self.router.admin.command("shardCollection", "bench.records", key={"_id": 1})
        self.ids: dict[int, list[int]] = {small: [], large: []}
        self.router.bench.records.insert_many([self.new_document(small) for _ in range(STORED_ROWS)])
        self.connections = [stack.enter_context(socket.create_connection(self.router.address, 120))
                            for _ in range(CLIENTS)]
        self.replies = [stack.enter_context(connection.makefile("rb")) for connection in self.connections]

    def new_document(self, size: int) -> Command:
        # Large documents have negative IDs, so that no scan reads them.
        self.ids[size].append(self.rng.getrandbits(62) * (1 if size == self.small else -1))
        return {"_id": self.ids[size][-1], "value": self.rng.randbytes(size)}

    def overhead(self) -> float:
        """The bytes on disk for each initial document, beside its value."""
        primary = self.cluster.clients[self.primary]
        primary.admin.command("fsync")
        return float(primary.bench.command("collStats", "records")["totalSize"] / STORED_ROWS - self.small)

    def insert(self, size: int, rows: int = 1) -> Command:
        return {"insert": "records", "documents": [self.new_document(size) for _ in range(rows)]}

    def update(self, size: int) -> Command:
        return {"update": "records",
                "updates": [{"q": {"_id": self.rng.choice(self.ids[size])}, "u": {"value": self.rng.randbytes(size)}}]}

    def get(self, size: int) -> Command:
        return {"find": "records", "filter": {"_id": self.rng.choice(self.ids[size])}, "limit": 1, "singleBatch": True}

    def get_batch(self) -> Command:
        return {"find": "records", "filter": {"_id": {"$in": self.rng.sample(self.ids[self.small], BATCH)}}}

    def scan(self, rows: int) -> Command:
        return {"find": "records", "filter": {"_id": {"$gt": self.rng.getrandbits(61)}}, "sort": {"_id": 1},
                "limit": rows, "batchSize": rows + 1}

    def send(self, commands: list[Command]) -> None:
        """Sends one command on each connection, and awaits all replies."""
        for connection, command in zip(self.connections, commands):
            body = bytes(5) + bson.encode(command | {"$db": "bench"})
            connection.sendall(struct.pack("<4i", 16 + len(body), 1, 0, OP_MSG) + body)
        for replies in self.replies:
            (length,) = struct.unpack("<i", replies.read(4))
            reply = bson.decode(replies.read(length - 4)[17:])
            if not reply["ok"] or "writeErrors" in reply:
                raise SystemExit(f"MongoDB refused a command: {reply}")

    def primary_cpu_s(self, waves: list[list[Command]], idle_s: float = 0) -> tuple[float, float]:
        """The primary's CPU time and the elapsed time."""
        before, start = self.cluster.cpu_s()[self.primary], time.monotonic()
        time.sleep(idle_s)
        for commands in waves:
            self.send(commands)
        return self.cluster.cpu_s()[self.primary] - before, time.monotonic() - start

    def measure_round(self) -> Iterator[tuple[str, float]]:
        """The primary's CPU time per command of each phase, in microseconds, without idle CPU time."""
        phases = [("insert", 40, lambda: self.insert(self.small)), ("update", 40, lambda: self.update(self.small)),
                  ("get", 60, lambda: self.get(self.small)), ("insert_large", 6, lambda: self.insert(self.large)),
                  ("update_large", 6, lambda: self.update(self.large)), ("get_large", 20, lambda: self.get(self.large)),
                  ("insert_batch", 2, lambda: self.insert(self.small, BATCH)), ("get_batch", 6, self.get_batch),
                  ("scan_1", 40, lambda: self.scan(1)), (f"scan_{SCAN_ROWS}", 6, lambda: self.scan(SCAN_ROWS))]
        idle_cpu_s, idle_s = self.primary_cpu_s([], IDLE_S)
        for name, waves, make in phases:
            cpu_s, seconds = self.primary_cpu_s([[make() for _ in range(CLIENTS)] for _ in range(waves)])
            yield name, 1e6 * (cpu_s - seconds * idle_cpu_s / idle_s) / (waves * CLIENTS)


def measure_mongodb(stack: contextlib.ExitStack, folder: Path, small: int, large: int) -> Iterator[tuple[str, float]]:
    shard = Shard(stack, folder, small, large)
    yield "overhead", shard.overhead()
    list(shard.measure_round())  # warm up
    for _ in range(ROUNDS):
        yield from shard.measure_round()
