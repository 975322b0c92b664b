# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""./slipway of a new project, as a process, with stand-ins for kubectl and ansible-playbook."""

import base64
import itertools
import json
import os
import random
import signal
import subprocess
import sys
import threading
import time
from urllib.parse import parse_qs, urlsplit

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.files import files
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import inventory_cache
from support import loki
from support.serving import Handler, serving
from support.tree import CHECKOUT
from support.waiting import until

KUBECTL = """
import json, os, sys, time
from urllib.parse import parse_qs, urlsplit
words = [word for word in sys.argv[1:] if not word.startswith(("--kubeconfig", "--namespace", "--request-timeout"))]
with open(os.environ["CALLS"], "a") as calls:
    calls.write(json.dumps(words) + "\\n")
if words[0] == "exec":
    print("started", flush=True)
    time.sleep(60 if words[-1] == "hang" else 0)
    sys.exit(7)
if words[0] == "create":
    made = json.load(sys.stdin)
    print(json.dumps(made | {"metadata": made["metadata"] | {"uid": "1"}}))
if words[0] == "get":
    url = urlsplit(words[2])
    name = url.path.split("/namespaces/")[1] + "".join("?" + key for key, values in parse_qs(url.query).items() if values == ["true"] and key != "timestamps")
    answer = json.load(open(os.environ["ANSWERS"])).get(name, {"items": []})
    sys.exit("Forbidden") if answer is None else print(answer if isinstance(answer, str) else json.dumps(answer))
"""
ANSIBLE = """
import json, os, sys
variables = {key: value["__ansible_unsafe"] for key, value in json.loads(sys.argv[5]).items()}
if "door" in variables:
    with open("note") as note, open(variables["door"], "w") as answer:
        sys.exit(answer.write(note.read()) and 0)
number = int(variables["file"].removeprefix("/dev/fd/"))
if sys.argv[1].endswith("dump"):
    os.write(number, b"the dump")
print(json.dumps([sys.argv[1], variables, "" if sys.argv[1].endswith("dump") else os.read(number, 99).decode()]))
"""
REMOVED = "unable to retrieve container logs for containerd://0a1b"
LABELS = {"app.kubernetes.io/name": "shop", "app.kubernetes.io/component": "service"}
TEMPLATE = {"metadata": {"labels": LABELS}, "spec": {"containers": [{"name": "shop", "image": "shop@sha256:1"}]}}


def running(name, **more):
    status = {"name": "shop", "containerID": name, "state": {"running": {}}, **more}
    return {"metadata": {"name": name, "labels": LABELS}, "spec": TEMPLATE["spec"], "status": {"containerStatuses": [status]}}


class Project:
    def __init__(self, folder):
        self.folder, self.inventory, state = folder, folder / "inventories/prod", folder / ".slipway/prod"
        script = next(each for each in files(CHECKOUT, "shop") if each.path == "slipway")
        programs = {"bin/kubectl": KUBECTL, "bin/ansible-playbook": ANSIBLE}
        texts = {"slipway": script.text, "inventories/prod/hosts.yml": "", ".slipway/prod/kubeconfig": "", "calls": ""}
        for name, text in (texts | {name: f"#!{sys.executable} -S{text}" for name, text in programs.items()}).items():
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            (folder / name).write_text(text)
            (folder / name).chmod(script.mode)
        home = {"environment": "prod", "kubeconfig": str(state / "kubeconfig"), "state_dir": str(state), "namespace": "x", "services_namespace": "ns"}
        inventory_cache.Note(home, str(folder / "policy.yml"), ["shop"], "postgres", []).write(folder / "note")
        self.answers = {
            "ns/deployments": {"items": [{"metadata": {"name": "shop", "labels": LABELS}, "spec": {"template": TEMPLATE}}]},
            "postgres/pods": {"items": [running("postgres-0")]},
            "ns/pods?watch": {"type": "ADDED", "object": running("new")},
        }

    def start(self, *words, python=()):
        (self.folder / "answers").write_text(json.dumps(self.answers))
        own = {"CALLS": self.folder / "calls", "ANSWERS": self.folder / "answers", "ANSIBLE_COLLECTIONS_PATH": CHECKOUT / "collections"}
        environ = os.environ | {"PATH": f"{self.folder}/bin:/usr/bin:/bin"} | {name: str(value) for name, value in own.items()}
        pipes = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE)
        return subprocess.Popen([sys.executable, *python, self.folder / "slipway", "prod", *words], env=environ, text=True, start_new_session=True, **pipes)

    def run(self, *words, stdin="", python=()):
        with self.start(*words, python=python) as process:
            out, err = process.communicate(stdin, timeout=120)
        return out, err.removeprefix("slipway: reading the inventory inventories/prod\n"), process.returncode

    def calls(self, first):
        return [words for words in map(json.loads, (self.folder / "calls").read_text().splitlines()) if words[0] == first]

    def deleted(self):
        return [words[-1] for words in self.calls("delete") if words[-1].startswith("shop-run-")]


