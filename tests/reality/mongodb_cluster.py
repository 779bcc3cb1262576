"""A disposable MongoDB cluster on 127.0.0.1, and the table of events that mongodb.py measures on it."""

import bisect
import itertools
import random
import socket
import subprocess
import time
from pathlib import Path
from typing import Any

from bson import MinKey
from bson.raw_bson import RawBSONDocument
from pymongo import MongoClient

from experiment import HOST, wait_until

ROWS, TENANTS, USERS, ZIPF = 60_000, 200, 2_000, 1.1
STEP_MS, HOUR_MS = 86_400_000 // ROWS, 3_600_000
BY_USER = [("tenant", 1), ("user", 1), ("ts", -1)]
BY_TENANT = [("tenant", 1), ("ts", -1)]
PADDING = "x" * 335  # a row is 400 bytes of BSON
LARGE_TENANTS = 10  # each has over 1,000 rows
WEIGHTS = list(itertools.accumulate(rank ** -ZIPF for rank in range(1, TENANTS + 1)))
TENANT_OF = [bisect.bisect(WEIGHTS, (user + 0.5) / USERS * WEIGHTS[-1]) for user in range(USERS)]

Document = dict[str, Any]


class Cluster:
    """A config server, a router and shards of `members` nodes, with their files in `folder`. The balancer is off.

    The first member has its shard's name. Without `first_port`, the system chooses the ports.
    """

    def __init__(self, folder: Path, members: int = 1, first_port: int = 0, checkpoint_s: int = 3600) -> None:
        self.folder, self.members, self.checkpoint_s = folder, members, checkpoint_s
        self.ports = itertools.count(first_port, 1 if first_port else 0)
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        self.clients: dict[str, MongoClient[Any]] = {}
        self.replica_sets: dict[str, list[str]] = {}
        self.shards: list[str] = []

    def launch(self, name: str, program: str, *options: str) -> str:
        with socket.create_server((HOST, next(self.ports))) as probe:
            port = probe.getsockname()[1]
        self.processes[name] = subprocess.Popen(
            [program, "--bind_ip", HOST, "--port", str(port), "--nounixsocket", "--quiet", "--slowms", "10000",
             "--logpath", str(self.folder / f"{name}.log"), "--logappend",
             "--setParameter", "diagnosticDataCollectionEnabled=false", *options])
        self.clients[name] = MongoClient(HOST, port, directConnection=name != "router", serverSelectionTimeoutMS=90_000)
        return f"{HOST}:{port}"

    def launch_replica_set(self, name: str, role: str, members: int = 1) -> str:
        self.replica_sets[name] = [name, *(f"{name}_{i}" for i in range(1, members))]
        hosts = []
        for member in self.replica_sets[name]:
            (self.folder / member).mkdir()
            hosts.append(self.launch(
                member, "mongod", role, "--replSet", name, "--dbpath", str(self.folder / member),
                "--wiredTigerCacheSizeGB", "1", "--oplogSize", "1000", "--syncdelay", str(self.checkpoint_s)))
        for member in self.replica_sets[name]:
            self.clients[member].admin.command("ping")
        self.clients[name].admin.command(
            "replSetInitiate", {"_id": name, "members": [{"_id": i, "host": host} for i, host in enumerate(hosts)]})
        wait_until(lambda: bool(self.members_that("isWritablePrimary", name)), interval_s=0.2)
        return f"{name}/{','.join(hosts)}"

    def members_that(self, flag: str, replica_set: str) -> list[str]:
        """The members whose reply to `hello` has `flag` set."""
        return [name for name in self.replica_sets[replica_set] if self.clients[name].admin.command("hello")[flag]]

    def start(self) -> None:
        self.launch("router", "mongos", "--configdb", self.launch_replica_set("config", "--configsvr"))
        self.clients["router"].admin.command("balancerStop")

    def grow_to(self, shards: int) -> None:
        """Adds shards. Existing tables stay where they are."""
        while len(self.shards) < shards:
            name = f"shard{len(self.shards)}"
            address = self.launch_replica_set(name, "--shardsvr", self.members)
            self.clients["router"].admin.command("addShard", address, name=name)
            self.shards.append(name)

    def kill(self, name: str) -> None:
        self.processes[name].kill()
        self.processes[name].wait()

    def restart(self, name: str) -> None:
        self.processes[name] = subprocess.Popen(self.processes[name].args)

    def stop(self) -> None:
        for name in self.processes:
            self.kill(name)

    def cpu_s(self) -> dict[str, float]:
        """User plus system time of each server, from its Linux CPU clock, which is finer than /proc's ticks."""
        return {name: time.clock_gettime((~process.pid << 3) | 2) for name, process in self.processes.items()}

    def subrequests(self) -> int:
        """The reads and inserted rows that all shards have served."""
        counters = (self.clients[name].admin.command("serverStatus")["opcounters"] for name in self.shards)
        return sum(counts["insert"] + counts["query"] for counts in counters)


