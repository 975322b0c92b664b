# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the secrets of an environment in Vault, and deliver them through the store in the cluster, which mirrors them (decision 077)."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cache

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store import content, store
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.ensure import KNOWN_LATER, Request, Result, carry_out, joined
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.model import BINDING, SecretSpec, Stored
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.resources import ID
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.vault import former
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.vault.former import VAULT, Former
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.vault.kv import INDEX, Entries, Folder, Secret

_VERSION = "_version"
"""Entry of a binding in Vault: its version in the cluster."""


@dataclass(frozen=True)
class Step:
    """A requested secret, what Vault has of it, and what the environment had before."""

    folder: Folder
    wanted: SecretSpec
    seen: Secret
    old: Former

    @property
    def name(self) -> str:
        return self.wanted.name

    def entries(self, now: Secret) -> Entries:
        """Return the requested entries, or all former ones if none is requested. A value is generated only if neither Vault nor the former place has one."""
        there, old = {key: value for key, value in now.entries.items() if value}, dict(self.old.entries)
        built = content.build(self.wanted.values, self.wanted.generate, self.wanted.compose, there | old if self.old.discard else old | there)
        if self.old.discard and (other := sorted(key for key in there.keys() & old.keys() if there[key] not in (old[key], built.get(key)))):
            raise self._differs(other)
        return built or old

    def for_vault(self, now: Secret) -> Entries:
        """A move also takes the entries that nobody asks for."""
        return {**(self.old.entries if self.old.discard else {}), **self.entries(now)}

    @property
    def is_due(self) -> bool:
        return not self.seen.has(self.for_vault(self.seen))

    @property
    def warning(self) -> str:
        """Tell of a write that undoes what somebody did in Vault."""
        title, there = self.folder.title(self.name), self.seen.entries
        if _VERSION in self.wanted.values and there and there.get(_VERSION) in (None, self.wanted.values[_VERSION]):
            return f"somebody has changed {title} in Vault, and it gets the login that runs again: rotate.yml replaces a database's password"
        if not self.old.discard and (self.old.entries.keys() & self.wanted.generate.keys()) - there.keys():
            return f"Vault lacks {title} or an entry of it, and gets the value that runs. For a new one: {self.folder.command('put', self.name)} @FILE"
        return ""

    def mirror(self, now: Secret) -> SecretSpec:
        return SecretSpec(self.name, self.entries(now), type=self.wanted.type, labels=self.wanted.labels, source=VAULT)

    def _differs(self, keys: Sequence[str]) -> Conflict:
        name = self.name
        return Conflict(
            f"{self.folder.title(name)} in Vault has another {', '.join(keys)} than {self.old.place}, so nothing has moved. "
            f"If it belongs to another environment, write another {self.folder.settings.where}.path\n"
            f"  next:  {self.folder.command('metadata delete', name)}  # keep the value that runs\n"
            f"  next:  {self.old.discard}  # or go on with Vault's",
            secret=name,
        )


def ensure(request: Request, folder: Folder, client: Client | None, formers: Callable[[store.State], Mapping[str, Former]], dry_run: bool) -> Result:
    """Read everything, and plan everything, before the first write. Then write to Vault first: the cluster only gets values that Vault has."""
    state = store.read(client, request.set_name, request.store) if client else store.State(namespace=request.store)
    read, old = cache(folder.read), formers(state)
    ids = read(INDEX).entries
    existing = {each.name: "" for each in request.secrets if read(each.name).version} | {name: id_ for name, id_ in ids.items() if id_}
    request, warnings = joined(request, existing | {name: each.id or ids.get(name, "") for name, each in old.items()})
    steps = [Step(folder, each, read(each.name), old.get(each.name, Former())) for each in (*request.secrets, *_unasked(request, old))]
    mirrored = [step for number, step in enumerate(steps) if number < len(request.secrets) or step.old.in_cluster]
    others = sorted(state.store.keys() - {step.name for step in steps})
    steps += [_binding(folder, state.store[name], read(name), name in ids) for name in others if state.store[name].type.startswith(BINDING)]
    taken = former.operators_copies(client, request.deliveries, state) if client else {}

    def deliver(now: Mapping[str, Secret], only_plan: bool) -> Result:
        secrets = tuple(step.mirror(now.get(step.name, step.seen)) for step in mirrored)
        return carry_out(replace(request, secrets=secrets), replace(state, copies={**state.copies, **taken}), client, only_plan)

    due, result, written = [step for step in steps if step.is_due], deliver({}, True), dict[str, Secret]()
    if client and not dry_run:
        folder.note({step.name: "" for step in due} | {step.name: step.wanted.labels[ID] for step in steps if ID in step.wanted.labels})
        written = {step.name: folder.update(step.name, step.seen, step.for_vault) for step in due}
        former.let_go(client, taken)
        result = deliver(written, False)
    return replace(
        result,
        secrets=result.secrets[: len(request.secrets)],
        before=result.before | {folder.title(step.name): f"in Vault, version {step.seen.version}" for step in due if step.seen.version},
        after=result.after | {folder.title(step.name): f"in Vault, version {written[step.name].version if written else KNOWN_LATER}" for step in due},
        warnings=[*warnings, *filter(None, (step.warning for step in due))],
    )


def _binding(folder: Folder, binding: Stored, seen: Secret, indexed: bool) -> Step:
    """A password must change together with its server, so the cluster decides it, and Vault follows."""
    if seen.version and not indexed and _VERSION not in seen.entries:
        raise Conflict(f"{folder.title(binding.name)} in Vault is not Slipway's, and a login would replace it: write another {folder.settings.where}.path")
    return Step(folder, SecretSpec(binding.name, {**binding.data, _VERSION: binding.version}), seen, Former())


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
    """Give Vault the secrets of a backup. Yield warnings. Without ``over``, add only those that it never had."""
    for name, each in sorted(saved.items()):
        seen = folder.read(name, also_gone=True)
        if (over or not seen.version) and put(folder, name, each.entries, each.id, False) and seen.data:
            undo = folder.command(f"rollback -version={seen.version}", name)
            yield f"{folder.title(name)} in Vault has the saved value again. For the value that it had until now: {undo}, and then site.yml"


def remove(folder: Folder, for_good: bool, check_mode: bool) -> list[str]:
    """Delete the secrets that Slipway has written, and return their names. The index goes last, so that an interrupted run can be repeated."""
    index = folder.read(INDEX)
    names = [name for name in sorted(index.entries) if (found := folder.read(name, also_gone=True)).version and (for_good or not found.gone)]
    names += [INDEX] if for_good and index.version else []
    for name in () if check_mode else names:
        folder.delete(name, for_good)
    return names
