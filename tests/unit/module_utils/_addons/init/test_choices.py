# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``init`` follows the team's evidence, or prints a command for each candidate. Each such command must work."""

import json
import random
import re
import shlex
import shutil

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import fetch
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import questions
from support.application import DOCKERFILE, Application
from support.own_manifests import IMAGE, deployment, repository, thing
from support.team_objects import ingress, service, text

SHOP = {"k8s/all.yaml": text(deployment(), service())}
PYTHON = {"requirements.txt": "flask==3\n", "app.py": "app = Flask(__name__)\n"}
CHART = {"chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n", "chart/values.yaml": "open: true\n"}
CHART |= {"chart/templates/all.yaml": text(deployment(), service()), "Dockerfile": DOCKERFILE}
BASE = {"k8s/base/app.yaml": text(deployment()), "k8s/base/kustomization.yaml": "resources: [app.yaml]\n"}
KANIKO = "executor --dockerfile ${CI_PROJECT_DIR}/Dockerfile --target web --destination $CI_REGISTRY_IMAGE"
WITH_VARIABLES = f"TO ?= {IMAGE}\nFILE := Dockerfile.alpine\nall:\n\tdocker build --push -f $(FILE) -t ${{TO}}:$(V) .\n"
GITHUB = {"env": {"NAME": "alpine", "FILE": "Dockerfile.${{ env.NAME }}", "TO": IMAGE + ":${{ github.sha }}"}}
GITHUB["jobs"] = {"a": {"steps": [{"with": {"push": True, "file": "${{ env.FILE }}", "tags": "${{env.TO}}"}}]}}
BY_VARIABLE = "docker build --push --target $STAGE ."
TWO_COMMANDS = "-f a.yaml -f b.yaml\nhelm upgrade shop $CHART --values=a.yaml,$TOP/c.yaml"
TWO_PROGRAMS = f"{DOCKERFILE.replace('slim', 'slim AS web')}{DOCKERFILE.replace('slim', 'slim AS jobs')}"


@pytest.fixture
def programs():
    if not all(map(fetch.answers, ("helm", "kustomize"))):
        pytest.skip("Helm and Kustomize can't be downloaded")


def outcomes(project, files):
    """Type each printed command twice, each in a project of its own. Return `metadata.slipway` of all results."""
    results, waiting, typed = [], [[str(project / "shop")]], []
    for folder, *options in waiting:
        assert [folder, *options] not in typed, "the advice leads in a circle"
        typed.append([folder, *options])
        shutil.rmtree(project, ignore_errors=True)
        app = Application.of(project, files)
        before = app.files()
        if app.init(*options, folder=folder).status:
            commands = [shlex.split(line)[2:] for line in app.said.splitlines() if line.startswith("  ./slipway init")]
            assert (bool(commands), app.files()) == (True, before), app.said
            waiting += commands
            continue
        results.append(app.score(folder)["metadata"].get("slipway", {}) | {"said": " ".join(app.said.split())})
        assert all("Nothing changed" in app.init(*again, folder=folder).said for again in (options, ()))
    return results


def pipeline(**settings):
    step = {"uses": "docker/build-push-action@v6", "with": {"push": True, "tags": f"{IMAGE}:1", **settings}}
    return {".github/workflows/image.yml": {"jobs": {"image": {"steps": [step]}}}}


def composed(**build):
    return {"compose.yaml": {"services": {"web": {"image": IMAGE, "build": {"context": ".", **build}}}}}


@pytest.mark.parametrize(
    ("evidence", "expected"),
    [
        ({}, ["Dockerfile.alpine", "dev/build/Dockerfile"]),
        (pipeline(file="./dev/build/Dockerfile"), ["dev/build/Dockerfile"]),
        (pipeline(file="Dockerfile.alpine", tags="acme/shop-base"), ["Dockerfile.alpine", "dev/build/Dockerfile"]),
        (
            pipeline(file="dev/build/Dockerfile") | composed(dockerfile="Dockerfile.alpine"),
            ["Dockerfile.alpine", "dev/build/Dockerfile"],
        ),
        (composed(dockerfile="Dockerfile.${OS:-alpine}"), ["Dockerfile.alpine"]),
        ({"Makefile": f"image:\n\tdocker build -t {IMAGE} \\\n -f Dockerfile.alpine .\n"}, ["Dockerfile.alpine"]),
        ({"Makefile": WITH_VARIABLES, "Dockerfile": DOCKERFILE}, ["Dockerfile.alpine"]),
        (pipeline(file="Dockerfile.alpine") | {"Dockerfile": DOCKERFILE}, ["Dockerfile.alpine"]),
        ({".github/workflows/a.yml": GITHUB, "Dockerfile": DOCKERFILE}, ["Dockerfile.alpine"]),
        (composed(dockerfile="Dockerfile.alpine") | {"Dockerfile": DOCKERFILE}, [None, "Dockerfile.alpine"]),
    ],
)
def test_the_dockerfile_follows_the_evidence_and_the_others_are_named(tmp_path, evidence, expected):
    files = dict.fromkeys(["Dockerfile.alpine", "dev/build/Dockerfile", ".devcontainer/Dockerfile"], DOCKERFILE)
    results = outcomes(tmp_path, SHOP | PYTHON | files | evidence)
    built = [result.get("build", {}).get("containerfile") for result in results]
    assert built == expected
    assert all(file in str(result) for result in results for file in files)


