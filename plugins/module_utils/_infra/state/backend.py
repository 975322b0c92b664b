# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the cluster of an environment from its inventory alone, on a machine that may never have run it."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import files
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import identity
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Access, Aws
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks import kubeconfig as eks_kubeconfig
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import standing
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store

_ATTEMPTS = 2  # somebody may be waiting for a rollback


@dataclass(frozen=True)
class StateBackend:
    """The option ``state_backend`` (doc_fragments/state_backend.py)."""

    environment: str
    provider: str
    kubeconfig: Path
    state_dir: Path
    namespace: str
    services_namespace: str = ""
    host: str = ""
    lease: str = ""
    cluster: str = ""
    api_port: int = 0
    aws: Mapping[str, str] = field(default_factory=dict)
    paths: Mapping[str, str] = field(default_factory=dict)

    @classmethod
    def of(cls, option: Mapping[str, Any]) -> StateBackend:
        if not option:
            raise InvalidInput("state_backend is missing: in a playbook with Slipway's vars.yml, pass slipway.state_backend")
        return cls(**{**option, "kubeconfig": Path(option["kubeconfig"]), "state_dir": Path(option["state_dir"])})

    @property
    def borrows_cluster(self) -> bool:
        return bool(self.aws.get("existing"))

    def of_host(self) -> StateBackend:
        """Return the backend of the environment whose embedded cluster this one uses. Their folders are neighbours."""
        folder = self.state_dir.parent / self.host
        return replace(self, environment=self.host, state_dir=folder, services_namespace="", host="", lease="")

    def store(self) -> Store | None:
        """Return the environment's documents; None if this machine has no kubeconfig."""
        return Store.of(vars(self))

    def find(self) -> None:
        """Write a missing kubeconfig into the cache, if the cluster exists."""
        if self.kubeconfig.exists():
            return
        if self.host:
            self.of_host().find()
        elif self.provider == "eks":
            self._find_eks()
        elif self.provider == "kind" and (found := standing.find(self.cluster, self.api_port)) and found.folder:
            files.make_state_folder(self.state_dir)
            files.write(self.kubeconfig, found.kubeconfig)

    def elsewhere(self) -> str:
        """Return the folder with the embedded cluster's own data, if another checkout has it."""
        own = self.provider == "kind" and not self.host
        found = standing.find(self.cluster, self.api_port) if own and not (self.state_dir / "kind").exists() else None
        return str(found.folder) if found and found.folder else ""

    def _find_eks(self) -> None:
        aws = Aws(Access(self.aws["region"], self.aws["profile"], attempts=_ATTEMPTS))
        # A cluster of this name in another account, or of another project, is not the environment's.
        meant = identity.Meant(self.environment, self.aws["account_id"], self.cluster, is_existing=self.borrows_cluster)
        if problems := identity.compare(aws, meant).problems:
            raise Conflict("; ".join(map(str, problems)))
        cluster = (aws.find("eks", "describe_cluster", name=self.cluster) or {}).get("cluster") or {}
        if cluster.get("status") in ("ACTIVE", "UPDATING"):
            files.make_state_folder(self.state_dir)
            place = {"endpoint": cluster["endpoint"], "certificate_authority": cluster["certificateAuthority"]["data"]}
            eks_kubeconfig.task(aws, {"path": self.kubeconfig, "cluster": self.cluster, "context": "", "role_arn": "", **place}, check_mode=False)
