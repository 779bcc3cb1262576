#!/usr/bin/env python3
"""Checks stated max throughputs by plain long runs: at 0.9 times the value they must pass, and at 1.15 times fail.

The runs are judged from their result files, independently of the simulator's own test for growth. Prints one line
per design, and exits with 1 if any is refuted. Seeds are fixed, so a rerun has no false positives.

docs/reality.md reports 100 seeds each from 100, 1000 and (held out) 4000, and the adaptive seeds 10001 to 10060.

At commit b473cf95, 57 of those 60 adaptive designs held, and the value was too low for three.
"""
import argparse
import json
import math
import random
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any, Iterator

Json = dict[str, Any]
CONFIGS = Path(__file__).resolve().parents[2] / "configs"
BACKLOGS = ("backlog", "index_backlog", "waiting")
FEATURES: list[Json] = [
    {"store": {"replication": {"scheme": "raft"}}},
    {"store": {"replication": {"scheme": "primary_backup"}}},
    {"store": {"replication": {"read_from": "quorum", "replica_choice": "least_outstanding"}}},
    {"clients": {"hedge": {"after": "5ms"}}},
    {"clients": {"timeout": "100ms"}},
    {"cluster": {"classes": [{"name": "slow", "count": 1, "speed": 0.3}]}},
    {"cluster": {"routers": {"count": 1}}},
    {"cluster": {"network": {"bandwidth": "100Mbit/s"}}},
    {"cluster": {"node": {"contention": "row_locks", "log": {"flush": "1ms"}}}},
    {"cluster": {"node": {"contention": "shard_per_core"}}},
    {"cluster": {"node": {"queue": 50}}},
    {"cluster": {"node": {"queue_order": "priority"}}},
    {"cluster": {"node": {"shedding": "codel"}}},
    {"cluster": {"node": {"pauses": {"every": "200ms", "length": "5ms"}}}},
    {"cluster": {"node": {"memory": "1MB", "disk": {"read": "1ms", "places": 2}}}},
]
FIRST_ADAPTIVE_SEED = 10_000
# Each system with a mix and a table whose hot keys limit it.
HOT_TABLES: list[tuple[str, Json, Json, str]] = [
    ("kv_store", {}, {"get": 0.95, "put": 0.05}, "records"),
    ("orders", {"partition_by": "customer"}, {"list": 0.9, "place": 0.1}, "orders"),
    ("time_series", {"partition_by": "device"}, {"recent": 0.7, "write": 0.3}, "points"),
    ("feed", {"fan_out": "read"}, {"tweet": 0.95, "post": 0.05}, "tweets"),
    ("video", {"by_tag": "async"}, {"get": 0.95, "edit": 0.05}, "videos"),
    ("analytics", {"counting": "each_event"}, {"dashboard": 0.7, "event": 0.3}, "dashboards"),
]


def merged(base: Json, changes: Json) -> Json:
    return base | {key: merged(base.get(key, {}), value) if isinstance(value, dict) else value
                   for key, value in changes.items()}


def random_config(seed: int) -> Json:
    """Seeds from 1,000 on add two features of the cluster or the clients to a plain config."""
    if seed >= FIRST_ADAPTIVE_SEED:
        return adaptive_config(seed)
    config = plain_config(seed)
    for feature in random.Random(-seed - 1).sample(FEATURES, 2 if seed >= 1000 else 0):
        config = merged(config, feature)
    return config


def adaptive_config(seed: int) -> Json:
    """The systems take turns. Each design has a cache or detects hot keys, and some also coalesce reads."""
    pick = random.Random(seed).choice
    system, section, mix, table = HOT_TABLES[seed % len(HOT_TABLES)]
    hot = {"window": pick(["50ms", "200ms", "1s"])}
    cache = {"kind": "front_cache", "entries": pick([100, 10_000]), "ttl": pick(["200ms", "1s"])}
    coalescing = {"kind": "coalescing"}
    copies = {"kind": "key_copies", "salts": pick([4, 8]), "hot": hot}
    salting = {"kind": "salting", "salts": 4, "hot": hot}
    designs: list[list[Json]] = [[cache], [cache, coalescing], [cache | {"keys": "hot", "hot": hot}], [copies],
                                 [coalescing, copies], [cache, copies], [cache, coalescing, salting]]
    return {
        "system": system, "seed": seed + 1, "duration": "2s",
        "cluster": {"nodes": pick([12, 24, 48]), "node": {"cores": 1}},
        "store": {"replication": {"replicas": pick([1, 3])},
                  "mitigations": [mitigation | {"table": table} for mitigation in pick(designs)]},
        "workload": {"arrivals": {"rate": 1000}, "mix": mix,
                     "keys": {"count": 100_000, "distribution": {"zipf": pick([0.99, 1.2])}}},
        "clients": {"retries": pick([0, 2])},
    } | ({system: section} if section else {})


