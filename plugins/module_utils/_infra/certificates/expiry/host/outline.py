# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reduce a kubeconfig to its structure, names and certificates before it leaves its host. Pure.

The host has no parser for YAML. So all punctuation of YAML and JSON stays, and every word is replaced, unless it is a
known key, a name or a path. Embedded files are reduced to their public parts.
"""

from __future__ import annotations

import base64
import re
from typing import NamedTuple

from ansible_collections.slipway.platform.plugins.module_utils._clients.x509 import pem
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.host import public

_PATHS = ("certificate-authority", "client-certificate", "client-key")
_NAMES = ("name", *_PATHS)
_DATA = ("certificate-authority-data", "client-certificate-data", "client-key-data")  # each may have a private key
_OF_THE_TOP = ("apiVersion", "kind", "clusters", "users", "contexts", "current-context", "preferences", "extensions")
_KEYS = (*_OF_THE_TOP, "cluster", "user", *_DATA, *_NAMES)
_LISTS = re.compile(rb"""(?:clusters|users)["']?\s*:""")
_ENTRY = re.compile(rb"""(?:cluster|user)["']?\s*:""")
_LONGEST_NAME, _SHORTEST_KEY = 255, 48  # characters
_TOKEN = re.compile(
    r"""(?P<comment>(?<!\S)\#[^\n]*)
    | (?P<syntax>(?<!\S)(?:---|-|[|>][-+]?|null|[&*]id\d+)(?=[\s,}]|\Z) | (?<=["']):)
    | (?P<word>"(?:\\.|[^"\\])*" | '(?:''|[^'])*' | (?:[^\s,:{}\[\]]|:(?=\S))+) (?P<colon>(?=[ \t]*:))?""",
    re.VERBOSE | re.DOTALL,
)


class Outline(NamedTuple):
    """``paths``: the files that it refers to."""

    text: bytes
    paths: list[str]


def of(data: bytes) -> Outline | None:
    """Return the outline; None if this can't be a kubeconfig."""
    data = public.unmarked(data)
    if not (_LISTS.search(data) and _ENTRY.search(data)):
        return None
    pieces, values = _split(data.decode(errors="replace"))
    paths = []
    for key, places in values:
        written = " ".join(pieces[place] for place in places).strip("\"'")
        if key in _NAMES and _is_name(written):
            paths += [written] if key in _PATHS else []
            continue
        for place in places:
            pieces[place] = ""
        pieces[places[0]] = _without_key(written) if key in _DATA else "x"
    return Outline("".join(pieces).encode(), paths)


def _is_name(written: str) -> bool:
    """People also paste a key where its path belongs."""
    is_encoded = len(written) >= _SHORTEST_KEY and pem.from_base64(written.encode())
    is_pasted = "-----" in written or is_encoded or pem.is_pasted(written)
    return len(written) <= _LONGEST_NAME and not is_pasted


def _split(text: str) -> tuple[list[str], list[tuple[str, list[int]]]]:
    """Return the pieces of the text without comments and unknown keys, and for each key the places of its words."""
    pieces: list[str] = []
    values: list[tuple[str, list[int]]] = [("", [])]
    end = 0
    for token in _TOKEN.finditer(text):
        pieces.append(text[end : token.start()])
        end = token.end()
        if token["colon"] is not None:
            key = token["word"].strip("\"'")
            values.append((key, []))
            pieces.append(token["word"] if key in _KEYS else f'"x{len(values)}"')
        elif token["word"]:
            values[-1][1].append(len(pieces))
            pieces.append(token["word"])
        elif token["syntax"]:
            pieces.append(token["syntax"])
    return [*pieces, text[end:]], [(key, places) for key, places in values if places]


def _without_key(written: str) -> str:
    try:
        content = base64.b64decode("".join(written.replace("\\n", "").split()), validate=True)
    except ValueError:
        return "x"
    return base64.b64encode(public.of(content)).decode() or '""'
