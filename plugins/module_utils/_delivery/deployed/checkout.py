# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the services of a checkout. Their mistakes are left to ``score_info``, which explains them."""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document import dotenv
from ansible_collections.slipway.platform.plugins.module_utils._base.document.document import parse
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, SCORE, read_file, read_text
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import files as manifest_files
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import setting, stored_objects
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Refused
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.tree import STORED, Tree, stored_name, written_name
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.spec_store import ServiceSpec
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import adoption, env_file, migration, reading, smoke_pods
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.inputs import score_file
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.monitoring_files import FOLDER, files_in
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.reading import mounts

_NOTES = {migration.NOTE, smoke_pods.NOTE}
"""The files that a release adds to a description. No checkout has them."""


@dataclass(frozen=True)
class Listed:
    """An item of ``slipway_services``, with the path and the content of its score.yaml. ``name`` is empty if neither tells it."""

    name: str
    item: Mapping[str, Any]
    path: Path
    data: Mapping[str, Any]

    @property
    def built(self) -> bool:
        """Whether the service is built from source. So is one whose score.yaml can't be read, because it then has no image to name."""
        containers = self.data.get("containers")
        return not isinstance(containers, dict) or any(isinstance(each, dict) and each.get("image") == "." for each in containers.values())

    @property
    def names_tests(self) -> bool:
        """Whether its build or its release runs tests whose result is signed."""
        own = _below(_below(self.data, "metadata"), "slipway")
        return bool(_below(own, "build").get("tests") or own.get("smoke"))

    def description(self) -> ServiceSpec:
        """Read a valid service."""
        return ServiceSpec(self.path.name, self.own_files() | self._objects())

    def own_files(self) -> dict[str, bytes]:
        """Return the files of its description, but for its own manifests."""
        folder = self.path.parent
        names = {self.path.name, *self._named(), *(f"{FOLDER}/{path.name}" for path in files_in(folder / FOLDER) if path.is_file())}
        names |= {note for note in _NOTES if (folder / note).is_file()}
        # The lines of an envFile that score.yaml replaces may be secret, and must not be kept.
        variables = {name: dotenv.written(each) for name, each in env_file.read(self.data, folder).files.items()}
        files = {name: read_file(folder / name, KEPT) for name in names}
        return files | variables

    def _objects(self) -> dict[str, bytes]:
        if setting.read(self.data["metadata"]) is None:
            return {}
        return adoption.described(reading.workload(self.data, str(self.path), self.path.parent))

    def _manifest_files(self) -> dict[str, bytes]:
        written = setting.read(self.data["metadata"])
        return manifest_files.of_all_variants(Tree(self.path.parent), written) if written else {}

    def manifest_paths(self) -> set[Path]:
        """Return the files and folders of its own manifests, and the targets of links among them."""
        try:
            written = setting.read(self.data["metadata"])
        except (LookupError, TypeError, AttributeError, StopIteration):
            return set()
        sources = list(written.sources.values()) if written else []
        names = [name for source in sources for name in (*source.paths, *source.values)]
        with suppress(SlipwayError):
            names += self._manifest_files()
        paths = {Path(os.path.normpath(self.path.parent.resolve() / name)) for name in names}
        return paths | {Path(os.path.realpath(path)) for path in paths}

    def differences(self, other: ServiceSpec, released: bool = False) -> list[str]:
        """Return the files in which another description differs; score.yaml if this one is gone or invalid.

        Line ends do not count, since git changes them on Windows. They do in mounted files that are ``released``.
        """
        try:
            files = self._files_like(other)
        except (Refused, Unreachable):
            return ["its own manifests, which can't be rendered here"]
        except (SlipwayError, OSError, ValueError, LookupError, TypeError, AttributeError):
            return [other.score]
        names = {*files, *other.files} - _NOTES
        exact = set(self._named()) if released else set()
        differing = {name for name in names if not _same(files.get(name), other.files.get(name), name in exact)}
        if stored_objects.FILE in differing:
            differing.remove(stored_objects.FILE)
            differing |= stored_objects.differing_files(files, other.files)
        return sorted(map(written_name, differing), key=lambda name: (name != other.score, name))

    def _files_like(self, other: ServiceSpec) -> Mapping[str, bytes]:
        """A stored description may have the source files of its manifests."""
        if not any(name.startswith(f"{STORED}/") for name in other.files):
            return self.description().files
        return self.own_files() | {stored_name(path): content for path, content in self._manifest_files().items()}

    def _named(self) -> Iterator[str]:
        for container in self.data["containers"].values():
            yield from (details["source"] for _, _, details in mounts(container.get("files")) if "source" in details)
        for resource in self.data.get("resources", {}).values():
            if resource["type"] == "flags" and (file := resource.get("params", {}).get("file")):
                yield file


def _same(left: bytes | None, right: bytes | None, exact: bool) -> bool:
    if exact or left is None or right is None or b"\0" in left:  # git takes such a file for binary
        return left == right
    return left.replace(b"\r\n", b"\n") == right.replace(b"\r\n", b"\n")


def _below(data: Mapping[str, Any], key: str) -> Mapping[str, Any]:
    return found if isinstance(found := data.get(key), dict) else {}


def listed(items: Sequence[Mapping[str, Any]], project: Path) -> list[Listed]:
    return [_listed(item, score_file(str(item.get("source") or ""), project)) for item in items]


def _listed(item: Mapping[str, Any], path: Path) -> Listed:
    try:
        document, _ = parse(read_text(path, SCORE), str(path))
    except (OSError, ValueError):
        document = None
    data = document.data if document and isinstance(document.data, dict) else {}
    named = data["metadata"].get("name") if isinstance(data.get("metadata"), dict) else ""
    return Listed(str(item.get("name") or named or ""), item, path, data)
