# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Name the project's repository in the trust policies of the pipeline's role. Their placeholders, such as ``<owner>``, can be nobody's name."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from fnmatch import fnmatchcase
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._environment.scaffold.files import File

_POLICIES = "inventories/iam/*/trust-*.json"
# IAM reads * and ? as wildcards and ${ as a variable, and subjects are divided by : and @. None of them may come from a name.
# With the longest values, a trust policy stays below IAM's 2,048 characters.
_NAME = r"[A-Za-z0-9_.-]+"
_ID = (re.compile(r"[1-9][0-9]{0,18}"), "the number that this command shows: gh api repos/OWNER/REPOSITORY --jq '{owner_id: .owner.id, repository_id: .id}'")
_FORMS = {
    "owner": (re.compile(rf"(?=.{{1,100}}\Z){_NAME}(/{_NAME})*"), "the organization or group as in the repository's address, such as acme or acme/platform"),
    "repository": (re.compile(rf"(?=.{{1,100}}\Z){_NAME}(?<!\.git)"), "the repository's name without its owner and without .git, such as shop"),
    "owner_id": _ID,
    "repository_id": _ID,
}
_NEEDS = {"owner": ("repository",), "repository": ("owner",), "owner_id": ("owner", "repository_id"), "repository_id": ("owner", "owner_id")}


def read(params: Mapping[str, Any]) -> dict[str, str]:
    """Return the options about the repository that are given. Raises ``InvalidInput``."""
    given = {name: params[name] for name in _FORMS if params.get(name)}
    for name, value in given.items():
        form, remedy = _FORMS[name]
        if not form.fullmatch(value):
            raise InvalidInput(f"{name} is {printable(value)}, which can't be in a trust policy: write {remedy}")
    for name in given:
        if lacking := next((each for each in _NEEDS[name] if each not in given), None):
            raise InvalidInput(f"{name} is given without {lacking}: add -e {lacking}= with {_FORMS[lacking][1]}")
    return given


def filled(files: Sequence[File], given: Mapping[str, str]) -> list[File]:
    """Return the files, with the given values instead of their placeholders in the trust policies."""
    return [
        replace(file, text=re.sub(r"<(\w+)>", lambda found: given.get(found[1], found[0]), file.text)) if fnmatchcase(file.path, _POLICIES) else file
        for file in files
    ]


def notes(given: Mapping[str, str]) -> Iterator[str]:
    """Yield a line about the placeholders that are left."""
    if not given:
        yield "the pipeline's role on AWS trusts nobody until you name your repository: see inventories/iam/README.md"
    elif "owner_id" not in given:
        yield "a new repository on GitHub can't use the pipeline's role on AWS until you add its IDs: see inventories/iam/README.md"
