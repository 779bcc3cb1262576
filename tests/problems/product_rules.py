#!/usr/bin/env python3
"""Goal: products fail, restart and limit requests by their own rules. Method: seed 1, against the times and sizes of
real servers and of their sources. Tolerances on counts are at least four standard errors."""
import json

from commands import CommandTest, main

RATE = 300


def writes(product=None, duration="70s", **more):
    config = {"duration": duration, "warmup": "0s", "clients": {"retries": 0},
              "workload": {"arrivals": {"rate": RATE}, "keys": {"count": "10k", "distribution": "uniform"},
                           "mix": {"put": 1}}}
    return config | ({"product": product} if product else {}) | more


def crash(lasts):
    return [{"at": "5s", "crash": [0], "for": lasts}]


class RuleTest(CommandTest):
    def metrics(self, config, **settings):
        return json.loads(self.say("run", config, "--json", "--out=r.json", **settings))["metrics"]


class Restarts(RuleTest):
    def redis(self, replicas, lasts):
        return self.metrics(writes("redis_cluster", events=crash(lasts), cluster={"shards": 3}), replicas=replicas)

    def test_redis_master_serves_two_seconds_after_a_short_restart(self):
        for replicas in (1, 2):
            for downtime_s in (2, 10):
                metrics = self.redis(replicas, f"{downtime_s}s")
                self.assertEqual(metrics["replication"]["leaders"]["elections"], 0)
                self.assertAlmostEqual(metrics["replication"]["failover"]["longest_s"], downtime_s + 2)
                self.assert_within(metrics["requests"]["failed"]["total"], (downtime_s + 2) * RATE / 3, 0.2)

    def test_redis_fails_over_after_the_masters_agree(self):
        replication = self.redis(2, "60s")["replication"]
        self.assertEqual(replication["leaders"]["elections"], 1)
        self.assertAlmostEqual(replication["failover"]["longest_s"], 20.25, delta=0.25)

    def test_redis_holds_a_failed_master_down(self):
        metrics = self.redis(1, "25s")
        self.assertAlmostEqual(metrics["replication"]["failover"]["longest_s"], 27)
        # A third until 19.5 s, all until the master serves again, and then the others' two thirds until 49.5 s.
        self.assert_within(metrics["requests"]["failed"]["total"], RATE * (19.5 / 3 + 7.5 + 22.5 * 2 / 3), 0.05)

    def test_only_member_needs_no_election(self):
        for product in ("mongodb", "cockroachdb", "vitess"):
            replication = self.metrics(writes(product, events=crash("2s")), replicas=1)["replication"]
            self.assertEqual((replication["leaders"]["elections"], replication["failover"]["longest_s"]), (0, 2))

    def test_pause_of_the_only_member_is_time_without_a_leader(self):
        config = writes("mongodb", events=[{"at": "5s", "pause": [0], "for": "30s"}], clients={"timeout": "40s"})
        self.assertEqual(self.metrics(config, replicas=1)["replication"]["failover"]["longest_s"], 30)

    def test_patroni_keeps_a_primary_that_restarts_within_its_ttl(self):
        for lasts, elections in (("10s", 0), ("40s", 1)):
            metrics = self.metrics(writes("citus", events=crash(lasts)))
            self.assertEqual(metrics["replication"]["leaders"]["elections"], elections)


class Leaders(RuleTest):
    KAFKA = {"cluster.node.database": "kafka", "store.replication.scheme": "primary_backup", "strategy": "kafka",
             "nodes": 3}

    def test_dead_backup_leaves_all_in_sync_sets_at_once(self):
        metrics = self.metrics(writes(duration="30s", events=crash("60s")), **self.KAFKA, rate=100)
        self.assertLess(max(metrics["timeline"]["p99_us"][16:]), 10_000)

    def test_leaders_return(self):
        for duration, settings in (("6min", self.KAFKA), ("3min", {"product": "cockroachdb", "nodes": 3})):
            def imbalance(**more):
                config = writes(duration=duration, events=crash("20s"))
                return self.metrics(config, rate=50, **settings, **more)["replication"]["leaders"]["max_over_mean"]
            self.assertLess(imbalance(), 1.1)
            self.assertGreater(imbalance(**{"store.replication.return_leaders_every": "1h"}), 1.4)

    def test_planner_by_load_moves_leaders(self):
        config = writes("cockroachdb", "60s", cluster={"nodes": 3},
                        store={"placement": {"partitions": 1, "load_splits_per_core": 0},
                               "rebalance": {"planner": "greedy", "by": "load", "split": {"above_rate": 50}}})
        metrics = self.metrics(config)
        # Every node has every range, so only leaders can move. At most three of the eight remain on one node.
        self.assertEqual((metrics["rebalance"]["splits"], metrics["rebalance"]["moves"]), (7, 0))
        self.assertLess(metrics["replication"]["leaders"]["max_over_mean"], 1.25)


