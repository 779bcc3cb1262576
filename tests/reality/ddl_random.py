#!/usr/bin/env python3
"""Applies the Citus DDL of seeded random schemas and plans to populated tables.

    tests/reality/ddl_random.py BINARY [--seeds FIRST END] [--citus]

Without --citus, the server is a plain PostgreSQL with stand-ins for Citus' functions. For each seed:
- a row without a shard key stops the DDL in its checks, and a late error leaves the database as it was;
- the DDL keeps every row, gives each its parent's shard key, and keeps an index that starts with each key;
- each constraint accepts and rejects what it did, unless the DDL's header lists it.
The checks are exact, so a failure is never a matter of chance.
"""

import argparse
import json
import random
import sys
from dataclasses import dataclass, field
from pathlib import Path

from ddl_support import STOPPED, Database, database, header_of, plan_of

ROWS = 6  # of each table; rows 1, 3 and 5 belong to one tenant, and 2, 4 and 6 to another
NEW = 99  # the ID and the values of a probe's row
ACTIONS = ["NO ACTION", "RESTRICT", "CASCADE", "SET NULL"]
DEFERRALS = ["", "DEFERRABLE", "DEFERRABLE INITIALLY DEFERRED"]
FOREIGN_KEYS = """SELECT json_object_agg(conname, ARRAY[confdeltype, confupdtype, condeferrable::text::"char",
  condeferred::text::"char"]) FROM pg_constraint WHERE contype = 'f' AND connamespace = 'app'::regnamespace
  AND conname ~ 'fk$';"""
INDEXES = "SELECT json_object_agg(indexname, indexdef) FROM pg_indexes WHERE schemaname = 'app';"


def quoted(name: str) -> str:
    return '"' + name.replace('"', '""') + '"'


@dataclass
class Probe:
    """Inserts a copy of a table's first row, with a new ID, new values and these SQL expressions."""

    values: dict[str, str]
    is_rejected: bool
    listed_as: list[str] = field(default_factory=list)  # the outcome may change if a header item has all these


@dataclass
class Table:
    name: str
    role: str
    columns: dict[str, str] = field(default_factory=dict)  # name: type
    values: dict[str, str] = field(default_factory=dict)  # name: an expression of the row's number i
    definitions: list[str] = field(default_factory=list)
    probes: list[Probe] = field(default_factory=list)
    foreign_keys: dict[str, str] = field(default_factory=dict)  # name: column
    parent: "Table | None" = None  # that supplies the shard key

    def add_column(self, name: str, kind: str, value: str) -> None:
        self.columns[name], self.values[name] = kind, value

    def add_constraint(self, name: str, definition: str) -> None:
        self.definitions.append(f"ALTER TABLE {quoted(self.name)} ADD CONSTRAINT {name} {definition};")


def add_foreign_key(draw: random.Random, table: Table, column: str, parent: Table, name: str) -> None:
    is_tenant = column == "org_id"
    table.add_column(column, draw.choice(["int", "bigint"]), "2 - i % 2" if is_tenant else "i")
    table.add_constraint(name, f"FOREIGN KEY ({column}) REFERENCES {quoted(parent.name)} ON DELETE "
                         f"{draw.choice(ACTIONS)} ON UPDATE {draw.choice(ACTIONS)} {draw.choice(DEFERRALS)}")
    table.foreign_keys[name] = column
    table.probes.append(Probe({column: "77"}, True, [f"{table.name} ({column})", "the foreign key to"]))


