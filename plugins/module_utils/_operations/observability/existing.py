# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check a team's own stack: before the role applies anything, and afterwards until its Prometheus reads our targets."""

from __future__ import annotations

import codecs
import re
import ssl
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, field
from functools import partial
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import input_files, waivers
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, NotFound, NotReady, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing, Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.http import urls
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import forward
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import NAMESPACE
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring import traces
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring.metrics import Metrics
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring.server import Address, Server
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability import inputs, own_files, own_rules, pickup
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.dangers import PLAIN_CREDENTIALS
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.operator_objects import BORROWED

_PATHS = {"prometheus": "/api/v1(/query)?", "loki": "/loki/api/v1(/push)?", "otlp": "/v1/(traces|logs|metrics)", "jaeger": "/api(/v3)?(/traces)?"}
"""The servers, each with the paths that Slipway appends. Addresses that are copied from other programs end with them."""
_LOCAL = re.compile(r"(.+\.)?localhost|127\.[0-9.]+|::1")
_SENDERS = {"loki": "log-agent", "otlp": "otlp"}
_PAUSE = 3.0


@dataclass(frozen=True)
class Stack:
    """``addresses``: by server, for the role's result. ``copies``: the credentials to bring into the cluster. ``programs``: those of ours that it needs."""

    addresses: dict[str, dict[str, Any]]
    copies: list[dict[str, str]]
    programs: list[str]
    labels: dict[str, str] = field(default_factory=dict)
    warnings: list[str] = field(default_factory=list)
    changed: bool = False


def describe(params: Mapping[str, Any]) -> Stack:
    """Convert the settings. Raise ``InvalidInput``."""
    given = {name: params[name] for name in _PATHS if params[name] and any(params[name].values())}
    if "prometheus" not in given:
        raise InvalidInput("observability_prometheus is not set: write for example {url: http://prometheus-operated.monitoring.svc:9090}")
    if "jaeger" in given and "otlp" not in given:
        raise InvalidInput("observability_jaeger is only asked for traces: write the address that receives them as observability_otlp")
    addresses = {name: _address(name, each, params["namespace"], params["store_namespace"]) for name, each in given.items()}
    copies = [
        {**_copy(name, params["namespace"]), "stored": each["secret"] or "", "path": each["secret_file"] or ""}
        for name, each in given.items()
        if each["secret_file"] or (each["secret"] and name in _SENDERS)
    ]
    programs = ["objects", *(program for name, program in _SENDERS.items() if name in given)]
    return Stack({name: asdict(each) for name, each in addresses.items()}, copies, programs, texts(given["prometheus"]["labels"] or {}))


def texts(labels: Mapping[str, Any]) -> dict[str, str]:
    """Return labels as Kubernetes takes them. YAML reads 1 and true without quotes as other types."""
    return {key: str(value).lower() if isinstance(value, bool) else str(value) for key, value in labels.items()}


def _copy(name: str, namespace: str) -> dict[str, str]:
    """Return the place of a credential beside the program that mounts it."""
    return {"namespace": f"{namespace}-agents" if name == "loki" else namespace, "name": f"{name}-access", "key": "secret"}


def _address(name: str, given: Mapping[str, Any], namespace: str, store: str) -> Address:
    setting = f"observability_{name}"
    texts = {key: given[key] or "" for key in ("username", "header", "tenant")}
    if mistake := next(_mistakes(given), ""):
        raise InvalidInput(f"{setting}{mistake}")
    secret = {"namespace": store, "name": given["secret"], "key": "value"} if given["secret"] else _copy(name, namespace) if given["secret_file"] else {}
    url = re.sub(rf"{_PATHS[name]}\Z", "", given["url"].rstrip("/"))
    return Address(url, setting, secret=secret, ca=_read_ca(Path(given["ca_file"]), setting) if given["ca_file"] else "", **texts)


