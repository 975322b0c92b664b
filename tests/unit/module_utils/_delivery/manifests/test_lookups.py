# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A `lookup` stops a release if a released object may depend on it, wherever the chart has it."""

from __future__ import annotations

import io
import itertools
import random
import tarfile

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import fetch
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import actions, dependencies
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import dangers
from support.own_manifests import chart, check, claim, deployment, put, thing

CALL = '(lookup "v1" "Secret" .Release.Namespace "db")'
READS = [
    "{{ if CALL }}old{{ end }}",
    "{{ with CALL.data }}{{ .password | b64dec }}{{ end }}",
    "{{ with CALL.data }}{{ if hasKey . $.Values.key }}old{{ end }}{{ end }}",
    '{{ with CALL.data }}{{ if not (hasKey . "a.b") }}{{ fail "no key" }}{{ end }}{{ get . "a.b" }}{{ end }}',
    "{{ range CALL.items }}{{ .metadata.name }}{{ end }}",
    "{{ if CALL }}{{ if CALL }}old{{ end }}{{ end }}",
]
FAILS = ['{{ if CALL }}{{ fail "exists" }}{{ end }}', "{{ with CALL }}{{ .status.deep.deeper }}{{ end }}"]
PLACES = ["own", "folder", "archive", "library in an archive"]


@pytest.fixture
def helm():
    if not fetch.answers("helm"):
        pytest.skip("the pinned Helm is not available on this machine")


def packed(files):
    with tarfile.open(fileobj=(content := io.BytesIO()), mode="w:gz") as archive:
        for name, text in files.items():
            data = text if isinstance(text, bytes) else text.encode()
            member = tarfile.TarInfo(f"any/{name}")
            member.size = len(data)
            archive.addfile(member, io.BytesIO(data))
    return content.getvalue()


def generated(folder, place, read, kind):
    """Write a chart in which an object of this kind has the result of a `lookup`, and a pod has its checksum."""
    helper = '{{ define "old" }}' + read.replace("CALL", CALL) + "{{ end }}"
    reader = f'apiVersion: v1\nkind: {kind}\nmetadata: {{name: db}}\ndata: {{a: "new{{{{ include "old" . }}}}"}}\n'
    sources = [{"configMapRef": {"name": "db"}}] if kind == "ConfigMap" else []
    store = deployment("db", {"image": "mongo:8", "envFrom": sources})
    store["spec"]["template"]["metadata"]["annotations"] = {"checksum/db": "SUM"}
    checksum = '{{ include (print .Template.BasePath "/reader.yaml") . | sha256sum | quote }}'
    templates = {"_old.tpl": helper, "reader.yaml": reader, "db.yaml": yaml.safe_dump(store).replace("SUM", checksum)}
    values = "key: named-by-a-value"
    if place == "own":
        return chart(folder, templates, values, omit=["Secret"])
    files = {"Chart.yaml": "{apiVersion: v2, name: db, version: 1.0.0}", "values.yaml": values}
    files |= {f"templates/{name}": text for name, text in templates.items()}
    if place == "library in an archive":
        library = {"Chart.yaml": "{apiVersion: v2, name: common, version: 1.0.0, type: library}"}
        files["charts/common-1.0.0.tgz"] = packed(library | {"templates/_old.tpl": files.pop("templates/_old.tpl")})
    if place == "folder":
        put(folder / "chart/charts/db", files)
    else:
        (folder / "chart/charts").mkdir(parents=True)
        (folder / "chart/charts/db-1.0.0.tgz").write_bytes(packed(files))
    return chart(folder, {}, omit=["Secret"])


def settle(item):
    return dangers.settle(check(item).warnings, restoring=False)


@pytest.mark.slow
@pytest.mark.usefixtures("helm")
@pytest.mark.parametrize(
    ("read", "place"),
    list(zip(READS + FAILS, itertools.cycle(random.Random(1).sample(PLACES, len(PLACES))), strict=False)),
)
def test_a_lookup_stops_a_release_only_if_it_reaches_a_released_object(tmp_path, read, place):
    settle(generated(tmp_path / "omitted", place, read, "Secret"))
    name = r"chart/\S*templates/_old.tpl" if read in FAILS else "ConfigMap/db"
    with pytest.raises(InvalidInput, match=rf"empty_lookup: \[{name}\]"):
        settle(generated(tmp_path / "kept", place, read, "ConfigMap"))


