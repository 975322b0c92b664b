# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The images that an environment should run, by its records."""

from __future__ import annotations

from datetime import UTC, datetime
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attestations, images, ledger
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import dsse
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.statement import PAYLOAD_TYPE, Statement, Subject, encode
from support.signing import key

CI = key("ci")
TRUST = dsse.Trust({"ci": CI.public_key})


def reference(version: str) -> str:
    return f"registry.example.com/hello@{Digest.of(version.encode())}"


def promote(path: Path, *versions: str) -> None:
    before: dict[str, str] = {}
    for version in versions:
        digest = Digest.of(version.encode())
        after = {"service": "hello", "version": version, "reference": reference(version)}
        fields = {"environment": "stage", "from": None, "plan": version, "gates": [], "approvals": [], "before": before, "after": after}
        said = attestations.predicate("promoted", fields, "ci", datetime.now(UTC))
        envelope = dsse.envelope(PAYLOAD_TYPE, encode(Statement(attestations.predicate_type("promoted"), (Subject("hello", digest),), said)), CI)
        ledger.append(path, [envelope], TRUST, "stage")
        before = {"version": version, "digest": str(digest)}


@pytest.mark.parametrize(
    ("promoted", "built", "released", "current"),
    [
        (["v1", "v2"], "", "", "v2"),
        ([], "v3", "", "v3"),
        (["v1"], "v3", "", "v1"),
        (["v1"], "v3", "v1", "v1"),
        (["v1"], "v3", "v3", "v3"),
    ],
    ids=["the newest promotion", "the last build", "a promotion replaces a build", "and is what runs", "a later run released the build"],
)
def test_the_records_tell_the_current_image(tmp_path: Path, promoted: list[str], built: str, released: str, current: str) -> None:
    path = tmp_path / "ledger.jsonl"
    promote(path, *promoted)
    last = {"hello": {"reference": reference(built), "tag": built}} if built else {}
    found = images.find(images.Request("stage", path, TRUST, ["hello"], last, {"hello": {"image": reference(released)}} if released else {}))
    assert found.images == {"hello": {"reference": reference(current), "tag": current}}


def test_what_was_never_released_is_told(tmp_path: Path) -> None:
    with pytest.raises(NotFound, match="hello was never released in stage: build or promote it first"):
        images.find(images.Request("stage", tmp_path / "ledger.jsonl", TRUST, ["hello"]))


def test_a_changed_ledger_tells_nothing(tmp_path: Path) -> None:
    path = tmp_path / "ledger.jsonl"
    promote(path, "v1", "v2")
    path.write_bytes(path.read_bytes().splitlines(keepends=True)[1])
    with pytest.raises(Conflict, match=r"line 1: .*; so the current release is unknown"):
        images.find(images.Request("stage", path, TRUST))
