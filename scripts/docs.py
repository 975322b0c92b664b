# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write docs/reference, the schema of inventories, the table of packages and CHANGELOG.md from their sources.

python scripts/docs.py            update changed pages, and remove pages whose role or module no longer exists
python scripts/docs.py --check    only list these pages; the exit status is 1 if there are any
"""

from __future__ import annotations

import ast
import json
import re
import sys
from collections.abc import Iterable, Iterator
from configparser import ConfigParser
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

import yaml

CHECKOUT = Path(__file__).resolve().parent.parent
TARGET = CHECKOUT / "docs" / "reference"
sys.path[:0] = [str(CHECKOUT / "tests"), str(CHECKOUT / "collections")]

from ansible_collections.slipway.platform.plugins.module_utils._base import limits, verbs  # noqa: E402
from ansible_collections.slipway.platform.plugins.module_utils._environment.inventory import providers, schema, variables  # noqa: E402
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.features import DANGERS  # noqa: E402
from support import index as manual  # noqa: E402
from support.tree import (  # noqa: E402
    CORE,
    action_names,
    documentation,
    load_yaml,
    module_names,
    package_of,
    parse_yaml,
    plugin,
    step_names,
)

GENERATED = "<!-- Written by `make docs`; change what it is written from. -->\n"
SHARED = parse_yaml(plugin("doc_fragments", "controller").ModuleDocFragment.DOCUMENTATION)["attributes"]
ARCHITECTURE = CHECKOUT / "docs/design/architecture.md"
DOCSITE = CHECKOUT / "docs/docsite/rst/guides.rst"
TABLE_BEGINS = "<!-- `make docs` writes the rest from each `__init__.py`. -->\n"
LIMITS = CHECKOUT / "docs/reference/limits.md"
LIMITS_BEGIN = "<!-- `make docs` writes the rest from `_base/limits.py`. -->\n"
WAIVERS = """\
If continuing could cause a wrong result, data loss or exposure, Slipway stops before it changes anything. The message
explains how to remove the risk. If you can accept the risk instead, the message also shows the line to add:

```yaml
slipway_waivers:
  renamed_without_data: [shop]
```

Each key is a kind of risk, and its value lists the services, environments or other subjects for which you accept it.
There are no wildcards, and no way to waive everything. `slipway_waivers` is an ordinary variable, so it also applies
to roles and modules in your own playbooks.

Put per-service waivers in the service's `score.yaml`, under `metadata.slipway.waivers`, where they apply to every
environment. You can also list them in `slipway_waivers` as `SERVICE/NAME`.

