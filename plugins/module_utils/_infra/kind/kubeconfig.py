# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the administrator's kubeconfig on this machine, and update it from the one that kubeadm keeps on the control plane."""

from __future__ import annotations

import base64
import binascii
from pathlib import Path
from typing import Any

import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base import yaml as _yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KUBECONFIG, Unreadable, read_file
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509 import read
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509.certificate import Certificate


def load(path: Path) -> dict[str, Any]:
    """Read a kubeconfig with one cluster and one user, as written by kind. Raise ``InvalidInput``, which never quotes the content."""
    try:
        found = _yaml.read_one(read_file(path, KUBECONFIG), str(path), KUBECONFIG)
    except OSError as error:
        raise InvalidInput(
            f"kubeconfig: {path} can't be read ({error.strerror}); set kubeconfig to the file that the role slipway.platform.kind created"
        ) from None
    except Unreadable:
        found = None
    return checked(found, str(path))


def checked(found: Any, where: str) -> dict[str, Any]:
    """Return the document if it has the required fields; otherwise raise ``InvalidInput``."""
    try:
        found["clusters"][0]["cluster"]["server"]
        trusted_ca(found)
        found["users"][0]["user"]["client-certificate-data"]
        one = len(found["clusters"]) == len(found["users"]) == 1
    except (TypeError, KeyError, IndexError, binascii.Error):
        one = False
    if not one:
        raise InvalidInput(f"kubeconfig: {where} is not from a cluster of kubeadm: it needs one cluster, and one user with an embedded certificate")
    kubeconfig: dict[str, Any] = found
    return kubeconfig


def trusted_ca(kubeconfig: dict[str, Any]) -> bytes:
    """Return the trusted authority in PEM."""
    return base64.b64decode(kubeconfig["clusters"][0]["cluster"]["certificate-authority-data"])


def certificate(kubeconfig: dict[str, Any]) -> Certificate | None:
    """Return the user's certificate, or None if it can't be read."""
    try:
        pem = base64.b64decode(kubeconfig["users"][0]["user"]["client-certificate-data"])
        return next((read.certificate(der) for label, der in read.pem_blocks(pem) if label in read.CERTIFICATES and der), None)
    except (binascii.Error, InvalidInput):
        return None


def renewed(present: dict[str, Any], admin: str) -> str:
    """Return this machine's kubeconfig with the credentials of ``admin.conf``. The server's address and all names stay."""
    fresh = checked(_yaml.read_one(admin, "/etc/kubernetes/admin.conf", KUBECONFIG), "/etc/kubernetes/admin.conf")
    cluster = present["clusters"][0]["cluster"] | {"certificate-authority-data": fresh["clusters"][0]["cluster"]["certificate-authority-data"]}
    user = present["users"][0]["user"] | {key: fresh["users"][0]["user"][key] for key in ("client-certificate-data", "client-key-data")}
    changed = present | {"clusters": [present["clusters"][0] | {"cluster": cluster}], "users": [present["users"][0] | {"user": user}]}
    return yaml.safe_dump(changed, sort_keys=False)
