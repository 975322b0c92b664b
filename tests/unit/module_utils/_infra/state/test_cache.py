# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
import json
import random
import shutil

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._environment.run.task import results, results_info
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import cache, task
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.backend import StateBackend
from support.kube_api import running


class Machine:
    def __init__(self, folder, api):
        folder.mkdir()
        self.folder, self.state = folder, folder / ".slipway/prod"
        paths = {"slipway_project_dir": str(folder), "registry_auth_file": str(folder / "auth.json"), "registry_ca_file": ""}
        place = {"kubeconfig": api.kubeconfig(folder), "state_dir": self.state, "namespace": "kube-system", "services_namespace": "shop"}
        self.option = {"environment": "prod", "provider": "existing", "paths": paths, **place}
        self.home = StateBackend.of(self.option)

    def read(self):
        return results_info({"directory": self.state / "results", "state_backend": self.option}, False, print)

    def save(self, **values):
        return results({"directory": self.state / "results", "state_backend": self.option, "values": values, "state": "present"}, False, print)

    def issue(self, **files):
        shutil.rmtree(self.state / "tls", ignore_errors=True)
        (self.state / "tls").mkdir(parents=True)
        for name, text in files.items():
            (self.state / "tls" / name).write_text(text)
            (self.state / "tls" / name).chmod(0o600)

    @property
    def tls(self):
        return {path.name: path.read_text() for path in self.state.glob("tls/*")}

    def result(self, number):
        return {"n": number, "ca": str(self.state / "tls/ca"), "files": [str(self.folder / "auth.json"), "/etc/ssl", "{{ 1 }}"]}


@pytest.fixture
def api():
    with running() as served:
        yield served


@pytest.fixture
def machines(tmp_path, api):
    return [Machine(tmp_path / name, api) for name in ("ada", "runner", "runner-2")]


@pytest.mark.parametrize("seed", range(3))
def test_machines_take_turns_and_lose_their_files_at_any_time(machines, seed):
    chance, numbers, tls = random.Random(seed), {}, {}
    for step in range(20):
        machine = chance.choice(machines)
        files = sorted(path for path in machine.state.rglob("*") if path.is_file())
        if (loss := chance.choice(["none", "folder", "file", "half a result"])) == "folder":
            shutil.rmtree(machine.state, ignore_errors=True)
        elif loss == "file" and files:
            chance.choice(files).unlink()
        for path in machine.state.glob("results/a_result.json") if loss == "half a result" else ():
            path.write_text(path.read_text()[:20])
        assert machine.read().results == {name: machine.result(number) for name, number in numbers.items()}
        assert machine.tls == tls
        if chance.random() < 0.4:
            machine.issue(**(tls := {name: f"{name} {step}" for name in chance.sample(["ca", "key", "next"], 2)}))
        numbers[name := chance.choice(["a_result", "b_result"])] = step
        machine.save(**{name: machine.result(step)})


def test_files_of_a_single_machine_are_taken_over_and_a_second_authority_is_put_aside(api, machines):
    first, second, third = machines
    first.issue(ca="first")
    second.issue(ca="second")
    first.read()
    assert api.writes() == []
    cache.take_over(first.home, first.home.store())
    [warning] = second.save().warnings
    [aside] = second.state.glob("tls.replaced-*/ca")
    assert (aside.read_text(), str(aside.parent) in warning, second.tls) == ("second", True, {"ca": "first"})
    third.read()
    assert [(third.state / name).stat().st_mode & 0o777 for name in (".", "tls/ca")] == [0o700, 0o600]
    assert (third.state / ".gitignore").read_text() == "*\n"


def test_the_folder_of_the_backups_stays_in_its_checkout(machines):
    first, second, _ = machines
    result = {"location": str(first.folder / "saved/prod")}
    first.save(backup_result=result)
    assert second.read().results == {"backup_result": result}
    assert not second.save(backup_result=result).changed


def test_a_change_that_a_killed_run_did_not_store_is_kept_and_stored_later(machines):
    first, second, _ = machines
    first.issue(ca="old")
    first.save()
    first.issue(ca="new")
    first.read()
    first.save()
    second.read()
    assert second.tls == {"ca": "new"}


@pytest.mark.parametrize("path", ["../../x", "tls/../kubeconfig", "/etc/x", "kubeconfig", "tls/a\n"])
def test_the_cluster_cannot_write_other_files(machines, path):
    machines[0].home.store().write("files", "tls", json.dumps({"files": {path: {"content": "", "mode": 0o600}}}).encode(), None)
    with pytest.raises(Conflict, match="does not belong there"):
        machines[0].read()


def test_a_cluster_that_refuses_is_unknown_and_not_empty(api, machines):
    first, second, _ = machines
    first.save(a_result={})
    api.answer = lambda *_: (403, {"kind": "Status", "reason": "Forbidden", "message": "no"})
    assert "can't be read from its cluster" in second.read().unknown
    assert (first.read().results, "may be outdated" in first.read().warnings[0]) == ({"a_result": {}}, True)
    assert "only this machine has" in first.save(a_result={"n": 1}).warnings[0]


def test_a_kubeconfig_has_the_namespace_and_replaces_no_other_file(api, machines, tmp_path):
    def write(path, check=False):
        return task.kubeconfig({"state_backend": machines[0].option, "path": path}, check, print).changed

    path = tmp_path / "kube/prod"
    assert (write(path, check=True), path.exists(), write(path), write(path)) == (True, False, True, False)
    assert (yaml.safe_load(path.read_text())["contexts"][0]["context"]["namespace"], path.stat().st_mode & 0o777) == ("shop", 0o600)
    assert StateBackend.of(machines[0].option | {"kubeconfig": path}).store().read() == []
    with pytest.raises(Conflict, match="name another file"):
        write(machines[1].home.kubeconfig)
    assert api.writes() == []


def test_a_run_that_needs_the_results_does_not_take_a_refusal_for_none(tmp_path, api):
    one = Machine(tmp_path / "one", api)
    params = {"directory": one.state / "results", "state_backend": one.option | {"provider": "eks"}, "wake": ""}
    assert results_info(params | {"required": True}, False, print).results == {}
    api.forbidden |= {("secrets", "kube-system"), ("configmaps", "slipway-published-shop")}
    assert "you lack the right" in results_info(params, False, print).unknown
    with pytest.raises(SlipwayError, match="you lack the right"):
        results_info(params | {"required": True}, False, print)


def test_a_command_of_an_admin_says_that_it_takes_no_login(tmp_path, api, monkeypatch):
    one = Machine(tmp_path / "one", api)
    monkeypatch.setenv("SLIPWAY_KUBECONFIG", str(one.option["kubeconfig"]))
    home = one.option | {"provider": "kind", "kubeconfig": tmp_path / "absent"}
    monkeypatch.setattr(f"{StateBackend.__module__}.standing.find", lambda *_: None)
    params = {"directory": one.state / "results", "state_backend": home, "wake": "", "admin_only": True}
    assert "needs the role admin" in results_info(params, False, print).warnings[0]
    api.forbidden |= {("secrets", "kube-system")}
    with pytest.raises(SlipwayError, match="needs the role admin"):
        results_info(params, False, print)
    api.forbidden.clear()
    Machine(tmp_path / "admin", api).save(kind_result={})
    with pytest.raises(SlipwayError, match=r"needs the role admin, .* instead of SLIPWAY_KUBECONFIG"):
        results_info(params, False, print)
