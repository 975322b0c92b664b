# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Text that a run reads from files, programs, clusters and registries is data: Ansible never evaluates it as a template, and no terminal obeys it."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from pathlib import Path

from support.playbooks import HERE, ansible_playbook
from support.tree import CHECKOUT, load_yaml, project_files, python_files, relative, tasks_of


def test_text_of_others_is_neither_evaluated_nor_obeyed(tmp_path: Path) -> None:
    text = "{{ 6 * 7 }}{% if false %}"  # whoever evaluates it gets another text, or an error
    service = tmp_path / text
    service.mkdir()
    (service / "Containerfile").write_text("FROM scratch\n")
    (service / "score.yaml").write_text("apiVersion: score.dev/v1b1\nmetadata: {name: hello}\ncontainers: {web: {image: .}}\n")
    (tmp_path / "text").write_text(text)
    (tmp_path / "text.json").write_text(json.dumps(text))
    (tmp_path / "text.yml.j2").write_text("{{ __of_a_file | to_json }}")
    (tmp_path / "results").mkdir()
    (tmp_path / "results/server_result.json").write_text(json.dumps({"server_result": {"databases": [text]}}))
    extra = {"folder": str(tmp_path), "slipway_state_dir": str(tmp_path)}
    done = ansible_playbook(*HERE, CHECKOUT / "tests/fixtures/untrusted/play.yml", extra=extra)
    assert done.returncode == 0, done.stdout
    said = json.loads((tmp_path / "said.json").read_text())
    assert text in said.pop("__of_a_failure")
    assert said == dict.fromkeys(said, text)
    assert len(said) == 8
    assert "Action failed: \\x1b[2K\\u202e" in done.stdout
    assert not {"\x1b", "\u202e"} & set(done.stdout)


def _evaluated(path: Path) -> Iterator[object]:
    """The files that Ansible reads as templates, as a file of tasks, plays or variables names them."""
    document = load_yaml(path)
    if isinstance(document, list):
        plays = list(tasks_of(path))
        tasks = plays + [task for play in plays for part in ("pre_tasks", "tasks", "post_tasks") for task in play.get(part) or []]
        yield from (name for play in plays for name in play.get("vars_files", []))
        yield from (task[key] for task in tasks for key in ("ansible.builtin.include_vars", "ansible.builtin.template") if key in task)
    yield from re.findall(r"""['"]ansible\.builtin\.template['"], ([^)]*)""", path.read_text())


def test_only_files_of_the_project_are_templates() -> None:
    files = [path for path in project_files() if path.suffix == ".yml" and relative(path).startswith(("playbooks/", "roles/"))]
    words = re.compile(r"include_vars|vars_files|builtin\.template")
    read = [(relative(path), name) for path in files if words.search(path.read_text()) for name in _evaluated(path)]
    found = [f"{path} reads {name}" for path, name in read if not isinstance(name, str) or not re.fullmatch(r"'?[\w./-]+'?", name)]
    assert len(read) > 20
    assert not found, f"{'; '.join(found)}: this evaluates the text; read text of others with a module or with lookup('ansible.builtin.file')"


def test_no_plugin_makes_a_template_of_a_text() -> None:
    trust = re.compile(r"trust_as_template|TrustedAsTemplate|trusted_as_template")
    found = [relative(path) for path in python_files("plugins") if trust.search(path.read_text())]
    assert not found, f"{', '.join(found)}: what a plugin returns is data"


def test_only_settings_are_evaluated_by_a_plugin() -> None:
    """The report, the lookups and the inventory's check read settings, which are templates in the inventory. Ansible evaluates no text from elsewhere."""
    found = [relative(path) for path in python_files("plugins") if re.search(r"\bTemplar\b", path.read_text())]
    assert found == ["plugins/callback/report.py", *(f"plugins/plugin_utils/_{name}.py" for name in ("environment", "inventory"))]
