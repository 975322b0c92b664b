# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the state from an environment, and put a saved one into it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import notes
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.restore import journal
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.settings import Bucket
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state.cluster_access import ClusterAccess
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state.contents import State
from ansible_collections.slipway.platform.plugins.module_utils._base import files
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_file
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import SECRET, Object
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets import stores
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.aws import store as in_aws
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store import store as secrets
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.model import SET, Stored, from_object, to_object
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import copies as ledgers
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import spec_store
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import cache, confirmation, history, provisioning, sleep_record
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store

_OF_THE_CLUSTER = (journal.GROUP, notes.GROUP, sleep_record.GROUP, provisioning.GROUP)
"""Documents that are true only for the cluster that has them."""
_ONLY_GROW = (ledgers.GROUP, confirmation.GROUP)
_SET = "services"


def read_state(place: ClusterAccess, cluster: Store, key_files: Mapping[str, str]) -> State:
    """``key_files``: paths by setting. A file that this machine lacks is left out."""
    client, namespace = cluster.client, place.backend.services_namespace
    stored = secrets.read(client, _SET, place.given.secrets["namespace"])
    state = State(
        secrets=[_plain(each) for _, each in sorted(stored.store.items())],
        documents={f"{each.group}/{each.name}": each.content for each in cluster.read() if each.group not in _OF_THE_CLUSTER},
        keys={setting: read_file(Path(path), KEPT) for setting, path in key_files.items() if Path(path).is_file()},
        # A release that has not ended was never judged, so a rebuild must not begin with it.
        revisions=[each for each in history.read(client, namespace, namespace) if each.status != history.PENDING],
    )
    result = state.results.get("secrets", {})
    by_operator = sorted({(each["namespace"], each["secret"]) for each in result.get("delivered") or ()} - stored.copies.keys())
    copies = [*stored.copies.values(), *(from_object(found) for key in by_operator if (found := client.get(SECRET, *key)))]
    return replace(
        state,
        copies=[_plain(each) for each in sorted(copies, key=lambda each: (each.namespace, each.name))],
        managed=stores.of(place.given.secrets, place.progress).export(result.get("names") or ()),
    )


def _plain(secret: Stored) -> Object:
    """Leave out what others write: it would make each run save again."""
    own = [
        {key: value for key, value in marks.items() if key.startswith(("slipway.platform/", "app.kubernetes.io/"))}
        for marks in (secret.labels, secret.annotations)
    ]
    return to_object(replace(secret, labels=own[0], annotations=own[1], resource_version=""))


def put_files(place: ClusterAccess, state: State, key_files: Mapping[str, str], ledger: Path, over: bool) -> Iterator[str]:
    """Write the CA, the descriptions of services, the ledger and the signers' keys to this machine. Yield warnings. ``over``: replace what it has."""
    backend = place.backend
    files.make_state_folder(backend.state_dir)
    if over:
        # The results of the roles describe a cluster that is gone.
        yield from cache.put(backend, {name: each for name, each in state.group(cache.GROUP).items() if not name.startswith("results/")})
        spec_store.put(backend.state_dir, state.group(spec_store.GROUP))
    records, here = b"".join(state.group(ledgers.GROUP).values()), read_file(ledger, KEPT) if ledger.exists() else b""
    if records != here and records.startswith(here):
        files.make_private_folder(ledger.parent)
        files.write(ledger, records)
    for setting, content in state.keys.items():
        path = Path(key_files.get(setting) or backend.state_dir / "keys" / setting)
        if path.exists() and read_file(path, KEPT) != content:  # a key exists nowhere else, so it is never replaced
            path = backend.state_dir / "keys" / setting
        if str(path) != key_files.get(setting):
            yield f"the saved {setting} is now in {path}, because the inventory names none, or a file with another content"
        files.make_private_folder(path.parent)
        files.write_if_different(path, content)


def put_state(place: ClusterAccess, cluster: Store, state: State, over: bool) -> Iterator[str]:
    """Write secrets, documents and releases. Yield warnings. Without ``over``, add only what is missing."""
    client, namespace, settings = cluster.client, place.backend.services_namespace, place.given.settings
    # This run has opened the store with today's credentials.
    spared = settings.store.credentials if isinstance(settings.store, Bucket) else ""
    here = secrets.read(client, _SET, place.given.secrets["namespace"])
    changes = [
        secrets.Change(here.store.get(each.name), replace(each, namespace=here.namespace)) for each in map(from_object, state.secrets) if each.name != spared
    ]
    changes += [secrets.Change(here.copies.get((each.namespace, each.name)), each) for each in map(from_object, state.copies) if SET in each.labels]
    mirrored = stores.provider(place.given.secrets["provider"]).mirrored
    if mirrored:  # the cluster only gets values that their store has
        yield from stores.of(place.given.secrets, place.progress).put_back(_saved(place, state, spared), over)
    secrets.write(client, [each for each in changes if each.action == "created" or (over and each.action == "updated")])
    if state.managed and not mirrored:  # also if the provider has become local since
        yield from in_aws.open_store(place.given.secrets, place.progress).put_back(_saved(place, state, spared), over)
    if over:
        spec_store.put(place.backend.state_dir, state.group(spec_store.GROUP))
    yield from _put_documents(cluster, state, over)
    if state.revisions and (over or not history.read(client, namespace, namespace)):
        secrets.ensure_namespace(client, namespace, {})
        history.put(client, namespace, namespace, state.revisions)


def _saved(place: ClusterAccess, state: State, spared: str) -> stores.Saved:
    return stores.Saved(
        in_cluster=[each for each in state.secrets if each["metadata"]["name"] != spared],
        exported={name: each for name, each in state.managed.items() if name != spared},
        prefix=f"slipway/{place.backend.environment}/",
        asked=state.results.get("secrets", {}).get("names") or (),
    )


def _put_documents(cluster: Store, state: State, over: bool) -> Iterator[str]:
    here = {f"{each.group}/{each.name}": each for each in cluster.read()}
    for path, content in sorted(state.documents.items(), key=lambda item: item[0].endswith(f"/{spec_store.INDEX}")):
        group, _, name = path.partition("/")
        seen = here.get(path)
        if group == confirmation.GROUP:  # each line begins with its time
            cluster.write(group, name, b"".join(sorted({*content.splitlines(True), *(seen.content if seen else b"").splitlines(True)})), seen)
        elif group not in (cache.GROUP, ledgers.GROUP) and (over or seen is None):
            cluster.write(group, name, content, seen)
    saved, now = b"".join(state.group(ledgers.GROUP).values()), ledgers.from_cluster(cluster).data
    if saved.startswith(now):
        ledgers.to_cluster(cluster, saved)
    elif not now.startswith(saved):
        yield "the ledger stays as it is: it has records that the saved one lacks, and the saved one has others. That one stays in its backup chain"


def with_records_of(state: State, newest: State) -> State:
    """Return an earlier state with the newest records and keys: going back in time must not undo an audit trail."""
    growing = {path: content for path, content in newest.documents.items() if path.partition("/")[0] in _ONLY_GROW}
    return replace(state, documents={**state.documents, **growing}, keys=newest.keys)
