# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Inventories as people type them."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible.template import Templar
from ansible_collections.slipway.platform.plugins.module_utils._environment.inventory.files import Files, unreadable
from ansible_collections.slipway.platform.plugins.plugin_utils import _inventory
from support.inventories import Verdict, of_folder, of_text
from support.playbooks import ansible_playbook
from support.runs import PlaybookRun
from support.tree import CHECKOUT

STRICT = "slipway_strict: true\n"
CONTEXT = "cluster_provider: kind\npostgres_provider: local\ningress_provider: local\nregistry_provider: local\n"
SERVICE = "slipway_services:\n  - source: shop\n"
OWN = """
ansible_port ansible_user postgres_password postgres_user postgres_port postgres_host postgres_db postgres_backup_bucket registry_url registry_user
registry_pass registry_mirror registry_ca_file_mode redis_port redis_host redis_version mysql_root_password image_tag image_name release_name release_dir
aws_access_key aws_default_region aws_environment aks_version ecs_name k8s_version s3_bucket s3_region ingress_class ingress_host cluster_name kind_of_test
redis_image secret_store secrets_file vault_registry_host app_version team domain_name kind_result
"""


def inventory(folder: Path, **files: str) -> Path:
    for name, text in {"hosts": "all: {children: {web: {hosts: {localhost: {ansible_connection: local}}}}}", **files}.items():
        path = folder / (name.replace("__", "/") + ("" if "." in name else ".yml"))
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
    return folder


@pytest.mark.parametrize(
    ("text", "said"),
    [
        ("certificate_endpoints: [a]", "2:1: certificate_endpoints: unknown variable; did you mean `certificates_endpoints`? If the variable is your own"),
        ("Postgres_Memory_MiB: 1", "did you mean `postgres_memory_mib`?"),
        ("postgres_storage_size: 1", "did you mean `postgres_storage`?"),
        ("observability_logs_retention: 30", "`30` means 30 months; write it with its unit, such as 30d"),
        ("redis_memory: 1", "did you mean `redis_memory_mib`?"),
        ("postgres_backup_retention_days: 1", "did you mean `postgres_backup_days`?"),
        ("slipway_ingress_replicas: 1", "did you mean `ingress_replicas`?"),
        ("ingress_repl\u200bicas: 1", "remove the zero width space (U+200B) in line 2, column 13; did you mean `ingress_replicas`?"),
        (f"{SERVICE}replicas: 3", "4:1: replicas: is not a variable, but a key of slipway_services; indent it"),
        (f"{SERVICE}    variables: {{COUNTRY: NO}}", "4:26: slipway_services[0].variables.COUNTRY: NO is true or false to YAML, which reads it as false"),
        (f"{SERVICE}    variables: {{ON: a}}", "4:17: slipway_services[0].variables.ON: ON is true or false to YAML"),
        (f"{SERVICE}    flags: {{a: {{targeting: {{in: [SE, no]}}}}}}", "targeting.in[1]: no is true or false to YAML"),
        (f"{SERVICE}    variables: {{A: a\u00a0b}}", "contains an invisible character; write a plain space instead of the no-break space"),
        ("slipway_namespace: 01067", 'slipway_namespace: 01067 is a number to YAML, which reads it as 567: write it in quotes, "01067"'),
        ("ingress_replicas: 010", "010 is 8 to YAML: write the number in plain digits"),
        ("ingress_timeout: 3:00", "3:00 is 180 to YAML"),
        ("slipway_sleep: {awake: {from: 700}}", "700 means 11:40 here: write a time of day in quotes"),
        ("slipway_sleep: {awake: {from: 0600}}", "0600 means 06:24 here"),
        ("slipway_charts: [{name: a, chart: a, values: {tag: 1.10}}]", 'write it in quotes, "1.10", or write 1.1'),
        ("postgres_storage: 20", "`20` means 20 bytes of storage; write it with its unit, for example 20Gi"),
        ("release_settings: {requests: {memory: 128}}", "for example 128Mi"),
        ("ingress_replicas:", "ingress_replicas: has no value"),
        ('ingress_keep_hostnames: "false"', "write false, without quotes"),
        ("ingress_scrape_namespaces: monitoring", "is a single value, not a list"),
        ('domain: a\nslipway_charts: [{name: a, chart: "{{ domian }}"}]', "uses `domian`, which is not set; did you mean `domain`?"),
    ],
)
def test_a_probable_mistake_stops_all_but_the_way_back_until_it_is_named(tmp_path: Path, text: str, said: str) -> None:
    text = f"{STRICT}{text}\n{CONTEXT}"
    usual, rollback = of_text(tmp_path, text), of_text(tmp_path, text, restoring=True)
    assert (rollback.mistakes, usual.warnings) == ([], [])
    [refusal], [warning] = usual.mistakes, rollback.warnings
    assert (said in warning, refusal.startswith(warning)) == (True, True)
    if waiver := re.search(r"`(doubtful_setting: .*)` in slipway_waivers", refusal):
        assert of_text(tmp_path, f"{text}slipway_waivers: {{{waiver[1]}}}\n") == ([], [])
    else:
        assert "slipway_own_variables" in refusal


