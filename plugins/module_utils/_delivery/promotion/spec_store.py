# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the service spec of each released image: its score.yaml with the files that belong to it.

The document ``index`` lists the releases of each service, and each description is a document named by its hash. ``<state>/services`` is their cache, and
holds what a run without the cluster could not send yet.
"""

from __future__ import annotations

import base64
import hashlib
import json
import os
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import asdict, dataclass
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import files as _files
from ansible_collections.slipway.platform.plugins.module_utils._base import stored
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_file, read_json
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.served import Entry
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Document, Store

GROUP, INDEX = "services", "index"
FORMAT = stored.Format("descriptions of services")
_ENTRIES, _IMAGES = 30, 50  # of each service: more than the history has revisions, and the versions that a promotion may return to


@dataclass(frozen=True)
class ServiceSpec:
    """``files``: by their paths below the folder of the service. ``score``: the name of its score.yaml."""

    score: str
    files: Mapping[str, bytes]

    @property
    def content(self) -> bytes:
        return json.dumps({name: base64.b64encode(data).decode() for name, data in self.files.items()}, sort_keys=True).encode()

    @property
    def name(self) -> str:
        return f"{_hash(self.content)}/{self.score}"


class Kept:
    """The entries, oldest first, and their descriptions. Without a ``store``, only the cache is used."""

    def __init__(self, store: Store | None, state_dir: Path) -> None:
        self._store, self._folder = store, state_dir.absolute() / GROUP
        self._seen = store.get(GROUP, INDEX) if store else None
        self._sent = _entries(self._seen)
        own: list[Entry] = []
        with suppress(Conflict):  # a damaged cache is written again
            own = _decode(self._cached(INDEX) or _encode([]), str(self._folder))
        self.entries = _trimmed(sorted({(each.order, each.service): each for each in (*own, *self._sent)}.values(), key=lambda each: each.order))

    def source(self, entry: Entry) -> Path | None:
        """Unpack a description into the cache, and return its score.yaml; None if the description is lost."""
        description = self.description(entry)
        if description is None:
            return None
        self._cache(f"{_hash(description.content)}.json", description.content)
        self._cache(f"{INDEX}.json", _encode(self.entries))
        return self.unpack(description)

    def description(self, entry: Entry) -> ServiceSpec | None:
        """Return the description of an entry; None if it is lost."""
        name, _, score = entry.description.partition("/")
        content = self._content(name)
        if content is None:
            return None
        files = read_json(content, f"the service spec of {entry.service}", KEPT)
        own_folder = Path(os.path.normpath(self._folder / name))
        for path in files:
            if not Path(os.path.normpath(own_folder / path)).is_relative_to(own_folder):
                raise Conflict(f"the kept service spec of {entry.service} names a file outside its folder: {path}; promote the service again")
        return ServiceSpec(score, {path: base64.b64decode(data) for path, data in files.items()})

    def unpack(self, description: ServiceSpec) -> Path:
        """Write the files of a description, whose paths were checked, into the cache. Return its score.yaml."""
        name = _hash(description.content)
        for path, data in description.files.items():
            self._cache(f"{name}/{path}", data)
        return self._folder / description.name

    def add(self, entries: Sequence[Entry], descriptions: Sequence[ServiceSpec]) -> bool:
        """Store new entries, and whatever the cluster lacks. Return whether the cluster changed."""
        self.entries = _trimmed([*self.entries, *entries])
        for each in descriptions:
            self._cache(f"{_hash(each.content)}.json", each.content)
        index = _encode(self.entries)
        self._cache(f"{INDEX}.json", index)
        if self._store is None or (self._seen and self._seen.content == index):
            return False
        before, after = ({each.description.partition("/")[0] for each in listed} for listed in (self._sent, self.entries))
        for name in after - before:  # before the index, so that an interrupted run leaves no entry without its description
            if content := self._cached(name):
                self._store.write(GROUP, name, content, self._store.get(GROUP, name))
        self._seen, self._sent = self._store.write(GROUP, INDEX, index, self._seen), self.entries
        for name in before - after:
            self._store.delete(Document(GROUP, name, b"", ""))
        return True

    def _content(self, name: str) -> bytes | None:
        cached = self._cached(name)
        if cached and _hash(cached) == name:
            return cached
        found = self._store.get(GROUP, name) if self._store else None
        return found.content if found and _hash(found.content) == name else None

    def _cached(self, name: str) -> bytes | None:
        try:
            return read_file(self._folder / f"{name}.json", KEPT)
        except FileNotFoundError:
            return None

    def _cache(self, name: str, content: bytes) -> None:
        _files.make_private_folder((self._folder / name).parent)
        _files.write_if_different(self._folder / name, content)


def put(state_dir: Path, documents: Mapping[str, bytes]) -> None:
    """Write saved documents of the group into the cache."""
    _files.make_private_folder(state_dir / GROUP)
    for name in filter(str.isalnum, documents):
        _files.write_if_different(state_dir / GROUP / f"{name}.json", documents[name])


def entries(store: Store) -> list[Entry]:
    """Return the entries that the cluster has, oldest first."""
    return _entries(store.get(GROUP, INDEX))


def _entries(index: Document | None) -> list[Entry]:
    return _decode(index.content, f"the document {GROUP}/{INDEX} of the environment") if index else []


def _trimmed(entries: Sequence[Entry]) -> list[Entry]:
    """Keep the newest entries of each service, and the last one of each of its newest images."""
    counts: dict[str, int] = {}
    images: dict[str, set[str]] = {}
    kept = []
    for each in reversed(entries):
        counts[each.service], seen = counts.get(each.service, 0) + 1, images.setdefault(each.service, set())
        if counts[each.service] <= _ENTRIES or (each.image not in seen and len(seen) < _IMAGES):
            kept.append(each)
            seen.add(each.image)
    return kept[::-1]


def _encode(entries: Sequence[Entry]) -> bytes:
    # The stored format has the aliases beside the entries.
    plain = [{name: value for name, value in asdict(each).items() if name != "alias"} for each in entries]
    aliases = {str(number): each.alias for number, each in enumerate(entries) if each.alias}
    return json.dumps({stored.FIELD: FORMAT.version, "entries": plain, **({"aliases": aliases} if aliases else {})}, sort_keys=True).encode()


def _decode(content: bytes, where: str) -> list[Entry]:
    try:
        value = read_json(content, where, KEPT)
        value = FORMAT.open(value, value.get(stored.FIELD), where)
        return [Entry(**each, alias=value.get("aliases", {}).get(str(number), "")) for number, each in enumerate(value["entries"])]
    except (ValueError, KeyError, TypeError, AttributeError):
        raise Conflict(f"{where} is damaged: delete it, and promote the running versions again") from None


def _hash(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()[:32]
