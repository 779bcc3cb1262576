#!/usr/bin/env python3
"""Goal: each problem keeps its file names and CSV columns on each product, and gains no design or challenge.

Method: run every pair under a light load, in which each operation completes, and compare with the record of a release.
Each line of that has a system, the products that it applies to, and a file with its header if it is a table.

    tests/released/problem_files.py BINARY SYSTEM...            compares
    tests/released/problem_files.py BINARY SYSTEM... --record   prints the record of that binary
"""
import argparse
import collections
import csv
import pathlib
import subprocess
import sys
import tempfile

RECORD = pathlib.Path(__file__).parent / "results/2d1c8538/problem_files.txt"
PRODUCTS = "generic cassandra citus cockroachdb dynamodb mongodb postgresql redis_cluster scylladb vitess".split()
LIGHT = ["cores=64", "keys=2000", "rate=200", "challenge.min_requests=0", "challenge.at=10ms"]
# Even shares, so that a short run has each operation.
OPERATIONS = {"kv_store": "get put", "time_series": "write last recent dashboard",
              "feed": "post home user tweet follow", "video": "get view creator tag upload edit",
              "analytics": "event dashboard range", "orders": "place get list update range"}


def current_name(column):
    """Applies the upgrade steps of CHANGELOG.md."""
    for before, now in ((".best", ".lower_bound"), (".chance", ".random_hash"),
                        ("latency_us.never_fraction", "error_fraction")):
        column = column.replace(before, now)
    return column


def files_of(binary, system, product):
    """The header of each file, which is empty for JSON. No files if the product refuses the system."""
    mix = ",".join(f'"{name}":1' for name in OPERATIONS[system].split())
    options = [f"--set={value}" for value in [*LIGHT, f"mix={{{mix}}}", f"product={product}"]]
    if product != "postgresql":
        options.append("--set=nodes=9")
    if system == "feed":
        options.append("--set=follows=20")
    with tempfile.TemporaryDirectory() as folder:
        done = subprocess.run([binary, "run", system, "-q", "-j1", "-o", folder, *options], capture_output=True,
                              text=True, check=False)
        if done.returncode != 0:
            print(f"{system} on {product}: {done.stderr.strip()}", file=sys.stderr)
            return {}
        paths = sorted(pathlib.Path(folder).iterdir())
        first_cell = next(csv.DictReader((pathlib.Path(folder) / "index.csv").read_text().splitlines()))
        for name in OPERATIONS[system].split():
            assert float(first_cell[f"ops.{name}.completed"]) > 0, (system, product, name)
        return {path.name: path.read_text().partition("\n")[0] if path.suffix == ".csv" else "" for path in paths}


def record(binary, system):
    products_by_line = collections.defaultdict(list)
    for product in PRODUCTS:
        for name, header in files_of(binary, system, product).items():
            products_by_line[f"{name} {header}".strip()].append(product)
    for line, products in sorted(products_by_line.items()):
        print(system, ",".join(products), line)


def differences(binary, system):
    released = collections.defaultdict(dict)
    for line in RECORD.read_text().splitlines():
        own, products, name, header = (line + " ").split(" ", 3)
        for product in products.split(",") if own == system else []:
            released[product][name] = header.strip()
    assert released, system
    for product, before in released.items():
        now = files_of(binary, system, product)
        for name in sorted((before.keys() ^ now.keys()) - {".shardsim-trials"}):
            yield f"{system} on {product}: {name} is {'new' if name in now else 'gone'}"
        for name in before.keys() & now.keys():
            # One seed gives no interval.
            old = {current_name(column) for column in before[name].split(",") if not column.endswith((".low", ".high"))}
            if gone := old - set(now[name].split(",")):
                yield f"{system} on {product}: {name} has lost the columns {sorted(gone)}"


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("binary")
    parser.add_argument("systems", nargs="+")
    parser.add_argument("--record", action="store_true")
    arguments = parser.parse_args()
    found = []
    for system in arguments.systems:
        if arguments.record:
            record(arguments.binary, system)
        else:
            found += differences(arguments.binary, system)
    sys.exit("\n".join(["seed 1", *found]) if found else 0)


main()
