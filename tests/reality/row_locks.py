#!/usr/bin/env python3
"""Compares the row lock model with PostgreSQL under pgbench; see docs/reality.md.

    tests/reality/row_locks.py              measures, calibrates, predicts and writes the table
    tests/reality/row_locks.py --predict    uses the stored measurements

Clients update one of N rows at random. The server listens on a Unix socket in a temporary folder,
and shares all cores with pgbench. Service times are calibrated on the largest table only, where
writes do not contend. Measuring takes three minutes on an otherwise idle machine.

The CPU time is calibrated with 16 clients, and the flush time with one. The model's costs are constant, whereas on one
row an update took five times the CPU time with 16 clients as with one, and busy cores tripled the flush time.
"""

import argparse
import contextlib
import csv
import json
import os
import re
import resource
import shutil
import statistics
import tempfile
from collections.abc import Iterator
from dataclasses import astuple, dataclass, fields
from pathlib import Path

from experiment import RESULTS, ROOT, output_of, publish_table

MEASURED = RESULTS / "postgresql_row_locks.csv"
ROWS = (1, 4, 64, 100_000)
CLIENTS = (1, 4, 16)


@dataclass
class Measurement:
    """One pgbench run. The times are means per transaction."""

    rows: int
    clients: int
    cores: int
    per_s: float
    server_cpu_us: float
    client_cpu_us: float
    flush_us: float


class Postgres:
    """A server whose data and socket are in `folder`."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.programs = Path(output_of("pg_config", "--bindir").strip())
        self.user = "postgres" if os.geteuid() == 0 else None  # PostgreSQL refuses to run as root
        self.connection = ["-h", str(folder), "-U", "postgres"]

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        data = self.folder / "data"
        if self.user:
            shutil.chown(self.folder, self.user)
        output_of(self.programs / "initdb", "-D", data, "-U", "postgres", "--auth=trust",
                  "--no-sync", user=self.user)
        with (data / "postgresql.conf").open("a") as settings:
            settings.write(f"listen_addresses = ''\nunix_socket_directories = '{self.folder}'\n"
                           "track_wal_io_timing = on\nautovacuum = off\nmax_wal_size = 8GB\n"
                           "checkpoint_timeout = 1h\n")
        control: list[str | Path] = [self.programs / "pg_ctl", "-D", data, "-l", data / "log"]
        output_of(*control, "start", user=self.user)
        try:
            yield
        finally:
            output_of(*control, "-m", "immediate", "stop", user=self.user)

    def sql(self, *statements: str) -> str:
        options = [word for statement in statements for word in ("-c", statement)]
        return output_of(self.programs / "psql", *self.connection, "-qtA", *options)

    def finished_backends_cpu_s(self) -> float:
        """The CPU time of the server's child processes that have ended."""
        pid = (self.folder / "data" / "postmaster.pid").read_text().split()[0]
        stat = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
        return (int(stat[13]) + int(stat[14])) / os.sysconf("SC_CLK_TCK")


def children_cpu_s() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def measure(server: Postgres, rows: int, clients: int, seconds: int) -> Measurement:
    server.sql("set client_min_messages = error", "drop table if exists counters",
               "create table counters (id int primary key, n bigint) with (fillfactor = 80)",
               f"insert into counters select i, 0 from generate_series(1, {max(ROWS)}) i",
               "vacuum analyze counters", "select pg_stat_force_next_flush()",
               "select pg_stat_reset_shared('wal')")
    script = server.folder / "update.sql"
    script.write_text(f"\\set id random(1, {rows})\n"
                      "update counters set n = n + 1 where id = :id;\n")
    server.sql("select pg_sleep(0.1)")
    server_before, client_before = server.finished_backends_cpu_s(), children_cpu_s()
    report = output_of(server.programs / "pgbench", *server.connection, "-n", "-M", "prepared",
                       "-f", script, "-c", str(clients), "-T", str(seconds), "postgres")
    client_s = children_cpu_s() - client_before
    flush_ms = server.sql("select pg_sleep(0.1)", "select (wal_write_time + wal_sync_time) / "
                          "greatest(wal_sync, 1) from pg_stat_wal")
    server_s = server.finished_backends_cpu_s() - server_before
    per_s = float(re.findall(r"tps = ([\d.]+)", report)[0])
    us_each = 1e6 / (per_s * seconds)
    return Measurement(rows, clients, len(os.sched_getaffinity(0)), round(per_s),
                       round(server_s * us_each, 1), round(client_s * us_each, 1),
                       round(1000 * float(flush_ms), 1))


