# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record the changes of data that people confirmed, in the environment's state: a document for each month."""

from __future__ import annotations

import json
from contextlib import suppress
from datetime import datetime

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Denied, NotFound, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_json
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store

GROUP = "changes"
_LONGEST = 500  # characters of an action: the records of a month share a Secret
_ATTEMPTS = 5


def record(store: Store | None, environment: str, action: str, by: str, now: datetime) -> str:
    """Record that a change begins, and return that as a sentence. Raise if it can't be recorded, so that the caller changes nothing."""
    try:
        if store is None:
            raise Unreachable("this machine has no kubeconfig for its cluster")
        action = action if len(action) <= _LONGEST else f"{action[:_LONGEST]}..."
        entry = {"time": stamp(now), "by": by, "user": _cluster_user(store), "action": action}
        _append(store, f"{now:%Y-%m}", json.dumps(entry).encode() + b"\n")
    except SlipwayError as error:
        raise type(error)(f"nothing was changed, because {environment} has a policy and this can't be recorded: {error.message}") from None
    return _told(entry)


def recorded(store: Store) -> list[str]:
    """Return a sentence for each recorded change, oldest first."""
    return [_told(read_json(line, f"the changes of {each.name}", KEPT)) for each in store.read(GROUP) for line in each.content.splitlines()]


def _append(store: Store, month: str, line: bytes) -> None:
    for left in reversed(range(_ATTEMPTS)):
        seen = store.get(GROUP, month)
        try:
            store.write(GROUP, month, (seen.content if seen else b"") + line, seen)
        except Conflict:  # these changes need no Lease, so another one may have been first
            if not left:
                raise
        else:
            return


def _cluster_user(store: Store) -> str:
    """Return the name under which the cluster knows the caller. Unlike the user of this machine, the caller can't choose it."""
    review = {"apiVersion": "authentication.k8s.io/v1", "kind": "SelfSubjectReview"}
    with suppress(Denied, NotFound, KeyError):
        return str(store.client.request("POST", "/apis/authentication.k8s.io/v1/selfsubjectreviews", body=review)["status"]["userInfo"]["username"])
    return "an unknown user"


def _told(entry: dict[str, str]) -> str:
    return f"{entry['time']}: {entry['by']}, as {entry['user']}, began to {entry['action']}"