def test_a_recipe_replaces_no_dockerfile_in_silence(tmp_path):
    files = {"docker/api.Dockerfile": DOCKERFILE, "dockerfile.py": "from a import b\ncopy = b\n"}
    app = Application.of(tmp_path, PYTHON | files).init()
    assert "dockerfile.py" not in app.said
    assert (app.status != 0, "--dockerfile docker/api.Dockerfile" in app.said) == (True, True)
    assert "docker/api.Dockerfile: is not built" in app.init("--dockerfile", "none").said
    assert (tmp_path / "shop/Containerfile").exists()


@pytest.mark.parametrize(
    ("dockerfile", "evidence", "expected"),
    [
        (TWO_PROGRAMS, {}, ["web", "jobs"]),
        (TWO_PROGRAMS, pipeline(target="web"), ["web"]),
        (TWO_PROGRAMS, {".gitlab-ci.yml": {"image": {"script": [KANIKO]}}}, ["web"]),
        (TWO_PROGRAMS, {".gitlab-ci.yml": {"variables": {"STAGE": {"value": "web"}}, "a": BY_VARIABLE}}, ["web"]),
        (TWO_PROGRAMS, {"ci.yml": {"variables": [{"name": "STAGE", "value": "web"}], "a": BY_VARIABLE}}, ["web"]),
        (TWO_PROGRAMS, {"a.sh": f"STAGE=${{STAGE}}x\n{BY_VARIABLE}"}, ["web", "jobs"]),
        (f"{DOCKERFILE.replace('slim', 'slim AS web')}FROM web AS jobs\nCMD rq worker\n", {}, ["web", "jobs"]),
        (TWO_PROGRAMS.replace("\nFROM", "\nFROM web AS all\nFROM"), {}, ["web", "all", "jobs"]),
        (f"{DOCKERFILE.replace('slim', 'slim AS app')}FROM app AS test\nCMD pytest\n", {}, ["app"]),
        (f"FROM elixir AS release\n{DOCKERFILE.replace('slim', 'slim AS app')}COPY --from=release /a /a\n", {}, [None]),
    ],
)
def test_the_stage(tmp_path, dockerfile, evidence, expected):
    results = outcomes(tmp_path, {"Dockerfile": dockerfile} | evidence)
    assert [result.get("build", {}).get("target") for result in results] == expected


def staged(*names):
    return "".join(DOCKERFILE.replace("slim", f"slim AS {name}") for name in names)


@pytest.mark.parametrize(
    ("dockerfile", "evidence", "expected"),
    [
        (staged("web", "jobs"), composed(), [None]),
        (staged("web", "jobs"), composed() | pipeline(target="web"), ["web"]),
        (staged("web", "jobs"), composed(target="jobs") | pipeline(target="web"), ["jobs"]),
        (staged("app", "dev"), composed(), ["app"]),
        (staged("prod-web", "prod-jobs", "dev"), composed(), ["prod-web", "prod-jobs"]),
        (staged("prod-web", "prod-jobs"), {}, ["prod-web", "prod-jobs"]),
        (staged("production", "dev"), composed(target="dev"), ["production", "dev"]),
        (staged("live", "production", "dev"), composed(target="dev") | pipeline(target="live"), ["live"]),
        (staged("dev"), composed(), ["dev"]),
        (staged("web") + DOCKERFILE, {}, [None]),
        (staged("dev") + DOCKERFILE, composed(target="dev"), ["1", "dev"]),
    ],
)
def test_no_name_decides_between_the_stages_of_a_service(tmp_path, dockerfile, evidence, expected):
    results = outcomes(tmp_path, {"Dockerfile": dockerfile} | evidence)
    assert [result.get("build", {}).get("target") for result in results] == expected


