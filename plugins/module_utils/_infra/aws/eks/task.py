# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules for EKS."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.options import connect
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks import (
    addons,
    cluster,
    entries,
    identity_provider,
    info,
    kubeconfig,
    nodegroups,
    pod_identity,
)


def eks_access_entry(params: dict[str, Any], check_mode: bool, progress: Progress) -> entries.Result:
    return entries.task(connect(params, progress), params, check_mode)


def eks_addon(params: dict[str, Any], check_mode: bool, progress: Progress) -> addons.Result:
    return addons.task(connect(params, progress), params, check_mode)


def eks_cluster(params: dict[str, Any], check_mode: bool, progress: Progress) -> cluster.Result:
    return cluster.task(connect(params, progress), params, check_mode)


def eks_cluster_info(params: dict[str, Any], check_mode: bool, progress: Progress) -> info.Result:
    return info.task(connect(params, progress), params)


def eks_identity_provider(params: dict[str, Any], check_mode: bool, progress: Progress) -> identity_provider.Result:
    return identity_provider.task(connect(params, progress), params, check_mode)


def eks_kubeconfig(params: dict[str, Any], check_mode: bool, progress: Progress) -> kubeconfig.Result:
    return kubeconfig.task(connect(params, progress), params, check_mode)


def eks_nodegroup(params: dict[str, Any], check_mode: bool, progress: Progress) -> nodegroups.Result:
    return nodegroups.task(connect(params, progress), params, check_mode)


def eks_pod_identity_association(params: dict[str, Any], check_mode: bool, progress: Progress) -> pod_identity.Result:
    return pod_identity.task(connect(params, progress), params, check_mode)
