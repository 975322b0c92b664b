# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The places for a value: the store in the cluster, AWS Secrets Manager, Vault, or a private file until there is a cluster."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import Any, Protocol

from ansible_collections.slipway.platform.plugins.module_utils._base import files
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import CREDENTIALS, read_json, read_text
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Access, Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.connect import connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.vault import settings
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.aws import ensure, options, read
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store import store
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.model import SecretSpec
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.vault import ensure as vault
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.vault import former
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.vault.kv import INDEX, Folder

ENTRY = "value"


class Store(Protocol):
    def having(self, names: Collection[str]) -> set[str]:
        """Return those of the secrets that have a value."""

    def get(self, name: str) -> str | None:
        """Return a value, or None if the secret has none."""

    def put(self, name: str, value: str, check_mode: bool) -> bool:
        """Set a value. Return whether it differs from the one before."""

    def names(self) -> set[str]:
        """Return the secrets that are there, also those that no service names. Not all of them need have a value."""

    def remove(self, name: str, check_mode: bool) -> bool:
        """Remove a value. Return whether there was one."""


def of(given: Mapping[str, Any], progress: Progress) -> Store:
    """Return the place that the option ``store`` describes."""
    if given["provider"] == "aws":
        return InAws(Aws(Access(given["region"], given["profile"]), progress), given["prefix"], given.get("kms_key", ""), given["tags"])
    if given["provider"] == former.VAULT:
        return InVault(folder(given), given, progress)
    return InCluster(Client(connect(Path(given["kubeconfig"]))), given["namespace"]) if given["kubeconfig"] else Waiting(Path(given["waiting_dir"]))


def folder(given: Mapping[str, Any]) -> Folder:
    """Return the place in Vault that the option ``store`` describes."""
    return Folder(settings.read(given["vault"], given["prefix"]))


def value(given: Mapping[str, Any], name: str, progress: Progress) -> str | None:
    """Return a secret's value, or None. One that still waits in its file is the newer."""
    return Waiting(Path(given["waiting_dir"])).get(name) or of(given, progress).get(name) if given else None


@dataclass(frozen=True)
class InCluster:
    client: Client
    namespace: str
    source: str = "local"

    def having(self, names: Collection[str]) -> set[str]:
        return {name for name, each in store.read(self.client, namespace=self.namespace).store.items() if name in names and ENTRY in each.data}

    def get(self, name: str) -> str | None:
        found = store.read(self.client, namespace=self.namespace).store.get(name)
        return found.data.get(ENTRY) if found else None

    def put(self, name: str, value: str, check_mode: bool) -> bool:
        changes = store.plan([SecretSpec(name, {ENTRY: value}, source=self.source)], (), "", store.read(self.client, namespace=self.namespace)).changes
        if not check_mode:
            store.write(self.client, changes)
        return bool(changes)

    def names(self) -> set[str]:
        return set(store.read(self.client, namespace=self.namespace).store)

    def remove(self, name: str, check_mode: bool) -> bool:
        there = name in self.names()
        if there and not check_mode:
            self.client.delete(store.SECRET, self.namespace, name)
        return there


@dataclass(frozen=True)
class InAws:
    aws: Aws
    prefix: str
    kms_key: str
    tags: Mapping[str, str]

    def having(self, names: Collection[str]) -> set[str]:
        found = read.read(self.aws, options.Request(tuple(options.Secret(f"{self.prefix}/{name}") for name in names)))
        return {name.removeprefix(f"{self.prefix}/") for name, each in found.items() if each.version}

    def get(self, name: str) -> str | None:
        found = read.read(self.aws, options.Request((options.Secret(f"{self.prefix}/{name}", {ENTRY: ""}),))).get(f"{self.prefix}/{name}")
        entries = read_json(found.text, f"the secret {name}") if found and found.text else None
        return entries.get(ENTRY) if isinstance(entries, dict) else None

    def put(self, name: str, value: str, check_mode: bool) -> bool:
        secret = options.Secret(f"{self.prefix}/{name}", {ENTRY: value}, kms_key=self.kms_key, tags=self.tags)
        return ensure.ensure(self.aws, options.Request((secret,)), check_mode).changed

    def names(self) -> set[str]:
        prefix = f"{self.prefix}/"
        listed = self.aws.listed("secretsmanager", "list_secrets", "SecretList", Filters=[{"Key": "name", "Values": [prefix]}])
        return {each["Name"].removeprefix(prefix) for each in listed if each["Name"].startswith(prefix)}

    def remove(self, name: str, check_mode: bool) -> bool:
        """Without days for recovery, in which the next run would restore the value as it does after a teardown."""
        return ensure.ensure(self.aws, options.Request((options.Secret(f"{self.prefix}/{name}"),), present=False, recovery_days=0), check_mode).changed


@dataclass(frozen=True)
class InVault:
    """Until the role ``secrets`` has moved a value to Vault, it is found where it was."""

    folder: Folder
    given: Mapping[str, Any]
    progress: Progress

    def having(self, names: Collection[str]) -> set[str]:
        return {name for name in names if self.get(name)}

    def get(self, name: str) -> str | None:
        return self.folder.read(name).entries.get(ENTRY) or self._former.get(name, former.Former()).entries.get(ENTRY)

    def put(self, name: str, value: str, check_mode: bool) -> bool:
        changed = vault.put(self.folder, name, {ENTRY: value}, "", check_mode)
        return bool(self._mirror and self._mirror.put(name, value, check_mode)) or changed

    def names(self) -> set[str]:
        return {*self.folder.read(INDEX).entries, *self._former}

    def remove(self, name: str, check_mode: bool) -> bool:
        """Write an empty version, since a deleted one is taken for an accident, and stops every run."""
        if name in self._former and not self._former[name].in_cluster:
            raise Conflict(f"the secret {name} has yet to move from Secrets Manager to Vault: run site.yml first")
        there = bool(self.folder.read(name).entries.get(ENTRY)) and vault.put(self.folder, name, {ENTRY: ""}, "", check_mode)
        return bool(self._mirror and self._mirror.remove(name, check_mode)) or there

    @cached_property
    def _mirror(self) -> InCluster | None:
        kubeconfig = self.given["kubeconfig"]
        return InCluster(Client(connect(Path(kubeconfig))), self.given["namespace"], former.VAULT) if kubeconfig else None

    @cached_property
    def _former(self) -> dict[str, former.Former]:
        stored = store.read(self._mirror.client, namespace=self._mirror.namespace).store if self._mirror else {}
        return former.find(stored, self.given.get("former") or {}, self.progress)


@dataclass(frozen=True)
class Waiting:
    """The role ``secrets`` moves these files into the store. It drops their last line feed."""

    folder: Path

    def having(self, names: Collection[str]) -> set[str]:
        return {name for name in names if (self.folder / name).is_file()}

    def get(self, name: str) -> str | None:
        return read_text(self.folder / name, CREDENTIALS).removesuffix("\n") if self.having([name]) else None

    def put(self, name: str, value: str, check_mode: bool) -> bool:
        content = f"{value}\n".encode()
        differs = not self.having([name]) or (self.folder / name).read_bytes() != content
        if differs and not check_mode:
            files.make_state_folder(self.folder)
            files.write(self.folder / name, content)
        return differs

    def names(self) -> set[str]:
        return {path.name for path in self.folder.glob("[!.]*")}

    def remove(self, name: str, check_mode: bool) -> bool:
        there = bool(self.having([name]))
        if there and not check_mode:
            (self.folder / name).unlink()
        return there