@pytest.fixture
def project(tmp_path):
    return Project(tmp_path)


def test_logs_are_merged_by_time_are_no_terminal_code_and_need_no_slow_package(project):
    project.answers |= {
        "ns/pods": {"items": [running("a", lastState={"terminated": {"containerID": "old"}}), running("b"), running("c")]},
        "ns/pods/a/log?previous": "2026-12-01T10:59:59+01:00 crashed",
        "ns/pods/a/log": "2026-12-01T10:00:00.1Z \x1b[31mred\x1b[0m\n2026-12-01T10:00:02Z \x1b]0;title\x07\rfake",
        "ns/pods/b/log": "2026-12-01T10:00:00.15Z between",
        "ns/pods/c/log": None,
    }
    out, err, status = project.run("logs", python=["-X", "importtime"])
    assert [line[11:] for line in out.splitlines()] == ["09:59:59Z a crashed", "10:00:00Z a red", "10:00:00Z b between", r"10:00:02Z a \x1b]0;title\x07\rfake"]
    assert ("lines of c are missing: kubectl failed: Forbidden" in err, status) == (True, 125)
    assert not {"ansible", "kubernetes", "boto3", "yaml", "urllib3", "cryptography"} & {line.rpartition("|")[2].strip() for line in err.splitlines()}


def test_a_removed_log_is_named_and_a_run_in_both_states_is_read_once(project):
    ended = {"terminated": {"containerID": "a"}}
    project.answers["ns/pods"] = {"items": [running("a", state=ended, lastState=ended), running("b")]}
    lines = "2026-12-01T10:00:00Z one\n2026-12-01T10:00:01Z two"
    project.answers |= {"ns/pods/a/log": lines, "ns/pods/a/log?previous": lines, "ns/pods/b/log": REMOVED}
    out, err, _ = project.run("logs")
    assert [line[21:] for line in out.splitlines()] == ["a one", "a two"]
    assert "removed a log of b; --since" in err


@pytest.mark.slow
def test_following_repeats_no_line_and_finds_new_pods(project):
    first = "2026-12-01T10:00:00.1Z one"
    project.answers |= {"ns/pods": {"items": [running("a")]}, "ns/pods/a/log": first, "ns/pods/a/log?follow": f"{first}\n2026-12-01T10:00:00.2Z two"}
    with project.start("logs", "--follow") as process:
        seen = [process.stdout.readline().split()[-1] for _ in range(2)]
        project.answers |= {"ns/pods": {"items": [running("a"), running("b")]}, "ns/pods/b/log?follow": "2026-12-01T10:00:01Z three"}
        (project.folder / "next").write_text(json.dumps(project.answers))
        (project.folder / "next").replace(project.folder / "answers")
        seen.append(process.stdout.readline().split()[-1])
        process.terminate()
    assert seen == ["one", "two", "three"]
    assert ["2026-12-01T10:00:00Z"] in [parse_qs(urlsplit(words[2]).query).get("sinceTime") for words in project.calls("get")]


