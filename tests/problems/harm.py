#!/usr/bin/env python3
"""Goal: a cell fails for harm, and for nothing else. Method: small problems under seed 1, far from each threshold, so
there are no false positives."""
import json

from commands import SHORT, TINY, CommandTest, main

LIGHT = {"nodes": 9, "cores": 8, "rate": 1000}
# Each fleet-wide query exceeds its timeout.
RARE_QUERY = {"extends": "time_series", "time_series": {"devices": "10k"}, "cluster": {"nodes": 6},
              "clients": {"batch_timeout": "2ms"}}
RATE_LIMIT = TINY | {
    "clients": {"retries": 0}, "challenge": {"at": "100ms", "adapt": "1s", "window": "2s"},
    "designs": {"plain": {}, "limit": {"store": {"limits": {"key_rate_limit": "100/s"}}}},
    "challenges": {"hot": {"workload": {"extra": [{"operation": "get", "rate": "2400/s", "keys": 1}]}}}}


class Moves(CommandTest):
    def test_large_key_that_stays_is_no_failure(self):
        cell = self.cell("analytics", "by client", "join", **LIGHT | {"nodes": 12, "largest.share": 0.9})["challenge"]
        self.assertLess(cell["moved_over_all"], cell["ideal_over_all"] / 2)
        self.assertEqual((cell["holds"], cell["new_nodes_get"]), (1, "existing_data"))

    def test_large_key_that_leaves_with_its_node_is_no_failure(self):
        settings = LIGHT | SHORT | {"customers": "100k", "largest.share": 0.9}
        loads = self.cell("orders", "by customer", **settings)["hotspot"]["storage"]["loads"]
        config = {"extends": "orders", "challenges": {"out": {"events": [{"remove": [loads.index(max(loads))]}]}}}
        cell = self.cell(config, "by customer", "out", **settings)["challenge"]
        self.assertGreater(cell["moved_over_all"], 0.9 / 3)
        self.assert_within(cell["judged_moved_over_all"], 1 / 9, 0.3)
        self.assertEqual(cell["holds"], 1)

    def test_modulo_fails_beside_a_large_key_and_with_only_large_keys(self):
        settings = LIGHT | SHORT | {"strategy": "modulo"}
        cells = [self.cell("orders", "by customer", "join", customers="100k", **settings, **{"largest.share": 0.6}),
                 self.cell("time_series", "window", "join", devices=1000, **settings)]
        self.assertEqual([cell["challenge"]["failure"] for cell in cells], 2 * ["data_moved"])

    def test_verdict_and_size_say_that_data_stays_in_place(self):
        settings = LIGHT | SHORT | {"cluster.node.database": "kafka"}
        for command, options in (("run", []), ("capacity", ["--fewest-nodes", "--quick"])):
            text = self.words(command, "analytics", "--design=by client", "--challenge=join", *options, **settings)
            self.assertIn("no relief yet, because the old data stays in place; they get nothing until", text)
        text = self.words("run", "time_series", "--design=device", "--challenge=join", devices=1000, **LIGHT, **SHORT,
                          **{"time_series.preset": "mimir"})
        self.assertIn("they fill only over time", text)

    def test_design_that_uses_new_nodes_ranks_first(self):
        config = TINY | {"designs": {"stays": {"store": {"rebalance": {"on_join": "stay"}}}, "moves": {}},
                         "challenges": {"join": {"events": [{"add_nodes": 1}]}}}
        for options in ([], ["--quick"]):
            card = self.card(config, *options)
            self.assertEqual(card["recommended"], "moves")
            self.assertIn('Reason: "stays" gives the nodes of a join nothing', card["verdict"])
        text = self.words("capacity", config, "--fewest-nodes", "--quick")
        self.assertRegex(text, 'Recommended for .*: "moves" on')

    def test_lost_disk_rebuilds_the_fullest_node(self):
        settings = LIGHT | {"data_size": "1TB", "largest.share": 0.5, "challenge.min_requests": 0}
        cell = self.cell("orders", "by customer", "lost disk", **settings)
        (rebuild,) = cell["rebalance"]["operations"]
        self.assert_within(rebuild["planned_bytes"], cell["hotspot"]["storage"]["max"], 0.02)
        named = {"challenges.lost disk.events.0.crash": [0]}
        cell = self.cell("orders", "by customer", "lost disk", **settings, **named)
        self.assert_within(cell["rebalance"]["operations"][0]["planned_bytes"], cell["hotspot"]["storage"]["loads"][0],
                           0.05)


