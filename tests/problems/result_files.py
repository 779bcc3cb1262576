#!/usr/bin/env python3
"""Goal: a rerun compares every stored result, and columns do not follow a verdict.

Method: run small scorecards one after the other in one folder, and look at the files.
"""
import json

from commands import HOT_KEY, TINY, CommandTest, main

SMALL = {**TINY, "designs": {"modulo": {"strategy": "modulo"}, "ring": {"strategy": "ring"}},
         "challenges": {"hot key": HOT_KEY, "join": {"events": [{"add_nodes": 1}]}}, "strengths": {"hot": "10%"}}
ONE_CELL = ["--design=ring", "--challenge=join"]


class FolderTest(CommandTest):
    def sweep(self, *options, config=SMALL, **settings):
        self.say("run", config, "-q", "--out=r", *options, **settings)
        return self.notes

    def headers(self, *options, **settings):
        self.sweep(*options, **settings)
        return [(self.folder / "r" / name).read_text().partition("\n")[0] for name in ("index.csv", "points.csv")]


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
        overloaded, ample = (self.headers(*options, config="feed", product="cassandra", users="20k", cores=cores,
                                          nodes=30, rate="2k")
                             for cores in (1, 32))
        self.assertEqual(overloaded, ample)


main()
