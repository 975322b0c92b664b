# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create a store, keep its password wrapped for the people of the inventory, and give the cluster a history. Each step can be repeated after a kill."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.settings import FOLDER, NAME, Bucket, Folder, Given
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store import access, bucket, folder, identity, keys, object_storage, store
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store.store import Label, Memory, Store
from ansible_collections.slipway.platform.plugins.module_utils._base import files
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Denied, InvalidInput, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress, printable
from ansible_collections.slipway.platform.plugins.module_utils._clients import podman
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets import stores

People = dict[str, list[str]]
"""The public keys of each recipient."""


@dataclass(frozen=True)
class Plan:
    """``given``: with the cluster's store. ``label``: None for a new store. ``password``: empty if unknown. ``people``: empty until a key is generated."""

    given: Given
    place: object_storage.ObjectStorage
    memory: Memory
    label: Label | None
    password: str = field(repr=False)
    people: People
    copied: People
    bucket: dict[str, Any]
    warnings: list[str]


@dataclass(frozen=True)
class Checked:
    """``bucket``: the options for ``s3_bucket``, if this run manages one."""

    bucket: dict[str, Any]
    changed: bool = False


@dataclass(frozen=True)
class Result:
    location: str
    history: str
    recipients: list[str]
    keep_seconds: int
    objectives: dict[str, int]
    changes: list[str]
    warnings: list[str]

    @property
    def changed(self) -> bool:
        return bool(self.changes)

    @property
    def diff(self) -> dict[str, Any]:
        return {"before": "", "after": "".join(f"{each}\n" for each in self.changes)}


def check(given: Given, new_store: bool, check_mode: bool, progress: Progress) -> Checked:
    """Raise the errors of ``ensure`` before a run has touched anything."""
    # After a first run that failed, no result names the cluster, which has the password all the same.
    if not given.kubeconfig and given.state_dir and (kubeconfig := Path(given.state_dir, "kubeconfig")).exists():
        given = replace(given, kubeconfig=str(kubeconfig), secrets={**given.secrets, "kubeconfig": str(kubeconfig)})
    try:
        store.remembered(given)
    except Unreachable:  # the run may start this cluster, which may have the password and the credentials
        _people(given, check_mode, progress)
        if isinstance(given.settings.store, Folder):
            label = store.label_of(given, place := object_storage.of(given, progress), Memory())
            place.check_room(0)
            if label and given.key:
                store.password(given, place, label, progress)
        return Checked({})
    planned = plan(given, new_store, check_mode, progress)
    if not check_mode and planned.label:
        store.check_room(planned.place)
    return Checked(planned.bucket)


def plan(given: Given, new_store: bool, check_mode: bool, progress: Progress) -> Plan:
    """Read all, and write nothing. ``new_store``: go on although the store is not the one that the cluster remembers."""
    given, memory = store.of_cluster(given, new_store)
    people = _people(given, check_mode, progress)
    if (velero := given.settings.velero) and velero.bucket.credentials:
        object_storage.login(given, velero.bucket.credentials, progress)
    place, options, warnings = _reach(given, check_mode, progress)
    label = store.label_of(given, place, replace(memory, location="") if new_store else memory)
    if label is None and isinstance(place, object_storage.InFolder):
        _refuse_other_files(place.names(""), given.settings.store.location)
    place.check_room(0)
    password = store.password(given, place, label, progress) if label else ""
    copied = {} if people else _copied(given, label, progress)
    if given.key or label is None or people != label.recipients:
        _try_keys(given, people or copied, progress)
    warnings += [keys.NOBODY] if not people and isinstance(given.settings.store, Bucket) else []
    return Plan(given, place, memory, label, password, people, copied, options, warnings)


def _reach(
    given: Given,
    check_mode: bool,
    progress: Progress,
) -> tuple[object_storage.ObjectStorage, dict[str, Any], list[str]]:
    """Return the store's place, the options for ``s3_bucket``, and warnings."""
    place, options = object_storage.of(given, progress), dict[str, Any]()
    try:
        options = bucket.wanted(given, place)
        warnings = bucket.check_lock(place, bool(options))
        place.names("")
    except object_storage.NoBucket as error:
        if not options and not check_mode:  # a first look at the plan and its cost needs no bucket
            raise
        return object_storage.Absent(), options, [] if options else [error.message]
    return place, options, warnings


def _refuse_other_files(names: list[str], location: str) -> None:
    for name in names:
        if not name.startswith(".") and name not in ("lost+found", store.WRAPPED):
            step = f"name a new folder in {NAME}.store.path"
            raise Conflict(f"{location} is no backup storage, and has files such as {name!r}: {step}")


