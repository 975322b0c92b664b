# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verb `key`, and the way from a signer's name to its private key."""

from pathlib import Path

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import keys, pairs
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.public import load as load_key
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli import key, words


@pytest.fixture(autouse=True)
def project(tmp_path, monkeypatch):
    monkeypatch.setenv("HOME", str(tmp_path / "home"))
    monkeypatch.delenv(pairs.PASSWORD, raising=False)
    monkeypatch.chdir(tmp_path)
    Path("inventories/prod").mkdir(parents=True)


def make(*names):
    return key.make(Path.cwd(), Path("inventories/prod"), words.Line("prod", "key", list(names)))


PRIVATE, PUBLIC, POLICY = Path("home/.slipway/keys/alice.key"), Path("inventories/keys/alice.pub"), Path("inventories/prod/policy.yml")


@pytest.mark.parametrize("name", ["alice", "no", "007"])
def test_the_printed_line_trusts_the_key_that_the_name_finds(name):
    POLICY.write_text("keys:\n" + make(name).splitlines()[-1])
    private = pairs.find(name, POLICY)
    assert keys.load(private).public_key == load_key(POLICY.parent / yaml.safe_load(POLICY.read_text())["keys"][name])
    assert [each.stat().st_mode & 0o777 for each in (private, private.parent)] == [0o600, 0o700]


def test_an_interrupted_pair_is_completed_and_no_file_is_replaced():
    make("alice")
    before = (PRIVATE.read_bytes(), PUBLIC.read_bytes())
    PUBLIC.unlink()
    assert [pairs.ensure_pair(PRIVATE, PUBLIC) for _ in range(2)] == [True, False]
    make("bob")
    for other in ("bob", "carol"):
        with pytest.raises(Conflict, match="choose another name"):
            pairs.ensure_pair(PRIVATE.with_stem(other), PUBLIC)
    assert (PRIVATE.read_bytes(), PUBLIC.read_bytes(), sorted(each.name for each in PRIVATE.parent.iterdir())) == (*before, ["alice.key", "bob.key"])


def test_a_password_locks_the_key(monkeypatch):
    monkeypatch.setenv(pairs.PASSWORD, "hunter2")
    assert "hunter2" not in make("alice")
    assert keys.load(PRIVATE, password=b"hunter2").public_key == load_key(PUBLIC)
    monkeypatch.delenv(pairs.PASSWORD)
    with pytest.raises(InvalidInput, match="SLIPWAY_KEY_PASSWORD"):
        make("alice")


@pytest.mark.parametrize("names", [(), ("../alice",), ("a b",), (".a",)])
def test_a_name_is_no_path(names):
    with pytest.raises(InvalidInput, match="key alice"):
        make(*names)


def test_the_key_beside_the_policys_comes_first():
    make("alice")
    beside = PRIVATE.parent / "local/alice.key"
    pairs.ensure_pair(beside, beside.with_suffix(".pub"))
    POLICY.write_text("keys: {alice: ~/.slipway/keys/local/alice.pub}\nsoak: a mistake")
    assert [pairs.find("alice", each) for each in (POLICY, Path("absent.yml"))] == [beside.resolve(), PRIVATE.resolve()]
    with pytest.raises(NotFound, match=r"-e key=<file>.*\.slipway/keys/bob\.key"):
        pairs.find("bob", POLICY)
    POLICY.write_text("keys: [")
    with pytest.raises(InvalidInput, match=r"policy\.yml"):
        pairs.find("alice", POLICY)
    assert pairs.find("alice", POLICY, unjudged=True) == PRIVATE.resolve()
