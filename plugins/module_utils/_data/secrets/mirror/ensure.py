# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep secrets in a folder, and deliver them through their mirror in the cluster (docs/design/data.md)."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cache

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.mirror import former
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.mirror.folder import INDEX, Entries, Folder, Secret
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.mirror.former import Former
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store import content, store
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.ensure import KNOWN_LATER, Request, Result, carry_out, joined
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.model import BINDING, SecretSpec, Stored
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.resources import ID

_VERSION = "_version"
"""Entry of a binding in the folder: its version in the cluster."""
Read = Callable[[str], Secret]


@dataclass(frozen=True)
class Step:
    """A requested secret, what the folder has of it, and what the environment had before."""

    folder: Folder
    wanted: SecretSpec
    seen: Secret
    old: Former

    @property
    def name(self) -> str:
        return self.wanted.name

    def entries(self, now: Secret) -> Entries:
        """Return the requested entries, or all former ones if none is requested. A value is generated only if neither place has one."""
        there, old = {key: value for key, value in now.entries.items() if value}, dict(self.old.entries)
        built = content.build(self.wanted.values, self.wanted.generate, self.wanted.compose, there | old if self.old.discard else old | there)
        if self.old.discard and (other := sorted(key for key in there.keys() & old.keys() if there[key] not in (old[key], built.get(key)))):
            raise self._differs(other)
        return built or old

    def for_folder(self, now: Secret) -> Entries:
        """A move also takes the entries that nobody asks for."""
        return {**(self.old.entries if self.old.discard else {}), **self.entries(now)}

    @property
    def is_due(self) -> bool:
        return not self.seen.has(self.for_folder(self.seen))

    @property
    def warning(self) -> str:
        """Tell of a write that undoes what somebody did in the folder."""
        title, product, there = self.folder.title(self.name), self.folder.product, self.seen.entries
        if _VERSION in self.wanted.values and there and there.get(_VERSION) in (None, self.wanted.values[_VERSION]):
            advice = "`rotate.yml` replaces a database's password"
            return f"somebody has changed {title} in {product}, and it gets the login that runs again: {advice}"
        if not self.old.discard and (self.old.entries.keys() & self.wanted.generate.keys()) - there.keys():
            advice = f"For a new one: {self.folder.advice('put', self.name)}"
            return f"{product} lacks {title} or an entry of it, and gets the value that runs. {advice}"
        return ""

    def mirror(self, now: Secret) -> SecretSpec:
        wanted, source = self.wanted, self.folder.provider
        return SecretSpec(self.name, self.entries(now), type=wanted.type, labels=wanted.labels, source=source)

    def _differs(self, keys: Sequence[str]) -> Conflict:
        name, folder = self.name, self.folder
        return Conflict(
            f"{folder.title(name)} in {folder.product} has another {', '.join(keys)} than {self.old.place}, so nothing "
            f"has moved. If it belongs to another environment, write another secrets_{folder.provider}.path\n"
            f"  next:  {folder.advice('forget', name)}  # keep the value that runs\n"
            f"  next:  {self.old.discard}  # or go on with {folder.product}'s",
            secret=name,
        )


def ensure(request: Request, folder: Folder, client: Client | None, formers: Callable[[store.State], Mapping[str, Former]], dry_run: bool) -> Result:
    """Read and plan everything before the first write. Write to the folder first: the cluster only gets its values."""
    state = store.read(client, request.set_name, request.store) if client else store.State(namespace=request.store)
    read, old = cache(folder.read), formers(state)
    request, warnings = joined(request, _existing(request, old, read))
    steps = [Step(folder, each, read(each.name), old.get(each.name, Former())) for each in (*request.secrets, *_unasked(request, old))]
    mirrored = [step for number, step in enumerate(steps) if number < len(request.secrets) or step.old.in_cluster]
    steps += _bindings(folder, state.store, {step.name for step in steps}, read)
    taken = former.operators_copies(client, request.deliveries, state) if client else {}

    def deliver(now: Mapping[str, Secret], only_plan: bool) -> Result:
        secrets = tuple(step.mirror(now.get(step.name, step.seen)) for step in mirrored)
        return carry_out(replace(request, secrets=secrets), replace(state, copies={**state.copies, **taken}), client, only_plan)

    due, result, written = [step for step in steps if step.is_due], deliver({}, True), dict[str, Secret]()
    if client and not dry_run:
        written = _write(folder, steps, due)
        former.let_go(client, taken)
        result = deliver(written, False)
    return _with_steps(replace(result, secrets=result.secrets[: len(request.secrets)], warnings=warnings), due, written)


