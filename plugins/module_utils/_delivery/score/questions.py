# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The open questions of a service, as `metadata.slipway.questions` lists them."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import Enum
from typing import Any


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
