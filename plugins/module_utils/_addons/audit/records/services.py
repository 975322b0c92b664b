# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge what surrounds the services: connections, readiness, secrets, resources, the gateway and the company's login."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from datetime import datetime
from functools import partial
from ssl import SSLCertVerificationError

from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.answer import Fact, configured, failed, passed_over, proven, unknown
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges import tools
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.records import saved
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.records.sources import Records, Service
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.endpoint import FAILURES, GRPC, HttpEndpoint
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.response import Refused
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import mesh as istio
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets import stores
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.workload import LOGIN
from ansible_collections.slipway.platform.plugins.module_utils._infra.oidc.provider import PREFIX
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import judge
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.evidence import PASS

_AGAIN = "run `site.yml`"
_NO_PAGE = "/.well-known/slipway-audit"  # a request for a real page might change the service's data
_NO_BINDING = ("dns", "route")


def _read(records: Records, service: Service, text: str = "its settings were read") -> Fact:
    """Stand for the settings, which the judges of the cluster read only in the audited namespaces."""
    if records.namespace not in records.context.namespaces:
        return passed_over(service, "its namespace is not audited")
    coverage = Coverage.of(f"the manifests of {service}", without=[f"the behaviour of {service}"])
    return configured(service, text, coverage)


def network(records: Records) -> Iterator[Fact]:
    def of(service: Service) -> Iterator[Fact]:
        found = saved.of(records, service, "network")
        if found and judge.UNENFORCED in found.reason:
            yield failed(service, found.reason, "use a network plugin that enforces policies", datetime.fromisoformat(found.at))
        else:
            yield saved.tried(_read(records, service), found, "network")

    return records.each(of)


def mesh(records: Records) -> Iterator[Fact]:
    """A mesh that Slipway did not set up is judged by its pods alone."""
    if not records.given.get("mesh"):
        return
    kinds = (istio.AUTHENTICATION, istio.AUTHORIZATION)
    if not istio.is_closed(one for kind in kinds if (one := records.client.get(kind, records.namespace, istio.GATE))):
        yield failed(records, "its services accept plain text, or every caller in the mesh", f"{_AGAIN} without slipway_mesh_mode, and read its warnings")
        return
    strict = partial(_read, records, text="mutual TLS is strict")
    yield from records.each(lambda service: [saved.tried(strict(service), saved.of(records, service, "mesh"), "mesh")])


def readiness(records: Records) -> Iterator[Fact]:
    def of(service: Service) -> Iterator[Fact]:
        yield saved.tried(_read(records, service), saved.of(records, service, "readiness"), "readiness")

    return records.each(of)


def _delivered(records: Records, service: Service, text: str) -> tuple[Fact, bool]:
    """Check that the Secrets that were delivered for a service exist. Also tell whether it has any."""
    names = {one["secret"] for one in records.result("secrets").get("delivered", []) if one["service"] == service.name}
    there = {one["metadata"]["name"] for one in records.context.cluster.of("Secret", records.namespace)} if names else set()
    lost = ", ".join(sorted(names - there))
    examined = ("its score.yaml", *(f"Secret {name}" for name in sorted(names)))
    read = configured(service, text, Coverage.of(*examined, without=["the values of Secrets"]))
    return failed(service, f"its Secret {lost} is gone", _AGAIN) if lost else read, bool(names)


def secrets(records: Records) -> Iterator[Fact]:
    provider = stores.provider(records.result("secrets").get("provider", ""))
    store = provider.title.format(namespace=records.environment["store_namespace"])

    def of(service: Service) -> Iterator[Fact]:
        read, has_any = _delivered(records, service, f"its Secrets come from {store}")
        if has_any:
            yield saved.tried(read, saved.of(records, service, "secrets"), "secrets")

    if store:
        unused = configured(records, f"{store} keeps secrets, and no service needs one", Coverage.of("the deliveries"))
        yield from list(records.each(of)) or [unused]
        yield from (fact for one in records.other_workloads for fact in tools.secret_store(records.context, one))


def catalogue(records: Records) -> Iterator[Fact]:
    def of(service: Service) -> Iterator[Fact]:
        asked = ", ".join(f"{name} ({one['type']})" for name, one in service.score["resources"].items() if one["type"] not in _NO_BINDING)
        read, has_any = _delivered(records, service, f"its score.yaml asks for {asked or 'no resource'}")
        found = saved.of(records, service, "network")
        answered = found and found.verdict == PASS and has_any and not read.fix
        if found and answered:
            text, coverage = f"{read.text}, and its bindings answered its pod", Coverage.of("the probe network")
            yield proven(service, text, coverage, datetime.fromisoformat(found.at))
        else:
            yield read

    return records.each(of)


