# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Open a store, and keep its histories.

    store.json                       the environment, the store's id, and the people who can open it
    password.age                     the password, wrapped for these people
    histories/<name>/history.json    when the history began
    histories/<name>/<repository>/   a repository of restic or pgBackRest

A cluster writes to one history, and remembers it together with the store. So it can tell a store that has vanished from one that is new.
"""

from __future__ import annotations

import json
import re
import secrets
from collections.abc import Mapping
from dataclasses import asdict, dataclass, field, replace
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.settings import NAME, Folder, Given
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store import keys, object_storage
from ansible_collections.slipway.platform.plugins.module_utils._base import stored
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp, utc_now
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Denied, InvalidInput, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, Unreadable, read_json
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress, printable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import CONFIG_MAP
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets import stores

FORMAT = stored.Format("backup store")
LABEL, WRAPPED, HISTORIES = "store.json", "password.age", "histories"
_NOTE = "history.json"
_HISTORY = re.compile(r"[0-9]{4}(0[1-9]|1[0-2])[0-3][0-9]-[0-2][0-9][0-5][0-9][0-5][0-9]-[0-9a-f]{4}")
_BEGAN = "%Y%m%d-%H%M%S"


@dataclass(frozen=True)
class Label:
    """The content of ``store.json``. ``wrapped``: the SHA-256 of the file that was written for these ``recipients``."""

    environment: str
    id: str
    recipients: Mapping[str, list[str]] = field(default_factory=dict)
    wrapped: str = ""

    def to_json(self, **more: Any) -> bytes:
        return (json.dumps({stored.FIELD: FORMAT.version, **asdict(self), **more}, indent=2) + "\n").encode()


@dataclass(frozen=True)
class Memory:
    """A cluster's note of its store and history. ``relative``: that of a ``Folder``; older notes lack it.

    ``left``: the place from which the store has moved, while PostgreSQL may still archive there.
    """

    location: str = ""
    id: str = ""
    history: str = ""
    relative: str = ""
    left: str = ""

    def chain_in(self, place: object_storage.ObjectStorage, store_id: str) -> str:
        """Return the cluster's history if this store has it, else an empty text."""
        return self.history if self.id == store_id and self.history in place.names(HISTORIES) else ""

    def is_for(self, folder: Folder) -> bool:
        """Whether the note was written for this relative path, in whichever checkout."""
        return self.relative == folder.relative if self.relative else self.location.endswith(f"/{folder.relative}")


@dataclass(frozen=True)
class BackupChain:
    name: str
    began: datetime


@dataclass(frozen=True)
class Store:
    """``history``: the one to read and write; empty if the cluster has none in this store yet."""

    given: Given
    place: object_storage.ObjectStorage
    password: str = field(repr=False)
    history: str
    progress: Progress

    @property
    def id(self) -> str:
        return keys.id_of(self.password)

    @property
    def location(self) -> str:
        return self.given.settings.store.location

    def chains(self) -> list[BackupChain]:
        return chains(self.place)

    def at(self, name: str) -> Store:
        known = [each.name for each in self.chains()]
        if name not in known:
            raise NotFound(f"the backup storage {self.location} has no backup chain {printable(name)!r}; it has: {', '.join(known) or 'none'}")
        return replace(self, history=name)

    def repositories(self) -> list[str]:
        """Return the repositories of the history that have any file."""
        names = self.place.names(f"{HISTORIES}/{self.history}") if self.history else []
        return [name for name in names if _is_repository(name) and self.place.names(self.path(name))]

    def path(self, repository: str) -> str:
        """Return the folder of a repository, relative to the store."""
        if not _is_repository(repository):
            raise InvalidInput(f"{repository!r} is no name of a repository: write up to 63 small letters, digits and hyphens")
        if not self.history:
            raise NotFound(f"this cluster has no backup chain in the backup storage {self.location} yet: run `site.yml`")
        return f"{HISTORIES}/{self.history}/{repository}"

    def password_of(self, repository: str) -> str:
        return keys.derived(self.password, repository)

    def check_room(self, size: int = 0) -> None:
        check_room(self.place, size)

    def begin_chain(self, now: datetime | None = None) -> Store:
        """Let the cluster write to a new history from now on. Its name sorts last, even if this machine's clock is behind."""
        began = max([(now or utc_now()).astimezone(UTC), *(each.began + timedelta(seconds=1) for each in self.chains())])
        name = f"{began.strftime(_BEGAN)}-{secrets.token_hex(2)}"
        self.place.write(f"{HISTORIES}/{name}/{_NOTE}", Label(self.given.environment, self.id).to_json(began=stamp(began)))
        return self.adopt(name)

    def adopt(self, name: str) -> Store:
        """Let the cluster write to a history that exists."""
        store, client = self.at(name), cluster(self.given)
        if client:
            where, before = self.given.settings.store, remembered(self.given)
            left = before.left if before.location == self.location else before.location
            relative = where.relative if isinstance(where, Folder) else ""
            same = (before.id, before.history) == (self.id, name)
            remember(client, self.given, Memory(self.location, self.id, name, relative, left if same else ""))
        return store


