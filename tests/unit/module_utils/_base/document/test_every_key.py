# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nothing that a person writes is dropped in silence: change, misspell and move every key of score.yaml, policy.yml and a file of flags."""

from __future__ import annotations

import copy
import dataclasses
import functools
import json
import operator
import re
import shutil
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._addons.watch import rules as watch
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.waivers import Waivers
from ansible_collections.slipway.platform.plugins.module_utils._base.yaml import portable
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import fetch
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import policy
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.policy import POLICY
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import flags, questions
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.resource_types import TYPES
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.schema import WORKLOAD
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.service_info import gather
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.validate import Source, load
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat
from support.own_manifests import BOARD
from support.score import images, render, write

SCORE = """
apiVersion: score.dev/v1b1
metadata:
  name: hello
  annotations: {example.org/team: greeters}
  owner: mia
  slipway:
    build: {containerfile: Containerfile, target: runtime, tests: unit, args: {LEVEL: "1"}, context: .., commitArg: SHA}
    migrate: {command: [hello], args: [migrate], timeoutSeconds: 120, plan: [plan], compatible: [orders.note]}
    processes: {worker: {command: [work], replicas: 2, overlap: false, drainSeconds: 70, settleSeconds: 5, variables: {QUEUE: mail}}}
    cron: {tidy: {args: [tidy], schedule: "0 3 * * *", timeZone: Asia/Tokyo, timeoutSeconds: 50, retries: 1, suspend: true}}
    startupProbe: {httpGet: {port: 8080, path: /startupz}, periodSeconds: 2, failureThreshold: 15}
    autoscaling: {min: 2, max: 6, cpu: 60}
    objectives: {availability: 99.5, latency: {quantile: 0.95, milliseconds: 300}, window: 30d}
    rollout:
      {strategy: canary, weights: [5], seconds: 70, requests: 600, keepSeconds: 100, warmUpSeconds: 9, sticky: false, load: 5,
       queries: [{query: up, min: 1, max: 5}]}
    smoke: {requests: [{path: /a, status: 200, contains: ok}], command: [check], timeoutSeconds: 30}
    removed: [/old]
    slower: [/report]
    verify: {breakReadiness: [touch], restoreReadiness: [rm]}
    egress: [{address: 10.8.0.1, port: 443, protocol: UDP}]
    drainSeconds: 15
    settleSeconds: 20
    waivers:
      dropped_guard: [hosts]
      doubtful_line: [metadata.owner]
      empty_lookup: [Job/seed]
      missing_file: [/keys/old]
      missing_pause: [web]
      unchecked_values: [chart]
      unjudged_calls: [rollout]
    user: 10001
    secrets: [API_KEY]
    envFile: a.env
    writable: {/app/logs: 10Mi}
    sync: {src: /app/src}
containers:
  fill: {image: ".", command: [fill], before: {web: {ready: complete}}}
  web:
    image: "."
    variables: {OWNER: "${metadata.owner}", HERALD: "${resources.other.url}"}
    args: [serve]
    files:
      /etc/a: {source: a.txt, mode: "0440"}
      /etc/b: {content: "$${HOME}", noExpand: true}
      /etc/c: {binaryContent: AAEC}
    volumes: {/scratch: {source: "${resources.scratch}", path: sub, readOnly: true}}
    resources: {requests: {cpu: 100m, memory: 512Mi}, limits: {cpu: "2", memory: 1Gi}}
    livenessProbe: {exec: {command: [alive]}}
    readinessProbe: {httpGet: {host: a.example.com, scheme: HTTPS, port: 8080, path: /readyz, httpHeaders: [{name: X-Probe, value: "1"}]}}
service: {ports: {http: {port: 80, targetPort: 8080}, stats: {port: 8125, protocol: UDP}}}
resources:
  db: {type: postgres, id: orders, class: large, params: {extensions: [citext]}}
  dns: {type: dns}
  other: {type: service, params: {workload: herald, port: http}}
  public: {type: route, params: {host: "${resources.dns.host}", path: /shop, port: http, protocol: http, timeoutSeconds: 5, bodyLimit: 20Mi}}
  api: {type: route, params: {host: "${resources.dns.host}", path: /api, port: http, rewrite: /v1}}
  old: {type: route, params: {host: a.example.com, path: /a, redirect: {host: b.example.com, path: /b, status: 301}}}
  scratch: {type: volume, class: ephemeral, params: {size: 100Mi}}
  flags: {type: flags, params: {file: flags.yaml}}
"""
# Keys that exclude some of those above, and those that always give a warning.
OTHER_SCORE = """
apiVersion: score.dev/v1b1
metadata:
  name: hello
  annotations: {example.org/team: greeters}
  slipway: {user: 1000, login: [staff]}
containers: {web: {image: ".", files: [{target: /etc/a, content: a}]}}
service: {ports: {http: {port: 80}}}
resources:
  public: {type: route, params: {host: a.example.com, port: 80}}
  scaler: {type: horizontal-pod-autoscaler, params: {minReplicas: 3, maxReplicas: 5, targetCPUUtilizationPercentage: 50}}
  mongo: {type: mongodb, params: {size: large}, metadata: {annotations: {owner: mia}}}
  cache: {type: redis, class: large}
"""
SLOW_START = """
apiVersion: score.dev/v1b1
metadata:
  name: hello
  slipway:
    startupProbe: {tcpSocket: {port: 80}}
    readOnlyRootFilesystem: false
    smoke: {command: [check], stage: e2e}
    questions: [{topic: data, question: Last, evidence: made, answers: [{if: lasts, add: {}, do: mount}]}]
containers: {web: {image: "."}}
"""
WITH_ACCOUNT = """
apiVersion: score.dev/v1b1
metadata: {name: hello, slipway: {smoke: {login: {pages: [/a], ACCOUNT}}}}
containers: {web: {image: "."}}
service: {ports: {http: {port: 80}}}
resources: {web: {type: route, params: {host: a.example.com, port: 80}}, tester: {type: secret, class: own}}
"""
ACCOUNTS = [
    WITH_ACCOUNT.replace("ACCOUNT", keys.replace("SECRET", '"${resources.tester.value}"'))
    for keys in (
        "username: ada, password: SECRET, form: /in, fields: {team: a}, environments: [local]",
        "post: /in, json: {word: SECRET}",
        "token: SECRET, header: X-Key",
    )
]
OWN_CHART = """
apiVersion: score.dev/v1b1
metadata:
  name: board
  slipway:
    manifests:
      {chart: chart, image: registry.example.com/acme/board, release: news, main: news-web, omit: [Ingress],
       secretKeys: {store: [TOKEN]}, sharedSecrets: [TOKEN],
       kubernetes: "1.33", namespace: news, variants: {prod: {values: [values-prod.yaml]}}}
    smoke: {helmTests: true}
containers: {web: {image: "."}}
service: {ports: {http: {port: 80, targetPort: 8080}}}
"""
HELM_TEST = """
apiVersion: v1
kind: Pod
metadata: {name: check, annotations: {helm.sh/hook: test}}
spec: {containers: [{name: check, image: registry.example.com/acme/board}]}
"""
OWN_OVERLAY = """
apiVersion: score.dev/v1b1
metadata:
  name: board
  slipway: {manifests: {kustomize: kustomize/prod, image: registry.example.com/acme/board}}
containers: {web: {image: "."}}
service: {ports: {http: {port: 80, targetPort: 8080}}}
"""
RULES = f"""
environment: prod
from: stage
keys: {{ci: ci.pub, alice: alice.pub, bob: bob.pub}}
versions: {{scheme: calver, format: YYYY.0M.MICRO, accept: [release]}}
gates:
  verified: {{by: [ci], max_age: 7d}}
  soak: 24h
  restored: {{by: [bob], max_age: 3d, rpo: 15s, files_rpo: 1h, rto: 15m}}
  tried: {{by: [bob], max_age: 3d, only: changed-schemas, skip: [mail]}}
  upstream: {{by: [ci]}}
  signatures: {{by: [ci, bob], quorum: 2}}
  approvals: {{quorum: 1, from: [alice, bob], valid: 72h}}
  attestations:
    - {{type: tested, suite: unit, by: [ci], max_age: 2d}}
    - {{type: scanned, scanner: trivy, severity: low, exceptions: [{{id: CVE-1, owner: bob, reason: unused, expires: 2027-01-01}}]}}
    - {{type: scanned, sample: true, grace: 14d, vex: [vex.json], exceptions: [{{id: CVE-2, package: zlib, owner: bob, reason: unused, expires: 2027-01-01}}]}}
  rejected: [{{digest: "sha256:{"1" * 64}", reason: bad, by: bob}}]
  windows:
    zone: Europe/Berlin
    allow: [{{name: office, days: [mon-fri], from: "09:00", to: "16:00", zone: Asia/Tokyo}}, {{cron: 0 22 * * 5, duration: 2h}}]
    deny: [{{first: 2026-12-24, last: 2026-12-26}}, {{rrule: FREQ=MONTHLY;BYMONTHDAY=1, start: 2026-01-01T00:00, duration: 1d}}]
records: {{by: [ci]}}
stop: {{reason: incident, by: alice, since: "2026-12-01T10:00:00Z"}}
bypass: {{from: [alice], longest: 4h, also: [stop]}}
rollback: {{skip: [windows]}}
"""
FLAGS = """
$schema: https://flagd.dev/schema/v0/flags.json
metadata: {team: shop}
$evaluators: {staff: {ends_with: [{var: email}, "@example.com"]}}
flags:
  colour:
    metadata: {ticket: 7}
    variants: {red: "#f00", blue: "#00f"}
    state: DISABLED
    defaultVariant: red
    targeting: {if: [{$ref: staff}, blue, {fractional: [[red, 25], [blue, 75]]}]}
  layout:
    variants: {wide: {columns: 3}, narrow: {columns: 1}}
    defaultVariant: wide
    targeting: {if: [{in: [{var: country}, [SE]]}, narrow]}
"""
HERALD = """
apiVersion: score.dev/v1b1
metadata: {name: herald}
containers: {web: {image: ".", readinessProbe: {exec: {command: [ready]}}}}
service: {ports: {http: {port: 80}}}
"""
_OTHER = {"UDP": "TCP", "HTTPS": "HTTP", "DISABLED": "ENABLED", "complete": "started", "canary": "blueGreen", "low": "high", "ci": "alice"}
_SECRET = {"namespace": "hello", "service": "hello", "version": "1"}

