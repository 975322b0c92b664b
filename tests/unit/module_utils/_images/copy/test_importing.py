# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A tag is read once. The lock file keeps its digest, and the environment's registry the image."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, NotFound, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import CONCURRENCY
from ansible_collections.slipway.platform.plugins.module_utils._images.copy import importing
from ansible_collections.slipway.platform.plugins.module_utils._images.copy.importing import Result
from support import images
from support.registry import FakeRegistry, serve


@pytest.fixture
def source() -> Iterator[FakeRegistry]:
    with serve() as running:
        yield running


@pytest.fixture
def ours() -> Iterator[FakeRegistry]:
    with serve() as running:
        yield running


def run(source: FakeRegistry, ours: FakeRegistry, folder: Path, check_mode: bool = False, **more: Any) -> Result:
    registries = more.pop("registries", "")
    name = more.pop("image", f"{source.host}/team/app:1.2")
    access = {"ca_file": None, "auth_file": None, "aws_profile": "", "credentials": [], "concurrency": CONCURRENCY, "request_timeout": 5, "deadline": 60}
    params = {
        "images": [{"image": name, "repository": "elsewhere/app", "services": ["shop"]}],
        "registry": ours.host,
        "lock": str(folder / "images.lock.yml"),
        "refresh": [],
        "copied_from": "",
        "plain_http": [source.host, ours.host],
        **access,
        **more,
    }
    return importing.ensure(importing.request(params, {}, folder, registries, check_mode, lambda line: None))


def test_an_image_is_copied_with_its_signatures_and_locked(source: FakeRegistry, ours: FakeRegistry, tmp_path: Path) -> None:
    digest = images.image(source, "team/app", "1.2")
    signature = images.refer(source, "team/app", digest, "signature")
    result = run(source, ours, tmp_path)
    assert result.references == {f"{source.host}/team/app:1.2": f"{ours.host}/elsewhere/app@{digest}"}
    assert result.changed
    assert {("elsewhere/app", digest), ("elsewhere/app", signature)} <= ours.manifests.keys()
    assert f'"{source.host}/team/app:1.2": {digest}' in (tmp_path / "images.lock.yml").read_text()


def test_a_later_run_keeps_the_digest_and_asks_no_source(source: FakeRegistry, ours: FakeRegistry, tmp_path: Path) -> None:
    digest = images.image(source, "team/app", "1.2")
    run(source, ours, tmp_path)
    images.image(source, "team/app", "1.2", name="moved")
    source.requests.clear()
    again = run(source, ours, tmp_path)
    assert (again.changed, list(again.references.values())) == (False, [f"{ours.host}/elsewhere/app@{digest}"])
    assert not source.requests


@pytest.mark.parametrize("name", ["shop", "all", "{host}/team/app", "{host}/team/app:1.2"])
def test_a_tag_is_read_again_on_request(source: FakeRegistry, ours: FakeRegistry, tmp_path: Path, name: str) -> None:
    images.image(source, "team/app", "1.2")
    run(source, ours, tmp_path)
    moved = images.image(source, "team/app", "1.2", name="moved")
    result = run(source, ours, tmp_path, refresh=[name.format(host=source.host)])
    assert list(result.references.values()) == [f"{ours.host}/elsewhere/app@{moved}"]
    assert moved in result.diff["after"]
    assert moved not in result.diff["before"]
    assert not run(source, ours, tmp_path).changed


@pytest.mark.parametrize("name", ["shpo", "{host}/team/app:1.3", "Not An Image"])
def test_a_request_for_another_image_is_refused(source: FakeRegistry, ours: FakeRegistry, tmp_path: Path, name: str) -> None:
    images.image(source, "team/app", "1.2")
    with pytest.raises(InvalidInput, match=r"refresh: .* is neither an image .* nor a service"):
        run(source, ours, tmp_path, refresh=[name.format(host=source.host)])


def test_check_mode_writes_nothing(source: FakeRegistry, ours: FakeRegistry, tmp_path: Path) -> None:
    digest = images.image(source, "team/app", "1.2")
    result = run(source, ours, tmp_path, check_mode=True)
    assert result.changed
    assert digest in result.diff["after"]
    assert not ours.manifests
    assert not list(tmp_path.iterdir())


def test_another_environment_gets_the_locked_image_from_the_one_before(source: FakeRegistry, ours: FakeRegistry, tmp_path: Path) -> None:
    digest = images.image(source, "team/app", "1.2")
    run(source, ours, tmp_path)
    images.image(source, "team/app", "1.2", name="moved")
    with serve() as production:
        more = {"registry": production.host, "copied_from": ours.host, "plain_http": [ours.host, production.host]}
        result = run(source, ours, tmp_path, **more)
        assert list(result.references.values()) == [f"{production.host}/elsewhere/app@{digest}"]
        (tmp_path / "images.lock.yml").unlink()
        with pytest.raises(InvalidInput, match=r"has no digest for .*: run site\.yml for the environment before"):
            run(source, ours, tmp_path, **more)


def test_a_mirror_takes_the_place_of_the_source(source: FakeRegistry, ours: FakeRegistry, tmp_path: Path) -> None:
    digest = images.image(source, "hub/library/nginx", "1.27")
    mirror = f'[[registry]]\nprefix = "docker.io"\nlocation = "{source.host}/hub"\ninsecure = true'
    result = run(source, ours, tmp_path, image="nginx:1.27", registries=mirror, plain_http=[ours.host])
    assert result.references == {"docker.io/library/nginx:1.27": f"{ours.host}/elsewhere/app@{digest}"}


def test_a_source_that_is_away_names_the_way_out(source: FakeRegistry, ours: FakeRegistry, tmp_path: Path) -> None:
    with serve() as gone:
        away = gone.host
    with pytest.raises(Unreachable, match=rf"{away}/app:1, which shop runs, can't be read.*registries.conf: .*{away}"):
        run(source, ours, tmp_path, image=f"{away}/app:1", plain_http=[away, ours.host], request_timeout=1, deadline=1)
    with pytest.raises(NotFound, match=r'correct `image` in score\.yaml \(write "\." if it is built'):
        run(source, ours, tmp_path, image=f"{source.host}/team/nothing:1")


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("images: [", "is not YAML"),
        ("- a", "has no mapping `images`"),
        ("images: {nginx: latest}", "is not a digest"),
        ("format: 9\nimages: {}", "written by a newer release"),
        ("\xff", "not UTF-8"),
    ],
)
def test_a_damaged_lock_file_stops_the_run(source: FakeRegistry, ours: FakeRegistry, tmp_path: Path, text: str, message: str) -> None:
    images.image(source, "team/app", "1.2")
    (tmp_path / "images.lock.yml").write_bytes(text.encode("latin-1"))
    with pytest.raises((InvalidInput, Conflict), match=message):
        run(source, ours, tmp_path)
    assert not ours.manifests


def test_an_image_that_its_source_removed_is_named(source: FakeRegistry, ours: FakeRegistry, tmp_path: Path) -> None:
    digest = images.image(source, "team/app", "1.2")
    (tmp_path / "images.lock.yml").write_text(f'images:\n  "{source.host}/team/app:1.2": {digest.replace(digest[-4:], "0000")}\n')
    with pytest.raises(SlipwayError, match=r"can't be read.*-e refresh="):
        run(source, ours, tmp_path)
