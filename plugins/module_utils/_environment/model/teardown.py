# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan the removal of an environment on AWS: the parts to remove, the parts to keep, and the list that the user confirms."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import groupby
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._infra.external_dns import declaration as dns
from ansible_collections.slipway.platform.plugins.module_utils._infra.oidc import permissions

Item = Mapping[str, Any]
"""A part in AWS as ``aws_sweep`` returns it: kind, id, name, because, ends."""

_KEEPS_DATA = ("database snapshot", "database backups", "bucket", "record elsewhere")
_REMOVE = {
    "database snapshot": "aws rds delete-db-snapshot --db-snapshot-identifier {name}",
    "database backups": "aws rds delete-db-instance-automated-backup --db-instance-automated-backups-arn {arn}",
    "file system": "aws efs delete-file-system --file-system-id {name}",
    "repository": "aws ecr delete-repository --force --repository-name {name}",
    "key": "aws kms schedule-key-deletion --pending-window-in-days 7 --key-id {arn}",
}
_ENDS = {
    "key": "sooner is not possible; keep it: aws kms cancel-key-deletion --key-id {arn}",
    "secret": "remove it at once: aws secretsmanager delete-secret --force-delete-without-recovery --secret-id {arn}",
}


@dataclass(frozen=True)
class Seen:
    """The environment before its removal, from the results of modules.

    ``inside``: the result of ``k8s_absent``; empty if the cluster was not queried. ``looks``: the results of ``aws_sweep``.
    """

    cluster_status: str = "absent"
    inside: Mapping[str, Any] = field(default_factory=dict)
    looks: Sequence[Mapping[str, Any]] = ()
    last_snapshot: str = ""

    @property
    def reached(self) -> bool:
        return bool(self.inside.get("reached"))

    def items(self, key: str) -> list[Item]:
        """Return the items of all results of ``aws_sweep``, without duplicates."""
        return list({(item["kind"], item["id"]): item for look in self.looks for item in look.get(key) or ()}.values())


