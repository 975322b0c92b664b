# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Open psql with the login of a service, in the pod in which SQL runs."""

from __future__ import annotations

import base64
import secrets
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kubectl import Kubectl
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.psql import Login, Pod

# Standard input belongs to the user, so the password goes ahead, into a private file in the pod's memory. The session deletes it before psql starts.
_LEAVE = 'umask 077 && IFS= read -r password && printf "%s\\n" "$password" > "$0"'
_TAKE = 'IFS= read -r PGPASSWORD < "$0" && busybox rm "$0" && export PGPASSWORD PSQL_HISTORY=/dev/null && exec psql --pset=pager=off "$@"'


@contextmanager
def session(kubectl: Kubectl, postgres: Mapping[str, Any], binding: Mapping[str, str]) -> Iterator[list[str]]:
    """Yield the words that follow ``kubectl exec`` and its streams. ``postgres``: the result of the role; ``binding``: one of its bindings."""
    data = kubectl.get("secrets", binding["secret"], binding["namespace"])["data"]
    user, password = (base64.b64decode(data[key]).decode() for key in ("username", "password"))
    remote = postgres["psql"].get("administrator")
    server = Login(host=remote["host"], port=int(remote["port"]), authority=remote["ca_file"]) if remote else Login()
    pod = Pod(kubectl.kubeconfig, postgres["psql"]["namespace"], postgres["psql"]["pod"])
    inside, file = [f"--namespace={pod.namespace}", pod.name, f"--container={pod.container}", "--"], f"/dev/shm/psql-{secrets.token_hex(8)}"
    try:
        kubectl.call("exec", "--stdin", *inside, "sh", "-c", _LEAVE, file, stdin=f"{password}\n".encode())
        yield [*inside, "sh", "-c", _TAKE, file, f"--dbname={server.of(user, password, binding['database']).connection()}"]
    finally:
        with suppress(CommandFailed):  # the session has told why the pod can't be reached
            kubectl.call("exec", *inside, "busybox", "rm", "-f", file)
