# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The provider ``aws``: the names below a prefix in Secrets Manager."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Access, Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.tags import texts
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.aws import ensure, read
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.aws.options import Request, Secret
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.resources import ID
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.stores import ENTRY, Saved, Store
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import Owner


def open_store(given: Mapping[str, Any], progress: Progress) -> InAws:
    aws = Aws(Access(given["region"], given["profile"]), progress)
    return InAws(aws, given["prefix"], given.get("kms_key", ""), given.get("tags", {}))


@dataclass(frozen=True)
class InAws(Store):
    aws: Aws
    prefix: str
    kms_key: str
    tags: Mapping[str, str]

    @property
    def owner(self) -> Owner:
        return Owner.marking(self.tags)

    def having(self, names: Collection[str]) -> set[str]:
        found = read.read(self.aws, Request(tuple(Secret(f"{self.prefix}/{name}") for name in names)))
        return {name.removeprefix(f"{self.prefix}/") for name, each in found.items() if each.version}

    def get(self, name: str) -> str | None:
        found = read.read(self.aws, Request((Secret(f"{self.prefix}/{name}", {ENTRY: ""}),))).get(f"{self.prefix}/{name}")
        entries = read_json(found.text, f"the secret {name}") if found and found.text else None
        return entries.get(ENTRY) if isinstance(entries, dict) else None

    def put(self, name: str, value: str, check_mode: bool) -> bool:
        secret = Secret(f"{self.prefix}/{name}", {ENTRY: value}, kms_key=self.kms_key, tags=self.owner.tags)
        return ensure.ensure(self.aws, Request((secret,), owner=self.owner), check_mode).changed

    def names(self) -> set[str]:
        return read.names(self.aws, f"{self.prefix}/")

    def remove(self, name: str, check_mode: bool) -> bool:
        """Without days for recovery, in which the next run would restore the value as it does after a teardown."""
        request = Request((Secret(f"{self.prefix}/{name}"),), present=False, recovery_days=0, owner=self.owner)
        return ensure.ensure(self.aws, request, check_mode).changed

    def export(self, known: Sequence[str]) -> dict[str, dict[str, Any]]:
        return {
            name: {"text": each.text, "tags": {ID: each.tags[ID]} if ID in each.tags else {}}
            for name, each in read.below(self.aws, f"{self.prefix}/", known).items()
        }

    def put_back(self, saved: Saved, over: bool) -> Iterable[str]:
        wanted = []
        for name, each in saved.exported.items():
            tags = texts({**self.owner.tags, **each["tags"]})
            wanted.append(Secret(f"{self.prefix}/{name}", text=each["text"], tags=tags))
        there = read.read(self.aws, Request(tuple(Secret(each.name) for each in wanted)))
        # The backups have every secret below the prefix, so a foreign one must not stop a rebuild.
        stays = self.owner.guard(self.aws, read.as_resources(there), deleting=True)
        stays |= {name for name, secret in there.items() if not over and not secret.deleted_on}
        request = Request(tuple(secret for secret in wanted if secret.name not in stays))
        ensure.ensure(self.aws, request, False)
        if over:  # a secret that was being deleted has its last value again, and only now can be compared
            ensure.ensure(self.aws, request, False)
        return ()

    def retire(self, names: re.Pattern[str], check_mode: bool) -> bool:
        named = tuple(Secret(f"{self.prefix}/{name}") for name in sorted(self.names()) if names.fullmatch(name))
        request = Request(named, present=False, owner=self.owner)
        return bool(named) and ensure.ensure(self.aws, request, check_mode).changed
