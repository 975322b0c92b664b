# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Release, follow the saved files and the logs, and release again when a change needs it, until Ctrl-C."""

from __future__ import annotations

import os
import threading
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import closing, contextmanager, suppress
from dataclasses import dataclass, field, replace
from functools import cache, partial
from pathlib import Path
from typing import NoReturn

from ansible_collections.slipway.platform.plugins.module_utils._addons.watch import rules, sync
from ansible_collections.slipway.platform.plugins.module_utils._addons.watch.consent import Consent
from ansible_collections.slipway.platform.plugins.module_utils._addons.watch.files import Files, State, differing
from ansible_collections.slipway.platform.plugins.module_utils._addons.watch.rules import Need, Project
from ansible_collections.slipway.platform.plugins.module_utils._base import lock, own_playbooks
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock, utc_now
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import execute
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import access
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import policy
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.change import Change
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.session import EnvironmentSession
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli import logs, one_off, programs
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli.output import say

_PLAYS: Mapping[Need, tuple[str, Mapping[str, str]]] = {
    Need.RELEASE: ("services", {"tags": "image,release"}),
    Need.DEPLOY: ("site", {"provision_if_needed": "true"}),
}
_NEW_PODS = 2.0
"""Seconds between two searches for pods that lack the saved files."""


class _Guarded(InvalidInput):
    """The environment has a policy. Unlike other mistakes, that ends a running watch."""


