# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules of docs/design/architecture.md, besides those for imports. A failure says what to move where."""

from __future__ import annotations

import ast
import inspect
import re
import sys
from collections.abc import Iterator
from functools import cache
from pathlib import Path

import jinja2
import jinja2.meta
from radon.visitors import ComplexityVisitor
from support.rules import for_all
from support.tree import (
    CHECKOUT,
    CORE,
    PLUGINS,
    action_names,
    code_lines,
    dotted,
    load_yaml,
    module_names,
    nodes,
    package_of,
    parse,
    plugin,
    project_files,
    python_files,
    relative,
    role_names,
    step_names,
    tasks_of,
)

CORE_FILES = sorted(CORE.rglob("*.py"))
ROLES = CHECKOUT / "roles"
MODULE_LINES = 25
CORE_LINES = 600
FUNCTION_LINES = 40
COMPLEXITY = 20
COLUMNS = 120
WIDE_LINES = 17163
"""Lines of older code that are wider than ``COLUMNS``. Lower this number when you can; never raise it."""
JINJA_CHARACTERS = 1000
ALL_JINJA = 130343
"""The characters of Jinja in all playbooks and roles. Lower this number when you can."""
HEADER = ["# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)", "# SPDX-License-Identifier: GPL-3.0-or-later"]


def test_every_package_of_the_core_says_its_purpose() -> None:
    packages = {path.parent for path in CORE_FILES} - {CORE}
    files = sorted(package / "__init__.py" for package in packages)
    silent = [relative(file) for file in files if not file.is_file() or not ast.get_docstring(parse(file))]
    assert not silent, f"{', '.join(silent)}: say in its docstring which job the package has"


def test_time_is_an_argument() -> None:
    found = [
        f"{relative(path)}:{node.lineno} calls {ast.unparse(node.func)}()"
        for path in CORE_FILES
        for node in nodes(path)
        if isinstance(node, ast.Call) and dotted(node.func) in ("time.sleep", "sleep_for", "datetime.utcnow", "datetime.datetime.utcnow")
    ]
    assert not found, f"{', '.join(found)}: take sleep and clock as arguments, so that tests neither wait nor depend on the date"


# A `$` that is neither escaped nor in a class also fits before a last line feed.
LOOSE_END = re.compile(r"(?:[^\\$\[]|\\.|\[(?:\\.|[^\]\\])*\])*\$", re.DOTALL)


def loose_ends(path: Path) -> Iterator[str]:
    for node in nodes(path):
        if isinstance(node, ast.Call) and re.fullmatch(r"re\.[a-z]+", dotted(node.func)) and "MULTILINE" not in ast.unparse(node):
            texts = [part.value for part in ast.walk(node.args[0]) if isinstance(part, ast.Constant)]
            named = isinstance(node.args[0], ast.Name) and ast.unparse(node.func) in ("re.match", "re.search")
            if named or any(LOOSE_END.match(text if isinstance(text, str) else text.decode("latin-1")) for text in texts if isinstance(text, str | bytes)):
                yield f"{relative(path)}:{node.lineno}"


def test_expressions_end_where_the_text_ends() -> None:
    found = [each for path in python_files("plugins") for each in loose_ends(path)]
    ends = re.compile(r"""(?:match|search|regex)['"]?\s*[(,]\s*(['"])(?:(?!\1).)*\$\1""")
    for path, text in texts("playbooks/", "roles/", "inventories/"):
        found += [f"{relative(path)}: {at[0]}" for at in ends.finditer(text)]
    assert not found, f"{', '.join(found)}: `$` also fits before a last line feed: use fullmatch (in Jinja, regex(..., match_type='fullmatch')) or \\Z"


def longer_than(most: int, paths: list[Path]) -> list[str]:
    long = [path for path in paths if len(path.read_text().splitlines()) > most]
    return [f"{relative(path)} has {lines} lines of code" for path in long if (lines := code_lines(path)) > most]


def test_files_are_short() -> None:
    found = longer_than(CORE_LINES, [*CORE_FILES, *python_files("simulator")])
    assert not found, f"{', '.join(found)}, more than {CORE_LINES}: it has more than one job; give each a file of its own"


def test_functions_are_short() -> None:
    found = []
    for path in [path for path in python_files("plugins", "simulator") if "doc_fragments" not in path.parts]:
        for node in nodes(path):
            if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef):
                docstring = ast.get_docstring(node, clean=False)
                lines = (node.end_lineno or node.lineno) - node.lineno + 1 - (docstring.count("\n") + 1 if docstring else 0)
                if lines > FUNCTION_LINES:
                    found.append(f"{node.name} ({relative(path)}:{node.lineno}) has {lines} lines")
    assert not found, f"{', '.join(found)}, more than {FUNCTION_LINES}: split by what happens, and give each step a name"


