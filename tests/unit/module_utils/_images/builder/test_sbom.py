# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The scan of lower layers is used again only if syft would find the same in the whole image."""

import io
import json
import tarfile
from pathlib import PurePosixPath

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import Layout
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import export, sbom, survey
from support.packages import packaged

DIGEST = "sha256:" + "a" * 64


def package(folder, name):
    return {f"{folder}/{name}-1.0.dist-info/METADATA": f"Metadata-Version: 2.1\nName: {name}\nVersion: 1.0\n"}


def layer(files):
    data = io.BytesIO()
    with tarfile.open(fileobj=data, mode="w") as tar:
        for path in sorted({*files, *(str(folder) for name in files for folder in PurePosixPath(name).parents[:-1])}):
            entry, content = tarfile.TarInfo(path), files.get(path, "").encode()
            entry.type, entry.size = tarfile.REGTYPE if path in files else tarfile.DIRTYPE, len(content)
            tar.addfile(entry, io.BytesIO(content))
    return data.getvalue()


@pytest.fixture
def scan(tmp_path):
    def run(last):
        layout = Layout.create(tmp_path / "image")
        layers = [layout.add(layer(files), export.PLAIN_LAYER) for files in (package("app/lib", "left"), last)]
        layout.add_image({"architecture": "amd64", "os": "linux"}, layers, {})
        return sbom.scan(layout, "shop", DIGEST, "2026-01-01T00:00:00Z", tmp_path / "cache", packaged("syft"))

    return run


def test_a_changed_source_needs_no_scan_and_gives_the_same_as_a_whole_scan(scan, monkeypatch):
    scan({"app/shop/page.html": "first"})
    scanned, syft = [], sbom._syft
    monkeypatch.setattr(sbom, "_syft", lambda layout, layers, *more: scanned.append(len(layers)) or syft(layout, layers, *more))
    source = {"app/shop/page.html": "second", "app/shop/main.py": "import left", "srv/www/bundle.js": ""}
    quick = scan(source)
    monkeypatch.setattr(sbom, "_SMALL", 0)
    assert quick == scan(source)
    assert survey.read(json.loads(quick)).code == {"JavaScript": ["/srv/www"], "Python": ["/app"]}
    assert scanned == [2]
    assert {each["name"]: each["versionInfo"] for each in json.loads(quick)["packages"]} == {"left": "1.0", "shop": DIGEST}


@pytest.mark.slow
def test_settings_of_the_user_hide_no_package(scan, tmp_path, monkeypatch):
    (tmp_path / ".syft.yaml").write_text("exclude: ['**/lib/**']")
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setenv("SYFT_EXCLUDE", "**/lib/**")
    assert {each["name"] for each in json.loads(scan({"app/shop/page.html": ""}))["packages"]} == {"shop", "left"}


@pytest.mark.parametrize(
    ("last", "names"),
    [
        (package("app/shop", "pad"), {"left", "pad"}),
        ({"app/lib/.wh.left-1.0.dist-info": ""}, set()),
        ({"app/lib/left-1.0.dist-info/METADATA": ""}, set()),
    ],
    ids=["added", "removed", "overwritten"],
)
def test_packages_that_the_last_layer_changes_are_noticed(scan, last, names):
    assert {each["name"] for each in json.loads(scan(last))["packages"]} == {"shop", *names}


@pytest.mark.slow
def test_the_survey_notices_packages_without_records_in_a_layer_of_source_code(scan):
    assert survey.read(json.loads(scan({"app/node_modules/pad/index.js": ""}))).stripped == {"npm": "/app/node_modules"}


@pytest.mark.slow
def test_a_folder_belongs_to_the_package_whose_record_lists_it(scan):
    site = "app/venv/site-packages"
    files = package(site, "python_dotenv") | {f"{site}/dotenv/__init__.py": "", f"{site}/copied/__init__.py": ""}
    files[f"{site}/python_dotenv-1.0.dist-info/RECORD"] = "dotenv/__init__.py,,\n"
    assert survey.read(json.loads(scan(files))).loose == {"pypi packages": [1, [f"/{site}/copied"]]}