def measure_all(passes: int, seconds: int) -> None:
    with tempfile.TemporaryDirectory(prefix="shardsim_row_locks_") as folder:
        server = Postgres(Path(folder))
        with server.running():
            results = [measure(server, rows, clients, seconds)
                       for _ in range(passes) for rows in ROWS for clients in CLIENTS]
    with MEASURED.open("w", newline="") as file:
        writer = csv.writer(file, lineterminator="\n")
        writer.writerow(field.name for field in fields(Measurement))
        writer.writerows(astuple(result) for result in results)


def median_of(cells: list[dict[str, str]], column: str, rows: int, clients: int) -> float:
    return statistics.median(float(cell[column]) for cell in cells
                             if (int(cell["rows"]), int(cell["clients"])) == (rows, clients))


def calibrated_config(cells: list[dict[str, str]]) -> dict[str, object]:
    """A config whose costs come from the uncontended table alone."""
    rows, busy = max(ROWS), max(CLIENTS)
    put_us = median_of(cells, "server_cpu_us", rows, busy)
    client_us = median_of(cells, "client_cpu_us", rows, busy)
    flush_us = median_of(cells, "flush_us", rows, 1)
    # The rest of a lone client's cycle is spent on the socket and on waking processes.
    idle_us = max(0, 1e6 / median_of(cells, "per_s", rows, 1) - put_us - client_us - flush_us)
    one_way = f"{idle_us / 2:.0f}us"
    return {
        "duration": "3s", "warmup": "1s",
        "cluster": {
            "nodes": 1, "topology": {"zones": 1, "racks": 1},
            "network": {"same_rack": one_way, "same_zone": one_way, "jitter": "0s"},
            "node": {"database": "postgresql", "servers": int(cells[0]["cores"]),
                     "log": {"flush": f"{flush_us:.0f}us", "stall": "0s"},
                     # pgbench competes for the same cores, outside the lock.
                     "service": {"coordinate": f"{client_us:.0f}us",
                                 "put": {"exponential": f"{put_us:.0f}us"}}}},
        "store": {"replication": {"scheme": "primary_backup", "replicas": 1}},
        "workload": {"arrivals": {"process": "closed_loop", "clients": 1}, "mix": {"put": 1},
                     "keys": {"count": 1, "distribution": "uniform"}},
    }


def predict(binary: Path, config: Path, rows: int, clients: int, contention: str) -> float:
    result = output_of(binary, "run", config, "--json", "--out", config.with_name("result.json"),
                       "--set", f"workload.keys.count={rows}",
                       "--set", f"workload.arrivals.clients={clients}",
                       "--set", f"cluster.node.contention={contention}")
    return float(json.loads(result)["metrics"]["requests"]["goodput_per_s"])


def write_table(binary: Path) -> None:
    with MEASURED.open(newline="") as file:
        cells = list(csv.DictReader(file))
    lines = [f"| clients | no locks, predicted | {' | '.join(f'N={rows:,}' for rows in ROWS)} |",
             "|---" * (2 + len(ROWS)) + "|"]
    with tempfile.TemporaryDirectory(prefix="shardsim_row_locks_") as folder:
        config = Path(folder) / "pgbench.json"
        config.write_text(json.dumps(calibrated_config(cells)))
        for clients in CLIENTS:
            line = f"| {clients} | {predict(binary, config, ROWS[-1], clients, 'none'):,.0f} |"
            for rows in ROWS:
                measured = median_of(cells, "per_s", rows, clients)
                locked = predict(binary, config, rows, clients, "row_locks")
                line += f" {locked:,.0f} / {measured:,.0f} ({max(measured / locked, locked / measured):.2f}) |"
            lines.append(line)
    publish_table("row_locks.py", lines)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--measure", action="store_true", help="only measure")
    parser.add_argument("--predict", action="store_true", help="only calibrate and predict")
    parser.add_argument("--passes", type=int, default=3, help="measurements of each cell [3]")
    parser.add_argument("--seconds", type=int, default=3, help="length of a measurement [3]")
    parser.add_argument("--shardsim", type=Path, default=ROOT / "shardsim", help="the command")
    options = parser.parse_args()
    if not options.predict:
        if not shutil.which("pg_config"):
            raise SystemExit("there is no pg_config: sudo apt-get install postgresql libpq-dev")
        measure_all(options.passes, options.seconds)
    if not options.measure:
        write_table(options.shardsim.resolve())


if __name__ == "__main__":
    main()
