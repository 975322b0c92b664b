# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Examples of the stored formats (tests/fixtures/stored), put where Slipway finds them."""

from __future__ import annotations

import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from support.kube_api import KubeApi, whole
from support.registry import FakeRegistry

STORED = Path(__file__).resolve().parent.parent / "fixtures/stored"


def read(name: str) -> Any:
    return json.loads((STORED / name).read_text())


def unpack(files: Mapping[str, str], folder: Path) -> Path:
    """Write files, by their path below the folder, that nobody else can read."""
    for name, content in files.items():
        path = folder / name
        path.parent.mkdir(parents=True, exist_ok=True, mode=0o700)
        path.touch(0o600)
        path.write_text(content)
    return folder


def cluster(api: KubeApi, name: str) -> None:
    """Give the cluster these objects, by path. A stand-in stored them, and left out fields that a real server has."""
    for path, one in read(name).items():
        for entry in one["metadata"]["managedFields"]:
            entry["fieldsType"] = "FieldsV1"
        api.objects[path] = whole(one)


def registry(fake: FakeRegistry, name: str) -> None:
    """Give the registry these repositories."""
    value = read(name)
    for repository, held in value["repositories"].items():
        for digest, tags in held.items():
            one = value["content"][digest]
            if "media_type" in one:
                fake.store(repository, one["media_type"], one["body"].encode(), *tags)
            else:
                fake.blobs[repository, digest] = one["body"].encode()
