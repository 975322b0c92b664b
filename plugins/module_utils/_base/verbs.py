# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verbs of ``./slipway``, and the playbooks and variables that they stand for. The script reads this table one way, and hints the other way."""

from __future__ import annotations

import shlex
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

FLAGS = ("check", "diff", "verbose", "tags")
"""These variables stand for options of ansible-playbook itself."""
AS_VERB, DOCUMENT = "_SLIPWAY_VERB", "_SLIPWAY_DOCUMENT"
"""Variables for the callback ``terminal``: the run is a verb's "last" or a "part"; the file for ``--json``."""
MONITORING = "monitoring"
"""For ``open``, the name of the pages with metrics and logs."""
SHIPS, HANDOVER = "_SLIPWAY_SHIP", "_SLIPWAY_HANDOVER"
"""``ship`` gives its playbooks its own words, as JSON, and the file for their results."""


@dataclass(frozen=True)
class Option:
    """``value``: its name in the help; empty for a switch, which sets its variable to ``means``. ``variable``: by default the option's name.

    ``beside``: the option without which it would have no effect.
    """

    value: str
    help: str
    short: str = ""
    variable: str = ""
    means: str = "true"
    choices: Sequence[str] = ()
    beside: str = ""

    @property
    def is_path(self) -> bool:
        return self.value in ("FILE", "FOLDER")

    @property
    def is_list(self) -> bool:
        return self.value.endswith(",...")


@dataclass(frozen=True)
class Play:
    """A way in which a verb runs a playbook.

    ``word``: the variable that the verb's words set. ``fixed``: variables that are always set. ``needs``: the variables without which it makes no
    sense; `a|b` asks for either. ``options``: those that it takes; by default all of the verb's. ``switch``: the option that selects it.
    """

    playbook: str
    word: str = ""
    fixed: Mapping[str, str] = field(default_factory=dict)
    needs: Sequence[str] = ()
    options: Sequence[str] = ()
    switch: str = ""


@dataclass(frozen=True)
class Verb:
    """``most``: its own words. ``rest``: the words after them belong to a program. ``foreign``: so does an unknown option.

    ``choices``: the values of its first word. In ``examples``, {service} is a service of the project.
    """

    usage: str
    help: str
    options: Mapping[str, Option]
    examples: Sequence[str]
    plays: Sequence[Play] = ()
    most: int = 1
    rest: bool = False
    foreign: bool = False
    choices: Sequence[str] = ()

    def variables(self, play: Play) -> dict[str, str]:
        """Return the options that a play takes, each with its variable."""
        return {name: self.options[name].variable or name.replace("-", "_") for name in play.options or self.options if name != play.switch}


