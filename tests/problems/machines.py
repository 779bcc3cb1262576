#!/usr/bin/env python3
"""Goal: a machine's overheads, limits and known throughput decide cells and sizes, and a size says what it omits.

Method: closed forms, under seed 1, so nothing fails by chance. Windows have at least 5,000 requests, whose count
varies by 1.4%; rates are compared within 5%, and stored bytes within 1%."""
import json

from commands import SHORT, TINY, CommandTest, main

# Each put stores 100 kB on one of six nodes: 60 MB/s each.
LARGE_WRITES = TINY | {"cluster": {"nodes": 6, "node": {"cores": 1, "service": {"put": "10us", "write_kib": "0s"}}},
                       "workload": TINY["workload"] | {"arrivals": {"rate": 3600}, "mix": {"put": 1},
                                                       "value_size": "100kB"}}
SYSTEM_DESIGNS = {"kv_store": "ring", "time_series": "device", "feed": "on write", "video": "by video",
                  "analytics": "by client", "orders": "by customer"}


def stored_bytes(metrics):
    return sum(metrics["hotspot"]["storage"]["loads"])


class Machines(CommandTest):
    def size(self, config, design, *options, **settings):
        return self.words("capacity", config, "--fewest-nodes", "--quick", "--design", design, "--challenge=normal",
                          *options, **settings)

    def test_each_record_stores_its_overhead(self):
        metrics = self.cell(TINY, "plain", value_size="8B", record_overhead="72B")
        self.assert_within(stored_bytes(metrics), 20_000 * 80, 0.01)
        self.assert_within(stored_bytes(self.cell(TINY, "plain", value_size="8B")), 20_000 * 8, 0.01)

    def test_small_redis_keys_outgrow_a_memory_that_holds_their_values(self):
        settings = SHORT | {"product": "redis_cluster", "keys": "100M", "value_size": "32B", "shards": 3,
                            "memory": "2GB", "rate": "5k"}
        self.assertFalse(self.cell("kv_store", "ring", **settings)["challenge"]["holds"])
        self.assertTrue(self.cell("kv_store", "ring", record_overhead="0B", **settings)["challenge"]["holds"])
        self.assertIn("of overhead per record",
                      self.words("run", "kv_store", "--design=ring", "--challenge=normal", **settings))

    def test_data_size_includes_the_overhead(self):
        for system in ("kv_store", "orders"):
            with self.subTest(system):
                metrics = self.cell(system, SYSTEM_DESIGNS[system], data_size="3GB", record_overhead="1kB", **SHORT)
                self.assert_within(stored_bytes(metrics), 3e9, 0.01)

    def test_overhead_of_compressed_points_is_reported_as_unused(self):
        self.say("check", "time_series", record_overhead="1kB")
        self.assertIn("record_overhead", self.notes)

    def test_demand_on_the_disk_is_the_bytes_written_over_its_bandwidth(self):
        for scheme in ("leaderless", "raft"):
            for bandwidth, demand in (("120MB/s", 0.5), ("30MB/s", 2)):
                with self.subTest(scheme=scheme, bandwidth=bandwidth):
                    result = self.result(LARGE_WRITES, "plain", **{"disk.write_bandwidth": bandwidth,
                                                                   "store.replication.scheme": scheme})
                    self.assertEqual(result["demand"]["resource"], "disk_writes")
                    self.assert_within(result["demand"]["resources"]["disk_writes"]["mean"], demand, 0.05)
                    self.assertEqual(bool(result["metrics"]["challenge"]["holds"]), demand < 1)

    def test_writes_queue_at_the_disk_as_in_an_md1_queue(self):
        # At 50% utilization, the mean wait is half a service time. The CPU's 30 us overlap with it.
        slow, fast = (self.cell(LARGE_WRITES, "plain", **{"disk.write_bandwidth": bandwidth,
                                                          "cluster.network.bandwidth": 0})["ops"]["put"]
                      for bandwidth in ("120MB/s", "0B/s"))
        self.assert_within(slow["latency_us"]["completed"]["mean"] - fast["latency_us"]["completed"]["mean"],
                           1.5 * 833, 0.1)

    def test_sizing_checks_the_bytes_written_or_says_that_it_did_not(self):
        self.assertRegex(self.size(LARGE_WRITES, "plain"), r"Disk writes up to 1\d\d MiB/s per node, unchecked")
        text = self.size(LARGE_WRITES, "plain", **{"disk.write_bandwidth": "65MB/s"})
        self.assertRegex(text, "on 9 nodes .* limited by disk write bandwidth")
        self.assertNotIn("unchecked", text)

    def test_size_that_space_limits_gives_the_nodes_with_a_reserve_for_compaction(self):
        text = self.size("kv_store", "ring", product="cassandra", rate="1k", data_size="40TB", disk="4TB", vnodes=256)
        # 40 TB take 20 disks at 50%; the fullest node and three zones add to that.
        self.assertRegex(text, "on 2[14] nodes .* keeps 50% of each disk free")
        self.assertNotIn("Accuracy", text)

    def test_series_beyond_the_memory_fail_at_their_default_or_stated_size(self):
        settings = SHORT | {"memory": "20MB", "time_series.preset": "mimir", "nodes": 6, "devices": "10k"}
        self.assertFalse(self.cell("time_series", "device", **settings)["challenge"]["holds"])
        # 100,000 series with three replicas on six nodes.
        result = self.result("time_series", "device", **settings, **{"time_series.series_memory": "1kB"})
        self.assertFalse(result["metrics"]["challenge"]["holds"])
        self.assert_within(result["demand"]["resources"]["memory_space"]["mean"], 50e6 / 20e6, 0.01)

    def test_node_rate_is_the_only_cost_of_replica_reads_and_writes(self):
        for product in ("generic", "cassandra", "mongodb"):
            for value_size in ("100B", "64KiB"):
                with self.subTest(product=product, value_size=value_size):
                    result = self.result("kv_store", "ring", product=product, value_size=value_size, cores=4, zipf=0,
                                         keys="100k", node_rate="35k", rates={"get": 4000, "put": 4000})
                    for op in result["demand"]["ops"].values():
                        self.assert_within(op["cpu_us"], (op["replica_reads"] + op["replica_writes"]) * 4e6 / 35e3,
                                           0.05)

    def test_node_rate_applies_in_every_system(self):
        for system, design in SYSTEM_DESIGNS.items():
            with self.subTest(system):
                costs = self.result(system, design, node_rate="20k", **SHORT)["demand"]["costs"]
                self.assertEqual({"coordinate", "write_kib"} & set(costs), set())
                self.assertNotIn("warning", self.notes)

    def test_swept_cores_keep_the_speed_that_node_rate_implies(self):
        self.say("run", TINY, "--over=cores=2,4", "--out=r", node_rate="1k")
        means = [json.loads(file.read_text())["demand"]["resources"]["cpu"]["mean"]
                 for file in sorted((self.folder / "r").glob("0*.json"))]
        self.assert_within(means[0], 2 * means[1], 0.01)

    def test_node_rate_is_that_of_the_classes_if_only_they_state_cores(self):
        config = LARGE_WRITES | {"cluster": {"nodes": 6}}
        result = self.result(config, "plain", node_rate="2k", **{"cluster.classes": [{"count": 6, "cores": 16}]})
        self.assert_within(result["demand"]["resources"]["cpu"]["mean"], 3600 / 6 / 2000, 0.05)
        unequal = {"cluster.classes": [{"count": 3, "cores": 16}, {"count": 3, "cores": 8}]}
        self.assertIn("per core", self.say("check", config, status=2, node_rate="2k", **unequal))

    def test_node_rate_counts_each_event_of_a_batch(self):
        single, batched = (self.result("analytics", "by client", node_rate="20k", write_batch=batch)["demand"]
                           for batch in (1, 20))
        self.assertNotIn("warning", self.notes)
        event = batched["ops"]["event"]
        self.assert_within(event["replica_writes"], 20 * single["ops"]["event"]["replica_writes"], 0.2)
        self.assertGreater(event["cpu_us"], 0.95 * event["replica_writes"] * 1e6 / 20e3)

    def test_node_rate_at_swept_value_sizes_warns(self):
        self.say("check", TINY, "--over=value_size=1KiB,200KiB", node_rate="20k")
        self.assertIn("larger values take no more CPU time", " ".join(self.notes.split()))

    def test_estimate_and_diagnosis_of_a_single_run_follow_the_write_bandwidth(self):
        plain = {name: value for name, value in LARGE_WRITES.items()
                 if name not in ("designs", "challenge", "challenges")} | {"duration": "2s"}
        self.say("run", plain, "--out=r.json", **{"disk.write_bandwidth": "120MB/s", "service": "100us"})
        result = json.loads((self.folder / "r.json").read_text())
        self.assert_within(result["metrics"]["hotspot"]["max_throughput_per_s"],
                           3600 / result["demand"]["resources"]["disk_writes"]["max"], 0.05)
        said = self.words("run", plain, "--out=s.json", **{"disk.write_bandwidth": "30MB/s"})
        self.assertIn("disk write bandwidth: the most loaded disk needs", said)
        self.assertNotIn("memory", self.notes)

    def test_invalid_node_rate_is_refused(self):
        self.assertIn("from 1 to 10M per core", self.say("check", "kv_store", status=2, node_rate=0))
        self.assertIn("node_rate", self.say("check", "kv_store", status=2, node_rate="fast"))
        self.assertIn("per core", self.say("run", "kv_store", "--over=cores=2,4", status=2, node_rate="35k"))
        self.assertIn("conflicts with", self.say("check", "kv_store", status=2, node_rate="35k", service="1ms"))

    def test_size_gives_the_known_error_only_of_default_costs(self):
        load = {"rate": "30k", "cores": 2, "zipf": 0}
        self.assertRegex(self.size("kv_store", "ring", product="cassandra", **load),
                         r"Accuracy default cassandra service times decide this size. In \d+ published benchmarks")
        self.assertIn("They are untested", self.size("kv_store", "ring", database="rocksdb", **load | {"rate": "400k"}))
        self.assertNotIn("Accuracy", self.size("kv_store", "ring", product="cassandra", node_rate="10k", **load))


if __name__ == "__main__":
    main()
