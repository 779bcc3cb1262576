#!/usr/bin/env python3
"""Tests `why` as a classifier: plants one cause in each random config, and counts how often `why` names it.

A seed's last digit selects the cause, its tens the system, and its random draws the cluster, replication and clients.
A lightly loaded pilot run gives the rate or bandwidth at which the cause takes effect. No config is discarded. An
answer is right if it has the cause's `held_back_by` and, for a fault, names the faulty node and what happened to it.
With --two, another node also crashes, pauses or slows down, and the answer must name both causes.
Exits with 1 if fewer than 95% are right, or 90% with --two. Seeds are fixed, so a rerun has no false positives.
"""
import argparse
import json
import math
import random
import subprocess
import sys
import tempfile
from collections import Counter
from dataclasses import dataclass
from pathlib import Path
from typing import Any

Json = dict[str, Any]
CAUSES = ("hot key", "hot partition", "crash", "election", "pause", "slow node", "migration", "lock", "interface",
          "overload")
REQUESTS = 4000
MIN_ACCURACY = 0.95
MIN_ACCURACY_OF_TWO = 0.9


def merged(base: Json, changes: Json) -> Json:
    """Objects are merged, except for an operation mix or a distribution, which is replaced."""
    return base | {key: merged(base.get(key, {}), value)
                   if isinstance(value, dict) and isinstance(base.get(key), dict) and key not in ("mix", "distribution")
                   else value for key, value in changes.items()}


def keys(count: int, hot_keys: int, share: float) -> Json:
    return {"count": count, "distribution": {"hotspot": {"hot_keys": hot_keys / count, "hot_requests": share}}}


def balanced_systems() -> dict[str, Json]:
    """Each system with evenly spread keys and without rare, expensive requests."""
    uniform = {"count": 100_000, "distribution": "uniform"}
    return {
        "kv_store": {"workload": {"keys": uniform, "mix": {"get": 0.7, "put": 0.3}}},
        "orders": {"orders": {"by_order": "global"},
                   "workload": {"keys": uniform, "mix": {"place": 0.3, "get": 0.3, "list": 0.3, "update": 0.1}}},
        # At the default costs, the network interfaces saturate before the CPU.
        "feed": {"feed": {"followers": {"most": 0.0002}}, "cluster": {"node": {"database": "cassandra"}},
                 "workload": {"keys": uniform, "mix": {"home": 0.7, "tweet": 0.2, "post": 0.05, "follow": 0.05}}},
        "video": {"workload": {"keys": uniform, "mix": {"get": 0.7, "view": 0.2, "edit": 0.1}}},
        "time_series": {"workload": {"keys": uniform, "mix": {"write": 0.8, "last": 0.1, "recent": 0.1}}},
        "analytics": {"analytics": {"staggered": True, "partitions": 96, "retention": "1d"},
                      "workload": {"keys": {"count": 2000, "distribution": "uniform"},
                                   "mix": {"event": 0.8, "dashboard": 0.2}}},
        "table": {"table": {"rows": 10_000_000, "columns": {"id": "unique", "tenant": {"distinct": 50_000}},
                            "queries": {"one": {"where": ["tenant", "id"]},
                                        "list": {"where": ["tenant"], "rows": 10},
                                        "change": {"update": True, "where": ["tenant", "id"]},
                                        "add": {"insert": True}},
                            "shard_key": ["tenant"]},
                  "workload": {"mix": {"one": 0.5, "list": 0.2, "change": 0.2, "add": 0.1}}},
    }


def hot_tenant(share: float) -> Json:
    hottest = {"measured": {"hottest": [{"name": "acme", "share": share}], "exponent": 0.1}}
    return {"columns": {"tenant": {"distribution": hottest}}}


def hot_key(system: str, share: float) -> Json:
    """Most requests ask for one key."""
    if system == "table":
        return {"table": hot_tenant(share), "workload": {"mix": {"list": 1}}}
    if system == "feed":
        return {"workload": {"keys": {"flash": [{"at": "0s", "for": "1h", "share": share}]}, "mix": {"tweet": 1}}}
    mixes: dict[str, Json] = {"orders": {"mix": {"list": 0.7, "place": 0.3}}, "analytics": {"mix": {"dashboard": 1}}}
    return {"workload": {"keys": keys(2000, 1, share)} | mixes.get(system, {})}


