# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""People can type the commands of the documentation, find the messages that it explains, and reach each page."""

from __future__ import annotations

import json
import re
import subprocess
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import botocore.session
import pytest
import yaml
from botocore import xform_name
from jinja2 import Environment, TemplateSyntaxError, nodes
from support import index
from support.documents import calls, commands
from support.installed import User, built_file
from support.playbooks import ansible_playbook
from support.tree import CHECKOUT, load_yaml, module_names, project_files, relative

PLAYBOOKS = [path for path in project_files() if relative(path).startswith("playbooks/") and path.suffix == ".yml"]


def test_a_shell_understands_each_command() -> None:
    typed = "\n".join(command.line for command in commands())
    done = subprocess.run(["bash", "-n"], input=typed, capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (0, "")


def test_make_has_each_target_and_its_files_exist() -> None:
    targets = re.findall(r"^([a-z-]+):", (CHECKOUT / "Makefile").read_text(), re.MULTILINE)
    words = {word for call in calls("make") for word in call}
    assert {word for word in words if "=" not in word} <= set(targets)
    given = [word.partition("=") for word in words if "=" in word]
    assert {name for name, _, _ in given} <= {"ARGS", "ENV", "PLAYBOOK", "FAULTS", "MISSING", "LOSE"}
    named = [value for name, _, value in given if name in ("ENV", "PLAYBOOK")]
    assert all((CHECKOUT / value).exists() or (CHECKOUT / "examples" / value / "hosts.yml").exists() for value in named)


def test_ansible_finds_each_playbook_and_inventory_in_a_new_project(tmp_path) -> None:
    playbooks: dict[str, set[str]] = defaultdict(set)
    for playbook, *options in calls("ansible-playbook"):
        playbooks[options[options.index("-i") + 1] if "-i" in options else "local"].add(playbook)
    assert {"local", "prod"} <= set(playbooks)
    user = User(tmp_path)
    user.types("ansible-galaxy", "collection", "install", "--offline", built_file(tmp_path))
    user.types("ansible-playbook", "slipway.platform.new", "-i", "localhost,", "-e", "path=shop")
    for inventory, names in playbooks.items():
        assert "playbook: " in user.types("ansible-playbook", "--syntax-check", "-i", inventory, *sorted(names), folder="shop")


@pytest.mark.slow
@pytest.mark.parametrize("module", ["certificate_expiry_info", "image_promote"])
def test_ansible_doc_begins_the_options_in_the_upper_half_of_the_first_screen(module: str, tmp_path: Path) -> None:
    collections = f"ANSIBLE_COLLECTIONS_PATH={CHECKOUT / 'collections'}"
    shown = User(tmp_path).types("env", collections, "ansible-doc", f"slipway.platform.{module}")
    upper_half = shown.splitlines()[:12]  # of a terminal with 24 lines
    assert any("OPTIONS" in line for line in upper_half), "move the details of the description to notes"


def test_runbooks_name_no_file_that_only_a_checkout_has() -> None:
    assert [page.name for page in CHECKOUT.glob("docs/runbooks/*.md") if "playbooks/" in page.read_text()] == []


def test_the_list_of_tasks_shows_each_role_under_its_own_tag() -> None:
    shown = ansible_playbook("site.yml", "-i", "local", "--list-tasks").stdout
    roles = {path.parent.name for path in CHECKOUT.glob("roles/*/tasks")}
    assert set(re.findall(r"(?:Ensure|Release) .*\tTAGS: \[(?!always)(\w+)\]", shown)) == roles
    tags = {tag for line in re.findall(r"TAGS: \[(.+)\]", shown) for tag in line.split(", ")}
    assert tags - {"always"} == roles


def strings(value: Any) -> Iterator[str]:
    if isinstance(value, str):
        yield value
    for part in value.values() if isinstance(value, dict) else value if isinstance(value, list) else ():
        yield from strings(part)


def names(text: str) -> set[str]:
    """The variables that a template reads. Conditions are templates without braces."""
    try:
        return {node.name for node in Environment().parse(text if "{" in text else f"{{{{ {text} }}}}").find_all(nodes.Name)}
    except TemplateSyntaxError:
        return set()


def test_playbooks_read_each_variable_of_a_command() -> None:
    text = "\n".join(command.line for command in commands())
    given = set(re.findall(r"-e [\"']?(\w+)=", text))
    read = {name for path in PLAYBOOKS for each in strings(load_yaml(path)) for name in names(each)}
    options = {name for path in CHECKOUT.glob("roles/*/meta/argument_specs.yml") for name in load_yaml(path)["argument_specs"]["main"]["options"]}
    assert given - read - options - {"report", "from"} == set()  # the callback report reads its own; from is a word of Jinja, so a lookup reads it
    assert {"service", "confirm", "plan"} <= given


@pytest.mark.parametrize("script", ["scripts/prove-on-aws", "scripts/rehearse"])
def test_scripts_have_each_option(script: str) -> None:
    options = {word for call in calls(script) for word in call if word.startswith("--")}
    shown = subprocess.run([CHECKOUT / script, "--help"], capture_output=True, text=True, check=True, timeout=60).stdout
    assert options
    assert [option for option in options if option not in shown] == []


def test_each_script_exists() -> None:
    programs = {word for command in commands() for words in command.parts for word in words if re.match(r"(scripts|benchmarks)/", word)}
    assert {"scripts/prove-on-aws", "benchmarks/load/load.py"} <= programs
    roots = (CHECKOUT, CHECKOUT / "examples/project")
    assert [program for program in programs if not any((root / program).is_file() for root in roots)] == []


@pytest.mark.parametrize("call", calls("aws"), ids=lambda call: " ".join(call[:2]))
def test_aws_has_each_operation_and_its_parameters(call: list[str]) -> None:
    service, operation, *options = call
    model = botocore.session.get_session().get_service_model(service)
    found = {xform_name(name, "-"): name for name in model.operation_names}
    parameters = {f"--{xform_name(name, '-')}" for name in model.operation_model(found[operation]).input_shape.members}
    assert {option for option in options if option.startswith("--")} <= parameters | {"--query", "--output", "--region"}


def test_each_explained_message_is_one_of_the_product() -> None:
    page = (CHECKOUT / "docs/operate/troubleshooting.md").read_text()
    quoted = [part.strip() for first in re.findall(r"^\| `([^`]+)` \|", page, re.MULTILINE) for part in first.split("…") if part.strip()]
    folders = ("plugins/", "roles/", "playbooks/", "inventories/")
    product = "\n".join(path.read_text(errors="replace") for path in project_files() if relative(path).startswith(folders) and path.suffix in (".py", ".yml"))
    assert len(quoted) > 10
    assert [message for message in quoted if message not in product] == []


def test_the_index_lists_each_guide_in_the_section_of_its_folder() -> None:
    assert [path.name for path in CHECKOUT.glob("docs/*.md")] == ["README.md"]
    for folder in ("start", "services", "deliver", "environments", "operate", "reference"):
        files = [path for path in CHECKOUT.glob(f"docs/{folder}/*.md") if not path.read_text().startswith("<!--")]
        assert files
        assert {f"{folder}/{path.name}" for path in files} <= set(index.sections()[folder.capitalize()].values())


def test_the_readme_shows_each_role_and_the_tasks_of_its_example() -> None:
    text = (CHECKOUT / "README.md").read_text()
    listed = re.findall(r"\(roles/(\w+)/README\.md\)", text)
    assert sorted(listed) == sorted(path.parent.name for path in CHECKOUT.glob("roles/*/tasks"))
    [tasks] = re.findall(r"```yaml\n(.*?)```", text, re.DOTALL)
    assert yaml.safe_load(tasks) == load_yaml(CHECKOUT / "examples/modules.yml")[0]["tasks"]


def anchors(page: Path) -> set[str]:
    titles = re.findall(r"^#+ (.+)", re.sub(r"```.*?```", "", page.read_text(), flags=re.DOTALL), re.MULTILINE)
    return {re.sub(r"[^\w -]", "", title.lower()).replace(" ", "-") for title in titles}


def test_each_link_in_a_message_or_a_comment_leads_to_its_page_and_heading() -> None:
    # A path that follows a letter or a slash belongs to another project, unless it is the published manual's.
    manual = rf"(?<![\w/])docs|platform/docs|{re.escape(index.published())}|\.\./docs|\{{DOCUMENTATION\}}"
    named = re.compile(rf"(?:{manual})/([\w{{}}/-]+\.md)(?:#([\w-]+))?")
    folders = ("plugins/", "roles/", "playbooks/", "inventories/", "examples/", "scripts/", "simulator/")
    files = [path for path in project_files() if relative(path).startswith(folders)]
    texts = {relative(path): path.read_text(errors="replace") for path in files}
    links = {(file, *link) for file, text in texts.items() for link in named.findall(re.sub("Source: .*", "", text))}
    assert len(links) > 50
    broken = [
        f"{file}: docs/{page}#{anchor}"
        for file, page, anchor in sorted(links)
        if not (path := CHECKOUT / "docs" / page).is_file() or (anchor and anchor not in anchors(path))
    ]
    assert broken == []


def test_changelog_and_version_added_agree_with_the_collection() -> None:
    current = load_yaml(CHECKOUT / "galaxy.yml")["version"]
    versions = re.findall(r"^## (\S+)", (CHECKOUT / "CHANGELOG.md").read_text(), re.MULTILINE)
    assert versions[0] == current
    sources = [path for path in project_files() if relative(path).startswith(("plugins/", "roles/")) and path.suffix in (".py", ".yml")]
    added = [(relative(path), version) for path in sources for version in re.findall(r"version_added: [\"']?([\w.]+)", path.read_text())]
    assert added
    assert [(path, version) for path, version in added if version not in versions] == []
    assert re.findall(r"slipway-platform-(\S+)\.tar\.gz", (CHECKOUT / "docs/start/project.md").read_text()) == [current]


def test_the_promise_of_compatibility_covers_each_module_and_role() -> None:
    guarded = json.loads((CHECKOUT / "scripts/surface.json").read_text())
    modules = [f"modules/{name}" for name in module_names()]
    public = [*modules, *(f"roles/{path.parent.name}/main" for path in CHECKOUT.glob("roles/*/tasks"))]
    assert [name for name in public if name not in guarded] == [], "run python scripts/surface.py"
