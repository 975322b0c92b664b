# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rule for writing: a resource is ours if it has a tag ``slipway:…`` and names no other environment.

A resource without such a tag is ours only if it has the trace of its kind (traces.py).
"""

from __future__ import annotations

import shlex
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import tags as tagging
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws

ENVIRONMENT = f"{tagging.OURS}environment"
MANAGED = {f"{tagging.OURS}managed": "true"}
"""The mark of a task that has no tag of ours, as in a role that is called without tags."""


@dataclass(frozen=True)
class Kind:
    """A kind of resources that is found by name.

    ``tag_command``: of the AWS CLI, with the fields id, key and value.
    ``trace``: tells whether a resource without our tags is ours all the same.
    ``is_shared``: every environment may change it, but only the one in its tag may delete it.
    """

    noun: str
    tag_command: str
    trace: Callable[[Aws, Resource], bool] | None = None
    is_shared: bool = False


@dataclass(frozen=True)
class Resource:
    """An existing resource. ``id``: the ARN or id that the kind's ``tag_command`` takes."""

    kind: Kind
    name: str
    id: str
    tags: Mapping[str, str]


@dataclass(frozen=True)
class Owner:
    """The task that wants to write. ``tags``: those that it sets. Without ``only_own``, it takes every resource."""

    tags: Mapping[str, str] = field(default_factory=dict)
    only_own: bool = False

    @classmethod
    def of(cls, params: Mapping[str, Any]) -> Owner:
        """Read the options ``tags`` and ``only_own`` of a module."""
        given = tagging.texts(params["tags"])
        return cls.marking(given) if params.get("only_own") else cls(given)

    @classmethod
    def marking(cls, given: Mapping[str, str]) -> Owner:
        """Return an owner who keeps to the rule, and whose tags let the next run recognise what this one creates."""
        return cls(given if tagging.ours(given) else {**given, **MANAGED}, only_own=True)

    def owns(self, aws: Aws, resource: Resource, deleting: bool = False) -> bool:
        """Apply the rule. It calls AWS only for a resource without our tags."""
        kind = resource.kind
        if not self.only_own:
            return True
        if tagging.ours(resource.tags):
            return not self._other_environment(resource) or (kind.is_shared and not deleting)
        return kind.trace is not None and kind.trace(aws, resource)

    def guard(self, aws: Aws, resources: Iterable[Resource], deleting: bool) -> set[str]:
        """Raise ``Conflict`` before a change of foreign resources. Before a deletion, return their names instead."""
        foreign = [resource for resource in resources if not self.owns(aws, resource, deleting)]
        if foreign and not deleting:
            raise Conflict("\n".join(self.refusal(aws, resource) for resource in foreign))
        for resource in foreign:
            aws.progress(f"{self._whose(aws, resource)}, so it stays")
        return {resource.name for resource in foreign}

    def refusal(self, aws: Aws, resource: Resource) -> str:
        """Name a foreign resource, and the command that adopts it."""
        marks = tagging.ours(self.tags) or MANAGED
        key = ENVIRONMENT if ENVIRONMENT in marks else min(marks)
        words = resource.kind.tag_command.split()
        command = [word.format(id=resource.id, key=key, value=marks[key]) for word in words]
        profile = ["--profile", aws.access.profile] if aws.access.profile else []
        adoption = shlex.join([*command, "--region", aws.region, *profile])
        return (
            f"{self._whose(aws, resource)}: choose another name, or adopt it. Slipway then replaces its settings, "
            f"and may delete it with its content. To adopt it: {adoption}"
        )

    def _other_environment(self, resource: Resource) -> str:
        theirs = resource.tags.get(ENVIRONMENT, "")
        return "" if theirs == self.tags.get(ENVIRONMENT, theirs) else theirs

    def _whose(self, aws: Aws, resource: Resource) -> str:
        other = self._other_environment(resource)
        whose = f"belongs to the environment {other}" if other else "was not created by Slipway"
        return f"the {resource.kind.noun} {resource.name} in {aws.region} {whose}"


ANYBODY = Owner()
"""A module that is called without ``only_own``."""
