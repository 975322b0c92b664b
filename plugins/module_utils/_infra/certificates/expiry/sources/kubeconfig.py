# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the certificates in a kubeconfig: those of cluster authorities and of users. Users with tokens, plug-ins or passwords have none."""

from __future__ import annotations

import base64
import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import yaml as _yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KUBECONFIG, Unreadable
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509 import pem
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.host import public
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import ObservedCertificate, Problem
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.sources import content, paths

_LISTS = re.compile(rb"""^["']?(?:clusters|users)["']?\s*:""", re.MULTILINE)
_BEGINNING = re.compile(rb"""(?:\s|#[^\n]*\n|---|\{)*["']?(?:apiVersion|kind|clusters|users|contexts|current-context|preferences|extensions)["']?\s*:""")
_WITHHELD = "(the content of a file)"

Read = Callable[[Path], bytes]


@dataclass(frozen=True)
class Reference:
    """The location of a certificate in a kubeconfig. ``kind``: cluster or user. ``name``: its name. ``data``: inline base64. ``path``: a separate file.

    ``key``: the location of a user's private key.
    """

    kind: str
    name: str
    data: str = field(default="", repr=False)
    path: str = ""
    key: Reference | None = field(default=None, compare=False)


@dataclass(frozen=True)
class Server:
    """The API server of a context. ``server_name``: the name to request; "" for that of the URL. ``verified``: whether clients verify its certificate."""

    context: str
    url: str
    server_name: str = ""
    proxy: str = ""
    verified: bool = True


def looks_like(data: bytes) -> bool:
    """Return whether kubectl accepts it as a kubeconfig, which need not contain ``kind: Config``. Invalid YAML is recognized by its beginning."""
    data = public.unmarked(data)
    begins = bool(_BEGINNING.match(data))
    if not (b"clusters" in data or b"users" in data) or not (begins or _LISTS.search(data)):
        return False
    try:
        whole = _loaded(data)
    except ValueError:
        return begins
    return any(True for kind in ("cluster", "user") for _ in _entries(whole, kind))


def references(data: bytes, context: str | None = None) -> list[Reference]:
    """Return the locations of the certificates. ``context``: only those of this context ("" for the current one). Raise ``ValueError``."""
    whole = _loaded(data)
    chosen = _chosen(whole, context)
    found = []
    for kind, prefix in (("cluster", "certificate-authority"), ("user", "client-certificate")):
        for name, entry in _entries(whole, kind):
            if chosen is not None and chosen.get(kind) != name:
                continue
            if certificate := _reference(kind, name, entry, prefix):
                found.append(replace(certificate, key=_reference(kind, name, entry, "client-key")))
    return found


def _reference(kind: str, name: str, entry: Mapping[str, Any], prefix: str) -> Reference | None:
    inline, path = entry.get(f"{prefix}-data"), entry.get(prefix)  # as in kubectl, data takes precedence over a path
    if path and not inline and pem.is_pasted(str(path)):  # messages quote a path
        return Reference(kind, name, path=_WITHHELD)
    return Reference(kind, name, str(inline or ""), "" if inline else str(path)) if inline or path else None


def server(data: bytes, context: str = "") -> Server | None:
    """Return the API server of a context ("" for the current one); None if there is none. Raise ``ValueError``."""
    whole = _loaded(data)
    cluster = (_chosen(whole, context) or {}).get("cluster")
    entry = next((entry for name, entry in _entries(whole, "cluster") if name == cluster), {})
    if not entry.get("server"):
        return None
    return Server(
        context=str(context or whole.get("current-context")),
        url=str(entry["server"]),
        server_name=str(entry.get("tls-server-name") or ""),
        proxy=str(entry.get("proxy-url") or ""),
        verified=not entry.get("insecure-skip-tls-verify"),
    )


def found(
    data: bytes,
    row: ObservedCertificate,
    folder: Path,
    context: str | None = None,
    read: Read = paths.content,
) -> Iterator[ObservedCertificate]:
    """Yield the rows of a kubeconfig. ``row``: that of the file, without certificates. ``folder``: the base of relative paths."""
    try:
        named = references(data, context)
    except ValueError as error:
        yield replace(row, problems=(Problem("damaged", str(error)),))
        return
    for each in named:
        labels = {**row.labels, "kind": each.kind, "key": each.name}
        yield from _of(each, replace(row, name=f"{row.name} {each.kind} {each.name}", labels=labels), folder, read)


def _of(reference: Reference, row: ObservedCertificate, folder: Path, read: Read) -> Iterator[ObservedCertificate]:
    try:
        parsed = content.parse(_data(reference, folder, read))
    except ValueError:  # also raised for non-ASCII characters
        yield replace(row, problems=(Problem("damaged", f"the certificate of its {reference.kind} {reference.name} is not valid base64"),))
    except paths.Unreadable as error:
        yield replace(row, problems=(Problem(error.code, f"it refers to {folder / reference.path}: {error}"),))
    else:
        yield from content.rows(_with_key(parsed, reference.key, folder, read) if reference.key else parsed, row)


def _with_key(parsed: content.Content, key: Reference, folder: Path, read: Read) -> content.Content:
    try:
        private = content.parse(_data(key, folder, read))
    except ValueError:
        private = content.Content("")
    except paths.Unreadable:
        private = content.LOCKED  # often only its owner may read it
    return parsed.with_key(private, key.path or "client-key-data")


def _data(reference: Reference, folder: Path, read: Read) -> bytes:
    return base64.b64decode("".join(reference.data.split()), validate=True) if reference.data else read(folder / reference.path)


def _loaded(data: bytes) -> Mapping[str, Any]:
    try:
        loaded = _yaml.read_one(public.unmarked(data), "it", KUBECONFIG)
    except Unreadable:
        raise ValueError("it begins like a kubeconfig, but is not valid YAML") from None
    return loaded if isinstance(loaded, Mapping) else {}


def _chosen(whole: Mapping[str, Any], context: str | None) -> dict[str, Any] | None:
    if context is None:
        return None
    name = context or whole.get("current-context")
    chosen = next((entry for each, entry in _entries(whole, "context") if each == name), {})
    return {kind: chosen.get(kind) for kind in ("cluster", "user")}


def _entries(whole: Mapping[str, Any], kind: str) -> Iterator[tuple[str, Mapping[str, Any]]]:
    listed = whole.get(f"{kind}s")
    for each in listed if isinstance(listed, list) else ():
        if isinstance(each, Mapping) and isinstance(each.get(kind), Mapping):
            name = str(each.get("name", ""))
            yield _WITHHELD if pem.is_pasted(name) else name, each[kind]