def _mistakes(given: Mapping[str, Any]) -> Iterator[str]:
    """No message repeats the URL, which may contain a password."""
    url, has_secret = given["url"] or "", given["secret"] or given["secret_file"]
    if re.search("[@?#]", url):
        yield ".url has a login or a query: write the address alone, and the credentials as username and secret"
    try:
        scheme = urls.origin(url).scheme
    except InvalidInput:
        yield ".url is missing or no address: write one like https://host.example.org, or http://<service>.<namespace>.svc:<port> inside the cluster"
        return
    if given["secret"] and given["secret_file"]:
        yield " has secret and secret_file: keep one"
    if given["username"] and given["header"]:
        yield " has username and header: keep one"
    for key, pattern in {"username": r"[^:\x00-\x1f]+", "header": r"[\w-]+", "tenant": r"[!-~]+"}.items():
        if given[key] and not re.fullmatch(pattern, given[key], re.ASCII):
            yield f".{key} has a character that HTTP does not allow there"
        if given[key] and key != "tenant" and not has_secret:
            yield f".{key} needs a password or token: write its name in the secret store as secret"
    if given["ca_file"] and scheme == "http":
        yield ".ca_file has no effect on an address with http://: write https://"


def _read_ca(file: Path, setting: str) -> str:
    """Return only the certificates: the file may have a key, too, and the result is no secret."""
    text = input_files.public(file, f"{setting}.ca_file").decode(errors="replace")
    found = "".join(f"{each}\n" for each in re.findall(r"-----BEGIN CERTIFICATE-----[\sA-Za-z0-9+/=]+-----END CERTIFICATE-----", text))
    try:
        ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).load_verify_locations(cadata=found)
    except (ssl.SSLError, ValueError):
        raise InvalidInput(f"{setting}.ca_file: {file} has no certificate in PEM") from None
    return found


# -- before


def check(client: Client, stack: Stack, params: Mapping[str, Any]) -> Stack:
    """Ask the cluster and each server. Raise ``NotReady`` with all obstacles at once."""
    theirs = params["prometheus"]["namespace"]
    picked = pickup.look(client, theirs, params["namespace"], None if params["prometheus"]["labels"] is None else stack.labels)
    obstacles, warnings = list(picked.obstacles), list(picked.warnings)
    folder = (params["grafana"] or {}).get("namespace")
    if folder and client.get(NAMESPACE, None, folder) is None:
        obstacles.append(f"observability_grafana.namespace is {folder}, which does not exist: write one that Grafana's sidecar watches")
    service = forward.service_of(stack.addresses["prometheus"]["url"])
    operated = picked.certain and service is not None and service.namespace == theirs
    asks: dict[str, Callable[[Server], list[str]]] = {"loki": _loki, "otlp": _otlp, "jaeger": _jaeger}
    asks["prometheus"] = partial(_prometheus, services=params["services"], operated=operated)
    for name, address in stack.addresses.items():
        try:
            warnings += [*_doubts(name, address), *asks[name](Server(Address(**address), client, secret=_newest(name, params)))]
        except NotFound as error:
            obstacles.append(f"{error.message}. Check the path in its url: it needs the server's prefix, if there is one, but not the path of a page")
        except SlipwayError as error:
            obstacles.append(error.message)
    if obstacles:
        raise NotReady("the monitoring stack can't be used, so nothing was applied for it:" + "".join(f"\n- {each}" for each in obstacles))
    return Stack(stack.addresses, stack.copies, stack.programs, picked.labels, warnings)


def _newest(name: str, params: Mapping[str, Any]) -> str | None:
    """Return a credential that is still in a file. Before the first run, the store has none."""
    given = params[name]
    file = Path(given["secret_file"] or params["secret_files"].get(given["secret"], "")).expanduser()
    return input_files.private(file, f"observability_{name}").decode(errors="replace").strip() if given["secret_file"] or file.is_file() else None


def _doubts(name: str, address: Mapping[str, Any]) -> Iterator[str]:
    if _LOCAL.fullmatch(urls.origin(address["url"]).host) and name in _SENDERS:
        yield f"{address['setting']}.url names this machine, but pods send to it, and for them it means the pod itself"