def test_no_switch_accepts_all_probable_mistakes(tmp_path: Path) -> None:
    [mistake], [warning] = of_text(tmp_path, f"slipway_strict: false\nslipway_backup: {{}}\n{CONTEXT}")
    assert ("did you mean `slipway_backups`" in mistake, "slipway_strict: has no effect" in warning) == (True, True)


@pytest.mark.parametrize(
    ("text", "said"),
    [
        ("slipway_domain: https://example.com/", "1:1: slipway_domain: `https://example.com/` is not a host name; write it in lower case, without"),
        ("slipway_environment: inputs.", "1:1: slipway_environment: `inputs.` is not a name that Kubernetes accepts"),
        ("slipway_environment: \uff44\uff45\uff56", "is not a name that Kubernetes accepts"),
        (f"slipway_environment: {'a' * 42}", "write 1 to 41 of"),
        ("slipway_namespace: my_shop", "slipway_namespace: `my_shop` is not a name"),
        ("ingress_https_node_port: 443", "`443` is not a whole number from 30000 to 32767"),
        ("ingress_http_port: 8443", "1:1: ingress_http_port: 8443 is also the port of ingress_https_port"),
        ("certificates_endpoints: [a, {host: b, prot: 1}]", "1:39: certificates_endpoints[1].prot: unknown key; did you mean `port`?"),
        ("registry_port: 70000", "is not a whole number from 1 to 65535"),
        ("registry_port: '{{ 7 * 10000 }}'", "is not a whole number from 1 to 65535"),
        ("postgres_storage: 20GB", "write 20Gi"),
        ("postgres_storage_class: Fast SSD", "is not the name of a Kubernetes object"),
        ("kind_nodes: [{role: worker, labels: {a b: c}}]", "is not the key of a label"),
        ("kind_pod_subnet: 10.1.0.0", "is an address, not a network"),
        ("slipway_secrets: [{name: API_KEY}]", "slipway_secrets[0].name: `API_KEY` is not the name"),
        ("release_settings: {limits: {memory: 512}, requests: {}}", "`512` means 512 bytes of memory"),
        ("release_settings: {requests: {memory: 1Gi}}", "`1Gi` is more than the limit, 256Mi"),
        ("release_quota: {pod: 10}", "1:22: release_quota.pod: is not a resource of Kubernetes; did you mean `pods`?"),
        (f"{SERVICE}    resources: {{memory: 1Gi}}", "it belongs below `slipway_services[0].resources.requests`"),
        (f"{SERVICE}    ingress_replicas: 1", "unknown key; it is a variable of its own: write it at the top level"),
        ('size: 2 Gi\nmysql_storage: "{{ size }}"', "2:16: mysql_storage: `2 Gi` is not an amount of storage"),
    ],
)
def test_a_value_that_would_be_refused_later_stops_every_run(tmp_path: Path, text: str, said: str) -> None:
    [line] = of_text(tmp_path, f"{text}\n{CONTEXT}", whole=True).mistakes
    assert said in line


