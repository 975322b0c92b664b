# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A copy of a busy volume shows a state that the volume really had. Here, a writer acts between any two reads."""

import os
import random
import shutil
from itertools import count
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.pod import blocks, catch_up, listing, sqlite
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock

BLOCK = 16


def content_of(root):
    found = {}
    for path in root.rglob("*"):
        content = path.readlink() if path.is_symlink() else path.is_file() and path.read_bytes()
        found[str(path.relative_to(root))] = (path.lstat().st_mode, content)
    return found


class Writer:
    """Writes as a database does: mostly to its logs, sometimes to a table, and seldom to the folders."""

    def __init__(self, root, chance):
        self.root, self.chance, self.position, self.names = root, chance, 0, count()
        (root / "tables").mkdir(parents=True)
        (root / "journal").touch()
        (root / "log").write_bytes(bytes(100 * BLOCK))
        for _ in range(4):
            self.create()
        self.states = [content_of(root)]

    def write(self):
        seldom = [self.update, self.create, self.remove, self.shorten, self.link, self.replace_by_folder]
        self.chance.choices([self.log, self.append, *seldom], [20, 10, 20, 1, 1, 1, 1, 1])[0]()
        self.states.append(content_of(self.root))

    def log(self):
        self.position = (self.position + 5) % (100 * BLOCK)
        self.overwrite(self.root / "log", self.position)

    def append(self):
        self.overwrite(self.root / "journal", (self.root / "journal").stat().st_size)

    def update(self):
        self.overwrite(self.table(), self.chance.randrange(10 * BLOCK))
        self.states.append(content_of(self.root))
        self.log()

    def create(self):
        file = self.root / f"tables/{next(self.names)}.table"
        file.write_bytes(self.chance.randbytes(self.chance.choice([0, BLOCK, 8 * BLOCK, 131])))
        file.chmod(self.chance.choice([0o600, 0o640]))

    def remove(self):
        self.table().unlink()
        self.create()

    def shorten(self):
        os.truncate(self.table(), self.chance.choice([0, 7, 2 * BLOCK]))

    def link(self):
        (self.root / "current").unlink(missing_ok=True)
        (self.root / "current").symlink_to(f"tables/{next(self.names)}")

    def replace_by_folder(self):
        table = self.table()
        table.unlink()
        table.mkdir(0o750)
        (table / "inside").write_text("new")
        self.create()

    def table(self):
        return self.chance.choice(sorted(each for each in self.root.glob("tables/*") if each.is_file()))

    def overwrite(self, file, offset):
        with file.open("r+b") as opened:
            opened.seek(offset)
            opened.write(self.chance.randbytes(5))


def saved_while_busy(tmp_path, writer):
    """Return a torn copy of the volume, and the record that knows it."""
    before, record = tmp_path / "before", tmp_path / "record"
    record.mkdir()
    listing.write(before, listing.hashed(writer.root))
    for _ in range(5):
        writer.write()
    shutil.copytree(writer.root, tmp_path / "restored", symlinks=True)
    writer.log()
    writer.write()
    listing.write(record / listing.FILE, listing.settled(writer.root, listing.read(before), 0))
    return tmp_path / "restored", record


def caught_up(record, writer, may_change=lambda _: False):
    clock = Clock(monotonic=count().__next__, sleep=lambda _: None)
    return catch_up.if_needed(record, sqlite.Copies(writer.root, record / sqlite.FOLDER), may_change, 0, clock)


@pytest.mark.parametrize("seed", range(30))
def test_a_copy_shows_a_state_that_the_volume_had(tmp_path, monkeypatch, seed):
    chance = random.Random(seed)
    writer, real = Writer(tmp_path / "volume", chance), os.pread
    restored, record = saved_while_busy(tmp_path, writer)
    pace = chance.choice([0.002, 0.004, 0.008])

    def read(*arguments):
        if chance.random() < pace:
            writer.write()
        return real(*arguments)

    monkeypatch.setattr(blocks, "SIZE", BLOCK)
    monkeypatch.setattr(os, "pread", read)
    earlier = len(writer.states) - 1
    assert caught_up(record, writer) == ""
    catch_up.place(record, restored)
    assert content_of(restored) in writer.states[earlier:]
    assert listing.summary(listing.hashed(restored)) == listing.summary(listing.read(record / listing.FILE))


