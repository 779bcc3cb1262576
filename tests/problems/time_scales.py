#!/usr/bin/env python3
"""Goal: cells and searches see the peak and the changes of a load, and short runs omit no slow work.

Method: arithmetic on gets of exactly 1 ms. A window at the peak has 6,000 requests, so a tolerance of 6% is over four
standard errors: under another seed, such a check fails by chance less than once in 10,000 times.
"""
import json
import re

from commands import HOT_KEY, TINY, CommandTest, main

PLAIN = {name: TINY[name] for name in ("system", "cluster", "store", "workload")}
STEPS = [["0s", 600], ["50s", 3000]]
CYCLE = {"process": "diurnal", "rate": 2000, "amplitude": 0.5}


class Cells(CommandTest):
    def load(self, config=TINY, challenge="normal", **settings):
        return 6000 * self.cell(config, "plain", challenge, **settings)["hotspot"]["node"]["mean"]

    def test_cycle_steps_and_file_run_at_their_peak_which_the_verdict_states(self):
        (self.folder / "rates.csv").write_text("time,rate\n0s,600\n1h,3000\n2h,100\n")
        for arrivals in (CYCLE, {"rate": STEPS}, {"rate": "rates.csv"}):
            self.assert_within(self.load(**{"workload.arrivals": arrivals}), 3000, 0.06)
            self.assertRegex(self.words("run", "r", "-q"), "highest rate, 3.00k ops/s.*1 of 1 results are the same")

    def test_challenges_apply_on_top_of_the_peak(self):
        config = {**TINY, "challenges": {"more": {"rate_factor": 1.5}, "hot key": HOT_KEY}}
        self.assert_within(self.load(config, "more", rate=STEPS), 4500, 0.06)
        extra = self.result(config, "plain", "hot key", rate=STEPS, hot="300/s")["config"]["workload"]["extra"]
        self.assertEqual(extra[0]["share"], 0.1)

    def test_short_peaks_autoscaling_and_steps_of_a_challenge_run_as_written(self):
        self.assertLess(self.load(rate=[*STEPS, ["51s", 600]]), 1000)
        self.assertLess(self.load(rate=STEPS, **{"workload.at_peak": False}), 1000)
        self.assertLess(self.load(rate=STEPS, **{"cluster.autoscaling": {"min_nodes": 6}}), 1000)
        self.assertLess(self.load({**TINY, "challenges": {"own": {"rate": STEPS}}}, "own", rate=STEPS), 1000)

    def test_peak_stores_no_more_history(self):
        for system, design in (("time_series", "device"), ("analytics", "by client"), ("orders", "by customer")):
            usual, peak = (self.cell(system, design, keys=5000, retention="7d", rate=rate) for rate in (600, STEPS))
            self.assert_within(peak["challenge"]["fullest_node_bytes"], usual["challenge"]["fullest_node_bytes"], 0.01)


class Searches(CommandTest):
    def search(self, config, *options, **settings):
        return json.loads(self.say("capacity", config, "--json", "--seeds=2", *options, **settings))["strategies"][0]

    def test_size_has_headroom_at_the_peak(self):
        for config in (PLAIN, TINY):
            for arrivals in ({**CYCLE, "phase": 0.25}, {"rate": STEPS}):
                sized = self.search(config, "--fewest-nodes", **{"workload.arrivals": arrivals})["sized"]
                # 3,000 ops/s need 3.75 cores with headroom, in three zones.
                self.assertEqual((sized["nodes"], round(sized["peak_rate_per_s"])), (6, 3000))

    def test_size_for_a_short_peak_follows_the_steps(self):
        # The burst of 5,000 gets must be served within 1.5 s, whereas the mean needs one core.
        burst = [["0s", 100], ["5s", "10k"], ["5.5s", 100]]
        found = self.search(PLAIN, "--fewest-nodes", rate=burst, duration="10s", retries=0)
        self.assertIn(found["nodes"]["value"], range(4, 10))

    def test_max_throughput_is_that_during_a_late_flash_crowd(self):
        # A get takes 40 us with its coordinator and its KiB. The crowd begins long after a trial would end.
        crowd = [{"at": "30s", "for": "30s", "share": 0.5}]
        line = self.words("capacity", PLAIN, "-q", "--seeds=2", service="10us", **{"workload.keys.flash": crowd})
        self.assert_within(float(re.search(r"Max throughput: ([\d.]+)k", line)[1]), 25 / (0.5 + 0.5 / 6), 0.1)

    def test_with_compaction_every_challenge_runs_in_full_at_the_size(self):
        config = {name: value for name, value in TINY.items() if name != "challenge"}
        compaction = {"cluster.node.compaction": {"every": "1MB"}}
        found = self.search(config, "--fewest-nodes", "--quick", cores=8, rate="30k", **compaction)
        trials = [trial for trial in found["trials"] if trial["nodes"] == found["sized"]["nodes"]]
        self.assertTrue(trials)
        self.assertEqual({t["challenge"] for t in trials if not t["screened"]}, {t["challenge"] for t in trials})


main()
