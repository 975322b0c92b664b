# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Translate fly.toml. Sources: https://fly.io/docs/reference/configuration/, and flyctl's `internal/appconfig`."""

from __future__ import annotations

import re

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import connections, declared, toml_file
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.declared import Declared
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import Data, Note
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.entry import Entry
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import Folder, Word, joined
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.keys import FIXED_TIMES, ROLLING, STEPS, Reason, below
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput

NAME = "fly.toml"
_PORT = 8080
_MEGABYTES = {"shared-cpu": 256, "performance": 2048}
"""The memory for each core of a size."""
_PRIVATE = re.compile(r"(?:\A|(?<=[\s/@,=\"']))[\w.-]{1,200}\.(?:internal|flycast)(?![\w.-])")
"""The names that only Fly's own network resolves. Source: https://fly.io/docs/networking/private-networking/."""
_SERVICES = "http_service services"
_CHECKS = "http_service.checks services.http_checks checks.* checks"
REASONS = (
    Reason("app", declared.BY_FOLDER, "--name NAME"),
    Reason("primary_region host_dedication_id vm.cpu_kind vm.host_dedication_id swap_size_mb", "the cluster decides"),
    Reason("kill_signal", "the image decides, and the default is SIGTERM", "STOPSIGNAL in the Containerfile"),
    Reason("console_command deploy.seed_command", "is for people", "./slipway local run SERVICE -- COMMAND"),
    Reason("restart", "a container is always restarted"),
    Reason(
        below("deploy", "strategy max_unavailable wait_timeout") + "experimental.auto_rollback",
        ROLLING,
        STEPS,
    ),
    Reason(
        "deploy.release_command_timeout deploy.release_command_vm",
        "a migration has the main container's limits",
        "timeoutSeconds: SECONDS in metadata.slipway.migrate",
    ),
    Reason(below("build", "builder buildpacks builtin settings"), declared.NO_BUILDPACKS),
    Reason("build.ignorefile", "a build reads only .containerignore or .dockerignore", "its lines there", True),
    Reason(
        below(_SERVICES, "force_https concurrency http_options tls_options")
        + below("services.ports", "force_https http_options tls_options proxy_proto_options start_port end_port"),
        declared.BY_GATEWAY,
    ),
    Reason(
        below(_SERVICES, "auto_stop_machines auto_start_machines min_machines_running"),
        "the pods keep running",
        "replicas: NUMBER in the inventory's item",
    ),
    Reason(below(_CHECKS, "interval timeout restart_limit"), FIXED_TIMES),
    Reason(below(_CHECKS, "tls_skip_verify tls_server_name name"), "a probe has no name, and verifies no certificate"),
    Reason(below(_CHECKS, "method headers headers.*"), "a probe sends GET, without a login", matters=True),
    Reason(
        f"{_CHECKS} services.tcp_checks services.script_checks",
        "a container has one probe: the first check by HTTP, or else its open port",
    ),
    Reason(
        "machine_checks " + below(_SERVICES, "machine_checks"),
        "a release runs a smoke test instead",
        "metadata.slipway.smoke: {command: [PROGRAM]}",
    ),
    Reason(
        "statics",
        "Fly's proxy serves these files, but a route serves none",
        "let the program serve them, as with WhiteNoise or RAILS_SERVE_STATIC_FILES",
        True,
    ),
    Reason(
        below("mounts mount", "snapshot_retention scheduled_snapshots")
        + below("mounts mount", "auto_extend_size_threshold auto_extend_size_increment auto_extend_size_limit"),
        "the cluster provides the volumes, and each starts empty",
    ),
    Reason("metrics", "is not scraped unasked", "a port named metrics in service.ports"),
    Reason("vm.size vm.gpu_kind vm.gpus", "a pod gets only memory and cores", matters=True),
    Reason(
        below("experimental", "allowed_public_ports private_network enable_consul enable_etcd lazy_load_images"),
        "only Fly has this",
    ),
)


