# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Synced pods: the API server takes them, every release undoes them, and their scripts work with the real BusyBox."""

import json
import random
import shutil
import subprocess
from contextlib import contextmanager
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.watch import pods, rules
from ansible_collections.slipway.platform.plugins.module_utils._addons.watch.files import Files, differing
from ansible_collections.slipway.platform.plugins.module_utils._addons.watch.sync import Sync
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, Conflict, InvalidInput, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, parts, plan
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import DEPLOYMENT
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import release, running
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli import pod
from support import postgres
from support.pod_security import violations
from support.score import render, write
from support.waiting import until

SCORE = """
apiVersion: score.dev/v1b1
metadata:
  name: hello
  slipway: {sync: {src: /app/src, src/static: /app/src/public}, processes: {worker: {command: [work]}}}
containers: {web: {image: ., args: [serve], livenessProbe: {exec: {command: [alive]}}}}
service: {ports: {http: {port: 80}}}
"""
IMAGE = {"Entrypoint": ["sh", "-c", "echo $(id) $$"], "Cmd": ["usual"]}


class Scene:
    """A released service. Its Deployments are ready at once, and ``calls`` has what was sent to pods."""

    def __init__(self, api, client, folder):
        self.api, self.client, self.calls, self.said, self.answer = api, client, [], [], lambda: "found"
        api.on_write = self._controller
        self.manifests = tuple(render([write(folder, SCORE)]).definitions)
        (folder / "src/static").mkdir(parents=True)
        (folder / "src/a.py").touch()
        self.release()
        service, self.look = rules.read(folder / "score.yaml", True), lambda: Files([folder]).look()
        self.sync = Sync(client, self._execute, "hello", [service], self.look(), self.said.append)

    def release(self):
        release.release(self.client, release.Request(plan.Request("hello", "hello", self.manifests)), lambda _: None)
        self.client.until = None

    def begin(self, revision=1):
        self.sync.begin(revision, lambda _: IMAGE, "tools")

    def specs(self):
        return [each["spec"] for each in self.client.find(DEPLOYMENT, "hello")]

    def start(self, name):
        template = self.specs()[0]["template"]
        status = {"containerStatuses": [{"name": "web", "state": {"running": {}}}]}
        live = {"apiVersion": "v1", "kind": "Pod", **template, "status": status}
        self.api.put(f"/api/v1/namespaces/hello/pods/{name}", live)

    def update(self):
        self.calls.clear()
        self.sync.update(self.look())
        return sorted((name, stdin.partition(b"\n\n")[0].decode().split()) for name, stdin in self.calls)

    def _execute(self, target, _argv, _timeout, stdin=b""):
        self.calls.append((target.pod, stdin))
        return self.answer()

    @staticmethod
    def _controller(_api, _path, live):
        if live["kind"] == "Deployment":
            counts = ("replicas", "updatedReplicas", "readyReplicas", "availableReplicas")
            live["status"] = dict.fromkeys(counts, live["spec"]["replicas"])
            live["status"]["observedGeneration"] = live["metadata"]["generation"]


@pytest.fixture
def scene(api, client, tmp_path):
    return Scene(api, client, tmp_path / "hello")


@pytest.mark.parametrize("by", ["watch", "a release"])
def test_the_release_comes_back_whole(scene, by):
    before = scene.specs()
    scene.begin()
    templates = [each["template"] for each in scene.specs()]
    commands = [each["spec"]["containers"][0]["command"][4:] for each in templates]
    assert commands == [["sh", "-c", "echo $$(id) $$$$", "serve"], ["work"]]
    for each in templates:
        assert violations(each["spec"]) == []
        assert "livenessProbe" not in each["spec"]["containers"][0]
        one_off = pod.pod("run", each, "tools", 9)
        assert (len(one_off["spec"]["initContainers"]), labels.SYNCED in labels.of(one_off)) == (2, False)
    assert scene.sync.lost() == []
    scene.sync.end(["hello"]) if by == "watch" else scene.release()
    assert (scene.specs(), scene.sync.lost()) == (before, ["hello"])


def test_the_end_keeps_what_others_have_changed_meanwhile(scene):
    scene.begin()
    annotations = {"annotations": {parts.SECRET_VERSIONS: "key=2"}}
    scene.client.merge(DEPLOYMENT, "hello", "hello", {"spec": {"replicas": 0, "template": {"metadata": annotations}}})
    scene.sync.end(["hello"])
    spec = scene.specs()[0]
    assert (spec["replicas"], spec["template"]["metadata"]["annotations"][parts.SECRET_VERSIONS]) == (0, "key=2")
    assert "slipway-sync" not in json.dumps(spec)


def test_each_pod_gets_what_it_lacks_once(scene, tmp_path):
    scene.begin()
    scene.start("a")
    assert scene.update() == []
    (tmp_path / "hello/src/a.py").unlink()
    assert scene.update() == [("a", ["/app/src/a.py"])]
    scene.start("b")
    (tmp_path / "hello/src/static/b.css").touch()

    def lost():
        raise Unreachable("the connection was lost")

    wanted = [("a", ["/app/src/public/b.css"]), ("b", ["/app/src/a.py", "/app/src/public/b.css"])]
    for scene.answer in (lost, str):
        assert scene.update() == wanted
    assert scene.update() == []
    assert scene.said[-1] == "hello: synced src/a.py and 1 more; the program starts again in 2 pods"
    place = {"kubeconfig": str(scene.api.kubeconfig(tmp_path)), "namespace": "hello", "name": "hello"}
    assert running.read(place).synced == ["hello"]


