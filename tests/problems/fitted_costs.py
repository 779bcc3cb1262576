#!/usr/bin/env python3
"""Goal: `fit --system` reproduces measured costs in that system, and warns where it can't. Method: measurements that
are generated from closed forms without noise, and short runs under seed 1, so there are no false positives."""
import json
import re

from commands import CommandTest, main

LOADS = (0.25, 0.4, 0.6)


def write_us(points):
    return 50 + 6 * points


def scan_us(rows, seeks=1):
    return 180 + 0.1 * rows + 30 * (seeks - 1)


# Each row has an operation, its records and its cost in microseconds.
POINTS = [("write", 10, write_us(10)), ("write", 2000, write_us(2000)), ("last", 1, 200), ("recent", 30, scan_us(30)),
          ("dashboard", 3000, scan_us(3000, 100)), ("history", 720, scan_us(720)),
          ("across", 200_000, scan_us(200_000))]
EVENTS = [("event", 1, 5000), ("event", 1001, 6000), ("dashboard", 60, scan_us(60)), ("range", 2000, scan_us(2000)),
          ("top", 10_000, scan_us(10_000)), ("batch", 200_000, scan_us(200_000))]


def microseconds(cost):
    mean = cost if isinstance(cost, str) else cost.get("exponential") or cost["gamma"]["mean"]
    number, unit = re.fullmatch(r"([\d.]+)(\w+)", mean).groups()
    return float(number) * {"ns": 1e-3, "us": 1, "ms": 1e3, "s": 1e6}[unit]


class FitTest(CommandTest):
    def fit_text(self, lines, *options):
        (self.folder / "m.csv").write_text("\n".join([*lines, ""]))
        self.printed = self.words("fit", "m.csv", "--out=m.json", "--overwrite", "--costs", "--rate=100", *options)
        self.warnings = " ".join(self.printed.split("shardsim: warning: ")[1:])
        self.problem = json.loads(re.sub("//.*", "", (self.folder / "m.problem.json").read_text()))
        return {name: microseconds(cost) for name, cost in self.problem["cluster"]["node"]["service"].items()}

    def fit(self, rows, *options, background=0.0, column="", loads=LOADS):
        """With `column`, each row ends in that column's value per request."""
        lines = [f"operation,seconds,cpu_s,requests,records,{column}".rstrip(",")]
        for name, records, us, *more in rows:
            for load in loads:
                requests = round(1e8 * load / us)
                lines.append(",".join(map(str, [name, 100, 100 * background + requests * us / 1e6, requests,
                                                *(requests * value for value in (records, *more))])))
        return self.fit_text(lines, *options)

    def assert_costs(self, service, **expected):
        for name, us in expected.items():
            with self.subTest(cost=name):
                self.assert_within(service[name], us, 0.01)


class Units(FitTest):
    def simulated_write_us(self, batch):
        """The CPU time per write on one node. The mean of its exponential part has a standard error below 2%."""
        config = {"extends": "m.problem.json", "workload": {"rates": {"write": 2000}, "mix": None},
                  "cluster": {"nodes": 1, "topology": {"zones": 1, "racks": 1}},
                  "store": {"replication": {"replicas": 1}}}
        cell = self.cell(config, "device", **{"challenge.window": "3s", "challenge.min_requests": 0,
                                              "time_series.write_batch": batch})
        return 1e6 * batch * cell["hotspot"]["node"]["mean"] / cell["requests"]["offered_per_s"]

    def test_points_are_charged_by_size_and_dashboards_by_device(self):
        service = self.fit(POINTS, "--system=time_series")
        self.assert_costs(service, put=50, write_kib=6 * 64, multi_put=0, get=200, scan=180, scan_row=0.1,
                          multi_scan=30, read_kib=0)
        self.assertEqual(self.warnings, "")
        self.assertIn("dashboard seeks once per 30 points", self.printed)
        for batch in (1, 200):
            self.assert_within(self.simulated_write_us(batch), write_us(10 * batch), 0.1)

    def test_names_of_a_key_value_store_count_points_too(self):
        rows = [("put", 10, write_us(10), 900), ("put", 2000, write_us(2000), 40_000), ("get", 1, 200, 300)]
        self.assert_costs(self.fit(rows, "--system=time_series", column="bytes"), put=50, write_kib=6 * 64, read_kib=0)
        self.assertIn("the sizes, since time_series counts 16 bytes per point", self.printed)

    def test_events_are_appended(self):
        self.assert_costs(self.fit(EVENTS, "--system=analytics"), append=5000, scan=180, scan_row=0.1, multi_scan=180)
        self.assert_within(microseconds(self.problem["analytics"]["batched_append"]), 1, 0.01)
        self.assertEqual(self.warnings, "")
        self.say("check", "m.problem.json", "--design=by client", "--challenge=normal",
                 **{"analytics.write_batch": 100})
        self.assertNotIn("batched_append", self.notes)

    def test_each_operation_has_the_kind_of_its_system(self):
        for system, reads, writes, both, scans in (
                ("kv_store", "get multi_get", "put insert multi_put", "read_modify_write", "scan scan"),
                ("orders", "get", "place", "update", "list range batch"),
                ("feed", "tweet", "post follow unfollow", "", "home user"),
                ("video", "get", "upload view", "edit", "views creator tag creator_tag")):
            with self.subTest(system=system):
                rows = [(name, 1, us) for names, us in ((reads, 100), (writes, 300), (both, 400))
                        for name in names.split()]
                rows += [(name, 20 * 10 ** i, scan_us(20 * 10 ** i)) for i, name in enumerate(scans.split())]
                self.assert_costs(self.fit(rows, f"--system={system}"), get=100, put=300, scan=180, scan_row=0.1)
                self.assertEqual(self.warnings, "")

    def test_column_gives_the_seeks(self):
        rows = [(name, rows, scan_us(rows, seeks), seeks)
                for name, rows, seeks in (("user", 20, 1), ("user", 2000, 1), ("home", 200, 200))]
        service = self.fit([("tweet", 1, 100, 1), *rows], "--system=feed", column="seeks")
        self.assert_costs(service, scan=180, scan_row=0.1, multi_scan=30)

    def test_measurements_without_the_option_get_a_hint(self):
        self.fit(POINTS[:3])
        self.assertIn("add --costs", self.say("fit", "m.csv", "--system=time_series", "--out=n.json", status=2))


