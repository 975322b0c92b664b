# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The last lines of a run of site.yml: versions, limits that a reader must know, and commands to try next."""

from __future__ import annotations

import shlex
from collections.abc import Callable, Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.files import in_full
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.features import FEATURES

Command = Callable[..., str]
"""The command that starts a playbook, by the playbook's name."""


def closing(environment: Environment, command: Command, cli_prefix: str) -> dict[str, Any]:
    """``cli_prefix``: the start of a daily command; "" if the project has no script for those."""
    cluster, ingress = environment.cluster, environment.results.of("ingress")
    return {
        "versions": {
            "Kubernetes": cluster.get("kubernetes_version", "of an existing cluster"),
            "Gateway API": ingress.get("gateway_api_version", ""),
        },
        "notes": [
            *environment.serving.get("notes", ()),
            *(note for feature in FEATURES for note in feature.notes(environment)),
            *filter(None, [cluster.get("note")]),
            *_notes(cluster, command),
            *_of_a_guest(environment),
        ],
        "own_gateway": cluster.get("provider") == "kind" and ingress.get("provider") == "local",
        "requests": _requests(environment),
        "next_steps": _next_steps(environment, command, cli_prefix),
    }


def _of_a_guest(environment: Environment) -> list[str]:
    settings, host = environment.settings, environment.settings.slipway_guest_of
    if not (host and settings.own["slipway_login"].get("access")):
        return []
    return [f"the roles in slipway_login.access belong to the cluster; to give or take one, deploy {host}"]


def _notes(cluster: Mapping[str, Any], command: Command) -> list[str]:
    network_policy = cluster.get("network_policy", "unknown")
    if network_policy == "unknown":
        return [f"it is unknown whether this cluster enforces network policies; check it with: {command('verify')}"]
    if network_policy == "not enforced":
        remedy = "create a new cluster with kind_node_image: packages" if cluster.get("node_image") == "pulled" else "set kind_network_policy: enforced"
        return [f"network policies are not enforced, so any pod can reach any other; to enforce them, {remedy}"]
    return []


def _requests(environment: Environment) -> dict[str, str]:
    """Return a curl command for each released service that has an address."""
    authority = environment.results.of("ingress").get("ca_file")
    curl = ["curl", *(["--cacert", in_full(authority)] if authority else [])]
    services = environment.results.of("release").get("services", {})
    urls = {name: service.get("url") or "" for name, service in services.items()}
    return {name: shlex.join([*curl, url]) for name, url in urls.items() if url.startswith("http")}


def _next_steps(environment: Environment, command: Command, cli_prefix: str) -> list[str]:
    """Return the steps for every day first: a terminal shows the others only after a first release."""
    released = list(environment.results.of("release").get("services", {})) if cli_prefix else []
    sources = [] if environment.kept["all"] else [service.get("source", "") for service in environment.settings.slipway_services]
    return [
        *list(_requests(environment).values())[:1],
        *(f"{cli_prefix} logs {name}  # --help lists the other daily commands" for name in released[:1]),
        *_password(environment, cli_prefix),
        f"{command('verify')}  # collect evidence that all of this works",
        *([] if environment.gitops else [f"{command('rollback')}  # return to the previous release"]),
        *(f"change a line in {source} and run it again to roll out a new version" for source in sources[:1]),
    ]


def _password(environment: Environment, cli_prefix: str) -> list[str]:
    """Return the command that shows the password of the pages with metrics and logs."""
    pages = environment.results.of("observability")
    if not pages.get("url"):
        return []
    if cli_prefix:
        return [f"{cli_prefix} open monitoring --password  # metrics and logs"]
    login, folder = pages["login"], environment.settings.slipway_state_dir
    secret = ["get", "secret", f"--namespace={login['namespace']}", login["secret"], "--output=go-template={{.data.password|base64decode}}"]
    argv = [f"{folder}/bin/kubectl" if environment.settings.cluster_provider == "kind" else "kubectl", f"--kubeconfig={environment.kubeconfig}", *secret]
    return [f"{shlex.join(argv)}  # show the password of {login['username']} for metrics and logs at {pages['url']}"]