def ensure(given: Given, history: str, new_store: bool, check_mode: bool, progress: Progress) -> Result:
    """``history``: the name of one to adopt, "new", or empty for the cluster's own."""
    planned = plan(given, new_store, check_mode, progress)
    given, place, settings = planned.given, planned.place, planned.given.settings
    if not check_mode:
        _make_folder(settings.store)
        store.check_room(place)
    made = Store(given, place, planned.password or keys.new_password(), "", progress)
    changes = [] if planned.label else [f"create the backup storage {made.location}"]
    if planned.bucket and isinstance(place, object_storage.InBucket) and bucket.expire_versions(place, check_mode):
        changes.append("let deleted objects expire")
    # The password is kept first: a store that nobody but its recipients can open would stop a pipeline.
    if stores.of(given.secrets, progress).put(store.secret_name(made.id), made.password, check_mode):
        changes.append("keep its password in the secret store")
    people, wrapped = _wrap(made, planned, check_mode)
    made, began = _choose_chain(made, planned.memory, history, check_mode)
    changes += [*wrapped, *began]
    if isinstance(settings.store, Folder) and store.cluster(given):
        if podman.is_hidden(check_mode):
            progress(f"Only root can see whether the nodes have mounted {settings.store.path}")
        else:
            changes += _mount(made, settings.store, check_mode)
    if settings.velero and not settings.velero.bucket.credentials and identity.ensure_for_velero(given, settings.velero.bucket, check_mode, progress):
        changes.append("give Velero an identity in AWS")  # before its chart, because a pod gets it only at its start
    warnings = [*planned.warnings, *_left_behind(planned, made, people)]
    objectives = {name: int(span.total_seconds()) for name, span in vars(settings.objectives).items()}
    return Result(made.location, made.history, sorted(people), int(settings.keep.total_seconds()), objectives, changes, warnings)


def _mount(made: Store, where: Folder, check_mode: bool) -> list[str]:
    for name in () if check_mode else made.repositories():  # a copy of the store may have lost its group
        folder.share(object_storage.InFolder(where), made.path(name))
    return [f"mount it in {node}" for node in folder.mount(made.given.embedded, where.path, made.id, check_mode)]


def leave(given: Given, check_mode: bool, progress: Progress) -> bool:
    """Remove the identities and passwords that an environment has in AWS. Return whether there were any. The store stays, and people's keys open it."""
    changed = bool(given.eks) and identity.remove(given, check_mode, progress)
    if stores.provider(given.secrets["provider"]).operator:  # opening another store may need the cluster, which is gone
        passwords = re.compile(store.secret_name("[0-9a-f]{16}"))
        changed |= stores.of(given.secrets, progress).retire(passwords, check_mode)
    return changed


def _people(given: Given, check_mode: bool, progress: Progress) -> People:
    """Check the settings against their environment, and return the public keys of each recipient."""
    where = given.settings.store
    if given.settings.velero:
        _check_bucket(given, given.settings.velero.bucket)
    if isinstance(where, Bucket):
        _check_bucket(given, where)
        if not given.settings.recipients and not check_mode:  # a first look at the plan and its cost needs no key
            raise InvalidInput(keys.NOBODY)
    elif not given.embedded:
        raise InvalidInput(f"{NAME}.store is a folder of this machine, which only the embedded cluster can reach: write bucket, and region or endpoint")
    elif given.state_dir and any(where.path.is_relative_to(each.resolve()) for each in (Path(given.state_dir), given.project_dir / ".slipway")):
        raise InvalidInput(f"{NAME}.store.path is among the files of an environment, which are deleted with it: name a folder outside, or leave path out")
    elif not given.settings.recipients:
        return {keys.GENERATED: keys.public(where.key_file, progress)} if where.key_file.exists() else {}
    return keys.recipients(given.settings.recipients)


def _copied(given: Given, label: Label | None, progress: Progress) -> People:
    """Return the generated key as a recipient if the run was given a copy of it."""
    earlier = label.recipients.get(keys.GENERATED) if label and given.key else None
    found = keys.public(keys.key_file(given.key), progress) if earlier else []
    return {keys.GENERATED: found} if earlier and set(earlier) <= set(found) else {}


def _try_keys(given: Given, people: Mapping[str, list[str]], progress: Progress) -> None:
    """Check the next recipients. The run's own key must be among them: its later steps open the store with it, and its owner relies on it."""
    trial, where = keys.wrap("trial", people, progress) if people else None, given.settings.store
    if not given.key or (not people and isinstance(where, Bucket)):
        return
    key = keys.key_file(given.key)
    with suppress(Denied):
        if trial and keys.unwrap(trial, key, where.location, people, progress):
            return
    keep = f"list its public half in {NAME}.recipients"
    if isinstance(where, Folder) and not given.settings.recipients:
        keep = f"copy it to {where.key_file} if it is the generated key, or {keep}"
    raise Denied(f"after this run, the key {key} would not open the backup storage {where.location}: {keep}. Else give another key, or none")


def _check_bucket(given: Given, where: Bucket) -> None:
    if not where.credentials and not given.eks:
        raise InvalidInput(
            f"{where.setting} needs credentials, because only pods on EKS have an identity in AWS: write the name of a secret (docs/operate/backups.md)"
        )
    if where.ca_file:
        access.read_ca(where)


