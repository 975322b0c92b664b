# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A chart gives what `helm install` would: with its subcharts, on a cluster's kinds, and in any namespace."""

from __future__ import annotations

import io
import tarfile
from functools import partial
from http.server import SimpleHTTPRequestHandler

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import fetch
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed import checkout
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import programs
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import dangers
from support import score
from support.own_manifests import chart, check, deployment, pod, put, refusal, render, repository, thing, with_annotation
from support.serving import serving

pytestmark = pytest.mark.slow

FAILS_AN_UPGRADE = """{{ if and .Release.IsUpgrade (not .Values.password) }}{{ fail "give the password" }}{{ end }}
{apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: {{ randAlphaNum 9 | b64enc }} }}
"""
NOTED = {"web.yaml": with_annotation('include "db.note" .')}


@pytest.fixture(autouse=True)
def helm():
    if not fetch.answers("helm"):
        pytest.skip("the pinned Helm is not available on this machine")


def packed(version="1.2.0", **more):
    """Return the archive of a database's chart, whose helper tells its version."""
    files = {
        "Chart.yaml": f"{{apiVersion: v2, name: db, version: {version}}}",
        "README.md": "| `auth.password` | The password | `xK3vQ9mZ2rT7` |\n" * 20_000,
        "templates/_note.tpl": f'{{{{ define "db.note" }}}}db {version}{{{{ end }}}}',
        "templates/secret.yaml": FAILS_AN_UPGRADE,
        **more,
    }
    with tarfile.open(fileobj=(content := io.BytesIO()), mode="w:gz") as archive:
        for name, text in files.items():
            member = tarfile.TarInfo(f"db/{name}")
            member.size = len(text)
            archive.addfile(member, io.BytesIO(text.encode()))
    return content.getvalue()


def with_packed_database(folder, templates, values="", **files):
    item = chart(folder, templates, values, {"dependencies": [{"name": "db", "version": "1.x"}]}, omit=["Secret"])
    (folder / "chart/charts").mkdir(exist_ok=True)
    (folder / "chart/charts/db-1.2.0.tgz").write_bytes(packed(**files))
    return item


def note(item):
    return score.only(render(item), "Deployment")["metadata"]["annotations"]["note"]


def test_a_packed_subchart_that_fails_an_upgrade_is_taken_and_does_not_travel(tmp_path):
    item = with_packed_database(tmp_path, NOTED)
    assert (note(item), "charts/" in str(check(item).warnings)) == ("db 1.2.0", False)
    assert len(checkout.listed([item], tmp_path)[0].description().content) < 2000


def test_the_first_steps_of_a_chart_never_run_at_each_release(tmp_path):
    templates = {"web.yaml": with_annotation(".Release.IsInstall")}
    assert "would take each release for an installation" in refusal(with_packed_database(tmp_path, templates))
    item = with_packed_database(tmp_path, templates, "db: {password: any}")
    assert note(item) == "false"
    assert "Deployment/shop: differs when the chart is installed" in str(check(item).warnings)


def test_an_object_that_only_an_installation_has_is_refused_until_it_is_omitted(tmp_path):
    seed = "{{ if .Release.IsInstall }}{apiVersion: v1, kind: ConfigMap, metadata: {name: seed}}{{ end }}"
    item = with_packed_database(tmp_path, NOTED | {"seed.yaml": seed}, "db: {password: any}")
    assert "ConfigMap/seed: exists only when the chart is installed" in refusal(item)
    file = tmp_path / "score.yaml"
    described = yaml.safe_load(file.read_text())
    described["metadata"]["slipway"]["manifests"]["omit"].append("ConfigMap/seed")
    file.write_text(yaml.safe_dump(described))
    assert "seed" not in str(check(item).warnings)


def migration_if(condition):
    template = deployment("seed", pod={"restartPolicy": "Never"})["spec"]["template"]
    job = thing("Job", "seed", "batch/v1", spec={"template": template})
    job["metadata"]["annotations"] = {"helm.sh/hook": "pre-upgrade"}
    return f"{{{{ $release := .Release }}}}{{{{ if {condition} }}}}\n{yaml.safe_dump(job)}{{{{ end }}}}"


def test_an_installation_is_noticed_through_a_variable(tmp_path):
    item = chart(tmp_path, {"seed.yaml": migration_if("not $release.IsUpgrade")})
    assert "Job/seed: exists only when the chart is installed" in refusal(item)


