#!/usr/bin/env python3
"""Goal: a typed value means what its user expects, or gets a warning, and changes nothing else.

Method: compare the resolved configs in the results of very short cells. No test here can fail by chance.
"""
import json
import random

from commands import HOT_KEY, SHORT, CommandTest, main

DESIGNS = {"kv_store": "ring", "time_series": "device", "feed": "hybrid", "video": "global indexes",
           "analytics": "by client", "orders": "by customer"}
PRODUCTS = "generic cassandra citus cockroachdb dynamodb mongodb scylladb vitess".split()
# By their released rules, stating the first setting changes the default of the others, so they are restated together.
DEPENDENTS = {"/cluster/node/service/put": ["/cluster/node/service/append"],
              "/cluster/node/database": ["/cluster/node/service/append", "/cluster/node/service/write_kib",
                                         "/cluster/node/record_overhead",
                                         "/store/rebalance/serial_joins", "/store/rebalance/serial_leaves",
                                         "/store/rebalance/throttle_new_writes", "/cluster/node/record_layout"],
              "/cluster/failure_detection": ["/cluster/detector"],
              "/feed/followers/exponent": ["/feed/followers/mean"],
              "/feed/followers/mean": ["/feed/followers/exponent"],
              "/store/placement/partitions": ["/store/placement/partition_size",
                                              "/store/placement/load_splits_per_core"]}


def leaves(value, pointer=""):
    """A distribution and a mix each count as one value."""
    if not isinstance(value, dict) or pointer.endswith(("/mix", "/distribution")) or len(value) < 2:
        return {pointer: value}
    return {at: leaf for name, inner in value.items() for at, leaf in leaves(inner, f"{pointer}/{name}").items()}


class ValueTest(CommandTest):
    maxDiff = None

    def resolved(self, system, challenge="normal", config=None, **settings):
        stated = {"keys": 5000, **SHORT, **settings}
        return leaves(self.result(config or system, DESIGNS[system], challenge, **stated)["config"])


class Units(ValueTest):
    def quiet_run(self, system, option, status):
        return self.say("run", system, "-q", "--design", DESIGNS[system], option, status=status, rate=100, nodes=6,
                        **SHORT, **{"select.challenges": ["join", "popular tag"] if system == "video" else ["join"]})

    def test_ambiguous_numbers_are_refused_with_their_likely_spellings(self):
        for system, bare, spellings, clear in [
                ("orders", "--set=data_size=45000", ["45000GB", "45000MB", "45000B"], "--set=data_size=45000B"),
                ("orders", "--set=throttle=100", ["100MB/s"], "--set=throttle=25000000"),
                ("video", "--set=popular_tag=20", ["20%", "20x"], "--set=popular_tag=20x"),
                ("orders", "--set=join=2x", ["join=100%", "join=2"], "--set=join=2"),
                ("time_series", "--set=retention=6m", ["6min", "180d"], "--set=retention=6min"),
                ("orders", "--over=keys=10,20,40k", ["10k,20k,40k"], "--over=keys=500,1k")]:
            message = self.quiet_run(system, bare, 2)
            for spelling in spellings:
                self.assertIn(spelling, message)
            self.quiet_run(system, clear, 0)

    def test_ordinary_spellings_equal_the_standard_ones(self):
        self.assertEqual(self.resolved("orders", price="$900", disk="2x1.9TB", retention="3 months", database="redis"),
                         self.resolved("orders", price=900, disk="3800GB", retention="90d",
                                       **{"cluster.node.database": "redis"}))
        self.assertEqual(self.resolved("feed", "celebrity post", celebrity_post="2k")["/feed/followers/most"], 0.4)

    def test_unlimited_throttle_leaves_the_limit_to_the_nodes(self):
        join = self.cell("kv_store", "ring", "join", throttle="unlimited", keys="100k", rate=5000)["rebalance"]["join"]
        self.assertEqual((join["throttle_bytes"], join["estimated"]), (None, 0))


class Precedence(ValueTest):
    def test_restating_resolved_values_changes_nothing(self):
        for seed in range(24):
            draw = random.Random(seed)
            system = list(DESIGNS)[seed % len(DESIGNS)]
            product = "generic" if system == "analytics" else draw.choice(PRODUCTS)
            before = self.resolved(system, product=product)
            settings = [at for at in before if at.count("/") > 1 and not at.startswith("/challenge/")]
            for chosen in (["/store/rebalance/throttle"], draw.sample(settings, 10), draw.sample(settings, 40)):
                chosen += [other for at in chosen for other in DEPENDENTS.get(at, []) if other in before]
                with self.subTest(seed=seed, system=system, product=product):
                    after = self.resolved(system, product=product, **{at: json.dumps(before[at]) for at in chosen})
                    self.assertEqual({at: (before.get(at), after.get(at)) for at in {*before, *after}
                                      if before.get(at) != after.get(at)}, {}, chosen)

    def test_shard_list_decides_replication_and_leaves_out_other_placements(self):
        rows = [f"logs {s} {role} STARTED 1mb data{(s + i) % 4}" for s in range(4) for i, role in enumerate("prr")]
        (self.folder / "shards.txt").write_text("\n".join(["index shard prirep state store node", *rows]))
        card = self.card("kv_store", "--challenge=normal", rate=500, **{"store.shards.file": "shards.txt"})
        self.assertEqual([design["name"] for design in card["designs"]], ["ring"])
        result = json.loads((self.folder / "r/000_ring_normal.json").read_text())
        self.assertEqual(result["config"]["store"]["replication"]["scheme"], "primary_backup")

    def test_member_of_a_list_in_a_merged_challenge_keeps_the_others(self):
        config = {"extends": "kv_store", "challenges": {"mine": HOT_KEY}}
        self.assertEqual(self.resolved("kv_store", "mine", config, **{"/challenges/mine/workload/extra/0/share": 0.05}),
                         self.resolved("kv_store", "mine", config, **{"strengths.hot": "5%"}))


main()