def add_unique_key(draw: random.Random, table: Table, name: str) -> None:
    """Row i has 'vi' in the new column."""
    column = f"{name}_c"
    table.add_column(column, "text", "'v' || i")
    kind = draw.choice(["constraint", "nulls", "expression", "partial", "exclusion", "with parent"])
    index = f"CREATE UNIQUE INDEX {name} ON {quoted(table.name)}"
    letter, same_parent = "v", {}
    if kind == "constraint" or (kind == "with parent" and "parent_id" not in table.columns):
        table.add_constraint(name, f"UNIQUE ({column}) {draw.choice(DEFERRALS)}")
    elif kind == "with parent":
        table.add_constraint(name, f"UNIQUE (parent_id, {column})")
        same_parent = {"parent_id": "2"}
    elif kind == "nulls":
        table.values[column] = "nullif('v' || i, 'v3')"
        table.add_constraint(name, f"UNIQUE NULLS NOT DISTINCT ({column})")
        table.probes.append(Probe({column: "NULL"}, True, [name, "is lost" if table.role != ">parent_id" else ""]))
    elif kind == "expression":
        table.definitions.append(f"{index} (lower({column} || ')'));")
        letter = "V"
    elif kind == "partial":
        table.definitions.append(f"{index} ({column} DESC) WHERE {column} <> 'v5';")
        table.probes.append(Probe({column: "'v5'"}, False))
    else:
        table.columns[column], table.values[column] = "int4range", "int4range(10 * i, 10 * i + 5)"
        table.add_constraint(name, f"EXCLUDE USING gist ({column} WITH &&)")
        table.probes += [Probe({column: "'[12,17)'"}, True, [name, "is lost"]),
                         Probe({column: "'[22,27)'"}, True, [name])]
        return
    # A duplicate within the first row's tenant, and one of the other tenant's row.
    table.probes.append(Probe({column: f"'{letter}1'"}, True, [name, "is lost"]))
    table.probes.append(Probe({column: f"'{letter}2'"} | same_parent, True, [name]))


def random_tables(draw: random.Random) -> list[Table]:
    tables: list[Table] = []
    for number in range(draw.randint(4, 7)):
        name = draw.choice(["t{}", "t{}", "Order {}", "it's \"{}\"", "t$${}"]).format(number) if number else "orgs"
        role = draw.choice(["org_id"] * 3 + [">parent_id"] * 3 + ["id", "reference", "single_shard"])
        family = [t for t in tables if t.role in ("org_id", ">parent_id")]
        table = Table(name, "id" if number == 0 else "org_id" if role == ">parent_id" and not family else role)
        table.add_column("id", draw.choice(["int", "bigint"]), "i")
        table.add_column("is_probe", "int", "0")
        table.add_constraint(f"k{number}_pk", "PRIMARY KEY (id)")
        table.probes += [Probe({}, False), Probe({"id": "1"}, True),
                         Probe({"id": "2"}, True, [name, "the primary key lacks"])]
        if table.role == "org_id":
            add_foreign_key(draw, table, "org_id", tables[0], f"k{number}_org_fk")
        if table.role == ">parent_id":
            table.parent = draw.choice(family)
            add_foreign_key(draw, table, "parent_id", table.parent, f"k{number}_parent_fk")
        for key in range(draw.randint(0, 2)):
            add_unique_key(draw, table, f"k{number}_u{key}")
        if draw.random() < 0.3:
            table.add_column("writes", "int", "0")
            table.definitions.append(f"CREATE TRIGGER count_writes BEFORE INSERT OR UPDATE ON {quoted(name)} "
                                     "FOR EACH ROW EXECUTE FUNCTION count_writes();")
        tables.append(table)
    for number, table in enumerate(tables[1:], 1):
        if draw.random() < 0.6:  # to any table, so that there are cycles
            add_foreign_key(draw, table, "other", draw.choice(tables[1:]), f"k{number}_other_fk")
    return tables


def schema_of(tables: list[Table]) -> str:
    parts = ["CREATE FUNCTION count_writes() RETURNS trigger LANGUAGE plpgsql AS "
             "'BEGIN NEW.writes = NEW.writes + 1; RETURN NEW; END';"]
    for table in tables:
        columns = ", ".join(f"{name} {kind}" for name, kind in table.columns.items())
        parts.append(f"CREATE TABLE {quoted(table.name)} ({columns}); INSERT INTO {quoted(table.name)} "
                     f"SELECT {', '.join(table.values.values())} FROM generate_series(1, {ROWS}) i;")
    definitions = [definition for table in tables for definition in table.definitions]
    return "\n".join(parts + sorted(definitions, key=lambda definition: "FOREIGN KEY" in definition))


def rows_of(db: Database, tables: list[Table]) -> list[str]:
    return db.sql("".join(f"SELECT {', '.join(t.columns)} FROM {quoted(t.name)} ORDER BY id;" for t in tables))


