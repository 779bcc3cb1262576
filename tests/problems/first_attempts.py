#!/usr/bin/env python3
"""Goal: a natural first command gets its answer, or a message that leads to it.

Method: small problems under seed 1, so there are no false positives."""
import re
import shlex

from commands import HOT_KEY, SHORT, TINY, CommandTest, main

PROBLEM = TINY | {"designs": {"plain": {}, "fast": {"service": "250us"}}, "challenges": {"hot key": HOT_KEY}}


class FirstAttempts(CommandTest):
    def test_setting_of_the_system_needs_no_prefix(self):
        config = self.result("orders", "by customer", by_time="global", **{"split.into": 7}, **SHORT)["config"]
        self.assertEqual((config["orders"]["by_time"], config["orders"]["split"]["into"]), ("global", 7))
        self.assertEqual(len(self.cards("orders", "--design=by customer", "--challenge=normal",
                                        "--over=range_orders=10,20", **SHORT)), 2)
        self.assertIn("no such setting", self.say("check", "feed", by_time="global", status=2))

    def test_top_level_name_wins_over_one_in_the_section_of_the_system(self):
        config = self.result("analytics", "by client", **{"clients.retries": 5}, **SHORT)["config"]
        self.assertEqual(config["clients"]["retries"], 5)

    def test_header_repeats_each_option_once(self):
        for command in (["run"], ["capacity", "--fewest-nodes"]):
            text = self.words(command[0], "orders", *command[1:], "--design=by customer", "--challenge=normal",
                              virtual_nodes=16, lines=2, **SHORT)
            given = re.search("Given: (.*) Assumed:", text)[1]
            self.assertEqual((given.count("=16"), given.count("orders.lines=2")), (1, 1), given)

    def test_mix_that_rests_on_inherited_rates_is_assumed(self):
        def header(**settings):
            text = self.words("run", "orders", "--design=by customer", "--challenge=normal", **settings, **SHORT)
            return re.search("Given: (.*) Assumed: (.*?) by customer", text).groups()
        given, assumed = header(**{"rates.get": "3k"})
        self.assertIn("rates.get=3k", given)
        self.assertEqual(("% list" in given, "% list" in assumed), (False, True))
        given, assumed = header(rates={"get": "3k", "list": "1k"})
        self.assertEqual(("75% get + 25% list" in given, "% list" in assumed), (True, False))

    def test_mix_is_given_where_no_rate_is_listed_by_name(self):
        plain = {key: TINY[key] for key in ("system", "cluster", "store", "workload")} | {"duration": "3s"}
        self.assertIn("Given: 75% get + 25% put", self.words("run", plain, **{"rates.put": 200}))
        text = self.words("run", PROBLEM, "--design=plain", "--challenge=hot key", **{"rates.put": 200}, rate=400)
        self.assertRegex(text, r"Given: .*75% get \+ 25% put.* Assumed:")

    def test_verdict_of_the_lab_covers_each_change(self):
        text = self.words("partition", "--strategies=modulo,jump", "--keys=100k", "--zipf=0", "--add=1", "--remove=2")
        shares = re.search(r"From 10 to 11 nodes, jump moves (.*)% of the data, and modulo (.*)%; "
                           r"from 10 to 8 nodes, jump moves (.*)%, and modulo (.*)%; the keys", text).groups()
        # Modulo keeps a key if its hash has equal remainders: 10 of 110 values, and 8 of 40.
        for share, expected in zip(shares, (1 / 11, 10 / 11, 2 / 10, 32 / 40)):
            self.assert_within(float(share) / 100, expected, 0.05)

    def test_verdict_of_the_lab_has_the_mean_over_the_seeds(self):
        def share_moved(*options):
            text = self.words("partition", "--strategies=ring:virtual_nodes=4", "--keys=10k", "--zipf=0", *options)
            return text, float(re.search(r"From 10 to 11 nodes, ring, 4 vnodes moves (\S*)% of the data", text)[1])
        text, mean = share_moved("--seeds=3")
        self.assertEqual(mean, float(re.search(r"(\S*)% ±", text)[1]))
        self.assertNotEqual(mean, share_moved()[1])
        self.assertNotIn("From 10", self.words("partition", "--keys=10k", "--over=nodes=10,20", "--seeds=2"))

    def test_speed_of_the_disk_is_stated_and_has_short_names(self):
        text = self.words("run", "orders", "--design=by customer", "--challenge=normal", memory="1GB", disk="1TB",
                          **{"disk.read": "200us"}, **SHORT)
        self.assertRegex(text, r"Given: .*disk=1TB, disk.read=200us.* Assumed: .*disk.places=32")
        self.assertIn("disk.read=100us", self.words("run", PROBLEM, memory="1MB", **SHORT))

    def test_selection_shows_the_operation_that_always_fails(self):
        down = ["video", "--design=by video", '--set=challenges.down={"events":[{"crash":[0]}]}', "--challenge=down"]
        text = self.words("run", *down, replicas=1)
        self.assertRegex(text, r"errors .* tag (\S+ ){5}100%")
        self.assertNotIn("--fewest-nodes", text)
        self.assertEqual(self.card(*down, "--rank-by=ops.tag.errors")["result"], "by_metric")

    def test_hint_for_the_load_after_a_join_ends_the_move(self):
        join = ["orders", "--design=by customer", "--challenge=join"]
        hint = re.search("streaming; (--set .*?) shows the load", self.words("run", *join))[1]
        self.assertFalse(self.card(*join, *hint.split())["designs"][0]["cells"][0]["streaming"])

    def test_hint_for_an_unknown_challenge_takes_a_node_down(self):
        hint = self.say("run", PROBLEM, "--challenge=node crash", status=2).split("your own:")[1]
        (cell,) = self.card(PROBLEM, *shlex.split(hint))["designs"][0]["cells"]
        self.assert_within(cell["errors"], 1 / 6, 0.2)

    def test_lost_disk_without_replicas_shows_its_errors_and_offers_no_sizing(self):
        text = self.words("run", "feed", "--design=hybrid", "--challenge=lost disk", replicas=1,
                          **{"cluster.failure_detection": "200ms"})
        self.assertRegex(text, r"errors while .* adapting .* hybrid [1-9][\d.]*%")
        self.assertNotIn("--fewest-nodes", text)

    def test_sweep_in_one_challenge_has_the_imbalance_and_does_not_repeat_its_strength(self):
        text = self.words("run", PROBLEM, "--challenge=hot key", "--over=hot=50%,100%")
        self.assertIn("imbalance", text)
        self.assertNotIn("Tested with", text)

    def test_explanation_of_a_system_names_its_designs_and_strengths(self):
        self.assertRegex(self.words("explain", "orders"), r"by order ID .* huge customers .*\(huge_customers=50%\)")


if __name__ == "__main__":
    main()
