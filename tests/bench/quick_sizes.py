#!/usr/bin/env python3
"""Goal: measure how close `capacity --fewest-nodes --quick` comes to the full search, and what it saves.

Method: each seed draws a design, a load and the cores for one of the six problems.
docs/sizing.md has the figures.

    tests/bench/quick_sizes.py BINARY --seeds $(seq 6)
"""
import argparse
import json
import random
import resource
import subprocess

# The default rate, and designs that are meant to hold.
PROBLEMS = {
    "kv_store": (36000, ["composite, coalescing, salts", "composite, cache, salts"]),
    "time_series": (10500, ["device, salts", "device and window, salts"]),
    "feed": (2000, ["hybrid", "hybrid, copies"]),
    "video": (6000, ["global, copies", "global, cache, salts"]),
    "analytics": (12000, ["by page", "client, salts"]),
    "orders": (12000, ["by order ID", "customer, split"]),
}


def draw_problem(seed):
    rng = random.Random(seed)
    system = list(PROBLEMS)[seed % len(PROBLEMS)]
    rate, designs = PROBLEMS[system]
    return [system, f"--design={rng.choice(designs)}", f"--seed={seed}", f"--set=cores={rng.choice([4, 8])}",
            f"--set=rate={round(rate * rng.uniform(3, 5))}"]


def size(binary, *arguments):
    before = resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime
    done = subprocess.run([binary, "capacity", *arguments, "--fewest-nodes", "--json", "--jobs=1"],
                          capture_output=True, text=True, check=False)
    assert done.returncode in (0, 3), done.stderr
    nodes = json.loads(done.stdout)["strategies"][0]["sized"]["nodes"]
    return f"{nodes or 0:.0f} nodes in {resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime - before:.1f} s"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary")
    parser.add_argument("--seeds", type=int, nargs="+", required=True)
    options = parser.parse_args()
    for seed in options.seeds:
        problem = draw_problem(seed)
        print(f"{' '.join(problem)}: full {size(options.binary, *problem)}, "
              f"quick {size(options.binary, *problem, '--quick')}", flush=True)


if __name__ == "__main__":
    main()
