#!/usr/bin/env python3
"""Goal: demand follows arithmetic, also beyond 100%. Method: seed 1, with tolerances of at least three standard
errors, so fewer than 1% of other seeds would fail."""
import json
import math

from commands import HOT_KEY, TINY, CommandTest, main

# Twice the rate comes on top as reads of one key: 1.2 s of work per second on one node, and 0.1 s on each.
HOT = TINY | {"challenges": {"hot": HOT_KEY}}

# 6,000 gets/s of 1 ms on four cores. A third go to one key, so its node needs 2 + 1 cores.
PLAIN = {"system": "kv_store", "duration": "2s", "warmup": "0.5s",
         "cluster": {"nodes": 4,
                     "node": {"cores": 1, "service": {"coordinate": "0us", "get": "1ms", "read_kib": "0us"}}},
         "store": {"placement": {"strategy": "ring"}, "replication": {"replicas": 1}},
         "workload": {"arrivals": {"rate": "6k/s"}, "keys": {"count": "100k"},
                      "largest": {"count": 1, "share": 0.3333}, "mix": {"get": 1}}}


def hot_key_of(share):
    return {"hot": {"workload": {"extra": [{"operation": "get", "share": share, "keys": 1}]}}}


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

    def test_overload_by_the_assumed_load_is_named_with_its_factor(self):
        """Each core gets 1,140 gets/s of 2.63 ms, and 60 puts/s of 0.92 ms: 305%."""
        options = ("run", "kv_store", "--design=ring", "--challenge=normal", "--set=cluster.node.service.get=2.6ms")
        self.assertRegex(self.words(*options, nodes=3), r"Assumed load .* (29|30|31)\d% of this cluster's CPU")
        self.assertNotIn("Assumed load", self.words(*options, nodes=3, rate="3.6k"))


class PlainRun(CommandTest):
    def demand(self, **settings):
        return json.loads(self.say("run", PLAIN, "--json", **settings))["demand"]

    def test_imbalance_of_a_threefold_overload_follows_arithmetic_in_all_systems(self):
        # One key has half of the requests, so one of six nodes has 1/2 + 1/12 of the work.
        costs = {"coordinate": "0us", "scan_row": "0us", "read_kib": "0us", "write_kib": "0us",
                 "get": "1ms", "put": "1ms", "scan": "1ms"}
        for system, operation in (("kv_store", "get"), ("time_series", "write"), ("feed", "tweet"), ("video", "get"),
                                  ("analytics", "range"), ("orders", "list")):
            with self.subTest(system=system):
                config = PLAIN | {
                    "system": system, "cluster": {"nodes": 6, "node": {"cores": 1, "service": costs}},
                    "store": {"placement": {"strategy": "jump"}, "replication": {"replicas": 1}},
                    "workload": {"arrivals": {"rate": round(3000 / (7 / 12))}, "mix": {operation: 1},
                                 "largest": {"count": 1, "share": 0.5}}}
                demand = json.loads(self.say("run", config, "--json"))["demand"]
                self.assert_within(demand["max_over_mean"], 6 * 7 / 12, 0.1)
                self.assert_within(demand["peak"], 3, 0.1)

    def test_resized_node_has_each_core_count_for_its_time(self):
        resize = [{"at": "1.9s", "resize": [0, 1, 2, 3], "servers": 8}]
        demand = self.demand(rate="12k", events=resize, **{"largest.share": 0})
        self.assert_within(demand["resources"]["cpu"]["mean"], 3 * 1.5 / (1.4 + 8 * 0.1), 0.05)

    def test_unthrottled_move_takes_at_most_the_real_cores(self):
        demand = self.demand(keys="10M", throttle="unlimited", events=[{"at": "0.5s", "add_nodes": 1}])
        self.assert_within(demand["peak"], 3, 0.1)
        self.assertLessEqual(demand["cpu"]["streaming"], 1)

    def test_deliberate_rate_limit_is_no_demand(self):
        demand = self.demand(cores=16, retries=2, **{"store.limits.key_rate_limit": "500/s"})
        self.assertNotIn("key_rate", demand["resources"])
        self.assertEqual((demand["resource"], demand["is_lower_bound"]), ("cpu", 0))

    def test_max_throughput_keeps_the_hottest_key_within_its_rate_limit(self):
        """A third of the requests go to one key, which may have 150/s. The burst allowance outlasts a trial."""
        for events in ([], [{"at": "1s", "slow": [0], "factor": 1.1}]):
            found = json.loads(self.say("capacity", PLAIN, "--json", "--quick", "--seeds=1", events=events,
                                        **{"store.limits.key_rate_limit": 150}))
            self.assert_within(found["strategies"][0]["rate_per_s"]["value"], 450, 0.15)

    def test_load_aware_replicas_on_unequal_nodes_give_an_upper_bound(self):
        aware = {"replicas": 3, "store.replication.replica_choice": "least_outstanding", "rate": "30k"}
        self.assertEqual(self.demand(**aware)["is_upper_bound"], 0)
        self.assertEqual(self.demand(**aware, **{"cluster.classes": [{"count": 2, "cores": 4}]})["is_upper_bound"], 1)

    def test_request_imbalance_omits_a_dead_node(self):
        demand = self.demand(replicas=3, strategy="jump", events=[{"at": "0s", "crash": [0]}], **{"largest.share": 0})
        self.assert_within(demand["requests_max_over_mean"], demand["max_over_mean"], 0.05)

    def test_capped_demand_neither_wins_nor_meets_an_slo(self):
        designs = {"fixed": {}, "scaled": {"cluster": {"autoscaling": {}}}}
        ranked = self.words("run", PLAIN | {"designs": designs}, "--rank-by=demand", "--seeds=1")
        self.assertIn("No winner by demand", ranked)
        self.assertIn(">100%", ranked)
        self.assertIn("imbalance not measured",
                      self.words("run", PLAIN | {"slo": ["imbalance < 1.2"]}, **{"cluster.autoscaling": {}}))

    def test_why_states_the_demand(self):
        self.assertRegex(self.words("why", PLAIN), r"needs (28|29|30|31|32)\d% of its CPU")

    def test_inserts_add_their_bytes_on_every_replica(self):
        growth = self.demand(rate=1000, replicas=3, mix={"insert": 1}, **{"largest.share": 0})["growth"]
        self.assert_within(growth["daily_bytes"], 1000 * 1024 * 3 * 86400, 1e-6)


