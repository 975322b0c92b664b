# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Translate Kamal's deploy.yml. Source: https://kamal-deploy.org/docs/configuration/overview/; also for Kamal 1."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import connections, declared, entry, erb, images
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.declared import Declared
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import Data, Note, Project
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.entry import Entry
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import Folder, Word, joined, place
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.keys import FIXED_TIMES, ROLLING, STEPS, Reason, below
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.passwords import MARK, unmarked
from ansible_collections.slipway.platform.plugins.module_utils._base import networks
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.questions import Answer, Question, Topic

NAME = "config/deploy.yml"
_OPTIONS = {"memory": "mem_limit", "memory-reservation": "mem_reservation", "cpus": "cpus", "user": "user"}
"""Compose's key for each option of `docker run`."""
_OF_THE_HOST = re.compile(r"/(?:etc|dev|proc|sys)/.*|.*\.sock|.*\w\.(?:conf|cnf|ya?ml|json|pem|crt|key|env)")
_PROXIES = "proxy servers.*.proxy"
_OPEN = (
    *("host", "hosts", "app_port", "healthcheck", "ssl", "ssl_redirect", "forward_headers", "buffering", "logging"),
    *("response_timeout", "path_prefix", "path_prefixes", "strip_path_prefix", "run"),
    *("http_port", "https_port", "metrics_port", "log_max_size", "registry", "repository", "version", "debug"),
)
"""The keys of `proxy` and of its `run` that turn nobody away, or that are judged by their value."""
REASONS = (
    Reason("service", declared.BY_FOLDER, "--name NAME"),
    Reason("image registry accessories.*.registry", "the environment's registry keeps the images"),
    Reason(
        "ssh sshkit run_directory retain_containers minimum_version require_destination allow_empty_roles",
        "only Kamal needs it",
    ),
    Reason("output hooks_output secrets_path", "only Kamal needs it"),
    Reason("aliases", "is for people", "./slipway local run SERVICE -- COMMAND"),
    Reason("boot readiness_delay deploy_timeout", ROLLING, STEPS),
    Reason("logging servers.*.logging", "the platform keeps the standard output", "./slipway local logs"),
    Reason("asset_path servers.*.asset_path", "during an update, each pod has only the files of its own version"),
    Reason("error_pages_path", "the gateway has its own error pages"),
    Reason(
        below(_PROXIES, "ssl ssl_redirect forward_headers buffering logging run strip_path_prefix"),
        declared.BY_GATEWAY,
    ),
    Reason(below(_PROXIES, "response_timeout"), "the route has its own", "timeoutSeconds: SECONDS in its params"),
    Reason(below(_PROXIES, "host hosts"), "each environment gives the service a host name"),
    Reason(
        below(_PROXIES, "healthcheck.interval healthcheck.timeout")
        + "healthcheck.interval healthcheck.max_attempts healthcheck.cord healthcheck.log_lines "
        + "healthcheck.exposed_port",
        FIXED_TIMES,
    ),
    Reason("traefik", "the gateway and a route take its place, without its rules", matters=True),
    Reason("builder.pack", declared.NO_BUILDPACKS),
    Reason(
        below("builder", "arch multiarch remote local cache driver provenance sbom"),
        "Slipway builds, caches and describes the images",
    ),
    Reason("builder.ssh", "a build gets no SSH agent", "metadata.slipway.build.secrets: [NAME]", True),
    Reason("env.tags", "all pods of a process have the same variables", "variables: {NAME: VALUE}", True),
    Reason("servers.*.options.*", "a pod has no options of Docker", matters=True),
    Reason("accessories.*.proxy", "an accessory gets no route", matters=True),
    Reason(
        below("accessories.*", "role roles tag tags network labels options.*"),
        "the cluster places and connects the pods",
    ),
)


def is_named(file: str) -> bool:
    return bool(re.fullmatch(r"deploy(?:\.[\w-]+)?\.yml", posixpath.basename(file)))


def usual(folder: Folder) -> str:
    """Return the destination for production, or else the main file; "" if the folder has no file of Kamal."""
    if not folder.has(NAME):
        return ""
    destinations = [file for file in folder.files if re.fullmatch(r"config/deploy\.[\w-]+\.yml", file)]
    text = folder.text(NAME)
    if text.strip() and not destinations and not re.search(r"\b(?:service|servers)\b", text):
        return ""
    only = destinations[0] if len(destinations) == 1 and not re.search(r"(?m)^servers:", text) else NAME
    return folder.first("config", "deploy.production.yml", "deploy.prod.yml") or only


