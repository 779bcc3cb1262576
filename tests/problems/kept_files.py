#!/usr/bin/env python3
"""Goal: no command destroys a result or a user's file.

Method: run small commands one after the other, or at once, in one folder, and look at the files.
"""
import json
import pathlib
import shutil
import subprocess
from typing import Any

from commands import BINARY, HOT_KEY, TINY, CommandTest, main

CARD = {**TINY, "designs": {"modulo": {"strategy": "modulo"}, "ring": {"strategy": "ring"}},
        "challenge": {"at": "20ms", "adapt": "20ms", "window": "200ms", "min_requests": 0},
        "challenges": {"hot key": HOT_KEY}, "strengths": {"hot": "10%"}}
SINGLE = {"duration": "100ms", "cluster": {"nodes": 4}, "workload": {"arrivals": {"rate": 500}, "keys": {"count": 100}},
          "accept": ["/duration", "/cluster/topology"]}
SWEEP = {**SINGLE, "replications": 1, "sweep": {"grid": {"/store/placement/strategy": ["ring", "jump"]}}}
MINE = '{"mine": 1}'
RELEASED = pathlib.Path(__file__).resolve().parents[1] / "released/results/b473cf95"


class FilesTest(CommandTest):
    def names(self, folder: str) -> list[str]:
        return sorted(path.name for path in (self.folder / folder).iterdir())

    def text(self, file: str) -> str:
        return (self.folder / file).read_text()

    def put(self, file: str, text: str = MINE) -> None:
        (self.folder / file).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / file).write_text(text)

    def nodes(self, pattern: str) -> list[int]:
        """The cluster size of each result that matches."""
        results = [json.loads(path.read_text()) for path in sorted(self.folder.glob(pattern))]
        return [result["config"]["cluster"]["nodes"] for result in results]

    def sweep(self, *options: str, config: Any = SWEEP, **settings: Any) -> str:
        return str(self.words("sweep", config, *options, **settings))


class DefaultPaths(FilesTest):
    def test_single_result_of_other_settings_moves_to_a_sibling_once(self) -> None:
        for nodes, moves in ((4, False), (4, False), (5, True), (4, True), (5, True), (6, True)):
            self.say("run", SINGLE, "-q", nodes=nodes)
            self.assertEqual(bool(self.notes), moves)
        self.assertEqual(self.names("results"), ["c.1.json", "c.2.json", "c.json"])
        self.assertEqual(self.nodes("results/*"), [4, 5, 6])

    def test_plain_run_keeps_a_measured_max_throughput(self) -> None:
        self.say("run", SINGLE, "-q", "--rank-by=max_throughput")
        measured = self.text("results/c.json")
        self.assertGreater(json.loads(measured)["max_throughput_per_s"][0], 0)
        self.say("run", SINGLE, "-q")
        self.assertEqual(self.text("results/c.1.json"), measured)

    def test_simultaneous_runs_keep_every_result(self) -> None:
        self.put("c.json", json.dumps(SINGLE))
        runs = [subprocess.Popen([BINARY, "run", "c.json", f"--set=nodes={nodes}"], cwd=self.folder,
                                 stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) for nodes in range(3, 9)]
        self.assertEqual([run.wait() for run in runs], [0] * 6)
        self.assertEqual(sorted(self.nodes("results/*")), list(range(3, 9)))

    def test_sweep_moves_without_the_users_files_and_is_reused(self) -> None:
        self.sweep()
        summary = self.text("results/c/summary.json")
        self.put("results/c/notes.txt")
        shutil.copy(self.folder / "results/c/000_ring.json", self.folder / "results/c/2027_baseline.json")
        self.sweep("-q", nodes=5)
        self.assertIn("results/c.1/", self.notes)
        self.assertEqual(self.text("results/c.1/summary.json"), summary)
        self.assertEqual(self.names("results/c.1"),
                         ["000_ring.json", "001_jump.json", "index.csv", "points.csv", "summary.json"])
        self.assertEqual((self.nodes("results/c/[02]*"), self.text("results/c/notes.txt")), ([5, 5, 4], MINE))
        self.assertIn("2 of 2 runs were cached", self.sweep())
        self.assertIn("2 of 2 runs were cached", self.sweep(nodes=5))
        self.assertEqual(self.names("results"), ["c", "c.1", "c.2"])

    def test_same_settings_leave_no_sibling(self) -> None:
        for options in ([], [], ["--fresh"], ["--shard=1/2", "--fresh"], ["--merge"]):
            self.sweep(*options)
            self.assertEqual((self.names("results"), self.notes), (["c"], ""))
            self.assertIn("summary.json", self.names("results/c"))

    def test_changed_input_file_counts_as_other_settings(self) -> None:
        for rate in (500, 600):
            self.put("rates.csv", f"time,rate\n0,{rate}\n1,{rate}\n")
            self.sweep(**{"workload.arrivals.rate": "rates.csv"})
        self.assertEqual(self.names("results"), ["c", "c.1"])

    def test_selections_of_other_settings_keep_all_cells(self) -> None:
        self.sweep(config=CARD)
        for nodes in (7, 8):
            self.sweep("--design=ring", config=CARD, nodes=nodes)
        self.assertEqual(sorted(self.nodes("results/*/0*")), [6] * 4 + [7] * 2 + [8] * 2)

    def test_unfinished_sweep_resumes_after_another_has_run(self) -> None:
        self.sweep("--shard=1/2")
        self.sweep(nodes=5)
        self.assertIn("1 of 2 runs were cached", self.sweep())

    def test_result_is_not_replaced_by_a_run_that_reads_it(self) -> None:
        self.say("run", SINGLE, "-q")
        self.say("run", "results/c.json", "--overwrite", nodes=5, status=2)
        self.assertEqual(self.nodes("results/*"), [4])


