# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Modules find and read files as Ansible's own do, obey no_log, and advise commands of Ansible."""

from __future__ import annotations

import json
import os
from contextlib import ExitStack

import pytest
import yaml
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible_collections.slipway.platform.plugins.plugin_utils import _normalisation
from ansible_collections.slipway.platform.plugins.plugin_utils._action import spec_of
from support import actions, aws, kube_api
from support.playbooks import ansible_playbook
from support.tree import module_names

pytestmark = pytest.mark.slow


def play(folder, tasks, *options):
    (folder / "play.yml").write_text(json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}]))
    return ansible_playbook(str(folder / "play.yml"), "-i", "localhost,", "-c", "local", *options)


def test_an_encrypted_kubeconfig_beside_the_playbook_names_the_cluster(tmp_path):
    with kube_api.running() as api:
        plain = api.kubeconfig(tmp_path).read_text()
        (tmp_path / "files").mkdir()
        (tmp_path / "files/cluster").write_bytes(VaultLib().encrypt(plain, VaultSecret(b"invented")))
        (tmp_path / "phrase").write_text("invented")
        tasks = [{"slipway.platform.release_info": {"kubeconfig": "cluster", "name": "shop", "namespace": "shop"}}]
        refused = play(tmp_path, tasks)
        done = play(tmp_path, tasks, "--vault-password-file", str(tmp_path / "phrase"))
    assert "cluster is encrypted by ansible-vault" in refused.stdout
    assert done.returncode == 0, done.stdout


def test_a_dictionary_names_the_cluster(tmp_path):
    with kube_api.running() as api:
        content = yaml.safe_load(api.kubeconfig(tmp_path).read_text())
        options = {"kubeconfig": content, "name": "shop", "namespace": "shop"}
        done = play(tmp_path, [{"slipway.platform.release_info": options}])
    assert done.returncode == 0, done.stdout


TOKEN = "an-invented-token"
ASKING = {
    "audit": {"namespaces": ["shop"]},
    "certificate_expiry_info": {},
    "cluster_access": {},
    "gateway_load_balancer_info": {"name": "gateway", "namespace": "shop", "region": aws.REGION},
    "release_info": {"name": "shop", "namespace": "shop"},
    "secret_store": {"secrets": [{"name": "session", "generate": {"value": {"length": 48}}}]},
}


def in_options(api, _folder, _monkeypatch):
    return {"host": api.url, "api_key": TOKEN}


def in_variables(api, _folder, monkeypatch):
    monkeypatch.setenv("K8S_AUTH_HOST", api.url)
    monkeypatch.setenv("K8S_AUTH_API_KEY", TOKEN)
    return {}


def in_the_second_of_two_files(api, folder, monkeypatch):
    second = api.kubeconfig(folder)
    second.write_text(second.read_text().replace("a-token", TOKEN))
    (folder / "first").write_text("current-context: other\n")
    monkeypatch.setenv("KUBECONFIG", f"{folder / 'first'}:{second}")
    return {"context": "test"}


@pytest.fixture
def bare(monkeypatch):
    for name in [name for name in os.environ if name.startswith(("K8S_AUTH_", "KUBECONFIG"))]:
        monkeypatch.delenv(name)
    return monkeypatch


@pytest.mark.parametrize("way", [in_options, in_variables, in_the_second_of_two_files])
@pytest.mark.parametrize("module", ASKING)
def test_each_way_to_name_a_cluster_reaches_it(module, way, tmp_path, bare):
    with kube_api.running() as api:
        cluster = way(api, tmp_path, bare)
        options = {"kubernetes": [cluster]} if module == "certificate_expiry_info" else cluster
        result = actions.run(module, check_mode=True, **ASKING[module], **options)
    logins = {value for headers in api.headers for name, value in headers.items() if name.lower() == "authorization"}
    assert logins == {f"Bearer {TOKEN}"}, result
    assert TOKEN not in repr(result)


