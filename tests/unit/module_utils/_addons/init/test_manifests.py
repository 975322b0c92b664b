# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``init`` names a team's chart, overlay or manifests, and the first check takes the result."""

import random
import shlex
import shutil

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import fetch
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import questions
from support.application import DOCKERFILE, Application
from support.own_manifests import IMAGE, MARKET, check, deployment, render, repository, thing
from support.secret_readers import assert_kept_apart, generated
from support.team_objects import ingress, service, text

NGINX = "nginx.ingress.kubernetes.io"


def init(folder, *objects, files=None, options=()):
    own = {"k8s/all.yaml": text(*objects)} if objects else {}
    return Application.of(folder, {"Dockerfile": DOCKERFILE, **own, **(files or {})}).init(*options)


def key(score):
    return score["metadata"]["slipway"]["manifests"]


def topics(app):
    """Return them, after the first check has taken each answer."""
    score = app.score()
    asked = questions.read(score["metadata"])
    for answer in [answer for question in asked for answer in question.answers if answer.lines]:
        (app.project / "shop/score.yaml").write_text(yaml.safe_dump(questions.merged(score, answer.lines)))
        app.score()
    return sorted(question.topic.value for question in asked)


def test_an_open_ingress_becomes_a_route_without_a_question(tmp_path):
    app = init(tmp_path, deployment(), service(), ingress({"cert-manager.io/cluster-issuer": "a"}, path="/shop"))
    score = app.score()
    assert key(score) == {"files": "k8s", "image": IMAGE, "omit": ["Ingress/shop"]}
    assert score["service"]["ports"] == {"web": {"port": 80, "targetPort": 8000}}
    assert score["resources"]["web"]["params"] == {"host": "${resources.dns.host}", "port": "web", "path": "/shop"}
    assert (list(score["containers"]), topics(app)) == (["app"], [])
    assert "Nothing changed" in app.init().said


def test_the_rewrite_of_a_prefix_is_carried_over(tmp_path):
    app = init(tmp_path, deployment(), service(), ingress({f"{NGINX}/rewrite-target": "/$2"}, path="/api(/|$)(.*)"))
    params = app.score()["resources"]["web"]["params"]
    assert (params["path"], params["rewrite"], topics(app)) == ("/api", "/", [])


@pytest.mark.parametrize(
    "objects",
    [
        [service(), ingress({f"{NGINX}/whitelist-source-range": "10.0.0.0/8"})],
        [service(), ingress({"example.org/of-tomorrow": "x"})],
        [service(), ingress({f"{NGINX}/rewrite-target": "/"})],
        [service(), ingress({"kubernetes.io/ingress.class": "nginx-internal"})],
        [service(), ingress(spec={"ingressClassName": "alb"})],
        [service(), ingress(host="shop.internal")],
        [service(), ingress(pathType="Exact")],
        [service(), ingress(path="/a.*")],
        [service(), thing("HTTPRoute", "a", spec={"rules": [{"backendRefs": [{"name": "shop", "port": 80}]}]})],
        [service(type="NodePort")],
        [service(type="LoadBalancer", loadBalancerSourceRanges=["10.0.0.0/8"])],
        [service(), ingress(), thing("AuthorizationPolicy", "a")],
    ],
)
def test_all_that_may_restrict_access_is_a_question(tmp_path, objects):
    assert topics(init(tmp_path, deployment(), *objects)) == ["exposure"]


def entrance(name, host, path, backend):
    to = {"service": {"name": backend, "port": {"number": 80}}}
    made = ingress(host=host, path=path, backend=to)
    made["metadata"]["name"] = name
    return made


