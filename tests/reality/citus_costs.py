#!/usr/bin/env python3
"""Compares the predicted CPU time per call with PostgreSQL and Citus; see docs/reality.md.

    tests/reality/citus_costs.py --bin DIR    DIR has the programs of a PostgreSQL with Citus

Each application in citus/ runs on plain PostgreSQL, whose export `fit` reads. All predictions are written
before any CPU time is measured. pgbench then drives the plain server, and Citus with 2 and 4 workers. The
servers listen on the loopback interface, and have their data in a temporary folder. It takes a few minutes.

Only Django's statements are an independent test: the model's form was fitted to a larger help desk. Statements have
the shard key wherever needed, and `fit` runs without --cpu. The stored rounds ran on busy cores and were up to 1.9x
apart. Commit costs vary with the machine's state: unsharded TPC-B took 502 to 835 us. Clients that connect to the
workers were not measured.
"""

import argparse
import contextlib
import csv
import json
import os
import re
import shutil
import statistics
import subprocess
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
APPLICATIONS = ROOT / "tests" / "reality" / "citus"
MEASURED = ROOT / "tests" / "reality" / "measured"
WORKER_COUNTS = (2, 4)
ROUNDS = 3
CORES = 4
# Root can keep other programs from stretching the times of pg_stat_statements.
FIRST = ["nice", "-n", "-10"] if os.geteuid() == 0 else []
AS_OWNER = ["setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups"] if os.geteuid() == 0 else []
SETTINGS = ["listen_addresses='127.0.0.1'", "unix_socket_directories=''", "shared_buffers=256MB", "autovacuum=off",
            "jit=off", "max_wal_size=4GB", "checkpoint_timeout=2h", "full_page_writes=off", "max_worker_processes=32",
            "log_line_prefix='%m [%p] '"]
# One connection per worker: on a busy machine, Citus would open more for slow tasks.
CITUS_SETTINGS = ["citus.max_adaptive_executor_pool_size=1", "citus.distributed_deadlock_detection_factor=-1",
                  "citus.recover_2pc_interval=-1", "citus.enable_statistics_collection=off",
                  "citus.node_conninfo='sslmode=disable'", "citus.local_hostname='127.0.0.1'"]

Row = dict[str, object]


def run(*command: object, text: str | None = None, cwd: Path | None = None) -> str:
    words = [str(word) for word in command]
    return subprocess.run(words, input=text, cwd=cwd, check=True, text=True, stdout=subprocess.PIPE).stdout


class Server:
    def __init__(self, folder: Path, port: int) -> None:
        self.port = port
        self.data = folder / f"db{port}"
        self.log = folder / f"log{port}"

    @contextlib.contextmanager
    def running(self, library: str) -> Iterator[None]:
        folder = self.data.parent
        run(*AS_OWNER, "initdb", "-N", "-D", self.data, "-U", "app", "-A", "trust", "--locale=C", cwd=folder)
        settings = [*SETTINGS, f"port={self.port}", f"shared_preload_libraries='{library}'"]
        with open(self.data / "postgresql.conf", "a") as file:
            file.write("\n".join(settings + (CITUS_SETTINGS if library == "citus" else [])) + "\n")
        run(*FIRST, *AS_OWNER, "pg_ctl", "-D", self.data, "-l", self.log, "-w", "start", cwd=folder)
        try:
            yield
        finally:
            run(*AS_OWNER, "pg_ctl", "-D", self.data, "-m", "immediate", "stop", cwd=folder)

    def sql(self, database: str, text: str) -> None:
        run("psql", "-Xq", "-v", "ON_ERROR_STOP=1", "-p", self.port, database,
            text="SET client_min_messages = error;\n" + text)

    def cpu_us(self) -> float:
        """The CPU time of the postmaster and of its children, live or exited."""
        master = (self.data / "postmaster.pid").read_text().split()[0]
        ticks = Path(f"/proc/{master}/stat").read_text().rsplit(")", 1)[1].split()[13:15]
        total = sum(map(int, ticks)) * 1e6 / os.sysconf("SC_CLK_TCK")
        for pid in [master, *run("pgrep", "-P", master).split()]:
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                total += int(Path(f"/proc/{pid}/schedstat").read_text().split()[0]) / 1e3
        return total