_CHECK = {"check": Option("", "change nothing; only show what would happen")}
_SHOWN = {"report": Option("FILE", "write the run's report to this file"), "verbose": Option("", "show every task and its result", "v")}
_JSON = {"json": Option("", "print a JSON document instead of text")}
_RUN = {**_CHECK, "diff": Option("", "show the differences"), **_SHOWN}
_SIGNER = {
    "signer": Option("NAME", "sign with this name of the policy's keys"),
    "key": Option("FILE", "the signer's private key; by default NAME.key beside the public key, or in ~/.slipway/keys"),
}
_SERVICE = {"service": Option("SERVICE", "only this service")}
_REQUESTER = {"requester": Option("NAME", "your name in the record; by default your user name")}
_PATIENCE = {"patience": Option("SECONDS", "wait so long for a rollout, and leave the rest to a later run", variable="release_patience")}
_TAKE_OVER = {"take-over": Option("", "do not wait for another run that changes the environment")}
_UNCHECKED = {"unchecked": Option("", "go on if the registry can't tell whether an image is rejected")}
_EMERGENCY = {
    "rollout": Option("HOW", "full: give all users the new version at once, without steps and tests", choices=["full"]),
    "no-restore-point": Option("", "release even if no restore point can be set before a migration", variable="unsaved"),
    **_UNCHECKED,
}
_REPAIRS = {
    "new-store": Option("", "begin new backups in a backup storage that is empty or was replaced"),
    "backup-history": Option("NAME", "write backups to this backup chain from now on; new begins another one"),
    "postgres-upgrades": Option("STEP", "major: upgrade PostgreSQL to postgres_version", choices=["none", "minor", "major"]),
    "postgres-snapshot": Option("NAME", "create the missing RDS instance from this snapshot"),
}
_DEPLOY = {
    "service": Option("SERVICE", "build and release only this service", variable="deploy_service"),
    "provision-if-needed": Option("", "provision only if a setting or resource has changed, as --service does"),
    "tag": Option("NAME", "give the built images this tag, by which a promotion finds them"),
    "role": Option("ROLE,...", "run only these roles, such as ingress or image,release", variable="tags"),
    "checkout": Option("", "release the checked-out source in an environment that gets promotions; needs a bypass"),
    "refresh": Option("NAME,...", "read the tags of these ready-made images again"),
    "migrate-again": Option("SERVICE,...", "run the migration of these services, also if it has completed before"),
    "start": Option("HOW", "empty: start without the data that the backups have", choices=["empty"]),
    **_EMERGENCY,
    **_REPAIRS,
    **_REQUESTER,
    **_PATIENCE,
    **_RUN,
}
_PLANNED = {
    **_SERVICE,
    "provision": Option("", "after the gates, first create or update what the version needs"),
    "save": Option("FILE", "save the plan of a run with --check", beside="check"),
    **_REQUESTER,
    **_SIGNER,
    **_PATIENCE,
}
_PROMOTE = {
    "candidate": Option("TAG", "the tag of the images in the previous environment; by default VERSION, or else its candidate that runs there"),
    "plan": Option("FILE", "carry out exactly this saved plan"),
    "commit": Option("HASH", "for pipelines: wait for a missing build, verification or approval of this commit"),
    "resume": Option("", "for schedules: go on with the waiting plan, and begin no other"),
    "json": Option("", "with --check: print a JSON document instead of text", beside="check"),
    **_EMERGENCY,
    **_PLANNED,
    **_RUN,
}
_SHIP = {
    "service": Option("SERVICE", "promote only this service"),
    "replace": Option("", "go on although this replaces an approved plan, or commits that the checkout lacks"),
    "wait": Option("", "also wait for approvals, and longer than ten minutes"),
    **_REQUESTER,
    "check": Option("", "change nothing; only list the steps"),
    "verbose": _SHOWN["verbose"],
}
_REVISION = {
    "revision": Option("NUMBER", "without VERSION: return to this revision instead of the previous one"),
    **_UNCHECKED,
    **_TAKE_OVER,
    **_REQUESTER,
}
_RETURN = {**{name: replace(each, help=f"with VERSION: {each.help}") for name, each in _PLANNED.items()}, **_REVISION, **_RUN}
_ROLLBACK = (
    Play("rollback", options=[*_REVISION, *_RUN]),
    Play("promote", "version", {"rollback": "true"}, ["version"], [*_PLANNED, "unchecked", *_TAKE_OVER, *_RUN]),
)
_APPROVE = {
    **_SIGNER,
    "accept": Option("NAMES", "accept the losses and breaks that the trial on a copy of the data has found"),
    "plan-hash": Option("HASH", "sign only if the plan still has this hash"),
    "plan": Option("FILE", "take the plan from this file instead of the cluster"),
    "hours": Option("PERIOD", "the approval is valid for so many hours, or a period such as 30m or 2d; by default 24"),
    **_SERVICE,
    **_RUN,
}
_REASON = {"reason": Option("TEXT", "the reason, which is signed")}
_REJECT = {
    **_REASON,
    **_SIGNER,
    "service": Option("SERVICE", "with a version: only this service"),
    "everywhere": Option("", "in all environments, instead of this one and those after it"),
    "lift": Option("", "lift a mistaken rejection"),
    **_CHECK,
    **_SHOWN,
}
_BYPASS = {
    **_REASON,
    **_SIGNER,
    "gates": Option("GATE,...", "the gates to open, such as soak,windows; by default promotion, which deploy --checkout needs"),
    "hours": Option("PERIOD", "the bypass is valid for so many hours, or a period such as 30m; by default 1"),
    **_CHECK,
    **_SHOWN,
}
_WAITING = {
    "withdraw": Option("VERSION", "remove this version from the list"),
    "service": Option("SERVICE", "with --withdraw: only this service's promotion", beside="withdraw"),
    "file": Option("FILE", "write the list as JSON", variable="path"),
    **_JSON,
    **_CHECK,
    **_SHOWN,
}
_VERIFY = {
    "strict": Option("", "also fail if a result is unknown"),
    "no-rollout": Option("", "do not replace the pods", variable="rollout", means="false"),
    "deadline": Option("SECONDS", "with GitOps: the time limit until the cluster runs the commit"),
    **_CHECK,
    **_SHOWN,
}
_SCAN = {
    "services-only": Option("", "leave out the images of the platform"),
    "image": Option("IMAGE,...", "scan these images instead of those that run"),
    "strict": Option("", "fail if a service has a known exploited vulnerability, or its result is unknown"),
    **_JSON,
    **_SIGNER,
    **_CHECK,
    **_SHOWN,
}
_AUDIT = {
    "strict": Option("", "also fail if an item is unknown"),
    "probes": Option("PROBE,...", "run these probes, which act on the cluster, or all"),
    "namespaces": Option("NAME,...", "audit these namespaces instead of that of the services"),
    "answers": Option("FOLDER", "the folder with answers.yml"),
    "output": Option("FOLDER", "write audit.html, audit.json and audit.xml there"),
    "kubeconfig": Option("FILE", "audit this cluster instead, without the environment's records"),
    "context": Option("NAME", "the context in that kubeconfig"),
    **_JSON,
    **_CHECK,
    **_SHOWN,
}
_CERTIFICATES = {
    "renew": Option("", "renew the environment's own certificates that are due"),
    "renew-all": Option("", "renew all of its own", variable="renew", means="all"),
    "strict": Option("", "fail on warnings, too; exit with status 2 instead of 3 if a certificate could not be checked"),
    **_JSON,
    **_RUN,
}
_ASKED = {"confirm": Option("ENVIRONMENT", "confirm the change without a prompt, as in a script")}
_TEARDOWN = {
    "purge": Option("", "also delete the data that it would keep", variable="slipway_purge"),
    "no-save": Option("", "make no last backup", variable="save", means="false"),
    **_ASKED,
    **_RUN,
}
_CONFIRM = {"confirm": Option("ENVIRONMENT", "confirm without a prompt; only an environment with a policy asks")}
_PROCESS = {"process": Option("NAME", "a process or cron job of score.yaml, or web", "p")}
_RESOURCE = {"resource": Option("NAME", "the database, if the service has several")}
_ONE_OFF = {
    **_PROCESS,
    "deadline": Option("SECONDS", "stop the pod after this time; by default 12 hours"),
    "tools": Option("IMAGE", "take BusyBox from this image instead of that of PostgreSQL"),
    **_CONFIRM,
}
_WATCH = {
    "no-sync": Option("", "make a release of every change; options of ansible-playbook may then follow after --"),
    "migrate": Option("", "run a changed migration without asking first"),
    "tools": _ONE_OFF["tools"],
}
_LOGS = {
    "follow": Option("", "go on with new lines, also those of new pods", "f"),
    "since": Option("AGE", "all lines since 30m, 2h, 7d or a time, also those of pods that are gone", "s"),
    "lines": Option("NUMBER", "only the last lines; 100 without --since", "n"),
    "process": Option("NAME", "only this process or cron job of score.yaml, or web, or migrate", "p"),
    "pod": Option("NAME", "only this pod, also if it is gone"),
}
_STATUS = {"strict": Option("", "fail unless all services are healthy and run the intended version"), "parts": Option("", "list the parts of each role")}
_DUMP = {
    "file": Option("FILE", "write this file instead of standard output"),
    "format": Option("FORMAT", "custom or plain"),
    **_RESOURCE,
}
_FILE = {"file": Option("FILE", "read this file instead of standard input")}
_PART = {"resource": Option("NAME", "only this resource of score.yaml")}
_STORE = {"key": Option("FILE", "your private key for the backups"), "history": Option("NAME", "read an earlier backup chain")}
_BACKUP = {"point": Option("NAME", "name of the restore point; by default from the time"), **_PART, **_CHECK}
_RESTORE = {
    "to": Option("MOMENT", "a time with its zone, an age such as 15m, a restore point, a kept copy, or latest"),
    "all": Option("", "rebuild the whole environment instead of one service"),
    "keep-version": Option("", "restore only the data, and not the version that served then"),
    "damaged": Option("", "accept a copy in which the check finds damage"),
    **_PART,
    **_STORE,
    **_ASKED,
    **_CHECK,
}
_RESTORE_ALL = [name for name in _RESTORE if name not in ("resource", "keep-version")]
_CLONE = {"from": Option("ENVIRONMENT", "the environment whose data is copied"), **_PART, **_ASKED, **_CHECK}
_DRILL = {"key": _STORE["key"], "deadline": Option("SECONDS", "the time limit for restoring")}
_DRILL |= {"service": Option("SERVICE", "with a version: the plan of this service")}
_SLEEP = {"deadline": Option("SECONDS", "wait so long for running jobs"), "scheduled": Option("", "follow the hours of the inventory instead"), **_RUN}
_REPOSITORY = {
    "owner": Option("NAME", "the organization or group of the repository that the pipeline's role trusts"),
    "repository": Option("NAME", "the name of that repository"),
    "owner-id": Option("NUMBER", "GitHub's number of the owner"),
    "repository-id": Option("NUMBER", "GitHub's number of the repository"),
    **_RUN,
}
_UPGRADE = {
    "commit": Option("HASH", "the commit or release tag of the installed Slipway"),
    "downgrade": Option("", "go back to the installed Slipway if the project has a newer one"),
    **_REPOSITORY,
}
SECRET = {"list": "[SERVICE]", "set": "[SERVICE] NAME", "unset": "[SERVICE] NAME", "import": "[SERVICE]"}
"""The words after ``secret``."""
_IMAGE = "registry.example.com/{service}:v1.4.0-rc.1"

