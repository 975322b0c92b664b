# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Dump a database of RDS into the store, together with the fingerprint of the same snapshot, and read such a dump back."""

from __future__ import annotations

import base64
import os
import secrets
import subprocess
import tempfile
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from datetime import UTC, datetime
from typing import IO, Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files import jobs
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.manifests import SCRATCH, Source, environment, short
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.pod import points
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres import fingerprint
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.rds import mark
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store.access import DNS
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store.restic import Restic
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupContext, BackupTarget, Fingerprint, Point
from ansible_collections.slipway.platform.plugins.module_utils._base.command import tethered
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotFound
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import SECRET
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres import plan
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.staging import name_of
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.model import Credential, owner_of
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.psql import COMMAND, InPod, Login
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.sql import identifier, literal

DUMP, ROWS = "database.dump", "rows.jsonl"
"""The files of a point. The first line of ROWS is the moment of the snapshot."""
_UID = 5432
_OPTIONS = "--format=custom --compress=1 --no-owner --lock-wait-timeout=60s"
# The locks keep TRUNCATE and ALTER TABLE from emptying a table for this snapshot. psql ignores the status of a command, so a file tells it.
_SQL = f"""\
{fingerprint.SETTINGS}{mark.TABLES} \\gset
BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY;
\\if :any
LOCK :tables IN ACCESS SHARE MODE;
\\endif
SELECT pg_export_snapshot() AS snapshot, extract(epoch FROM clock_timestamp()) AS at \\gset
\\setenv SNAPSHOT :snapshot
\\! pg_dump --dbname="$SERVER" --snapshot="$SNAPSHOT" {_OPTIONS} --file={DUMP} && : >../whole
\\echo :at
{fingerprint.queries()} \\gexec
"""
SCRIPT = f"""\
busybox mkdir -p {points.DATA} && cd {points.DATA} && printf %s "$SQL" | {" ".join(COMMAND)} --dbname="$SERVER" >{ROWS} || exit 1
test -e ../whole || {{ echo "pg_dump failed for the reason above, so nothing was saved" >&2; exit 1; }}
"""


def variables(login: Login) -> dict[str, str]:
    """Return the environment of SCRIPT, without the password."""
    return {"SERVER": login.connection(), "SQL": _SQL}


def source(target: BackupTarget, result: Mapping[str, Any]) -> Source:
    """Describe the container that writes the dump. ``result``: of the role postgres."""
    server = result["psql"]["administrator"]
    login = Login(_login(target), "", server["host"], int(server["port"]), server["ca_file"], target.database)
    container = {
        "name": "dump",
        "image": result["image"],
        "command": ["sh", "-c", SCRIPT],
        "workingDir": SCRATCH["mountPath"],
        "env": [*environment(variables(login)), {"name": "PGPASSWORD", "valueFrom": {"secretKeyRef": {"name": _secret(target), "key": "password"}}}],
        "resources": {"requests": {"cpu": "10m", "memory": "64Mi"}, "limits": {"memory": "1Gi"}},
        "terminationMessagePolicy": "FallbackToLogsOnError",
        "volumeMounts": [SCRATCH, {"name": "authorities", "mountPath": server["ca_file"].rpartition("/")[0], "readOnly": True}],
    }
    return Source(
        task={"method": "dump"},
        identity={"runAsUser": _UID, "runAsGroup": _UID},
        volumes=[{"name": "authorities", "configMap": {"name": "postgres-ca"}}],
        before=[container],
        egress=[DNS, {"ports": [{"port": login.port, "protocol": "TCP"}], "to": [{"ipBlock": {"cidr": each}} for each in result["cidrs"]]}],
    )


def ensure_login(client: Client, psql: InPod, target: BackupTarget, check_mode: bool) -> bool:
    """Give the job a login of its own, with the rights of the database's owner: the master password changes each week, and opens all databases."""
    name, owner, secret = _login(target), owner_of(target.database), client.get(SECRET, target.namespace, _secret(target))
    password = base64.b64decode(secret["data"]["password"]).decode() if secret else secrets.token_hex(24)
    member = psql(
        f"SELECT pg_has_role(r.oid, o.oid, 'USAGE') FROM pg_roles r, pg_roles o WHERE (r.rolname, o.rolname) = ({literal(name)}, {literal(owner)});\n"
    )
    if secret and member.strip() == "t" and psql.accepts(name, password, target.database):
        return False
    if not check_mode:
        data = {"password": base64.b64encode(password.encode()).decode()}
        client.apply(SECRET, SECRET.manifest(_secret(target), target.namespace, type="Opaque", data=data), force=True)
        role = identifier(name)
        create = f"SELECT {literal(f'CREATE ROLE {role}')} WHERE to_regrole({literal(role)}) IS NULL \\gexec\nGRANT {identifier(owner)} TO {role};\n"
        psql(f"{create}ALTER ROLE {role} SET default_transaction_read_only = on;\n{plan.enable(Credential(name, password), os.urandom).script()}")
    return True


class Dump:
    """A dump in the store, read by restic on this machine."""

    def __init__(self, context: BackupContext, target: BackupTarget, point: Point) -> None:
        self._restic, self._database = Restic(context.store, jobs.repository(target)), target.database
        data = next((each.data for each in points.among(self._restic.snapshots()) if each.record == point.id), None)
        if data is None:
            raise NotFound(f"the backup storage no longer has this dump of {target.database}: choose another restore point")
        self._asked = ("dump", "--no-lock", data)

    def rows(self) -> tuple[datetime, Fingerprint]:
        """Return the moment that the dump shows, and the fingerprint of its source at that moment."""
        at, *lines = self._restic.run(*self._asked, f"/{points.DATA}/{ROWS}").stdout.strip().split("\n")
        return datetime.fromtimestamp(float(at), UTC), fingerprint.read(lines)[self._database]

    @contextmanager
    def stream(self) -> Iterator[IO[bytes]]:
        """Yield the dump. If restic can't read it, raise that, and not the reader's complaint about a cut dump."""
        argv = tethered([*self._restic.argv, *self._asked, f"/{points.DATA}/{DUMP}"])
        with tempfile.TemporaryFile() as said:
            process = subprocess.Popen(argv, env=os.environ | self._restic.env, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=said)
            assert process.stdout
            try:
                yield process.stdout
            finally:
                process.kill()
                if process.wait() > 0:
                    said.seek(0)
                    raise self._restic.error(process.returncode, said.read(4000).decode(errors="replace"))


def _login(target: BackupTarget) -> str:
    return name_of(target.database, "dump")


def _secret(target: BackupTarget) -> str:
    return short(f"dump-{target.name}", 63)
