# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carry out a command line of ``./slipway``. Each verb passes its words to a playbook or to kubectl."""

from __future__ import annotations

import base64
import importlib
import os
import shlex
import signal
import sys
import tempfile
from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import closing
from dataclasses import replace
from functools import partial
from itertools import takewhile
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import hints
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import utc_now
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean, one_of
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import (
    CommandFailed,
    Denied,
    InvalidInput,
    NotFound,
    NotReady,
    SlipwayError,
    wrong_at,
)
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_json_file
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._base.verbs import MONITORING, SECRET, VERBS
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.session import (
    OWN_KUBECONFIG,
    EnvironmentSession,
    inventories,
    named_services,
    show,
)
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli import completion, logs, plays, programs, words
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli.output import say, tell
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli.words import Line
from ansible_collections.slipway.platform.plugins.module_utils._ui.report import document

MISTAKE, FAILED = 2, 125
"""Exit statuses. Docker uses 125 for its own failures, too, so that they differ from those of most programs."""

_READING = (
    *("api-resources", "api-versions", "auth can-i", "auth whoami", "cluster-info", "describe", "diff", "events", "explain", "get", "help", "logs"),
    *("port-forward", "rollout history", "rollout status", "top", "version", "wait"),
)
"""The commands of kubectl that change nothing."""


def main(project: Path, ansible: str, argv: Sequence[str]) -> int:
    for each in (signal.SIGTERM, signal.SIGHUP):  # unwind, so that no kubectl stays behind
        if signal.getsignal(each) == signal.SIG_DFL:
            signal.signal(each, lambda number, _frame: sys.exit(128 + number))
    os.environ[hints.VERBS] = "1"
    if not Path(sys.argv[0]).is_absolute() and Path(sys.argv[0]).resolve().parent == project != Path.cwd():
        os.environ[hints.SCRIPT] = sys.argv[0]
    try:
        if list(argv) == ["--version"]:
            from ansible_collections.slipway.platform.plugins.module_utils._ui.cli import version

            show(version.text())
            return 0
        if own := os.environ.get(OWN_KUBECONFIG):  # playbooks run in the project's folder
            os.environ[OWN_KUBECONFIG] = plays.absolute(own)
        known = inventories(project)
        services = partial(named_services, project, known, ansible=ansible)
        if argv[:1] == ["completion"] and (argv[0] not in known or "".join(argv[1:2]) not in VERBS):
            show(completion.answer(argv[1:], known, services))
            return 0
        line = words.read(argv, known, services)
        if line.help:
            show(line.help)
            return 0
        for note in line.notes:
            say(note)
        if line.verb == "init":
            show(_of_addon("init")(project, known, line))
            return 0
        place = EnvironmentSession(project, ansible, known[line.environment], line.options.get("confirm"), say)
        place.check_confirm()
        return _code_of(line.verb)(place, line)
    except SlipwayError as error:
        say(error.message)
        return MISTAKE if isinstance(error, InvalidInput) else FAILED
    except KeyboardInterrupt:
        return programs.INTERRUPTED


def _code_of(verb: str) -> Callable[[EnvironmentSession, Line], int]:
    return _VERBS.get(verb) or (_plain if VERBS[verb].plays else _of_addon(verb))


def _of_addon(verb: str) -> Callable[..., Any]:
    # The table takes time to import, and the daily verbs do without it.
    from ansible_collections.slipway.platform.plugins.module_utils._environment.model.features import FEATURES

    for feature in FEATURES:
        if verb in feature.verbs:
            run: Callable[..., Any] = importlib.import_module(feature.verbs[verb]).run
            return run
    raise InvalidInput(f"the verb {verb} belongs to an add-on that this copy of Slipway lacks")


# -- verbs with a playbook


def _play(place: EnvironmentSession, playbook: str, variables: Mapping[str, str]) -> int:
    given = {name: value for name, value in variables.items() if value}
    status = programs.playbook(place.playbook(playbook, given), place.project, last=True)
    if status == programs.INTERRUPTED:
        show("\nInterrupted.", sys.stderr)
        if playbook in ("site", "promote", "rollback", "rollout") and "check" not in given:
            from ansible_collections.slipway.platform.plugins.module_utils._ui.cli import interrupted

            for text in interrupted.lines(place, playbook):
                tell([text], sys.stderr)
        tell([f"To go on: {shlex.join(['./slipway', *sys.argv[1:]])}"], sys.stderr)
    return status


