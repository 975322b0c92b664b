# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The first check names each mistake of inventory, machine and score.yaml once, in whichever combination."""

from __future__ import annotations

import random
from functools import partial

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from ansible_collections.slipway.platform.plugins.plugin_utils import _inventory
from support.actions import run
from support.roles import trusted
from support.runs import PlaybookRun

# Each mistake is a phrase of its line, with the place that it changes and the value that it writes there.
OF_INVENTORY = {
    "ingress_replicas: is a text": ("inventory.ingress_replicas", "many"),
    "`my_shop` is not a name": ("inventory.slipway_namespace", "my_shop"),
    "is not a host name": ("inventory.slipway_domain", "https://shop.example/"),
    "uses `my_folder`, which is not set": ("inventory.slipway_state_dir", "{{ my_folder }}"),
    "`linkerd` is not one of": ("inventory.slipway_mesh", "linkerd"),
    "did you mean `replicas`?": ("inventory.slipway_services.0.replcas", 2),
    "slipway_resources[0]: is a text": ("inventory.slipway_resources", 5),
    "version is missing": ("inventory.slipway_charts", [{"name": "mail", "chart": "oci://charts.example/mail"}]),
    "did you mean `postgres_storage`?": ("inventory.postgres_storag", "1Gi"),
}
OF_MACHINE = {
    "not installed: no-such-program": ("options.programs", {"no-such-program": "none"}),
    "lost.key can't be read": ("inventory.promotion_signer", {"name": "local", "key_file": "lost.key"}),
}
OF_SERVICES = {
    "containers.web.comand: unknown key": ("shop.containers.web.comand", ["serve"]),
    "containers.web.args: ": ("shop.containers.web.args", 5),
    "containers.web.variabels: unknown key": ("cart.containers.web.variabels", {}),
    "servise: unknown key": ("cart.servise", {}),
}
MISSING_PROGRAM = OF_MACHINE["not installed: no-such-program"]
IMAGE = "registry.example/web@sha256:" + "0" * 64


def first_check(folder, monkeypatch, changes, **of_run):
    """Return the findings for two services with these changes."""
    return answer(folder, monkeypatch, changes, **of_run).get("findings", [])


def answer(folder, monkeypatch, changes, **of_run):
    services = [{"source": "shop"}, {"source": "cart"}]
    inventory = {"slipway_strict": True, "slipway_services": services, "slipway_project_dir": str(folder)}
    files = {"inventory": inventory, "options": {}}
    for name in ("shop", "cart"):
        containers = {"web": {"image": IMAGE}}
        files[name] = {"apiVersion": "score.dev/v1b1", "metadata": {"name": name}, "containers": containers}
    for place, value in changes:
        *above, key = place.split(".")
        parent = files
        for step in above:
            parent = parent[int(step) if step.isdecimal() else step]
        parent[key] = value
    for name in ("shop", "cart"):
        (folder / name).mkdir()
        (folder / name / "score.yaml").write_text(yaml.safe_dump(files[name]))
    (folder / "all.yml").write_text(yaml.safe_dump(inventory))

    loader = DataLoader()
    variables = loader.load_from_file(str(folder / "all.yml"), trusted_as_template=True)
    templar = Templar(loader, variables=variables)
    local = PlaybookRun(of_run.pop("playbook", "site"), **{**trusted(inventory), **of_run})
    derived, restoring = local.defaults("preflight"), local.option("preflight", "restoring")
    judge = partial(_inventory.problems, variables, {}, templar, restoring=restoring)
    monkeypatch.setattr(_inventory, "judge", lambda *_: judge)
    result = run(
        "preflight",
        environment="local",
        inventory=True,
        **{name: derived[name] for name in ("settings", "tags", "problems", "prerequisites")},
        has_state_backend=local.option("preflight", "has_state_backend"),
        directory=str(folder / "state"),
        **files["options"],
    )
    assert (folder / "state").exists() != ("findings" in result), result
    return result