Rollbacks, restores and rebuilds only warn about risks in a service's files.
"""
HEADLINE = ("image_promote", "certificate_expiry_info")
SUBJECTS = {
    "Images and registries": ("image_*", "debian_image", "registry_container"),
    "Certificates": ("acme_certificate", "ca_bundle", "local_ca"),
    "Services and releases": ("score_*", "release*", "rollout", "evidence", "manifest_tree"),
    "Promotions": ("promotion_*",),
    "Databases, secrets and backups": ("postgres_*", "resource_server", "secret_store", "vault_secrets", "backup_*"),
    "Kubernetes": ("k8s_*", "kind_*", "cluster_access", "gateway_info"),
    "Audits and costs": ("audit*", "cost_info", "aws_estimate"),
    "AWS: account and access": ("aws_*", "iam_*", "kms_key"),
    "AWS: network": ("vpc", "security_group", "route53_*", "external_dns_*", "acm_*", "gateway_load_balancer_info"),
    "AWS: EKS": ("eks_*",),
    "AWS: storage": ("ecr_*", "efs_*", "rds_*", "secretsmanager_*"),
    "AWS: monitoring": ("cloudwatch_*", "log_group", "sns_topic"),
}
"""The sections of the reference, with patterns for their modules. The first that matches counts."""


def pages() -> dict[Path, str]:
    """Return the text of every page by its path below docs/reference."""
    roles = {path.parents[1].name: load_yaml(path)["argument_specs"] for path in sorted(CHECKOUT.glob("roles/*/meta/argument_specs.yml"))}
    modules = {name: module_documents(name) for name in module_names()}
    written = {Path("roles") / f"{name}.md": role_page(name, specs) for name, specs in roles.items()}
    written |= {Path("modules") / f"{name}.md": module_page(name, *documents) for name, documents in modules.items()}
    role_lines = [f"| [{name}](roles/{name}.md) | {sentence(specs['main']['short_description'])} |" for name, specs in roles.items()]
    index = ["# Reference", "", "| Role | |", "| --- | --- |", *role_lines]
    index += ["", "The script `./slipway` has [these verbs](verbs.md)."]
    index += ["", "An inventory has [these variables](inventory.md)."]
    index += ["", "Each run [validates its input and enforces size limits](limits.md)."]
    index += module_sections()
    index += ["", "## Attributes of all modules", "", "| Attribute | Support | |", "| --- | --- | --- |", *attribute_rows(SHARED)]
    written[Path("inventory.md")] = inventory_page()
    written[Path("verbs.md")] = verbs_page()
    written[Path("waivers.md")] = waivers_page()
    written[Path("README.md")] = "\n".join(index) + "\n"
    return {path: GENERATED + text for path, text in written.items()}


def module_sections() -> list[str]:
    """Return the list of modules: the two that README presents, and then the others by subject."""
    lines = ["", "## Modules", "", "Use these in your own playbooks. The first two need no cluster and no project."]
    lines += module_table(HEADLINE)
    others = [name for name in module_names() if name not in HEADLINE]
    for subject in SUBJECTS:
        lines += ["", f"### {subject}", *module_table(name for name in others if subject_of(name) == subject)]
    return lines


def subject_of(module: str) -> str:
    for subject, patterns in SUBJECTS.items():
        if any(fnmatchcase(module, pattern) for pattern in patterns):
            return subject
    sys.exit(f"the module {module} has no subject: add it to SUBJECTS in scripts/docs.py")


def module_table(names: Iterable[str]) -> list[str]:
    rows = [f"| [{name}](modules/{name}.md) | {sentence(documentation(name)['short_description'])} |" for name in names]
    return ["", "| Module | |", "| --- | --- |", *rows]


def architecture_page() -> str:
    """Return the page with a row for each package, in the order of the layers, and the add-ons last."""
    rules = ConfigParser()
    rules.read(CHECKOUT / ".config/importlinter.ini")
    packages = {name: package_of(name) for name in action_names()}
    lines = ["", "| Package | Purpose | Modules and steps |", "| --- | --- | --- |"]
    addons, *core = rules["importlinter:contract:layers"]["layers"].split()
    for folder in (*core, addons):
        lines.append(f"| **`{folder}`** | **{purpose(CORE / folder)}** | |")
        for package in sorted(path.parent for path in (CORE / folder).glob("*/__init__.py")):
            modules = ", ".join(f"`{name}`" for name, code in packages.items() if code.is_relative_to(package))
            lines.append(f"| {indent(1)}`{package.name}` | {purpose(package)} | {modules} |")
    return ARCHITECTURE.read_text().partition(TABLE_BEGINS)[0] + TABLE_BEGINS + "\n".join(lines) + "\n"


def purpose(package: Path) -> str:
    """Return the first sentence of a package's docstring."""
    docstring = ast.get_docstring(ast.parse((package / "__init__.py").read_text())) or ""
    return re.split(r"(?<=\.) ", " ".join(docstring.split()))[0].replace("``", "`")


def limits_page() -> str:
    lines = ["", "| Input | Size | Values | Nesting | If it is larger |", "| --- | --- | --- | --- | --- |"]
    for limit in limits.TABLE:
        lines += [f"| {limit.what} | {limits.size_text(limit.size)} | {f'{limit.values:,}' if limit.values else ''} | {limit.depth or ''} | {limit.advice} |"]
    lines += ["", "| Number of | At most | If there are more |", "| --- | --- | --- |"]
    lines += [f"| {count.what} | {count.most:,} | {count.advice} |" for count in limits.COUNTS]
    return LIMITS.read_text().partition(LIMITS_BEGIN)[0] + LIMITS_BEGIN + "\n".join(lines) + "\n"