class Application:
    """A file with its protocol, its plan, the SQL that sets it up, and a pgbench script for each call."""

    def __init__(self, path: Path, folder: Path, shardsim: Path) -> None:
        self.name = path.stem
        self.folder = folder / self.name
        self.folder.mkdir()
        self.shardsim = shardsim
        self.setup, calls = path.read_text().split("-- each call\n")
        self.protocol = re.findall(r"^-- protocol (\w+)", self.setup, re.M)[0]
        pairs = (word.split("=") for word in re.findall(r"^-- plan (.*)", self.setup, re.M)[0].split())
        self.plan = {table: key if key == "reference" else {"shard_key": key} for table, key in pairs}
        common, *parts = re.split(r"^-- call (\w+) (\d+)\n", calls, flags=re.M)
        self.scripts = []
        for name, weight, text in zip(parts[::3], parts[1::3], parts[2::3]):
            (self.folder / f"{name}.pgbench").write_text(common + text)
            self.scripts.append(f"--file={self.folder}/{name}.pgbench@{weight}")

    def pgbench(self, server: Server, database: str, calls: int, clients: int = 2) -> list[str]:
        return [*FIRST, "pgbench", "-n", f"-p{server.port}", f"-M{self.protocol}", f"-c{clients}",
                f"-t{calls // clients}", *self.scripts, database]

    def export(self, plain: Server) -> None:
        """Writes the exports into `planned`, and the same without planning times into `default`."""
        plain.sql("postgres", f"CREATE DATABASE {self.name}")
        plain.sql(self.name, self.setup + "CREATE EXTENSION pg_stat_statements; VACUUM ANALYZE;")
        plain.sql(self.name, f"ALTER DATABASE {self.name} SET log_statement = 'all'")
        start = plain.log.stat().st_size
        run(*self.pgbench(plain, self.name, 400, 1))
        log = plain.log.read_bytes()[start:]
        plain.sql(self.name, f"ALTER DATABASE {self.name} RESET log_statement; VACUUM ANALYZE;")
        for variant, tracks_planning in (("planned", "on"), ("default", "off")):
            (self.folder / variant).mkdir()
            plain.sql(self.name, f"ALTER DATABASE {self.name} SET pg_stat_statements.track_planning = "
                                 f"{tracks_planning}; SELECT pg_stat_statements_reset();")
            run(*self.pgbench(plain, self.name, 2000, 1))
            run("psql", "-X", "-p", plain.port, "-d", self.name, "-f", ROOT / "workloads" / "data" / "export.psql",
                cwd=self.folder / variant)
            (self.folder / variant / "postgresql.log").write_bytes(log)
            run(self.shardsim, "fit", variant, "-o", f"{variant}.json", "--rate", "500/s", cwd=self.folder)

    def simulate(self, variant: str, workers: int, *options: str) -> str:
        layout = [f"table.plan={json.dumps(self.plan)}"] if workers else ["product=postgresql"]
        settings = [*layout, f"cluster.shards={max(workers, 1)}", "store.replication.replicas=1"]
        return run(self.shardsim, "run", f"{variant}.json", *(f"--set={s}" for s in settings), *options,
                   cwd=self.folder)

    def predict(self) -> Iterator[Row]:
        for variant in ("default", "planned"):
            for workers in (0, *WORKER_COUNTS):
                metrics = json.loads(self.simulate(variant, workers, "--json"))["metrics"]
                cores = metrics["hotspot"]["served"]["mean"] * CORES * max(workers, 1)
                yield {"application": self.name, "export": variant, "workers": workers,
                       "shards_us": round(cores / 500 * 1e6),
                       "coordinator_us": round(metrics["routers"]["cpu_per_request_us"]) if workers else 0}

    def distribute(self, coordinator: Server, workers: list[Server]) -> None:
        database = f"{self.name}{len(workers)}"
        for server in [coordinator, *workers]:
            server.sql("postgres", f"CREATE DATABASE {database}")
            server.sql(database, "CREATE EXTENSION citus")
        nodes = f"SELECT citus_set_coordinator_host('127.0.0.1', {coordinator.port});"
        nodes += "".join(f"SELECT citus_add_node('127.0.0.1', {worker.port});" for worker in workers)
        coordinator.sql(database, nodes + self.setup)
        coordinator.sql(database, self.simulate("default", len(workers), "--format", "citus"))
        coordinator.sql(database, "".join(f"VACUUM ANALYZE {table};" for table in self.plan))

    def measure(self, entry: Server, workers: list[Server]) -> Row:
        """A long run less a short one, which leaves out the cost of connecting and of cold caches."""
        database = f"{self.name}{len(workers) or ''}"
        short, long = (200, 800) if self.name == "tpcb" else (600, 2400)

        def cpu_us(calls: int) -> list[float]:
            before = [server.cpu_us() for server in [entry, *workers]]
            run(*self.pgbench(entry, database, calls))
            time.sleep(0.3)  # for the backends to exit
            return [server.cpu_us() - start for server, start in zip([entry, *workers], before)]

        used = [(b - a) / (long - short) for a, b in zip(cpu_us(short), cpu_us(long))]
        return {"application": self.name, "workers": len(workers), "shards_us": round(sum(used[1:] or used)),
                "coordinator_us": round(used[0]) if workers else 0}


