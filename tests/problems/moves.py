#!/usr/bin/env python3
"""Goal: a move takes the time that the product's rules give, and the output names what sets it. Method: closed forms
for an even placement under seed 1. Tolerances are at least four standard errors, so false positives are negligible."""
from commands import SHORT, CommandTest, main

DATA = 70e9
# Each of six nodes sends a sixth of the 10 GB that a seventh gets.
GROWS = {
    "system": "kv_store",
    "cluster": {"nodes": 6, "node": {"cores": 1}},
    "store": {"replication": {"replicas": 1}, "placement": {"strategy": "jump"}, "rebalance": {"throttle": "1MB"}},
    "workload": {"arrivals": {"rate": 60}, "mix": {"get": 1}, "data_size": "70GB", "value_size": "1kB",
                 "keys": {"distribution": "uniform"}},
    "challenge": {"at": "10ms", "adapt": "0s", "window": "2s", "min_requests": 0},
    "designs": {"plain": {}},
    "challenges": {"join": {"strength": {"name": "join", "of": "events.0.add_nodes"}, "events": [{"add_nodes": 1}]}},
}
JOIN = ["--design=plain", "--challenge=join"]
UNTHROTTLED = {"throttle": "unlimited"}
SERIAL = {"store.rebalance.serial_joins": True}
# A seventh of these 3.5 MB/s is for the new node.
WRITES = {"workload.mix": {"get": 0, "put": 1}, "rate": 3500, "cluster.node.database": "kafka",
          "store.rebalance.on_join": "move"}
CASSANDRA = {"product": "cassandra", "nodes": 12, "cores": 8, "rate": 500, "data_size": "12TB"}


class MoveTest(CommandTest):
    def join(self, **settings):
        return self.cell(GROWS, "plain", "join", **settings)["rebalance"]["join"]


class Limits(MoveTest):
    def assert_limit(self, settings, name, time_s, words):
        join = self.join(**settings)
        self.assertEqual((join["bottleneck"]["name"], join["throttle_bytes"]), (name, None))
        self.assert_within(join["time_s"], time_s, 0.15)
        self.assertIn("limited by " + words, self.words("run", GROWS, *JOIN, "--out=r", **settings))

    def test_throttle_adds_no_metrics(self):
        join = self.join()
        self.assert_within(join["time_s"], DATA / 42 / 1e6, 0.05)
        self.assertEqual((join["throttle_bytes"], join["at_receiver"]), (1e6, 0))
        self.assertFalse({"bottleneck", "serial", "new_writes"} & set(join))

    def test_throttle_is_named_in_its_own_unit(self):
        self.assertIn("limited by 3MiB/s from a node", self.words("run", GROWS, *JOIN, throttle="3MiB"))

    def test_cpu(self):
        self.assert_limit(UNTHROTTLED | {"cluster.node.service.stream": "40us"}, "cpu", DATA / 7 / 1024 * 40e-6,
                          "the CPU cost of streaming, 40us per KiB")

    def test_network(self):
        self.assert_limit(UNTHROTTLED | {"cluster.network.bandwidth": "80Mbit/s"}, "network", DATA / 7 / 10e6,
                          "a node's network interface")

    def test_disk(self):
        self.assert_limit(UNTHROTTLED | {"cores": 4, "cluster.node.disk.write_bandwidth": "5MB/s"}, "disk",
                          DATA / 7 / 5e6, "a node's disk")

    def test_concurrent_senders(self):
        self.assert_limit({"store.rebalance.moves_at_once": 2}, "concurrent_senders", DATA / 7 / 2e6,
                          "the number of concurrent senders")

    def test_calls_of_a_migration_tool(self):
        settings = {"throttle": "1GB", "store.rebalance.batch": 1, "cluster.topology.zones": 1,
                    "cluster.topology.racks": 1, "cluster.network.same_zone": "100us",
                    "cluster.network.same_rack": "100us"}
        self.assert_limit(settings, "handover", DATA / 42 / 1000 * 600e-6, "the calls and handovers")

    def test_every_command_names_the_limit(self):
        limit = r"limited by 1MB/s from a node \(throttle\)"
        single = {k: v for k, v in GROWS.items() if k not in ("challenge", "challenges", "designs")}
        single |= {"duration": "2s", "warmup": "100ms", "events": [{"at": "200ms", "add_nodes": 1}]}
        self.assertRegex(self.words("run", single), r"Join time about 2\dm \d+s, " + limit)
        self.assertRegex(self.words("run", single, "--over", "data_size=70GB,140GB"),
                         r"Times of moves: join 2\dmin to 5\dmin; " + limit)
        self.assertRegex(self.words("capacity", GROWS, *JOIN, "--fewest-nodes"), "Join time about .*, " + limit)


