# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The live server's pod: save it now, name a point, and ask how far its log is in the store."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import UTC, datetime

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import availability
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres import catalog, wal
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres.catalog import Catalog, Mark
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.execute import Target
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.extensions import enter
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.psql import InPod
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.versions import HISTORY

POD, CLAIM, VOLUME = "postgres-0", "data-postgres-0", "/var/lib/postgresql/data"
REPOSITORY = "postgres"
SECONDS = 24 * 3600
"""Time limit of each step whose time grows with the data."""
_REFUSED = 66
"""The exit status of start.sh for an empty volume whose data is in the store."""
# PostgreSQL notes an archived segment a moment after the store has it. Until then, the range of restores would end at an earlier heartbeat.
_AWAIT_ARCHIVER = """\
DO $$ DECLARE newest text := (SELECT max(segment) FROM slipway.waiting); BEGIN
    FOR attempt IN 1..100 LOOP
        EXIT WHEN NOT EXISTS (SELECT FROM slipway.waiting WHERE segment = newest);
        PERFORM pg_sleep(0.05);
    END LOOP;
END $$;
"""
PIN_PATHS = """\
SET role = NONE; SET default_transaction_read_only = off;
SELECT DISTINCT format('ALTER FUNCTION %s SET search_path = %s, public, %s', p.oid::regprocedure,
  pronamespace::regnamespace,
  (SELECT string_agg(quote_ident(nspname), ', ' ORDER BY oid) FROM pg_namespace WHERE nspname !~ '^pg_'))
FROM pg_depend JOIN pg_index ON (classid, objid) = ('pg_class'::regclass, indexrelid)
  JOIN pg_proc p ON (refclassid, refobjid) = ('pg_proc'::regclass, p.oid) JOIN pg_language l ON l.oid = prolang
WHERE lanname NOT IN ('c', 'internal') AND pg_has_role(proowner, 'USAGE')
  AND NOT EXISTS (SELECT FROM unnest(proconfig) each WHERE starts_with(each, 'search_path=')) \\gexec
"""
"""amcheck empties the search path, on which the function of an index may rely. This is only for copies."""


def current_chain(pod: Object | None) -> str:
    """Return the backup chain in which a pod saves right now, or ""."""
    return pod["metadata"].get("annotations", {}).get(HISTORY, "") if pod and "running" in _status(pod, "backup").get("state", {}) else ""


def serves(pod: Object | None) -> bool:
    """Tell whether the server has passed its startup probe. On a busy node, the readiness probe times out although the server answers."""
    return bool(pod and _status(pod, "postgres").get("started"))


def refused(pod: Object | None) -> bool:
    status = _status(pod, "postgres") if pod else {}
    return not serves(pod) and any(status.get(key, {}).get("terminated", {}).get("exitCode") == _REFUSED for key in ("state", "lastState"))


def _status(pod: Object, container: str) -> Object:
    return next((each for each in pod.get("status", {}).get("containerStatuses", ()) if each["name"] == container), {})


@dataclass(frozen=True)
class Server:
    psql: InPod

    def read(self) -> Catalog:
        return catalog.read(lambda *words: self._run("pgbackrest", *words, seconds=300))

    def rows(self, found: Catalog) -> list[wal.Row]:
        return wal.rows(lambda *words: self._run("sh", "-c", *words), found)

    def save(self, how: str = "") -> None:
        """``how``: full, or sound; see backup.sh."""
        self._run("backup", "save", *filter(None, [how]))

    def damaged(self, *, note: bool) -> frozenset[str] | None:
        """Read the whole repository, and return the names for ``Catalog.lost``. ``note``: write them to the store.

        Return None if the pod still has the image of a release without this command.
        """
        try:
            said = self._run("sh", "-c", f'backup "$0" && echo "{availability.END}"', "verify" if note else "damaged")
        except CommandFailed as error:
            if "usage: backup" in error.message:
                return None
            raise
        return frozenset(availability.lines(said, "pgBackRest"))

    def record(self, mark: Mark) -> None:
        self._run("sh", "-c", 'pgbackrest repo-put "$0" </dev/null', f"{catalog.POINTS}/{mark.id}", seconds=300)

    def flush(self, seconds: int) -> None:
        """Return when the store has all that was committed until now, and a later commit at which a recovery can stop."""
        self.psql("CALL slipway.pulse();\n")
        try:
            self._run("pgbackrest", "check", f"--archive-timeout={seconds}", seconds=seconds + 300)
        except CommandFailed as error:
            where = f"kubectl logs --namespace={self.psql.pod.namespace} {POD} --container=postgres"
            raise CommandFailed(
                f"PostgreSQL's WAL does not reach the backup storage; for the cause, see also: {where}\n{error.message}", **error.facts
            ) from None
        self.psql(_AWAIT_ARCHIVER)

    def archived(self, found: Catalog) -> datetime | None:
        """Return the time of the newest heartbeat, if the store has it."""
        query = "SELECT json_build_array(at, segment, (pg_control_system()).system_identifier) FROM slipway.archived;\n"
        if not (answer := self.psql(query).strip()):
            return None
        at, segment, system = availability.parsed(answer, "psql")
        era, timeline = found.newest()
        kept = system % 2**64 == era.system and segment[:8] == timeline.last[:8] and segment <= timeline.last
        return datetime.fromisoformat(at).astimezone(UTC) if kept else None

    def free(self) -> int:
        """Return the free bytes of the volume."""
        return 1024 * int(self.psql.run(self._target("postgres"), ["busybox", "df", "-Pk", VOLUME], 60).splitlines()[1].split()[3])

    def _run(self, *argv: str, seconds: float = SECONDS) -> str:
        return self.psql.run(self._target("backup"), argv, seconds)

    def _target(self, container: str) -> Target:
        return Target(self.psql.pod.namespace, self.psql.pod.name, container)


def damage(psql: InPod, database: str) -> Sequence[str]:
    """Read all pages of a database's tables, and look up each row in its B-tree indexes. This adds the extension amcheck, so it is only for copies."""
    psql(enter(database) + PIN_PATHS)
    options = "-c role=none -c default_transaction_read_only=off -c statement_timeout=0"
    script = f'PGOPTIONS="{options}" pg_amcheck --username=postgres --install-missing --heapallindexed "$0" 2>&1; echo "pg_amcheck ended with the status $?"'
    said = psql.run(Target(psql.pod.namespace, psql.pod.name, psql.pod.container), ["sh", "-c", script, database], psql.seconds).splitlines()
    if not (ended := re.search(r"ended with the status (\d+)\Z", "".join(said[-1:]))):
        raise availability.lost("the shell of pg_amcheck", "".join(said))
    if availability.is_missing(killed := CommandFailed(f"{database}: pg_amcheck {ended[0]}", status=int(ended[1]))):
        raise killed
    return [f"{database}: {' '.join(' '.join(said[:12]).split())[:1000]}"] if int(ended[1]) else []
