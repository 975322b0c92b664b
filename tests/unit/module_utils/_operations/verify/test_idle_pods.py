# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pods of a verification get a node's second try at their image, but only if it had not read the pull secret."""

from types import SimpleNamespace

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotReady
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.temporary import TemporaryPod
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import network

UNREAD = {"reason": "FailedToRetrieveImagePullSecret", "message": "Unable to retrieve some image pull secrets"}
REFUSED = {"reason": "Failed", "message": "Failed to pull image: no basic auth credentials"}


def start(first_reason, events):
    """Start a pod that waits for this reason at the first look, and is ready at the second."""
    waiting = {"containerStatuses": [{"name": "free", "state": {"waiting": {"reason": first_reason}}}]}
    statuses = iter([waiting, {"conditions": [{"type": "Ready", "status": "True"}]}])
    cluster = SimpleNamespace(
        client=SimpleNamespace(create=lambda *_: None, find=lambda *_, fields: events),
        need=lambda *_: {"metadata": {"name": "free", "uid": "1"}, "status": next(statuses)},
        wait=lambda has_started, *_: 1.0 if has_started() or has_started() else None,
    )
    network.start_idle(cluster, {}, "tools", [TemporaryPod("free", "verify")])


def test_a_pull_without_the_secret_gets_another_try():
    start("ImagePullBackOff", [UNREAD, REFUSED])


@pytest.mark.parametrize(
    ("reason", "events"),
    [
        ("ImagePullBackOff", [REFUSED]),
        ("ImagePullBackOff", [UNREAD, REFUSED | {"count": 2}]),
        ("CreateContainerError", [UNREAD]),
    ],
)
def test_any_other_failure_ends_the_wait(reason, events):
    with pytest.raises(NotReady, match=f"can't start: free: {reason}"):
        start(reason, events)
