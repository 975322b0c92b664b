# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Declarations match the code: role inputs match their defaults, and module options match their documentation."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

import jsonschema
import pytest
from ansible.plugins.loader import fragment_loader
from ansible.utils.plugin_docs import add_fragments, get_docstring
from ansible_collections.slipway.platform.plugins.module_utils._base import documented
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import OWN_REPOSITORIES
from support.rules import for_all
from support.steps import brought_in
from support.tree import (
    CHECKOUT,
    PLUGINS,
    action_names,
    documentation,
    load_yaml,
    module_names,
    parse_yaml,
    plugin,
    role_names,
    step_names,
    tasks_of,
)

ROLES = CHECKOUT / "roles"
SHARED_TAGS = (["ingress", "observability"],)  # the gateway creates the namespace of the pages, so that check comes before either role
TYPES: dict[str, tuple[type, ...]] = {
    "bool": (bool,),
    "dict": (dict,),
    "float": (float, int),
    "int": (int,),
    "list": (list,),
    "path": (str,),
    "raw": (object,),
    "str": (str,),
}
roles = for_all(role_names())


# --- roles


def entry_points(role: str) -> dict[str, Any]:
    path = ROLES / role / "meta/argument_specs.yml"
    assert path.exists(), f"roles/{role}/meta/argument_specs.yml is missing: it types and describes every input"
    specs: dict[str, Any] = load_yaml(path)["argument_specs"]
    assert next(iter(specs)) == "main", f"{role}: the first entry point is main"
    without_tasks = [name for name in specs if not (ROLES / role / f"tasks/{name}.yml").exists()]
    assert not without_tasks, f"{role}: entry point {', '.join(without_tasks)} has no file in tasks/"
    return specs


def inputs(role: str) -> dict[str, Any]:
    """The inputs of every entry point; one that several take is the same in all."""
    options: dict[str, Any] = {}
    for entry, spec in entry_points(role).items():
        for name, option in spec["options"].items():
            assert same(options.setdefault(name, option), option), f"{role}: {name} is another in entry point {entry}; a YAML anchor keeps them the same"
    return options


def defaults_of(role: str) -> dict[str, Any]:
    path = ROLES / role / "defaults/main.yml"
    return dict(load_yaml(path) or {}) if path.exists() else {}


@roles
def test_defaults_are_what_the_specification_says(role: str) -> None:
    options = inputs(role)
    defaults = defaults_of(role)
    optional = {name: option for name, option in options.items() if not option.get("required")}
    problems = [
        f"{name} is required and has a default: leave one of them out"
        for name in options
        if options[name].get("required") and (name in defaults or "default" in options[name])
    ]
    problems += [f"{name} is optional and has no default in meta/argument_specs.yml" for name, option in optional.items() if "default" not in option]
    problems += [f"{name} is optional and not in defaults/main.yml" for name in optional if name not in defaults]
    problems += [f"{name} is in defaults/main.yml and not in meta/argument_specs.yml" for name in defaults if name not in options]
    problems += [
        f"{name}: defaults/main.yml says {defaults[name]!r} and meta/argument_specs.yml {option['default']!r}"
        for name, option in optional.items()
        if name in defaults and "default" in option and not same(defaults[name], option["default"])
    ]
    assert not problems, f"role {role}: " + "; ".join(problems)
    assert list(defaults) == list(optional), f"role {role}: put defaults/main.yml into the order of meta/argument_specs.yml: {list(optional)}"


def same(left: object, right: object) -> bool:
    """Equal, and of equal types all the way down: 1 is not true, and "1" is not 1."""
    if type(left) is not type(right):
        return False
    if isinstance(left, dict) and isinstance(right, dict):
        return list(left) == list(right) and all(same(left[key], right[key]) for key in left)
    if isinstance(left, list) and isinstance(right, list):
        return len(left) == len(right) and all(map(same, left, right))
    return left == right


