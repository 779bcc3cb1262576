#!/usr/bin/env python3
"""Goal: default settings give the right answer: one model, judged limits, and windows that cover the config.

Method: small problems against arithmetic, under fixed seeds, so there are no false positives."""
import json
import random
import statistics

from commands import SHORT, TINY, CommandTest, main

PLAIN = {name: TINY[name] for name in ("system", "cluster", "store", "workload")}
WRITES = {"mix": {"put": 1}, "value_size": "1KiB", "cluster.node.service.write_kib": "0s"}


class DefaultsTest(CommandTest):
    def run_of(self, config, **settings):
        return json.loads(self.say("run", config, "--json", "--out=r.json", **settings))

    def tiny(self, config=TINY, challenge="normal", **settings):
        return self.result(config, "plain", challenge, **settings)

    def mean_cpu(self, result):
        return result["demand"]["resources"]["cpu"]["mean"]

    def sized(self, config, *options, **settings):
        found = json.loads(self.say("capacity", config, "--json", "--fewest-nodes", "--quick", *options, **settings))
        return found["strategies"][0]["sized"]


class OneModel(DefaultsTest):
    def test_each_system_has_the_costs_of_its_problem(self):
        designs = {"kv_store": "ring", "time_series": "device", "feed": "hybrid", "video": "by video",
                   "analytics": "by client", "orders": "by customer"}
        for system, design in designs.items():
            for product in ({}, {"product": "vitess"}) if system != "analytics" else ({},):
                plain = self.run_of({"system": system, "duration": "10ms"} | product)["config"]
                cell = self.result(system, design, **SHORT, **product)["config"]
                self.assertEqual(plain["cluster"]["node"]["service"], cell["cluster"]["node"]["service"], system)

    def test_large_customer_stores_its_share_in_a_plain_run(self):
        metrics = self.run_of({"system": "orders", "duration": "10ms"}, nodes=12, replicas=1, data_size="1TB",
                              disk="1TB", largest={"count": 1, "share": 0.6})["metrics"]
        self.assert_within(metrics["limits"]["disk_size"]["value"], 1e12 * (0.6 + 0.4 / 12), 0.02)

    def test_post_costs_one_message_per_node_with_any_number_of_vnodes(self):
        for vnodes in (1, 128):
            post = self.result("feed", "on write", nodes=12, users="20k", rates={"post": 300}, vnodes=vnodes,
                               **SHORT | {"challenge.window": "500ms"})["demand"]["ops"]["post"]
            self.assert_within(post["cpu_us"], 12 * 12.8 + (post["replica_writes"] - 12) * 1.7, 0.05)

    def test_interval_of_the_writes_per_post_covers_their_mean(self):
        """Of 20 intervals at 95%, more than four miss with a probability of 0.3%."""
        posts = [self.result("feed", "on write", nodes=6, users="100k", rates={"post": 300}, seed=seed,
                             **SHORT | {"challenge.window": "1s"})["demand"]["ops"]["post"] for seed in range(20)]
        writes = [post["replica_writes"] for post in posts]
        half_widths = [post["replica_writes"] * post["half_width_over_mean"] for post in posts]
        mean = statistics.mean(writes)
        self.assertGreaterEqual(sum(abs(own - mean) <= half for own, half in zip(writes, half_widths)), 16)
        self.assertLess(statistics.median(half_widths), 5 * statistics.stdev(writes))

    def test_stored_sweep_over_a_dropped_setting_keeps_its_points_and_config(self):
        self.say("run", TINY | {"sweep": {"grid": {"/seed": [1, 2]}}}, "--out=r", **SHORT)
        file = self.folder / "r" / "summary.json"
        old = json.loads(file.read_text().replace('"/seed"', '"/store/warm_node_caches"')) | {"format": 4}
        file.write_text(json.dumps(old))
        now = json.loads(self.say("migrate", "r/summary.json"))
        self.assertEqual((now["earlier_config"], now["points"]), (old["config"], old["points"]))


class Limits(DefaultsTest):
    def test_reserve_for_compaction_replaces_the_headroom_of_the_disk(self):
        for reserve, nodes in (({}, 51), ({"cluster.node.disk.reserve": 0}, 33)):
            sized = self.sized("kv_store", "--design=ring", "--challenge=normal", product="cassandra", cores=8,
                               rate="2k", data_size="100TB", disk="4TB", **reserve)
            self.assertEqual(sized["nodes"], nodes)

    def test_join_fails_if_new_writes_outpace_its_throttle(self):
        """The new node gets a seventh of 600 KiB/s."""
        config = TINY | {"challenges": {"join": {"events": [{"add_nodes": 1}]}}}
        for throttle, failure in (("50kB/s", "stalled_migration"), ("1MB/s", "none")):
            cell = self.tiny(config, "join", throttle=throttle, **WRITES, **{
                "store.rebalance.receive_throttle": throttle, "store.rebalance.throttle_new_writes": True})
            self.assertEqual(cell["metrics"]["challenge"]["failure"], failure)