@pytest.mark.parametrize("seed", range(12))
def test_routes_without_a_question_let_in_only_requests_that_each_host_let_in(tmp_path, seed):
    dice = random.Random(seed)
    hosts = ["a.example.com", "b.example.com"][: dice.randint(1, 2)]
    places = [(host, path) for host in hosts for path in dice.sample(["/", "/api", "/api/admin"], 2)]
    backends = {place: dice.choice(["shop", "shop", "deny"]) for place in places}
    entrances = [entrance(f"i{number}", *place, to) for number, (place, to) in enumerate(backends.items())]
    app = init(tmp_path, deployment(), service(), *entrances)
    resources = app.score().get("resources", {}).values()
    routes = [each["params"].get("path", "/") for each in resources if each["type"] == "route"]

    def reached(host, request):
        fitting = [path for other, path in backends if other == host and request.startswith(path)]
        return bool(fitting) and backends[host, max(fitting, key=len)] == "shop"

    own_hosts = {host for (host, _), backend in backends.items() if backend == "shop"}
    routed = [request for request in ("/x", "/api/x", "/api/admin/x") if request.startswith(tuple(routes))]
    is_safe = all(reached(host, request) for host in own_hosts for request in routed)
    assert is_safe or "exposure" in topics(app)


def test_other_rewrites_for_each_host_are_a_question(tmp_path):
    targets = {f"{name}.example.com": {f"{NGINX}/rewrite-target": f"/{name}/$2"} for name in ("a", "b")}
    tenants = [ingress(target, host=host, path="/x(/|$)(.*)") for host, target in targets.items()]
    tenants[1]["metadata"]["name"] = "other"
    assert topics(init(tmp_path, deployment(), service(), *tenants)) == ["exposure"]


def test_a_redirect_is_named_and_gets_the_waiver_that_its_release_needs(tmp_path):
    rule = {"filters": [{"type": "RequestRedirect", "requestRedirect": {"hostname": "example.com"}}]}
    redirect = thing("HTTPRoute", "www", spec={"hostnames": ["www.example.com"], "rules": [rule]})
    app = init(tmp_path, deployment(), service(), ingress(), redirect)
    assert ("gets no route for www.example.com/" in " ".join(app.said.split()), topics(app)) == (True, ["exposure"])
    assert "{dropped_guard: [RequestRedirect]}" in app.said


def two_programs(folder, first, second, *more):
    """The folders ``first`` and ``second`` build the images of the Deployments web and api."""
    programs = [deployment(name, {"image": f"acme/blog-{name}"}) for name in ("web", "api")]
    files = {"k8s/all.yaml": text(*programs, service("web"), service("api"), *more)}
    app = Application.of(folder, files | {f"{name}/Dockerfile": DOCKERFILE for name in (first, second)})
    repository(folder)
    return app


def test_no_image_is_guessed_for_a_folder_with_another_name(tmp_path):
    app = two_programs(tmp_path, "client", "server")
    before = app.files()
    assert "shop/client --manifests ../k8s" in app.init().said
    assert "--image docker.io/acme/blog-api" in app.init("--manifests", "../k8s", folder="shop/client").said
    assert "takes one of" in app.init("--manifests", "../k8s", "--image", "acme/x", folder="shop/client").said
    assert app.files() == before
    for folder, name in {"client": "web", "server": "api"}.items():
        app.init("--manifests", "../k8s", "--image", f"acme/blog-{name}", folder=f"shop/{folder}")
        score = app.score(folder)
        assert (score["metadata"]["name"], key(score)["image"]) == (name, f"acme/blog-{name}")


@pytest.mark.parametrize(("folder", "image"), [("2048", "acme/game-2048"), ("Score_Board", "acme/game-score-board")])
def test_a_folder_finds_its_image_although_no_service_could_have_its_name(tmp_path, folder, image):
    programs = deployment("game", {"image": image}), deployment("api", {"image": "acme/game-api-12048"})
    manifests = text(*programs, service("game"), service("api"))
    app = Application.of(tmp_path, {"k8s/all.yaml": manifests, f"{folder}/Dockerfile": DOCKERFILE})
    repository(tmp_path)
    app.init("--manifests", "../k8s", folder=f"shop/{folder}")
    assert key(app.score(folder))["image"] == image


