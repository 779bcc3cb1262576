"""Goal: Python selects designs and challenges, and reads the scorecard. Method: three designs whose outcomes follow
from arithmetic. No reply arrives within 10 us, and an eleventh node moves 10/11 of modulo's keys. The seed is 1."""

import json
from pathlib import Path
from typing import Any

import pytest

import shardsim

CONFIG = Path(__file__).parents[1] / "tools/report/challenges.json"


def test_scorecard_has_a_row_per_cell_with_the_values_of_its_run() -> None:
    result = shardsim.run(CONFIG)
    card = result.scorecard.set_index(["design", "challenge"])
    assert list(card["state"]) == ["fails", "skipped", "holds", "fails", "holds", "holds"]
    assert list(card["holds"]) == [False, False, True, False, True, True]
    assert list(card["recommended"]) == [False] * 4 + [True] * 2
    assert result.recommended == "ring, vnodes"
    assert card.at[("impatient", "normal"), "errors"] == 1
    joined = card.merge(result.runs, on="file")
    assert len(joined) == len(result.points) == 5
    assert list(joined["utilization"]) == pytest.approx(list(joined["challenge.peak_utilization"]), rel=1e-5)
    assert "<th>ring, vnodes</th>" in result._repr_html_()


def test_selection_takes_names_with_commas_in_a_config_that_extends_a_file() -> None:
    mine = {"extends": str(CONFIG), "designs": {"jump": {"/store/placement/strategy": "jump"}}}
    card = shardsim.run(mine, design=["ring, vnodes", "jump"], challenge="join").scorecard
    assert card[["design", "challenge"]].values.tolist() == [["ring, vnodes", "join"], ["jump", "join"]]
    with pytest.raises(shardsim.ConfigError, match="modulo"):
        shardsim.run(mine, design="modulus")


def test_each_swept_condition_has_its_own_rows() -> None:
    result = shardsim.sweep(json.loads(CONFIG.read_text()), {"cluster.nodes": [8, 10]}, design="modulo")
    assert list(result.scorecard["cluster.nodes"]) == [8, 8, 10, 10]
    assert result.recommended is None


def test_result_without_challenges_has_no_scorecard(config: dict[str, Any]) -> None:
    result = shardsim.run(config)
    assert result.scorecard.empty and result.recommended is None
    assert result.designs.empty and result.breaking_point is None


def test_designs_have_their_headroom_and_measurements() -> None:
    result = shardsim.run(CONFIG)
    designs = result.designs.set_index("design")
    assert list(designs["holds"]) == list(designs["recommended"]) == list(designs["headroom"] > 0.2)
    assert designs.at["modulo", "limiting_challenge"] == "join"
    # A replica stays if its node is one of the key's three new ones.
    assert designs.at["modulo", "rebalance.join.moved_over_all"] == pytest.approx(8 / 11, abs=0.05)


def test_design_has_headroom_at_its_breaking_point() -> None:
    peak = {"rate_factor": 4, "strength": {"name": "peak", "of": "rate_factor"}}
    mine = {"extends": str(CONFIG), "challenges": {"peak": peak}}
    result = shardsim.run(mine)
    assert result.scorecard.iloc[-1, -3:-1].to_dict() == {"strength": "peak=4", "strength_value": 4}
    point = result.breaking_point
    assert point and point["strengths"][0]["value"] > 4
    again = shardsim.run(mine, {strength["name"]: strength["value"] for strength in point["strengths"]}, quick=True)
    assert again.recommended == point["design"] and again.designs["headroom"].max() >= 0.2
    assert again.breaking_point is None


def test_fewest_nodes_gives_the_sized_cluster_beside_the_minimum() -> None:
    result = shardsim.capacity(CONFIG, {"headroom": "90%"}, fewest_nodes=True, design="modulo", challenge="normal")
    assert result.points.at[0, "sized.nodes"] > result.points.at[0, "nodes.value"]
    assert result.recommended == "modulo"
