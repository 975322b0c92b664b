# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A team that releases two services. It passes values between the modules as the playbooks do."""

import shutil
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from functools import partial

from ansible_collections.slipway.platform.plugins.module_utils._base import waivers
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attestations, rejections
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import release as releases
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.task import release_request
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout import task
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import attached
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.statement import Statement, Subject
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import Results
from cryptography.hazmat.primitives import serialization
from support import actions, score, signing
from support.rollout import SCORE

PLAIN = SCORE.replace("  slipway:\n    rollout: {strategy: canary, seconds: 60, requests: 100}\n", "")
FILE = "    image: .\n    files: {/etc/version: {source: config/version}}\n"
KEYS = {name: signing.key(name) for name in ("ci", "ada", "eve")}
NAMES = ("shop", "stock")


class Refused(Exception):
    pass


class Team:
    """An environment and a checkout. Version N of a service has an image of its own, and names a file with that number."""

    def __init__(self, folder, town, fake, client, monkeypatch):
        self.folder, self.town, self.fake, self.registry, self.monkeypatch = folder, town, fake, client, monkeypatch
        self.items, self.images, self.numbers, self.warnings = {}, {}, {}, []
        self.store = {"kubeconfig": str(town.api.kubeconfig(folder)), "namespace": "default", "environment": "prod"}
        self.asked = {"environment": "prod", "policy": str(folder / "policy.yml"), "registries": [fake.host], "plain_http": [fake.host]}
        self.scope = {"namespace": "hello", "state_dir": str(folder / "state"), "ledger": str(folder / "state/ledger.jsonl"), "rejections": self.asked}
        for name in ("ci", "ada"):
            (folder / f"{name}.pub").write_bytes(
                KEYS[name].public_key.public_bytes(serialization.Encoding.PEM, serialization.PublicFormat.SubjectPublicKeyInfo)
            )
        self.admission, self.waivers = None, {}
        self.policy()
        self.edit(1)

    def policy(self, gates="{}", more=""):
        (self.folder / "policy.yml").write_text(f"environment: prod\nkeys: {{ci: ci.pub, ada: ada.pub}}\nbypass: {{from: [ada]}}\ngates: {gates}\n{more}")

    def edit(self, number, names=NAMES, text=PLAIN):
        for name in names:
            item = score.write(self.folder / name, text.replace("name: shop", f"name: {name}").replace("    image: .\n", FILE))
            (self.folder / name / "config").mkdir(exist_ok=True)
            (self.folder / name / "config/version").write_text(str(number))
            self.items[name] = {**self.items.get(name, {}), **item}
            self.images[name] = {"reference": self.image(name, number), "tag": f"v{number}"}

    def image(self, name, number):
        reference = f"{self.fake.host}/{name}@{signing.push(self.registry, name, f'{name}{number}').digest}"
        self.numbers[reference] = number
        return reference

    def sign(self, kind, name, number, by="ada", **fields):
        digest = Digest.parse(self.image(name, number).partition("@")[2])
        said = attestations.predicate(kind, {"environment": "prod", **fields}, by, datetime.now(UTC))
        statement = Statement(attestations.predicate_type(kind), (Subject(name, digest),), said)
        attached.attach(self.registry, name, self.registry.manifest(name, str(digest)).descriptor, statement, KEYS[by])

    def reject(self, name, number, by="ada"):
        self.sign("rejected", name, number, by, reason="broken")

    def bypass(self, by="ada", gates=("promotion",)):
        expires = (datetime.now(UTC) + timedelta(hours=1)).isoformat()
        for name in self.items:
            self.sign("bypassed", name, self.numbers[self.images[name]["reference"]], by, gates=list(gates), reason="fire", expires=expires)

    def forget(self):
        shutil.rmtree(self.folder / "state", ignore_errors=True)

    # -- commands

    def module(self, name, scope, **options):
        options |= {"admission": self.admission} if name == "deployed_admit" and self.admission else {}
        with self.monkeypatch.context() as patch:
            patch.setattr(waivers, "of_task", lambda: waivers.Waivers.read(self.waivers))
            done = actions.run(name, store=self.store, scope=self.scope | scope, **options)
        if done.get("failed"):
            raise Refused(done["msg"])
        self.warnings += done["warnings"]
        return done

    def site(self, purpose="keep", promoted=None, word=None, admits=True, **scope):
        scope |= {"purpose": purpose}
        found = self.module("deployed_info", scope, services=list(self.items.values()))
        services = Environment(Settings(slipway_services=list(self.items.values())), Results({}), {}, found).services
        images = found["images"] if found["keeps_all"] else self.images | found["images"] | (promoted or {})
        rendered = score.render(services, images=images, bindings=[], secrets=[])
        admitted = admits and self.module("deployed_admit", scope, services=services, definitions=rendered.definitions)["changed"]
        return self.rollout(word, definitions=rendered.definitions, strategies=rendered.strategies).changed or admitted

    def promote(self, service="", back=0):
        promotion = {"service": service, "version": f"v{back}", "rollback": bool(back)}
        earlier = {name: {"reference": self.image(name, back), "tag": f"v{back}"} for name in ([service] if service else NAMES) if back}
        return self.site("promote", earlier, "full" if back else None, promotion=promotion)

    def rollout(self, word=None, patience=0, **values):
        client = self.town.client()
        world = replace(self.town.world(client), refusals=partial(rejections.refusals, self.asked))
        self.monkeypatch.setattr(task.Client, "open", lambda _kubeconfig: client)
        self.monkeypatch.setattr(task, "_world", lambda *_: world)
        return task.rollout(self._options(word=word, by="", patience=patience, strategies=[]) | values, False, lambda _line: None)

    def rollback(self, revision="previous"):
        self.module("deployed_admit", {}, revision=revision)
        releases.release(self.town.client(), release_request(self._options(revision=revision), False), lambda _line: None)

    def _options(self, **more):
        fixed = {"kubeconfig": self.store["kubeconfig"], "name": "hello", "namespace": "hello", "timeout": 30, "force": False}
        return {**fixed, "definitions": [], "src": [], "secret_files": [], **more}

    # -- what users get

    def live(self, name):
        return self.town.api.objects.get(f"/apis/apps/v1/namespaces/hello/deployments/{name}")

    def runs(self, name):
        """The number of the image, which must be that of the file in its pods."""
        pod = self.live(name)["spec"]["template"]["spec"]
        maps = [self.town.api.objects[f"/api/v1/namespaces/hello/configmaps/{each['configMap']['name']}"] for each in pod["volumes"] if "configMap" in each]
        number = self.numbers[pod["containers"][0]["image"]]
        assert [value for each in maps for value in each["data"].values()] == [str(number)]
        return number

    def shares(self):
        """The percent of users, by service and version."""
        found = {}
        for name in filter(self.live, NAMES):
            weight = self.town.routes[name][-1][1] if self.town.routes.get(name) else 0
            found[name, self.runs(name)] = 100 - weight
            if weight:
                found[name, self.runs(f"{name}-next")] = found.get((name, self.runs(f"{name}-next")), 0) + weight
        return found