@dataclass(frozen=True)
class Teardown:
    environment: Environment
    seen: Seen
    purge: bool = False

    @property
    def takes_cluster(self) -> bool:
        """Whether to remove the cluster. A shared cluster is removed with its last environment; if it can't be checked, others may still use it."""
        return self.is_last and not self.environment.settings.borrows_eks

    @property
    def is_last(self) -> bool:
        """Whether no other environment is left on the cluster, so that the parts which they share can go."""
        is_alone = self.seen.reached and not self.seen.inside.get("others")
        return not self.environment.settings.shares_cluster or self.seen.cluster_status == "absent" or is_alone

    @property
    def unseen(self) -> str:
        """The part that could not be checked, with the reason; empty if there is none."""
        if self.seen.reached or self.seen.cluster_status == "absent":
            return ""
        return f"the objects in cluster {self._cluster}: {self.seen.inside.get('reason') or f'it is {self.seen.cluster_status}'}"

    @property
    def namespaces(self) -> list[str]:
        """Namespaces in the order of their removal: services before the roles that they depend on."""
        roles = self.environment.own_namespaces
        services = self.environment.settings.slipway_namespace
        return [services, permissions.published(services), f"{roles['observability']}-agents", *roles.values()]

    @property
    def environments(self) -> list[str]:
        """Values of the tag slipway:environment to search for. The parts of a shared cluster itself have the common name of its environments."""
        settings = self.environment.settings
        together = [settings.cluster_environment] if self.is_last else []
        return list(dict.fromkeys([self.environment.name, *together]))

    @property
    def clusters(self) -> list[str]:
        return [self._cluster] if self.takes_cluster else []

    @property
    def log_groups(self) -> list[str]:
        """Prefixes of the names of log groups: of the control plane and of the add-on for CloudWatch. Earlier runs created the last one, too."""
        return [f"/aws/{writer}/{name}/" for name in self.clusters for writer in ("eks", "otel/containerinsights", "cwagent", "containerinsights")]

    @property
    def keep(self) -> list[str]:
        """Kinds and names that ``aws_sweep`` keeps: data, and the key that decrypts it."""
        data = [] if self.purge else ["file system", *(f"alias/{name}-database" for name in self.environment.settings.rds_names)]
        return [*_KEEPS_DATA, *(["repository"] if self.registry_stays else []), *data]

    @property
    def registry_stays(self) -> bool:
        """Whether to keep the registry. A shared registry does not belong to this environment, so it always stays."""
        settings = self.environment.settings
        return not self.purge or settings.registry_provider != "ecr" or settings.registry_environment != self.environment.name

    @property
    def aliases(self) -> list[dict[str, Any]]:
        """DNS names of the load balancers found in the cluster."""
        settings = self.environment.settings
        if settings.ingress_provider != "aws" or dns.is_manual(settings):
            return []
        names = {"zone": settings.ingress_aws.get("zone") or "", "zone_id": settings.ingress_aws.get("zone_id") or ""}
        hosts = [*self.environment.hosts, *self.environment.results.of("ingress").get("kept", ())]
        return [{**names, "names": hosts, "targets": self.seen.inside.get("addresses") or []}]

    @property
    def all_but_aliases(self) -> list[str]:
        """Kinds that a sweep keeps if it removes only the DNS records."""
        return sorted({item["kind"] for item in self.seen.items("found")} - {"alias record"})

    @property
    def balancers(self) -> list[str]:
        """DNS names of the load balancers found in AWS."""
        addresses: list[str] = []
        for look in self.seen.looks:
            addresses += look.get("addresses") or ()
        return addresses

    @property
    def observed_cluster(self) -> dict[str, Any]:
        """The cluster for the role observability, which keeps the add-on if the cluster has namespaces."""
        return self.environment.observability_cluster | ({"namespaces": []} if self.is_last else {})

    def as_dict(self) -> dict[str, Any]:
        """Return all values that the playbook reads, as plain data."""
        names = ("takes_cluster", "unseen", "namespaces", "environments", "clusters", "log_groups", "keep", "registry_stays", "aliases", "pending", "listing")
        for_roles = ("is_last", "all_but_aliases", "balancers", "observed_cluster")
        values = {name: getattr(self, name) for name in (*names, *for_roles)}
        return {**values, "reached": self.seen.reached, "ending": self.ending()}

    # --- lines for users

    @property
    def pending(self) -> bool:
        """Whether there is anything to remove."""
        return bool(self.seen.items("left") or self.seen.inside.get("removed"))

    @property
    def listing(self) -> list[str]:
        """All parts to remove and to keep, for the user to read before the confirmation."""
        if not self.pending:
            return self.ending(before=True)
        found = sorted(self.seen.items("left"), key=lambda item: str(item["kind"]))
        goes = [f"- {text}" for text in self.seen.inside.get("removed") or ()]
        for _, items in groupby(found, key=lambda item: item["kind"]):
            goes += [f"- {item['kind']} {item['id']}{_other_name(item)}" for item in items]
        return [
            f"parts of {self.environment.name} to remove, in {self._where}:",
            *goes,
            "to keep:",
            *(self._stays(before=True) or ["- nothing"]),
            *self._unchecked(),
        ]

    def ending(self, before: bool = False) -> list[str]:
        """Return the lines that nothing is left to remove, and which parts stay."""
        unseen = self._unchecked() if before else []
        return [f"nothing of {self.environment.name} is left in {self._where}", "kept:", *(self._stays(before) or ["- nothing"]), *unseen]

    def _stays(self, before: bool) -> list[str]:
        # Afterwards the last snapshot is one of those found in AWS.
        snapshot = self.seen.last_snapshot if before else ""
        return [
            *([f"- database snapshot {snapshot}, the last of {self.environment.settings.rds_names[0]}"] if snapshot else []),
            *self._standby_stays(),
            *self._cluster_stays(),
            *self._records_stay(),
            *(f"- {text}" for text in self.seen.inside.get("kept") or ()),
            *self._kept(),
            *(f"- {item['kind']} {_called(item)} until {item['ends']}; {_ENDS[item['kind']].format(arn=item['id'])}" for item in self.seen.items("ending")),
        ]

    def _standby_stays(self) -> Iterator[str]:
        settings = self.environment.settings
        if settings.postgres_provider == "rds" and (region := settings.standby_region):
            key = f"alias/{settings.rds_names[0]}-database"
            yield f"- in {region}: the replicated database backups, for {settings.postgres_backup_days} days, and the key {key}"

    def _cluster_stays(self) -> Iterator[str]:
        if self.environment.settings.borrows_eks:
            yield f"- cluster {self._cluster}, which is yours, with the definitions of External Secrets"
        elif not self.takes_cluster:
            others = ", ".join(self.seen.inside.get("others") or ())
            yield f"- cluster {self._cluster}, " + (f"which still contains {others}" if others else "because its objects could not be checked")

    def _records_stay(self) -> Iterator[str]:
        if dns.is_manual(self.environment.settings) and self.environment.hosts:
            names = ", ".join(self.environment.hosts)
            yield f"- your DNS records for {names}: delete them, since they lead to no load balancer of yours"

    def _kept(self) -> Iterator[str]:
        """Yield each part that stays, with its last day, and the command to remove it earlier."""
        for item in self.seen.items("kept"):
            kind, arn = item["kind"], item["id"]
            if kind == "database snapshot" and ":snapshot:rds:" in arn:
                continue  # RDS made it, and removes it with the automated backups
            days = self.environment.settings.postgres_backup_days
            until = f" for {days} days after the removal of the database" if kind == "database backups" else ""
            because = f" ({item['because']})" if kind == "record elsewhere" else ""
            because += " (not created by Slipway)" if kind == "log group" else ""
            name = arn.rpartition(":")[2].partition("/")[2] or arn.rpartition(":")[2]
            way = f"; remove it: {_REMOVE[kind].format(name=name, arn=arn)}" if kind in _REMOVE else ""
            yield f"- {kind} {_called(item)}{until}{because}{way}"

    def _unchecked(self) -> list[str]:
        return [f"not checked: {self.unseen}"] if self.unseen else []

    @property
    def _cluster(self) -> str:
        return self.environment.settings.eks_name

    @property
    def _where(self) -> str:
        settings = self.environment.settings
        return f"AWS account {settings.aws_account_id}, {settings.aws_region}, cluster {settings.eks_name}"


def _called(item: Item) -> str:
    return str(item["name"] or item["id"])


def _other_name(item: Item) -> str:
    return f" ({item['name']})" if item["name"] and item["name"] != item["id"] else ""
