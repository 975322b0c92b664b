# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turn a command line into a playbook and its variables, as the table of verbs says."""

from __future__ import annotations

import os
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.verbs import VERBS, Play, Verb, lacking
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli.words import Line

_SHARED = "_SLIPWAY_HOST_FOLDERS"
"""The toolbox sets it for a ./slipway that was typed on the host."""


def call(line: Line) -> tuple[str, dict[str, str]]:
    """Return the playbook and its variables. Paths become absolute, because the playbook runs in the project's folder."""
    verb = VERBS[line.verb]
    play = next(each for each in verb.plays if _fits(each, line))
    if verb.choices and line.words and line.words[0] not in verb.choices:
        raise InvalidInput(f"{line.verb} does not know `{line.words[0]}`; {did_you_mean(line.words[0], verb.choices)}")
    if play.word != "service" and "" in line.words:  # such as an unset variable of a script, which must not select another playbook
        raise InvalidInput(f"{line.verb} got an empty word; write ./slipway {line.environment} {line.verb} {verb.usage}")
    variables = {**play.fixed, **({play.word: ",".join(line.words)} if any(line.words) else {}), **_options(verb, play, line)}
    if need := lacking(play, variables):
        raise InvalidInput(_needs(verb, play, line, need))
    for name in line.options:
        if (other := verb.options[name].beside) and other not in line.options:
            wanted = f"--{other} {verb.options[other].value}".strip()
            raise InvalidInput(f"--{name} has no effect without --{other}: add {wanted}, or leave it out")
    return play.playbook, variables


def _needs(verb: Verb, play: Play, line: Line, need: str) -> str:
    """Return the error for a missing word or option."""
    if need != play.word:  # an example would lack the other options, and one of them, such as --lift, may reverse the command
        return f"{line.verb} needs --{need} {verb.options[need].value}: add it to your command"
    example = verb.examples[0].format(service="SERVICE")
    return f"{line.verb} needs {verb.usage.strip('[]')}, as in: ./slipway {line.environment} {example}"


def _fits(play: Play, line: Line) -> bool:
    return (not play.switch or play.switch in line.options) and bool(play.word or not any(line.words))


def _options(verb: Verb, play: Play, line: Line) -> dict[str, str]:
    taken, found, setters = verb.variables(play), {}, dict[str, str]()
    for name, value in line.options.items():
        option = verb.options[name]
        if name == play.switch:
            continue
        if name not in taken:
            word = verb.usage.strip("[]")
            raise InvalidInput(f"{line.verb} takes --{name} only {'without' if play.word else 'with'} a {word}: leave it out, or see --help")
        if setters.setdefault(taken[name], name) != name:
            raise InvalidInput(f"write either --{setters[taken[name]]} or --{name}")
        found[taken[name]] = absolute(value) if option.is_path else value if option.value else option.means
    return found


def absolute(path: str) -> str:
    """Unlike ``Path.expanduser``, this keeps a `~name` of nobody as it is."""
    whole = Path(os.path.expanduser(path)).absolute()  # noqa: PTH111
    if shared := os.environ.get(_SHARED):
        _refuse_unshared(whole, shared.split("\n"))
    return str(whole)


def _refuse_unshared(path: Path, shared: list[str]) -> None:
    """In the toolbox, a file outside of the host's shared folders would be missing, or end with the container."""
    visible = (*shared, "/run/toolbox", f"{Path.home()}/.slipway")
    if not path.is_relative_to("/dev") and not any(path.resolve().is_relative_to(folder) for folder in visible):
        remedy = "choose a path in the project, or name its folder in SLIPWAY_TOOLBOX_FOLDERS"
        raise InvalidInput(f"the toolbox does not see {path} of your machine: {remedy}")