@pytest.mark.parametrize(
    "text",
    [
        "".join(f"{name}: a\n" for name in OWN.split()),
        "registry_hosts: [a]\npostgresql_version: 16\nslipway_own_variables: [registry_hosts, 'postgresql_*']",
        f"{SERVICE}    replicas: '{{{{ replicas }}}}'\nreplicas: 3",
        "promotion_moving_tags: ['{{ version }}-latest']",
        "ingress_body_limit: '{{ 10 * 1024 * 1024 }}'",
        "postgres_storage: '{{ 2 * 10 }}Gi'",
        "observability_profile: off\nkind_snapshots: yes\ningress_body_limit: 1_000_000\npostgres_parameters: {jit: off}",
        "base: &base {source: a, replicas: 1}\nslipway_services: [{<<: *base, replicas: 2, resources: {limits: {cpu: 0.50}}}]",
        "slipway_charts:\nslipway_login:\nslipway_resources: []\nmysql_storage_class: ''\nrelease_quota: {count/jobs.batch: 5, limits.cpu: 200}",
    ],
)
def test_what_works_has_no_finding(tmp_path: Path, text: str) -> None:
    assert of_text(tmp_path, f"{STRICT}{text}\n{CONTEXT}", whole=True) == Verdict([], [])


def test_a_doubt_about_a_value_hides_no_error_in_it(tmp_path: Path) -> None:
    doubt, error = of_text(tmp_path, f"{STRICT}slipway_domain: a\u00a0b\n{CONTEXT}", whole=True).mistakes
    assert ("invisible character" in doubt, "is not a host name" in error) == (True, True)


@pytest.mark.parametrize("waived", ["", "kind_kubernetes_version"])
def test_a_version_that_yaml_misreads_is_a_single_error(tmp_path: Path, waived: str) -> None:
    waiver = f"slipway_waivers: {{doubtful_setting: [{waived}]}}"
    (tmp_path / "all.yml").write_text(f"{waiver}\nkind_kubernetes_version: 1.30\n{CONTEXT}")
    loader = DataLoader()
    variables = loader.load_from_file(str(tmp_path / "all.yml"), trusted_as_template=True)
    arguments = {"inventory": True, "settings": {"kind_kubernetes_version": variables["kind_kubernetes_version"]}}
    judge = _inventory.judge(arguments, variables, loader, Templar(loader, variables=variables))
    [error] = Verdict.of(judge([])).mistakes
    assert "1.30 is a number" in error


def test_a_byte_order_mark_and_windows_line_ends_change_nothing(tmp_path: Path) -> None:
    text = f"ingress_replicas: 010\n{CONTEXT}redis_timout: 1\n"
    assert of_text(tmp_path, "\ufeff" + text.replace("\n", "\r\n")) == of_text(tmp_path, text)
    assert len(of_text(tmp_path, text).mistakes) == 2


def test_secrets_and_own_variables_are_neither_evaluated_nor_shown(tmp_path: Path) -> None:
    """No password for the vault is known here, so decrypting would fail."""
    vaulted = VaultLib().encrypt("s3cret", VaultSecret(b"password")).decode().replace("\n", "\n  ")
    text = f"""own: "{{{{ lookup('pipe', 'touch {tmp_path}/ran') }}}}"\nhidden: !vault |\n  {vaulted}
mysql_storage: "{{{{ hidden }}}}"\ns3_storage: "{{{{ own }}}}"\nmysql_timout: !vault |\n  {vaulted}
promotion_signer: s3cret\n{SERVICE}    variables: {{DB_PASSWORD: 0123}}\n"""
    found = of_text(tmp_path, text)
    assert [line.split(": ")[1] for line in (*found.mistakes, *found.warnings)] == ["mysql_timout", "promotion_signer"]
    assert "s3cret" not in str(found)
    assert not (tmp_path / "ran").exists()


