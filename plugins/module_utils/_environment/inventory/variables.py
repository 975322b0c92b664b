# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every variable of an inventory: the inputs of the roles, the fields of ``Settings``, and those that only playbooks read."""

from __future__ import annotations

import importlib
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, fields
from functools import cache
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import yaml as _yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.collection import PACKAGE
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MANIFESTS, read_text
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.infrastructure import role_inputs
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.mesh import MESHES, MODES
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import PROVIDERS, Settings

Option = dict[str, Any]
"""An option of an argument spec of Ansible, with some additions.

``like``: the option of a module or role whose keys it has. ``keys``: a tuple or dataclass that has their names. ``more``: further keys, or changes to
some. ``optional``: none of them is required.
"""

STRICT, OWN = "slipway_strict", "slipway_own_variables"

_TEXT: Option = {"type": "str"}
_TEXTS: Option = {"type": "list", "elements": "str"}
_PATH: Option = {"type": "path"}
_VAULT: Option = {"like": "_clients.vault.settings.VARIABLE"}
_SIGNER: Option = {"like": "_images.signing.options.SIGNER", "more": {"vault": _VAULT}}
_ENDPOINTS: Option = {"elements": "raw", "keys": "_infra.certificates.expiry.endpoints.endpoint_spec.KEYS"}
_ACM = dict.fromkeys(("arn", "name", "certificate", "certificate_file", "key_file", "region", "profile", "endpoint_url"), _TEXT) | {"tags": {"type": "dict"}}

