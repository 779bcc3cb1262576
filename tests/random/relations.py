#!/usr/bin/env python3
"""Checks relations between the answers of shardsim's commands on random, ordinary configs.

Each seed draws a system, two designs and perhaps an event, and checks one relation; 18 consecutive seeds cross
the six systems with the three relations:

  commands   sweep, capacity, breakeven, why and compare agree on the value, the winner and the harms
  order      the order and the names of the designs do not matter
  no_effect  an event or a mitigation without effect changes neither the metric, the values nor the winner

Seeds are fixed and runs are deterministic, so nothing fails by chance. A failure prints its seed and config.
"""
import argparse
import concurrent.futures
import json
import random
import subprocess
import sys
import tempfile
from pathlib import Path

INDEXES = ["local", "global", "async"]
CHOICES = {
    "kv_store": {},
    "time_series": {"partition_by": ["device", "window", "device_and_window"], "refuse_late": [False, False, True]},
    "feed": {"partition_by": ["user", "tweet"], "fan_out": ["write", "read"]},
    "video": {"partition_by": ["video", "creator"], "by_tag": INDEXES},
    "analytics": {"partition_by": ["client", "page"], "counting": ["combined", "each_event"]},
    "orders": {"partition_by": ["customer", "order"], "by_time": INDEXES},
}
ADAPTIVE = [[{"kind": "front_cache", "ttl": "200ms"}], ["coalescing"], [{"kind": "salting", "salts": "auto"}],
            [{"kind": "key_copies", "salts": 4}]]
EVENTS = [{"at": "1s", "add_nodes": 1}, {"at": "1s", "crash": [1], "for": "10ms", "disk": "lost"},
          {"at": "1s", "slow": [0], "factor": 3, "for": "500ms"}]
MAX_THROUGHPUT = "/metrics/hotspot/max_throughput_per_s"
LOSSES = {"data lost", "late points rejected"}  # these do not depend on the rate


class Case:
    def __init__(self, binary, seed, folder, options):
        self.binary, self.folder, self.random = binary, folder, random.Random(seed)
        self.system = list(CHOICES)[seed % len(CHOICES)]
        self.designs = [{"/name": name, **self.draw_design(options.adaptive)} for name in "ab"]
        nodes = self.random.choice([3, 6])
        self.config = {
            "system": self.system, "seed": seed, "duration": "2s", "warmup": "500ms",
            "cluster": {"nodes": nodes, "node": {"cores": 1}},
            "workload": {"arrivals": {"rate": nodes * (25 if self.system == "feed" else 100)},
                         "keys": {"count": 2000, "distribution": {"zipf": self.random.choice([0.3, 0.9])}}},
            **{"feed": {"feed": {"followers": {"mean": 10}}},
               "time_series": {"time_series": {"late_share": 0.2}}}.get(self.system, {}),
            "events": [self.random.choice(EVENTS)] if self.random.random() < 0.3 else [],
        }
        self.searches = self.random.random() < options.searches
        if not self.searches:
            self.config["rank_by"] = self.random.choice(["p99", "hotspot.node.max"])

    def draw_design(self, adaptive_share):
        choices = {f"/{self.system}/{name}": values for name, values in CHOICES[self.system].items()}
        choices["/store/placement/strategy"] = ["ring", "jump", "modulo"]
        choices["/store/replication/replicas"] = [1, 3]
        choices["/store/mitigations"] = ADAPTIVE if self.random.random() < adaptive_share else [[]]
        return {setting: self.random.choice(values) for setting, values in choices.items()}

    def assess(self, *arguments):
        done = subprocess.run([self.binary, *arguments, "--json", "--quiet"], cwd=self.folder, capture_output=True,
                              text=True)
        assert done.returncode in (0, 3), (arguments, done.stderr)
        return json.loads(done.stdout)["assessment"]

    def sweep(self, designs, seeds=1, **changes):
        (self.folder / "c.json").write_text(json.dumps({**self.config, **changes, "sweep": {"list": designs}}))
        return self.assess("sweep", "c.json", "--jobs=1", "--fresh", "--out=out", f"--set=replications={seeds}")


def column(assessment, member):
    return [design[member] for design in assessment["designs"]]


