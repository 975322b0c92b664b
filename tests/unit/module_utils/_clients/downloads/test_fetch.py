# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Packages from a mirror in this process."""

import base64
import hashlib
import io
import platform
import sys
import tarfile

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, Missing, NotFound, Untrusted
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import fetch, pins, task
from support.serving import Handler, serving

FILE = "tool-1.2.3-h0_0.tar.bz2"
TICKER = Ticker(print)


def archive(*names):
    data = io.BytesIO()
    with tarfile.open(fileobj=data, mode="w:bz2") as tar:
        for name in names:
            entry = tarfile.TarInfo(name)
            entry.size = len(name)
            tar.addfile(entry, io.BytesIO(name.encode()))
    return data.getvalue()


@pytest.fixture
def mirror(monkeypatch, tmp_path):
    """Serve and pin the package tool. Gives the files by path, and the Authorization header of each request."""
    files, asked = {f"/linux-64/{FILE}": archive("bin/tool", "bin/other", "info/index.json")}, []

    class Mirror(Handler):
        def body(self):
            return files[self.path]

        def do_GET(self):  # noqa: N802
            asked.append(self.headers["Authorization"])
            super().do_GET() if self.path in files else self.send_error(404)

    monkeypatch.setitem(pins.PACKAGES, "tool", pins.Conda(FILE, hashlib.sha256(*files.values()).hexdigest(), ("tool",), "tool-bin"))
    monkeypatch.setattr(platform, "machine", lambda: "x86_64")
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    with serving(Mirror) as url:
        monkeypatch.setenv("SLIPWAY_CONDA_CHANNEL", url.replace("//", "//ci:pass%2Fword@") + "/")
        yield files, asked


def test_a_package_is_downloaded_once_and_only_its_pinned_programs_are_kept(mirror, tmp_path):
    first, second = (fetch.ensure("tool", tmp_path, TICKER) for _ in range(2))
    assert (first.built, second.built, first.path) == (True, False, fetch.place("tool", tmp_path))
    assert [(path.name, path.read_text(), path.stat().st_mode & 0o777) for path in first.path.iterdir()] == [("tool", "bin/tool", 0o755)]
    assert fetch.answers("tool", tmp_path)
    assert mirror[1] == [f"Basic {base64.b64encode(b'ci:pass/word').decode()}"]


@pytest.mark.parametrize(("content", "kind"), [(archive("bin/tool"), Untrusted), (None, NotFound)], ids=["changed", "absent"])
def test_a_changed_or_absent_file_leaves_nothing_and_the_error_has_no_password(mirror, tmp_path, content, kind):
    mirror[0].clear()
    mirror[0].update({f"/linux-64/{FILE}": content} if content else {})
    with pytest.raises(kind, match="set SLIPWAY_CONDA_CHANNEL") as caught:
        fetch.ensure("tool", tmp_path, TICKER)
    assert "word" not in f"{caught.value} {caught.value.facts}"
    assert {path.suffix for path in (tmp_path / "packages/tool").iterdir()} == {".lock", ".log"}
    assert fetch.answers("tool", tmp_path) == bool(content)


@pytest.mark.parametrize("value", ["conda-forge", "ftp://ci:hidden@127.0.0.1", "http://ci:hidden/x@127.0.0.1"])
def test_a_mirror_that_is_no_url_is_refused_without_quoting_it(mirror, monkeypatch, tmp_path, value):
    monkeypatch.setenv("SLIPWAY_CONDA_CHANNEL", value)
    with pytest.raises(InvalidInput, match="SLIPWAY_CONDA_CHANNEL is not a URL") as caught:
        fetch.ensure("tool", tmp_path, TICKER)
    assert "hidden" not in str(caught.value)


def test_check_mode_names_the_path_and_writes_nothing(mirror, tmp_path):
    expected = task.pinned_program({"name": "tool"}, True, print)
    assert (expected.changed, expected.version, mirror[1], list(tmp_path.iterdir())) == (True, "1.2.3", [], [])
    assert task.pinned_program({"name": "tool"}, False, print) == expected
    assert not task.pinned_program({"name": "tool"}, True, print).changed


def test_another_architecture_takes_the_wheel(mirror, monkeypatch, tmp_path):
    monkeypatch.setattr(platform, "machine", lambda: "aarch64")
    monkeypatch.setattr(sys, "executable", str(tmp_path / "python"))
    assert task.pinned_program({"name": "tool"}, False, print).path == ""
    with pytest.raises(Missing, match=r"linux/arm64.*pip install tool-bin"):
        fetch.program("tool", tmp_path, TICKER)
    (tmp_path / "tool").touch(mode=0o755)
    assert fetch.program("tool", tmp_path, TICKER) == tmp_path / "tool"


@pytest.mark.parametrize("name", ["age", "restic"])
def test_arm64_has_the_programs_for_backups(monkeypatch, tmp_path, name):
    def unpack(pin, work, *_):
        for each in pin.programs:
            (work / each).write_text(pin.package)
        return work

    monkeypatch.setattr(platform, "machine", lambda: "aarch64")
    monkeypatch.setattr(fetch, "_unpack_deb", unpack)
    found = fetch.pinned_or_installed(name, tmp_path, TICKER)
    assert {each.name for each in found.parent.iterdir()} == {*pins.PACKAGES[name].programs}


def test_arm64_without_apt_takes_the_installed_program(monkeypatch, tmp_path):
    monkeypatch.setattr(platform, "machine", lambda: "aarch64")
    monkeypatch.setenv("PATH", str(tmp_path))
    with pytest.raises(Missing, match="no apt"):
        fetch.pinned_or_installed("restic", tmp_path / "cache", TICKER)
    (tmp_path / "restic").touch(mode=0o755)
    assert fetch.pinned_or_installed("restic", tmp_path / "cache", TICKER) == tmp_path / "restic"
