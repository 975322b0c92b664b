# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A message names only playbooks and options that the reader can type, also in a project from new."""

from __future__ import annotations

import ast
import re

from ansible_collections.slipway.platform.plugins.module_utils._base import hints
from ansible_collections.slipway.platform.plugins.module_utils._base.verbs import VERBS
from support.tree import CHECKOUT, nodes, python_files, relative

# vars.yml is no playbook, and deploy.yml is also the name of Kamal's settings.
OTHER_FILES = {"vars.yml", "deploy.yml"}

PLAYBOOKS_OF_VERBS = {play.playbook for verb in VERBS.values() for play in verb.plays}
# Only people who have typed ansible-playbook read the -e in these files.
READ_WITHOUT_VERB = (
    "playbooks/attest.yml",  # no verb runs these five
    "playbooks/delete.yml",
    "playbooks/drain.yml",
    "playbooks/failover.yml",
    "playbooks/tasks/rebuild/standby.yml",
    "playbooks/rebuild.yml",  # the verb refuses these mistakes before it runs the playbook
    "playbooks/secret.yml",
    "playbooks/reject.yml",
    "_data/postgres/dumps/task.py",
    "_environment/model/promotion.py",
    "_data/secrets/manual/items.py",  # it has its own text for the verb
    "_delivery/release/migrating.py",  # the role passes the verb's command instead
)


def texts_of(source):
    """Yield each text in the code, but for docstrings."""
    docstrings = {statement.value for statement in nodes(source) if isinstance(statement, ast.Expr)}
    for node in nodes(source):
        if isinstance(node, ast.Constant) and isinstance(node.value, str) and node not in docstrings:
            yield node


def messages_with(pattern):
    """Return the place and text of each text in the core, and of each line in roles and playbooks, that matches."""
    sources = [*python_files("plugins/module_utils/"), *python_files("plugins/plugin_utils/")]
    matching = [source for source in sources if re.search(pattern, source.read_text())]
    texts = [(f"{relative(source)}:{text.lineno}", text.value) for source in matching for text in texts_of(source)]
    for tasks in (*CHECKOUT.glob("roles/*/tasks/**/*.yml"), *CHECKOUT.glob("playbooks/**/*.yml")):
        lines = enumerate(tasks.read_text().splitlines(), 1)
        texts += [(f"{relative(tasks)}:{number}", line) for number, line in lines if not line.lstrip().startswith("#")]
    return [(place, text) for place, text in texts if re.search(pattern, text)]


def test_a_message_names_no_playbook_file_that_a_project_lacks():
    in_checkout = {path.name for path in (CHECKOUT / "playbooks").glob("*.yml")}
    in_project = {path.name for path in (CHECKOUT / "examples/project").glob("*.yml")}
    lacking = {f"playbooks/{name}" for name in in_checkout} | (in_checkout - in_project - OTHER_FILES)
    # The terminal replaces a playbook in backticks by its verb. C(...) belongs to the reference.
    unmarked_file = re.compile(r"(?<![\w`/(.-])[\w/]+\.yml")
    sources = [path for path in python_files("plugins/module_utils/") if ".yml" in path.read_text()]
    found = [
        f"{relative(source)}:{text.lineno}: {name}"
        for source in sources
        for text in texts_of(source)
        for name in unmarked_file.findall(text.value)
        if name in lacking
    ]
    assert sources
    assert not found, "put the playbook in backticks, or write slipway.platform.NAME if it has no verb"


def test_a_message_advises_no_option_that_only_ansible_playbook_has():
    # The terminal replaces a command in backticks by its verb.
    in_backticks = re.compile(r"`[^`]*`?")
    advised = re.compile(r"(?:\(|(?:with|add|pass|use|or) )(--(?:(?:skip-)?tags|[\w-]*vault[\w-]*))")
    texts = messages_with("-tags|-vault")
    found = [f"{place}: {option}" for place, text in texts for option in advised.findall(in_backticks.sub("", text))]
    assert texts
    assert not found, "write `site.yml --tags ROLE` in backticks, or name a variable that ./slipway also reads"


def test_a_verb_has_an_option_for_each_variable_that_a_message_advises():
    found = []
    texts = messages_with(r"(?<![\w-])-e [a-z]")
    for place, text in texts:
        is_script = "\n" in text
        if is_script or "ansible-playbook" in text or place.split(":")[0].endswith(READ_WITHOUT_VERB):
            continue
        # A value follows where a part of an f-string ends, and YAML's quote is no part of the message.
        message = text + "NAME" if text.endswith("=") else text.removesuffix('"')
        if message.count("`") % 2:  # the command in backticks goes on in the next part
            message = message.rpartition("`")[0]
        message = hints.with_verbs(message, "./slipway local")
        for playbook in PLAYBOOKS_OF_VERBS:
            message = hints.with_options(message, "./slipway local", playbook)
        found += [f"{place}: {option}" for option in re.findall(r"(?<![\w-])-e \S+", message)]
    assert texts
    assert not found, "give the verb an option, and write -e NAME=VALUE, which the terminal replaces by that option"
