# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Speed up moto, which is reset a hundred times a minute, by skipping work that it repeats needlessly."""

from __future__ import annotations

from copy import copy
from functools import cache
from typing import Any

from moto.core import responses
from moto.core.base_backend import BackendDict, BaseBackend, backend_lock
from moto.iam import models
from moto.iam.models import IAMBackend

_motos = IAMBackend._init_aws_policies
_motos_visit = models.mark_account_as_visited


def forget() -> None:
    """Drop every backend. moto's own reset would recreate each one before dropping it."""
    with backend_lock:
        for service in BackendDict._instances:  # type: ignore[misc]
            for account in service.values():
                for backend in account.values():
                    if type(backend).reset is not BaseBackend.reset:  # it has files to close
                        backend.reset()
            service.clear()
        BackendDict._instances.clear()  # type: ignore[misc]


@cache
def _policies(account_id: str, region: str) -> list[Any]:
    place = object.__new__(IAMBackend)
    place.account_id, place.region_name = account_id, region
    return list(_motos(place))


def _aws_policies(backend: IAMBackend) -> list[Any]:
    """Return copies of AWS's 1,500 managed policies from a cache. moto would read them again after every reset."""
    return [copy(policy) for policy in _policies(backend.account_id, backend.region_name)]


def _visit(account_id: str, access_key: str, service: str, region: str) -> None:
    """Record the use of a key only if the account has an IAM backend; without one it has no keys. moto would create the backend in any call."""
    if dict.get(models.iam_backends, account_id):
        _motos_visit(account_id, access_key, service, region)


models.mark_account_as_visited = _visit
IAMBackend._init_aws_policies = _aws_policies  # type: ignore[method-assign,assignment]
# moto lists the methods of a service's class in every call.
responses.method_names_from_class = cache(responses.method_names_from_class)  # type: ignore[attr-defined]
