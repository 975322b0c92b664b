# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find credentials in texts, and keep them out of a repository, which keeps what it once had. Messages name their places, never their values."""

from __future__ import annotations

import base64
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object

_REFERENCE = r"\$[({]|\$[A-Z_]+\b|[{<*]|%[s(]"
"""The beginning of a placeholder, such as $(DB_PASSWORD), which Kubernetes fills in from a Secret."""
_PARAMETER = r"(?i:password|pwd|(?:\w+[_-])?(?:token|secret)|api[_-]?key|sig|x-amz-signature)"
_SHAPES = {
    "a password in a URL": re.compile(rf"://[^\s/:@\"']*:(?!{_REFERENCE}|\d+[,;])[^\s/\"']+@"),
    "a credential in the parameters of a URL": re.compile(rf"://[^\s?;\"']+[?;](?:[^\s&;]*[&;])*?{_PARAMETER}=(?!{_REFERENCE})[^\s&;\"']+"),
    "a password in a connection string": re.compile(  # of .NET, libpq and Go's driver for MySQL
        rf"(?:\w; ?(?:Password|Pwd|PWD|AccountKey|SharedAccessKey)|\b(?:host|user|dbname)=[\w.-]+ (?:\w+=\S+ )*password)=(?!{_REFERENCE})[^\s;]+"
        rf"|\w:(?!{_REFERENCE})[^\s:]+@tcp\("
    ),
    "a private key": re.compile(r"-----BEGIN [A-Z ]*PRIVATE KEY[A-Z ]*-----(?:\s|\\n)+[\w+/][^-]*"),
    "an access token": re.compile(
        r"\b(?:gh[pousr]_|github_pat_|glpat-|gldt-|xox[abp]-|[sr]k_live_|hvs\.)[\w-]{16,}|hooks\.slack\.com/services/[\w/]{20,}|\bBearer [\w.~+/=-]{20,}"
    ),
}
_NAMED = re.compile(
    r"(?i:password|passwd|[_-]pass|secret|token|(?:api|secret|access|private)[_-]?key)[\"']? ?[:=] ?[\"']?+"
    rf"(?!/|(?:true|false|null)\b|{_REFERENCE})[^\s\"'(\[]++(?![(\[])"
)
"""A setting with the name of a credential and a literal value: no path, placeholder or call."""
_ADDRESS = re.compile(r"(?P<scheme>[A-Za-z][\w+]*://)(?:(?P<login>.*)@)?(?P<place>[^?#]*)(?:[?#].*)?", re.DOTALL)
_NAMES_IN_ADDRESSES = ("dev.azure.com/", "bitbucket.org/")  # the addresses that they show have the name of an account
_DISTINCT = 8  # a shorter text may well be part of another by chance
_ADVICE = "give it to the service as a secret (docs/values.md, slipway_secrets)"


def without_login(repository: str) -> str:
    """Return the address of a repository without its credential. Over HTTP, a token may stand in the place of the name."""
    found = _ADDRESS.fullmatch(repository)
    if not found:
        return repository
    name = (found["login"] or "").partition(":")[0]
    needed = "ssh" in found["scheme"].lower() or (name == found["login"] and len(name) < 40 and found["place"].startswith(_NAMES_IN_ADDRESSES))
    return f"{found['scheme']}{f'{name}@' if name and needed else ''}{found['place']}"


def as_url(repository: str) -> str:
    """Return the address of a repository with a scheme, also if it has the short form of SSH."""
    short = re.fullmatch(r"([\w.-]+@[\w.-]+):/?(.+)", repository)
    return f"ssh://{short[1]}/{short[2]}" if short else repository


def shape(text: str) -> str:
    """Return the kind of credential that a text contains by its form, or ""."""
    return next((kind for kind, pattern in _SHAPES.items() if pattern.search(text)), "")


def named(name: str, value: str) -> bool:
    """Tell whether a variable has the name of a credential and a literal value."""
    return _NAMED.match(f"secret={value}") is not None and _NAMED.search(f"{name}=x") is not None


def check(manifests: Sequence[Object], encrypted: Sequence[str]) -> list[str]:
    """Raise ``InvalidInput`` for all texts that are credentials by their form, or ``encrypted``. Return warnings for those that only have the name of one."""
    refused, warnings = [], []
    for manifest in manifests:
        owner = f"{manifest['kind']} {manifest['metadata']['name']}"
        for path, text in texts(manifest, ()):
            found = list(filter(None, [shape(text)]))
            if any(value in text if len(value) >= _DISTINCT else value == text and path[0] == "data" for value in encrypted if value):
                found.append("a value that the inventory encrypts")
            if found:
                refused.append(f"{owner} has {found[0]} in {'.'.join(path)}")
            elif _NAMED.search(f"{path[-1]}={text}" if path[0] == "data" else text):
                warnings.append(f"{owner} may have a credential in {'.'.join(path)}, which is written to the repository; if so, {_ADVICE}")
    if refused:
        raise InvalidInput(f"a repository must hold no credential, but {'; '.join(refused)}: {_ADVICE}")
    return warnings


def hidden(text: str) -> str:
    """Return the text without credentials, for the differences to a file that an earlier version wrote."""
    text = re.sub(r"(?<=repoURL: )(['\"]?)(\S+)", lambda found: found[0] if without_login(found[2]) == found[2] else "(hidden)", text)
    for pattern in _SHAPES.values():
        text = pattern.sub("(hidden)", text)
    return text


def texts(value: Any, path: tuple[str, ...]) -> Iterator[tuple[tuple[str, ...], str]]:
    """Yield each text in a value, with the keys that lead to it."""
    if isinstance(value, Mapping | list):
        for key, inner in value.items() if isinstance(value, Mapping) else enumerate(value):
            yield from texts(inner, (*path, str(key)))
    elif isinstance(value, str):
        yield path, base64.b64decode(value).decode(errors="replace") if path[0] == "binaryData" else value
