#!/usr/bin/env python3
"""Goal: a cell judges what clients see. Method: built-in problems under seed 1, far from each threshold, so
there are no false positives."""
from commands import SHORT, CommandTest, main


class Checks(CommandTest):
    def test_batch_queries_fail_under_the_timeout_of_ordinary_requests(self):
        config = {"extends": "time_series", "clients": {"batch_timeout": None}}
        large = {"nodes": 6, "cores": 32, "devices": "700k", "challenge.window": "500ms"}
        self.assertEqual(self.cell(config, "device", "batch queries", **large)["challenge"]["cell"], "across fails")
        batch = self.cell("time_series", "device", "batch queries", **large)["challenge"]["batch"]["across"]
        self.assertEqual((batch["started"], batch["succeeded"]), (5, 5))

    def test_list_from_an_asynchronous_index_is_stale(self):
        for kind, price in (("global", "no stale reads"), ("async", "Price: stale reads")):
            config = {"extends": "orders", "store": {"replication": {"consistency": "QUORUM"}}}
            card = self.card(config, "--design=order ID, index", "--challenge=normal", customers=1000, rate=4000,
                             **{"orders.by_customer": kind})
            self.assertIn(price, card["price"])

    def test_delivery_that_outlasts_the_window_is_estimated(self):
        short = self.cell("feed", "on write", "celebrity post", **{"challenge.window": "400ms"})["feed"]["watched"]
        whole = self.cell("feed", "on write", "celebrity post", **{"challenge.window": "3s"})["feed"]["watched"]
        self.assertEqual((short["estimated"], whole["estimated"]), (1, 0))
        self.assert_within(short["to_all_us"], whole["to_all_us"], 0.3)

    def test_flush_applies_only_to_designs_with_a_cache(self):
        config = {"extends": "video", "designs": {"top lists": {"video": {"top_refresh": "1s"}}}}
        card = self.card(config, "--design=by video", "--design=top lists", "--challenge=cache flush", videos="20k",
                         **SHORT)
        self.assertEqual([design["cells"][0]["applicable"] for design in card["designs"]], [False, True])


if __name__ == "__main__":
    main()
