# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Order certificates from a CA by ACME. The files have the same names as those of the local authority.

    <folder>/<name>.crt   chain as the CA returns it   0644
    <folder>/<name>.key   its key, new each time       0600

Existing files are replaced only after the CA has issued a certificate for the right key and the right names.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field, replace
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import files, lock
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock, stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.messages import Transport
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.transport import Pool, trust
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.acme import account, dns, due
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.acme.account import Account
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.acme.certificate_spec import Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.acme.client import Client, Signer
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.acme.order import Issued, Orders
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca import held, issue
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca.ca import renewal_due
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca.ca_spec import Leaf
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca.certificate import Certificate, describe
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca.held import Held
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca.report import Pair, text


@dataclass(frozen=True)
class Result:
    account: Account
    certificates: tuple[Pair, ...]
    diff: dict[str, str] = field(default_factory=dict)

    @property
    def changed(self) -> bool:
        return self.diff["before"] != self.diff["after"]


def ensure(request: Request, check_mode: bool, progress: Callable[[str], None], clock: Clock | None = None, transport: Transport | None = None) -> Result:
    """Ensure that the folder contains every certificate. Order those that are due or whose request changed."""
    clock = clock or Clock()
    client = Client(request.directory, transport or Pool(lambda: trust(request.ca_file), clock.monotonic), clock, request.timeout)
    try:
        if check_mode:
            return _Work(request, client, clock, progress, write=False).all()
        files.make_private_folder(request.state)
        with lock.held(request.folder / "acme" / ".lock", progress):
            return _Work(request, client, clock, progress, write=True).all()
    finally:
        client.close()


class _Work:
    def __init__(self, request: Request, client: Client, clock: Clock, progress: Callable[[str], None], write: bool) -> None:
        self._request, self._client, self._clock, self._progress, self._write = request, client, clock, progress, write

    def all(self) -> Result:
        request = self._request
        key, uri = account.read(request)
        signer, made = (Signer(key, uri) if key else None), False
        if self._write:
            signer, made = account.ensure(self._client, request)
        shown = account.describe(request, signer)
        known = uri and not made
        before = [f"account: {uri}\n" if uri else ""]
        after = [f"account: {shown.uri if self._write or known else '(not registered yet)'}{', changed' if made and uri else ''}\n"]
        entries = []
        for leaf in request.certificates:
            pair = held.read(request.folder, leaf.name)
            entry, line = self._renew(leaf, pair)
            before.append(text(leaf.name, pair.facts, pair.fault))
            after.append(line)
            entries.append(entry)
        return Result(shown, tuple(entries), {"before": "".join(before), "after": "".join(after)})

    def _renew(self, leaf: Leaf, pair: Held) -> tuple[Pair, str]:
        request, now = self._request, self._clock.now()
        known = due.record(request, leaf)
        ours = pair.facts is not None and not pair.fault and (known.sha256, known.directory) == (pair.facts.sha256, request.directory)
        if ours:
            fresh = due.refresh(self._client, known, pair, now)
            if self._write and fresh != known:
                due.keep(request, leaf, fresh)
            known = fresh
        reason = due.reason_for(pair, leaf, request, known, now) or ("renewal was requested" if request.renew_all else "")
        if not reason:
            assert pair.facts
            return self._entry(leaf, "unchanged", "", pair.facts), text(leaf.name, pair.facts)
        action = "issued" if pair.facts is None else "renewed"
        if not self._write:
            names = "\n  ".join([f"{leaf.name}: (not ordered yet)", *leaf.dns, *leaf.ip])
            return self._entry(leaf, action, reason, None), names + "\n"
        self._progress(f"{leaf.name}: {reason}; ordering it from {request.directory.partition('://')[2].partition('/')[0]}")
        facts = self._order(leaf, pair, due.name_of(pair) if ours else None)
        return self._entry(leaf, action, reason, facts), text(leaf.name, facts)

    def _order(self, leaf: Leaf, pair: Held, replaces: str | None) -> Certificate:
        self._client.restart_deadline()
        offered = replaces if replaces and self._client.url_of("renewalInfo") else None
        for attempt in (1, 2):
            signer, _ = account.ensure(self._client, self._request)
            solver = dns.solver(self._request.challenge, self._clock.sleep, self._progress)
            orders = Orders(self._client, signer, solver, self._request.state, self._request.profile)
            try:
                issued = self._usable(orders.resume(leaf), pair) or orders.place(leaf, offered)
                break
            except SlipwayError as error:
                if attempt == 2 or not account.is_lost(error):
                    raise
                account.forget(self._request)
        self._put(leaf, issued)
        orders.forget(leaf)
        return describe(issued.certificate)

    def _usable(self, issued: Issued | None, pair: Held) -> Issued | None:
        """Return the certificate that an earlier run ordered, unless it is already in use or due for renewal."""
        if issued is None or (pair.certificate is not None and not pair.fault and issued.certificate == pair.certificate):
            return None
        facts = describe(issued.certificate)
        return None if renewal_due(facts, self._clock.now()) else issued

    def _put(self, leaf: Leaf, issued: Issued) -> None:
        """Write the key first. After an interruption the pair does not match, so the next run fetches the certificate of the stored order again."""
        folder = self._request.folder
        files.write(folder / f"{leaf.name}.key", issue.key_pem(issued.key), 0o600)
        files.write(folder / f"{leaf.name}.crt", issued.chain, 0o644)
        due.keep(self._request, leaf, due.Record(self._request.directory, describe(issued.certificate).sha256))

    def _entry(self, leaf: Leaf, action: str, reason: str, facts: Certificate | None) -> Pair:
        folder: Path = self._request.folder
        entry = Pair(leaf.name, str(folder / f"{leaf.name}.crt"), str(folder / f"{leaf.name}.key"), action, reason, "", "", "", "", leaf.dns, leaf.ip)
        if facts is None:
            return entry
        return replace(entry, not_before=stamp(facts.not_before), not_after=stamp(facts.not_after), serial=facts.serial, sha256=facts.sha256)
