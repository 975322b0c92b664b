# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Objects of a team that lead to the Deployments of ``own_manifests``."""

import yaml
from support.own_manifests import thing


def service(name="shop", port=80, **spec):
    ports = [{"name": "web", "port": port, "targetPort": 8000}]
    return thing("Service", name, spec={"selector": {"app": name}, "ports": ports, **spec})


def ingress(annotations=None, host="shop.example.com", spec=None, **path):
    backend = {"service": {"name": "shop", "port": {"number": 80}}}
    rule = {"host": host, "http": {"paths": [{"path": "/", "pathType": "Prefix", "backend": backend, **path}]}}
    made = thing("Ingress", "shop", "networking.k8s.io/v1", spec={"rules": [rule], **(spec or {})})
    made["metadata"]["annotations"] = annotations or {}
    return made


def text(*objects):
    return yaml.safe_dump_all(objects)