def read(project: Project, file: str) -> Declared:
    """``file``: the main file, or a destination, which is merged into it."""
    result = Declared(list(dict.fromkeys([joined(posixpath.dirname(file), "deploy.yml"), file])))
    data, conditional = None, set[str]()
    for name in result.files:
        plain = erb.removed(project.folder.text(name), name, project.hidden)
        data = _merged(data, _parsed(plain, name, result))
        conditional |= {f"{name}:{line}" for line in plain.conditional}
    top = Entry(data, f"{result.files[0]}:1")
    if not top["service"] and not top["servers"]:
        raise InvalidInput(f"{file} has neither `service` nor `servers`; add them, or remove the file")
    for name, fragment in top.named().items():
        if name.startswith("x-"):  # it counts where an alias repeats it
            fragment.take()
    _roles(top, result)
    if top["traefik"]:
        result.guards.append(f"{top['traefik'].where} has settings of Traefik")
    _ask_about_conditions(conditional, result)
    machines = _accessories(top, result)
    for service in result.services.values():
        variables = service["environment"]
        variables |= {name: _by_name(name, value, machines, result) for name, value in variables.items()}
    _hooks(project.folder, top, result)
    result.notes += top.left(REASONS)
    return result


def _ask_about_conditions(conditional: set[str], result: Declared) -> None:
    """``conditional``: the places that ERB may leave out. A variable there may be meant only for a demonstration."""
    variables = [name for service in result.services.values() for name in service["environment"]]
    unsure = sorted({name for name in variables if place(name) in conditional} - result.secrets)
    if unsure:
        text = unmarked(f"Should production have these values of {', '.join(unsure)}?")
        evidence = f"{place(unsure[0])} stands under a condition of ERB, whose first branch counts"
        answers = Answer("No", do="remove or change them under `variables`"), Answer("Yes")
        result.questions.append(Question(Topic.DEBUG, text, evidence, answers))


def _parsed(plain: erb.Plain, file: str, result: Declared) -> Any:
    for code in plain.code:
        why = "is not run; of a condition, the first branch counts"
        result.notes.append(Note(f"{file}:{code.line}", "ERB", why, "the lines of production instead", True))
        if code.section in ("servers", "accessories"):
            evidence = f"{file}:{code.line} has ERB, which init does not run"
            result.ask_for_process(f"further {code.section} of {file}", evidence)
    return plain.filled(entry.words_of(plain.text, file))


def _merged(first: Any, second: Any) -> Any:
    """Kamal merges maps, and replaces lists. Unlike an answer's lines, it never adds to `secrets`."""
    if not isinstance(first, dict) or not isinstance(second, dict):
        return first if second is None else second
    kept = {key: value for key, value in first.items() if key not in second}
    own = {key: _merged(first.get(key), value) for key, value in second.items()}
    return kept | own


def _roles(top: Entry, result: Declared) -> None:
    servers, primary = top["servers"], top["primary_role"].text() or "web"
    roles = servers.named() if servers.is_map and servers else {Word(primary, servers.where): servers}
    shared = {"build": _build(top["builder"]), "volumes": [_volume(item) for item in top["volumes"].listed()]}
    primary = primary if primary in roles else next(iter(roles))
    for name in sorted(roles, key=lambda name: name != primary):
        role = roles[name] if roles[name].is_map else Entry(None, roles[name].where, roles[name].path)
        hosts = role["hosts"] if role else roles[name]
        hosts.take()
        service: Data = {**shared, "environment": _variables(top["env"], result) | _variables(role["env"], result)}
        service |= {"scale": str(len(hosts.value))} if hosts.is_list and hosts else {}
        service |= {"command": role["cmd"].text()} if role["cmd"] else {}
        service |= _labels(top, role) | _time_to_stop(top, role)
        _options(role["options"], service)
        switch = role["proxy"] if role["proxy"].value is not None else role["traefik"]
        is_on = switch.is_map or switch.text() == "true"
        if is_on or (name == primary and switch.value != "false"):
            service |= {declared.PRIMARY: True} if name == primary else {}
            _proxy([switch, top["proxy"]] if switch.is_map else [top["proxy"]], top["healthcheck"], service, result)
        result.services[name] = service


