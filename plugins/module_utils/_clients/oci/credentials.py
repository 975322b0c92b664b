# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find credentials for registries: given ones, those of docker and podman, of credential helpers, and of AWS for ECR.

Files: docker's config.json and containers-auth.json(5) (``auths`` by registry or registry/repository, ``credHelpers``, ``credsStore``).
Helpers: ``docker-credential-<name> get`` reads the registry's name and writes JSON with Username and Secret, or fails with a message.
"""

from __future__ import annotations

import base64
import json
import os
import re
import shutil
import threading
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import command
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, Missing, wrong_at
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import CREDENTIALS, read_file, read_json
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._clients.http import urls
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import DOCKER_HUB

TOKEN_USER = "<token>"  # Docker's name for "the password is an identity token"
_HELPER_DEADLINE = 30.0
_HUB_LOGIN = "https://index.docker.io/v1/"  # the name under which docker login stores the credential for Docker Hub
# Possible secrets in a helper's message: a user in a URL, and a long word with upper case, lower case and digits.
_SECRET = re.compile(r"(?<=//)[^/\s]+(?=@)|(?=[\w+=.-]*[a-z])(?=[\w+=.-]*[A-Z])(?=[\w+=.-]*[0-9])[\w+=.-]{20,}")


@dataclass(frozen=True)
class Credential:
    """A user and a password, or an identity token."""

    username: str
    password: str = field(repr=False)
    identity_token: str = field(default="", repr=False)

    @property
    def basic(self) -> str:
        return "Basic " + base64.b64encode(f"{self.username}:{self.password}".encode()).decode()


Ask = Callable[[str], Credential | None]


@dataclass(frozen=True)
class Keychain:
    """Credentials by registry or by ``registry/repository``; ``helpers`` by registry, with ``""`` for all registries without a key.

    Keys are normalised by ``key_of``. Each helper runs once per registry.
    """

    entries: Mapping[str, Credential] = field(default_factory=dict)
    helpers: Mapping[str, Ask] = field(default_factory=dict)
    _known: dict[str, Credential | None] = field(default_factory=dict, repr=False, compare=False)
    _lock: threading.Lock = field(default_factory=threading.Lock, repr=False, compare=False)

    def __post_init__(self) -> None:
        object.__setattr__(self, "entries", {key_of(name): one for name, one in self.entries.items()})
        object.__setattr__(self, "helpers", {key_of(name): ask for name, ask in self.helpers.items()})

    @classmethod
    def from_file(cls, path: Path) -> Keychain:
        """Read the credentials in a file. As for docker, an empty file is valid."""
        try:
            content = read_file(path, CREDENTIALS)
        except OSError as error:
            raise InvalidInput(f"the credentials in {path} cannot be read: {error.strerror}") from error
        value = (read_json(content, str(path), CREDENTIALS) if content.strip() else None) or {}
        try:
            auths, programs = dict(value.get("auths") or {}), dict(value.get("credHelpers") or {})
            helpers = {name: _helper(str(program), {key_of(name): name}) for name, program in programs.items()}
            if value.get("credsStore"):
                helpers[""] = _helper(str(value["credsStore"]), {key_of(name): name for name in auths} | {DOCKER_HUB[0]: _HUB_LOGIN})
        except (ValueError, TypeError, AttributeError) as error:
            # Do not include the content: it contains credentials.
            raise InvalidInput(f"{path} is not a credentials file in the format of Docker's config.json: {type(error).__name__}") from None
        with wrong_at(str(path)):
            return cls(_entries(auths), helpers)

    def find(self, registry: str, repository: str = "") -> Credential | None:
        """Return the credential with the longest key that covers the repository, or the one that a helper has for the registry."""
        host = key_of(registry)
        name = f"{host}/{repository}".rstrip("/")
        while name != host and name not in self.entries:
            name = name.rpartition("/")[0]
        if name == host and host in self.helpers:
            return self._ask(host, host)
        if name in self.entries:
            return self.entries[name]
        return self._ask("", host) if "" in self.helpers else None

    def of(self, registry: str) -> Keychain:
        """Return the entries and helpers for this registry."""
        host = key_of(registry)
        entries = {name: one for name, one in self.entries.items() if f"{name}/".startswith(f"{host}/")}
        helpers = {name: ask for name, ask in self.helpers.items() if name in ("", host)}
        return replace(self, entries=entries, helpers=helpers, _known={}, _lock=threading.Lock())

    def over(self, other: Keychain) -> Keychain:
        """Merge two keychains. Entries of this one take precedence."""
        helpers = {**{name: ask for name, ask in other.helpers.items() if name not in self.entries}, **self.helpers}
        return replace(self, entries={**other.entries, **self.entries}, helpers=helpers, _known={}, _lock=threading.Lock())

    def _ask(self, key: str, registry: str) -> Credential | None:
        with self._lock:
            if registry not in self._known:
                self._known[registry] = self.helpers[key](registry)
            return self._known[registry]


def key_of(name: str) -> str:
    """Normalise a registry or ``registry/repository``: no scheme, the host as in URLs, and a single name for Docker Hub."""
    host, _, path = re.sub("^https?://", "", name).partition("/")
    with suppress(InvalidInput):  # a key without a valid host matches nothing and does no harm
        host = urls.origin(f"https://{host}").netloc
    path = "" if path.strip("/") in ("v1", "v2") else path.strip("/")  # versions of the registry API
    return f"{DOCKER_HUB[0] if host in DOCKER_HUB else host}/{path}".rstrip("/")


def default_files(environment: Mapping[str, str], home: Path, run: Path = Path("/run")) -> list[Path]:
    """Return the existing credentials files of podman and docker, in order of precedence.

    After ``sudo -E`` or ``su``, ``XDG_RUNTIME_DIR`` belongs to another user. Then the current user's file comes first, and the other one
    counts if it is readable.
    """
    runtime = [run / "containers" / str(os.geteuid()) / "auth.json"]
    if environment.get("XDG_RUNTIME_DIR"):
        folder = Path(environment["XDG_RUNTIME_DIR"])
        file = folder / "containers" / "auth.json"
        if _is_ours(folder):
            runtime.insert(0, file)
        elif os.access(file, os.R_OK):
            runtime.append(file)
    given = [Path(environment["REGISTRY_AUTH_FILE"])] if environment.get("REGISTRY_AUTH_FILE") else []
    podman = Path(environment.get("XDG_CONFIG_HOME") or home / ".config") / "containers" / "auth.json"
    docker = Path(environment.get("DOCKER_CONFIG") or home / ".docker") / "config.json"
    return [path for path in (*given, *runtime, podman, docker) if _exists(path)]


def _is_ours(folder: Path) -> bool:
    try:
        return folder.stat().st_uid == os.geteuid()
    except OSError:
        return False


def _exists(path: Path) -> bool:
    try:
        return path.is_file()
    except PermissionError:
        return True  # reading it will report the error


def config_json(credentials: Mapping[str, Credential]) -> str:
    """Return Docker's config.json with these credentials by registry. It is also the content of a ``kubernetes.io/dockerconfigjson`` Secret."""
    auths = {host: {"auth": credential.basic.removeprefix("Basic ")} for host, credential in sorted(credentials.items())}
    return json.dumps({"auths": auths}, indent=1) + "\n"