def described(options: dict[str, Any], where: str) -> Iterator[str]:
    """Yield the problems of a role's options, including nested options."""
    for name, option in options.items():
        label = f"{where}{name}"
        kind = option.get("type")
        if kind not in TYPES:
            yield f"{label} has no type, or an unknown one: {kind}"
            continue
        if not option.get("description"):
            yield f"{label} has no description"
        if kind == "list" and "elements" not in option:
            yield f"{label} is a list of what? (elements)"
        value = option.get("default")
        templated = isinstance(value, str) and "{{" in value
        if value is not None and not templated and (not isinstance(value, TYPES[kind]) or (isinstance(value, bool) and kind in ("int", "float"))):
            yield f"{label} is of type {kind}, and its default is {value!r}"
        if "choices" in option and value is not None and value not in option["choices"]:
            yield f"{label}: its default {value!r} is none of its choices"
        yield from described(option.get("options", {}), f"{label}.")


@roles
def test_every_input_is_typed_described_and_prefixed(role: str) -> None:
    options = inputs(role)
    problems = list(described(options, ""))
    problems += [f"{name} must begin with {role}_" for name in options if not name.startswith(f"{role}_")]
    problems += [
        f"entry point {entry} has no {key}" for entry, spec in entry_points(role).items() for key in ("short_description", "description") if not spec.get(key)
    ]
    problems += [
        f"{name} in vars/ must begin with __{role}_"
        for path in (ROLES / role).glob("vars/*.yml")
        for name in load_yaml(path) or {}
        if not name.startswith(f"__{role}_")
    ]
    assert not problems, f"role {role}: " + "; ".join(problems)


@roles
def test_a_role_returns_exactly_one_result(role: str) -> None:
    result = f"{role}_result"
    problems = []
    setting = set()
    for path in sorted((ROLES / role / "tasks").rglob("*.yml")):
        tasks = list(tasks_of(path))
        for number, task in enumerate(tasks, 1):
            facts = {name for name in task.get("ansible.builtin.set_fact", {}) if not name.startswith(f"__{role}_") and name != "cacheable"}
            problems += [f"{path.name} sets {fact}: the one fact that leaves a role is {result}" for fact in facts - {result}]
            if result in facts:
                setting.add(path.name)
                problems += [f"{path.name} does more after it has set {result}"] if number < len(tasks) else []
    last = load_yaml(ROLES / role / "tasks/main.yml")[-1]
    if "main.yml" not in setting and not (setting and "ansible.builtin.include_tasks" in last):
        problems.append(f"{result} is set by the last task of tasks/main.yml, or of what it includes last")
    assert not problems, f"role {role}: " + "; ".join(problems)


def test_tasks_give_only_options_that_exist() -> None:
    """Some steps run only in long suites."""
    paths = [*(CHECKOUT / "playbooks").rglob("*.yml"), *ROLES.glob("*/tasks/**/*.yml")]
    tasks = [(path, task) for path in paths if isinstance(load_yaml(path), list) for task in tasks_of(path)]
    unknown = [
        f"{path.relative_to(CHECKOUT)}: {key} has no option {option}"
        for path, task in tasks
        for key, given in task.items()
        if key.startswith("slipway.platform.") and isinstance(given, dict)
        for option in given.keys() - documented.options(key.rpartition(".")[2]).keys()
    ]
    assert unknown == []


@roles
def test_tasks_read_as_a_table_of_contents(role: str) -> None:
    lines = len((ROLES / role / "tasks/main.yml").read_text().splitlines())
    assert lines <= 60, f"roles/{role}/tasks/main.yml has {lines} lines, more than 60: give each step a file and keep the table of contents"


@roles
def test_the_readme_shows_purpose_example_and_result(role: str) -> None:
    path = ROLES / role / "README.md"
    assert path.exists(), f"roles/{role}/README.md is missing: purpose, one example, the result"
    text = path.read_text()
    missing = [word for word in (f"slipway.platform.{role}", f"{role}_result") if word not in text]
    assert not missing, f"roles/{role}/README.md does not mention {', '.join(missing)}: show one example and what the role returns"
    unknown = set(re.findall(rf"\b{role}_\w+", text)) - set(inputs(role)) - {f"{role}_result"} - set(action_names())
    assert not unknown, f"roles/{role}/README.md mentions {', '.join(sorted(unknown))}, which the role does not take"