def verbs_page() -> str:
    lines = ["# Verbs of ./slipway", "", "Run these in your project. Add `--help` to a verb to see its options."]
    lines += ["`./slipway --version` prints the installed version. See also [the exit statuses](playbooks.md#exit-statuses)."]
    lines += ["", "## Get started", *verb_section("init", verbs.INIT, "./slipway")]
    for title, group in verbs.GROUPS.items():
        lines += ["", f"## {title}"]
        lines += [line for name, verb in group.items() for line in verb_section(name, verb, "./slipway ENVIRONMENT")]
    return "\n".join(lines) + "\n"


def verb_section(name: str, verb: verbs.Verb, start: str) -> list[str]:
    lines = ["", f"### `{name}`", "", f"{verb.help[0].upper()}{verb.help[1:]}.", ""]
    lines += ["```text", f"{start} {name} {verb.usage}".rstrip(), "```"]
    rows = []
    for option_name, option in verb.options.items():
        spellings = [f"--{option_name} {option.value}".rstrip(), *([f"-{option.short}"] if option.short else [])]
        rows.append(f"| {', '.join(f'`{each}`' for each in spellings)} | {option.help} |")
    lines += ["", "| Option | Meaning |", "| --- | --- |", *rows] if rows else []
    examples = [f"`{example.format(service='shop')}`" for example in verb.examples]
    return [*lines, "", f"Examples: {'; '.join(examples)}"]


def waivers_page() -> str:
    lines = ["# Waivers", "", WAIVERS, "| Key | Lists | You accept |", "| --- | --- | --- |"]
    lines += [f"| `{name}` | {danger.subjects} | {danger.risk} |" for name, danger in sorted(DANGERS.items())]
    return "\n".join(lines) + "\n"


def inventory_page() -> str:
    catalogue = variables.Catalogue.of(CHECKOUT)
    lines = ["# Variables of an inventory", "", "Each run [checks them](limits.md#inventory-checks) first."]
    for role in ("", *dict.fromkeys(catalogue.roles.values())):
        options = {name: variable_row(name, catalogue.option(name)) for name in sorted(catalogue.names) if catalogue.roles.get(name, "") == role}
        derived = ", ".join(f"`{name}`" for name in sorted(catalogue.derived) if catalogue.roles[name] == role)
        lines += ["", f"## Role {role}" if role else "## Environment", "", *options_table(options)]
        lines += ["", f"The playbooks derive the [other inputs](roles/{role}.md), so an inventory can't set them: {derived}."] if derived else []
    return "\n".join(lines) + "\n"


def variable_row(name: str, option: dict[str, Any]) -> dict[str, Any]:
    """Name the keys of a variable in its own row: the page of its role or module describes them.

    A private step has no page, so the keys that come from it get rows here.
    """
    step, _, step_option = option.get("like", "").partition(".")
    rows = documentation(step)["options"][step_option].get("suboptions", {}) if step in step_names() else {}
    described = [option["description"]] if isinstance(option["description"], str) else option["description"]
    keys = [f"Keys: {', '.join(f'C({key})' for key in option['options'])}."] if "options" in option and not rows else []
    needs = [f"Needs {providers.text(choices)}." for choices in providers.needs(name)]
    return option | {"options": rows, "description": [*described, *keys, *needs]}


def inventory_schema() -> str:
    """Return the schema for editors, with a line for each variable."""
    whole = schema.for_editors(variables.Catalogue.of(CHECKOUT), lambda text: " ".join(paragraphs(text)))
    lines = ",\n".join(f"{json.dumps(name)}: {json.dumps(each)}" for name, each in whole.pop("properties").items())
    return json.dumps(whole).removesuffix("}") + ', "properties": {\n' + lines + "\n}}\n"