def _labels(top: Entry, role: Entry) -> Data:
    labels = {key: value.text() for owner in (top, role) for key, value in owner["labels"].named().items()}
    return {Word("labels", place(next(iter(labels)))): labels} if labels else {}


def _time_to_stop(top: Entry, role: Entry) -> Data:
    settings = (role["stop_timeout"], top["stop_timeout"], top["drain_timeout"], top["stop_wait_time"])
    seconds = next(filter(None, [setting.number() for setting in settings]), 0)
    return {"stop_grace_period": f"{seconds}s"} if seconds else {}


def _build(builder: Entry) -> Data:
    build: Data = {"context": declared.path_in(builder["context"])}
    build["args"] = {name: value.text() for name, value in builder["args"].named().items()}
    build["secrets"] = builder["secrets"].texts()
    if builder["dockerfile"]:
        file = declared.path_in(builder["dockerfile"])
        build["dockerfile"] = Word(posixpath.relpath(f"/{file}", f"/{build['context']}"), file.where)
    return build | ({"target": builder["target"].text()} if builder["target"] else {})


def _variables(env: Entry, result: Declared) -> dict[str, str]:
    """The values of secrets are in .kamal/secrets, which is never read."""
    is_divided = env.is_map and bool(env.value.keys() & {"clear", "secret", "tags"})
    variables: dict[str, str] = {}
    for name, value in (env["clear"] if is_divided else env).named().items():
        is_code = re.fullmatch("\ue000ERB_\\w+\ue001", value.text())
        variables[name] = declared.unknown(name) if is_code else value.text()
    for item in env["secret"].texts() if is_divided else ():
        secret, _, alias = item.partition(":")
        variables[Word(secret, item.where)] = declared.unknown(alias or secret)
        result.secrets.add(secret)
    return variables


def _volume(item: Entry) -> Data:
    """A folder of the machine holds data, as a volume does. Its own files and sockets can't move."""
    if item.is_map:
        source, target, options = item["local"].text(), item["remote"].text(), item["options"].text()
        item.take()
    else:
        parts = [Word(part, item.where) for part in item.text().split(":")]
        source, target, options = [*parts, Word("")][:3] if len(parts) > 1 else (Word(""), parts[0], Word(""))
    read_only = "ro" in options.split(",")
    stays = source.startswith(("/", "~", "$")) and (read_only or _OF_THE_HOST.fullmatch(source))
    name = source if stays else Word(posixpath.basename(MARK.sub("", source).rstrip("/") or target), item.where)
    return {"type": "bind" if stays else "volume", "source": name, "target": target, "read_only": str(read_only)}


def _options(options: Entry, service: Data) -> None:
    service |= {key: options[option].text() for option, key in _OPTIONS.items() if options[option]}
    mounted = [item for option in ("volume", "v") for item in options[option].listed()]
    service["volumes"] = [*service["volumes"], *map(_volume, mounted)]
    if options["entrypoint"]:
        service["entrypoint"] = options["entrypoint"].text()
    if options["health-cmd"]:
        service["healthcheck"] = {"test": options["health-cmd"].text()}


def _proxy(proxies: Sequence[Entry], older: Entry, service: Data, result: Declared) -> None:
    """``proxies``: the role's settings, then those of all roles. ``older``: the healthcheck of Kamal 1."""
    proxies = [proxy for proxy in proxies if proxy.is_map]
    named = [*(proxy["app_port"] for proxy in proxies), older["port"]]
    ports = [Word(str(port.number(1)), port.where) for port in named if port.number(1)]
    if ports or (proxies and not any(named)) or declared.PRIMARY not in service:
        service["ports"] = ports[:1] or [Word("80", [*proxies, older][0].where)]
    else:
        result.serves = True
    check = next(filter(None, [*(proxy["healthcheck"] for proxy in proxies), older]), older)
    if older["cmd"]:
        service["healthcheck"] = {"test": older["cmd"].text()}
    else:
        service["healthcheck"] = declared.request(check, None, "/up")
    for proxy in proxies:
        hosts = f"{proxy['host'].value} {proxy['hosts'].value}"
        result.hosts |= set(re.findall(r"[\w-]+(?:\.[\w-]+)+", hosts))
        result.guards += _guards(proxy)