@roles
def test_galaxy_describes_a_role_as_its_specification_does(role: str) -> None:
    specified = load_yaml(ROLES / role / "meta/argument_specs.yml")["argument_specs"]["main"]["short_description"]
    assert load_yaml(ROLES / role / "meta/main.yml")["galaxy_info"]["description"] == specified


@roles
def test_every_role_has_a_scenario(role: str) -> None:
    missing = [name for name in ("molecule.yml", "vars.yml", "verify.yml") if not (CHECKOUT / "molecule" / role / name).exists()]
    assert not missing, f"molecule/{role}/ lacks {', '.join(missing)} (molecule/README.md says what stands in them)"
    own = set(load_yaml(CHECKOUT / "molecule" / role / "molecule.yml") or {})
    assert own <= {"scenario"}, f"molecule/{role}/molecule.yml only names its steps, if they are others: the rest is in .config/molecule/config.yml"
    given = set(load_yaml(CHECKOUT / "molecule" / role / "vars.yml") or {}) - {"molecule_needs"}
    options = inputs(role)
    unknown = given - set(options)
    assert not unknown, f"molecule/{role}/vars.yml gives {', '.join(sorted(unknown))}, which the role does not take"
    forgotten = {name for name, option in entry_points(role)["main"]["options"].items() if option.get("required")} - given
    assert not forgotten, f"molecule/{role}/vars.yml does not give {', '.join(sorted(forgotten))}, which the role needs"


def test_no_scenario_relies_on_the_step_prepare() -> None:
    steps = {path.parent.name: (load_yaml(path) or {}).get("scenario", {}).get("test_sequence", ()) for path in CHECKOUT.glob("molecule/*/molecule.yml")}
    found = [name for name, sequence in steps.items() if "prepare" in sequence]
    assert not found, f"{', '.join(found)}: write `side_effect prepare.yml`, since molecule skips prepare once any scenario has run it"


def test_the_default_scenario_runs_and_verifies_every_role() -> None:
    (play,) = load_yaml(CHECKOUT / "molecule/default/converge.yml")
    quick = set(role_names()) - {"s3"}  # its server takes minutes to compile, so only its own suite runs it
    assert sorted(play["tasks"][-1]["loop"]) == sorted(quick), "molecule/default/converge.yml must list every role"
    imported = [play["ansible.builtin.import_playbook"] for play in load_yaml(CHECKOUT / "molecule/default/verify.yml")]
    assert sorted(imported) == sorted(f"../{role}/verify.yml" for role in quick), "molecule/default/verify.yml must import that of every role"


def quick_steps(steps: list[dict[str, Any]]) -> Iterator[dict[str, Any]]:
    """Return the plays, blocks and tasks without the tag deep."""
    for step in steps:
        if step.get("tags") != "deep":
            yield step
            yield from quick_steps([inner for key in ("tasks", "block", "rescue", "always") for inner in step.get(key, ())])


def test_no_verification_hides_a_variable_of_another() -> None:
    """The scenario default runs them all in one process, where a registered name wins over ``vars``."""
    steps = [(role, step) for role in role_names() for step in quick_steps(load_yaml(CHECKOUT / "molecule" / role / "verify.yml"))]
    registered = {step["register"]: role for role, step in steps if "register" in step}
    hidden = [f"{name} of {role} by {registered[name]}" for role, step in steps for name in step.get("vars", ()) if name in registered]
    assert not hidden, f"rename these variables in molecule/*/verify.yml, since a registered name hides them: {', '.join(hidden)}"


@for_all(sorted(path.name for path in (CHECKOUT / "molecule").glob("*_aws")))
def test_a_scenario_on_aws_gives_its_role_what_it_takes(scenario: str) -> None:
    options = inputs(scenario.removesuffix("_aws"))
    given = set(load_yaml(CHECKOUT / "molecule" / scenario / "vars.yml")) - {"molecule_needs"}
    assert given <= set(options), f"molecule/{scenario}/vars.yml gives {', '.join(sorted(given - set(options)))}, which the role does not take"
    assert (CHECKOUT / "molecule" / scenario / "verify.yml").exists()


