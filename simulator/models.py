# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""botocore's service models, in the classes that moto's routers and parsers need. moto's additions are left out: botocore is the reference for AWS."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache
from types import MappingProxyType

import botocore.session
from moto.core.model import ServiceModel
from moto.core.routing import ServiceOperationRouter

_SESSION = botocore.session.get_session()

# Services by signing name, where that differs from their name in botocore or several share it. Reading this from all four hundred
# models would take seconds; a test compares the table with the models that it names.
_SIGNED: Mapping[str, tuple[str, ...]] = MappingProxyType(
    {
        "elasticfilesystem": ("efs",),
        "elasticloadbalancing": ("elbv2", "elb"),
        "monitoring": ("cloudwatch",),
        "rds": ("rds", "neptune", "docdb"),
        "s3": ("s3", "s3control"),
        "servicequotas": ("service-quotas",),
        "ses": ("ses", "sesv2"),
        "states": ("stepfunctions",),
        "tagging": ("resourcegroupstaggingapi",),
    }
)


GLOBAL = "us-east-1"
"""The signing region of global services. It always exists."""


@cache
def service_model(service: str) -> ServiceModel:
    """Load a service's model. ``service``: its name in botocore, as boto3.client() takes it."""
    return ServiceModel(_SESSION.get_component("data_loader").load_service_model(service, "service-2"), service)


@cache
def router(service: str) -> ServiceOperationRouter:
    return ServiceOperationRouter(service_model(service))


def services_signed_as(name: str) -> tuple[str, ...]:
    """Return the services that a request signed for ``name`` may address; empty if botocore knows no such service."""
    return _SIGNED.get(name) or ((name,) if name in _available() else ())


@cache
def _available() -> frozenset[str]:
    return frozenset(_SESSION.get_available_services())


@cache
def regions() -> frozenset[str]:
    """The regions of the partition aws."""
    return frozenset(_SESSION.get_available_regions("ec2"))