def _make_folder(where: Folder | Bucket) -> None:
    if isinstance(where, Folder):
        with object_storage.InFolder(where).told("written"):
            is_default = where.link or where.path.parent.name == FOLDER
            for each in (where.path.parent, where.path) if is_default else (where.path,):
                files.make_state_folder(each)
            if where.link:
                files.make_state_folder(where.link.parent)
                where.link.symlink_to(where.path)


def _keep_from_git(key: Path, project_dir: Path) -> None:
    """Let git ignore the key. Build contexts have only the files that git would track."""
    rules = key.with_name(files.GITIGNORE)
    if key.parent.name != FOLDER and (key.is_relative_to(project_dir.resolve()) or any((each / ".git").exists() for each in key.parents)):
        lines = rules.read_bytes().splitlines() if rules.exists() else []
        if b"*.key" not in lines:
            files.write(rules, b"\n".join([*lines, b"*.key", b""]), 0o644)


def _wrap(made: Store, planned: Plan, check_mode: bool) -> tuple[People, list[str]]:
    """Wrap the password again if the people have changed, or a file is lost. Return the people and the changes."""
    people, where = planned.people, made.given.settings.store
    changes = list[str]()
    if not people and isinstance(where, Folder):
        people, changes = _put_key(made, where, planned.copied, check_mode)
        if check_mode:
            return people, changes

    def label(wrapped: bytes) -> Label:
        return Label(made.given.environment, made.id, people, hashlib.sha256(wrapped).hexdigest())

    if planned.label == label(made.place.read(store.WRAPPED) or b""):
        return people, changes
    if not check_mode:
        wrapped = keys.wrap(made.password, people, made.progress)
        made.place.write(store.WRAPPED, wrapped)
        made.place.write(store.LABEL, label(wrapped).to_json())
    return people, [*changes, f"wrap its password for {', '.join(sorted(people))}"]


def _put_key(made: Store, where: Folder, kept: People, check_mode: bool) -> tuple[People, list[str]]:
    """Put a key beside the store. If the run was given a copy of the generated one, take that: a new key would lock out the rest of the run."""
    changes = [f"copy the key to {where.key_file}" if kept else f"generate the key {where.key_file}"]
    if check_mode:
        return kept or {keys.GENERATED: []}, changes
    with object_storage.InFolder(where).told("written"):
        _keep_from_git(where.key_file, made.given.project_dir)
        if kept:
            keys.copy(keys.key_file(made.given.key), where.key_file)
        else:
            keys.generate(where.key_file, made.progress)
    return {keys.GENERATED: keys.public(where.key_file, made.progress)}, changes


def _choose_chain(made: Store, memory: Memory, wanted: str, check_mode: bool) -> tuple[Store, list[str]]:
    own = memory.chain_in(made.place, made.id)
    name = "" if wanted == "new" else wanted or own
    if not name:
        return replace(made, history="new") if check_mode else made.begin_chain(), ["begin a backup chain"]
    where = made.given.settings.store
    # Other checkouts find a store by its relative path, so the note must have that, too.
    has_path = not (isinstance(where, Folder) and where.relative) or memory.is_for(where)
    if has_path and (memory.location, memory.id, memory.history) == (made.location, made.id, name):
        return replace(made, history=name), []
    return made.at(name) if check_mode else made.adopt(name), [f"go on with the backup chain {name}"]


def _left_behind(planned: Plan, made: Store, people: Mapping[str, list[str]]) -> Iterator[str]:
    """Name each person, key, place and history that counted before this run, and no longer does."""
    memory, where, before = planned.memory, made.given.settings.store, planned.label.recipients if planned.label else {}
    lost = {name for name, each in before.items() if set(each).difference(*people.values())}
    if planned.label and not before:
        yield f"{store.LABEL} of the backup storage was lost, so its earlier recipients are unknown: from now on, use {keys.whose(people)}"
    if gone := sorted(lost - {keys.GENERATED}):
        yield f"{', '.join(gone)} may have kept the password of the backup storage, which their earlier key no longer opens; only a new store has a new one"
    if keys.GENERATED in lost and keys.GENERATED not in people:
        yield f"the generated key no longer opens the backup storage: from now on, use {keys.whose(people)}"
    elif keys.GENERATED in lost and isinstance(where, Folder):
        yield (
            f"the key of the backup storage has changed, and only {where.key_file} opens it now:"
            " keep a copy of it, or put the earlier key in its place and run `site.yml` again"
        )
    if memory.location and (memory.location, memory.id) != (made.location, made.id):
        other = "" if memory.id == made.id else ", which has none of those backups"
        yield f"this cluster has saved to {printable(memory.location)} until now, and goes on in {made.location}{other}"
    if memory.id == made.id and memory.history != made.history and not memory.chain_in(made.place, made.id):
        yield f"the backup storage {made.location} lacks the backup chain {printable(memory.history)} with this cluster's backups: it may be an older copy"