@pytest.mark.parametrize("seed", range(16))
def test_each_mistake_has_one_line(tmp_path, monkeypatch, seed):
    chance, early = random.Random(seed), OF_INVENTORY | OF_MACHINE
    planted = dict(chance.sample(list(early.items()), chance.randint(1, 6)))
    planted |= chance.sample(list(OF_SERVICES.items()), chance.randint(0, 4))
    findings = first_check(tmp_path, monkeypatch, planted.values())
    times = {phrase: sum(phrase in line for line in findings) for phrase in planted}
    assert (times, len(findings)) == (dict.fromkeys(planted, 1), len(planted)), findings


def test_mistakes_between_score_yaml_and_inventory_are_named_too(tmp_path, monkeypatch):
    cache = ("shop.resources", {"cache": {"type": "memcached"}})
    _, finding = first_check(tmp_path, monkeypatch, [MISSING_PROGRAM, cache])
    assert "`memcached` is not a type of resource that this environment provides" in finding


@pytest.mark.parametrize("broken", [*list(OF_SERVICES.values())[:2], ("shop.containers", 5)])
@pytest.mark.parametrize(("called", "lines"), [("shopp", [True]), ("shop", [])])
def test_a_broken_file_hides_no_wrong_call_in_another(tmp_path, monkeypatch, broken, called, lines):
    call = ("cart.resources", {"api": {"type": "service", "params": {"workload": called}}})
    findings = first_check(tmp_path, monkeypatch, [MISSING_PROGRAM, broken, call])
    assert ["did you mean `shop`?" in line for line in findings if "cart/score.yaml" in line] == lines, findings


@pytest.mark.parametrize("metadata", [{"name": "Shop"}, {"nam": "shop"}, 5])
def test_a_service_with_a_broken_name_may_be_the_called_one(tmp_path, monkeypatch, metadata):
    call = ("cart.resources", {"shop": {"type": "service"}})
    findings = first_check(tmp_path, monkeypatch, [MISSING_PROGRAM, ("shop.metadata", metadata), call])
    assert [line for line in findings if "cart/score.yaml" in line] == []


@pytest.mark.parametrize(
    ("change", "remedy"),
    [
        (("shop.containers.web.resources", {"limits": {"memory": 128}}), "128Mi"),
        (("shop.containers.web.resources", {"requests": {"memory": 1.5}}), "1.5Gi"),
        (("shop.containers.web.resources", {"requests": {"cpu": 500}}), "500m"),
        (("shop.containers.web.resources", {"requests": {"cpu": 2}}), 'in quotes: "2"'),
        (("shop.containers.web.resources", {"limits": {"memory": 2**27}}), f'in quotes: "{2**27}"'),
        (("shop.resources", {"data": {"type": "volume", "params": {"size": 10}}}), "10Gi"),
    ],
)
def test_a_bare_amount_gets_the_remedy_that_works(tmp_path, monkeypatch, change, remedy):
    _, finding = first_check(tmp_path, monkeypatch, [MISSING_PROGRAM, change])
    assert finding.endswith(remedy)


@pytest.mark.parametrize("stage", ["deploy", "rollback"])
@pytest.mark.parametrize("name", ["slipway_domain", "slipway_namespace", "slipway_secrets"])
def test_a_setting_with_an_undefined_variable_has_one_line(tmp_path, monkeypatch, name, stage):
    changes = [(f"inventory.{name}", "{{ my_own }}")]
    result = answer(tmp_path, monkeypatch, changes, playbook=stage)
    assert (["uses `my_own`" in line for line in result["findings"]], list(result.get("warnings", ()))) == ([True], [])


