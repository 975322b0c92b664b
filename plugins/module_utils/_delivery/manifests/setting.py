# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The key ``metadata.slipway.manifests`` of score.yaml: its schema, and its values."""

from __future__ import annotations

import posixpath
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document.schema import Schema, mapping, named, text

KEY = "manifests"
PATH = ("metadata", "slipway", KEY)
KUBERNETES = "1.36"
"""The version that a chart sees by default. A rendering serves all environments, so no cluster is asked."""


class Tool(Enum):
    """The values are the keys in score.yaml."""

    HELM = "chart"
    KUSTOMIZE = "kustomize"
    PLAIN = "files"


_PLACE = text("a path from the folder of score.yaml, for example deploy/chart", pattern=r"^[^/\x00-\x1f][^\x00-\x1f]*$")
_PLACES: Schema = {"type": "array", "minItems": 1, "items": _PLACE, "x-expected": "a list of paths"}
_SOURCE: Schema = {
    "chart": _PLACE,
    "values": _PLACES,
    "kubernetes": text('a version in quotes, for example "1.33"', pattern=r"^1\.[0-9]{2}(\.[0-9]{1,3})?$"),
    "namespace": text("the name of a namespace", pattern=r"^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$"),
    "kustomize": _PLACE,
    "files": {"if": {"type": "array"}, "then": _PLACES, "else": _PLACE},
}
_TOOLS = [tool.value for tool in Tool]
_OMITTED = text(
    "a kind or an object, perhaps with a field, for example Secret/db or Deployment/shop spec.replicas",
    pattern=r"^[A-Z][A-Za-z0-9]*(/[^/\s]+)?( \S+)?$",
)
LISTED_SECRET = r"^[A-Za-z](?:[A-Za-z0-9_]*[A-Za-z0-9])?$"
"""The names that ``metadata.slipway.secrets`` takes."""
_KEYS: Schema = {
    "type": "array",
    "items": text("a key of that Secret, for example MYSQL_PASSWORD", pattern=r"^[-._A-Za-z0-9]+$"),
    "x-expected": "a list of keys, for example [MYSQL_PASSWORD], or []",
}
_SHARED: Schema = {
    "type": "array",
    "items": text("the name of a variable, or the path of a file", minLength=1),
    "x-expected": "a list of variables and files, for example [MYSQL_PASSWORD]",
}
SCHEMA = mapping(
    {
        **_SOURCE,
        "image": text(
            "the repository that the files name for this service, for example ghcr.io/acme/shop",
            minLength=1,
        ),
        "main": text("the name of a Deployment", minLength=1),
        "release": text("the name of Helm's release", pattern=r"^[a-z0-9]([a-z0-9-]{0,51}[a-z0-9])?$"),
        "omit": {"type": "array", "items": _OMITTED, "x-expected": "a list, for example [Ingress, Secret/db]"},
        "secretKeys": named(_KEYS, r"^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$", "the name of a Secret"),
        "sharedSecrets": _SHARED,
        "variants": named(mapping(_SOURCE, minProperties=1), maxProperties=20),
    },
    ("image",),
    **{"oneOf": [{"required": [key]} for key in _TOOLS], "x-one-of": _TOOLS},
)


@dataclass(frozen=True)
class Source:
    """The input of a rendering. Paths are normalised, and relative to the folder of score.yaml.

    ``namespace``: the name that a chart sees in every environment; "" for that of each environment.
    """

    tool: Tool
    paths: tuple[str, ...]
    values: tuple[str, ...] = ()
    kubernetes: str = KUBERNETES
    namespace: str = ""


@dataclass(frozen=True)
class Setting:
    """``sources``: by the name of the variant; "" is that of an environment that names none.

    ``secrets``: the variables that score.yaml lists as such. ``shared``: those variables and files that each
    container with the service's image gets. ``secret_keys``: the keys of Secrets that the files do not show.
    """

    service: str
    sources: Mapping[str, Source]
    image: str
    main: str
    release: str
    omit: tuple[str, ...]
    secrets: tuple[str, ...] = ()
    shared: tuple[str, ...] = ()
    secret_keys: Mapping[str, Sequence[str]] = field(default_factory=dict)

    def omits(self, kind: str, name: str) -> bool:
        return kind in self.omit or f"{kind}/{name}" in self.omit


def tool_of(written: Mapping[str, Any]) -> Tool:
    return next(tool for tool in Tool if tool.value in written)


def read(metadata: Mapping[str, Any]) -> Setting | None:
    """Convert the key in the metadata of a valid score.yaml. Return None if the service has none."""
    written = metadata.get("slipway", {}).get(KEY)
    if written is None:
        return None
    variants = {"": {}, **written.get("variants", {})}
    return Setting(
        service=metadata["name"],
        sources={name: _source(written, variant) for name, variant in variants.items()},
        image=written["image"],
        main=written.get("main", ""),
        secrets=tuple(metadata["slipway"].get("secrets", ())),
        shared=tuple(written.get("sharedSecrets", ())),
        secret_keys=written.get("secretKeys", {}),
        release=written.get("release", metadata["name"]),
        omit=tuple(written.get("omit", ())),
    )


def _source(written: Mapping[str, Any], variant: Mapping[str, Any]) -> Source:
    tool = tool_of(written)
    places = variant.get(tool.value, written[tool.value])
    paths = [places] if isinstance(places, str) else places
    values = variant.get("values", written.get("values", ()))
    kubernetes = variant.get("kubernetes", written.get("kubernetes", KUBERNETES))
    # A variant inherits no namespace: staging would get the decisions for production without a word.
    namespace = (variant or written).get("namespace", "")
    normal_paths, normal_values = (tuple(map(posixpath.normpath, each)) for each in (paths, values))
    return Source(tool, normal_paths, normal_values, kubernetes, namespace)
