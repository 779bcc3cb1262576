"""Goal: each function returns what the binary computed. Method: compare the DataFrames with the command's own CSV
files, with closed forms and with statistics recomputed from the runs. All runs use the default seed, 1."""

import html
import json
import math
import os
import subprocess
from pathlib import Path

import numpy
import pandas
import pytest

import shardsim

P99 = "ops.get.latency_us.p99"


def command(*arguments):
    return subprocess.run([os.environ["SHARDSIM_BINARY"], *arguments], check=True, capture_output=True, text=True)


def test_run_tables_equal_the_csv_files_of_the_command(config):
    config["duration"] = "3s"
    Path("small.json").write_text(json.dumps(config))
    command("run", "small.json", "--seed", "7", "--set", "cluster.nodes=5", "--csv", "csv")
    result = shardsim.run(config, {"cluster.nodes": 5}, seed=7)

    columns = ["node", "utilisation", "requests", "stored_bytes"]
    numpy.testing.assert_allclose(result.nodes[columns], pandas.read_csv("csv/nodes.csv")[columns], rtol=1e-5)
    gets = pandas.read_csv("csv/timeline.csv").query("operation == 'get'")
    assert list(result.timeline["start_s"]) == [0, 1, 2]
    assert list(result.timeline["ops.get.completed"]) == list(gets["completed"])
    p99 = pandas.read_csv("csv/operations.csv", index_col="operation").at["get", "latency_us_p99"]
    assert list(result.runs[P99]) == list(result.points[P99 + ".mean"]) == [p99]


def test_config_is_a_dict_a_path_a_built_in_name_or_a_result():
    path = Path(__file__).parents[2] / "configs/kv_store/thrash.json"
    single = {"duration": "2100ms", "sweep": {"grid": {"/seed": [1]}}, "expect": [], "answer": ""}
    by_name = shardsim.sweep("thrash", set=single)
    by_path = shardsim.sweep(path, set=single)
    stored = shardsim.load(by_name.path / by_name.runs["file"][0])
    again = [by_path, shardsim.run(stored), shardsim.run(stored.data["config"])]
    assert [result.runs["config_hash"][0] for result in again] == [stored.data["config_hash"]] * 3


def test_sweep_has_a_row_per_design_with_student_intervals(config):
    result = shardsim.sweep(config, {"cluster.nodes": numpy.arange(3, 5)}, replications=3)
    assert list(result.points["cluster.nodes"]) == [3, 4]
    assert list(result.runs["replication"]) == [0, 1, 2] * 2
    assert list(result.nodes.groupby("cluster.nodes").size()) == [9, 12]
    assert list(result.timeline["file"]) == list(result.runs["file"])
    runs = result.runs.groupby("cluster.nodes")[P99]
    half_width = 4.302653 * runs.std() / math.sqrt(3)  # Student's t at 97.5% with 2 degrees of freedom
    numpy.testing.assert_allclose(result.points[P99 + ".high"], runs.mean() + half_width, rtol=1e-6)
    numpy.testing.assert_allclose(result.points[P99 + ".low"], runs.mean() - half_width, rtol=1e-6)
    pandas.testing.assert_frame_equal(shardsim.load(result.path).points, result.points)
    assert list(result.points["p99"]) == list(result.points["requests.latency_us.p99.mean"])


@pytest.mark.parametrize(
    "release, designs",
    [("732291e", ["ring", "modulo"]), ("7c5b7a2", ["modulo", "jump"]), ("c4addbc", ["ring", "modulo"])],
)
def test_sweep_of_a_release_without_points_csv_has_a_row_per_design(release: str, designs: list[str]) -> None:
    result = shardsim.load(Path(__file__).parents[1] / "released/results" / release / "sweep")
    assert list(result.points["design"]) == list(result.points["store.placement.strategy"]) == designs
    for metric in (P99, "ops.get.completed"):
        assert list(result.points[metric + ".mean"]) == list(result.runs[metric])


def test_unbounded_latency_is_infinite_and_unknown_values_are_nan(config):
    result = shardsim.sweep(config, {"seed": [1]}, set={"clients.timeout": "1ms"})
    assert result.points[P99 + ".mean"][0] == result.runs["requests.latency_us.max"][0] == math.inf
    assert math.isnan(result.runs["faults.detection_mean_s"][0])


def test_text_reaches_the_binary_unchanged(config):
    texts = ['$(touch x); `touch x` "a, b\\', "NA"]
    result = shardsim.sweep(config, {"question": texts}, set={"name": "12"}, out="-a b;c")
    assert [point["values"]["/question"] for point in result.data["points"]] == texts
    assert list(result.points["question"]) == texts
    assert result.data["name"] == "12"
    assert os.listdir() == ["-a b;c"]


def test_repeated_call_reuses_its_runs_and_other_calls_keep_their_own(config):
    first = shardsim.sweep(config, {"cluster.nodes": [3]})
    written = (first.path / "000_nodes-3.json").stat().st_mtime_ns
    other = shardsim.sweep(config, {"cluster.nodes": [4]})
    assert shardsim.sweep(config, {"cluster.nodes": [3]}, jobs=1).path == first.path
    assert (first.path / "000_nodes-3.json").stat().st_mtime_ns == written
    assert (len(first.nodes), len(other.nodes)) == (3, 4)