class Windows(DefaultsTest):
    def test_compaction_and_snapshots_count_at_any_phase(self):
        """Each node takes 100 writes/s of 1 ms, so the next compaction may be ten minutes away."""
        for work, demand in (({"cluster.node.compaction": {"write_kib": "3ms"}}, 0.4),
                             ({"cluster.node.snapshot": {"every": "60s", "work": "30s"}}, 0.6)):
            result = self.tiny(**WRITES, **work, **{"challenge.window": "5s"})
            self.assert_within(self.mean_cpu(result), demand, 0.06)
            self.assertEqual(result["metrics"]["challenge"]["holds"], 1)

    def test_compaction_beyond_the_capacity_fails(self):
        cell = self.tiny(**WRITES, **{"cluster.node.compaction": {"write_kib": "12ms"}})["metrics"]["challenge"]
        self.assertIn("backlog", cell["failures"])

    def test_late_flash_crowd_is_in_the_window_and_a_second_one_leaves_it_undecided(self):
        crowd = {"at": "1h", "for": "1min", "share": 0.5}
        result = self.tiny(**{"workload.keys.flash": [crowd]})
        self.assert_within(result["demand"]["peak"], 0.3 + 0.05, 0.1)
        cell = self.tiny(**{"workload.keys.flash": [crowd, crowd | {"at": "2h"}]})["metrics"]["challenge"]
        self.assertEqual(cell["failure"], "undecided")
        self.assertIn("/workload/keys/flash/1/at", cell["reason"])

    def test_window_follows_a_slow_ramp(self):
        """A creator with 40% of the requests has them on three nodes, at 0.5 ms or more each."""
        rising = {"rising.share": 0.4, "rate": 2000}
        slow, quick = (self.result("video", "by creator", **rising, **{"rising.over": over})["demand"]["peak"]
                       for over in ("1h", "1ms"))
        self.assertGreater(quick, 0.4 * 2000 * 0.0005 / 3)
        self.assert_within(slow, quick, 0.2)

    def test_window_covers_a_long_pane_or_is_undecided(self):
        """100 clients have one dashboard write per pane."""
        small = {"rates": {"event": 500}, "clients": 100, "zipf": 0, "challenge.min_requests": 0}
        cell = self.cell("analytics", "by client", **small, **{"analytics.pane": "10s"})
        self.assertEqual(cell["challenge"]["holds"], 1)
        self.assert_within(cell["analytics"]["count_writes"], 100, 0.05)
        cell = self.cell("analytics", "by client", **small, **{"analytics.pane": "1h"})
        self.assertEqual(cell["challenge"]["failure"], "undecided")

    def test_window_follows_the_first_merges_of_late_points_or_is_undecided(self):
        late = {"rate": 300, "devices": 1000, "time_series.late_share": 0.01, "time_series.late_by": "3h"}
        cell = self.cell("time_series", "device", **late, **{"time_series.merge_after": "40s"})
        self.assertGreaterEqual(cell["challenge"]["window_start_s"], 40)
        cell = self.cell("time_series", "device", **late, **{"time_series.merge_after": "1h"})
        self.assertEqual(cell["challenge"]["failure"], "undecided")

    def test_random_crashes_have_their_mean_share_of_nodes_down(self):
        quick = {"cluster.failure_detection": "100ms"}
        cell = self.tiny(faults=[{"of": "node", "mtbf": "2h", "mttr": "1h"}], **quick)["metrics"]["challenge"]
        self.assert_within(cell["error_fraction"], 1 / 3, 0.15)
        for mtbf, failure in (("2h", "undecided"), ("3650d", "none")):
            cell = self.tiny(faults=[{"of": "zone", "mtbf": mtbf, "mttr": "1h"}], **quick)["metrics"]["challenge"]
            self.assertEqual(cell["failure"], failure)

    def test_rare_posts_fail_normal_load_only_if_they_block_the_nodes(self):
        """At 10 us per entry, 600,000 followers keep six cores busy for 3 s. A window of 600 s has 5% errors."""
        load = {"nodes": 6, "rates": {"post": 40, "home": 400}, "database": "cassandra", "service.put": "10us"}
        for entry, holds in (("10us", 0), ("100ns", 1)):
            cell = self.cell("feed", "on write", **load, **{"service.multi_put": entry})["challenge"]
            self.assertEqual((cell["holds"], cell["rare_request"]), (holds, "" if holds else "post"))

    def test_runs_and_sizes_find_the_late_peak_of_a_trace(self):
        """3,000 requests/s of 1 ms for 10 s need four cores with headroom."""
        rng, time, rows = random.Random(1), 0.0, ["time,key"]
        while time < 200:
            rows.append(f"{time:.6f},k{rng.randrange(10000)}")
            time += rng.expovariate(3000 if 150 <= time < 160 else 50)
        (self.folder / "t.csv").write_text("\n".join(rows))
        config = PLAIN | {"workload": {"mix": {"get": 1},
                                       "trace": {"file": "t.csv", "columns": {"time": "time", "key": "key"}}}}
        self.assertGreater(self.run_of(config)["metrics"]["requests"]["offered"], 30000)
        self.assertEqual(self.sized(config, zones=1)["nodes"], 4)