def _existing(request: Request, old: Mapping[str, Former], read: Read) -> dict[str, str]:
    """Return the ids of the secrets that the folder or a former place has, by name."""
    ids = read(INDEX).entries
    found = {each.name: "" for each in request.secrets if read(each.name).version}
    found |= {name: id_ for name, id_ in ids.items() if id_}
    return found | {name: each.id or ids.get(name, "") for name, each in old.items()}


def _bindings(folder: Folder, stored: Mapping[str, Stored], planned: set[str], read: Read) -> Iterator[Step]:
    """A password must change together with its server, so the cluster decides it, and the folder follows."""
    for name in sorted(name for name in stored.keys() - planned if stored[name].type.startswith(BINDING)):
        binding, seen = stored[name], read(name)
        if seen.version and name not in read(INDEX).entries and _VERSION not in seen.entries:
            said = f"{folder.title(name)} in {folder.product} is not Slipway's, and a login would replace it"
            raise Conflict(f"{said}: write another secrets_{folder.provider}.path")
        yield Step(folder, SecretSpec(name, {**binding.data, _VERSION: binding.version}), seen, Former())


def _write(folder: Folder, steps: Sequence[Step], due: Sequence[Step]) -> dict[str, Secret]:
    ids = {step.name: step.wanted.labels[ID] for step in steps if ID in step.wanted.labels}
    folder.note({step.name: "" for step in due} | ids)
    return {step.name: folder.update(step.name, step.seen, step.for_folder) for step in due}


def _with_steps(result: Result, due: Sequence[Step], written: Mapping[str, Secret]) -> Result:
    """Add the writes to the folder to the result from the cluster."""
    before, after = dict(result.before), dict(result.after)
    for step in due:
        title, place = step.folder.title(step.name), f"in {step.folder.product}, version"
        before |= {title: f"{place} {step.seen.version}"} if step.seen.version else {}
        after[title] = f"{place} {written[step.name].version if written else KNOWN_LATER}"
    warnings = [*result.warnings, *filter(None, (step.warning for step in due))]
    return replace(result, before=before, after=after, warnings=warnings)


def _unasked(request: Request, old: Mapping[str, Former]) -> Iterator[SecretSpec]:
    """Yield the secrets that move although nobody asks for them now, such as the password of the backups."""
    asked = {each.name for each in request.secrets}
    for name, each in sorted(old.items()):
        if each.moves_unasked and name not in asked:
            yield SecretSpec(name, labels={ID: each.id} if each.id else {})


def put(folder: Folder, name: str, entries: Entries, id_: str, check_mode: bool) -> bool:
    """Set entries that somebody has chosen, also over a deleted version. Return whether they differ from those before."""
    seen = folder.read(name, also_gone=True)
    if not seen.has(entries) and not check_mode:
        folder.note({name: id_})
        folder.update(name, seen, lambda _now: entries)
    return not seen.has(entries)


def put_back(folder: Folder, saved: Mapping[str, Former], over: bool) -> Iterator[str]:
    """Give the folder the secrets of a backup. Yield warnings. Without ``over``, add only those that it never had."""
    for name, each in sorted(saved.items()):
        seen = folder.read(name, also_gone=True)
        if (over or not seen.version) and put(folder, name, each.entries, each.id, False) and seen.data:
            undo = f"For the value that it had until now: {folder.advice('undo', name, seen.version)}"
            yield f"{folder.title(name)} in {folder.product} has the saved value again. {undo}, and then `site.yml`"


def remove(folder: Folder, for_good: bool, check_mode: bool) -> list[str]:
    """Delete the secrets that Slipway has written, and return their names. The index goes last, so that an interrupted run can be repeated."""
    index = folder.read(INDEX)
    names = [name for name in sorted(index.entries) if (found := folder.read(name, also_gone=True)).version and (for_good or not found.gone)]
    names += [INDEX] if for_good and index.version else []
    for name in () if check_mode else names:
        folder.delete(name, for_good)
    return names