@pytest.mark.parametrize(("host_of_api", "expected"), [("blog.example.com", "blog"), ("api.example.com", None)])
def test_services_that_had_one_host_keep_it(tmp_path, host_of_api, expected):
    entrances = entrance("web", "blog.example.com", "/", "web"), entrance("api", host_of_api, "/api", "api")
    app = two_programs(tmp_path, "web", "api", *entrances)
    for folder in ("web", "api"):
        score = app.init("--manifests", "../k8s", folder=f"shop/{folder}").score(folder)
        assert score["resources"]["dns"].get("id") == expected
        assert "exposure" not in [question.topic.value for question in questions.read(score["metadata"])]


def test_dockerfiles_with_the_names_of_images_are_used_or_named(tmp_path):
    programs = [deployment(name, {"image": f"acme/chat-{name}"}) for name in ("api", "worker")]
    files = {f"Dockerfile.{name}": DOCKERFILE for name in ("api", "worker")}
    app = Application.of(tmp_path, files | {"k8s/all.yaml": text(*programs, service("api")), "main.py": ""}).init()
    assert app.score()["metadata"]["slipway"]["build"] == {"containerfile": "Dockerfile.api"}
    assert "Dockerfile.worker: is not built" in app.said


def test_a_dockerfile_with_another_suffix_builds_no_service(tmp_path):
    files = {"Dockerfile.test": DOCKERFILE, "k8s/all.yaml": text(deployment())}
    assert Application.of(tmp_path, files).init().score()["containers"]["app"]["image"] == f"{IMAGE}:1"


def test_an_address_with_the_old_namespace_is_named_and_gets_no_egress(tmp_path):
    address = {"env": [{"name": "SELF", "value": "http://shop.notes.svc.cluster.local"}]}
    said = " ".join(init(tmp_path, deployment(container=address), service()).said.split())
    assert ("call it in the namespace notes" in said, "egress" in said) == (True, False)


def test_a_bundled_database_becomes_a_resource_and_no_password_is_copied(tmp_path):
    def entry(name):
        return {"name": name, "valueFrom": {"secretKeyRef": {"name": "db", "key": name}}}

    values = {"STORE": "postgres://shop:Tr0ub4dor@pg:5432/shop", "STRIPE_KEY": "Corr3ctHorse"}
    database = [deployment("pg", {"image": "postgres:17"}), service("pg"), thing("Secret", "db", stringData=values)]
    main = deployment(container={"env": list(map(entry, values))})
    app = init(tmp_path, main, files={"k8s/db.yaml": text(*database)})
    score = app.score()
    assert key(score)["files"] == "k8s"
    assert score["containers"]["app"]["variables"] == {"STORE": "${resources.db.uri}"}
    assert (score["metadata"]["slipway"]["secrets"], topics(app)) == (["STRIPE_KEY"], ["data"])
    assert not any(word in f"{score}{app.said}" for word in ("Tr0ub4dor", "Corr3ctHorse"))


def test_a_job_is_omitted_and_asked_about_but_another_image_stays(tmp_path):
    job = thing("Job", "fill", spec={"template": deployment(container={"command": ["fill"]})["spec"]["template"]})
    app = init(tmp_path, deployment("api", {"image": "ghcr.io/acme/api"}), deployment(), job)
    assert key(app.score())["omit"] == ["Job/fill"]
    assert (topics(app), "Deployment/api: runs its published image" in app.said) == (["data"], True)


@pytest.mark.parametrize(("command", "expected"), [("alembic upgrade head", []), ("alembic downgrade base", ["data"])])
def test_only_a_hook_with_a_known_migration_stays(tmp_path, command, expected):
    template = deployment(container={"command": command.split()})["spec"]["template"]
    job = thing("Job", "up", "batch/v1", spec={"template": template})
    job["metadata"]["annotations"] = {"helm.sh/hook": "pre-upgrade"}
    app = init(tmp_path, deployment(), job)
    assert ("omit" in key(app.score()), topics(app)) == (bool(expected), expected)


FLUSH = ["python", "manage.py", "flush", "--noinput"]


