#!/usr/bin/env python3
"""Goal: problems get a real database's costs and queries. Method: measurements that are generated from known
costs without noise, and short cells under seed 1, so there are no false positives."""
import json
import re

from commands import SHORT, CommandTest, main


def microseconds(cost):
    text = cost if isinstance(cost, str) else cost["exponential"]
    return float(text[:-2]) * {"ns": 1e-3, "us": 1}[text[-2:]]


class RealCosts(CommandTest):
    def calibrate(self, rows):
        """Each row has an operation, its records, its cost in microseconds and its loads."""
        lines = [f"{name},10,{10 * load},{round(1e7 * load / us)},{round(1e7 * load / us) * records}"
                 for name, records, us, loads in rows for load in loads]
        (self.folder / "m.csv").write_text("\n".join(["operation,seconds,cpu_s,requests,records", *lines, ""]))
        self.printed = self.words("fit", "m.csv", "--out=m.json", "--overwrite", "--costs", "--system=feed",
                                  "--rate=100")
        config = json.loads(re.sub("//.*", "", (self.folder / "m.problem.json").read_text()))
        return {name: microseconds(cost) for name, cost in config["cluster"]["node"]["service"].items() if cost != "0s"}

    def test_scans_and_batches_get_their_own_costs(self):
        costs = [("get", 1, 16), ("mget", 21, 24), ("put", 1, 16), ("mset", 21, 96), ("scan", 20, 20),
                 ("LRANGE", 320, 110)]
        for loads in ([(0.25, 0.4, 0.6)] * 6, [(0.3 + i / 10,) for i in range(6)]):
            service = self.calibrate([(*cost, own) for cost, own in zip(costs, loads)])
            for name, us in {"get": 16, "multi_get": 0.4, "multi_put": 4, "scan": 14, "scan_row": 0.3}.items():
                self.assert_within(service[name], us, 0.01)
        printed = self.words("run", "m.problem.json", "--design=hybrid", "--challenge=normal", "--verbose",
                             users="10k", **SHORT)
        self.assertIn("reading a page costs 1.6 timeline writes", printed)  # (0.4 + 20 x 0.3) / 4

    def test_unmeasured_scans_follow_the_reads(self):
        self.assert_within(self.calibrate([("get", 1, 16, (0.25, 0.4, 0.6))])["scan"], 16, 0.01)
        self.assertIn("No scans were measured", self.printed)

    def test_catalog_with_other_column_names_reaches_the_scorecard(self):
        rows = [f"v{i},c{i % 7},t{i % 3}|u{i % 5},{6000 // (i + 1)}" for i in range(60)]
        (self.folder / "v.csv").write_text("\n".join(["video_id,channel_title,tags,view_count", *rows, ""]))
        self.assertIn("shardsim run v.problem.json", self.words("fit", "v.csv", "--out=v.json"))
        self.assertEqual(self.result("v.problem.json", "by video", **SHORT)["config"]["video"]["catalog"]["views"],
                         "view_count")

    def test_dash_in_a_w3c_log_is_no_key(self):
        rows = [f"2024-01-01 00:00:{i:02} {'-' if i % 2 else f'u{i}'}" for i in range(60)]
        (self.folder / "w.log").write_text("\n".join(["#Fields: date time cs-username", *rows, ""]))
        self.assertRegex(self.words("partition", "--key-file=w.log", "--key=cs-username"), r"\b30 (distinct )?keys")

    def test_dynamodb_lists_only_from_asynchronous_global_indexes(self):
        card = self.card("video", "--challenge=normal", product="dynamodb", videos="20k", rate=400, **SHORT)
        self.assertTrue(all(design["name"].startswith("global") for design in card["designs"]))
        self.assertIn('Left out: "by video"', " ".join(card["notes"]))
        result = json.loads((self.folder / "r" / card["designs"][0]["cells"][0]["file"]).read_text())
        self.assertEqual(result["config"]["video"]["by_tag"], "async")

    def test_redis_serves_ranges_only_within_a_key(self):
        for challenge, first in (("normal", "ring"), ("range scans", "composite key")):
            card = self.card("kv_store", "--challenge", challenge, product="redis_cluster", keys="100k", rate=2000,
                             **SHORT)
            self.assertEqual(card["designs"][0]["name"], first)

    def test_cassandra_serves_ranges_only_within_a_partition(self):
        card = self.card("kv_store", "--challenge=range scans", product="cassandra", keys="100k", rate=2000, **SHORT)
        self.assertIn("cassandra has no order across partition keys", " ".join(card["notes"]))
        self.assertNotIn("ring", [design["name"] for design in card["designs"]])


if __name__ == "__main__":
    main()