@pytest.mark.slow
@pytest.mark.parametrize(("options", "past", "wanted"), [((), "cb", "cbaz"), (("--lines", "2"), "ba", "baz")])
def test_following_resumes_among_the_lines_of_one_write(project, options, past, wanted):
    def log(texts):
        return "\n".join(f"2026-12-01T10:00:0{int(text == 'z')}.1Z {text}" for text in texts)

    project.answers |= {"ns/pods": {"items": [running("a")]}, "ns/pods/a/log": log(past)}
    project.answers["ns/pods/a/log?follow"] = log("cbaz")
    with project.start("logs", "--follow", *options) as process:
        seen = ""
        while not seen.endswith("z"):
            seen += process.stdout.readline().split()[-1]
        process.terminate()
    assert seen == wanted


@pytest.mark.slow
def test_following_names_a_removed_log_once(project):
    project.answers |= {"ns/pods": {"items": [running("a")]}, "ns/pods/a/log": "", "ns/pods/a/log?follow": REMOVED}
    with project.start("logs", "--follow") as process:
        try:
            until(lambda: sum("follow=true" in words[2] for words in project.calls("get")) >= 3)
        finally:
            process.terminate()
        out, err = process.communicate()
    assert (REMOVED in out, err.count("removed a log of a; --since")) == (False, 1)


def observed(project, password="planted", **result):
    """Leave the results that name a log store, and its password in the cluster."""
    results = project.folder / ".slipway/prod/results"
    results.mkdir(exist_ok=True)
    for name, content in {"observability_result": {"environment": "prod", **result}, "ingress_result": {}}.items():
        (results / f"{name}.json").write_text(json.dumps({name: content}))
    project.answers["stores/secrets/login"] = {"data": {"password": base64.b64encode(password.encode()).decode()}}


def test_the_own_store_gets_its_password_and_names_as_data_and_needs_no_slow_package(project):
    asked = []

    class Store(Handler):
        def body(self):
            asked.append((self.headers["Authorization"], parse_qs(urlsplit(self.path).query)["query"][0]))
            return json.dumps({"_time": "2026-12-01T10:00:00.5Z", "_msg": "bye", "level": "info", "kubernetes.pod_name": "old"}).encode()

    pod = 'x") or *'
    project.answers |= {"ns/pods": {"items": [running(pod, containerID="a")]}, f"ns/pods/{pod}/log": "2026-12-01T10:00:01Z hello"}
    with serving(Store) as url:
        observed(project, url=f"{url}/", login={"namespace": "stores", "secret": "login", "username": "admin"})
        out, err, status = project.run("logs", "--pod", pod, "--since", "2026-12-01", python=["-X", "importtime"])
    assert ([line[21:] for line in out.splitlines()], status) == (['old {"message": "bye", "level": "info"}', f"{pod} hello"], 0)
    ((login, query),) = asked
    assert login == "Basic " + base64.b64encode(b"admin:planted").decode()
    assert r'"kubernetes.pod_name":in("x\") or *") _time:>=2026-12-01T00:00:00Z !"kubernetes.container_id":in("a")' in query
    assert not {"ansible", "kubernetes", "boto3", "yaml", "urllib3", "cryptography"} & {line.rpartition("|")[2].strip() for line in err.splitlines()}


@pytest.fixture
def teams_loki(project):
    store = loki.Loki("planted")
    with serving(store.handler()) as url:
        secret = {"namespace": "stores", "name": "login", "key": "password"}
        address = {"url": url, "setting": "observability_loki", "username": loki.USERNAME, "tenant": loki.TENANT, "secret": secret}
        observed(project, stack={"loki": address})
        yield store


