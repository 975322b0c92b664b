# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A run judges and restores only the services that it changes: generated sequences of runs, against a model."""

import functools
import random

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotReady, Rejected
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import parts, plan
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import release
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout import task
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from support import kube_api, score
from support.rollout import SCORE, Stopped, Town, Users

CANARIES, NAMES = ("shop", "desk"), ("shop", "desk", "stock")
CALLEE = {"shop": "stock", "desk": "shop", "stock": "desk"}
BAD = 13
"""The pods of this version never become ready."""


@pytest.fixture(scope="module")
def render(tmp_path_factory):
    @functools.cache
    def rendered(versions, flags):
        """An even version calls another service."""
        folder, services = tmp_path_factory.mktemp("services"), []
        for name, number in zip(NAMES, versions, strict=True):
            text = SCORE.replace("name: shop", f"name: {name}").replace("seconds: 60", "seconds: 86400") + "  flags: {type: flags}\n"
            text = text if name in CANARIES else text.replace("canary, seconds: 86400, requests: 100", "rolling")
            text += "" if number % 2 else f"  {CALLEE[name]}: {{type: service}}\n"
            flag = {"variants": {"on": True, "off": False}, "defaultVariant": "on" if name in flags else "off"}
            services.append(score.write(folder / name, text) | {"flags": {"new": flag}})
        images = {name: {"reference": f"localhost:5001/{name}@sha256:{number:064x}", "tag": str(number)} for name, number in zip(NAMES, versions, strict=True)}
        return score.render(services, images=images, bindings=[], secrets=[])

    return lambda versions, flags=(): rendered(tuple(versions[name] for name in NAMES), frozenset(flags))


def number_in(deployment):
    return int(deployment["spec"]["template"]["spec"]["containers"][0]["image"].rpartition(":")[2], 16)


class Team:
    """Runs against a cluster, and the model: the versions that are ``serving``, those in ``rollouts``, and the services whose flag is on."""

    def __init__(self, town, render, monkeypatch):
        self.town, self.render, self.monkeypatch = town, render, monkeypatch
        self.serving, self.rollouts, self.flags, self.broken = dict.fromkeys(NAMES, 1), {}, set(), set()
        self.paused, self.numbers, control = set(), iter(range(BAD + 1, 1000)), town.api.on_write

        def controller(api, path, live):
            control(api, path, live)
            if live["kind"] == "Deployment" and (number_in(live) == BAD or (live["metadata"]["name"], number_in(live)) in self.broken):
                live["status"] |= {"readyReplicas": 0, "availableReplicas": 0}

        town.api.on_write = controller
        self.site()

    def run(self, rendered=None, check=False, **options):
        client = self.town.client()
        self.monkeypatch.setattr(task.Client, "open", lambda _kubeconfig: client)
        self.monkeypatch.setattr(task, "_world", lambda *_: self.town.world(client))
        values = {"definitions": rendered.definitions if rendered else [], "strategies": rendered.strategies if rendered else []}
        defaults = {"src": [], "secret_files": [], "timeout": 1, "force": False, "word": None, "by": "", "patience": 0}
        place = {"kubeconfig": str(self.town.api.kubeconfig(self.town.folder)), "name": "hello", "namespace": "hello"}
        return task.rollout({**place, **defaults, **values, **options}, check, lambda line: None)

    def site(self):
        return self.run(self.render(self.serving | self.rollouts, self.flags))

    def live(self, kind, name):
        return next((each for each in self.town.api.objects.values() if (each["kind"], each["metadata"]["name"]) == (kind, name)), None)

    # -- what people do

    def promote(self, name, number=None):
        """The other services come with their old versions. A canary needs a running version to be compared with."""
        number, steps = number or next(self.numbers), name in CANARIES and (name, self.serving[name]) not in self.broken
        self.rollouts.pop(name, None)
        self.paused.discard(name)
        done = self.run(self.render(self.serving | {name: number}, self.flags), only=[name])
        assert [each["service"] for each in done.services] == [name] * steps
        (self.rollouts if steps else self.serving)[name] = number

    def fail(self, name):
        with pytest.raises((NotReady, Rejected)) as caught:
            self.promote(name, BAD)
        assert bool(caught.value.facts["restored_revision"]) != ((name, self.serving[name]) in self.broken)

    def flag(self, name):
        self.flags ^= {name}
        self.site()

    def kill(self, name):
        """Kill the release of a flag at its first pause, and release the state before it again."""

        def killed():
            raise Stopped

        self.town.meanwhile = killed
        with pytest.raises(Stopped):
            self.run(self.render(self.serving | self.rollouts, self.flags ^ {name}))
        self.site()

    def crash(self, name):
        if name not in self.rollouts:
            self.broken.add((name, self.serving[name]))
            self.live("Deployment", name)["status"] |= {"readyReplicas": 0, "availableReplicas": 0}

    def pause(self, name):
        self.run(word="pause", only=[name])
        self.paused.add(name)

    def abort(self, name):
        self.run(word="abort", only=[name])
        del self.rollouts[name]

    def full(self, name):
        self.run(word="full", only=[name])
        self.serving[name] = self.rollouts.pop(name)

    def reject(self, name):
        self.town.users, self.town.now = Users(service=name, failed=1.0), self.town.now + 600
        with pytest.raises(Rejected, match=f"because of {name}:"):
            self.run()
        self.town.users = Users()
        del self.rollouts[name]

    # -- what must hold after each run

    def check(self):
        revisions = history.read(self.town.client(), "hello", "hello")
        assert not parts.changed(history.current(revisions).manifests, self.render(self.serving, self.flags).definitions)
        assert len(history.pending(revisions)) == len(self.rollouts)
        for name in NAMES:
            beside = self.live("Deployment", f"{name}-next")
            assert (number_in(self.live("Deployment", name)), beside and number_in(beside)) == (self.serving[name], self.rollouts.get(name)), name
            assert [(0, 0), *self.town.routes[name]][-1][1] == 5 * (name in self.rollouts), name
            assert ('"defaultVariant": "on"' in str(self.live("ConfigMap", f"{name}-flags")["data"])) == (name in self.flags), name
            self._check_calls(name)
        standing = self.run(check=True).services
        assert {each["service"] for each in standing if "paused" in each["reason"]} == self.paused & self.rollouts.keys()

    def _check_calls(self, name):
        """Each version that calls a service is admitted by all its versions. The steps of a rollout remove no rule; its end does."""
        callers = {component for component, number in (("service", self.serving[name]), ("next", self.rollouts.get(name, 1))) if number % 2 == 0}
        for callee in [CALLEE[name], *[f"{CALLEE[name]}-next"] * (CALLEE[name] in self.rollouts)]:
            peers = [peer for rule in self.live("NetworkPolicy", callee)["spec"]["ingress"] for peer in rule["from"] if parts.service_in(peer) == name]
            admitted = {peer["podSelector"]["matchLabels"]["app.kubernetes.io/component"] for peer in peers}
            assert admitted >= callers if self.rollouts else admitted == callers, (name, callee)