def role_tasks() -> Iterator[tuple[str, dict[str, Any], str]]:
    for path in sorted((CHECKOUT / "playbooks").glob("*.yml")):
        for play in load_yaml(path):
            if not isinstance(play, dict):
                continue
            for part in ("pre_tasks", "tasks", "post_tasks"):
                for task in with_imported(play.get(part, []), path):
                    for key in ("ansible.builtin.import_role", "ansible.builtin.include_role"):
                        if key in task:
                            yield f"playbooks/{path.name}", task, key


def with_imported(tasks: list[dict[str, Any]], path: Path) -> Iterator[dict[str, Any]]:
    """The tasks, and those of the files that they bring in, with the variables that are given there."""
    for task in tasks:
        yield task
        for file in brought_in(path, task):
            for inner in with_imported(load_yaml(file), file):
                yield {**inner, "vars": {**task.get("vars", {}), **inner.get("vars", {})}}


@for_all(list(role_tasks()))
def test_playbooks_give_a_role_its_tag_and_its_inputs(where: str, task: dict[str, Any], key: str) -> None:
    role = str(task[key]["name"]).removeprefix("slipway.platform.")
    reached = key.endswith("import_role") or task[key].get("apply", {}).get("tags") in (role, *SHARED_TAGS)
    assert reached, f"{where}, role {role}: import it, or include it with apply: {{tags: {role}}}, so that --tags {role} reaches the tasks inside"
    tags = task.get("tags", [])
    is_of_site = where == "playbooks/site.yml"
    assert not is_of_site or tags in (role, [role], *SHARED_TAGS), f"{where}, role {role}: its only tag is {role}"
    if role in role_names():
        options = inputs(role)
        given = {name for name in task.get("vars", {}) if not name.startswith("__")}  # those are the playbooks' own
        assert given <= set(options), f"{where} gives role {role} {', '.join(sorted(given - set(options)))}, which it does not take"


def modules_reached(path: Path, tasks: Iterable[dict[str, Any]]) -> set[str]:
    """The modules of these tasks (of the file at ``path``), of the files that they bring in, and of the roles."""
    found: set[str] = set()
    for task in tasks:
        found |= {key.removeprefix("slipway.platform.") for key in task if key.startswith("slipway.platform.")}
        for file in brought_in(path, task):
            found |= modules_reached(file, tasks_of(file))
        for kind in ("include", "import"):
            if role := task.get(f"ansible.builtin.{kind}_role"):
                files = (ROLES / role["name"].removeprefix("slipway.platform.") / "tasks").rglob("*.yml")
                found |= {key.removeprefix("slipway.platform.") for file in files for inner in tasks_of(file) for key in inner}
    return found


@for_all(sorted((CHECKOUT / "playbooks").glob("*.yml")))
def test_a_play_says_how_aws_is_reached_if_it_reaches_aws(path: Path) -> None:
    group = set(members("aws"))
    for play in load_yaml(path):
        if "hosts" in play:
            tasks = [inner for part in ("pre_tasks", "tasks", "post_tasks") for task in play.get(part, []) for inner in (task, *task.get("block", ()))]
            reached = modules_reached(path, tasks) & group
            if "certificate_sources.aws" not in str(play):  # without that source, the module asks nobody in AWS
                reached -= {"certificate_expiry_info"}
            says = "group/slipway.platform.aws" in play.get("module_defaults", {})
            assert says == bool(reached), f"{path.name} reaches AWS by {sorted(reached)}: its region and profile are in module_defaults then, and else not"


@for_all(sorted([*ROLES.glob("*/tasks/**/*.yml"), *(CHECKOUT / "playbooks/tasks").rglob("*.yml")]))
def test_our_tasks_change_only_our_own_in_aws(path: Path) -> None:
    in_aws = {f"slipway.platform.{name}": name for name in members("aws")}
    for task in tasks_of(path):
        for key in in_aws.keys() & task.keys():
            finds_by_tags = in_aws[key] == "security_group" and "vpc_id" not in task[key]
            if "only_own" in documented.options(in_aws[key]) and not finds_by_tags:
                assert task[key].get("only_own") is True, f"{task['name']}: add only_own: true"
                assert "tags" in task[key] or in_aws[key] == "aws_sweep", f"{task['name']}: add the tags of the owner"