def push(store, pod, age, text, **labels):
    stream = {"environment": "prod", "namespace": "ns", "app": "shop", "pod": pod, **labels}
    store.push(json.dumps({"streams": [{"stream": stream, "values": [[str(time.time_ns() - int(age * 1e9)), text]]}]}).encode())


GONE = {
    "web": ["shop-6d4b75cb6d-x2x9z", "shop-next-7c9f8d-b5k2p", "shop-primary-58d9c-q7w4n"],
    "worker": ["shop-worker-5f6d8b-m4n5p"],
    "worker-two": ["shop-worker-two-29341440-z8x7c"],
    "migrate": ["shop-migrate-0a1b2c3d4e-k9j8h"],
    "run": ["shop-run-0a1b2c"],
}


@pytest.mark.parametrize("process", ["", "web", "worker", "migrate", "run"])
def test_loki_adds_the_lines_of_pods_that_are_gone(project, teams_loki, process):
    pods = [(name, pod) for name, names in GONE.items() for pod in names]
    random.Random(process).shuffle(pods)
    for number, (_, pod) in enumerate(pods):
        push(teams_loki, pod, 600 - number / 3, "bye", app="shop-primary" if "primary" in pod else "shop")
        for other in ({"environment": "stage"}, {"namespace": "other"}, {"app": "backup"}):
            push(teams_loki, pod, 500, "foreign", **other)
        push(teams_loki, pod, 7200, "too old")
    alive = "shop-6d4b75cb6d-aaaaa"
    push(teams_loki, alive, 1, "hello")
    project.answers |= {"ns/pods": {"items": [running(alive)]}, f"ns/pods/{alive}/log": "2999-01-01T00:00:00Z hello"}
    out, err, status = project.run("logs", "--since", "30min", *(["--process", process] if process else []))
    wanted = [f"{pod} bye" for name, pod in pods if process in ("", name)] + ([f"{alive} hello"] if process in ("", "web") else [])
    assert ([line[21:] for line in out.splitlines()], err, status) == (wanted, "", 0)


@pytest.mark.parametrize(("since", "earlier"), [("1h", ["first", "second"]), ("450s", ["second"]), ("2m", [])])
def test_loki_adds_the_runs_that_the_node_has_lost(project, teams_loki, since, earlier):
    for age, text in ((600, "first"), (300, "second"), (100, "kept"), (1, "kept")):
        push(teams_loki, "crashing", age, text, container="shop")
    push(teams_loki, "crashing", 300, "kept", container="sidecar")
    last = {"containerID": "third", "startedAt": time.strftime("%FT%TZ", time.gmtime(time.time() - 200))}
    project.answers["ns/pods"] = {"items": [running("crashing", lastState={"terminated": last})]}
    project.answers |= {f"ns/pods/crashing/log{run}": "2999-01-01T00:00:00Z node" for run in ("", "?previous")}
    out, err, status = project.run("logs", "--since", since)
    assert ([line.split()[-1] for line in out.splitlines()], err, status) == ([*earlier, "node", "node"], "", 0)


