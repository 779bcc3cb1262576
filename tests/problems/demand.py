#!/usr/bin/env python3
"""Goal: demand follows arithmetic, also beyond 100%. Method: seed 1, with tolerances of at least three standard
errors, so fewer than 1% of other seeds would fail."""
import json
import math

from commands import HOT_KEY, TINY, CommandTest, main

# Twice the rate comes on top as reads of one key: 1.2 s of work per second on one node, and 0.1 s on each.
HOT = TINY | {"challenges": {"hot": HOT_KEY}}


def cell_of(card, design=0, challenge=0):
    return card["designs"][design]["cells"][challenge]


class Overload(CommandTest):
    def test_demand_and_imbalance_of_a_hot_key_follow_arithmetic(self):
        for rate in (150, 600, 1400):
            with self.subTest(rate=rate):
                demand = self.result(HOT, "plain", "hot", rate=rate, **{"challenge.window": "8s"})["demand"]
                self.assert_within(demand["peak"], rate * 1e-3 * (2 + 1 / 6), 0.1)
                self.assert_within(demand["resources"]["cpu"]["mean"], rate * 1e-3 * 3 / 6, 0.1)
                self.assert_within(demand["max_over_mean"], (2 + 1 / 6) / (3 / 6), 0.1)
                self.assertEqual(demand["measured_by"], "utilization" if rate == 150 else "ample_capacity")

    def test_imbalance_under_a_threefold_overload_is_that_of_ample_cores_in_all_systems(self):
        for system, design, challenge in (
                ("kv_store", "ring", "hot reads"), ("time_series", "device", "chatty devices"),
                ("feed", "on write", "viral tweet"), ("video", "global indexes", "popular tag"),
                ("analytics", "by client", "90% client"), ("orders", "by customer", "huge customers")):
            with self.subTest(system=system):
                ample = self.result(system, design, challenge, nodes=12, cores=16)
                self.assertEqual(ample["demand"]["measured_by"], "utilization")
                served = ample["metrics"]["hotspot"]["node"]
                slow = [{"name": "slow", "count": 12, "cores": 1, "speed": 16 * served["max"] / 3}]
                demand = self.result(system, design, challenge, nodes=12, **{"cluster.classes": slow})["demand"]
                self.assertGreater(demand["cpu"]["operations"], 0.99 * demand["resources"]["cpu"]["mean"])
                self.assert_within(demand["resources"]["cpu"]["max"], 3, 0.1)
                self.assert_within(demand["max_over_mean"], served["max_over_mean"], 0.1)

    def test_cores_that_the_demand_calls_for_make_the_cell_hold(self):
        cell = cell_of(self.card(HOT, "--challenge=hot", rate=1400))
        self.assertEqual(cell["state"], "fails")
        self.assertEqual(cell["text"], f"{math.ceil(100 * cell['demand'])}%")
        cores = math.ceil(cell["demand"] / 0.8)
        self.assertEqual(self.card(HOT, "--challenge=hot", rate=1400, cores=cores)["result"], "recommended")
        self.assertNotEqual(self.card(HOT, "--challenge=hot", rate=1400, cores=cores - 1)["result"], "recommended")

    def test_pauses_reduce_the_capacity(self):
        pauses = {"cluster.node.pauses": {"every": "100ms", "length": "20ms"}}
        running, paused = (self.result(HOT, "plain", "hot", rate=1400, **own)["demand"]["peak"] for own in ({}, pauses))
        self.assert_within(paused, running / 0.8, 0.05)

    def test_closed_loop_has_no_demand_beyond_what_is_served(self):
        config = {"duration": "2s", "cluster": TINY["cluster"], "store": TINY["store"],
                  "workload": {"arrivals": {"process": "closed_loop", "clients": 600}, "mix": {"get": 1}}}
        demand = json.loads(self.say("run", config, "--json"))["demand"]
        self.assertEqual((demand["measured_by"], demand["is_lower_bound"]), ("utilization", 0))
        self.assertAlmostEqual(demand["peak"], 1, delta=0.01)

    def test_closest_design_needs_the_least_hardware(self):
        designs = {"slow": {"cluster": {"node": {"service": "3ms"}}}, "fast": {}}
        self.assertEqual(self.card(HOT | {"designs": designs}, "--challenge=hot")["closest"], "fast")

    def test_overload_by_the_assumed_load_is_named_with_its_factor(self):
        options = ("run", "kv_store", "--design=ring", "--challenge=normal")
        self.assertRegex(self.words(*options, nodes=3), r"Assumed load: .* (2\.9|3\.[01])x the CPU")
        self.assertNotIn("Assumed load:", self.words(*options, nodes=3, rate="36k"))


class Parts(CommandTest):
    def test_work_per_request_counts_every_replica(self):
        config = TINY | {"workload": TINY["workload"] | {"mix": {"get": 1, "put": 1}}}
        demand = self.result(config, "plain", replicas=3, consistency="ALL")["demand"]
        get, put = demand["ops"]["get"], demand["ops"]["put"]
        self.assert_within(get["replica_reads"], 3, 0.02)
        self.assert_within(put["replica_writes"], 3, 0.02)
        self.assertEqual((get["replica_writes"], put["replica_reads"]), (0, 0))
        self.assert_within(get["cpu_us"], 3 * (1000 + 10) + 20, 0.02)  # with 1 KiB per replica, and the coordinator
        self.assert_within(demand["costs"]["put"]["cpu_fraction"], 0.5, 0.1)
        self.assert_within(demand["cpu"]["operations"], 600 * 3e-3 / 6, 0.1)

    def test_days_of_history_fill_the_fullest_disk(self):
        settings = {"nodes": 6, "cores": 4, "disk": "1TB"}
        days = self.result("time_series", "device", **settings)["demand"]["growth"]["history_days"]
        full = self.result("time_series", "device", retention=f"{round(24 * days)}h", **settings)["demand"]
        self.assert_within(full["resources"]["disk_space"]["max"], 1, 0.05)

    def test_headroom_omits_the_streaming_of_a_join_but_not_its_requests(self):
        config = TINY | {"challenges": {"join": {"events": [{"add_nodes": 1}]}}}
        moving = {"keys": "20M", "throttle": "unlimited"}
        self.assertEqual(self.card(config, "--challenge=join", rate=600, **moving)["result"], "recommended")
        cpu = self.result(config, "plain", "join", rate=600, **moving)["demand"]["resources"]["cpu"]
        self.assertGreater(cpu["max"], 2 * cpu["without_streaming"])
        busy = self.card(config, "--challenge=join", rate=5100, keys="20M", throttle="100kB")
        self.assertEqual(busy["result"], "tight")


class Growth(CommandTest):
    def test_design_holds_below_its_limit_and_lacks_headroom_above_it_on_twice_the_nodes(self):
        slow = {"challenge.window": "10s"}
        card = self.card(HOT, rate=100, **slow)
        limit = card["designs"][0]["growth_limit"]
        self.assert_within(limit, 0.8 / (0.2 + 0.1 / 60), 0.1)
        self.assertIn("a hot key", " ".join(card["verdict"]))
        for share, nodes, has_headroom in ((0.7, 60, True), (1.5, 120, False)):
            grown = self.card(HOT, "--challenge=hot", rate=round(100 * share * limit), nodes=nodes, **slow)
            self.assertEqual(grown["result"] == "recommended", has_headroom)

    def test_even_load_has_no_limit(self):
        self.assertIsNone(self.card(TINY, **{"challenge.window": "30s"})["designs"][0]["growth_limit"])


if __name__ == "__main__":
    main()
