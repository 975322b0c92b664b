# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.mirrors import places
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Reference

SETTINGS = """
unqualified-search-registries = ["docker.io"]
[[registry]]
prefix = "docker.io"
location = "mirror.example/hub"
[[registry]]
prefix = "docker.io/library"
location = "docker.io/library"
[[registry.mirror]]
location = "127.0.0.1:5000/official"
insecure = true
[[registry]]
location = "ghcr.io"
blocked = true
[[registry]]
prefix = "*.corp.example"
location = "registry.example/corp"
"""


@pytest.mark.parametrize(
    ("image", "expected"),
    [
        ("docker.io/org/app:1", ["mirror.example/hub/org/app:1"]),
        ("docker.io/library/nginx:1", ["127.0.0.1:5000/official/nginx:1 insecure", "docker.io/library/nginx:1"]),
        ("docker.io.example/app:1", ["docker.io.example/app:1"]),
        ("a.corp.example/team/app:1", ["registry.example/corp/team/app:1"]),
        ("corp.example/app:1", ["corp.example/app:1"]),
    ],
)
def test_the_longest_prefix_says_where_an_image_is(image: str, expected: list[str]) -> None:
    assert [f"{place.image}{' insecure' if place.insecure else ''}" for place in places(Reference.parse(image), SETTINGS)] == expected


def test_what_the_machine_forbids_or_garbles_is_refused() -> None:
    with pytest.raises(Denied, match=r"blocks ghcr\.io/org/app"):
        places(Reference.parse("ghcr.io/org/app:1"), SETTINGS)
    with pytest.raises(InvalidInput, match="is not valid TOML"):
        places(Reference.parse("ghcr.io/org/app:1"), "[[registry")
