# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A store in a folder: its key, its people, its histories, and the errors that come before any change."""

from __future__ import annotations

import base64
import itertools
import random
import shutil
import subprocess
from collections.abc import Callable, Iterator
from datetime import UTC, datetime
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store import access, ensure, folder, keys, moving, store
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store.restic import Restic
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupTarget
from ansible_collections.slipway.platform.plugins.module_utils._base import files
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Denied, InvalidInput, NotFound, SlipwayError
from support import backup_store
from support.backup_store import Site, quiet

pytestmark = pytest.mark.slow  # the first run downloads age and restic


@pytest.fixture
def site(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Site]:
    monkeypatch.setattr(folder, "mount", lambda *_: [])
    with backup_store.site(tmp_path) as made:
        yield made


def root(site: Site) -> Path:
    return Path(site.given().settings.store.location)


def refused(site: Site, kind: type[SlipwayError], told: str, **more: Any) -> None:
    """Both the first look of a run and the role say it, and nothing changes."""
    before = site.files(), site.api.writes()
    steps: list[Callable[[], object]] = [lambda: ensure.check(site.given(**more), False, False, quiet), lambda: site.ensure(**more)]
    for step in steps:
        with pytest.raises(kind, match=told):
            step()
    assert (site.files(), site.api.writes()) == before


def test_check_mode_writes_nothing_and_a_second_run_changes_nothing(site: Site) -> None:
    assert site.ensure(check_mode=True).changed
    assert (site.files(), site.api.writes()) == ({}, [])
    first, second = site.ensure(), site.ensure()
    assert (first.changed, second.changed, second.history) == (True, False, first.history)
    assert not any(site.opened().password.encode() in content for content in site.files().values())


def test_check_mode_needs_no_cluster(site: Site) -> None:
    absent = str(site.project / "absent")
    assert site.ensure(check_mode=True, kubeconfig=absent, secrets=site.option()["secrets"] | {"kubeconfig": absent}).changed
    assert site.files() == {}


def test_git_sees_neither_store_nor_key(site: Site) -> None:
    site.ensure()
    site.settings = {"store": {"path": "elsewhere/saved"}}
    site.ensure()
    subprocess.run(["git", "init", "--quiet"], cwd=site.project, check=True)
    listed = subprocess.run(["git", "ls-files", "--others", "--exclude-standard"], cwd=site.project, check=True, capture_output=True, text=True)
    assert set(listed.stdout.split()) <= {"kubeconfig", "elsewhere/.gitignore"}


def test_an_empty_start_begins_a_history_and_keeps_the_old_one(site: Site) -> None:
    old = site.ensure().history
    site.lose_cluster()
    assert site.opened().history == ""
    new = site.ensure().history
    behind = site.opened().begin_chain(datetime(2001, 1, 1, tzinfo=UTC)).history
    assert [each.name for each in site.opened().chains()] == [old, new, behind]
    assert (site.ensure(history=old).history, site.opened().history) == (old, old)
    with pytest.raises(NotFound, match=f"it has: {old}"):
        site.ensure(history="../other")


def test_people_are_added_and_removed_without_a_private_key(site: Site) -> None:
    ada, bob = site.person("ada"), site.person("bob")
    site.settings = {"recipients": ["ada.pub"]}
    site.ensure()
    password = site.opened().password
    refused(site, Denied, "does not open the backup storage .* use the private key of ada", key=bob)
    site.settings = {"recipients": ["bob.pub"]}
    assert "ada may have kept the password" in site.ensure().warnings[0]
    site.lose_cluster()
    refused(site, Denied, "set SLIPWAY_BACKUP_KEY_FILE to the file with the private key of bob")
    refused(site, Denied, "does not open", key=ada)
    refused(site, InvalidInput, "no private key", key=f"{bob}.pub")
    site.ensure(key=bob)
    assert site.opened().password == password


def test_a_private_key_opens_the_store_as_editors_save_it(site: Site) -> None:
    key = Path(site.person("ada"))
    site.settings = {"recipients": ["ada.pub"]}
    site.ensure()
    password, text = site.opened().password, key.read_text()
    site.lose_cluster()
    key.write_text(text, "utf-8-sig", newline="\r\n")
    assert site.opened(key=str(key)).password == password
    key.write_text(text, "utf-16")
    with pytest.raises(InvalidInput, match="is not UTF-8 text"):
        site.opened(key=str(key))


