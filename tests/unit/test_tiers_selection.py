# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A change selects the suites that reach it through the code, and lint finds what none reaches."""

from __future__ import annotations

import random

import pytest
from tiers import changes, gaps, schedule, suites
from tiers.selection import Selection

CORE = "plugins/module_utils"
PACKAGE = "ansible_collections.slipway.platform.plugins.module_utils"
PROJECT = {
    "tests/conftest.py": "",
    "tests/shop/test_a.py": 'from support import world\nrun("-i", "dev", CHECKOUT / "playbooks" / "up.yml")\n(CHECKOUT / "docs/read.md").read_text()\n',
    "tests/support/world.py": '"""Never runs playbooks/down.yml."""\n# Nor playbooks/down.yml.\nimport simulator.clock\nHINT = "see docs/other.md"\n',
    "simulator/clock.py": "",
    "dev.yml": "",
    "inventories/dev/hosts.yml": "",
    "playbooks/up.yml": "- import_playbook: middle.yml\n- fail:\n    msg: run down.yml, or slipway.platform.down\n",
    "playbooks/middle.yml": "- include_tasks: \"tasks/{{ kind }}.yml\"\n  when: lookup('slipway.platform.down')\n",
    "playbooks/down.yml": "- include_role:\n    name: slipway.platform.web\n",
    "playbooks/tasks/db.yml": "- include_role:\n    name: slipway.platform.db\n",
    "roles/db/tasks/main.yml": '- slipway.platform.web:\n    text: "{{ 1 | slipway.platform.nice }}"\n',
    "roles/db/files/main.go": "",
    "roles/db/README.md": "",
    "roles/web/tasks/main.yml": "",
    "molecule/web/molecule.yml": "",
    "molecule/web/vars.yml": "molecule_needs: []\n",
    "plugins/action/web.py": 'ActionModule = action("_web.task.web")\n',
    "plugins/modules/web.py": 'A = """\nextends_documentation_fragment:\n  - slipway.platform.shared.part\nnotes: slipway.platform.other:\n"""',
    "plugins/action/alike.step.yml": """a: M(slipway.platform.other)
extends_documentation_fragment: [slipway.platform.gone, slipway.platform.listed]
""",
    "plugins/modules/read.py": "",
    "plugins/modules/other.py": "\nextends_documentation_fragment: [slipway.platform.other]\n",
    "plugins/action/other.py": "",
    **{f"plugins/doc_fragments/{name}.py": "" for name in ("shared", "listed", "read", "other")},
    "plugins/lookup/down.py": "",
    "plugins/filter/nice.py": "",
    f"{CORE}/_web/task.py": 'from . import options\nHINT = "playbooks/down.yml"\n',
    f"{CORE}/_web/options.py": '{"like": "alike.tree"}, {"like": "other"}, documented.options("read"), documented.fragment("read.part")',
    f"{CORE}/_web/computed.py": "",
    "docs/read.md": "",
    "docs/other.md": "",
}
LINKS = {"dev": "inventories/dev"}
ROWS = {"shop": {"command": "make shop", "cost": 1}, "web": {"scenario": "web", "cost": 1}}
MAKEFILE = "shop: python\n\t@pytest tests/shop/test_a.py\n\nother:\n\t@pytest tests/shop\n"


def selection(texts, rows=ROWS, unseen=None):
    return Selection(suites.parse({"cluster": 1, "quick": {}, "unseen": unseen or {}, "suites": rows}, MAKEFILE), texts, LINKS)


def names(found):
    return {suite.name for suite in found}


@pytest.fixture
def project():
    return selection(PROJECT, unseen={f"{CORE}/_web/task.py": [f"{CORE}/_web/computed.py"]})


def test_a_suite_is_selected_by_what_it_runs_and_not_by_what_its_texts_point_to(project):
    of_web = {"roles/web/tasks/main.yml", "molecule/web/molecule.yml", "molecule/web/vars.yml"}
    of_none = {"dev.yml", "playbooks/down.yml", "roles/db/README.md", "docs/other.md"}
    of_none |= {f"plugins/{kind}/other.py" for kind in ("action", "modules", "doc_fragments")}
    expected = {path: set() if path in of_none else {"web"} if path in of_web else {"shop"} for path in PROJECT}
    assert {path: names(project.selected([path])) for path in PROJECT} == expected


@pytest.mark.parametrize("path", [f"{CORE}/_web/options.py", "roles/db/files/main.go", "playbooks/middle.yml", "plugins/doc_fragments/shared.py"])
def test_a_removed_file_selects_the_suites_that_miss_it(path):
    assert names(selection({name: text for name, text in PROJECT.items() if name != path}).selected([path])) == {"shop"}


