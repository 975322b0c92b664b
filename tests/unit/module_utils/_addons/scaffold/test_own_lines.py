# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An upgrade changes only what Slipway wrote, keeps or names each line of the team, and never goes back unasked."""

from __future__ import annotations

import random
import shutil
import subprocess

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold import merging
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput
from support.projects import PIN, REPOSITORY, commit, content, edit, install, run, upgrade_accepting

SERVICES = [{"name": "shop", "source": "services/shop"}]
TEMPLATES = {
    "slipway": "slipway",
    ".gitattributes": ".gitattributes",
    **{path: f"examples/project/{path}" for path in (".gitlab-ci.yml", "scripts/deliver", ".github/workflows/tag.yml")},
}


@pytest.fixture(autouse=True)
def _own_reservations(tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_DATA_HOME", str(tmp_path / "data"))


@pytest.fixture
def slipway(tmp_path):
    return install(tmp_path / "slipway")


@pytest.fixture
def shop(tmp_path, slipway):
    run(tmp_path / "shop", slipway, commit=PIN, **REPOSITORY)
    commit(tmp_path / "shop")
    return tmp_path / "shop"


def changed(dice, lines, label, times=3):
    """Insert, replace and remove some lines."""
    lines = list(lines)
    for number in range(dice.randrange(times + 1)):
        place = dice.randrange(len(lines) + 1)
        lines[place : place + dice.randrange(3)] = [f"{label} {number}\n"] * dice.randrange(2)
    return lines


def text(lines):
    return merging.Text(lines, merging.marks_of("".join(lines)))


def test_each_own_line_stays_or_is_named_and_each_new_line_arrives():
    kept = named = 0
    for seed in range(1500):
        dice = random.Random(seed)
        base = [dice.choice([f"base {number}\n"] * 3 + ["\n", "fi\n"]) for number in range(dice.randrange(1, 25))]
        own, new = changed(dice, base, "own"), changed(dice, base, "new")
        merged = merging.merge(text(base).marks, text(own), text(new))
        lines, lost = merging.lines_of(merged.text), [line for line in merged.lost if line.text]
        assert [own[line.number - 1] for line in lost] == [f"{line.text}\n" for line in lost], seed
        for line in (line for line in own if line.startswith("own")):
            assert (line in lines) != (line.strip() in [each.text for each in lost]), seed
        assert [line for line in lines if "new" in line] == [line for line in new if "new" in line], seed
        assert not {line for line in lines if "base" in line} - set(new), seed
        assert own != base or lines == new, seed
        assert new != base or lines == own, seed
        kept, named = kept + ("own" in merged.text), named + bool(lost)
    assert min(kept, named) > 100


def comment(dice, path, line):
    lines = path.read_text().splitlines(keepends=True)
    lines.insert(dice.randrange(1, len(lines) + 1), line)
    path.write_text("".join(lines))


@pytest.mark.parametrize("seed", [0, *(pytest.param(seed, marks=pytest.mark.slow) for seed in range(1, 12))])
def test_a_project_through_several_upgrades(tmp_path, slipway, seed):
    dice, shop = random.Random(seed), tmp_path / "shop"
    theirs = {path: f"# {path} of the team\n" for path in dice.sample([*TEMPLATES, "requirements.txt"], 2)}
    for path, own in theirs.items():
        (shop / path).parent.mkdir(parents=True, exist_ok=True)
        (shop / path).write_text(own)
    run(shop, slipway, environments=dice.choice(["all", "local"]))
    for number in range(3):
        if dice.random() < 0.4:
            run(shop, slipway, environments="aws", services=SERVICES)
        written = [path for path in TEMPLATES if (shop / path).exists() and path not in theirs]
        edited = [path for path in written if dice.random() < 0.6]
        renewed = dice.sample(sorted(TEMPLATES), 3)
        for path in edited:
            comment(dice, shop / path, f"# own {number}\n")
        for path in renewed:
            comment(dice, slipway / TEMPLATES[path], f"# new {number}\n")
        commit(shop)
        before, foretold = content(shop), run(shop, slipway, check=True, upgrade=True)
        assert content(shop) == before
        done = upgrade_accepting(shop, slipway)
        after = content(shop)
        assert done == foretold
        assert {path for path in after if before.get(path) != after[path]} == {*written} & {*renewed} | {"slipway.lock"}
        for path in written:
            assert (f"# new {number}\n" in after[path]) == (path in renewed)
            named = "".join(step for step in done.steps if step.startswith(f"{path}: "))
            own_lines = [line for line in before[path].splitlines() if line.startswith("# own")]
            assert [line for line in own_lines if (line in after[path]) == (line in named)] == []
        assert not run(shop, slipway, upgrade=True).changed


def test_a_small_project_has_a_lock_and_its_own_pipeline_is_none_of_slipways_business(tmp_path, slipway):
    shop = tmp_path / "shop"
    assert "slipway.lock" in run(shop, slipway, environments="local").files
    (shop / ".gitlab-ci.yml").write_text("unit:\n  script: [make test]\n")
    assert run(shop, slipway, upgrade=True).kept == []
    assert run(shop, slipway, environments="aws", services=SERVICES).kept == [".gitlab-ci.yml"]
    done = run(shop, slipway, upgrade=True)
    assert (done.files, done.kept) == ([], [".gitlab-ci.yml"])


def test_an_interrupted_upgrade_ends_like_a_whole_one(shop, slipway):
    edit(shop / "scripts/deliver", "\n", "\n# own\n")
    commit(shop)
    with (slipway / "examples/project/scripts/deliver").open("a") as template:
        template.write("# new\n")
    lock = (shop / "slipway.lock").read_text()
    run(shop, slipway, upgrade=True)
    whole = content(shop)
    (shop / "slipway.lock").write_text(lock)
    assert run(shop, slipway, upgrade=True).files == ["slipway.lock"]
    assert content(shop) == whole


def test_a_merge_that_breaks_a_file_is_given_up_and_no_credential_is_shown(shop, slipway):
    template = slipway / "examples/project/.gitlab-ci.yml"
    template.write_text("a: 1\nb: 1\nscript:\n  - one\n# end\n")
    run(shop, slipway, upgrade=True)
    edit(shop / ".gitlab-ci.yml", "# end\n", "# end\n  - two\n  - TOKEN=hunter2 three\n")
    commit(shop)
    edit(template, "  - one", "  one: 1")
    steps = "\n".join(upgrade_accepting(shop, slipway).steps)
    assert (shop / ".gitlab-ci.yml").read_text() == template.read_text()
    assert "line 6 if you still need it: `- two`" in steps
    assert ("line 7" in steps, "hunter2" in steps) == (True, False)


def test_a_step_above_a_changed_action_stays(shop, slipway):
    workflow, step = ".github/workflows/deliver.yml", "      - run: scripts/connect-vpn\n"
    edit(shop / workflow, "      - uses: actions/checkout@", step + "      - uses: actions/checkout@")
    commit(shop)
    edit(slipway / "examples/project" / workflow, "actions/checkout@", "actions/checkout@newer")
    run(shop, slipway, upgrade=True)
    assert step + "      - uses: actions/checkout@newer" in (shop / workflow).read_text()


def test_a_line_below_a_step_that_slipway_removes_is_a_conflict():
    base = ["- run: a\n", "- run: b\n", "- run: c\n"]
    own = [*base[:2], "  env: {OWN: 1}\n", base[2]]
    merged = merging.merge(text(base).marks, text(own), text([base[0], base[2]]))
    assert [line.number for line in merged.lost] == [3]


def test_a_conflict_fails_each_upgrade_until_slipways_text_is_gone(shop, slipway):
    edit(shop / "scripts/deliver", "set -euo pipefail", "set -eux")
    commit(shop)
    edit(slipway / "examples/project/scripts/deliver", "set -euo pipefail", "set -Eeuo pipefail")
    own, proposed = (shop / "scripts/deliver").read_text(), shop / "scripts/deliver.new"
    for merged_so_far in ("", "# half merged\n"):
        with pytest.raises(Conflict, match="scripts/deliver can't be upgraded"):
            run(shop, slipway, upgrade=True)
        assert (shop / "scripts/deliver").read_text() == own
        assert "set -Eeuo pipefail" in proposed.read_text()
        assert proposed.read_text().endswith(merged_so_far)
        proposed.write_text(proposed.read_text() + "# half merged\n")
    proposed.unlink()
    assert not run(shop, slipway, upgrade=True).changed


def test_a_trust_policy_gets_back_no_line_that_the_team_has_removed(shop, slipway):
    policy = shop / "inventories/iam/dev/trust-github.json"
    narrowed = "".join(line for line in policy.read_text().splitlines(keepends=True) if '"repo:acme/shop:' not in line)
    assert narrowed != policy.read_text()
    policy.write_text(narrowed)
    commit(shop)
    with pytest.raises(Conflict, match=r"dev/trust-github\.json can't be upgraded"):
        run(shop, slipway, upgrade=True, **REPOSITORY | {"repository": "cart"})
    assert policy.read_text() == narrowed


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16", "latin-1"])
def test_requirements_as_editors_save_them_are_upgraded_like_plain_ones_or_refused(shop, slipway, encoding):
    requirements = shop / "requirements.txt"
    own = requirements.read_text() + "netaddr==1.3  # für Ada\n"
    requirements.write_text(own, encoding=encoding, newline="\r\n")
    edit(slipway / "requirements.lock", "\nbcrypt==", "\nbcrypt==9")
    if encoding != "utf-8-sig":
        with pytest.raises(InvalidInput, match=r"requirements\.txt is not UTF-8"):
            run(shop, slipway, upgrade=True)
    else:
        run(shop, slipway, upgrade=True)
        assert requirements.read_bytes() == own.replace("bcrypt==", "bcrypt==9").encode()


def test_no_advice_doubles_a_key(shop, slipway):
    template = slipway / "examples/project/.gitlab-ci.yml"
    template.write_text("a: 1\nb: 1\nc: 1\n")
    run(shop, slipway, upgrade=True)
    edit(shop / ".gitlab-ci.yml", "c: 1\n", "c: 1\nworkflow:\n  rules: []\nown: 1\n")
    commit(shop)
    edit(template, "c: 1\n", "c: 1\nworkflow: {name: new}\n")
    steps = [step for step in upgrade_accepting(shop, slipway).steps if "your line" in step]
    assert ["into the key in line 4, without repeating" in step for step in steps] == [True, True, False]
    assert "put back your line 6" in steps[2]


def test_an_own_subject_in_a_trust_policy_is_named_and_the_projects_values_are_not(shop, slipway):
    edit(shop / "inventories/iam/dev/trust-github.json", '"repo:', '"repo:acme/shop:pull_request",\n"repo:')
    commit(shop)
    steps = upgrade_accepting(shop, slipway, **REPOSITORY | {"repository": "cart"}).steps
    [step] = [step for step in steps if "put back" in step]
    assert "pull_request" in step
    assert [path for path in shop.glob("inventories/**/*.json") if "acme/shop" in path.read_text()] == []


def test_the_teams_requirements_stay_or_are_named(shop, slipway):
    pins = {line.partition("==")[0]: line for line in (shop / "requirements.txt").read_text().splitlines()}
    own = {"urllib3": "urllib3<2", "boto3": "boto3==99.0  # for a fix", "hvac": "hvac==0.1"}
    for name, line in own.items():
        edit(shop / "requirements.txt", pins[name], line)
    edit(shop / "requirements.yml", "version: 6.6.0", "version: 99.0.0  # ours")
    edit(shop / "requirements.yml", "version: 11.4.0", "version: 9.0.0")
    commit(shop)
    edit(slipway / "examples/project/requirements.yml", "version: 11.4.0", "version: 11.5.0")
    edit(slipway / "requirements.lock", f"\n{pins['bcrypt']}", "\nbcrypt==77.0")
    before, told = content(shop), []
    upgrade_accepting(shop, slipway, told)
    after = content(shop)
    raised = before["requirements.txt"].replace("hvac==0.1", pins["hvac"]).replace(pins["bcrypt"], "bcrypt==77.0")
    assert after["requirements.txt"] == raised
    assert after["requirements.yml"] == before["requirements.yml"].replace("version: 9.0.0", "version: 11.5.0")
    collections = ("kubernetes.core 99.0.0", "amazon.aws 9.0.0")
    assert [line for line in (*own.values(), *collections) if line not in "".join(told)] == []
    assert "bcrypt" not in "".join(told)
    assert not run(shop, slipway, upgrade=True).changed


@pytest.mark.parametrize("seed", [0, *(pytest.param(seed, marks=pytest.mark.slow) for seed in range(1, 8))])
def test_no_slipway_that_the_project_has_left_returns_unasked(shop, slipway, tmp_path, seed):
    dice, releases = random.Random(seed), [(slipway, PIN)]
    for number in range(1, 4):
        newer, pin = shutil.copytree(releases[-1][0], tmp_path / f"slipway-{number}", symlinks=True), f"{number}" * 40
        change = dice.choice(["template", "package", "version", "code"])
        if change == "template":
            comment(dice, newer / dice.choice(sorted(TEMPLATES.values())), f"# new {number}\n")
        if change == "package":
            edit(newer / "requirements.lock", "\nbcrypt==", "\nbcrypt==9")
        if change == "version":
            edit(newer / "galaxy.yml", "\nversion: ", "\nversion: 1")
        run(shop, newer, upgrade=True, commit=pin)
        commit(shop)
        newest, (older, older_pin) = content(shop), dice.choice(releases)
        for check in (True, False):
            with pytest.raises(Conflict, match="--downgrade"):
                run(shop, older, check=check, upgrade=True, commit=older_pin)
        assert content(shop) == newest
        releases.append((newer, pin))
    run(shop, slipway, upgrade=True, commit=PIN, downgrade=True)
    run(tmp_path / "fresh", slipway, commit=PIN, **REPOSITORY)
    for path in (*TEMPLATES, "requirements.txt", "requirements.yml", "slipway.lock"):
        assert (shop / path).read_text() == (tmp_path / "fresh" / path).read_text()
    commit(shop)
    assert run(shop, newer, upgrade=True, commit=pin).changed


@pytest.mark.parametrize(
    ("path", "old", "new", "said"),
    [
        ("examples/project/scripts/due", "\n", "\n# new\n", "upgraded from the installed Slipway before"),
        ("galaxy.yml", "\nversion: ", "\nversion: 1", "wrote slipway.lock"),
    ],
)
def test_an_older_installation_is_noticed_without_its_commit(shop, slipway, tmp_path, path, old, new, said):
    newer = install(tmp_path / "newer")
    edit(newer / path, old, new)
    run(shop, newer, upgrade=True)
    with pytest.raises(Conflict, match=said):
        run(shop, slipway, upgrade=True)


def test_pins_of_a_newer_slipway_are_noticed_in_a_project_that_it_made(slipway, tmp_path):
    newer = install(tmp_path / "newer")
    edit(newer / "requirements.lock", "\nbcrypt==", "\nbcrypt==9")
    run(tmp_path / "shop", newer)
    with pytest.raises(Conflict, match="has pinned bcrypt==9"):
        run(tmp_path / "shop", slipway, upgrade=True)
    edit(tmp_path / "shop/requirements.yml", "version: main", "version: v9.0.0")
    with pytest.raises(Conflict, match=r"pins Slipway v9\.0\.0"):
        run(tmp_path / "shop", slipway, upgrade=True)


@pytest.mark.slow
def test_a_checkout_must_have_the_pinned_commit_and_be_the_given_one(slipway, tmp_path):
    shop, first = tmp_path / "shop", commit(slipway)
    run(shop, slipway)
    second = commit(slipway)
    for other in (first, PIN, "v9.9.9"):
        with pytest.raises(InvalidInput, match="but the installed Slipway is"):
            run(shop, slipway, upgrade=True, commit=other)
    run(shop, slipway, upgrade=True, commit=second)
    subprocess.run(["git", "checkout", "--quiet", first], cwd=slipway, check=True)
    with pytest.raises(Conflict, match=f"pins the commit {second}, which the checkout"):
        run(shop, slipway, upgrade=True)


def test_a_lock_with_a_merge_conflict_is_refused(shop, slipway):
    edit(shop / "slipway.lock", "\n", "\n<<<<<<< HEAD\n")
    with pytest.raises(InvalidInput, match="merge conflict"):
        run(shop, slipway, upgrade=True)