def _json(place: EnvironmentSession, line: Line, playbook: str, variables: Mapping[str, str]) -> int:
    """Print the document, also after a failure. All that the playbook prints goes to standard error."""
    given = {name: value for name, value in variables.items() if value and name != "json"}
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder, "run.json")
        status = programs.playbook(place.playbook(playbook, given), place.project, document=path)
        show(document.text(line.verb, line.environment, status, read_json_file(path, KEPT) if path.exists() else {}))
    return status


def _file(line: Line, standard: int) -> str:
    """Return the variable ``file``: the named one, or standard input or output under a number that Ansible's workers keep."""
    if line.options.get("file", "-") != "-":
        return plays.absolute(line.options["file"])
    if os.isatty(standard):
        raise InvalidInput(f"{line.verb} needs --file FILE, or {'> FILE' if standard else '< FILE'}")
    kept = os.dup(standard)
    os.dup2(2 if standard else os.open(os.devnull, os.O_RDONLY), standard)
    return _inherited(kept)


def _inherited(descriptor: int) -> str:
    os.set_inheritable(descriptor, True)
    return f"/dev/fd/{descriptor}"


def _plain(place: EnvironmentSession, line: Line) -> int:
    called = plays.call(line)
    return _json(place, line, *called) if "json" in line.options else _play(place, *called)


def _dump(place: EnvironmentSession, line: Line) -> int:
    return _play(place, "dump", line.options | {"service": line.service, "file": _file(line, 1)})


def _load(place: EnvironmentSession, line: Line) -> int:
    service, file = line.service and place.service(line.service), _file(line, 0)
    confirm = place.ask(f"replace the data of {service or 'the service'} with a dump")
    return _play(place, "load", line.options | {"service": service, "file": file, "confirm": confirm})


def _restore(place: EnvironmentSession, line: Line) -> int:
    whole = "all" in line.options
    if whole and (line.service or "resource" in line.options):
        raise InvalidInput("--all rebuilds the whole environment: leave it out, or name no service and no resource")
    if not whole and "to" not in line.options:
        raise InvalidInput(
            f"restore needs --to MOMENT, such as 15m or latest; to list the restore points: ./slipway {line.environment} points. A dump needs the verb load"
        )
    _check_terminal(line)
    return _plain(place, line if whole else replace(line, words=[place.service(line.service)]))


def _clone(place: EnvironmentSession, line: Line) -> int:
    if "from" not in line.options:
        raise InvalidInput(f"clone replaces the data of {line.environment}; name its source with --from ENVIRONMENT")
    _check_terminal(line)
    return _plain(place, line)


def _check_terminal(line: Line) -> None:
    """The playbook asks when it has shown the loss, which may take long. Fail now if nobody could answer then."""
    if line.options.keys().isdisjoint(["confirm", "check"]) and not os.isatty(0):
        raise InvalidInput(f"{line.verb} asks first, and there is no terminal: add --confirm {line.environment}")


def _secret(place: EnvironmentSession, line: Line) -> int:
    action, service, name = _secret_words(place, line)
    variables = {"service": service, "secret": name, "check": line.options.get("check", "")}
    if action == "list":
        return _play(place, "secret", variables | {"list": "true"})
    file = _file(line, 0) if action == "import" else ""
    variables["confirm"] = "" if variables["check"] else place.ask(f"{action} the secret {name}" if name else "import secrets")
    if action == "set":
        file = _prompt(name) if os.isatty(0) and "file" not in line.options else _file(line, 0)
        return _play(place, "secret", variables | {"file": file})
    return _play(place, "secret", variables | ({"dotenv": file} if file else {"unset": "true"}))


def _secret_words(place: EnvironmentSession, line: Line) -> tuple[str, str, str]:
    """Return the action, the service and the name. No error quotes a name: other tools take NAME=VALUE or NAME VALUE."""
    action, *rest = line.words or [""]
    if action not in SECRET:
        raise InvalidInput(f"secret needs one of its own verbs; {did_you_mean(action, SECRET)}")
    usage = f"write ./slipway {line.environment} secret {action} {SECRET[action]}"
    usage += {"set": "; the value comes from a prompt, --file or standard input, never from an argument", "import": " --file FILE"}.get(action, "")
    name = rest.pop() if rest and "NAME" in SECRET[action] else ""
    if len(rest) > 1 or "=" in "".join(line.words) or bool(name) != ("NAME" in SECRET[action]):
        raise InvalidInput(usage)
    if "file" in line.options and action in ("list", "unset"):
        raise InvalidInput(f"secret {action} takes no --file; {usage}")
    if rest and action != "unset" and rest[0] not in place.note.services:  # a service that is gone may have left a value
        raise InvalidInput(f"{usage}. For the service: {did_you_mean(rest[0], place.note.services)}")
    return action, "".join(rest), name