def test_replaced_result_is_not_mistaken_for_the_earlier_one(config):
    first = shardsim.sweep(config, {"cluster.nodes": [3]}, out="same")
    shardsim.sweep(config, {"cluster.nodes": [3]}, seed=2, out="same")
    for read in (lambda: first.nodes, first.report):
        with pytest.raises(shardsim.ShardsimError, match="replaced this result"):
            read()


def test_default_path_keeps_the_result_of_an_edited_config(config):
    for nodes in (3, 4):
        config["cluster"]["nodes"] = nodes
        Path("edited.json").write_text(json.dumps(config))
        latest = shardsim.run("edited.json")
    assert len(latest.nodes) == 4
    assert len(shardsim.load(latest.path.with_suffix(".1.json")).nodes) == 3


def test_out_does_not_replace_a_users_file(config):
    Path("mine.json").write_text("{}")
    for call in (shardsim.run, shardsim.capacity):
        with pytest.raises(shardsim.ConfigError, match="overwrite"):
            call(config, out="mine.json")
    assert Path("mine.json").read_text() == "{}"
    assert shardsim.run(config, out="mine.json", overwrite=True).path.name == "mine.json"


def test_partition_moves_the_closed_form_share_of_keys():
    # From 4 to 5 nodes, modulo moves 4/5 of the keys and jump 1/5. The tolerance is 5 standard deviations of 10,000
    # keys, so a correct program fails under about one seed in a million.
    result = shardsim.partition(["modulo", "jump"], keys="10k", nodes=4, remove_nodes=[3])
    assert list(result.points["strategy"]) == ["modulo", "jump"]
    assert list(result.points["add.keys_moved_fraction"]) == pytest.approx([0.8, 0.2], abs=0.02)
    assert list(result.nodes.groupby("strategy")["load_share"].sum()) == pytest.approx([1, 1], abs=1e-5)


def test_capacity_is_the_rate_at_which_the_only_core_saturates(config):
    config["cluster"]["nodes"] = 1
    config["store"]["replication"] = {"replicas": 1, "read_quorum": 1, "write_quorum": 1}
    config["cluster"]["node"]["service"] = {"get": "50ms"}
    config["clients"] = {"timeout": "10s"}
    config["workload"] |= {"arrivals": {"process": "constant", "rate": "10/s"}, "mix": {"get": 1}}
    result = shardsim.capacity(config, seeds=2)
    assert result.points["rate_per_s.value"][0] == pytest.approx(20, rel=0.05)
    assert shardsim.load(result.path).data == result.data


def test_fit_of_a_dataframe_keeps_the_hottest_keys_share():
    table = pandas.DataFrame({"at": numpy.arange(1000) / 100, "user": ["hot", "a", "hot", "b"] * 250})
    fitted = shardsim.fit(table, time="at", key="user", system="kv_store", nodes=3, rate="2k/s")
    single = {"duration": "700ms", "warmup": "100ms", "sweep": {"grid": {"/seed": [1]}}}
    result = shardsim.sweep(fitted, set=single)
    assert result.runs["workload.top_1_share.expected"][0] == pytest.approx(0.5)
    assert len(result.nodes) == 3
    assert "hot" in fitted.summary


def test_fit_does_not_overwrite_a_named_config():
    Path("keys.txt").write_text("a\nb\na\n")
    Path("mine.json").write_text("{}")
    with pytest.raises(shardsim.ConfigError, match="exists"):
        shardsim.fit("keys.txt", out="mine.json")
    assert Path("mine.json").read_text() == "{}"


def test_relative_paths_in_a_dict_start_at_the_working_directory(config):
    Path("trace.csv").write_text("time,key\n" + "".join(f"{i / 100},k{i}\n" for i in range(50)))
    config["warmup"] = "0s"
    config["workload"] = {"trace": {"file": Path("trace.csv"), "columns": {"time": "time", "key": "key"}}}
    result = shardsim.run(config)
    assert result.metrics["requests"]["offered"] == 50
    assert shardsim.run(result).metrics == result.metrics
    assert sorted(os.listdir()) == ["results", "trace.csv"]


def test_notebooks_display_reports_and_results_with_user_text_escaped(config):
    # check_wheel writes real reports; a checkout's binary would first build the page with npm.
    page = '<p title="µs">&lt;</p>'
    Path("page.html").write_text(page, encoding="utf-8")
    assert html.unescape(shardsim.Report("page.html")._repr_html_().split('"')[1]) == page
    assert "<td>&lt;b&gt;</td>" in shardsim.run(config, {"name": "<b>"})._repr_html_()


@pytest.mark.parametrize("text", [None, "", "[]", '{"name": "a config"}'])
def test_load_rejects_other_files(text):
    if text is not None:
        Path("other.json").write_text(text)
    with pytest.raises(shardsim.ConfigError, match="other.json"):
        shardsim.load("other.json")
