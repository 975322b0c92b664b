# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let people use the cluster with tokens of the company's login.

The API server reads the login's settings from a file and again whenever it changes. The file is in the folder of the audit policy, which the control plane
of every cluster mounts. The option that names the file is not part of the cluster's recorded configuration: the first run with a login adds it, so that
clusters from before need not be created again. After that, the file has to stay, because the API server does not start without it.
"""

from __future__ import annotations

from contextlib import suppress
from typing import TYPE_CHECKING

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import static_pods
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.config import AUDIT_MOUNT
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.engine import Engine
from ansible_collections.slipway.platform.plugins.module_utils._infra.oidc import provider

if TYPE_CHECKING:
    from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.model import Request

FILE = "audit/login.json"
"""Path in the cluster's folder."""
UNKNOWN = "the API server does not know the company's login"
_OPTION = f"--authentication-config={AUDIT_MOUNT}/login.json"
_LOOK = 'grep --quiet --fixed-strings -e "$1" etc/kubernetes/manifests/kube-apiserver.yaml || echo "$2"'
# The kubelet must never see an incomplete manifest, so the new one is written beside its folder.
_ACCEPT = r"""
manifest=etc/kubernetes/manifests/kube-apiserver.yaml
fresh=etc/kubernetes/kube-apiserver.new
if grep --quiet --fixed-strings -e "$1" "$manifest"; then exit 0; fi
umask 077
sed "s|^\( *\)- kube-apiserver\$|&\n\1- $1|" "$manifest" > "$fresh"
grep --quiet --fixed-strings -e "$1" "$fresh"
mv "$fresh" "$manifest"
sleep 1 # until the kubelet has seen it
"""


def files(request: Request) -> dict[str, str]:
    """Return the file with the login's settings: path in the cluster's folder -> content. A cluster that never had a login has none."""
    if request.provider is None and not (request.cluster.state / FILE).exists():
        return {}
    return {FILE: provider.authentication(request.provider)}


def look(engine: Engine, controller: str) -> tuple[str, ...]:
    """Return ``UNKNOWN`` if the API server does not read the file yet."""
    return tuple(engine.shell(controller, "reading the options of the API server", _LOOK, _OPTION, UNKNOWN).splitlines())


def accept(engine: Engine, controller: str) -> None:
    """Restart the API server with the option that names the file. It is away for some seconds; pods keep running."""
    running = next(pod for pod in static_pods.look(engine, controller) if pod.name == "kube-apiserver")
    engine.shell(controller, "changing the options of the API server", _ACCEPT, _OPTION)
    if running.container:
        # By itself, it would wait for its watches. A busy machine may be so slow here that it has ended meanwhile.
        with suppress(CommandFailed):
            static_pods.end(engine, controller, running)
