# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Files for clusters that pull: whose they are, what is in them, and when they change."""

from __future__ import annotations

import base64
import random
import subprocess
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops import plain_text, pullers
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.task import Result, manifest_tree
from ansible_collections.slipway.platform.plugins.module_utils._base import waivers
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import disruption
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.applyset import ApplySet
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import MANIFESTS_HASH
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.manifests import render_request
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.service_info import gather
from support.packages import packaged
from support.score import GATEWAY, POSTGRES, REDIS, request
from support.tree import CHECKOUT

SERVICES = [{"name": name, "source": str(CHECKOUT / "examples" / name)} for name in ("hello", "herald")]
STORE = {"apiVersion": "external-secrets.io/v1", "kind": "SecretStore", "metadata": {"name": "secrets-manager", "namespace": "hello"}, "spec": {}}
EXTERNAL = {"apiVersion": "external-secrets.io/v1", "kind": "ExternalSecret", "metadata": {"name": "hello-db"}, "spec": {"target": {"name": "hello-db"}}}


def definitions(*services: str, gateway: dict[str, Any] = GATEWAY) -> list[dict[str, Any]]:
    items = [item for item in SERVICES if item["name"] in (services or ("hello", "herald"))]
    return render_request(request(items, bindings=[POSTGRES, REDIS], gateway=gateway, namespace_objects=True)).definitions


def write(
    folder: Path,
    *services: str,
    check_mode: bool = False,
    more: list[dict[str, Any]] | None = None,
    options: Any = (),
    **tree: Any,
) -> Result:
    """Write the tree of stage, whose state is in the folder, too."""
    given = {"path": str(folder), "controller": None, "repository": None, "revision": "HEAD", "source": "flux-system", "namespace": None, "project": "default"}
    given["state_dir"] = str(folder / ".slipway")
    params: dict[str, Any] = {"tree": given | tree, "environment": "stage", "namespace": "hello", "delivered": ["hello-cache"]}
    params |= {"definitions": definitions(*services), "others": more or [], **dict(options)}
    return manifest_tree(params, check_mode, lambda _: None, Started(folder, CHECKOUT, ()))


def files(path: Path) -> dict[str, str]:
    return {each.relative_to(path).as_posix(): each.read_text() for each in sorted(path.rglob("*")) if each.is_file()}