def test_what_would_have_no_effect_is_refused(scene, tmp_path):
    with pytest.raises(Conflict, match="does not run this release"):
        scene.begin(0)
    scene.begin()
    scene.start("a")
    scene.answer = str
    with pytest.raises(InvalidInput, match=r"/app/src of the image has no file of .*, such as /app/src/a\.py"):
        scene.begin()

    def full():
        raise CommandFailed("no space left", last_lines=["no space left"])

    scene.answer = full
    (tmp_path / "hello/src/b.py").touch()
    with pytest.raises(CommandFailed):
        scene.update()
    shutil.rmtree(tmp_path / "hello/src")
    with pytest.raises(InvalidInput, match="there is no folder"):
        scene.begin()


@contextmanager
def container(program, log):
    """Run the scripts in PostgreSQL's image, in which the supervisor is process 1. Yield the root, and a way in."""
    with postgres.unpacked(17) as programs, log.open("w") as output:
        root = programs.folder.parents[4]
        for folder in ("proc", "dev", "app", ".slipway"):
            (root / folder).mkdir(exist_ok=True)
        (root / "dev/null").touch()
        isolated = ["unshare", "--map-root-user", "--pid", "--kill-child", "--mount-proc", f"--root={root}"]
        copy = pod.copied_into({"containers": [{}]}, "")["initContainers"][0]
        subprocess.run([*isolated, *copy["command"]], check=True)
        argv = [*isolated, *pods.script(pods.SUPERVISE, *program)]
        with subprocess.Popen(argv, stdout=output, stderr=output) as outer:
            try:
                first = until(Path(f"/proc/{outer.pid}/task/{outer.pid}/children").read_text).strip()
                yield root, ["nsenter", f"--target={first}", "--user", "--pid", "--mount", "--root", "--wd"]
            finally:
                outer.kill()


def contents(folder):
    def content(path):
        return path.readlink() if path.is_symlink() else (path.read_bytes(), path.stat().st_mode)

    files = (each for each in folder.rglob("*") if each.is_symlink() or each.is_file())
    return {each.relative_to(folder): content(each) for each in files}


def edit(folder, chance):
    names = ["a", "a/b", "a/b/c", "-r", "it's $(x) *", " ü\\ ", "long" * 40 + "/" + "name" * 40]
    path = folder / chance.choice(names)
    for each in (*reversed(path.parents[: len(path.parents) - len(folder.parents) - 1]), path):
        if each.is_symlink() or each.is_file():
            each.unlink()
    shutil.rmtree(path, ignore_errors=True)
    path.parent.mkdir(parents=True, exist_ok=True)
    if (kind := chance.random()) < 0.6:
        path.write_bytes(chance.randbytes(chance.choice([0, 5, 100_000])))
        path.chmod(chance.choice([0o644, 0o755]))
    elif kind < 0.8:
        path.symlink_to(chance.choice(["../up", "/etc", "a"]))


def test_after_any_edits_the_pod_has_the_same_files_and_one_running_program(tmp_path):
    chance, source, log = random.Random(1), tmp_path / "src", tmp_path / "log"
    source.mkdir()
    # It has a worker, ignores SIGTERM, and fails if it finds the file `broken`.
    text = f"trap '' TERM; {pod.TOOLS}/bin/sleep 987 & echo started; [ -e /app/broken ] && exit 3; wait"
    with container(["sh", "-c", text], log) as (root, inside):
        last, starts = {}, 1

        def send(paths):
            nonlocal starts
            until(lambda: log.read_text().count("started") == starts, what=log.read_text)
            now = Files([source]).look()
            targets = {f"/app/{each.relative_to(source)}": each if each in now else None for each in paths}
            message = pods.message(targets)
            subprocess.run([*inside, *pods.script(pods.RECEIVE)], input=message, check=True)
            starts += 1

        for _ in range(25):
            for _ in range(chance.randint(1, 3)):
                edit(source, chance)
            send(differing(last, last := Files([source]).look()))
            assert contents(root / "app") == contents(source)
        (source / "broken").touch()
        send([source / "broken"])
        until(lambda: "the program ended with status 3; save a file" in log.read_text(), what=log.read_text)
        (source / "broken").unlink()
        (root / "app/__pycache__").mkdir()
        for name in ("page", "pages"):
            (root / f"app/__pycache__/{name}.cpython-311.pyc").touch()
        send([source / "broken", source / "page.py"])
        assert [each.name for each in (root / "app/__pycache__").iterdir()] == ["pages.cpython-311.pyc"]
        until(lambda: log.read_text().count("started") == starts, what=log.read_text)
        for paths, said in ((["/a", "/app", "/usr"], b"found\n"), (["/a"], b"")):
            assert subprocess.check_output([*inside, *pods.script(pods.ANY_FILE, *paths)]) == said
        processes = [*inside, *pods.script(f"{pod.TOOLS}/bin/cat /proc/[0-9]*/cmdline; :")]
        until(lambda: subprocess.check_output(processes).count(b"sleep\x00987") == 1)
        assert len(log.read_text().splitlines()) == starts + 1
