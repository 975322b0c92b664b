# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each option of each verb reaches a variable that its playbook reads, or code that reads it. No playbook runs."""

import json
import re
from dataclasses import fields
from functools import cache
from unittest.mock import MagicMock

import jinja2
import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.cli import verb as ship
from ansible_collections.slipway.platform.plugins.module_utils._addons.watch import loop
from ansible_collections.slipway.platform.plugins.module_utils._base.verbs import FLAGS, VERBS
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres import model
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.promotion import Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.inventory_cache import Note
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.session import EnvironmentSession
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli import logs, main, one_off, programs, psql, words
from support.tree import CHECKOUT, load_yaml

PLAYBOOKS = CHECKOUT / "playbooks"
# The shortest lines that work. A verb without a row needs no words.
LINES = {
    **dict.fromkeys(("promote", "approve", "ship"), ("v1",)),
    **dict.fromkeys(("reject", "bypass"), ("a/shop:v1 --reason why",)),
    **dict.fromkeys(("dump", "load"), ("--file data",)),
    "rollback": ("", "v1"),
    "run": ("-- true",),
    "kubectl": ("delete pod a",),
    "secret": ("set KEY --file value", "import --file .env"),
    "restore": ("--to 1h --confirm prod", "--all --confirm prod"),
    "clone": ("--from stage --confirm prod",),
}
VALUES = {"ENVIRONMENT": "prod", "AGE": "1h", "SERVICE": "shop"}
EXPRESSIONS = ("when", "that", "failed_when", "changed_when", "until")
JINJA = jinja2.Environment(autoescape=True)


def texts(value, key=""):
    """Yield each text of a YAML file as a template, without the names of tasks."""
    if isinstance(value, dict):
        for inner, item in value.items():
            yield from (*texts(inner), *texts(item, inner))
    elif isinstance(value, list):
        for item in value:
            yield from texts(item, key)
    elif isinstance(value, str):
        yield f"{{{{ {value} }}}}" if key in EXPRESSIONS and "{{" not in value else value


@cache
def in_file(path):
    """Return the variables that a file reads, and the files that it uses."""
    if path.suffix == ".py":
        text = path.read_text()
        return set(re.findall(r'(?:value\(variables, |value\(|_first\(|VARIABLE = )"(\w+)"', text)), []
    found, names, used = list(texts(load_yaml(path))), set(), []
    for text in found:
        if "{{" in text or "{%" in text:
            names |= {node.name for node in JINJA.parse(text.replace("\\", "")).find_all(jinja2.nodes.Name)}
            names |= set(re.findall(r"vars', '(\w+)'", text))  # the lookup, for a name that is a word of Jinja
        for name in re.findall(r"^[\w./]+\.yml$", text.removeprefix("{{ __tasks }}/")):
            used += [folder / name for folder in (path.parent, PLAYBOOKS, PLAYBOOKS / "tasks")]
        for name in re.findall(r"slipway\.platform\.(\w+)", text):
            used += [CHECKOUT / f"plugins/lookup/{name}.py", *CHECKOUT.glob(f"roles/{name}/[tv]*/*.yml")]
        if "slipway.platform.promotion'" in text:
            used.append(CHECKOUT / "plugins/module_utils/_environment/model/promotion_settings.py")
            names |= {each.name for each in fields(Request)} if "'planning')" in text else set()
        if "slipway.conditions" in text:
            used.append(CHECKOUT / "plugins/module_utils/_environment/model/command_line.py")
    return names, used


@cache
def read_by(playbook):
    left, seen = {PLAYBOOKS / f"{playbook}.yml", CHECKOUT / "plugins/callback/report.py"}, set()
    while left:
        seen.add(path := left.pop())
        left |= {each.resolve() for each in in_file(path)[1] if each.is_file()} - seen
    return {name for path in seen for name in in_file(path)[0]}