def _prompt(name: str) -> str:
    from ansible_collections.slipway.platform.plugins.module_utils._ui.cli import prompt

    value = prompt.secret(name)
    reading, writing = os.pipe()
    os.write(writing, value)  # a terminal's line is shorter than a pipe
    os.close(writing)
    return _inherited(reading)


def _key(place: EnvironmentSession, line: Line) -> int:
    from ansible_collections.slipway.platform.plugins.module_utils._ui.cli import key

    show(key.make(place.project, place.project / place.inventory, line))
    return 0


# -- verbs that use the cluster


def _logs(place: EnvironmentSession, line: Line) -> int:
    from ansible_collections.slipway.platform.plugins.module_utils._base.timestamps import moment

    options, now = line.options, utc_now()
    with wrong_at("--since"):
        since = moment(options["since"], now, assume_utc=True) if "since" in options else None
    lines = line.number("lines", 0)
    service = line.service and place.service(line.service)
    wanted = logs.LogFilter(service, options.get("process", ""), options.get("pod", ""), since, logs.LINES if lines is None and not since else lines)

    def gone(kept: Collection[logs.Source]) -> list[logs.Line]:
        from ansible_collections.slipway.platform.plugins.module_utils._ui.cli import store

        try:
            return store.read(place, wanted, pods, kept)
        except SlipwayError as error:
            say(f"the lines of earlier crashes and of pods that are gone are missing: {error.message}")
            return []

    with closing(logs.Reader(place.kubectl, wanted, logs.printer(), say)) as reader:
        pods = reader.pods()
        found = list(logs.sources(pods))
        if not reader.past(found, gone if (since or not found) and lines != 0 else None) and lines != 0 and reader.whole:
            if wanted.process and not found:
                kinds = ("deployments", "statefulsets", "cronjobs")
                listed = (each for kind in kinds for each in place.kubectl.items(kind, labels.selector(service)))
                known = {labels.process(labels.of(each)) for each in listed}
                one_of("process", wanted.process, {*known, *labels.COMPONENTS})
            say("there are no lines" + ("" if since or not found else "; --since 1d adds those of pods that are gone"))
        if "follow" in options:
            reader.follow(found, now)
    return 0 if reader.whole else FAILED


def _streams() -> list[str]:
    return ["--stdin", *(["--tty"] if os.isatty(0) and os.isatty(1) else [])]


def _run(place: EnvironmentSession, line: Line) -> int:
    from ansible_collections.slipway.platform.plugins.module_utils._ui.cli import one_off, pod

    if line.verb == "run" and not line.rest:
        raise InvalidInput(f"name the command after `--`: ./slipway {line.environment} run [SERVICE] -- COMMAND...")
    seconds, service = line.number("deadline", 1) or one_off.SECONDS, place.service(line.service)
    plan = one_off.Plan.of(place.kubectl, service, line.options.get("process", ""), line.options.get("tools", ""), place.note.tools_namespace)
    place.consent(plan.action(line.rest) if line.rest else f"open a shell in {service}")
    if os.isatty(2):
        say(f"starting a pod with {plan.container['image']}")
    with one_off.started(place.kubectl, plan, seconds, say) as container:
        command = pod.command(line.rest or pod.SHELL)
        return programs.status_of(place.kubectl.argv("exec", *_streams(), *container, "--", *command))


def _restart(place: EnvironmentSession, line: Line) -> int:
    found = place.kubectl.workloads(place.service(line.service), ["deployments", "statefulsets"])
    own = [each for each in found.values() if labels.COMPANION not in labels.of(each)]
    chosen = [found[one_of("process", line.options["process"], found)]] if "process" in line.options else own
    names = [f"{each.get('kind', 'Deployment').lower()}/{each['metadata']['name']}" for each in chosen]
    failed = programs.status_of(place.kubectl.argv("rollout", "restart", *names))
    if failed and (refusal := place.kubectl.refusal("patch", "deployments", "apps")):
        say(refusal)
    return failed or programs.status_of(place.kubectl.argv("rollout", "status", *names))


