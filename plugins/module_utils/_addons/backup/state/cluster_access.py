# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out whether an environment has a cluster, and give the other files of this package their way into it."""

from __future__ import annotations

import os
import shutil
from collections.abc import Mapping
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.context import context_of
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.restore import tell
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.settings import Given
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store.store import Store, of_cluster
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupContext, BackupTarget, declared
from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, InvalidInput, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients import podman as _podman
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Access, Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import SECRET
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.engine import Engine
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import documents
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.backend import StateBackend


@dataclass(frozen=True)
class ClusterAccess:
    """``option``: the option ``environment``."""

    option: Mapping[str, Any]
    backend: StateBackend
    progress: Progress

    @cached_property
    def cluster(self) -> documents.Store | None:
        """The documents in the cluster; None if there is no cluster. Raises ``Unreachable`` if that is unknown."""
        backend = self.backend
        if backend.provider == "eks" and self.aws.find("eks", "describe_cluster", name=backend.cluster) is None:
            return None
        if backend.provider == "kind" and not backend.kubeconfig.exists():
            return None
        try:
            found = backend.store()
            if found is None:
                raise Unreachable(f"{backend.kubeconfig} is missing")
            found.client.get(SECRET, backend.namespace, "slipway")
        except (Unreachable, Denied, InvalidInput) as error:
            if (backend.provider == "kind" and not self._has_nodes()) or (backend.provider == "eks" and not self._has_addons()):
                return None
            raise Unreachable(f"the cluster of {backend.environment} gives no answer: {error.message}") from None
        return found

    def _has_addons(self) -> bool:
        """The role ``eks`` ends with an add-on. A cluster without any is still being made, and has no data."""
        if self.backend.borrows_cluster:
            return True
        return bool(self.aws.listed("eks", "list_addons", "addons", clusterName=self.backend.cluster))

    def _has_nodes(self) -> bool:
        podman = shutil.which("podman")
        if podman and os.geteuid() != 0:  # only root can ask it, so there may be some
            return True
        return bool(podman and Engine(podman, _podman.environment(build_cache.cache_dir())).nodes(self.backend.cluster))

    @cached_property
    def aws(self) -> Aws:
        return Aws(Access(self.backend.aws["region"], self.backend.aws["profile"]), self.progress)

    @cached_property
    def given(self) -> Given:
        """The settings of backups, with the cluster's store. The results of the roles may name a cluster that is gone, or lack a new one."""
        given, kubeconfig = Given.of(self.option["backups"]), str(self.backend.kubeconfig) if self.cluster else ""
        return of_cluster(replace(given, kubeconfig=kubeconfig, secrets={**given.secrets, "kubeconfig": kubeconfig}))[0]

    def context(self, store: Store | None) -> BackupContext:
        option = {**self.option, "state": {**self.option["state"], "kubeconfig": str(self.backend.kubeconfig)}}
        return replace(context_of(option, self.progress, with_store=False), store=store)

    @property
    def rds_name(self) -> str:
        """The name of the RDS instance; empty for another provider."""
        return str(self.option.get("rds_name") or "")

    def command(self, playbook: str, **variables: str) -> str:
        return tell.command(self.option["commands"], playbook, **variables)

    @property
    def targets(self) -> list[BackupTarget]:
        """The targets that the roles have declared, and that are saved."""
        return [target for target in declared(self.context(None).results) if not target.dispensable]