class NamedPaths(FilesTest):
    def test_result_is_replaced_with_a_note(self) -> None:
        for command, config in (("run", SINGLE), ("sweep", SWEEP), ("why", SINGLE)):
            for nodes, is_replaced in ((4, False), (4, False), (5, True)):
                self.say(command, config, "-q", f"--out=o/{command}", nodes=nodes)
                self.assertEqual("replaced" in self.notes, is_replaced, command)
        self.assertEqual(self.names("o"), ["run", "sweep", "why"])

    def test_sweep_is_replaced_only_once_the_next_has_finished(self) -> None:
        self.sweep("--out=o/r")
        for part in ("1/2", "2/2"):
            self.sweep("--out=o/r", f"--shard={part}", nodes=5)
        self.assertIn("2 of 2 results are the same", self.words("run", "o/r.1", "--out=again"))
        self.put("o/r.1/notes.txt")
        self.sweep("--out=o/r", "--merge", nodes=5)
        self.assertEqual((self.nodes("o/r/0*"), self.names("o/r.1")), ([5, 5], ["notes.txt"]))

    def test_selection_keeps_the_wider_result_and_reuses_it(self) -> None:
        self.sweep("--out=o/r", config=CARD)
        summary = self.text("o/r/summary.json")
        self.put("o/r/index.csv", "\ufeff" + self.text("o/r/index.csv").replace(",", ";"))  # as a spreadsheet saves it
        for design in ("ring", "modulo"):
            self.assertIn("2 of 2 runs were cached", self.sweep("--out=o/r", f"--design={design}", config=CARD))
        self.assertEqual((self.names("o"), self.text("o/r.1/summary.json")), (["r", "r.1"], summary))
        self.assertIn("4 of 4 runs were cached", self.sweep("--out=o/r", config=CARD))
        self.assertEqual(self.text("o/r/summary.json"), summary)

    def test_selection_in_the_config_keeps_the_wider_result(self) -> None:
        self.sweep("--out=r", config=CARD)
        summary = self.text("r/summary.json")
        self.sweep("--out=r", config={**CARD, "select": {"designs": ["ring"]}})
        self.assertEqual(self.text("r.1/summary.json"), summary)

    def test_selection_keeps_the_wider_result_of_a_search(self) -> None:
        designs = {**SINGLE, "designs": CARD["designs"]}
        for command, *options in (("capacity", "--seeds=2"), ("why",)):
            self.say(command, designs, *options, f"--out={command}.json")
            whole = self.text(f"{command}.json")
            self.say(command, designs, *options, f"--out={command}.json", "--design=ring")
            self.assertEqual(self.text(f"{command}.1.json"), whole)

    def test_rerun_does_not_replace_the_sweep_that_it_checks(self) -> None:
        self.sweep("--out=r")
        result = self.text("r/000_ring.json")
        self.say("run", "r", "--out=r/", "--fresh", status=2)
        self.assertEqual((self.names("."), self.text("r/000_ring.json")), (["c.json", "r"], result))

    def test_rerun_simulates_though_it_could_reuse_what_it_checks(self) -> None:
        for nodes in (4, 5):
            self.sweep(nodes=nodes)
        for options in (["--out=results/c"], [], []):
            printed = self.words("run", "results/c.1", *options)
            self.assertIn("2 of 2 results are the same", printed)
            self.assertNotIn("cached", printed)

    def test_unfinished_rerun_resumes(self) -> None:
        self.sweep("--out=r")
        self.say("sweep", "r", "--shard=1/2")
        self.assertIn("1 of 2 runs were cached", self.words("run", "r"))

    def test_outputs_that_collide_are_refused_before_any_is_written(self) -> None:
        self.sweep("--out=r")
        before = set(self.folder.rglob("*.*"))
        for command, config, *options in (
                ("run", SINGLE, "--out=x.y", "--trace-out=./x.y"), ("run", SINGLE, "--trace-out=results/c.json"),
                ("run", SINGLE, "--out=x.y", "--csv=x.y"), ("run", SINGLE, "--out=t/nodes.csv", "--csv=t"),
                ("run", SINGLE, "--seeds=2", "--out=x.y", "--trace-out=x.y"),
                ("run", SINGLE, "--seeds=2", "--csv=x.y", "--trace-out=x.y"),
                ("why", SINGLE, "--out=x.y", "--trace-out=x.y"), ("advise", SINGLE, "--out=x.y", "--write=x.y"),
                ("report", "r", "--out=x.y", "--data=x.y"), ("report", "r", "--figures=x.y", "--data=x.y")):
            self.assertIn("another output", self.say(command, config, *options, "--overwrite", status=2), options)
            self.assertEqual(set(self.folder.rglob("*.*")), before, options)

    def test_outputs_may_share_a_folder_or_a_device(self) -> None:
        self.sweep("--out=r", "--csv=r")
        self.say("run", SINGLE, "--out=r/one.json", "--csv=r", "--trace-out=r/trace.json")
        self.assertLessEqual({"summary.json", "000_ring", "one.json", "nodes.csv", "trace.json"}, set(self.names("r")))
        self.say("run", SINGLE, "--out=/dev/null", "--trace-out=/dev/null")

    def test_data_of_a_report_does_not_replace_a_search(self) -> None:
        self.say("why", SINGLE, "--out=why.json")
        search = self.text("why.json")
        for _ in range(2):
            self.say("report", "why.json", "--data=data.json")
        self.say("report", "data.json", "--data=why.json", status=2)
        self.assertEqual(self.text("why.json"), search)

    def test_single_cell_keeps_quick_scorecard(self) -> None:
        self.sweep("--out=r", "--quick", config=CARD)
        summary = self.text("r/summary.json")
        self.sweep("--out=r", "--design=ring", "--challenge=normal", config=CARD)
        self.assertEqual(self.text("r.1/summary.json"), summary)

    def test_siblings_of_the_working_folder_are_inside_it_and_find_their_input(self) -> None:
        self.put("rates.csv", "time,rate\n0,500\n1,500\n")
        for options in ([], ["--design=ring"]):
            self.sweep("--out=.", *options, config=CARD, **{"workload.arrivals.rate": "rates.csv"})
        self.assertIn("4 of 4 results are the same", self.words("run", "earlier.1"))

    def test_sweep_in_a_subfolder_stays_and_is_reported(self) -> None:
        self.sweep("--out=r/whole_sweep")
        for nodes in (5, 6):
            self.sweep("--out=r", nodes=nodes)
        self.say("report", "r", "--data=data.json")
        self.assertEqual((len(json.loads(self.text("data.json"))["sections"]), self.nodes("r/*/0*")), (2, [4, 4]))

    def test_sweep_of_partition_follows_the_rule(self) -> None:
        for keys, is_replaced in ((100, False), (100, False), (200, True)):
            self.say("partition", "--over=nodes=3,4", f"--keys={keys}", "--out=o/p", "--csv=tables")
            self.assertEqual(("replaced" in self.notes, self.names("o")), (is_replaced, ["p"]))

    def test_advice_opens_in_a_report_and_its_earlier_config_stays(self) -> None:
        for nodes in (4, 5):
            self.say("advise", SINGLE, "--budget=2k", "--write=o/best.json", "--out=advice.json", nodes=nodes)
        self.assertEqual(self.names("o"), ["best.1.json", "best.json"])
        self.say("report", "advice.json", "--data=data.json")
        (section,) = json.loads(self.text("data.json"))["sections"]
        self.assertGreater(section["points"][0]["metrics"]["/metrics/requests/latency_us/p99"]["value"], 0)


