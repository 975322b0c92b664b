# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A lost region refuses every client, and the rehearsal learns of each."""

from __future__ import annotations

import json
import urllib.request
from pathlib import Path

import pytest
from botocore.exceptions import BotoCoreError
from support import world

from simulator.rehearsal import loss


@pytest.mark.slow
def test_connections_to_the_lost_region_are_refused_and_counted(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    with world.running(tmp_path / "world") as running:
        running.into(monkeypatch)
        direct, registry = urllib.request.build_opener(urllib.request.ProxyHandler({})), "123456789012.dkr.ecr.eu-central-1.amazonaws.com"

        def put(places: object) -> None:
            direct.open(f"{running.state.url}/_simulator/world/places", json.dumps(places).encode(), 30).close()

        with loss.refusing("eu-central-1", running.state.address, put) as asked:
            assert running.client("eks", region_name="eu-west-1").list_clusters()["clusters"] == []
            with pytest.raises(BotoCoreError):
                running.client("eks", region_name="eu-central-1").list_clusters()
            with pytest.raises(OSError, match="urlopen error"):
                running.get(f"https://{registry}/v2/")
        assert asked == ["eks.eu-central-1.amazonaws.com", registry]
