#!/usr/bin/env python3
"""Goal: a screen is short, and has what its command was asked for.

Method: the text of small runs, and arithmetic. All runs have seed 1, so there are no false positives."""
import re

from commands import HOT_KEY, SHORT, TINY, CommandTest, main

SYSTEMS = ("kv_store", "time_series", "feed", "video", "analytics", "orders")
PROBLEM = TINY | {"designs": {"plain": {}, "fast": {"service": "250us"}}, "challenges": {"hot key": HOT_KEY}}


def assumed_lines(screen):
    return re.search(r"^Assumed: .*?(?=\n\n|\n[A-Z][A-Za-z ]+:)", screen, re.M | re.S).group().splitlines()


class Screens(CommandTest):
    def test_scorecard_of_each_system_fits_a_screen(self):
        for system in SYSTEMS:
            screen = self.say("run", system, "--quick")  # a little longer than the full one
            self.assertLessEqual(len(screen.splitlines()), 43, screen)
            self.assertLessEqual(max(map(len, screen.splitlines())), 80, screen)
            self.assertLessEqual(len(assumed_lines(screen)), 3, screen)

    def test_designs_are_rows_and_the_legend_has_only_used_marks(self):
        screen = self.say("run", PROBLEM)
        self.assertRegex(screen, r"\n  [x✗] plain +1\d% +[x✗] 1[23]\d%\n  [+✓] fast +\d% +3\d%\n")
        self.assertRegex(screen, r"\n  [+✓] holds with 20% headroom; [x✗] fails\n")
        self.assertNotIn("no lag", screen)

    def test_largest_assumed_cost_is_named_and_a_stated_one_is_not(self):
        # A write of 100 KiB takes 5 ms for its size, and 250 us otherwise.
        options = ("kv_store", "--design=ring", "--challenge=normal")
        settings = {"mix": {"put": 1}, "rate": 500, "value_size": "100KiB"} | SHORT
        self.assertRegex(self.words("run", *options, **settings), r"service.write_kib=50us \(9\d% of the CPU\)")
        stated = self.say("run", *options, **settings, **{"service.write_kib": "40us"})
        self.assertNotIn("write_kib=", " ".join(assumed_lines(stated)))

    def test_verbose_and_the_report_have_every_assumption(self):
        options = ("kv_store", "--design=ring", "--challenge=normal", "--out=r")
        self.assertNotIn("retries=2", self.words("run", *options, **SHORT))
        self.assertIn("retries=2", self.words("run", *options, "--verbose", **SHORT))
        self.say("report", "r", "--format=markdown")
        self.assertRegex((self.folder / "report.md").read_text(), r"\| failures \|.*retries=2")

    def test_single_challenge_also_names_the_design_that_needs_the_least(self):
        words = self.words("run", PROBLEM, "--challenge=normal")
        self.assertIn('Recommended: "plain"', words)
        self.assertRegex(words, r'Least load "fast", with CPU at \d% against 1\d%')

    def test_selection_compares_imbalance_moves_and_the_work_of_each_operation(self):
        config = PROBLEM | {"designs": {"plain": {}}, "challenges": {"join": {"events": [{"add_nodes": 2}]}}}
        words = self.words("run", config, "--challenge=join", "--over=strategy=modulo,jump")
        self.assertRegex(words, r"modulo moves 7\d% .* 7\d\.\d% in \d.* jump \d+% .* 2\d\.\d% in \d")
        self.assertRegex(words, r"get: .*jump 1.00 1.00 0 1.0\dms")

    def test_comparison_under_one_seed_says_so(self):
        self.assertIn("1 seed: small differences", self.words("run", PROBLEM, "--challenge=normal"))
        self.assertNotIn("1 seed", self.words("run", PROBLEM, "--challenge=normal", "--seeds=2"))

    def test_order_ids_are_named_where_they_cause_a_scatter_gather(self):
        for option in ("--over=partition_by=customer,order", "--over=partition_by=order,customer",
                       "--design=by customer"):
            words = self.words("run", "orders", "--challenge=normal", option, customers=1000, **SHORT)
            self.assertEqual("(order_ids=random)" in words, option.startswith("--over"), option)

    def test_stated_followees_are_not_listed_as_assumed(self):
        options = ("run", "feed", "--design=on read", "--challenge=normal", "--verbose")
        self.assertIn("followees per user", self.words(*options, users=10_000, celebrity=2_000, **SHORT))
        self.assertNotIn("followees per user", self.words(*options, users=10_000, follows=30, **SHORT))

    def test_crowded_table_names_resources_in_footnotes(self):
        challenges = {f"challenge {i}": {"rate_factor": 1 + i / 10} for i in range(4)}
        config = PROBLEM | {"designs": {"plain": {}}, "challenges": challenges}
        screen = self.say("run", config, nodes=1, rate=100, disk="40MB")
        self.assertRegex(screen, r"plain( +52%(¹|\^1)){5}\n  (¹|\^1) disk space\n")

    def test_assumed_load_is_named_in_a_selection_without_normal_load(self):
        options = ("run", "kv_store", "--design=ring", "--challenge=join")
        self.assertIn("Assumed load", self.words(*options, nodes=6, **{"cluster.node.service.get": "2ms"}))

    def test_suggested_command_and_sizes_are_in_the_users_terms(self):
        words = self.words("run", PROBLEM, "--over=strategy=modulo,ring", nodes=1, disk="4TB", rate="5k")
        self.assertIn("--set nodes=1 --set disk=4TB --set rate=5k --over strategy=modulo,ring --fewest-nodes", words)
        self.assertIn("20.5 MB", words)  # 20,000 values of 1 KiB
        self.assertIn("19.5 MiB", self.words("run", PROBLEM, nodes=1, disk="4TiB"))

    def test_event_names_the_operation_that_suffers_most(self):
        # A read takes the two fastest replicas of three, while a write waits for the slow one.
        config = {"duration": "6s", "cluster": {"nodes": 3}, "events": [{"at": "3s", "slow": [0], "factor": 20}],
                  "workload": {"mix": {"get": 0.5, "put": 0.5}, "arrivals": {"rate": 400}}}
        words = self.words("run", config, **{"consistency.reads": "QUORUM", "consistency.writes": "ALL"})
        self.assertRegex(words, r"20x slowdown of node 0 .*? \d\d\.\dms put ")

    def test_run_says_that_no_acknowledged_write_was_lost_only_if_that_is_so(self):
        config = {"duration": "3s", "events": [{"at": "1s", "crash": [0], "disk": "lost", "for": "500ms"}]}
        self.assertIn("no acknowledged write was lost", self.words("run", config))
        self.assertNotIn("no acknowledged write was lost", self.words("run", config, replicas=1))

    def test_partition_shows_only_the_requested_change_and_its_receivers(self):
        words = self.words("partition", "--nodes=9", "--keys=50k", "--remove-nodes=3",
                           "--strategies=ring:virtual_nodes=1,ring:virtual_nodes=200")
        self.assertNotIn("9 to 10 nodes", words)
        self.assertIn("the keys go to 1 node with ring, 1 vnode, and to 8 with ring, 200 vnodes", words)

    def test_partition_sweep_has_a_verdict_and_calls_noise_by_its_name(self):
        words = self.words("partition", "--keys=50k", "--strategies=ring", "--over=virtual_nodes=1,256")
        self.assertRegex(words, r"ring, 256 vnodes has a key imbalance of 1\.\d+x, and ring, 1 vnode [2-9]")
        noise = "within the noise of 5 seeds"
        command = ("partition", "--keys=50k", "--add=1", "--seeds=5")
        self.assertIn(noise, self.words(*command, "--strategies=jump,rendezvous"))
        self.assertNotIn(noise, self.words(*command, "--strategies=jump,modulo"))

    def test_explanation_of_a_system_begins_with_its_problem(self):
        for system in SYSTEMS:
            first = "\n".join(self.say("explain", system).splitlines()[:32])
            self.assertRegex(first, r"(?s)Designs.*Challenges.*Everyday settings.*node_rate", system)


if __name__ == "__main__":
    main()