@pytest.mark.parametrize(
    ("own", "other"),
    [("Dockerfile", "Dockerfile.prod"), ("a/Dockerfile.dev", "a/Dockerfile"), ("dev/Dockerfile", "prod/Dockerfile")],
)
def test_the_dockerfile_of_a_service_follows_the_pipeline_or_is_a_choice(tmp_path, own, other):
    files = {"compose.yaml": {"services": {"web": {"build": {"dockerfile": own}}}}}
    files |= dict.fromkeys((own, other), DOCKERFILE)
    for evidence, expected in (({}, [other, own]), (pipeline(file=other), [other])):
        results = outcomes(tmp_path, files | evidence)
        assert [result.get("build", {}).get("containerfile", "Dockerfile") for result in results] == expected
        assert not any("questions" in result for result in results)


@pytest.mark.parametrize(
    ("build", "error"),
    [({"target": "dev"}, "has no stage `dev`"), ({"context": "a", "dockerfile": "../dev.Dockerfile"}, "is outside")],
)
def test_a_build_that_cannot_work_is_no_choice(tmp_path, build, error):
    files = dict.fromkeys(["Dockerfile", "dev.Dockerfile", "a/Dockerfile"], DOCKERFILE)
    assert error in Application.of(tmp_path, files | composed(**build)).init().said


def test_each_service_gets_a_choice_of_its_own(tmp_path):
    services = {name: {"build": {"context": name, "dockerfile": "Dockerfile.dev"}} for name in ("api", "web")}
    files = {f"{name}/Dockerfile.dev": DOCKERFILE for name in services} | {"compose.yaml": {"services": services}}
    files |= {"api/Dockerfile": staged("one", "two"), "web/Dockerfile": staged("one", "two")}
    app, options = Application.of(tmp_path, files).init(), []
    for line in (1, 1, 1, 2):
        options = shlex.split(app.said.splitlines()[line])[3:]
        app.init(*options)
    builds = [app.score(name)["metadata"]["slipway"]["build"] for name in services]
    assert builds == [{"target": "one"}, {"target": "two"}]
    assert all("Nothing changed" in app.init(*again).said for again in (options, ()))
    assert "name one of api, web" in app.init("--stage", "ap=one").said


def test_several_compose_files_for_production_are_a_choice(tmp_path):
    builds = {"compose.prod.yaml": "web", "docker-compose.production.yml": "jobs"}
    files = {file: composed(target=target)["compose.yaml"] for file, target in builds.items()}
    results = outcomes(tmp_path, files | {"Dockerfile": TWO_PROGRAMS})
    assert [result["build"]["target"] for result in results] == ["web", "jobs"]


@pytest.mark.slow
@pytest.mark.usefixtures("programs")
def test_each_values_file_that_is_passed_over_is_named_with_its_option(tmp_path):
    candidates = {"ops/live.yaml": "open: false\na: 1\nb: 2", "ops/values-prod.yaml": "a: 1"}
    others = {"mkdocs.yml": "site_name: a", "compose.prod.yaml": composed()["compose.yaml"]}
    others |= pipeline() | {".github/workflows/lint.yml": "open: 1\njobs: {}"}
    app = Application.of(tmp_path, CHART | candidates | others).init()
    assert sorted(re.findall(r"repeat init with --values (\S+)", app.said)) == list(candidates)
    (tmp_path / "shop/score.yaml").unlink()
    written = app.init("--values", "ops/live.yaml").score()["metadata"]["slipway"]["manifests"]
    assert written["variants"]["prod"]["values"] == ["ops/live.yaml"]


def test_each_file_that_defines_the_same_deployment_is_a_choice(tmp_path):
    files = {f"k8s/{name}.yaml": text(deployment()) for name in "ab"} | {"k8s/service.yaml": text(service())}
    chosen = [result["manifests"]["files"] for result in outcomes(tmp_path, files | {"Dockerfile": DOCKERFILE})]
    assert chosen == [[f"k8s/{name}.yaml", "k8s/service.yaml"] for name in "ab"]


def test_a_stateful_set_may_run_the_application(tmp_path):
    objects = [deployment() | {"kind": "StatefulSet"}, service()]
    for more in ([], [deployment("helper", {"image": "acme/helper"})]):
        [result] = outcomes(tmp_path, {"Dockerfile": DOCKERFILE, "k8s/all.yaml": text(*objects, *more)})
        assert result["manifests"]["image"] == IMAGE


@pytest.mark.parametrize("seed", range(2))
def test_the_ingress_tells_the_main_deployment_whatever_the_names(tmp_path, seed):
    names = random.Random(seed).sample(["api", "metrics", "frontend", "auth", "zoo"], 2)
    objects = [each for name in sorted(names) for each in (deployment(name), service(name))]
    entrance = ingress(backend={"service": {"name": names[0], "port": {"number": 80}}})
    for more, expected in (([entrance], names[:1]), ([], sorted(names))):
        results = outcomes(tmp_path, {"Dockerfile": DOCKERFILE, "k8s/all.yaml": text(*objects, *more)})
        assert [result["manifests"]["main"] for result in results] == expected


