# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
import itertools
import random
import shutil

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base import files as _files
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Registry
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import audit, copies, ledger, share
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store
from support import ledgers
from support.ledgers import SERVICES, TRUST, chained
from support.registry import Fault


def seeds(count):
    return [0, *(pytest.param(seed, marks=pytest.mark.slow) for seed in range(1, count))]


@pytest.fixture
def team(tmp_path, monkeypatch):
    monkeypatch.setattr(copies, "_LINES", 2)
    with ledgers.team(tmp_path) as found:
        yield found


def versions(team, machine="fresh", **more):
    return [f"{one.service} {one.release['version']}" for one in team.shared(machine, **more).update(write=True).records]


def audited(team, machine):
    return audit.verify(team.file(machine), "prod", TRUST, lambda _: team.registry).head


@pytest.mark.parametrize("seed", seeds(6))
def test_machines_take_turns_while_files_and_copies_get_lost(team, seed):
    dice, wanted = random.Random(seed), []
    for number in range(5):
        machine, services = dice.choice("abc"), dice.sample(SERVICES, dice.randint(1, 2))
        head = team.record(machine, team.plan(f"v1.{number}.0", *services), cluster=dice.random() < 0.7).head
        wanted += [f"{name} v1.{number}.0" for name in services]
        shutil.rmtree(team.file(dice.choice("abc")).parent, ignore_errors=True)
        if dice.random() < 0.4:
            team.lose_cluster()
    assert (versions(team), audited(team, "fresh")) == (wanted, head)
    again = share.update(team.shared("other"), [], check_mode=False)
    assert (again.head, again.changed, again.warnings) == (head, False, [])


class Killed(BaseException):
    pass


@pytest.mark.slow
@pytest.mark.parametrize(("first", "second"), list(itertools.product([True, False], repeat=2)))
def test_a_run_that_is_killed_at_any_write_is_completed_elsewhere_without_a_second_record(team, monkeypatch, first, second):
    left = [-1]

    def counted(write):
        def call(*arguments, **more):
            left[0] -= 1
            if left[0] == -1:
                raise Killed
            return write(*arguments, **more)

        return call

    for owner, name in ((Registry, "put_manifest"), (Registry, "upload_blob"), (Store, "write"), (_files, "write"), (ledger, "_write")):
        monkeypatch.setattr(owner, name, counted(getattr(owner, name)))
    monkeypatch.setattr(copies, "_LINES", 200)
    for writes in itertools.count():
        saved, left[0] = team.plan(f"v1.{writes}.0", *SERVICES), writes
        try:
            team.record(f"killed-{writes}", saved, first)
            break
        except Killed:
            pass
        if len(versions(team, f"next-{writes}", cluster=second)) == 2 * writes:  # otherwise the promotion stands, and nothing is recorded
            team.record(f"next-{writes}", saved, second)
        assert len(ledger.verify(team.file(f"next-{writes}"), TRUST).records) == 2 * writes + 2
        audited(team, f"next-{writes}")
    assert writes > 6


def damages(lines, dice):
    one, other = sorted(dice.sample(range(len(lines) - 1), 2))
    removed, swapped = lines[:one] + lines[one + 1 :], list(lines)
    swapped[one], swapped[other] = lines[other], lines[one]
    return [*(join(each) for each in (removed, swapped, [*lines, lines[one]]) for join in (b"".join, chained)), b"".join(lines).replace(b"sig", b"gis", 1)]


def put(team, where, data):
    if where == "file":
        team.file("a").write_bytes(data)
    elif where == "cluster":
        team.lose_cluster()
        copies.to_cluster(team.store, data)
    else:
        team.lose_tags()
        copies.to_registry(team.registry, "hello", "prod", data)


@pytest.mark.parametrize("where", ["file", "cluster", "registry"])
@pytest.mark.parametrize("seed", seeds(3))
def test_a_damaged_copy_is_named_and_a_short_one_is_completed(team, seed, where):
    for number in range(4):
        team.record("a", team.plan(f"v1.{number}.0"))
    dice, whole = random.Random(seed), team.file("a").read_bytes()
    lines = whole.splitlines(keepends=True)
    for data in damages(lines, dice):
        put(team, where, data)
        with pytest.raises(Conflict, match="a/ledger.jsonl, line" if where == "file" else f"the {where}'s copy of the ledger of prod, line"):
            team.shared("a" if where == "file" else "fresh").update(write=True)
    put(team, where, b"".join(lines[: dice.randint(1, 3)]))
    found = share.update(team.shared("a" if where == "file" else "fresh"), [], check_mode=False)
    assert (found.records, [f"the {where}'s copy" in text for text in found.warnings]) == (4, [] if where == "file" else [True])
    assert (team.file("a").read_bytes(), copies.from_cluster(team.store).data) == (whole, whole)


