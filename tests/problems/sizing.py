#!/usr/bin/env python3
"""Goal: `capacity --fewest-nodes` agrees with arithmetic and with `run`.

Method: a tiny problem and the six built-in ones under seed 1, so there are no false positives. In the tiny one,
5,100 gets/s of 1 ms load six cores to 85%, and nine to 57%. The others use the costs and sizes of docs/defaults.md and
of their configs, with uniform keys and RF 3."""
import json
import math
import shlex

from commands import HOT_KEY, SHORT, TINY, CommandTest, main

PLAIN = {key: TINY[key] for key in ("system", "cluster", "store", "workload")}
KIB = 1024
DAY = 86400

# A node's share of a ring with 128 vnodes has a standard deviation of at most 1 / sqrt(128) = 8.8%, or 10% with the
# noise of its 1,000 or so jobs. The most loaded node is between the mean and three of those above it.
MAX_IMBALANCE = 1.3
# Three standard errors of the work of 5,000 Poisson arrivals, whose costs have a coefficient of variation of about 1.
CPU_TOLERANCE = 0.06
# Sizes are not random. This allows for small tables that the arithmetic omits, such as counters and dashboards.
BYTES_TOLERANCE = 0.01

# The design, the rates, other settings, and the CPU time in microseconds per second. Each request pays `coordinate`.
CPU_BOUND = {
    "kv_store": ("ring", {"get": 30000, "put": 4000}, {}, 30000 * (20 + 190 + 10) + 4000 * (20 + 3 * (250 + 50))),
    # The devices write every 10 s, so five minutes have 30 points.
    "time_series": ("device", {"recent": 5000}, {"devices": "290k"},
                    29000 * 3 * (49 + 375 * 160 / KIB) + 5000 * (183 + 30 * 0.096)),
    # A timeline reads a page of 20 tweets from each followee.
    "feed": ("on read", {"home": 2200}, {"follows": 20, "database": "cassandra"},
             2200 * (20 + 20 * (150 + 20 * (1 + 10 * 300 / KIB)))),
    "video": ("by video", {"get": 14000, "upload": 2000}, {},
              14000 * (20 + 500 + 3 * 10) + 2000 * (20 + 3 * (250 + 3 * 50))),
    # A consumer reads each event once, and writes a sum for each of 1,000 clients twice per second. Each of up
    # to 72 partitions waits for an event, and polls 10 ms later, which costs a seek.
    "analytics": ("by client", {"event": 14000}, {},
                  14000 * (20 + 3 * 200 + 1 + 10 * 200 / KIB) + 2000 * 3 * 250 + 72 / (72 / 14000 + 0.01) * 150),
    # A list has ten orders.
    "orders": ("by customer", {"place": 7000, "list": 15000}, {},
               7000 * (8.3 + 3 * 426) + 15000 * (8.3 + 38 + 10 * (0.54 + 1.7 * 1500 / KIB))),
}

# The same, with the bytes of one replica.
DISK_BOUND = {
    "kv_store": ("ring", {"get": 500}, {"keys": 10**10, "disk": 2 * 10**12}, 1e10 * KIB),
    # Points are compressed to a tenth.
    "time_series": ("device", {"last": 10}, {"devices": "10k", "retention": "365d", "disk": 10**11},
                    1000 * 365 * DAY * 160 / 10),
    # Tweets, both ends of 200 edges per user, and full timelines.
    "feed": ("on write", {"post": 40, "home": 100}, {"users": "1M", "retention": "30d", "disk": 10**10},
             40 * 30 * DAY * 300 + 1e6 * (2 * 200 + 800) * 20),
    # A video has index entries for its creator and ten tags.
    "video": ("global indexes", {"get": 500},
              {"videos": "100M", "video.tag_exponent": 0, "video.creator_exponent": 0, "disk": 10**11},
              1e8 * (3 * KIB + 11 * 100)),
    "analytics": ("by client", {"event": 1000}, {"retention": "90d", "disk": 3 * 10**11}, 1000 * 90 * DAY * 200),
    # The index has a copy of each order.
    "orders": ("order ID, index", {"place": 200}, {"retention": "365d", "disk": 4 * 10**12},
               200 * 365 * DAY * 1500 * 2),
}


def nodes_for(full_nodes):
    """The size with 20% headroom and three even zones."""
    return 3 * math.ceil(full_nodes / 0.8 / 3)