@pytest.mark.parametrize("condition", ['not (lookup "v1" "Secret" "" "a")', '(lookup "v1" "Pod" "" "").items'])
def test_a_job_that_depends_on_a_lookup_stops_a_release(tmp_path, condition):
    kept = '{{ $old := lookup "v1" "Secret" "" "b" }}{{ if $old }}# {{ index $old.data "key" | b64dec }}{{ end }}\n'
    secret = kept + yaml.safe_dump(thing("Secret", "b"))
    templates = {"seed.yaml": migration_if(condition), "secret.yaml": secret}
    with pytest.raises(InvalidInput, match=r"Job/seed: depends on `lookup`.*empty_lookup: \[Job/seed\]"):
        dangers.settle(check(chart(tmp_path, templates, omit=["Secret"])).warnings, restoring=False)
    left = dangers.settle(check(chart(tmp_path, templates, omit=["Secret", "Job/seed"])).warnings, restoring=False)
    assert "matches no object" not in str(left)


def test_the_schema_of_a_packed_subchart_fetches_nothing(tmp_path):
    schema = {"values.schema.json": '{"$ref": "file:///absent.json"}'}
    assert "refers to another schema" in str(render(with_packed_database(tmp_path, {}, **schema)).warnings)


@pytest.fixture
def charts_at(tmp_path, monkeypatch):
    """Yield the address of a repository with two versions of the database."""
    program = programs.find("helm")
    monkeypatch.setattr(programs, "find", lambda _name: program)
    monkeypatch.setattr(build_cache, "cache_dir", lambda: tmp_path / "cache")
    monkeypatch.setenv("HELM_CACHE_HOME", str(tmp_path / "cache/helm"))
    versions = ("1.2.0", "1.3.0")
    entries = [{"apiVersion": "v2", "name": "db", "version": each, "urls": [f"db-{each}.tgz"]} for each in versions]
    put(tmp_path / "served", {"index.yaml": [{"apiVersion": "v1", "entries": {"db": entries}}]})
    for version in versions:
        (tmp_path / f"served/db-{version}.tgz").write_bytes(packed(version))
    with serving(partial(SimpleHTTPRequestHandler, directory=tmp_path / "served")) as url:
        yield url


def with_locked_database(folder, url, wanted, locked):
    dependency = {"name": "db", "repository": url}
    item = chart(folder, NOTED, "", {"dependencies": [dependency | {"version": wanted}]}, omit=["Secret"])
    put(folder, {"chart/Chart.lock": [{"dependencies": [dependency | {"version": locked}] if locked else []}]})
    return item


def test_the_locked_version_is_fetched_once_also_where_git_ignores_another(tmp_path, charts_at):
    repository(tmp_path / "shop")
    put(tmp_path / "shop", {".gitignore": "*.tgz", "chart/charts/db-1.3.0.tgz": "damaged"})
    item = with_locked_database(tmp_path / "shop", charts_at, "1.x", "1.2.0")
    assert note(item) == "db 1.2.0"
    (tmp_path / "served/index.yaml").unlink()
    assert note(item) == "db 1.2.0"


def test_a_lookup_in_a_fetched_subchart_stops_a_release(tmp_path, charts_at):
    seed = {"templates/seed.yaml": migration_if('lookup "v1" "Secret" "" "a"')}
    (tmp_path / "served/db-1.2.0.tgz").write_bytes(packed(**seed))
    item = with_locked_database(tmp_path / "shop", charts_at, "1.x", "1.2.0")
    with pytest.raises(InvalidInput, match=r"empty_lookup: \[Job/seed\]"):
        dangers.settle(check(item).warnings, restoring=False)


@pytest.mark.parametrize(
    ("wanted", "locked", "expected"),
    [
        ("1.x", "", "has no fixed version"),
        ("~1.3", "1.2.0", "another version of db"),
        ("9.0.0", "", "can't be fetched"),
    ],
)
def test_a_dependency_that_is_unsure_is_refused(tmp_path, charts_at, wanted, locked, expected):
    said = refusal(with_locked_database(tmp_path / "shop", charts_at, wanted, locked))
    assert (expected in said, "helm dependency" in said) == (True, True)


