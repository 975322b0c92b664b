# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The variables of a task, as botocore and Python read them."""

from __future__ import annotations

import os
import random
import subprocess
import tempfile
from pathlib import Path
from urllib.request import getproxies_environment

import botocore.session
import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.variables import applied, merged

OWNERS = ("shell", "play", "block", "task")


def identity(chance: random.Random, owner: str) -> dict[str, str]:
    key = {"AWS_ACCESS_KEY_ID": owner, "AWS_SECRET_ACCESS_KEY": f"secret-{owner}"}
    session = {chance.choice(("AWS_SESSION_TOKEN", "AWS_SECURITY_TOKEN")): f"token-{owner}"}
    return chance.choice(({}, key, key | session, {"AWS_PROFILE": owner}, {"AWS_DEFAULT_PROFILE": owner}, {"AWS_PROFILE": "", **key}))


def test_the_innermost_identity_signs_and_nothing_of_another(tmp_path: Path) -> None:
    (tmp_path / "keys").write_text("".join(f"[{name}]\naws_access_key_id={name}\naws_secret_access_key=secret-{name}\n" for name in OWNERS))
    files = {"AWS_SHARED_CREDENTIALS_FILE": str(tmp_path / "keys"), "AWS_CONFIG_FILE": os.devnull, "AWS_EC2_METADATA_DISABLED": "true"}
    chance = random.Random(15)
    for _ in range(80):
        levels = [identity(chance, "shell") or {"AWS_PROFILE": "shell"}, *(identity(chance, owner) for owner in OWNERS[1:])]
        owner, level = [(name, each) for name, each in zip(OWNERS, levels, strict=True) if each][-1]
        with applied([files, *levels]):
            found = botocore.session.Session().get_credentials()
        token = level.get("AWS_SESSION_TOKEN") or level.get("AWS_SECURITY_TOKEN")
        assert (found.access_key, found.secret_key, found.token) == (owner, f"secret-{owner}", token), levels


@pytest.mark.parametrize(
    ("shell", "task", "kept"),
    [
        ({"AWS_ACCESS_KEY_ID": "a", "AWS_SESSION_TOKEN": "t"}, {"AWS_ACCESS_KEY_ID": "a"}, {"AWS_SESSION_TOKEN": "t"}),
        ({"AWS_ACCESS_KEY_ID": "a", "AWS_WEB_IDENTITY_TOKEN_FILE": "f"}, {"AWS_ROLE_ARN": "r"}, {"AWS_WEB_IDENTITY_TOKEN_FILE": "f"}),
        ({"AWS_ROLE_ARN": "r", "AWS_WEB_IDENTITY_TOKEN_FILE": "f"}, {"AWS_PROFILE": "p"}, {}),
        ({"AWS_ACCESS_KEY_ID": "a"}, {"AWS_ROLE_ARN": "r", "OTHER": ""}, {"AWS_ACCESS_KEY_ID": "a"}),
    ],
)
def test_the_shell_keeps_what_belongs_to_the_identity_of_the_task(shell: dict[str, str], task: dict[str, str], kept: dict[str, str]) -> None:
    assert merged(shell, [task]) == kept | task


@pytest.mark.parametrize("outer", ["https_proxy", "HTTPS_PROXY"])
@pytest.mark.parametrize("inner", ["https_proxy", "HTTPS_PROXY"])
@pytest.mark.parametrize("value", ["http://inner.invalid", ""])
def test_the_inner_proxy_wins_in_either_spelling(outer: str, inner: str, value: str) -> None:
    with applied([{outer: "http://outer.invalid"}, {inner: value}]):
        assert getproxies_environment().get("https", "") == value


def test_children_and_cached_values_follow_and_all_is_restored_after_an_error(tmp_path: Path) -> None:
    before = dict(os.environ), tempfile.gettempdir()

    def work() -> None:
        with applied([{"TMPDIR": str(tmp_path)}]):
            assert tempfile.gettempdir() == subprocess.check_output(["printenv", "TMPDIR"], text=True).strip() == str(tmp_path)
            raise LookupError

    with pytest.raises(LookupError):
        work()
    assert (dict(os.environ), tempfile.gettempdir()) == before


def test_a_wrong_name_is_refused_without_its_value() -> None:
    with pytest.raises(InvalidInput, match=r"environment: 'TOKEN' can't be set") as refused:
        merged({}, [{"TOKEN=planted": ""}])
    assert "planted" not in refused.value.message