class Assumptions(DefaultsTest):
    def rates(self, *options, **settings):
        self.say("run", "kv_store", "--design=ring", "--challenge=normal", "--out=r", *options, **SHORT, **settings)
        return {json.loads(file.read_text())["config"]["workload"]["arrivals"]["rate"]
                for file in (self.folder / "r").glob("0*.json")}

    def test_assumed_rate_follows_the_smallest_cluster_but_a_stated_one_does_not(self):
        self.assertEqual(self.rates("--over=nodes=6,15"), self.rates(rate=7200))
        self.assertEqual(self.rates(nodes=6, cores=8), self.rates(rate=36000))
        self.assertEqual(self.rates(nodes=6, rate=9000), self.rates(rate=9000))

    def test_size_keeps_the_rate_of_the_problem(self):
        options = ("kv_store", "--design=ring", "--challenge=normal")
        self.assertEqual(self.sized(*options, nodes=6)["nodes"], self.sized(*options)["nodes"])

    def test_load_gives_all_designs_the_rate_of_the_most_efficient(self):
        config = TINY | {"workload": {"mix": {"get": 1}, "keys": TINY["workload"]["keys"]},
                         "designs": {"slow": {"service": "1500us"}, "plain": {}}}
        designs = self.card(config, load="40%")["designs"]
        means = [self.mean_cpu(json.loads((self.folder / "r" / d["cells"][0]["file"]).read_text())) for d in designs]
        self.assert_within(min(means), 0.4, 0.06)
        self.assert_within(max(means), 0.6, 0.06)

    def test_assumed_hot_keys_do_not_decide_the_size_for_a_stated_load(self):
        """Half of 36k ops/s on one key need four cores, and its replicas have three."""
        own = {"extends": "kv_store", "workload": {"rates": {"get": "36k/s"}},
               "challenges": dict.fromkeys(["range scans", "zone outage", "lost disk", "join", "leave", "after leave",
                                            "cache flush", "hot writes"])}
        sized = self.sized(own, "--design=ring")
        self.assertEqual(sized["nodes"], self.sized(own, "--design=ring", "--challenge=normal")["nodes"])
        self.assertEqual(sized["failed_hot_keys"], ["hot reads"])
        self.say("capacity", own, "--fewest-nodes", "--quick", "--design=ring", status=3, hot_reads="50%")

    def test_default_partitions_follow_a_large_cluster(self):
        for strategy in ("range", "directory"):
            metrics = self.run_of(PLAIN | {"duration": "1s", "warmup": "0s"}, nodes=600, keys="60M", replicas=1,
                                  strategy=strategy)["metrics"]
            per_partition = metrics["hotspot"]["partition"]["mean"]
            self.assert_within(metrics["requests"]["offered"] / per_partition, 32 * 600, 0.02)

    def test_default_partitions_of_a_log_follow_a_large_cluster(self):
        metrics = self.run_of(PLAIN | {"duration": "1s", "warmup": "0s"}, nodes=600, keys="60M", replicas=1,
                              strategy="kafka")["metrics"]
        self.assert_within(metrics["requests"]["offered"] / metrics["hotspot"]["partition"]["mean"], 4 * 600, 0.02)
        config = self.run_of({"system": "analytics", "duration": "10ms"}, nodes=600)["config"]
        self.assertEqual(config["analytics"]["partitions"], 4 * 600)


class Searches(DefaultsTest):
    def test_rate_with_headroom_counts_a_crash_as_an_event_and_as_a_challenge(self):
        """Two of three cores remain, and each serves 1,000 reads/s."""
        crash = {"at": "0s", "crash": [0]}
        config = PLAIN | {"workload": {"mix": {"get": 1}, "keys": TINY["workload"]["keys"]}}
        for form in ({"events": [crash], "warmup": "1s", "duration": "6s"},
                     {"challenges": {"crash": {"events": [crash]}}, "challenge": {"window": "5s"}}):
            found = json.loads(self.say("capacity", config | form, "--json", "--seeds=1", nodes=3, replicas=3, rate=500,
                                        **{"consistency": "ONE", "cluster.failure_detection": "100ms"}))
            self.assert_within(found["strategies"][0]["rate_with_headroom_per_s"], 0.8 * 2000, 0.08)


if __name__ == "__main__":
    main()
