# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The script that restores a server and proves that it reached its target, and the meaning of its last words."""

from __future__ import annotations

import re
from collections.abc import Sequence
from datetime import UTC, datetime, timedelta

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.point_in_time import written
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres.catalog import Plan

READY, HAS_DATA, OTHER_VERSION = "slipway: ready", "slipway: the volume has data", "slipway: the backup has another version"

# The data grows in a folder that no server opens. With `serve`, it stays there, and never archives. With `install`, it gets its real name last;
# until then the server keeps its new log, which the real one archives. Without hot_standby, a server opens only after its recovery has ended.
# TLS: a file with a key and its certificate. Without it, the server has no network.
_SCRIPT = f"""\
set -eu
umask 0077
purpose=$1 major=$2 last=$3 volume=${{PGBACKREST_PG1_PATH%/*}} work=${{PGBACKREST_SPOOL_PATH%/*}}
shift 3
data=$volume/restoring
for other in "$volume"/[0-9][0-9]/PG_VERSION; do
    [ ! -e "$other" ] || {{ echo "{HAS_DATA}"; exit; }}
done
busybox mkdir -p "$data"
[ "$PGBACKREST_PG1_PATH" = "$volume/$major" ] || {{ echo "{OTHER_VERSION}"; exit; }}
export PGBACKREST_PG1_PATH="$data" PGUSER=postgres PGDATABASE=postgres
printf 'local all postgres trust\\nhostssl all postgres all reject\\nhostssl all all all scram-sha-256\\n' >"$work/pg_hba.conf"
recorded() {{ pg_controldata "$data" | awk -v key="$1" '$1 == key {{print $NF}}'; }}
ask() {{ psql --no-psqlrc --no-align --tuples-only --command "$1"; }}

recover() {{
    rm -rf "$data"/* "$PGBACKREST_SPOOL_PATH"
    pgbackrest restore --process-max=2 --recovery-option='restore_command=pgbackrest archive-get %f "%p"' "$@"
    case $purpose in
        serve) set -- -c archive_mode=off -c fsync=off -c autovacuum=off -c "listen_addresses=${{TLS:+*}}" \\
            ${{TLS:+-c ssl=on -c ssl_cert_file="$TLS" -c ssl_key_file="$TLS"}} ;;
        install) set -- -c archive_mode=on -c archive_command= -c listen_addresses= ;;
    esac
    postgres -D "$data" "$@" -c hba_file="$work/pg_hba.conf" -c unix_socket_directories="$PGHOST" -c port="${{PGPORT-5432}}" -c hot_standby=off \\
        -c shared_buffers=128MB -c max_wal_size=512MB -c jit=off -c log_timezone=UTC -c timezone=UTC -c datestyle=ISO -c track_commit_timestamp=on \\
        -c max_connections="$(recorded max_connections)" -c max_prepared_transactions="$(recorded max_prepared_xacts)" \\
        -c max_locks_per_transaction="$(recorded max_locks_per_xact)" &
    server=$!
    until busybox grep -qs '^ready' "$data/postmaster.pid"; do
        kill -0 $server 2>/dev/null || exit 1
        sleep 0.2
    done
}}

recover "$@"
# Recovery goes on to the first commit after a moment, but DROP DATABASE destroys before it commits. Then stop at the last commit before the moment.
xid=$(ask "SELECT xid FROM pg_last_committed_xact() WHERE EXISTS (SELECT FROM pg_database WHERE datconnlimit = -2)")
if [ -n "$xid" ] && [ "$2" = --type=time ]; then
    pg_ctl stop --pgdata="$data" --mode=immediate >/dev/null
    backup=$1
    shift 3
    recover "$backup" --type=xid --target="$xid" "$@"
fi

# Without a target, PostgreSQL takes the first segment that it can't get for the end of the WAL.
reached=$(ask "SELECT pg_last_xact_replay_timestamp()")
if [ "$(ask "SELECT substr(pg_walfile_name(pg_last_wal_replay_lsn() - 1), 9) >= substr('$last', 9) COLLATE \\"C\\"")" != t ]; then
    pg_ctl stop --pgdata="$data" --mode=immediate >/dev/null
    echo "last completed transaction was at log time $reached"
    echo "recovery ended before the segment $last"
    exit 1
fi
if [ "$purpose" = install ]; then
    pg_ctl stop --pgdata="$data" --timeout=3600 >/dev/null
    busybox sed -i '/^restore_command\\|^recovery_target/d' "$data/postgresql.auto.conf"
    busybox sync "$data/postgresql.auto.conf" "$data"
    mv "$data" "$volume/$major"
    busybox sync "$volume"
fi
echo "{READY} $reached"
wait
"""
_LAST_COMMIT = re.compile(r"last completed transaction was at log time (\S+ \S+)")
_CAUSE = re.compile(r"ERROR|FATAL|PANIC|WARN|No space")


def command(plan: Plan, purpose: str) -> list[str]:
    """``purpose``: serve a copy, or install the data for the real server."""
    return ["sh", "-c", _SCRIPT, "sh", purpose, str(plan.major), plan.last, *plan.options]


def outcome(lines: Sequence[str]) -> str:
    """Return the line that says how the script succeeded, or "" if it has not."""
    return next((line for line in lines if line.startswith((READY, HAS_DATA, OTHER_VERSION))), "")


def reached(line: str, plan: Plan) -> datetime:
    """Return the moment that the data shows."""
    last = line.removeprefix(READY).strip()
    return plan.at or (datetime.fromisoformat(last).astimezone(UTC) if last else plan.backup.at)


def failure(lines: Sequence[str], plan: Plan) -> str:
    """Say why the script failed, and how far the log leads."""
    causes = list(dict.fromkeys(line[:400] for line in lines if _CAUSE.search(line)))[-6:] or list(lines[-6:])
    if not any("recovery ended before" in line for line in lines):
        return "\n".join([f"PostgreSQL was not restored from the backup {plan.backup.label}; if that is damaged, choose a moment before it:", *causes])
    commits = [datetime.fromisoformat(found[1]) for found in map(_LAST_COMMIT.search, lines) if found]
    # Recovery stops at the first commit after its target.
    end = max([plan.backup.at, *(each - timedelta(microseconds=1) for each in commits)])
    what = f"{written(plan.at)}" if plan.at else f"its newest segment {plan.last}"
    gap = f"PostgreSQL's WAL in the backup storage ends at {written(end)}, before {what}: a segment is missing or damaged, or the server archived nothing then"
    return "\n".join([f"{gap}. To accept the loss of later writes, restore with to={written(end)}", *causes])