def test_with_loki_each_run_is_shown_once_in_any_state_of_its_container(project, teams_loki):
    def ago(seconds):
        return time.strftime("%FT%TZ", time.gmtime(time.time() - seconds))

    pods, wanted = [], []
    lasts = ("crashed", "unstarted", "removed", "unknown", "forgotten")
    for last, state, sidecar in itertools.product(lasts, ("waiting", "running", "terminated", "evicted"), (0, 1)):
        if state == "evicted" and last in ("crashed", "unstarted"):
            continue  # a node removes the older run first
        name = f"{last}-{state}-{sidecar}"
        crash = {"containerID": f"{name}-last", "startedAt": ago(310), "finishedAt": ago(290)}
        ended = {
            "unstarted": {"terminated": crash | {"startedAt": "1970-01-01T00:00:00Z"}},
            "unknown": {"terminated": {"reason": "ContainerStatusUnknown", "startedAt": None, "finishedAt": None}},
            "forgotten": {},
        }.get(last, {"terminated": crash})
        now = {} if state == "waiting" else {"startedAt": ago(110)}
        pods.append(running(name, restartCount=2, state={state.replace("evicted", "terminated"): now}, lastState=ended))
        if sidecar:
            status = {"name": "sidecar", "containerID": f"{name}-sidecar", "state": {"running": {}}}
            pods[-1]["status"]["containerStatuses"].append(status)
        for age, text, wrote in ((600, "first", True), (300, "last", last != "unstarted"), (100, "now", now)):
            if wrote:
                push(teams_loki, name, age, text, container="shop")
                wanted.append(f"{name} {text}")
        previous = {"crashed": f"{ago(300)} last", "unstarted": ""}.get(last, REMOVED)
        project.answers[f"ns/pods/{name}/log"] = REMOVED if state == "evicted" else f"{ago(100)} now"
        project.answers[f"ns/pods/{name}/log?previous"] = previous
    project.answers["ns/pods"] = {"items": pods}
    out, err, status = project.run("logs", "--since", "1h")
    shown = [" ".join(words[1:]) for words in map(str.split, out.splitlines()) if words[2:] and "/" not in words[1]]
    assert (sorted(shown), err, status) == (sorted(wanted), "", 0)


@pytest.mark.slow
def test_loki_gives_the_newest_lines_if_no_pod_is_left_and_its_limit_is_named(project, teams_loki):
    for number in range(5001):
        push(teams_loki, "gone", 86400 - number, str(number))
    assert [line.split()[-1] for line in project.run("logs", "shop", "--lines", "2")[0].splitlines()] == ["4999", "5000"]
    out, err, _ = project.run("logs", "--lines", "9000")
    assert (len(out.splitlines()), "only the last 5000 lines" in err) == (5000, True)


def test_a_traceback_of_six_weeks_ago_reaches_the_terminal_as_it_was_written(project, teams_loki):
    stream = {"environment": "prod", "namespace": "ns", "app": "shop", "pod": "gone"}
    moment = str(time.time_ns() - 40 * 86400 * 10**9)
    values = [[moment, text] for text in "bca"]
    teams_loki.push(json.dumps({"streams": [{"stream": stream, "values": values}]}).encode())
    out, err, status = project.run("logs", "--since", "6w")
    assert ([line.split()[-1] for line in out.splitlines()], err, status) == (["b", "c", "a"], "", 0)


def test_a_refusal_of_loki_is_explained_without_the_password(project, teams_loki):
    teams_loki.password = "another"
    _, err, _ = project.run("logs")
    assert "(observability_loki) refused the credentials" in err
    assert base64.b64encode(f"{loki.USERNAME}:planted".encode()).decode() not in err


def test_run_passes_the_status_on_and_leaves_no_pod(project):
    assert project.run("run", "--", "false") == ("started\n", "", 7)
    assert project.deleted() == [project.calls("exec")[0][2]]


def test_a_pod_that_cannot_start_is_explained_and_deleted(project):
    project.answers["ns/pods?watch"]["object"] = running("new", state={"waiting": {"reason": "ImagePullBackOff", "message": "not found"}})
    _, err, status = project.run("shell")
    assert ("ImagePullBackOff not found" in err, status, project.calls("exec"), len(project.deleted())) == (True, 125, [], 1)


@pytest.mark.slow
@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGKILL])
def test_a_killed_run_leaves_no_pod(project, number):
    with project.start("run", "--", "hang") as process:
        process.stdout.readline()
        os.killpg(process.pid, number)
    assert any(project.deleted() or threading.Event().wait(0.05) for _ in range(2000))