def test_the_playbooks_know_every_image_that_roles_bring() -> None:
    files = [file for folder in ("tasks", "vars") for file in ROLES.glob(f"*/{folder}/**/*.yml")]
    brought = {name for file in files for name in re.findall(r"^ +repository: (slipway/\S+)$", file.read_text(), re.MULTILINE)}
    assert list(OWN_REPOSITORIES) == sorted(brought - {"slipway/registry"}), "the registry's own image is in no registry"


# --- modules


def members(group: str) -> list[str]:
    """The collection's own modules of a group in module_defaults."""
    return [name for name in load_yaml(CHECKOUT / "meta/runtime.yml")["action_groups"][group] if isinstance(name, str)]


def names_cluster(options) -> bool:
    return {"kubeconfig", "context"} <= options.keys()


@for_all(action_names())
def test_no_option_of_a_connection_has_a_second_meaning(name: str) -> None:
    """The action takes these options away before the core gets the rest."""
    page = documented.own_page(name)
    fragments = [full.removeprefix("slipway.platform.") for full in page.get("extends_documentation_fragment", ())]
    own = page.get("options", {})
    for connection in {"cluster", "cluster.kubeconfig", "aws.keys"}.intersection(fragments):
        shared = documented.fragment(connection)
        taken = {*shared, *(alias for option in shared.values() for alias in option.get("aliases", ()))} - {"kubeconfig"}
        others = [documented._fragment(other).get("options", {}) for other in fragments if other != connection]
        assert not taken & {*own, *(option for options in others for option in options)}, f"{name} and {connection}"


def test_every_module_that_needs_a_cluster_takes_the_kubeconfig_of_its_group() -> None:
    taken = {name: documentation(name).get("options", {}) for name in action_names()}
    needing = [name for name, own in taken.items() if names_cluster(own) or own.get("kubeconfig", {}).get("required")]
    # With the group's kubeconfig, image_scan would begin to scan a cluster.
    assert members("k8s") == [name for name in needing if name != "image_scan"]


def test_every_public_module_that_reaches_a_cluster_takes_each_way_to_name_it() -> None:
    public = {name: documentation(name).get("options", {}) for name in module_names()}
    with_a_path = [name for name, own in public.items() if "kubeconfig" in own and not names_cluster(own)]
    # The kubeconfig of these is a file that they write, or a part of an environment that a playbook describes.
    assert with_a_path == ["eks_access_entry", "kind_certificates", "kind_cluster", "promotion_record"]


def test_every_public_module_lists_its_requirements() -> None:
    assert [name for name in module_names() if not documentation(name).get("requirements")] == []


@pytest.mark.parametrize("group", ["aws", "registry_access"])
def test_every_module_with_the_options_of_a_group_takes_its_defaults(group: str) -> None:
    shared = documented.fragment(group)
    assert members(group) == [name for name in action_names() if set(shared) <= set(documented.options(name))]


def plain(options: dict[str, Any]) -> dict[str, Any]:
    """An option's type, elements, default, choices, whether it is required and what is inside, as code and documentation both say it."""
    return {
        name: {
            "type": option.get("type", "str"),
            "elements": option.get("elements"),
            "required": bool(option.get("required", False)),
            "default": option.get("default"),
            "choices": sorted(map(str, option.get("choices") or [])),
            "aliases": sorted(option.get("aliases") or []),
            "options": plain(option.get("options") or option.get("suboptions") or {}),
        }
        for name, option in options.items()
    }


def read_by_ansible(name: str) -> dict[str, Any]:
    if name in module_names():
        file = PLUGINS / f"modules/{name}.py"
        return get_docstring(str(file), fragment_loader, collection_name="slipway.platform")[0]
    file = PLUGINS / f"action/{name}.step.yml"
    page = {"options": {}} | load_yaml(file)
    add_fragments(page, str(file), fragment_loader)
    return page


