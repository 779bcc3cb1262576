"""Goal: the screen, JSON, CSV and DataFrames show one set of numbers. Method: run a random config of each system,
healthy and overloaded, and compare the outputs. The test's id has the seed, which always gives the same result, so
nothing fails by chance."""

import io
import json
import math
import os
import random
import re
import subprocess
from pathlib import Path

import pandas
import pytest

import shardsim

SYSTEMS = ["kv_store", "time_series", "feed", "video", "analytics", "orders"]
UNITS = {"": 1, "k": 1e3, "M": 1e6, "us": 1, "ms": 1e3, "s": 1e6, "%": 0.01, "x": 1}


def command(*arguments):
    done = subprocess.run([os.environ["SHARDSIM_BINARY"], *arguments], check=True, capture_output=True, text=True)
    return done.stdout


def assert_shows(text, value):
    """The text is the value, rounded to the digits that it has."""
    if text == "unbounded":
        assert value is None
        return
    digits, unit = re.fullmatch(r"[<>]?([\d.]+)(\D*)", text).groups()
    last_digit = 10 ** -len(digits.partition(".")[2])
    assert value / UNITS[unit] == pytest.approx(float(digits), abs=0.51 * last_digit)


def assert_row_equals(row, summary):
    for name, value in summary.items():
        assert math.isnan(row[name]) if value is None else row[name] == value, name


def read_csv(text):
    return pandas.read_csv(io.StringIO(text), float_precision="round_trip")


@pytest.fixture(params=[(seed, system, load) for seed, system in enumerate(SYSTEMS, 1) for load in (0.4, 2.5)],
                ids=lambda case: "seed{}-{}-load{}".format(*case))
def load(request):
    """Writes c.json, whose busiest node has about this demand."""
    seed, system, demand = request.param
    rng = random.Random(seed)
    config = {
        "system": system, "seed": seed, "warmup": "200ms", "duration": "1200ms",
        "cluster": {"nodes": rng.choice([6, 9, 12]), "node": {"cores": 1, "service": "2ms"}},
        "store": {"replication": {"replicas": rng.choice([1, 3])}},
        "workload": {"arrivals": {"rate": 100},
                     "keys": {"count": 5000, "distribution": {"zipf": rng.uniform(0.5, 1.2)}}},
        "clients": {"timeout": "100ms", "retries": 0},
    } | ({"feed": {"followers": {"mean": 5}}} if system == "feed" else {})
    Path("c.json").write_text(json.dumps(config))
    light = json.loads(command("run", "c.json", "--json", "--set", "duration=10s"))["summary"]
    config["workload"]["arrivals"]["rate"] = round(100 * demand / light["demand_fraction"])
    Path("c.json").write_text(json.dumps(config))
    return demand


def test_run_has_the_same_numbers_everywhere(load):
    screen = " ".join(command("run", "c.json", "--out", "r.json").split())
    summary = json.loads(Path("r.json").read_text())["summary"]
    assert (summary["demand_fraction"] > 1) == (load > 1)
    assert summary["holds"] == ("The design fails" not in screen)
    assert load < 1 or not summary["holds"]

    headline = re.search(r"Summary: p99 (\S+) at (\S+) ops/s, errors (\S+), .*?imbalance ([<\d.]+x)", screen)
    names = ["p99_us", "offered_per_s", "error_fraction", "load_imbalance"]
    for text, name in zip(headline.groups(), names, strict=True):
        assert_shows(text, summary[name])
    assert int(re.search(r"CPU by node .*?\(node (\d+)\)", screen)[1]) == summary["busiest_node"]
    assert_row_equals(read_csv(command("run", "c.json", "--out", "r.json", "--format", "csv")).iloc[0], summary)

    result = shardsim.load("r.json")
    assert_row_equals(result.points.iloc[0], summary)
    demand = result.nodes["demand"]
    assert demand.max() / demand.mean() == pytest.approx(summary["load_imbalance"], rel=1e-4)
    assert demand.idxmax() == summary["busiest_node"]


def test_sweep_has_the_same_numbers_everywhere(load):
    sweep = ["run", "c.json", "--over", "cluster.nodes=6,9", "--seeds", "2", "--rank-by", "imbalance", "--out", "r"]
    printed = command(*sweep, "--format", "csv")
    stored = Path("r/points.csv").read_text()
    for line, start in zip(stored.splitlines(), printed.splitlines(), strict=True):
        assert line.startswith(start + ",")

    markdown = command(*sweep, "--format", "markdown", "--verbose").split("\n\n")[0]
    header, _, *lines = ([cell.strip() for cell in line.split("|")] for line in markdown.splitlines())
    shown = {line[1]: line[header.index("imbalance")] for line in lines}
    result = shardsim.load("r")
    for i, row in enumerate(result.data["summary"]):
        numbers = {name: value for name, value in row.items() if not isinstance(value, (str, dict))}
        assert_row_equals(result.points.iloc[i], numbers)
        assert_shows(re.search(r"[\d.]+", shown[str(row["nodes"])])[0], row["load_imbalance"])
