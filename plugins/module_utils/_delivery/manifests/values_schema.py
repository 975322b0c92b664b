# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the schemas of a chart for which Helm would fetch an address, or read a file of this machine."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Mapping

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Finding

_REFERENCES = ("$ref", "$dynamicRef", "$recursiveRef")
_BUILT_IN = re.compile(r"https?://json-schema\.org/(draft-0[467]/|draft/(2019-09|2020-12)/)?schema#?")


def unusable(contents: Mapping[str, bytes]) -> Iterator[Finding]:
    schemas = {path: content for path, content in contents.items() if posixpath.basename(path) == "values.schema.json"}
    for path, content in schemas.items():
        try:
            schema = read_json(content, "it")
        except InvalidInput as error:
            yield Finding(path, "", f"no value is checked, because {error.message}", "correct the file")
            continue
        if any(_refers_elsewhere(key, value) for key, value in _texts(schema)):
            message = "refers to another schema, but rendering fetches nothing, so no value is checked"
            yield Finding(path, "", message, "copy that schema into this file, and begin each $ref with #")


def _texts(value: object) -> Iterator[tuple[str, str]]:
    """Yield each key that has a text, at any depth."""
    if isinstance(value, dict):
        yield from ((key, item) for key, item in value.items() if isinstance(item, str))
        value = list(value.values())
    for item in value if isinstance(value, list) else ():
        yield from _texts(item)


def _refers_elsewhere(key: str, value: str) -> bool:
    if key == "$schema":
        return not _BUILT_IN.fullmatch(value)
    return key in _REFERENCES and not value.startswith("#")