def docsite_page() -> str:
    """Return the list of guides for Ansible's own site, which reads no Markdown."""
    lines = [".. Written by `make docs`; change docs/README.md.", ""]
    lines += [".. _ansible_collections.slipway.platform.docsite.guides:", "", "Guides", "======"]
    for section, guides in manual.sections().items():
        pages = {name: link for name, link in guides.items() if re.fullmatch(r"\w+/[a-z-]+\.md", link)}
        links = [f"- `{name} <{manual.published()}/{link}>`__" for name, link in pages.items()]
        lines += ["", section, "-" * len(section), "", *links] if links else []
    return "\n".join(lines) + "\n"


def changelog_page() -> str:
    """Return CHANGELOG.md. antsibull-changelog's own Markdown is full of HTML and escapes, and hard to read as text."""
    sections = dict(load_yaml(CHECKOUT / "changelogs/config.yaml")["sections"])
    lines = ["<!-- Written by `make docs`; change changelogs/changelog.yaml. -->", "# Changelog"]
    for version, release in load_yaml(CHECKOUT / "changelogs/changelog.yaml")["releases"].items():
        changes = release["changes"]
        if unknown := sorted(changes.keys() - {"release_summary", *sections}):
            sys.exit(f"changelogs/changelog.yaml: {version} has the sections {unknown}: use {list(sections)}")
        lines += ["", f"## {version} ({release['release_date']})", "", rst_as_markdown(changes["release_summary"])]
        for name, title in sections.items():
            entries = [f"- {rst_as_markdown(entry)}" for entry in changes.get(name, ())]
            lines += ["", f"### {title}", "", *entries] if entries else []
    return "\n".join(lines) + "\n"


def rst_as_markdown(text: str) -> str:
    """Convert the links and inline code of reStructuredText."""
    return re.sub(r"`([^`<]+) <([^>]+)>`__", r"[\1](\2)", text).replace("``", "`")


def role_page(name: str, specs: dict[str, Any]) -> str:
    lines = [f"# Role {name}", "", f"Purpose and an example: [roles/{name}/README.md](../../../roles/{name}/README.md)."]
    for entry, spec in specs.items():
        lines += [
            "",
            f"## {'Inputs' if entry == 'main' else f'Entry point {entry}'}",
            "",
            *paragraphs(spec.get("description", "")),
            "",
            *options_table(spec["options"]),
        ]
    return "\n".join(lines) + "\n"


def module_documents(name: str) -> tuple[dict[str, Any], str, dict[str, Any]]:
    module = plugin("modules", name)
    return documentation(name), module.EXAMPLES.strip(), parse_yaml(module.RETURN) or {}


def module_page(name: str, document: dict[str, Any], examples: str, returned: dict[str, Any]) -> str:
    lines = [f"# Module {name}", "", sentence(document["short_description"]), "", *paragraphs(document["description"])]
    lines += ["", "## Requirements", "", *paragraphs(document["requirements"])] if "requirements" in document else []
    lines += ["", "## Options", "", *options_table(document.get("options", {}))]
    lines += ["", "## Notes", "", *paragraphs(document["notes"])] if "notes" in document else []
    lines += ["", "## Attributes", "", "| Attribute | Support | |", "| --- | --- | --- |"]
    lines += attribute_rows({key: value for key, value in document["attributes"].items() if value != SHARED.get(key)})
    lines += ["", "For `environment`, `become`, `delegate_to` and `async`, see [the attributes of all modules](../README.md#attributes-of-all-modules)."]
    lines += ["", "## Examples", "", "```yaml", examples, "```", "", "## Returns", "", "| Value | Type | Returned | |", "| --- | --- | --- | --- |"]
    for key, value, depth in walk(returned, "contains"):
        lines.append(f"| {indent(depth)}`{key}` | {kind(value)} | {value.get('returned', '')} | {cell(value.get('description', ''))} |")
    return "\n".join(lines) + "\n"


