# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a module of amazon.aws with the access of one of our connections."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import modules
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws


def write(aws: Aws, service: str, module: str, **options: Any) -> Mapping[str, Any]:
    return modules.RUN.run(f"amazon.aws.{module}", **_access(aws, service), **options)


def read(aws: Aws, service: str, module: str, **options: Any) -> Mapping[str, Any]:
    return modules.RUN.read(f"amazon.aws.{module}", **_access(aws, service), **options)


def _access(aws: Aws, service: str) -> dict[str, Any]:
    access = aws.access
    # amazon.aws refuses a profile together with the keys of the shell.
    profile = {"profile": access.profile, "access_key": "", "secret_key": "", "session_token": ""}
    return {"region": aws.region, "endpoint_url": access.endpoint(service), **(profile if access.profile else {})}