def _psql(place: EnvironmentSession, line: Line) -> int:
    from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.model import choose
    from ansible_collections.slipway.platform.plugins.module_utils._ui.cli import psql

    postgres = place.result("postgres")
    if place.limited:
        raise Denied(f"psql runs in the pod of PostgreSQL, so it needs the role admin: {place.limited}")
    binding = choose(postgres.get("bindings", []), line.service and place.service(line.service), line.options.get("resource", ""))
    place.consent(f"use psql as {binding['service']}")  # without its arguments, which may have secrets
    try:
        with psql.session(place.kubectl, postgres, binding) as words:
            return programs.status_of(place.kubectl.argv("exec", *_streams(), *words, *line.rest))
    except CommandFailed:
        if place.kubectl.items("deployments", labels.ASLEEP):
            raise NotReady(f"{line.environment} is asleep, and so are its databases. To start them: ./slipway {line.environment} wake") from None
        raise


def _address(place: EnvironmentSession, word: str) -> str:
    service = word and one_of("service", word, {*place.note.services, MONITORING})
    urls = {name: each["url"] for name, each in place.result("release").get("services", {}).items() if each.get("url")}
    if service and service not in urls:
        raise NotFound(f"{service} has no address: it is not released, or its score.yaml has no resource of type route")
    return str(urls[one_of("service", service, urls)])


def _monitoring(place: EnvironmentSession, with_password: bool) -> tuple[str, str]:
    """Return the address of the pages with metrics and logs, and the text to print."""
    pages = place.result("observability", fresh=False)
    if not pages.get("url"):
        kept = "in your own stack" if pages.get("stack") else "in CloudWatch" if pages.get("cloudwatch") else ""
        why = f"its metrics are {kept}" if kept else "set observability_profile and a gateway for them, and deploy"
        raise NotFound(f"{place.inventory.name} has no monitoring UI of Slipway: {why}")
    url, login = str(pages["url"]), pages["login"]
    if not with_password:
        asking = f"./slipway {place.inventory.name} open {MONITORING} --password"
        say(f"log in as {login['username']}; for the password:\n  {asking}")
        return url, url
    data = place.kubectl.get("secrets", login["secret"], login["namespace"]).get("data") or {}
    if "password" not in data:
        raise NotFound(f"the Secret {login['secret']} has no password; a deploy makes one")
    say(f"log in as {login['username']} at {url}")
    return url, base64.b64decode(data["password"]).decode(errors="replace")


def _open(place: EnvironmentSession, line: Line) -> int:
    with_password = "password" in line.options
    if with_password and line.service not in ("", MONITORING):
        raise InvalidInput(f"only the monitoring UI has a password: write open {MONITORING} --password")
    if with_password or (line.service == MONITORING and MONITORING not in place.note.services):
        url, text = _monitoring(place, with_password)
    else:
        url = text = _address(place, line.service)
    show(printable(text))
    # Without a desktop, Python would start a browser in the terminal.
    if url.startswith(("https://", "http://")) and (sys.platform == "darwin" or {"BROWSER", "DISPLAY", "WAYLAND_DISPLAY"} & set(os.environ)):
        import webbrowser

        webbrowser.open(url)
    return 0


def _kubectl(place: EnvironmentSession, line: Line) -> int:
    if action := kubectl_change(line.rest):
        place.consent(action)
    programs.become(place.kubectl.argv(*line.rest))


def kubectl_change(arguments: Sequence[str]) -> str:
    """Describe a call of kubectl for the record; "" if it only reads. Options and assignments may have secrets, so the description ends before them."""
    skipped = 2 if arguments[:1] in (["-n"], ["--namespace"]) else 0
    named = list(takewhile(lambda word: not word.startswith("-") and "=" not in word, arguments[skipped:]))
    if not arguments or any(named[: len(each.split())] == each.split() for each in _READING):
        return ""
    return " ".join(["run kubectl", *arguments[:skipped], *named, *(["..."] if len(named) + skipped < len(arguments) else [])])


_VERBS: Mapping[str, Callable[[EnvironmentSession, Line], int]] = {
    "logs": _logs,
    "shell": _run,
    "run": _run,
    "restart": _restart,
    "psql": _psql,
    "dump": _dump,
    "load": _load,
    "restore": _restore,
    "clone": _clone,
    "secret": _secret,
    "open": _open,
    "kubectl": _kubectl,
    "key": _key,
}
"""The verbs that need more than their row in the table."""