@pytest.mark.parametrize(("evidence", "expected"), [({}, ["acme/a", "acme/b"]), (pipeline(tags="acme/b"), ["acme/b"])])
def test_the_image_follows_the_build(tmp_path, evidence, expected):
    objects = [deployment(name, {"image": f"acme/{name}"}) for name in "ab"]
    results = outcomes(tmp_path, {"Dockerfile": DOCKERFILE, "k8s/all.yaml": text(*objects)} | evidence)
    assert [result["manifests"]["image"] for result in results] == expected


@pytest.mark.parametrize(
    ("folders", "script", "expected"),
    [
        (["k8s/non-prod", "k8s/prod"], "", ["k8s/prod"]),
        (["k8s/dev", "k8s/prod-eu", "k8s/prod-us"], "", ["k8s/prod-eu", "k8s/prod-us"]),
        (["deploy/k8s", "deploy/openshift"], "", ["deploy/k8s", "deploy/openshift"]),
        ([".k8s", "old"], "", [".k8s", "old"]),
        ([".k8s", "old"], "kubectl apply -f .k8s/", [".k8s"]),
    ],
)
def test_the_manifests_of_production(tmp_path, folders, script, expected):
    files = {f"{folder}/all.yaml": text(deployment()) for folder in folders}
    results = outcomes(tmp_path, files | {"Dockerfile": DOCKERFILE, "deploy.sh": script})
    assert [result["manifests"]["files"] for result in results] == expected
    assert all(folder in str(result) for result in results for folder in folders)


def test_manifests_count_in_any_style_and_others_are_named(tmp_path):
    settings = thing("ConfigMap", "settings", data={"a": "b"})
    files = {"k8s/a.json": json.dumps(deployment()), "k8s/b.yaml": json.dumps(service()), "Dockerfile": DOCKERFILE}
    files |= {"docs/k8s/c.yaml": text(deployment()), "k8s/d.yaml.j2": text(settings), "k8s/notes.yaml": "a: 1"}
    (result,) = outcomes(tmp_path, files)
    assert result["manifests"]["files"] == ["k8s/a.json", "k8s/b.yaml"]
    assert all(path in result["said"] for path in ("docs/k8s", "k8s/d.yaml.j2", "k8s/notes.yaml"))


@pytest.mark.slow
@pytest.mark.usefixtures("programs")
@pytest.mark.parametrize(
    ("names", "script", "expected"),
    [
        (["chart/values-non-prod.yaml", "chart/Values.Prod.yaml"], "", ["chart/Values.Prod.yaml"]),
        (["env/production.yaml", "chart/ci/values.yaml"], "", ["env/production.yaml"]),
        (["chart/prod-eu.yaml", "chart/prod-us.yaml"], "", ["chart/prod-eu.yaml", "chart/prod-us.yaml", "chart"]),
        (["chart/live.yaml"], "", ["chart/live.yaml", "chart"]),
        (["a.yaml", "b.yaml", "c.yaml"], TWO_COMMANDS, ["a.yaml, b.yaml", "a.yaml, c.yaml", "chart"]),
        (["chart/a.yaml", "chart/prod.yaml"], "-f chart/a.yaml -f chart/prod.yaml", ["chart/a.yaml, chart/prod.yaml"]),
        (["a.yaml", "e/prod/b.yaml", "e/qa/b.yaml"], '-f a.yaml -f "e/$1/b.yaml"', ["a.yaml, e/prod/b.yaml"]),
        (["e/live.yaml", "e/qa.yaml"], "-f $TOP/e/$TO.yaml", ["e/live.yaml", "chart"]),
    ],
)
def test_the_values_of_production(tmp_path, names, script, expected):
    files = CHART | dict.fromkeys(names, "open: false\n") | {"deploy.sh": f"helm upgrade shop chart {script}"}
    results = outcomes(tmp_path, files)
    assert len(results) == len(expected)
    for result, values in zip(results, expected, strict=True):
        assert f"the routes follow {values}," in result["said"] or "variants" not in result["manifests"]
        assert all(name in str(result) for name in names)


