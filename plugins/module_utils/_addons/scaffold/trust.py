# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the repository that the pipeline's roles trust: from options, or from a project's trust policies."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.files import ON_AWS
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.jobs import SAMPLE_ACCOUNTS, Origin
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_file
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable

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
_WRITTEN = (
    rf'"repo:(?P<owner>{_NAME})/(?P<repository>{_NAME}):',
    rf'"repo:(?P<owner>{_NAME})@(?P<owner_id>\d+)/(?P<repository>{_NAME})@(?P<repository_id>\d+):',
    rf'"project_path:(?P<owner>{_NAME}(/{_NAME})*)/(?P<repository>{_NAME}):',
    r'oidc-provider/(?!token\.actions\.)(?P<gitlab>[\w./-]+)"',
)
_BRANCH = re.compile(r'(?:refs/heads/|ref_type:branch:ref:)([\w./*?-]+)"|branches: \[([\w./-]+)\]')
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


def found_in(folder: Path, branch: str) -> Origin:
    """Return the values that a project's trust policies have.

    ``branch``: the one that Slipway last wrote into them.
    """
    texts = {path: _text(path) for path in sorted(folder.glob(_POLICIES))}
    everything = "\n".join(texts.values())
    found = (each.groupdict() for form in _WRITTEN for each in re.finditer(form, everything))
    usual, named = vars(Origin()), dict[str, str]()
    for values in found:  # users fill in only the files of their git host
        named |= {name: value for name, value in values.items() if value != usual[name]}
    accounts = {
        path.parent.name: account
        for path, text in texts.items()
        for account in re.findall(r"iam::(\d{12}):", text)
        if account != SAMPLE_ACCOUNTS.get(path.parent.name)
    }
    own = [text for path, text in texts.items() if path.parent.name in ON_AWS]
    return Origin(**named, branch=_changed(branches("\n".join(own)), branch), accounts=accounts)


def branches(text: str) -> set[str]:
    """Return the branches and wildcards that a trust policy, a role of Vault or a workflow names."""
    return {"".join(found) for found in _BRANCH.findall(text)}


def _changed(found: set[str], before: str) -> str:
    if len(new := sorted(each for each in found - {before} if not {"*", "?"} & set(each))) > 1:
        raise InvalidInput(f"{_POLICIES} name the branches {' and '.join(new)}: write only your default branch there")
    return new[0] if new else before


def _text(path: Path) -> str:
    return read_file(path, KEPT).decode(errors="replace")


def notes(given: Mapping[str, str]) -> Iterator[str]:
    """Yield a line about the placeholders that are left."""
    if not given:
        yield "the pipeline's role on AWS trusts nobody until you name your repository: see inventories/iam/README.md"
    elif "owner_id" not in given:
        yield "a new repository on GitHub can't use the pipeline's role on AWS until you add its IDs: see inventories/iam/README.md"
