# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Place an order (RFC 8555 §7.4) or continue one, prove its names, and fetch its certificate.

Everything is stored before the CA is contacted, so that an interrupted run loses neither the order nor an issued certificate:

    <state>/<name>.key          the key of the ordered certificate, 0600
    <state>/<name>.order.json   the URL and the content of the order
"""

from __future__ import annotations

import ipaddress
import json
import re
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import files
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import (
    Conflict,
    Denied,
    InvalidInput,
    NotFound,
    SlipwayError,
    Unreachable,
    Untrusted,
)
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_json_file
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.acme import jws, problem
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.acme.client import Client, Signer, content
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.acme.proof import Proof, Solver
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca import held, issue
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca.ca_spec import Leaf
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca.certificate import describe
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization

_TOKEN = re.compile(r"[A-Za-z0-9_-]{1,200}")  # RFC 8555 §8.1


@dataclass(frozen=True)
class Issued:
    """An issued certificate. ``chain``: PEM as the CA returned it, starting with the certificate."""

    chain: bytes
    key: issue.Key
    certificate: x509.Certificate


class Orders:
    """The orders of an account. ``folder`` stores those in progress."""

    def __init__(self, client: Client, signer: Signer, solver: Solver, folder: Path, profile: str = "") -> None:
        self._client, self._signer, self._solver, self._folder, self._profile = client, signer, solver, folder, profile

    def resume(self, leaf: Leaf) -> Issued | None:
        """Continue an identical order of an earlier run and return its certificate. Return None if there is none, or if it failed."""
        try:
            kept = read_json_file(self._file(leaf), KEPT)
            key = issue.load_key(self._key_file(leaf).read_bytes(), "")
        except (FileNotFoundError, ValueError, InvalidInput):
            return None
        if kept.get("wanted") != self._wanted(leaf):
            return None
        if self._has_failed(kept["url"]):
            return None
        try:
            return self._complete(leaf, kept["url"], key)
        except InvalidInput:
            # The CA may have looked for a proof after the earlier run withdrew it. Only a new order shows whether the name is at fault.
            if self._has_failed(kept["url"]):
                return None
            raise

    def place(self, leaf: Leaf, replaces: str | None) -> Issued:
        """Place a new order and return its certificate. ``replaces``: renewal identifier of the previous certificate (RFC 9773 §5)."""
        key = issue.new_key()
        files.make_private_folder(self._folder)
        self._file(leaf).unlink(missing_ok=True)  # it belongs to another key
        files.write(self._key_file(leaf), issue.key_pem(key), 0o600)
        wanted = self._wanted(leaf)
        body = {"identifiers": wanted["names"]} | ({"profile": self._profile} if self._profile else {})
        try:
            answer = self._new(leaf, {**body, "replaces": replaces} if replaces else body)
        except SlipwayError as error:
            # The previous certificate may belong to another account, have other names, or be replaced already. Order without naming it.
            if not replaces or error.facts.get("status", 429) in (429, 503):
                raise
            answer = self._new(leaf, body)
        url = answer.header("location")
        if not url:
            raise Unreachable(f"{leaf.name}: the CA returned no URL for the order (no Location)")
        files.write(self._file(leaf), json.dumps({"url": url, "wanted": wanted}), 0o600)
        return self._complete(leaf, url, key)

    def forget(self, leaf: Leaf) -> None:
        """Delete the files of a finished order."""
        self._file(leaf).unlink(missing_ok=True)
        self._key_file(leaf).unlink(missing_ok=True)

    def _new(self, leaf: Leaf, body: dict[str, Any]) -> Any:
        return self._client.post(self._signer, self._client.url_of("newOrder"), body, f"certificate {leaf.name}: place the order")

    def _complete(self, leaf: Leaf, url: str, key: issue.Key) -> Issued:
        what, proven, attempt = f"certificate {leaf.name}", False, 0
        while True:
            answer = self._post(url, None, f"{what}: read the order")
            order = content(answer, what)
            status = order.get("status")
            if status == "pending" and not proven:
                self._prove(leaf, order)
                proven = True
                continue
            if status == "valid":
                chain = self._post(str(order.get("certificate")), None, f"{what}: fetch it").body
                return Issued(chain, key, _verified(chain, leaf, key))
            if status == "invalid":
                self.forget(leaf)
                refused = order.get("error") or {}
                raise InvalidInput(f"{what}: the CA cancelled the order: {problem.describe(refused)}", problem=problem.kind(refused))
            if status == "ready":
                self._post(str(order.get("finalize")), {"csr": _csr(leaf, key)}, f"{what}: finalize the order")
            self._client.pause(answer, attempt, what)
            attempt += 1

    def _prove(self, leaf: Leaf, order: dict[str, Any]) -> None:
        """Prove all names that the CA has not validated yet, at the same time."""
        proofs = [proof for url in order.get("authorizations") or () if (proof := self._proof(leaf, str(url)))]
        if not proofs:
            return
        with self._solver.publish(proofs):
            for proof in proofs:
                if not proof.started:  # a CA may refuse a second start
                    self._post(proof.challenge, {}, f"certificate {leaf.name}: start the validation of {proof.name}")
            failed = [text for proof in proofs if (text := self._verdict(leaf, proof))]
        if failed:
            self.forget(leaf)
            raise InvalidInput(f"certificate {leaf.name}: the CA could not validate {'; '.join(failed)}. The previous certificate stays in use")

    def _proof(self, leaf: Leaf, url: str) -> Proof | None:
        found = content(self._post(url, None, f"certificate {leaf.name}: read an authorization"), url)
        name = str((found.get("identifier") or {}).get("value", "?"))
        if found.get("status") == "valid":
            return None
        offered = {each.get("type"): each for each in found.get("challenges") or ()}
        chosen = offered.get(self._solver.type)
        if chosen is None or found.get("status") != "pending":
            kinds = ", ".join(sorted(filter(None, offered))) or "none"
            raise InvalidInput(f"certificate {leaf.name}: {name} ({found.get('status')}) can't be proven by {self._solver.type}; the CA offers {kinds}")
        token = str(chosen.get("token") or "")
        # Token and name become parts of paths, records and arguments.
        if not _TOKEN.fullmatch(token) or name not in {each.removeprefix("*.") for each in (*leaf.dns, *leaf.ip)}:
            raise Untrusted(f"certificate {leaf.name}: the CA requests an invalid proof ({name[:100]!r}, {token[:100]!r})")
        started = chosen.get("status", "pending") != "pending"
        return Proof(name, token, f"{token}.{jws.thumbprint(self._signer.key)}", str(chosen.get("url")), url, started)

    def _verdict(self, leaf: Leaf, proof: Proof) -> str:
        """Wait until the CA has validated a proof. Return its reason for a rejection, or ""."""
        attempt = 0
        while True:
            answer = self._post(proof.authorization, None, f"certificate {leaf.name}: {proof.name}")
            found = content(answer, proof.name)
            if found.get("status") == "valid":
                return ""
            if found.get("status") != "pending":
                told: dict[str, Any] = next((each["error"] for each in found.get("challenges") or () if each.get("error")), {})
                return f"{proof.name} ({self._solver.type}, {self._solver.where(proof)}): {problem.describe(told, of_proof=True)}"
            self._client.pause(answer, attempt, f"certificate {leaf.name}: {proof.name}")
            attempt += 1

    def _has_failed(self, url: str) -> bool:
        """Return whether the order of an earlier run is invalid, or the CA no longer gives it to this account."""
        try:
            answer = self._post(url, None, "read the order of an earlier run")
        except (NotFound, InvalidInput, Conflict, Denied):
            return True
        return content(answer, url).get("status") == "invalid"

    def _post(self, url: str, payload: dict[str, Any] | None, what: str) -> Any:
        return self._client.post(self._signer, url, payload, what)

    def _wanted(self, leaf: Leaf) -> dict[str, Any]:
        names = [{"type": "dns", "value": name} for name in leaf.dns] + [{"type": "ip", "value": address} for address in leaf.ip]
        return {"names": names, "profile": self._profile, "account": self._signer.account}

    def _file(self, leaf: Leaf) -> Path:
        return self._folder / f"{leaf.name}.order.json"

    def _key_file(self, leaf: Leaf) -> Path:
        return self._folder / f"{leaf.name}.key"


def _csr(leaf: Leaf, key: issue.Key) -> str:
    """Create the certificate signing request (RFC 8555 §7.4). The names are in the SAN extension only."""
    names: list[x509.GeneralName] = [*map(x509.DNSName, leaf.dns), *(x509.IPAddress(ipaddress.ip_address(address)) for address in leaf.ip)]
    builder = x509.CertificateSigningRequestBuilder().subject_name(x509.Name([]))
    made = builder.add_extension(x509.SubjectAlternativeName(names), critical=False).sign(key, hashes.SHA256())
    return jws.encoded(made.public_bytes(serialization.Encoding.DER))


def _verified(chain: bytes, leaf: Leaf, key: issue.Key) -> x509.Certificate:
    """Return the certificate of a chain if it has this key and these names. Otherwise raise, so that the existing one stays in use."""
    try:
        first = x509.load_pem_x509_certificates(chain)[0]
    except (ValueError, IndexError):
        raise Unreachable(f"certificate {leaf.name}: the CA returned no certificate in PEM") from None
    facts = describe(first)
    if not held.same_key(key, first) or (set(facts.dns), set(facts.ip)) != (set(leaf.dns), set(leaf.ip)):
        raise Untrusted(f"certificate {leaf.name}: the CA returned one for another key or other names ({', '.join([*facts.dns, *facts.ip])})")
    return first
