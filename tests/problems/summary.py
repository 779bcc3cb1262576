#!/usr/bin/env python3
"""Goal: a result's `summary` has the right values, also in an overload, and a ranking claims only what it measured.

Method: compare with arithmetic on a cluster whose requests have constant costs. All runs use seed 1, so nothing fails
by chance; the tolerances are at least four standard errors of the counted requests.
"""
import csv
import io
import json

from commands import TINY, CommandTest, main

PLAIN = {name: TINY[name] for name in ("system", "cluster", "store", "workload")} | {"warmup": "1s", "duration": "11s"}
# The hottest key gets 40% of the requests, and its node a sixth of the rest: 50% in all, or 3 times the mean.
HOT = {"workload.keys": {"count": 20000, "distribution": {"measured": {"hottest": [{"share": 0.4}], "exponent": 0}}}}
REQUEST_S = 0.00103  # the get, and the default 20 us to coordinate it and 10 us to read a KiB
UNDETECTED = {"cluster.failure_detection": "1min"}
JOIN = {"events": [{"at": "2s", "add_nodes": 2}], "data_size": "8GB", "throttle": "1MB/s"}


class SummaryTest(CommandTest):
    def stored(self, *options, **settings):
        return json.loads(self.say("run", PLAIN, "--json", "--out=r", *options, **settings))

    def rows(self, command, *options, **settings):
        text = self.say(command, PLAIN, "--format=csv", *options, **settings)
        return list(csv.DictReader(io.StringIO(text)))


class Values(SummaryTest):
    def test_healthy_run(self):
        result = self.stored()
        summary = result["summary"]
        self.assertEqual([name for name in result if name not in ("$schema", "format")][0], "summary")
        self.assertEqual(len(summary), 26)
        self.assertEqual([summary[name] for name in ("holds", "error_fraction", "nodes", "move_bytes", "recovery_s")],
                         [1, 0, 6, 0, None])
        self.assert_within(summary["offered_per_s"], 600, 0.06)
        self.assert_within(summary["mean_cpu_demand_fraction"], summary["offered_per_s"] * REQUEST_S / 6, 0.001)
        self.assertAlmostEqual(summary["headroom_fraction"], 1 - summary["demand_fraction"])
        self.assertEqual(result["bounds"], {})

    def test_overload_changes_neither_imbalance_nor_its_lower_bound_nor_the_busiest_node(self):
        light, heavy = (self.stored(rate=rate, **HOT) for rate in (1000, 6000))
        for summary in (light["summary"], heavy["summary"]):
            self.assert_within(summary["load_imbalance"], 3, 0.05)
            self.assert_within(summary["load_imbalance_lower_bound"], 0.4 * 6, 0.01)
        self.assertEqual(heavy["summary"]["busiest_node"], light["summary"]["busiest_node"])
        self.assert_within(heavy["summary"]["demand_fraction"], 3000 * REQUEST_S, 0.05)
        # The queue of that node outlasts the timeout, so only the other half of the requests succeed.
        self.assert_within(heavy["summary"]["completed_per_s"], 3000, 0.05)
        self.assertEqual([heavy["summary"]["holds"], heavy["summary"]["p99_us"], heavy["bounds"]["p99_us"]],
                         [0, None, "unbounded"])

    def test_every_seed_of_a_sweep_has_its_hottest_key(self):
        sweep = self.stored("--over=strategy=jump,ring", "--seeds=5", "--rank-by=p99", **HOT)
        self.assertEqual(len(sweep["points"]), 10)
        for point in sweep["points"]:
            summary = json.loads((self.folder / "r" / point["file"]).read_text())["summary"]
            self.assert_within(summary["hottest_key_fraction"], 0.4, 0.07)

    def test_unfinished_join_counts_whole(self):
        result = self.stored(**JOIN)
        summary = result["summary"]
        self.assert_within(summary["move_fraction"], 2 / 8, 0.05)
        self.assert_within(summary["move_ideal_fraction"], 2 / 8, 0.05)
        self.assert_within(summary["move_bytes"], 2e9, 0.05)
        self.assert_within(summary["move_time_s"], 2e9 / 6 / 1e6, 0.1)  # six senders
        self.assertEqual(result["bounds"]["move_time_s"], "estimate")

    def test_recovery_lasts_as_long_as_the_outage(self):
        brief = self.stored(events=[{"at": "3s", "crash": [0], "for": "3s"}], clients={"timeout": "50ms", "retries": 0})
        self.assertAlmostEqual(brief["summary"]["recovery_s"], 3, delta=0.2)
        self.assertNotIn("recovery_s", brief["bounds"])
        lasting = self.stored(events=[{"at": "3s", "crash": [0]}], clients={"timeout": "50ms", "retries": 0})
        self.assertEqual([lasting["summary"]["recovery_s"], lasting["bounds"]["recovery_s"]], [None, "unbounded"])

    def test_outage_whose_requests_have_not_yet_timed_out_has_not_ended(self):
        result = self.stored(events=[{"at": "10s", "crash": [0]}], clients={"timeout": "5s"}, **UNDETECTED)
        self.assertEqual([result["bounds"]["worst_p99_us"], result["bounds"]["recovery_s"]], ["at_least", "unbounded"])

    def test_worst_p99_of_an_overload_is_that_of_its_last_requests(self):
        # Each node gets 2 s of work per second for 3 s, so its last requests wait for 3 s.
        steps = [["0s", 600], ["3s", round(2 * 6 / REQUEST_S)], ["6s", 60]]
        result = self.stored(clients={"timeout": "20s"},
                             **{"workload.arrivals.rate": steps, "cluster.node.queue": 100000})
        self.assert_within(result["metrics"]["events"][0]["worst_p99_us"], 3e6, 0.15)

    def test_brief_last_interval_shows_no_recovery(self):
        slow = [{"at": "3s", "slow": [0], "factor": 100, "for": "20s"}]
        result = self.stored(rate=30, duration="11.01s", events=slow, clients={"timeout": "20s"})
        self.assertEqual(result["bounds"]["recovery_s"], "unbounded")

    def test_skewed_overload_is_not_blamed_on_all_nodes(self):
        text = self.say("run", PLAIN, "--out=r", rate=5500, strategy="ring", vnodes=1)
        self.assertIn("uneven placement", text)

    def test_missed_slo_fails_everywhere_in_the_file(self):
        result = self.stored(slo=["p99 < 0.5ms"])
        self.assertEqual([result["summary"]["holds"], result["assessment"]["designs"][0]["holds"]], [0, False])

    def test_reused_runs_get_the_verdict_of_a_new_slo(self):
        for bound, holds in (("1s", 1), ("0.5ms", 0)):
            sweep = self.stored("--over=strategy=jump,ring", "--seeds=1", "--rank-by=p99", slo=[f"p99 < {bound}"])
            runs = [json.loads((self.folder / "r" / point["file"]).read_text()) for point in sweep["points"]]
            self.assertEqual([row["holds"] for row in sweep["summary"] + [run["summary"] for run in runs]], [holds] * 4)