class Closest(CommandTest):
    def test_needs_the_least_hardware(self):
        designs = {"slow": {"cluster": {"node": {"service": "3ms"}}}, "fast": {}}
        self.assertEqual(self.card(HOT | {"designs": designs}, "--challenge=hot")["closest"], "fast")

    def test_is_not_one_whose_overload_hides_unavailable_keys(self):
        designs = {"one copy": {},
                   "three copies": {"replicas": 3, "store": {"replication": {"read_quorum": 1, "read_from": "quorum"}}}}
        crash = {"crash": {"rate_factor": 2.2, "events": [{"crash": [0]}]}}
        card = self.card(TINY | {"designs": designs, "challenges": crash}, rate=3000)
        self.assertEqual(card["closest"], "three copies")
        demand = json.loads((self.folder / "r" / cell_of(card, 0, 1)["file"]).read_text())["demand"]
        self.assert_within(demand["remaining_error_fraction"], 1 / 6, 0.15)

    def test_is_not_one_whose_hot_key_fills_a_core(self):
        designs = {"per core": {"cluster": {"node": {"contention": "shard_per_core"}}}, "slow": {"service": "8ms"}}
        card = self.card(TINY | {"designs": designs, "challenges": hot_key_of(0.9)}, rate=1500, cores=8)
        self.assertEqual(card["closest"], "slow")

    def test_of_equally_full_disks_has_the_lower_load(self):
        designs = {"plain": {}, "fast": {"service": "100us"}}
        self.assertEqual(self.card(TINY | {"designs": designs}, rate=7000, disk="2MB")["closest"], "fast")

    def test_names_a_rival_whose_cells_were_skipped(self):
        copies = {"replicas": 6, "service": "2.1ms",
                  "store": {"replication": {"read_quorum": 1, "write_quorum": 6, "read_from": "quorum"}}}
        card = self.card(TINY | {"designs": {"plain": {}, "copies": copies}, "challenges": hot_key_of(1)}, rate=3000)
        self.assertIn('Not compared: "copies"', " ".join(card["verdict"]))


class Headroom(CommandTest):
    # The 20,000 records of 1 KiB fill the fullest of these six disks to 94%.
    FULL = {key: TINY[key] for key in ("system", "store", "workload")} | {
        "duration": "2s", "cluster": {"nodes": 6, "node": {"cores": 1, "service": "1ms", "disk": "3.7MB"}}}

    def test_smallest_cluster_of_a_sweep_is_marked_tight(self):
        self.assertRegex(self.words("run", self.FULL, "--over=nodes=6,9", "--seeds=1"), r"tight: disk space at 9\d%")

    def test_load_margin_follows_the_wanted_headroom(self):
        roomy = {"disk": "1GB", "rate": 3500}  # 61% of the max throughput
        self.assertNotIn("(tight", self.words("capacity", self.FULL, "--seeds=2", **roomy))
        self.assertIn("(tight)", self.words("capacity", self.FULL, "--seeds=2", headroom="50%", **roomy))
        self.assertIn("(tight: disk space", self.words("capacity", self.FULL, "--seeds=2"))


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
        self.assert_within(limit, 0.8 / (0.2 + 0.1 / 120), 0.1)
        self.assertIn("a hot key", " ".join(card["verdict"]))
        for share, nodes, has_headroom in ((0.7, 120, True), (1.5, 240, False)):
            grown = self.card(HOT, "--challenge=hot", rate=round(100 * share * limit), nodes=nodes, **slow)
            self.assertEqual(grown["result"] == "recommended", has_headroom)

    def test_rare_expensive_requests_are_no_hot_key(self):
        rare = {"mix": {"get": 0.997, "put": 0.003}, "service.put": "100ms"}
        for seed in (1, 2, 3):
            self.assertIsNone(self.card(TINY, f"--seed={seed}", rate=2400, **rare)["designs"][0]["growth_limit"])

    def test_hot_key_is_expected_on_the_weakest_class(self):
        config = TINY | {"challenges": hot_key_of(0.12)}
        for seed in (1, 3, 4):
            card = self.card(config, f"--seed={seed}", rate=1500, **{"cluster.classes": [{"count": 2, "speed": 0.5}]})
            self.assert_within(card["designs"][0]["growth_limit"], 0.8 * 0.5 / (0.18 + 1.5 / 120), 0.15)

    def test_says_if_the_larger_cluster_is_invalid(self):
        card = self.card(TINY, strategy="slots", **{"store.placement.slots": 12})
        self.assertRegex(" ".join(card["verdict"]), r"Growth: not measured, because 60 nodes are invalid \(.*slots")

    def test_even_load_has_no_limit(self):
        self.assertIsNone(self.card(TINY, **{"challenge.window": "30s"})["designs"][0]["growth_limit"])


if __name__ == "__main__":
    main()
