#!/usr/bin/env python3
"""Goal: a cell judges what clients see. Method: built-in problems under seed 1, far from each threshold, so
there are no false positives."""
from commands import SHORT, CommandTest, main


class Checks(CommandTest):
    def test_batch_queries_fail_under_the_timeout_of_ordinary_requests(self):
        config = {"extends": "time_series", "clients": {"batch_timeout": None}}
        large = {"nodes": 6, "cores": 32, "devices": "700k", "batch_queries": "10/s", "challenge.window": "500ms"}
        self.assertEqual(self.cell(config, "device", "batch queries", **large)["challenge"]["brief_reason"],
                         "across fails")
        batch = self.cell("time_series", "device", "batch queries", **large)["challenge"]["batch"]["across"]
        self.assertEqual((batch["started"], batch["succeeded"]), (5, 5))

    def test_list_from_an_asynchronous_index_is_stale(self):
        for kind, is_stale in (("global", False), ("async", True)):
            config = {"extends": "orders", "store": {"replication": {"consistency": "QUORUM"}}}
            card = self.card(config, "--design=order ID, index", "--challenge=normal", customers=1000, rate=4000,
                             **{"orders.by_customer": kind})
            self.assertEqual("stale reads" in card["price"], is_stale)

    def test_time_range_from_an_asynchronous_index_is_stale(self):
        config = {"extends": "orders", "store": {"replication": {"consistency": "QUORUM"}},
                  "workload": {"rates": {"place": 1000, "range": 500}}}
        for kind, is_stale in (("global", False), ("async", True)):
            with self.subTest(kind=kind):
                settings = SHORT | {"orders.by_time": kind}
                card = self.card(config, "--design=by customer", "--challenge=normal", **settings)
                self.assertEqual(card["designs"][0]["cells"][0]["fresh_reads_guaranteed"], not is_stale)
                reads = self.cell(config, "by customer", **settings)["replication"]
                self.assertGreater(reads["reads"], 0)
                self.assert_within(reads["stale_fraction"], float(is_stale), 0.1)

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

    def test_caches_on_nodes_start_warm_until_a_flush(self):
        """A TTL has 20,000 reads of 100 keys, and the window only 100. A hit costs about a tenth of a miss."""
        cold_start = {"events": [{"at": "0s", "flush_caches": ["all"]}]}
        for system, design, operation, settings in (
                ("feed", "on read", "user", {"feed.cache": "10s", "users": 100, "follows": 5}),
                ("video", "global indexes", "tag", {"video.top_refresh": "10s", "videos": "20k", "video.tags": 100}),
                ("analytics", "by client", "dashboard",
                 {"analytics.cache": "10s", "clients": 100, "analytics.pane": "10min"})):
            with self.subTest(system=system):
                config = {"extends": system, "workload": {"rates": {operation: 2000}}}
                warm, cold, flushed = (
                    self.cell(config, design, challenge, nodes=6, **SHORT, **settings, **own)["hotspot"]["node"]["mean"]
                    for challenge, own in (("normal", {}), ("normal", cold_start),
                                           ("cache flush", {})))
                self.assertLess(warm, cold / 2)
                self.assertLess(warm, flushed / 2)

    def test_extra_requests_on_one_key_load_one_replica_set(self):
        """A video has ten tags and a user many followees, so fixing only the video or user would spread the load."""
        for system, design, operation in (("video", "global indexes", "tag"), ("video", "by tag", "tag"),
                                          ("feed", "on read", "user"), ("orders", "by order ID", "get")):
            with self.subTest(system=system, design=design):
                extra = {"operation": operation, "rate": 2000, "keys": 1}
                config = {"extends": system, "workload": {"rates": {operation: 1}},
                          "challenges": {"hot": {"workload": {"extra": [extra]}}}}
                loads = sorted(self.cell(config, design, "hot", **SHORT)["hotspot"]["node"]["loads"])
                self.assertGreater(sum(loads[-3:]), 0.9 * sum(loads))


if __name__ == "__main__":
    main()
