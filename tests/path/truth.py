# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the running versions without Slipway: from the cluster, the registry and the gateway."""

from __future__ import annotations

import base64
import json
import socket
import ssl
from dataclasses import dataclass
from http.client import HTTPMessage, HTTPSConnection
from pathlib import Path
from typing import Any
from urllib.parse import urlencode, urlsplit

from path.place import FIRST, INVENTORY
from support.standing import Standing
from support.tree import load_yaml

_LOCAL = FIRST / ".slipway/local"
_MANIFESTS = "application/vnd.oci.image.manifest.v1+json, application/vnd.oci.image.index.v1+json"


def setting(name: str) -> Any:
    return load_yaml(FIRST / INVENTORY)[name]


def _ask(host: str, port: int, authority: Path, path: str, headers: dict[str, str], body: str | None = None) -> tuple[str, HTTPMessage]:
    """Every host is on loopback, though not every machine resolves the names below localhost."""
    connection = HTTPSConnection(host, port)
    try:
        connection.sock = ssl.create_default_context(cafile=authority).wrap_socket(socket.create_connection(("127.0.0.1", port), 60), server_hostname=host)
        connection.request("POST" if body else "GET", path, body, headers)
        response = connection.getresponse()
        text = response.read().decode()
    finally:
        connection.close()
    assert response.status < 300, f"https://{host}:{port}{path}: {response.status} {text}"
    return text, response.headers


@dataclass(frozen=True)
class Environment:
    """``level``: stage or prod."""

    level: str

    @property
    def name(self) -> str:
        return f"local-{self.level}"

    @property
    def host(self) -> str:
        return f"notes.{self.level}.localhost"

    @property
    def url(self) -> str:
        return f"https://{self.host}:{setting('ingress_https_port')}/"

    @property
    def authority(self) -> Path:
        return FIRST / ".slipway" / self.name / "tls/ca.crt"

    @property
    def _standing(self) -> Standing:
        return Standing(self.name, FIRST / ".slipway" / self.name, _LOCAL, FIRST)

    @property
    def _namespace(self) -> str:
        return f"{setting('slipway_namespace')}-{self.name}"

    def _get(self, namespace: str, *what: str) -> Any:
        return json.loads(self._standing.kubectl("get", f"--namespace={namespace}", *what, "--output=json"))

    def ask(self, note: str | None = None) -> tuple[str, HTTPMessage]:
        """Read the page of the sample, or add a note."""
        return _ask(self.host, setting("ingress_https_port"), self.authority, "/", {}, note)

    def digests(self) -> dict[str, set[str]]:
        """Return the digests of each service: those of its Deployments and their pods, and of its scheduled jobs."""
        found: dict[str, set[str]] = {}
        for each in self._get(self._namespace, "deployments,cronjobs,pods")["items"]:
            about, spec = each["metadata"], each["spec"]
            of_a_job = each["kind"] == "Pod" and [owner["kind"] for owner in about.get("ownerReferences", [])] != ["ReplicaSet"]
            spec = spec.get("jobTemplate", {"spec": spec})["spec"]
            repository, _, digest = spec.get("template", {"spec": spec})["spec"]["containers"][0]["image"].partition("@")
            # The jobs of backups have other images.
            if f"/{self.level}/" in repository and "/slipway/" not in repository and not of_a_job and "deletionTimestamp" not in about:
                found.setdefault(about["labels"]["app.kubernetes.io/name"], set()).add(digest)
        return found

    def migrations(self) -> list[str]:
        """Return the names of the Jobs of migrations."""
        return [each["metadata"]["name"] for each in self._get(self._namespace, "jobs", "--selector=app.kubernetes.io/component=migration")["items"]]

    def peaks(self, title: str, seconds: float) -> list[float]:
        """Return the highest value of each line in a panel of the dashboards, within the last seconds."""
        pages = self._standing.result("observability")
        boards, login = self._get(pages["namespace"], "configmap", "dashboards")["data"], pages["login"]
        [line], *_ = (panel["expr"] for board in boards.values() for row in json.loads(board)["rows"] for panel in row["panels"] if panel["title"] == title)
        password = base64.b64decode(self._get(login["namespace"], "secret", login["secret"])["data"]["password"]).decode()
        headers = {"Authorization": "Basic " + base64.b64encode(f"{login['username']}:{password}".encode()).decode()}
        path = "/api/v1/query?" + urlencode({"query": f"max_over_time(({line})[{seconds:.0f}s:5s])"})
        text, _ = _ask(urlsplit(pages["url"]).hostname, setting("ingress_https_port"), self.authority, path, headers)
        return [float(each["value"][1]) for each in json.loads(text)["data"]["result"]]

    def tagged(self, service: str, tag: str) -> str:
        """Return the digest that a tag has in the registry."""
        login, *_ = json.loads((_LOCAL / "registry/auth.json").read_text())["auths"].values()
        headers = {"Authorization": f"Basic {login['auth']}", "Accept": _MANIFESTS}
        path = f"/v2/{self.level}/{service}/manifests/{tag}"
        return _ask("localhost", setting("registry_port"), _LOCAL / "tls/ca.crt", path, headers)[1]["Docker-Content-Digest"]


STAGE, PROD = Environment("stage"), Environment("prod")