def test_functions_are_simple() -> None:
    found = []
    for path in python_files("plugins"):
        visitor = ComplexityVisitor.from_ast(parse(path))
        functions = [*visitor.functions, *(method for each in visitor.classes for method in each.methods)]
        found += [f"{each.name} ({relative(path)}:{each.lineno})" for each in functions if each.complexity > COMPLEXITY]
    assert not found, f"{', '.join(found)}: the complexity is above {COMPLEXITY}; give each step a name"


def test_new_lines_are_narrow() -> None:
    """An import can't be wrapped within its path, and ruff joins the rest."""
    paths = python_files("plugins", "simulator", "scripts", "tests", "benchmarks", "molecule")
    wide = [line for path in paths for line in path.read_text().splitlines() if len(line) > COLUMNS]
    more = sum(not line.lstrip().startswith("from ansible_collections.") for line in wide) - WIDE_LINES
    assert more <= 0, f"{more} new lines have over {COLUMNS} columns: git diff | grep -E '^[+].{{{COLUMNS + 1}}}'"


def test_modules_are_thin() -> None:
    found = longer_than(MODULE_LINES, python_files("plugins/modules/", "plugins/action/"))
    assert not found, f"{', '.join(found)}, more than {MODULE_LINES}: what decides or acts belongs in module_utils"


def test_every_action_is_a_module_or_a_step() -> None:
    advice = "plugins/action/<name>.py needs either plugins/modules/<name>.py or plugins/action/<name>.step.yml"
    assert action_names() == sorted([*module_names(), *step_names()]), advice


def test_a_step_says_that_it_is_private() -> None:
    docstrings = {name: ast.get_docstring(parse(PLUGINS / f"action/{name}.py")) or "" for name in action_names()}
    private = [name for name, text in docstrings.items() if text.startswith("Private step: ")]
    assert private == step_names(), 'the docstring of a step, and of no module, begins with "Private step: "'


@for_all(module_names())
def test_a_module_says_where_its_code_is(name: str) -> None:
    line = f"# Code: {relative(package_of(name))}/task.py"
    lines = (PLUGINS / f"modules/{name}.py").read_text().splitlines()
    assert line in lines, f"plugins/modules/{name}.py says below its licence: {line}"


@for_all(action_names())
def test_the_code_of_an_action_is_where_one_looks_for_it(name: str) -> None:
    package = package_of(name)
    task = plugin("module_utils", ".".join([*package.relative_to(CORE).parts, "task"]))
    code = getattr(task, name, None)
    assert code, f"{relative(package)}/task.py has no function {name}"
    taken = [parameter.annotation for parameter in inspect.signature(code).parameters.values()]
    assert taken[1:3] == ["bool", "Progress"], f"{name}() takes (params, check_mode, progress)"
    action = plugin("action", name).ActionModule
    assert action.work is code or vars(action)["__doc__"], f"plugins/action/{name}.py: use action(task.{name}, ...), or say in the docstring why it can't"


def test_files_say_their_licence() -> None:
    found = []
    for path in python_files("plugins", "tests", "molecule", "scripts", "benchmarks", "simulator"):
        lines = [line for line in path.read_text().splitlines() if not line.startswith("#!")]
        if lines and lines[:2] != HEADER:
            found.append(relative(path))
    assert not found, f"{', '.join(found)} must begin with:\n" + "\n".join(HEADER)


def texts(*folders: str) -> Iterator[tuple[Path, str]]:
    for path in project_files():
        if relative(path).startswith(folders) and path.stat().st_size < 1_000_000:
            try:
                yield path, path.read_text()
            except UnicodeDecodeError:
                continue


def test_nothing_is_latest() -> None:
    pattern = re.compile(r"""[\w"'}]:latest\b|@latest\b|\b(version|state|tag):\s*["']?latest\b""")
    found = [
        f"{relative(path)}:{number}"
        for path, text in texts("roles", "plugins", "playbooks", "inventories", "molecule", "examples", "scripts")
        for number, line in enumerate(text.splitlines(), 1)
        if "latest" in line and pattern.search(line)
    ]
    assert not found, f"{', '.join(found)}: name a version and a digest; what is latest tomorrow is not what was tested"


def test_no_file_names_the_machine_it_was_written_on() -> None:
    here = {str(CHECKOUT), str(Path(sys.prefix).resolve()), str(Path.home() / ".pyenv")} - {"/usr"}
    found = [f"{relative(path)} ({name})" for path, text in texts("") for name in here if re.search(re.escape(name) + r"(?![\w-])", text)]
    assert not found, f"{', '.join(found)}: make the path relative to the checkout, or take it from the environment"


def test_playbooks_decide_little() -> None:
    """Rules about an environment stand in _environment/model, typed and tested; a template picks their results."""
    for path in [CHECKOUT / "playbooks/vars.yml", *sorted((CHECKOUT / "playbooks/vars").glob("*.yml"))]:
        text = path.read_text()
        assert "{%" not in text, f"{relative(path)}: write the rule in plugins/module_utils/_environment/model"
        size = sum(map(len, re.findall(r"{{.*?}}", text, re.DOTALL)))
        assert size <= JINJA_CHARACTERS, f"{relative(path)} has {size} characters of Jinja, more than {JINJA_CHARACTERS}: move rules to _environment/model"