@for_all(action_names())
def test_a_module_takes_what_its_documentation_says(name: str) -> None:
    """Ansible's own reader is the measure for ours."""
    page = read_by_ansible(name)
    written, real = plain(page.get("options", {})), plain(plugin("action", name).ActionModule.argument_spec)
    differences = [f"{option} is documented and not taken" for option in written.keys() - real.keys()]
    differences += [f"{option} is taken and not documented" for option in real.keys() - written.keys()]
    differences += [
        f"{option}.{key}: documented {written[option][key]!r}, taken {real[option][key]!r}"
        for option in written.keys() & real.keys()
        for key in written[option]
        if written[option][key] != real[option][key]
    ]
    assert not differences, f"{name}: " + "; ".join(sorted(differences))


def option_at(path: str) -> dict[str, Any]:
    """The option that an action takes, such as ``lease.home.namespace``."""
    module, *names = path.split(".")
    option = {"options": plugin("action", module).ActionModule.argument_spec}
    for name in names:
        option = option["options"][name]
    return option


def paths(options: dict[str, Any], above: str) -> Iterator[str]:
    for name, option in options.items():
        yield f"{above}.{name}"
        yield from paths(option.get("options", {}), f"{above}.{name}")


def options_like(pattern: str) -> dict[str, dict[str, Any]]:
    every = (path for name in action_names() for path in paths(documented.options(name), name))
    found = {path: option_at(path) for path in every if re.fullmatch(pattern, path)}
    assert found, f"no option is like {pattern}"
    return found


@pytest.mark.parametrize(
    ("pattern", "rule"),
    [
        (r".*\.password|manifest_tree\.encrypted", "no_log"),
        (r".*\.(api_key|secret_key|session_token)", "no_log"),
        (r"\w+\.signer|debian_image\.images\.files", "mutually_exclusive"),
        (r"score_render\.settings", "apply_defaults"),
    ],
)
def test_options_have_the_rules_that_documentation_cannot_say(pattern: str, rule: str) -> None:
    lacking = [path for path, option in options_like(pattern).items() if not option.get(rule)]
    assert not lacking, f"{', '.join(lacking)}: add {rule} to the rules of the action"


CONSTANTS = [
    (r"\w+\.concurrency(?<!certificate_expiry_info.concurrency)", "default", "_clients.oci.access.CONCURRENCY"),
    (r"\w+\.store_namespace|own_secret\w*\.store\.namespace", "default", "_data.secrets.store.model.NAMESPACE"),
    (r"own_secret\w*\.store\.provider", "choices", "_data.secrets.stores.PROVIDERS"),
    (r"(?!own_secret)\w+\.(home|store)\.namespace", "default", "_infra.state.documents.NAMESPACE"),
    (r"image_sign\.forms", "choices", "_images.signing.cosign.FORMS"),
    (r"eks_cluster\.logs", "choices", "_infra.aws.eks.state.LOG_TYPES"),
    (r"route53_record\.records\.type", "choices", "_infra.aws.route53.records.TYPES"),
    (r"sns_topic\.topics\.subscriptions\.protocol", "choices", "_infra.aws.sns.options.PROTOCOLS"),
    (r"cluster_access\.access\.role", "choices", "_infra.oidc.permissions.ROLES"),
    (r"(cluster_access|\w+\.login)\.prefix", "default", "_infra.oidc.provider.PREFIX"),
    (r"\w+\.login\.scopes", "default", "_infra.oidc.provider.SCOPES"),
    (r"(cluster_access|kind_cluster)\.login", "options", "_infra.oidc.provider.FIELDS"),
    (r"evidence\.(services\.)?checks", "choices", "_operations.verify.request.CHECKS"),
    (r"evidence\.checks", "default", "_operations.verify.request.DEFAULT"),
    (r"one_off\.deadline", "default", "_ui.cli.one_off.SECONDS"),
]