@pytest.mark.parametrize(
    ("container", "pod", "image"),
    [
        ({}, {}, 'ENTRYPOINT ["./entry.sh"]'),
        ({}, {}, f"CMD {' '.join(FLUSH)} && gunicorn a"),
        ({"args": FLUSH}, {}, ""),
        ({"lifecycle": {"postStart": {"exec": {"command": FLUSH}}}}, {}, ""),
        ({}, {"initContainers": [{"name": "first", "image": f"{IMAGE}:1", "command": FLUSH}]}, ""),
    ],
)
def test_an_unknown_step_of_a_pod_is_asked_about_once(tmp_path, container, pod, image):
    files = {"Dockerfile": DOCKERFILE + image, "entry.sh": f'{" ".join(FLUSH)}\nexec "$@"\n'}
    sharing = [deployment("jobs")] if image else []
    app = init(tmp_path, deployment(container=container, pod=pod), *sharing, files=files)
    (question,) = questions.read(app.score()["metadata"])
    assert f"`{' '.join(FLUSH)}`" in question.evidence
    assert "can't leave it out" in question.evidence


@pytest.mark.parametrize(("command", "expected"), [("flask run --debug", ["debug"]), ("gunicorn a", [])])
def test_the_command_of_the_files_replaces_that_of_the_image(tmp_path, command, expected):
    files = {"Dockerfile": f"{DOCKERFILE}CMD {' '.join(FLUSH)}"}
    assert topics(init(tmp_path, deployment(container={"command": command.split()}), files=files)) == expected


def test_a_secret_whose_keys_are_unknown_is_a_question(tmp_path):
    assert topics(init(tmp_path, deployment(container={"envFrom": [{"secretRef": {"name": "a"}}]}))) == ["keys"]


def test_the_advice_for_another_build_replaces_the_service_and_names_git(tmp_path):
    files = {"a/Dockerfile": DOCKERFILE, "b/Dockerfile": DOCKERFILE, "k8s/a.yaml": text(deployment())}
    app = Application.of(tmp_path, files)
    assert "../k8s --name shop" in app.init().said
    assert "git init" in app.init("--manifests", "../k8s", folder="shop/a").said


def test_a_value_for_development_is_a_question(tmp_path):
    assert topics(init(tmp_path, deployment(container={"env": [{"name": "DEBUG", "value": "true"}]}))) == ["debug"]


def test_what_only_the_team_can_change_is_named(tmp_path):
    app = init(tmp_path, deployment(pod={"hostNetwork": True}))
    assert app.status == 0
    assert "k8s/all.yaml:1: Deployment/shop" in app.said
    assert "the first check refuses it" in app.said


def test_folders_of_environments_become_variants(tmp_path):
    files = {f"k8s/{name}/app.yaml": text(deployment()) for name in ("prod", "dev")}
    written = key(init(tmp_path, files=files).score())
    assert written["files"] == "k8s/prod"
    assert written["variants"] == {"dev": {"files": "k8s/dev"}, "prod": {"files": "k8s/prod"}}


def test_options_choose_other_files(tmp_path):
    without = init(tmp_path / "a", deployment(), options=["--manifests", "none"])
    assert list(without.score()["containers"]) == ["web"]
    missing = init(tmp_path / "b", deployment(), options=["--manifests", "gone"])
    assert (missing.status != 0, "there is no" in missing.said) == (True, True)
    broken = init(tmp_path / "c", files={"k8s/a.yaml": text(deployment()) + "a: [\n"})
    assert (broken.status != 0, "--manifests none" in broken.said) == (True, True)


def programs_of(*names):
    return text(*(deployment(name, {"image": f"acme/shop_{name}"}) for name in names))


