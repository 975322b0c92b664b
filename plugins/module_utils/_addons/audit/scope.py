# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the namespaces to judge."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress

from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.snapshot import Snapshot, Unread
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.values import label_name

ALL = "all"
_SYSTEM = ("kube-", "openshift-", "gke-")


def namespaces(cluster: Snapshot, wanted: Sequence[str], own: str) -> tuple[tuple[str, ...], list[str]]:
    """Return the namespaces, and warnings. ``own``: that of the kubeconfig's context, for a user who may not list them."""
    wanted = list(dict.fromkeys(name.strip() for name in wanted))
    if wanted and wanted != [ALL]:
        for name in wanted:
            _check(cluster, name)
        return tuple(wanted), []
    try:
        names = _names(cluster)
    except Unread as error:
        return (own,), [f"{error.message}, so only the namespace {own} is judged; name others with -e namespaces=A,B"]
    return tuple(name for name in names if wanted or not name.startswith(_SYSTEM)), []


def _names(cluster: Snapshot) -> list[str]:
    return [one["metadata"]["name"] for one in cluster.everywhere("Namespace") if not one["metadata"].get("deletionTimestamp")]


def _check(cluster: Snapshot, name: str) -> None:
    if not name or label_name(name):
        raise InvalidInput(f"namespaces: {name!r} is no name of a namespace; write names with commas between them, or {ALL}")
    with suppress(Unread):
        if not cluster.namespace(name):
            hint = "check its name"
            with suppress(Unread):
                hint = did_you_mean(name, _names(cluster))
            raise InvalidInput(f"namespaces: {name} does not exist on {cluster.client.host}; {hint}")
