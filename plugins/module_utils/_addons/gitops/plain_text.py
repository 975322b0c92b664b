# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep credentials out of the GitOps repository. Messages say where a value is, never what it is.

A value is reported for one of three reasons:

- Its *shape*: it has the format of a known kind of credential, such as a private key. That can't be waived.
- It contains one of the ``vault_values``: the decrypted texts of what the inventory encrypts with ansible-vault.
- The name of its setting, such as ``password``, suggests a credential.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.declaration import PLAIN_TEXT
from ansible_collections.slipway.platform.plugins.module_utils._base.detector import Level
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._base.waivers import Waivers
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import credentials
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import service_of

Path = tuple[str, ...]
_DISTINCT = 8  # a shorter text may well be part of another word by chance
_SHORTEST_WORD = 4
_FREE_TEXT = frozenset(("data", "binaryData", "values", "env", "args", "command", "annotations", "httpHeaders", "filters"))
_ENCRYPTED, _NAMED = "a value that the inventory encrypts", "a value that looks like a credential"
_FOR_A_SERVICE = "give it to the service as a secret (docs/services/configuration.md, slipway_secrets)"
_FOR_A_CHART = "name a Secret in its values, or write `pulled: false` in its item of slipway_charts"


@dataclass(frozen=True)
class Leak:
    """A value at ``path`` in the object or chart ``owner``. ``kind``: what it is, in words for the message.

    ``subject``: its name in a waiver; empty if its shape proves that it is a credential.
    """

    owner: str
    path: Path
    kind: str
    remedy: str
    subject: str = ""

    @property
    def is_guess(self) -> bool:
        """Whether the name of its setting is the only sign of a credential."""
        return self.kind == _NAMED

    def problems(self, waivers: Waivers) -> list[Problem]:
        cause = f"a repository must hold no credential, but {self.owner} has {self.kind} in {'.'.join(self.path)}"
        harmless = "; if it is no secret, take it out of the vault" if self.kind == _ENCRYPTED else ""
        problem = Problem(self.owner, cause, self.remedy + harmless)
        return waivers.problems(PLAIN_TEXT, self.subject, problem) if self.subject else [problem]


def in_manifests(manifests: Sequence[Object], vault_values: Collection[str]) -> Iterator[Leak]:
    for manifest in manifests:
        name = manifest["metadata"]["name"]
        found = {each.path: each for each in credentials.find(manifest)}
        for path, kind, is_sure in _kinds(manifest, found, vault_values):
            # The names of ConfigMaps and Jobs change with their content, and a waiver must outlast that.
            subject = "" if is_sure else f"{service_of(manifest) or name}/{_setting(manifest, path)}"
            yield Leak(f"{manifest['kind']} {name}", path, kind, _FOR_A_SERVICE, subject)


def in_charts(charts: Sequence[Mapping[str, Any]], vault_values: Collection[str]) -> Iterator[Leak]:
    for chart in charts:
        owner, written = f"the chart {chart['name']}", {key: chart.get(key) for key in ("chart", "repository", "values")}
        found = {each.path: each for each in credentials.find(written) if not _names_a_key(each)}
        for path, kind, is_sure in _kinds(written, found, vault_values):
            yield Leak(owner, path, kind, _FOR_A_CHART, "" if is_sure else f"{chart['name']}/{'.'.join(path)}")
        for path, text in credentials.texts(written, ()):
            if path[0] != "values" and credentials.without_login(text) != text:
                yield Leak(owner, path, "a login", _FOR_A_CHART)


def _kinds(
    value: Mapping[str, Any],
    found: Mapping[Path, credentials.Found],
    vault_values: Collection[str],
) -> Iterator[tuple[Path, str, bool]]:
    """Yield the path and the kind of each suspect value, and whether its shape proves that it is a credential."""
    kinds = dict.fromkeys(found, _NAMED)
    kinds |= {path: _ENCRYPTED for path, text in credentials.texts(value, ()) if _reveals(path, text, vault_values)}
    for path, kind in kinds.items():
        shape = found[path].shape if path in found else ""
        yield path, shape or kind, bool(shape)


def _reveals(path: Path, text: str, vault_values: Collection[str]) -> bool:
    """Tell whether ``text`` contains a vault value.

    Names, ports and labels may equal a short value by chance, so that counts only where people write free text.
    """
    for value in filter(None, (each.strip() for each in vault_values)):
        if value not in text:
            continue
        is_word = len(value) >= _SHORTEST_WORD and re.search(rf"(?<![\w./-]){re.escape(value)}(?![\w./-])", text)
        if len(value) >= _DISTINCT or (_FREE_TEXT.intersection(path) and (is_word or value == text.strip())):
            return True
    return False


def _setting(manifest: Object, path: Path) -> str:
    """Return the name of a variable, or else the last key that is no index."""
    holder: Any = manifest
    for step in path[:-1]:
        holder = holder[int(step)] if isinstance(holder, list) else holder[step]
    if path[-1] == "value" and "name" in holder:
        return str(holder["name"])
    return next(step for step in reversed(path) if not step.isdecimal())


def _names_a_key(found: credentials.Found) -> bool:
    """Charts have many settings such as ``configKey: main``."""
    return not found.shape and found.level is Level.PERHAPS and found.name.endswith("Key")