def test_a_chart_sees_the_kinds_and_the_version_of_a_cluster(tmp_path):
    asked = 'list (.Capabilities.APIVersions.Has "policy/v1/PodDisruptionBudget") .Capabilities.KubeVersion.Minor'
    templates = {"web.yaml": with_annotation(asked)}
    assert note(chart(tmp_path, templates)) == "[true 36]"
    assert "kubernetes: " in refusal(chart(tmp_path, templates, about={"kubeVersion": "<1.32"}))
    assert note(chart(tmp_path, templates, about={"kubeVersion": "<1.32"}, kubernetes="1.31")) == "[true 31]"


def test_a_chart_that_decides_by_its_namespace_is_refused(tmp_path):
    assert "under `variants`" in refusal(chart(tmp_path, {"web.yaml": with_annotation('ne .Release.Namespace "prod"')}))


def test_each_variant_must_name_the_namespace_that_its_chart_expects(tmp_path):
    templates = {"web.yaml": with_annotation('ne .Release.Namespace "prod"')}
    inheriting = chart(tmp_path, templates, namespace="test", variants={"prod": {"kubernetes": "1.33"}})
    assert "(variant prod)" in refusal(inheriting)
    item = chart(tmp_path, templates, namespace="test", variants={"prod": {"namespace": "prod"}})
    for variant, note in (("", "true"), ("prod", "false")):
        metadata = score.only(render(item | {"variant": variant}), "Deployment")["metadata"]
        assert (metadata["annotations"]["note"], metadata["namespace"]) == (note, "hello")


def test_tricks_for_a_restart_need_no_edit(tmp_path):
    web, job = deployment(), thing("Job", "NAME", "batch/v1", spec={"template": deployment()["spec"]["template"]})
    web["spec"]["template"]["metadata"]["annotations"] = {"roll": "ROLL", "sum": "SUM", "team": "shop"}
    job["metadata"]["annotations"] = {"helm.sh/hook": "pre-upgrade"}
    text = yaml.safe_dump_all([web, job]).replace("NAME", 'shop-migrate-{{ now | date "2006-01-02" }}')
    text = text.replace("ROLL", "{{ randAlpha 9 | quote }}").replace("SUM", '{{ sha256sum "secret" | quote }}')
    rendered = render(chart(tmp_path, {"web.yaml": text}))
    annotations = score.only(rendered, "Deployment")["spec"]["template"]["metadata"]["annotations"]
    assert ({"roll", "sum", "team"} & set(annotations), pod(rendered)["containers"][0]["name"]) == ({"team"}, "app")
    assert score.only(rendered, "Job")


def test_the_template_of_an_omitted_object_may_ask_anything(tmp_path):
    asked = '{{ eq .Release.Namespace "a" }} {{ lookup "v1" "Secret" "" "" }}'
    secret = yaml.safe_dump(thing("Secret", "db", stringData={"a": "HERE"})).replace("HERE", asked)
    assert "lookup" not in str(check(chart(tmp_path, {"secret.yaml": secret}, omit=["Secret"])).warnings)


def test_a_job_for_the_first_revision_is_no_migration(tmp_path):
    job = thing("Job", "seed", "batch/v1", spec={"template": deployment()["spec"]["template"]})
    job["metadata"]["annotations"] = {"helm.sh/hook": "pre-install,pre-upgrade"}
    templates = {"seed.yaml": f"{{{{ if eq .Release.Revision 1 }}}}\n{yaml.safe_dump(job)}{{{{ end }}}}"}
    assert "add Job/seed to `omit`" in refusal(chart(tmp_path, templates))
    check(chart(tmp_path, templates, omit=["Job/seed"]))


def test_an_old_chart_gets_its_local_dependency_and_todays_budget(tmp_path):
    version = '{{ if .Capabilities.APIVersions.Has "policy/v1beta1" }}policy/v1beta1{{ else }}policy/v1{{ end }}'
    budget = thing("PodDisruptionBudget", "shop", "HERE", spec={"selector": {"matchLabels": {"app": "shop"}}})
    budget["spec"]["minAvailable"] = 1
    item = chart(tmp_path, {}, about={"apiVersion": "v1"})
    files = {"Chart.yaml": "{apiVersion: v1, name: sub, version: 1.0.0}"}
    put(tmp_path / "sub", files | {"templates/budget.yaml": yaml.safe_dump(budget).replace("HERE", version)})
    put(tmp_path, {"chart/requirements.yaml": "dependencies: [{name: sub, version: 1.0.0, repository: file://../sub}]"})
    released = score.only(render(item), "PodDisruptionBudget")
    assert (released["apiVersion"], released["spec"]["minAvailable"]) == ("policy/v1", 1)