@pytest.mark.parametrize(
    ("text", "told"),
    [("", ":1 is no public key"), ("ecdsa-sha2-nistp256 AAAA", "no public key"), ("AGE-SECRET-KEY-1", "is a private key"), (f"age1{'q' * 58}", "key of ada")],
)
def test_a_wrong_recipient_is_named(site: Site, text: str, told: str) -> None:
    (site.project / "ada.pub").write_text(text)
    site.settings = {"recipients": ["ada.pub"]}
    refused(site, InvalidInput, told)


def test_a_store_that_has_vanished_is_not_an_empty_one(site: Site) -> None:
    first = site.ensure().history
    root(site).rename(site.project / "away")
    refused(site, NotFound, "is empty, but this cluster has saved to it")
    site.settings = {"store": {"path": "away"}}
    assert site.ensure().history == first, "a store that was moved goes on"
    shutil.rmtree(site.project / "away")
    anew = site.ensure(new_store=True)
    assert anew.history != first
    assert "none of those backups" in anew.warnings[0]


@pytest.mark.parametrize(("path", "linked"), [("", False), ("", True), ("./saved//shop", False), ("saved/shop", True), ("../saved", False)])
def test_all_checkouts_use_the_store_of_their_cluster(site: Site, path: str, linked: bool) -> None:
    chance, checkouts = random.Random(f"{path}{linked}"), [str(site.project / name / "shop") for name in ("a", "b", "c")]
    site.settings, creator = {"store": {"path": path}}, Path(chance.choice(checkouts))
    creator.mkdir(parents=True)
    if linked:
        (site.project / "disk").mkdir()
        (creator / (path or ".slipway-backups/shop")).parent.symlink_to(site.project / "disk")
    first = site.ensure(project_dir=str(creator))
    before = site.files(), site.api.writes()
    for checkout, check_mode in chance.sample(list(itertools.product(checkouts, (False, True))), 6):
        ensure.check(site.given(project_dir=checkout), False, check_mode, quiet)
        ensured = site.ensure(check_mode=check_mode, project_dir=checkout)
        assert (ensured.changed, ensured.warnings) == (False, [])
        for found in (ensured, site.opened(project_dir=checkout)):
            assert (found.location, found.history) == (first.location, first.history)
    assert (site.files(), site.api.writes()) == before


def test_a_note_without_a_relative_path_leads_to_the_store(site: Site) -> None:
    (site.project / ".slipway-backups/shop").mkdir(parents=True)
    first = site.ensure()
    del site.api.objects["/api/v1/namespaces/kube-system/configmaps/slipway-shop-backups"]["data"]["relative"]
    second = site.ensure(project_dir=str(site.project / "second"))
    assert (second.location, second.changed) == (first.location, False)


@pytest.mark.parametrize("left", ["nothing", "an empty folder", "a link"])
def test_a_store_moves_with_its_project(site: Site, left: str) -> None:
    old, new = site.project / "old", site.project / "new"
    (old / ".slipway-backups/shop").mkdir(parents=True)
    first = site.ensure(project_dir=str(old))
    old.rename(new)
    if left == "a link":
        old.symlink_to(new)
    elif left == "an empty folder":
        Path(first.location).mkdir(parents=True)
    moved = site.ensure(project_dir=str(new))
    assert (moved.location, moved.history) == (str(new / ".slipway-backups/shop"), first.history)
    assert moved.warnings == [f"this cluster has saved to {first.location} until now, and goes on in {moved.location}"]


@pytest.mark.parametrize("event", ["cleaned", "moved", "cloned anew"])
def test_the_default_store_outlives_the_ignored_files_of_its_project(site: Site, event: str) -> None:
    project = site.project / "shop"
    subprocess.run(["git", "init", "--quiet", project], check=True)
    first = site.ensure(project_dir=str(project))
    key = Path(f"{first.location}.key").read_bytes()
    site.lose_cluster()
    if event == "cleaned":
        subprocess.run(["git", "clean", "--quiet", "-xdff"], cwd=project, check=True)
    elif event == "moved":
        project = project.rename(site.project / "elsewhere")
    else:
        shutil.rmtree(project)
    found = site.opened(project_dir=str(project))
    assert (found.location, [each.name for each in found.chains()]) == (first.location, [first.history])
    assert Path(f"{first.location}.key").read_bytes() == key
    assert site.ensure(project_dir=str(site.project / "another/shop")).location != first.location


