# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The settings that all playbooks with records or signatures share: registries, policy, ledger and signer."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Literal

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.files import in_full
from ansible_collections.slipway.platform.plugins.module_utils._base.switches import is_on
from ansible_collections.slipway.platform.plugins.module_utils._environment.model import architecture
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.command_line import CommandLine
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Value
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import pairs

PASSWORD = "SLIPWAY_KEY_PASSWORD"

Owner = Literal["", "environment", "person"]
"""Whose key ``-e signer`` and ``-e key`` name; "" where a key without a signer is that of the backups."""


@dataclass(frozen=True)
class PromotionSettings:
    """``value``: reads the inventory's ``promotion_*`` and the options of the command line."""

    environment: Environment
    value: Value

    @property
    def command_line(self) -> CommandLine:
        return CommandLine.read(self.value)

    def _first(self, *names: str, otherwise: Any) -> Any:
        return next((found for name in names if (found := self.value(name)) is not None), otherwise)

    @property
    def destination(self) -> str:
        """A registry, or registry/folder; empty while the environment has none."""
        return str(self._first("promotion_to", otherwise=self.environment.registry_access["host"]))

    @property
    def source(self) -> str:
        return str(self._first("promotion_from", otherwise=self.destination))

    @property
    def policy(self) -> str:
        return policy(self.value)

    @property
    def ledger(self) -> str:
        default = f"{self.environment.settings.slipway_state_dir}/ledger.jsonl"
        return in_full(self._first("promotion_ledger", otherwise=default))

    @property
    def plan_file(self) -> str:
        """The environment's last plan, carried out or still waiting."""
        return f"{self.environment.settings.slipway_state_dir}/plan.json"

    @property
    def moving_tags(self) -> list[str]:
        return list(self._first("promotion_moving_tags", otherwise=[]))

    @property
    def checks(self) -> list[str]:
        return list(self._first("promotion_checks", otherwise=["network", "admission"]))

    @property
    def others(self) -> list[Mapping[str, Any]]:
        """The environments that gates and status read besides this one."""
        return list(self._first("promotion_environments", otherwise=[]))

    @property
    def access(self) -> dict[str, str]:
        """The access to both registries. Without a file, those of the machine apply."""
        return self._access_over(self.environment.registry_access)

    def _access_over(self, own: Mapping[str, str]) -> dict[str, str]:
        return {
            "ca_file": self._first("promotion_ca_file", otherwise=own["ca_file"]) or "",
            "auth_file": self._first("promotion_auth_file", otherwise=own["auth_file"]) or "",
            "aws_profile": own["aws_profile"],
        }

    @property
    def store(self) -> dict[str, Any]:
        """The options for the place of waiting plans. A cluster that pulls its state may be out of reach."""
        return {"store": self.environment.store, "store_optional": bool(self.environment.gitops)}

    def view(self) -> dict[str, Any]:
        environment, settings = self.environment, self.environment.settings
        copied = {"registry": self.destination, "copied_from": self.source}
        waiting = {**self.store, "namespace": settings.slipway_namespace, "directory": settings.slipway_state_dir}
        return {
            "from": self.source,
            "to": self.destination,
            "policy": self.policy,
            "ledger": self.ledger,
            "plan_file": self.plan_file,
            "moving_tags": self.moving_tags,
            "environments": self.others,
            **self.access,
            "access": self.access,
            "registry": {"host": self.destination, **self.access},
            "waiting": waiting,
            "trial": self._trial(),
            "tagged": {"images": environment.tagged, "lock": environment.images_lock, **copied},
            "rejections": self.rejections(),
        }

    def _trial(self) -> dict[str, Any]:
        """Return the options of ``promotion_trial``. The option key of a drill opens the backups, and does not sign."""
        own_signer = self.value("promotion_signer")
        return {
            "store": self.environment.store,
            "namespace": self.environment.settings.slipway_namespace,
            "policy": self.policy,
            "path": f"{self.environment.settings.slipway_state_dir}/evidence/trial.json",
            **self.access,
            **({"signer": own_signer} if own_signer else {}),
        }

    def ready_images(self, promoted: bool = False) -> dict[str, Any]:
        """Return the options of ``image_fit_info``. They lead to the images that this run's import will take."""
        environment, own = self.environment, dict(self.environment.early_registry_access)
        deployed = {"registry": own.pop("host"), "refresh": list(self.command_line.refresh), **own}
        copied = {"registry": self.destination, "copied_from": self.source, **self._access_over(own)}
        return {
            "images": environment.ready_images,
            "architectures": architecture.of_nodes(environment),
            "embedded": environment.settings.cluster_provider == "kind",
            "lock": environment.images_lock,
            **(copied if promoted else deployed),
        }

    def about_questions(self) -> dict[str, list[str]] | None:
        """Return the option ``policy`` of ``score_info``, with which open questions stop a release."""
        return {"kept": sorted(self.environment.kept["images"])} if Path(self.policy).is_file() else None

    def rejections(self) -> dict[str, Any]:
        return {
            "environment": self.environment.name,
            "policy": self.policy,
            "registries": [self.environment.registry_access["host"], self.value("promotion_to") or ""],
            "source": self.value("promotion_from") or "",
            **self.access,
            "unchecked": is_on(self.value("unchecked")),
        }

    def scope(self, promotion: Mapping[str, Any], purpose: str = "", tag: str = "") -> dict[str, Any]:
        """Return the option ``scope`` of the steps ``deployed_*``. ``tag``: that of the checkout's release."""
        environment, settings = self.environment, self.environment.settings
        kept = "checkout" if is_on(self.value("checkout")) else "keep"
        return {
            "namespace": settings.slipway_namespace,
            "project_dir": settings.slipway_project_dir,
            "state_dir": settings.slipway_state_dir,
            "ledger": self.ledger,
            "gitops": self._first("__gitops", otherwise=environment.gitops).get("path"),
            "pulls": bool(environment.gitops),
            "pins": settings.registry_provider in ("ecr", "local"),
            "rejections": self.rejections(),
            "purpose": purpose or kept,
            "promotion": promotion,
            "tag": "" if environment.kept["all"] else tag,
            "only": self._first("deploy_service", otherwise=""),
        }

    def ledger_options(self) -> dict[str, Any]:
        """Return the options of ``promotion_ledger``."""
        services = self.environment.score.get("builds", self.environment.settings.slipway_services)
        names = [each["name"] for each in services if "name" in each]
        return {
            "environment": self.environment.name,
            "ledger": self.ledger,
            "policy": self.policy,
            "store": self.environment.store,
            "repositories": [f"{self.destination}/{name}" for name in names if self.destination],
            "environments": self.others,
            "upstream_repositories": [f"{self.source}/{name}" for name in names if self.source],
            **self.access,
        }


