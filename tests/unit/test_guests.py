# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""local-stage and local-prod: their files and keys, what they take from local, and what they leave to it. tests/path runs them on a cluster."""

import random
import shutil
import stat
import subprocess
from types import SimpleNamespace

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold import add_prod
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.files import GUESTS, LAST, files, of_shared_cluster
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.shared_cluster.task import SIGNERS, guests
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import policy
from ansible_collections.slipway.platform.plugins.module_utils._environment.run.task import results, results_info
from support.environments import Environment
from support.kube_api import running
from support.tree import CHECKOUT, load_yaml

LISTED = {"environments": [{"name": name, "domain": f"{label}.localhost"} for name, label in GUESTS.items()], "keys": "~/.slipway/keys/local"}


@pytest.fixture(autouse=True)
def home(tmp_path, monkeypatch):
    monkeypatch.setenv("HOME", str(tmp_path / "state_backend"))
    return tmp_path / "state_backend"


@pytest.fixture
def project(tmp_path):
    shutil.copytree(CHECKOUT / "inventories/local", tmp_path / "shop/inventories/local")
    return tmp_path / "shop"


def add(project, check_mode=False, **given):
    params = {"project_dir": project, "environment": "local", "namespace": "shop", "domain": "localhost", **given}
    return guests(params, check_mode, print, Started(project, CHECKOUT, ()))


def test_a_project_gets_both_environments_and_keys_outside_of_it(project, home):
    assert add(project, check_mode=True).changed
    assert (home.exists(), (project / "local-prod").exists()) == (False, False)
    assert add(project, domain="shop.test").guests["environments"][1] == {"name": "local-prod", "domain": "prod.shop.test"}
    own = load_yaml(project / "local-prod/host_vars/localhost.yml")
    assert (own["slipway_namespace"], own["slipway_domain"]) == ("shop-local-prod", "prod.shop.test")
    assert (project / "local-stage/group_vars/all.yml").samefile(project / "inventories/local/group_vars/all.yml")
    assert {name for guest in GUESTS for name in policy.load(project / guest / "policy.yml").keys} == set(SIGNERS)
    assert {stat.S_IMODE(path.stat().st_mode) for path in home.rglob("*.key")} == {0o600}
    assert list(project.rglob("*.key")) == []


def test_a_second_run_completes_the_first_and_replaces_nothing(project, home):
    add(project)
    (project / "local-prod/policy.yml").write_text("mine")
    public = home / ".slipway/keys/local/bob.pub"
    before = public.read_text()
    public.unlink()
    assert (add(project).signers, public.read_text()) == (["bob"], before)
    assert not add(project).changed
    assert (project / "local-prod/policy.yml").read_text() == "mine"


def test_a_project_gets_the_same_files_from_a_collection_without_links_to_folders(tmp_path):
    """ansible-galaxy leaves such links out if it gets the source by a relative path, or through a link."""
    installed = tmp_path / "collection"
    for folder in ("inventories", "examples/project", ".devcontainer"):
        shutil.copytree(CHECKOUT / folder, installed / folder, symlinks=True)
    for name in (LAST, "requirements.lock", "slipway", ".gitattributes", ".gitignore"):
        shutil.copy(CHECKOUT / name, installed / name)
    links_to_folders = [path for path in installed.rglob("*") if path.is_symlink() and path.is_dir()]
    for link in links_to_folders:
        link.unlink()
    assert links_to_folders
    assert files(installed, "shop") == files(CHECKOUT, "shop")
    assert of_shared_cluster(installed, "shop") == of_shared_cluster(CHECKOUT, "shop")


def test_other_environments_are_not_touched(project, home):
    with pytest.raises(InvalidInput, match="only the environment local"):
        add(project, environment="dev")
    (project / "inventories/local-prod/group_vars").mkdir(parents=True)
    with pytest.raises(Conflict, match="settings of its own"):
        add(project)
    assert (home.exists(), (project / "inventories/local-stage").exists()) == (False, False)


@pytest.mark.parametrize(("guest", "shipped"), GUESTS.items())
def test_a_guest_has_the_shipped_gates_except_windows(guest, shipped):
    ours, theirs = (load_yaml(CHECKOUT / "inventories" / name / "policy.yml") for name in (guest, shipped))
    for required in ours["gates"]["attestations"]:
        assert required.pop("sample", False) == (required["type"] == "scanned")
    for required in theirs["gates"]["attestations"]:
        required.pop("exceptions", None)
    theirs["gates"].pop("windows", None)
    assert ours["gates"] == theirs["gates"] | ({"soak": "2m"} if "soak" in theirs["gates"] else {})


def test_the_three_share_the_cluster_and_nothing_else():
    environments = [Environment(name, guests_result=LISTED) for name in ("local", *GUESTS)]
    problems = "lookup('slipway.platform.first_check', roles=slipway.roles).problems"
    assert [each.of(problems) for each in environments] == [[], [], []]
    views = [each.of("slipway") for each in environments]
    assert [view["runs_cluster"] for view in views] == [True, False, False]
    assert len({(view["state_backend"]["cluster"], view["state_backend"]["kubeconfig"]) for view in views}) == 1
    names = [
        name for view in views for name in (*view["namespaces"].values(), *(view["state_backend"][key] for key in ("services_namespace", "lease", "state_dir")))
    ]
    assert len(names) == len(set(names))
    assert [each["namespace"] for each in views[0]["guests"]["passed"]] == [view["namespaces"]["ingress"] for view in views[1:]]
    assert views[1]["guests"]["passed"] == Environment("local").of("slipway.guests.passed") == []