GROUPS: Mapping[str, Mapping[str, Verb]] = {
    "Release": {
        "deploy": Verb("", "create or update the environment, and release the services", _DEPLOY, ["deploy", "deploy --check --diff"], [Play("site")], most=0),
        "watch": Verb(
            "[SERVICE]",
            "deploy, and then sync or release each saved change, until Ctrl-C",
            _WATCH,
            ["watch", "watch {service}", "watch --no-sync"],
            rest=True,
        ),
        "ship": Verb(
            "VERSION",
            "take the checked-out commit through the environments before this one, and through every gate",
            _SHIP,
            ["ship v1.4.0", "ship v1.4.0 --check", "ship v1.4.0 --service {service} --wait"],
        ),
        "promote": Verb(
            "VERSION",
            "bring a version from the previous environment, if the gates allow it",
            _PROMOTE,
            ["promote v1.4.0", "promote v1.4.0 --candidate v1.4.0-rc.1 --service {service} --check"],
            [Play("promote", "version", needs=["version|plan"])],
        ),
        "waiting": Verb("", "list the promotions that wait", _WAITING, ["waiting", "waiting --withdraw v1.4.0"], [Play("waiting")], most=0),
        "rollout": Verb(
            "[pause|resume|abort|full]",
            "go on with a canary or blue/green rollout, or steer it",
            _SERVICE | _REQUESTER | _PATIENCE | _RUN,
            ["rollout", "rollout abort --service {service}"],
            [Play("rollout", "rollout")],
            choices=["pause", "resume", "abort", "full"],
        ),
        "rollback": Verb("[VERSION]", "return to the previous release, or to a promoted version", _RETURN, ["rollback", "rollback v1.3.0"], _ROLLBACK),
    },
    "Sign": {
        "approve": Verb(
            "VERSION",
            "show the plan that waits, and approve it",
            _APPROVE,
            ["approve v1.4.0 --signer alice", "approve v1.4.0 --check"],
            [Play("approve", "version", needs=["version|plan"])],
        ),
        "reject": Verb(
            "VERSION|IMAGE",
            "refuse an image from now on, or those that are new in a version",
            _REJECT,
            ["reject v1.4.0 --reason 'loses orders' --signer alice", f"reject {_IMAGE} --reason 'loses orders' --signer alice"],
            [Play("reject", "image", needs=["image", "reason"])],
        ),
        "bypass": Verb(
            "IMAGE...",
            "open gates for these images in an emergency",
            _BYPASS,
            [f"bypass {_IMAGE} --gates soak --reason 'orders are lost' --signer alice"],
            [Play("bypass", "images", needs=["images", "reason"])],
            most=1000,
        ),
        "key": Verb("NAME", "make the key pair of a person or a pipeline", {}, ["key alice"]),
    },
    "Look": {
        "status": Verb("", "show the version and health of each service", _STATUS | _JSON | _SHOWN, ["status"], [Play("status")], most=0),
        "logs": Verb("[SERVICE]", "show the logs of a service, or of all", _LOGS, ["logs {service} --follow", "logs {service} --process worker --since 2h"]),
        "open": Verb(
            "[SERVICE]",
            f"print the address of a service or of `{MONITORING}`, and open it in a browser",
            {"password": Option("", f"print the password of the web UI of `{MONITORING}` instead")},
            ["open {service}", f"open {MONITORING} --password"],
        ),
        "costs": Verb(
            "",
            "show what each service requests, uses and costs",
            {"days": Option("DAYS", "look so far back; by default 7"), **_JSON, **_SHOWN},
            ["costs --days 30"],
            [Play("costs")],
            most=0,
        ),
    },
    "Check": {
        "verify": Verb("[SERVICE]", "collect evidence that the services work", _VERIFY, ["verify {service} --no-rollout"], [Play("verify", "service")]),
        "scan": Verb("", "scan the images for known vulnerabilities", _SCAN, ["scan --services-only"], [Play("scan")], most=0),
        "audit": Verb("", "run the production readiness checks", _AUDIT, ["audit"], [Play("audit")], most=0),
        "certificates": Verb("", "list the certificates, or renew them", _CERTIFICATES, ["certificates --renew"], [Play("certificates")], most=0),
        "drill": Verb(
            "[VERSION]",
            "prove the backups by restoring them, and try a waiting version there",
            _DRILL,
            ["drill", "drill v1.4.0"],
            [Play("drill", "version")],
        ),
    },
    "Work in a service": {
        "shell": Verb("[SERVICE]", "open a shell in a new pod of the release", _ONE_OFF, ["shell {service}"]),
        "run": Verb("[SERVICE] -- COMMAND...", "run a command in a new pod of the release", _ONE_OFF, ["run {service} -- python manage.py check"], rest=True),
        "restart": Verb("[SERVICE]", "replace the pods of a service with a rolling update", _PROCESS, ["restart {service}"]),
        "psql": Verb(
            "[SERVICE] [ARGUMENT...]", "open psql as the service's role", _RESOURCE | _CONFIRM, ["psql {service} -c 'select 1'"], rest=True, foreign=True
        ),
        "kubectl": Verb("ARGUMENT...", "run kubectl in the namespace of the services", _CONFIRM, ["kubectl get pods"], most=0, rest=True, foreign=True),
    },
    "Secrets": {
        "secret": Verb(
            "list|set|unset|import ...",
            "list your own secrets, set or unset one, or import a dotenv file",
            _FILE | _CONFIRM | _CHECK,
            [f"secret {each}" for each in ("set {service} API_KEY", "list", "unset {service} API_KEY", "import {service} --file .env")],
            most=3,
            choices=list(SECRET),
        ),
        "rotate": Verb("[SERVICE]", "replace the database passwords without a failed request", _RUN, ["rotate {service}"], [Play("rotate", "service")]),
    },
    "Data": {
        "dump": Verb("[SERVICE]", "write a dump of the service's database", _DUMP, ["dump {service} --file {service}.dump"]),
        "load": Verb(
            "[SERVICE]", "replace the service's data with a dump", _FILE | _RESOURCE | _CONFIRM, ["load {service} --file old.dump", "load {service} < old.sql"]
        ),
        "backup": Verb("[SERVICE]", "save the data of a service now, or of all", _BACKUP, ["backup --point before-import"], [Play("backup", "service")]),
        "points": Verb(
            "[SERVICE]",
            "list the restore points to which data can return",
            _PART | _STORE | _JSON,
            ["points {service}"],
            [Play("backup", "service", {"list": "true"})],
        ),
        "restore": Verb(
            "[SERVICE]",
            "return the service's data and version to a moment",
            _RESTORE,
            ["restore {service} --to 15m", "restore {service} --to 2026-12-01T10:00Z"],
            [
                Play("restore", options=_RESTORE_ALL, switch="all"),
                Play("restore", "service", needs=["service", "to"]),
            ],
        ),
        "clone": Verb(
            "[SERVICE]",
            "replace the data with that of another environment",
            _CLONE,
            ["clone {service} --from prod"],
            [Play("clone", "service", needs=["from"])],
        ),
    },
    "Environment": {
        "add-prod": Verb("", "add local-stage and local-prod to the embedded cluster of local", {}, ["add-prod"], most=0),
        "add-aws": Verb(
            "",
            "add dev, stage and prod on AWS, and pipelines, to a project that has only local",
            _REPOSITORY,
            ["add-aws --owner acme --repository shop"],
            [Play("add_aws")],
            most=0,
        ),
        "upgrade": Verb(
            "",
            "replace the project's outdated pipelines, scripts, policies and pins",
            _UPGRADE,
            ["upgrade --check --diff", "upgrade --commit v0.1.0"],
            [Play("upgrade")],
            most=0,
        ),
        "sleep": Verb("", "stop the services, their jobs and their databases", _SLEEP, ["sleep"], [Play("sleep")], most=0),
        "wake": Verb("", "start them again", _RUN, ["wake"], [Play("wake")], most=0),
        "teardown": Verb("", "remove the environment", _TEARDOWN, ["teardown --check"], [Play("teardown")], most=0),
    },
}
VERBS: Mapping[str, Verb] = {name: verb for group in GROUPS.values() for name, verb in group.items()}
INIT = Verb(
    "FOLDER",
    "write score.yaml from source, a Dockerfile, a chart or manifests, or files for Compose, Fly, Kamal or Heroku",
    {
        "name": Option("NAME", "the service's name, or the prefix of several; by default that of the folder"),
        "file": Option("FILE,...", "read these compose files, or this one of Fly or Kamal", "f"),
        "dockerfile": Option("FILE", "build with this file, or with `none`; SERVICE=FILE,... for several"),
        "stage": Option("NAME", "build this stage of the Dockerfile; SERVICE=NAME,... for several"),
        "manifests": Option("PATH", "keep this chart, overlay or manifests; `none` reads the other files"),
        "values": Option("FILE,...", "the chart's values for production; `none` takes only its own"),
        "image": Option("REPOSITORY", "the image that the folder builds, if the manifests run several"),
        "main": Option("NAME", "the Deployment that gets the requests"),
        "profile": Option("NAME,...", "also take the services of these profiles"),
        "keep": Option("NAME,...", "run these services of the compose file, or workloads of --manifests, as published"),
        "skip": Option("NAME,...", "leave out these services or workloads"),
        **_CHECK,
    },
    ["init services/shop", "init ../shop --file compose.yaml,compose.prod.yaml --check"],
)
"""The verb that takes no environment."""


