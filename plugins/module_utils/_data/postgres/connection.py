# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Connect to the cluster and to the PostgreSQL server. In check mode either may not exist yet.

SQL always runs in a pod of the cluster, because the controller can reach neither a server in private subnets nor one in the cluster. Only the login
differs: the superuser in the server's own pod, or an administrator with a password from Secrets Manager.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, NotReady
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.options import access
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.result import LATER
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import kinds
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.psql import InPod, Login, Pod, in_pod

# The pod in which psql runs, and the login. Documented in the fragments ``postgres_server`` and ``postgres_server.login``.


@dataclass(frozen=True)
class Way:
    """The pod and the login for SQL. ``login`` is a function, because it costs a request; None while the server's address is unknown."""

    pod: Pod
    login: Callable[[], Login] | None = Login


def pod(params: dict[str, Any]) -> Pod:
    """Convert the options of the fragment ``postgres_server``. The container has the name of the image that contains ``psql``."""
    return Pod(Path(params["kubeconfig"]), params["namespace"], params["pod"])


def way(params: dict[str, Any]) -> Way:
    """Convert the options of the fragments ``postgres_server`` and ``postgres_server.login``."""
    given = params["administrator"]
    if given is None:
        return Way(pod(params))
    if LATER in (given["host"], given["secret_arn"]):
        return Way(pod(params), None)
    return Way(pod(params), lambda: administrator(given, Aws(access({**params, "region": _region(given["secret_arn"])}))))


def administrator(given: dict[str, Any], aws: Aws) -> Login:
    """Read name and password from Secrets Manager (Secrets Manager API, GetSecretValue), in the format of RDS and its rotation."""
    text = aws.call("secretsmanager", "get_secret_value", SecretId=given["secret_arn"]).get("SecretString") or ""
    try:
        found = read_json(text, "the secret")
        user, password = found["username"], found["password"]
    except (ValueError, KeyError, TypeError):
        user = password = ""
    if not user or not isinstance(password, str) or not password or not password.isprintable():
        raise InvalidInput(f"the secret {given['secret_arn']} has no username and password in the format of RDS; use the secret of the master user")
    return Login(user, password, given["host"], given["port"], given["ca_file"])


def reach(where: Way, dry_run: bool) -> tuple[Client | None, InPod | None]:
    """Return a client for the cluster and one for ``psql`` in the pod. In check mode, return None for those that do not exist yet."""
    if dry_run and not where.pod.kubeconfig.exists():
        return None, None
    client = Client.open(where.pod.kubeconfig)
    exists = client.get(kinds.POD, where.pod.namespace, where.pod.name) is not None
    if exists and where.login is not None:
        return client, in_pod(where.pod, where.login())
    if not dry_run:
        what = f"pod {where.pod.namespace}/{where.pod.name} does not exist" if not exists else "the address of the server is unknown"
        raise NotReady(f"{what}; run the role postgres first", pod=where.pod.name)
    return client, None


def read_ca(path: Path, dry_run: bool) -> str:
    """Read the certificate authority (PEM). In check mode, return "" if it does not exist yet."""
    if not path.is_file():
        if dry_run:
            return ""
        raise InvalidInput(f"the certificate authority {path} does not exist, and services need it to verify the server", ca_file=str(path))
    return path.read_text()


def _region(arn: str) -> str:
    """Return the region of the secret, so that it can't be requested from another one."""
    parts = arn.split(":")
    if len(parts) < 7 or parts[2] != "secretsmanager":
        raise InvalidInput(f"administrator.secret_arn: {arn!r} is not the ARN of a secret; write arn:aws:secretsmanager:<region>:<account>:secret:<name>")
    return parts[3]