class MissedWrites(RuleTest):
    def cassandra(self, **settings):
        config = writes("cassandra", events=crash("20s"), cluster={"nodes": 3})
        return self.metrics(config, **settings)["replication"]

    def test_coordinator_keeps_a_hint_for_each_missed_write(self):
        replication = self.cassandra()
        self.assert_within(replication["hints"]["delivered"], 20 * RATE, 0.06)
        self.assertEqual(replication["hints"]["waiting"], 0)
        # Delivery starts within the interval of 10 s, and sends 1 MiB/s.
        streaming_s = 20 * RATE / 1024
        self.assertTrue(0.9 * streaming_s < replication["catch_up"]["longest_s"] < 10 + 1.1 * streaming_s)

    def test_node_never_catches_up_without_hints(self):
        replication = self.cassandra(**{"store.replication.hinted_handoff": False})
        self.assertEqual(replication["catch_up"]["longest_s"], "Infinity")

    def test_follower_catches_up_from_the_log(self):
        metrics = self.metrics(writes("mongodb", events=[{"at": "5s", "crash": [1], "for": "10s"}]))
        # The leader retries at least once a second.
        self.assertLess(metrics["replication"]["catch_up"]["longest_s"], 1.2)

    def test_quorum_reads_repair(self):
        replication = self.cassandra(**{"store.replication.hinted_handoff": False,
                                        "workload.mix": {"get": 1, "put": 1}})
        self.assertGreater(replication["read_repair"]["copies_mended"], 100)


class HotKeys(RuleTest):
    def test_dynamodb_throttles_writes_beyond_a_keys_limit(self):
        config = {"product": "dynamodb", "duration": "10s", "clients": {"retries": 0},
                  "workload": {"rates": {"put": "4k/s"}, "largest": {"count": 1, "share": 0.4}, "value_size": "1kB"}}
        self.assert_within(self.metrics(config)["requests"]["error_fraction"], 600 / 4000, 0.1)
        self.assertEqual(self.metrics(config, **{"store.limits.throttles": False})["requests"]["error_fraction"], 0)

    def test_merged_reads_of_one_key_take_less_than_a_core(self):
        config = {"product": "vitess", "duration": "5s",
                  "cluster": {"shards": 1, "node": {"cores": 8, "service": "1ms"}},
                  "workload": {"rates": {"get": "4k/s"}, "keys": {"count": 1}}}
        # A read of 1 ms starts a quarter of a millisecond after the last has ended.
        self.assert_within(self.metrics(config)["hotspot"]["node"]["max"], 0.8 / 8, 0.05)
        unmerged = self.metrics(config, **{"store.replication.merges_reads": False})
        self.assert_within(unmerged["hotspot"]["node"]["max"], 4 / 8, 0.05)


class RecordSizes(RuleTest):
    def assert_sizes(self, product, measured, **settings):
        for value, record in measured.items():
            metrics = self.metrics(writes(product, "100ms"), value_size=f"{value}B", **settings)
            self.assert_within(metrics["hotspot"]["storage"]["mean"] / 10_000, record, 0.02)

    def test_redis_rounds_to_size_classes(self):
        self.assert_sizes("redis_cluster", {32: 155, 100: 218, 400: 554, 1000: 1130, 1024: 1386, 4096: 5226,
                                            16384: 20587}, nodes=1, replicas=1)

    def test_postgresql_fills_pages(self):
        self.assert_sizes("postgresql", {400: 488, 1024: 1204, 1400: 1671, 2048: 2877, 4096: 5629, 16384: 17201})


class ListedSlots(RuleTest):
    def test_trace_keys_go_to_the_masters_of_their_slots(self):
        ranges = ["0-99 12000-12999", "100-11999", "13000-16383"]
        (self.folder / "nodes.txt").write_text("".join(
            f"{str(i) * 40} 10.0.0.{i + 1}:6379@16379 master - 0 0 {i} connected {slots}\n"
            for i, slots in enumerate(ranges)))
        # CLUSTER KEYSLOT gives 12182 for foo, and 5061 for bar.
        (self.folder / "t.csv").write_text("time,key\n" + "".join(
            f"{i / 100},{'bar' if i % 4 == 0 else 'foo'}\n" for i in range(200)))
        config = {"duration": "2s", "warmup": "0s", "store": {"shards": {"file": "nodes.txt"}},
                  "workload": {"trace": {"file": "t.csv", "columns": {"time": "time", "key": "key"}}}}
        first, second, third = self.metrics(config)["hotspot"]["node_requests"]["loads"]
        self.assertEqual((round(first / second), third), (3, 0))


class Overloads(RuleTest):
    def test_lasting_overload_is_skipped_with_the_errors_of_the_full_run(self):
        config = {"duration": "60s", "cluster": {"nodes": 40},
                  "workload": {"rates": {"get": "100k/s"}, "keys": {"distribution": {"zipf": 1.3}}}}
        sampled = json.loads(self.say("run", config, "--json", "--out=r.json"))
        full = self.metrics(config, duration="4s", warmup="2s", detail="all")["requests"]["error_fraction"]
        self.assertLess(sampled["sampling"]["simulated_s"], 10)
        self.assert_within(sampled["metrics"]["requests"]["error_fraction"], full, 0.2)

    def test_timeline_ends_early_unless_an_event_can_relieve_it(self):
        config = {"cluster": {"nodes": 3, "node": {"cores": 1, "service": "1ms"}},
                  "workload": {"rates": {"get": "2k/s"}}}
        for last, is_cut_short in (("20s: slow node 0 2x", True), ("20s: join=100%", False), ("20s: rate=0.1x", False)):
            metrics = self.metrics(config | {"timeline": ["3s: crash node 1 for 1s", last]})
            self.assertEqual(metrics["recovery"]["is_cut_short"], is_cut_short)
            self.assertEqual(metrics["window"]["end_s"] < 5, is_cut_short)


if __name__ == "__main__":
    main()