def read(folder: Folder, file: str) -> Declared:
    top, result = Entry(toml_file.words_of(folder.text(file), file), f"{file}:1"), Declared([file])
    if not top:
        raise InvalidInput(f"{file} is empty; write it again with `fly config save`, or remove it")
    if isinstance(top["app"].value, str):
        result.hosts.add(f"{top['app'].value}.fly.dev")
    shared = _shared(top)
    groups = {} if top["processes"].is_list else top["processes"].named()
    for name, command in (groups or {Word("app", top.where): top["experimental"]["cmd"]}).items():
        result.services[name] = {**shared, "environment": dict(shared["environment"]), **_program("command", command)}
    _services(top, result)
    _checks(top, result)
    _mounts(top, result)
    _files(top, result)
    for machine in sorted(top["vm"].listed(), key=lambda section: bool(section["processes"])):
        amounts = _amounts(machine)
        for service in _applies_to(machine, result):
            service |= amounts
    if release := top["deploy"]["release_command"]:
        name = Word("migrate" if "migrate" not in result.services else "migrate-release", release.where)
        result.services[name] = {**shared, "command": release.text()}
    if top["machine_config"] or top["experimental"]["machine_config"]:
        evidence = f"{file} has machine_config, which init does not read"
        result.ask_for_process("the further containers of the machine", evidence, "add them under containers")
    result.kept = [name for name, service in result.services.items() if "image" in service]
    _private_hosts(shared["environment"], result)
    result.notes += top.left(REASONS)
    return result


def _private_hosts(variables: dict[str, Word], result: Declared) -> None:
    """A database at such a host becomes a resource, as one of a compose file does."""
    for value in variables.values():
        kind = connections.kind_of(value)
        for host in _PRIVATE.findall(value):
            if kind:
                server = {"image": "rabbitmq" if kind == "amqp" else kind, "hostname": host}
                result.services.setdefault(Word(host, value.where), server)
            else:
                result.gone[host] = "a host of Fly's private network"


def _shared(top: Entry) -> Data:
    """Return the keys that all process groups have."""
    variables = {name: value.text() for table in top["env"].listed() for name, value in table.named().items()}
    service: Data = {"environment": variables, **_image(top["build"])}
    service |= _program("entrypoint", top["experimental"]["entrypoint"])
    service |= _program("entrypoint", top["experimental"]["exec"])
    if timeout := top["kill_timeout"].text():
        service["stop_grace_period"] = Word(f"{timeout}s" if timeout.isdecimal() else timeout, timeout.where)
    return service


def _program(key: str, entry: Entry) -> Data:
    words = entry.texts() if entry.is_list else entry.text()
    return {key: words} if words else {}


def _image(section: Entry) -> Data:
    if section["image"]:
        return {"image": section["image"].text()}
    build: Data = {"context": ".", "args": {name: value.text() for name, value in section["args"].named().items()}}
    if section["dockerfile"]:
        build["dockerfile"] = declared.path_in(section["dockerfile"], is_rooted=True)
    read_anyway = ("/.dockerignore", f"/{build.get('dockerfile', 'Dockerfile')}.dockerignore")
    if joined("/", str(section["ignorefile"].value)) in read_anyway:
        section["ignorefile"].take()
    if target := section["build-target"].text() or section["build_target"].text():
        build["target"] = target
    return {"build": build}


def _applies_to(section: Entry, result: Declared, first_only: bool = False) -> list[Data]:
    """Return the process groups of a section. If it names none, these are all, or the default one."""
    names = section["processes"].texts()
    default = next((name for name in ("app", "web") if name in result.services), next(iter(result.services)))
    known = [name for name in names if name in result.services]
    for name in [name for name in names if name not in known and name != "app"]:
        result.ask_for_process(name, f"{name.where} names it, but [processes] has no command for it")
    if names == ["app"] or (not names and first_only):
        return [result.services[default]]
    return [result.services[name] for name in known] if names else list(result.services.values())