IMPORTS = [
    "from PACKAGE._p import NAME",
    "from PACKAGE._p import other as a, NAME as b  # noqa",
    "from PACKAGE._p import (\n    other,  # first\n    NAME,\n)",
    "from PACKAGE._p.NAME import thing",
    "import PACKAGE._p.NAME",
    "def late():\n    from . import NAME",
    "from .._p.NAME import thing",
    'A = {"like": "_p.NAME.VARIABLE"}',
    'A = "it\'s # no comment", "_p.NAME.work"',
]
NO_IMPORTS = ["# from PACKAGE._p import NAME", '"""See "_p.NAME"."""', 'A = "see _p.NAME"', "from PACKAGE._p.other import NAME", "from json import NAME"]


def test_imports_are_followed_however_they_are_written():
    for chance in map(random.Random, range(40)):
        lines = {own: [(chance.choice(IMPORTS + NO_IMPORTS), chance.randrange(8)) for _ in range(3)] for own in range(8)}
        texts = {f"{CORE}/_p/m{own}.py": "\n".join(form.replace("NAME", f"m{to}").replace("PACKAGE", PACKAGE) for form, to in lines[own]) for own in lines}
        reached = {0}
        for _ in lines:
            reached |= {to for own in reached for form, to in lines[own] if form in IMPORTS}
        found = selection(texts, {"a": {"command": f"python {CORE}/_p/m0.py", "cost": 1}})
        assert {own for own in lines if found.selected([f"{CORE}/_p/m{own}.py"])} == reached, texts


@pytest.mark.parametrize(
    ("path", "said"),
    [
        ("roles/new/tasks/main.yml", "no suite reaches roles/new/tasks/main.yml"),
        (f"{CORE}/_web/new.py", f"no suite reaches {CORE}/_web/new.py"),
        ("tests/new/a.yml", "no suite reaches tests/new/a.yml"),
        ("molecule/new/molecule.yml", "no suite runs molecule/new/molecule.yml"),
        ("tests/shop/test_b.py", "no suite runs tests/shop/test_b.py"),
    ],
)
def test_lint_names_what_only_a_linter_reads(path, said):
    rows = ROWS | {"linter": {"command": "lint", "reads": ["*"], "runs": ["playbooks/down.yml", "plugins/action", f"{CORE}/_web/computed.py"], "cost": 1}}
    assert list(gaps.gaps(selection(PROJECT, rows))) == []
    assert [each.partition(":")[0] for each in gaps.gaps(selection(PROJECT | {path: ""}, rows))] == [said]
    assert list(gaps.gaps(selection(PROJECT, rows, {"gone.py": []}))) == ["gone.py matches no file: correct or remove it"]


@pytest.fixture(scope="module")
def found():
    return Selection(suites.load(), *changes.contents(suites.CHECKOUT))


@pytest.mark.parametrize(
    ("changed", "first"),
    [
        ([f"{CORE}/_delivery/gates/soak.py"], ["unit-promotion"]),
        ([f"{CORE}/_addons/backup/restore/save.py"], ["unit-backup", "backup"]),
        (["roles/ingress/defaults/main.yml"], ["ingress", "ingress_aws"]),
        (["roles/redis/tasks/main.yml", f"{CORE}/_delivery/gates/soak.py"], ["redis", "unit-promotion"]),
    ],
)
def test_the_own_tests_of_a_change_come_first(found, changed, first):
    nearest = found.selected(changed, nearest_first=True)
    assert [suite.name for suite in schedule.affordable(nearest, schedule.BUDGET)][: len(first)] == first
    assert names(nearest) == names(found.selected(changed))


def test_equally_near_suites_come_cheapest_first(found):
    changed = ["playbooks/promote.yml"]
    selected = found.selected(changed, nearest_first=True)
    nearest = selected[:3]
    assert names(nearest) == {"playbooks", "unit-playbooks", "unit-promotion"}
    assert nearest == sorted(nearest, key=lambda suite: suite.cost)
    assert schedule.affordable(selected, schedule.BUDGET)[:2] == nearest[:2]
    assert names(selected) == names(found.selected(changed))


def test_changes_in_this_checkout(found):
    of_the_node_image = {"conformance", "kind-build"}
    of_the_cluster = {*of_the_node_image, "ordinary-machine"}
    for module, expected in {
        "_clients/k8s/client": {"backups", "unit-backup"},
        "_data/postgres/dumps/programs": {"backups"},
        "_addons/sleep/steps": {"playbooks"},
    }.items():
        changed = [f"{CORE}/{module}.py"]
        assert names(found.selected(changed)) & (expected | of_the_cluster) == expected
        assert names(found.spared(changed)) == of_the_cluster
    changed = ["roles/kind/files/hyperkube/go.mod"]
    assert (names(found.selected(changed)) >= of_the_node_image, found.spared(changed)) == (True, [])
    figures = ["README.md", "CHANGELOG.md", "docs/design/architecture.md", "benchmarks/README.md", suites.TABLE]
    assert names(found.selected(figures)) == {"documentation", "readme", "toolbox-quick-start", "unit-playbooks"}
