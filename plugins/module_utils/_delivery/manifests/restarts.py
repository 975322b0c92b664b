# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remove the tricks with which a chart makes Helm replace its pods or run a Job again. Pure functions.

Slipway does both by itself: a ConfigMap has a hash in its name, and a migration is named by its content.
"""

from __future__ import annotations

import copy
import re
from collections.abc import Sequence
from dataclasses import replace
from itertools import takewhile
from typing import cast

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import pods
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Found, below

_DIGEST = re.compile("[0-9a-f]{64}")


def removed(first: Sequence[Found], again: Sequence[Found]) -> tuple[list[Found], list[Found]]:
    """Return two renderings of a chart without them. Only a pair of objects shows what is random or a date."""
    if [each.kind for each in first] != [each.kind for each in again]:
        return list(first), list(again)
    pairs = list(zip(first, again, strict=True))
    return [_without(one, other) for one, other in pairs], [_without(other, one) for one, other in pairs]


def essence(found: Found) -> Object:
    """Return an object without any of the fields that may hold such a trick."""
    body = copy.deepcopy(found.body)
    _pod_metadata(body).pop("annotations", None)
    _pod_metadata(body).pop("name", None)
    if found.kind == "Job":
        body["metadata"].pop("name", None)
    return body


def _without(found: Found, twin: Found) -> Found:
    body = copy.deepcopy(found.body)
    metadata, others = _pod_metadata(body), below(_pod_metadata(twin.body), "annotations")
    for key, value in list(below(metadata, "annotations").items()):
        if value != others.get(key) or "checksum" in key or _DIGEST.fullmatch(str(value)):
            del metadata["annotations"][key]
    if found.kind == "Job" and found.name != twin.name:
        body["metadata"]["name"] = _common_name(found.name, twin.name)
        metadata.pop("name", None)
    return replace(found, body=body)


def _pod_metadata(body: Object) -> Object:
    return cast("Object", below(pods.template(Found(body, "")), "metadata"))


def _common_name(name: str, other: str) -> str:
    """Cut off the end that is random or a date."""
    pairs = zip(name.split("-"), other.split("-"), strict=False)
    common = "-".join(word for word, _ in takewhile(lambda pair: pair[0] == pair[1], pairs))
    return re.sub(r"(-[0-9]+)+\Z", "", common) or "job"
