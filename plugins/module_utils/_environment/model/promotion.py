# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The request of ``promote.yml``, and all that its tasks derive from it. Pure functions."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, fields, replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import yaml as _yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._base.switches import is_on
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.objects import plain
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import declaration as patches
from ansible_collections.slipway.platform.plugins.module_utils._environment.model import architecture, verification
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.closing import Command
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.promotion_settings import PromotionSettings
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.promotion_settings import signer as signer_of
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Value
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.verdict import ANSWER, JOBS, OF_THE_SERVICE

Result = Mapping[str, Any]
_KEYS = {"key_file", "kms_key", "transit_key"}
_SWITCH = ("true", "yes", "on", "1", "false", "no", "off", "0", "")
_NO_VERSION = "name the version to promote, with -e version=v1.4.0, or a saved plan, with -e plan=plan.json"
_NO_KEY = "set promotion_signer in the inventory, or add -e signer=<name> -e key=<file>"
_NO_STATUS = "without it, a waiting promotion would look like a completed one"


@dataclass(frozen=True)
class Request:
    """The options as a person has typed them; None for those that are left out."""

    version: str | None = None
    candidate: str | None = None
    service: str | None = None
    commit: str | None = None
    requester: str | None = None
    plan: str | None = None
    plan_hash: str | None = None
    save: str | None = None
    rollback: str | None = None
    provision: str | None = None
    resume: str | None = None
    not_before: str | None = None

    @classmethod
    def read(cls, value: Value) -> Request:
        given = {each.name: value(each.name) for each in fields(cls)}
        return cls(**{name: str(each) for name, each in given.items() if each is not None})

    @property
    def back(self) -> bool:
        return is_on(self.rollback)

    @property
    def provisions(self) -> bool:
        return is_on(self.provision)

    def words(self, *names: str) -> dict[str, str]:
        return {name: getattr(self, name) or "" for name in names}

    def named(self) -> dict[str, Any]:
        """Return the words that a saved or waiting plan must agree with."""
        words = self.words("version", "candidate", "service", "commit", "requester")
        return {**words, "plan_hash": self.plan_hash, "rollback": None if self.rollback is None else self.back}

    def scope(self, settings: PromotionSettings) -> dict[str, Any]:
        """Return the request as ``deployed_info`` takes it. A new environment has to find its registry first."""
        source = settings.source if "registry" in settings.environment.results else ""
        words = self.words("candidate", "commit", "service", "version", "plan")
        return {"from": source, "rollback": self.back, **words}

    def mistakes(self, checks: bool) -> Iterator[Problem]:
        if self.plan is None and self.version is None:
            yield Problem("-e version", _NO_VERSION)
        if (self.provision or "false").lower() not in ("true", "yes", "false", "no") or self.provision == "":
            yield Problem("-e provision", "write -e provision=true or -e provision=false")
        # Ansible takes all other texts for false, so a misspelt switch would do the opposite.
        if (self.rollback or "").lower() not in _SWITCH:
            yield Problem.about("rollback", f"is {self.rollback}", "write -e rollback=true or -e rollback=false")
        if self.save is not None and not checks:
            yield Problem.about("save", "saves a plan that is not carried out", "add --check")


@dataclass(frozen=True)
class Progress:
    """The results of the tasks so far, each registered as ``__<name>``; empty until its task has run."""

    plan: Result = field(default_factory=dict)
    running: Result = field(default_factory=dict)
    recorded: Result = field(default_factory=dict)
    imported: Result = field(default_factory=dict)
    goal: Result = field(default_factory=dict)
    release: Result = field(default_factory=dict)
    release_saved: Result = field(default_factory=dict)
    evidence: Result = field(default_factory=dict)
    slipway_returned: Result = field(default_factory=dict)

    @classmethod
    def read(cls, value: Value) -> Progress:
        return cls(**{each.name: value(f"__{each.name}") or {} for each in fields(cls)})