def build(folder: Path) -> list[dict[str, Any]]:
    """The objects that kustomize makes of a folder, as Flux and Argo CD do."""
    kustomize = packaged("kustomize")
    done = subprocess.run([kustomize, "build", folder], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    return list(yaml.safe_load_all(done.stdout))


def take_hash(deployment: dict[str, Any]) -> str:
    found = deployment["metadata"]["annotations"].pop(MANIFESTS_HASH)
    if not deployment["metadata"]["annotations"]:
        del deployment["metadata"]["annotations"]
    return found


def test_the_tree_has_what_a_release_applies_and_nothing_else(tmp_path: Path) -> None:
    write(tmp_path)
    objects = {(each["kind"], each["metadata"]["name"]): each for each in build(tmp_path / "stage")}
    hashes = {take_hash(each) for (kind, _), each in objects.items() if kind == "Deployment"}
    assert len(hashes) == 2, "each service has its own"
    release = ApplySet("hello", "hello")
    assert objects == {(each["kind"], each["metadata"]["name"]): release.member(each) for each in definitions()}
    assert {path.name for path in (tmp_path / "stage").iterdir() if path.is_dir()} == {"hello", "herald"}
    assert all(text.endswith("\n") and not text.endswith("\n\n") for text in files(tmp_path).values())


def test_a_second_run_changes_nothing_and_check_mode_writes_nothing(tmp_path: Path) -> None:
    planned = write(tmp_path, check_mode=True)
    assert planned.changed
    assert files(tmp_path) == {}
    done = write(tmp_path)
    assert (done.files, done.diff, done.message) == (planned.files, planned.diff, "stage: hello sha-1234567, herald sha-1234567")
    before = files(tmp_path)
    again = write(tmp_path)
    assert (again.changed, again.diff, again.message) == (False, [], "")
    assert files(tmp_path) == before


def test_a_service_that_left_takes_its_files_with_it_and_no_others(tmp_path: Path) -> None:
    write(tmp_path)
    own = tmp_path / "stage/herald/alerts.yaml"
    own.write_text("kind: PrometheusRule\n")
    copy = tmp_path / "stage/herald/copy.yaml"
    copy.write_text((tmp_path / "stage/herald/service.yaml").read_text())
    gone = write(tmp_path, "hello")
    assert "stage/herald/deployment.yaml" in gone.removed
    assert [path for path in files(tmp_path) if "herald/" in path] == ["stage/herald/alerts.yaml", "stage/herald/copy.yaml"]
    own.unlink()
    copy.unlink()
    write(tmp_path)
    write(tmp_path, "hello")
    assert not (tmp_path / "stage/herald").exists()


@pytest.mark.parametrize("kind", ["file", "link", "folder", "link to a folder"])
def test_what_somebody_else_made_is_never_replaced(tmp_path: Path, kind: str) -> None:
    (tmp_path / "stage").mkdir()
    (tmp_path / "elsewhere").mkdir()
    place = tmp_path / ("stage/hello" if kind == "link to a folder" else "stage/namespace.yaml")
    if kind == "file":
        place.write_text("kind: Namespace\n")
    elif kind == "folder":
        place.mkdir()
    else:
        place.symlink_to(tmp_path / "elsewhere")
    before = files(tmp_path)
    with pytest.raises(Conflict, match=r"Slipway did not write stage/(namespace.yaml|hello/configmap.yaml, .*) in .*: rename what is there"):
        write(tmp_path)
    assert files(tmp_path) == before


@pytest.mark.parametrize(
    ("place", "message"),
    [
        ("missing", "missing does not exist: name an existing folder"),
        ("file", "file is not a folder"),
        (".slipway/tree", "is in the folder of the environment's own state"),
        ("flux", "is the folder from which Flux installs itself"),
        ("", "name the folder for the manifests"),
    ],
)
def test_a_wrong_place_is_told_before_anything_is_written(tmp_path: Path, place: str, message: str) -> None:
    (tmp_path / "file").touch()
    for folder in (".slipway/tree", "flux/stage/flux-system"):
        (tmp_path / folder).mkdir(parents=True)
    before = files(tmp_path)
    with pytest.raises(SlipwayError, match=message):
        write(tmp_path, path=str(tmp_path / place) if place else "")
    assert files(tmp_path) == before


def test_no_secret_gets_into_the_tree(tmp_path: Path) -> None:
    secret = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "mail"}, "stringData": {"value": "hush"}}
    with pytest.raises(InvalidInput, match="Secret mail can't be in the GitOps repository") as error:
        write(tmp_path, more=[secret])
    assert "hush" not in error.value.message
    assert files(tmp_path) == {}


def test_secrets_are_listed_with_those_who_create_them(tmp_path: Path) -> None:
    write(tmp_path, more=[STORE, EXTERNAL])
    rows = [line for line in (tmp_path / "stage/SECRETS.md").read_text().splitlines() if line.startswith("| `")]
    assert rows == [
        "| `hello-cache` | all | Slipway's playbook `provision.yml` |",
        "| `hello-db` | all | its ExternalSecret in this folder |",
        "| `registry-pull` | `.dockerconfigjson` | you |",
    ]
    assert {"externalsecret.yaml", "secretstore.yaml"} <= {path.name for path in (tmp_path / "stage").iterdir()}


def test_every_kind_has_its_turn_with_flux() -> None:
    assert not set(pullers.FIRST) & set(pullers.THEN)
    made = {each["kind"] for provider in ("local", "openshift") for each in definitions(gateway=GATEWAY | {"provider": provider})}
    assert made | {"PersistentVolumeClaim"} <= {*pullers.FIRST, *pullers.THEN}


def test_argo_cd_migrates_first_and_deletes_no_data(tmp_path: Path) -> None:
    with pytest.raises(InvalidInput, match="add -e repository=<URL>"):
        write(tmp_path, controller="argocd")
    write(tmp_path, controller="argocd", repository="https://git.example.com/config")
    _, *applications = yaml.safe_load_all((tmp_path / "stage/argocd.yaml").read_text())
    source = {"repoURL": "https://git.example.com/config", "targetRevision": "HEAD"}
    paths = ("stage/_admin", "stage/_services")
    assert [each["spec"]["source"] for each in applications] == [source | {"path": path} for path in paths]
    assert sum(len(build(tmp_path / path)) for path in paths) == len(build(tmp_path / "stage"))
    waves = {each["kind"]: (each["metadata"].get("annotations") or {}).get("argocd.argoproj.io/sync-wave", "0") for each in build(tmp_path / "stage")}
    assert (waves["ConfigMap"], waves["Job"], waves["Deployment"], waves["HTTPRoute"]) == ("0", "0", "1", "1")
    [namespace] = [each for each in build(tmp_path / "stage") if each["kind"] == "Namespace"]
    assert namespace["metadata"]["annotations"] == {"argocd.argoproj.io/sync-options": "Prune=false,Delete=false"}
    write(tmp_path)
    assert not (tmp_path / "stage/argocd.yaml").exists()


