#!/usr/bin/env python3
"""Goal: a cell of a scorecard holds only if the design lasts.

Method: each seed draws a problem, a design, a challenge, a product and a cluster, and a load between
30% and 140% of saturation. The cell's config runs again for ten times as long, and this script judges
that run from its ordinary metrics, by operation. It reads no verdict of that run, which has the section
`challenge` only if its extra requests need one. Large clusters get slower cores, which bounds the cost.

The exit status is 1 if a cell holds with headroom although its long run fails. A seed always gives the
same result; docs/reality.md has the rates of disagreement.

    tests/random/verdicts.py BINARY --seeds $(seq 200)

Utilization is noisy where a few expensive requests make much of the load, since `min_requests` counts all requests
alike. With 50 dashboards of 11 ms in a window, one cell held at 82% although its hottest core was offered 100%.
"""
import argparse
import collections
import concurrent.futures
import json
import math
import pathlib
import random
import re
import subprocess
import sys
import tempfile

CONFIGS = pathlib.Path(__file__).resolve().parents[2] / "configs"
SYSTEMS = ["kv_store", "time_series", "feed", "video", "analytics", "orders"]
PRODUCTS = [None] * 5 + ["cassandra", "scylladb", "mongodb", "cockroachdb", "vitess", "redis_cluster"]
COMMON_CHALLENGES = {"normal", "zone outage", "lost disk", "join", "leave", "after leave", "cache flush"}
MAX_SLOWDOWN = 24
MAX_RATE_FACTOR = 3
LENGTH_FACTOR = 10


class Refused(Exception):
    """The product or the cluster does not allow the drawn problem."""


def run(binary, config, *options):
    """The result of a config with one run."""
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        (folder / "config.json").write_text(json.dumps(config))
        done = subprocess.run([binary, "run", "config.json", "--jobs", "1", "--quiet", *options],
                              cwd=folder, capture_output=True, text=True, check=False)
        if done.returncode == 2:
            raise Refused(done.stderr)
        results = [json.loads(file.read_text()) for file in folder.glob("results/**/*.json")]
        results = [result for result in results if "metrics" in result and "config" in result]
        assert len(results) == 1, f"{config}: {done.stderr}"
        return results[0]


def draw_problem(rng, only):
    system = only.system or rng.choice(SYSTEMS)
    problem = json.loads(re.sub(r"(?m)^\s*//.*", "", (CONFIGS / system / f"{system}.json").read_text()))
    names = list(problem["challenges"])
    challenge = only.challenge or rng.choices(names, [1 if n in COMMON_CHALLENGES else 3 for n in names])[0]
    config = {"extends": system, "expect": [], "seed": rng.randrange(1, 1000),
              "workload": {"rate_factor": 1},
              "cluster": {"nodes": 3 * rng.randint(2, 20), "node": {"cores": 2 ** rng.randint(0, 5)}}}
    if product := rng.choice(PRODUCTS):
        config["product"] = product
    if rng.random() < 0.5 and "batch_timeout" in problem["clients"]:
        config["clients"] = {"batch_timeout": None}
    return config, ["--design", rng.choice(list(problem["designs"])), "--challenge", challenge]


def with_load(config, factor):
    """Multiplies the utilization by slowing the nodes, and beyond that by the rate."""
    slowdown = min(max(factor, 1), MAX_SLOWDOWN)
    cluster = config["cluster"] | {"classes": [{"count": config["cluster"]["nodes"], "speed": 1 / slowdown}]}
    return config | {"cluster": cluster, "workload": {"rate_factor": min(factor / slowdown, MAX_RATE_FACTOR)}}


def seconds_of(text):
    number, unit = re.fullmatch(r"([\d.]+)(us|ms|s|min)", text).groups()
    return float(number) * {"us": 1e-6, "ms": 1e-3, "s": 1, "min": 60}[unit]


def long_config_of(cell):
    config = {key: value for key, value in cell["config"].items() if key not in ("metrics", "duration", "warmup")}
    start_s = seconds_of(config["challenge"]["at"]) + seconds_of(config["challenge"]["adapt"])
    window_s = max(seconds_of(config["challenge"]["window"]), cell["metrics"]["window"]["end_s"] - start_s)
    length_ms = round(1000 * LENGTH_FACTOR * window_s)
    if config["workload"].get("extra"):
        # The impossible bound ends the run with its window.
        return config | {"challenge": config["challenge"] | {"window": f"{length_ms}ms", "slo": ["p50 < 1ns"]}}
    del config["challenge"]
    start_ms = round(1000 * start_s)
    return config | {"warmup": f"{start_ms}ms", "duration": f"{start_ms + length_ms}ms", "detail": "all"}