class Warnings(FitTest):
    def test_guessed_kinds_are_named(self):
        rows = [("GET", 1, 100), ("hset", 1, 300), ("mput", 101, 800), ("frobnicate", 1, 100), ("list_all", 20, 150)]
        self.assert_costs(self.fit(rows), get=100, put=300, multi_put=5)
        self.assertIn('guessed: "mput" (write), "frobnicate" (read), "list_all" (scan).', self.warnings)
        self.fit([("get", 1, 100), ("frobnicate", 1, 300)], "--writes")
        self.assertEqual(self.warnings, "")

    def test_operations_of_another_system_are_guessed(self):
        self.fit(EVENTS[:1], "--system=orders", "--quiet")
        self.assertIn('guessed: "event" (read).', self.warnings)

    def test_scans_that_are_mixed_with_other_requests_are_named(self):
        (self.folder / "cpu.csv").write_text("time,seconds,cpu_s\n0,1,0.2\n1,1,0.4\n2,1,0.6\n")
        log = [f"{second + i / count:.6f},{('last', 'recent')[i % 2]},1" for second, count in enumerate((200, 400, 600))
               for i in range(count)]
        self.fit_text(["time,operation,latency_ms", *log], "cpu.csv", "--system=time_series")
        self.assertIn('plain reads or writes, unlike in time_series: "recent" (read).', self.warnings)

    def test_holdouts_that_miss_are_named(self):
        """Both reads share one service time, so it is within 10% of each, or misses one by at least a third."""
        for slow_us, is_missed in ((110, False), (200, True)):
            self.fit([("get", 1, 100), ("hget", 1, slow_us)], loads=(0.21, 0.4, 0.8))
            self.assertEqual("missed by over 20%" in self.warnings, is_missed, self.printed)
        self.assertRegex(self.warnings, r"hget at 4.00k ops/s \(CPU -\d+%\)")

    def test_scans_have_holdouts(self):
        self.fit([("get", 1, 100), ("scan", 20, 200), ("scan", 200, 200), ("lrange", 200, 2000), ("scan", 2000, 400)])
        self.assertRegex(self.warnings, r"missed by over 20%:.* lrange at 300 ops/s \(CPU -\d+%\)")

    def test_much_background_is_named(self):
        """The requests take 0.417 cores on average."""
        self.assert_costs(self.fit([("get", 1, 100)], background=0.05), get=100)
        self.assertEqual(self.warnings, "")
        self.assert_costs(self.fit([("get", 1, 100)], background=0.25), get=100)
        self.assertRegex(self.warnings, "^3[78]% of the measured CPU time was left out as background")

    def test_costs_that_are_not_separated_are_named(self):
        service = self.fit([POINTS[1], *POINTS[2:5]], "--system=time_series")
        self.assert_costs(service, put=write_us(2000), write_kib=0, multi_put=0, multi_scan=0)
        self.assertIn("The cost per point is unknown", self.warnings)
        self.assertIn("further seeks have no cost of their own", self.warnings)


class Weights(CommandTest):
    def fit(self, header, row, *options):
        rows = [row.format(day=day, article=f"a{rank}", views=views * 86_400) for day in (1, 2, 3)
                for rank, views in enumerate((6, 2, 1, 1))]
        (self.folder / "v.csv").write_text("\n".join([header, *rows, ""]))
        return self.words("fit", "v.csv", "--out=v.json", "--overwrite", *options)

    def test_dated_views_are_requests(self):
        printed = self.fit("article,views,date", "{article},{views},2016-01-0{day}")
        self.assertIn('weight "views"', printed)
        self.assertIn("Mean rate 10/s", printed)
        self.assertIn("a0 60.0%", printed)

    def test_views_can_be_ignored(self):
        self.assertNotIn('weight "views"',
                         self.fit("article,views,date", "{article},{views},2016-01-0{day}", "--weight=none"))


if __name__ == "__main__":
    main()
