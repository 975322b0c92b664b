# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Dump a database of MariaDB, count and hash the rows in a dump, and load it."""

from __future__ import annotations

import os
import re
import subprocess
from collections.abc import Iterable, Mapping
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import command
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._operations.backup.files.pod import listing

FILE = "dump.sql"
DEADLINE = 24 * 3600

_CLIENT = ("--no-defaults", "--skip-ssl", "--default-character-set=utf8mb4", "--max-allowed-packet=1G")
_CONTENT = ("--single-transaction", "--routines", "--events", "--hex-blob", "--dump-history", "--no-tablespaces", "--skip-dump-date")
_TABLE = re.compile(rb"-- Dumping data for table `(.*)`\n")
_ROW = re.compile(rb"(?:INSERT INTO (?:`[^`]*`|[^`])*? VALUES )?(\(.*\))[,;]\n")
"""Each row has a line. If a statement names the columns, its first row follows on the same line."""
_END = b"-- Dump completed\n"


def dump(server: Mapping[str, str], file: Path) -> listing.Summary:
    """Write a dump of one moment. ``server``: its ``database``, and its ``socket`` or else its ``host`` and the file of its ``users``."""
    options, env = _login(server)
    command.run(["mariadb-dump", *options, *_CONTENT, f"--result-file={file}", "--databases", "--", server["database"]], deadline=DEADLINE, env=env)
    with file.open("rb") as lines:
        return summary(lines)


def load(server: Mapping[str, str], file: Path) -> None:
    options, env = _login(server)
    # A value may be as large as the server's limit, and a dump writes two characters for each byte.
    command.run(["mariadb", *options, "--execute=SET GLOBAL max_allowed_packet = 1073741824"], deadline=60, env=env)
    with file.open("rb") as lines:
        # The dump creates the database, with its own character set.
        drop = f"--init-command=DROP DATABASE IF EXISTS `{server['database'].replace('`', '``')}`"
        argv = ["mariadb", *options, "--binary-mode", "--comments", "--skip-print-query-on-error", "--skip-reconnect", drop]
        done = subprocess.run(argv, stdin=lines, capture_output=True, env=env, timeout=DEADLINE, check=False)
    if done.returncode:
        # The rest of the message may quote a row.
        said = re.search(rb"ERROR \d+( \(\w+\))?( at line \d+)?", done.stderr)
        raise CommandFailed(f"MariaDB did not load the dump: {said[0].decode() if said else f'exit status {done.returncode}'}")


def run_script(server: Mapping[str, str]) -> None:
    """Run the SQL on standard input. It is a person's own, so its errors are shown."""
    options, env = _login(server)
    if subprocess.run(["mariadb", *options, "--binary-mode", "--skip-reconnect", f"--database={server['database']}"], env=env, check=False).returncode:
        raise CommandFailed("MariaDB did not run the whole script")


def summary(lines: Iterable[bytes]) -> listing.Summary:
    """Count and hash the rows of each table. Refuse a dump without its last line: MariaDB would load it without an error."""
    tables: dict[bytes, tuple[int, int]] = {}
    table, line = None, b""
    for line in lines:
        if begun := _TABLE.fullmatch(line):
            tables[table := begun[1]] = (0, 0)
        elif line == b"UNLOCK TABLES;\n":
            table = None
        elif table is not None and (row := _ROW.fullmatch(line)):
            count, total = tables[table]
            tables[table] = (count + 1, listing.added(total, row[1]))
    if line != _END:
        raise CommandFailed("the dump is cut off: it lacks its last line")
    return {name.replace(b"``", b"`").decode(errors="backslashreplace"): (count, f"{total:064x}") for name, (count, total) in tables.items()}


def _login(server: Mapping[str, str]) -> tuple[list[str], dict[str, str]]:
    if "socket" in server:
        return [*_CLIENT, f"--socket={server['socket']}", "--user=mysql"], dict(os.environ)
    # The server's own file of users is the only place in its namespace that follows a rotation.
    found = re.search(r"^ALTER USER '(.+)'@'%' IDENTIFIED BY '(.+)';$", Path(server["users"]).read_text(), re.MULTILINE)
    if not found:
        raise InvalidInput(f"{server['users']} names no user with a password: run `site.yml`")
    return [*_CLIENT, "--protocol=tcp", f"--host={server['host']}", f"--port={server['port']}", f"--user={found[1]}"], {**os.environ, "MYSQL_PWD": found[2]}