def test_only_local_follows_links():
    names = ("local", *GUESTS, "dev", "stage", "prod")
    following = [name for name in names if Environment(name, guests_result=LISTED).of("slipway.follows_links")]
    assert following == ["local"]


def test_each_host_name_is_accepted_by_one_environment():
    generator, labels = random.Random(48), ["stage", "prod", "shop", "xprod", "localhost"]
    hosts = sorted({".".join([*generator.choices(labels, k=generator.randint(1, 3)), "localhost"]) for _ in range(60)})
    for name, ending in {"local": "", **{name: f".{label}.localhost" for name, label in GUESTS.items()}}.items():
        said = Environment(name, guests_result=LISTED, __slipway_score={"hosts": hosts}).of("slipway.guests.unreachable")
        own = [host for host in hosts if host.endswith(ending) and (ending or not host.endswith((".stage.localhost", ".prod.localhost")))]
        assert own
        assert [host for host in hosts if not any(host in text.replace(":", "").split() for text in said)] == own


class Checkout:
    def __init__(self, folder, api):
        (folder / "local").mkdir(parents=True)
        self.folder, self.kubeconfig = folder, api.kubeconfig(folder / "local")

    def _params(self, name):
        place = {"kubeconfig": self.kubeconfig, "state_dir": self.folder / name, "namespace": "kube-system", "host": "" if name == "local" else "local"}
        return {"directory": self.folder / name / "results", "state_backend": {"environment": name, "provider": "existing", **place}}

    def save(self, name, **values):
        results(self._params(name) | {"values": values, "state": "present"}, False, print)

    def read(self, name):
        return results_info(self._params(name), False, print)


def test_a_guest_finds_cluster_and_registry_from_any_checkout_and_stores_neither(tmp_path, project):
    with running() as api:
        first, second = Checkout(tmp_path / "first", api), Checkout(tmp_path / "second", api)
        registry = {"host": "localhost:5001", "ca_file": str(first.folder / "local/tls/ca.crt"), "data_dir": "/data", "certificates": {}}
        first.save("local", registry_result=registry, kind_result={"name": "one"})
        assert second.read("local-prod").results == {}
        assert second.read("local-prod").unknown.endswith("./slipway local add-prod")
        first.save("local", guests_result=LISTED)
        first.save("local-prod", kind_result={"name": "one"}, ingress_result={})
        first.save("local", kind_result={"name": "two"})
        found = second.read("local-prod")
        assert found.results["registry_result"] == {"host": "localhost:5001", "ca_file": str(second.folder / "local/tls/ca.crt")}
        assert (found.results["kind_result"], found.settings) == ({"name": "two"}, {})
        assert [path.name for path in (second.folder / "local-prod/results").iterdir()] == ["ingress_result.json"]

        assert first.read("local").settings == {}, "local works without the keys"
        add(project)
        assert [first.read("local").settings[name]["name"] for name in ("promotion_builder", "promotion_signer")] == ["ci", "dev"]


GIT = "git -c user.name=n -c user.email=n@example.com"


def typed(project, commands):
    script = " && ".join(commands).replace("git ", f"{GIT} ")
    return subprocess.run(script, shell=True, cwd=project, check=True, capture_output=True, text=True).stdout


@pytest.mark.parametrize(
    ("before", "left"),
    [
        ("true", ""),
        ("git init", ""),
        ("git init && git add . && git commit -m one && touch mine", "?? mine\n"),
        ("git init .. && git add . && git commit -m one && touch mine", "?? mine\n"),
    ],
)
def test_add_prod_names_the_commands_that_commit_its_files(project, monkeypatch, capsys, before, left):
    def advice():
        assert add_prod.run(SimpleNamespace(project=project), None) == 0
        said = capsys.readouterr().out.splitlines()
        assert said[-1] == "Next: ./slipway local-prod ship v1.0.0"
        return [line for line in said if line.startswith("  git ")]

    monkeypatch.setattr(add_prod, "_run", lambda *_, **__: 0)
    monkeypatch.setattr(add_prod, "replace", lambda host, **_: host)
    monkeypatch.setattr(add_prod, "_provision", lambda _: 0)
    typed(project, [before])
    add(project)
    typed(project, advice())
    assert typed(project, ["git status --short ."]) == left
    assert advice() == []


def test_teardown_says_what_is_gone_and_what_stays():
    def said(name, purge=False, **given):
        lookup = f"lookup('slipway.platform.teardown', purge={purge}).local_ending"
        return Environment(name, guests_result=LISTED, slipway_state_dir="/state", **given).of(lookup)

    assert said("local") == [
        "gone: the cluster, with the services, databases and volumes of local, local-stage, local-prod",
        "stays: the images and the CA, in /state",
        "stays: the backups, with their key",
        "stays: the signing keys, in ~/.slipway/keys/local",
    ]
    assert said("local-stage", purge=True, ansible_check_mode=True) == [
        "would be gone: the services, databases and volumes of local-stage",
        "would stay: local, with the cluster and all images",
    ]