@pytest.mark.parametrize(
    ("folders", "images"),
    [({"src/my app": "shop"}, ["all"]), ({"vote": "vote", "apps/result": "result"}, ["result", "vote"])],
)
def test_a_build_in_a_subfolder_is_named_with_its_command(tmp_path, folders, images):
    files = {f"{folder}/Dockerfile": DOCKERFILE for folder in folders}
    files |= {f"k8s/{name}/all.yaml": programs_of(*images) for name in ("dev", "prod")}
    app = Application.of(tmp_path, files)
    repository(tmp_path)
    before = app.files()
    commands = [shlex.split(line) for line in app.init().said.splitlines() if "./slipway init" in line]
    assert (app.status != 0, app.files(), len(commands)) == (True, before, len(folders))
    for _, _, folder, *options in commands:
        app.init(*options, folder=folder)
    for folder, name in folders.items():
        score = app.score(folder)
        assert (score["metadata"]["name"], score["containers"]["app"]["image"]) == (name, ".")
        assert key(score)["image"] == f"acme/shop_{name if name in images else images[0]}"
        assert list(key(score)["variants"]) == ["dev", "prod"]


@pytest.mark.parametrize(
    "files",
    [{"build/Dockerfile": DOCKERFILE, "go.mod": ""}, {"build/Dockerfile": "FROM alpine\nCOPY a /\n", "a": ""}],
)
def test_a_dockerfile_in_a_subfolder_may_build_the_whole_folder(tmp_path, files):
    score = Application.of(tmp_path, files | {"k8s/all.yaml": text(deployment())}).init().score()
    assert score["metadata"]["slipway"]["build"] == {"containerfile": "build/Dockerfile"}


def test_a_published_image_never_replaces_a_build_in_silence(tmp_path):
    files = {"a1/Dockerfile": DOCKERFILE, "b1/Dockerfile": DOCKERFILE, "k8s/all.yaml": text(deployment())}
    app = Application.of(tmp_path, files).init()
    assert (app.status != 0, "shop/b1 --manifests ../k8s" in app.said) == (True, True)
    assert app.init("--dockerfile", "none").score()["containers"]["app"]["image"] == f"{IMAGE}:1"
    assert "b1/Dockerfile: is not built" in app.said


@pytest.mark.parametrize(
    ("container", "files", "is_used"),
    [
        ({}, {"app.py": "db = 1"}, False),
        ({"env": [{"name": "STORE", "value": "db:5432"}]}, {}, True),
        ({"args": ["--store=db"]}, {}, True),
        ({}, {"app.py": "connect(host='db')"}, True),
        ({}, {"requirements.txt": "psycopg==3"}, True),
    ],
)
def test_a_server_beside_other_programs_needs_a_sign_of_use(tmp_path, container, files, is_used):
    others = deployment("api", {"image": "acme/api"}), deployment("db", {"image": "postgres:17"}), service("db")
    app = init(tmp_path, deployment(container=container), *others, files=files | {"Dockerfile.api": DOCKERFILE})
    assert ("db" in app.score().get("resources", {}), "data" in topics(app)) == (is_used, is_used)
    assert "Deployment/db" in app.said


@pytest.mark.parametrize("file_of_the_service", ["k8s/all.yaml", "k8s/db-service.yaml"])
def test_the_credential_of_an_omitted_object_needs_no_change(tmp_path, file_of_the_service):
    server = deployment("db", {"image": "postgres:17", "env": [{"name": "POSTGRES_PASSWORD", "value": "Tr0ub4dor"}]})
    objects = {"k8s/all.yaml": [deployment()], "k8s/db.yaml": [server]}
    objects.setdefault(file_of_the_service, []).append(service("db"))
    app = init(tmp_path, files={name: text(*each) for name, each in objects.items()})
    assert (key(app.score())["files"], topics(app)) == ("k8s", ["data"])


def test_the_advice_for_the_memory_of_java_fits_score_yaml(tmp_path):
    app = init(tmp_path, deployment(), files={"pom.xml": ""})
    line, _, _ = " ".join(app.said.split()).partition(" in the container of score.yaml")
    score = app.score()
    score["containers"]["app"] |= yaml.safe_load(line.rpartition("-> ")[2])
    (tmp_path / "shop/score.yaml").write_text(yaml.safe_dump(score))
    assert app.score()["containers"]["app"]["resources"] == {"limits": {"memory": "768Mi"}}


