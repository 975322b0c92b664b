# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The requested certificates of an ACME CA. Options are validated before the CA is contacted."""

from __future__ import annotations

import re
import shutil
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca.ca_spec import Leaf, leaf_from

DIRECTORIES = {
    "letsencrypt": "https://acme-v02.api.letsencrypt.org/directory",
    "letsencrypt-staging": "https://acme-staging-v02.api.letsencrypt.org/directory",
}
HTTP, DNS = "http-01", "dns-01"


@dataclass(frozen=True)
class Challenge:
    """The proof method. http-01: ``listen`` (host, port), ``webroot``, or neither if another server answers. dns-01: ``hook`` or ``route53``."""

    type: str = HTTP
    listen: tuple[str, int] | None = None
    webroot: Path | None = None
    hook: tuple[str, ...] = ()
    route53: Mapping[str, Any] | None = None
    settle: float = 0


@dataclass(frozen=True)
class Request:
    """``key_file``: the account's key; None generates one. ``external``: id of an existing customer account, and the file with its key."""

    folder: Path
    directory: str
    certificates: tuple[Leaf, ...] = ()
    challenge: Challenge = field(default_factory=Challenge)
    terms_agreed: bool = False
    contact: tuple[str, ...] = ()
    key_file: Path | None = None
    external: tuple[str, Path] | None = None
    ca_file: Path | None = None
    profile: str = ""
    renew_all: bool = False
    timeout: float = 300

    @property
    def state(self) -> Path:
        """Folder for the account and the orders. Each CA has its own."""
        name = self.directory.partition("://")[2]
        return self.folder / "acme" / re.sub(r"[^a-z0-9.]+", "-", name.lower()).strip("-")

    @classmethod
    def from_params(cls, params: Mapping[str, Any]) -> Request:
        """Convert module arguments. Raise ``InvalidInput``."""
        challenge = _challenge(params["challenge"] or {})
        leaves = tuple(_leaf(entry, challenge) for entry in params["certificates"])
        names = [leaf.name for leaf in leaves]
        for name in names:
            if name == "ca" or name.startswith("ca-") or names.count(name) > 1:
                raise InvalidInput(f"certificate name {name!r} is taken: use each name once; ca and names that begin with ca- are reserved", name=name)
        external = params["external_account"]
        return cls(
            folder=Path(params["path"]),
            directory=_directory(params["directory"]),
            certificates=leaves,
            challenge=challenge,
            terms_agreed=params["terms_agreed"],
            contact=tuple(_contact(each) for each in params["contact"]),
            key_file=_file(params["account_key_file"]),
            external=(external["kid"], Path(external["hmac_key_file"])) if external else None,
            ca_file=_existing(params["ca_file"], "ca_file"),
            profile=params["profile"],
            renew_all=params["renew"] == "all",
            timeout=params["timeout"],
        )


def _directory(text: str) -> str:
    url = DIRECTORIES.get(text, text)
    if urlsplit(url).scheme != "https" or not urlsplit(url).hostname:
        raise InvalidInput(f"directory: {text!r} is neither {' nor '.join(DIRECTORIES)} nor a URL that begins with https://")
    return url


def _contact(text: str) -> str:
    if re.fullmatch(r"[^@\s:]+@[^@\s]+", text):
        return f"mailto:{text}"
    if re.fullmatch(r"[a-z]+:\S+", text):
        return text
    raise InvalidInput(f"contact: {text!r} is not an email address; write it as name@example.com")


def _leaf(entry: Mapping[str, Any], challenge: Challenge) -> Leaf:
    leaf = leaf_from({**entry, "days": 90, "usages": ["server"]})  # placeholders: the CA determines lifetime and usages
    if challenge.type == HTTP and any(name.startswith("*.") for name in leaf.dns):
        raise InvalidInput(f"certificate {leaf.name!r}: wildcards require dns-01 (RFC 8555 §7.1.3); set challenge.type")
    if challenge.type == DNS and leaf.ip:
        raise InvalidInput(f"certificate {leaf.name!r}: IP addresses require http-01 (RFC 8738 §4)")
    return leaf


def _challenge(params: Mapping[str, Any]) -> Challenge:
    kind = params.get("type") or HTTP
    given = {key for key in ("listen", "webroot", "hook", "route53") if params.get(key)}
    foreign = given - ({"listen", "webroot"} if kind == HTTP else {"hook", "route53"})
    if foreign:
        raise InvalidInput(
            f"challenge: {', '.join(sorted(foreign))} can't be used with {kind}; set type to {DNS if kind == HTTP else HTTP}, or omit the option"
        )
    if len(given) > 1:
        raise InvalidInput(f"challenge: {' and '.join(sorted(given))} exclude each other; choose one")
    if kind == DNS and not given:
        raise InvalidInput("challenge: dns-01 needs hook or route53 to write the DNS record")
    hook = tuple(params.get("hook") or ())
    if hook and not shutil.which(hook[0]):
        raise InvalidInput(f"challenge: hook {hook[0]} is not a program on this machine; write its path, and each argument as a separate element")
    webroot = _file(params.get("webroot"))
    if webroot and not webroot.is_dir():
        raise InvalidInput(f"challenge: webroot {webroot} is not a folder")
    return Challenge(kind, _listen(params.get("listen") or ""), webroot, hook, params.get("route53") or None, float(params.get("settle") or 0))


def _listen(text: str) -> tuple[str, int] | None:
    if not text:
        return None
    host, colon, port = text.rpartition(":")
    if not colon or not port.isdecimal() or not 0 < int(port) < 65536:
        raise InvalidInput(f"challenge: listen {text!r} has no port; write :80, 192.0.2.10:80 or [2001:db8::1]:80")
    return host.strip("[]"), int(port)


def _file(text: str | None) -> Path | None:
    return Path(text) if text else None


def _existing(text: str | None, option: str) -> Path | None:
    path = _file(text)
    if path and not path.is_file():
        raise InvalidInput(f"{option} {path} is not a file")
    return path
