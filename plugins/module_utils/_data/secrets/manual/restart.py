# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replace the pods that began with an earlier value of a secret, since a variable never changes in a running pod.

The workloads get the annotation that the next release would give them, so that it need not replace the pods again.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotReady
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import primaries, wait
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import DEPLOYMENT, SECRET, STATEFUL_SET, Key, Object, kind_of
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import OURS
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import SECRET_VERSIONS
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.model import NAME, from_object


def restart(client: Client, namespace: str, names: Collection[str], check_mode: bool, progress: Progress) -> tuple[list[str], list[str]]:
    """Return the workloads that use these secrets of the store, and those among them that had to restart.

    Raise ``NotReady`` if new pods fail.
    """
    found = [each for name in names for each in client.find(SECRET, namespace, labels=f"{NAME}={name}")]
    copies = {copy.name: copy.version for copy in map(from_object, found)}
    serving = primaries.serving(client.find(DEPLOYMENT, namespace, labels=OURS), primaries.lookup(client, namespace))
    serving += client.find(STATEFUL_SET, namespace, labels=OURS)
    users = {each["metadata"]["name"]: each for each in serving if _versions(each).keys() & copies.keys()}
    late = sorted(user for user, each in users.items() if _renewed(each, copies) != _versions(each))
    if check_mode:
        return sorted(users), late
    for user in late:
        text = ",".join(f"{secret}={version}" for secret, version in _renewed(users[user], copies).items())
        change = {"spec": {"template": {"metadata": {"annotations": {SECRET_VERSIONS: text}}}}}
        users[user] = client.merge(kind_of(users[user]), namespace, user, change)
    keys = {user: Key("apps", each["kind"], namespace, user) for user, each in users.items()}
    targets = [wait.Target(keys[user], kind_of(each), each) for user, each in users.items()]
    try:
        wait.until_ready(client, targets, OURS, progress)
    except NotReady as error:
        advice = "the value is stored, but new pods do not become ready; if the value is wrong, set it again now, because every new pod gets it"
        raise NotReady(f"{advice}\n{error.message}", **error.facts) from None
    return sorted(users), late


def _versions(deployment: Object) -> dict[str, str]:
    text = (deployment["spec"]["template"]["metadata"].get("annotations") or {}).get(SECRET_VERSIONS, "")
    return {name: version for name, _, version in (each.partition("=") for each in text.split(",") if each)}


def _renewed(deployment: Object, copies: Mapping[str, str]) -> dict[str, str]:
    return {name: copies.get(name, version) for name, version in _versions(deployment).items()}
