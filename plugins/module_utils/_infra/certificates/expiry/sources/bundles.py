# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find certificates in cluster-wide objects: authorities that the API server trusts when it calls webhooks and other servers, and issued ones. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import API_SERVICE, BY_NAME, DEFINITION, Kind, Object

SIGNING_REQUEST = Kind("certificates.k8s.io", "v1", "CertificateSigningRequest", "certificatesigningrequests", False)
KINDS = (
    BY_NAME["ValidatingWebhookConfiguration"],
    BY_NAME["MutatingWebhookConfiguration"],
    API_SERVICE,
    DEFINITION,
)
_LARGE = 20  # definitions have schemas of up to a megabyte


def page_size(kind: Kind, wanted: int) -> int:
    return min(wanted, _LARGE) if kind is DEFINITION else wanted


def of(kind: Kind, item: Object) -> Iterator[tuple[str, str]]:
    """Yield the name and base64 of each bundle in an object. Without a bundle, the API server trusts the roots of its machine, or nobody yet."""
    if kind is SIGNING_REQUEST:
        places = [(_text(item, "spec", "signerName"), _text(item, "status", "certificate"))]
    elif kind is DEFINITION:
        places = [("conversion", _text(item, "spec", "conversion", "webhook", "clientConfig", "caBundle"))]
    elif kind.kind == "APIService":
        places = [("caBundle", _text(item, "spec", "caBundle"))]
    else:
        places = [(_text(each, "name"), _text(each, "clientConfig", "caBundle")) for each in item.get("webhooks") or []]
    return ((name, value) for name, value in places if value)


def _text(item: Any, *keys: str) -> str:
    for key in keys:
        item = item.get(key) if isinstance(item, Mapping) else None
    return item if isinstance(item, str) else ""
