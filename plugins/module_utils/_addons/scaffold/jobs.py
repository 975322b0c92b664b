# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The jobs of the pipelines that get a token, and the claims by which AWS and Vault know them.

All of them run the pipeline of the default branch. inventories/iam/README.md names the sources of the claims.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.files import ON_AWS, File

GITHUB, GITLAB = "token.actions.githubusercontent.com", "gitlab.com"
WORKFLOW = ".github/workflows/deliver.yml"
SAMPLE_ACCOUNTS: Mapping[str, str] = {"dev": "111122223333", "stage": "111122223333", "prod": "444455556666"}
_ONLY_OF_GITLAB_COM = ("ref_protected", "pipeline_source")  # AWS reads these claims of no other GitLab


@dataclass(frozen=True)
class Job:
    """``source``: GitLab's reason for the pipeline. ``on_github``: the name of the job's environment there."""

    environments: tuple[str, ...]
    source: str
    on_github: str = "{}"


# A schedule has an environment of its own on GitHub, since prod's reviewers would have to approve every run.
JOBS: Mapping[str, Job] = {
    **dict.fromkeys(("order", "dev"), Job(("dev",), "push")),
    "stage": Job(("stage",), "pipeline"),
    "prod": Job(("prod",), "pipeline"),
    **dict.fromkeys(("schedule", "drill", "scan"), Job(ON_AWS, "schedule", "{}-schedule")),
    "rollback": Job(ON_AWS, "web"),
}


@dataclass(frozen=True)
class Origin:
    """The repository whose jobs are trusted, and the account of each environment. No name can be a placeholder."""

    owner: str = "<owner>"
    repository: str = "<repository>"
    owner_id: str = "<owner_id>"
    repository_id: str = "<repository_id>"
    branch: str = "main"
    gitlab: str = GITLAB
    accounts: Mapping[str, str] = field(default_factory=dict)


def policies(origin: Origin) -> Iterator[File]:
    """Yield the trust policy of each role on AWS, and each role of Vault."""
    for name in ON_AWS:
        github, gitlab = _of_github(origin, name), _of_gitlab(origin, name)
        unread = () if origin.gitlab == GITLAB else _ONLY_OF_GITLAB_COM
        known = {key: value for key, value in gitlab.items() if key not in unread}
        account = origin.accounts.get(name, SAMPLE_ACCOUNTS[name])
        documents = {
            f"iam/{name}/trust-github": _for_aws(account, GITHUB, {"aud": "sts.amazonaws.com", **github}),
            # GitLab's subject names no environment, so the audience does.
            f"iam/{name}/trust-gitlab": _for_aws(account, origin.gitlab, {"aud": f"slipway-deliver-{name}", **known}),
            f"vault/{name}-github": _for_vault(name, github),
            f"vault/{name}-gitlab": _for_vault(name, gitlab),
        }
        for path, document in documents.items():
            yield File(f"inventories/{path}.json", json.dumps(document, indent=2) + "\n")


def _of_github(origin: Origin, environment: str) -> dict[str, Any]:
    """Any branch can name an environment, so the branch and the workflow count, too."""
    plain, ref = f"{origin.owner}/{origin.repository}", f"refs/heads/{origin.branch}"
    numbered = f"{origin.owner}@{origin.owner_id}/{origin.repository}@{origin.repository_id}"
    named = sorted({job.on_github.format(environment) for job in JOBS.values() if environment in job.environments})
    return {
        "sub": [f"repo:{repository}:environment:{name}" for repository in (plain, numbered) for name in named],
        "ref": ref,
        "job_workflow_ref": f"{plain}/{WORKFLOW}@{ref}",
    }


def _of_gitlab(origin: Origin, environment: str) -> dict[str, Any]:
    return {
        "sub": f"project_path:{origin.owner}/{origin.repository}:ref_type:branch:ref:{origin.branch}",
        "ref_protected": "true",
        "pipeline_source": sorted({job.source for job in JOBS.values() if environment in job.environments}),
    }


def _for_aws(account: str, issuer: str, claims: Mapping[str, Any]) -> dict[str, Any]:
    statement = {
        "Sid": "UntriedOnAws",
        "Effect": "Allow",
        "Principal": {"Federated": f"arn:aws:iam::{account}:oidc-provider/{issuer}"},
        "Action": "sts:AssumeRoleWithWebIdentity",
        "Condition": {"StringEquals": {f"{issuer}:{name}": value for name, value in claims.items()}},
    }
    return {"Version": "2012-10-17", "Statement": [statement]}


def _for_vault(environment: str, claims: Mapping[str, Any]) -> dict[str, Any]:
    return {
        "role_type": "jwt",
        "user_claim": "sub",
        "token_policies": [f"slipway-{environment}"],
        "token_ttl": "15m",
        "bound_audiences": [f"slipway-vault-{environment}"],
        "bound_claims": claims,
    }