class Metrics(SummaryTest):
    """No metric contradicts the summary."""

    def test_hotspots_are_of_the_demand_and_the_served_load_has_its_own_name(self):
        result = self.stored(rate=6000, **HOT)
        hotspot, summary = result["metrics"]["hotspot"], result["summary"]
        for name, field in (("max_over_mean", "load_imbalance"), ("lower_bound", "load_imbalance_lower_bound"),
                            ("max", "demand_fraction")):
            self.assertEqual(hotspot["node"][name], summary[field])
        self.assert_within(hotspot["node_requests"]["max_over_mean"], 3, 0.05)
        self.assert_within(hotspot["node_requests"]["mean"], 6000 * 10 / 6, 0.03)
        # One node is saturated, and each of five serves a tenth of the requests.
        self.assert_within(hotspot["served"]["max"], 1, 0.001)
        self.assert_within(hotspot["served"]["mean"], (1 + 5 * 600 * REQUEST_S) / 6, 0.03)

    def test_hotspots_have_the_mean_of_a_varying_rate_and_the_demand_its_peak(self):
        for peak in (3000, 12000):
            result = self.stored(**{"workload.arrivals.rate": [["0s", peak // 3], ["6s", peak]]})
            self.assert_within(result["demand"]["resources"]["cpu"]["mean"], peak * REQUEST_S / 6, 0.04)
            self.assert_within(result["metrics"]["hotspot"]["node"]["mean"], 2 / 3 * peak * REQUEST_S / 6, 0.04)
            self.assertEqual(result["demand"]["max_over_mean"], result["summary"]["load_imbalance"])

    def test_steady_run_with_pauses_shows_no_peak(self):
        # Jobs that wait in a pause count as utilization, which is then far above the demand.
        pauses = {"cluster.node.pauses": {"every": "20ms", "length": "10ms"}}
        hotspot = self.stored(**pauses)["metrics"]["hotspot"]
        self.assertGreater(hotspot["peak"]["cpu"], hotspot["node"]["max"] + 0.1)
        for options in ((), ("--over=strategy=jump,ring", "--seeds=1", "--rank-by=p99")):
            self.assertNotIn("peak cpu", self.say("run", PLAIN, f"--out=p{len(options)}", *options, **pauses).lower())

    def test_throughput_counts_successes(self):
        result = self.stored(rate=6000, **HOT)
        self.assertEqual(result["metrics"]["ops"]["get"]["throughput_per_s"], result["summary"]["completed_per_s"])

    def test_rates_count_the_records_of_batches(self):
        config = {"system": "analytics", "duration": "5s", "cluster": {"nodes": 6, "node": {"cores": 1}},
                  "analytics": {"write_batch": 10},
                  "workload": {"rates": {"event": "8k/s"}, "keys": {"count": 1000, "distribution": "uniform"}}}
        result = json.loads(self.say("run", config, "--json", "--out=r"))
        summary = result["summary"]
        self.assert_within(summary["offered_per_s"], 8000, 0.07)
        self.assert_within(summary["completed_per_s"], 8000, 0.07)
        self.assert_within(result["metrics"]["requests"]["offered"], 8000 * 5 / 10, 0.07)
        sweep = json.loads(self.say("run", config, "--json", "--out=s", "--over=strategy=ring,jump", "--seeds=1"))
        (found,) = json.loads(self.say("capacity", config, "--json", "--seeds=1", "-q"))["strategies"]
        self.assertGreater(found["rate_per_s"]["value"], 8000)
        self.assert_within(sweep["summary"][0]["max_throughput_per_s"], found["rate_per_s"]["value"], 0.1)

    def test_timeline_and_availability_of_a_cell_cover_the_requests_of_its_verdict(self):
        # The requests to the crashed node time out after the window has ended.
        config = TINY | {"challenges": {"crash": {"events": [{"crash": [0]}]}}}
        metrics = self.result(config, "plain", "crash", clients={"timeout": "3s", "retries": 0}, **UNDETECTED,
                              **{"challenge.window": "1s", "challenge.min_requests": 1})["metrics"]
        challenge, timeline = metrics["challenge"], metrics["timeline"]
        self.assert_within(challenge["error_fraction"], 1 / 6, 0.4)
        self.assertAlmostEqual(metrics["replication"]["availability"], 1 - challenge["error_fraction"], places=5)
        first = round(challenge["window_start_s"] / timeline["interval_s"])
        self.assertEqual(sum(timeline["failed"][first:]), challenge["window_errors"])
        self.assertEqual(sum(timeline["offered"]),
                         sum(sum(timeline[name]) for name in ("completed", "failed", "unfinished")))
        for offered, failed, p99 in zip(timeline["offered"], timeline["failed"], timeline["p99_us"]):
            self.assertEqual(p99 == "Infinity", 100 * failed > offered)

    def test_unfinished_move_has_its_whole_duration_and_the_part_that_was_sent(self):
        result = self.stored(**JOIN)
        rebalance = result["metrics"]["rebalance"]
        self.assertEqual(rebalance["duration_s"], result["summary"]["move_time_s"])
        self.assert_within(rebalance["sent_bytes"], 6 * 1e6 * 9, 0.1)  # six senders for 9 s

    def test_flash_crowd_raises_the_largest_key_without_a_challenge(self):
        flash = {"workload.keys.flash": [{"at": "0s", "for": "20s", "share": 0.6}]}
        hottest = self.stored(**HOT, **flash)["metrics"]["hotspot"]["key"]["hottest"]
        self.assert_within(hottest[0]["share"], 0.6, 0.05)
        self.assertLess(hottest[1]["share"], 0.01)


class Operations(SummaryTest):
    def test_busiest_node_of_each_operation(self):
        hot_puts = {"extra": [{"operation": "put", "share": 0.5, "keys": 1}]}
        config = TINY | {"challenges": {"hot": {"workload": hot_puts}}}
        for replicas in (1, 3):
            ops = self.result(config, "plain", "hot", replicas=replicas, consistency="ONE",
                              **{"challenge.window": "10s"})["demand"]["ops"]
            self.assert_within(ops["put"]["busiest_node_fraction"], 1 / replicas, 0.01)
            self.assert_within(ops["get"]["busiest_node_fraction"], 1 / 6, 0.15)

    def test_overload_does_not_lower_the_share(self):
        result = self.stored(rate=6000, **HOT)
        self.assert_within(result["demand"]["ops"]["get"]["busiest_node_fraction"], 0.5, 0.05)
        self.assertEqual(result["demand"]["ops"]["get"]["busiest_node"], result["summary"]["busiest_node"])


class Ranks(SummaryTest):
    def ranks(self, seeds):
        # p50 is one service time and two network hops, so 5% more service time raises it by under 5%.
        rows = self.rows("run", "--over=service=1ms,1.05ms,3ms", "--rank-by=p50", "--out=r", f"--seeds={seeds}",
                         rate=200)
        return [(row["rank"], row["outcome"]) for row in rows]

    def test_one_seed_shows_no_tie(self):
        self.assertEqual(self.ranks(1), [("1", "inconclusive"), ("1", "inconclusive"), ("3", "behind")])

    def test_tied_designs_share_a_rank(self):
        self.assertEqual(self.ranks(3), [("1", "tie"), ("1", "tie"), ("3", "behind")])


class Tables(SummaryTest):
    def test_only_several_seeds_give_intervals(self):
        for seeds in (1, 3):
            row = self.rows("run", "--over=strategy=jump,ring", "--rank-by=p99", "--out=r", f"--seeds={seeds}")[0]
            self.assertEqual("p99_us_low" in row, seeds > 1)
        self.assertLess(float(row["p99_us_low"]), float(row["p99_us"]))
        self.assertLess(float(row["p99_us"]), float(row["p99_us_high"]))

    def test_capacity_prints_plain_numbers(self):
        (row,) = self.rows("capacity", "--seeds=1")
        self.assert_within(float(row["max_throughput_per_s"]), 6000, 0.1)
        self.assert_within(float(row["max_cpu_fraction"]), 0.97, 0.04)


main()
