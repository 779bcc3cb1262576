#!/usr/bin/env python3
"""Goal: --quick gives the design and the size of the full commands, and a printed alternative makes its design hold.
Only further seeds may overturn the answer of --quick, and only if it says that it is close.

Method: each seed draws a cluster, a load, a data size and two features for one of the six problems. The full
scorecard reuses the full runs of --quick. A seed always gives the same result, so there are no false positives.

    tests/random/recommendations.py BINARY --seeds $(seq 40)
"""
import argparse
import json
import pathlib
import random
import subprocess
import sys
import tempfile

# The default problem's ops/s per core.
RATES = {"kv_store": 1200, "time_series": 350, "feed": 70, "video": 200, "analytics": 400, "orders": 400}
# What a short run cannot see, or sees badly.
FEATURES = [
    {"cluster.node.pauses": '{"every": "5s", "length": "40ms"}'},
    {"cluster.node.compaction": "{}"},
    {"cluster.network.loss": 0.0002},
    {"cluster.routers": '{"count": 3, "cores": 2}'},
    {"cluster.node.contention": "shard_per_core"},
    {"clients.hedge": "{}"},
    {"store.replication.scheme": "raft"},
    {"consistency.writes": "ONE"},
    {"consistency.reads": "QUORUM"},
    {"largest.share": "3%"},
    {"memory": "64MB"},
    {"disk": "2TB"},
    {"throttle": "200MB"},
    {"headroom": "35%"},
    {"slo": '["p99 < 20ms"]'},
]


def draw_problem(seed):
    rng = random.Random(seed)
    system = list(RATES)[seed % len(RATES)]
    nodes, cores = rng.choice([(6, 8), (9, 4), (12, 4), (15, 3), (18, 2), (24, 2)])
    rate = round(RATES[system] * nodes * cores * rng.uniform(0.7, 1.4))
    keys = 1000 if system == "analytics" else rng.choice([50_000, 100_000, 200_000])
    settings = {"seed": seed, "nodes": nodes, "cores": cores, "rate": rate, "keys": keys}
    for feature in rng.sample(FEATURES, 2):
        settings |= feature
    return [system, *(f"--set={name}={value}" for name, value in settings.items())]


def scorecard(binary, folder, *arguments):
    done = subprocess.run([binary, "run", *arguments, "--json", "--jobs=1", "--out=r"], cwd=folder,
                          capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)["scorecards"][0]


def size_of(binary, problem, design, *options):
    """The nodes, and whether the output calls them close."""
    done = subprocess.run([binary, "capacity", *problem, "--design", design, "--fewest-nodes", "--json", "--jobs=1",
                           *options], capture_output=True, text=True, check=False)
    assert done.returncode in (0, 3), done.stderr
    return json.loads(done.stdout)["strategies"][0]["sized"]["nodes"], "Caution: this is borderline" in done.stdout


def alternatives_of(point):
    if point and point["strengths"]:
        yield [f"--set={strength['set']}" for strength in point["strengths"]]
    if point and point["cores"]:
        yield [f"--set=cores={point['cores']}"]
    if point and point["write_batch"]:
        yield [f"--set=write_batch={point['write_batch']}"]


def is_close_and_refuted(quick, full):
    checks = [design.get("seed_check") for design in full["designs"] if design["name"] == quick["recommended"]]
    is_refuted = any(check and not check["confirmed"] for check in checks)
    return is_refuted and "Caution: this is borderline" in " ".join(quick["verdict"])


def check(binary, seed):
    problem = draw_problem(seed)
    with tempfile.TemporaryDirectory() as folder:
        quick = scorecard(binary, folder, *problem, "--quick")
        full = scorecard(binary, folder, *problem)
        is_overturned = is_close_and_refuted(quick, full)
        faults = [f"--quick has {key} {quick[key]}" for key in ("result", "recommended")
                  if quick[key] != full[key] and not is_overturned]
        point = full["breaking_point"]
        alternatives = list(alternatives_of(point))
        for options in alternatives:
            if scorecard(binary, folder, *problem, *options, "--design", point["design"])["result"] != "recommended":
                faults.append(f"{point['design']} lacks headroom with {options}")
    design = full["recommended"] or full["closest"]
    (quick_nodes, is_close), (nodes, _) = size_of(binary, problem, design, "--quick"), size_of(binary, problem, design)
    if quick_nodes != nodes and not is_close:
        faults.append("--quick has another size")
    screened = sum(cell.get("screened", False) for design in quick["designs"] for cell in design["cells"])
    agreement = "further seeds refute the close answer of --quick" if is_overturned else "ok"
    print(f"seed {seed}: {' '.join(problem)}: {full['result']} {design}; {screened} short cells; "
          f"{nodes} nodes, and {quick_nodes} with --quick; {len(alternatives)} alternatives; "
          f"{'; '.join(faults) or agreement}", flush=True)
    return not faults


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", type=pathlib.Path)
    parser.add_argument("--seeds", type=int, nargs="+", required=True)
    options = parser.parse_args()
    passed = [check(options.binary.resolve(), seed) for seed in options.seeds]
    sys.exit(0 if all(passed) else 1)


if __name__ == "__main__":
    main()
