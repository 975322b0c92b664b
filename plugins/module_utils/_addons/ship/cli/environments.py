# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the environments before the named one, and read what each has."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from dataclasses import dataclass, replace
from functools import cached_property
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.route import Hop
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import access
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Reference
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import policy
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import plan, spec_store, waiting
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.candidates import Folder
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import served
from ansible_collections.slipway.platform.plugins.module_utils._images.copy import model
from ansible_collections.slipway.platform.plugins.module_utils._images.copy.promote import promote
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.session import EnvironmentSession, inventories


@dataclass
class Environment:
    """``following``: the next environment. Its way to this one's images counts, so that nobody needs access to both."""

    session: EnvironmentSession
    stack: ExitStack
    following: Environment | None = None

    @property
    def name(self) -> str:
        return self.session.inventory.name

    @cached_property
    def registry(self) -> dict[str, Any]:
        """The inventory's ``promotion_*``, and the environment's own registry for those that it leaves out."""
        given, own = self.session.note.promotion, {}
        with suppress(SlipwayError):  # a new environment has none yet
            own = self.session.result("registry", fresh=False)
        files = {name: self._path(given[name] or own.get(name)) for name in ("ca_file", "auth_file")}
        to = given["to"] or own.get("host", "")
        reached = access.defaults() | files | {"aws_profile": given["aws_profile"]}
        return {"to": to, "from": given["from"] or to, "access": access.access(reached)}

    def _path(self, given: str | None) -> str | None:
        return str(self.session.project / Path(given).expanduser()) if given else None

    @cached_property
    def images(self) -> Folder:
        asker, side = (self.following, "from") if self.following and self.following.registry["from"] else (self, "to")
        return Folder(asker.registry[side], self.stack.enter_context(access.Registries(asker.registry["access"])))

    def add_tag(self, services: Collection[str], build: str, tag: str) -> None:
        places = [Reference.parse(f"{self.images.path}/{name}") for name in services]
        images = tuple(model.Image(replace(each, tag=build), each, (tag,)) for each in places)
        for failed in (each for each in promote(model.Request(images, self.registry["access"])).images if each.reason):
            raise InvalidInput(failed.msg)

    def _store(self) -> tuple[Store, str]:
        state_backend = self.session.note.state_backend
        place = {name: state_backend[name] for name in ("namespace", "environment")}
        store = Store.of({**place, "kubeconfig": self.session.kubeconfig})
        assert store
        return store, state_backend["services_namespace"]

    def waiting(self) -> list[plan.Saved]:
        with suppress(SlipwayError):  # the promotion names the access that it lacks
            return [each.saved for each in waiting.Waiting(*self._store()).read()]
        return []

    def serves(self, services: Collection[str], build: str) -> bool:
        """Tell whether a release of this build has ended, and is known to serve."""
        with suppress(SlipwayError):
            store, namespace = self._store()
            revisions = history.read(store.client, namespace, namespace)
            if (current := history.current(revisions)) and not history.pending(revisions):
                found = served.versions(current.manifests, spec_store.entries(store))
                return {name for name, each in found.items() if each.entry and each.entry.alias == build} >= {*services}
        return False

    def versions(self) -> dict[str, str]:
        """Return the version that each service runs, as far as that is known."""
        with suppress(SlipwayError):  # the promotion names the access that it lacks
            store, namespace = self._store()
            if current := history.current(history.read(store.client, namespace, namespace)):
                return {name: each.tag for name, each in served.versions(current.manifests).items()}
        return {}


def hops_to(last: EnvironmentSession, stack: ExitStack) -> tuple[list[Hop], dict[str, EnvironmentSession]]:
    """Follow ``from`` of the policies back to the environment that builds. Also return the session of each."""
    known = inventories(last.project)
    sessions = {name: replace(last, inventory=inventory) for name, inventory in known.items()}
    sessions[last.inventory.name] = last
    _read_inventories(sessions, last)
    target, hops = Environment(last, stack), list[Hop]()
    rules = _policy(target.session)
    while rules and rules.upstream_name:
        before = rules.upstream_name
        where = f"the policy of {target.name} has `from: {before}`"
        if before not in known:
            raise InvalidInput(f"{where}, but there is no inventories/{before}: use the verb promote")
        if before in (target.name, *(hop.target.name for hop in hops)):
            raise InvalidInput(f"{where}, so the environments form a circle: the one that builds needs no `from`")
        source = Environment(sessions[before], stack, target)
        hops.insert(0, Hop(source, target, rules))
        target = source
        rules = _policy(target.session)
    if not hops:
        cause = f"{target.name} has no policy that names an environment before it"
        raise InvalidInput(f"{cause}. To release there: ./slipway {target.name} deploy")
    return hops, sessions


def _read_inventories(sessions: Mapping[str, EnvironmentSession], last: EnvironmentSession) -> None:
    """Ansible needs seconds for each, so read those side by side that the usual policy files lead to."""
    likely = [last]
    with suppress(SlipwayError, OSError):
        while (path := _usual_policy(likely[-1])).exists():
            before = sessions.get(policy.load(path, keys=False).upstream_name)
            if before is None or before in likely:
                break
            likely.append(before)
    with ThreadPoolExecutor() as pool:  # whoever needs an inventory later gets its error
        for session in likely:
            pool.submit(session.read_note)


def _usual_policy(session: EnvironmentSession) -> Path:
    return session.project / session.inventory / policy.FILE_NAME


def policy_file(session: EnvironmentSession) -> Path:
    with suppress(SlipwayError):  # an earlier environment's inventory may need a password that this person lacks
        return Path(session.note.policy)
    return _usual_policy(session)


def _policy(session: EnvironmentSession) -> policy.Policy | None:
    path = policy_file(session)
    return policy.load(path, keys=False) if path.exists() else None


def is_followed(last: EnvironmentSession) -> bool:
    """Tell whether another environment receives promotions from this one."""
    name = last.inventory.name
    for path in sorted(last.project.glob(f"inventories/*/{policy.FILE_NAME}")):
        try:
            upstream_name = policy.load(path, keys=False).upstream_name
        except InvalidInput as error:
            doubt = f"it is unknown whether {path.parent.name} follows {name}, which then gets only a candidate"
            raise InvalidInput(f"{doubt}: {error.message}") from None
        if upstream_name == name:
            return True
    return False
