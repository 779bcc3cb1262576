#!/usr/bin/env python3
"""Goal: batches change the cost of a load but not the load, and series, events and feed entries take their stated
sizes. Method: closed forms under seed 1. Arrivals are evenly spaced, and each tolerance is at least four standard
errors."""
from commands import SHORT, CommandTest, main

DAY = 86400


def ingest(system, rates, seconds=2, nodes=3, **own):
    """Three nodes each store everything, and coordination is free."""
    return {"system": system, system: own,
            "cluster": {"nodes": nodes, "node": {"cores": 1, "service": {
                "coordinate": "0s", "put": "100us", "multi_put": "10us", "write_kib": "0s", "append": "100us"}}},
            "workload": {"arrivals": "constant", "rates": rates, "value_size": "160B",
                         "keys": {"count": 3000, "distribution": "uniform"}},
            "challenge": {"at": "100ms", "adapt": "100ms", "window": f"{seconds}s", "min_requests": 0},
            "designs": {"plain": {}}, "challenges": {}}


def with_hot_writes(config, operation, share):
    return config | {"challenges": {"hot": {"strength": {"name": "hot", "of": "workload.extra.0.share"},
                                            "workload": {"extra": [{"operation": operation, "share": share,
                                                                    "keys": 1}]}}}}


class Batches(CommandTest):
    def test_points_and_queries_per_second_stay(self):
        config = ingest("time_series", {"write": 4000, "last": 400}, seconds=5, write_batch=10)
        cell = self.cell(config, "plain")
        self.assert_within(cell["time_series"]["points_written"], 4000 * 10 * 5, 0.07)
        self.assert_within(cell["ops"]["write"]["completed"], 400 * 5, 0.07)
        self.assert_within(cell["ops"]["last"]["completed"], 400 * 5, 0.07)

    def test_further_reports_cost_multi_put(self):
        cell = self.cell(ingest("time_series", {"write": 20000}, write_batch=20), "plain")
        self.assert_within(cell["hotspot"]["node"]["mean"], 1000 * (100e-6 + 19 * 10e-6), 0.03)

    def test_write_devices_forms_the_same_batches(self):
        cells = [self.cell(ingest("time_series", {"write": rate}, **own), "plain")
                 for rate, own in ((1600, {"write_batch": 16}), (100, {"write_devices": 16}))]
        self.assertEqual([cell["ops"]["write"]["offered_per_s"] for cell in cells], [1600, 100])  # as stated
        for name in ("offered", "latency_us"):
            self.assertEqual(cells[0]["ops"]["write"][name], cells[1]["ops"]["write"][name])
        for part in ("time_series", "hotspot"):
            self.assertEqual(cells[0][part], cells[1][part])

    def test_hot_device_keeps_its_reports(self):
        """Its 200 writes/s land whole on three nodes. Each node gets 100/s with 50 x 3 / 12 other reports."""
        config = with_hot_writes(ingest("time_series", {"write": 5000}, seconds=8, nodes=12, write_batch=50),
                                 "write", 2)
        loads = sorted(self.cell(config, "plain", "hot")["hotspot"]["node"]["loads"])
        self.assert_within(sum(loads[-3:]) / 3 - sum(loads[:-3]) / 9, 200 * (100e-6 + 49 * 10e-6), 0.12)

    def test_dominant_client_keeps_its_events(self):
        config = ingest("analytics", {"event": 4000}, partitions=10, write_batch=100)
        config["challenges"] = {"big": {"workload": {"keys": {"flash": [{"share": 0.9}]}}}}
        events = self.cell(config, "plain", "big")["analytics"]
        self.assert_within(events["events"], 4000 * 2, 0.03)
        self.assert_within(events["partition_max_over_mean"], 10 * 0.91, 0.03)

    def test_further_events_cost_batched_append(self):
        def load(cost):
            config = ingest("analytics", {"event": 5000}, partitions=6, write_batch=50, batched_append=cost, pane="1h")
            return self.cell(config, "plain")["hotspot"]["node"]["mean"]
        self.assert_within(load("23us") - load("3us"), 100 * 49 * 20e-6, 0.03)

    def test_stored_data_stays(self):
        for system, design in (("time_series", "device"), ("analytics", "by client")):
            stored = [self.cell(system, design, write_batch=n, **SHORT)["hotspot"]["storage"]["mean"] for n in (1, 50)]
            self.assert_within(stored[1], stored[0], 0.001)

    def test_output_states_the_batch(self):
        for system, design, noun in (("time_series", "device", "reports"), ("analytics", "by client", "events")):
            options = ("run", system, "--design", design, "--challenge=normal")
            self.assertIn("unbatched writes", self.words(*options, **SHORT))
            self.assertIn(f"5 {noun} per write", self.words(*options, write_batch=5, **SHORT))

    def test_conflicts_are_errors(self):
        self.assertIn("keep only one", self.words("check", "time_series", write_batch=2, write_devices=2, status=2))
        (self.folder / "t.csv").write_text("time,key\n0,a\n1,b\n")
        config = {"system": "analytics", "analytics": {"write_batch": 2}, "workload": {"trace": {"file": "t.csv"}}}
        self.assertIn("can't be batched", self.words("check", config, status=2))

    def test_verdict_says_whether_batches_suffice(self):
        """The hot device needs 120% of a core, and in batches 13% or, at the same cost per report, still 120%."""
        config = with_hot_writes(ingest("time_series", {"write": 2000}, seconds=1, nodes=6), "write", 6)
        card = self.card(config)
        self.assertEqual(card["breaking_point"]["write_batch"], 200)
        self.assertIn("or with write_batch=200", " ".join(card["verdict"]))
        self.assertEqual(self.card(config, write_batch=200)["result"], "recommended")
        card = self.card(config, **{"cluster.node.service.multi_put": "100us"})
        self.assertIsNone(card["breaking_point"]["write_batch"])
        self.assertIn("write_batch=200 is not enough", " ".join(card["verdict"]))


