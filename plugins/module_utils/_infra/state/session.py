# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An environment as the verbs need it: its playbooks, its cluster, the results of its roles, and the question before a change."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
import tempfile
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path
from typing import Any, TextIO

from ansible_collections.slipway.platform.plugins.module_utils._base import own_playbooks
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import utc_now
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import one_of
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, InvalidInput, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_json_file
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress, printable
from ansible_collections.slipway.platform.plugins.module_utils._base.verbs import FLAGS, flags
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kubectl import Kubectl
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import inventory_cache
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.change import Change
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.guest import BORROWED

OWN_KUBECONFIG = "SLIPWAY_KUBECONFIG"
_CONFIRM = "--confirm {} right after the verb"


def show(text: str, stream: TextIO | None = None) -> bool:
    """Print to standard output or ``stream``. If its reader has ended, return False, and go on as a playbook does."""
    try:
        print(f"{text}\n", end="", file=stream, flush=True)  # one write, since threads may print at once
    except OSError as error:
        os.dup2(os.open(os.devnull, os.O_WRONLY), (stream or sys.stdout).fileno())
        if not (stream or isinstance(error, BrokenPipeError)):
            raise CommandFailed(f"the output can't be written: {error.strerror}") from None
        return False
    return True


def own_kubeconfig() -> Path | None:
    """Return the kubeconfig that a person uses instead of the inventory's, such as that of the single sign-on."""
    if not (own := os.environ.get(OWN_KUBECONFIG)):
        return None
    if not Path(own).expanduser().is_file():
        raise InvalidInput(f"{OWN_KUBECONFIG} names {own}, which is no file")
    return Path(own).expanduser().absolute()


def inventories(project: Path) -> dict[str, Path]:
    """Return the inventory of each environment, relative to the project; the short link if there is one."""
    found = [path.parent for path in project.glob("inventories/*/hosts*")]
    return {each.name: Path(each.name) if (project / each.name).resolve() == each.resolve() else each.relative_to(project) for each in found}


def named_services(project: Path, known: Mapping[str, Path], environment: str, ansible: str = "") -> list[str]:
    """Return the services of an environment, as far as they are known without Ansible. That will do for examples and completion."""
    if environment not in known:
        return []
    found = inventory_cache.Cache(project, known[environment], ansible).read()
    names = found.services if found else inventory_cache.written_services(project / known[environment])
    return [name for name in names if re.fullmatch(r"[a-z0-9][a-z0-9-]*", name)]


