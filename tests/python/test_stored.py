"""Goal: `load` gives the values of every stored result in the current format, and refuses a later format.
Method: compare with the JSON of the files in tests/released/results."""

import json
import shutil
from pathlib import Path

import numpy
import pytest

import shardsim
from shardsim._stored import FORMAT

RELEASES = Path(__file__).parents[1] / "released/results"
LATEST = RELEASES / "b473cf95"
SWEEPS = sorted(summary.parent for summary in RELEASES.rglob("summary.json"))
RUNS = sorted(file for file in RELEASES.glob("*/*.json") if '"metrics_hash"' in file.read_text("utf-8"))


def name_of(path: Path) -> str:
    return str(path.relative_to(RELEASES))


@pytest.mark.parametrize("file", RUNS, ids=name_of)
def test_stored_run_keeps_its_metrics(file: Path) -> None:
    stored = json.loads(file.read_bytes())["metrics"]
    result = shardsim.load(file)
    assert result.data["format"] == FORMAT
    if "strategies" in stored:
        assert result.data["metrics"] == stored
        assert list(result.points["strategy"]) == [strategy["strategy"] for strategy in stored["strategies"]]
    else:
        assert result.points["p99"][0] == float(stored["requests"]["latency_us"]["p99"])
        assert list(result.nodes["utilisation"]) == stored["hotspot"]["node"]["loads"]
        assert 0 <= result.points["errors"][0] < 1


@pytest.mark.parametrize("folder", SWEEPS, ids=name_of)
def test_stored_sweep_keeps_its_runs_and_means(folder: Path) -> None:
    summary = json.loads((folder / "summary.json").read_bytes())
    runs = [json.loads((folder / run["file"]).read_bytes())["metrics"] for run in summary["points"]]
    result = shardsim.load(folder)
    assert list(result.runs["requests.offered"]) == [run["requests"]["offered"] for run in runs]
    assert list(result.points["runs"]) == [design["runs"] for design in summary["compared"]]
    busiest = numpy.array([run["hotspot"]["node"]["max_over_mean"] for run in runs]).reshape(len(result.points), -1)
    name = "served" if "hotspot.served.max_over_mean.mean" in result.points else "node"
    assert list(result.points[f"hotspot.{name}.max_over_mean.mean"]) == pytest.approx(busiest.mean(axis=1), rel=1e-5)


def test_stored_scorecard_keeps_its_verdict() -> None:
    result = shardsim.load(LATEST / "scorecard")
    assert result.recommended == "cached"
    assert list(result.scorecard["holds"]) == [True, False, True, True]
    assert result.scorecard["demand"][1] == 1.35845


def test_stored_searches_keep_their_values() -> None:
    assert shardsim.load(LATEST / "max_throughput_stdout.json").points["rate_per_s.value"][0] == 32451.472512923025
    search = shardsim.load(LATEST / "max_throughput.json").points
    assert search["max_throughput"][0] == 32451.5
    assert search["hotspot.max_throughput_per_s.high"][0] == 32451.5 + 767.946
    sizing = shardsim.load(LATEST / "sizing.json").points.set_index("design")
    assert list(sizing.loc["cached", ["sized.nodes", "sized.caches", "sized.recommended"]]) == [3, 3, True]


def test_removed_spellings_arrive_as_the_current_ones() -> None:
    assert shardsim.load(LATEST / "spellings.json").data["config"]["video"]["by_tag"] == "async"
    sweep = shardsim.load(LATEST / "spellings_sweep")
    for table in (sweep.points, sweep.runs):
        assert list(table.loc[0, ["video.by_tag", "cluster.autoscaling.target_utilization"]]) == ["async", 0.5]


def test_points_from_an_older_summary_equal_those_of_points_csv() -> None:
    shutil.copytree(LATEST / "sweep", "sweep", ignore=shutil.ignore_patterns("points.csv"))
    columns = ["runs", "ops.get.completed.mean"] + [f"ops.get.latency_us.p99.{x}" for x in ("mean", "low", "high")]
    expected = shardsim.load(LATEST / "sweep").points[columns]
    numpy.testing.assert_allclose(shardsim.load("sweep").points[columns], expected, rtol=1e-5)


def test_package_and_binary_have_the_same_format(config: dict[str, object]) -> None:
    assert json.loads(shardsim.run(config).path.read_bytes())["format"] == FORMAT


@pytest.mark.parametrize("file", ["plain.json", "sweep/summary.json", "sweep/001_modulo.json", "sizing.json"])
def test_later_format_is_refused(file: str) -> None:
    shutil.copytree(LATEST, "later")
    path = Path("later", file)
    path.write_text(json.dumps(json.loads(path.read_bytes()) | {"format": FORMAT + 1}))
    with pytest.raises(shardsim.ConfigError, match=f"has format {FORMAT + 1}"):
        shardsim.load(Path("later", file.split("/")[0])).runs
