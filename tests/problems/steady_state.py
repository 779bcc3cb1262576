#!/usr/bin/env python3
"""Goal: a cell shows the steady state, whenever its window starts. Method: closed forms under seed 1. Each tolerance is
at least four standard deviations, so another seed would fail about one run in a thousand."""
from commands import SHORT, CommandTest, main

SHOP = {"extends": "orders",
        "cluster": {"nodes": 6, "node": {"cores": 8, "memory": "1GB", "disk": {"places": 64, "read": "1ms"}}},
        "workload": {"rates": {"get": "10k/s", "place": "20/s"}, "data_size": "6TB",
                     "keys": {"distribution": "uniform"}}}


class LargeKeys(CommandTest):
    def shares(self, count, share, strength):
        config = {"extends": "analytics", "workload": {"largest": {"count": count, "share": share}}}
        cell = self.cell(config, "by client", "90% client", nodes=6, cores=8, dominant_client=strength)
        return [key["share"] for key in cell["hotspot"]["key"]["hottest"]]

    def test_challenge_raises_the_largest_key_and_keeps_the_others(self):
        for found, expected in zip(self.shares(3, 0.3, 0.5), (0.5, 0.1, 0.1)):
            self.assertAlmostEqual(found, expected, delta=0.02)

    def test_weaker_challenge_leaves_the_key_as_it_is(self):
        first, second = self.shares(1, 0.6, 0.4)[:2]
        self.assertAlmostEqual(first, 0.6, delta=0.02)
        self.assertLess(second, 0.01)

    def test_other_large_keys_give_way_only_if_the_small_ones_do_not_suffice(self):
        for found, expected in zip(self.shares(2, 0.6, 0.9), (0.9, 0.1)):
            self.assertAlmostEqual(found, expected, delta=0.02)

    def test_extra_requests_go_to_the_large_key(self):
        cell = self.cell("kv_store", "ring", "hot reads", nodes=6, rate=1000, **{"largest.share": 0.5})
        self.assertAlmostEqual(cell["hotspot"]["key"]["hottest"][0]["share"], (0.5 + 0.5) / 1.5, delta=0.03)

    def test_rising_creator_leaves_the_large_key_its_requests(self):
        shares = [self.cell("video", "by creator", challenge, cores=8, rising_creator=0.3, **{"largest.share": 0.4})[
            "hotspot"]["key"]["hottest"][0]["share"] for challenge in ("normal", "rising creator")]
        self.assertAlmostEqual(shares[1], shares[0], delta=0.05)

    def test_size_says_that_a_brief_large_customer_stores_nothing_extra(self):
        def size(**settings):
            return self.words("capacity", "orders", "--fewest-nodes", "--quick", "--design=by customer",
                              "--challenge=huge customers", rate=500, cores=8, customers="100k", huge_customers="10%",
                              **SHORT, **settings)
        self.assertIn("but no extra data; --set largest.share=10% makes it last", size())
        self.assertNotIn("Large key", size(**{"largest.share": "10%"}))


class Orders(CommandTest):
    def test_recent_orders_are_in_memory_from_the_start(self):
        self.assertEqual(self.cell(SHOP, "by customer")["storage"]["miss_fraction"], 0)
        self.assertIn("no lookup reaches an old order (old_lookups=0)",
                      self.words("run", SHOP, "--design=by customer", "--challenge=normal"))

    def test_lookups_of_old_orders_miss_at_any_start(self):
        """The memory holds a thousandth of the orders."""
        for at in ("250ms", "5s"):
            cell = self.cell(SHOP, "by customer", old_lookups="30%", **{"challenge.at": at})
            self.assertAlmostEqual(cell["storage"]["miss_fraction"], 0.3, delta=0.03)

    def test_lookups_follow_a_challenge_at_a_low_rate_of_orders(self):
        for at in ("250ms", "5s"):
            cell = self.cell(SHOP, "by customer", "huge customers", **{"challenge.at": at})
            self.assertAlmostEqual(cell["hotspot"]["key"]["hottest"][0]["share"], 0.5, delta=0.07)

    def test_list_of_a_large_customer_is_full_from_the_start(self):
        """Half of the lists read 100 orders at 0.54 us, and the others the 5 of a small customer."""
        config = {"extends": "orders", "cluster": {"nodes": 6, "node": {"cores": 8}},
                  "workload": {"rates": {"list": "10k/s"}, "largest": {"share": 0.5}, "scan_length": 100}}
        demand = self.result(config, "by customer")["demand"]
        rows_us = demand["ops"]["list"]["cpu_us"] * demand["costs"]["scan_row"]["cpu_fraction"]
        self.assert_within(rows_us, (100 + 5) / 2 * 0.54, 0.06)


class Memory(CommandTest):
    def misses(self, rates, interval):
        config = {"extends": "time_series", "workload": {"rates": rates},
                  "cluster": {"nodes": 6, "node": {"cores": 8, "memory": "1GB", "disk": {"places": 64}}},
                  "time_series": {"devices": "100k", "interval": interval, "resolution": "5min", "compression": 1}}
        return self.cell(config, "device")["storage"]["miss_fraction"]

    def test_history_misses_by_its_own_data_at_any_write_rate(self):
        """A node has 50,000 devices with 138 kB of history each, of which a seventh fits."""
        for interval in ("60s", "15s"):
            self.assertAlmostEqual(self.misses({"history": 2000}, interval), 1 - 1e9 / 6.9e9, delta=0.04)

    def test_recent_points_stay_in_memory_beside_history(self):
        self.assertAlmostEqual(self.misses({"history": 1000, "last": 3000}, "60s"), 0.855 / 4, delta=0.04)


if __name__ == "__main__":
    main()
