# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role image builds the bases for Python only for services that use them."""

from __future__ import annotations

import pytest
import yaml
from support.building import write
from support.playbooks import HERE, ansible_playbook
from support.registry import serve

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
