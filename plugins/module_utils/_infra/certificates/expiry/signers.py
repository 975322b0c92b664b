# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the issuers that really signed a stored certificate. Names can mislead: an authority and its successor often have the same. Pure.

The issuers may be in its own chain, among the trusted roots, or beside it: in the same folder, Secret or ConfigMap.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Iterator
from dataclasses import replace
from datetime import datetime, timedelta
from itertools import groupby

from ansible_collections.slipway.platform.plugins.module_utils._clients.x509.certificate import Certificate
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry import issuers
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import ObservedCertificate, Problem
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.sources.content import is_ca_certificate
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.verify import Path, Roots, holds, lasting

_MOST_STEPS = 200  # a Secret may contain any certificates


def linked(rows: Iterable[ObservedCertificate]) -> Iterator[ObservedCertificate]:
    """Set ``ObservedCertificate.beside``. Sources yield the rows of a place one after another."""
    for place, group in groupby(rows, _place):
        if place is None:
            yield from group
            continue
        together = list(group)
        authorities = Roots(each for found in together for each in found.chain if each.der and is_ca_certificate(each))
        for found in together:
            beside = tuple(each for each in authorities.above(found.chain) if each not in found.chain)
            yield replace(found, beside=beside) if beside else found


def _place(found: ObservedCertificate) -> Hashable:
    labels = found.labels
    if "object" in labels:
        return tuple(labels.get(key) for key in ("cluster", "kind", "namespace", "object"))
    return (labels.get("node"), labels["path"].rpartition("/")[0]) if "path" in labels else None


def path(found: ObservedCertificate, roots: Roots | None, now: datetime, skew: timedelta) -> tuple[Path, list[Problem]]:
    """Return the first certificate of a row with the issuers that last longest, and the problem if a supposed issuer did not sign."""
    if not found.chain or not all(each.der for each in found.chain):
        return found.chain, []
    known = (*found.chain[1:], *found.beside)
    known += roots.above((*found.chain, *found.beside)) if roots else ()
    paths, ended = [found.chain[:1]], []
    for step, each in enumerate(paths):
        last = each[-1]
        signers = [one for one in _named(last, known) if one not in each and issuers.issued(last, one)] if step < _MOST_STEPS else []
        paths += [(*each, one) for one in signers]
        ended += [] if signers else [each]
    best = max(ended, key=lambda each: (all(holds(one, now, skew) for one in each), lasting(each)))
    return best, [] if any(one in best for one in _named(best[-1], known)) else list(_namesakes(found, best[-1]))


def _named(child: Certificate, known: Iterable[Certificate]) -> list[Certificate]:
    if issuers.same_name(child.subject, child.issuer):
        return []
    return [each for each in dict.fromkeys(known) if issuers.same_name(each.subject, child.issuer)]


def _namesakes(found: ObservedCertificate, top: Certificate) -> Iterator[Problem]:
    text = f"has the name of the issuer of «{top.title}», but did not sign it"
    if _named(top, found.chain[1:]):
        yield Problem("invalid_chain", f"«{top.issuer}» in its chain {text}")
    elif _named(top, found.beside) and found.labels.get("kind") != "user":  # the authorities in a kubeconfig are those of servers
        yield Problem("wrong_issuer", f"«{top.issuer}» beside it {text}; clients that trust only that CA refuse it")