def test_the_wal_that_came_after_the_copy_of_a_store_follows_it(site: Site) -> None:
    site.ensure()
    wal = f"{site.opened().path('postgres')}/archive/main/17-1"
    segments = [f"{wal}/{name[:16]}/{name}-sum.zst" for name in ("000000010000000000000FFF", "000000010000000100000000")]
    site.opened().place.write(segments[0], b"copied")
    shutil.copytree(root(site), new := site.project / "new")
    site.opened().place.write(segments[1], b"late")
    labels = {"app.kubernetes.io/name": "postgres", "app.kubernetes.io/component": "database"}
    pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "postgres-0", "namespace": "default", "labels": labels}}
    site.api.put("/api/v1/namespaces/default/pods/postgres-0", pod)
    site.settings, targets = {"store": {"path": "new"}}, [BackupTarget("shop-db", "postgres", "default")]
    site.ensure()
    assert "still archives its WAL" in moving.catch_up(site.opened(), targets)[0]
    site.ensure()
    pod["metadata"]["annotations"] = {moving.PLACE: str(new)}
    site.api.put("/api/v1/namespaces/default/pods/postgres-0", pod)
    assert moving.catch_up(site.opened(), targets) == []
    assert [(new / each).read_bytes() for each in segments] == [b"copied", b"late"]
    assert store.remembered(site.given()).left == ""


@pytest.mark.parametrize("here", ["nothing", "an empty folder", "an older store"])
def test_a_store_that_was_deleted_with_another_checkout_is_not_replaced_in_silence(site: Site, here: str) -> None:
    other = site.project / "other"
    if here == "an older store":
        site.ensure()
        site.lose_cluster()
    elif here == "an empty folder":
        root(site).mkdir(parents=True)
    (other / ".slipway-backups/shop").mkdir(parents=True)
    site.ensure(project_dir=str(other))
    shutil.rmtree(other)
    refused(site, NotFound, "other/.slipway-backups/shop is empty, but this cluster has saved to it.* moved with a checkout")
    assert site.ensure(new_store=True).location == str(root(site))
    assert not other.exists()


@pytest.mark.parametrize("seed", range(6))
def test_a_run_names_exactly_what_it_leaves_behind(site: Site, seed: int) -> None:
    chance, place = random.Random(seed), root(site)
    last = site.ensure()
    for step, event in enumerate(chance.sample(["moved", "moved without its key", "left", "key lost", "history lost", "nothing"], 3)):
        old, key = place, Path(f"{place}.key")
        if event in ("moved", "moved without its key", "left"):
            place = site.project / f"place {step}"
            site.settings = {"store": {"path": chance.choice([str(place), place.name])}}
        if event.startswith("moved"):
            old.rename(place)
        if event == "moved":
            key.rename(f"{place}.key")
        elif event == "key lost":
            key.unlink()
        elif event == "history lost":
            shutil.rmtree(place / store.HISTORIES / last.history)
        expected = {
            f"only {place}.key opens it now": "key" in event,
            f"saved to {old} until now, and goes on in {place}": place != old,
            "none of those backups": event == "left",
            f"lacks the backup chain {last.history}": event == "history lost",
        }
        foreseen, last = site.ensure(check_mode=True), site.ensure()
        assert {words: words in " ".join(last.warnings) for words in expected} == expected, event
        assert (foreseen.warnings, site.ensure().warnings) == (last.warnings, [])


def test_an_earlier_key_that_is_put_back_opens_the_store_again(site: Site) -> None:
    site.ensure()
    password, key = site.opened().password, Path(f"{root(site)}.key")
    copy = key.rename(site.project / "copy")
    site.ensure()
    shutil.copy(copy, key)
    site.ensure()
    site.lose_cluster()
    assert site.opened(key=str(copy)).password == password


