# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""checkov, a judge from outside, passes each of its checks on the manifests of services. It has packages of its own, which conflict with Slipway's."""

from __future__ import annotations

import hashlib
import json
import os
import platform
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache
from ansible_collections.slipway.platform.plugins.module_utils._base import command as _command
from support import score
from support.tree import CHECKOUT

LOCK = Path(__file__).with_name("requirements.lock")


@pytest.fixture(scope="module")
def packages() -> Path:
    def install(folder: Path, log: Path) -> None:
        options = ["--require-hashes", "--no-deps", "--no-compile", f"--target={folder}", f"--requirement={LOCK}"]
        _command.run([sys.executable, "-m", "pip", "install", *options], deadline=1800, log=log)

    inputs = {"lock": hashlib.sha256(LOCK.read_bytes()).hexdigest(), "python": platform.python_version()}
    return build_cache.ensure(build_cache.cache_dir() / "programs", "checkov", inputs, install).path


def rendered(*sources: Path) -> list[dict[str, Any]]:
    services = [{"source": str(source)} for source in sources]
    options = {"images": score.images("hello", "herald"), "settings": {"log_storage": "1Gi"}, "stand_ins": True, "namespace_objects": True}
    return list(score.render(services, **options).definitions)


@pytest.fixture(scope="module")
def results(packages: Path, tmp_path_factory: pytest.TempPathFactory) -> dict[str, Any]:
    """Judge all files in one run, since checkov starts slowly. It gets no network and none of the user's settings."""
    folder, examples = tmp_path_factory.mktemp("checkov"), CHECKOUT / "examples"
    samples = rendered(examples / "hello", examples / "herald")
    careless = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "careless"}, "spec": {"containers": [{"name": "a", "image": "a:latest"}]}}
    for name, manifests in {"samples": samples, "careless": [careless]}.items():
        (folder / f"{name}.yaml").write_text(score.dump(manifests))
    command = [sys.executable, "-s", "-m", "checkov.main", "--directory=.", "--framework=kubernetes", "--skip-download", "--output=json", "--soft-fail"]
    variables = {
        "PATH": os.defpath,
        "HOME": str(folder),
        "PYTHONPATH": str(packages),
        "CKV_SKIP_PACKAGE_UPDATE_CHECK": "true",
        "AWS_EC2_METADATA_DISABLED": "true",
    }
    done = subprocess.run(command, cwd=folder, env=variables, capture_output=True, text=True, timeout=900, check=False)
    assert done.returncode == 0, done.stderr
    found: dict[str, Any] = json.loads(done.stdout)["results"]
    return found


def checks(results: dict[str, Any], kind: str, file: str) -> list[str]:
    return [f"{each['check_id']} {each['resource']}: {each['check_name']}" for each in results[f"{kind}_checks"] if each["file_path"] == f"/{file}.yaml"]


def test_the_samples_pass_every_check(results: dict[str, Any]) -> None:
    assert checks(results, "failed", "samples") == []
    assert (results["skipped_checks"], results["parsing_errors"]) == ([], [])
    assert len(checks(results, "passed", "samples")) > 250


def test_a_careless_pod_fails(results: dict[str, Any]) -> None:
    assert len(checks(results, "failed", "careless")) > 10