def test_without_the_cluster_the_attached_records_show_a_cut_and_a_gap(team):
    heads = [team.record("a", team.plan(f"v1.{number}.0"), cluster=False).head for number in range(3)]
    for lost in ("ledger-prod-3", "ledger-"):
        team.lose_tags(lost)
        found = share.update(team.shared(lost, cluster=False), [], check_mode=True)
        assert (found.head, "lacked records" in found.warnings[0]) == (heads[-1], True)
    team.lose_tags("v1.1.0")
    with pytest.raises(Conflict, match="can't be rebuilt"):
        versions(team, cluster=False)


def test_a_checkout_that_lacks_a_service_finds_its_records(team):
    for number, services in enumerate((["herald", "hello"], ["herald"])):
        team.record("a", team.plan(f"v1.{number}.0", *services), cluster=False)
    assert versions(team, cluster=False, services=("hello",))[-1] == "herald v1.1.0"


def test_an_unshared_ledger_keeps_its_hashes_and_check_mode_shares_nothing(team):
    for version in ("v1.0.0", "v1.1.0"):
        team.record_as_before("old", version)
    before, tags = team.file("old").read_bytes(), dict(team.fake.tagged)
    assert (share.update(team.shared("old"), [], check_mode=True).changed, team.api.writes(), team.fake.tagged) == (False, [], tags)
    assert share.update(team.shared("old"), [], check_mode=False).changed
    versions(team, cluster=False)
    assert (team.file("fresh").read_bytes(), team.file("old").read_bytes()) == (before, before)


@pytest.mark.parametrize("seed", seeds(6))
def test_separate_unshared_ledgers_lose_nothing_whoever_comes_first(team, seed):
    dice, wanted = random.Random(seed), []
    for number, machine in enumerate(dice.sample("aabbb", 5)):
        wanted.append(f"{dice.choice(SERVICES)} v1.{number}.0")
        team.record_as_before(machine, *reversed(wanted[-1].split()))
    files = {machine: team.file(machine).read_bytes() for machine in "ab"}
    for machine in dice.sample("abc", 3):
        assert versions(team, machine) == wanted
    assert len({audited(team, machine) for machine in "abc"}) == 1
    assert all(any(path.read_bytes().startswith(data) for path in team.file(machine).parent.iterdir()) for machine, data in files.items())


def test_a_ledger_that_goes_on_alone_is_added_or_told_what_to_do(team):
    team.record("a", team.plan("v1.0.0"))
    team.record_as_before("old", "v1.1.0")
    assert versions(team, "old") == ["hello v1.0.0", "hello v1.1.0"]
    team.record_as_before("late", "v1.2.0")
    team.record("a", team.plan("v1.3.0"))
    with pytest.raises(Conflict, match=r"is a separate ledger: .* hello v1\.2\.0\. .* Move the file away"):
        versions(team, "late")


def test_two_runs_that_recorded_at_once_are_noticed(team):
    team.record("a", team.plan("v1.0.0"))
    team.lose_tags("")
    team.record("b", team.plan("v2.0.0"), cluster=False)
    with pytest.raises(Conflict, match="have different records"):
        versions(team)
    assert "have different records" in share.update(team.shared("fresh"), [], check_mode=False, optional=True).problem


def test_a_copy_out_of_reach_is_a_warning_and_no_copy_at_all_is_an_error(team):
    team.record("a", team.plan("v1.0.0"))
    team.fake.faults.append(Fault("GET", "tags/list", 503, times=1000))
    found = share.update(team.shared("b"), [], check_mode=False)
    assert (found.records, "can't be read" in found.warnings[0]) == (1, True)
    with pytest.raises(Unreachable, match="is unknown"):
        versions(team, cluster=False)


def test_another_environment_gets_only_its_file(team):
    team.record("a", team.plan("v1.0.0"), cluster=False)
    own = share.Shared("next", team.file("own"), TRUST, (), lambda: None, lambda _: team.registry)
    assert not share.update(own, [team.shared("fresh")], check_mode=False).changed
    assert (team.file("fresh").read_bytes(), team.api.writes(), team.file("own").exists()) == (team.file("a").read_bytes(), [], False)