def losses(assessment):
    return [LOSSES & {harm["label"] for harm in harms} for harms in column(assessment, "harms")]


def assert_equal(what, a, b):
    assert a == b, f"{what}: {a} against {b}"


def assert_no_opposite_winners(what, a, b):
    """One command may call a tie what another decides by a second metric."""
    pairs = set(zip(column(a, "outcome"), column(b, "outcome")))
    assert not pairs & {("winner", "behind"), ("behind", "winner")}, f"{what}: {pairs}"


def commands(case):
    swept = case.sweep(case.designs, seeds=2)
    assert_equal("harms in compare", column(case.assess("compare", "out", "out")["after"], "harms"),
                 column(swept, "harms"))
    assert_equal("losses in why", losses(case.assess("why", "c.json")), losses(swept))
    nodes = case.config["cluster"]["nodes"]
    # An integer range without a second value repeats the sweep.
    scanned = case.assess("breakeven", "c.json", "--jobs=1", "--seeds=2", f"--over=cluster.nodes={nodes}..{nodes}.4")
    assert_equal("metric of breakeven", scanned["metric"], swept["metric"])
    for member in ("value", "flag", "outcome", "harms"):
        assert_equal(f"{member} in breakeven", column(scanned, member), column(swept, member))
    if not case.searches:
        return
    searched = case.assess("capacity", "c.json", "--jobs=1", "--seeds=2")
    assert_equal("losses in capacity", losses(searched), losses(swept))
    if not case.config["events"]:  # `capacity` includes the events in its limit
        assert_equal("metric", swept["metric"], MAX_THROUGHPUT)
        assert_equal("max throughput in capacity", column(searched, "by_seed"), column(swept, "by_seed"))
    if not case.config["events"] or sum(map(bool, losses(swept))) == 1:
        assert_no_opposite_winners("winner of capacity", searched, swept)


def order(case):
    first = case.sweep(case.designs)
    second = case.sweep([{**case.designs[1], "/name": "a"}, {**case.designs[0], "/name": "z, last"}])
    assert_equal("metric", first["metric"], second["metric"])
    for member in ("value", "flag", "outcome", "harms"):
        assert_equal(member, column(first, member), column(second, member)[::-1])


def no_effect(case):
    case.config["events"] = []
    plain = case.sweep(case.designs)
    late_event = [{"at": "1999999999ns", "slow": [0], "factor": 2}]
    idle_limit = [{**design, "/store/limits/key_rate_limit": "1000M/s"} for design in case.designs]
    variants = [("a late event", case.designs, {"events": late_event}), ("a limit that no key reaches", idle_limit, {})]
    if case.searches:
        variants.append(("a late event in the search", case.designs,
                         {"events": late_event, "show": ["max_throughput"]}))
    what, designs, changes = case.random.choice(variants)
    changed = case.sweep(designs, **changes)
    assert_equal(f"metric with {what}", changed["metric"], plain["metric"])
    for member in ("value", "flag", "outcome"):
        assert_equal(f"{member} with {what}", column(changed, member), column(plain, member))


def holds(seed, options):
    relation = (commands, order, no_effect)[seed // len(CHOICES) % 3]
    with tempfile.TemporaryDirectory() as folder:
        case = Case(options.binary, seed, Path(folder), options)
        try:
            relation(case)
        except AssertionError as error:
            print(f"seed {seed}, {relation.__name__}: FAILED: {error}\n  {(case.folder / 'c.json').read_text()}",
                  flush=True)
            return False
    print(f"seed {seed}, {relation.__name__}: holds", flush=True)
    return True


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("binary", type=lambda path: Path(path).resolve())
    parser.add_argument("--seeds", type=int, nargs="+", default=range(18))
    parser.add_argument("--adaptive", type=float, default=0.25, help="the share of designs with a mitigation")
    parser.add_argument("--searches", type=float, default=0.15,
                        help="the share of configs with the default metric, which takes ten times as long")
    parser.add_argument("--jobs", type=int, default=1)
    options = parser.parse_args()
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        results = list(pool.map(lambda seed: holds(seed, options), options.seeds))
    print(f"{sum(results)} of {len(results)} configs hold")
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