def test_jinja_does_not_grow() -> None:
    paths = [path for folder in ("playbooks", "roles") for path in (CHECKOUT / folder).rglob("*.yml")]
    texts = [path.read_text() for path in paths if not {"meta", "files"} & set(path.relative_to(CHECKOUT).parts)]
    more = sum(len(found) for text in texts for found in re.findall(r"(?s){{.*?}}|{%.*?%}", text)) - ALL_JINJA
    assert more <= 0, f"playbooks and roles have {more} characters of Jinja too many: move a decision into the core"


def test_only_variables_that_python_reads_have_the_prefix() -> None:
    def prefixed(paths) -> set[str]:
        return {name for path in paths for name in re.findall(r"__slipway_\w+", path.read_text())}

    in_tasks = prefixed(path for folder in ("playbooks", "roles") for path in (CHECKOUT / folder).rglob("*.yml"))
    unread = sorted(in_tasks - prefixed(PLUGINS.rglob("*.py")))
    assert not unread, f"no plugin reads {', '.join(unread)}: leave out slipway_"


def test_the_promotion_fits_on_two_screens() -> None:
    assert len((CHECKOUT / "playbooks/promote.yml").read_text().splitlines()) <= 80


# --- roles

# Variables that Ansible gives to every task. All others that a role reads must be its own.
MAGIC = re.compile(r"(ansible_\w+|item|omit|vars|role_path|role_name|inventory_hostname|hostvars|lookup|query|now|undef|range|dict|namespace|true|false|none)$")
BARE = ("when", "failed_when", "changed_when", "until", "that", "loop")


def expressions(value: object, key: str = "") -> Iterator[str]:
    """Every string of a role that Ansible reads as Jinja; ``when`` and its like are expressions without braces."""
    if isinstance(value, dict):
        for name, inner in value.items():
            yield from expressions(inner, str(name))
    elif isinstance(value, list):
        for inner in value:
            yield from expressions(inner, key)
    elif isinstance(value, str):
        yield "{{ " + value + " }}" if key in BARE and "{{" not in value else value


@cache
def read_variables(text: str) -> set[str]:
    if "{" not in text:
        return set()
    environment = jinja2.Environment(autoescape=False, extensions=["jinja2.ext.do"])
    return set(jinja2.meta.find_undeclared_variables(environment.parse(_without_unknown_plugins(text, environment))))


def _without_unknown_plugins(text: str, environment: jinja2.Environment) -> str:
    # Ansible's filters and tests are not Jinja's own; parsing needs no more than that the names exist.
    for name in re.findall(r"(?:\||\bis\s+(?:not\s+)?)\s*([\w.]+)", text):
        environment.filters.setdefault(name, str)
        environment.tests.setdefault(name, bool)
    # Nor do escapes inside strings matter, which Ansible reads differently.
    return text.replace("\\", "\\\\")


@for_all(role_names())
def test_a_role_reads_only_its_own_variables(role: str) -> None:
    own = re.compile(rf"((__)?{role}_\w+|__{role})$")
    found = []
    for path in sorted((ROLES / role).rglob("*")):
        folder = path.relative_to(ROLES / role).parts[0]
        if not path.is_file() or folder not in ("defaults", "vars", "tasks", "templates", "handlers"):
            continue
        texts_of_file = [path.read_text()] if path.suffix == ".j2" else expressions(load_yaml(path))
        names = {name for text in texts_of_file for name in read_variables(text)}
        found += [f"{path.relative_to(ROLES)} reads {name}" for name in sorted(names) if not own.match(name) and not MAGIC.match(name)]
    assert not found, f"{'; '.join(found)}: make it an input ({role}_...) that the playbook fills, or a value of its own (__{role}_...)"


@for_all(role_names())
def test_a_role_stands_alone(role: str) -> None:
    found = []
    for path in sorted((ROLES / role / "tasks").glob("*.yml")):
        for task in tasks_of(path):
            name = f"{path.relative_to(ROLES)}, «{task.get('name')}»"
            keys = {key.removeprefix("ansible.builtin.").removeprefix("ansible.legacy.") for key in task}
            found += [f"{name} uses {key}" for key in keys & {"include_role", "import_role", "delegate_to", "become", "import_playbook"}]
    for path, text in texts(f"roles/{role}/"):
        found += [f"{relative(path)} reads {folder}" for folder in ("inventories/", "molecule/") if folder in text and path.suffix != ".md"]
    meta = ROLES / role / "meta/main.yml"
    if meta.exists() and (load_yaml(meta) or {}).get("dependencies"):
        found.append("meta/main.yml has dependencies")
    assert not found, f"{'; '.join(found)}: a role works on what it is given, on localhost, without another role; playbooks put roles together"
