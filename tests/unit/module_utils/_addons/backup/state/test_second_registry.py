# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Released images go to the second registry with their statements, and come back without the first one."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import settings
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state import images
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, NotFound, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Access
from support import images as make
from support import registry


@pytest.mark.slow
def test_images_return_with_their_versions_and_later_statements(tmp_path: Path) -> None:
    with registry.serve() as first, registry.serve(registry.FakeRegistry(users={"ada": "pw"}, auth="basic")) as other, registry.serve() as new:
        (tmp_path / "auth.json").write_text(f'{{"auths": {{"{other.host}": {{"username": "ada", "password": "pw"}}}}}}')
        second = settings.Registry(f"{other.host}/saved", auth_file=tmp_path / "auth.json")
        access = Access(plain_http=frozenset({first.host, other.host, new.host}))
        digest, expired = make.image(first, "shop"), f"{first.host}/shop@sha256:{'0' * 64}"
        running = f"{first.host}/shop@{digest}"

        assert images.send([running], [running], second, access, True) == (True, [])
        assert not other.manifests
        assert [images.send([running], [running], second, access, False)[0] for _ in range(2)] == [True, False]
        statement = make.refer(first, "shop", digest, "verified")
        changed, warnings = images.send([running, expired], [running], second, access, False)
        assert changed
        assert expired in warnings[0]
        assert not images.send([running], [running], second, access, False)[0]
        with pytest.raises(SlipwayError, match="was not copied to"):
            images.send([expired], [expired], second, access, False)

        asked, wanted = first.count(), f"{new.host}/shop@{digest}"
        with pytest.raises(NotFound, match="names no second registry"):
            images.fetch({wanted: "v1"}, [wanted], None, access)
        assert images.fetch({wanted: "v1"}, [wanted], second, access) == []
        assert (new.tagged["shop", "v1"], first.count()) == (digest, asked)
        assert ("shop", statement) in new.manifests

        assert images.unreadable([running], second, access) == []
        other.blobs.clear()
        assert ["damaged or gone" in each for each in images.unreadable([running, expired], second, access)] == [True] * 2


@pytest.mark.parametrize("given", [{"host": "https://r.example.com"}, {"host": "ada:pw@r.example.com"}, {"host": "backups"}, {"ca_file": "ca.crt"}])
def test_a_wrong_registry_is_refused(given: dict[str, str]) -> None:
    with pytest.raises(InvalidInput, match=r"^slipway_backups\.registry\.host: write a registry(?!.*pw)"):
        settings.read({"registry": given}, "prod", Path())
