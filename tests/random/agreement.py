#!/usr/bin/env python3
"""Checks that the commands agree with each other and with long runs, on random configs with features.

Each seed draws a small cluster of one system, and one feature: pauses, a daily cycle, bursts, lost messages, a lost
node, full disks, or none. It then checks one law; 48 consecutive seeds cross the six systems with the eight laws:

  same_run    an empty challenge changes neither the verdict nor the demand
  same_rate   nor the max throughput
  same_size   nor the fewest nodes
  rate_lasts  the max throughput holds in a long run, and a tenth more does not
  size_lasts  the fewest nodes hold in a long run, and one fewer does not
  monotonic   more load never lowers the demand, also above saturation and in sampled runs
  checked     `check` warns of an overload if and only if the run has one
  advised     the cluster that `advise` proposes holds, and more nodes do not help beyond the growth limit

A seed always gives the same result, so nothing fails by chance. A violation prints its seed and config.

    tests/random/agreement.py BINARY --seeds $(seq 0 95)
"""
import argparse
import concurrent.futures
import json
import pathlib
import random
import subprocess
import sys
import tempfile

SYSTEMS = ["kv_store", "time_series", "feed", "video", "analytics", "orders"]
EMPTY_CHALLENGE = {"challenges": {"normal": {}}}
TIMED_CHALLENGE = {"challenges": {"normal": {"window": "1s"}}}  # the trials of a search keep its times
FEATURES = {
    "none": {},
    "pauses": {"cluster.node.pauses": {"every": "20ms", "length": "10ms"}},
    "cycle": {"workload.arrivals.process": "diurnal", "workload.arrivals.amplitude": 0.9,
              "workload.arrivals.period": "24h"},
    "bursts": {"workload.arrivals.process": "on_off", "workload.arrivals.on": "8s", "workload.arrivals.off": "4s",
               "workload.arrivals.off_ratio": 0.3},
    "lost messages": {"cluster.network.loss": 0.002},
    "lost node": {"events": [{"at": "0s", "crash": [0]}], "warmup": "2s"},  # requests may fail until it is detected
    "full disks": {"disk": "1kB"},
}
# A long run sees the peak of a cycle and two bursts.
LONG_RUNS = {"cycle": {"workload.at_peak": True}, "bursts": {"duration": "24s"}}
MAX_ERROR_RATE = 0.001
SATURATED = 0.97  # a node this busy has no capacity left, even if its queue takes longer than the run to overflow
# Two searches each end within 5% of the limit. Two windows of thousands of requests differ by a few percent.
TOLERANCE = 0.15
INVALID = 2  # the exit status


class Refused(Exception):
    pass


