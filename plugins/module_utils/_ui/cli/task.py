# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps ``inventory_cache`` and ``one_off``."""

from __future__ import annotations

import shlex
import subprocess
from collections import deque
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import one_of
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, InvalidInput, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kubectl import Kubectl, lines
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.inputs import score_file
from ansible_collections.slipway.platform.plugins.module_utils._environment.inventory import constants
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import DEFAULTS
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.inventory_cache import Note
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli import pod
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli.one_off import Plan, started

_KEPT_LINES, _KEPT_CHARACTERS = 1000, 10_000
_OF_PROMOTIONS = ("from", "to", "ca_file", "auth_file")


@dataclass(frozen=True)
class Noted:
    changed: ClassVar[bool] = False  # only an answer


@dataclass(frozen=True)
class Ran:
    change: str
    image: str
    output: list[str] = field(default_factory=list)
    changed: ClassVar[bool] = True


def inventory_cache(
    params: dict[str, Any],
    check_mode: bool,
    progress: Progress,
    variables: Mapping[str, Any],
    plugins: Sequence[str] | None,
) -> Noted:
    """``variables``: those of the task, not yet evaluated. ``plugins``: the folders in which a plugin could set more.

    It is None if Ansible has other sources of variables than files.
    """
    constant = constants.are_constant([*DEFAULTS, *(f"promotion_{name}" for name in ("policy", *_OF_PROMOTIONS))], variables)
    sources = [*params["files"], *plugins] if constant and plugins is not None else None
    if params["state_backend"] and not check_mode:
        policy = str(Path(params["policy"]).absolute())
        scores = [str(score_file(each, Path(params["project_dir"] or ""))) for each in params["sources"]]
        promotion = {name: str(params["promotion"].get(name, "")) for name in (*_OF_PROMOTIONS, "aws_profile")}
        note = Note(params["state_backend"], policy, params["services"], params["tools_namespace"], sources, scores=scores)
        replace(note, promotion=promotion).write(Path(params["path"]))
    return Noted()


def one_off(params: dict[str, Any], check_mode: bool, progress: Progress) -> Ran:
    words = _words(params["command"])
    if params["deadline"] < 1:
        raise InvalidInput(f"deadline is {params['deadline']}: give the seconds after which the command is stopped, such as 3600")
    if not Path(params["kubeconfig"]).is_file():
        raise NotFound("the environment has no cluster yet, or this machine has no kubeconfig for it: run `site.yml` or slipway.platform.access first")
    kubectl = Kubectl.find(Path(params["kubeconfig"]), params["namespace"], progress)
    service = one_of("service", params["service"], {labels.of(each)[labels.NAME] for each in kubectl.items("deployments", labels.selector(""))})
    plan = Plan.of(kubectl, service, params["process"], params["tools"], params["tools_namespace"])
    if check_mode:
        return Ran(plan.action(words), plan.container["image"])
    output: deque[str] = deque(maxlen=_KEPT_LINES)
    with started(kubectl, plan, params["deadline"], progress) as container:
        argv = kubectl.argv("exec", *container, "--", *pod.command(words))
        with subprocess.Popen(argv, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as process:
            assert process.stdout
            for line in lines(process.stdout):
                progress(line)
                output.append(line[:_KEPT_CHARACTERS])
    if status := process.returncode:
        raise CommandFailed(f"{words[0]} ended with status {status}; its output is above", rc=status, output=list(output), slipway_exit_status=status)
    return Ran(plan.action(words), plan.container["image"], list(output))


def _words(command: Any) -> list[str]:
    advice = """write it as -e "command='python manage.py migrate'", or as a list of texts"""
    try:
        words = shlex.split(command) if isinstance(command, str) else command
    except ValueError as error:
        raise InvalidInput(f"command can't be split into words ({error}): {advice}") from None
    if not (words and isinstance(words, list) and all(isinstance(word, str) and "\0" not in word for word in words)):
        raise InvalidInput(f"command is missing, or has something other than words: {advice}")
    return words