@pytest.mark.slow
@pytest.mark.usefixtures("helm")
def test_a_failure_beside_a_secret_may_hide_a_job_and_can_be_waived(tmp_path):
    hidden = f"{{{{ with {CALL} }}}}\n---\nkind: Job\nmetadata: {{name: {{{{ .spec.a.b }}}} }}\n{{{{ end }}}}"
    secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: db}\n"
    item = chart(tmp_path, {"db.yaml": secret + hidden}, omit=["Secret"])
    with pytest.raises(InvalidInput, match="any object may depend on it"):
        settle(item)
    described = yaml.safe_load((tmp_path / "score.yaml").read_text())
    described["metadata"]["slipway"]["waivers"] = {"empty_lookup": ["chart/templates/db.yaml"]}
    put(tmp_path, {"score.yaml": [described]})
    settle(item)


@pytest.mark.slow
@pytest.mark.usefixtures("helm")
def test_the_running_replicas_matter_only_without_an_autoscaler(tmp_path):
    replicas = f"{{{{ with {CALL} }}}}{{{{ .spec.replicas }}}}{{{{ else }}}}2{{{{ end }}}}"
    templates = {"web.yaml": yaml.safe_dump(deployment(replicas="HERE")).replace("HERE", replicas)}
    target = {"apiVersion": "apps/v1", "kind": "Deployment", "name": "shop"}
    spec = {"scaleTargetRef": target, "maxReplicas": 3}
    autoscaler = thing("HorizontalPodAutoscaler", "shop", "autoscaling/v2", spec=spec)
    settle(chart(tmp_path / "scaled", templates | {"autoscaler.yaml": [autoscaler]}))
    with pytest.raises(InvalidInput, match="decide by a value instead; to accept this"):
        settle(chart(tmp_path / "fixed", templates))


@pytest.mark.slow
@pytest.mark.usefixtures("helm")
def test_a_claim_may_be_created_only_once_but_not_differ(tmp_path):
    volumes = [{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}]
    main = deployment(container={"volumeMounts": [{"name": "data", "mountPath": "/data"}]}, pod={"volumes": volumes})
    once = yaml.safe_dump_all([claim("data"), thing("ServiceAccount", "shop")])
    settle(chart(tmp_path / "once", {"web.yaml": [main], "a.yaml": f"{{{{ if not {CALL} }}}}\n{once}{{{{ end }}}}"}))
    resized = once.replace("2Gi", f"{{{{ if {CALL} }}}}9Gi{{{{ else }}}}2Gi{{{{ end }}}}")
    with pytest.raises(InvalidInput, match=r"empty_lookup: \[PersistentVolumeClaim/data\]"):
        settle(chart(tmp_path / "resized", {"web.yaml": [main], "a.yaml": resized}))


@pytest.mark.parametrize("seed", range(20))
def test_only_a_call_is_a_lookup(seed):
    dice = random.Random(seed)
    calls = ["{{ HERE 1 }}", '{{- print "}}" (HERE 1) -}}', "{{ print " + "1 " * 300 + "\n| HERE }}"]
    words = ["a lookup ", '{{ fail "a \\" lookup b" }}', "{{/* {{ lookup 1 }} */}}", "{{ $lookup.lookup `a lookup` }}"]
    text = "".join(dice.choices(calls + words, k=8))
    template = bytearray(text.replace("HERE", "lookup").encode())
    for offset in reversed(actions.lookups(bytes(template))):
        template[offset : offset + len("lookup")] = b"HERE"
    assert template.decode() == text


def test_an_edit_reaches_into_nested_archives_and_changes_nothing_else():
    inner = packed({"templates/a": "a", "templates/b": "b"})
    files = {"c/charts/db.tgz": packed({"charts/common.tgz": inner, "values.yaml": "v"}), "c/values.yaml": b"w"}
    changes = {"c/charts/db.tgz/charts/common.tgz/templates/a": b"new"}
    edited = dependencies.edited(files, changes)
    assert dependencies.completed(edited, []).unpacked == dependencies.completed(files, []).unpacked | changes
