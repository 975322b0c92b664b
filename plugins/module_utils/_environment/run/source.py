# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out what can be known about ``promotion_from`` before a promotion. All calls only read."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import yaml as _yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import INVENTORY, Unreadable, read_file
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import access, ecr
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Reference
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import policy
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.prerequisites import Source

_PATIENCE = {"concurrency": 1, "request_timeout": 5, "deadline": 15}  # in seconds; the plan waits longer
_ANY_TAG = "latest"


@dataclass(frozen=True)
class Upstream:
    """The previous environment, and the place of its ECR by its own inventory."""

    environment: str
    account: str
    region: str


@dataclass(frozen=True)
class Answer:
    """``has_services``: the registry shows the repository of a service. ``refusal``: else its reason."""

    has_services: bool = False
    refusal: str = ""


def host_of(source: Source) -> str:
    """Return the registry's host. Raise ``InvalidInput`` if no image could have a name that begins so."""
    advice = "write registry or registry/folder, without a scheme, a tag or a final slash"
    try:
        host = Reference.parse(f"{source.registry}/service").registry
    except InvalidInput:
        raise InvalidInput(f"promotion_from is {source.registry!r}, which names no registry: {advice}") from None
    if ".dkr.ecr." in host and host.endswith(".amazonaws.com") and not ecr.is_ecr(host):
        advice = "write ACCOUNT.dkr.ecr.REGION.amazonaws.com, with the 12 digits of the account"
        raise InvalidInput(f"promotion_from is {source.registry!r}, which is no registry of ECR: {advice}")
    return host


def upstream(source: Source, policy_file: Path) -> Upstream | None:
    """Return None unless the inventory of the policy's ``from`` says in plain values that its images are in ECR."""
    try:
        name = policy.load(policy_file, keys=False).upstream_name
    except InvalidInput:  # other checks name that
        return None
    if not (name and source.inventories):
        return None
    documents = _variable_files(Path(source.inventories, name))
    provider = _plain(documents, "registry_provider")
    account, region = _plain(documents, "aws_account_id"), _plain(documents, "aws_region")
    has_other_place = any("promotion_to" in document for document in documents)
    return Upstream(name, account, region) if provider == "ecr" and account and region and not has_other_place else None


def _variable_files(inventory: Path) -> list[Mapping[str, Any]]:
    """Only Ansible can open an encrypted file, and it may override each of the others."""
    try:
        paths = [path for path in sorted(inventory.glob("*_vars/**/*")) if path.is_file()]
        documents = [_yaml.read_one(read_file(path, INVENTORY), str(path), INVENTORY) or {} for path in paths]
    except (OSError, Unreadable):
        return []
    return documents if all(isinstance(document, Mapping) for document in documents) else []


def _plain(documents: list[Mapping[str, Any]], variable: str) -> str:
    """Return "" for a template, and for a variable with several values."""
    values = {str(document[variable]) for document in documents if variable in document}
    value = values.pop() if len(values) == 1 else ""
    return "" if "{" in value else value


def ask(source: Source) -> Answer:
    """Read from the registry as a promotion would. Raise ``SlipwayError`` if it gives no answer."""
    options: dict[str, Any] = {name: str(value) for name, value in source.access.items()}
    options |= {**_PATIENCE, "credentials": [], "plain_http": [], "client_cert": None, "client_key": None}
    repositories = [Reference.parse(f"{source.registry}/{name}").repository for name in source.services]
    refusals = []
    with access.Registries(access.access(options)) as registries:
        registry = registries(host_of(source))
        for repository in repositories:
            try:
                registry.find(repository, _ANY_TAG)
            except Denied as error:
                refusals += [] if registry.may_be_absent(repository, error) else [error.message]
                continue
            if not registry.absence(repository):  # a new service may have none yet, so one is enough
                return Answer(has_services=True)
    return Answer(refusal=refusals[0] if refusals else "")
