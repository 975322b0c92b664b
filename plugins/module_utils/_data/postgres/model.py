# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Names of the database objects of a service, and the content of its binding (Service Binding for Kubernetes 1.0, well-known entries)."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.content import Generator
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.model import SecretSpec, Stored
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.resources import Resource

TYPE = "postgresql"
SECRET_TYPE = f"servicebinding.io/{TYPE}"
PASSWORD = "password"
URI = "postgresql://${username|urlencode}:${password|urlencode}@${host}:${port}/${database}?sslmode=verify-full"


@dataclass(frozen=True)
class Binding(Resource):
    """A database for a resource of a service. Underscores separate its names from others, because a DNS label has none."""

    @property
    def database(self) -> str:
        return self.secret.replace("-", "_")

    @property
    def owner(self) -> str:
        return owner_of(self.database)

    @property
    def logins(self) -> tuple[str, str]:
        """The two login roles. Only one is in use; the other takes over at the next rotation."""
        return f"{self.database}_a", f"{self.database}_b"


@dataclass(frozen=True)
class Server:
    """The server's address for services, and the certificate authority (PEM) to verify it."""

    host: str
    port: int
    authority: str
    provider: str = "local"


@dataclass(frozen=True)
class Policy:
    """Limits for every login role. ``settings`` become its session defaults. ``admin_extensions``: the untrusted extensions that it may get."""

    connection_limit: int = 40
    settings: Mapping[str, str] = field(default_factory=dict)
    monitor: str = ""
    admin_extensions: tuple[str, ...] = ()


@dataclass(frozen=True)
class Credential:
    username: str
    password: str = field(repr=False)


def owner_of(database: str) -> str:
    return f"{database}_owner"


def readers_of(database: str) -> str:
    """Return the group whose members may read the database."""
    return f"{database}_readers"


def choose(bindings: Sequence[Mapping[str, str]], service: str, resource: str) -> Mapping[str, str]:
    """Return the one of the role's ``bindings`` that a user means. "" stands for any service or resource, as long as a single database is left."""
    found = [each for each in bindings if service in ("", each["service"]) and resource in ("", each["resource"])]
    if len({each["database"] for each in found}) == 1:
        return found[0]
    known = ", ".join(f"service {each['service']} with resource {each['resource']}" for each in found or bindings)
    if found:
        raise InvalidInput(f"name the service or the resource, because there are several databases: {known}")
    asked = "".join(f" {words} `{name}`" for words, name in (("of the service", service), ("with the resource name", resource)) if name)
    step = f"there is: {known}" if known else "add a resource of type postgres to score.yaml, and run `site.yml`"
    raise InvalidInput(f"there is no PostgreSQL database{asked}; {step}")


def check(bindings: Sequence[Binding]) -> None:
    """Reject bindings whose derived names collide: ``hello`` + ``db-owner`` would replace the owner of ``hello`` + ``db``."""
    names = [name for binding in bindings for name in (binding.database, binding.owner, *binding.logins)]
    twice = sorted({name for name in names if names.count(name) > 1})
    if twice:
        raise InvalidInput(f"two database resources would have the same names {', '.join(twice)}; rename one of the resources", names=twice)


def credential(binding: Binding, stored: Stored) -> Credential:
    """Return the credential in use. The store determines it, and the server follows."""
    username = stored.data.get("username", "")
    if username not in binding.logins:
        raise Conflict(
            f"the secret {binding.secret} contains the user {username or '(none)'}, but expected is {' or '.join(binding.logins)}; "
            "correct it, or delete the secret to create a new one",
            secret=binding.secret,
        )
    return Credential(username, stored.data.get(PASSWORD, ""))


def wanted(binding: Binding, server: Server, username: str, renew: bool = False) -> SecretSpec:
    """Return the binding as a secret of the store. Its password is generated once, and again with ``renew``."""
    return SecretSpec(
        name=binding.secret,
        type=SECRET_TYPE,
        values={
            "type": TYPE,
            "provider": server.provider,
            "host": server.host,
            "port": str(server.port),
            "database": binding.database,
            "username": username,
            "ca.crt": server.authority,
        },
        generate={PASSWORD: Generator()},
        compose={"uri": URI},
        labels=binding.labels,
        renew=frozenset({PASSWORD}) if renew else frozenset(),
    )
