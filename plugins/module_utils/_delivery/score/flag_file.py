# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Mount the feature flags of a service as a file, which providers for flagd read.

A changed flag reaches running pods. So the ConfigMap keeps its name, no hash of the pod template contains its content, and it is mounted as a whole folder:
the kubelet never updates a file that is mounted by ``subPath``.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import FLAG_BYTES
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import flags
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.context import FLAGS_FILE, Context, Manifest, short_name

_MODE = 0o444


def config_maps(context: Context) -> list[Manifest]:
    """Create the ConfigMap with the flags of this environment."""
    content = text(context)
    data = {"type": "flags", FLAGS_FILE: content}
    return [{"apiVersion": "v1", "kind": "ConfigMap", "metadata": context.metadata(_name(context)), "data": data}] if content else []


def text(context: Context) -> str:
    """Return the content of the file, or "" if the service asks for no flags. Raise ``InvalidInput`` if those of the inventory have mistakes."""
    where = f"the flags of service {context.name} in slipway_services"
    for resource in context.workload.of_type("flags"):
        file = resource.params.get("file")
        found = flags.merged(flags.read(context.workload.folder / file) if file else {}, context.service.flags, where)
        content = json.dumps(found, ensure_ascii=False, indent=2) + "\n"
        if len(content.encode()) > FLAG_BYTES.most:
            raise InvalidInput(f"{where} have more than {FLAG_BYTES.most} bytes together with {file}; {FLAG_BYTES.advice}")
        return content
    if context.service.flags:
        raise InvalidInput(f"{where}: {context.workload.file} asks for none; add a resource there, `flags: {{type: flags}}`, or remove them")
    return ""


def volumes(context: Context) -> list[Manifest]:
    source = {"name": _name(context), "defaultMode": _MODE}
    return [{"name": short_name(f"binding-{resource.name}"), "configMap": source} for resource in context.workload.of_type("flags")]


def variables(context: Context, given: Mapping[str, Any]) -> list[Manifest]:
    """Create the variables with which a provider for flagd finds the file. A container's own variables take precedence.

    Providers read a file if the resolver is in-process and a path is set. Some don't know a resolver ``file``:
    https://github.com/open-feature/js-sdk-contrib/tree/main/libs/providers/flagd
    """
    values = [
        {"name": name, "value": value}
        for resource in context.workload.of_type("flags")
        for name, value in (("FLAGD_OFFLINE_FLAG_SOURCE_PATH", context.flag_outputs(resource)["path"]), ("FLAGD_RESOLVER", "in-process"))
    ]
    return [each for each in values if each["name"] not in given]


def _name(context: Context) -> str:
    return f"{context.name}-flags"