@pytest.mark.slow
@pytest.mark.usefixtures("programs")
@pytest.mark.parametrize(
    ("name", "script"),
    [
        ("ops/values-prod.yaml", ""),
        ("ops/prod.yaml", "cd ops\nhelm upgrade shop ./chart -f all.yaml -f prod.yaml"),
        ("ops/prod.yaml", "cd ops/chart\nhelm upgrade shop . -f ../all.yaml -f ../prod.yaml"),
    ],
)
def test_values_beside_a_chart_count_without_a_default(tmp_path, name, script):
    files = {path.replace("chart/", "ops/chart/"): content for path, content in CHART.items()}
    files |= {"ops/chart/templates/a.yaml": "# {{ .Values.size }}", "deploy.sh": script}
    (result,) = outcomes(tmp_path, files | dict.fromkeys([name, "ops/all.yaml"], "size: 2"))
    assert result["manifests"]["variants"]["prod"]["values"] == [*(["ops/all.yaml"] if script else []), name]


@pytest.mark.slow
@pytest.mark.usefixtures("programs")
def test_an_application_of_argo_cd_gives_the_values_in_its_order(tmp_path):
    source = {"repoURL": "a", "path": "chart", "helm": {"valueFiles": ["../ops/all.yaml", "$values/ops/prod.yaml"]}}
    files = dict.fromkeys(["ops/all.yaml", "ops/prod.yaml"], "open: false")
    files |= {"argo/a.yaml": text(thing("Application", "a", spec={"source": source}))}
    (result,) = outcomes(tmp_path, CHART | files)
    assert result["manifests"]["variants"]["prod"]["values"] == ["ops/all.yaml", "ops/prod.yaml"]


@pytest.mark.slow
@pytest.mark.usefixtures("programs")
def test_the_advice_for_a_required_value_names_the_files_that_may_have_it(tmp_path):
    files = {"ops/eu.yaml": "region: eu", "chart/templates/a.yaml": '# {{ required "a region" .Values.region }}'}
    app = Application.of(tmp_path, CHART | files).init()
    written = app.init(*shlex.split(app.said.splitlines()[-2])[3:]).score()["metadata"]["slipway"]["manifests"]
    assert written["values"] == ["ops/eu.yaml"]


@pytest.mark.slow
@pytest.mark.usefixtures("programs")
def test_init_omits_a_foreign_kind_behind_a_lookup_and_prints_the_waiver_for_others(tmp_path):
    objects = text(thing("ServiceMonitor", "a", "monitoring.coreos.com/v1"), thing("ConfigMap", "b"))
    files = {"chart/templates/a.yaml": '{{ if lookup "v1" "Namespace" "" "a" }}\n' + objects + "{{ end }}"}
    app = Application.of(tmp_path, CHART | files).init()
    assert app.score()["metadata"]["slipway"]["manifests"]["omit"] == ["ServiceMonitor/a"]
    assert re.findall(r"empty_lookup: \[(.*)\]", app.said) == ["ConfigMap/b"]


@pytest.mark.slow
@pytest.mark.usefixtures("programs")
@pytest.mark.parametrize("place", ["", "dev/chart/"])
def test_the_place_of_a_chart_does_not_change_its_values(tmp_path, place):
    files = {name.replace("chart/", place): content for name, content in CHART.items()}
    files |= {f"{place}values-prod.yaml": "open: false", ".github/prod.yml": "jobs: {}"}
    (result,) = outcomes(tmp_path, files)
    assert f"the routes follow {place}values-prod.yaml," in result["said"]


@pytest.mark.slow
@pytest.mark.usefixtures("programs")
def test_the_advice_for_a_required_value_keeps_the_values_of_production(tmp_path):
    files = {"chart/values-prod.yaml": "open: false", "chart/values-qa.yaml": "open: true"}
    files |= {"chart/templates/a.yaml": '# {{ required "a tag" .Values.tag }}'}
    app = Application.of(tmp_path, CHART | files).init()
    _, _, _, *options = shlex.split(app.said.splitlines()[-1].replace("FILE", "more.yaml"))
    (tmp_path / "shop/more.yaml").write_text("tag: any")
    written = app.init(*options).score()["metadata"]["slipway"]["manifests"]
    assert written["variants"]["prod"]["values"] == ["chart/values-prod.yaml", "more.yaml"]
    assert written["variants"]["qa"]["values"] == ["more.yaml", "chart/values-qa.yaml"]
    assert written["values"] == ["more.yaml"]


@pytest.mark.slow
@pytest.mark.usefixtures("programs")
@pytest.mark.parametrize(("names", "expected"), [(["prod-eu", "prod-us", "dev"], 2), (["staging", "live"], 1)])
def test_the_overlay_of_production(tmp_path, names, expected):
    overlays = {f"k8s/{name}/kustomization.yaml": "resources: [../base]\n" for name in names}
    results = outcomes(tmp_path, BASE | overlays | {"Dockerfile": DOCKERFILE})
    chosen = [result["manifests"]["kustomize"] for result in results]
    assert chosen == (["k8s/prod-eu", "k8s/prod-us"] if expected == 2 else ["k8s/live"])


