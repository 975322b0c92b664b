# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._base.stored import Format

NAMES = Format("list of names", (lambda text: text.split(), lambda names: dict.fromkeys(names, "")))


@pytest.mark.parametrize(
    ("stored", "version"),
    [("ada bob", None), ("ada bob", 1), ("ada bob", "v1"), (["ada", "bob"], 2), (["ada", "bob"], "2"), ({"ada": "", "bob": ""}, "v3")],
)
def test_every_older_version_is_brought_to_the_newest(stored: object, version: object) -> None:
    assert NAMES.version == 3
    assert NAMES.open(stored, version, "names.txt") == {"ada": "", "bob": ""}


def test_a_newer_version_is_refused_and_the_way_out_is_said() -> None:
    with pytest.raises(Conflict, match=r"^names\.txt: this was written by a newer release.*version 4; .*up to 3.*Install that release or a later one"):
        NAMES.open({}, 4, "names.txt")


@pytest.mark.parametrize("version", [0, -1, True, "", "v", "two", "²", [1], 1.5])
def test_what_is_no_version_is_not_guessed(version: object) -> None:
    with pytest.raises(Conflict, match=r"names\.txt: .* is not a version of this format"):
        NAMES.open({}, version, "names.txt")
