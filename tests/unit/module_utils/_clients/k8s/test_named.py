# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each way to name a cluster leads the real client to that cluster, with that identity."""

from __future__ import annotations

import json
import random
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import kubeconfig, named


def config(*names):
    return {
        "current-context": names[0],
        "clusters": [{"name": name, "cluster": {"server": f"http://{name}.invalid"}} for name in names],
        "users": [{"name": name, "user": {"token": f"of-{name}"}} for name in names],
        "contexts": [{"name": name, "context": {"cluster": name, "user": name}} for name in names],
    }


def saved(path, content):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(json.dumps(content))
    return str(path)


def reached(folder, options, **environ):
    chosen = named.kubeconfig(options, {"HOME": str(folder), **environ})
    access = kubeconfig.read(chosen if isinstance(chosen, Path) else Path(saved(folder / "made/config", chosen)))
    return access.host, access.authorization()


def test_the_nearest_source_wins(tmp_path):
    chance = random.Random(92)
    files = {name: saved(tmp_path / name, config(name, "other")) for name in ("option", "auth", "usual")}
    saved(tmp_path / ".kube/config", config("home", "other"))
    for _ in range(40):
        given = [name for name in files if chance.random() < 0.4]
        options = {"kubeconfig": chance.choice([files["option"], config("option", "other")])} if "option" in given else {}
        variables = {"auth": "K8S_AUTH_KUBECONFIG", "usual": "KUBECONFIG"}
        environ = {variable: files[name] for name, variable in variables.items() if name in given}
        options |= chance.choice([{}, {"context": "other"}]) | chance.choice([{}, {"api_key": "own"}])
        name = options.get("context") or [*given, "home"][0]
        token = options.get("api_key", f"of-{name}")
        assert reached(tmp_path, options, **environ) == (f"http://{name}.invalid", f"Bearer {token}"), (options, environ)


def test_variables_fill_the_options_that_the_task_lacks(tmp_path):
    environ = {"K8S_AUTH_HOST": "http://host.invalid", "K8S_AUTH_API_KEY": "key"}
    assert reached(tmp_path, {}, **environ) == ("http://host.invalid", "Bearer key")
    own = {"kubeconfig": saved(tmp_path / "own", config("own"))}
    assert reached(tmp_path, own, K8S_AUTH_API_KEY="key") == ("http://own.invalid", "Bearer key")
    assert reached(tmp_path, own | {"api_key": "given"}, **environ) == ("http://host.invalid", "Bearer given")
    with pytest.raises(InvalidInput, match="can't impersonate"):
        reached(tmp_path, own, K8S_AUTH_IMPERSONATE_USER="bob")


def test_several_files_are_merged_and_keep_their_own_paths(tmp_path):
    second = config("second") | {"users": [{"name": "second", "user": {"tokenFile": "token"}}]}
    files = [saved(tmp_path / "first", config("first")), str(tmp_path / "gone"), saved(tmp_path / "b/second", second)]
    (tmp_path / "b/token").write_text("beside")
    assert reached(tmp_path, {}, KUBECONFIG=":".join(files))[0] == "http://first.invalid"
    assert reached(tmp_path, {"context": "second"}, KUBECONFIG=":".join(files))[1] == "Bearer beside"


@pytest.mark.parametrize("path", ["", "not-yet/kubeconfig"])
def test_a_named_file_that_is_missing_never_means_the_default(tmp_path, path):
    saved(tmp_path / ".kube/config", config("home"))
    with pytest.raises(InvalidInput, match="does not exist"):
        reached(tmp_path, {"kubeconfig": path})


def test_an_unknown_context_is_refused_with_the_known_ones(tmp_path):
    with pytest.raises(InvalidInput, match=r"no context prod.* it has: dev, stage"):
        reached(tmp_path, {"kubeconfig": config("dev", "stage"), "context": "prod"})
