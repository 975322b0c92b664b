# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run SQL with ``psql`` in a pod: as the superuser of the server in that pod, or with a login to another server.

The superuser of our own server can only use the unix socket (peer authentication). Anyone who may exec into the pod is superuser, and there is no
password that could leak. Another server has a password, which the pod gets with the script and keeps while ``psql`` runs. Both are sent through
standard input, so neither appears in an argument list, an object of the cluster or the API server's audit log.
"""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Protocol

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import execute
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres import scram

COMMAND = ("psql", "--no-psqlrc", "--quiet", "--no-align", "--tuples-only", "--set=ON_ERROR_STOP=1")
SECONDS = 30.0
_CONNECT_SECONDS = 10
_OWN_POD = "127.0.0.1"
# The shell reads the password from the first line and leaves the rest to psql. Only its own user can read the environment of a process.
_WITH_PASSWORD = ("sh", "-c", 'IFS= read -r PGPASSWORD && export PGPASSWORD && exec "$@"', "psql")
# Messages of the server (src/backend/libpq/auth.c, utils/init/miscinit.c) that mean: wrong login or password.
_REFUSED = ("password authentication failed", "is not permitted to log in", "does not exist")
_AFTER_THE_PASSWORD = ("too many connections for role", "permission denied for database")


class Psql(Protocol):
    """Run a script within a deadline and return its output. Raise ``CommandFailed`` with the server's message."""

    def __call__(self, script: str) -> str: ...


class Administrator(Psql, Protocol):
    """``psql`` as a role that may create roles and databases, and that can test the logins of services."""

    def accepts(self, username: str, password: str, database: str) -> bool: ...


@dataclass(frozen=True)
class Pod:
    """The pod in which ``psql`` runs."""

    kubeconfig: Path
    namespace: str
    name: str
    container: str = "postgres"


@dataclass(frozen=True)
class Login:
    """The login and the server; without ``host``, the server in the pod. ``authority``: file in the pod (PEM) to verify the server with."""

    user: str = "postgres"
    password: str = field(default="", repr=False)
    host: str = ""
    port: int = 5432
    authority: str = ""
    database: str = "postgres"

    def connection(self) -> str:
        """Return the connection string (manual, section 34.1.1), without the password."""
        parts: dict[str, str | int] = {"user": self.user, "dbname": self.database}
        if self.host:
            tls = {"sslmode": "require"} if (self.host, self.authority) == (_OWN_POD, "") else {"sslmode": "verify-full", "sslrootcert": self.authority}
            parts |= {"host": self.host, "port": self.port, **tls, "connect_timeout": _CONNECT_SECONDS}
        return " ".join(f"{key}={_quoted(str(value))}" for key, value in parts.items())

    def command(self, *argv: str) -> tuple[tuple[str, ...], str]:
        """Return the command that runs a client program with this login, and the text that its standard input must begin with."""
        command = (*argv, f"--dbname={self.connection()}")
        return ((*_WITH_PASSWORD, *command), f"{self.password}\n") if self.host else (command, "")

    def of(self, user: str, password: str, database: str) -> Login:
        """Return another login to the same server. In the server's own pod it needs the loopback address: the socket admits only the superuser."""
        return replace(self, user=user, password=password, database=database, host=self.host or _OWN_POD)


@dataclass(frozen=True)
class InPod:
    """``psql`` in a pod. ``run`` executes a command in a pod."""

    pod: Pod
    login: Login
    run: execute.Execute
    seconds: float = SECONDS

    def __call__(self, script: str) -> str:
        pod = self.pod
        command, first = self.login.command(*COMMAND)
        # An API server older than 1.30 can't end standard input, but \q ends psql.
        text = f"{first}{script}\\q\n"
        try:
            return self.run(execute.Target(pod.namespace, pod.name, pod.container), command, self.seconds, text.encode())
        except CommandFailed as error:
            lines = [scram.redact(line) for line in error.facts.get("last_lines", [])]
            raise CommandFailed(_as_psql(scram.redact(error.message)), pod=pod.name, last_lines=lines, status=error.facts.get("status", 1)) from None
        except Unreachable as error:
            raise Unreachable(f"{_as_psql(error.message)}; check that the pod is running and that no lock blocks the SQL (pg_locks)", pod=pod.name) from None

    def accepts(self, username: str, password: str, database: str) -> bool:
        """Tell whether a login works. Raise every error that is not about the login itself."""
        other = replace(self, login=replace(self.login, user=username, password=password, database=database))
        try:
            other("SELECT 1;\n")
        except CommandFailed as error:
            said = "\n".join([error.message, *error.facts["last_lines"]])
            if any(words in said for words in _AFTER_THE_PASSWORD):
                return True
            if any(words in said for words in _REFUSED):
                return False
            raise
        return True


def in_pod(pod: Pod, login: Login | None = None, run: execute.Execute | None = None) -> InPod:
    return InPod(pod, login or Login(), run or execute.connect(pod.kubeconfig))


def _quoted(value: str) -> str:
    return "'" + value.replace("\\", "\\\\").replace("'", "\\'") + "'"


def _as_psql(message: str) -> str:
    """Name psql in a message instead of the shell that starts it."""
    return message.replace("sh in ", "psql in ", 1) if message.startswith("sh in ") else message
