# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check the public interface, which docs/start/upgrade.md describes.

python scripts/surface.py            write the current interface to scripts/surface.json
python scripts/surface.py --check    list everything in that file that the checkout lacks or restricts; the exit status is 1 if there is anything

A new module or role needs its entry at once, other new names when they are released. Private steps have none.
To break something on purpose, such as an unsafe default, name it in the changelog, and write the file again.
"""

from __future__ import annotations

import json
import re
import sys
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

CHECKOUT = Path(__file__).resolve().parent.parent
BASELINE = CHECKOUT / "scripts/surface.json"
sys.path[:0] = [str(CHECKOUT / "tests"), str(CHECKOUT / "collections")]

from ansible_collections.slipway.platform.plugins.module_utils._base import verbs  # noqa: E402
from support.tree import documentation, load_yaml, module_names, parse_yaml, plugin  # noqa: E402  # needs the path that the line above adds

# Maps names such as ``modules/vpc/options/name`` to the properties of an option. Entries without properties only have to exist.
Surface = dict[str, dict[str, Any]]
_ADVICE = (
    'Users\' programs depend on this. If they gain from the break, name it under "Breaking changes" in '
    "changelogs/changelog.yaml, add its upgrade step to the porting guide, and run python scripts/surface.py."
)
_TAKEN = ("type", "elements", "choices", "default", "required")


def surface() -> Surface:
    """Return the public interface of this checkout."""
    found: Surface = {}
    for name in module_names():
        found |= {f"modules/{name}": {}, **options(f"modules/{name}", documentation(name).get("options"))}
        found |= {f"modules/{name}/returns/{key}": {} for key in parse_yaml(plugin("modules", name).RETURN) or {}}
    for path in CHECKOUT.glob("roles/*/meta/argument_specs.yml"):
        role = path.parents[1]
        for entry, spec in load_yaml(path)["argument_specs"].items():
            found |= {f"roles/{role.name}/{entry}": {}, **options(f"roles/{role.name}/{entry}", spec.get("options"))}
        documents = (load_yaml(path) for part in ("tasks", "vars", "defaults") for path in (role / part).rglob("*.yml"))
        found |= {f"roles/{role.name}/result/{key}": {} for document in documents for key in results(document, role.name)}
    playbooks = [*CHECKOUT.glob("*.yml"), *CHECKOUT.glob("playbooks/*.yml")]
    found |= {str(path.relative_to(CHECKOUT)): {} for path in playbooks if path.name not in ("galaxy.yml", "requirements.yml", "vars.yml")}
    found |= {f"make {target}": {} for target in re.findall(r"^([a-z-]+):.*##", (CHECKOUT / "Makefile").read_text(), re.MULTILINE)}
    variables = (load_yaml(path) or {} for path in CHECKOUT.glob("inventories/**/*.yml") if path.name != "policy.yml")
    found |= {f"inventory variable {name}": {} for names in variables for name in names if name != "all"}
    return found | commands() | json_output() | extra_variables() | environment_variables() | callbacks()


def commands() -> Surface:
    """Return the verbs of ./slipway and their options."""
    found: Surface = {}
    for name, verb in verbs.VERBS.items():
        found[f"verbs/{name}"] = {"choices": list(verb.choices)} if verb.choices else {}
        for flag, option in verb.options.items():
            taken: dict[str, Any] = {"type": "str" if option.value else "bool"}
            taken |= {"choices": list(option.choices)} if option.choices else {}
            spellings = [f"--{flag}", f"-{option.short}"] if option.short else [f"--{flag}"]
            found |= {f"verbs/{name}/options/{spelling}": taken for spelling in spellings}
    return found


def json_output() -> Surface:
    """Return the fields of the documents that verbs print with --json."""
    schema = json.loads((CHECKOUT / "docs/output.schema.json").read_text())
    found = json_fields("json", schema)
    for verb, result in schema["$defs"].items():
        found |= json_fields(f"json/result/{verb}", result)
    return found


def json_fields(owner: str, schema: Mapping[str, Any]) -> Surface:
    if "items" in schema:
        return json_fields(owner, schema["items"])
    found: Surface = {}
    for name, inner in schema.get("properties", {}).items():
        types = {"type": inner.get("type"), "elements": inner.get("items", {}).get("type")}
        found[f"{owner}/{name}"] = {part: value for part, value in types.items() if value}
        found |= json_fields(f"{owner}/{name}", inner)
    return found


def extra_variables() -> Surface:
    """Return the -e options that a page, the head of a playbook or a verb names, and that the code reads."""
    named = set(re.findall(r"-e (\w+)=", text_of("README.md", "docs/*/*.md", "*.yml", "playbooks/*.yml")))
    for verb in verbs.VERBS.values():
        for play in verb.plays:
            named |= {play.word, *play.fixed, *verb.variables(play).values()} - {*verbs.FLAGS, "json"}
    code = text_of("playbooks/**/*.yml", "roles/**/*.yml", "plugins/callback/*.py", "plugins/lookup/*.py")
    code += text_of("plugins/module_utils/_environment/model/*.py", "plugins/plugin_utils/_environment.py")
    read = set(re.findall(r"\w+", re.sub(r"(?m)^ *#.*", "", code)))
    return {f"-e {name}": {} for name in named & read}


def environment_variables() -> Surface:
    code = text_of("plugins/**/*.py", "playbooks/**/*.yml", "roles/**/*.yml", "inventories/**/*.yml")
    return {f"environment variable {name}": {} for name in re.findall(r"\bSLIPWAY_[A-Z_]+", code)}


def callbacks() -> Surface:
    found: Surface = {}
    for path in CHECKOUT.glob("plugins/callback/*.py"):
        document = parse_yaml(plugin("callback", path.stem).DOCUMENTATION)
        found |= {f"callbacks/{path.stem}": {}, **options(f"callbacks/{path.stem}", document.get("options"))}
    return found


def text_of(*patterns: str) -> str:
    return "\n".join(path.read_text() for pattern in patterns for path in CHECKOUT.glob(pattern))


def options(owner: str, spec: Mapping[str, Any] | None) -> Surface:
    """Return the options of an argument spec, including nested ones."""
    found: Surface = {}
    for name, option in (spec or {}).items():
        key = f"{owner}/options/{name}"
        found[key] = {part: option[part] for part in _TAKEN if option.get(part) is not None}
        found |= options(key, option.get("suboptions") or option.get("options"))
    return found


def results(document: Any, role: str) -> Iterator[str]:
    """Find the keys of every mapping that becomes the result of a role, or a part of it."""
    if isinstance(document, list):
        for item in document:
            yield from results(item, role)
    elif isinstance(document, dict):
        for name, value in document.items():
            if re.match(rf"(__)?{role}_result", str(name)) and isinstance(value, dict):
                by_provider = all(isinstance(part, dict) for part in value.values())
                yield from (key for part in value.values() for key in part) if by_provider else value
            yield from results(value, role)


def breaks(before: Surface, now: Surface) -> Iterator[str]:
    """Describe each name that is gone or accepts less, one per line."""
    gone: list[str] = []
    for name, taken in sorted(before.items()):
        if name in now:
            yield from (f"{name}: {text}" for text in narrowed(name, taken, now[name]))
        elif not name.startswith(tuple(f"{other}/" for other in gone)):
            gone.append(name)
            yield f"{name} is gone"
    for name in sorted(now.keys() - before.keys()):
        owner = name.rpartition("/options/")[0]
        if now[name].get("required") and owner in before:
            yield f"{name} is new and required, and nobody gives it yet"


def narrowed(name: str, before: Mapping[str, Any], now: Mapping[str, Any]) -> Iterator[str]:
    """Describe how an option accepts less than before, or has another default. Allowed: a newer default version, and a default for a required option."""
    for part in ("type", "elements"):
        if before.get(part) != now.get(part) and now.get(part) != "raw":
            yield f"the {part} was {before.get(part)} and is {now.get(part)}"
    if before.get("default") != now.get("default") and not before.get("required") and not name.endswith(("version", "generation")):
        yield f"the default was {before.get('default')!r} and is {now.get('default')!r}"
    if now.get("choices") and (lost := [choice for choice in before.get("choices") or ["any other value"] if choice not in now["choices"]]):
        yield f"it does not take {', '.join(map(str, lost))} any more"
    if now.get("required") and not before.get("required"):
        yield "it is required now"


def main(arguments: list[str]) -> int:
    before, now = json.loads(BASELINE.read_text()), surface()
    if arguments != ["--check"]:
        lines = (f"{json.dumps(name)}: {json.dumps(taken, sort_keys=True)}" for name, taken in sorted(now.items()))
        BASELINE.write_text("{\n" + ",\n".join(lines) + "\n}\n")
        return 0
    found = list(breaks(before, now))
    if found:
        print(*found, _ADVICE, sep="\n")
    return bool(found)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
