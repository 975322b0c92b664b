# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give a service the resources that an add-on or a schema declares."""

from __future__ import annotations

import json
import re
import shlex

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import connections, prisma
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.declared import Need
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import CONTAINER, Project, Server
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.passwords import MARK
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.service import Group

_A_FILE = re.compile(r"[\w+]+:///(?!.*\bhost=)|(?:jdbc:)?(?:sqlite3?|file):")
"""A URL without a server."""
_NAMES = {"redis": "redis", "amqp": "broker", "s3": "bucket"}


def server_like(project: Project, kind: str) -> Server | None:
    """Return a server of this type, or else the other kind of database."""
    alike = connections.DATABASES if kind in connections.DATABASES else (kind,)
    servers = [server for server in project.servers if server.type in alike]
    return min(servers, key=lambda server: server.type != kind, default=None)


def settle(group: Group, name: str, text: str) -> None:
    """Set a variable for all processes, in place of the value that they share."""
    shared = group.main.get("environment", {}).get(name)
    for member in (group.main, *group.others.values()):
        if member.get("environment", {}).get(name) == shared:
            member.get("environment", {}).pop(name, None)
    group.draft.variables[name] = text


def meet(group: Group, need: Need) -> None:
    draft, given = group.draft, group.main.get("environment", {})
    unset = {name: output for name, output in need.variables.items() if not MARK.sub("", given.get(name) or "")}
    elsewhere = [name for name in need.variables if name not in unset and _is_elsewhere(group, given[name])]
    if need.variables and len(elsewhere) == len(need.variables):
        return
    server = _server(group, need)
    server.origin = need.where
    draft.use(server)
    for name in [name for name in need.variables if _A_FILE.match(given.get(name) or "")]:
        unset[name] = need.variables[name]
        why = f"{need.where} declares this resource for production, so it replaces the database in a file"
        draft.guess((*CONTAINER, "variables", name), name, why)
    if need.extensions and server.type == "postgres":
        params = server.more.setdefault("params", {})
        params["extensions"] = sorted({*params.get("extensions", ()), *need.extensions})
    for name, output in unset.items():
        settle(group, name, draft.output(server, output))


def _is_elsewhere(group: Group, address: str) -> bool:
    host = re.search(r"://(?:\S*@)?([\w-]+(?:\.[\w-]+)+)", address)
    return bool(host and not connections.is_local(host[1]) and not connections.server_at(group.draft, host[1]))


def _server(group: Group, need: Need) -> Server:
    """A declaration outranks a guess from the source's drivers, which has no host."""
    servers, server = group.draft.project.servers, server_like(group.draft.project, need.type)
    if server and server.type == need.type:
        return server
    if server and not server.hosts and not group.draft.uses(server):
        servers.remove(server)
    name = _NAMES.get(need.type, "db")
    servers.append(Server(need.type if any(other.name == name for other in servers) else name, need.type))
    return servers[-1]


def sqlite(group: Group, schema: prisma.Schema) -> None:
    """Put the file of a Prisma schema on a volume, unless a file says where it is."""
    draft, main = group.draft, group.main
    guessed = server_like(draft.project, "postgres")
    if guessed and not guessed.hosts and not draft.uses(guessed):
        draft.project.servers.remove(guessed)
    given = {*main.get("environment", {}), *draft.image.variables}
    if not schema.variables or main.get("volumes") or main.get("env_file") or given & set(schema.variables):
        return
    main["volumes"] = [{"type": "volume", "source": "data", "target": "/data"}]
    settle(group, schema.variables[0], "file:/data/sqlite.db")
    words = schema.command(draft.source, *(("migrate", "deploy") if schema.migrations else ("db", "push")))
    why = "starts empty in /data, and a migration gets no volume"
    line = json.dumps(f"{shlex.join(words)} && exec PROGRAM")
    draft.ask(schema.provider.where, "SQLite", why, f"command: [sh, -c, {line}]")