def opened(given: Given, progress: Progress, check_mode: bool = False) -> Store:
    """Return the store. In ``check_mode``, a store and a history that a real run would have created by now get stand-in names."""
    try:
        store = found(given, progress)
    except object_storage.NoBucket:
        if not check_mode:
            raise
        store = None
    if check_mode:
        store = store or Store(given, object_storage.of(given, progress), "", "", progress)
        return replace(store, history=store.history or "new")
    if store is None:
        advice = f"if your backups are elsewhere, move them there or correct {NAME}.store; to begin new ones, run `site.yml`"
        raise NotFound(f"{given.settings.store.location} has no backup storage: {advice}")
    return store


def found(given: Given, progress: Progress) -> Store | None:
    """Return the store, or None if it was never made. Raise if it is unreachable, has vanished, is another environment's, or no key opens it."""
    given, memory = of_cluster(given)
    place = object_storage.of(given, progress)
    label = label_of(given, place, memory)
    if label is None:
        return None
    history = memory.chain_in(place, label.id)
    return Store(given, place, password(given, place, label, progress), history, progress)


def of_cluster(given: Given, new_store: bool = False) -> tuple[Given, Memory]:
    """Return the settings with the cluster's store, and the cluster's note.

    A relative path begins in the checkout that created the store. If the store is no longer there, this checkout's folder counts only
    if it has that very store, as after a move of the project, or with ``new_store``.
    """
    memory, own = remembered(given), given.settings.store
    if not isinstance(own, Folder) or not own.relative or not Path(memory.location).is_absolute():
        return given, memory
    theirs = replace(own, path=Path(memory.location).resolve(), link=None)
    if theirs == own or not memory.is_for(own):
        return given, memory

    def at(folder: Folder) -> Given:
        return replace(given, settings=replace(given.settings, store=folder))

    def has_it(folder: Folder) -> bool:
        label = label_of(at(folder), object_storage.InFolder(folder), Memory())
        return label is not None and label.id == memory.id

    return at(theirs if has_it(theirs) or not (new_store or has_it(own)) else own), memory


def chains(place: object_storage.ObjectStorage) -> list[BackupChain]:
    """Return the histories, the oldest first. This needs no key."""
    return [BackupChain(name, datetime.strptime(name[:15], _BEGAN).replace(tzinfo=UTC)) for name in place.names(HISTORIES) if _HISTORY.fullmatch(name)]