def _helper(name: str, logins: Mapping[str, str]) -> Ask:
    """Return a function that runs a helper. ``logins``: names under which the helper stores credentials, by registry, if they differ."""
    program = f"docker-credential-{name}"

    def ask(registry: str) -> Credential | None:
        path = shutil.which(program)
        if path is None:
            message = f"the credentials for {registry} are stored by {program}, which is not installed; install it or set auth_file"
            raise Missing(message, program=program)
        done = command.run([path, "get"], deadline=_HELPER_DEADLINE, stdin=logins.get(registry, registry).encode(), check=False)
        if done.status != 0:
            if "credentials not found" in done.stdout:
                return None
            why = _without_secrets(done.stdout) or _without_secrets(done.stderr) or f"it ended with status {done.status}"
            raise InvalidInput(f"{program} returned no credentials for {registry}: {why}")
        try:
            value = read_json(done.stdout, program)
            user, secret = value["Username"], value["Secret"]
        except (ValueError, KeyError, TypeError) as error:
            raise InvalidInput(f"{program} returned an invalid credential for {registry}: {type(error).__name__}") from None
        return Credential(user, secret, secret if user == TOKEN_USER else "")

    return ask


def _without_secrets(output: str) -> str:
    """Return the error message of a helper, or "" if it could be a credential itself: JSON, or a single word."""
    message = " ".join(output.partition("{")[0].split())[:300]
    return printable(_SECRET.sub("***", message)) if " " in message else ""


def _entries(auths: Mapping[str, Any]) -> dict[str, Credential]:
    """Parse ``auths``. A key that is a URL is valid for its whole host, as for docker, unless a shorter key exists."""
    entries: dict[str, Credential] = {}
    for name in sorted(auths, key=len):
        try:
            credential = _credential(auths[name] or {})
        except (ValueError, TypeError, AttributeError) as error:
            raise InvalidInput(f"the entry {name!r} of auths is not a valid credential: {type(error).__name__}; log in again") from None
        if credential == Credential("", ""):
            continue  # a helper stores it
        entries.setdefault(key_of(name), credential)
        if "://" in name:
            entries.setdefault(key_of(name).partition("/")[0], credential)
    return entries


def _credential(value: Mapping[str, str]) -> Credential:
    if value.get("auth"):
        username, colon, password = base64.b64decode("".join(value["auth"].split()), validate=True).decode().partition(":")
        if not colon:
            raise ValueError
    else:
        username, password = value.get("username", ""), value.get("password", "")
    return Credential(username, password.rstrip("\0"), value.get("identitytoken", ""))