def test_rows_of_a_merged_kubeconfig_keep_their_names(tmp_path, bare):
    with kube_api.running() as api:
        cluster = in_the_second_of_two_files(api, tmp_path, bare) | {"nodes": False, "node_roots": []}
        api.faults.append(kube_api.Fault("GET", "/", 403, times=1000))
        sources = {"cluster": [cluster], "kubernetes": [{"context": "test", "namespaces": [name]} for name in "ab"]}
        runs = [actions.run("certificate_expiry_info", **sources) for _ in range(2)]
    first, second = ([(row["name"], row["labels"]) for row in run["certificates"]] for run in runs)
    assert first == second
    assert "test" in {labels.get("cluster") for _name, labels in first}, first


def test_a_listed_kubeconfig_may_be_a_dictionary_and_shows_no_token(tmp_path, bare):
    with kube_api.running() as api:
        cluster = {"kubeconfig": json.loads(api.kubeconfig(tmp_path).read_text())}
        result = actions.run("certificate_expiry_info", kubernetes=[cluster], cluster=[cluster | {"nodes": False}])
    assert (result.get("failed"), bool(api.log), "a-token" in repr(result)) == (None, True, False), result


def test_own_tasks_follow_the_groups_and_variables_of_the_other_collections(tmp_path):
    with kube_api.running() as api, aws.running() as simulated:
        kubeconfig = json.loads(api.kubeconfig(tmp_path).read_text()) | {"current-context": "none"}
        (tmp_path / "kubeconfig").write_text(json.dumps(kubeconfig))
        manifest = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "vaulted"}}
        (tmp_path / "manifest.yml").write_bytes(VaultLib().encrypt(json.dumps(manifest), VaultSecret(b"invented")))
        (tmp_path / "phrase").write_text("invented")
        cluster = {"group/kubernetes.core.k8s": {"kubeconfig": "{{ playbook_dir }}/kubeconfig", "context": "test"}}
        account = {"group/aws": {"aws_region": simulated.region, "access_key": aws.ACCESS_KEY, "secret_key": aws.SECRET_KEY}}
        named = {"kubeconfig": "kubeconfig", "name": "shop", "namespace": "shop"}
        tasks = [
            {"slipway.platform.k8s_apply": {"name": "shop", "namespace": "shop", "src": ["manifest.yml"]}, "module_defaults": cluster},
            {"slipway.platform.certificate_expiry_info": {"kubernetes": [{"namespaces": ["vault"]}]}, "module_defaults": cluster},
            {"slipway.platform.release_info": named, "environment": {"K8S_AUTH_CONTEXT": "test"}},
            {"slipway.platform.aws_account_info": {}, "module_defaults": account, "environment": {"AWS_URL": simulated.url}},
        ]
        done = play(tmp_path, tasks, "--vault-password-file", str(tmp_path / "phrase"))
        assert (done.returncode, bool(simulated.log)) == (0, True), done.stdout
    assert "/api/v1/namespaces/shop/configmaps/vaulted" in api.stored()
    assert any("/namespaces/vault" in line for line in api.log)


def test_a_forgotten_variable_leads_no_shipped_task_to_another_cluster(tmp_path, bare):
    bare.setenv("K8S_AUTH_HOST", "http://other.invalid")
    spec = spec_of("release_info")
    options = dict.fromkeys(spec) | {"kubeconfig": str(tmp_path / "kubeconfig")}
    with _normalisation.applied(spec, options, [], None, is_shipped=True) as params:
        assert params["kubeconfig"] == options["kubeconfig"]


def test_a_scan_reads_no_cluster_that_it_was_not_given(tmp_path, bare):
    with kube_api.running() as api:
        bare.setenv("KUBECONFIG", str(api.kubeconfig(tmp_path)))
        assert "nothing to scan" in actions.run("image_scan")["msg"]
    assert api.log == []


