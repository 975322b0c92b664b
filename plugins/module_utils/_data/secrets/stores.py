# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of secret stores, and their interface. Every run reads the table, so this file imports no client."""

from __future__ import annotations

import importlib
import re
from abc import ABC, abstractmethod
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import files
from ansible_collections.slipway.platform.plugins.module_utils._base.collection import PACKAGE
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import CREDENTIALS, read_text
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress

ENTRY = "value"


@dataclass(frozen=True)
class Provider:
    """A value of ``secrets_provider``. Its code is named as text, and imported when a task needs it."""

    title: str
    store: str = "_data.secrets.mirror.store:Mirrored"
    """Takes the option ``store`` and a ``Progress``, and returns the ``Store``."""
    folder: str = ""
    """The ``Folder`` of a server whose values the store in the cluster mirrors."""
    settings: str = ""
    """For a folder: the module with ``VARIABLE``, which declares ``secrets_<name>``, and with ``read`` for it."""
    needs: tuple[str, ...] = ()
    """The other variables that an inventory must set."""
    operator: bool = False
    """Whether an operator delivers the values, so that the store in the cluster lacks them."""

    @property
    def mirrored(self) -> bool:
        return bool(self.folder)

    @property
    def in_cluster(self) -> bool:
        return not (self.mirrored or self.operator)


PROVIDERS = {
    "local": Provider("the store in namespace {namespace}", "_data.secrets.local:open_store"),
    "aws": Provider(
        "AWS Secrets Manager",
        "_data.secrets.aws.store:open_store",
        needs=("aws_account_id", "aws_region", "eks_name"),
        operator=True,
    ),
    "vault": Provider("Vault", folder="_data.secrets.vault:Engine", settings="_clients.vault.settings"),
}


@dataclass(frozen=True, repr=False)
class Saved:
    """The secrets in a backup, which may be from the time of another provider."""

    in_cluster: Sequence[Mapping[str, Any]]
    """The Secrets of the store in the cluster."""
    exported: Mapping[str, Mapping[str, Any]]
    """As ``Store.export`` returned them. The ids in their tags begin with ``prefix``."""
    prefix: str
    asked: Collection[str]
    """The names in the result of the role."""


class Store(ABC):
    @abstractmethod
    def having(self, names: Collection[str]) -> set[str]:
        """Return those of the secrets that have a value."""

    @abstractmethod
    def get(self, name: str) -> str | None:
        """Return a value, or None if the secret has none."""

    @abstractmethod
    def put(self, name: str, value: str, check_mode: bool) -> bool:
        """Set a value. Return whether it differs from the one before."""

    @abstractmethod
    def names(self) -> set[str]:
        """Return the secrets that are there, also those that no service names. Not all of them need have a value."""

    @abstractmethod
    def remove(self, name: str, check_mode: bool) -> bool:
        """Remove a value. Return whether there was one."""

    def export(self, known: Sequence[str]) -> dict[str, dict[str, Any]]:  # noqa: ARG002
        """Return the secrets that a backup of the cluster lacks, each ``{text, tags}``. Look for ``known`` by name."""
        return {}

    def put_back(self, saved: Saved, over: bool) -> Iterable[str]:  # noqa: ARG002
        """Restore the values outside of the cluster, and return warnings. Without ``over``, add only missing ones."""
        return ()

    def retire(self, names: re.Pattern[str], check_mode: bool) -> bool:  # noqa: ARG002
        """In a teardown, delete those of these secrets that would be left behind. Return whether there were any."""
        return False


def provider(name: str) -> Provider:
    """Return a row. A wrong name gets an empty one, so that the checks of an inventory can go on and report it."""
    return PROVIDERS.get(name, Provider(""))


def load(code: str) -> Any:
    """Import a module of the core, or what follows its name after a colon."""
    name, _, attribute = code.partition(":")
    module = importlib.import_module(f"{PACKAGE}.{name}")
    return getattr(module, attribute) if attribute else module


def of(given: Mapping[str, Any], progress: Progress) -> Store:
    """Return the place that the option ``store`` describes."""
    store: Store = load(PROVIDERS[given["provider"]].store)(given, progress)
    return store


def value(given: Mapping[str, Any], name: str, progress: Progress) -> str | None:
    """Return a secret's value, or None. One that still waits in its file is the newer."""
    return Waiting(Path(given["waiting_dir"])).get(name) or of(given, progress).get(name) if given else None


@dataclass(frozen=True)
class Waiting(Store):
    """Files, until there is a cluster. The role ``secrets`` moves them into the store, without their last line feed."""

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