@pytest.mark.parametrize("encoding", ["ascii", "utf-8-sig"])
def test_a_rebuild_with_a_copy_of_the_generated_key_keeps_that_key(site: Site, encoding: str) -> None:
    site.ensure()
    password, key, copy = site.opened().password, Path(f"{root(site)}.key"), site.project / "copy"
    copy.write_text(key.read_text(), encoding)
    key.unlink()
    site.lose_cluster()
    assert (site.ensure(check_mode=True, key=str(copy)).warnings, key.exists()) == ([], False)
    assert site.ensure(key=str(copy)).warnings == []
    assert (key.stat().st_mode & 0o777, site.ensure().changed, site.opened(key=str(copy)).password) == (0o600, False, password)


@pytest.mark.parametrize("seed", range(24))
def test_a_run_never_locks_out_the_key_that_it_was_given(site: Site, seed: int) -> None:
    chance, key, copy = random.Random(seed), Path(f"{root(site)}.key"), site.project / "copy"
    site.ensure()
    keys.generate(copy, quiet)
    copy.write_text(copy.read_text() * chance.randint(0, 1) + key.read_text())
    site.person("ada")
    events = {
        "key lost": key.unlink,
        "key replaced": lambda: keys.generate(key, quiet),
        "label lost": (root(site) / "store.json").unlink,
        "cluster lost": site.lose_cluster,
        "recipients": lambda: site.settings.update(recipients=["ada.pub"]),
        "new place": lambda: site.settings.update(store={"path": "disk"}),
    }
    happened = chance.sample(sorted(events), chance.randint(1, 2))
    for name in happened:
        events[name]()
    recognised = key.read_text() in copy.read_text() if key.exists() else "label lost" not in happened
    if not recognised or {"recipients", "new place"} & {*happened}:
        refused(site, Denied, "after this run, the key .*copy would not open", key=str(copy))
    else:
        assert len(site.ensure(key=str(copy)).warnings) == happened.count("label lost")
        assert site.opened(key=str(copy)).password
        assert not site.ensure(key=str(copy)).changed


@pytest.mark.parametrize("option", ["key", "recipients"])
def test_a_key_that_was_given_in_place_of_its_file_is_never_shown(site: Site, option: str) -> None:
    chance = random.Random(option)
    age = "AGE-SECRET-KEY-1" + "".join(chance.choices("QPZRY9X8GF2TVDW0S3JN54KHCE6MUA7L", k=58))
    body = base64.encodebytes(chance.randbytes(300)).decode()
    for text in (age, age.lower(), base64.b64encode(age.encode()).decode(), body, body.replace("\n", "")):
        with pytest.raises(InvalidInput) as caught:
            site.ensure(**{"key": text} if option == "key" else {"settings": {**site.settings, "recipients": [text]}})
        assert text[20:40] not in caught.value.message


def test_a_key_in_the_home_of_an_unknown_user_is_refused(site: Site) -> None:
    with pytest.raises(InvalidInput, match=r"key: ~keys/ada\.age can't be read"):
        site.ensure(key="~keys/ada.age")


def test_a_run_says_that_the_list_of_recipients_was_lost(site: Site) -> None:
    site.ensure()
    (root(site) / "store.json").unlink()
    assert "its earlier recipients are unknown" in site.ensure().warnings[0]


def test_keys_count_and_not_the_names_of_their_files(site: Site) -> None:
    earlier = shutil.copy(site.person("ada"), site.project / "earlier")
    site.settings = {"recipients": ["ada.pub"]}
    site.ensure()
    wrapped = (root(site) / "password.age").read_bytes()
    site.person("ada")
    assert "their earlier key no longer opens" in site.ensure().warnings[0]
    (site.project / "ada.pub").rename(site.project / "ada.ssh.pub")
    site.settings = {"recipients": ["ada.ssh.pub"]}
    assert site.ensure().warnings == []
    (root(site) / "password.age").write_bytes(wrapped)
    refused(site, Denied, "after this run", key=str(earlier))


def test_the_first_recipient_takes_the_place_of_the_generated_key(site: Site) -> None:
    site.ensure()
    site.person("ada")
    site.settings = {"recipients": ["ada.pub"]}
    assert site.ensure().warnings == ["the generated key no longer opens the backup storage: from now on, use the private key of ada"]
    refused(site, Denied, "does not open", key=f"{root(site)}.key")


