# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A message names only playbooks that the reader can run, also in a project from new."""

from __future__ import annotations

import ast
import re

from support.tree import CHECKOUT, parse, python_files, relative

# vars.yml is no playbook, and deploy.yml is also the name of Kamal's settings.
OTHER_FILES = {"vars.yml", "deploy.yml"}


def texts_of(source):
    """Yield each text in the code, but for docstrings."""
    nodes = list(ast.walk(parse(source)))
    docstrings = {statement.value for statement in nodes if isinstance(statement, ast.Expr)}
    for node in nodes:
        if isinstance(node, ast.Constant) and isinstance(node.value, str) and node not in docstrings:
            yield node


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
    sources = [*python_files("plugins/module_utils/"), *python_files("plugins/plugin_utils/")]
    with_options = [source for source in sources if re.search("-tags|-vault", source.read_text())]
    texts = [(f"{relative(source)}:{text.lineno}", text.value) for source in with_options for text in texts_of(source)]
    for tasks in (*CHECKOUT.glob("roles/*/tasks/**/*.yml"), *CHECKOUT.glob("playbooks/**/*.yml")):
        lines = enumerate(tasks.read_text().splitlines(), 1)
        texts += [(f"{relative(tasks)}:{number}", line) for number, line in lines if not line.lstrip().startswith("#")]
    found = [f"{place}: {option}" for place, text in texts for option in advised.findall(in_backticks.sub("", text))]
    assert texts
    assert not found, "write `site.yml --tags ROLE` in backticks, or name a variable that ./slipway also reads"
