# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Calls with AWS's answers, in a file that people can share: without secrets, account numbers, public addresses and mail addresses."""

from __future__ import annotations

import ipaddress
import json
import re
from collections.abc import Iterable, Sequence
from dataclasses import asdict, dataclass
from datetime import datetime
from pathlib import Path
from typing import Any
from urllib.parse import unquote

from simulator import files

FORMAT = 1
_ACCOUNT = re.compile(r"(?<![0-9A-Za-z])\d{12}(?![0-9A-Za-z])")
_ADDRESS = re.compile(r"(?<![\d.])(?:\d{1,3}\.){3}\d{1,3}(?![\d.])")
_MAIL = re.compile(r"[\w.+-]+@[\w-]+(?:\.[\w-]+)+")


class ProofError(Exception):
    """A proof can't begin, continue or be read. The message gives the user the reason."""


@dataclass(frozen=True)
class Exchange:
    """A call with its answer. ``at``: seconds since the first call. ``error``: AWS's error code, or "". ``answer``: keyed by the model's names."""

    at: float
    service: str
    region: str
    operation: str
    parameters: dict[str, Any]
    error: str
    answer: dict[str, Any]


@dataclass(frozen=True)
class Recording:
    """Calls in their order. ``began``: the start of the recording, timezone-aware."""

    began: datetime
    exchanges: Sequence[Exchange]


@dataclass(frozen=True)
class Difference:
    """A difference between AWS and the simulator. ``place``: a member of the answer, such as ``cluster.status``; "" for the whole answer."""

    operation: str
    place: str
    problem: str

    def __str__(self) -> str:
        return f"{self.operation}: {self.place} {self.problem}".replace(":  ", ": ")


def write(path: Path, region: str, steps: Sequence[dict[str, Any]], recording: Recording, differences: Iterable[Difference]) -> None:
    content = {
        "format": FORMAT,
        "region": region,
        "began": recording.began.isoformat(timespec="seconds"),
        "steps": list(steps),
        "differences": [asdict(each) for each in differences],
        "exchanges": [_readable(asdict(each)) for each in recording.exchanges],
    }
    files.write(path, f"{anonymous(json.dumps(content, indent=1, default=str))}\n")


def read(path: Path) -> Recording:
    """Return the calls of a file. Raises ``ProofError``."""
    try:
        content = json.loads(path.read_text())
        if content["format"] != FORMAT:
            raise ProofError(f"{path} has format {content['format']}, and this version reads format {FORMAT}")
        return Recording(datetime.fromisoformat(content["began"]), [Exchange(**each) for each in content["exchanges"]])
    except OSError as error:
        raise ProofError(f"{path} can't be read: {error.strerror}") from None
    except (ValueError, KeyError, TypeError):
        raise ProofError(f"{path} is not a recording of scripts/prove-on-aws") from None


def _readable(value: Any) -> Any:
    """Decode the policies that IAM URL-encodes in its answers. The encoding would hide their accounts and addresses from ``anonymous``."""
    if isinstance(value, dict):
        return {key: _readable(each) for key, each in value.items()}
    if isinstance(value, list):
        return [_readable(each) for each in value]
    return unquote(value) if isinstance(value, str) and value.startswith("%7B") else value


def anonymous(text: str) -> str:
    """Replace values that identify an account or a person. Equal values get the same placeholder, so that the calls still fit together."""
    accounts, addresses = _Words("{:012d}"), _Words("203.0.113.{}")
    text = _MAIL.sub("somebody@example.com", text)
    text = _ACCOUNT.sub(lambda found: accounts.instead_of(found[0]), text)
    return _ADDRESS.sub(lambda found: addresses.instead_of(found[0]) if _is_public(found[0]) else found[0], text)


class _Words:
    """Placeholders for values, numbered in order of first use."""

    def __init__(self, pattern: str) -> None:
        self._pattern, self._known = pattern, dict[str, str]()

    def instead_of(self, word: str) -> str:
        return self._known.setdefault(word, self._pattern.format(len(self._known) + 1))


def _is_public(text: str) -> bool:
    try:
        return ipaddress.ip_address(text).is_global
    except ValueError:
        return False
