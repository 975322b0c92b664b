# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write a draft as a score.yaml that people like to edit."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import CONTAINER, SLIPWAY, Data, Draft, lines, route_to
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.passwords import unmarked
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import visible
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.questions import merged

_PLAIN = re.compile(
    r"(?!(?:true|false|null|yes|no|on|off|y|n)\Z)[a-z/_][\w./-]*|[0-9]+(?:Mi|Gi|m)|\.|\.env",
    re.IGNORECASE | re.ASCII,
)
_LISTED = re.compile(r"[A-Za-z](?:[A-Za-z0-9_]{0,50}[A-Za-z0-9])?")
_ORDER = ("image", "command", "args", "variables", "files", "volumes", "readinessProbe", "resources")
_OPEN = ("slipway", "manifests", "variants", "ports", "variables", "processes", "files", "volumes")
_WIDTH = 100
_QUESTIONS = (*SLIPWAY, "questions")
_HOW_TO_ANSWER = "Follow one answer of each question, then remove it. An environment with a policy takes none."


def secrets(draft: Draft) -> list[str]:
    """Return the secrets that are only the variable of their name. `metadata.slipway.secrets` is short for those."""
    texts = repr([draft.variables, draft.container, draft.ours])
    uses = {name: f"${{resources.{resource}.value}}" for name, resource in draft.own.items() if _LISTED.fullmatch(name)}
    found = [name for name, text in uses.items() if draft.variables.get(name) == text and texts.count(text) == 1]
    return [name for name in found if draft.own[name] == name.lower().replace("_", "-")]


def to_set(draft: Draft) -> list[str]:
    """Return the names by which people set the secrets."""
    listed = secrets(draft)
    own = [name if name in listed else resource for name, resource in draft.own.items()]
    with_answers = data(draft)["metadata"].get("slipway", {}).get("secrets", [])
    return list(dict.fromkeys([*own, *with_answers]))


def data(draft: Draft) -> Data:
    listed = secrets(draft)
    variables = {name: text for name, text in draft.variables.items() if name not in listed}
    container = {**draft.container, "variables": variables}
    gone = [draft.own[name] for name in listed]
    resources = {name: each for name, each in draft.resources.items() if name not in gone}
    if draft.routed:
        resources |= route_to("http")
    ours = draft.ours | _filled({"secrets": listed})
    found = {
        "apiVersion": "score.dev/v1b1",
        "metadata": _filled({"name": draft.name, "annotations": draft.annotations, "slipway": ours}),
        "service": _filled({"ports": draft.ports or _ports(draft)}),
        "containers": {draft.container_name: _filled({key: container.get(key) for key in _ORDER})},
        "resources": resources,
    }
    for answer in draft.answers:
        found = merged(found, answer.lines)
    if draft.questions:
        found = merged(found, lines(_QUESTIONS, [question.data() for question in draft.questions]))
    return _filled(found)


def _filled(values: Data) -> Data:
    return {key: value for key, value in values.items() if value}


def _ports(draft: Draft) -> Data:
    """Other services keep calling the port that they called in compose."""
    found: Data = {}
    for port, protocol in draft.listens:
        name = "http" if not found and protocol == "TCP" else f"{protocol.lower()}-{port}"
        is_usual = name == "http" and draft.routed and not draft.called and (80, "TCP") not in draft.listens[1:]
        found[name] = {"port": 80, "targetPort": port} if is_usual else {"port": port}
        found[name] |= {"protocol": protocol} if protocol == "UDP" else {}
    return found


def text(draft: Draft) -> str:
    marks = {guess.at: guess.why for guess in draft.guesses}
    parts = ["\n".join(_block((key,), value, marks)) for key, value in data(draft).items()]
    return "# Written by `./slipway init`, and yours from now on.\n" + "\n\n".join(parts) + "\n"


def _block(at: tuple[str, ...], value: Any, marks: Mapping[tuple[str, ...], str]) -> list[str]:
    """``marks``: the reason of each guess, by its keys. It stands above the line that has those keys."""
    key, indent = at[-1], "  " * (len(at) - 1)
    start = f"{indent}{flow(key)}:"
    if at == _QUESTIONS:
        return [f"{indent}# {_HOW_TO_ANSWER}", start, *(f"{indent}  {line}" for line in _questions(value))]
    is_open = len(at) == 1 or key in _OPEN or at[:-1] == CONTAINER[:1]
    if isinstance(value, dict) and (is_open or len(f"{start} {flow(value)}") > _WIDTH):
        rows = [start, *(line for name, child in value.items() for line in _block((*at, name), child, marks))]
        reasons = [marks[at]] if at in marks else []
    else:
        rows = [f"{start} {flow(value)}"]
        reasons = [why for keys, why in marks.items() if keys[: len(at)] == at]
    return [*(f"{indent}# guess: {_on_one_line(why)}" for why in reasons), *rows]


def _questions(questions: Sequence[Data]) -> Iterator[str]:
    for question in questions:
        yield f"- topic: {question['topic']}"
        yield from (f"  {key}: {flow(question[key])}" for key in ("question", "evidence"))
        yield "  answers:" if question["answers"] else "  answers: []"
        for answer in question["answers"]:
            yield f"    - if: {flow(answer['if'])}"
            yield from (f"      {key}: {flow(answer[key])}" for key in ("add", "do") if key in answer)


def _on_one_line(text: str) -> str:
    return "".join(letter if visible(letter) and letter not in "\n\r\t" else "?" for letter in unmarked(text))


def flow(value: Any) -> str:
    """Return a value on one line, which all versions of YAML read alike."""
    if isinstance(value, dict):
        return "{" + ", ".join(f"{flow(key)}: {flow(each)}" for key, each in value.items()) + "}"
    if isinstance(value, list):
        return f"[{', '.join(map(flow, value))}]"
    if isinstance(value, str) and _PLAIN.fullmatch(value):
        return str(value)
    return "".join(each if visible(each) else f"\\U{ord(each):08x}" for each in json.dumps(value, ensure_ascii=False))