@dataclass(frozen=True)
class Promotion:
    """Each public method returns a part of the lookup ``promotion``."""

    request: Request
    settings: PromotionSettings
    progress: Progress

    @property
    def _built(self) -> list[str]:
        return [each["name"] for each in self.settings.environment.score.get("builds") or ()]

    @property
    def _pulls(self) -> bool:
        """A cluster that pulls its state gets the version later."""
        return bool(self.settings.environment.gitops)

    @property
    def _kubeconfig(self) -> str:
        return "" if self._pulls else self.settings.environment.kubeconfig

    def checks(self, callbacks: Sequence[str]) -> list[dict[str, Any]]:
        """Return the mistakes that need no result and no service, as the option ``problems`` of ``preflight``."""
        mistakes = list(self.request.mistakes(self.settings.command_line.checks))
        try:
            signer = signer_of(self.settings.value, "environment", {})
        except SlipwayError as error:
            mistakes.append(Problem("-e signer", error.message))
        else:
            if not (self.settings.command_line.checks or _KEYS & signer.keys()):
                mistakes.append(Problem("-e signer", "name the key that signs the record", _NO_KEY))
        if "slipway.platform.exit_status" not in callbacks:
            cause = f"enable slipway.platform.exit_status in ansible.cfg (callbacks_enabled): {_NO_STATUS}"
            mistakes.append(Problem("ansible.cfg", cause))
        return [replace(mistake, cause=printable(mistake.cause)).as_option() for mistake in mistakes]

    def mistakes(self, command: Command) -> list[str]:
        environment, request = self.settings.environment, self.request
        found = []
        if request.provisions and (unknown := self.progress.slipway_returned.get("unknown")):
            found.append(f"provisioning needs the state of the environment: {unknown}")
        if "registry" not in environment.results and environment.settings.registry_provider == "local":
            found.append(f"the gates ask the registry, so start it first: {command('site', tags='registry')}")
        if request.service is not None and request.service not in self._built and not request.back:
            where = f"in slipway_services of {environment.name} that is built from source"
            found.append(f"there is no service {request.service} {where}; there are: {', '.join(self._built)}")
        return [printable(each) for each in found]

    def planning(self, signer: Result, user: str) -> dict[str, Any]:
        """Return the options of both tasks ``promotion_plan``."""
        settings, request, environment = self.settings, self.request, self.settings.environment
        here = {"name": environment.name, "ledger": settings.ledger, "kubeconfig": self._kubeconfig}
        requester = user if request.plan is None else ""
        return {
            "environment": environment.name,
            "policy": settings.policy,
            "services": list(self._services()),
            "requester": requester if request.requester is None else request.requester,
            "environments": [{**here, "namespace": environment.settings.slipway_namespace}, *settings.others],
            "moving_tags": settings.moving_tags,
            "architectures": architecture.of_nodes(environment),
            "psql": environment.results.of("postgres").get("psql", {}),
            "has_backups": bool(environment.settings.slipway_backups),
            "gitops": self._pulls,
            "descriptions": environment.kept["requested"],
            "way_back": environment.kept["way_back"],
            "named": request.named(),
            "begun": settings.plan_file,
            "commit": request.commit or "",
            "resume": request.resume or False,
            **settings.store,
            **({} if request.plan is None else {"plan": request.plan}),
            **({"signer": signer} if signer else {}),
        }

    def _services(self) -> Iterator[dict[str, Any]]:
        """Yield the requested images. A saved plan names its own."""
        settings, request, environment = self.settings, self.request, self.settings.environment
        if request.plan is not None:
            return
        recorded, found = environment.kept["requested"], environment.serving.get("candidates") or {}
        for name in recorded if request.back else self._built if request.service is None else [request.service]:
            if request.back:
                tags = [recorded[name]["version"]]
                source = f"{settings.destination}/{name}:{tags[0]}@{recorded[name]['digest']}"
            else:
                tags = [request.version, *settings.moving_tags]
                candidate = found.get(name, request.version) if request.candidate is None else request.candidate
                source = f"{settings.source}/{name}:{candidate}"
            destination = f"{settings.destination}/{name}"
            yield {"name": name, "source": source, "destination": destination, "tags": tags, "rollback": request.back}

    def release(self) -> dict[str, Any]:
        """Return the inputs of the role ``release``.

        Services that are not promoted now keep their running image. Those without a build come with the others.
        """
        environment, progress = self.settings.environment, self.progress
        kept, planned = environment.kept, progress.plan.get("releases") or {}
        before = progress.recorded if self._pulls else progress.running
        present = {*before.get("images" if self._pulls else "services", ()), *kept["images"], *planned}
        absent = set(self._built) - present
        return {
            "images": {**before.get("images", {}), **kept["images"], **planned},
            "services": [each for each in environment.services if each.get("name") not in absent],
            "imported": {**progress.imported.get("references", {}), **kept["imported"]},
            "only": [*planned, *kept["way_back"].get("removes", ())],
            "others": [name for name in self._built if name not in planned],
        }

    def changes(self, infrastructure: Result) -> dict[str, Any]:
        """Return the options of ``promotion_plan`` that the preview has found."""
        previewed, request = self.progress.release, self.request
        goal = self.progress.goal if request.provisions and self.progress.plan["built"] else {}
        definitions = plain(goal.get("definitions", []), "the services")
        # A new environment has nothing to compare with. The diff of a tree compares files, which no server has touched.
        whole = [{"before": "", "after": _yaml.text_of(definitions)}] if goal and not previewed else []
        sent = previewed.get("sent", previewed.get("diff", [{"before": "", "after": json.dumps(definitions)}]))
        save = request.save if self.settings.command_line.checks else self.settings.plan_file
        provisions: dict[str, Any] = {"settings": infrastructure, "services": [definitions, goal.get("strategies")]}
        environment = self.settings.environment
        provisions["patched"] = patches.sets(environment, environment.namespaces)
        return {
            "manifests": previewed.get("diff", whole),
            "sent": sent,
            "rolling_out": previewed.get("begun", False),
            "not_before": request.not_before or "",
            **({"provisions": provisions} if goal else {}),
            **({} if save is None else {"save": save}),
        }

    def course(self) -> dict[str, Any]:
        """Return the steps that follow from the request and from the verdicts of the gates."""
        plan, request, checks = self.progress.plan, self.request, self.settings.command_line.checks
        # An outdated file says nothing about the plan that waits.
        outdated = request.plan is not None and plan.get("changed_since")
        denied = [each for each in plan.get("plan", {}).get("verdicts", ()) if each["outcome"] == "deny"]
        awaited = [f"{each['service']}: {each['gate']}: {each['reason']}" for each in denied]
        causes = awaited if plan.get("waits") else plan.get("changed_since") or plan.get("denials") or ()
        return {
            "pulls": self._pulls,
            "kubeconfig": self._kubeconfig,
            "back": request.back,
            "provisions": request.provisions,
            "keeps_plan": not (checks or plan.get("recorded") or outdated),
            "causes": [printable(each) for each in causes],
        }

    def evidence(self) -> dict[str, Any]:
        """Return the options of the verification after the release."""
        planned = [] if self._pulls else list(self.progress.plan["references"])
        routed = [name for name, service in self._released().items() if service.get("url")]
        always = (*OF_THE_SERVICE, JOBS)
        checks = {name: [*always, *(self.settings.checks if name in routed else ())] for name in planned}
        return verification.options(self.settings.environment, checks, self.progress.plan.get("upstream_answers"))

    def attestations(self) -> list[dict[str, Any]]:
        """Return what the gates of the next environment ask for. An unknown verdict is not signed."""
        environment, images = self.settings.environment, self.progress.plan["references"]
        said = [verification.deployed(environment, list(images.values()))]
        for verdict in self.progress.evidence.get("verdicts") or ():
            said += verification.verified(environment, verdict, images[verdict["service"]])
        return said

    def ending(self) -> dict[str, Any]:
        environment, plan = self.settings.environment, self.progress.plan
        backup = environment.results.of("backup")
        saved = {*(each["claim"] for each in backup.get("backups", ())), *backup.get("scheduled", ())}
        claims = [each["claim"] for each in environment.results.of("release").get("backups", ())]
        statuses, lines = self._statuses(), []
        for name, each in plan["releases"].items():
            answered = [f"{url} answers {status}" for url, status in statuses.get(name, {}).items()]
            places = [*(answered or self._released().get(name, {}).get("urls", ())), each["reference"]]
            lines.append(f"{name} {each['tag']} in {environment.name}: {'  '.join(places)}")
        for point in self.progress.release_saved.get("points") or ():
            lines.append(f"{point['part']} has the restore point {point['name']}, from before the migration")
        unsaved = [claim for claim in claims if claim not in saved and environment.settings.slipway_backups]
        return {"lines": lines, "unsaved": unsaved}

    def _statuses(self) -> dict[str, dict[str, str]]:
        """Return, by service, the status that the verification has seen at each address."""
        records = [record for record in self.progress.evidence.get("checks") or () if record["check"] == ANSWER]
        statuses: dict[str, dict[str, str]] = {}
        for answer in (answer for record in records for answer in record["seen"].get("answers", ())):
            if answer["status"]:
                statuses.setdefault(answer["service"], {})[answer["url"]] = str(answer["status"])
        return statuses

    def _released(self) -> Result:
        return self.settings.environment.results.of("release").get("services") or {}
