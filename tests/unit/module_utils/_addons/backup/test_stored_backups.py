# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The formats of backups as version 1 wrote them (tests/fixtures/stored): the environment ``shop`` in the middle of a restore, after a failover."""

from __future__ import annotations

import base64
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import notes
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.restore import journal
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state import contents, region
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import documents, history
from support import backup_store, stored
from support.backup_store import Site, quiet

STORED = stored.read("backups-1.json")


@pytest.fixture
def site(tmp_path: Path) -> Iterator[Site]:
    for name, content in STORED["store"].items():
        stored.unpack({name: ""}, tmp_path).joinpath(name).write_bytes(base64.b64decode(content))
    with backup_store.site(tmp_path) as made:
        made.api.objects.update(STORED["cluster"])
        yield made


@pytest.mark.slow  # the first run downloads age
def test_the_key_opens_the_store(site: Site) -> None:
    opened = site.opened()
    assert (opened.id, [each.name for each in opened.chains()]) == ("b83add4a6eb361fa", ["20261226-154515-e988"])
    assert opened.password_of("state") == "9883f9dfee74a127d0186c1571c34c87840c4251b0ee86a59dd17fdebfca7661"


def test_the_note_on_the_region_opens(site: Site) -> None:
    with pytest.raises(Conflict, match=r"write aws_region: eu-west-1 and eks_zones: \[eu-west-1a\]"):
        region.check(site.given(aws={"region": "eu-central-1", "profile": ""}), quiet)


def test_an_unfinished_restore_and_rebuild_open(site: Site) -> None:
    cluster = documents.Store.of({"kubeconfig": site.api.kubeconfig(site.project), "namespace": "kube-system", "environment": "shop"})
    assert cluster
    [swap] = journal.Journal(cluster).read()
    assert (swap.state, swap.stopped, swap.services, swap.targets[0].database) == (journal.SWAPPING, {"Deployment/web": 2}, ["web"], "web_db")
    found = notes.read(cluster)
    assert (found.unfinished, found.holders, found.plan and found.plan.server) == (True, {"web-db": "claim-1"}, ["web-db"])


def test_the_saved_state_opens() -> None:
    state = contents.State.decode(STORED["state"], "the state")
    assert (state.group("files"), state.keys, state.managed["token"]["text"]) == ({"tls/ca.crt": b"\x00ca"}, {"signing_key": b"key"}, "open")
    [revision] = state.revisions
    assert (revision.number, revision.changes, revision.digest) == (3, {"web"}, history.digest_of(revision.manifests))