PLANTED = "planted0123456789abcdef"
CREDENTIALS = (
    f"postgres://app:{PLANTED}@db.example.com/shop",
    f"redis://:%40{PLANTED}@cache:6379",
    f"jdbc:mysql://db/shop?user=app&password={PLANTED}",
    f"https://api.example.com/v1?access_token={PLANTED}",
    f"Server=db;User Id=app;Password={PLANTED};",
    f"-----BEGIN EC PRIVATE KEY-----\n{PLANTED}\n-----END EC PRIVATE KEY-----",
    f"host=db user=app password={PLANTED} sslmode=require",
    f"app:{PLANTED}@tcp(db:3306)/shop",
    f"glpat-{PLANTED}",
)
SETTINGS = (
    "postgres://app:$(DB_PASSWORD)@db/shop",
    "amqp://${USER}:${PASSWORD}@queue",
    "https://example.com:8443/@ada?token=",
    "ssh://git@example.com:2222/shop.git",
    "registry.example.com:5000/shop@sha256:1234",
    "http://proxy.example.com:3128,ada@example.com",
    'token = os.environ["TOKEN"]',
    "Authorization: Bearer $TOKEN",
)


def holding(chance: random.Random, text: str) -> dict[str, Any]:
    """Return a manifest with the text at some place."""
    text = chance.choice(("{}", "--url={}", "first: 1\nsecond: '{}'\n")).format(text)
    places = (
        {"kind": "ConfigMap", "data": {"SETTING": text}},
        {"kind": "ConfigMap", "binaryData": {"file": base64.b64encode(text.encode()).decode()}},
        {"kind": "Job", "spec": {"template": {"spec": {"containers": [{"args": ["run", text]}]}}}},
        {"kind": "Service", "metadata": {"name": "other", "annotations": {"note": text}}},
    )
    return {"apiVersion": "v1", "metadata": {"name": "other"}, **chance.choice(places)}


def check(manifest: dict[str, Any], encrypted: list[str]) -> None:
    leaks = plain_text.in_manifests([manifest], encrypted)
    waivers.refuse(problem for leak in leaks for problem in leak.problems(waivers.of_task()))


def test_credentials_are_refused_at_any_place_and_settings_are_not(tmp_path: Path) -> None:
    chance = random.Random(12)
    for _ in range(100):
        check(holding(chance, chance.choice(SETTINGS)), [PLANTED, "1", ""])
        text, encrypted = chance.choice([(PLANTED, [PLANTED]), *((each, []) for each in CREDENTIALS)])
        with pytest.raises(InvalidInput, match=" other has ") as refused:
            check(holding(chance, text), encrypted)
        assert PLANTED not in refused.value.message
    with pytest.raises(InvalidInput, match="must hold no credential"):
        write(tmp_path, more=[holding(chance, CREDENTIALS[0])])
    assert files(tmp_path) == {}


def test_a_variable_with_the_name_of_a_credential_is_refused_until_it_is_waived() -> None:
    suspect = {"PGPASSWORD": PLANTED, "apiKey": PLANTED, "application.yml": f"db:\n  password: '{PLANTED}'\n"}
    others = {"TOKEN_SECONDS": "60", "API_KEY": "/bindings/key/value", "SECRET": "", "BYPASS": "cache", "a.yml": "password: '${DB}'"}
    manifest = {"kind": "ConfigMap", "metadata": {"name": "shop"}, "data": suspect | others}
    with pytest.raises(InvalidInput) as refused:
        check(manifest, [])
    for name, text in zip(suspect, refused.value.message.splitlines(), strict=True):
        assert (f"in data.{name}" in text, f"[shop/{name}]" in text, PLANTED in text) == (True, True, False)
    with waivers.applied({"plain_text_in_git": [f"shop/{name}" for name in suspect]}):
        check(manifest, [])
        with pytest.raises(InvalidInput, match=r"data\.apiKey"):
            check(manifest | {"data": {"apiKey": CREDENTIALS[0]}}, [])