def asked(tmp_path, main, files=None):
    server = [deployment("store", {"image": "postgres:17"}), service("store")]
    app = Application.of(tmp_path, {"Dockerfile": DOCKERFILE, "k8s/all.yaml": text(*main, *server), **(files or {})})
    return " ".join(question.text for question in questions.read(app.init().score()["metadata"]))


@pytest.mark.parametrize(
    ("container", "names_it"),
    [
        ({"image": "busybox", "command": ["sh", "-c", "until nslookup store; do sleep 1; done"]}, True),
        ({"image": "acme/wait", "env": [{"name": "FOR", "value": "store.default.svc:5432"}]}, True),
        ({"image": IMAGE, "command": ["pg_isready", "-h", "store"]}, True),
        ({"image": IMAGE, "command": ["./wait.sh"]}, True),
        ({"image": "busybox", "volumeMounts": [{"name": "settings", "mountPath": "/etc/a"}]}, True),
        ({"image": IMAGE, "command": ["fill", "store"], "env": [{"name": "DB_HOST", "value": "store"}]}, False),
    ],
)
def test_each_container_that_names_a_replaced_server_is_a_question(tmp_path, container, names_it):
    volumes = [{"name": "settings", "configMap": {"name": "settings"}}]
    main = deployment(pod={"initContainers": [{"name": "first", **container}], "volumes": volumes})
    settings = thing("ConfigMap", "settings", data={"a.ini": "host = store\n"})
    texts = asked(tmp_path, [main, settings], {"wait.sh": "nc -z store 5432\n"})
    assert ("container first of Deployment/shop call the old postgres" in texts) == names_it


def test_a_password_in_a_variable_needs_no_edit(tmp_path):
    given = {"DB_HOST": "store", "DB_PASSWORD": "Tr0ub4dor", "STRIPE_SECRET": "Corr3ctHorse"}
    asked(tmp_path, [deployment(container={"env": [{"name": name, "value": value} for name, value in given.items()]})])
    assert Application(tmp_path).score()["metadata"]["slipway"]["secrets"] == ["STRIPE_SECRET"]


def test_the_password_of_another_image_does_not_replace_a_plain_variable(tmp_path):
    search = deployment("search", {"image": "acme/search", "env": [{"name": "PASSWORD", "value": "Corr3ctHorse"}]})
    asked(tmp_path, [deployment(container={"env": [{"name": "PASSWORD", "value": ""}]}), search])
    assert Application(tmp_path).score()["metadata"]["slipway"]["secrets"] == ["PASSWORD_OF_SEARCH_APP"]


def test_a_pod_of_the_manifests_that_migrates_at_its_start_is_a_question(tmp_path):
    main = deployment(container={"command": ["./start.sh"]})
    texts = asked(tmp_path, [main], {"start.sh": "alembic upgrade head\ngunicorn a"})
    assert "`alembic upgrade head` at its start" in texts


@pytest.mark.parametrize("is_ignored", [False, True])
def test_the_recipe_keeps_committed_static_files(tmp_path, is_ignored):
    files = {"requirements.txt": "django==5\nwhitenoise==6\n", "manage.py": "", "out/staticfiles.json": "{}"}
    app = Application.of(tmp_path, files | {".gitignore": "out" if is_ignored else ""})
    repository(tmp_path)
    app.init()
    assert ("collectstatic" in (tmp_path / "shop/Containerfile").read_text()) == is_ignored


def from_the_secret(name):
    return {"name": name, "valueFrom": {"secretKeyRef": {"name": "store", "key": "password"}}}


def with_a_server(tmp_path, *more):
    main = deployment(container={"env": [{"name": "DB_HOST", "value": "store"}, from_the_secret("DB_PASSWORD")]})
    server = deployment("store", {"image": "postgres:17", "env": [from_the_secret("POSTGRES_PASSWORD")]})
    manifests = text(main, server, service("store"), *more)
    return Application.of(tmp_path, {"Dockerfile": DOCKERFILE, "k8s/all.yaml": manifests}).init()


def repeated(app, option):
    """Follow the printed advice with this option."""
    options = re.search(rf"repeat init with (--manifests \S+ {option} \S+)", app.said)[1].split()
    (app.project / "shop/score.yaml").unlink()
    score = app.init(*options).score()
    assert "Nothing changed" in app.init(*options).said
    return score


def test_a_bundled_database_may_stay_and_shares_its_password(tmp_path):
    app = with_a_server(tmp_path)
    assert app.score()["resources"]["db"] == {"type": "postgres"}
    ours = repeated(app, "--keep")["metadata"]["slipway"]
    assert (ours["manifests"]["omit"], ours["secrets"]) == (["Secret/store"], ["DB_PASSWORD"])


