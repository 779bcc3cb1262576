#!/usr/bin/env python3
"""Checks laws that every cluster size must obey, on the random problems of laws.py.

Each seed sizes a design for normal load and one further challenge, on nodes of one or two cores, and half of them
with limited disks. It then checks one law; 18 consecutive seeds cross the six systems with the three laws:

  lasts   the size keeps its SLO in a plain run of ten seconds under a fresh seed
  grows   half as much load or data again needs no fewer nodes, beyond one step of the search
  start   the configured number of nodes does not change the size

A seed always gives the same result, so nothing fails by chance. A violation prints its seed and config.

    tests/random/size_laws.py BINARY --seeds $(seq 60)

One of those 60 sizes misses its p99 by 6%: rare posts of a large author cause bursts, which a short cell
underestimates.
"""
import argparse
import concurrent.futures
import json
import pathlib
import random
import subprocess
import sys
import tempfile

from laws import SYSTEMS, Problem, Refused, report

MAX_P99_US = 200_000
MAX_ERROR_RATE = 0.001
MAX_NODES = 300


class SizedProblem(Problem):
    def __init__(self, binary, system, rng):
        super().__init__(binary, system, rng)
        self.challenge = rng.choice(list(self.written["challenges"]))
        self.operation = {"kv_store": "get", "time_series": "write", "feed": "home", "video": "get",
                          "analytics": "event", "orders": "get"}[system]
        self.settings |= {"cores": rng.choice([1, 2]), "rate_factor": rng.choice([0.3, 0.6, 1]),
                          "objective": [f"ops.{self.operation}.p99 < {MAX_P99_US}us"]}
        if rng.random() < 0.5:
            for count in ("keys", "videos"):
                self.settings.pop(count, None)
            self.settings |= {"data_size": f"{rng.choice([2, 6, 12])}GB", "disk": "1GB"}

    def output_of(self, *arguments, **changes):
        options = [f"--set={name}={json.dumps(value)}" for name, value in (self.settings | changes).items()]
        done = subprocess.run([self.binary, *arguments, "--design", self.design, "--jobs=1", "--json", *options],
                              capture_output=True, text=True, check=False)
        if done.returncode == 2 or "Hypothetical" in done.stdout:
            raise Refused(done.stderr)
        assert done.stdout, f"{self}: {done.stderr}"
        return json.loads(done.stdout)

    def size(self, **changes):
        """The member `sized`, whose nodes are None if no size has headroom."""
        challenges = [f"--challenge={name}" for name in dict.fromkeys(["normal", self.challenge])]
        return self.output_of("capacity", self.system, "--fewest-nodes", *challenges,
                              **changes)["strategies"][0]["sized"]

    def affordable_size(self):
        sized = self.size()
        if not sized["nodes"] or sized["nodes"] > MAX_NODES:
            raise Refused("no small cluster has headroom")
        return sized

    def __str__(self):
        return f"{super().__str__()}, {self.challenge}"


def lasts(problem):
    sized = problem.affordable_size()
    machines = {"nodes": sized["nodes"]} | ({"store.caches.count": sized["caches"]} if sized["caches"] else {})
    with tempfile.TemporaryDirectory() as folder:
        problem.output_of("run", problem.system, f"--out={folder}", challenges=None, expect=[],
                          duration="10s", seed=problem.settings["seed"] + 1000, **machines)
        metrics = json.loads(next(pathlib.Path(folder).glob("0*.json")).read_text())["metrics"]
    errors = metrics["requests"]["error_fraction"]
    p99 = metrics["ops"][problem.operation]["latency_us"]["p99"]
    keeps_slo = errors <= MAX_ERROR_RATE and p99 < MAX_P99_US
    return [] if keeps_slo else [f"{sized['nodes']} nodes have {errors:.2%} errors and a p99 of {p99:.0f} us"]


def grows(problem):
    before = problem.affordable_size()["nodes"]
    if "data_size" in problem.settings and problem.rng.random() < 0.5:
        more = {"data_size": f"{1.5 * int(problem.settings['data_size'].removesuffix('GB'))}GB"}
    else:
        more = {"rate_factor": 1.5 * problem.settings["rate_factor"]}
    after = problem.size(**more)["nodes"]
    is_within_step = after is None or max(after + 3, 1.05 * after) >= before
    return [] if is_within_step else [f"{before} nodes fall to {after} with {more}"]


def start(problem):
    other = problem.rng.choice([3, 30, 120])
    first, second = problem.size()["nodes"], problem.size(nodes=other)["nodes"]
    return [] if first == second else [f"{first} nodes become {second} from {other}"]


LAWS = [lasts, grows, start]


def check(binary, seed):
    """The violations in the seed's first problem that can run, and that problem."""
    rng = random.Random(seed)
    for attempts_left in reversed(range(20)):
        problem = SizedProblem(binary, SYSTEMS[seed // len(LAWS) % len(SYSTEMS)], rng)
        try:
            return LAWS[seed % len(LAWS)](problem), problem
        except Refused:
            if attempts_left == 0:
                raise


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("binary", type=lambda path: pathlib.Path(path).resolve())
    parser.add_argument("--seeds", type=int, nargs="+", required=True)
    parser.add_argument("--jobs", type=int, default=1)
    options = parser.parse_args()
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        results = pool.map(lambda seed: check(options.binary, seed), options.seeds)
        return report(LAWS, options.seeds, results)


if __name__ == "__main__":
    sys.exit(main())
