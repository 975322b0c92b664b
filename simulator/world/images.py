# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The images of the real registry, as ECR sees them.

The registry stores manifests and tags. A separate file records the rest: push times, untagged images and deletions. Deletions are recorded because
a registry can't remove only a tag, and may not allow deletion at all.
"""

from __future__ import annotations

import json
import threading
from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import datetime
from pathlib import Path
from typing import Any

from simulator import files
from simulator.world.upstream import DOCKER_LIST, INDEX, Manifest, Upstream


@dataclass(frozen=True)
class Image:
    digest: str
    media_type: str
    body: bytes
    tags: tuple[str, ...]
    pushed_at: datetime

    @property
    def json(self) -> dict[str, Any]:
        value: dict[str, Any] = json.loads(self.body)
        return value

    @property
    def is_index(self) -> bool:
        return self.media_type in (INDEX, DOCKER_LIST)

    @property
    def size(self) -> int:
        """Bytes of the layers and the configuration, as ECR counts (API reference, ImageDetail); an index has none of its own."""
        blobs = [self.json.get("config") or {}, *(self.json.get("layers") or ())]
        return sum(int(each.get("size", 0)) for each in blobs)

    @property
    def artifact_type(self) -> str:
        return str(self.json.get("artifactType") or (self.json.get("config") or {}).get("mediaType") or "")

    @property
    def subject(self) -> str:
        return str((self.json.get("subject") or {}).get("digest") or "")


@dataclass
class _Kept:
    """A repository's push times by digest, and the tags and digests that count as deleted even if the registry has them."""

    pushed: dict[str, str] = field(default_factory=dict)
    gone: list[str] = field(default_factory=list)


class Images:
    """A thread-safe view of the registry's images. ``now``: the simulator's clock."""

    def __init__(self, upstream: Upstream, file: Path, now: Callable[[], datetime]) -> None:
        self.upstream = upstream
        self.pushing = threading.Lock()  # held from the check that a tag may be set until it is set
        self._file, self._now, self._lock = file, now, threading.RLock()
        content = json.loads(file.read_text()) if file.exists() else {}
        self._kept = {repository: _Kept(**each) for repository, each in content.items()}

    def noted(self, repository: str, target: str, digest: str) -> None:
        """Record the push of a manifest. ``target``: its tag or digest."""
        with self._lock:
            kept = self._kept.setdefault(repository, _Kept())
            kept.pushed[digest] = self._now().isoformat()
            kept.gone = [each for each in kept.gone if each not in (target, digest)]
            self._write()

    def deleted(self, repository: str, target: str) -> bool:
        """Return whether a tag or digest was deleted here. If not, only the registry knows whether it exists."""
        with self._lock:
            return target in self._kept.get(repository, _Kept()).gone

    def holds(self, repository: str, target: str) -> bool:
        """Whether a tag or a digest is there. Raises WorldError if the registry doesn't answer."""
        if self.deleted(repository, target):
            return False
        found = self.upstream.manifest(repository, target)
        return found is not None and not self.deleted(repository, found.digest)

    def find(self, repository: str, target: str) -> Image | None:
        """Find an image, with all its tags, by tag or digest."""
        return next((image for image in self.all(repository) if target == image.digest or target in image.tags), None)

    def all(self, repository: str) -> list[Image]:
        """Return the repository's images, oldest first. Raises WorldError if the registry doesn't answer."""
        with self._lock:
            kept = self._kept.setdefault(repository, _Kept())
            pushed, gone = dict(kept.pushed), set(kept.gone)
        found: dict[str, tuple[Manifest, list[str]]] = {}
        for target in (*sorted(self.upstream.tags(repository)), *pushed):
            manifest = self.upstream.manifest(repository, target) if target not in gone else None
            if manifest and manifest.digest not in gone:
                found.setdefault(manifest.digest, (manifest, []))[1].extend([target] if ":" not in target else [])
        images = [self._image(manifest, tags, pushed) for manifest, tags in found.values()]
        return sorted(images, key=lambda image: (image.pushed_at, image.digest))

    def remove_tag(self, repository: str, tag: str) -> None:
        with self._lock:
            self._kept.setdefault(repository, _Kept()).gone.append(tag)
            self._write()

    def remove(self, repository: str, image: Image) -> None:
        """Remove the image and its tags."""
        with self._lock:
            kept = self._kept.setdefault(repository, _Kept())
            kept.pushed.pop(image.digest, None)
            kept.gone += [image.digest, *image.tags]
            self._write()
        self.upstream.delete_manifest(repository, image.digest)

    def _image(self, manifest: Manifest, tags: list[str], pushed: dict[str, str]) -> Image:
        at = datetime.fromisoformat(pushed[manifest.digest]) if manifest.digest in pushed else self._now()
        return Image(manifest.digest, manifest.media_type, manifest.body, tuple(tags), at)

    def _write(self) -> None:
        content = {repository: {"pushed": kept.pushed, "gone": kept.gone} for repository, kept in sorted(self._kept.items())}
        files.write(self._file, json.dumps(content, indent=1))