Steps = tuple[Any, ...]
Outcome = tuple[Any, list[str]]
"""The result, or None after an error, and the messages."""


def score(folder: Path, text: str) -> Outcome:
    items = [write(folder, text), write(folder / "herald", HERALD)]
    (folder / "a.txt").write_text("a")
    (folder / "Containerfile").write_text("FROM base AS runtime")
    (folder / "a.env").write_text("A=1")
    (folder / "flags.yaml").write_text("flags: {}")
    provided = [{"type": "mongodb", "outputs": {"host": "db.example.com", "port": 27017}}] if "mongodb" in text else []
    info = gather(items, "hello", "localhost", folder, provided, "client")
    own = next(each for name, each in info.services.items() if name != "herald")
    found = [info.builds, info.resources, info.route_limits, own["objectives"], own["verify"], own["login"]]
    metadata = loaded(text)["metadata"]
    found.append(questions.read(metadata))
    # A waiver shows only beside its danger; test_dangers.py has those.
    found.append(Waivers.read(metadata.get("slipway", {}).get("waivers")))
    # The result has the questions, so their warning must not count as the message about an edit.
    info = dataclasses.replace(info, warnings=[text for text in info.warnings if "has open questions" not in text])
    found.append(watch.read(folder / "score.yaml", True).synced)
    if "mongodb" in text:  # its manifests need the company's login
        return [*found, own["replicas"], own["routes"], validated(folder)], info.warnings
    bindings = [{**_SECRET, "resource": each["resource"], "service": each["service"], "secret": "db"} for each in info.resources["postgres"]]
    server = {"host": "db", "port": 5432, "namespace": "db", "pod_labels": {"app": "db"}, "bindings": bindings}
    secrets = [{**each["deliver"], "version": "1"} for each in info.resources["secret"] if each.get("own")]
    return [*found, render(items, images=images(*info.services), bindings=[server], secrets=secrets)], info.warnings