def test_a_path_that_becomes_relative_leads_other_checkouts_to_the_store(site: Site) -> None:
    site.settings = {"store": {"path": str(site.project / "a/saved")}}
    first = site.ensure(project_dir=str(site.project / "a/shop"))
    site.settings = {"store": {"path": "../saved"}}
    site.ensure(project_dir=str(site.project / "a/shop"))
    second = site.ensure(project_dir=str(site.project / "b/shop"))
    assert (second.location, second.changed) == (first.location, False)


def test_other_places_are_refused(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    site.ensure()
    site.settings = {"store": {"path": str(root(site))}}
    refused(site, Conflict, "belongs to the environment shop, not to other", environment="other")
    refused(site, InvalidInput, "only the embedded cluster", embedded="")
    for path, told in ((".", "is no backup storage"), (".slipway/shop/saved", "deleted with it"), ("kubeconfig", "can't be read")):
        site.settings = {"store": {"path": path}}
        refused(site, SlipwayError, told)
    site.settings = {"keep": "7d"}
    monkeypatch.setattr(shutil, "disk_usage", lambda _: SimpleNamespace(free=5 << 20))
    refused(site, Conflict, r"is full \(5 MiB are free")


@pytest.mark.parametrize("name", ["shop/store.json", "shop/password.age", "shop.key"])
def test_a_run_replaces_a_lost_file(site: Site, name: str) -> None:
    site.ensure()
    password = site.opened().password
    (root(site).parent / name).unlink()
    assert site.ensure().changed
    assert (root(site).parent / name).exists()
    site.lose_cluster()
    assert site.opened().password == password


def test_a_first_run_that_is_killed_at_any_write_converges(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(folder, "mount", lambda *_: [])
    write, left = files.write, [0]

    def dying(*arguments: Any) -> None:
        write(*arguments)
        left[0] -= 1
        if left[0] == 0:
            raise KeyboardInterrupt

    monkeypatch.setattr(files, "write", dying)
    for step in itertools.count(1):
        (tmp_path / str(step)).mkdir()
        with backup_store.site(tmp_path / str(step)) as site:
            ada, site.settings, left[0] = site.person("ada"), {"recipients": ["ada.pub"]}, step
            try:
                site.ensure()
            except KeyboardInterrupt:
                site.ensure()
                assert site.opened(key=ada).password == site.opened().password
            else:
                break
    assert step > 4


def test_a_pod_gets_only_its_own_repository(site: Site) -> None:
    site.ensure()
    opened = site.opened()
    first, second = (access.grant(opened, "shop", "files") for _ in range(2))
    assert (first.changed, second.changed) == (True, False)
    assert opened.password_of("files") not in (repr(first), opened.password, opened.password_of("state"))
    (volume,) = (each for path, each in site.api.objects.items() if "/persistentvolumes/" in path)
    assert volume["spec"]["hostPath"] == {"path": f"{folder.in_node(opened.id)}/histories/{opened.history}/files", "type": "Directory"}
    assert volume["spec"]["persistentVolumeReclaimPolicy"] == "Retain"
    with pytest.raises(NotFound, match="has no repository other"):
        access.grant(opened, "drill", "other", read_only=True)
    assert opened.repositories() == ["files"]


def test_a_half_made_repository_is_made_again_but_a_damaged_one_is_not(site: Site) -> None:
    site.ensure()
    restic = Restic(site.opened(), "state")
    path = root(site) / restic.store.path("state")
    (path / "keys").mkdir(parents=True)
    (path / "keys" / ("a" * 64)).write_text("{}")
    assert restic.ensure()
    restic.run("backup", "--stdin", stdin=b"data")
    assert len(restic.snapshots()) == 1
    (snapshot,) = (path / "snapshots").iterdir()
    snapshot.chmod(0o600)
    snapshot.write_bytes(b"damaged" * 20)
    with pytest.raises(SlipwayError):
        restic.snapshots()
    (path / "config").unlink()
    with pytest.raises(Conflict, match="has lost its file config"):
        restic.ensure()


def test_a_newer_store_is_not_touched(site: Site) -> None:
    site.ensure()
    (root(site) / store.LABEL).write_text('{"format": 2}')
    refused(site, Conflict, "newer release")