@pytest.fixture
def team(tmp_path, render, monkeypatch):
    with kube_api.running() as api:
        yield Team(Town(api, tmp_path), render, monkeypatch)


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(4))
def test_generated_runs_change_only_their_own_services(team, seed):
    chance, story = random.Random(seed), []
    for _ in range(14):
        name = chance.choice(NAMES)
        deed = chance.choice(["promote"] * 4 + ["fail", "flag", "flag", "kill", "crash"] + ["pause", "abort", "full", "reject"] * 2 * (name in team.rollouts))
        story.append(f"{deed} {name}")
        print(*story, sep=", ")  # pytest shows it after a failure
        getattr(team, deed)(name)
        team.check()
    last = team.site()
    assert not last.changed
    assert {name for name in NAMES if f"Deployment hello/{name} " in str(last.warnings)} == {
        name for name in NAMES if (name, team.serving[name]) in team.broken
    }


@pytest.mark.slow
def test_a_rollout_outlasts_the_history_of_its_neighbour(team):
    team.promote("shop")
    for _ in range(history.KEEP_FAILED + 1):
        team.fail("stock")
    team.promote("stock")
    team.full("shop")
    team.check()
    back = release.release(team.town.client(), release.Request(plan.Request("hello", "hello", ()), revision="previous"), print)
    team.serving["shop"] = 1
    assert back.changed
    team.check()


@pytest.mark.slow
def test_a_service_leaves_a_rollout_that_it_began_with_others(team):
    team.rollouts |= {"shop": 2, "desk": 2}
    team.run(team.render(dict.fromkeys(NAMES, 2)))
    team.promote("desk")
    team.fail("stock")
    assert number_in(team.live("Deployment", "stock")) == 2
    team.promote("stock")
    team.check()
    team.abort("shop")
    team.check()


@pytest.mark.slow
def test_more_replicas_keep_the_step_and_a_flag_stays(team):
    team.promote("shop", 3)
    team.pause("shop")
    team.flags.add("shop")
    rendered = team.render(team.serving | team.rollouts, team.flags)
    larger = [m | {"spec": m["spec"] | {"replicas": 7}} if (m["kind"], m["metadata"]["name"]) == ("Deployment", "shop") else m for m in rendered.definitions]
    assert "paused" in team.run(rendered, definitions=larger).lines[0]
    team.check()
    team.abort("shop")
    team.check()


@pytest.mark.slow
def test_one_run_goes_on_with_all_rollouts(team):
    for name in CANARIES:
        team.promote(name)
    team.reject("desk")
    team.check()
    team.promote("desk")
    assert not team.run(word="full").waits
    team.serving, team.rollouts = team.serving | team.rollouts, {}
    team.check()


def test_parts_can_be_taken_in_any_order(render):
    old, new = render(dict.fromkeys(NAMES, 1)).definitions, render(dict.fromkeys(NAMES, 2), NAMES).definitions
    order, mixed = sorted(parts.changed(old, new)), old
    assert order == sorted([*NAMES, *map(parts.flags_of, NAMES)])
    random.Random(1).shuffle(order)
    for done, part in enumerate(order, 1):
        mixed = parts.take(mixed, new, {part})
        assert (parts.changed(old, mixed), parts.changed(mixed, new)) == (set(order[:done]), set(order[done:]))