def number_at(metrics, path):
    """0 if the run has no such value."""
    for name in path.split("."):
        metrics = (metrics or {}).get(name)
    return float(metrics or 0)


def faults_of_requests(metrics, slo):
    for name, operation in metrics["ops"].items():
        if operation["failed"]["total"] > max(2, 0.001 * operation["offered"]):
            yield f"{operation['failed']['total']} of {operation['offered']} {name} fail"
        if operation["in_flight"] > max(2, 0.5 * operation["offered"]):
            yield f"most {name} requests never end"
    for bound in slo:
        name, limit = bound.split(" < ")
        path = re.sub(r"\.p99$", ".latency_us.p99", "requests.p99" if name == "p99" else name)
        if number_at(metrics, path) > 1e6 * seconds_of(limit):
            yield f"misses {bound}"


def faults_of_cluster(metrics):
    if number_at(metrics, "replication.acknowledged_writes_lost") + number_at(
            metrics, "replication.leaders.dropped_writes") > 0:
        yield "writes are lost"
    moves = metrics["rebalance"]["operations"]
    is_streaming = any(float(move["duration_s"]) > 0.2 for move in moves)
    for path in ("hotspot.node.max", "hotspot.core_max", "hotspot.lock_max", "hotspot.consumer_max",
                 "hotspot.interface_max", "caches.max_utilization"):
        if number_at(metrics, path) > 0.998 and not is_streaming:
            yield f"{path} is never idle"
    for path in ("orders.index_lag_us.p99", "video.index_lag_us.p99", "analytics.consumers.lag_us.p99",
                 "feed.delivery_lag_us.to_all_p50"):
        if math.isinf(number_at(metrics, path)):
            yield f"{path} grows"
    for move in moves:
        least = move["least_fraction"]
        if re.search("joined|leaving", move["cause"]) and move["keys_moved_fraction"] > 2 * least > 0:
            yield "moves too much"
    for name, use in metrics.get("limits", {}).items():
        if use["value"] > use["limit"] * (10 if name.startswith("recommended") else 1):
            yield f"breaks {name}"


def compare(options, seed):
    """The cell's verdict, the faults of its long run, and how to repeat the cell."""
    rng = random.Random(seed)
    for attempts_left in reversed(range(20)):
        config, selection = draw_problem(rng, options)
        try:
            pilot = run(options.binary, config, *selection)["metrics"]["challenge"]
            load = rng.uniform(0.3, 1.4)
            config = with_load(config, load / max(pilot["peak_utilization"], 0.001))
            cell = run(options.binary, config, *selection)
            break
        except Refused:
            if attempts_left == 0:
                raise
    metrics = run(options.binary, long_config_of(cell))["metrics"]
    faults = [*faults_of_requests(metrics, cell["config"]["challenge"]["slo"]), *faults_of_cluster(metrics)]
    verdict = cell["metrics"]["challenge"]
    # Utilization stops at 100%, so the drawn load tells how far a cell is beyond that.
    is_near = verdict["peak_utilization"] >= 0.9 and (load <= 1.1 or verdict["peak_utilization"] < 0.99)
    return verdict, faults, is_near, f"{json.dumps(config)} {selection[1::2]}"


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("binary", type=lambda path: pathlib.Path(path).resolve())
    parser.add_argument("--seeds", type=int, nargs="+", required=True)
    parser.add_argument("--system", choices=SYSTEMS)
    parser.add_argument("--challenge")
    parser.add_argument("--jobs", type=int, default=1)
    options = parser.parse_args()
    counts = collections.Counter()
    misleading = 0
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        results = pool.map(lambda seed: compare(options, seed), options.seeds)
        for seed, (verdict, faults, is_near, problem) in zip(options.seeds, results):
            holds = verdict["holds"] == 1
            outcome = ("both hold", "only the cell holds")[bool(faults)] if holds else (
                "only the long run holds", "both fail")[bool(faults)]
            counts["within 10% of saturation" if is_near else "others", outcome] += 1
            misleading += holds and bool(faults) and verdict["peak_utilization"] <= 0.8
            details = f"; {verdict['reason'] or ', '.join(faults)}; {problem}" if "only" in outcome else ""
            print(f"seed {seed}: {outcome} ({verdict['brief_reason'] or 'holds'}){details}", flush=True)
    for (group, outcome), count in sorted(counts.items()):
        print(f"{group}, {outcome}: {count}")
    print(f"{misleading} hold with headroom and fail the long run")
    return 1 if misleading else 0


if __name__ == "__main__":
    sys.exit(main())
