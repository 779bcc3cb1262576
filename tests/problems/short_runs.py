#!/usr/bin/env python3
"""Goal: short runs estimate every cell, decide only what they can see, and change no answer.

Method: arithmetic, and full runs in other processes. On four cores, normal load takes 25% of a node, and a hot key of
strength s adds 1.5 s. All runs have seed 1, so there are no false positives."""
import json

from commands import HOT_KEY, TINY, CommandTest, main

PROBLEM = TINY | {
    "challenge": {"min_requests": 0},
    "designs": {"plain": {}, "fast": {"service": "100us"}, "faster": {"service": "50us"}},
    "challenges": {"hot key": HOT_KEY, "peak": {"rate_factor": 2}}}
FOUR_CORES = {"cores": 4, "rate": 6000}


def short_cells(design):
    return [cell["challenge"] for cell in design["cells"] if cell.get("screened")]


def states(design):
    return [cell["state"] for cell in design["cells"]]


class ShortRuns(CommandTest):
    def stored(self, cell):
        return json.loads((self.folder / "r" / cell["file"]).read_text())

    def quick(self, problem=None, *options, **settings):
        return self.card(problem or PROBLEM, "--quick", *options, **FOUR_CORES | settings)

    def test_quick_fills_the_table_and_runs_the_worst_cell_of_its_answer_in_full(self):
        card = self.quick()
        plain, fast, faster = card["designs"]
        everything = ["normal", "hot key", "peak"]
        self.assertEqual((card["recommended"], states(plain)), ("fast", ["holds", "fails", "holds"]))
        self.assertEqual([short_cells(d) for d in (plain, fast, faster)], [everything, ["normal", "peak"], everything])
        self.assertRegex(fast["cells"][0]["text"], r"^~\d+%$")
        full = self.card(PROBLEM, **FOUR_CORES)["designs"][1]
        self.assertEqual((full["headroom"], short_cells(full)), (fast["headroom"], []))

    def test_estimates_agree_with_arithmetic(self):
        normal, hot, peak = self.quick()["designs"][0]["cells"]
        for cell, demand in ((normal, 0.25), (peak, 0.5)):
            interval = self.stored(cell)["metrics"]["challenge"]["short_run"]
            self.assertTrue(interval["min_demand"] < demand < interval["max_demand"] < demand + 0.2, interval)
        self.assert_within(hot["demand"], 3.25, 0.1)

    def test_short_run_ends_early_and_is_reproduced_from_its_file(self):
        cell = self.quick()["designs"][1]["cells"][0]
        self.assertLess(self.stored(cell)["metrics"]["challenge"]["window_end_s"], 0.25)
        self.say("run", f"r/{cell['file']}", "--out=again.json")
        self.assertEqual(json.loads((self.folder / "again.json").read_text())["metrics_hash"],
                         self.stored(cell)["metrics_hash"])

    def test_cell_near_the_threshold_runs_in_full(self):
        card = self.quick(hot="18%", headroom="44%")
        self.assertEqual((card["recommended"], short_cells(card["designs"][0])), ("plain", ["normal"]))

    def test_only_failed_cells_stay_estimates_if_nothing_has_headroom(self):
        card = self.quick(headroom="90%")
        self.assertEqual((card["result"], [short_cells(d) for d in card["designs"]]), ("tight", [["hot key"], [], []]))

    def test_work_that_has_not_begun_leaves_a_cell_undecided(self):
        pauses = {"cluster.node.pauses": {"every": "10s", "length": "10ms"}}
        for settings in (pauses, {"cluster.network.loss": 1e-6}, {"slo": ["replication.stale_fraction < 1%"]}):
            _, fast, faster = self.quick(**settings)["designs"]
            self.assertEqual((short_cells(fast), states(faster), faster["holds"]), ([], ["undecided"] * 3, False))
            self.assertEqual(self.stored(faster["cells"][0])["metrics"]["challenge"]["holds"], 0)
        screen = self.say("run", PROBLEM, "--quick", **FOUR_CORES, **pauses)
        self.assertRegex(screen, r"\? faster +\? ~\d+%")

    def test_pause_that_only_a_full_run_sees_rules_out_a_design(self):
        pausing = {"service": "100us", "cluster": {"node": {"pauses": {"every": "2s", "length": "200ms"}}}}
        problem = PROBLEM | {"designs": {"pausing": pausing, "fast": {"service": "100us"}}, "slo": ["p99 < 50ms"]}
        self.assertEqual(self.quick(problem)["recommended"], "fast")

    def test_overload_before_a_design_has_adapted_does_not_rule_it_out(self):
        copies = {"mitigations": [{"kind": "key_copies", "salts": "auto"}]}
        problem = PROBLEM | {"designs": {"copies": copies, "fast": {"service": "100us"}}}
        self.assertEqual(self.quick(problem, hot="70%")["recommended"],
                         self.card(problem, hot="70%", **FOUR_CORES)["recommended"])
        self.assertEqual(self.quick(problem, hot="70%")["recommended"], "copies")

    def test_failover_runs_in_full(self):
        problem = PROBLEM | {"challenges": {"hot key": HOT_KEY, "crash": {"events": [{"crash": [0]}]}}}
        _, fast, faster = self.quick(problem, replicas=3, **{"consistency.reads": "ONE"})["designs"]
        self.assertNotIn("crash", short_cells(fast))
        self.assertEqual(states(faster)[2], "undecided")

    def test_short_run_after_a_leave_shows_the_finished_move(self):
        leave = {"events": [{"remove_random": 1}], "store": {"rebalance": {"instant": True}}}
        problem = PROBLEM | {"challenges": {"after leave": leave, "peak": {"rate_factor": 2}}}
        cell = self.quick(problem, strategy="ring")["designs"][0]["cells"][1]
        self.assertEqual((cell["screened"], cell["streaming"]), (True, False))

    def test_times_that_the_user_states_are_never_shortened(self):
        card = self.quick(**{"challenge.at": "1s"})
        self.assertEqual([short_cells(design) for design in card["designs"]], [[], [], []])

    def test_timed_change_of_the_system_is_never_shortened(self):
        text = self.say("capacity", "video", "--json", "--fewest-nodes", "--quick", "--design=global indexes",
                        "--challenge=normal", rate="40k", cores=8, rising={"at": "200ms", "over": "0s"})
        self.assertFalse(any(trial["screened"] for trial in json.loads(text)["strategies"][0]["trials"]))

    def test_expectation_is_judged_on_a_full_run(self):
        expect = [{"metric": "challenge.holds", "of": {"/name": "fast", "/challenge/name": "peak"}, "equals": 1}]
        self.assertEqual(short_cells(self.quick(PROBLEM | {"expect": expect})["designs"][1]), ["normal"])

    def test_worst_cell_runs_in_full_under_every_seed(self):
        self.assertEqual(short_cells(self.quick(PROBLEM, "--seeds=3")["designs"][1]), ["normal", "peak"])
        self.assertIn("screened", (self.folder / "r/index.csv").read_text().splitlines()[0].split(","))
        self.assertIn('Recommended: "fast"',
                      self.words("sweep", PROBLEM, "--quick", "--seeds=3", "--merge", "--out=r", **FOUR_CORES))

    def test_search_confirms_a_failure_that_only_a_pause_has_caused(self):
        # A get takes 220 us, and a node is paused for half of the time: 30,000 gets/s need 13.2 nodes.
        config = {"system": "kv_store", "workload": {"mix": {"get": 1}, "keys": {"distribution": "uniform"}},
                  "cluster": {"node": {"cores": 1, "pauses": {"every": "20ms", "length": "10ms"}}},
                  "challenges": {"normal": {}}}
        text = self.say("capacity", config, "--rate=30k", "--json", nodes=4, zones=1, replicas=1, strategy="modulo")
        found = json.loads(text)["strategies"][0]
        self.assertEqual(found["nodes"]["value"], 14)
        failures = [trial["screened"] for trial in found["trials"] if trial["nodes"] == found["fails_at"]]
        self.assertIn(False, failures)

    def test_fullest_node_is_within_two_percent_although_keys_are_sampled(self):
        # A node's 50,000 or more keys vary by under 0.5% under these hashes, so the fullest has up to 1.02x.
        for nodes in (10, 2000):
            for strategy in ("modulo", "jump"):
                config = {"duration": "10ms", "workload": {"keys": {"count": "100M"}}}
                text = self.say("run", config, "--json", nodes=nodes, strategy=strategy, replicas=1)
                self.assertLess(json.loads(text)["metrics"]["hotspot"]["storage"]["max_over_mean"], 1.03, nodes)


if __name__ == "__main__":
    main()