# A field of Settings has its type and default from there.
_OF_PLAYBOOKS: Mapping[str, tuple[str, Option]] = {
    "slipway_environment": ("Name of the environment. It becomes a label, and a part of the names of objects.", {}),
    "slipway_project": ("Part of the names of the embedded cluster and its registry, so that several projects run on one machine.", {}),
    "slipway_guest_of": ("Environment whose embedded cluster and registry this one uses, behind its gateway. C(./slipway local add-prod) sets that up.", {}),
    "slipway_namespace": ("Namespace of the services.", {}),
    "slipway_domain": ("The host name of a service is its name below this domain, unless its item sets C(host).", {}),
    "slipway_services": ("Services, with the settings that differ from their C(score.yaml).", {"like": "_delivery.score.options.SERVICES.services"}),
    "slipway_secrets": ("Names of secrets, never values.", {"like": "secrets_wanted"}),
    "slipway_resources": ("Resources that exist already, such as a database.", {"like": "_delivery.score.options.SERVICES.resources"}),
    "slipway_charts": (
        "Helm charts to install beside the services. An item with the name of a chart that an option asks for changes that chart.",
        {
            "like": "charts_wanted",
            "more": {"chart": {"required": False}, "install": {"type": "bool", "description": "Write V(false) to leave the chart out."}},
        },
    ),
    "slipway_tree": ("Folder for the manifests of a cluster that pulls them.", {"like": "_delivery.gitops.options.OPTIONS.tree", "optional": True}),
    "slipway_login": (
        "OpenID Connect provider of the company, and the permissions of its groups.",
        {
            "like": "_infra.oidc.options.OPTIONS.login",
            "more": {"access": {"like": "_infra.oidc.options.OPTIONS.access"}, "services_client_id": _TEXT, "services_secret": _TEXT},
        },
    ),
    "slipway_backups": (
        "Store, recipients, retention and objectives of the backups. Without it, nothing is saved.",
        {"like": "_operations.backup.settings.VARIABLE"},
    ),
    "slipway_clone": (
        "Environments whose data C(clone.yml) may copy into this one, and the masks for it.",
        {"like": "_operations.backup.clone.options.VARIABLE"},
    ),
    "slipway_prices": ("Your own prices for C(costs.yml), in dollars a month.", {"like": "_operations.costs.options.OPTIONS.prices"}),
    "slipway_scan_database": (
        "URL of a mirror of grype's database, or its file, for C(scan.yml). Defaults to E(SLIPWAY_SCAN_DATABASE), or else Anchore's.",
        {},
    ),
    "slipway_scan_sample": (
        "Whether C(scan.yml) uses a small sample if it can't get grype's database. For trials; a policy must name the sample to accept it.",
        {"type": "bool", "default": False},
    ),
    "slipway_sleep": (
        "Whether C(sleep.yml) may stop the environment, and the hours in which a schedule keeps it awake.",
        {"like": "_operations.sleep.options.VARIABLE"},
    ),
    "slipway_admission": (
        "Makes the cluster admit only released images, and these C(images), beside the services.",
        {"like": "_delivery.admission.options.ADMISSION"},
    ),
    "slipway_mesh": ("Service mesh. V(istio) gives strict mutual TLS between the gateway and the services.", {"choices": list(MESHES)}),
    "slipway_mesh_mode": ("A step into the mesh or out of it, for a cluster that pulls its state.", {"choices": list(MODES)}),
    "slipway_project_dir": ("Base folder for the relative paths of services and charts.", {}),
    "slipway_images_lock": ("File with the digests of images that services name by tag. Defaults to C(images.lock.yml) in the project.", {}),
    "slipway_state_dir": ("Folder for the environment's files on this machine.", {}),
    "slipway_state_namespace": ("Namespace of the environment's state and Lease.", {}),
    "slipway_lease_wait": ("Seconds to wait for another run that is changing the environment.", {"like": "_infra.state.options.LEASE.wait"}),
    "slipway_purge": ("Whether C(teardown.yml) also removes the data that it would keep.", {"type": "bool", "default": False}),
    STRICT: ("Whether a probable mistake in the inventory stops a run. Otherwise it is a warning.", {"type": "bool", "default": False}),
    OWN: ("Names of your own variables that resemble Slipway's, with C(*) for any text. They are not checked.", _TEXTS),
    "cluster_provider": ("Type of cluster. V(kind) is embedded in this machine.", {"choices": list(PROVIDERS["cluster_provider"])}),
    "cluster_kubeconfig": ("Kubeconfig of an existing cluster.", {}),
    "aws_account_id": ("Account that the credentials must belong to. Write it in quotes.", {}),
    "aws_region": ("AWS region, such as V(eu-central-1).", {}),
    "aws_profile": ("Profile of your AWS configuration. If empty, the credentials of the shell or of this machine apply.", {}),
    "aws_tags": ("Tags of all AWS resources.", {}),
    "aws_network": ("Network of the RDS instance, if the cluster is not Slipway's on EKS.", {"like": "postgres_network"}),
    "aws_cluster_environment": ("Common name of the environments that share a cluster.", {}),
    "aws_registry_environment": ("Common name of the environments that share a registry.", {}),
    "observability_more_namespaces": ("Namespaces to observe besides the environment's own, on an existing or shared cluster.", {"elements": "str"}),
    "certificates_endpoints": ("Further servers whose certificates C(certificates.yml) checks.", _ENDPOINTS),
    "certificates_files": ("Further files to check.", {"elements": "raw", "keys": "_infra.certificates.expiry.options.FilePart"}),
    "certificates_kubernetes": ("Further clusters whose Secrets and ConfigMaps to check.", {"like": "_infra.certificates.expiry.options.OPTIONS.kubernetes"}),
    "certificates_cluster": ("Further clusters whose own certificates to check.", {"like": "_infra.certificates.expiry.options.OPTIONS.cluster"}),
    "certificates_aws": ("Further regions of AWS to check.", {"like": "_infra.certificates.expiry.options.OPTIONS.aws"}),
    "certificates_acm": ("Certificates to import into ACM after each renewal.", {"elements": "dict", "options": _ACM}),
    "certificates_ca_file": ("Authorities to trust besides those of the machine. Defaults to the environment's own.", {}),
    "certificates_exclude": (
        "Shell patterns for certificates to leave out: names of rows, hosts, objects, files or folders.",
        {"type": "list", "elements": "str"},
    ),
    "certificates_thresholds": ("Time left at which a certificate gets a warning, or is critical.", {"like": "_infra.certificates.expiry.options.THRESHOLDS"}),
    "promotion_from": ("Source of promoted images, as C(registry) or C(registry/folder). Defaults to C(promotion_to).", _TEXT),
    "promotion_to": ("Destination of promoted images. Defaults to the environment's registry.", _TEXT),
    "promotion_ca_file": ("Authorities of both registries, besides those of the machine.", _PATH),
    "promotion_auth_file": ("Credentials of both registries, in the format of C(docker login).", _PATH),
    "promotion_moving_tags": ("Tags that follow each promotion, such as V(stable).", _TEXTS),
    "promotion_policy": ("File with the gates. Defaults to C(policy.yml) in the inventory's folder.", _PATH),
    "promotion_ledger": ("Cache of the ledger. Defaults to C(ledger.jsonl) in C(slipway_state_dir).", _PATH),
    "promotion_environments": ("Other environments that gates and C(status.yml) read.", {"like": "_delivery.promotion.options.PROMOTION_STATUS.environments"}),
    "promotion_checks": ("Checks after a promotion.", {"like": "_operations.verify.options.OPTIONS.checks", "default": ["network", "admission"]}),
    "promotion_signer": ("Key that signs the environment's records.", _SIGNER),
    "promotion_builder": ("Key that signs built images. Defaults to C(promotion_signer).", _SIGNER),
}

