# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files that a project with only local gets later: dev, stage and prod with local's services, and the pipelines."""

from __future__ import annotations

import os
import re
import textwrap
from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

import yaml
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.files import ON_AWS, File, is_of_aws
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput

LAST = "inventories/prod/hosts.yml"
"""Written last: a project with this file has all of them."""
_SERVICES = re.compile(r"^slipway_services:\n(?:  .*\n)*?    replicas: (\d+)\n(?:  .*\n)*", re.MULTILINE)


def added(found: Sequence[File], folder: Path, services: Sequence[Mapping[str, Any]]) -> list[File]:
    """Choose them from the files of a whole project. Raise ``Conflict`` if they would mix with the user's own."""
    if not services:
        raise InvalidInput("dev, stage and prod take local's services: in your project, run ./slipway local add-aws")
    wanted = sorted(filter(is_of_aws, found), key=lambda file: file.path == LAST)
    known = {folder / file.path for file in wanted}
    for name in ON_AWS:
        if any(not path.is_dir() and path not in known for path in (folder / "inventories" / name).rglob("*")):
            raise Conflict(f"inventories/{name} is an environment of your own: give it another name, and run this again")

    def listed(sample: re.Match[str]) -> str:
        items = [_item(each, folder, int(sample[1])) for each in services]
        return "slipway_services:\n" + textwrap.indent(yaml.safe_dump(items, sort_keys=False, allow_unicode=True), "  ")

    return [replace(file, text=_SERVICES.sub(listed, file.text)) for file in wanted]


def _item(service: Mapping[str, Any], folder: Path, replicas: int) -> dict[str, Any]:
    """Take only what holds in every environment. A service with a single pod may be unable to have more."""
    item = {"name": service["name"]} if service.get("name") else {}
    item["source"] = os.path.relpath(folder / service["source"], folder)
    if service.get("replicas") is not None:
        item["replicas"] = replicas if int(service["replicas"]) > 1 else int(service["replicas"])
    return item