def own_manifests(folder: Path, text: str) -> Outcome:
    if not all(map(fetch.answers, ("helm", "kustomize"))):
        pytest.skip("the pinned Helm or Kustomize is not available on this machine")
    shutil.copytree(BOARD, folder, dirs_exist_ok=True)
    (folder / "chart/templates/test.yaml").write_text(HELM_TEST)
    with (folder / "chart/templates/settings.yaml").open("a") as settings:
        settings.write("  SEEN: {{ .Capabilities.KubeVersion }} in {{ .Release.Namespace }}\n")
    item = write(folder, text)
    info = gather([item], "hello", "localhost", folder, [])
    variants = loaded(text)["metadata"].get("slipway", {}).get("manifests", {}).get("variants", {})
    found = {name: render([item | {"variant": name}], images=images(*info.services)) for name in ("", *variants)}
    return found, info.warnings


def validated(folder: Path) -> Any:
    """Return the workload without the parts that only repeat the file."""
    [workload] = load([Source(folder / "score.yaml")], None)
    return dataclasses.replace(workload, resources=dict.fromkeys(workload.resources), metadata={}, warnings=())


def rules(folder: Path, text: str) -> Outcome:
    (folder / "policy.yml").write_text(text)
    said = {"vulnerability": "CVE-3", "status": "fixed", "products": ["pkg:oci/hello"], "timestamp": "2026-11-21T12:00:00Z"}
    (folder / "vex.json").write_text(json.dumps({"@context": "https://openvex.dev/ns", "statements": [said]}))
    found = policy.load(folder / "policy.yml")
    return repr(dataclasses.replace(found, digest="")), list(found.warnings)