def test_a_database_stays_for_another_image_that_calls_it(tmp_path):
    token = {"name": "TOKEN", "valueFrom": {"secretKeyRef": {"name": "search", "key": "token"}}}
    search = deployment("search", {"image": "acme/search", "env": [{"name": "FROM", "value": "store"}, token]})
    app = with_a_server(tmp_path, search, service("search"))
    ours = app.score()["metadata"]["slipway"]
    assert (ours["manifests"]["omit"], ours["secrets"]) == (["Secret/store", "Secret/search"], ["DB_PASSWORD", "TOKEN"])
    assert repeated(app, "--skip")["resources"]["db"] == {"type": "postgres"}


def test_a_workload_that_the_team_builds_runs_no_published_image_unasked(tmp_path):
    files = {"k8s/all.yaml": text(deployment(), deployment("api", {"image": "acme/api"}))}
    app = Application.of(tmp_path, files | dict.fromkeys(["Dockerfile", "api/Dockerfile"], DOCKERFILE)).init()
    assert app.score()["metadata"]["slipway"]["manifests"]["omit"] == ["Deployment/api"]
    app.said = app.said.replace("--keep NAME", "--keep api")
    assert "omit" not in repeated(app, "--keep")["metadata"]["slipway"]["manifests"]


def applying(job):
    return {"jobs": {job: {"steps": [{"run": "kubectl apply -f one"}]}}}


@pytest.mark.parametrize(
    ("evidence", "expected"),
    [
        ({".github/workflows/ci.yml": applying("ship")}, ["one"]),
        ({".github/workflows/ci.yml": applying("e2e")}, ["one", "two"]),
        ({".github/workflows/test.yml": applying("all")}, ["one", "two"]),
        ({"check.sh": "helm lint one"}, ["one", "two"]),
        ({"argo/a.yaml": text(thing("Application", "a", spec={"source": {"repoURL": "a", "path": "two"}}))}, ["two"]),
    ],
)
def test_only_a_deployment_that_is_no_test_is_evidence(tmp_path, evidence, expected):
    files = {f"{folder}/all.yaml": text(deployment()) for folder in ("one", "two")} | {"Dockerfile": DOCKERFILE}
    assert [result["manifests"]["files"] for result in outcomes(tmp_path, files | evidence)] == expected


def test_fixtures_are_not_named_but_an_environment_for_tests_is(tmp_path):
    others = dict.fromkeys(["tests/a/b.yaml", "lib/testdata/c.yaml", "k8s/test/d.yaml"], text(deployment()))
    (result,) = outcomes(tmp_path, SHOP | others | {"Dockerfile": DOCKERFILE})
    assert [path in result["said"] for path in ("tests/a", "lib/testdata", "k8s/test")] == [False, False, True]


@pytest.mark.parametrize(
    "image",
    ["${IMAGE}", "$IMAGE", "${IMAGE}:${TAG}", "${REGISTRY}/shop:$TAG", "<IMAGE>", "__IMAGE__", "%REGISTRY%/shop:%TAG%"],
)
def test_a_placeholder_for_the_built_image_needs_no_edit(tmp_path, image):
    files = {"k8s/all.yaml": text(deployment(container={"image": image}), service()), "Dockerfile": DOCKERFILE}
    app = Application.of(tmp_path, files).init()
    assert app.score()["metadata"]["slipway"]["manifests"]["image"] == image.partition(":")[0]
    assert "one image in all files" not in app.said


def test_a_variable_names_one_image_in_each_spelling_and_ties_it_to_its_build(tmp_path):
    objects = [deployment(container={"image": "${TO}"}), service(), deployment("jobs", {"image": "$TO"})]
    files = dict.fromkeys(["Dockerfile", "Dockerfile.alpine"], DOCKERFILE) | {"k8s/all.yaml": text(*objects)}
    script = "TO=acme/a:$1\ndocker build --push -f Dockerfile.alpine -t $TO ."
    (result,) = outcomes(tmp_path, files | {"deploy.sh": script})
    assert (result["build"], result["manifests"]["main"]) == ({"containerfile": "Dockerfile.alpine"}, "shop")
    assert "omit" not in result["manifests"]


@pytest.mark.parametrize(("value", "is_refused"), [("__LEVEL__", True), ("$HOME <B>", False)])
def test_only_a_placeholder_in_the_form_of_the_image_is_refused(tmp_path, value, is_refused):
    main = deployment(container={"image": "__IMAGE__", "args": [value]})
    app = Application.of(tmp_path, {"k8s/all.yaml": text(main), "Dockerfile": DOCKERFILE}).init()
    assert (app.status, "write the value of" in app.said) == (0, is_refused)


