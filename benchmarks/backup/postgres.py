# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Save PostgreSQL, and lose its volume under a writer: the writes that are lost, and the time until it serves again."""

from __future__ import annotations

import subprocess
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import suppress

from bench import Bench, cost, until

_LOST_SECONDS, _BACK_SECONDS = 15, 60
_WRITER = "INSERT INTO bench_events DEFAULT VALUES RETURNING extract(epoch FROM at) \\watch 0.02\n"
# The data is gone before the server ends, so it can archive nothing more.
_LOSE = 'mv "$PGBACKREST_PG1_PATH" "${PGBACKREST_PG1_PATH%/*}/lost" && pg_ctl stop --mode=immediate --no-wait --pgdata="${PGBACKREST_PG1_PATH%/*}/lost"'
_CRASH = 'pg_ctl stop --mode=immediate --no-wait --pgdata="$PGBACKREST_PG1_PATH"'
_JUST_BEFORE_A_BEAT = "\\connect postgres\nSELECT pg_sleep_until(max(at) + interval '9.3 s') FROM slipway.heartbeat;"


def save(bench: Bench) -> None:
    with cost() as spent:
        bench.playbook("playbooks/backup.yml")
    bench.tell(f"backup.yml after {bench.gigabytes:g} GB were written", spent)


def loss(bench: Bench) -> None:
    _lose_and_restore(bench, "")


def loss_after_restart(bench: Bench) -> None:
    started = bench.sql("SELECT pg_postmaster_start_time();")
    _in_the_server(bench, _CRASH)
    until(lambda: bench.sql("SELECT pg_postmaster_start_time();") != started)
    _lose_and_restore(bench, ", just after a restart")


def _lose_and_restore(bench: Bench, when: str) -> None:
    before, acknowledged = bench.digest(), _written_until_the_loss(bench)
    bench.kubectl("delete", "persistentvolumeclaim/data-postgres-0", "pod/postgres-0")
    with cost() as whole, ThreadPoolExecutor() as pool:
        with cost() as spent:
            run = pool.submit(bench.playbook, "playbooks/restore.yml", "--extra-vars=confirm=local")
            until(lambda: wait([run], timeout=1).done or bench.sql("DELETE FROM bench_events WHERE false; SELECT 1;"))
        run.result()
    newest = float(bench.sql("SELECT coalesce(extract(epoch FROM max(at)), 0) FROM bench_events;"))
    lost = [each for each in acknowledged if each > newest]
    seconds = lost[-1] - lost[0] if lost else 0
    bench.tell(f"acknowledged writes lost with the volume{when}", f"{len(lost)}, of {seconds:.1f} s", f"{_LOST_SECONDS} s", seconds <= _LOST_SECONDS)
    equal, bound = bench.digest() == before, _BACK_SECONDS * max(1, bench.gigabytes)
    bench.tell(f"PostgreSQL back{when}", f"{spent}; {'equal' if equal else 'DIFFERENT'} rows", f"{bound:g} s", equal and spent.seconds <= bound)
    bench.tell("restore.yml to its end", whole)


def _written_until_the_loss(bench: Bench) -> list[float]:
    """Return the time of each acknowledged write. The writer runs in a container that outlives the server's."""
    with tempfile.TemporaryFile("w+") as output:
        argv = bench.kubectl_argv(*bench.psql_words("backup"))
        with subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=output, stderr=subprocess.DEVNULL, text=True) as writer:
            assert writer.stdin
            print(_WRITER, file=writer.stdin, flush=True)
            time.sleep(20)  # longer than the bound, so that a miss can show
            bench.sql(_JUST_BEFORE_A_BEAT)
            _in_the_server(bench, _LOSE)
        output.seek(0)
        return [float(word) for word in output.read().split()]


def _in_the_server(bench: Bench, script: str) -> None:
    with suppress(subprocess.CalledProcessError):  # the container may end first
        bench.kubectl("exec", "postgres-0", "--container=postgres", "--", "sh", "-c", script)