def flag_file(folder: Path, text: str) -> Outcome:
    (folder / "flags.yaml").write_text(text)
    document, problems = flags.load(folder / "flags.yaml")
    return (None, [str(each) for each in problems]) if problems or not document else (document.data, [str(each) for each in document.warnings])


def loaded(text: str) -> Any:
    return json.loads(json.dumps(yaml.safe_load(text), default=str))


def at(data: Any, path: Steps) -> Any:
    return functools.reduce(operator.getitem, path, data)


def paths(value: Any, path: Steps = ()) -> Iterator[Steps]:
    for key, child in value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ():
        yield (*path, key)
        yield from paths(child, (*path, key))


def changed(value: Any) -> Any:
    if not isinstance(value, str):
        return not value if isinstance(value, bool) else value + (1 if isinstance(value, int) else 0.01)
    digit = re.search(r"[0-8](?=\D*$)", value)
    return _OTHER.get(value) or (value[: digit.start()] + str(int(digit[0]) + 1) + value[digit.end() :] if digit else f"{value}x")


def moved(data: Any, path: Steps, home: Steps | None, name: str = "") -> Any:
    """Return a copy with a key in another map, or under another name, or without it."""
    found = copy.deepcopy(data)
    value = at(found, path[:-1]).pop(path[-1])
    if home is not None:
        at(found, home)[name or path[-1]] = value
    return found


def slips(data: Any, path: Steps) -> Iterator[tuple[str, Any]]:
    """Misspell a key, and move it into the map above and into each map beside it. A key that a map has twice is the reader's test."""
    key, parent = path[-1], path[:-1]
    yield "misspelt", moved(data, path, parent, key[:-1] + key[-1] * 2)
    above = [parent[:depth] for depth in range(len(parent)) if isinstance(at(data, parent[:depth]), dict)][-1:]
    for home in (*above, *((*parent, other) for other, value in at(data, parent).items() if other != key and isinstance(value, dict))):
        if key not in at(data, home):
            yield f"moved to {home}", moved(data, path, home)


def silent(data: Any, read: Callable[[Any], Outcome]) -> Iterator[str]:
    """Yield the edits that give no message of their own, and the same result as if the person had not written them."""
    result, known = read(data)
    assert result is not None, known
    for path in paths(data):
        if any(f": {'.'.join(map(str, path[:depth]))}: has no effect" in text for text in known for depth in range(len(path) + 1)):
            continue
        if not isinstance(at(data, path), dict | list):
            other = copy.deepcopy(data)
            at(other, path[:-1])[path[-1]] = changed(at(data, path))
            found, messages = read(other)
            if found == result and len(messages) <= len(known):
                yield f"{path} changed"
        for slip, other in slips(data, path) if isinstance(path[-1], str) else ():
            found, messages = read(other)
            if found is None and not all(re.search(r"\.ya?ml:\d+:\d+: \S", text) for text in messages):
                yield f"{path} {slip}: no line in {messages}"
            if found is not None and len(messages) <= len(known) and found in (result, read(moved(data, path, None))[0]):
                yield f"{path} {slip}"


@pytest.mark.parametrize(
    ("text", "reader"),
    [
        pytest.param(SCORE, score, marks=pytest.mark.slow),
        (OTHER_SCORE, score),
        (SLOW_START, score),
        *(pytest.param(text, score, marks=pytest.mark.slow) for text in ACCOUNTS),
        pytest.param(OWN_CHART, own_manifests, marks=pytest.mark.slow),
        pytest.param(OWN_OVERLAY, own_manifests, marks=pytest.mark.slow),
        (RULES, rules),
        (FLAGS, flag_file),
    ],
    ids=["score", "other score", "slow start", "form", "api", "token", "chart", "overlay", "policy", "flags"],
)
def test_no_edit_is_lost_in_silence(tmp_path: Path, text: str, reader: Callable[[Path, str], Outcome]) -> None:
    for name in ("ci", "alice", "bob"):
        key = ec.generate_private_key(ec.SECP256R1()).public_key()
        (tmp_path / f"{name}.pub").write_bytes(key.public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo))

    def read(data: Any) -> Outcome:
        try:
            return reader(tmp_path, portable(data))
        except InvalidInput as error:
            return None, [error.message]

    assert list(silent(loaded(text), read)) == []


