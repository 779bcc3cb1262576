#!/usr/bin/env python3
"""Runs the statements of tests/advisor/sql/routes.txt on a real Citus, after shardsim's DDL.

Prints each statement for which Citus and shardsim disagree on whether it runs, and exits with 1 if there is one.
Citus must be installed. With --record, the cases that have no verdict of Citus get one.

Of the 144 statements that were tried on Citus 13.2, 56 were not used to write the rules. Whether a transaction may
write a reference table after a multi-shard write depends on Citus's connection count, so that rule covers only writes
that stay multi-shard once changed. In the separate test with HyperKitty 1.3.7, each statement was tried once alone,
after the best plan's DDL; changed statements were not run.
"""

import argparse
import json
import re
import subprocess
import sys
import tempfile
from pathlib import Path

from ddl_support import Database, Plan, database

CASES = Path(__file__).resolve().parents[1] / "advisor" / "sql" / "routes.txt"
ROWS = "".join(f"INSERT INTO {table} SELECT {values} FROM generate_series(1, 50) i;" for table, values in [
    ("shops", "i"), ("buyers", "i"), ("skus", "i"), ("settings", "i"),
    ("orders (shop_id, buyer_id, code, status)", "i, i, i, 'new'"), ("lines (shop_id, order_id, sku_id)", "i, i, i"),
    ("notes (order_id)", "i")])


def constant_of_test(name: str) -> str:
    return re.findall(name + r' = R"\((.*?)\)";', CASES.with_name("routes_test.cpp").read_text(), re.S)[0]


def verdict_of_server(db: Database, sql: str) -> str:
    """A comment in the SQL is a change of the work list that has been made."""
    statements = [s for s in re.sub(r"/\*|\*/", "", re.sub(r"\$(\d)", r"\1", sql)).split("; ")
                  if s not in ("BEGIN", "COMMIT")]
    done = db.attempt("BEGIN; SET LOCAL app.shop = 1;" + "".join(f"{s}; EXPLAIN {s};" for s in statements) +
                      "ROLLBACK")
    if done.returncode != 0:
        return "ERROR: " + done.stderr.split("ERROR:")[1].splitlines()[0].strip()
    return "tasks: " + ("+".join(re.findall(r"Task Count: (\d+)", done.stdout)) or "0")


def is_predicted_refused(binary: Path, schema: str, plan: Plan, sql: str) -> bool:
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "schema.sql").write_text(schema)
        Path(folder, "queries.sql").write_text(sql + ";\n")
        subprocess.run([binary, "fit", "schema.sql", "queries.sql", "-o", "app.json"], cwd=folder, check=True,
                       capture_output=True)
        done = subprocess.run([binary, "run", "app.json", "--json", "--set", f"table.plan={json.dumps(plan)}", "--set",
                               "duration=100ms", "--set", "workload.arrivals.rate=200/s", "--set", "replications=1"],
                              cwd=folder, check=True, capture_output=True)
    return bool(json.loads(done.stdout)["sharding"]["plans"][0]["unchanged"]["refused_share"] > 0)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", type=Path)
    parser.add_argument("--record", action="store_true")
    options = parser.parse_args()
    schema, plan = constant_of_test("kRouteSchema"), json.loads(constant_of_test("kRoutePlan"))
    blocks = CASES.read_text().rstrip("\n").split("\n\n")
    cases = {i: dict(line.split(" | ", 1) for line in block.splitlines()) for i, block in enumerate(blocks) if i > 0}
    wrong = 0
    with database(options.binary, uses_citus=True) as db:
        db.create(schema + ROWS)
        cases = {i: case for i, case in cases.items() if verdict_of_server(db, case["sql"]) == "tasks: 0"}
        db.sql("SET citus.shard_count = 32;" + db.ddl(db.dump("--schema-only"), cases[1]["sql"] + ";", plan))
        for i, case in cases.items():
            verdict = verdict_of_server(db, case["sql"])
            if verdict.startswith("ERROR") != is_predicted_refused(db.shardsim, schema, plan, case["sql"]):
                wrong += 1
                print(f"{case['case']}: {verdict}", flush=True)
            if "citus" not in case:
                blocks[i] += f"\ncitus | {verdict}"
    if options.record:
        CASES.write_text("\n\n".join(blocks) + "\n")
    print(f"{len(cases) - wrong} of {len(cases)} statements that PostgreSQL runs are classed as Citus treats them")
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main())
