#!/usr/bin/env python3
"""Goal: each database preset follows its source, and states the error that docs/reality.md reports. Method: small runs
under seed 1. Each tolerance is at least four standard errors, so false positives are negligible."""
import json
import pathlib
import re
import sys

from commands import BINARY, SHORT, CommandTest, main

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "reality"))
import published  # noqa: E402
import record_costs  # noqa: E402

PRESETS = "cassandra redis postgresql memcached rocksdb kafka cockroachdb scylladb mongodb vitess".split()
WITHOUT_READ_KIB = ("kafka", "memcached")  # see their sources
ONE_NODE = {"cluster": {"nodes": 1, "node": {"cores": 8}, "topology": {"zones": 1}},
            "store": {"replication": {"replicas": 1}}, "duration": "50s", "warmup": "0s",
            "workload": {"arrivals": {"rate": 200}, "keys": {"count": "100k", "distribution": "uniform"}}}
ACCURACY = r"In (\d+) published benchmarks?, they gave ([\d.]+)x (?:to ([\d.]+)x )?the real CPU time"


def documented_ratios():
    """The ratio of each published benchmark, in the order of published.csv."""
    page = (published.ROOT / "docs" / "reality.md").read_text()
    table = page.partition("published.py writes the table. -->")[2].partition("<!--")[0]
    return [float(line.split("|")[6]) for line in table.strip().splitlines()[2:]]


class PresetTest(CommandTest):
    def node_of(self, config, design="ring", **settings):
        """The resolved settings of a node in a short cell of a problem."""
        return self.result(config, design, rate=100, **SHORT, **settings)["config"]["cluster"]["node"]

    def cpu_us(self, preset, operation, size):
        config = ONE_NODE | {"cluster": ONE_NODE["cluster"] | {"node": {"cores": 8, "database": preset}},
                             "workload": ONE_NODE["workload"] | {"mix": {operation: 1}, "value_size": size}}
        if preset == "postgresql":  # only its products have this cost
            write_kib = self.node_of("kv_store", product="citus")["service"]["write_kib"]
            config["cluster"]["node"]["service"] = {"write_kib": write_kib}
        metrics = published.simulated_metrics(BINARY, config)
        return 8e6 * metrics["hotspot"]["node"]["mean"] / metrics["requests"]["offered_per_s"]


class Costs(PresetTest):
    def test_large_values_cost_cpu_time(self):
        for preset in PRESETS:
            for operation in ("put",) if preset in WITHOUT_READ_KIB else ("get", "put"):
                with self.subTest(preset=preset, operation=operation):
                    self.assertGreater(self.cpu_us(preset, operation, "200KB"),
                                       1.4 * self.cpu_us(preset, operation, "1KiB"))

    def test_rules_of_thumb_hold_per_vcpu_at_one_kib(self):
        for preset, rule_us in (("scylladb", 2e6 / 12_500), ("vitess", 2 / 3 * 1e6 / 1000)):
            for operation in ("get", "put"):
                self.assert_within(self.cpu_us(preset, operation, "1KiB"), rule_us, 0.05)

    def test_mongodb_has_its_measured_costs(self):
        costs = record_costs.costs_of("mongodb")
        for operation in ("get", "put"):
            self.assert_within(self.cpu_us("mongodb", operation, record_costs.SMALL), costs[operation], 0.05)

    def test_each_kib_written_has_its_measured_cost(self):
        for preset in record_costs.NAMES:
            extra_us = self.cpu_us(preset, "put", "257KiB") - self.cpu_us(preset, "put", "1KiB")
            self.assert_within(extra_us / 256, record_costs.costs_of(preset)["write_kib"], 0.05)

    def test_vitess_pays_for_tablets_except_in_a_table(self):
        self.assertEqual(self.node_of("kv_store", product="vitess")["database"], "vitess")
        self.assertEqual(self.node_of("kv_store", product="vitess", database="redis")["database"], "redis")
        plain = {"product": "vitess", "duration": "100ms", "warmup": "0s", "workload": {"arrivals": {"rate": 100}}}
        table = {"system": "table", "product": "vitess", "workload": plain["workload"], "designs": {"plain": {}},
                 "challenges": {"normal": {}}, "rank_by": "p99", "show": ["requests.goodput_per_s"]}
        result = json.loads(self.say("run", plain, "--json"))
        self.assertEqual(result["config"]["cluster"]["node"]["database"], "vitess")
        self.assertEqual(self.node_of(table, "plain")["database"], "postgresql")


class Space(PresetTest):
    def test_each_product_has_its_own_record_overhead(self):
        measured = {server: round(record_costs.costs_of(server)["overhead"]) for server in record_costs.NAMES}
        expected = {"redis_cluster": measured["redis"], "citus": measured["postgresql"], "mongodb": measured["mongodb"],
                    "cassandra": 70, "scylladb": 70, "dynamodb": 100, "vitess": 18, "cockroachdb": 0, "generic": 0}
        for product, size in expected.items():
            self.assertEqual(self.node_of("kv_store", product=product)["record_overhead"], f"{size}B", product)

    def test_size_gives_the_reserve_for_compaction(self):
        for product, reserve in (("cassandra", "50%"), ("scylladb", "30%")):
            text = self.words("capacity", "kv_store", "--fewest-nodes", "--quick", "--design=ring",
                              "--challenge=normal", product=product, rate=100, data_size="10TB", disk="1TB", **SHORT)
            self.assertIn(f"keeps {reserve} of each disk free", text)


class KnownErrors(PresetTest):
    def test_documented_table_is_current(self):
        for row, ratio in zip(published.published_rows(), documented_ratios(), strict=True):
            with self.subTest(row["name"]):
                self.assert_within(published.predicted_vcpus(BINARY, row) / published.published_vcpus(row), ratio, 0.07)

    def test_size_states_the_range_of_the_independent_rows(self):
        setups = [published.SETUPS[row["name"]] for row in published.published_rows()]
        config = {"system": "kv_store", "cluster": {"node": {"cores": 1, "contention": "none"}},
                  "store": {"replication": {"replicas": 3}}, "slo": ["p99 < 100ms"],
                  "workload": {"arrivals": {"rate": 300}, "mix": {"put": 1}, "value_size": "1KiB",
                               "keys": {"count": "100k", "distribution": "uniform"}},
                  "designs": {"plain": {}}, "challenges": {"normal": {}}}
        for preset in PRESETS:
            with self.subTest(preset):
                ratios = [ratio for setup, ratio in zip(setups, documented_ratios())
                          if setup.preset == preset and not setup.why_no_test]
                rate = round(2e6 / self.cpu_us(preset, "put", "1KiB"))  # keeps six cores busy
                text = self.words("capacity", config, "--fewest-nodes", "--quick", database=preset, rate=rate, **SHORT)
                if not ratios:
                    self.assertIn("They are untested", text)
                    continue
                self.assertRegex(text, ACCURACY)
                count, low, high = re.search(ACCURACY, text).groups()
                self.assertEqual((int(count), float(low), float(high or low)), (len(ratios), min(ratios), max(ratios)))


if __name__ == "__main__":
    main()