@pytest.mark.parametrize(
    ("change", "phrase"),
    [
        (("inventory.cluster_provider", "knd"), "knd"),
        (("inventory.slipway_domain", ""), "slipway_domain is not set"),
        (("inventory.slipway_domain", "{{ my_domain }}"), "uses `my_domain`"),
    ],
)
def test_results_that_a_mistake_hides_are_no_problem_of_their_own(tmp_path, monkeypatch, change, phrase):
    findings = first_check(tmp_path, monkeypatch, [change, ("options.absent", ["kind_result"])])
    assert [phrase in line for line in findings] == [True], findings


def test_unreadable_results_stop_a_run_that_has_no_other_problem():
    result = run("preflight", environment="local", absent=["kind_result"], has_state_backend=False)
    assert result["findings"] == ["no results can be read until the inventory is right"]


@pytest.mark.parametrize(
    ("items", "key"),
    [
        ([{"name": "shop", "source": "shop"}, {"name": "shop", "source": "cart"}], "name"),
        ([{"name": "shop", "source": "shop"}, {"name": "shop", "source": "shop"}], "name"),
        ([{"source": "shop"}, {"source": "shop"}], "source"),
    ],
)
def test_a_service_that_is_listed_twice_is_named_at_its_line(tmp_path, monkeypatch, items, key):
    [finding] = first_check(tmp_path, monkeypatch, [("inventory.slipway_services", items)])
    lines = (tmp_path / "all.yml").read_text().splitlines()
    _, second = (number for number, line in enumerate(lines, 1) if line.endswith(f"{key}: shop"))
    assert f"all.yml:{second}:" in finding
    assert f"slipway_services[1].{key}: `shop` is already the {key} of slipway_services[0]" in finding


@pytest.mark.parametrize(("tag", "meant"), [("relase", ["release"]), ("release", []), ("my_dns", []), ("never", [])])
def test_a_misspelt_skipped_tag_is_a_warning(tmp_path, monkeypatch, tag, meant):
    result = answer(tmp_path, monkeypatch, [("options.skipped", [tag])])
    assert "findings" not in result
    assert [line.split("`")[1] for line in result.get("warnings", ())] == meant


def test_an_item_without_a_source_hides_no_file_and_loses_no_neighbour(tmp_path, monkeypatch):
    items = ("inventory.slipway_services", [{"source": "shop"}, {"name": "mail"}, {"source": "cart"}])
    calls_mail = ("shop.resources", {"mail": {"type": "service"}})
    findings = first_check(tmp_path, monkeypatch, [items, calls_mail, OF_SERVICES["servise: unknown key"]])
    assert [("`source`" in line, "servise" in line) for line in findings] == [(True, False), (False, True)]


@pytest.mark.parametrize("key", ["source", "name", "host", "hosts", "variables", "resources", "replicas", "cron"])
def test_an_odd_value_of_a_service_hides_no_other_mistake(tmp_path, monkeypatch, key):
    for number, value in enumerate([5, "2", "a=b", [1], None, "~no-such-user/shop"]):
        folder = tmp_path / str(number)
        folder.mkdir()
        odd = (f"inventory.slipway_services.0.{key}", value)
        said = " ".join(first_check(folder, monkeypatch, [MISSING_PROGRAM, odd, OF_SERVICES["servise: unknown key"]]))
        assert ("no-such-program" in said, "servise: unknown key" in said) == (True, True), (value, said)


@pytest.mark.parametrize(
    "of_run",
    [
        {"playbook": "promote"},
        {"playbook": "rollback"},
        {"release_result": {"services": {}}},
        {"deploy_service": "shop"},
    ],
)
def test_a_run_that_keeps_released_descriptions_is_not_told_of_the_checkout(tmp_path, monkeypatch, of_run):
    findings = first_check(tmp_path, monkeypatch, [MISSING_PROGRAM, *OF_SERVICES.values()], **of_run)
    assert ["no-such-program" in line for line in findings] == [True]


def test_score_yaml_alone_is_left_to_the_task_that_knows_what_the_run_keeps(tmp_path, monkeypatch):
    assert first_check(tmp_path, monkeypatch, OF_SERVICES.values()) == []