def write_csv(name: str, rows: list[Row]) -> None:
    with open(MEASURED / name, "w") as file:
        writer = csv.DictWriter(file, list(rows[0]), lineterminator="\n")
        writer.writeheader()
        writer.writerows(rows)


def print_table(predicted: list[Row], measured: list[Row]) -> None:
    """Prints the median measurement, then the predictions without and with planning times."""
    for row in [r for r in predicted if r["export"] == "default"]:
        cells = []
        for column in ("shards_us", "coordinator_us"):
            real, simulated = ([float(str(r[column])) for r in rows
                                if (r["application"], r["workers"]) == (row["application"], row["workers"])]
                               for rows in (measured, predicted))
            cells.append(" / ".join(f"{value:,.0f}" for value in [statistics.median(real), *simulated]))
        print(f"| {row['application']} | {row['workers']} | {' | '.join(cells)} |")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--bin", type=Path, required=True)
    parser.add_argument("--shardsim", type=Path, default=ROOT / "build" / "release" / "shardsim")
    parser.add_argument("--port", type=int, default=6200, help="the first of six")
    arguments = parser.parse_args()
    os.environ.update(PATH=f"{arguments.bin}:{os.environ['PATH']}", PGHOST="127.0.0.1", PGUSER="app",
                      PGSSLMODE="disable")
    with contextlib.ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        if AS_OWNER:
            shutil.chown(folder, "postgres")
        plain, coordinator, *workers = (Server(folder, arguments.port + i) for i in range(2 + max(WORKER_COUNTS)))
        applications = [Application(path, folder, arguments.shardsim.resolve())
                        for path in sorted(APPLICATIONS.glob("*.sql"))]
        stack.enter_context(plain.running("pg_stat_statements"))
        predicted: list[Row] = []
        for application in applications:
            application.export(plain)
            predicted += application.predict()
        write_csv("citus_predicted.csv", predicted)
        for server in [coordinator, *workers]:
            stack.enter_context(server.running("citus"))
        measured: list[Row] = []
        for application in applications:
            for count in WORKER_COUNTS:
                application.distribute(coordinator, workers[:count])
            for _ in range(ROUNDS):
                measured.append(application.measure(plain, []))
                measured += [application.measure(coordinator, workers[:count]) for count in WORKER_COUNTS]
            write_csv("citus_measured.csv", measured)
    print_table(predicted, measured)


if __name__ == "__main__":
    main()
