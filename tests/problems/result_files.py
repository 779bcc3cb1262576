#!/usr/bin/env python3
"""Goal: no command loses a result or a user's file without a word, and columns do not follow a verdict.

Method: run small scorecards one after the other in one folder, and look at the files.
"""
import json
import shutil

from commands import HOT_KEY, SHORT, TINY, CommandTest, main

SMALL = {**TINY, "designs": {"modulo": {"strategy": "modulo"}, "ring": {"strategy": "ring"}},
         "challenges": {"hot key": HOT_KEY, "join": {"events": [{"add_nodes": 1}]}}, "strengths": {"hot": "10%"}}
ONE_CELL = ["--design=ring", "--challenge=join"]


class FolderTest(CommandTest):
    def sweep(self, *options, config=SMALL, **settings):
        self.say("run", config, "-q", "--out=r", *options, **settings)
        return self.notes

    def results(self, pattern="r/**/0*.json"):
        return {json.loads(path.read_text())["config_hash"] for path in self.folder.glob(pattern)}

    def headers(self, *options, **settings):
        self.sweep(*options, **settings)
        return [(self.folder / "r" / name).read_text().partition("\n")[0] for name in ("index.csv", "points.csv")]


class ResultFolder(FolderTest):
    def test_single_cell_keeps_quick_scorecard(self):
        self.sweep("--quick")
        summary, results = (self.folder / "r/summary.json").read_text(), self.results()
        self.assertIn("Wider selection", self.sweep(*ONE_CELL))
        self.assertEqual((self.folder / "r/wider_selection/summary.json").read_text(), summary)
        self.assertEqual(self.results("r/wider_selection/0*.json"), results)

    def test_selections_of_other_settings_keep_all_results(self):
        seen = set()
        for rate in (600, 500, 400):
            for options in (["--over=hot=5%,10%", "--challenge=hot key", f"--set=rate={rate}"], ONE_CELL):
                self.assertNotIn("Replaced", self.sweep(*options))
                seen |= self.results()
        self.assertEqual((len(seen), self.results()), (13, seen))
        self.assertIn("Replaced", self.sweep())
        self.assertEqual([path for path in (self.folder / "r").iterdir() if path.is_dir()], [])

    def test_whole_sweep_is_kept_after_spreadsheet_has_saved_its_index(self):
        self.sweep()
        results, index = self.results(), self.folder / "r/index.csv"
        index.write_text("\ufeff" + index.read_text().replace(",", ";"))
        self.sweep("--design=modulo", rate=500)
        self.assertEqual(self.results("r/whole_sweep/0*.json"), results)

    def test_users_copy_of_a_result_stays(self):
        self.sweep()
        self.sweep(*ONE_CELL)
        shutil.copy(self.folder / "r/000_ring_join.json", self.folder / "r/whole_sweep/2027_baseline.json")
        self.sweep()
        self.assertEqual([path.name for path in (self.folder / "r/whole_sweep").iterdir()], ["2027_baseline.json"])

    def test_users_file_in_the_way_stops_the_sweep(self):
        (self.folder / "r").mkdir()
        for name in ("summary.json", "index.csv", "points.csv", "000_modulo_normal.json"):
            (self.folder / "r" / name).write_text('{"mine": 1}')
            self.assertIn(name + ": was not written by shardsim", self.sweep(status=2))
            self.assertEqual([path.read_text() for path in (self.folder / "r").iterdir()], ['{"mine": 1}'])
            (self.folder / "r" / name).unlink()

    def test_quiet_runs_say_that_they_replace_results(self):
        self.say("sweep", SMALL, "--out=r", "--shard=1/2")
        self.assertIn("Replaced", self.sweep(rate=500))
        self.assertEqual(self.sweep(rate=500), "")
        for rate, is_replaced in ((600, False), (600, False), (500, True)):
            self.say("run", TINY, "-q", designs=None, challenges=None, duration="1s", rate=rate)
            self.assertEqual("replacing" in self.notes, is_replaced)


class Reruns(FolderTest):
    def test_renumbered_cells_are_compared_and_left_out_ones_are_named(self):
        self.sweep()
        summary = json.loads((self.folder / "r/summary.json").read_text())
        del summary["config"]["designs"]["modulo"]
        (self.folder / "r/summary.json").write_text(json.dumps(summary))
        self.assertRegex(self.words("run", "r", "-q"), "3 of 3 results are the same.*Not compared.*002_modulo_join")
        for path in self.folder.glob("r/*_ring_*"):
            path.unlink()
        self.assertIn("No result could be compared", self.words("run", "r", "-q", status=1))

    def test_failed_expectation_names_line_that_removes_inherited_design(self):
        (self.folder / "base.json").write_text(json.dumps(SMALL))
        gate = {"extends": "base.json", "expect": [{"metric": "challenge.holds", "equals": 1}]}
        self.assertIn('"designs": { "modulo": null }', self.words("run", gate, "-q", status=3))
        self.say("run", {**gate, "designs": {"modulo": None}}, "-q")


class Columns(FolderTest):
    def test_overloaded_first_design_moves_no_column(self):
        options = ["--challenge=normal", "--challenge=zone outage", "--design=on read", "--design=on write"]
        overloaded, ample = (self.headers(*options, config="feed", product="cassandra", users="20k", cores=cores)
                             for cores in (1, 32))
        self.assertEqual(overloaded, ample)

    def test_setting_of_left_out_design_comes_last(self):
        for header in self.headers("--challenge=normal", config="feed", product="redis_cluster", users="3k", **SHORT):
            self.assertTrue(header.endswith(",feed.partition_by"), header)


main()
