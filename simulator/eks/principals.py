# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parse ARNs of IAM principals, and normalize them as EKS does to compare them."""

from __future__ import annotations

import re
from dataclasses import dataclass

_IAM = re.compile(r"arn:(?P<partition>aws[\w-]*):iam::(?P<account>\d{12}):(?P<kind>role|user)/(?P<path>(?:[\w+=,.@-]+/)*)(?P<name>[\w+=,.@-]+)")
_STS = re.compile(
    r"arn:(?P<partition>aws[\w-]*):sts::(?P<account>\d{12}):(?:assumed-role/(?P<name>[\w+=,.@-]+)/(?P<session>[\w+=,.@-]+)|(?P<kind>user|federated-user)/(?P<user>[\w+=,.@-]+))"
)


@dataclass(frozen=True)
class Principal:
    """An IAM principal. ``kind``: role or user; ``session``: the session name of an assumed role; ``path``: the IAM path, "" or ending in a slash.

    The ARN of an assumed role has no path, and role names are unique in an account. Two principals are thus the same if their ``key`` is equal.
    """

    partition: str
    account: str
    kind: str
    name: str
    path: str = ""
    session: str = ""

    @property
    def key(self) -> tuple[str, str, str]:
        return self.account, self.kind, self.name

    @property
    def arn(self) -> str:
        """The IAM ARN. For an assumed role it is the role's ARN without the path, which a session's ARN lacks."""
        return f"arn:{self.partition}:iam::{self.account}:{self.kind}/{self.path}{self.name}"

    @property
    def service_linked(self) -> bool:
        return self.path.startswith("aws-service-role/")


def parse(arn: str) -> Principal | None:
    """Parse the ARN of a user, a role or a session; None for any other ARN (root, groups, services)."""
    found = _IAM.fullmatch(arn)
    if found:
        return Principal(found["partition"], found["account"], found["kind"], found["name"], found["path"])
    found = _STS.fullmatch(arn)
    if found is None or found["kind"] == "federated-user":
        return None
    if found["name"]:
        return Principal(found["partition"], found["account"], "role", found["name"], session=found["session"])
    return Principal(found["partition"], found["account"], "user", found["user"])


def of_iam(arn: str) -> Principal | None:
    """Parse an IAM ARN; None for a session, which is no lasting identity and can't have an access entry."""
    return parse(arn) if ":iam:" in arn else None
