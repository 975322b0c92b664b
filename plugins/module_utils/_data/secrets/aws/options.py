# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Convert the options of ``secretsmanager_secret`` to a request."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import input_files
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, wrong_at
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import SECRET_BYTES
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import documents
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.options import repeated
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.tags import texts
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.content import FromFile, Generator
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.ensure import generator
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import ANYBODY, Owner

_NAME = re.compile(r"[A-Za-z0-9/_+=.@-]{1,512}")  # CreateSecret, Name
_SUFFIX = re.compile(r".*-[A-Za-z0-9]{6}")  # CreateSecret warns of names that end so, since ARNs do
_LARGEST = SECRET_BYTES.most


@dataclass(frozen=True)
class Secret:
    """``text``: whole content of a file; None without a file. ``rotate``: generate new values now. Other options: None leaves them alone."""

    name: str
    values: Mapping[str, str] = field(default_factory=dict, repr=False)
    generate: Mapping[str, Generator | FromFile] = field(default_factory=dict)
    compose: Mapping[str, str] = field(default_factory=dict, repr=False)
    text: str | None = field(default=None, repr=False)
    rotate: bool = False
    description: str | None = None
    kms_key: str = ""
    policy: Mapping[str, Any] | None = None
    replica_regions: tuple[str, ...] | None = None
    tags: Mapping[str, str] = field(default_factory=dict)
    id: str = ""

    @property
    def entries(self) -> bool:
        """Return whether the value consists of entries, stored as JSON."""
        return bool(self.values or self.generate or self.compose)

    @property
    def has_value(self) -> bool:
        return self.entries or self.text is not None


@dataclass(frozen=True)
class Request:
    secrets: tuple[Secret, ...]
    present: bool = True
    recovery_days: int = 30
    purge_tags: bool = False
    owner: Owner = ANYBODY


def request(params: Mapping[str, Any]) -> Request:
    """Return the request. Raises ``InvalidInput`` with the secret, the option and what to write instead."""
    days = params["recovery_days"]
    if days and not 7 <= days <= 30:
        raise InvalidInput(f"recovery_days: {days}: write 7 to 30, or 0 for no recovery")
    owner = Owner.of(params)
    secrets = tuple(_secret(each, {**params, "tags": owner.tags}) for each in params["secrets"])
    names = [secret.name for secret in secrets]
    twice = repeated(names)
    if twice:
        raise InvalidInput(f"secrets: {', '.join(twice)} is listed twice; list each once")
    return Request(secrets, params["state"] == "present", days, params["purge_tags"], owner)


def _secret(item: Mapping[str, Any], params: Mapping[str, Any]) -> Secret:
    present = params["state"] == "present"
    with wrong_at(f"secret {item['name']}"):
        if not _NAME.fullmatch(item["name"]):
            raise InvalidInput("name: write up to 512 letters, digits and / _ + = . @ -")
        if _SUFFIX.fullmatch(item["name"]):
            raise InvalidInput("name: it must not end in a hyphen and six characters, which Secrets Manager appends to ARNs; choose another name")
        entries = {key: item[key] for key in ("values", "generate", "compose") if item[key]}
        if item.get("file") and entries:
            raise InvalidInput(f"file, {', '.join(entries)}: a value is either read from a file or made of entries; set one of them")
        if item["rotate"] and not item["generate"]:
            raise InvalidInput("rotate: it has no generated entries; put the new value into its file, or set generate")
        regions = item.get("replica_regions")
        return Secret(
            name=item["name"],
            values={key: str(value) for key, value in item["values"].items()},
            generate={key: generator(spec) for key, spec in item["generate"].items()},
            compose=item["compose"],
            text=_read(Path(item["file"])) if item.get("file") and present else None,
            rotate=bool(item["generate"]) and (item["rotate"] or params["rotate"]),
            description=item.get("description"),
            kms_key=item.get("kms_key") or "",
            policy=documents.document(item.get("policy"), "policy"),
            replica_regions=None if regions is None else tuple(sorted(set(regions))),
            tags=texts({**params["tags"], **item["tags"]}),
            id=item.get("id") or "",
        )


def _read(path: Path) -> str:
    text = input_files.secret(path, "file")
    if not 0 < (size := len(text.encode())) <= _LARGEST:
        raise InvalidInput(f"file: {path} has {size} octets; Secrets Manager accepts 1 to {_LARGEST}")
    return text
