# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the router's domain, and why a Route was not admitted, with OpenShift's own client. Nothing is written.

The package is imported only for a read, so other environments neither need it nor wait for it.
"""

from __future__ import annotations

import warnings
from contextlib import suppress
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Missing, NotFound, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import connect, values
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kubeconfig import Access
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.ready import routers_of
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.responses import error_of

with suppress(ImportError):  # it comes with the package kubernetes, whose absence `read` reports
    import urllib3

ROUTES = "route.openshift.io/v1"
NOT_ADMITTED = "NotAdmitted"
_SECONDS = 15
_SHOWN = 3


def domain(access: Access) -> str:
    """Return the domain below which OpenShift puts a Route without a host (Ingress of config.openshift.io/v1)."""
    what = "OpenShift's settings of the router"
    spec = _get(access, "/apis/config.openshift.io/v1/ingresses/cluster", what).get("spec") or {}
    found = str(spec.get("appsDomain") or spec.get("domain") or "")
    if not found or values.host(found):
        raise NotFound(f"{what} at {access.host} name no domain")
    return found


def refusal(access: Access, namespace: str, name: str) -> str:
    """Return the next step for a Route that a router has refused; "" if no more is known than its status says."""
    try:
        route = _get(access, f"/apis/{ROUTES}/namespaces/{namespace}/routes/{name}", f"Route {namespace}/{name}")
        routers = _answering(route, "False")
        taken = {name for name, reason in routers.items() if reason == "HostAlreadyClaimed"}
        rivals = _rivals(access, route, taken) if taken else []
    except SlipwayError:  # the failure that this explains matters more
        return ""
    by = f"the router {', '.join(sorted(routers))} refuses {route['spec'].get('host') or 'its host'}"
    if rivals:
        step = "remove that Route, or set another `host` for the service in slipway_services"
        more = f" and {len(rivals) - _SHOWN} more" if rivals[_SHOWN:] else ""
        return printable(f"{by}, which belongs to the Route {', '.join(rivals[:_SHOWN])}{more}: {step}")
    step = "correct the route, or ask the cluster's administrator about that router's routeAdmission"
    return printable(f"{by}: {step}") if routers else ""


def _answering(route: Object, admitted: str) -> dict[str, str | None]:
    """Return the reason of each router whose condition Admitted has this status."""
    return {
        str(router.get("routerName") or "default"): each.get("reason")
        for router in routers_of(route)
        for each in router.get("conditions") or ()
        if (each.get("type"), each.get("status")) == ("Admitted", admitted)
    }


def _rivals(access: Access, route: Object, routers: set[str]) -> list[str]:
    """Return the Routes that have the host at these routers, oldest first.

    Those of one namespace may share it by their paths, and a router may allow that to all. So the same path
    counts first.
    """
    own, spec = route["metadata"], route["spec"]
    listed = _get(access, f"/apis/{ROUTES}/routes", "list of routes", field_selector=f"spec.host={spec.get('host')}")
    admitted = [each for each in listed["items"] if routers & _answering(each, "True").keys()]
    older = [each for each in listed["items"] if each["metadata"]["creationTimestamp"] <= own["creationTimestamp"]]
    holders = admitted or [each for each in older if not routers_of(each)]
    same_path = [each for each in holders if each["spec"].get("path") == spec.get("path")]
    rivals = [each["metadata"] for each in same_path or holders]
    rivals = [each for each in rivals if same_path or each["namespace"] != own["namespace"]]
    rivals.sort(key=lambda each: (each["creationTimestamp"], each["namespace"], each["name"]))
    return [f"{each['namespace']}/{each['name']}" for each in rivals]


def _get(access: Access, path: str, what: str, **query: str) -> Object:
    try:
        from kubernetes.client import ApiClient, Configuration
        from openshift.dynamic import DynamicClient
        from openshift.dynamic.exceptions import DynamicApiError
    except ImportError as error:
        advice = "install it with: pip install openshift"
        raise Missing(f"the Python package {error.name} is missing; {advice}", package="openshift") from None
    api: Any = ApiClient(Configuration(host=access.host))
    # The package's own connections need the client's key in a file, and its discovery writes a cache.
    api.rest_client.pool_manager = connect.pool(access, 1, urllib3.Retry(2, redirect=False, raise_on_redirect=False))
    client = DynamicClient(api, discoverer=lambda *_: None)
    try:
        with warnings.catch_warnings():
            warnings.simplefilter("ignore")  # the kubeconfig decides whether the server is verified
            options = {"header_params": access.headers(), "_request_timeout": _SECONDS, "serialize": False}
            return dict(read_json(client.request("get", path, **options, **query).data, what))
    except DynamicApiError as error:
        body = error.body.encode() if isinstance(error.body, str) else error.body or b""
        raise error_of(connect.Answer(error.status, body), "GET", what, access.host) from None
    except urllib3.exceptions.HTTPError as error:
        raise Unreachable(f"reading {what} at {access.host}: no answer ({connect.reason(error)})") from None
    finally:
        api.rest_client.pool_manager.clear()