def spelled_variable(playbook: str, variable: str, value: str) -> tuple[str, list[str]]:
    """Return the verb of a playbook that can set a variable, and its option; without an option, the value is its word.

    The verb is "" if there is none.
    """
    plays = [(name, verb, play) for name, verb in VERBS.items() for play in verb.plays if play.playbook == playbook]
    for name, verb, play in plays:
        if variable == play.word:
            return name, []
        options = [option for option, sets in verb.variables(play).items() if sets == variable]
        if way := next(filter(None, (_option(option, verb.options[option], value) for option in options)), []):
            return name, way
    return "", []


def lacking(play: Play, variables: Mapping[str, str]) -> str:
    """Return the first variable that a play needs and does not get, or ""."""
    return next((need.split("|")[0] for need in play.needs if variables.keys().isdisjoint(need.split("|"))), "")


def spelled(playbook: str, variables: Mapping[str, str]) -> list[str]:
    """Return the verb, with its words and options, that runs a playbook with exactly these variables; [] if there is none."""
    found = (_spelled(name, verb, play, variables) for name, verb in VERBS.items() for play in verb.plays if play.playbook == playbook)
    return next(filter(None, found), [])


def _spelled(name: str, verb: Verb, play: Play, variables: Mapping[str, str]) -> list[str]:
    if lacking(play, variables) or not play.fixed.items() <= variables.items():
        return []
    words = variables[play.word].split("," if verb.most > 1 else "\0") if play.word in variables else []
    if any(not word or word.startswith("-") or (verb.choices and word not in verb.choices) for word in words):
        return []
    line = [name, *words, *([f"--{play.switch}"] if play.switch else [])]
    for variable, value in variables.items():
        if variable != play.word and variable not in play.fixed:
            ways = (_option(option, verb.options[option], value) for option, sets in verb.variables(play).items() if sets == variable)
            if not (way := next(filter(None, ways), [])):
                return []
            line += way
    return line


def _option(name: str, option: Option, value: str) -> list[str]:
    if not option.value:
        return [f"--{name}"] if value == option.means else []
    if option.choices and value not in option.choices:
        return []
    return [f"--{name}={value}"] if value.startswith("-") else [f"--{name}", value]


def flags(variables: Mapping[str, str]) -> list[str]:
    """Return the options of ansible-playbook that these variables stand for."""
    switches = [f"--{name}" for name in FLAGS if name != "tags" and variables.get(name) == "true"]
    tags = variables.get("tags", "")
    return [*switches, *([f"--tags={tags}"] if tags.startswith("-") else ["--tags", tags] if tags else [])]


def ship_command(environment: str, version: str, service: str = "", requester: str = "") -> str:
    options = {"--service": service, "--requester": requester}
    words = [word for name, value in options.items() if value for word in (name, value)]
    return shlex.join(["./slipway", environment, "ship", version, *words])