def test_variables_in_the_file_of_hosts_and_on_the_command_line(tmp_path: Path) -> None:
    hosts = "all:\n  hosts:\n    localhost:\n      redis_timout: 1\n  vars:\n    kind_name: a\n    eks_nat: single\n    cluster_provider: kind\n"
    verdict = of_folder(inventory(tmp_path, hosts=hosts), {"release_patiense": "1"})
    found = [line.removeprefix(f"{tmp_path}/") for line in (*verdict.mistakes, *verdict.warnings)]
    assert len(verdict.mistakes) == 2
    assert [line.partition(";")[0] for line in found] == [
        "-e: release_patiense: unknown variable",
        "hosts.yml:4:7: redis_timout: unknown variable",
        "hosts.yml:6:5: kind_name: has no effect, because the playbooks derive this input of the role",
        "hosts.yml:7:5: eks_nat: has no effect with `cluster_provider: kind`",
    ]
    typed = of_folder(tmp_path, {"cluster_provider": "existing", "kind_name": "b"})
    assert (len(typed.mistakes), typed.warnings) == (1, []), "-e is for a single run"


@pytest.mark.parametrize(("stage", "stops"), [("deploy", True), ("promote", True), ("rollback", False), ("restore", False)])
def test_a_misspelt_variable_holds_up_no_way_back(tmp_path: Path, stage: str, stops: bool) -> None:
    restoring = PlaybookRun(stage).option("preflight", "restoring")
    found = of_text(tmp_path, "slipway_backup: {keep: 35d}\n", restoring=restoring)
    assert (len(found.mistakes), len(found.warnings)) == (stops, not stops)


def test_files_that_ansible_skips_or_overrides(tmp_path: Path) -> None:
    folder = inventory(tmp_path / "dev", group_vars__all="redis_timeout: 1", group_vars__wep="a: 1", **{"group_vars__all.yaml": "a: 1"})
    (tmp_path / "shared.yml").write_text("redis_timeout: 2")
    (folder / "group_vars/web.yml").symlink_to(tmp_path / "shared.yml")
    findings = [line.partition("; to accept this")[0] for line in of_folder(folder).mistakes]
    assert [line.replace(f"{tmp_path}/", "") for line in findings] == [
        "dev/group_vars/all.yaml:1:1: Ansible does not read this file; it reads only all.yml; move the variables there",
        "dev/group_vars/all.yml:1:1: redis_timeout: has no effect, because shared.yml sets it, too; keep one",
        "dev/group_vars/wep.yml:1:1: Ansible does not read this file; there is no group wep; did you mean `web.yml`?",
    ]


def test_true_and_false_have_the_place_that_counts(tmp_path: Path) -> None:
    files = {"group_vars__all__a": "release_force: true", "group_vars__all__b.json": '{"release_force": false,\n\t"kind_snapshot": true}'}
    assert [line.replace(f"{tmp_path}/group_vars/all/", "").partition(";")[0] for line in of_folder(inventory(tmp_path, **files)).mistakes] == [
        "a.yml:1:1: release_force: has no effect, because b.json sets it, too",
        "b.json:2:2: kind_snapshot: unknown variable",
    ]


@pytest.mark.parametrize(
    ("content", "said"),
    [
        ("a: 1\n".encode("utf-16"), "1:1: is UTF-16 text"),
        ("---\n\ufeffa: 1\nb: 2\n".encode(), "2:1: has a byte order mark"),
        ("a: 1\n# Köln\n".encode("latin-1"), "2:4: is not UTF-8 text"),
        ("a:\n  b: 1\n\u00a0 c: 2\n  d: 3\n".encode(), "no-break space (U+00A0) in line 3, column 1"),
    ],
)
def test_the_cause_of_an_unreadable_file_is_named(tmp_path: Path, content: bytes, said: str) -> None:
    (inventory(tmp_path, group_vars__web="\ufeff# Köln\r\na: 1") / "group_vars/all.yml").write_bytes(content)
    [problem] = unreadable(tmp_path, Files(tmp_path))
    assert said in str(problem)


# --- in a run


def local(folder: Path, more: str) -> Path:
    return inventory(folder, group_vars__all=(CHECKOUT / "inventories/local/group_vars/all.yml").read_text() + more)