def refuse_plain_credentials(stack: Stack) -> None:
    """Raise ``InvalidInput`` if credentials would leave this machine or the cluster without TLS."""
    for address in stack.addresses.values():
        origin = urls.origin(address["url"])
        stays_inside = _LOCAL.fullmatch(origin.host) or forward.service_of(address["url"])
        if address["secret"] and origin.scheme == "http" and not stays_inside:
            cause = f"{address['setting']}: the credentials would travel without TLS"
            waivers.of_task().require(PLAIN_CREDENTIALS, address["setting"], cause, "write an address with https://")


def _prometheus(server: Server, services: Mapping[str, Any], operated: bool) -> list[str]:
    """``operated``: it is the Prometheus that selects our monitors, so they may be its first ones."""
    metrics = Metrics(server)
    if not metrics.current('count(up{namespace!=""})') and not operated:
        raise NotReady(f"{server.name} has no series of any pod, so it would get none of ours: write the address of the Prometheus that watches this cluster")

    def refusal(expression: str) -> str:
        try:
            server.read("/api/v1/query", {"query": expression, "time": "1000000"}, bool)  # long ago, so that it reads no samples
        except InvalidInput as error:
            return str(error.facts["reason"])
        return ""

    own_rules.check_expressions(own_files.load(inputs.services(services)).groups, refusal)
    absent = {job: metric for job, metric in BORROWED.items() if not metrics.current(f"count({metric})")}
    return [f"{server.name} has no {metric} of {job}, so the alerts and panels that need this job stay empty" for job, metric in absent.items()]


def _loki(server: Server) -> list[str]:
    """Push no lines. Loki 3 checks the credentials, and then answers 422 to that."""
    try:
        _no_page(server, server.send("/loki/api/v1/push", b'{"streams":[]}'))
    except InvalidInput as error:
        if "at least one valid stream" not in error.message:
            raise
    return []


def _otlp(server: Server) -> list[str]:
    """Send a resource without spans."""
    try:
        _no_page(server, server.send("/v1/traces", b"\x0a\x00", "application/x-protobuf"))
    except Unreachable as error:
        raise Unreachable(f"{error.message}. It must take OTLP over HTTP, usually at port 4318; port 4317 is for gRPC") from None
    return []


def _jaeger(server: Server) -> list[str]:
    traces.services(server)
    return []


def _no_page(server: Server, answer: bytes) -> None:
    if answer.removeprefix(codecs.BOM_UTF8).lstrip().startswith(b"<"):
        raise Unreachable(f"{server.name} answered with a web page, so it is not the address that takes the data")


# -- afterwards


def wait(client: Client, stack: Stack, targets: Sequence[Mapping[str, Any]], seconds: int, progress: Progress) -> None:
    """Wait until Prometheus reads the targets. The operator needs a minute or two to reload it."""
    metrics = Metrics(Server(Address(**stack.addresses["prometheus"]), client))
    for waited in client.poll(seconds, _PAUSE):
        try:
            missing = metrics.down(targets)
            if not missing:
                return
            state = _unread(metrics, missing)
        except Unreachable as error:
            state = error.message
        if waited < seconds:
            progress(Passing(f"waiting for Prometheus: {state.partition('. ')[0]}"))
    raise NotReady(f"the monitors are applied, but after {seconds} s {state}")


def _unread(metrics: Metrics, missing: Sequence[Mapping[str, Any]]) -> str:
    """Tell the targets that Prometheus does not know from those that do not answer it."""
    down = [each["job"] for each in missing if metrics.current(each["query"].replace("== 1", "== 0"))]
    if unknown := [each["job"] for each in missing if each["job"] not in down]:
        causes = "its address may be that of another Prometheus, it may lack observability_prometheus.labels or the right to list pods there"
        return f"{metrics.server.name} has no series of {', '.join(unknown)}. See its page of targets, and the operator's log: {causes}"
    policies = "network policies admit only observability_prometheus.namespace, or a role's own <role>_scrape_namespaces"
    return f"{metrics.server.name} can't read {', '.join(down)}. Its page of targets has the cause; {policies}"