@pytest.mark.parametrize(
    "words", ["run -- true", "shell --confirm stage", "load", "secret set key", "secret unset key", "secret import", "kubectl delete pvc data"]
)
def test_under_a_policy_nothing_happens_without_the_name(project, words):
    (project.folder / "policy.yml").touch()
    out, err, status = project.run(*words.split(), stdin="prod\n")
    assert (out, status, "add --confirm prod" in err) == ("", 125, True)
    assert not [*project.calls("create"), *project.calls("delete"), *project.calls("exec")]


def test_an_answer_that_names_another_environment_is_refused_also_without_a_policy(project):
    out, err, status = project.run("kubectl", "--confirm", "stage", "delete", "pvc", "data")
    assert (out, status, "not the name of this environment" in err, project.calls("delete")) == ("", 125, True, [])


def test_an_option_of_another_action_is_named(project):
    assert "secret unset takes no --file" in project.run("secret", "unset", "KEY", "--file", "value")[1]


def test_an_option_that_a_later_one_replaces_is_named(project):
    assert "`2` counts, and `1` does not" in project.run("logs", "--lines", "1", "-n", "2")[1]


def test_streams_reach_playbooks_beside_ansibles_own(project):
    out, err, _ = project.run("dump")
    assert (out, json.loads(err)[0]) == ("the dump", "slipway.platform.dump")
    (project.folder / "policy.yml").touch()
    playbook, variables, value = json.loads(project.run("secret", "set", "shop", "key", "--confirm", "prod", stdin="hunter2")[0])
    assert (playbook, value, variables | {"file": ""}) == (
        "slipway.platform.secret",
        "hunter2",
        {"service": "shop", "secret": "key", "confirm": "prod", "file": ""},
    )


@pytest.mark.parametrize("words", ["set key=hunter2", "set key hunter2", "set shop key hunter2", "key=hunter2", "unset key=hunter2", "import hunter2"])
def test_a_secret_in_an_argument_is_refused_and_not_repeated(project, words):
    out, err, status = project.run("secret", *words.split())
    assert (out, status, "hunter2" in err) == ("", 2, False)


def test_open_knows_the_monitoring_pages_and_shows_their_password_on_request(project):
    pages = {"url": "https://observe.test/", "login": {"username": "admin", "namespace": "store", "secret": "login"}}
    result = project.folder / ".slipway/prod/results/observability_result.json"
    result.parent.mkdir()
    result.write_text(json.dumps({"observability_result": pages}))
    project.answers["store/secrets/login"] = {"data": {"password": base64.b64encode(b"hunter2").decode()}}
    out, err, status = project.run("open", "monitoring")
    assert (out, status, "open monitoring --password" in err, project.calls("get")) == ("https://observe.test/\n", 0, True, [])
    out, err, status = project.run("open", "monitoring", "--password")
    assert (out, status, "admin at https://observe.test/" in err) == ("hunter2\n", 0, True)
    assert project.run("open", "shop", "--password")[::2] == ("", 2)
    result.write_text(json.dumps({"observability_result": {"url": "", "cloudwatch": {"region": "r"}}}))
    assert "CloudWatch" in project.run("open", "monitoring")[1]


@pytest.mark.parametrize(("folder", "typed"), [(".", "./slipway"), ("inventories", "../slipway"), ("..", "shop/slipway")])
def test_a_refusal_fits_the_terminal_and_its_command_runs_in_the_persons_folder(tmp_path, folder, typed):
    project = Project(tmp_path / "shop")
    environ = {"PATH": f"{project.folder}/bin", "ANSIBLE_COLLECTIONS_PATH": str(CHECKOUT / "collections")}
    ours, theirs = os.openpty()
    argv = [sys.executable, typed, "prod", "restore", "shop"]
    done = subprocess.run(argv, cwd=project.folder / folder, env=environ | {"COLUMNS": "50"}, stderr=theirs, check=False)
    said = os.read(ours, 4096).decode().splitlines()
    os.close(ours)
    os.close(theirs)
    assert done.returncode == 2
    assert max(map(len, said)) <= 50
    assert [line for line in said if f" {typed} prod points" in line]