class Errors(CommandTest):
    def test_hourly_batch_query_is_judged(self):
        cell = self.cell(RARE_QUERY, "device", "batch queries", batch_queries="1/h")["challenge"]
        self.assertEqual((cell["brief_reason"], cell["batch"]["across"]["started"]), ("across fails", 1))
        cell = self.cell(RARE_QUERY, "device", "batch queries", batch_queries="1/h",
                         **{"clients.batch_timeout": "5min"})["challenge"]
        self.assertEqual((cell["holds"], cell["batch"]["across"]["succeeded"]), (1, 1))

    def test_hourly_batch_query_of_the_mix_is_judged_under_normal_load(self):
        cell = self.cell("orders", "by customer", **{"rates.batch": "1/h", "clients.batch_timeout": "1ms"})
        self.assertEqual(cell["challenge"]["reason"],
                         "the only batch request fails by timing out (clients.batch_timeout)")

    def test_batch_share_of_any_size_has_a_request_in_the_window(self):
        for share, seed in ((1e-9, 1), (3e-4, 1), (3e-4, 2), (3e-4, 3), (3e-4, 4)):
            cell = self.cell("analytics", "by client", "batch jobs", batch_jobs=share, seed=seed, **LIGHT)
            self.assertGreaterEqual(cell["challenge"]["batch"]["batch"]["succeeded"], 1)

    def test_rate_limit_holds_only_under_a_bound_on_errors(self):
        """It rejects 2,300 of the 3,000 requests/s."""
        cell = self.cell(RATE_LIMIT, "limit", "hot")["challenge"]
        self.assertRegex(cell["brief_reason"], r"^7\d% limited$")
        self.assertEqual(self.card(RATE_LIMIT)["result"], "none_holds")
        bounded = RATE_LIMIT | {"slo": ["errors < 90%"]}
        result = self.result(bounded, "limit", "hot")
        cell = result["metrics"]["challenge"]
        self.assertEqual((cell["holds"], cell["other_error_fraction"]), (1, 0))
        self.assert_within(cell["rate_limited_fraction"], 2300 / 3000, 0.03)
        self.assertEqual(result["demand"]["resource"], "cpu")
        self.assertLess(result["demand"]["peak"], 0.5)
        card = self.card(bounded)
        self.assertEqual(card["recommended"], "limit")
        self.assertIn("rejected by key_rate_limit", card["price"])

    def test_bound_on_all_errors_covers_the_rejections_of_one_operation(self):
        settings = {"nodes": 6, "rate": 1000, "store.limits.key_rate_limit": 20, "slo": ["errors < 20%"]}
        cell = self.cell("kv_store", "ring", "hot writes", **settings)
        self.assertGreater(cell["ops"]["put"]["error_fraction"], 0.4)
        self.assertEqual(cell["challenge"]["holds"], 1)

    def test_quota_of_a_product_fails_under_any_bound(self):
        config = RATE_LIMIT | {"slo": ["errors < 90%"]}
        cell = self.cell(config, "plain", "hot", cores=16, **{"store.limits.key_reads": "100/s"})["challenge"]
        self.assertEqual((cell["failure"], cell["peak_resource"]), ("overload", "key_rate"))

    def test_all_error_rates_cover_the_same_requests(self):
        cell = self.cell("time_series", "device", nodes=6, devices="100k", database="prometheus")
        rate = cell["challenge"]["error_fraction"]
        self.assertGreater(rate, 0.01)
        self.assertEqual(cell["requests"]["error_fraction"], rate)
        self.assert_within(cell["ops"]["write"]["error_fraction"], rate, 0.1)

    def test_request_in_flight_is_no_error(self):
        """Each get takes 300 ms, longer than the window."""
        cell = self.cell(TINY, "plain", service="300ms", cores=64, rate=100, **{"challenge.window": "250ms"})
        self.assertEqual(cell["requests"]["in_flight"], cell["requests"]["offered"])
        latency = cell["ops"]["get"]["latency_us"]
        self.assertEqual(cell["ops"]["get"]["error_fraction"], 0)
        self.assert_within(latency["p99"], 300_000, 0.02)


