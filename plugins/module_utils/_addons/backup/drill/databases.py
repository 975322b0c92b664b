# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the schema, the counts and the checksums of a drill's copy of a database, with the login of its service."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill import breaking_changes, sandbox_pods, services
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupContext, BackupTarget, Copy
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotFound
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import execute
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres import psql
from ansible_collections.slipway.platform.plugins.module_utils._data.schema import mariadb, postgres
from ansible_collections.slipway.platform.plugins.module_utils._data.schema.access import Database
from ansible_collections.slipway.platform.plugins.module_utils._data.schema.catalog import Catalog, Element

KINDS = ("postgres", "rds", "mysql")
_TABLE_SECONDS = 120
_ALL_SECONDS = 6 * 3600.0
_LOGIN = ("username", "password", "database")


@dataclass(frozen=True)
class Databases:
    """``servers``: the live ones, whose sandbox pods run in ``namespace``."""

    context: BackupContext
    namespace: str
    saved: services.Saved
    servers: Mapping[str, sandbox_pods.Original]

    def opened(self, backup_target: BackupTarget, copy: Copy, seconds: float = _ALL_SECONDS) -> Database:
        """``seconds``: for each script."""
        entries = self.saved.get((self.context.params["services_namespace"], backup_target.name))
        if not entries:
            raise NotFound(f"the backup storage lacks the login of {backup_target.name}: run `backup.yml`")
        user, password, name = (entries[key].decode() for key in _LOGIN)
        run = execute.connect(self.context.kubeconfig)
        if backup_target.kind == "mysql":
            server = self.servers[entries["host"].decode()]
            target = execute.Target(self.namespace, server.pod_name, server.spec["containers"][0]["name"])
            client = mariadb.InPod(target, user, password, name, run, seconds=seconds)
            return Database(backup_target.name, mariadb.ENGINE, client)
        pod, login = self._way_to(copy)
        return Database(backup_target.name, postgres.ENGINE, psql.InPod(pod, login.of(user, password, name), run, seconds))

    def _way_to(self, copy: Copy) -> tuple[psql.Pod, psql.Login]:
        """An instance of RDS is reached from the environment's client pod, which knows its CA."""
        kubeconfig = self.context.kubeconfig
        if "pod" in copy.access:
            return psql.Pod(kubeconfig, self.namespace, copy.access["pod"]), psql.Login()
        client = self.context.results["postgres"]["psql"]
        live = client["administrator"]
        login = psql.Login(host=copy.access["host"], port=int(live["port"]), authority=live["ca_file"])
        return psql.Pod(kubeconfig, client["namespace"], client["pod"]), login


def contents_of(
    database: Database,
    earlier: Catalog | None = None,
    use: Callable[[], None] = lambda: None,
) -> breaking_changes.Contents:
    """``earlier``: the catalog before a migration. Without it, any column may be about to get another type.

    ``use`` repeats the requests that the running version has got during the migration.
    """
    catalog = database.catalog()
    elements = breaking_changes.countable(catalog)
    seconds = _TABLE_SECONDS * len({element.place for element in elements})
    counts = database.count_elements(elements, seconds)
    if earlier is not None:
        return breaking_changes.Contents(catalog, counts, _steady_checksums(database, breaking_changes.converted(earlier, catalog), use))
    columns = [(element, element.type) for element in elements if not element.is_relation]
    return breaking_changes.Contents(catalog, counts, database.checksums(columns, seconds))


def _steady_checksums(
    database: Database,
    columns: Sequence[tuple[Element, str]],
    use: Callable[[], None],
) -> dict[str, int]:
    """Leave out the columns that requests write, such as the time of a visit: that is not the migration's work."""

    def read() -> set[tuple[str, int]]:
        # A column that can't be converted back must not cost the others of its table their checksums.
        return {item for column in columns for item in database.checksums([column], _TABLE_SECONDS).items()}

    first = read()
    if first:
        use()
    return dict(first & read())
