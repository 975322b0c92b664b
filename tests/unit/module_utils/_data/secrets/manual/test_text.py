# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Secrets and keys in each encoding of a text, and with blank space around them."""

from __future__ import annotations

import random
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base import files
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.manual import task, value
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store import ensure
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.content import FromFile
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.model import SecretSpec
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import keys, pairs, public

WIDE = ["utf-16", "utf-16-le", "utf-16-be", "utf-32"]


def written(path: Path, content: bytes) -> Path:
    path.touch(0o600)
    path.write_bytes(content)
    return path


@pytest.mark.parametrize("encoding", [*WIDE, "cp1252"])
def test_a_secret_in_another_encoding_is_refused_with_file_cause_and_remedy(tmp_path: Path, encoding: str) -> None:
    dice = random.Random(encoding)
    readers = (value.read, lambda file: FromFile(file).value(None), lambda file: value.dotenv(file, bool))
    for _ in range(20):
        secret = "é" + "".join(dice.choices("aZ0$/", k=dice.randint(8, 40)))
        file = written(tmp_path / "value", f"A='{secret}'\r\n".encode(encoding))
        for read in readers:
            with pytest.raises(InvalidInput, match=rf"{file} is not UTF-8 text.*; save .* UTF-8") as caught:
                read(file)
            assert secret[1:] not in caught.value.message


def test_keys_and_their_password_may_have_a_byte_order_mark_but_not_utf_16(tmp_path: Path) -> None:
    private, shown, password = tmp_path / "a.key", tmp_path / "a.pub", written(tmp_path / "password", b"open sesame\n")
    pairs.ensure_pair(private, shown, b"open sesame")
    for file in (private, shown, password):
        files.write(file, file.read_text().replace("\n", "\r\n").encode("utf-8-sig"))
    assert keys.load(private, password=keys.password_from(password)).public_key == public.load(shown)
    for file, read in ((private, keys.load), (shown, public.load), (password, keys.password_from)):
        files.write(file, file.read_text("utf-8-sig").encode("utf-16"))
        with pytest.raises(InvalidInput, match=f"{file} is not UTF-8 text"):
            read(file)


def test_a_secret_of_the_inventory_keeps_each_byte_of_its_text(tmp_path: Path) -> None:
    with pytest.raises(InvalidInput, match="base64"):
        FromFile(written(tmp_path / "value", b"\x80\xff")).value(None)
    data = b"\xef\xbb\xbfkey\r"
    assert FromFile(written(tmp_path / "value", data)).value(None).encode() == data


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ("planted\n", ""),
        ("plan ted\nkey\r\n", ""),
        ("planted\n\n", "ends"),
        ("planted \n", "ends"),
        ("plan\nted \n", "ends"),
        ("\tplanted", "begins"),
        ("\u00a0planted\u200b", "begins and ends"),
    ],
)
def test_blank_space_around_a_secret_gives_a_warning(tmp_path: Path, text: str, words: str) -> None:
    file = written(tmp_path / "value", text.encode())
    store = {"provider": "local", "waiting_dir": str(tmp_path / "waiting"), "namespace": "secrets", "kubeconfig": ""}
    params = {"name": "shop-key.own", "state": "present", "secrets": None, "file": str(file), "store": store}
    warnings = task.own_secret(params, False, print).warnings
    assert [f" {words} with a space" in each and "planted" not in each for each in warnings] == [True] * bool(words)
    request = ensure.Request(secrets=(SecretSpec("key", generate={"value": FromFile(file)}),))
    assert len(ensure.joined(request, {})[1]) == bool(words)