class ComparedDesigns(CommandTest):
    def stored_bytes(self, cards):
        files = [cell["file"] for card in cards for design in card["designs"] for cell in design["cells"]]
        return [json.loads((self.folder / "r" / file).read_text())["metrics"]["hotspot"]["storage"]["mean"]
                for file in files], files

    def test_more_replicas_store_more_and_rerun_alone(self):
        for system, design in (("kv_store", "ring"), ("orders", "by customer")):
            selection = [f"--design={design}", "--challenge=normal", "--over=replicas=3,5"]
            settings = LIGHT | SHORT | {"data_size": "9GB"}
            sizes, files = self.stored_bytes(self.cards(system, *selection, **settings))
            self.assert_within(sizes[0], 1e9, 0.001)
            self.assert_within(sizes[1], 5e9 / 3, 0.001)
            self.assertIn("data_size at RF 3", self.words("run", system, *selection, "--out=r", **settings))
            self.say("run", f"r/{files[1]}", "--out=again.json", seed=2)
            again = json.loads((self.folder / "again.json").read_text())
            self.assert_within(again["metrics"]["hotspot"]["storage"]["mean"], sizes[1], 0.001)

    def test_command_of_a_size_keeps_the_records(self):
        text = self.words("capacity", "kv_store", "--fewest-nodes", "--quick", "--design=ring", "--challenge=normal",
                          "--over=replicas=4,5", data_size="9GB", **LIGHT, **SHORT)
        self.assertIn("--set workload.data_size_replicas=3", text)

    def test_stated_replicas_are_those_of_the_size(self):
        cell = self.cell("kv_store", "ring", data_size="9GB", replicas=5, **LIGHT, **SHORT)
        self.assert_within(cell["hotspot"]["storage"]["mean"], 1e9, 0.001)

    def test_retention_is_a_condition(self):
        for system, design in (("time_series", "device"), ("analytics", "by client"), ("orders", "by customer"),
                               ("feed", "on read")):
            cards = self.cards(system, f"--design={design}", "--challenge=normal", "--over=retention=15d,25d",
                               **LIGHT, **SHORT)
            self.assertEqual([len(card["designs"]) for card in cards], [1, 1], system)

    def test_design_with_its_own_retention_has_no_rival(self):
        config = {"extends": "time_series", "designs": {"short": {"time_series": {"retention": "1d"}}}}
        selection = ["--design=short", "--design=device", "--challenge=normal"]
        cards = self.cards(config, *selection, **LIGHT, **SHORT)
        self.assertEqual([card["recommended"] for card in cards], ["device", "short"])
        self.assertIn('"short" at retention 1d', self.words("run", config, *selection, **LIGHT, **SHORT))

    def test_small_keys_never_pass_for_one_large_key(self):
        problem = TINY | {"challenges": {"join": {"events": [{"add_nodes": 2}]}}}
        for seed in (1, 2, 3):
            moved = self.cell(problem, "plain", "join", strategy="modulo", seed=seed)["challenge"]
            self.assertEqual(moved["failure"], "data_moved")
            self.assertEqual(moved["judged_moved_over_all"], moved["moved_over_all"])


if __name__ == "__main__":
    main()
