#!/usr/bin/env python3
"""Checks that every command makes every kind of statement in every output format: statements.py BINARY

Reports are checked as the data that all their formats render.

The one config has a harm, a broken limit, a setting without effect, a warning and an omission of its product. One of
its two designs loses data. Runs are deterministic, so nothing fails by chance.
"""
import json
import re
import subprocess
import sys
import tempfile
from pathlib import Path

CONFIG = {
    "system": "time_series", "product": "cassandra", "duration": "500ms", "warmup": "100ms", "rank_by": "p99",
    "cluster": {"nodes": 3, "node": {"cores": 1}},
    "events": [{"at": "200ms", "slow": [0], "factor": 1.1}],  # the dynamic snitch is not modeled
    "store": {"replication": {"read_quorum": 2}, "limits": {"partition_size": "1MB"}},
    "time_series": {"late_share": 0.3, "refuse_late": True, "fixed_salts": True},
    "workload": {"arrivals": {"rate": "1k/s"}, "keys": {"count": 100}, "mix": {"write": 0.8, "recent": 0.2}},
}
DESIGNS = [{"/name": "lossy"}, {"/name": "whole", "/time_series/refuse_late": False}]
STATEMENTS = {
    "harm": r"late points rejected",
    "broken limit": r"largest partition [\d.]+ \w+ > the limit of 1 MB",
    "setting without effect": r"/time_series/fixed_salts(: |\", ?\"text)",
    "warning": r"/store/limits/partition_size(: |\", ?\"text)",
    "omission": r"not modeled in cassandra|\"not_modeled\": ?\[ ?{",
    "choice": r'(closest|change): \W*(whole|refuse_late false)|(whole|refuse_late false)'
              r'((?!outcome).)*outcome": "closest',
}
FORMATS = ["", "--verbose", "--quiet", "--json", "--format=csv", "--format=markdown", "--format=latex"]
# Each command line, its formats, and the statements that it cannot make.
COMMANDS = [
    ("run one.json --out one_result.json", FORMATS, {"choice"}),
    ("run two.json --set replications=2 --out run", FORMATS, set()),
    ("sweep two.json --out sweep", FORMATS, set()),
    ("capacity two.json --seeds 2 --rate 100/s --out capacity.json", FORMATS, {"choice"}),
    ("breakeven two.json --seeds 2 --over cluster.nodes=3..4 --out breakeven.json", FORMATS, set()),
    ("advise two.json --seeds 2 --budget 3k --slo p99<1s", FORMATS, set()),
    ("why two.json --out why.json", [f for f in FORMATS if f != "--verbose"], {"choice"}),
    ("compare run sweep", FORMATS, {"choice"}),
    ("check two.json", ["", "--json"], {"choice", "harm", "broken limit"}),
    *[(f"report {path} --data data.json", [""], set()) for path in ("sweep", "breakeven.json")],
    *[(f"report {path} --data data.json", [""], {"choice"})
      for path in ("one_result.json", "why.json", "capacity.json")],
]


def statements_omitted_by(form):
    if form == "--quiet":
        return {"setting without effect", "warning", "omission"}
    return {"choice"} if form.startswith("--format") else set()  # these print tables, and no verdict


def output_of(binary, folder, command, form):
    done = subprocess.run([binary, *command.split(), *form.split()], cwd=folder, capture_output=True, text=True)
    assert done.returncode == (3 if command.startswith("capacity") else 0), (command, form, done.stderr)
    if command.startswith("report"):
        return (folder / "data.json").read_text()
    if form != "--json":
        return done.stdout + done.stderr
    printed = json.loads(done.stdout)
    return json.dumps((printed[0] if isinstance(printed, list) else printed)["assessment"])


def main():
    binary = Path(sys.argv[1]).resolve()
    missing = checked = 0
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        (folder / "one.json").write_text(json.dumps(CONFIG))
        (folder / "two.json").write_text(json.dumps({**CONFIG, "sweep": {"list": DESIGNS}}))
        for command, formats, impossible in COMMANDS:
            for form in formats:
                text = " ".join(output_of(binary, folder, command, form).split())
                for kind in sorted(STATEMENTS.keys() - impossible - statements_omitted_by(form)):
                    checked += 1
                    if not re.search(STATEMENTS[kind], text, re.IGNORECASE):
                        missing += 1
                        print(f"FAILED: {command} {form} lacks the {kind}")
    print(f"{checked - missing} of {checked} statements are made")
    return 1 if missing else 0


if __name__ == "__main__":
    sys.exit(main())
