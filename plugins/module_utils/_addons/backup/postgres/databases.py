# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The copies of a database on the live server: receive, list, swap in and drop them. The administrator need not be a superuser."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from typing import IO

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import availability
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres import fingerprint
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import LABEL, Copy, Fingerprint, differences
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kubectl import Kubectl
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres import readers
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps import dump, load, staging
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.programs import Programs
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.staging import name_of
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.extensions import enter
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.model import owner_of
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.psql import InPod
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.sql import identifier, literal

_LOADED, _RECOVERED = "loaded", "recovered"


@dataclass(frozen=True)
class Databases:
    """``psql`` needs a deadline that is long enough to read a whole database."""

    psql: InPod
    programs: Programs

    @classmethod
    def in_pod(cls, psql: InPod, progress: Progress) -> Databases:
        """Run pg_dump and pg_restore in the pod of ``psql``."""
        return cls(psql, Programs.in_pod(Kubectl.find(psql.pod.kubeconfig, psql.pod.namespace, progress), psql.pod))

    def names(self) -> list[str]:
        return list(availability.parsed(self.psql("SELECT jsonb_agg(datname ORDER BY datname) FROM pg_database;\n"), "psql"))

    def copies(self, database: str) -> list[Copy]:
        """An unfinished copy has the label ``load``."""
        labels = {name: name.rpartition(".")[2] for name in self.names()}
        return [Copy(label, where=f"the database {name}") for name, label in labels.items() if LABEL.fullmatch(label) and name == name_of(database, label)]

    def discard(self, database: str, label: str) -> None:
        """A copy that was not finished still has the name of a load."""
        self.psql(f"DROP DATABASE IF EXISTS {identifier(name_of(database, label))} WITH (FORCE);\n{staging.Staging(database).clear()}")

    def fingerprint(self, name: str) -> Fingerprint:
        if name not in self.names():
            raise NotFound(f"the server has no database {name}")
        script = f"{enter(name)}{fingerprint.SETTINGS}BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY;\n{fingerprint.queries()} \\gexec\nCOMMIT;\n"
        return fingerprint.read(availability.lines(self.psql(script + availability.LAST_QUERY)))[name]

    def receive(self, database: str, label: str, stream: IO[bytes], origin: Databases | None = None, mask: str = "") -> list[str]:
        """Make a copy from a dump, in place of one with this label, and return warnings.

        Extensions and settings are those of the database on ``origin``, which wrote the dump, or else of the live one.
        ``mask``: see ``load.Wishes``.
        """
        stage, name, origin = staging.Staging(database), identifier(name_of(database, _checked(label))), origin or self
        found = staging.look(origin.psql, database)
        self._need_owner(database)
        ours = ("", f"{database}_a", f"{database}_b")  # other roles may not exist here, or not be ours to change
        settings = [each for each in found.settings if each.here and each.role in ours]
        last = stage.configure(settings) + f"DROP DATABASE IF EXISTS {name} WITH (FORCE);\n"
        last += f"BEGIN;\nALTER DATABASE {identifier(stage.name)} RENAME TO {name};\n{staging.closed(name, database)}COMMIT;\n"
        copied = {f"the setting {each.key}" for each in settings}
        copied -= {f"the setting {each.key}" for each in found.settings if each.role not in ours}
        found = replace(found, own=[each for each in found.own if each not in copied])
        wishes = load.Wishes(last, mask, own=True)
        left_out, warnings = load.staged(stream, stage, found, self.psql, self.programs, wishes)
        return warnings + ([f"The copy of {database} lacks its {', '.join(left_out)}; set them again after the swap."] if left_out else [])

    def take(self, database: str, label: str, origin: Databases) -> tuple[Fingerprint, list[str]]:
        """Receive a database of a server that nobody writes to, and compare the two. Return its fingerprint, and warnings."""
        with ThreadPoolExecutor(1) as pool:
            expected = pool.submit(origin.fingerprint, database)  # a load keeps only one processor busy
            with dump.streamed(replace(origin.psql.login, database=database), origin.programs) as stream:
                warnings = self.receive(database, label, stream, origin)
            loaded = self.fingerprint(name_of(database, label))
        if different := differences(expected.result(), loaded):
            self.discard(database, label)
            raise Conflict(
                f"the copy of {database} differs from the restored data in {', '.join(list(different)[:5])}, and was dropped; {database} is unchanged"
            )
        return loaded, warnings

    def reload(self, database: str) -> tuple[Fingerprint, list[str]]:
        """On a restored server, take a database from itself, and swap it in, as a restore does on the live server."""
        taken = self.take(database, _LOADED, self)
        self.swap(database, _LOADED, _RECOVERED)
        return taken

    def as_recovered(self, database: str) -> str:
        """Return the name of the database with the pages and indexes of the backup, which ``reload`` has replaced."""
        return name if (name := name_of(database, _RECOVERED)) in self.names() else database

    def swap(self, database: str, label: str, keep_as: str) -> None:
        """Rename both in one transaction. In place of a live database that was dropped, an empty one is kept, which shows that the swap is done."""
        new, old, names = name_of(database, _checked(label)), name_of(database, _checked(keep_as)), self.names()
        if old in names and new not in names:
            return
        if new not in names:
            raise NotFound(f"the server has no database {new}, so {database} is unchanged; restore it again")
        if old in names:
            raise Conflict(f"the database {old} exists already, so {database} can't be kept under that name, and is unchanged")
        live, owner = identifier(database), identifier(owner_of(database))
        script = "" if database in names else f"CREATE DATABASE {live} OWNER {owner};\nREVOKE ALL ON DATABASE {live} FROM PUBLIC;\n"
        opened = f"REVOKE CONNECT ON DATABASE {live} FROM CURRENT_USER;\nGRANT CONNECT ON DATABASE {live} TO {owner};\n"
        script += f"BEGIN;\n{staging.exchange(database, new, old)}{opened}{staging.closed(identifier(old), database)}COMMIT;\n"
        self.psql(script + readers.grant(database))

    def _need_owner(self, database: str) -> None:
        if not self.psql(f"SELECT 1 FROM pg_roles WHERE rolname = {literal(owner_of(database))};\n").strip():
            raise NotFound(f"the server has no role {owner_of(database)} to own {database}; run `site.yml`, which creates it")


def _checked(label: str) -> str:
    if not LABEL.fullmatch(label) or label in staging.OF_A_LOAD:
        raise InvalidInput(f"{label!r} can't name a copy of a database: the labels {' and '.join(staging.OF_A_LOAD)} belong to a load that did not end")
    return label