def test_a_short_encrypted_value_is_found_as_a_word_of_free_text() -> None:
    chance = random.Random(3)
    for _ in range(40):
        with pytest.raises(InvalidInput, match="that the inventory encrypts"):
            check(holding(chance, "hush"), ["hush"])
        check(holding(chance, "hushed"), ["hush", "other"])


def test_a_rollback_keeps_a_suspect_setting_that_the_repository_has(tmp_path: Path) -> None:
    def setting(name: str) -> list[dict[str, Any]]:
        metadata = {"name": "own", "labels": {"app.kubernetes.io/name": "hello"}}
        return [{"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": {name: PLANTED}}]

    with waivers.applied({"plain_text_in_git": ["hello/PGPASSWORD"]}):
        write(tmp_path, "hello", more=setting("PGPASSWORD"))
    write(tmp_path, "hello", more=setting("PGPASSWORD"), options={"has_run": True})
    for name, has_run in (("PGPASSWORD", False), ("API_TOKEN", True)):
        with pytest.raises(InvalidInput, match=name):
            write(tmp_path, "hello", more=setting(name), options={"has_run": has_run})


@pytest.mark.parametrize(
    ("typed", "written"),
    [
        (f"https://ci:{PLANTED}@git.example.com/a.git", "https://git.example.com/a.git"),
        (f"https://{PLANTED}@git.example.com/a.git", "https://git.example.com/a.git"),
        (f"https://ada@example.com:a/#{PLANTED}@git.example.com/a.git", "https://git.example.com/a.git"),
        (f"https://git.example.com/a.git?private_token={PLANTED}", "https://git.example.com/a.git"),
        (f"ssh://git:{PLANTED}@git.example.com:2222/a.git", "ssh://git@git.example.com:2222/a.git"),
        ("https://acme@dev.azure.com/acme/a/_git/a", None),
        ("git@git.example.com:acme/a.git", None),
    ],
)
def test_the_login_of_the_repository_is_neither_written_nor_shown(tmp_path: Path, typed: str, written: str | None) -> None:
    (tmp_path / "stage").mkdir()
    (tmp_path / "stage/argocd.yaml").write_text(f"# stage/argocd.yaml: written by Slipway\nrepoURL: {typed}\n")
    done = write(tmp_path, "hello", controller="argocd", repository=typed)
    project, *applications = yaml.safe_load_all(files(tmp_path)["stage/argocd.yaml"])
    addresses = {*project["spec"]["sourceRepos"], *(each["spec"]["source"]["repoURL"] for each in applications)}
    assert addresses == {written or typed}
    assert len(done.warnings) == bool(written)
    assert PLANTED not in str(done)


@pytest.mark.parametrize(("controller", "more"), [("flux", []), ("", ["do not wait for the migration"])])
def test_each_guard_that_files_cannot_carry_needs_a_waiver(tmp_path: Path, controller: str, more: list[str]) -> None:
    guards = {"smoke": {"command": ["check"]}, "migrate": {"args": ["migrate"], "plan": ["show"]}}
    described = {"apiVersion": "score.dev/v1b1", "metadata": {"name": "hello", "slipway": guards}, "containers": {"web": {"image": "."}}}
    (tmp_path / "score.yaml").write_text(yaml.safe_dump(described))
    services = gather([{"name": "hello", "source": str(tmp_path), "rollout": {"strategy": "blueGreen"}}], "hello", "localhost", tmp_path).services
    with pytest.raises(InvalidInput) as refused:
        write(tmp_path, "hello", controller=controller, options={"services": services})
    lines = refused.value.message.splitlines()
    assert all(word in text for word, text in zip(["blueGreen", "smoke", "migrate.plan", *more], lines, strict=True))
    assert not (tmp_path / "stage").exists()
    write(tmp_path, "hello", controller=controller, options={"services": services, "has_run": True})
    with waivers.applied(yaml.safe_load("\n".join(line.split("`")[-2] for line in lines))):
        assert write(tmp_path, "hello", controller=controller, options={"services": services}).warnings == []


def test_a_committed_job_keeps_its_template(tmp_path: Path) -> None:
    """Flux and Argo CD fail on a change of an immutable field."""
    pod = {"metadata": {"labels": {"a": "b"}}, "spec": {"containers": [{"name": "work", "image": "work"}]}}
    job = {"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": "first", "namespace": "hello"}}
    job["spec"] = {"template": pod}
    write(tmp_path, more=[job])
    assert not write(tmp_path, more=[disruption.spared(job)]).changed
    job["metadata"]["name"] = "second"
    assert "do-not-disrupt" in str(write(tmp_path, more=[disruption.spared(job)]).diff)