class Table:
    """A collection on all present shards. `ids` seeds the ids of tenants and users, and so their placement."""

    def __init__(self, cluster: Cluster, name: str, key: Document, ids: int) -> None:
        router = cluster.clients["router"]
        self.shards, self.rng = list(cluster.shards), random.Random(7)
        labels = random.Random(ids)
        self.tenant_ids, self.user_ids = labels.sample(range(10**6), TENANTS), labels.sample(range(10**6), USERS)
        self.row_ids: list[int] = []
        rows = [self.new_row(self.somebody()) for _ in range(ROWS)]
        self.ids_of_large = {tenant: [row["_id"] for row in rows if row["tenant"] == tenant]
                             for tenant in self.tenant_ids[:LARGE_TENANTS]}
        self.collection = router.bench.get_collection(
            name, codec_options=router.codec_options.with_options(document_class=RawBSONDocument))
        self.collection.create_index(BY_USER)
        self.collection.create_index(BY_TENANT)
        space = f"bench.{name}"
        router.admin.command("shardCollection", space, key=key)
        if "hashed" not in key.values():  # one range per shard, of equal sizes
            ordered = sorted(tuple(row[column] for column in key) for row in rows)
            bounds = [dict(zip(key, ordered[ROWS * n // len(self.shards)])) for n in range(1, len(self.shards))]
            for bound in bounds:
                router.admin.command("split", space, middle=bound)
            for bound, shard in zip([dict.fromkeys(key, MinKey()), *bounds], self.shards):
                router.admin.command("moveChunk", space, find=bound, to=shard)
        for first in range(0, ROWS, 10_000):
            self.collection.insert_many(rows[first:first + 10_000], ordered=False)

    def somebody(self) -> Document:
        user = self.rng.randrange(USERS)
        return {"tenant": self.tenant_ids[TENANT_OF[user]], "user": self.user_ids[user]}

    def large_tenant(self) -> int:
        return self.tenant_ids[self.rng.randrange(LARGE_TENANTS)]

    def now(self) -> int:
        return len(self.row_ids) * STEP_MS

    def new_row(self, owner: Document) -> Document:
        self.row_ids.append(self.rng.getrandbits(62))
        return {"_id": self.row_ids[-1], **owner, "ts": float(self.now()), "body": PADDING}

    def newest(self, where: Document, index: list[tuple[str, int]], limit: int) -> int:
        return len(list(self.collection.find(where, sort=[("ts", -1)], hint=index, limit=limit, batch_size=2000)))

    def insert(self) -> None:
        self.collection.insert_one(self.new_row(self.somebody()))

    def get(self) -> None:
        assert self.collection.find_one({"_id": self.rng.choice(self.row_ids)})

    def latest(self) -> None:
        self.newest(self.somebody(), BY_USER, 20)

    def hour(self) -> None:
        self.newest({"tenant": self.somebody()["tenant"], "ts": {"$gt": self.now() - HOUR_MS}}, BY_TENANT, 1000)

    def scan(self, rows: int) -> None:
        before = self.rng.uniform(0.5, 1) * self.now() if rows else 0
        assert self.newest({"tenant": self.large_tenant(), "ts": {"$lt": before}}, BY_TENANT, max(rows, 1)) == rows

    def insert_batch(self, rows: int) -> None:
        owner = self.somebody()
        self.collection.insert_many([self.new_row(owner) for _ in range(rows)])

    def get_batch(self, rows: int) -> None:
        tenant = self.large_tenant()
        where = {"tenant": tenant, "_id": {"$in": self.rng.sample(self.ids_of_large[tenant], rows)}}
        assert len(list(self.collection.find(where, hint=[("_id", 1)], batch_size=2000))) == rows