class ReleasedFiles(FilesTest):
    def setUp(self) -> None:
        super().setUp()
        shutil.copytree(RELEASED, self.folder, dirs_exist_ok=True)

    def test_data_of_a_report_replaces_a_search_only_with_overwrite(self) -> None:
        self.put("migrated.json", self.say("migrate", "sizing.json"))
        for file in ("sizing.json", "max_throughput.json", "migrated.json"):
            search = self.text(file)
            self.say("report", "plain.json", f"--data={file}", status=2)
            self.assertEqual(self.text(file), search)
            for options in (["--overwrite"], []):
                self.say("report", "plain.json", f"--data={file}", *options)
            self.assertNotEqual(self.text(file), search)

    def test_selection_by_a_removed_value_reruns(self) -> None:
        summary = json.loads(self.text("spellings_sweep/summary.json"))
        config = summary["config"]
        for change in ({"set": [*summary["set"], '/select/designs=["later"]']},
                       {"config": {**config, "select": {"designs": ["later"]}}}):
            self.put("spellings_sweep/summary.json", json.dumps({**summary, **change}, indent=1))
            self.say("run", "spellings_sweep/")
            self.assertEqual([path.name for path in self.folder.glob("*_again/0*")],
                             ["000_target_utilization-0.5_async.json"])

    def test_users_name_of_a_design_is_not_migrated(self) -> None:
        summary = json.loads(self.text("spellings_sweep/summary.json"))
        summary["config"].update(designs={"later": {}}, select={"designs": ["later"]})
        self.put("summary.json", json.dumps(summary))
        self.assertEqual(json.loads(self.say("migrate", "summary.json"))["config"]["select"], {"designs": ["later"]})

    def test_same_settings_under_their_current_names_replace_nothing_else(self) -> None:
        config = self.text("configs/spellings_sweep.json").replace("utilisation", "utilization")
        self.put("now.json", config.replace("keys_moved_fraction", "keys_moved_over_all"))
        self.say("run", "now.json", "--over=video.by_tag=async,local", "--set=by_creator=async", "--seeds=1", "-q",
                 "--out=spellings_sweep")
        self.assertEqual(list(self.folder.glob("spellings_sweep.*")), [])


