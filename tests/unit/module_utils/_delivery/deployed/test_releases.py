# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A release is an image and its description: prod gets the one that stage verified, and a rollback gets the one of its record."""

import json
import random
import shutil
from contextlib import contextmanager

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import names
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import bundle, spec_store
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout import task
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import Results
from support import actions, kube_api, score
from support import prod as stand_in
from support.playbooks import ansible_playbook
from support.rollout import SCORE, Stopped, Town, Users

pytestmark = pytest.mark.slow


class Refused(Exception):
    pass


class Place:
    """An environment with its own cluster and its own folder in the registry. It passes values between the modules as promote.yml does."""

    def __init__(self, world, name, kube, after=None):
        self.world, self.name, self.kube, self.folder, self.warnings = world, name, kube, world.folder / name, []
        self.folder.mkdir()
        kube.on_write = stand_in.ready
        for namespace in ("kube-system", "hello"):
            kube.put(f"/api/v1/namespaces/{namespace}", {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": namespace}})
        self.store = {"kubeconfig": str(kube.kubeconfig(self.folder)), "namespace": "kube-system", "environment": name}
        self.to, self.source = f"{world.host}/{name}", after.to if after else world.host
        self.policy, self.ledger, self.plan = (str(self.folder / each) for each in ("policy.yml", "ledger.jsonl", "plan.json"))
        rules = {"environment": name, "keys": {each: f"../{each}.pub" for each in ("ci", "ada")}, "versions": {"accept": ["rc", "release"]}}
        rules |= {"from": after.name, "gates": {"upstream": {"by": ["ci"]}, "verified": {"by": ["ci"]}}} if after else {"gates": {}}
        (self.folder / "policy.yml").write_text(yaml.safe_dump(rules))
        asked = {"environment": name, "policy": self.policy, "registries": [self.to], "ca_file": world.ca_file}
        self.scope = {"namespace": "hello", "state_dir": str(self.folder / "state"), "ledger": self.ledger, "rejections": asked}

    def module(self, name, /, **options):
        done = actions.run(name, **options)
        if done.get("failed"):
            raise Refused(done["msg"])
        self.warnings += done.get("warnings", ())
        return done

    def choose(self, scope):
        shutil.rmtree(self.folder / "state", ignore_errors=True)
        self.warnings, items = [], list(self.world.items.values())
        found = self.module("deployed_info", store=self.store, scope=scope, services=items)
        self.notes = found["notes"]
        return found, Environment(Settings(slipway_services=items), Results({}), {}, found).services

    def release(self, scope, services, images, imported):
        rendered = score.render(services, images=images, imported=imported, bindings=[], secrets=[])
        self.module("deployed_admit", store=self.store, scope=scope, services=services, definitions=rendered.definitions, imported=imported)
        return self.apply(rendered)

    def apply(self, rendered):
        return self.module("release", kubeconfig=self.store["kubeconfig"], name="hello", namespace="hello", definitions=rendered.definitions)["changed"]

    def site(self):
        found, services = self.choose(self.scope)
        return self.release(self.scope, services, found["images"], found["imported"])

    def promote(self, version="", candidate="", service="", back=False, plan="", only_plan=False, earlier=False):
        """``earlier``: sign and record as releases of Slipway did that knew no descriptions."""
        asked = {"from": self.source, "version": version, "candidate": candidate, "service": service, "rollback": back, "plan": plan}
        scope = self.scope | {"purpose": "promote", "promotion": asked}
        found, services = self.choose(scope)
        tags = {name: each["version"] for name, each in found["requested"].items()} if back else dict.fromkeys(self._names(service, plan), version)
        sources = {name: f"{self.to}/{name}:{tag}" if back else f"{self.source}/{name}:{candidate}" for name, tag in tags.items()}
        wanted = [{"name": name, "source": sources[name], "destination": f"{self.to}/{name}", "tags": [tag], "rollback": back} for name, tag in tags.items()]
        here = {"name": self.name, "ledger": self.ledger, "kubeconfig": self.store["kubeconfig"], "namespace": "hello"}
        given = {"environment": self.name, "policy": self.policy, "environments": [here], "requester": "mia", "ca_file": self.world.ca_file, "show": False}
        given |= {"descriptions": found["requested"], "way_back": found["way_back"], "save": self.plan} | ({"plan": plan} if plan else {"services": wanted})
        planned = self.module("promotion_plan", **given)
        if planned["outcome"] != "allow":
            raise Refused("; ".join(each["reason"] for each in planned["plan"]["verdicts"] if each["outcome"] != "allow"))
        # Only promote.yml knows the changes of the manifests, which a new score.yaml alone would need.
        if only_plan or (back and planned["stands"]):
            return planned
        self.module("image_promote", images=list(planned["images"]), ca_file=self.world.ca_file)
        pinned = {name: f"{self.to}/redis@{digest}" for name, digest in (self.world.lock | found["pinned"]).items()}
        images = found["images"] | planned["releases"]
        present = [each for each in services if each["name"] in (*images, "mail")]  # the others neither run nor come now
        self.release(scope, present, images, pinned | found["imported"])
        releases = self.verify(list(planned["references"].values()), earlier=earlier)
        signer = {"signer": self.world.signer("ci"), "ca_file": self.world.ca_file}
        self.module("promotion_record", plan=self.plan, ledger=self.ledger, policy=self.policy, **signer, **releases)
        return planned

    def _names(self, service, plan):
        return [] if plan else [service] if service else [name for name in self.world.items if name != "mail"]

    def verify(self, images, by="ci", earlier=False):
        releases = {} if earlier else {"releases": self.module("deployed_attach", store=self.store, scope=self.scope, images=images)["releases"]}
        said = {"type": "verified", "images": images, "fields": {"environment": self.name, "passed": True}}
        self.module("promotion_statement", statements=[said], signer=self.world.signer(by), ca_file=self.world.ca_file, **releases)
        return releases

    def pods(self):
        return {live["metadata"]["name"]: live["spec"]["template"]["spec"] for live in self.kube.objects.values() if live["kind"] == "Deployment"}

    def runs(self):
        """By service, the number of its image and that in its score.yaml."""
        main = {name: pod["containers"][0] for name, pod in self.pods().items()}
        return {name: (self.world.numbers[each["image"].partition("@")[2]], int(each["args"][0])) for name, each in main.items()}

    def lose_descriptions(self):
        store = Store.of(self.store)
        for document in store.read(spec_store.GROUP):
            store.delete(document)


class World(stand_in.Prod):
    """The registry, the keys and the checkout."""

    def __init__(self, *given):
        super().__init__(*given)
        self.items, self.numbers, self.lock = {}, {}, {}

    def edit(self, number, *services, image=0, containers=None, **item):
        """Describe the services with this number, and push their images as build-<number>."""
        for name in services or ("shop",):
            index = {"schemaVersion": 2, "mediaType": names.INDEX, "manifests": [], "annotations": {"of": f"{name} {image or number}"}}
            digest = str(self.registry.add_manifest(name, index, f"build-{number}"))
            self.numbers[digest] = image or number
            web = {"image": f"{self.host}/mail@{digest}" if name == "mail" else ".", "args": [str(number)], "files": {"/etc/n": {"source": "config/n"}}}
            web["readinessProbe"] = {"exec": {"command": ["true"]}}  # without one, each release waits for its pods to settle
            text = {"apiVersion": "score.dev/v1b1", "metadata": {"name": name}, "containers": {"web": web, **(containers or {})}}
            self.items[name] = {**score.write(self.folder / "code" / name, yaml.safe_dump(text)), "name": name, **item}
            for path in ("config/n", "observability/own.rules.yml"):
                (self.folder / "code" / name / path).parent.mkdir(exist_ok=True)
                (self.folder / "code" / name / path).write_text(f"# {number}\n")

    def attached(self):
        """The digests of the blobs with descriptions."""
        return [key for key, content in self.registry.blobs.items() if b'"score":"score.yaml"' in content]


@contextmanager
def running_world(tmp_path):
    with stand_in.running_prod(tmp_path) as base:
        yield World(tmp_path, base.kube, base.registry, base.host, base.ca_file)


@pytest.fixture
def world(tmp_path):
    with running_world(tmp_path) as made:
        yield made


@pytest.fixture
def stage(world):
    return Place(world, "stage", world.kube)


@pytest.fixture
def prod(world, stage):
    """Stage has verified rc.1, and the checkout has gone on."""
    world.edit(1)
    stage.promote("v1.0.0-rc.1", "build-1")
    world.edit(2, image=1)
    with kube_api.running() as kube:
        yield Place(world, "prod", kube, stage)


# -- the verified description


def test_prod_gets_the_verified_description_under_its_own_settings_and_keeps_it(world, prod):
    world.items["shop"]["replicas"] = 5
    prod.promote("v1.0.0", "v1.0.0-rc.1")
    assert prod.warnings[0].endswith("the verified one is released: shop: score.yaml, config/n, observability/own.rules.yml")
    assert (prod.runs(), prod.kube.objects["/apis/apps/v1/namespaces/hello/deployments/shop"]["spec"]["replicas"]) == ({"shop": (1, 1)}, 5)
    assert not prod.site()


@pytest.mark.parametrize("number", [1, 2])
def test_each_candidate_of_one_digest_has_its_own_description(world, stage, prod, number):
    stage.promote("v1.0.0-rc.2", "build-2")
    shutil.rmtree(world.folder / "code")
    prod.promote("v1.0.0", f"v1.0.0-rc.{number}")
    assert prod.runs() == {"shop": (1, number)}


def test_a_later_verification_signs_what_runs_and_not_its_checkout(stage, prod):
    stage.verify([stage.pods()["shop"]["containers"][0]["image"]])
    prod.promote("v1.0.0", "v1.0.0-rc.1")
    assert prod.runs() == {"shop": (1, 1)}


def test_a_tag_of_a_deployment_names_its_description(world, stage, prod):
    """As in dev: site.yml -e tag= releases the checkout, and verify.yml follows."""
    image = {"reference": stage.pods()["shop"]["containers"][0]["image"], "tag": "sha-1234567"}
    for number in (2, 3):
        world.edit(number, image=1)
        world.registry.tagged["stage/shop", f"build-{number}"] = world.registry.tagged["stage/shop", "v1.0.0-rc.1"]
        stage.release(stage.scope | {"purpose": "promote", "tag": f"build-{number}"}, list(world.items.values()), {"shop": image}, {})
        stage.verify([image["reference"]])
    prod.promote("v1.0.0", "build-2")
    assert prod.runs() == {"shop": (1, 2)}


def test_the_digest_of_a_migration_s_files_travels_with_its_image_and_no_other(world, stage, prod):
    def known(place):
        jobs = [live for live in place.kube.objects.values() if live["kind"] == "Job"]
        return [job["metadata"].get("annotations", {}).get("slipway.platform/migration-files") for job in jobs]

    def control(api, path, live):
        stand_in.ready(api, path, live)
        live |= {"status": {"conditions": [{"type": "Complete", "status": "True"}]}} if live["kind"] == "Job" else {}

    stage.kube.on_write = prod.kube.on_write = control
    file = world.folder / "code/shop/score.yaml"
    file.write_text(file.read_text().replace("metadata:\n", "metadata:\n  slipway: {migrate: {args: [migrate], files: [sql]}}\n"))
    image = {"reference": stage.pods()["shop"]["containers"][0]["image"], "tag": "sha-1234567", "migration": "of-the-build"}
    world.registry.tagged["stage/shop", "build-2"] = world.registry.tagged["stage/shop", "v1.0.0-rc.1"]
    stage.release(stage.scope | {"purpose": "promote", "tag": "build-2"}, list(world.items.values()), {"shop": image}, {})
    stage.verify([image["reference"]])
    prod.promote("v1.0.0", "build-2")
    assert (known(prod), prod.warnings, prod.site()) == (["of-the-build"], [], False)
    other = score.render(prod.choose(prod.scope)[1], images=score.images("shop"), bindings=[], secrets=[])
    assert "annotations" not in score.only(other, "Job")["metadata"]


def test_a_saved_plan_covers_the_description(world, stage, prod):
    first = prod.promote("v1.0.0", "v1.0.0-rc.1", only_plan=True)
    saved = str(shutil.copy(prod.plan, world.folder / "saved.json"))
    world.edit(3)
    assert prod.promote(plan=saved, only_plan=True)["hash"] == first["hash"]
    world.edit(2, image=1)
    scope = stage.scope | {"purpose": "promote"}
    image = {"reference": stage.pods()["shop"]["containers"][0]["image"], "tag": "v1.0.0-rc.1"}
    stage.release(scope, list(world.items.values()), {"shop": image}, {})
    stage.verify([image["reference"]], by="ada")
    assert prod.promote(plan=saved, only_plan=True)["hash"] == first["hash"], "the policy does not trust ada to verify"
    stage.verify([image["reference"]])
    with pytest.raises(Refused, match="shop: the service spec was sha256:"):
        prod.promote(plan=saved)


@pytest.mark.parametrize("damage", ["changed", "lost", "large"])
def test_no_other_description_takes_the_place_of_a_damaged_one(world, prod, monkeypatch, damage):
    for key in world.attached():
        if damage == "changed":
            world.registry.blobs[key] = world.registry.blobs[key].replace(b'"format":1', b'"format":0')
        elif damage == "lost":
            del world.registry.blobs[key]
    if damage == "large":
        monkeypatch.setattr(bundle, "DESCRIPTION", type(bundle.DESCRIPTION)("description", 10, ""))
    with pytest.raises(Refused, match=r"nothing was changed, because the service spec sha256:\w+ of .* can't be used: .*verify the candidate in stage again"):
        prod.promote("v1.0.0", "v1.0.0-rc.1")


def test_statements_without_a_spec_leave_the_checkout_its_say_with_a_warning(world, stage, prod):
    world.edit(3)
    stage.promote("v1.1.0-rc.1", "build-3", earlier=True)
    world.edit(4)
    prod.promote("v1.1.0", "v1.1.0-rc.1")
    assert (prod.runs(), "no verification in stage signs the score.yaml of shop" in prod.warnings[0]) == ({"shop": (3, 4)}, True)


def test_an_image_that_is_named_by_tag_keeps_its_verified_digest(world, stage, prod):
    world.lock = {"docker.io/library/redis:7": f"sha256:{'1' * 64}"}
    world.edit(3, containers={"cache": {"image": "redis:7"}})
    stage.promote("v1.1.0-rc.1", "build-3")
    world.lock = {"docker.io/library/redis:7": f"sha256:{'2' * 64}"}
    prod.promote("v1.1.0", "v1.1.0-rc.1")
    assert f"redis@sha256:{'1' * 64}" in json.dumps(prod.pods())


def test_a_promotion_stands_until_the_description_changes(world, stage, prod):
    world.edit(3, containers={"cache": {"image": "redis:${resources.env.TAG}"}}, variables={"TAG": "7"})
    path = world.folder / "code/shop/score.yaml"
    path.write_text(yaml.safe_dump(yaml.safe_load(path.read_text()) | {"resources": {"env": {"type": "environment"}}}))
    world.lock = {f"docker.io/library/redis:{tag}": f"sha256:{tag * 64}" for tag in "78"}
    stage.promote("v1.1.0-rc.1", "build-3")
    world.items["shop"]["variables"] = {"TAG": "8"}
    prod.promote("v1.1.0", "v1.1.0-rc.1")
    assert prod.promote("v1.1.0", "v1.1.0-rc.1", only_plan=True)["stands"]
    (path.parent / "observability/own.rules.yml").write_text("# other\n")
    stage.promote("v1.1.0-rc.2", "build-3")
    assert not prod.promote("v1.1.0", "v1.1.0-rc.2", only_plan=True)["stands"]


def test_a_service_without_a_build_comes_from_the_checkout_with_a_warning(world, prod):
    world.edit(7, "mail")
    prod.promote("v1.0.0", "v1.0.0-rc.1")
    assert (prod.runs()["mail"], "the checkout's score.yaml of mail" in prod.notes[0]) == ((7, 7), True)


# -- the way back


@pytest.fixture
def grown(world, stage):
    """v2 has brought a second service."""
    world.edit(1)
    stage.promote("v1.0.0-rc.1", "build-1")
    world.edit(2, "shop", "stock")
    stage.promote("v2.0.0-rc.1", "build-2")
    return stage


def test_a_saved_rollback_removes_the_service_that_its_version_lacked(world, grown):
    planned = grown.promote("v1.0.0-rc.1", back=True, only_plan=True)
    assert (planned["plan"]["way_back"]["removes"], "removes stock, which v1.0.0-rc.1 did not have" in grown.warnings[0]) == (["stock"], True)
    grown.promote(plan=str(shutil.copy(grown.plan, world.folder / "saved.json")))
    assert (grown.site(), grown.runs()) == (False, {"shop": (1, 1)})
    grown.scope["pulls"] = True  # now only the records tell what runs
    assert list(grown.choose(grown.scope)[0]["images"]) == ["shop"]
    recorded = grown.module("promotion_images", environment=grown.name, ledger=grown.ledger, policy=grown.policy, services=["shop", "stock"])
    assert list(recorded["images"]) == ["shop"]


def test_a_rollback_of_one_service_leaves_the_others(grown):
    grown.promote("v1.0.0-rc.1", service="shop", back=True)
    assert grown.runs() == {"shop": (1, 1), "stock": (2, 2)}
    grown.promote("v1.0.0-rc.1", back=True)
    assert grown.runs() == {"shop": (1, 1)}


@pytest.mark.parametrize(
    ("version", "service", "said"),
    [
        ("v3.0.0-rc.1", "", "choose one of v2.0.0-rc.1, v1.0.0-rc.1"),
        ("v1.0.0-rc.1", "stock", "choose one of v2.0.0-rc.1$"),
        ("v1.0.0-rc.1", "shpo", "services are shop, stock"),
    ],
)
def test_a_version_without_a_record_gets_the_recorded_ones(grown, version, service, said):
    with pytest.raises(Refused, match=f"{version} was never promoted.*{said}"):
        grown.promote(version, service=service, back=True)


@pytest.mark.parametrize("service", ["", "shop", "store"])
def test_a_rollback_undoes_a_rename_under_the_settings_of_today(world, stage, service):
    world.edit(1)
    stage.promote("v1.0.0-rc.1", "build-1")
    del world.items["shop"]
    world.edit(2, "store", renamed_from="shop")
    stage.promote("v2.0.0-rc.1", "build-2")
    world.items["store"]["replicas"] = 5
    stage.promote("v1.0.0-rc.1", service=service, back=True)
    assert (stage.runs(), stage.kube.objects["/apis/apps/v1/namespaces/hello/deployments/shop"]["spec"]["replicas"]) == ({"shop": (1, 1)}, 5)
    stage.promote("v2.0.0-rc.1", back=True)
    assert stage.runs() == {"store": (2, 2)}


def test_the_registry_has_a_description_that_the_environment_has_lost(world, grown):
    grown.lose_descriptions()
    shutil.rmtree(world.folder / "code")
    grown.promote("v1.0.0-rc.1", back=True)
    assert grown.runs() == {"shop": (1, 1)}


def test_records_without_the_other_services_lead_back_too(world, stage):
    for number, services, alone in ((1, ("shop", "stock"), ""), (2, ("shop",), "shop"), (3, ("shop", "stock", "fresh"), "")):
        world.edit(number, *services)
        stage.promote(f"v{number}.0.0-rc.1", f"build-{number}", alone, earlier=True)
    stage.promote("v2.0.0-rc.1", back=True)
    assert stage.runs() == {"shop": (2, 2), "stock": (1, 1)}


def test_a_service_that_such_a_record_may_lack_is_named(world, stage):
    for number, services, alone in ((1, ("shop", "stock"), ""), (2, ("shop",), "shop"), (3, ("shop",), "")):
        world.items = world.items if alone else {}
        world.edit(number, *services)
        stage.promote(f"v{number}.0.0-rc.1", f"build-{number}", alone, earlier=True)
    stage.promote("v2.0.0-rc.1", back=True)
    assert (stage.runs(), "stock does not return" in stage.warnings[0]) == ({"shop": (2, 2)}, True)
    stage.promote("v1.0.0-rc.1", service="stock", back=True)
    assert stage.runs() == {"shop": (2, 2), "stock": (1, 1)}


@pytest.mark.parametrize("seed", range(2))
def test_a_rollback_gives_the_state_after_its_version(world, stage, seed):
    chance, states = random.Random(seed), {}
    for number in range(1, 7):
        services = chance.sample(["shop", "stock", "cart"], chance.randint(1, 3))
        alone = services[0] if states and chance.random() < 0.4 else ""
        world.items = world.items if alone else {}
        world.edit(number, *([alone] if alone else services))
        stage.promote(f"v{number}.0.0-rc.1", f"build-{number}", alone)
        states[f"v{number}.0.0-rc.1"] = stage.runs()
        if chance.random() < 0.6:
            version = chance.choice(sorted(states))
            stage.promote(version, back=True)
            assert stage.runs() == states[version], version


# -- the version that serves


class Nodes(Town):
    """Its pods tell their image. ``broken``: the number of a description whose pods don't get ready, or with ``kills``, whose run is killed."""

    broken, kills = 0, False

    def _control(self, api, path, live):
        super()._control(api, path, live)
        if live["kind"] == "Deployment":
            (web,) = live["spec"]["template"]["spec"]["containers"]
            api.objects[f"/api/v1/namespaces/hello/pods/{live['metadata']['name']}-1"]["status"]["containerStatuses"][0]["imageID"] = web["image"]
            if web["args"] == [str(self.broken)]:
                live["status"], self.left = {}, 0 if self.kills else None


class Street(Place):
    """A first environment with users. The number in the arguments of its pods tells from outside which description serves."""

    def __init__(self, world, monkeypatch):
        super().__init__(world, "prod", world.kube)
        self.town, self.word = Nodes(world.kube, self.folder), "full"
        self.at = {"kubeconfig": self.store["kubeconfig"], "name": "hello", "namespace": "hello"}
        monkeypatch.setattr(task.Client, "open", lambda _kubeconfig: self.town.client())
        monkeypatch.setattr(task, "_world", lambda client, *_: self.town.world(client))

    def apply(self, rendered):
        strategies = [] if self.word == "full" else rendered.strategies
        given = {"definitions": rendered.definitions, "strategies": strategies, "patience": 300 if self.word == "watch" else 0}
        done = self.module("rollout", **self.at, **given, timeout=5)
        if done["waits"]:
            raise Refused("the rollout goes on")
        return done["changed"]

    def offer(self, version, image, description, word="full", **options):
        self.world.edit(image)
        (self.world.folder / "code/shop/score.yaml").write_text(SCORE.replace("image: .", f"image: .\n    args: ['{description}']"))
        for path in ("config/n", "observability/own.rules.yml"):
            (self.world.folder / "code/shop" / path).unlink()
        self.word = word
        try:
            return self.promote(version, f"build-{image}", **options)
        finally:
            self.word, self.town.left, self.town.broken, self.town.users = "full", None, 0, Users()

    def status(self, cluster=True):
        if "shop-next" not in self.pods():  # no controller removes the pods of a Deployment
            self.kube.objects.pop("/api/v1/namespaces/hello/pods/shop-next-1", None)
        here = {"name": "prod", "ledger": self.ledger} | ({"kubeconfig": self.store["kubeconfig"], "namespace": "hello"} if cluster else {})
        return self.module("promotion_status", environments=[here], policy=self.policy, store=self.store)["environments"][0]

    def all_name(self, version, image, description):
        assert self.runs()["shop"] == (image, description)
        (shown,) = self.status()["services"]
        assert (shown["version"], shown["as_intended"]) == (version, "yes"), shown["reason"]
        assert f"keeps shop {version} " in self.choose(self.scope)[0]["notes"][0]
        assert not self.site()
        verdicts = self.offer("v99.0.0-rc.1", image, 99, only_plan=True)["plan"]["verdicts"]
        assert f"v99.0.0-rc.1 is a release candidate after {version}" in [each["reason"] for each in verdicts]


@pytest.fixture
def street(world, monkeypatch):
    return Street(world, monkeypatch)


WAYS = ("previous", "previous", "revision", "version", "fails", "aborted", "bad canary")


@pytest.mark.parametrize("seed", range(2))
def test_all_name_the_version_that_serves_after_every_way_back(street, seed):
    """Versions draw from two images and three descriptions, so many share one or both."""
    chance, known, served = random.Random(seed), {}, {}

    def new(differs=False):
        now = street.runs().get("shop", (0, 0))[1]
        version = f"v{len(known) + 1}.0.0-rc.1"
        known[version] = chance.randint(1, 2), chance.choice([each for each in (1, 2, 3) if not differs or each != now])
        return version

    def arrived(version):
        releases = street.status()["releases"]
        now = next(each for each in releases if each["status"] == "deployed")
        if now["revision"] not in served:
            assert (f"shop {version}" in now["change"]) == (version != served.get(max(served, default=0))), now
        assert served.setdefault(now["revision"], version) == version
        street.all_name(version, *known[version])

    def go_back(revision):
        said = street.module("release", check_mode=True, **street.at, revision=revision)
        done = street.module("release", **street.at, revision=revision)
        version = served[done["restores"] or done["revision"]]
        assert (said["revision"], said["summary"][-1].partition(":")[0]) == (done["revision"], f"shop would serve {version}")
        assert all("would" in line for line in said["summary"])
        return version

    for way in ("", *chance.sample(WAYS, len(WAYS))):
        if way in ("", "previous") or chance.random() < 0.3:
            street.offer(version := new(), *known[version])
            arrived(version)
        version = served[max(served)]
        if way in ("previous", "revision"):
            version = go_back(way if way == "previous" else str(chance.choice(list(served)[-9:])))
        elif way == "version":
            street.promote(version := chance.choice(sorted(set(served.values()))), back=True)
        elif way:
            bad = new(differs=True)
            street.town.broken, street.town.users = known[bad][1] if way == "fails" else 0, Users(failed=0.5 if way == "bad canary" else 0)
            with pytest.raises(Refused, match={"fails": "was restored", "aborted": "goes on", "bad canary": "was rolled back"}[way]):
                street.offer(bad, *known[bad], word={"fails": "full", "aborted": "begin", "bad canary": "watch"}[way])
            if way == "aborted":
                assert (street.status()["services"][0]["version"], street.status()["services"][0]["rollout"]["version"]) == (version, bad)
                street.module("rollout", **street.at, word="abort")
            assert [street.status()["releases"][0][key] for key in ("status", "change")] == ["failed", f"shop {bad}"]
        arrived(version)


def test_a_second_rollback_and_the_gates_follow_versions_of_one_image(street):
    for number in (1, 2, 3):
        street.offer(f"v{number}.0.0-rc.1", 1, number)
    for number in (2, 1):
        street.module("release", **street.at, revision="previous")
        street.all_name(f"v{number}.0.0-rc.1", 1, number)
    alone = street.status(cluster=False)
    assert (alone["services"][0]["version"], "only the last promotion" in alone["note"], street.status()["note"]) == ("v3.0.0-rc.1", True, "")
    assert not street.offer("v3.0.0-rc.1", 1, 3, only_plan=True)["stands"]
    with pytest.raises(Refused, match=r"older than the running v1\.0\.0-rc\.1"):
        street.offer("v0.9.0-rc.1", 2, 1)
    street.offer("v1.0.1-rc.1", 1, 4)
    street.lose_descriptions()  # revisions without service specs
    street.module("release", **street.at, revision="2")
    assert [street.status()["services"][0][key] for key in ("version", "as_intended")] == ["v2.0.0-rc.1", "yes"]


def test_the_history_tells_another_description_from_other_settings(world, street):
    street.offer("v1.0.0-rc.1", 1, 1)
    street.offer("v1.0.0-rc.1", 1, 2)
    world.items["shop"]["replicas"] = 5
    street.site()
    street.module("release", **street.at, revision="1")
    respecified = "shop v1.0.0-rc.1 with another service spec"
    changes = ["shop v1.0.0-rc.1", respecified, "settings", f"back to revision 1, {respecified}"]
    assert [each["change"] for each in reversed(street.status()["releases"])] == changes


def test_an_interrupted_release_of_the_same_image_is_not_as_intended(street):
    street.offer("v1.0.0-rc.1", 1, 1)
    street.town.broken, street.town.kills = 2, True
    with pytest.raises(Stopped):
        street.offer("v2.0.0-rc.1", 1, 2)
    assert street.status()["services"][0]["reason"] == "the cluster wants v2.0.0-rc.1, which has the image of v1.0.0-rc.1"
    assert street.module("release", check_mode=True, **street.at, revision="previous")["summary"][1] == "hello would return to revision 1"
    street.module("release", **street.at, revision="previous")
    street.all_name("v1.0.0-rc.1", 1, 1)


# -- whole playbooks


def test_the_playbooks_release_the_verified_description_and_return_by_the_record(world, stage, prod):
    world.name = prod.name
    world.store, world.kube = prod.store, prod.kube
    world.created()

    def promote(*arguments, **extra):
        settings = {"slipway_namespace": "hello", "promotion_from": prod.source, "promotion_to": prod.to, "promotion_policy": prod.policy}
        root = world.checkout(slipway_services=list(world.items.values()), **settings)
        done = ansible_playbook("-i", root / "hosts.yml", "playbooks/promote.yml", *arguments, extra=extra)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout + done.stderr

    path = world.folder / "code/shop/score.yaml"
    path.write_text(yaml.safe_dump(yaml.safe_load(path.read_text()) | {"resources": {"cache": {"type": "redis"}}}))
    shown = promote("--check", "--diff", version="v1.0.0", candidate="v1.0.0-rc.1", provision=True)
    assert ("repository shop" in shown, "shop.cache" in shown) == (True, False)
    assert "the checkout differs" in promote(version="v1.0.0", candidate="v1.0.0-rc.1")
    assert prod.runs() == {"shop": (1, 1)}
    world.edit(3, "shop", "stock")
    stage.promote("v2.0.0-rc.1", "build-3")
    promote(version="v2.0.0", candidate="v2.0.0-rc.1")
    shutil.rmtree(world.folder / "code")
    assert "removes stock" in promote(version="v1.0.0", rollback=True)
    assert prod.runs() == {"shop": (1, 1)}


# -- one service alone


def test_one_service_is_deployed_while_the_others_stay_or_stay_out(world, stage):
    def deploy(number, only=""):
        scope = stage.scope | {"only": only, "tag": f"build-{number}"}
        chosen, services = stage.choose(scope)
        digests = {name: digest for digest, name in built[number].items()}
        images = {name: {"reference": f"{world.host}/{name}@{digest}", "tag": "new"} for name, digest in digests.items()}
        stage.release(scope, services, images | chosen["images"], {})

    def edit(number, *names):
        built[number] = {}
        for name in names:
            known = set(world.numbers)
            world.edit(number, name)
            [digest] = world.numbers.keys() - known
            built[number][digest] = name

    built = {}
    edit(1, "shop", "till")
    deploy(1)
    edit(2, "shop", "till", "stock")
    deploy(2, "shop")
    assert stage.runs() == {"shop": (2, 2), "till": (1, 1)}
    aliases = {entry.service: entry.alias for entry in spec_store.entries(Store.of(stage.store))}
    assert aliases == {"shop": "build-2", "till": "build-1"}
    with pytest.raises(Refused, match="there is no service shpo that is built from source; there are: shop, till, stock"):
        deploy(2, "shpo")
