# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A local CA and the certificates that it signs, stored as files.

    <folder>/ca.crt       the root that clients trust                   0644
    <folder>/ca.key       its key                                       0600
    <folder>/<name>.crt   certificate and intermediates, not the root   0644   (clients ignore a root in the chain: RFC 8446 §4.4.2)
    <folder>/<name>.key   its key, new at each renewal                  0600

A renewed authority keeps its key and its subject, so its certificates and clients that trust an older ca.crt keep working. To replace the key, use a
rotation (``rotation``); meanwhile ca.crt contains two roots.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import files, lock
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import utc_now
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca import held, issue, rotation
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca.ca_spec import BACKDATED, Leaf, Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca.certificate import Certificate, describe, permits, public_key_sha256
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca.held import Held
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca.report import Result, entry, text
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca.rotation import CaSet
from cryptography import x509

Clock = Callable[[], datetime]
_LOCK_SECONDS = 60.0  # issuing an authority and its certificates takes a few seconds
_STEPS = {
    "begin": "a new CA is now trusted as well",
    "switch": "the new CA now signs",
    "end": "the previous CA is no longer trusted",
}


def ensure(request: Request, now: Clock = utc_now, check_mode: bool = False) -> Result:
    """Ensure that the folder contains the authority and every certificate. Renew when a third of the lifetime is left or the request changed."""
    if check_mode:
        return _ensure(request, now(), write=False)
    request.folder.mkdir(parents=True, exist_ok=True, mode=0o700)
    # Roles that run in parallel share one authority, so the second one waits for the first.
    with lock.held(request.folder / ".lock", seconds=_LOCK_SECONDS):
        return _ensure(request, now(), write=True)


def renewal_due(certificate: Certificate, now: datetime) -> bool:
    """Tell whether a third of the lifetime, or less, is left."""
    return certificate.not_after - now <= certificate.lifetime / 3


def plan_ca(pair: Held, request: Request, now: datetime) -> tuple[str, tuple[str, ...]]:
    """Return the reason to (re)issue the root ("" if there is none) and its name constraint, which can only be widened."""
    facts = pair.facts
    current = facts.permitted if facts else request.permitted
    wanted: set[str] = set(current) | set(request.permitted) if current and request.permitted else set()
    if wanted:
        # Names without a dot are always private, but RFC 5280 has no subtree for all of them, so permit each by itself.
        wanted |= {name for leaf in request.certificates for name in leaf.dns if "." not in name}
        for leaf in request.certificates:
            for name in (*leaf.dns, *leaf.ip):
                if not permits(tuple(wanted), name):
                    raise InvalidInput(f"certificate {leaf.name!r}: the local CA may not sign for {name}; add it or its domain to permitted", name=name)
    permitted = tuple(sorted(wanted))
    if facts is None:
        return "it does not exist", permitted
    if permitted != facts.permitted:
        return "it may sign for more names", permitted
    return ("a third of its lifetime is left" if renewal_due(facts, now) else ""), permitted


def plan_leaf(pair: Held, leaf: Leaf, issuer: x509.Certificate | None, now: datetime) -> str:
    """Return the reason to issue a certificate, for the user; "" if it is as requested."""
    facts = pair.facts
    if pair.fault or facts is None or pair.certificate is None:
        return pair.fault or "it does not exist"
    if issuer is None or not issue.signed_by(pair.certificate, issuer):
        return "another CA signed it"
    if (set(facts.dns), set(facts.ip)) != (set(leaf.dns), set(leaf.ip)):
        return "its names changed"
    if set(facts.usages) != set(leaf.usages):
        return "its usages changed"
    # Dates in a certificate are whole seconds.
    if abs(facts.lifetime - timedelta(days=leaf.days)) > timedelta(seconds=2) and facts.not_after < issuer.not_valid_after_utc:
        return "its lifetime changed"
    return "a third of its lifetime is left" if renewal_due(facts, now) else ""


def _ensure(request: Request, now: datetime, write: bool) -> Result:
    folder = request.folder
    before = rotation.read(folder)
    reason, permitted = plan_ca(before.current, request, now)
    renewed = replace(before, current=_new_ca(before.current.key, request, permitted, now)) if reason else before
    after = rotation.advance(renewed, request.rotation, lambda: _new_ca(None, request, permitted, now))
    if after.next.facts and after.next.facts.permitted != permitted:
        after = replace(after, next=_new_ca(after.next.key, request, permitted, now))
    if write:
        rotation.write(folder, after)
    root, key = after.current.certificate, after.current.key
    assert root is not None
    assert key is not None
    lines_before, lines_after = _describe_cas(before, before.current.fault), _describe_cas(after, known=None if write else _serials(before))
    entries = [entry(folder, "ca", reason or _effect(before, after, request.rotation) or before.current.fault, before.current.facts, describe(root), write)]
    for leaf in request.certificates:
        current = held.read(folder, leaf.name)
        reason = plan_leaf(current, leaf, root, now) or ("renewal was requested" if request.renew_all else "")
        facts = current.facts
        if reason:
            facts = _issue_leaf(folder, leaf, root, key, now, write)
        assert facts is not None
        lines_before.append(text(leaf.name, current.facts, current.fault))
        lines_after.append(text(leaf.name, facts, made=bool(reason) and not write))
        entries.append(entry(folder, leaf.name, reason, current.facts, facts, write))
    return Result(str(folder / "ca.crt"), entries[0], tuple(entries[1:]), {"before": "".join(lines_before), "after": "".join(lines_after)})


def _new_ca(key: issue.Key | None, request: Request, permitted: tuple[str, ...], now: datetime) -> Held:
    """Issue a root for the given key, or for a new one."""
    key = key or issue.new_key()
    common_name = f"{request.common_name} {public_key_sha256(key.public_key())[:8]}"
    return Held(issue.root_ca(key, common_name, permitted, now - BACKDATED, now + timedelta(days=request.days)), key)


def _describe_cas(found: CaSet, fault: str = "", known: Sequence[int] | None = None) -> list[str]:
    """Describe the authorities for the diff. ``known``: serial numbers of certificates that exist, if check mode invented others."""
    named = (("ca", found.current.certificate), (rotation.NEXT, found.next.certificate), (rotation.PREVIOUS, found.previous))
    made = {name: known is not None and one is not None and one.serial_number not in known for name, one in named}
    return [text(name, describe(one), fault if name == "ca" else "", made[name]) for name, one in named if one]


def _serials(found: CaSet) -> list[int]:
    return [one.serial_number for one in found.trusted]


def _effect(before: CaSet, after: CaSet, step: str) -> str:
    """Describe the effect of a rotation step; "" if it had none."""
    return _STEPS[step] if step and _serials(before) != _serials(after) else ""


def _issue_leaf(folder: Path, leaf: Leaf, root: x509.Certificate, root_key: issue.Key, now: datetime, write: bool) -> Certificate:
    key = issue.new_key()
    until = min(now - BACKDATED + timedelta(days=leaf.days), root.not_valid_after_utc)
    made = issue.leaf(key, root, root_key, leaf.name, leaf.dns, leaf.ip, leaf.usages, now - BACKDATED, until)
    if write:
        # Write the key first: if the run is interrupted, the next one finds a pair that does not match and renews it.
        files.write(folder / f"{leaf.name}.key", issue.key_pem(key), 0o600)
        files.write(folder / f"{leaf.name}.crt", issue.certificate_pem(made), 0o644)
    return describe(made)