def label_of(given: Given, place: object_storage.ObjectStorage, memory: Memory) -> Label | None:
    """Return the store's label, or None for a new store. Each history has a copy, so the loss of one small file locks nobody out."""
    location = given.settings.store.location
    own = place.read(LABEL)
    label = _label(own, location)
    older = [] if label else chains(place)
    label = label or next(filter(None, (_label(place.read(f"{HISTORIES}/{each.name}/{_NOTE}"), location) for each in reversed(older))), None)
    if label is None and (own is not None or older):
        raise Conflict(f"{LABEL} of the backup storage {location} is missing or damaged: put it back from a copy, or name another place in {NAME}.store")
    if label is None and memory.location == location:
        moved = " If it has moved with a checkout, run site.yml in that one." if memory.relative else ""
        raise NotFound(
            f"the backup storage {location} is empty, but this cluster has saved to it: mount it or put it back.{moved}"
            " If it is lost for good, run `site.yml -e new_store=true`"
        )
    if label and label.environment != given.environment:
        raise Conflict(
            f"the backup storage {location} belongs to the environment {printable(label.environment)}, not to {given.environment}:"
            f" give each its own path, bucket or prefix in {NAME}.store"
        )
    if label and memory.location == location and memory.id != label.id:
        raise Conflict(
            f"the backup storage {location} is not the one to which this cluster has saved: mount the right one."
            " To go on with this one, run `site.yml -e new_store=true`"
        )
    return label


def _label(content: bytes | None, location: str) -> Label | None:
    try:
        value = read_json(content or b"", LABEL, KEPT)
    except Unreadable:
        return None
    if not isinstance(value, dict):
        return None
    value = FORMAT.open(value, value.get(stored.FIELD), f"the backup storage {location}")
    if not (isinstance(value.get("environment"), str) and re.fullmatch(r"[0-9a-f]{16}", str(value.get("id"))) and isinstance(value.get("recipients"), dict)):
        return None
    return Label(value["environment"], value["id"], value["recipients"], str(value.get("wrapped")))


def password(given: Given, place: object_storage.ObjectStorage, label: Label, progress: Progress) -> str:
    """Return the password from a person's key if one is given, else from the environment's secret store, else from the generated key."""
    store = given.settings.store
    kept = None if given.key else stores.value(given.secrets, secret_name(label.id), progress)
    if kept and keys.id_of(kept) == label.id:
        return kept
    generated = store.key_file if isinstance(store, Folder) and store.key_file.exists() else None
    key = keys.key_file(given.key) if given.key else generated
    if key is None:
        lost = ". If it is lost, move the backup storage away to start without its backups" if keys.GENERATED in label.recipients else ""
        cause = f"this environment does not have the password of the backup storage {store.location}"
        # Only some verbs have --key for this purpose, but every run reads the variable.
        step = f"set SLIPWAY_BACKUP_KEY_FILE to the file with {keys.whose(label.recipients)}"
        raise Denied(f"{cause}: {step}{lost}")
    wrapped = place.read(WRAPPED)
    if wrapped is None:
        raise Conflict(f"the backup storage {store.location} lacks {WRAPPED}: run site.yml on the environment without a key, which writes it again")
    unwrapped = keys.unwrap(wrapped, key, store.location, label.recipients, progress)
    if keys.id_of(unwrapped) != label.id:
        raise Conflict(f"{WRAPPED} in {store.location} belongs to another backup storage: run site.yml on the environment without a key, which writes it again")
    return unwrapped


def secret_name(store_id: str) -> str:
    """Return the name of the password in the environment's secret store. Each store has its own, so that a change of stores overwrites none."""
    return f"backups-{store_id}"


def check_room(place: object_storage.ObjectStorage, size: int = 0) -> None:
    """Raise if the store is full or refuses to be written."""
    place.check_room(size)
    place.write(".probe", b"\n")
    place.delete(".probe")


def cluster(given: Given) -> Client | None:
    return Client.open(given.kubeconfig) if given.kubeconfig and Path(given.kubeconfig).exists() else None


def remembered(given: Given) -> Memory:
    client = cluster(given)
    data = ((client and client.get(CONFIG_MAP, given.state_namespace, _memory_name(given))) or {}).get("data") or {}
    return Memory(*(data.get(name, "") for name in Memory.__dataclass_fields__))


def remember(client: Client, given: Given, memory: Memory) -> None:
    note = CONFIG_MAP.manifest(_memory_name(given), given.state_namespace, data=asdict(memory))
    client.apply(CONFIG_MAP, note, force=True)


def _memory_name(given: Given) -> str:
    return f"slipway-{given.environment}-backups"


def _is_repository(name: str) -> bool:
    return re.fullmatch(r"[a-z0-9][a-z0-9-]{0,62}", name) is not None