def constant(name: str) -> Any:
    module, _, attribute = name.rpartition(".")
    return getattr(plugin("module_utils", module), attribute)


@pytest.mark.parametrize(("pattern", "key", "name"), CONSTANTS)
def test_documentation_agrees_with_the_constants_of_the_core(pattern: str, key: str, name: str) -> None:
    def listed(value: Any) -> Any:
        return value if isinstance(value, str | int) else list(value)

    for path, option in options_like(pattern).items():
        assert listed(option[key]) == listed(constant(name)), f"{path}: its {key} and {name} differ"


def test_documentation_agrees_with_what_follows_from_constants() -> None:
    assert option_at("image_sign.forms")["default"] == [constant("_images.signing.cosign.BUNDLE")]
    of_programs = {*constant("_delivery.promotion.attestations.RECORDS"), "slept"}
    of_people = [name for name in constant("_delivery.promotion.attestations.FIELDS") if name not in of_programs]
    assert option_at("promotion_statement.statements.type")["choices"] == of_people


@pytest.mark.parametrize("name", [name for name in module_names() if "own_options(" in (PLUGINS / f"modules/{name}.py").read_text()])
def test_a_module_for_the_background_has_no_options_from_fragments(name: str) -> None:
    assert documented.own_options(plugin("modules", name).DOCUMENTATION) == documented.options(name)


def test_the_cluster_repeats_the_fragment_of_the_login_exactly() -> None:
    assert documented.options("kind_cluster")["login"] == documented.options("cluster_access")["login"]


def object_of(keys: dict[str, Any], required: list[str]) -> dict[str, Any]:
    return {"type": "object", "properties": keys, "required": required, "additionalProperties": False}


OPTIONS = {"type": "object", "additionalProperties": {"$ref": "#/$defs/option"}}
OPTION = {
    **dict.fromkeys(("description", "default", "choices", "aliases"), True),
    **{key: {"enum": list(TYPES)} for key in ("type", "elements")},
    "required": {"type": "boolean"},
    "suboptions": OPTIONS,
}
STEP = dict.fromkeys(("description", "requirements", "check_mode", "extends_documentation_fragment"), True)


@for_all(step_names())
def test_the_file_of_a_step_has_only_known_keys(name: str) -> None:
    """ansible-test checks this only for modules. The reader would skip a misspelt ``required`` or ``choices``."""
    schema = object_of(STEP | {"options": OPTIONS}, ["description", "check_mode"])
    schema["$defs"] = {"option": object_of(OPTION, ["type"])}
    mistakes = jsonschema.Draft202012Validator(schema).iter_errors(documented.own_page(name))
    assert [f"{name}.step.yml, {mistake.json_path}: {mistake.message}" for mistake in mistakes] == []


@for_all(module_names())
def test_a_module_documents_itself(name: str) -> None:
    module = plugin("modules", name)
    document = documentation(name)
    problems = [f"{key} is missing" for key in ("short_description", "description", "author", "version_added", "attributes") if not document.get(key)]
    problems += [f"attribute {key} is missing" for key in ("check_mode", "diff_mode", "become") if key not in document.get("attributes", {})]
    background = document["attributes"].get("async", {}).get("support") == "full"
    problems += [] if background == plugin("action", name).ActionModule._supports_async else ["the attribute async differs from the action"]
    problems += [f"module is {document.get('module')}"] if document.get("module") != name else []
    examples = parse_yaml(module.EXAMPLES) or []
    used = {key for task in examples for key in task if "." in key}
    problems += [] if f"slipway.platform.{name}" in used else [f"no example calls slipway.platform.{name}"]
    problems += [f"example {task} has no name" for task in examples if "name" not in task]
    taken = documentation(name).get("options", {})
    problems += [
        f"an example gives {option}, which is no option" for task in examples for option in task.get(f"slipway.platform.{name}") or {} if option not in taken
    ]
    returned = parse_yaml(module.RETURN) or {}
    problems += [f"RETURN: {key} lacks {part}" for key, value in returned.items() for part in ("description", "returned", "type") if part not in value]
    assert not problems, f"{name}: " + "; ".join(problems)
