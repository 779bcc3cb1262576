"""Servers and steps that the checks of the Citus DDL share. Servers listen only on Unix sockets."""

import contextlib
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

SKIPPED = 77
COORDINATOR_PORT = 5432
STOPPED = "stopped before any change"

# They distribute nothing, but refuse the indexes and triggers that Citus refuses. Citus copies the rows
# through a table's triggers even where it allows them, so there must be none.
STAND_INS = """
CREATE FUNCTION public.create_reference_table(tab regclass) RETURNS void LANGUAGE plpgsql AS $$ BEGIN
  ASSERT NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = tab AND tgfoid <> 'unique_key_recheck'::regproc),
    'the table has triggers or foreign keys';
END $$;
CREATE FUNCTION public.create_distributed_table(tab regclass, key text, colocate_with text) RETURNS void
LANGUAGE plpgsql AS $$ DECLARE a pg_attribute; BEGIN
  PERFORM public.create_reference_table(tab);
  SELECT * INTO STRICT a FROM pg_attribute WHERE attrelid = tab AND attname = key;
  ASSERT NOT EXISTS (SELECT FROM pg_index WHERE indrelid = tab AND (indisunique OR indisexclusion)
                     AND a.attnum <> ALL (indkey)), 'a constraint lacks the distribution column';
  PERFORM set_config('stand_in.type_' || tab::oid, a.atttypid::text, true);
  IF colocate_with <> 'none' THEN
    ASSERT current_setting('stand_in.type_' || colocate_with::regclass::oid) = a.atttypid::text, 'the key types differ';
  END IF;
END $$;
"""

Plan = dict[str, str | dict[str, str]]


def plan_of(roles: dict[str, str]) -> Plan:
    """A role is "reference", "single_shard", a shard key, or ">" and the foreign key that supplies it."""
    return {table: role if role in ("reference", "single_shard") else
            {"through": role[1:]} if role.startswith(">") else {"shard_key": role} for table, role in roles.items()}


def header_of(script: str) -> str:
    """The comments before the first statement, with each item of a list on one line."""
    return script[:script.index("\nBEGIN;")].replace("\n--   ", " ")


@dataclass
class Database:
    """The tables under test are in the schema app, which is first in the search path."""

    programs: Path
    folder: Path
    shardsim: Path

    def client(self, program: str, *arguments: str, text: str = "",
               port: int = COORDINATOR_PORT) -> subprocess.CompletedProcess[str]:
        environment = {name: value for name, value in os.environ.items() if not name.startswith("PG")}
        return subprocess.run([self.programs / program, "-h", self.folder, "-p", str(port), "-U", "app", "-d",
                               "postgres", *arguments], input=text, text=True, capture_output=True, env=environment)

    def attempt(self, text: str, stops_on_error: bool = True) -> subprocess.CompletedProcess[str]:
        return self.client("psql", "-XqAt", "-v", f"ON_ERROR_STOP={int(stops_on_error)}", text=text)

    def sql(self, text: str) -> list[str]:
        done = self.attempt(text)
        assert done.returncode == 0, done.stderr
        return done.stdout.splitlines()

    def create(self, schema: str) -> None:
        self.sql("DROP SCHEMA IF EXISTS app CASCADE; CREATE SCHEMA app;\n" + schema)

    def dump(self, *options: str) -> str:
        done = self.client("pg_dump", "--no-owner", "--no-privileges", "-n", "app", *options)
        assert done.returncode == 0, done.stderr
        return re.sub(r"(?m)^\\(un)?restrict .*$", "", done.stdout)  # these have a random key

    def ddl(self, schema: str, query: str, plan: Plan) -> str:
        """What `fit` and `run --format citus` make of a schema."""
        with tempfile.TemporaryDirectory() as name:
            def shardsim(*arguments: str) -> str:
                done = subprocess.run([self.shardsim, *arguments], cwd=name, text=True, capture_output=True)
                assert done.returncode == 0, done.stdout + done.stderr
                return done.stdout
            Path(name, "schema.sql").write_text(schema)
            Path(name, "queries.sql").write_text(query)
            shardsim("fit", "schema.sql", "queries.sql", "-o", "app.json")
            config = json.loads(Path(name, "app.json").read_text())
            config["table"]["plan"] = plan
            config.update(duration="100ms", replications=1, workload={"arrivals": {"rate": "200/s"}})
            Path(name, "app.json").write_text(json.dumps(config))
            return shardsim("run", "app.json", "--jobs", "1", "--format", "citus")


@contextlib.contextmanager
def database(shardsim: Path, uses_citus: bool) -> Iterator[Database]:
    """One server with stand-ins, or a Citus coordinator with two workers. Exits if there is no PostgreSQL."""
    found = sorted(Path("/usr/lib/postgresql").glob("*/bin/initdb"))
    if not found:
        print("skipped: PostgreSQL is not installed (the Debian package postgresql)")
        sys.exit(SKIPPED)
    programs = found[-1].parent
    user = "postgres" if os.geteuid() == 0 else None  # the server refuses to run as root
    with contextlib.ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        if user:
            shutil.chown(folder, user)

        def control(program: str, port: int, *arguments: str) -> None:
            subprocess.run([programs / program, "-D", folder / str(port), *arguments], check=True, user=user,
                           cwd=folder, stdout=subprocess.DEVNULL)
        settings = ["listen_addresses = ''", f"unix_socket_directories = '{folder}'", "fsync = off", "jit = off",
                    "autovacuum = off", "client_min_messages = error"]
        if uses_citus:
            settings += ["shared_preload_libraries = 'citus'", "citus.shard_count = 4",
                         "citus.node_conninfo = 'sslmode=disable'", f"citus.local_hostname = '{folder}'",
                         "citus.enable_statistics_collection = off"]
        result = Database(programs, folder, shardsim.resolve())
        ports = range(COORDINATOR_PORT, COORDINATOR_PORT + (3 if uses_citus else 1))
        for port in ports:
            control("initdb", port, "--no-sync", "-U", "app", "-A", "trust", "-E", "UTF8", "--locale=C")
            with open(folder / str(port) / "postgresql.conf", "a") as file:
                file.write("\n".join([*settings, f"port = {port}\n"]))
            control("pg_ctl", port, "-l", str(folder / f"{port}.log"), "-w", "start")
            stack.callback(control, "pg_ctl", port, "-m", "immediate", "stop")
            done = result.client("psql", "-X", "-c", "CREATE EXTENSION citus" if uses_citus else STAND_INS, port=port)
            assert done.returncode == 0, done.stderr
        if uses_citus:
            result.sql(f"SELECT citus_set_coordinator_host('{folder}', {COORDINATOR_PORT});" +
                       "".join(f"SELECT citus_add_node('{folder}', {port});" for port in ports[1:]))
        yield result
