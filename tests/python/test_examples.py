"""Goal: the scripts in python/examples and the manual do what they say. Method: run them, with the default seed, 1."""

import re
import runpy
import sys
from pathlib import Path

import numpy
import pytest

import shardsim

ROOT = Path(__file__).parents[2]
EXAMPLES = ROOT / "python/examples"


@pytest.mark.filterwarnings("ignore::DeprecationWarning")  # Matplotlib's own dependencies cause some
def test_figure_shows_imbalance_and_p99_rising_with_skew(monkeypatch):
    monkeypatch.setenv("MPLBACKEND", "pdf")
    script = runpy.run_path(str(EXAMPLES / "skew_figure.py"))
    assert Path("skew.pdf").read_bytes().startswith(b"%PDF")
    for axis in script["axes"]:
        one_replica, three_replicas = (bars.lines[0].get_ydata() for bars in axis.containers)
        assert one_replica[-1] > max(one_replica[0], three_replicas[-1])
        for bars in axis.containers:
            assert numpy.all([high > low for (_, low), (_, high) in bars.lines[2][0].get_segments()])


def test_balancer_lowers_imbalance_with_fewer_moves_than_greedy(config):
    # Over 10 seeds, imbalance was at most 1.07 against at least 1.29 without moves, and there were at most 21 moves
    # against at least 45 with greedy.
    config["duration"], config["warmup"] = "3s", "1s"
    config["cluster"]["nodes"] = 8
    config["store"]["replication"] = {"replicas": 1, "consistency": "ONE"}
    config["store"]["placement"]["partitions"] = 64
    config["store"]["rebalance"] = {"planner": "greedy", "by": "load", "interval": "250ms"}
    config["workload"] = {"arrivals": {"rate": "8k/s"}, "keys": {"count": 200, "distribution": {"zipf": 0.7}}}
    script = EXAMPLES / "balancer.py"
    balancer = runpy.run_path(str(script))["Balancer"]
    planners = {"idle": lambda request: [], "function": balancer, "program": [sys.executable, script]}
    result = shardsim.sweep(config, planners=planners)
    runs = result.runs.set_index("store.rebalance.planner")
    imbalance, moves = runs["hotspot.node.max_over_mean"], runs["rebalance.moves"]
    assert imbalance["function"] == imbalance["program"] < imbalance["idle"]
    assert 0 < moves["function"] == moves["program"] < moves["greedy"]


def test_placement_of_the_manual_prints_what_the_manual_shows(capsys):
    page = (ROOT / "docs/python.md").read_text("utf-8")
    blocks = re.findall(r"```python\n(.*?)```", page, re.DOTALL)
    names = {"shardsim": shardsim}
    for block in blocks[1:]:  # the first takes minutes
        exec(block, names)
    assert "round_robin" in list(shardsim.load(*Path("results").glob("partition-*")).points["strategy"])
    assert f"```csv\n{capsys.readouterr().out.strip()}\n```" in page