class SerialJoins(MoveTest):
    def test_each_node_receives_more_than_its_final_share(self):
        settings = {"join": 3, "throttle": "10MB", "store.rebalance.receive_throttle": "1MB"}
        self.assert_within(self.join(**settings)["time_s"], DATA / 9 / 1e6, 0.05)
        join = self.join(**settings, **SERIAL)
        self.assert_within(join["time_s"], DATA * (1 / 7 + 1 / 8 + 1 / 9) / 1e6, 0.05)
        self.assertEqual(join["serial"]["joins"], 3)

    def test_earlier_nodes_help_to_send(self):
        self.assert_within(self.join(join=6, **SERIAL)["time_s"], DATA * (1 / 6 - 1 / 12) / 1e6, 0.1)

    def test_cassandra_fills_one_zone_after_the_other(self):
        # Four nodes at 24 MiB/s send a fifth of their zone's 4 TB.
        one_s = 4e12 / 5 / 4 / (24 << 20)
        for settings, joins in (({"join": 1, "throttle": "24MiB"}, 1), ({"join": 3}, 3),
                                ({"join": 3, "store.rebalance.serial_joins": False}, 1)):
            join = self.cell("kv_store", "ring", "join", **CASSANDRA, **settings)["rebalance"]["join"]
            self.assert_within(join["time_s"], joins * one_s, 0.1)

    def test_sweep_shows_each_time_and_the_rule(self):
        text = self.words("run", GROWS, *JOIN, "--over", "join=1,3", **SERIAL)
        self.assertRegex(text, r"join 1 .*% in 2\dmin .* join 3 .*% in 1\.[01]h")
        self.assertIn("nodes join one at a time (serial_joins)", text)


class ProductsMoves(MoveTest):
    KAFKA = {"cluster.node.database": "kafka", "store.rebalance.on_join": "move"}

    def test_cassandra_nodes_leave_one_at_a_time(self):
        leave = self.cell("kv_store", "ring", "leave", **CASSANDRA, zones=1, leave=3)["rebalance"]["leave"]
        self.assert_within(leave["time_s"], 12e12 * (1 / 12 + 1 / 11 + 1 / 10) / (24 << 20), 0.1)
        self.assertEqual(leave["serial"]["leaves"], 3)

    def test_kafka_throttles_the_receiver_too(self):
        self.assert_within(self.join(**self.KAFKA)["time_s"], DATA / 7 / 1e6, 0.05)

    def test_kafka_has_no_throttle_by_default(self):
        join = self.cell("kv_store", "ring", "join", **self.KAFKA, rate=500)["rebalance"]["join"]
        self.assertIsNone(join["throttle_bytes"])

    def test_join_adds_no_shards_to_a_citus_table(self):
        result = self.result("kv_store", "ring", "join", product="citus", nodes=96, rate=1000, join=30)
        self.assertEqual(result["config"]["store"]["placement"]["slots"], 32)
        self.assertEqual(result["metrics"]["rebalance"]["keys_moved_over_all"], 0)


class NewWrites(MoveTest):
    def test_new_writes_take_their_part_of_the_throttle(self):
        settings = WRITES | {"store.rebalance.receive_throttle": "1MB"}
        join = self.join(**settings)
        self.assert_within(join["new_writes"]["rate_bytes"], 0.5e6, 0.06)
        self.assert_within(join["time_s"], DATA / 7 / (1e6 - 0.5e6), 0.1)
        join = self.join(**settings, **{"store.rebalance.throttle_new_writes": False})
        self.assert_within(join["time_s"], DATA / 7 / 1e6, 0.05)

    def test_throttle_below_the_writes_warns_and_misses_any_bound(self):
        settings = WRITES | {"store.rebalance.receive_throttle": "400kB"}
        self.assertIn("the join never ends", self.words("run", GROWS, *JOIN, "--quiet", "--out=r", **settings))
        self.assertRegex(self.words("run", GROWS, *JOIN, "--out=r", **settings), r"14\.\d%, never ends")
        cell = self.cell(GROWS, "plain", "join", slo=["rebalance.join.time_s < 30d"], **settings)["challenge"]
        self.assertEqual(cell["failure"], "stalled_migration")
        self.assertIn("bound", cell["failures"])


class Warnings(CommandTest):
    def test_planner_that_never_runs(self):
        settings = SHORT | {"strategy": "directory", "store.rebalance.planner": "greedy",
                            "store.rebalance.by": "storage"}
        for interval, warns in (("10s", True), ("20ms", False)):
            text = self.words("run", GROWS, "--challenge=normal", "--quiet", **settings,
                              **{"store.rebalance.interval": interval})
            self.assertEqual("never runs" in text, warns, text)

    def test_small_disk_names_a_weight_with_which_the_data_fits(self):
        def run(data_size, **small):
            return self.words("run", GROWS, "--challenge=normal", "--quiet", strategy="rendezvous", disk="20GB",
                              data_size=data_size, **SHORT, **{"cluster.classes": [{"disk": "8GB"} | small]})
        self.assertRegex(run("60GB"), r"/cluster/classes/0/weight: .* 56% full.* set this weight to 0\.4,")
        self.assertNotRegex(run("60GB", weight=0.4), "weight:|fails")
        self.assertNotIn("weight", run("200GB"))


if __name__ == "__main__":
    main()
