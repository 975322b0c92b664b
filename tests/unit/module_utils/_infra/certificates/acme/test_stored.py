# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The account of an ACME client as version 1 kept it (tests/fixtures/stored) is used, and no other is made."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.acme import account
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.acme.certificate_spec import Challenge, Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.acme.client import Client
from support import stored

NOBODY: Client = None  # type: ignore[assignment]  # an account that is known costs no request


@pytest.fixture
def request_(tmp_path: Path) -> Request:
    stored.unpack(stored.read("acme-1.json"), tmp_path)
    return Request(tmp_path, "https://ca.example.com/directory", (), Challenge(listen=("127.0.0.1", 80)), contact=("mailto:ops@example.com",))


def test_the_account_is_known(request_: Request) -> None:
    signer, made = account.ensure(NOBODY, request_)
    assert (signer.account, made) == ("https://ca.example.com/account/7", False)


def test_what_a_newer_release_wrote_is_left_alone(request_: Request) -> None:
    path = request_.state / "account.json"
    path.write_text(json.dumps({**json.loads(path.read_text()), "format": 2}))
    with pytest.raises(Conflict, match=r"account\.json: this was written by a newer release"):
        account.ensure(NOBODY, request_)