class UsersFiles(FilesTest):
    def test_each_output_refuses_a_users_file(self) -> None:
        self.sweep("--out=r")
        self.put("mine")
        for command, config, *options in (
                ("run", SINGLE, "--out=mine"), ("run", SINGLE, "--trace-out=mine"), ("why", SINGLE, "--out=mine"),
                ("why", SINGLE, "--trace-out=mine"), ("capacity", SINGLE, "--out=mine"),
                ("breakeven", SWEEP, "--over=nodes=4..8", "--out=mine"), ("advise", SINGLE, "--out=mine"),
                ("advise", SINGLE, "--write=mine"), ("partition", "--keys=100", "--out=mine"),
                ("report", "r", "--out=mine"), ("report", "r", "--data=mine"), ("report", "--laboratory", "--out=mine"),
                ("report", "r", "--format=latex", "--out=mine"), ("report", "r", "--format=markdown", "--out=mine")):
            self.assertIn("--overwrite", self.say(command, config, *options, status=2))
            self.assertEqual(self.text("mine"), MINE)
        self.assertEqual(list(self.folder.glob("results/*")), [])

    def test_file_in_the_way_of_a_sweep_needs_overwrite(self) -> None:
        for name in ("summary.json", "index.csv", "points.csv", "000_ring.json", "001_jump_r2.json"):
            self.put(f"{name}/{name}")
            self.say("sweep", SWEEP, f"--out={name}", "--seeds=3", status=2)
            self.assertEqual((self.names(name), self.text(f"{name}/{name}")), ([name], MINE))
            self.sweep(f"--out={name}", "--seeds=3", "--overwrite")
            self.assertNotEqual(self.text(f"{name}/{name}"), MINE)

    def test_exports_replace_only_their_own_kind(self) -> None:
        for nodes in (4, 5):
            self.say("run", SINGLE, "--out=one.json", "--csv=tables", "--trace-out=trace.json", nodes=nodes)
            self.say("report", "one.json", "--data=data.json")
            self.sweep("--out=r", "--csv=tables", nodes=nodes)
            self.say("report", "r", "--format=latex")
        self.assertEqual(len(self.text("tables/nodes.csv").splitlines()), 6)
        self.say("report", "r", "--data=one.json", status=2)
        for config, table in ((SINGLE, "tables/nodes.csv"), (SWEEP, "tables/001_jump/nodes.csv")):
            self.put(table, "node,address\n")
            self.say("run", config, "--csv=tables", status=2)
            self.assertEqual(self.text(table), "node,address\n")

    def test_result_of_a_later_format_stays(self) -> None:
        self.say("run", SINGLE, "--out=one.json")
        self.sweep("--out=r")
        for config, out, file in ((SINGLE, "one.json", "one.json"), (SWEEP, "r", "r/summary.json")):
            later = json.dumps({**json.loads(self.text(file)), "format": 99})
            self.put(file, later)
            self.say("run", config, f"--out={out}", nodes=5, status=2)
            self.assertEqual(self.text(file), later)

    def test_empty_file_and_standard_output_need_no_overwrite(self) -> None:
        self.put("empty.json", "")
        self.say("run", SINGLE, "--out=empty.json")
        self.assertEqual(self.nodes("empty.json"), [4])
        self.put("log", "before\n")
        (self.folder / "stdout").symlink_to("/dev/stdout")
        with (self.folder / "log").open("a") as log:
            subprocess.run([BINARY, "run", "c.json", "-q", "--out=stdout"], cwd=self.folder, stdout=log, check=True)
        self.assertTrue(self.text("log").startswith("before\n{"))
        self.assertTrue((self.folder / "stdout").is_symlink())

    def test_link_to_a_users_file_needs_overwrite_and_the_file_stays(self) -> None:
        self.put("mine")
        (self.folder / "link").symlink_to("mine")
        self.say("run", SINGLE, "--out=link", status=2)
        self.say("run", SINGLE, "--out=link", "--overwrite")
        self.assertEqual((self.nodes("link"), self.text("mine")), ([4], MINE))

    def test_empty_path_is_refused(self) -> None:
        for options in (["--out=", "-q"], ["--out", ""], ["--csv=", "-q"]):
            self.say("run", SINGLE, *options, status=2)
        self.assertEqual(self.names("."), ["c.json"])


main()
