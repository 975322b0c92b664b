# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules for ``postgres_readers`` that need no server, so that the first check has them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.feature import EnvironmentLike, Feature
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._base.waivers import Danger
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import values

WRITING_READER = Danger("writing_reader", "readers", "A reader of `postgres_readers` logs in although it can write.")
UNPROVEN_DUMP = Danger(
    "unproven_dump",
    "databases",
    "`load` takes SQL that may be cut off, as pg_dump did not write it.",
)
CLASS_CHANGE = Danger(
    "class_change",
    "servers",
    "A server that keeps data changes its class, and its services go on with an empty one.",
)

_LONGEST_NAME = 40


def wrong_readers(items: Sequence[Any]) -> Iterator[Problem]:
    """A name becomes that of a Secret, and a part of that of a role."""
    names = [str(item["name"]) for item in items if isinstance(item, Mapping) and item.get("name")]
    for name in dict.fromkeys(names):
        if fault := values.label_name(name, _LONGEST_NAME):
            yield Problem.of_value("postgres_readers", *fault)
        elif name.partition("-")[0] == "pg":
            yield Problem.at(
                "postgres_readers",
                f"PostgreSQL reserves the names that begin like {name}",
                "choose another",
            )
        elif names.count(name) > 1:
            yield Problem.about(
                "postgres_readers",
                f"has {name} twice",
                "a reader has one database, so give each a name of its own",
            )


def conflicts(environment: EnvironmentLike) -> Iterator[Problem]:
    return wrong_readers(environment.settings.own["postgres_readers"])


FEATURE = Feature(reads={"postgres_readers": ()}, conflicts=conflicts, dangers=(WRITING_READER, UNPROVEN_DUMP, CLASS_CHANGE))
