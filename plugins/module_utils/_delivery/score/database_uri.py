# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell the drivers of PostgreSQL where the certificate authority is: the stored URI demands full verification, but can't name a path.

Services that share a database may give it different names, and so mount it at different paths. libpq, pgx and node-postgres all read ``sslrootcert``.
"""

from __future__ import annotations

from collections.abc import Mapping

from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.context import Context
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.placeholders import Reference, Template, literal
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.semantics import BINDING_ROOT
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.workload import Container

_OF_LIBPQ = "PGSSLROOTCERT"
_OWN_WAYS = (_OF_LIBPQ, "NODE_EXTRA_CA_CERTS")
"""A container that names the authority in one of these variables keeps its URI, since some drivers refuse a parameter that they do not know."""


def used(context: Context, container: Container) -> list[str]:
    """Return the databases whose URI or address for JDBC is in a variable or a file of the container."""
    templates = [*container.variables.values(), *(file.content for file in container.files if file.content)]
    parts = (part for template in templates for part in template.parts)
    return sorted({name for part in parts if (name := _database(context, part) or _database(context, part, "jdbc"))})


def completed(context: Context, container: Container, variables: Mapping[str, Template]) -> dict[str, Template]:
    """Return the variables with the authority in each URI. A file is mounted from the Secret as it is, so a variable names the authority for it."""
    named = [variables[name] for name in _OWN_WAYS if name in variables]

    def complete(template: Template) -> Template:
        if any(isinstance(part, str) and "sslrootcert=" in part for part in template.parts):
            return template
        parts: list[str | Reference] = []
        for part in template.parts:
            name = _database(context, part)
            parts += [part, f"&sslrootcert={_ca_path(name)}"] if name and literal(_ca_path(name)) not in named else [part]
        return Template(tuple(parts))

    in_files = [name for file in container.files if file.content for part in file.content.parts if (name := _database(context, part))]
    return ({_OF_LIBPQ: literal(_ca_path(in_files[0]))} if in_files else {}) | {name: complete(template) for name, template in variables.items()}


def _database(context: Context, part: str | Reference, output: str = "uri") -> str:
    """Return the resource if the part is this output of a database that the platform creates, else ""."""
    if isinstance(part, str) or part.path[0] != "resources" or part.path[2:] != (output,) or part.path[1] in context.provided:
        return ""
    return part.path[1] if context.workload.resources[part.path[1]].type == "postgres" else ""


def _ca_path(resource: str) -> str:
    return f"{BINDING_ROOT}/{resource}/ca.crt"