@dataclass
class Watch:
    """``service``: empty for all. ``tools``: an image with BusyBox. ``extra``: options of ansible-playbook.

    ``migrates``: a changed migration runs without a question. ``_chosen``: the checked ``service``.
    ``_entered``: the services whose pods this run has changed.
    """

    place: EnvironmentSession
    service: str
    syncs: bool
    tools: str
    extra: Sequence[str]
    show: Callable[[logs.Line], None]
    migrates: bool = False
    _chosen: str = ""
    _sync: sync.Sync | None = None
    _entered: set[str] = field(default_factory=set)

    def run(self) -> NoReturn:
        project, need = self._project(), Need.DEPLOY
        state_backend = self.place.note.state_backend
        lock.take(self.place.project / state_backend["state_dir"] / "watch.lock", os.getpid(), state_backend["environment"])
        # A release takes all services, so the migrations of all count, also of those that are not watched.
        consent = Consent(self.place.project, 0 if os.isatty(0) else None)
        consent.assume(project)
        try:
            while True:
                need = self._round(project.only(self._chosen), need)
                project = self._read_again(project)
                while not self.migrates and (saved := consent.wait(project)):
                    need = max(need, project.need(saved)[0])
                    project = self._read_again(project)
        finally:
            self._end()

    def _read_again(self, project: Project) -> Project:
        """Keep the project as it was while its inventory has a mistake."""
        try:
            return self._project()
        except _Guarded:
            raise
        except SlipwayError as error:
            say(error.message)
            return project

    def _project(self) -> Project:
        self.place = replace(self.place)  # forget the inventory, which may have changed
        note, root = self.place.note, self.place.project
        if Change("", Path(note.policy), "").guarded:
            self._obey_policy()
        services = [rules.read(Path(each), self.syncs) for each in note.scores]
        self._chosen = self.service and self.place.service(self.service)
        settings = [(root / each).resolve() for each in ("inventories", self.place.inventory, "ansible.cfg")]
        return Project(services, settings)

    def _playbook(self, need: Need) -> list[str]:
        """The quicker ``services`` would leave out the team's own plays that have one of its tags."""
        name, variables = _PLAYS[need]
        site = own_playbooks.find(self.place.project, "site")
        return self.place.playbook("site" if site and site.has_plays else name, variables)

    def _obey_policy(self) -> None:
        name, command = self.place.note.state_backend["environment"], f"./slipway {self.place.inventory.name}"
        if self._gets_promotions():
            cause = f"{name} gets its versions by promotion, so a saved file would not arrive"
            raise _Guarded(f"{cause}. Commit it, and run: {command} ship VERSION")
        if self.syncs:
            raise _Guarded(f"{name} has a policy, so only releases may run there: {command} watch --no-sync")

    def _gets_promotions(self) -> bool:
        """After its first promotion, a deploy keeps the promoted images."""
        note = self.place.note
        with suppress(SlipwayError):  # the release names a mistake in the policy
            if policy.load(Path(note.policy), keys=False).upstream_name:
                return True
        ledger = Path(self.place.project, note.state_backend["state_dir"], "ledger.jsonl")
        return ledger.is_file() and ledger.stat().st_size > 0

    def _round(self, project: Project, need: Need) -> Need:
        """Release, and wait for a change that needs another release. Return what it needs."""
        files = Files(project.folders, project.named)
        built = files.look()
        status = programs.playbook([*self._playbook(need), *self.extra], self.place.project)
        if status == programs.INTERRUPTED:
            raise KeyboardInterrupt
        if status:
            say("not released; save a file to try again")
            return max(need, self._follow(project, files, built, None))
        syncing = self._begin(project, built)
        with self._logs():
            return self._follow(project, files, built, syncing)

    def _follow(self, project: Project, files: Files, built: State, syncing: sync.Sync | None) -> Need:
        seen, due = built, 0.0
        for now in files.states():
            need, path = project.need(differing(seen, now)) if now is not seen else (Need.NOTHING, None)
            if need > Need.SYNC or (need and not syncing):
                say(f"releasing, because {os.path.relpath(str(path), self.place.project)} has changed")
                return max(need, Need.RELEASE)
            if syncing and (need or files.clock.monotonic() >= due):
                if reason := _update(syncing, now, bool(need)):
                    say(f"releasing, because {reason}")
                    break
                due = files.clock.monotonic() + _NEW_PODS
            seen = now
        return Need.RELEASE

    def _begin(self, project: Project, built: State) -> sync.Sync | None:
        """Prepare the pods. If that fails, each change makes a release."""
        wanted, place = [each for each in project.services if each.synced], self.place
        if not wanted:
            hint = "; to see changes within seconds, set metadata.slipway.sync in score.yaml" if self.syncs else ""
            say(f"each saved change makes a release, until Ctrl-C{hint}")
            return None
        client, namespace = place.kubectl.client(), place.kubectl.namespace
        self._sync = syncing = sync.Sync(client, execute.connect(place.kubeconfig), namespace, wanted, built, _progress)
        self._entered |= {*syncing.names}
        say(f"starting pods of {', '.join(syncing.names)} that take saved files")
        try:
            tools = self.tools or one_off.tools_image(place.kubectl, place.note.tools_namespace)
            with self._registries() as registries:
                configured = cache(partial(sync.configuration, registries))
                syncing.begin(place.result("release", fresh=False)["revision"], configured, tools)
        except SlipwayError as error:
            say(error.message)
            self._end()
            say("nothing is synced; each saved change makes a release, until Ctrl-C")
            return None
        for each in wanted:
            if each.unnamed_migration:
                say(f"{each.name}: a synced migration does not run; name its files in metadata.slipway.migrate.files")
            say(f"{each.name}: syncing {', '.join(each.synced.values())}; Ctrl-C brings the release back")
        return syncing

    def _registries(self) -> access.Registries:
        registry, aws = self.place.result("registry", fresh=False), self.place.note.state_backend.get("aws") or {}
        own = {"ca_file": registry["ca_file"], "auth_file": registry["auth_file"], "aws_profile": aws.get("profile")}
        return access.Registries(access.access(access.defaults() | own))

    def _end(self) -> None:
        try:
            if self._sync:
                self._sync.end(self._entered)
        except SlipwayError as error:
            say(f"{error.message}\nTo bring the release back: ./slipway {self.place.inventory.name} deploy")

    @contextmanager
    def _logs(self) -> Iterator[None]:
        """Show new lines during the block. During a release, the terminal belongs to its progress."""
        ended = threading.Event()

        def pause(seconds: float) -> None:
            if ended.wait(seconds):
                raise SystemExit  # ends the thread

        wanted = logs.LogFilter(self.service, since=utc_now(), lines=None)
        reader = logs.Reader(self.place.kubectl, wanted, self.show, say, Clock(sleep=pause))
        thread = threading.Thread(target=reader.follow, args=([], utc_now()), daemon=True)
        thread.start()
        with closing(reader):
            try:
                yield
            finally:
                ended.set()
                thread.join(_NEW_PODS)


def _update(syncing: sync.Sync, now: State, saved: bool) -> str:
    """Return the reason for a release, if a copy does not suffice."""
    try:
        if saved and (lost := syncing.lost()):
            return f"another run has replaced the pods of {', '.join(lost)}"
        syncing.update(now)
    except Unreachable as error:
        say(f"{error.message}; trying again")
    except SlipwayError as error:
        return f"the sync failed: {error.message}"
    except OSError as error:
        return f"{error.filename} can't be read: {error.strerror}"
    return ""


def _progress(line: str) -> None:
    if not isinstance(line, Passing) or os.isatty(2):
        say(line)
