# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The restore commands of the stand-in. Those of the vendor are not documented publicly.

There are two variants, so that the collection cannot depend on one: ``restore-all --archive PATH``, and the four steps
``stop-backend``, ``load-database --from PATH``, ``check-unseal`` and ``start-backend``. Both use ``nodetool import`` to
replace the whole keyspace of a new single-node cluster, including the sealed copies of its own master key. Afterwards,
the node can only open the data if one of the sealed copies in the backup was made for it.
"""

from __future__ import annotations

import argparse
import contextlib
import http.client
import os
import re
import shutil
import ssl
import subprocess
import sys
import tarfile
import time
from collections.abc import Callable, Sequence
from pathlib import Path

from standin import appliance, db, faults, node, replication

WORK = node.CASSANDRA_DIR / "restore"
STEPS = ("unpack", "stop", "schema", "import", "start")
LOAD_STEPS = ("unpack", "schema", "import")
_COMPONENT = re.compile(r"^[a-z]{2}-.+-(big|bti)-[A-Za-z0-9.]+$")
_KEYSPACE = re.compile(r"\bCREATE KEYSPACE (?:IF NOT EXISTS )?(\w+)\b", re.IGNORECASE)


# -- reading a backup ----------------------------------------------------------------------------------------------
def adapt_schema(text: str, rf: dict[str, int]) -> list[str]:
    """Return the schema of a backup as statements, with the replication of this cluster."""
    statements = [statement.strip() for statement in re.split(r";\s*(?:\n|$)", text) if statement.strip()]
    adapted: list[str] = []
    for statement in statements:
        keyspace = _KEYSPACE.match(statement)
        if keyspace:
            if keyspace[1] != db.KEYSPACE:
                raise node.StandinError(f"stand-in: the backup holds keyspace {keyspace[1]}, not {db.KEYSPACE}")
            adapted.insert(0, f"CREATE KEYSPACE {db.KEYSPACE} WITH replication = {db.replication_cql(rf)}")
        elif re.match(rf"CREATE (TABLE|TYPE|INDEX) (IF NOT EXISTS )?{db.KEYSPACE}\.", statement, re.IGNORECASE):
            adapted.append(statement)
        else:
            raise node.StandinError(f"stand-in: the backup's schema holds something else: {statement[:60]!r}")
    if not adapted or not adapted[0].startswith("CREATE KEYSPACE"):
        raise node.StandinError("stand-in: the backup's schema creates no keyspace")
    return adapted


def copies_for(schema: str) -> int:
    """Return the copies of the restored keyspace. Its data centres cannot be kept: Cassandra refuses unknown ones."""
    named = re.search(r"replication = \{(.*?)\}", schema)
    if named is None or replication.knob("restore") == replication.ADAPTS:
        return 1
    return sum(map(int, re.findall(r": '?(\d+)", named[1])))


def unpack(source: Path, target: Path) -> None:
    """Unpack or copy a backup to ``target``. Raises StandinError if it is damaged."""
    if source.is_dir():
        archives = sorted(source.rglob("*.tar.gz"))
        if archives and not list(source.rglob("keyspace.cql")):
            if len(archives) > 1:
                raise node.StandinError(f"stand-in: {source} holds {len(archives)} archives, name one")
            source = archives[0]
        else:
            shutil.copytree(source, target)
            return
    target.mkdir(parents=True)
    try:
        with tarfile.open(source, "r:*") as archive:
            for member in archive:
                place = (target / member.name).resolve()
                if not place.is_relative_to(target.resolve()) or not (member.isfile() or member.isdir()):
                    raise node.StandinError(f"stand-in: the archive holds {member.name!r}, which no backup does")
                if member.isdir():
                    continue
                place.parent.mkdir(parents=True, exist_ok=True)
                stream = archive.extractfile(member)
                with place.open("wb") as sink:
                    shutil.copyfileobj(stream, sink, 1 << 20)  # type: ignore[arg-type]
    except (OSError, tarfile.TarError, EOFError) as error:
        raise node.StandinError(f"stand-in: {source} is no whole backup: {error}") from error


def find_tables(root: Path) -> tuple[str, dict[str, list[Path]]]:
    """Return the schema, and for each table the directories with its files (one per member)."""
    schemas = sorted(root.rglob("keyspace.cql"))
    if not schemas:
        raise node.StandinError("stand-in: this is no backup: it holds no schema")
    tables: dict[str, list[Path]] = {}
    for directory in sorted({path.parent for path in root.rglob("*-Data.db")}):
        tables.setdefault(directory.name, []).append(directory)
    if not tables:
        raise node.StandinError("stand-in: this is no backup: it holds no tables")
    if "sealed_copies" not in tables:
        raise node.StandinError("stand-in: this is no backup of the database: it holds no sealed copies")
    return schemas[0].read_text(encoding="utf-8"), tables


def clean(directory: Path) -> None:
    """Delete all files in a directory that are not SSTable components, because they cannot be imported."""
    for path in directory.iterdir():
        if not _COMPONENT.match(path.name):
            path.unlink()


# -- restoring -----------------------------------------------------------------------------------------------------
def stop_backend() -> None:
    """Stop the API of this node."""
    node.systemctl("stop", "standin-api")


def start_backend(cfg: node.NodeConfig, timeout: float = 60.0) -> bool:
    """Start the API of this node, and return whether it can open the master key."""
    node.systemctl("reset-failed", "standin-api", check=False)
    node.systemctl("start", "standin-api")
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    deadline = time.monotonic() + node.patience(timeout)
    while time.monotonic() < deadline:
        connection = http.client.HTTPSConnection(cfg.address, appliance.THIS.api_port, timeout=10, context=context)
        with contextlib.suppress(OSError, http.client.HTTPException):
            connection.request("GET", "/sys/v1/health")
            answer = connection.getresponse()
            if answer.status == 204:
                return True
            if b"sealed" in answer.read():
                return False
        connection.close()
        time.sleep(0.2)
    raise node.StandinError(f"stand-in: the backend gave no verdict within {timeout:.0f} s")


def load_database(
    cfg: node.NodeConfig, source: Path, steps: faults.Steps, before_replacing: Callable[[], None] = lambda: None
) -> None:
    """Replace the keyspace of this single-node cluster with that of a backup, after checking that it is readable."""
    from standin import cassandra

    if not source.exists():
        raise node.StandinError(f"stand-in: there is no {source}")
    others = [member["name"] for member in cassandra.known_members() if member["address"] != cfg.address]
    if others:
        raise node.StandinError(
            f"stand-in: a restore needs a single-node cluster; members are also {', '.join(others)}"
        )
    steps.at("unpack")
    shutil.rmtree(WORK, ignore_errors=True)
    try:
        unpack(source, WORK / "files")
        schema, tables = find_tables(WORK / "files")
        store = db.connect(cfg.address, 20.0)
        try:
            rf = {store.local_datacenter(): copies_for(schema)}
            statements = adapt_schema(schema, rf)
            before_replacing()
            steps.at("schema")
            store.apply_schema(statements)
            steps.at("import")
            for table in sorted(tables):
                import_table(table, tables[table])
            drop_rows(store)
            node.SELF_SIGNED.unlink(missing_ok=True)
        finally:
            store.close()
    finally:
        shutil.rmtree(WORK, ignore_errors=True)


def import_table(table: str, directories: list[Path]) -> None:
    """Import the files of one table from all members with nodetool."""
    from standin import cassandra

    parts = []
    for number, directory in enumerate(directories):
        clean(directory)
        # Cassandra 5.0 silently ignores directories that do not end in KEYSPACE/TABLE, both with letters, digits and
        # underscores only. Names of nodes have dashes, so the files are moved.
        part = WORK / "import" / str(number) / db.KEYSPACE / table
        part.parent.mkdir(parents=True, exist_ok=True)
        directory.rename(part)
        parts.append(str(part))
    cassandra.nodetool("import", db.KEYSPACE, table, *parts)
    left = [part for part in parts if list(Path(part).glob("*-Data.db"))]
    if left:
        raise node.StandinError(f"stand-in: the database did not take all files of {table}: {', '.join(left)}")
    print(f"stand-in: {table}: {len(directories)} parts loaded", flush=True)


def drop_rows(store: db.Store) -> None:
    """Apply the fault ``restore-drops-rows``, which silently deletes some rows."""
    parameters = faults.active("restore-drops-rows")
    if parameters is None:
        return
    faults.spend("restore-drops-rows")
    table, percent = str(parameters.get("table", "security_objects")), faults.number(parameters, "percent", 10.0)
    places = store.places(table)
    for owner, row_id in places[: max(1, round(len(places) * percent / 100))]:
        store.delete(table, owner, row_id)


def opens(cfg: node.NodeConfig) -> bool:
    """Whether a sealed copy in the database opens on this node."""
    from standin import backend

    store = db.connect(cfg.address, 20.0)
    try:
        return backend.open_master_key(store, node.platform_secret(cfg), cfg.version) is not None
    finally:
        store.close()


def _verdict(is_open: bool) -> int:
    if is_open:
        print("stand-in: the master key is open")
        return 0
    print("stand-in: SEALED: no copy of the master key in this database opens on this node", file=sys.stderr)
    return 1


def restore_all(cfg: node.NodeConfig, archive: Path) -> int:
    """Restore a backup with a single command."""
    steps = faults.Steps("restore-all", STEPS)

    def stop() -> None:
        steps.at("stop")
        stop_backend()

    load_database(cfg, archive, steps, stop)
    steps.at("start")
    return _verdict(start_backend(cfg))


def run(command: str, arguments: Sequence[str]) -> int:
    """Run one of the commands, and return its exit code."""
    parser = argparse.ArgumentParser(prog=command, description=f"{command} of the stand-in; not the real product")
    option = {"restore-all": "--archive", "load-database": "--from", "apply-config": "--config"}.get(command)
    if option:
        parser.add_argument(option, dest="path", required=True, type=Path)
    options = parser.parse_args(arguments)
    if os.geteuid() != 0:
        raise node.StandinError(f"stand-in: {command} must be run as root")
    cfg = node.load()
    node.note_command(command)
    if not node.is_member():
        raise node.StandinError("stand-in: this host has no cluster; create one first")
    if command == "restore-all":
        return restore_all(cfg, options.path)
    if command == "stop-backend":
        stop_backend()
        return 0
    if command == "load-database":
        load_database(cfg, options.path, faults.Steps("load-database", LOAD_STEPS))
        return 0
    if command == "check-unseal":
        return _verdict(opens(cfg))
    if command == "start-backend":
        return _verdict(start_backend(cfg))
    from standin import backup

    if command == "apply-config":
        return backup.apply_config(cfg, options.path)
    return backup.backup_now(cfg)


COMMANDS = (
    "restore-all",
    "stop-backend",
    "load-database",
    "check-unseal",
    "start-backend",
    "apply-config",
    "backup-now",
)


def main(arguments: Sequence[str]) -> int:
    """``python3 -m standin.restore COMMAND ARGUMENTS``, called by the scripts in /opt/fortanix/standin/bin."""
    if not arguments or arguments[0] not in COMMANDS:
        print(f"usage: standin.restore {'|'.join(COMMANDS)} [ARGUMENTS]", file=sys.stderr)
        return 2
    command, rest = arguments[0], arguments[1:]

    def body() -> int:
        try:
            return run(command, rest)
        except (node.StandinError, db.StoreUnavailable, OSError, subprocess.TimeoutExpired) as error:
            text = str(error)
            print(text if text.startswith("stand-in") else f"stand-in: {command}: {text}", file=sys.stderr)
            return 1

    return faults.around(command, body)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
