# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Go from a module proxy in this process."""

import io
import platform
import zipfile

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, Unreachable, Untrusted
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import pins
from ansible_collections.slipway.platform.plugins.module_utils._images.go import go, toolchain
from support.serving import Handler, serving

ROOT = f"golang.org/toolchain@v0.0.1-{pins.GO_VERSION}.linux-amd64"
FILES = {"bin/go": "a", "pkg/tool/linux_amd64/link": "b", "src/_go.mod": "c"}


def module(files, compression=zipfile.ZIP_STORED):
    data = io.BytesIO()
    with zipfile.ZipFile(data, "w", compression) as archive:
        for name, content in files.items():
            archive.writestr(f"{ROOT}/{name}", content)
    return data


@pytest.fixture
def served(monkeypatch, tmp_path):
    """The files that the second of two proxies has, in another order and compression than the pinned ones."""
    files = dict(reversed(FILES.items()))

    class Proxy(Handler):
        def body(self):
            return module(files, zipfile.ZIP_DEFLATED).getvalue()

        def do_GET(self):  # noqa: N802
            super().do_GET() if self.path == f"/second/{ROOT.replace('@', '/@v/')}.zip" else self.send_error(404)

    monkeypatch.setitem(pins.GO_SUMS, "linux-amd64", toolchain.module_sum(zipfile.ZipFile(module(FILES))))
    monkeypatch.setattr(platform, "machine", lambda: "x86_64")
    monkeypatch.setenv("PATH", str(tmp_path))
    with serving(Proxy) as url:
        monkeypatch.setenv("GOPROXY", f"{url}/first,{url}/second/,direct")
        yield files


def test_go_is_downloaded_at_its_first_use(served, tmp_path):
    found = go.find(tmp_path)
    assert (found.version, list(tmp_path.iterdir())) == (pins.GO_VERSION, [])
    root = (tmp_path / found.go).parents[1]
    modes = {str(path.relative_to(root)): bool(path.stat().st_mode & 0o100) for path in root.rglob("*") if path.is_file()}
    assert modes == {"bin/go": True, "pkg/tool/linux_amd64/link": True, "src/go.mod": False}


def test_another_content_is_not_unpacked(served, tmp_path):
    served["bin/go"] = "changed"
    with pytest.raises(Untrusted, match="was not unpacked"):
        toolchain.locate(tmp_path)
    assert not list(tmp_path.rglob("bin"))


def test_only_the_pinned_version_on_path_replaces_the_download(served, tmp_path, monkeypatch):
    monkeypatch.setenv("GOPROXY", "off")
    (tmp_path / "go").touch(mode=0o755)
    (tmp_path / "go").write_text(f"#!/bin/sh\necho {pins.GO_VERSION}\n")
    assert toolchain.locate(tmp_path / "cache") == str(tmp_path / "go")
    (tmp_path / "go").write_text(f"#!/bin/sh\necho {pins.GO_VERSION}0\n")
    with pytest.raises(Unreachable, match="GOPROXY names no proxy"):
        toolchain.locate(tmp_path / "cache")


@pytest.mark.parametrize(
    ("variable", "expected"),
    [("", ["https://written.example"]), ("a.example|http://b.example/go/", ["https://a.example", "http://b.example/go"]), ("direct,a.example", [])],
)
def test_goproxy_is_read_as_go_reads_it(tmp_path, variable, expected):
    (tmp_path / "env").write_text("GOFLAGS=-x\nGOPROXY=https://written.example,direct\n")
    assert toolchain.proxies({"GOPROXY": variable, "GOENV": str(tmp_path / "env")}) == expected


@pytest.mark.parametrize("password", ["S3c#r3t", "S3c?r3t", "S3c/r3t", "S3c r3t"])
def test_a_password_that_go_would_quote_is_refused_first(tmp_path, monkeypatch, password):
    monkeypatch.setenv("GOPROXY", f"https://bob:{password}@127.0.0.1:1/go")
    with pytest.raises(InvalidInput, match="encode special characters") as refused:
        toolchain.locate(tmp_path)
    assert "S3c" not in str(refused.value)
