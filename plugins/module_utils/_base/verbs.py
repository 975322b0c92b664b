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


_CHECK = {"check": Option("", "dry run: show what would happen without changing anything")}
_SHOWN = {
    "report": Option("FILE", "write the HTML report to this file"),
    "verbose": Option("", "show every task and its result", "v"),
}
_JSON = {"json": Option("", "print JSON instead of text")}
_RUN = {**_CHECK, "diff": Option("", "show a diff of the changes"), **_SHOWN}
_SIGNER = {
    "signer": Option("NAME", "the signer's name, as listed in the policy's keys"),
    "key": Option("FILE", "the signer's private key (default: NAME.key next to the public key, or in ~/.slipway/keys)"),
}
_SERVICE = {"service": Option("SERVICE", "limit the command to this service")}
_REQUESTER = {"requester": Option("NAME", "the name to record as the requester (default: your user name)")}
_PATIENCE = {
    "patience": Option(
        "SECONDS",
        "how long to wait for a rollout; a later run continues it",
        variable="release_patience",
    ),
}
_TAKE_OVER = {"take-over": Option("", "take over the deploy lock instead of waiting for another run")}
_UNCHECKED = {"unchecked": Option("", "continue even if the registry can't be checked for rejected images")}
_EMERGENCY = {
    "rollout": Option("HOW", "full: switch all traffic at once, skipping steps and tests", choices=["full"]),
    "no-restore-point": Option("", "release even if no restore point can be made for a migration", variable="unsaved"),
    **_UNCHECKED,
}
_REPAIRS = {
    "new-store": Option("", "start new backups in backup storage that is empty or was replaced"),
    "backup-history": Option("NAME", "write future backups to this backup chain; `new` starts a new chain"),
    "postgres-upgrades": Option("STEP", "major: upgrade PostgreSQL to postgres_version", choices=["none", "minor", "major"]),
    "postgres-snapshot": Option("NAME", "create the missing RDS instance from this snapshot"),
}
_DEPLOY = {
    "service": Option("SERVICE", "build and release only this service", variable="deploy_service"),
    "provision-if-needed": Option("", "skip provisioning unless a setting or resource has changed, as --service does"),
    "tag": Option("NAME", "tag the built images so that a promotion can find them"),
    "role": Option("ROLE,...", "run only these roles, such as ingress or image,release", variable="tags"),
    "checkout": Option("", "deploy your checkout to an environment that receives promotions; requires a bypass"),
    "refresh": Option("NAME,...", "resolve the tags of these prebuilt images again"),
    "migrate-again": Option("SERVICE,...", "rerun the migrations of these services, even if they already completed"),
    "start": Option("HOW", "empty: start without restoring data from the backups", choices=["empty"]),
    **_EMERGENCY,
    **_REPAIRS,
    **_REQUESTER,
    **_PATIENCE,
    **_RUN,
}
_PLANNED = {
    **_SERVICE,
    "provision": Option("", "once the gates pass, create or update the resources that the version needs"),
    "save": Option("FILE", "with --check: save the plan to this file", beside="check"),
    **_REQUESTER,
    **_SIGNER,
    **_PATIENCE,
}
_PROMOTE = {
    "candidate": Option(
        "TAG",
        "the image tag in the previous environment (default: VERSION, or its candidate running there)",
    ),
    "plan": Option("FILE", "apply exactly this saved plan"),
    "commit": Option("HASH", "for pipelines: wait until this commit is built, verified and approved"),
    "resume": Option("", "for scheduled jobs: resume the waiting plan, and never start a new one"),
    "json": Option("", "with --check: print JSON instead of text", beside="check"),
    **_EMERGENCY,
    **_PLANNED,
    **_RUN,
}
_SHIP = {
    "service": Option("SERVICE", "promote only this service"),
    "replace": Option("", "continue even if this replaces an approved plan, or commits missing from your checkout"),
    "wait": Option("", "also wait for approvals, and keep waiting beyond ten minutes"),
    **_REQUESTER,
    "check": Option("", "dry run: list the steps without changing anything"),
    "verbose": _SHOWN["verbose"],
}
_REVISION = {
    "revision": Option("NUMBER", "without VERSION: roll back to this revision instead of the previous one"),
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
    "accept": Option("NAMES", "accept the data losses and breaking changes found by the trial on a copy of the data"),
    "plan-hash": Option("HASH", "sign only if the plan still has this hash"),
    "plan": Option("FILE", "read the plan from this file instead of the cluster"),
    "hours": Option(
        "PERIOD",
        "how long the approval is valid, in hours or as a period such as 30m or 2d (default: 24)",
    ),
    **_SERVICE,
    **_RUN,
}
_REASON = {"reason": Option("TEXT", "the reason, which is included in the signed record")}
_REJECT = {
    **_REASON,
    **_SIGNER,
    "service": Option("SERVICE", "with a version: reject only this service's image"),
    "everywhere": Option("", "reject in all environments, not just this one and later ones"),
    "lift": Option("", "undo a rejection"),
    **_CHECK,
    **_SHOWN,
}
_BYPASS = {
    **_REASON,
    **_SIGNER,
    "gates": Option(
        "GATE,...",
        "the gates to bypass, such as soak,windows (default: promotion, for deploy --checkout)",
    ),
    "hours": Option("PERIOD", "how long the bypass is valid, in hours or as a period such as 30m (default: 1)"),
    **_CHECK,
    **_SHOWN,
}
_WAITING = {
    "withdraw": Option("VERSION", "remove this version from the list"),
    "service": Option("SERVICE", "with --withdraw: withdraw only this service's promotion", beside="withdraw"),
    "file": Option("FILE", "write the list to this file as JSON", variable="path"),
    **_JSON,
    **_CHECK,
    **_SHOWN,
}
_VERIFY = {
    "strict": Option("", "also fail if a result is unknown"),
    "no-rollout": Option("", "skip the check that replaces the pods", variable="rollout", means="false"),
    "deadline": Option("SECONDS", "with GitOps: how long to wait for the cluster to run the commit"),
    **_CHECK,
    **_SHOWN,
}
_SCAN = {
    "services-only": Option("", "skip the platform's images"),
    "image": Option("IMAGE,...", "scan these images instead of the running ones"),
    "strict": Option("", "fail if a service has a known exploited vulnerability or an unknown result"),
    **_JSON,
    **_SIGNER,
    **_CHECK,
    **_SHOWN,
}
_AUDIT = {
    "strict": Option("", "also fail if an item's result is unknown"),
    "probes": Option("PROBE,...", "run these active probes against the cluster, or `all`"),
    "namespaces": Option("NAME,...", "audit these namespaces instead of the services' namespace"),
    "answers": Option("FOLDER", "the folder containing answers.yml"),
    "output": Option("FOLDER", "write audit.html, audit.json and audit.xml to this folder"),
    "kubeconfig": Option("FILE", "audit this cluster instead, without the environment's records"),
    "context": Option("NAME", "the kubeconfig context to use"),
    **_JSON,
    **_CHECK,
    **_SHOWN,
}
_CERTIFICATES = {
    "renew": Option("", "renew the environment's own certificates if they are due"),
    "renew-all": Option("", "renew all of the environment's own certificates", variable="renew", means="all"),
    "strict": Option("", "also fail on warnings; exit with status 2 instead of 3 if a certificate can't be checked"),
    **_JSON,
    **_RUN,
}
_ASKED = {"confirm": Option("ENVIRONMENT", "skip the confirmation prompt, for use in scripts")}
_TEARDOWN = {
    "purge": Option("", "also delete the data that is kept by default", variable="slipway_purge"),
    "no-save": Option("", "skip the final backup", variable="save", means="false"),
    **_ASKED,
    **_RUN,
}
_CONFIRM = {
    "confirm": Option("ENVIRONMENT", "skip the confirmation prompt, which appears only in environments with a policy"),
}
_PROCESS = {"process": Option("NAME", "a process or cron job from score.yaml, or `web`", "p")}
_RESOURCE = {"resource": Option("NAME", "the database to use, if the service has several")}
_ONE_OFF = {
    **_PROCESS,
    "deadline": Option("SECONDS", "stop the pod after this time (default: 12 hours)"),
    "tools": Option("IMAGE", "copy BusyBox from this image instead of the PostgreSQL image"),
    **_CONFIRM,
}
_WATCH = {
    "no-sync": Option("", "release every change instead of syncing; ansible-playbook options can follow after --"),
    "migrate": Option("", "run a changed migration without asking for confirmation"),
    "tools": _ONE_OFF["tools"],
}
_LOGS = {
    "follow": Option("", "stream new lines, including those from new pods", "f"),
    "since": Option("AGE", "show all lines since 30m, 2h, 7d or a timestamp, including those from deleted pods", "s"),
    "lines": Option("NUMBER", "the number of recent lines to show (default: 100 without --since)", "n"),
    "process": Option("NAME", "show only this process or cron job from score.yaml, or `web` or `migrate`", "p"),
    "pod": Option("NAME", "show only this pod, even if it was deleted"),
}
_STATUS = {
    "strict": Option("", "fail unless all services are healthy and run the intended version"),
    "parts": Option("", "list the components of each role"),
}
_DUMP = {
    "file": Option("FILE", "write to this file instead of standard output"),
    "format": Option("FORMAT", "the dump format: custom or plain"),
    **_RESOURCE,
}
_FILE = {"file": Option("FILE", "read from this file instead of standard input")}
_PART = {"resource": Option("NAME", "limit the command to this resource from score.yaml")}
_STORE = {
    "key": Option("FILE", "your private key for the backups"),
    "history": Option("NAME", "read from an earlier backup chain"),
}
_BACKUP = {
    "point": Option("NAME", "the name of the restore point (default: based on the current time)"),
    **_PART,
    **_CHECK,
}
_RESTORE = {
    "to": Option(
        "MOMENT",
        "a timestamp with a time zone, an age such as 15m, a restore point, a kept copy, or `latest`",
    ),
    "all": Option("", "rebuild the whole environment instead of one service"),
    "keep-version": Option("", "restore only the data, not the version that was running at the time"),
    "damaged": Option("", "accept the restored data even if the check finds damage"),
    **_PART,
    **_STORE,
    **_ASKED,
    **_CHECK,
}
_RESTORE_ALL = [name for name in _RESTORE if name not in ("resource", "keep-version")]
_CLONE = {"from": Option("ENVIRONMENT", "the environment to copy data from"), **_PART, **_ASKED, **_CHECK}
_DRILL = {"key": _STORE["key"], "deadline": Option("SECONDS", "the time limit for the restore")}
_DRILL |= {"service": Option("SERVICE", "with a version: use this service's plan")}
_SLEEP = {
    "deadline": Option("SECONDS", "how long to wait for running jobs"),
    "scheduled": Option("", "sleep or wake according to the schedule in the inventory"),
    **_RUN,
}
_REPOSITORY = {
    "owner": Option("NAME", "the organization or group that owns the repository trusted by the pipeline's role"),
    "repository": Option("NAME", "the name of that repository"),
    "owner-id": Option("NUMBER", "the owner's numeric ID on GitHub"),
    "repository-id": Option("NUMBER", "the repository's numeric ID on GitHub"),
    **_RUN,
}
_UPGRADE = {
    "commit": Option("HASH", "the commit or release tag of the installed Slipway"),
    "downgrade": Option("", "downgrade the project if it uses a newer Slipway than the installed one"),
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
            "deploy, then sync or release every saved change until you press Ctrl-C",
            _WATCH,
            ["watch", "watch {service}", "watch --no-sync"],
            rest=True,
        ),
        "ship": Verb(
            "VERSION",
            "promote the current commit through every environment and gate up to this one",
            _SHIP,
            ["ship v1.4.0", "ship v1.4.0 --check", "ship v1.4.0 --service {service} --wait"],
        ),
        "promote": Verb(
            "VERSION",
            "promote a version from the previous environment, if the gates pass",
            _PROMOTE,
            ["promote v1.4.0", "promote v1.4.0 --candidate v1.4.0-rc.1 --service {service} --check"],
            [Play("promote", "version", needs=["version|plan"])],
        ),
        "waiting": Verb(
            "",
            "list waiting promotions",
            _WAITING,
            ["waiting", "waiting --withdraw v1.4.0"],
            [Play("waiting")],
            most=0,
        ),
        "rollout": Verb(
            "[pause|resume|abort|full]",
            "continue or control a canary or blue/green rollout",
            _SERVICE | _REQUESTER | _PATIENCE | _RUN,
            ["rollout", "rollout abort --service {service}"],
            [Play("rollout", "rollout")],
            choices=["pause", "resume", "abort", "full"],
        ),
        "rollback": Verb(
            "[VERSION]",
            "roll back to the previous release or a promoted version",
            _RETURN,
            ["rollback", "rollback v1.3.0"],
            _ROLLBACK,
        ),
    },
    "Sign": {
        "approve": Verb(
            "VERSION",
            "show a waiting plan and approve it",
            _APPROVE,
            ["approve v1.4.0 --signer alice", "approve v1.4.0 --check"],
            [Play("approve", "version", needs=["version|plan"])],
        ),
        "reject": Verb(
            "VERSION|IMAGE",
            "block an image, or all images that a version introduced",
            _REJECT,
            ["reject v1.4.0 --reason 'loses orders' --signer alice", f"reject {_IMAGE} --reason 'loses orders' --signer alice"],
            [Play("reject", "image", needs=["image", "reason"])],
        ),
        "bypass": Verb(
            "IMAGE...",
            "bypass gates for these images in an emergency",
            _BYPASS,
            [f"bypass {_IMAGE} --gates soak --reason 'orders are lost' --signer alice"],
            [Play("bypass", "images", needs=["images", "reason"])],
            most=1000,
        ),
        "key": Verb("NAME", "generate a key pair for a person or pipeline", {}, ["key alice"]),
    },
    "Inspect": {
        "status": Verb("", "show the version and health of each service", _STATUS | _JSON | _SHOWN, ["status"], [Play("status")], most=0),
        "logs": Verb(
            "[SERVICE]",
            "show the logs of one service or all services",
            _LOGS,
            ["logs {service} --follow", "logs {service} --process worker --since 2h"],
        ),
        "open": Verb(
            "[SERVICE]",
            f"print the URL of a service or `{MONITORING}`, and open it in a browser",
            {"password": Option("", f"print the password for the `{MONITORING}` web UI instead")},
            ["open {service}", f"open {MONITORING} --password"],
        ),
        "costs": Verb(
            "",
            "show each service's resource requests, usage and cost",
            {"days": Option("DAYS", "the number of days to cover (default: 7)"), **_JSON, **_SHOWN},
            ["costs --days 30"],
            [Play("costs")],
            most=0,
        ),
    },
    "Check": {
        "verify": Verb(
            "[SERVICE]",
            "check that the services work, and record the results",
            _VERIFY,
            ["verify {service} --no-rollout"],
            [Play("verify", "service")],
        ),
        "scan": Verb("", "scan the images for known vulnerabilities", _SCAN, ["scan --services-only"], [Play("scan")], most=0),
        "audit": Verb("", "run the production readiness checks", _AUDIT, ["audit"], [Play("audit")], most=0),
        "certificates": Verb(
            "",
            "list or renew certificates",
            _CERTIFICATES,
            ["certificates --renew"],
            [Play("certificates")],
            most=0,
        ),
        "drill": Verb(
            "[VERSION]",
            "test the backups by restoring them, and try a waiting version on the copy",
            _DRILL,
            ["drill", "drill v1.4.0"],
            [Play("drill", "version")],
        ),
    },
    "Run commands": {
        "shell": Verb(
            "[SERVICE]",
            "open a shell in a one-off pod of the current release",
            _ONE_OFF,
            ["shell {service}"],
        ),
        "run": Verb(
            "[SERVICE] -- COMMAND...",
            "run a command in a one-off pod of the current release",
            _ONE_OFF,
            ["run {service} -- python manage.py check"],
            rest=True,
        ),
        "restart": Verb("[SERVICE]", "restart a service's pods with a rolling update", _PROCESS, ["restart {service}"]),
        "psql": Verb(
            "[SERVICE] [ARGUMENT...]",
            "open psql as the service's database user",
            _RESOURCE | _CONFIRM,
            ["psql {service} -c 'select 1'"],
            rest=True,
            foreign=True,
        ),
        "kubectl": Verb(
            "ARGUMENT...",
            "run kubectl in the services' namespace",
            _CONFIRM,
            ["kubectl get pods"],
            most=0,
            rest=True,
            foreign=True,
        ),
    },
    "Secrets": {
        "secret": Verb(
            "list|set|unset|import ...",
            "list, set or unset your own secrets, or import a dotenv file",
            _FILE | _CONFIRM | _CHECK,
            [f"secret {each}" for each in ("set {service} API_KEY", "list", "unset {service} API_KEY", "import {service} --file .env")],
            most=3,
            choices=list(SECRET),
        ),
        "rotate": Verb(
            "[SERVICE]",
            "rotate the database passwords without dropping requests",
            _RUN,
            ["rotate {service}"],
            [Play("rotate", "service")],
        ),
    },
    "Data": {
        "dump": Verb("[SERVICE]", "dump the service's database", _DUMP, ["dump {service} --file {service}.dump"]),
        "load": Verb(
            "[SERVICE]", "replace the service's data with a dump", _FILE | _RESOURCE | _CONFIRM, ["load {service} --file old.dump", "load {service} < old.sql"]
        ),
        "backup": Verb(
            "[SERVICE]",
            "back up one service or all services now",
            _BACKUP,
            ["backup --point before-import"],
            [Play("backup", "service")],
        ),
        "points": Verb(
            "[SERVICE]",
            "list the available restore points",
            _PART | _STORE | _JSON,
            ["points {service}"],
            [Play("backup", "service", {"list": "true"})],
        ),
        "restore": Verb(
            "[SERVICE]",
            "restore the service's data and version to a point in time",
            _RESTORE,
            ["restore {service} --to 15m", "restore {service} --to 2026-12-01T10:00Z"],
            [
                Play("restore", options=_RESTORE_ALL, switch="all"),
                Play("restore", "service", needs=["service", "to"]),
            ],
        ),
        "clone": Verb(
            "[SERVICE]",
            "replace the data with a copy from another environment",
            _CLONE,
            ["clone {service} --from prod"],
            [Play("clone", "service", needs=["from"])],
        ),
    },
    "Environment": {
        "add-prod": Verb(
            "",
            "add local-stage and local-prod environments to local's embedded cluster",
            {},
            ["add-prod"],
            most=0,
        ),
        "add-aws": Verb(
            "",
            "add dev, stage and prod environments on AWS, and pipelines, to a local-only project",
            _REPOSITORY,
            ["add-aws --owner acme --repository shop"],
            [Play("add_aws")],
            most=0,
        ),
        "upgrade": Verb(
            "",
            "update the project's generated pipelines, scripts, policies and version pins",
            _UPGRADE,
            ["upgrade --check --diff", "upgrade --commit v0.1.0"],
            [Play("upgrade")],
            most=0,
        ),
        "sleep": Verb("", "stop the services, their jobs and their databases", _SLEEP, ["sleep"], [Play("sleep")], most=0),
        "wake": Verb("", "wake a sleeping environment", _RUN, ["wake"], [Play("wake")], most=0),
        "teardown": Verb("", "remove the environment", _TEARDOWN, ["teardown --check"], [Play("teardown")], most=0),
    },
}
VERBS: Mapping[str, Verb] = {name: verb for group in GROUPS.values() for name, verb in group.items()}
INIT = Verb(
    "FOLDER",
    "generate score.yaml from source code, a Dockerfile, a chart, manifests, or Compose, Fly, Kamal or Heroku files",
    {
        "name": Option("NAME", "the service name, or a prefix for several services (default: the folder name)"),
        "file": Option("FILE,...", "read these Compose files, or this Fly or Kamal file", "f"),
        "dockerfile": Option(
            "FILE",
            "the Dockerfile to build with, or `none`; use SERVICE=FILE,... for several services",
        ),
        "stage": Option("NAME", "the Dockerfile stage to build; use SERVICE=NAME,... for several services"),
        "manifests": Option(
            "PATH",
            "keep this chart, overlay or set of manifests; `none` reads the other files instead",
        ),
        "values": Option("FILE,...", "the chart's production values files; `none` uses only its defaults"),
        "image": Option("REPOSITORY", "the image built from this folder, if the manifests use several images"),
        "main": Option("NAME", "the Deployment that receives requests"),
        "profile": Option("NAME,...", "also include the services in these Compose profiles"),
        "keep": Option("NAME,...", "run these Compose services or --manifests workloads from their published images"),
        "skip": Option("NAME,...", "skip these services or workloads"),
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
