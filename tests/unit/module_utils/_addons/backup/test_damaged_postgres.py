# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remove or corrupt each kind of file of pgBackRest. Every listed point still has its data, by the word of pg_dump."""

import re
from contextlib import contextmanager
from datetime import UTC, datetime

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres import mark, older
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres.wal import Wal
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed
from support import pgbackrest, postgres
from support.pgbackrest import until
from support.rows import few

# For each kind, the files to choose from; the one in the middle is harmed.
KINDS = {
    "bundle of the full backup": "backup/*/*F/bundle/1",
    "file of the full backup": "backup/*/*F/pg_data/backup_label*",
    "bundle of an increment": "backup/*/*I/bundle/1",
    "manifest": "backup/*/*F/backup.manifest",
    "copy of a manifest": "backup/*/*I/backup.manifest.copy",
    "manifest in the history": "backup/*/backup.history/*/*",
    "list of backups": "backup/*/backup.info",
    "copy of that list": "backup/*/backup.info.copy",
    "list of archives": "archive/*/archive.info",
    "segment of a backup": "archive/*/*/*/{first}-*",
    "segment between backups": "archive/*/*/*/{between}-*",
    "segment after all backups": "archive/*/*/*/{after}-*",
    "label of a backup": "archive/*/*/*/*.backup",
    "named point": "points/*",
}


def dump(machine):
    return re.sub(r"(?m)^\\(un)?restrict .*", "", machine.run("pg_dump", "--dbname=shop"))


class Saved:
    """A server with two backups and two named points, and the dump of each."""

    def __init__(self, live):
        self.live, self.dumps, self.segments = live, {}, {}
        live.start().sql("CREATE DATABASE shop;")
        live.sql("CREATE TABLE notes (note text);", "shop")
        for name in ("between", "after"):
            self.write()
            live.server.save()
            backup = live.server.read().backups[-1]
            self.dumps[backup.label] = dump(live)
            self.segments.setdefault("first", backup.segment)
            until(lambda backup=backup: datetime.now(UTC) > backup.at)
            self.segments[name] = self.write()
            point = mark.mark(live.server.psql, name)[0]
            self.dumps[point.id] = dump(live)
            live.server.flush(120)
            live.server.record(point)

    def write(self):
        self.live.sql("INSERT INTO notes SELECT md5(random()::text) FROM generate_series(1, 50);", "shop")
        return self.live.sql("SELECT pg_walfile_name(pg_switch_wal());")

    def log(self):
        found = self.live.server.read()
        return Wal(found, self.live.server.rows(found), self.live.server.archived(found))

    def restored(self, restore_to):
        copy = self.live.other()
        try:
            copy.recover(self.live.server.read().plan(restore_to))
            return dump(copy)
        finally:
            copy.lose()

    def drill(self):
        return older.survey(self.live.server, self.log(), self.restored, datetime.now(UTC))


@contextmanager
def server(major):
    with postgres.unpacked(major, pgbackrest.PACKAGES) as programs, pgbackrest.machine(programs) as live:
        yield Saved(live)


@pytest.fixture(scope="module")
def saved():
    with server(17) as made:
        yield made


@contextmanager
def harmed(file, harm):
    content = file.read_bytes()
    if harm == "removed":
        aside = file.rename(file.parents[-4] / "aside")
    else:
        middle = len(content) // 2
        file.write_bytes(content[:middle] + bytes(each ^ 0x55 for each in content[middle : middle + 16]) + content[middle + 16 :])
    try:
        yield
    finally:
        aside.rename(file) if harm == "removed" else file.write_bytes(content)


@pytest.mark.parametrize(("kind", "harm"), few([(kind, harm) for kind in KINDS for harm in ("removed", "corrupt")], 4))
def test_each_listed_point_restores_or_the_drill_says_what_is_lost(saved, kind, harm):
    saved.live.server.damaged(note=True)  # forget the last row's
    files = sorted(saved.live.store.glob(KINDS[kind].format_map(saved.segments)))
    with harmed(files[len(files) // 2], harm):
        found = saved.drill()
        saved.live.server.damaged(note=True)
        kept = saved.log().kept("shop")
        for point in kept.points:
            assert saved.restored(point) == saved.dumps[point.id], point
        if len(kept.points) < len(saved.dumps) and kind != "named point":
            assert "can't be restored" in " ".join([*found.damage, *found.lost])
            assert "can't be restored" in " ".join(kept.lost)
        if found.damage:
            assert not saved.drill().damage, "a loss that the listing shows no longer fails a drill"


@pytest.mark.parametrize(("major", "quick"), [(17, True), (17, False), (15, True)])
def test_a_save_that_somebody_asks_for_needs_no_damaged_file(major, quick):
    with server(major) as own:
        live, said = own.live, []
        older.save(live.server, said.append, quick=quick)
        assert live.server.read().backups[-1].label[-1] == ("D" if major == 17 else "F")
        for bundle in live.store.glob("backup/*/*F/bundle/1"):
            bundle.write_bytes(bytes(bundle.stat().st_size))
        with pytest.raises(CommandFailed, match="was not restored"):
            own.restored(None)
        older.save(live.server, said.append, quick=quick)
        assert (live.server.read().backups[-1].label[-1], bool(said)) == ("F", not quick)
        assert own.restored(own.log().kept("shop").points[-1]) == dump(live)