def test_files_that_may_change_are_not_copied(tmp_path):
    writer = Writer(tmp_path / "volume", random.Random(1))
    _, record = saved_while_busy(tmp_path, writer)
    writer.append()
    assert caught_up(record, writer, lambda path: path == "journal") == ""
    assert [each.path for each in listing.read(record / listing.FILE) if each.hash == listing.MOVING] == ["journal"]
    assert not (record / catch_up.FOLDER / "journal").exists()


def test_a_full_node_leaves_the_record_as_it_was(tmp_path, monkeypatch):
    writer = Writer(tmp_path / "volume", random.Random(1))
    _, record = saved_while_busy(tmp_path, writer)
    before, usage = content_of(record), shutil.disk_usage(tmp_path)
    monkeypatch.setattr(shutil, "disk_usage", lambda _: usage._replace(free=100))
    assert "no room" in caught_up(record, writer)
    assert content_of(record) == before


def test_the_next_job_reads_a_copied_file_that_restic_would_take_for_unchanged(tmp_path):
    writer = Writer(tmp_path / "volume", random.Random(1))
    _, record = saved_while_busy(tmp_path, writer)
    assert caught_up(record, writer) == ""
    assert listing.changed_unseen(writer.root, listing.read(record / listing.FILE))


def restored_after(tmp_path, change):
    """Save the volume, change it before the save ends, and restore it."""
    volume, restored, record = tmp_path / "volume", tmp_path / "restored", tmp_path / "record"
    record.mkdir()
    before = list(listing.hashed(volume))
    shutil.copytree(volume, restored)
    change()
    listing.write(record / listing.FILE, listing.settled(volume, before, 0))
    assert caught_up(record, SimpleNamespace(root=volume)) == ""
    catch_up.place(record, restored)
    assert content_of(restored) == content_of(volume)
    return restored


def test_a_new_file_is_not_restored_without_an_earlier_one(tmp_path):
    for name in ("blobs", "index"):
        (tmp_path / "volume" / name).mkdir(parents=True)

    def upload():
        for path in ("volume/blobs/1", "volume/index/1", "restored/index/1"):  # the save has passed the blobs
            (tmp_path / path).write_text("1")

    restored_after(tmp_path, upload)
    assert not listing.changed_unseen(tmp_path / "volume", listing.read(tmp_path / "record" / listing.FILE))


def test_hard_links_holes_and_pipes_stay(tmp_path):
    volume = tmp_path / "volume"
    volume.mkdir()
    (volume / "disk").write_text("boot")

    def change():
        os.truncate(volume / "disk", 4 * 2**20)
        (volume / "link").hardlink_to(volume / "disk")
        os.mkfifo(volume / "pipe")

    restored = restored_after(tmp_path, change)
    assert (restored / "link").samefile(restored / "disk")
    assert (restored / "disk").stat().st_blocks <= (volume / "disk").stat().st_blocks + blocks.SIZE // 512


def test_a_user_without_root_restores_into_read_only_folders(tmp_path, monkeypatch):
    folder, unlink = tmp_path / "volume" / "sealed", os.unlink
    (folder / "old").mkdir(parents=True)
    for path in (folder / "log", folder / "old" / "log"):
        path.write_text("1")
        path.parent.chmod(0o555)

    def may_write(path, *_):
        return (os.fstat(path) if isinstance(path, int) else Path(path).stat()).st_mode & 0o200

    def unlink_without_root(path, *, dir_fd=None):
        if not may_write(Path(path).parent if dir_fd is None else dir_fd):
            raise PermissionError(path)
        unlink(path, dir_fd=dir_fd)

    def change():
        (folder / "log").write_text("12")
        for each in (folder, folder / "old"):
            each.chmod(0o755)
        shutil.rmtree(folder / "old")
        folder.chmod(0o555)
        monkeypatch.setattr(os, "access", may_write)
        monkeypatch.setattr(os, "unlink", unlink_without_root)

    restored_after(tmp_path, change)


def test_constant_uploads_fail_no_backup(tmp_path, monkeypatch):
    writer, record, real = Writer(tmp_path / "volume", random.Random(1)), tmp_path / "record", os.pread
    record.mkdir()
    listing.write(record / listing.FILE, listing.hashed(writer.root))
    before = content_of(record)
    writer.create()

    def read(*arguments):
        for earlier in writer.root.glob("upload-*"):
            earlier.unlink()
        (writer.root / f"upload-{next(writer.names)}").touch()
        return real(*arguments)

    monkeypatch.setattr(os, "pread", read)
    assert caught_up(record, writer) == ""
    assert content_of(record) == before
