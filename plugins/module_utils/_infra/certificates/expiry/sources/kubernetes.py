# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find certificates in Kubernetes objects. Lists are read page by page, and the server leaves out Secrets without any (Helm releases, tokens)."""

from __future__ import annotations

import base64
import binascii
import re
from collections.abc import Callable, Generator, Iterator, Mapping, Sequence
from dataclasses import replace
from fnmatch import fnmatchcase
from functools import partial

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import listing
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import CONFIG_MAP, NAMESPACE, SECRET, Kind, Object
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry import inventory
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import ObservedCertificate, Problem
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.options import KubernetesPart, Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.plan import Context
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.sources import bundles, content, keys

_TLS = "kubernetes.io/tls"
# Helm stores each release in a Secret of up to a megabyte. On an old cluster, these are most of the data.
_NEVER = (
    "helm.sh/release.v1",
    "kubernetes.io/service-account-token",
    "kubernetes.io/dockercfg",
    "kubernetes.io/dockerconfigjson",
    "kubernetes.io/basic-auth",
    "kubernetes.io/ssh-auth",
    "bootstrap.kubernetes.io/token",
)
_FIELDS = {"Secret": ",".join(f"type!={each}" for each in _NEVER)}
# Controllers copy these into every namespace. Report each only once.
_PUBLISHED = {"kube-root-ca.crt", "openshift-service-ca.crt", "istio-ca-root-cert"}
_MOST_PASSWORDS = 4
_OF_PASSWORDS = ("password_needed", "wrong_password")

Read = Callable[[Object], Iterator[ObservedCertificate]]


class _StopError(Exception):
    """The rest of this cluster can't be read."""


def collect(parts: Sequence[KubernetesPart], request: Request, context: Context) -> Iterator[ObservedCertificate]:
    """Yield the certificates of the clusters. If a part can't be read, yield a row with the problem, and continue.

    If several parts are for the same cluster, the most specific come first, so that their thresholds apply.
    """
    for part in sorted(parts, key=lambda part: (not part.namespaces, not part.label_selector, part.thresholds is None)):
        origin = part.origin or part.kubeconfig
        where = {"cluster": part.context or origin} if len(parts) > 1 else {}
        row = ObservedCertificate("kubernetes", "", where, thresholds=part.thresholds)
        try:
            clock, sleep = context.clock, context.sleep
            client = Client.open(part.kubeconfig, context=part.context, connections=1, clock=clock, sleep=sleep)
        except SlipwayError as error:
            yield replace(row, name=f"kubernetes {origin}", problems=(inventory.problem(error, origin),))
        else:
            client.until = context.clock() + request.timeout  # for the first answer; the time for the rest depends on the cluster's size
            yield from _Look(part, client, row).all()


