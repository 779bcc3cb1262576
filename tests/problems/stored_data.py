#!/usr/bin/env python3
"""Goal: stored data agrees with arithmetic in all six systems, and a full disk fails a design.

Method: short cells under seed 1, so there are no false positives. Each of three zones has one copy of the data. A
node's share of its zone varies by about 9% on the ring, which the bounds on the fullest node allow for."""
from commands import SHORT, TINY, CommandTest, main

DESIGNS = {"kv_store": "ring", "time_series": "device", "feed": "on read", "video": "by video",
           "analytics": "by client", "orders": "by customer"}
ACCUMULATING = ("time_series", "feed", "analytics", "orders")
TB = 1e12


class StoredData(CommandTest):
    def stored(self, system, challenge="normal", design=None, **settings):
        """The total bytes, and those of the fullest node."""
        metrics = self.cell(system, design or DESIGNS[system], challenge, **(SHORT | {"rate": 200} | settings))
        total = sum(filter(None, metrics["hotspot"]["storage"]["loads"]))
        return total, metrics["challenge"]["fullest_node_bytes"]

    def test_last_node_of_a_zone_stores_a_whole_copy_after_a_leave(self):
        for system in DESIGNS:
            for challenge in ("leave", "after leave"):
                with self.subTest(system=system, challenge=challenge):
                    total, fullest = self.stored(system, challenge, data_size="30TB", nodes=6)
                    self.assert_within(total, 30 * TB, 0.03)  # the graph and view counters come on top
                    self.assert_within(fullest, total / 3, 0.001)

    def test_only_records_that_accumulate_follow_the_skew(self):
        for system in DESIGNS:
            with self.subTest(system=system):
                total, fullest = self.stored(system, data_size="1PB", largest={"share": 0.3}, nodes=30)
                self.assert_within(total, 1000 * TB, 0.03)
                if system in ACCUMULATING:
                    self.assert_within(fullest, total / 3 * (0.3 + 0.7 / 10), 0.1)
                else:
                    self.assert_within(fullest, self.stored(system, data_size="1PB", nodes=30)[1], 0.001)

    def test_salts_and_splits_spread_a_large_key(self):
        for system, design in (("time_series", "device, salts"), ("analytics", "client, salts"),
                               ("orders", "customer, split")):
            with self.subTest(system=system):
                total, fullest = self.stored(system, design=design, data_size="30TB", largest={"share": 0.3})
                self.assertLess(fullest, 2 * total / 30)

    def test_retention_keeps_the_inserts_of_the_normal_load(self):
        peak = {"challenges.peak": {"rate_factor": 3, "zipf": 1.5}}
        for system, bytes_per_request in (("orders", 1500 * 2400 / 12010), ("analytics", 200 * 0.95)):
            with self.subTest(system=system):
                total, fullest = self.stored(system, retention="90d")
                self.assert_within(total, 3 * 90 * 86400 * 200 * bytes_per_request, 0.001)
                self.assert_within(self.stored(system, "peak", retention="90d", **peak)[1], fullest, 0.001)

    def test_feed_stores_both_ends_of_each_edge(self):
        few, many = (self.stored("feed", users="100k", follows=follows)[0] for follows in (20, 400))
        self.assert_within(many - few, 3 * 100e3 * 380 * 2 * 20, 0.01)

    def test_customer_that_outgrows_a_disk_fails_at_any_load(self):
        card = self.card("orders", "--challenge=normal", "--design=by customer", "--design=by order ID", rate=200,
                         data_size="30TB", disk="2TB", largest={"share": 0.3}, **SHORT)
        by_customer, by_order = (design["cells"][0] for design in card["designs"])
        self.assertEqual(by_customer["text"], "disk full")
        self.assertEqual((card["recommended"], by_order["resource"]), ("by order ID", "disk_space"))

    def test_memory_limits_only_an_in_memory_product(self):
        settings = SHORT | {"rate": 200, "data_size": "3TB", "memory": "64GB"}
        cell = self.cell("kv_store", "ring", product="redis_cluster", **settings)
        self.assertEqual(cell["challenge"]["brief_reason"], "memory full")
        self.assertEqual(self.cell("kv_store", "ring", **settings)["challenge"]["holds"], 1)

    def test_join_takes_its_bytes_at_the_binding_throttle(self):
        config = TINY | {"challenges": {"join": {"events": [{"add_nodes": 1}]}}}
        settings = {"data_size": "70GB", "store.rebalance.receive_throttle": "1MB"}
        join = self.cell(config, "plain", "join", **settings)["rebalance"]["join"]
        self.assert_within(join["time_s"], 10e9 / 1e6, 0.05)
        self.assertEqual((join["throttle_bytes"], join["at_receiver"]), (1e6, 1))
        cells = self.card(config, slo=["rebalance.join.time_s < 1h"], **settings)["designs"][0]["cells"]
        self.assertEqual([cell["state"] for cell in cells], ["holds", "fails"])

    def test_two_forms_of_the_key_count_name_each_other(self):
        self.assertRegex(self.words("check", "video", data_size="2TB", videos="10M", status=2), "videos.*data_size")

    def test_header_lists_the_disk_of_a_config(self):
        config = {"extends": "orders", "cluster": {"node": {"disk": "2TB"}}}
        self.assertIn("Given: disk=2TB", self.words("run", config, "--design=by customer", "--challenge=normal"))


if __name__ == "__main__":
    main()