class Case:
    def __init__(self, binary, seed, folder):
        self.binary, self.folder, self.rng = binary, folder, random.Random(seed)
        self.system = SYSTEMS[seed // len(LAWS) % len(SYSTEMS)]
        self.settings = {
            "seed": seed + 1, "nodes": self.rng.choice([4, 6]), "cores": 1, "replicas": self.rng.choice([1, 3]),
            "strategy": "modulo", "workload.keys": {"count": 20_000, "distribution": "uniform"}, "rate": 100,
            "clients": {"timeout": "500ms", "retries": 0}, "slo": ["p99 < 450ms"],
            # At its default costs, a feed saturates at rates whose long runs take many minutes.
            **({"feed.followers": {"mean": 10}, "database": "cassandra"} if self.system == "feed" else {})}
        (folder / "config.json").write_text(json.dumps({"system": self.system}))
        # The rate that saturates the cluster without its feature.
        self.full_rate = 100 / self.run(duration="20s")["metrics"]["hotspot"]["node"]["max"]
        self.feature = self.rng.choice(list(FEATURES))
        self.settings |= FEATURES[self.feature] | {"rate": self.rate_at(0.3)}

    def rate_at(self, load):
        return round(load * self.full_rate)

    def output_of(self, command, *arguments, config="config.json", **changes):
        """What the command prints as JSON. Raises Refused if it rejects the config."""
        settings = changes if config != "config.json" else self.settings | changes
        options = [f"--set={name}={json.dumps(value)}" for name, value in settings.items()]
        done = subprocess.run([self.binary, command, config, "--json", *arguments, *options], cwd=self.folder,
                              capture_output=True, text=True, check=False)
        if done.returncode == INVALID:
            raise Refused(f"{self}: {done.stderr}")
        assert done.returncode in (0, 3) and done.stdout, f"{self}: {done.stderr}"
        return json.loads(done.stdout)

    def run(self, **changes):
        return self.output_of("run", "--jobs=1", **changes)

    def design(self, **changes):
        """The row of the scorecard that an empty challenge gives."""
        return self.run(**EMPTY_CHALLENGE, **changes)["scorecards"][0]["designs"][0]

    def limit(self, member, *arguments, **changes):
        """What `capacity` finds; None if nothing holds."""
        found = self.output_of("capacity", "--jobs=1", "--seeds=2", *arguments, **changes)["strategies"][0]
        return (found.get(member) or {}).get("value")

    def max_rate(self, **changes):
        return self.limit("rate_per_s", **changes)

    def fewest_nodes(self, **changes):
        return self.limit("nodes", f"--rate={self.rate_at(1)}", **changes)

    def long_run(self, **changes):
        """The run's error rate and highest utilization. It uses no verdict or demand of the product."""
        result = self.run(**{"duration": "12s", "detail": "all"} | LONG_RUNS.get(self.feature, {}) | changes)
        errors = result["metrics"]["requests"]["error_fraction"]
        return 1 if self.feature == "full disks" else errors, result["metrics"]["hotspot"]["node"]["max"]

    def holds(self, **changes):
        return self.long_run(**changes)[0] <= MAX_ERROR_RATE

    def has_spare_capacity(self, **changes):
        """A run with over half of the allowed errors is at its limit: another window of it may have too many."""
        errors, utilization = self.long_run(**changes)
        return errors <= MAX_ERROR_RATE / 2 and utilization < SATURATED

    def __str__(self):
        return f"{self.system}, {json.dumps(self.settings)}"


def differ(a, b):
    return (a is None) != (b is None) or (a is not None and abs(a - b) > TOLERANCE * max(a, b))


def same_run(case):
    rate = case.rate_at(case.rng.choice([0.3, 0.7, 1.5]))
    # Both measure the same requests, since a few heavy ones can decide the demand of a second.
    plain = case.run(rate=rate, warmup="2s", duration="12s")
    design = case.design(rate=rate, warmup="2s", challenge={"adapt": "0s", "window": "10s"})
    holds = plain["assessment"]["designs"][0]["holds"]
    if holds != design["holds"]:
        yield f"at {rate}/s, holds is {holds} without a challenge and {design['holds']} with one"
    if differ(plain["demand"]["peak"], design["cells"][0]["demand"]):
        yield f"at {rate}/s, the demand of {plain['demand']['peak']} becomes {design['cells'][0]['demand']}"


def same_rate(case):
    plain, challenged = case.max_rate(), case.max_rate(**case.rng.choice([EMPTY_CHALLENGE, TIMED_CHALLENGE]))
    if differ(plain, challenged):
        yield f"a max throughput of {plain} becomes {challenged}"


def same_size(case):
    plain = case.fewest_nodes()
    challenged = case.fewest_nodes(**case.rng.choice([EMPTY_CHALLENGE, TIMED_CHALLENGE]))
    if differ(plain, challenged) and not (plain and challenged and abs(plain - challenged) == 1):
        yield f"{plain} nodes become {challenged}"


def rate_lasts(case):
    challenge = case.rng.choice([{}, TIMED_CHALLENGE])
    rate = case.max_rate(**challenge)
    if rate and not case.holds(rate=rate):
        yield f"the max throughput of {rate} fails, with {challenge}"
    if case.has_spare_capacity(rate=1.1 * rate if rate else case.rate_at(0.1)):
        yield f"more than the max throughput of {rate} holds, with {challenge}"


def size_lasts(case):
    challenge = case.rng.choice([{}, TIMED_CHALLENGE])
    nodes, rate = case.fewest_nodes(**challenge), case.rate_at(1)
    if nodes and not case.holds(nodes=round(nodes), rate=rate):
        yield f"the fewest nodes, {nodes}, fail, with {challenge}"
    if nodes and nodes > case.settings["replicas"] and case.has_spare_capacity(nodes=round(nodes) - 1, rate=rate):
        yield f"fewer than the fewest nodes, {nodes}, hold, with {challenge}"


def monotonic(case):
    sampling = case.rng.choice([{}, {"detail": 1_000_000}])
    demands = []
    for load in (0.3, 0.7, 1.5, 3):
        try:
            result = case.run(rate=case.rate_at(load), duration="12s", **sampling)
        except Refused:  # bursts and large overloads cannot be sampled
            result = case.run(rate=case.rate_at(load), duration="12s")
        demands.append(result["demand"]["peak"])
    if demands != sorted(demands):
        yield f"rising loads give demands of {demands}, with {sampling}"


def checked(case):
    if case.feature == "full disks":  # the demand is then that for space, which no rate changes
        return
    for rate in (case.rate_at(0.2), case.rate_at(0.75), case.rate_at(2.5)):
        challenge = case.rng.choice([{}, EMPTY_CHALLENGE])
        warnings = case.output_of("check", rate=rate, **challenge)[0]["assessment"]["warnings"]
        warns = any(warning["setting"] == "/workload/arrivals/rate" for warning in warnings)
        demand = case.design(rate=rate)["cells"][0]["demand"]
        if demand and abs(demand - 1) > TOLERANCE and warns != (demand > 1):
            yield f"at {rate}/s and a demand of {demand}, check {'warns' if warns else 'is silent'}, with {challenge}"


def advised(case):
    if not case.holds():  # no capacity cures this feature
        return
    case.output_of("advise", "--jobs=1", "--seeds=2", "--budget=2000000", "--write=advised.json",
                   rate=case.rate_at(1.5), duration="2s")
    if not (case.folder / "advised.json").exists() or not case.holds(config="advised.json"):
        yield "the advised cluster fails"
    growth = case.design(rate=case.rate_at(0.1))["growth_limit"]
    if growth and growth < 20:
        beyond = case.design(rate=case.rate_at(0.15 * growth), nodes=20 * case.settings["nodes"])
        if beyond["holds"] and beyond["headroom"] > 0.2:
            yield f"more nodes hold 1.5 times the growth limit of {growth}"


LAWS = [same_run, same_rate, same_size, rate_lasts, size_lasts, monotonic, checked, advised]


def check(binary, seed):
    """Whether the seed's law holds, and a line that says so."""
    law = LAWS[seed % len(LAWS)]
    with tempfile.TemporaryDirectory() as folder:
        case = Case(binary, seed, pathlib.Path(folder))
        violations = "; ".join(law(case))
    outcome = f"{violations}; {case}" if violations else "ok"
    return not violations, f"seed {seed}, {law.__name__}, {case.feature}: {outcome}"


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("binary", type=lambda path: pathlib.Path(path).resolve())
    parser.add_argument("--seeds", type=int, nargs="+", default=[])
    parser.add_argument("--jobs", type=int, default=1)
    options = parser.parse_args()
    seeds, violated = options.seeds, []
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        for seed, (obeys, line) in zip(seeds, pool.map(lambda seed: check(options.binary, seed), seeds)):
            print(line, flush=True)
            if not obeys:
                violated.append(seed)
    print(f"{len(violated)} of {len(seeds)} seeds violate their law: {violated}")
    return 1 if violated else 0


if __name__ == "__main__":
    sys.exit(main())