def _guards(proxy: Entry) -> Iterator[str]:
    """Yield each setting that is not known to let everybody in. The keys are still listed."""
    names = [name for key in ("host", "hosts") for name in _host_names(proxy[key])]
    if names and not any(map(networks.is_public, names)):
        yield f"{(proxy['host'] or proxy['hosts']).where} has no host that is surely public"
    if paths := [*proxy["path_prefix"].texts(), *proxy["path_prefixes"].texts()]:
        yield f"{paths[0].where} passes only {', '.join(paths)}"
    run = proxy["run"].value
    keys = [*proxy.value, *(run if isinstance(run, dict) else ())]
    yield from (f"{place(key)} has `{key}`" for key in keys if key not in _OPEN)


def _host_names(setting: Entry) -> list[str]:
    """Kamal takes a list, or names that are joined with commas."""
    values = setting.value if setting.is_list else [setting.value]
    texts = [str(value) for value in values if value]
    return [name.strip() for text in texts for name in text.split(",")]


def _accessories(top: Entry, result: Declared) -> dict[str, list[str]]:
    """Add the accessories, and return their names by the address of their machine."""
    machines: dict[str, list[str]] = {}
    for written, accessory in top["accessories"].named().items():
        if not accessory["image"] or accessory["image"].is_computed:
            accessory.take()
            result.ask_for_process(written, f"{accessory.where} declares this accessory, but its image is unknown")
            continue
        name = Word(f"{written}-accessory", written.where) if written in result.services else written
        service: Data = {"image": accessory["image"].text(), "environment": _variables(accessory["env"], result)}
        service["container_name"] = accessory["service"].text() or f"{top['service'].value}-{written}"
        service["volumes"] = [_volume(item) for key in ("directories", "volumes") for item in accessory[key].listed()]
        service["volumes"] += [_file(item) for item in accessory["files"].listed()]
        service |= {"command": accessory["cmd"].text()} if accessory["cmd"] else {}
        if port := accessory["port"].text():
            service["expose"] = [Word(port.rpartition(":")[2], port.where)]
        _options(accessory["options"], service)
        for host in (*accessory["host"].texts(), *accessory["hosts"].texts()):
            machines.setdefault(host, []).append(name)
        result.services[name] = service
    return machines


def _file(item: Entry) -> Data:
    source = item["local"].text() if item.is_map else item.text().partition(":")[0]
    return _volume(item) | {"type": "bind", "source": Word(joined(".", source), item.where)}


def _by_name(variable: str, value: str, machines: dict[str, list[str]], result: Declared) -> str:
    """Replace the address of a machine by the accessory that is meant. Several may share one."""
    address = re.fullmatch(r"(?:(?P<scheme>[\w+:]+)://(?:\S*@)?)?(?P<host>[^:/@\s]+)(?::\w+)?(?:[/?]\S*)?", value)
    if not address or address["host"] not in machines:
        return value
    for name in machines[address["host"]]:
        kind = connections.KINDS.get(images.known(result.services[name]["image"]).type)
        by_scheme = kind and re.search(rf"\b(?:{kind.schemes})\b", address["scheme"] or "")
        prefixes = (name.upper(), *(kind.prefixes.split() if kind and not address["scheme"] else ()))
        if by_scheme or variable.upper().startswith(prefixes):
            return value[: address.start("host")] + name + value[address.end("host") :]
    why = "leads to a machine of Kamal's accessories"
    result.notes.append(Note(place(variable), variable, why, f"variables: {{{variable}: ADDRESS}}", True))
    return value


def _hooks(folder: Folder, top: Entry, result: Declared) -> None:
    path = top["hooks_path"].text() or ".kamal/hooks"
    usual_hooks = [file.name for file in folder.path(".kamal/hooks").glob("[!.]*") if file.suffix != ".sample"]
    hooks = [path] if top["hooks_path"] else [f"{path}/{name}" for name in sorted(usual_hooks)]
    for hook in hooks:
        line = "metadata.slipway.migrate: {command: [PROGRAM]} for a step before each release"
        result.notes.append(Note(place(path), hook, "a release runs no hooks", line, True))
