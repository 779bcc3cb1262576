#!/usr/bin/env python3
"""Goal: sizes, rates and recommendations do not depend on the start or on one placement, and explain themselves.

Method: tiny problems against arithmetic, under fixed seeds, so there are no false positives."""
import json

from commands import HOT_KEY, SHORT, TINY, CommandTest, main

# Three keys have 30% of the requests each. On a node of its own, each needs 45% of the CPU; two on one node need 90%.
FEW_KEYS = TINY | {
    "cluster": {"nodes": 4, "node": {"cores": 1, "service": "1ms"}},
    "store": {"replication": {"replicas": 1}, "placement": {"strategy": "ring"}},
    "workload": {"arrivals": {"rate": 1500}, "mix": {"get": 1},
                 "keys": {"count": 20000}, "largest": {"count": 3, "share": 0.9}},
    "designs": {"plain": {}, "fast": {"service": "100us"}},
    "challenges": {"peak": {"rate_factor": 1.01}}}
# A hot key adds 1,800 reads/s: 60% of each of three replicas, but 90% of two, beside the 10% or 15% of normal load.
REPLICATED = TINY | {
    "store": {"replication": {"replicas": 3, "consistency": "ONE", "replica_choice": "least_outstanding"}},
    "challenges": {"hot key": HOT_KEY, "outage": {"adapt": "2s", "events": [{"outage": ["region0/zone0"]}]}}}


