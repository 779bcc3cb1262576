#!/usr/bin/env python3
"""Goal: quick searches, shared samples and reused cells save time, and change no answer.

Method: comparisons with full runs in other processes, under seed 1, so there are no false positives. On four cores,
normal load takes 10% of a node, and a hot key of strength s adds 0.6 s."""
import json

from commands import HOT_KEY, SHORT, TINY, CommandTest, main

PROBLEM = TINY | {
    "challenge": {"min_requests": 0},
    "designs": {"plain": {}, "fast": {"service": "250us"}},
    "challenges": {"hot key": HOT_KEY, "peak": {"rate_factor": 2}, "slow start": {"adapt": "1s"}}}
FOUR_CORES = {"cores": 4, "rate": 2400}


class Shortcuts(CommandTest):
    def stored(self, cell):
        return json.loads((self.folder / "r" / cell["file"]).read_text())

    def assert_rerun_is_identical(self, cell):
        self.say("run", f"r/{cell['file']}", "--out=again.json")
        again = json.loads((self.folder / "again.json").read_text())
        self.assertEqual(again["metrics_hash"], self.stored(cell)["metrics_hash"], cell["file"])

    def test_files_do_not_depend_on_the_threads(self):
        for options in (["--quick"], ["--over=hot=50%,200%"]):
            files = []
            for jobs in ("--jobs=1", "--jobs=3"):
                cards = self.cards(PROBLEM, "--fresh", jobs, *options, **FOUR_CORES)
                cells = [cell for card in cards for design in card["designs"] for cell in design["cells"]]
                files.append((cards, [self.stored(cell)["metrics_hash"] for cell in cells if "file" in cell]))
            self.assertEqual(*files)

    def test_capacity_confirms_its_answer_with_full_runs(self):
        (design,) = json.loads(self.say("capacity", PROBLEM, "--json", "--design=plain", **FOUR_CORES))["strategies"]
        trials = design["trials"]
        self.assertTrue(any(trial["screened"] for trial in trials))
        confirmed = {trial["challenge"] for trial in trials if trial["holds"] and not trial["screened"]
                     and trial["rate_per_s"] == design["rate_per_s"]["value"]}
        self.assertEqual(confirmed, {"normal", *PROBLEM["challenges"]})

    def sized(self, problem, *options, **settings):
        text = self.say("capacity", problem, "--json", "--fewest-nodes", "--design=plain", *options, **settings)
        return json.loads(text)["strategies"][0]

    def test_quick_size_agrees_with_arithmetic_and_with_the_full_search(self):
        # 14 cores are busy under normal load, and 42 at the peak: 58% of six nodes, and 70% of 15 but 88% of 12.
        problem = PROBLEM | {"challenges": {"peak": {"rate_factor": 3}, "night": {"rate_factor": 0.5}}}
        quick, full = (self.sized(problem, *options, cores=4, rate=14000) for options in (["--quick"], []))
        for design in (quick, full):
            sized = design["sized"]
            self.assertEqual((sized["nodes"], sized["normal_nodes"], sized["challenge"]), (15, 6, "peak"))
            self.assertEqual(sized["estimate"], design is quick)
        full_runs = [{t["challenge"] for t in d["trials"] if t["nodes"] == 15 and not t["screened"]}
                     for d in (quick, full)]
        self.assertEqual(full_runs, [{"peak"}, {"normal", "peak", "night"}])
        text = self.words("capacity", problem, "--fewest-nodes", "--quick", "--design=plain", cores=4, rate=14000)
        self.assertIn('limited by CPU in "peak" (estimate)', text)
        self.assertNotIn("no headroom", text)

    def test_quick_sizing_gives_up_on_a_hot_key(self):
        design = self.sized(PROBLEM, "--quick", status=3, **FOUR_CORES)
        self.assertEqual((design["sized"]["nodes"], design["sized"]["challenge"]), (None, "hot key"))
        self.assertLessEqual(len(design["trials"]), 8)

    def quick_store(self, design, *challenges, status=0, options=("--quick",), **settings):
        text = self.say("capacity", "kv_store", "--json", "--fewest-nodes", "--design", design, *options,
                        *(f"--challenge={name}" for name in ("normal", *challenges)), status=status, rate="2k",
                        **settings)
        return json.loads(text)["strategies"][0]["sized"]

    def test_quick_sizing_counts_the_routers_of_an_earlier_peak(self):
        # 6,000 requests/s at 2 ms need over 15 cores with headroom.
        sized = self.quick_store("ring", "hot reads", "after leave", hot_reads="200%",
                                 **{"cluster.routers": {"cores": 1, "per_request": "2ms"}})
        self.assertEqual(sized["routers"], 18)

    def test_quick_sizing_repeats_a_join_that_passed_on_three_nodes(self):
        sized = self.quick_store("modulo", "join", "peak", status=3, **{"challenges.peak": {"rate_factor": 8}})
        self.assertEqual(sized["challenge"], "join")

    def test_idle_cluster_grows_until_a_rebuild_meets_its_bound(self):
        # 92 GB over the 1.2 GB that a node receives in five minutes. Many vnodes keep the fullest node near the mean.
        for options in (["--quick"], []):
            sized = self.quick_store("ring", "lost disk", options=options, vnodes=256,
                                     slo=["rebalance.rebuild.time_s < 5m"])
            self.assert_within(sized["nodes"], 77, 0.25)

    def test_sizing_gives_up_early_if_scatter_gathers_saturate_every_node(self):
        # 6,000 lists/s at 500 us need three cores of every node, at any size.
        for options in (["--quick"], []):
            text = self.say("capacity", "video", "--json", "--fewest-nodes", "--design=by video",
                            "--challenge=popular tag", *options, status=3)
            self.assertLessEqual(max(trial["nodes"] for trial in json.loads(text)["strategies"][0]["trials"]), 240)

    def test_quick_max_throughput_is_within_two_steps_of_the_full_one(self):
        full, quick = ([design["rate_per_s"]["value"] for design in
                        json.loads(self.say("capacity", PROBLEM, "--json", *options))["strategies"]]
                       for options in ([], ["--quick"]))
        for exact, estimate in zip(full, quick, strict=True):
            self.assertAlmostEqual(estimate / exact, 1, delta=0.11)

    def test_cell_that_a_swept_strength_does_not_change_is_simulated_once(self):
        cells = [card["designs"][0]["cells"] for card in self.cards(PROBLEM, "--over=hot=50%,200%")]
        is_reused = [self.stored(a)["run"]["wall_s"] == self.stored(b)["run"]["wall_s"] for a, b in zip(*cells)]
        self.assertEqual(is_reused, [True, False, True, True])
        self.assert_rerun_is_identical(cells[1][2])

    def test_flush_without_a_cache_reuses_normal_load_in_every_system(self):
        for system, design in (("kv_store", "composite key"), ("time_series", "device"), ("feed", "hybrid"),
                               ("video", "by tag"), ("analytics", "by client"), ("orders", "by customer")):
            card = self.card(system, "--design", design, "--challenge=normal", "--challenge=cache flush")
            normal, flush = card["designs"][0]["cells"]
            self.assertEqual(self.stored(normal)["run"]["wall_s"], self.stored(flush)["run"]["wall_s"], system)
            self.assert_rerun_is_identical(flush)

    def test_key_samples_are_shared_only_between_equal_catalogs(self):
        cards = self.cards("video", "--design=by tag", "--challenge=normal", "--challenge=join", "--jobs=1",
                           "--over=video.tag_salts=1,4", "--over=seed=1,2", videos="100k", **SHORT)
        for design in (design for card in cards for design in card["designs"]):
            self.assert_rerun_is_identical(design["cells"][1])


if __name__ == "__main__":
    main()