def plain_config(seed: int) -> Json:
    """Even seeds are key-value stores with mitigations; odd ones take turns among the other systems."""
    pick = random.Random(seed).choice
    sections: dict[str, Json] = {
        "orders": {"partition_by": pick(["customer", "order", "time"])},
        "time_series": {"partition_by": pick(["device", "window", "device_and_window"]), "salts": pick([1, 4])},
        "feed": {"fan_out": pick(["write", "read", "hybrid"]), "cache": pick(["0s", "200ms"])},
        "video": {"partition_by": pick(["video", "creator"]), "by_tag": pick(["local", "global", "async"]),
                  "view_batch": pick(["0s", "200ms"])},
        "analytics": {"staggered": True, "salts": pick([1, 8]), "heavy_share": pick([0, 0.05])},
        "table": {"columns": {"id": "unique", "tenant": {"distinct": 5000, "distribution": {"zipf": 0.9}}},
                  "queries": {"one": {"where": ["id"]}, "list": {"where": ["tenant"], "rows": 20}},
                  "shard_key": [pick(["id", "tenant"])]},
    }
    system = "kv_store" if seed % 2 == 0 else list(sections)[seed // 2 % len(sections)]
    config: Json = {
        "system": system, "seed": seed + 1, "duration": "2s",
        "cluster": {"nodes": pick([3, 6, 12, 24]), "node": {"cores": pick([1, 2])}},
        "store": {"placement": {"strategy": pick(["ring", "modulo", "rendezvous", "range"])},
                  "replication": {"replicas": pick([1, 3])}},
        "workload": {"arrivals": {"rate": 1000}},
        "clients": {"retries": pick([0, 2])},
    }
    if system not in ("table", "feed"):
        config["workload"]["keys"] = {"count": pick([1000, 100_000]), "distribution": {"zipf": pick([0.5, 0.99, 1.3])}}
    if system == "table":
        config["workload"]["mix"] = {"one": pick([1, 300]), "list": 1}
    if system != "kv_store":
        return config | {system: sections[system]}
    config["cluster"]["node"]["service"] = {"get": {"exponential": pick(["200us", "1ms"])}}
    config["workload"]["mix"] = {"get": 1, "put": pick([0.05, 1]), "scan": pick([0, 0, 0.002, 0.05])}
    mitigations = pick([[], ["front_cache"], ["coalescing"], ["front_cache", "coalescing"], ["key_copies"],
                        ["salting"], ["adaptive_capacity"], ["split_for_heat"]])
    config["store"]["mitigations"] = mitigations
    if {"adaptive_capacity", "split_for_heat"} & set(mitigations):
        config["store"]["capacity"] = {"read_units": 4000, "write_units": 4000, "partitions": 8}
    return config


def seconds(text: str) -> float:
    return float(text[:-2]) / 1000 if text.endswith("ms") else float(text[:-1])


def adapts_to_queues(config: Json) -> bool:
    """Whether a longer queue merges a node's work or diverts it to other nodes."""
    store = config["store"]
    return ("coalescing" in json.dumps(store) or "analytics" in config or bool(config["clients"].get("hedge"))
            or store["replication"].get("replica_choice") in ("two_choices", "least_outstanding", "c3"))


class Checker:
    def __init__(self, binary: str, folder: Path, events: float) -> None:
        self.binary, self.folder, self.events = binary, folder, events

    def results(self, config: Path, *options: str) -> Iterator[tuple[str, Json]]:
        """The name and the result of each run of a config."""
        with tempfile.TemporaryDirectory() as out:
            done = subprocess.run([self.binary, "run", str(config), "-j1", "-q", "-o", f"{out}/0", *options],
                                  capture_output=True, text=True)
            if done.returncode not in (0, 3):
                sys.exit(done.stderr)
            for file in sorted(Path(out).rglob("[0-9]*")):
                if file.is_file():
                    yield file.stem, json.loads(file.read_text())

    def run(self, config: Json) -> Json:
        """A sweep of one point measures max throughput only if the config names it."""
        file = self.folder / "config.json"
        file.write_text(json.dumps(config | {"replications": 1, "sweep": {"grid": {"/seed": [config["seed"]]}}}))
        return list(self.results(file))[0][1]

    def run_at(self, config: Json, rate: float, duration_s: float, warm: bool = False) -> Json:
        twelfth_us = max(1000, round(1e6 * duration_s / 12))
        # A cold start at the full rate can overload an adaptive design permanently, as by a retry storm.
        steps = [["0s", rate / 10], [f"{2 * twelfth_us}us", rate]]
        config["workload"]["arrivals"]["rate"] = steps if warm else rate
        return self.run(config | {"duration": f"{12 * twelfth_us}us", "warmup": f"{4 * twelfth_us}us", "detail": "all",
                                  "metrics": {"interval": f"{twelfth_us}us"}})

    def failure(self, config: Json, rate: float, duration_s: float) -> str:
        """Why a plain run at this rate fails; empty if it passes."""
        warm = config["seed"] > FIRST_ADAPTIVE_SEED
        metrics = self.run_at(config, rate, duration_s, warm)["metrics"]
        offered, timeline, hotspot = metrics["requests"]["offered"], metrics["timeline"], metrics["hotspot"]
        if metrics["requests"]["failed"]["total"] > 0.001 * offered:
            return f"{metrics['requests']['failed']['total'] / offered:.2%} errors"
        if min(timeline["in_flight"][9:12]) > 1.5 * max(timeline["in_flight"][1:4]) + 100:
            return "requests pile up"
        # Clients need not notice the queue of one replica, so a busy node counts unless its load adapts to its queue.
        if hotspot["served"]["max"] > 0.999 and not adapts_to_queues(config):
            return "a node is never idle"
        if hotspot["served"]["max"] > 0.999 and metrics["requests"]["failed"]["rejected"] > 0:
            return "a queue is full"
        others = [hotspot[name] for name in ("interface_max", "consumer_max", "core_max", "lock_max")]
        others += [hotspot.get("key_rate", {}).get("utilization"),
                   metrics.get("storage", {}).get("disk_utilisation"),
                   metrics.get("routers", {}).get("utilization"),
                   metrics["capacity"].get("sustained", {}).get("utilization")]
        if max(value or 0 for value in others) > 0.999:
            return "a resource is exhausted"
        own = metrics.get(config["system"], {})
        if own.get("purge_behind_s", 0) > 0.02 * duration_s:
            return "retention falls behind"
        # A feed's backlog counts timeline writes, of which a request can cause thousands.
        inflow = max(offered, own.get("deliveries", 0))
        for name in BACKLOGS:
            if own.get(name, 0) > 0.02 * inflow:
                earlier = self.run_at(config, rate, duration_s / 2, warm)["metrics"][config["system"]][name]
                if own[name] > 1.3 * earlier + 0.01 * inflow:
                    return "a backlog grows"
        return ""

    def holds(self, name: str, result: Json) -> bool:
        config, stated = result["config"], result["max_throughput"]
        rate = stated["rate_per_s"]
        if rate is None:
            low = 0.1 / stated["demand_s"][stated["bottleneck"]]["max"]
            verdict = "holds" if self.failure(config, low, 10_000 / low) else "no value, but a low rate passes"
        else:
            events_per_s = self.run_at(config, rate / 2, 6000 / rate)["run"]["events"] / 3000 * rate
            adapts = stated["basis"] == "searched" or config["store"].get("mitigations") or "analytics" in config
            usual_s = self.events / events_per_s
            duration_s = max(usual_s, 6 if adapts else min(1, 10 * usual_s))
            if "analytics" in config:
                # The backlog is a sawtooth, so the run and its half must end at the same point of a pane.
                period_s = 2 * seconds(config["analytics"]["pane"])
                duration_s = period_s * max(3, math.ceil(duration_s / period_s))
            if below := self.failure(config, 0.9 * rate, duration_s):
                verdict = f"too high: {below}"
            else:
                verdict = "holds" if self.failure(config, 1.15 * rate, duration_s) else "too low"
        print(name, f"{rate or 0:.0f}/s", stated["basis"], stated["bottleneck"], verdict, sep="\t", flush=True)
        return verdict == "holds"

    def built_in_designs(self, pattern: str) -> Iterator[tuple[str, Json]]:
        """The designs with a constant rate of generated requests, a fixed cluster and no input files."""
        changing = ('"events"', '"faults"', '"autoscaling"', "planner", "closed_loop", '"file"', '"lab"', '"flash"',
                    "/events", "/faults", '"watch"', '"rising"', "diurnal", "on_off", '"rate": [')
        for file in sorted(CONFIGS.glob(f"{pattern}.json")):
            if not any(word in file.read_text() for word in changing):
                for design, result in self.results(file, "--rank-by", "max_throughput", "--set", "replications=1",
                                                   "--set", "warmup=0s", "--set", "duration=2s"):
                    yield f"{file.stem} {design}", result


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary")
    parser.add_argument("--built-in", nargs="*", default=[], metavar="GLOB", help="such as 'orders/*'")
    parser.add_argument("--seeds", nargs="*", default=[], type=int, help="of random configs; adaptive from 10,000")
    parser.add_argument("--events", default=6e6, type=float, help="the least events of a long run")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        checker = Checker(arguments.binary, Path(folder), arguments.events)
        held = [checker.holds(*design) for glob in arguments.built_in for design in checker.built_in_designs(glob)]
        for seed in arguments.seeds:
            config = random_config(seed) | {"rank_by": "max_throughput"}
            kinds = [m if isinstance(m, str) else m["kind"] for m in config["store"].get("mitigations", [])]
            name = " ".join([f"seed {seed}", config["system"], *kinds])
            held.append(checker.holds(name, checker.run(config)))
    print(f"{sum(held)} of {len(held)} designs hold")
    return 0 if held and all(held) else 1


if __name__ == "__main__":
    sys.exit(main())