def attribute_rows(attributes: dict[str, Any]) -> list[str]:
    return [f"| {key} | {value['support']} | {cell(value['description'])} |" for key, value in attributes.items()]


def options_table(options: dict[str, Any]) -> list[str]:
    lines = ["| Name | Type | Default | |", "| --- | --- | --- | --- |"]
    for name, option, depth in walk(options, "options", "suboptions"):
        default = "**required**" if option.get("required") else f"`{compact(option['default'])}`" if "default" in option else ""
        choices = f" Choices: {', '.join(f'`{choice}`' for choice in option['choices'])}." if "choices" in option else ""
        lines.append(f"| {indent(depth)}`{name}` | {kind(option)} | {default} | {cell(option.get('description', ''))}{choices} |")
    return lines if options else ["None."]


def walk(options: dict[str, Any], *inner: str, depth: int = 0) -> Iterator[tuple[str, dict[str, Any], int]]:
    for name, option in options.items():
        yield name, option, depth
        for key in inner:
            yield from walk(option.get(key) or {}, *inner, depth=depth + 1)


def indent(depth: int) -> str:
    return "&nbsp;&nbsp;&nbsp;" * depth


def kind(option: dict[str, Any]) -> str:
    elements = option.get("elements")
    return f"{option.get('type', 'str')} of {elements}" if elements else str(option.get("type", "str"))


def compact(value: object) -> str:
    if isinstance(value, str):
        return value.replace("|", "\\|") or '""'
    return yaml.safe_dump(value, default_flow_style=True, width=10**6).removesuffix("\n").removesuffix("\n...").replace("|", "\\|")


def paragraphs(description: str | list[str]) -> list[str]:
    items = [description] if isinstance(description, str) else description
    return [f"- {markdown(item)}" for item in items] if len(items) > 1 else [markdown(item) for item in items]


def cell(description: str | list[str]) -> str:
    return markdown(description if isinstance(description, str) else " ".join(description)).replace("|", "\\|")


def sentence(text: str) -> str:
    return markdown(text).rstrip(".") + "."


def markdown(text: str) -> str:
    """Convert Ansible's markup (C, V, O, I, B, M, RV, U, L) to Markdown, on one line."""
    text = " ".join(str(text).split())
    # Inside the markup, a backslash escapes the character after it.
    text = re.sub(r"\b(?:C|V|O|RV|E|P)\(((?:[^()\\]|\\.|\([^()]*\))*)\)", lambda code: "`" + re.sub(r"\\(.)", r"\1", code[1]) + "`", text)
    text = re.sub(r"\bI\(([^)]*)\)", r"*\1*", text)
    text = re.sub(r"\bB\(([^)]*)\)", r"**\1**", text)
    text = re.sub(r"\bM\(([^)]*)\)", r"`\1`", text)
    text = re.sub(r"\bL\(([^,)]*),\s*([^)]*)\)", r"[\1](\2)", text)
    return re.sub(r"\bU\(([^)]*)\)", r"<\1>", text)


def main(check: bool) -> int:
    wanted = {TARGET / path: text for path, text in pages().items()} | {TARGET.parent / "inventory.schema.json": inventory_schema()}
    wanted |= {ARCHITECTURE: architecture_page(), DOCSITE: docsite_page(), LIMITS: limits_page()}
    wanted |= {CHECKOUT / "CHANGELOG.md": changelog_page()}
    stale = [path for path in TARGET.rglob("*.md") if path not in wanted and path.read_text().startswith(GENERATED)]
    different = [path for path, text in wanted.items() if not path.exists() or path.read_text() != text]
    for path in sorted(stale + different):
        print(f"{path.relative_to(CHECKOUT)} {'differs: run make docs' if check else 'removed' if path in stale else 'written'}")
    if check:
        return 1 if stale or different else 0
    for path in stale:
        path.unlink()
    for path in different:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(wanted[path])
    return 0


if __name__ == "__main__":
    sys.exit(main("--check" in sys.argv[1:]))
