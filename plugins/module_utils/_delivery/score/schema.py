# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The JSON schema (draft 2020-12) of a workload: Score v1b1, and Slipway's extensions below ``metadata.slipway``.

It follows the Score specification and adds the limits of Kubernetes. ``x-expected`` completes "is not ..." in an error. Lists and maps of files and
volumes are distinguished by ``if``, so that an error inside one of them is reported as such and not as "fits neither form".
"""

from __future__ import annotations

import re
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document.schema import LABEL_TEXT, Schema, mapping, named, text, whole
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import PRIVATE_PAGES
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import WHOLE_DAYS
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import setting as manifests_key
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.declaration import IN_SCORE
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.questions import Topic
from ansible_collections.slipway.platform.plugins.module_utils._images.builder.secrets import NAME as SECRET_NAME

_TYPE_NAME = r"^[A-Za-z0-9][A-Za-z0-9-]{0,61}[A-Za-z0-9]$"
_HOST_PART = r"[a-z0-9][a-z0-9-]{0,61}[a-z0-9]"
HOST = re.compile(r"[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?(\.[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?)*")

VARIABLE = re.compile(r"[ -<>-~]+")
VARIABLE_TEXT = "the name of a variable: ASCII characters without `=`"

PORT = whole(1, 65535)
COMMAND: Schema = {"type": "array", "items": text(), "x-expected": 'a list of texts, for example ["python", "-m", "hello"]'}
ANNOTATIONS = named(
    text(),
    rf"^({_HOST_PART}(\.{_HOST_PART})*/)?[A-Za-z0-9][A-Za-z0-9._-]{{0,61}}[A-Za-z0-9]$",
    "an annotation key: letters, digits, `.`, `_` and `-`, after an optional `host.name/`",
)

_PROBED: Schema = PORT | {"type": ["integer", "string"], "x-expected": "a whole number from 1 to 65535, or a name"}
HTTP_PROBE = mapping(
    {
        "host": text(minLength=1),
        "scheme": {"enum": ["HTTP", "HTTPS"]},
        "path": text("a path, for example /readyz"),
        "port": _PROBED,
        "httpHeaders": {
            "type": "array",
            "items": mapping(
                {"name": text("a header name of letters, digits and -", pattern=r"^[A-Za-z0-9-]+$"), "value": text(minLength=1)}, ("name", "value")
            ),
        },
    },
    ("port", "path"),
)
_HANDLERS: Schema = {"httpGet": HTTP_PROBE, "exec": mapping({"command": {**COMMAND, "minItems": 1}}, ("command",))}
_ONE_HANDLER: Schema = {"anyOf": [{"required": ["httpGet"]}, {"required": ["exec"]}], "x-one-of": ["httpGet", "exec"]}
_FOR_GRPC: Schema = {"x-unknown": {"grpc": 'write exec: {command: [grpc_health_probe, "-addr=:PORT"]}'}}
PROBE = mapping(_HANDLERS, **_ONE_HANDLER, **_FOR_GRPC)
_AT_THE_START: Schema = {**_HANDLERS, "tcpSocket": mapping({"port": _PROBED}, ("port",))}
_ONE_AT_THE_START: Schema = {"anyOf": [{"required": [key]} for key in _AT_THE_START], "x-one-of": list(_AT_THE_START)}
_STARTUP_PROBE = mapping(
    {**_AT_THE_START, "periodSeconds": whole(1, 60), "failureThreshold": whole(1, 600)},
    **_ONE_AT_THE_START,
    **_FOR_GRPC,
)

AMOUNTS = mapping(
    {
        "memory": text("an amount of memory, for example 64Mi or 1.5G", pattern=r"^(0\.\d+|[1-9]\d*(\.\d+)?)(K|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$"),
        "cpu": text("an amount of CPU, for example 50m or 1.5", pattern=r"^\d+(?:m|\.\d+)?$"),
    }
)

_FILE: Schema = {
    "mode": text('an octal mode in quotes, for example "0644"', pattern=r"^0?[0-7]{3}$"),
    "source": text("a path below the folder of score.yaml", minLength=1),
    "content": text(),
    "binaryContent": text("base64"),
    "noExpand": {"type": "boolean"},
}
_ONE_CONTENT: Schema = {
    "oneOf": [{"required": ["content"]}, {"required": ["binaryContent"]}, {"required": ["source"]}],
    "x-one-of": ["content", "binaryContent", "source"],
}
_TARGET = text("an absolute path in the container", minLength=1)
_VOLUME: Schema = {"source": text("a volume, for example ${resources.data}"), "path": text("a path inside the volume"), "readOnly": {"type": "boolean"}}


_KEY_IS_TARGET: Schema = {"x-unknown": {"target": "the key of the map is already the target: remove this line"}}


def _mounts(properties: Schema, required: tuple[str, ...], **more: Any) -> Schema:
    """Accept the current form (a map of target paths) and the deprecated one (a list of items with ``target``)."""
    return {
        "if": {"type": "array"},
        "then": {"items": mapping({**properties, "target": _TARGET}, (*required, "target"), **more)},
        "else": {"type": "object", "additionalProperties": mapping(properties, required, **more, **_KEY_IS_TARGET), "x-expected": "a map of target paths"},
    }


CONTAINER = mapping(
    {
        "image": text('"." (the image built from this folder) or the name of an image, for example nginx:1.27', minLength=1),
        "command": COMMAND,
        "args": COMMAND,
        "variables": named(text('a text (numbers and yes/no in quotes: "8080")'), f"^{VARIABLE.pattern}$", VARIABLE_TEXT),
        "files": _mounts(_FILE, (), **_ONE_CONTENT),
        "volumes": _mounts(_VOLUME, ("source",)),
        "before": named(mapping({"ready": {"enum": ["started", "healthy", "complete"]}}, ("ready",))),
        "resources": mapping({"limits": AMOUNTS, "requests": AMOUNTS}),
        "livenessProbe": PROBE,
        "readinessProbe": PROBE,
    },
    ("image",),
)

RESOURCE = mapping(
    {
        "type": text("the type of a resource", pattern=_TYPE_NAME),
        "class": text("the class of a resource", pattern=_TYPE_NAME),
        "id": text("lower-case labels separated by dots", minLength=2, maxLength=63, pattern=r"^[a-z0-9]+(?:-+[a-z0-9]+)*(?:\.[a-z0-9]+(?:-+[a-z0-9]+)*)*$"),
        "metadata": {"type": "object", "properties": {"annotations": ANNOTATIONS}},
        "params": {"type": "object"},
    },
    ("type",),
)

_PROGRAM: Schema = {**COMMAND, "minItems": 1}
_ONE_COMMAND: Schema = {"anyOf": [{"required": ["command"]}, {"required": ["args"]}], "x-one-of": ["command", "args"]}

ROLLOUT = mapping(
    {
        "strategy": {"enum": ["rolling", "canary", "blueGreen"]},
        "weights": {"type": "array", "minItems": 1, "items": whole(1, 100), "x-expected": "the shares of the requests in per cent, such as [5, 25, 50]"},
        "seconds": whole(1, 604_800),
        "requests": whole(1, 10_000_000),
        "keepSeconds": whole(0, 604_800),
        "warmUpSeconds": whole(0, 86_400),
        "sticky": {"type": "boolean"},
        "load": whole(1, 200),
        "queries": {
            "type": "array",
            "items": mapping({"query": text("a query in PromQL", minLength=1), "min": {"type": "number"}, "max": {"type": "number"}}, ("query",)),
        },
    }
)
"""How a new version replaces the old one. The inventory may override single keys."""

_FLAG: Schema = {"type": "boolean"}
_REPLICAS = whole(0, 1000)
_TIMES: Schema = {
    "schedule": text('a schedule in quotes, for example "0 3 * * *"'),
    "timeZone": text("a time zone, for example Europe/Berlin"),
    "timeoutSeconds": whole(1, 604_800),
    "suspend": _FLAG,
}
_FURTHER: Schema = {
    "command": _PROGRAM,
    "args": _PROGRAM,
    **{key: CONTAINER["properties"][key] for key in ("variables", "resources")},
    "volumes": {"type": "boolean", "x-expected": "`false` to leave out the persistent volumes of the main container"},
    "overlap": _FLAG,
    "drainSeconds": whole(0, 3600),
}
_OWN_SERVICE = dict.fromkeys(("image", "ports", "readinessProbe"), "a program with another image or with ports is a service of its own")
_OF_CRON_JOBS = {
    **_OWN_SERVICE,
    **dict.fromkeys(("deadline", "deadlineSeconds", "activeDeadlineSeconds"), "write the time that a run may take as `timeoutSeconds`"),
    "concurrencyPolicy": "runs do not overlap, unless you write `overlap: true`",
    "backoffLimit": "write `retries`",
}
PROCESS = mapping({**_FURTHER, "replicas": _REPLICAS, "livenessProbe": PROBE, "settleSeconds": whole(1, 240)}) | {
    **_ONE_COMMAND,
    "x-expected": "a process, for example {command: [rq, worker]}",
    "x-unknown": {**_OWN_SERVICE, "schedule": "a program with a schedule belongs below `metadata.slipway.cron`"},
}
CRON = mapping({**_FURTHER, **_TIMES, "retries": whole(0, 10)}, ("schedule",)) | {
    **_ONE_COMMAND,
    "x-expected": 'a job, for example {schedule: "0 3 * * *", command: [tidy]}',
    "x-unknown": _OF_CRON_JOBS,
}

_AMOUNTS_HERE = mapping({name: {"type": ["string", "number"]} for name in ("cpu", "memory")})
RESOURCES_HERE = mapping({"requests": _AMOUNTS_HERE, "limits": _AMOUNTS_HERE})
OVERRIDES: dict[str, Schema] = {
    "rollout": ROLLOUT,
    "processes": named(mapping({"replicas": _REPLICAS, "resources": RESOURCES_HERE})),
    "cron": named(mapping({**_TIMES, "resources": RESOURCES_HERE})),
}
"""The keys of ``metadata.slipway`` that an item of ``slipway_services`` has, too."""

_ENV_FILE = text("a path below the folder of score.yaml, for example .env", minLength=1)

_LINES: Schema = {"type": "object", "x-quotation": True}
_ANSWER = mapping(
    {"if": text("an answer", minLength=1), "add": _LINES, "do": text("what to do", minLength=1)},
    ("if",),
)
_QUESTION = mapping(
    {
        "topic": {"enum": [topic.value for topic in Topic]},
        "question": text("a question", minLength=1),
        "evidence": text("the reason to ask"),
        "answers": {"type": "array", "items": _ANSWER},
    },
    ("topic", "question"),
)

_PAGE = text("a path, for example /orders", pattern=r"^/[^#]*$")
_FROM_SECRET = text('a secret, for example "${resources.tester.value}"', minLength=1)
_JSON_VALUE: Schema = {"type": ["string", "number", "boolean"], "x-expected": "a text, a number, true or false"}
_JSON_FIELDS: Schema = {"type": "object", "additionalProperties": _JSON_VALUE}
_JSON_PART: Schema = {"if": {"type": "object"}, "then": _JSON_FIELDS, "else": _JSON_VALUE}
_TEST_ACCOUNT = mapping(
    {
        "pages": {
            "type": "array",
            "minItems": 1,
            "maxItems": PRIVATE_PAGES.most,
            "items": _PAGE,
            "x-expected": f"a list of up to {PRIVATE_PAGES.most} pages that need the login, for example [/orders]",
        },
        "username": text("the name or mail address of the test account", minLength=1),
        "password": _FROM_SECRET,
        "form": _PAGE,
        "fields": {"type": "object", "additionalProperties": text('a text (numbers in quotes: "3")')},
        "post": _PAGE,
        "json": {"type": "object", "additionalProperties": _JSON_PART},
        "token": _FROM_SECRET,
        "header": text(
            'a header up to its token, for example "Authorization: Token"',
            pattern=r"^[A-Za-z0-9-]+(:[ -~]*)?$",
        ),
        "environments": {"type": "array", "minItems": 1, "items": text("the name of an environment", minLength=1)},
    },
    ("pages",),
)

AUTOSCALING = mapping({"min": whole(1, 1000), "max": whole(1, 1000), "cpu": whole(1, 100)}, ("max",))
SLIPWAY = mapping(
    {
        "build": mapping(
            {
                "containerfile": text(
                    "a path from the folder of score.yaml to a file of the build context",
                    minLength=1,
                ),
                "target": text("the name of a build stage", minLength=1),
                "tests": text("the name of the tests that run in every build, which a failing one stops", minLength=1),
                "args": named(text('a text (numbers in quotes: "3")'), r"^[A-Za-z_][A-Za-z0-9_]*$", "the name of a build argument"),
                "commitArg": text(
                    "the name of the build argument that gets the commit, for example GIT_SHA",
                    pattern=r"^[A-Za-z_][A-Za-z0-9_]*$",
                ),
                "context": text("a folder above that of score.yaml, for example ../..", pattern=r"^\.\.?(/\.\.?)*/?$"),
                "secrets": {
                    "type": "array",
                    "items": text("the name of a secret, as in RUN --mount=type=secret,id=npmrc", pattern=SECRET_NAME),
                    "x-expected": "a list of names without their values, for example [npmrc]",
                },
            }
        ),
        "migrate": mapping(
            {
                "command": _PROGRAM,
                "args": _PROGRAM,
                "files": {
                    "type": "array",
                    "minItems": 1,
                    "items": text("a file, a folder or a pattern below the folder of score.yaml", minLength=1),
                    "x-expected": "a list of the files that the migration depends on, for example [migrations]",
                },
                "timeoutSeconds": whole(1, 3600),
                "plan": _PROGRAM,
                "compatible": {"type": "array", "items": text("a table or a column, for example orders.note", minLength=1)},
            },
            **_ONE_COMMAND,
        ),
        manifests_key.KEY: manifests_key.SCHEMA,
        "processes": named(PROCESS) | {"x-expected": "processes by name, for example {worker: {command: [rq, worker]}}"},
        "cron": named(CRON) | {"x-expected": 'jobs by name, for example {tidy: {schedule: "0 3 * * *", command: [tidy]}}'},
        "startupProbe": _STARTUP_PROBE,
        "autoscaling": AUTOSCALING,
        "objectives": mapping(
            {
                "availability": {"type": "number", "minimum": 50, "exclusiveMaximum": 100, "x-expected": "per cent of requests, for example 99.9"},
                "latency": mapping(
                    {
                        "quantile": {"type": "number", "exclusiveMinimum": 0, "exclusiveMaximum": 1, "x-expected": "a share, for example 0.99"},
                        "milliseconds": whole(1, 600_000),
                    },
                    ("quantile", "milliseconds"),
                ),
                "window": text("a number of days, for example 30d", pattern=WHOLE_DAYS),
            }
        ),
        "rollout": ROLLOUT,
        "smoke": mapping(
            {
                "login": _TEST_ACCOUNT,
                "requests": {
                    "type": "array",
                    "items": mapping(
                        {"path": text("a path, for example /", pattern="^/"), "status": whole(100, 599), "contains": text("a text in the response")}, ("path",)
                    ),
                },
                "command": _PROGRAM,
                **{key: CONTAINER["properties"][key] for key in ("image", "variables", "resources")},
                "stage": text("the name of a build stage, for example e2e", minLength=1),
                "helmTests": _FLAG,
                "timeoutSeconds": whole(1, 3600),
            }
        ),
        "removed": {
            "type": "array",
            "items": text("the path of a page, without a query, for example /old", pattern=r"^/[^?#]*$"),
            "x-expected": "a list of the pages that were removed on purpose, for example [/old]",
        },
        "slower": {
            "type": "array",
            "items": text("the path of a page, without a query, for example /report", pattern=r"^/[^?#]*$"),
            "x-expected": "a list of the pages that may take far longer than before, for example [/report]",
        },
        "verify": mapping({"breakReadiness": _PROGRAM, "restoreReadiness": _PROGRAM}, ("breakReadiness", "restoreReadiness")),
        "egress": {
            "type": "array",
            "items": mapping(
                {
                    "address": text("a host name or network, for example api.example.com or 10.8.0.0/16", minLength=1),
                    "port": PORT,
                    "protocol": {"enum": ["TCP", "UDP"]},
                },
                ("address", "port"),
            ),
        },
        "secrets": {
            "type": "array",
            "items": text("the name of a variable, for example STRIPE_KEY", pattern=manifests_key.LISTED_SECRET),
            "x-expected": "a list of names without their values, for example [STRIPE_KEY]",
        },
        "envFile": {"if": {"type": "array"}, "then": {"items": _ENV_FILE}, "else": _ENV_FILE},
        "writable": {
            "type": "object",
            "additionalProperties": text("a size with its unit, for example 100Mi", pattern=r"^[1-9]\d*(\.\d+)?(K|M|G|T|Ki|Mi|Gi|Ti)$"),
            "x-expected": "a map of folders with their sizes, for example {/app/logs: 100Mi}",
        },
        "readOnlyRootFilesystem": {"type": "boolean", "x-expected": "true or false without quotes"},
        "sync": {
            "type": "object",
            "additionalProperties": text("a folder of the image, for example /app/src", minLength=1),
            "x-expected": "a map of folders of the source with their places in the image, for example {src: /app/src}",
        },
        "login": {"type": "array", "items": text("a group of the company's login", minLength=1), "x-expected": "a list of groups, for example [shop-team]"},
        "questions": {"type": "array", "items": _QUESTION, "x-expected": "a list of questions; remove the key with the last"},
        "waivers": mapping({danger.name: {"type": "array", "items": text("a name from the refusal", minLength=1)} for danger in IN_SCORE}),
        "drainSeconds": whole(0, 600),
        "settleSeconds": whole(1, 240),
        "user": whole(1, 2_147_483_647),
    }
)

WORKLOAD: Schema = {
    "$schema": "https://json-schema.org/draft/2020-12/schema",
    "title": "score.yaml for Slipway: Score v1b1 with metadata.slipway",
    **mapping(
        {
            "apiVersion": {"const": "score.dev/v1b1", "x-expected": "score.dev/v1b1"},
            "metadata": {
                "type": "object",
                "required": ["name"],
                "properties": {"name": LABEL_TEXT, "annotations": ANNOTATIONS, "slipway": SLIPWAY},
            },
            "service": mapping({"ports": named(mapping({"port": PORT, "protocol": {"enum": ["TCP", "UDP"]}, "targetPort": PORT}, ("port",)))}),
            "containers": named(CONTAINER, minProperties=1),
            "resources": named(RESOURCE),
        },
        ("apiVersion", "metadata", "containers"),
    ),
}