def hot_partition(system: str, share: float) -> Json:
    """Most requests use one partition, although each key is rare."""
    designs: dict[str, Json] = {
        "kv_store": {"store": {"placement": {"strategy": "range", "partitions": 256}},
                     "workload": {"keys": keys(100_000, 200, share) | {"locality": "adjacent"}}},
        "orders": {"orders": {"by_time": "global"}, "workload": {"mix": {"place": 1}}},
        "feed": {"feed": {"partition_by": "time", "fan_out": "read"}, "workload": {"mix": {"post": 1}}},
        "video": {"video": {"partition_by": "creator", "creator_exponent": 3}, "workload": {"mix": {"upload": 1}}},
        "time_series": {"time_series": {"partition_by": "window"}, "workload": {"mix": {"write": 1}}},
        "analytics": {"analytics": {"partition_by": "time"}, "workload": {"mix": {"event": 1}}},
        "table": {"store": {"placement": {"strategy": "range", "partitions": 256}},
                  "table": {"columns": {"id": "growing"}, "shard_key": ["id"]}, "workload": {"mix": {"add": 1}}},
    }
    return designs[system]


class Program:
    def __init__(self, binary: Path, folder: Path) -> None:
        self.binary, self.folder = binary, folder

    def json_of(self, command: str, config: Json, *options: str) -> Json:
        (self.folder / "config.json").write_text(json.dumps(config))
        done = subprocess.run([str(self.binary), command, "config.json", "--json", *options], cwd=self.folder,
                              capture_output=True, text=True, check=False)
        if done.returncode != 0:
            sys.exit(f"{command} failed on {json.dumps(config)}\n{done.stderr}")
        answer: Json = json.loads(done.stdout)
        return answer

    def load_of(self, config: Json, rate: int) -> Json:
        pilot = merged(config, {"duration": f"{1_000_000_000 // rate}us", "workload": {"arrivals": {"rate": rate}}})
        load: Json = self.json_of("run", pilot, "--out", "pilot.json")["metrics"]["hotspot"]
        return load


@dataclass
class Case:
    cause: str
    config: Json
    held_back_by: tuple[str, ...]
    words: str = ""

    def is_named_by(self, answers: list[Json]) -> bool:
        return any(answer["held_back_by"] in self.held_back_by and self.words in answer["cause"] for answer in answers)


def random_design(seed: int, system: str, cause: str, draw: random.Random) -> Json:
    pick = draw.choice
    skewed = cause in ("hot key", "hot partition")
    replicas = 3 if cause == "election" else pick([1, 3])
    schemes = ["raft", "primary_backup"] + ([] if cause == "election" else ["leaderless"] * 2)
    return merged({
        "system": system, "seed": seed + 1,
        "cluster": {"nodes": pick([9, 12, 18] if skewed else [6, 9, 12]), "node": {"servers": pick([1, 2]),
                                                                                   "queue": pick([100, 1000])}},
        "store": {"placement": {"strategy": pick(["ring", "modulo", "rendezvous", "slots"])},
                  "replication": {"replicas": replicas, "scheme": pick(schemes)}},
        "clients": {"timeout": pick(["100ms", "1s"]), "retries": pick([0, 2])},
    }, balanced_systems()[system])


