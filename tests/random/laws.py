#!/usr/bin/env python3
"""Checks laws that every answer must obey, on random problems with features.

Each seed draws a problem, a design and a small cluster under a light load. It adds features: a product or preset, a
lasting large key, limited memory, compaction, classes of nodes, and a daily cycle. It then checks one law; 24
consecutive seeds cross the six systems with the four laws:

  holds      with three replicas in three zones, every design but modulo holds in the common challenges
  steady     a window that starts ten seconds later shows the same demand
  monotonic  more load, data or replicas never lower the total demand on a resource
  classes    equal machines give equal answers, whether stated as `cores` or as a class

A seed always gives the same result, so nothing fails by chance. Two windows hold different requests; the tolerances
are over four standard deviations of that noise, which --noise measures, but only two for the CPU demand of `feed`.
A violation prints its seed and config.

    tests/random/laws.py BINARY --seeds $(seq 200)
"""
import argparse
import collections
import concurrent.futures
import json
import pathlib
import random
import re
import statistics
import subprocess
import sys
import tempfile

CONFIGS = pathlib.Path(__file__).resolve().parents[2] / "configs"
SYSTEMS = ["kv_store", "time_series", "feed", "video", "analytics", "orders"]
PRODUCTS = ["cassandra", "scylladb", "mongodb", "cockroachdb", "vitess", "citus"]
OWN_PRODUCTS = {"analytics": [{"cluster.node.database": "kafka"}],
                "time_series": [{"time_series.preset": name} for name in ("mimir", "influxdb", "timescaledb")]}
KEY_COUNTS = {"kv_store": "keys", "time_series": "devices", "feed": "users", "video": "videos", "orders": "customers"}
COMMON_CHALLENGES = ["zone outage", "lost disk", "leave", "after leave"]
LIGHT_UTILIZATION = 0.2
# The relative difference between two windows, and a floor below which a demand counts as none.
TOLERANCES = {"cpu": 0.15, "disk": 0.25, "space": 0.01}
FLOORS = {"cpu": 1e-4, "disk": 5e-5, "space": 1}


class Refused(Exception):
    """The product or the cluster does not allow the drawn problem."""


class Problem:
    def __init__(self, binary, system, rng):
        self.binary, self.system, self.rng = binary, system, rng
        self.written = json.loads(re.sub(r"(?m)^\s*//.*", "", (CONFIGS / system / f"{system}.json").read_text()))
        self.design = rng.choice([name for name in self.written["designs"] if name != "modulo"])
        self.nodes, self.cores = rng.choice([6, 9, 12]), rng.choice([2, 4, 8])
        self.settings = {"seed": rng.randrange(1, 1000), "nodes": self.nodes, "cores": self.cores, "replicas": 3,
                         "rate_factor": 0.1}
        if system in KEY_COUNTS:
            self.settings[KEY_COUNTS[system]] = {"time_series": 20_000, "feed": 50_000}.get(system, 500_000)
        if system == "time_series":
            self.settings["rate_factor"] = 0.5
        for feature in (self.product, self.large_key, self.memory, self.compaction, self.classes, self.daily_cycle):
            if rng.random() < 0.4:
                self.settings.update(feature())

    def product(self):
        own = OWN_PRODUCTS.get(self.system, [])
        is_own = own and self.rng.random() < 0.7
        return self.rng.choice(own) if is_own else {"product": self.rng.choice(PRODUCTS)}

    def large_key(self):
        return {"largest": {"count": 1, "share": self.rng.choice([0.05, 0.3, 0.6, 0.9])}}

    def memory(self):
        return {"memory": self.rng.choice(["20MB", "200MB"]), "cluster.node.disk.places": 32}

    def compaction(self):
        """So frequent that a window has many whole periods."""
        return {"cluster.node.compaction": {"every": "4KiB"}}

    def classes(self):
        return {"cluster.classes": [{"name": "fast", "count": 3, "speed": 2}]}

    def daily_cycle(self):
        return {"workload.arrivals.process": "diurnal"}

    def cell(self, challenge="normal", **changes):
        """The metrics of one cell, with its `demand`. A change to None removes a setting."""
        settings = {name: value for name, value in (self.settings | changes).items() if value is not None}
        options = [f"--set={name}={json.dumps(value)}" for name, value in settings.items()]
        with tempfile.TemporaryDirectory() as folder:
            done = subprocess.run([self.binary, "run", self.system, "--design", self.design, "--challenge", challenge,
                                   "--jobs=1", "--quiet", f"--out={folder}", *options],
                                  capture_output=True, text=True, check=False)
            files = list(pathlib.Path(folder).glob("0*.json"))
            if done.returncode == 2 or "Hypothetical" in done.stdout:
                raise Refused(done.stderr)
            assert len(files) == 1, f"{self}: {done.stderr}"
            result = json.loads(files[0].read_text())
        return result["metrics"] | {"demand": result.get("demand", {})}

    def lighten(self):
        """Lowers the rate until the load is light, and returns the normal cell."""
        for _ in range(4):
            normal = self.cell()
            if normal["challenge"]["failure"] in ("limit", "refused"):
                raise Refused(normal["challenge"]["reason"])
            if (normal["challenge"]["peak_utilization"] or 1) <= LIGHT_UTILIZATION:
                return normal
            self.settings["rate_factor"] /= 4
        raise Refused("the load does not become light")

    def has_caches_or_batching(self):
        return re.search("cache|coalescing|batching", json.dumps(self.written["designs"][self.design])) is not None

    def __str__(self):
        return f"{self.system}, {self.design}, {json.dumps(self.settings)}"


