# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The charts of other makers that options of an inventory ask for, with their pinned versions."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass


@dataclass(frozen=True)
class Chart:
    """``namespace``: if empty, that of the environment's charts.

    ``running``: a label selector for a Deployment of the program, if a cluster can have only one installation of it.
    """

    repository: str
    chart: str
    version: str
    namespace: str = ""
    running: str = ""


def _istio(chart: str) -> Chart:
    return Chart("https://blob.istio.io/istio-release/charts", chart, "1.31.6", "istio-system", "app=istiod")


CHARTS: Mapping[str, Chart] = {
    # Each environment has its own instance. The role ingress looks for one of the team, since only its options tell whether it fits.
    "external-dns": Chart("https://kubernetes-sigs.github.io/external-dns", "external-dns", "1.21.1"),
    "istio-base": _istio("base"),
    "istiod": _istio("istiod"),
    "istio-cni": _istio("cni"),
    "ztunnel": _istio("ztunnel"),
    "flagger": Chart("https://flagger.app", "flagger", "1.43.0", "flagger-system", "app.kubernetes.io/name=flagger"),
    "flagger-loadtester": Chart("https://flagger.app", "loadtester", "0.37.0"),
    "velero": Chart("https://vmware-tanzu.github.io/helm-charts", "velero", "12.1.0", "velero", "component=velero"),
    "flux": Chart("https://fluxcd-community.github.io/helm-charts", "flux2", "2.18.3", "flux-system", "app.kubernetes.io/component=kustomize-controller"),
}
"""By the name of the release, in the order of installation."""

VELERO_ACCOUNT = "slipway-velero"
"""The service account that our values give to Velero's server."""


def removal(namespace: str, release: str) -> list[str]:
    """Return the commands that remove a release."""
    # Helm takes the rights of Istio's agents before they have left the nodes' network, and then no pod starts. https://github.com/istio/istio/issues/57601
    first = ["kubectl delete daemonset istio-cni-node --cascade=foreground"] if release == "istio-cni" else []
    return [f"{command} --namespace {namespace}" for command in (*first, f"helm uninstall {release}")]