def https(records: Records) -> Iterator[Fact]:
    """An address that this machine can't reach is no fault of the cluster, so it only proves nothing."""

    def of(service: Service) -> Iterator[Fact]:
        url = records.result("release").get("services", {}).get(service.name, {}).get("url") or ""
        if not url.startswith(("https://", f"{GRPC}://")):
            return
        try:
            with suppress(Refused):  # the load balancer has shown its certificate by then
                HttpEndpoint(url, records.ca_file).get(_NO_PAGE)
            yield proven(service, f"{url} answered, with a certificate that is valid for it", Coverage.of(url))
        except SSLCertVerificationError as error:
            yield failed(service, f"the certificate of {url} is not trusted: {error.verify_message}", "run `playbooks/certificates.yml -e renew=true`")
        except FAILURES as error:
            yield _read(records, service, f"not proven: {url} does not answer this machine ({type(error).__name__})")

    return records.each(of, together=True)


def _has_proxy(records: Records, name: str) -> bool:
    """A login in score.yaml guards nothing until it is released."""
    return name in records.workloads and any(each["name"] == LOGIN for each in records.workloads[name].containers)


def gateway(records: Records) -> Iterator[Fact]:
    made = records.result("ingress")
    routed = {name: score for name, score in records.given["services"].items() if score["routes"]}
    open_ = sorted(name for name in routed if routed[name].get("login") is None or not _has_proxy(records, name))
    gaps = ["whether the logins and limits refuse a request"]
    if routed and not open_:
        coverage = Coverage.of(*(f"the login proxy of {name}" for name in routed), without=gaps)
        yield configured(records, "each route asks for the company's login", coverage)
    elif made.get("provider") == "aws":
        text = f"the load balancer limits no rate, and {', '.join(open_) or 'its services'} ask for no login; Slipway does not manage or read AWS WAF"
        yield unknown(records, text, "add a rate rule of AWS WAF to the load balancer and attest that, or set metadata.slipway.login in each score.yaml")
    elif made.get("provider") == "existing":
        text = f"{', '.join(open_) or 'its services'} ask for no login, and Slipway does not read the rate limits of your own gateway"
        yield unknown(records, text, "limit the rate at the gateway and attest that, or set metadata.slipway.login in each score.yaml")
    elif made.get("provider") == "local":
        files = [one.get("data") or {} for one in records.context.cluster.of("ConfigMap", made["namespace"]) if one["metadata"]["name"] == "gateway"]
        if any("rateLimit" in each.get("entrypoints.yml", "") for each in files):
            coverage = Coverage.of("the gateway's configuration", without=gaps)
            text = "the gateway routes by host and path, and limits the rate of each client"
            yield configured(records, text, coverage)
        else:
            yield failed(records, f"the gateway limits no rate, and {', '.join(open_) or 'its services'} ask for no login", "set ingress_rate_average")


def sign_on(records: Records) -> Iterator[Fact]:
    """The API server of an existing cluster is its owner's. IAM roles may come from the company's login, too, which only a person knows."""
    login, fix = records.given["login"], f"fill in slipway_login (docs/operate/access.md), and {_AGAIN}"
    groups = [one["group"] for one in login.get("access") or ()]
    if not records.result("eks") and not records.result("kind"):
        return
    if not groups:
        yield unknown(records, "only IAM roles have access", fix) if records.result("eks") else failed(records, "only its kubeconfig has access", fix)
        return
    cluster = records.context.cluster
    bindings = [*cluster.everywhere("ClusterRoleBinding"), *cluster.everywhere("RoleBinding")]
    bound = {each["name"] for one in bindings for each in one.get("subjects") or () if each["kind"] == "Group"}
    unbound = [group for group in groups if (login.get("prefix") or PREFIX) + group not in bound]
    yield from (failed(f"group {group}", "has no rights in the cluster", _AGAIN) for group in unbound)
    if not unbound:
        coverage = Coverage.of("the bindings of the groups", without=["a login itself", "other ways to log in"])
        text = f"the groups {', '.join(groups)} of {login['issuer_url']} have their rights"
        yield configured(records, text, coverage)