# Inputs whose keys the role leaves to a module.
_INNER: Mapping[str, Option] = {
    "eks_nodegroups": {"like": "_infra.aws.eks.options.EKS_NODEGROUP.nodegroups"},
    "eks_addons": {"like": "_infra.aws.eks.options.EKS_ADDON.addons", "more": {"policies": _TEXTS, "service_account": _TEXT}},
    "ingress_gateway": {"like": "_infra.gateway.options.OPTIONS.gateway", "optional": True},
    "ingress_acme": {"more": {"challenge": {"like": "_infra.certificates.acme.options.OPTIONS.challenge"}}},
    **{
        f"observability_{name}": {"like": f"_operations.observability.options.OBSERVABILITY_STACK_INFO.{name}"}
        for name in ("prometheus", "loki", "otlp", "jaeger", "grafana")
    },
    "observability_receivers": {"like": "_operations.observability.options.OPTIONS.receivers"},
    "observability_tolerations": {"like": "_operations.observability.options.OBSERVABILITY_CLUSTER_INFO.tolerations"},
    "secrets_vault": _VAULT,
    "release_settings": {"like": "_delivery.score.options.SCORE_RENDER.settings"},
}

SETTINGS = tuple(each.name for each in fields(Settings)[:-3])
_TYPES = {str: "str", int: "int", tuple: "list", dict: "dict"}
_READ_AND_SET = (
    "observability_storage_class",
    "eks_oidc",
)
"""Inputs that a playbook sets, but from the inventory's own value if there is one."""


@dataclass(frozen=True)
class Catalogue:
    """``options``: by variable. ``roles``: the role of each input. ``derived``: inputs that the playbooks set, whatever the inventory says.

    ``inputs``: the options as the roles declare them.
    """

    options: Mapping[str, Option]
    roles: Mapping[str, str]
    derived: frozenset[str]
    inputs: Mapping[str, Option]

    @classmethod
    @cache
    def of(cls, collection: Path) -> Catalogue:
        inputs = {meta.parent.name: role_inputs(meta.parent) for meta in sorted(collection.glob("roles/*/meta"))}
        roles = {name: role for role, options in inputs.items() for name in options}
        declared = {name: option for each in inputs.values() for name, option in each.items()}
        options = {name: option | _INNER.get(name, {}) for name, option in declared.items()}
        defaults = Settings()
        for name in SETTINGS:
            default = getattr(defaults, name)
            options.setdefault(name, {"type": _TYPES[type(default)], **({"default": default} if default else {})})
        options |= {name: {**options.get(name, {}), "description": text, **option} for name, (text, option) in _OF_PLAYBOOKS.items()}
        given = {name for role in inputs for name in _set_in(collection / f"playbooks/tasks/{role}.yml")}
        return cls(options, roles, frozenset(given.intersection(roles) - {*SETTINGS, *_READ_AND_SET}), declared)

    @property
    def names(self) -> list[str]:
        """The variables that an inventory can set."""
        return [name for name in self.options if name not in self.derived]

    def option(self, name: str) -> Option:
        """Return the option of a variable with all its keys. Only this imports the options of modules, which takes time."""
        return self._whole(self.options[name]) | {"required": False}

    def _whole(self, option: Option) -> Option:
        if "like" in option:
            option = {**(self.options.get(option["like"]) or _imported(option["like"])), **option}
        names = _imported(option["keys"]) if "keys" in option else ()
        known = option.get("options") or {name: {"type": "raw"} for name in getattr(names, "__dataclass_fields__", names)}
        inner = known | {name: known.get(name, {}) | each for name, each in option.get("more", {}).items()}
        optional = {"required": False} if option.get("optional") else {}
        return option | ({"options": {name: self._whole(each) | optional for name, each in inner.items()}} if inner else {})


def _imported(name: str) -> Any:
    """Return a constant or class of the core, or an entry of it: ``_delivery.gitops.options.OPTIONS.tree``."""
    module, constant, key = re.split(r"\.([A-Z]\w*)\.?", name)
    found = getattr(importlib.import_module(f"{PACKAGE}.{module}"), constant)
    return found[key] if key else found


def _set_in(file: Path) -> Iterator[str]:
    """Yield the variables that the tasks of a file set."""
    for task in _yaml.read_one(read_text(file, MANIFESTS), str(file), MANIFESTS):
        yield from task.get("vars", {})