class Limits(CommandTest):
    def design(self, config, *options, status=0, **settings):
        output = self.say("capacity", config, "--json", *options, status=status, **settings)
        return json.loads(output)["strategies"][0]

    def lucky_seed(self):
        return next(seed for seed in range(1, 40)
                    if self.card(FEW_KEYS, "--seeds=1", seed=seed)["recommended"] == "plain")

    def test_design_with_a_lucky_placement_is_not_recommended(self):
        seed = self.lucky_seed()
        files = sorted(path.name for path in (self.folder / "r").iterdir())
        card = self.card(FEW_KEYS, seed=seed)
        check = card["designs"][0]["seed_check"]
        self.assertEqual((card["recommended"], check["confirmed"]), ("fast", False))
        self.assertLess(check["min_demand"], 0.6)
        self.assertGreater(check["max_demand"], 0.88)
        self.assertRegex(" ".join(card["verdict"]), r'Seeds: "plain" has headroom in "\w+" under only \d of \d seeds')
        self.assertEqual(sorted(path.name for path in (self.folder / "r").iterdir()), files)
        self.assertEqual(self.card(FEW_KEYS, seed=seed)["verdict"], card["verdict"])

    def test_quick_answer_says_that_it_is_close(self):
        card = self.card(FEW_KEYS, "--quick", seed=self.lucky_seed())
        self.assertEqual((card["recommended"], card["designs"][0]["seed_check"]), ("plain", None))
        self.assertIn("confirm it without --quick", " ".join(card["verdict"]))

    def test_size_keeps_its_headroom_under_four_of_five_seeds(self):
        seed = self.lucky_seed()
        sized = self.design(FEW_KEYS, "--fewest-nodes", "--design=plain", seed=seed)["sized"]
        self.assertEqual(sized["seed_check"]["seeds_with_headroom"], 4)
        lucky = self.design(FEW_KEYS, "--fewest-nodes", "--design=plain", replications=1, seed=seed)["sized"]
        self.assertLess(lucky["nodes"], sized["nodes"])

    def test_verdict_says_if_the_hot_key_fails_during_an_outage(self):
        card = self.card(REPLICATED, hot="310%")
        self.assertEqual((card["recommended"], card["hot_key_in_outage"]["holds"]), ("plain", False))
        self.assertIn('Combined: "plain" fails in "hot key" during "outage"', " ".join(card["verdict"]))
        card = self.card(REPLICATED, hot="100%")
        self.assertTrue(card["hot_key_in_outage"]["holds"])
        self.assertNotIn("Combined", " ".join(card["verdict"]))

    def test_extra_requests_count_as_hot_keys(self):
        challenges = {"more": {"rate_factor": 1.2}} | REPLICATED["challenges"]
        card = self.card(REPLICATED | {"challenges": challenges}, hot="200%")
        self.assertEqual(card["hot_key_in_outage"]["challenges"], ["hot key", "outage"])
        self.assertEqual(card["designs"][0]["seed_check"]["challenge"], "hot key")

    def test_large_keys_that_collide_on_two_sizes_do_not_end_the_search(self):
        for seed in range(1, 7):
            self.assertTrue(self.design(FEW_KEYS, "--fewest-nodes", "--design=plain", seed=seed)["sized"]["nodes"])

    def test_latency_bound_gives_the_size_at_which_the_data_fits_in_memory(self):
        sized = self.design(TINY, "--fewest-nodes", nodes=60, keys=600_000, value_size="1kB", memory="16MB",
                            service="100us", objective=["p99 < 2ms"], **{"cluster.node.disk.read": "5ms"})["sized"]
        self.assertIn(sized["nodes"], (39, 42))

    def test_further_nodes_do_not_help_a_spare_without_replicas(self):
        plain = {name: value for name, value in TINY.items() if not name.startswith(("challenge", "designs"))}
        self.assertIn("too few replicas are up",
                      self.words("capacity", plain, "--rate=5000", "--spare=1", "--seeds=2", status=3))

    def test_breaking_point_does_not_depend_on_the_given_strength(self):
        config = TINY | {"designs": {"plain": {}, "fast": {"service": "50us"}}, "challenges": {"hot key": HOT_KEY}}
        for hot in ("30%", "200%", "1500%"):
            self.assertEqual(self.card(config, hot=hot)["breaking_point"]["strengths"][0]["set"], "hot=100%")

    def test_size_does_not_depend_on_the_configured_nodes(self):
        for options in ((), ("--quick",)):
            sizes = [self.design("orders", "--fewest-nodes", "--design=by customer", *options, nodes=nodes, cores=8,
                                 rate=500, customers=5000, **{"challenge.min_requests": 0})["sized"]["nodes"]
                     for nodes in (3, 30)]
            self.assertEqual(sizes, [3, 3])

    def test_size_gives_the_nodes_of_each_resource(self):
        """6,000 gets/s take 6 cores, and 200,000 keys of 1 kB take 20 disks; 20% headroom makes that 7.5 and 25."""
        sized = self.design(TINY, "--fewest-nodes", rate=6000, keys=200_000, value_size="1kB", disk="10MB")["sized"]
        self.assertEqual((sized["nodes"], sized["nodes_by_resource"]), (27, {"disk_space": 27, "cpu": 9}))

    def test_hot_key_that_no_size_serves_is_named_with_the_size_for_normal_load(self):
        text = self.words("capacity", TINY | {"challenges": {"hot key": HOT_KEY}}, "--fewest-nodes", status=3)
        self.assertRegex(text, r"one key has 6\d\.\d% of the requests \(hot=200%\).*; normal load needs 3 nodes")

    def test_key_that_fills_a_disk_is_blamed_only_on_a_setting_that_decides_its_data(self):
        options = ("--fewest-nodes", "--quick", "--challenge=normal")
        disks = {"data_size": "20GB", "disk": "2GB", "rate": 300, "cores": 4} | SHORT
        self.assertIn("one key stores too much (workload.largest)",
                      self.words("capacity", "orders", "--design=by customer", *options, status=3, **disks,
                                 **{"largest.share": "50%"}))
        self.assertIn("one key stores too much; try",
                      self.words("capacity", "video", "--design=by tag", *options, status=3, **disks))

    def test_rate_with_headroom_is_four_fifths_of_the_saturating_rate(self):
        design = self.design(TINY, **{"challenge.window": "5s"})
        self.assertTrue(0.88 * 4800 < design["rate_with_headroom_per_s"] <= 4800, design["rate_with_headroom_per_s"])
        self.assertRegex(self.words("capacity", TINY), r"With 20% headroom: .*, 7\.\d+x the configured 600 ops/s")

    def test_rate_that_the_disks_limit_does_not_depend_on_the_cores(self):
        rates = {self.design("time_series", "--design=device", "--challenge=normal", disk="30GB", devices="20k",
                             nodes=6, cores=cores)["rate_per_s"]["value"] for cores in (4, 16)}
        self.assertEqual(len(rates), 1)

    def test_max_throughput_without_challenges_is_the_rate_that_fills_the_disks(self):
        """Each node stores all points. 1,000 a second, compressed to 10 B, fill 10 GB in a million seconds."""
        config = {"system": "time_series", "cluster": {"nodes": 3, "node": {"cores": 1, "disk": "10GB"}},
                  "time_series": {"devices": "5k", "interval": "10s", "retention": "1000000s",
                                  "partition_by": "device"},
                  "workload": {"mix": {"write": 1}, "value_size": "100B"}}
        design = self.design(config, "--seeds=2", "-q")
        self.assertTrue(950 <= design["rate_per_s"]["value"] <= 1000, design["rate_per_s"])
        self.assertGreater(self.design(config, "--seeds=2", "-q", disk="10TB")["rate_per_s"]["value"], 2000)

    def test_default_shard_count_follows_the_size(self):
        """100 TB on disks of 1 TB need 125 nodes with 20% headroom, and 40 TB need 50."""
        citus = {"product": "citus", "rate": 1000, "cores": 4, "disk": "1TB"} | SHORT
        options = ("--fewest-nodes", "--design=ring", "--challenge=normal")
        self.assertEqual(self.design("kv_store", *options, data_size="100TB", **citus)["sized"]["nodes"], 126)
        self.assertRegex(self.words("capacity", "kv_store", *options, data_size="40TB", **citus),
                         "the 32 slots decide this size.* about 17 shards x 3 nodes would do")


if __name__ == "__main__":
    main()