def _services(top: Entry, result: Declared) -> None:
    """Only a service for HTTP gets a route. Fly publishes no other without its ports."""
    simple = [top["http_service"]] if top["http_service"].is_map else top["http_service"].listed()
    if not simple and not top["services"]:
        why = "has no service for HTTP, so the program gets no route"
        result.notes.append(Note("", result.files[0], why, "[http_service] there, and repeat init", True))
    for section in (*simple, *top["services"].listed()):
        number = section["internal_port"].number(1) or _PORT
        port = Word(f"{number}/{section['protocol'].text() or 'tcp'}", section["internal_port"].where)
        public = section["ports"].listed()
        handlers = [handler for outer in public for handler in outer["handlers"].texts()]
        for outer in public:
            outer["port"].take()
        is_http = section.path[0] == "http_service" or "http" in handlers
        if public and not is_http:
            why = "is open only inside the cluster, because a route carries only HTTP"
            result.notes.append(Note(section.where, f"port {number}", why, matters=True))
        checks = [*section["checks"].listed(), *section["http_checks"].listed()]
        for service in _applies_to(section, result, first_only=True):
            service.setdefault("ports" if is_http else "expose", []).append(port)
            if checks and "healthcheck" not in service:
                service["healthcheck"] = _healthcheck(checks[0], number)


def _checks(top: Entry, result: Declared) -> None:
    section = top["checks"]
    for check in section.listed() if section.is_list else section.named().values():
        if check.is_map and check.value.get("type") == "http":
            services = _applies_to(check, result, first_only=True)
            unchecked = [service for service in services if "healthcheck" not in service]
            for service in unchecked:
                check["type"].take()
                service["healthcheck"] = _healthcheck(check, check["port"].number(1))
            if not unchecked:
                check.opened.discard(check.path)  # name it as a whole


def _healthcheck(check: Entry, port: int | None) -> Data:
    healthcheck = declared.request(check, port)
    if str(check["method"].value).lower() == "get":
        check["method"].take()
    if check["protocol"].text() == "https":
        healthcheck["request"]["scheme"] = "HTTPS"
    grace = check["grace_period"].text()
    return healthcheck | ({"start_period": f"{grace}ms" if grace.isdecimal() else grace} if grace else {})


def _mounts(top: Entry, result: Declared) -> None:
    for mount in (*top["mounts"].listed(), *top["mount"].listed()):
        if not mount["destination"]:
            raise mount.wrong("a source and a destination")
        volume: Data = {"type": "volume", "source": mount["source"].text(), "target": mount["destination"].text()}
        if mount["initial_size"]:
            size = re.fullmatch(r"([1-9][0-9]{0,5}) ?(?:([mgt])i?b?)?", mount["initial_size"].text().lower())
            if not size:
                raise mount["initial_size"].wrong('a size such as "10gb"')
            volume["size"] = f"{size[1]}{(size[2] or 'g').upper()}i"
        if not mount["processes"] and len(result.services) > 1:
            why = "only the main process gets it; on Fly, each process has a volume of its own there"
            result.notes.append(Note(mount.where, volume["target"], why, matters=True))
        for service in _applies_to(mount, result, first_only=True):
            service.setdefault("volumes", []).append(volume)


def _files(top: Entry, result: Declared) -> None:
    for file in top["files"].listed():
        target = file["guest_path"].text()
        if not target:
            raise file.wrong("a guest_path")
        if file["local_path"]:
            result.configs[target] = {"file": declared.path_in(file["local_path"])}
        elif not file["secret_name"]:
            result.configs[target] = {"content": file["raw_value"].text()}
        key, source = ("configs", target) if target in result.configs else ("secrets", file["secret_name"].text())
        for service in _applies_to(file, result):
            service.setdefault(key, []).append({"source": source, "target": target})


def _amounts(machine: Entry) -> Data:
    """The size counts less than the other keys."""
    amounts: Data = {}
    if size := re.fullmatch(r"(shared-cpu|performance)-([1-9][0-9]?)x", str(machine["size"].value)):
        machine["size"].take()
        amounts = {"cpus": size[2], "mem_limit": f"{_MEGABYTES[size[1]] * int(size[2])}m"}
    for memory in filter(None, (machine["memory_mb"].text(), machine["memory"].text())):
        amounts["mem_limit"] = Word(f"{memory}m" if memory.isdecimal() else memory, memory.where)
    return amounts | ({"cpus": machine["cpus"].text()} if machine["cpus"] else {})
