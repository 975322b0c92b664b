# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Dump a database of MariaDB, count and hash the rows in a dump, and load it."""

from __future__ import annotations

import os
import re
import subprocess
import tempfile
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.pod import listing, mysql_rows
from ansible_collections.slipway.platform.plugins.module_utils._base import command
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, InvalidInput

FILE = "dump.sql"
DEADLINE = 24 * 3600

_CLIENT = ("--no-defaults", "--skip-ssl", "--default-character-set=utf8mb4", "--max-allowed-packet=1G")
_CONTENT = ("--single-transaction", "--routines", "--events", "--hex-blob", "--dump-history", "--no-tablespaces", "--skip-dump-date")
_TABLE = re.compile(rb"-- Dumping data for table `(.*)`\n")
_ROW = re.compile(rb"(?:INSERT INTO (?:`[^`]*`|[^`])*? VALUES )?(\(.*\))[,;]\n")
"""Each row has a line. If a statement names the columns, its first row follows on the same line."""
_END = b"-- Dump completed\n"
_EXACT = b"-- Each FLOAT has all its digits\n"


def dump(server: Mapping[str, str], file: Path) -> listing.Summary:
    """Write a dump of one moment. ``server``: its ``database``, and its ``socket`` or else its ``host`` and the file of its ``users``."""
    tables = _tables(server)
    return _dump_exactly(server, file, tables) if mysql_rows.has_floats(tables) else _dump_plainly(server, file)


def dump_again(server: Mapping[str, str], file: Path) -> listing.Summary:
    """Replace a loaded dump with a new one of the same form, so that their hashes can be compared."""
    with file.open("rb") as lines:
        exact = lines.readline() == _EXACT
    return dump(server, file) if exact else _dump_plainly(server, file)


def _dump_plainly(server: Mapping[str, str], file: Path) -> listing.Summary:
    _run_dump(server, file, *_CONTENT)
    with file.open("rb") as lines:
        return summary(lines)


def _run_dump(server: Mapping[str, str], file: Path, *content: str) -> None:
    options, env = _login(server)
    argv = ["mariadb-dump", *options, *content, f"--result-file={file}", "--databases", "--", server["database"]]
    command.run(argv, deadline=DEADLINE, env=env)


def _dump_exactly(server: Mapping[str, str], file: Path, tables: Sequence[mysql_rows.Table]) -> listing.Summary:
    """Take the structure from mariadb-dump, after the snapshot of the rows, so that no sequence is behind them."""

    def structure(*options: str) -> bytes:
        with tempfile.NamedTemporaryFile() as part:
            _run_dump(server, Path(part.name), *_CONTENT, "--no-data", *options)
            return Path(part.name).read_bytes()

    with file.open("wb") as written, _rows(server, tables) as lines:
        written.write(_EXACT + structure("--skip-triggers").removesuffix(_END) + mysql_rows.SETTINGS)
        for table in tables:
            written.writelines(mysql_rows.inserts(table, lines))
        written.write(structure("--no-create-db", "--no-create-info", "--skip-routines", "--skip-events"))
    if _tables(server) != tables:
        raise CommandFailed("a migration changed the tables during the dump: repeat it")
    with file.open("rb") as lines:
        return summary(lines)


@contextmanager
def _rows(server: Mapping[str, str], tables: Sequence[mysql_rows.Table]) -> Iterator[Iterator[bytes]]:
    """Yield the output of ``mysql_rows.script`` once its snapshot exists."""
    argv, env = _batch(server)
    with tempfile.TemporaryFile() as script, tempfile.TemporaryFile() as errors:
        script.write(mysql_rows.script(tables))
        script.seek(0)
        with subprocess.Popen(argv, stdin=script, stdout=subprocess.PIPE, stderr=errors, env=env) as client:
            assert client.stdout
            client.stdout.readline()
            yield client.stdout
            client.stdout.read()
        if client.returncode:
            errors.seek(0)
            raise CommandFailed(f"MariaDB did not send all rows: {_error(errors.read(), client.returncode)}")


def _tables(server: Mapping[str, str]) -> list[mysql_rows.Table]:
    argv, env = _batch(server)
    return mysql_rows.tables_of(command.run([*argv, f"--execute={mysql_rows.COLUMNS}"], deadline=600, env=env).stdout)


def _batch(server: Mapping[str, str]) -> tuple[list[str], dict[str, str]]:
    options, env = _login(server)
    streaming = ("--batch", "--quick", "--unbuffered", "--skip-column-names", "--skip-reconnect", "--binary-mode")
    return ["mariadb", *options, *streaming, f"--database={server['database']}"], env


def _error(output: bytes, status: int) -> str:
    """The rest of the message may quote a row."""
    said = re.search(rb"ERROR \d+( \(\w+\))?( at line \d+)?", output)
    return said[0].decode() if said else f"exit status {status}"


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
        raise CommandFailed(f"MariaDB did not load the dump: {_error(done.stderr, done.returncode)}")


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
