# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Groups get permissions in a cluster and lose them again, and people get a kubeconfig without a secret."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from support import kube_api
from support.actions import run

LOGIN = {"issuer_url": "https://login.example.com", "client_id": "kubernetes", "scopes": ["email", "groups"]}
ACCESS = [{"group": "operators", "role": "admin"}, {"group": "shop", "role": "developer", "namespaces": ["shop"]}]
ROLES = "/apis/rbac.authorization.k8s.io/v1"


def test_groups_get_their_permissions_and_lose_them(tmp_path: Path) -> None:
    given: dict[str, Any] = {"kubeconfig": str(tmp_path / "kubeconfig"), "login": LOGIN, "access": ACCESS}
    empty = run("cluster_access", check_mode=True, **given)
    assert empty["changed"]
    assert not list(tmp_path.iterdir())

    with kube_api.running() as kube:
        cluster = {"name": "one", "cluster": {"server": kube.url}}
        context = {"name": "one", "context": {"cluster": "one", "user": "admin"}}
        admin = {"clusters": [cluster], "contexts": [context], "current-context": "one", "users": [{"name": "admin", "user": {"token": "planted-secret"}}]}
        (tmp_path / "kubeconfig").write_text(json.dumps(admin))
        assert run("cluster_access", **given)["changed"]
        assert not run("cluster_access", **given)["changed"]
        assert kube.objects[f"{ROLES}/clusterrolebindings/slipway:admins"]["subjects"][0]["name"] == "sso:operators"
        assert kube.objects[f"{ROLES}/namespaces/shop/rolebindings/slipway:developers"]["subjects"][1]["name"] == "sso:shop"
        people = (tmp_path / "kubeconfig.login").read_text()
        assert "planted-secret" not in people
        user = json.loads(people)["users"][0]["user"]["exec"]
        assert [user["command"], *user["args"]] == [
            "kubectl",
            "oidc-login",
            "get-token",
            "--oidc-issuer-url=https://login.example.com",
            "--oidc-client-id=kubernetes",
            "--oidc-extra-scope=email",
            "--oidc-extra-scope=groups",
        ]

        assert run("cluster_access", kubeconfig=given["kubeconfig"])["changed"]
        assert f"{ROLES}/clusterrolebindings/slipway:admins" not in kube.objects
        assert f"{ROLES}/namespaces/shop/rolebindings/slipway:developers" not in kube.objects
        assert "/api/v1/namespaces/shop" in kube.objects, "services may run there"
        assert not (tmp_path / "kubeconfig.login").exists()
        assert not run("cluster_access", kubeconfig=given["kubeconfig"])["changed"]


def test_a_developer_of_kube_system_is_refused(tmp_path: Path) -> None:
    for namespace in ("shop", "kube-system"):
        given = {"kubeconfig": str(tmp_path / "kubeconfig"), "namespaces": [namespace]}
        result = run("cluster_access", check_mode=True, **given)
        assert (bool(result.get("failed")), "CA's key" in result.get("msg", "")) == (namespace == "kube-system",) * 2