def plant(seed: int, program: Program, two: bool) -> list[Case]:
    """The last case has the config with all causes."""
    draw = random.Random(seed)
    systems = list(balanced_systems())
    cause, system = CAUSES[seed % len(CAUSES)], systems[seed // len(CAUSES) % len(systems)]
    if (cause, system) == ("lock", "analytics"):  # appends to a log take no locks
        system = draw.choice([other for other in systems if other != system])
    config = random_design(seed, system, cause, draw)
    if cause in ("hot key", "hot partition"):
        config = merged(config, (hot_key if cause == "hot key" else hot_partition)(system, draw.uniform(0.6, 0.9)))

    pilot_rate = 500
    load = program.load_of(config, pilot_rate)
    saturated = {"hot key": "max", "hot partition": "max", "overload": "mean"}.get(cause)
    if saturated:  # batches make a request cheaper under load
        pilot_rate = round(pilot_rate * 0.7 / load["node"][saturated])
        load = program.load_of(config, pilot_rate)
    overload = draw.uniform(1.1, 1.5)
    if saturated:
        rate = pilot_rate * overload / load["node"][saturated]
    else:
        rate = min(pilot_rate * draw.uniform(0.2, 0.5) / load["node"]["max"], REQUESTS / 2)
    run_ms = round(1000 * REQUESTS / rate)
    config = merged(config, {"duration": f"{run_ms}ms", "workload": {"arrivals": {"rate": round(rate)}}})

    node = draw.randrange(config["cluster"]["nodes"])
    start = {"at": f"{round(run_ms * draw.uniform(0.1, 0.4))}ms"}
    period = start | {"for": f"{round(run_ms * draw.uniform(0.15, 0.4))}ms"}
    megabits = 10_000 * load["interface_max"] * rate / pilot_rate / overload
    slowdown = math.ceil(2 * overload * pilot_rate / rate / load["node"]["mean"])
    failover = {"election_timeout_min": "400ms", "election_timeout_max": "800ms"}
    if config["store"]["replication"]["scheme"] == "primary_backup":
        failover["commit"] = "none"  # otherwise writes also wait for the crashed node as a backup
    # The changes to the config, the right values of `held_back_by`, and words that the cause must have. A fault of a
    # leader may rightly be reported as the election that it causes.
    plantings: dict[str, tuple[Json, tuple[str, ...], str]] = {
        "hot key": ({}, ("hot_key",), ""),
        "hot partition": ({}, ("hot_partition",), ""),
        "overload": ({}, ("all_nodes",), ""),
        "crash": ({"events": [draw.choice([start, period]) | {"crash": [node]}]}, ("fault", "election"),
                  f"node {node} down"),
        "pause": ({"events": [period | {"pause": [node]}]}, ("fault", "election"), f"node {node} paused"),
        "election": ({"events": [start | {"crash": [node]}], "clients": {"timeout": "2s", "retries": 2},
                      "cluster": {"failure_detection": "1ms"},
                      "store": {"connection_resets": True, "replication": failover}},
                     ("election",), f"node {node} down"),
        "slow node": ({"events": [period | {"slow": [node], "factor": slowdown}]}, ("slow_node",), f"node {node} slow"),
        "migration": ({"events": [start | draw.choice([{"add_nodes": 1}, {"add_nodes": 3}, {"remove": [node]}])],
                       "store": {"rebalance": {"throttle": "200MB", "chunk": draw.choice(["1MiB", "4MiB"])}}},
                      ("migration",), ""),
        "lock": ({"cluster": {"node": {"contention": "row_locks", "lock_hold": draw.choice(["20ms", "50ms"])}}},
                 ("row_lock",), ""),
        "interface": ({"cluster": {"network": {"bandwidth": f"{megabits:.3f}Mbit/s"}}}, ("interface",), ""),
    }
    changes, held_back_by, words = plantings[cause]
    first = Case(cause, merged(config, changes), held_back_by, words)
    if not two:
        return [first]
    other = draw.choice([n for n in range(config["cluster"]["nodes"]) if n != node])
    kind, state = draw.choice([("crash", "down"), ("pause", "paused"), ("slow", "slow")])
    event = {"at": f"{round(run_ms * draw.uniform(0.1, 0.6))}ms", "for": period["for"], kind: [other]}
    if kind == "slow":
        event["factor"] = slowdown
    both = first.config | {"events": first.config.get("events", []) + [event]}
    return [first, Case(kind, both, ("fault", "election", "slow_node"), f"node {other} {state}")]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("binary", type=Path)
    parser.add_argument("--seeds", type=int, nargs="+", default=range(10_000, 10_200), help="default: 10000 to 10199")
    parser.add_argument("--keep", type=Path, help="a folder for the configs of wrong answers")
    parser.add_argument("--two", action="store_true", help="plant a second cause")
    arguments = parser.parse_args()
    right: Counter[str] = Counter()
    planted: Counter[str] = Counter()
    with tempfile.TemporaryDirectory() as folder:
        program = Program(arguments.binary.resolve(), Path(folder))
        for seed in arguments.seeds:
            cases = plant(seed, program, arguments.two)
            case = cases[-1]
            answer = program.json_of("why", case.config, "--requests", "0")["points"][0]
            answers = [answer] + (answer["also"] if arguments.two else [])
            is_right = all(one.is_named_by(answers) for one in cases)
            planted[cases[0].cause] += 1
            right[cases[0].cause] += is_right
            print(seed, "right" if is_right else "WRONG", case.config["system"],
                  " + ".join(one.cause for one in cases) + ":", "; ".join(one["cause"] for one in answers), flush=True)
            if arguments.keep and not is_right:
                arguments.keep.mkdir(parents=True, exist_ok=True)
                (arguments.keep / f"{seed}.json").write_text(json.dumps(case.config, indent=1))
    print(", ".join(f"{cause} {right[cause]}/{count}" for cause, count in planted.items()))
    print(f"{right.total()} of {planted.total()} right")
    return int(right.total() < (MIN_ACCURACY_OF_TWO if arguments.two else MIN_ACCURACY) * planted.total())


if __name__ == "__main__":
    sys.exit(main())
