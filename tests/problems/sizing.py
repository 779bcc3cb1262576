#!/usr/bin/env python3
"""Goal: `capacity --fewest-nodes` agrees with arithmetic and with `run`.

Method: a tiny problem under seed 1, so there are no false positives. 5,100 gets/s of 1 ms load six cores to 85%, and
nine to 57%."""
import json
import shlex

from commands import HOT_KEY, SHORT, TINY, CommandTest, main

PLAIN = {key: TINY[key] for key in ("system", "cluster", "store", "workload")}


class Sizing(CommandTest):
    def designs(self, config, *options, **settings):
        return json.loads(self.say("capacity", config, "--fewest-nodes", "--json", *options, **settings))["strategies"]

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