def test_a_run_reports_all_findings_at_once_and_shows_no_encrypted_value(tmp_path: Path) -> None:
    vault = VaultLib().encrypt("hidden_domain: https://s3cret.example/\nmysql_storage: s3cret\nmysql_timout: 1", VaultSecret(b"password")).decode()
    folder = inventory(
        local(tmp_path, "redis_timout: 1\neks_nat: single\nkind_kubernetes_version: 1.30\n"), group_vars__web=vault, **{"password.txt": "password"}
    )
    arguments = ("-i", folder / "hosts.yml", "--vault-password-file", folder / "password.txt", "-e", json.dumps({"slipway_domain": "{{ hidden_domain }}"}))
    done = ansible_playbook("site.yml", *arguments, "--check", "--tags", "charts", extra={"slipway_state_dir": str(tmp_path / "state")})
    said = " ".join(done.stdout.split())
    assert done.returncode == 2
    for part in ("redis_timout: unknown", "web.yml:3:1: mysql_timout: unknown", "eks_nat: has no effect", "1.30 is a number", "slipway_domain is not valid"):
        assert part in said
    assert "s3cret" not in said


def test_a_no_break_space_that_ansible_refuses_is_named(tmp_path: Path) -> None:
    done = ansible_playbook("playbooks/status.yml", "-i", local(tmp_path, "redis_timeout:\u00a01\nmysql_timeout: 1\n"))
    assert done.returncode != 0
    assert "write a plain space instead of the no-break space (U+00A0) in line" in " ".join(done.stdout.split())


@pytest.mark.parametrize(
    ("text", "policy", "said"),
    [
        ("observability_receivers: []", True, "its alerts reach nobody"),
        (f"promotion_policy: {CHECKOUT}/inventories/prod/policy.yml", False, "its alerts reach nobody"),
        ("observability_receivers: [{name: a, type: webhook, url: 'https://a.example', heartbeat: true}]", True, "its alerts reach nobody"),
        ("observability_profile: 'off'", True, "nobody hears of an outage"),
        ("observability_receivers: [{name: a, type: email, to: a@example.org}]", True, ""),
        ("observability_receivers: []", False, ""),
    ],
)
def test_a_policy_without_a_receiver_warns_but_stops_no_strict_run(tmp_path: Path, text: str, policy: bool, said: str) -> None:
    found = of_folder(inventory(tmp_path, group_vars__all=STRICT + CONTEXT + text, **({"policy": "{}"} if policy else {})))
    assert (list(found.mistakes), [said in line for line in found.warnings]) == ([], [True] if said else [])


def test_a_named_policy_must_exist(tmp_path: Path) -> None:
    [line] = of_text(tmp_path, f"promotion_policy: {tmp_path}/polcy.yml\n{CONTEXT}").mistakes
    assert "promotion_policy names a file that does not exist" in line


@pytest.mark.parametrize("word", ["off", "no", "1.10"])
def test_a_word_that_is_no_choice_gets_no_advice_to_quote_it(tmp_path: Path, word: str) -> None:
    found = of_text(tmp_path, f"slipway_mesh: {word}\n{CONTEXT}")
    [line] = [*found.mistakes, *found.warnings]
    assert f"`{word}` is not one of none, istio" in line


PATCHES = """slipway_patches:
  - target: {kind: Pod}
    merge: {spec: {containers: [{name: app, env: [{name: TZ, value: UTC}]}], volumes: [{name: a, emptyDir: {}}]}}
"""


def test_the_keys_in_a_patch_are_no_settings_and_a_wrong_patch_has_its_own_line(tmp_path: Path) -> None:
    assert of_text(tmp_path, PATCHES + CONTEXT, whole=True).warnings == []
    wrong = "  - {target: {kind: Pod}, merge: {spec: {hostPID: true}}}\n"
    mistakes = of_text(tmp_path, PATCHES + wrong + CONTEXT, whole=True).mistakes
    [mistake] = (text for text in mistakes if "slipway_patches" in text)
    assert mistake.startswith("all.yml:4:5: slipway_patches[1].merge.spec.hostPID")