@pytest.fixture
def programs():
    if not all(map(fetch.answers, ("helm", "kustomize"))):
        pytest.skip("Helm and Kustomize can't be downloaded")


@pytest.mark.slow
@pytest.mark.usefixtures("programs")
def test_a_chart_gets_its_variants_and_the_routes_of_production(tmp_path):
    files = {
        "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
        "chart/values-prod.yaml": "public: true\n",
        "chart/templates/app.yaml": text(deployment(), service()),
        "chart/templates/ingress.yaml": "{{ if .Values.public }}\n" + text(ingress()) + "{{ end }}\n",
    }
    score = init(tmp_path, files=files).score()
    assert (key(score)["chart"], key(score)["variants"]) == ("chart", {"prod": {"values": ["chart/values-prod.yaml"]}})
    assert "web" in score["resources"]


@pytest.mark.slow
@pytest.mark.usefixtures("programs")
def test_the_services_of_a_shared_chart_keep_its_addresses(tmp_path):
    app = Application.of(tmp_path, {})
    shutil.copytree(MARKET, tmp_path / "shop")
    repository(tmp_path)
    for folder in ("api", "web"):
        score = app.init("--manifests", "../chart", folder=f"shop/{folder}").score(folder)
        assert (score["metadata"]["name"], key(score)["release"]) == (f"market-{folder}", "market")

    _, _, advice = " ".join(app.said.split()).partition("add here under `resources`: ")
    score["resources"] |= yaml.safe_load(advice.partition(". ")[0])
    (tmp_path / "shop/web/score.yaml").write_text(yaml.safe_dump(score))
    warnings = check(*({"source": str(tmp_path / item["source"])} for item in app.items())).warnings
    assert not [warning for warning in warnings if "no such Service" in warning]


@pytest.mark.parametrize(("options", "name"), [((), "shop-api"), (("--name", "mine"), "mine")])
def test_a_service_of_shared_files_is_named_like_its_service_unless_a_name_is_given(tmp_path, options, name):
    objects = deployment(), deployment("shop-api", {"image": "acme/api"}), service("shop-api")
    app = Application.of(tmp_path, {"k8s/all.yaml": text(*objects), "api/Dockerfile": DOCKERFILE})
    repository(tmp_path)
    score = app.init("--manifests", "../k8s", *options, folder="shop/api").score("api")
    assert (score["metadata"]["name"], key(score)["image"], "release" in key(score)) == (name, "acme/api", False)


@pytest.mark.slow
@pytest.mark.usefixtures("programs")
def test_the_overlay_of_production_is_the_usual_one(tmp_path):
    files = {"k8s/base/app.yaml": text(deployment()), "k8s/base/kustomization.yaml": "resources: [app.yaml]\n"}
    files |= {f"k8s/{name}/kustomization.yaml": "resources: [../base]\n" for name in ("dev", "production")}
    written = key(init(tmp_path, files=files).score())
    assert (written["kustomize"], list(written["variants"])) == ("k8s/production", ["dev", "production"])


@pytest.mark.parametrize("seed", [0, 1, *(pytest.param(each, marks=pytest.mark.slow) for each in range(2, 24))])
def test_each_container_gets_its_secrets_and_no_others(tmp_path, seed):
    objects = generated(random.Random(seed))
    app = init(tmp_path, *objects)
    assert_kept_apart(objects, render({"source": str(app.project / "shop")}).definitions, complete=True)


def test_long_names_with_dots_become_secrets_that_the_first_check_takes(tmp_path):
    start = "spring.security.oauth2.client.registration.google.client"
    variables = [{"name": f"{start}.{end}", "value": "xK3vQ9mZ2rT7wB5n"} for end in ("secret", "password")]
    score = init(tmp_path, deployment(container={"env": variables}), service()).score()
    assert len(set(score["containers"]["app"]["variables"].values())) == 2