@dataclass
class EnvironmentSession:
    """``confirm``: the answer from the command line.

    ``limited``: why the caller may not read the state, once its published copy has been fetched instead.
    """

    project: Path
    ansible: str
    inventory: Path
    confirm: str | None
    progress: Progress = lambda _line: None
    limited: str = ""
    _read_note: inventory_cache.Note | None = field(default=None, init=False, compare=False)

    def playbook(self, name: str, variables: Mapping[str, str]) -> list[str]:
        """Return the command for a playbook, to be run in the project. Ansible would evaluate the variables as templates, unless they are marked."""
        marked = {key: {"__ansible_unsafe": value} for key, value in variables.items() if key not in FLAGS}
        return [self.ansible, self._playbook_for(name), "-i", str(self.inventory), *(["-e", json.dumps(marked)] if marked else []), *flags(variables)]

    def _playbook_for(self, name: str) -> str:
        if own := own_playbooks.find(self.project, name):
            return own.path.name
        if other := own_playbooks.named(self.project, name):
            self.progress(f"{other.name} does not run, since it does not import slipway.platform.{name}")
        return f"slipway.platform.{name}"

    @cached_property
    def note(self) -> inventory_cache.Note:
        return self._read_note or self.read_note()

    def read_note(self) -> inventory_cache.Note:
        """Threads call this: in Python 3.11, all instances share the lock of a cached property."""
        cache = inventory_cache.Cache(self.project, self.inventory, self.ansible)
        self._read_note = cache.read() or cache.renew(self._ask_ansible)
        return self._read_note

    def _ask_ansible(self) -> inventory_cache.Note:
        self.progress(f"reading the inventory {self.inventory}")
        with tempfile.TemporaryDirectory() as folder:  # a command beside this one may get another answer
            path = Path(folder, "door.json")
            argv = self.playbook("access", {"door": str(path)})
            done = subprocess.run(argv, cwd=self.project, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
            if not done.returncode and (found := inventory_cache.load(path)):
                return found
        raise CommandFailed(f"the inventory {self.inventory} can't be used:\n{done.stdout.decode(errors='replace').strip()}")

    def service(self, word: str) -> str:
        return one_of("service", word, self.note.services)

    @cached_property
    def kubeconfig(self) -> Path:
        if own := own_kubeconfig():
            return own
        path = self.project / str(self.note.state_backend["kubeconfig"])
        unknown = "" if path.exists() else self._fetch()
        if not path.exists():
            create = f"./slipway {self.inventory.name} deploy"
            raise NotFound(unknown or f"{self.inventory.name} has no cluster yet, or {path} is missing; to create the environment, run: {create}")
        return path

    @cached_property
    def kubectl(self) -> Kubectl:
        return Kubectl.find(self.kubeconfig, self.note.state_backend["services_namespace"], self.progress)

    def result(self, role: str, fresh: bool = True) -> dict[str, Any]:
        """Return the last result of a role, or {} if it never ran. Without ``fresh``, this machine's copy will do, which is a second faster."""
        folder, host = self.project / self.note.state_backend["state_dir"], self.note.state_backend.get("host")
        path = (folder.parent / host if host and f"{role}_result" in BORROWED else folder) / f"results/{role}_result.json"
        unknown = self._fetch() if fresh or not path.exists() else ""
        if unknown and not path.exists():
            raise NotFound(unknown)
        return dict(read_json_file(path, KEPT)[path.stem]) if path.exists() else {}

    def check_confirm(self) -> None:
        """Refuse an answer that names another environment, also where nothing would ask: the user meant that one."""
        if self.confirm not in (None, self.inventory.name):
            Change(self.note.state_backend["environment"], Path(self.note.policy), "").check(self.confirm or "", _CONFIRM)

    def ask(self, action: str) -> str:
        """Return the environment's name if it has a policy and the user has confirmed the action, or "" if it has none."""
        change = Change(self.note.state_backend["environment"], Path(self.note.policy), printable(action))
        if not change.guarded:
            return ""
        change.check(_typed(change.question) if self.confirm is None else self.confirm, _CONFIRM)
        return change.environment

    def consent(self, action: str) -> None:
        """Ask and record, for a verb without a playbook."""
        if environment := self.ask(action):
            from ansible_collections.slipway.platform.plugins.module_utils._infra.state import confirmation, task
            from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store

            store = Store.of(self.note.state_backend | {"kubeconfig": self.kubeconfig})
            confirmation.record(store, environment, printable(action), task.caller(), utc_now())

    def _fetch(self) -> str:
        """Fetch the kubeconfig and the results as a playbook does. Return the reason if that fails."""
        from ansible_collections.slipway.platform.plugins.module_utils._infra.state import state
        from ansible_collections.slipway.platform.plugins.module_utils._infra.state.backend import StateBackend

        state_backend = self.note.state_backend | {key: self.project / self.note.state_backend[key] for key in ("kubeconfig", "state_dir")}
        state_backend |= {"kubeconfig": self.kubeconfig} if os.environ.get(OWN_KUBECONFIG) else {}
        fetched = state.fetch(StateBackend.of(state_backend))
        self.limited = fetched.limited
        return fetched.unknown


def _typed(question: str) -> str:
    """Ask on the terminal, because standard input may carry a dump. Without a terminal, the answer is empty."""
    if os.isatty(0) or os.isatty(2):
        with suppress(OSError), Path("/dev/tty").open("r+b", buffering=0) as terminal:
            terminal.write(f"{question}: ".encode())
            return terminal.readline().decode(errors="replace")
    return ""
