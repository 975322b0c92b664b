# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role image builds the bases for Python only for services that use them, and signs by the source's commit."""

from __future__ import annotations

import json
import os
import subprocess

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import pairs
from support.building import write
from support.playbooks import HERE, ansible_playbook
from support.registry import serve
from support.tls import front

FILES = {"go/Dockerfile": "FROM scratch\n", "python/Containerfile": "ARG RUNTIME_BASE\nFROM ${RUNTIME_BASE}\n"}


@pytest.mark.parametrize(("names", "bases"), [(["go"], []), (["go", "python"], ["base-python", "base-python-build"])])
def test_a_plan_has_the_bases_only_if_a_service_uses_one(tmp_path, names, bases):
    write(tmp_path, FILES)
    with serve() as stopped:
        pass
    inputs = {
        "image_services": [{"name": name, "source": str(tmp_path / name)} for name in names],
        "image_registry": {"host": stopped.host},
    }
    expected = [f"__image_made_bases.images | default([]) | sort == {bases}", f"image_result.images | sort == {names}"]
    tasks = [{"import_role": {"name": "slipway.platform.image"}}, {"assert": {"that": expected}}]
    write(tmp_path, {"play.yml": yaml.safe_dump([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])})
    own_cache = {"XDG_CACHE_HOME": str(tmp_path / "cache")}
    done = ansible_playbook(*HERE, "--check", tmp_path / "play.yml", extra=inputs, environ=own_cache)
    assert done.returncode == 0, done.stdout


@pytest.mark.skipif(os.geteuid() != 0, reason="builds need root")
def test_uncommitted_work_is_signed_only_on_request(tmp_path):
    names = ("clean", "edited", "new")
    write(tmp_path, {f"{name}/Dockerfile": f"FROM scratch\nCOPY Dockerfile /{name}\n" for name in names})
    git = "git init -q && git add clean edited && git -c user.name=n -c user.email=n@example.com commit -qm one"
    subprocess.run(f"{git} && touch edited/more", shell=True, cwd=tmp_path, check=True)
    pairs.ensure_pair(tmp_path / "ci.key", tmp_path / "ci.pub")
    tasks = [{"import_role": {"name": "slipway.platform.image"}}]
    write(tmp_path, {"play.yml": yaml.safe_dump([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])})
    with serve() as registry, front(registry.port, tmp_path) as (host, ca_file):

        def play(*chosen, **more):
            services = [{"name": name, "source": str(tmp_path / name)} for name in chosen]
            inputs = {"image_services": services, "image_registry": {"host": host, "ca_file": str(ca_file)}}
            inputs["image_signer"] = {"name": "ci", "key_file": str(tmp_path / "ci.key")}
            return ansible_playbook(*HERE, tmp_path / "play.yml", extra=inputs | more)

        def vouched_for():
            """Return the images that have more than their SBOM attached."""
            manifests = [(name, json.loads(body)) for (name, _), (_, body) in registry.manifests.items()]
            return {name for name, body in manifests if "sigstore" in body.get("artifactType", "")}

        refused = play(*names, image_uncommitted="signed")
        assert (refused.returncode, vouched_for()) == (2, set()), refused.stdout
        assert "new: a signed image names the commit of its source" in refused.stdout
        done = play(*names)
        assert (done.returncode, vouched_for()) == (0, {"clean"}), done.stdout
        assert done.stdout.count("not signed, because not committed: edited, new.") == 1
        assert "changed=0" in play("new").stdout
        signed = play("edited", image_uncommitted="signed")
        assert (signed.returncode, vouched_for()) == (0, {"clean", "edited"})
