# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The open questions of a service, as `metadata.slipway.questions` lists them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable

_GROWING = ("secrets", "egress")
"""The lists to which an answer adds. It replaces all others, such as a command."""


class Topic(Enum):
    """The matters in which a wrong guess does harm in silence. All other mistakes show in the first release."""

    EXPOSURE = "exposure"
    DATA = "data"
    DEBUG = "debug"
    KEYS = "keys"
    PROCESSES = "processes"


@dataclass(frozen=True)
class Answer:
    """``lines``: a part of score.yaml, from its top, to merge into the file. ``do``: work that no such lines can do.

    With neither, the file is right as it is.
    """

    text: str
    lines: Mapping[str, Any] = field(default_factory=dict)
    do: str = ""

    def data(self) -> dict[str, Any]:
        given = {"if": self.text, "add": dict(self.lines), "do": self.do}
        return {key: value for key, value in given.items() if value}


@dataclass(frozen=True)
class Question:
    """``evidence``: the place and what stands there, as in "entry.sh:3 creates it"."""

    topic: Topic
    text: str
    evidence: str
    answers: tuple[Answer, ...]

    def data(self) -> dict[str, Any]:
        answers = [answer.data() for answer in self.answers]
        return {"topic": self.topic.value, "question": self.text, "evidence": self.evidence, "answers": answers}


def read(metadata: Mapping[str, Any]) -> list[Question]:
    """Return the questions of a valid file."""
    return [
        Question(Topic(item["topic"]), item["question"], item.get("evidence", ""), _answers(item)) for item in metadata.get("slipway", {}).get("questions", [])
    ]


def _answers(item: Mapping[str, Any]) -> tuple[Answer, ...]:
    return tuple(Answer(given["if"], given.get("add", {}), given.get("do", "")) for given in item.get("answers", []))


def merged(data: Mapping[str, Any], lines: Mapping[str, Any]) -> dict[str, Any]:
    """Return a score.yaml with the lines of an answer."""
    result = dict(data)
    for key, value in lines.items():
        old = result.get(key)
        if isinstance(old, Mapping) and isinstance(value, Mapping):
            result[key] = merged(old, value)
        elif key in _GROWING and isinstance(old, list):
            result[key] = [*old, *(item for item in value if item not in old)]
        else:
            result[key] = value
    return result


def warning(file: str, questions: Sequence[Question]) -> str:
    texts = " ".join(printable(question.text) for question in questions)
    return f"{file} has open questions, so no environment with a policy takes it: {texts}"


def refuse(by_file: Mapping[str, Sequence[Question]]) -> None:
    """Raise ``InvalidInput`` if a file has questions."""
    listing = [line for file, questions in by_file.items() if questions for line in _listed(file, questions)]
    if listing:
        advice = (
            "Follow one answer of each under metadata.slipway.questions, remove the question, and release the service again (docs/services/own-application.md)"
        )
        raise InvalidInput("\n".join(["an environment with a policy takes no open questions", *listing, advice]))


def _listed(file: str, questions: Sequence[Question]) -> Iterator[str]:
    yield f"{file}:"
    for question in questions:
        evidence = f" ({question.evidence})" if question.evidence else ""
        yield printable(f"  {question.topic.value}: {question.text}{evidence}")