class Costs(CommandTest):
    def test_problem_has_the_measured_cost_of_a_report(self):
        cell = self.cell("time_series", "device", mix={"write": 1})
        self.assert_within(cell["hotspot"]["node"]["mean"], 10000 * 3 * 108e-6 / 30, 0.05)

    def test_product_replaces_those_costs(self):
        config = self.result("time_series", "device", product="cassandra", **SHORT)["config"]
        self.assertEqual(config["cluster"]["node"]["database"], "cassandra")

    def test_mimir_needs_a_core_per_300k_series(self):
        cell = self.cell("time_series", "device", interval="10min", mix={"write": 1}, **{
            "time_series.preset": "mimir", "challenge.min_requests": 0})
        self.assert_within(cell["hotspot"]["node"]["mean"], 3 * 1e6 / 300e3 / 30, 0.02)


class Sizes(CommandTest):
    def test_series_fail_a_design_at_their_default_or_stated_size(self):
        """Each node has 30,000 series: 93 MB at the default size."""
        config = ingest("time_series", {"write": 100}, seconds=1)
        for memory, stated, holds in (("80MB", {}, 0), ("150MB", {}, 1), ("80MB", {"series_memory": "2kB"}, 1)):
            cell = self.cell(config, "plain", memory=memory, **stated)
            self.assertEqual(cell["challenge"]["holds"], holds)

    def test_compression_divides_the_events_but_not_a_stated_size(self):
        def stored(**settings):
            return 30 * self.cell("analytics", "by client", compression=5, **SHORT, **settings)[
                "hotspot"]["storage"]["mean"]
        self.assert_within(stored(), 3 * 11400 * 7 * DAY * 200 / 5, 0.01)
        self.assert_within(stored(data_size="1TB"), 1e12, 0.01)

    def test_feed_entries_take_their_size(self):
        def stored(size):
            return 6 * self.cell("feed", "on write", entry_size=size, timeline_length=10, users="20k", follows=50,
                                 **SHORT)["hotspot"]["storage"]["mean"]
        self.assert_within(stored("120B") - stored("20B"), 3 * 20000 * 10 * 100, 0.02)


if __name__ == "__main__":
    main()