class Sizing(CommandTest):
    def designs(self, config, *options, **settings):
        return json.loads(self.say("capacity", config, "--fewest-nodes", "--json", *options, **settings))["strategies"]

    def check_size(self, system, design, rates, settings, limit, full_nodes):
        """Compares the answer with a demand of `full_nodes` at 100%, and returns `hotspot` of a run at that size."""
        config = {"extends": system, "workload": {"rates": rates, "keys": {"distribution": "uniform"}}}
        # The runs below have one seed, so no further seed may decide the size.
        sized = self.designs(config, "--design", design, "--challenge=normal", replications=1, **settings)[0]["sized"]
        at_size, smaller = (self.cell(config, design, nodes=sized["nodes"] - fewer, **settings) for fewer in (0, 3))
        self.assertEqual(sized["limit"], limit)
        self.assertIn(sized["nodes"], range(nodes_for(full_nodes), nodes_for(MAX_IMBALANCE * full_nodes) + 1, 3))
        utilization = "peak_utilization" if limit == "CPU" else "space_utilization"
        self.assertLessEqual(at_size["challenge"][utilization], 0.8)
        self.assertGreater(smaller["challenge"][utilization], 0.8)
        return at_size["hotspot"]

    def test_cpu_bound_problems_agree_with_arithmetic(self):
        for system, (design, rates, settings, cpu_us) in CPU_BOUND.items():
            with self.subTest(system=system):
                cores = cpu_us / 1e6
                used = self.check_size(system, design, rates, settings | {"challenge.min_requests": 5000}, "CPU", cores)
                self.assert_within(sum(used["node"]["loads"]), cores, CPU_TOLERANCE)

    def test_disk_bound_problems_agree_with_arithmetic(self):
        for system, (design, rates, settings, replica_bytes) in DISK_BOUND.items():
            with self.subTest(system=system):
                disks = 3 * replica_bytes / settings["disk"]
                used = self.check_size(system, design, rates, settings | {"challenge.min_requests": 0}, "disk space",
                                       disks)
                self.assert_within(sum(used["storage"]["loads"]), 3 * replica_bytes, BYTES_TOLERANCE)

    def test_answer_has_headroom_and_even_zones_beside_the_minimum(self):
        for config in (TINY, PLAIN):
            (design,) = self.designs(config, rate=5100)
            self.assertEqual((design["nodes"]["value"], design["sized"]["nodes"], design["sized"]["limit"]),
                             (6, 9, "CPU"))
            self.assertEqual(self.designs(config, rate=5100, headroom="5%")[0]["sized"]["nodes"], 6)

    def test_data_sizes_an_idle_cluster(self):
        for config in (TINY, PLAIN):  # 100 TB fill 31.25 disks to 80%
            (design,) = self.designs(config, data_size="100TB", disk="4TB")
            self.assertEqual(design["sized"]["nodes"], 33)
            self.assert_within(design["sized"]["fullest_node_bytes"], 100e12 / 33, 0.03)

    def test_printed_command_recommends_the_design(self):
        config = TINY | {"challenges": {"peak": {"rate_factor": 8.5}}}
        sized = self.designs(config)[0]["sized"]
        self.assertEqual((sized["nodes"], sized["normal_nodes"], sized["challenge"]), (9, 3, "peak"))
        printed = self.say("capacity", config, "--fewest-nodes")
        self.assertIn("space was not checked", " ".join(printed.split()))
        self.assertEqual(self.card(*shlex.split(printed.strip().splitlines()[-1])[2:])["result"], "recommended")

    def test_caches_count_in_proportion_to_their_cores(self):
        cached = {"mitigations": ["coalescing"],
                  "store": {"caches": {"cores": 2, "per_request": "1ms", "per_fill": "0s"}},
                  "service": "100us"}
        plain, cached = (d["sized"] for d in self.designs(TINY | {"designs": {"plain": {}, "cached": cached}},
                                                          rate=5100, price=10))
        self.assertEqual((cached["nodes"], cached["caches"], cached["price"]), (3, 6, 150))
        self.assertEqual((plain["price"], plain["recommended"]), (90, True))

    def test_no_size_helps_one_hot_or_large_key(self):
        printed = self.words("capacity", TINY | {"challenges": {"hot key": HOT_KEY}}, "--fewest-nodes", status=3)
        self.assertIn("try more cores per node, or a lower hot", printed)
        (design,) = self.designs("orders", "--design=by customer", "--challenge=normal", status=3, rate=200,
                                 data_size="30TB", disk="2TB", largest={"share": 0.3}, **SHORT)
        self.assertEqual((design["sized"]["nodes"], design["sized"]["limit"]), (None, "disk space"))
        self.assertLess(len(design["trials"]), 6)


if __name__ == "__main__":
    main()