class _Look:
    def __init__(self, part: KubernetesPart, client: Client, row: ObservedCertificate) -> None:
        self._part, self._client, self._row = part, client, row
        self._answered = False
        self._published: set[int] = set()
        self._all: list[str] | None = None

    def all(self) -> Iterator[ObservedCertificate]:
        part = self._part
        try:
            namespaces: list[str] | None = None
            if part.namespaces:
                namespaces = yield from self._given()
            for wanted, kind, read in ((part.secrets, SECRET, self._secret), (part.config_maps, CONFIG_MAP, self._config_map)):
                if wanted:
                    yield from self._everywhere(kind, read) if namespaces is None else self._in(namespaces, kind, read)
            for kind in bundles.KINDS if part.ca_bundles else ():
                yield from self._list(kind, None, partial(self._bundles, kind), bundles.page_size(kind, part.page_size))
            if part.signing_requests:
                yield from self._list(bundles.SIGNING_REQUEST, None, partial(self._bundles, bundles.SIGNING_REQUEST), part.page_size)
        except _StopError:
            return

    def _given(self) -> Generator[ObservedCertificate, None, list[str]]:
        """Return the requested namespaces that exist. Lists of a missing one are empty, so a typing error would look like a good result."""
        there = []
        for name in self._part.namespaces:
            try:
                if self._client.get(NAMESPACE, None, name) is not None:
                    there.append(name)
                    continue
                yield self._failed(f"namespace {name}", {"namespace": name}, Problem("missing", f"there is no namespace {name}"))
            except Denied:
                there.append(name)  # permission to read its objects does not imply permission to read the namespace itself
            except SlipwayError as error:
                yield self._failed(f"namespace {name}", {"namespace": name}, inventory.problem(error, name))
                self._stop_if_hopeless(error)
        return there

    def _everywhere(self, kind: Kind, read: Read) -> Iterator[ObservedCertificate]:
        """List the objects of all namespaces at once. If that is forbidden, list those of each namespace."""
        try:
            yield from self._objects(kind, None, read, self._part.page_size)
        except Denied as error:
            if error.facts.get("status") == 401:
                yield self._failed(f"{kind.kind}s", {"kind": kind.kind}, inventory.problem(error, kind.plural))
                raise _StopError from None
            namespaces = self._namespaces()
            if namespaces is None:
                text = f"{error.message}; listing the namespaces is forbidden, too: set namespaces to those to check"
                yield self._failed(f"{kind.kind}s", {"kind": kind.kind}, Problem("forbidden", text))
            else:
                yield from self._in(namespaces, kind, read)
        except SlipwayError as error:
            yield self._failed(f"{kind.kind}s", {"kind": kind.kind}, inventory.problem(error, kind.plural))
            self._stop_if_hopeless(error)

    def _in(self, namespaces: Sequence[str], kind: Kind, read: Read) -> Iterator[ObservedCertificate]:
        for namespace in namespaces:
            yield from self._list(kind, namespace, read, self._part.page_size)

    def _list(self, kind: Kind, namespace: str | None, read: Read, limit: int) -> Iterator[ObservedCertificate]:
        try:
            yield from self._objects(kind, namespace, read, limit)
        except SlipwayError as error:
            labels = {"kind": kind.kind, **({"namespace": namespace} if namespace else {})}
            yield self._failed(f"{kind.kind}s{f' of namespace {namespace}' if namespace else ''}", labels, inventory.problem(error, kind.plural))
            self._stop_if_hopeless(error)

    def _objects(self, kind: Kind, namespace: str | None, read: Read, limit: int) -> Iterator[ObservedCertificate]:
        labels = self._part.label_selector if kind.namespaced else ""
        for item in listing.each(self._client, kind, namespace, labels=labels, fields=_FIELDS.get(kind.kind, ""), limit=limit):
            self._has_answered()
            row = self._of_object(kind, item)
            yield from inventory.alone(partial(read, item), row, row.name)
        self._has_answered()

    def _has_answered(self) -> None:
        self._answered, self._client.until = True, None

    def _namespaces(self) -> list[str] | None:
        if self._all is None:
            try:
                self._all = [item["metadata"]["name"] for item in listing.each(self._client, NAMESPACE)]
            except Denied:
                return None
        return self._all

    def _stop_if_hopeless(self, error: SlipwayError) -> None:
        """Stop if the server never answered, because each further request would take the whole timeout, or if it rejects the credentials."""
        if (isinstance(error, Unreachable) and not self._answered) or error.facts.get("status") == 401:
            raise _StopError

    def _failed(self, name: str, labels: Mapping[str, str], problem: Problem) -> ObservedCertificate:
        return replace(self._row, name=name, labels={**self._row.labels, **labels}, problems=(problem,))

    # -- contents of objects

    def _secret(self, secret: Object) -> Iterator[ObservedCertificate]:
        values: Mapping[str, str] = {key: value or "" for key, value in (secret.get("data") or {}).items()}
        known = ("tls.crt", "ca.crt") if secret.get("type") == _TLS else ()
        passwords = partial(_passwords, values)
        served = False
        for key in dict.fromkeys([*known, *sorted(values, key=lambda key: key != "tls.crt")]):
            if key not in known and not self._matches(key):
                continue
            data, partner = _decoded(values.get(key, "")), keys.name_for(key, lambda name: bool(values.get(name)))
            chosen = key == "tls.crt" and key in known
            partner = "tls.key" if chosen else partner  # a server reads this one, even if it is empty
            private = (partner, _parsed(_decoded(values.get(partner, "")), passwords)) if partner else None
            for found in self._value("Secret", secret, key, data, passwords, chosen, private):
                # A key store beside tls.crt contains the same certificate, and its password is often stored elsewhere. So ignore a missing password.
                if not (served and any(problem.code == "password_needed" for problem in found.problems)):
                    yield found
                served = served or (key == "tls.crt" and bool(found.chain))

    def _config_map(self, config_map: Object) -> Iterator[ObservedCertificate]:
        texts, binaries = config_map.get("data") or {}, config_map.get("binaryData") or {}
        for key in (*texts, *binaries):
            if self._matches(key):
                data = (texts[key] or "").encode() if key in texts else _decoded(binaries[key] or "")
                if config_map["metadata"]["name"] in _PUBLISHED:
                    known = hash((config_map["metadata"]["name"], key, data))
                    if known in self._published:
                        continue
                    self._published.add(known)
                yield from self._value("ConfigMap", config_map, key, data, content.none, False)

    def _bundles(self, kind: Kind, item: Object) -> Iterator[ObservedCertificate]:
        name = item["metadata"]["name"]
        for key, value in bundles.of(kind, item):
            data = _decoded(value)
            if data is None or data.strip():  # some programs write a line break until the authority is known
                row = self._named(f"{kind.kind} {name} {key}", {"kind": kind.kind, "object": name, "key": key})
                yield from content.rows(_parsed(data, content.none), row)

    def _value(
        self,
        kind: str,
        item: Object,
        key: str,
        data: bytes | None,
        passwords: content.Passwords,
        chosen: bool,
        private: tuple[str, content.Content] | None = None,
    ) -> Iterator[ObservedCertificate]:
        """Yield the rows of a value. ``private``: the name and content of the value with its private key."""
        if data is not None and not data.strip() and not chosen:
            return  # empty keys are common, and not a problem
        metadata = item["metadata"]
        found = _without_guesses(_parsed(data, passwords))
        if private:
            found = found.with_key(private[1], private[0], sure=chosen)
        if chosen or content.meant(found, key):
            labels = {"kind": kind, "namespace": metadata["namespace"], "object": metadata["name"], "key": key}
            yield from content.rows(found, self._named(f"{kind} {metadata['namespace']}/{metadata['name']} {key}", labels))

    def _of_object(self, kind: Kind, item: Object) -> ObservedCertificate:
        metadata = item["metadata"]
        scope = {"namespace": metadata["namespace"]} if kind.namespaced else {}
        name = "/".join([*scope.values(), metadata["name"]])
        return self._named(f"{kind.kind} {name}", {"kind": kind.kind, **scope, "object": metadata["name"]})

    def _named(self, name: str, labels: Mapping[str, str]) -> ObservedCertificate:
        return ObservedCertificate("kubernetes", name, {**self._row.labels, **labels}, thresholds=self._row.thresholds)

    def _matches(self, key: str) -> bool:
        names = {key.lower(), re.sub(r"\.crl\Z", ".crt", key.lower())}  # a revocation list counts with the certificate of its authority
        return any(fnmatchcase(name, pattern.lower()) for name in names for pattern in self._part.keys)


def _without_guesses(found: content.Content) -> content.Content:
    """Replace problems with passwords, which are only guesses here. A wrong one matters only if no certificate can be read without it."""
    if not any(problem.code in _OF_PASSWORDS for problem in found.problems):
        return found
    needed = Problem("password_needed", "it needs a password, and no key beside it with «pass» in its name contains the right one")
    others = tuple(problem for problem in found.problems if problem.code not in _OF_PASSWORDS)
    return replace(found, problems=others if found.chains else (*others, needed))


def _parsed(data: bytes | None, passwords: content.Passwords) -> content.Content:
    if data is None:
        return content.Content("", problems=(Problem("damaged", "its value is not valid base64"),))
    return content.parse(data, passwords)


def _decoded(value: str) -> bytes | None:
    try:
        return base64.b64decode(value, validate=True)
    except (binascii.Error, ValueError):
        return None


def _passwords(values: Mapping[str, str]) -> Sequence[bytes]:
    """Return possible passwords for the key stores in a Secret: the values of keys with «pass» in their names."""
    likely = [_decoded(value) for key, value in values.items() if "pass" in key.lower() and len(value) < 4096]
    return [value.rstrip(b"\r\n") for value in likely if value][:_MOST_PASSWORDS]