class Watched(dict):
    """The options of a line, which note what is asked of them."""

    def __init__(self, options):
        super().__init__(options)
        self.asked = set()

    def __contains__(self, name):
        self.asked.add(name)
        return super().__contains__(name)

    def __getitem__(self, name):
        self.asked.add(name)
        return super().__getitem__(name)

    def get(self, name, default=None):
        return self[name] if name in self else default  # noqa: SIM401


@pytest.fixture
def carry_out(tmp_path, monkeypatch):
    """Return a function that gives the command of a line's playbook, or else the options that the verb has read."""
    (tmp_path / "inventories/prod").mkdir(parents=True)
    for name in ("inventories/prod/hosts.yml", "policy.yml"):
        (tmp_path / name).touch()
    kubectl = MagicMock(**{"workloads.return_value": {"7": {"metadata": {"name": "shop"}}}})
    kubectl.get.return_value = {"data": {"password": "YQ=="}}
    note = Note({"environment": "prod"}, str(tmp_path / "policy.yml"), ["shop"], "postgres", [])
    members = {"note": note, "kubectl": kubectl, "result": MagicMock(), "consent": EnvironmentSession.ask}
    for name, value in members.items():
        monkeypatch.setattr(EnvironmentSession, name, value)
    replaced = ((logs, "Reader"), (one_off, "Plan"), (one_off, "started"), (model, "choose"), (psql, "session"))
    for module, name in (*replaced, (loop, "Watch")):
        monkeypatch.setattr(module, name, MagicMock())
    monkeypatch.setattr(ship, "_shipment", MagicMock(**{"return_value.run.return_value": 0}))
    loop.Watch().run.return_value = 0
    one_off.Plan.of().action.return_value = "run"
    monkeypatch.setattr(programs, "playbook", lambda argv, _, **_how: argv)
    monkeypatch.setattr(main, "_json", lambda *_: 0)  # test_reading_verbs.py runs it
    for name in ("become", "status_of"):
        monkeypatch.setattr(programs, name, lambda _: 0)

    def run(argv):
        line = words.read(["prod", *argv], ["prod"])
        object.__setattr__(line, "options", Watched(line.options))
        place = EnvironmentSession(tmp_path, "ansible-playbook", tmp_path / "inventories/prod", "prod")
        return main._code_of(line.verb)(place, line) or line.options.asked | {"confirm"}

    return run


def variables(argv):
    given = json.loads(argv[argv.index("-e") + 1]) if "-e" in argv else {}
    return given | {name: True for name in FLAGS if f"--{name}" in argv}


@pytest.mark.parametrize("name", [name for name, verb in VERBS.items() if verb.options])
def test_each_option_is_read(name, carry_out):
    verb, unread = VERBS[name], set(VERBS[name].options)

    def typed(option):
        each = verb.options[option]
        value = [each.choices[0] if each.choices else VALUES.get(each.value, "7")] if each.value else []
        return [f"--{option}", *value]

    for line in LINES.get(name, ("",)):
        for option, each in verb.options.items():
            usual = [name, *(typed(each.beside) if each.beside else ())]
            try:
                found = carry_out([*usual, *typed(option), *line.split()])
            except main.InvalidInput:  # it belongs to the verb's other form
                continue
            if isinstance(found, set):
                unread -= found & {option}
                continue
            sets = each.variable or option.replace("-", "_")
            sets = {"secret import --file .env": {"file": "dotenv"}}.get(f"{name} {line}", {}).get(option, sets)
            if option not in [play.switch for play in verb.plays]:
                assert sets in variables(found), f"{name} {line} drops --{option}"
                assert sets in {*FLAGS, *read_by(found[1].rpartition(".")[2])}, f"{found[1]} reads no variable {sets}"
            unread.discard(option)
    assert not unread


def test_the_search_for_variables_tells_playbooks_apart():
    assert "days" in read_by("costs") - read_by("site")
    assert "candidate" in read_by("promote") - read_by("dump")
