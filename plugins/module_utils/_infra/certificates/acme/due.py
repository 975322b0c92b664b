# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether a certificate must be ordered, by its files, its CA, and the renewal window of its issuer (RFC 9773).

<folder>/acme/<name>.json    the CA's directory, and the renewal window
"""

from __future__ import annotations

import hashlib
import json
from dataclasses import dataclass, replace
from datetime import UTC, datetime, timedelta
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import files
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_json_file
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.client import wait_of
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509 import read
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.acme.certificate_spec import Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.acme.client import Client, content
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry import ari
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import Window
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca.ca import renewal_due
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca.ca_spec import Leaf
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca.held import Held
from cryptography.hazmat.primitives import serialization

_ASK_AGAIN = timedelta(hours=6)  # default of RFC 9773 §4.3.2
_LONGEST = timedelta(days=1)


@dataclass(frozen=True)
class Record:
    """``sha256``: that of the certificate. ``ask_again``: earliest time of the next request for the renewal window."""

    directory: str = ""
    sha256: str = ""
    window: Window | None = None
    ask_again: datetime | None = None

    def to_json(self) -> str:
        window = [stamp(self.window.start), stamp(self.window.end)] if self.window else None
        return json.dumps({"directory": self.directory, "sha256": self.sha256, "window": window, "ask_again": stamp(self.ask_again)})


def record_file(request: Request, leaf: Leaf) -> Path:
    return request.folder / "acme" / f"{leaf.name}.json"


def record(request: Request, leaf: Leaf) -> Record:
    try:
        known = read_json_file(record_file(request, leaf), KEPT)
        window = known["window"]
        found = Window(_moment(window[0]), _moment(window[1]), "") if window else None
        return Record(known["directory"], known["sha256"], found, _moment(known["ask_again"]) if known["ask_again"] else None)
    except (FileNotFoundError, ValueError, KeyError, TypeError):
        return Record()


def keep(request: Request, leaf: Leaf, known: Record) -> None:
    files.make_private_folder(record_file(request, leaf).parent)
    files.write(record_file(request, leaf), known.to_json())


def name_of(pair: Held) -> str | None:
    """Return the certificate's identifier for renewal information and orders."""
    if pair.certificate is None:
        return None
    return ari.certificate_id(read.certificate(pair.certificate.public_bytes(serialization.Encoding.DER)))


def refresh(client: Client, known: Record, pair: Held, now: datetime) -> Record:
    """Update the renewal window in the record. If the issuer does not respond, return the record unchanged."""
    name = name_of(pair)
    assert pair.facts
    if name is None or now >= pair.facts.not_after or (known.ask_again and now < known.ask_again):
        return known
    try:
        place = client.url_of("renewalInfo")
        if not place:
            return known
        answer = client.ask(f"{place.rstrip('/')}/{name}", "renewal information")
        window = ari.window_of(content(answer, "renewal information"), answer.url)
    except SlipwayError:
        return known
    said = answer.header("retry-after")
    wait = min(timedelta(seconds=wait_of(said, now.timestamp())), _LONGEST) if said else _ASK_AGAIN
    return replace(known, window=window, ask_again=now + wait)


def reason_for(pair: Held, leaf: Leaf, request: Request, known: Record, now: datetime) -> str:
    """Return the reason to order a certificate, for the user; "" if the existing one is as requested."""
    facts = pair.facts
    if pair.fault or facts is None:
        return pair.fault or "it does not exist"
    if known.sha256 != facts.sha256:
        return "this module did not order it"
    if known.directory != request.directory:
        return "another CA issued it"
    if (set(facts.dns), set(facts.ip)) != (set(leaf.dns), set(leaf.ip)):
        return "its names changed"
    if facts.not_after - now <= facts.lifetime / 6:
        return "a sixth of its lifetime is left"
    if known.window:
        return "its issuer requests the renewal" if now >= moment_in(known.window, facts.sha256) else ""
    return "a third of its lifetime is left" if renewal_due(facts, now) else ""


def moment_in(window: Window, name: str) -> datetime:
    """Return a renewal time within the window: random, so that the CA's load is distributed (RFC 9773 §4.2), but constant per certificate."""
    part = int.from_bytes(hashlib.sha256(name.encode()).digest()[:4]) / 2**32
    return window.start + (window.end - window.start) * part


def _moment(text: str) -> datetime:
    return datetime.fromisoformat(text).astimezone(UTC)