def total_demands(cell):
    """Means over equally many nodes. Releases without `demand` have only the busiest disk."""
    disk = cell["demand"].get("resources", {}).get("disk", {}).get("mean")
    return {"cpu": cell["hotspot"]["node"]["mean"], "space": cell["hotspot"]["storage"]["mean"],
            "disk": disk or cell.get("storage", {}).get("disk_utilisation") or 0}


def relative_changes(before, after):
    old, new = total_demands(before), total_demands(after)
    return {name: (new[name] - old[name]) / max(old[name], new[name]) for name in old
            if max(old[name], new[name]) > FLOORS[name]}


def holds(problem):
    cells = [problem.lighten(), problem.cell("join"), problem.cell(problem.rng.choice(COMMON_CHALLENGES))]
    return [f"fails in {c['challenge']['name']}: {c['challenge']['reason']}" for c in cells
            if not c["challenge"]["holds"]]


def changes_in_later_window(problem, first_s, second_s):
    problem.lighten()
    first, second = (problem.cell(**{"challenge.at": f"{at}s", "challenge.min_requests": 10_000})
                     for at in (first_s, second_s))
    return relative_changes(first, second)


def steady(problem):
    return [f"{name} changes by {change:+.0%}" for name, change in changes_in_later_window(problem, 0.6, 10.6).items()
            if abs(change) > TOLERANCES[name]]


def monotonic(problem):
    if problem.has_caches_or_batching():
        raise Refused("caching and batching save more at a higher load")
    kind = problem.rng.choice(["load", "operation", "data", "replicas"])
    if kind == "data" or problem.rng.random() < 0.5:
        problem.settings.pop(KEY_COUNTS.get(problem.system) if problem.system in ("kv_store", "video") else "", None)
        problem.settings["data_size"] = "6GB"
    before = problem.lighten()
    rates = problem.written["workload"].get("rates")
    if kind == "operation" and rates:
        name = problem.rng.choice(list(rates))
        more = {f"rates.{name}": 4 * float(rates[name].removesuffix("/s").replace("k", "e3"))}
    elif kind == "data":
        more = {"data_size": "12GB"}
    elif kind == "replicas":
        # `data_size` includes the replicas.
        more = {"replicas": 5} | ({"data_size": "10GB"} if "data_size" in problem.settings else {})
        if "product" in problem.settings and problem.nodes % 5 != 0:
            more["store.replication.replica_sets"] = problem.settings["store.replication.replica_sets"] = "any"
            before = problem.cell()
    else:
        more = {"rate_factor": 2 * problem.settings["rate_factor"]}
    return [f"{name} falls by {-change:.0%} with {more}"
            for name, change in relative_changes(before, problem.cell(**more)).items() if -change > TOLERANCES[name]]


def classes(problem):
    problem.settings.pop("cluster.classes", None)
    challenge = problem.rng.choice(list(problem.written["challenges"]))
    as_class = {"cores": None, "cluster.classes": [{"name": "all", "count": problem.nodes, "cores": problem.cores}]}
    plain, classed = problem.cell(challenge), problem.cell(challenge, **as_class)
    return [f"{group} differs in {challenge}" for group in ("challenge", "demand", "rebalance")
            if plain[group] != classed[group]]


LAWS = [holds, steady, monotonic, classes]


def check(binary, seed, law):
    """What the law returns for the seed's first problem that can run, and that problem."""
    rng = random.Random(seed)
    for attempts_left in reversed(range(20)):
        problem = Problem(binary, SYSTEMS[seed // len(LAWS) % len(SYSTEMS)], rng)
        try:
            return law(problem), problem
        except Refused:
            if attempts_left == 0:
                raise


def print_noise(pool, options):
    """Compares two late windows, which differ only by chance."""
    changes = collections.defaultdict(list)
    for found, problem in pool.map(
            lambda seed: check(options.binary, seed, lambda p: changes_in_later_window(p, 10.6, 30.6)), options.seeds):
        for name, change in found.items():
            changes[problem.system, name].append(change)
    for (system, name), values in sorted(changes.items()):
        deviation = statistics.fmean(value ** 2 for value in values) ** 0.5
        print(f"{system} {name}: standard deviation {deviation:.1%} in {len(values)} problems")


def report(laws, seeds, results):
    """Prints each seed's outcome, and returns the exit status."""
    violations = 0
    for seed, (found, problem) in zip(seeds, results):
        violations += bool(found)
        outcome = f"{'; '.join(found)}; {problem}" if found else "ok"
        print(f"seed {seed}, {laws[seed % len(laws)].__name__}: {outcome}", flush=True)
    print(f"{violations} of {len(seeds)} problems violate their law")
    return 1 if violations else 0


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("binary", type=lambda path: pathlib.Path(path).resolve())
    parser.add_argument("--seeds", type=int, nargs="+", required=True)
    parser.add_argument("--jobs", type=int, default=1)
    parser.add_argument("--noise", action="store_true")
    options = parser.parse_args()
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        if options.noise:
            print_noise(pool, options)
            return 0
        results = pool.map(lambda seed: check(options.binary, seed, LAWS[seed % len(LAWS)]), options.seeds)
        return report(LAWS, options.seeds, results)


if __name__ == "__main__":
    sys.exit(main())
