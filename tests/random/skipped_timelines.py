#!/usr/bin/env python3
"""Goal: a timeline that skips its steady stretches gives the answer of the full run: the same verdict, and for each
event the recovery within 10% or 100 ms, the errors within 20% and the demand within five points.

Method: each seed draws a cluster, a load, a feature and three events for one of the six systems, and runs them with
the fewest samples and with every request. Two counts of errors may also differ by three standard errors. A seed always
gives the same result, so there are no false positives.

    tests/random/skipped_timelines.py BINARY --seeds $(seq 40)
"""
import argparse
import concurrent.futures
import json
import math
import pathlib
import random
import subprocess
import sys
import tempfile

# The default problem's ops/s per core, and designs.
SYSTEMS = {
    "kv_store": (1200, ["ring", "composite, coalescing, salts", "composite, cache, salts"]),
    "time_series": (350, ["device", "device, salts"]),
    "feed": (70, ["on write", "hybrid", "hybrid, copies"]),
    "video": (200, ["by video", "global indexes", "global, cache, salts"]),
    "analytics": (400, ["by page", "client, salts"]),
    "orders": (400, ["by customer", "by order ID", "order ID, index"]),
}
FEATURES = [
    {},
    {"cluster.node.compaction": "{}"},
    {"cluster.routers": '{"count": 3, "cores": 4}'},
    {"store.replication.scheme": "raft"},
    {"store.replication.scheme": "primary_backup", "cluster.failure_detection": "4s"},
    {"store.replication.hinted_handoff": "true", "store.replication.hint_interval": "1s"},
    {"cluster.failure_detection": "4s"},
    {"consistency.reads": "ONE"},
    {"throttle": "20MB"},
]
EVENTS = ["zone outage for 6s", "crash node 1 for 6s", "slow node 2 3x for 6s", "restart node 4 for 6s", "join=25%",
          "rate=1.5x for 6s", "rate=4x for 2s"]


def draw_timeline(seed):
    rng = random.Random(seed)
    system = list(SYSTEMS)[seed % len(SYSTEMS)]
    rate_per_core, designs = SYSTEMS[system]
    nodes, cores = rng.choice([(6, 4), (9, 2), (12, 2)])
    settings = {"seed": seed, "nodes": nodes, "cores": cores, "keys": 1000 if system == "analytics" else 100_000,
                "rate": round(rate_per_core * nodes * cores * rng.uniform(0.35, 0.7)), "duration": "44s"}
    settings |= rng.choice(FEATURES)
    events = rng.sample(EVENTS + ["hot_reads=30% for 6s"] * (system == "kv_store"), 3)
    return [system, *(f"--set={name}={value}" for name, value in settings.items()),
            *(f"--at={at}s: {what}" for at, what in zip((4, 18, 32), events))], rng.choice(designs)


def simulate(binary, *arguments):
    with tempfile.TemporaryDirectory() as folder:
        done = subprocess.run([binary, "run", *arguments, "--quiet", "--jobs=1", "--seeds=1", "--out=r"], cwd=folder,
                              capture_output=True, text=True, check=False)
        if done.returncode == 2:  # the system does not have the feature
            print(done.stderr, end="")
            return None
        assert done.returncode == 0, f"{arguments}: {done.stderr}"
        return json.loads(min(pathlib.Path(folder).glob("r/0*.json")).read_text())


def differences(full, skipped):
    if full["summary"]["holds"] != skipped["summary"]["holds"]:
        yield f"holds: {full['summary']['holds']} and {skipped['summary']['holds']}"
    for a, b in zip(full["metrics"]["events"], skipped["metrics"]["events"], strict=True):
        tolerances = {"recovery_s": max(0.1 * float(a["recovery_s"]), 0.1001) if a["recovery_s"] != "Infinity" else 0,
                      "errors": 0.2 * a["errors"] + 3 * math.sqrt(a["errors"] + b["errors"]),
                      "demand_fraction": 0.05}
        for name, tolerance in tolerances.items():
            if a[name] != b[name] and not abs(float(a[name]) - float(b[name])) <= tolerance:
                yield f"{a['name']}: {name} {a[name]} and {b[name]}"


def compare(binary, seed):
    timeline, design = draw_timeline(seed)
    timeline.append(f"--design={design}")
    full = simulate(binary, *timeline, "--set=detail=all")
    if full is None:
        return None
    skipped = simulate(binary, *timeline, "--set=sample_above=100k")
    share = skipped["metrics"]["recovery"].get("skipped", {}).get("time_fraction", 0)
    found = list(differences(full, skipped))
    print(f"seed {seed}: {share:.0%} skipped", *found, *([timeline] if found else []), sep="\n  ", flush=True)
    return share, found


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("binary", type=lambda path: str(pathlib.Path(path).resolve()))
    parser.add_argument("--seeds", type=int, nargs="+", required=True)
    parser.add_argument("--jobs", type=int, default=1)
    options = parser.parse_args()
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        outcomes = list(filter(None, pool.map(lambda seed: compare(options.binary, seed), options.seeds)))
    agreeing = sum(not found for _, found in outcomes)
    skipping = sum(share > 0 for share, _ in outcomes)
    print(f"{agreeing} of {len(outcomes)} timelines agree; {skipping} have skipped time")
    return 0 if agreeing == len(outcomes) and skipping > 0 else 1


if __name__ == "__main__":
    sys.exit(main())
