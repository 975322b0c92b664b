# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The embedded environment under measurement: its commands, its data, and the cost of a step."""

from __future__ import annotations

import re
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path

from machine import busy_seconds

_ROWS_A_GB, _BATCH = 3_300_000, 100_000
_WORKERS = ("postgres", "pgbackrest", "psql", "pg_dump", "restic", "kubectl", "ansible-playboo")  # the kernel keeps 15 characters of a name


@dataclass
class Cost:
    """Seconds on the clock, processor seconds of the whole machine, and the most memory of the programs that move data, in MiB."""

    seconds: float = 0
    processor: float = 0
    memory: float = 0

    def __str__(self) -> str:
        return f"{self.seconds:.0f} s, {self.processor:.0f} ps, {self.memory:.0f} MiB"


@contextmanager
def cost() -> Iterator[Cost]:
    found, ended, began, busy = Cost(), threading.Event(), time.monotonic(), busy_seconds()

    def watch() -> None:
        while not ended.wait(0.5):
            found.memory = max(found.memory, _memory())

    threading.Thread(target=watch, daemon=True).start()
    try:
        yield found
    finally:
        ended.set()
        found.seconds, found.processor = time.monotonic() - began, busy_seconds() - busy


def _memory() -> float:
    """Count no page cache, which grows with any data."""
    total = 0
    for status in Path("/proc").glob("[0-9]*/status"):
        with suppress(OSError):
            text = status.read_text()
            if text.split(maxsplit=2)[1] in _WORKERS and (found := re.search(r"RssAnon:\s+(\d+)", text)):
                total += int(found[1])
    return total / 1024


@dataclass
class Bench:
    """The environment ``local`` of a checkout. ``missed``: the measurements that missed their bound."""

    checkout: Path
    gigabytes: float
    namespace: str = "postgres"
    database: str = "hello_db"
    missed: list[str] = field(default_factory=list)

    def playbook(self, name: str, *arguments: str) -> str:
        return self._run([str(self.checkout / ".venv/bin/ansible-playbook"), "--inventory=local", name, *arguments])

    def kubectl_argv(self, *words: str) -> list[str]:
        state = self.checkout / ".slipway/local"
        return [str(state / "bin/kubectl"), f"--kubeconfig={state}/kubeconfig", f"--namespace={self.namespace}", *words]

    def kubectl(self, *words: str, text: str = "") -> str:
        return self._run(self.kubectl_argv(*words), text)

    def psql_words(self, container: str = "postgres") -> list[str]:
        psql = ["psql", "--username=postgres", f"--dbname={self.database}", "--quiet", "--no-align", "--tuples-only", "--set=ON_ERROR_STOP=1"]
        return ["exec", "--stdin", "postgres-0", f"--container={container}", "--", *psql]

    def sql(self, script: str) -> str:
        return self.kubectl(*self.psql_words(), text=script).strip()

    def fill(self) -> None:
        """Ensure the table bench_orders, with rows of about 300 bytes that compress to a third, and the empty table bench_events."""
        owner, rows = f"SET ROLE {self.database}_owner;", round(self.gigabytes * _ROWS_A_GB)
        self.sql(f"""{owner} CREATE TABLE IF NOT EXISTS bench_orders (id int PRIMARY KEY, customer uuid, at timestamptz, total numeric(8, 2), note text);
            CREATE TABLE IF NOT EXISTS bench_events (id bigserial PRIMARY KEY, at timestamptz DEFAULT clock_timestamp());
            DELETE FROM bench_orders WHERE id > {rows}; TRUNCATE bench_events;""")
        note = "md5(random()::text) || md5(random()::text) || md5(random()::text) || repeat(' deliver to the front desk, ring twice', 3)"
        for first in range(int(self.sql("SELECT coalesce(max(id), 0) FROM bench_orders;")), rows, _BATCH):
            self.sql(f"""INSERT INTO bench_orders SELECT n, md5(n::text)::uuid, now() - n * interval '1 s', random() * 1e4 - 1, {note}
                FROM generate_series({first + 1}, {min(rows, first + _BATCH)}) n;""")
        self.sql("VACUUM ANALYZE bench_orders;")

    def digest(self) -> str:
        return self.sql("SELECT count(*), sum(hashtextextended(each::text, 0)) FROM bench_orders each;")

    def tell(self, what: str, result: object, bound: str = "", kept: bool = True) -> None:
        """Print a row of the table in README.md."""
        print(f"| {what} | {result} | {bound}{'' if kept else ', MISSED'} |", flush=True)
        self.missed += [] if kept else [what]

    def _run(self, argv: list[str], text: str = "") -> str:
        return subprocess.run(argv, input=text, cwd=self.checkout, capture_output=True, text=True, check=True).stdout


def until(answer: Callable[[], object], seconds: float = 3600) -> None:
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        with suppress(subprocess.CalledProcessError):
            if answer():
                return
        time.sleep(0.2)
    sys.exit(f"no answer within {seconds:.0f} s")