def keys_of(schema: Any) -> set[str]:
    if not isinstance(schema, dict):
        return set()
    below = [*schema.get("properties", {}).values(), *(schema.get(key) for key in ("additionalProperties", "items", "then", "else"))]
    return set(schema.get("properties", {})).union(*map(keys_of, below))


@pytest.mark.parametrize(
    ("schemas", "texts"),
    [
        ([WORKLOAD, *(kind.params for kind in TYPES.values())], [SCORE, OTHER_SCORE, SLOW_START, *ACCOUNTS, OWN_CHART, OWN_OVERLAY]),
        ([POLICY], [RULES]),
        ([flags.SCHEMA], [FLAGS]),
    ],
    ids=["score", "policy", "flags"],
)
def test_the_files_above_have_every_key(schemas: list[Any], texts: list[str]) -> None:
    assert set().union(*map(keys_of, schemas)) - {path[-1] for text in texts for path in paths(loaded(text))} == set()


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        (
            "{user: 1000, login: [staff]}",
            "{}\n  login: [staff]",
            "7:3: metadata.login: is no setting here, so the routes would be open to all; it belongs below",
        ),
        ("{user: 1000, login: [staff]}", "{}\n  logins: [staff]", "it belongs below `metadata.slipway`, as `login`: check its indentation"),
        ("  slipway:", "slipway:", "6:1: slipway: unknown key; it belongs below `metadata`"),
        ("  slipway:", "  labels:\n    slipway:", "7:5: metadata.labels.slipway: is no setting here, so the routes would be open to all"),
        ("{user: 1000, login: [staff]}", "{}\n  user: 1000", "7:3: metadata.user: is no setting here; it belongs below `metadata.slipway`"),
        ("{user: 1000, login: [staff]}", "{}\n  strategy: canary", "metadata.strategy: is no setting here; it belongs below `metadata.slipway.rollout`"),
        ("greeters}\n  slipway: {user: 1000, login: [staff]}", "greeters, login: staff}", "metadata.annotations.login: is no setting here"),
        ("greeters}", "greeters, drainSeconds: 5}", "5:45: metadata.annotations.drainSeconds: unknown key; it belongs below `metadata.slipway`"),
        ('image: ".",', 'image: ".", variables: {args: [a]},', "containers.web.variables.args: unknown key; it belongs below `containers.web`"),
        ('image: ".",', 'image: ".", livenessProbe: {exec: {command: [a]}, httpGet: {port: 1, path: /}},', "httpGet: has no effect, because `exec`"),
        ("user: 1000", "rollout: {weights: [5]}", "rollout: its settings have no effect with the strategy rolling"),
        ("redis, class: large}", "dns, params: {size: 1}}", "resources.cache.params.size: unknown key; nothing can be set here: remove it"),
        (OTHER_SCORE, "services:\n  web: {build: .}\n", "1:1: services: this is a compose file; write a score.yaml for each service"),
    ],
)
def test_the_message_says_where_a_key_belongs(tmp_path: Path, old: str, new: str, expected: str) -> None:
    try:
        messages = score(tmp_path, OTHER_SCORE.replace(old, new))[1]
    except InvalidInput as error:
        messages = [error.message]
    assert expected in "\n".join(messages)


def test_a_setting_among_variants_is_named(tmp_path: Path) -> None:
    _, [warning] = flag_file(tmp_path, "flags:\n  a:\n    variants:\n      red: x\n      defaultVariant: red\n")
    assert warning.endswith("5:7: flags.a.variants.defaultVariant: is no setting here; it belongs below `flags.a`: check its indentation")


def test_own_metadata_is_no_mistake_and_keeps_its_text(tmp_path: Path) -> None:
    found, warnings = score(tmp_path, SCORE.replace("owner: mia", "owner: 1.10\n  team: shop\n  tags: [a]"))
    assert warnings == []
    assert "'OWNER': '1.10'" in repr(found[-1].definitions)
