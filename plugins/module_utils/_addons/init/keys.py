# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The keys of the Compose specification that are not carried over: each with its reason, and the line to write.

A key of a service stands alone, and one at the top begins with `/`. `*` is a name that the author chooses.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import place


def below(parents: str, names: str) -> str:
    """Return the keys for a reason: each name below each parent."""
    return "".join(f"{parent}.{name} " for parent in parents.split() for name in names.split())


@dataclass(frozen=True)
class Reason:
    """``keys``: separated by spaces. ``matters``: the program may depend on it."""

    keys: str
    why: str
    instead: str = ""
    matters: bool = False


_OF_THE_BUILDER = """
ssh additional_contexts network entitlements platforms privileged extra_hosts isolation shm_size ulimits
"""
ROLLING = "an update is rolling, and is undone if it fails"
STEPS = "for steps, metadata.slipway.rollout: {strategy: canary}"
FIXED_TIMES = "the times of a probe are fixed"
_RESERVED = "deploy.resources.reservations"
REASONS = (
    Reason("/version", "Compose ignores it, too"),
    Reason("restart deploy.restart_policy", "a container is always restarted"),
    Reason("read_only cap_drop", "a container is always read-only, and has no capabilities"),
    Reason("container_name", "a pod is named after its service"),
    Reason("/networks networks", "network policies follow from the resources"),
    Reason("depends_on.*.restart depends_on.*.required", "services start together, so retry the connection"),
    Reason(below("ports", "name mode host_ip app_protocol"), "the gateway publishes the ports"),
    Reason(below("healthcheck", "interval timeout retries"), FIXED_TIMES),
    Reason(
        "pull_policy pull_refresh_after",
        "images.lock.yml notes the digest",
        "./slipway local deploy --refresh all",
    ),
    Reason(below("deploy", "update_config rollback_config"), ROLLING, STEPS),
    Reason("logging attach", "the platform keeps the standard output", "./slipway local logs"),
    Reason("stdin_open tty", "a service has no terminal", "./slipway local shell"),
    Reason("develop", "it is for development", "./slipway local deploy releases a change"),
    Reason("working_dir", "the image decides", "WORKDIR in the Containerfile", True),
    Reason("stop_signal", "the image decides", "STOPSIGNAL in the Containerfile", True),
    Reason("labels label_file build.labels", "the image decides", "LABEL in the Containerfile"),
    Reason("init", "the image decides", "tini as the ENTRYPOINT of the Containerfile"),
    Reason("build.dockerfile_inline", "a build reads a file", "its text in a Containerfile", True),
    Reason(
        below("build", _OF_THE_BUILDER),
        "a build gets only its folder, and has the builder's settings",
        "COPY in the Containerfile for the files that it needs",
        True,
    ),
    Reason(
        below("build", "tags cache_from cache_to no_cache pull sbom provenance"),
        "Slipway tags and caches images, and lists their contents",
    ),
    Reason(
        "env_file.format",
        "the file is read with quotes and interpolation",
        "a value with `$` in single quotes",
        True,
    ),
    Reason(
        "volumes_from",
        "a service names its own volumes",
        "resources.data: {type: volume, class: shared, id: NAME} in each service",
        True,
    ),
    Reason(
        "volumes.consistency volumes.bind volumes.image volumes.volume.labels volumes.volume.nocopy "
        "volumes.tmpfs.mode /volumes.*.name /volumes.*.driver /volumes.*.driver_opts /volumes.*.labels",
        "the cluster provides the volumes, and each starts empty",
    ),
    Reason(
        "/volumes.*.external",
        "the volume is new and empty",
        "./slipway local run SERVICE -- COMMAND to fill it",
        True,
    ),
    Reason(
        below("/secrets.*", "name external labels driver driver_opts template_driver"),
        "the environment's secret store keeps the secrets",
        "./slipway local secret set NAME",
    ),
    Reason(
        below("/configs.*", "name environment external labels template_driver"),
        "a file comes from the folder or from score.yaml",
        "files: {/etc/NAME: {source: FILE}} in the container",
    ),
    Reason(
        "configs.uid configs.gid secrets.uid secrets.gid " + below("build.secrets", "uid gid mode"),
        "the container's user can read its files",
    ),
    Reason(
        "external_links provider models /models",
        "the inventory provides what exists already",
        "slipway_resources: [{type: TYPE, outputs: {host: HOST, port: PORT}}]",
        True,
    ),
    Reason(
        "privileged cap_add security_opt sysctls group_add userns_mode credential_spec",
        "all pods have the same, restricted rights",
        matters=True,
    ),
    Reason(
        "network_mode",
        "a pod has a network of its own",
        "for `service:NAME`, a second container in that score.yaml",
        True,
    ),
    Reason("pid ipc uts cgroup cgroup_parent use_api_socket", "a pod shares nothing with its node", matters=True),
    Reason(
        f"devices device_cgroup_rules gpus runtime isolation {_RESERVED}.devices {_RESERVED}.generic_resources",
        "a pod gets no devices, and the node's runtime",
        matters=True,
    ),
    Reason(
        "platform " + below("deploy", "mode placement endpoint_mode labels"),
        "pods are spread over zones and nodes",
    ),
    Reason(
        "hostname domainname mac_address extra_hosts dns dns_opt dns_search",
        "pods use the cluster's DNS",
        "the address in a variable",
    ),
    Reason(
        "shm_size ulimits pids_limit blkio_config storage_opt cpuset cpu_rt_period cpu_rt_runtime memswap_limit "
        "mem_swappiness oom_kill_disable oom_score_adj deploy.resources.limits.pids",
        "the node decides",
    ),
    Reason(
        "post_start pre_stop",
        "a container has no hooks",
        "the step in the program, at its start or on SIGTERM",
        True,
    ),
)
LEFT = {key: reason for reason in REASONS for key in reason.keys.split()}
_PARENTS = {key[:at] for key in LEFT for at, sign in enumerate(key) if sign == "."}


def left(value: Any, path: str = "") -> Iterator[tuple[str, str, Reason]]:
    """Yield place, key and reason of all that is not carried over: of a service, or with the path `/` of a file."""
    for item in value if isinstance(value, list) else [value]:
        for key, inner in item.items() if isinstance(item, dict) else ():
            own = f"{path}.*" if f"{path}.*" in _PARENTS else f"{path}.{key}" if path.strip("/") else f"{path}{key}"
            if own in LEFT:
                yield place(key), own.lstrip("/").replace("*.", ""), LEFT[own]
            elif own in _PARENTS:
                yield from left(inner, own)