def test_a_placeholder_in_several_files_may_stand_for_several_images(tmp_path):
    own = {"image": "${IMAGE}"}
    files = {"k8s/a.yaml": text(deployment(container=own), service()), "k8s/b.yaml": text(deployment("jobs", own))}
    app = Application.of(tmp_path, files | {"Dockerfile": DOCKERFILE}).init()
    assert "Is ${IMAGE} one image in all files?" in str(app.score()["metadata"]["slipway"]["questions"])


@pytest.mark.parametrize(
    ("more", "others"),
    [
        ({"env": [{"name": "A", "value": "${LEVEL}"}]}, []),
        ({"args": ["--image=${IMAGE}"]}, []),
        ({"envFrom": [{"configMapRef": {"name": "a"}}]}, [thing("ConfigMap", "a", data={"A": "$LEVEL"})]),
    ],
)
def test_a_further_placeholder_is_refused(tmp_path, more, others):
    main = deployment(container={"image": "${IMAGE}", **more})
    app = Application.of(tmp_path, {"k8s/all.yaml": text(main, *others), "Dockerfile": DOCKERFILE}).init()
    assert "has a placeholder with `$` besides the image" in app.said
    with pytest.raises(InvalidInput, match="has a placeholder"):
        app.score()


@pytest.mark.parametrize(("image", "more"), [("${IMAGE}:${TAG}", {}), ("<image>", {"Dockerfile": DOCKERFILE})])
def test_an_image_that_nothing_fills_is_named_with_its_file(tmp_path, image, more):
    app = Application.of(tmp_path, {"k8s/all.yaml": text(deployment(container={"image": image})), **more}).init()
    assert (app.status, f"k8s/all.yaml: Deployment/shop has the image `{image}`" in app.said) == (2, True)
    assert not more or app.init("--manifests", "none").score()


@pytest.mark.parametrize("image", ["ghcr.io/acme/keycloak", "ghcr.io/acme/postgres"])
def test_a_team_may_build_its_own_version_of_a_known_server(tmp_path, image):
    files = {"k8s/all.yaml": text(deployment(container={"image": image})), "Dockerfile": DOCKERFILE}
    app = Application.of(tmp_path, files).init("--manifests", "k8s")
    score = app.init(*shlex.split(app.said.splitlines()[-1])[3:]).score()
    assert score["metadata"]["slipway"]["manifests"] == {"files": "k8s", "image": image}


@pytest.mark.parametrize(
    ("variable", "is_asked"),
    [
        (from_the_secret("DATABASE_URL"), True),
        ({"name": "PGHOST", "value": "db.acme.com"}, True),
        ({"name": "DATABASE_URL", "value": "sqlite:////data/a.db"}, False),
    ],
)
def test_a_start_that_migrates_a_database_outside_is_a_question(tmp_path, variable, is_asked):
    main = deployment(container={"command": ["./start.sh"], "env": [variable]})
    files = {"Dockerfile": DOCKERFILE, "k8s/all.yaml": text(main), "start.sh": "alembic upgrade head\ngunicorn a"}
    assert ("`alembic upgrade head` at its start" in Application.of(tmp_path, files).init().said) == is_asked


def test_a_workload_is_kept_without_a_further_option(tmp_path):
    app = with_a_server(tmp_path)
    (tmp_path / "shop/score.yaml").unlink()
    assert "db" not in app.init("--keep", "store").score().get("resources", {})
    assert "Deployment/store: runs its published image" in app.said


@pytest.mark.parametrize(("primary", "resources"), [("store", ["db"]), ("elsewhere", ["db", "second"])])
def test_only_a_replica_shares_the_resource_of_another_server(tmp_path, primary, resources):
    second = deployment("second", {"image": "postgres:17", "env": [{"name": "PRIMARY_HOST", "value": primary}]})
    assert list(with_a_server(tmp_path, second, service("second")).score()["resources"]) == resources


def test_a_written_password_of_a_kept_server_needs_no_edit(tmp_path):
    main = deployment(container={"env": [{"name": "MONGO_URL", "value": "mongodb://root:Xk29vmQp71@store/a"}]})
    server = deployment("store", {"image": "mongo:7", "env": [{"name": "ROOT_PASSWORD", "value": "Xk29vmQp71"}]})
    app = Application.of(tmp_path, {"Dockerfile": DOCKERFILE, "k8s/all.yaml": text(main, server, service("store"))})
    assert sorted(app.init().score()["metadata"]["slipway"]["secrets"]) == ["MONGO_URL", "ROOT_PASSWORD"]