@pytest.mark.parametrize(("module", "options"), [("aws_account_info", {}), ("certificate_expiry_info", {"aws": [{}]})])
def test_keys_in_the_options_and_the_region_of_a_variable_count(module, options, monkeypatch):
    with aws.running() as simulated:
        simulated.into(monkeypatch)
        monkeypatch.setenv("AWS_ACCESS_KEY_ID", "AKIAEXPIRED")
        monkeypatch.setenv("AWS_REGION", simulated.region)
        monkeypatch.delenv("AWS_DEFAULT_REGION")
        result = actions.run(module, aws_access_key=aws.ACCESS_KEY, secret_key=aws.SECRET_KEY, **options)
        assert simulated.log, result
        assert [call.error for call in simulated.log if "Expired" in call.error] == []
    assert aws.SECRET_KEY not in repr(result)
    assert os.environ["AWS_ACCESS_KEY_ID"] == "AKIAEXPIRED"


def test_certificates_take_the_profile_of_the_group(tmp_path):
    task = {"slipway.platform.certificate_expiry_info": {"aws": [{"services": ["acm"]}], "show": True}}
    defaults = {"group/slipway.platform.aws": {"region": "eu-west-3", "profile": "invented"}}
    shown = play(tmp_path, [task | {"module_defaults": defaults}]).stdout
    assert ("acm eu-west-3" in shown, "no such profile" in shown) == (True, True), shown


def test_no_log_hides_a_table(tmp_path):
    task = {"slipway.platform.certificate_expiry_info": {"files": ["/not-there.pem"], "show": True}}
    assert "not-there.pem" in play(tmp_path, [task]).stdout
    assert "not-there.pem" not in play(tmp_path, [task | {"no_log": True}]).stdout


def test_a_run_of_ansible_playbook_gets_advice_in_that_form(tmp_path):
    place = {"slipway_state_dir": str(tmp_path / "state")}
    done = ansible_playbook("playbooks/status.yml", "-i", "local", extra=place, environ={"_SLIPWAY_VERBS": ""})
    assert "ansible-playbook site.yml -i " in " ".join(done.stdout.split()), done.stdout
    assert "./slipway" not in done.stdout


SCORE = "apiVersion: score.dev/v1b1\nmetadata: {name: %s}\ncontainers: {web: {image: 'example.org/web:1'}}\n"


def test_a_source_counts_from_its_project_and_else_from_the_playbook(tmp_path):
    for folder, name in (("shop", "beside"), ("till", "shadowed"), ("project/till", "inside")):
        (tmp_path / folder).mkdir(parents=True)
        (tmp_path / folder / "score.yaml").write_text(SCORE % name)
    sources = [({}, "shop", "beside"), ({"project_dir": "project"}, "till", "inside")]
    tasks = [
        {
            "slipway.platform.score_info": {
                "services": [{"source": source, "name": name}],
                "namespace": "shop",
                **project,
            }
        }
        for project, source, name in sources
    ]
    done = play(tmp_path, tasks)
    assert done.returncode == 0, done.stdout


def path_options(spec, above=()):
    for name, option in spec.items():
        is_by_name = option.get("type") == "dict" and name in ("keys", "login_files")
        if is_by_name or "path" in (option.get("type"), option.get("elements")):
            yield (*above, name)
        yield from path_options(option.get("options", {}), (*above, name))


def with_path(spec, names, path):
    """Return options that have only this path."""
    option = spec[names[0]]
    value = with_path(option["options"], names[1:], path) if names[1:] else path
    if not names[1:] and option.get("type") == "dict":
        value = {"ada": path}
    return {names[0]: [value] if option.get("type") == "list" else value}


def test_every_path_of_a_public_module_is_found_beside_the_playbook(tmp_path):
    (tmp_path / "beside").touch()
    files = _normalisation._Files([str(tmp_path)], None, ExitStack(), ".")
    missed = set()
    for spec in map(spec_of, module_names()):
        for names in path_options(spec):
            if files.within(spec, with_path(spec, names, "beside"), "") != with_path(spec, names, f"{tmp_path}/beside"):
                missed.add(".".join(names))
    assert missed == {"kind", "kubectl", "kubectl_link"}  # programs