def policy(value: Value) -> str:
    given = value("promotion_policy")
    return f"{value('inventory_dir')}/policy.yml" if given is None else in_full(given)


def signer(value: Value, owner: Owner, environ: Mapping[str, str]) -> dict[str, Any]:
    """Return the option ``signer`` of modules; empty without a key. A typed key replaces one in KMS or Transit."""
    written = value("promotion_signer")
    if written and not isinstance(written, Mapping):
        raise InvalidInput("promotion_signer must be a dictionary, such as {name: prod, key_file: prod.key}")
    listed = dict(written or {})
    if owner == "person" and not listed and value("signer") is None:
        raise InvalidInput("say who signs: add -e signer=<name>")
    if value("signer") is None and (value("key") is None or not owner):
        return listed
    return {**(listed if "key_file" in listed else {}), **typed_signer(value, owner == "person", environ)}


def typed_signer(value: Value, unjudged: bool, environ: Mapping[str, str]) -> dict[str, Any]:
    """The name never comes from the inventory, or it would not match the key."""
    name, key = value("signer"), value("key")
    if name is None:
        raise InvalidInput("name the owner of the key: -e signer=<name>")
    file = str(pairs.find(str(name), Path(policy(value)), unjudged)) if key is None else key
    return {"name": name, "key_file": file, **({"password_variable": PASSWORD} if environ.get(PASSWORD) else {})}