def rejections(db: Database, tables: list[Table], is_sharded: bool) -> list[bool]:
    """For each probe, whether a constraint rejects it. It has the shard key of the first row."""
    script = ""
    for table in tables:
        for probe in table.probes:
            row = {name: "NULL" if name == "other" else f"'[{NEW},{NEW + 1})'" if kind == "int4range" else
                   f"'{NEW}'" if kind == "text" or name == "id" else "1" for name, kind in table.columns.items()}
            row |= ({"org_id": "1"} if is_sharded and table.parent else {}) | probe.values
            # It commits, since SET CONSTRAINTS does not reach Citus' workers.
            script += (f"INSERT INTO {quoted(table.name)} ({', '.join(row)}) VALUES ({', '.join(row.values())});\n"
                       f"\\echo :SQLSTATE\nDELETE FROM {quoted(table.name)} WHERE is_probe = 1;\n")
    done = db.attempt(script, stops_on_error=False)
    states = done.stdout.split()
    assert all(state in ("00000", "23503", "23505", "23P01") for state in states), done.stderr
    return [state != "00000" for state in states]


def check_failures(db: Database, tables: list[Table], script: str) -> None:
    """Without ON_ERROR_STOP, so that only the transaction protects the database."""
    dump = db.dump()
    failed = db.attempt(script.replace("\nCOMMIT;", "\nSELECT 1 / 0;\nCOMMIT;"), stops_on_error=False)
    assert failed.stderr.startswith("ERROR:  division by zero"), failed.stderr[:2000]
    for table in [t for t in tables if t.role in ("org_id", ">parent_id")][-1:]:
        spoil = f"BEGIN; UPDATE {quoted(table.name)} SET {table.role.lstrip('>')} = NULL WHERE id = 1;\n"
        assert STOPPED in db.attempt(spoil + script, stops_on_error=False).stderr
    assert db.dump() == dump, "a failure changed the database"


def check_seed(db: Database, seed: int) -> int:
    """Returns the number of probes."""
    draw = random.Random(seed)
    tables = random_tables(draw)
    db.create(schema_of(tables))
    script = db.ddl(db.dump("--schema-only"), "SELECT * FROM orgs WHERE id = $1;",
                    plan_of({table.name: table.role for table in tables}))
    items = header_of(script).splitlines()

    def is_listed(*texts: str) -> bool:
        return bool(texts) and any(all(text in item for text in texts) for item in items)

    def catalog(query: str) -> dict[str, str]:
        return dict(json.loads("".join(db.sql(query)) or "{}"))
    probes = [probe for table in tables for probe in table.probes]
    assert rejections(db, tables, False) == [probe.is_rejected for probe in probes]
    rows, foreign_keys, indexes = rows_of(db, tables), catalog(FOREIGN_KEYS), catalog(INDEXES)
    check_failures(db, tables, script)

    db.sql(script)
    assert rows_of(db, tables) == rows, "the rows changed"
    for table in tables:
        if table.parent:
            assert db.sql(f"SELECT count(*) FROM {quoted(table.name)} WHERE org_id = 2 - id % 2") == [str(ROWS)]
    for probe, is_rejected in zip(probes, rejections(db, tables, True), strict=True):
        assert is_rejected == probe.is_rejected or is_listed(*probe.listed_as), probe
    new_foreign_keys, new_indexes = catalog(FOREIGN_KEYS), catalog(INDEXES)
    for table in tables:
        for name, column in table.foreign_keys.items():
            subject = f"{table.name} ({column})"
            if name not in new_foreign_keys:
                assert is_listed(subject, "the foreign key to"), name
                continue
            old, new = foreign_keys[name], new_foreign_keys[name]
            assert (old[0] != new[0]) == is_listed(subject, ": ON DELETE"), name
            assert (old[1] != new[1]) == is_listed(subject, ": ON UPDATE"), name
            assert old[2:] == new[2:], name
    for name, definition in indexes.items():
        start = definition.split(" USING ")[1].split(") WHERE")[0].split(") NULLS")[0].removesuffix(")")
        assert new_indexes[name].split(" USING ")[1].startswith(start), name
    return len(probes)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("binary", type=Path)
    parser.add_argument("--seeds", type=int, nargs=2, default=[0, 25], metavar=("FIRST", "END"))
    parser.add_argument("--citus", action="store_true")
    options = parser.parse_args()
    with database(options.binary, options.citus) as db:
        for seed in range(*options.seeds):
            print(f"seed {seed}: ", end="", flush=True)
            print(f"{check_seed(db, seed)} probes")
    return 0


if __name__ == "__main__":
    sys.exit(main())
