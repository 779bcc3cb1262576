#!/usr/bin/env python3
"""Goal: a scorecard states what decides it, and where its answer changes.

Method: a tiny problem under seed 1, so there are no false positives. A hot key of strength s loads its node to
0.1 + 0.6 s, which leaves 20% headroom up to s = 117%. Two cores halve that load."""
from commands import HOT_KEY, SHORT, TINY, CommandTest, main

PROBLEM = TINY | {"designs": {"plain": {}, "fast": {"service": "250us"}, "faster": {"service": "100us"}},
                  "challenges": {"hot key": HOT_KEY, "peak": {"rate_factor": 2}}}


class Strengths(CommandTest):
    def test_printed_alternatives_make_the_simpler_design_hold(self):
        card = self.card(PROBLEM)
        point = card["breaking_point"]
        self.assertEqual((card["recommended"], point["design"], point["cores"]), ("fast", "plain", 2))
        self.assertEqual(point["strengths"][0]["set"], "hot=100%")
        self.assertRegex(" ".join(card["verdict"]), r'hot=200% \(1.20k ops/s\), "peak" \(rate_factor 2\)')
        self.assertEqual(self.card(PROBLEM, cores=2)["recommended"], "plain")
        self.assertEqual(self.card(PROBLEM, hot="100%")["recommended"], "plain")
        self.assertEqual(self.card(PROBLEM, hot="100%", headroom="40%")["recommended"], "fast")

    def test_further_cores_keep_the_speed_that_node_rate_implies(self):
        config = PROBLEM | {"cluster": {"nodes": 6, "node": {"cores": 1}}, "designs": {"plain": {}}}
        self.assertEqual(self.card(config, node_rate="1k")["breaking_point"]["cores"], 2)

    def test_recommended_design_has_a_breaking_point_if_nothing_simpler_fails(self):
        self.assertEqual(self.card(PROBLEM, hot="50%")["breaking_point"]["strengths"][0]["set"], "hot=100%")

    def test_name_rate_and_path_sweep_the_same_strength(self):
        for axis in ("hot=50%,200%", "hot=300/s,1.2k/s", "/challenges/hot key/workload/extra/0/share=0.5,2"):
            self.assertEqual([card["recommended"] for card in self.cards(PROBLEM, "--over", axis)], ["plain", "fast"])
        self.assertIn('Recommended: "plain" at hot 50%; "fast" at hot 200%',
                      self.words("run", PROBLEM, "--over=hot=50%,200%"))

    def test_sweep_of_one_cell_shows_its_measurements(self):
        self.assertIn("imbalance", self.say("run", PROBLEM, "--design=plain", "--challenge=normal", "--over=zipf=0,1"))

    def test_capacity_states_the_strength_at_its_own_rate(self):
        self.assertRegex(self.words("capacity", PROBLEM, "--design=plain"), r"hot=200% \((9\d\d|1\.0\dk) ops/s\)")

    def test_invalid_strengths_are_refused(self):
        self.assertIn("is no strength", self.words("check", PROBLEM, hot="much", status=2))
        self.assertIn('did you mean', self.words("check", PROBLEM | {"strengths": {"hott": 1}}, status=2))

    def test_lesser_customers_scale_with_the_largest(self):
        config = self.result("orders", "by customer", "huge customers", huge_customers="25%", **SHORT)["config"]
        for crowd, share in zip(config["workload"]["keys"]["flash"], (0.25, 0.05 / 0.75, 0.02 / 0.7), strict=True):
            self.assertAlmostEqual(crowd["share"], share)

    def test_hot_writes_are_at_most_twice_the_normal_writes_unless_stated(self):
        for settings, share in (({}, 0.1), ({"mix": {"get": 99, "put": 1}}, 0.02), ({"mix": {"get": 1}}, 0),
                                ({"mix": {"get": 1}, "hot_writes": "5%"}, 0.05)):
            card = self.card("kv_store", "--design=ring", "--challenge=hot writes", **SHORT, **settings)
            self.assertAlmostEqual(card["strengths"]["hot writes"]["value"], share)

    def test_added_built_in_design_keeps_the_numbers_of_others_and_has_its_columns(self):
        config = {"extends": "orders", "designs": {"mine": {"orders": {"lines": 1}}}}
        cards = self.cards(config, "--challenge=normal", "--over=nodes=6,9", customers=1000, rate=200, **SHORT)
        designs = cards[1]["designs"]
        self.assertEqual([design["cells"][0]["file"][:8] for design in designs[-2:]], ["011_mine", "013_orde"])
        self.assertEqual([design["complexity"] for design in designs], [0, 1, 3, 4, 6, 5, 2])
        for table in ("index.csv", "points.csv"):
            self.assertIn("orders.by_customer", (self.folder / "r" / table).read_text().splitlines()[0].split(","))

    def test_design_that_only_adds_a_mechanism_is_never_simpler(self):
        designs = {"both": {"mitigations": ["coalescing", "salting"]}, "one": {"mitigations": ["coalescing"]}}
        self.assertEqual(self.card(TINY | {"designs": designs})["recommended"], "one")

    def test_verbose_output_names_the_constants_that_change_a_recommendation(self):
        for system, design, challenge, constants in (
                ("analytics", "by page", "batch jobs", ["partitions=120", "pane=500ms", "batch_events=300000",
                                                        "scan_row=1us", "ops.event.p99 < 50ms", "20% headroom"]),
                ("video", "global indexes", "popular tag", ["trending_tag 0.95"]),
                ("feed", "hybrid", "normal", ["feed.page=20", "challenge.window=500ms"]),
                ("kv_store", "ring", "normal", ["get=190us", "put=250us", "p99 < 100ms"])):
            text = self.words("run", system, "--design", design, "--challenge", challenge, "--verbose")
            for constant in constants:
                self.assertIn(constant, text)

    def test_only_the_terminal_folds_challenges_that_separate_no_designs(self):
        small = {"nodes": 9, "rate": 500, "customers": 5000, "challenge.min_requests": 0}
        text = self.say("run", "orders", **small)
        self.assertRegex(text, r" \d others\n")
        self.assertRegex(text, r"\n  others: .*cache flush")
        self.assertNotIn("others:", self.say("run", "orders", "--verbose", **small))
        self.assertIn("| cache flush ", self.say("run", "orders", "--format=markdown", **small))

    def test_quick_fills_the_whole_table_on_any_number_of_threads(self):
        for jobs in ("--jobs=1", "--jobs=3"):
            card = self.card(PROBLEM, "--quick", "--fresh", jobs)
            self.assertEqual(card["recommended"], "fast")
            self.assertEqual(["".join(cell["state"][0] for cell in d["cells"]) for d in card["designs"]],
                             ["hfh", "hhh", "hhh"])
        card = self.card(PROBLEM, "--quick", headroom="95%")
        self.assertNotIn("skipped", [cell["state"] for design in card["designs"] for cell in design["cells"]])


if __name__ == "__main__":
    main()
