# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask about the commands of a team's own pods. The team's files decide what runs, so init can leave nothing out."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import (
    bundled,
    commands,
    leftovers,
    losses,
    production,
    rendered,
    steps,
)
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.dockerfile import Image
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import Draft
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import Word
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.rendered import Rendered
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.source import Source
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import omissions, pods
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Found, below, items
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.questions import Answer, Topic

_STAYS = "your files decide what runs, so init can't leave it out, and `local` runs it, too"
_REMOVE = "remove that step from your files or from the image, before the first deploy"


@dataclass(frozen=True)
class _Container:
    """``lasts``: it is no init container that must end before the others start."""

    workload: Found
    fields: Mapping[str, Any]
    where: str
    lasts: bool

    @property
    def title(self) -> str:
        return f"the container {self.fields.get('name')} of {self.workload.title}"

    @property
    def omission(self) -> str:
        """The end of an answer that leaves an init container out."""
        entry = omissions.of_init_container(self.workload, self.fields.get("name"))
        return "" if self.lasts else f". To leave the whole container out, add {entry} to `omit`"


def ask(draft: Draft, found: Rendered, kept: Sequence[Found]) -> None:
    """``kept``: the workloads that a release takes, of all variants."""
    containers = [container for workload in kept for container in _containers(workload, found)]
    _ask_about_data(draft, found, containers)
    for container in containers:
        _ask_about_hosts(draft, found, container)
        _ask_about_migration(draft, found, container)
    for_production = [*found.production, *found.renderings[""].objects]
    for container in containers:
        if container.lasts and container.workload in for_production and found.runs_ours(container.fields):
            production.ask_about_start(draft, _start(draft, container), f"{container.title} in your files")
    losses.ask_about_source(draft)


def _containers(workload: Found, found: Rendered) -> Iterator[_Container]:
    where = rendered.place(workload, found.sources[""].tool)
    for key in ("containers", "initContainers"):
        for fields in items(pods.spec(workload), key):
            yield _Container(workload, fields, where, key == "containers" or fields.get("restartPolicy") == "Always")


def _ask_about_data(draft: Draft, found: Rendered, containers: Sequence[_Container]) -> None:
    """A step that several containers share, such as one of the entry script, is asked about once."""
    first_to_run: dict[str, str] = {}
    for container in containers:
        for step in _unknown_steps(_seen_from(draft, found, container), container):
            first_to_run.setdefault(step, container.title)
    for title in dict.fromkeys(first_to_run.values()):
        remove = Answer("No", do=_REMOVE + next(each.omission for each in containers if each.title == title))
        unknown = losses.summary([step for step, first in first_to_run.items() if first == title])
        evidence = f"{unknown}; {losses.UNKNOWN}; {_STAYS}"
        draft.question(Topic.DATA, f"Should {title} run that step?", evidence, remove, Answer(losses.KEEPS_THE_DATA))


def _ask_about_hosts(draft: Draft, found: Rendered, container: _Container) -> None:
    """score.yaml replaces variables of the service's image. All else that names a replaced server stays as it is."""
    is_ours = found.runs_ours(container.fields)
    given, _ = bundled.environment(container.fields, found, "")
    replaced = draft.variables.keys() - draft.own.keys() if is_ours else set()
    texts = {f"its variable {name}": f"{name}={value}" for name, value in given.items() if name not in replaced}
    lines = steps.reached(_seen_from(draft, found, container), _start(draft, container))
    texts |= {line.where: line for line in lines[1:]} | {"its command": " ".join(lines[:1])}
    for key in ("lifecycle", "startupProbe", "readinessProbe", "livenessProbe"):
        texts[f"its {key}"] = re.sub(r"[',]", "", repr(container.fields.get(key)))
    texts |= {each.title: repr(below(each.body, "data")) for each in _mounted(found, container)}
    for server in draft.project.servers:
        # A tool, such as one that waits, takes a host as any argument.
        pattern = leftovers.as_a_host(server.hosts, [host for host in server.hosts if not (is_ours and host.isalnum())])
        if places := [place for place, text in texts.items() if pattern.search(text)]:
            evidence = f"{losses.summary(places)} names the omitted {server.type}, so it would wait for ever, or fail"
            do = "remove a wait from your files, since the resource is ready before each release. Let any other use "
            do += f"read a variable, and set that to {draft.output(server, 'host')}{container.omission}"
            text = f"Does {container.title} call the old {server.type}, now the resource {draft.use(server)}?"
            draft.question(Topic.DATA, text, evidence, Answer("Yes", do=do), Answer("No"))


def _mounted(found: Rendered, container: _Container) -> list[Found]:
    mounts = [each.get("name") for each in items(container.fields, "volumeMounts")]
    volumes = [each for each in items(pods.spec(container.workload), "volumes") if each.get("name") in mounts]
    names = [each.get("name") for each in pods.config_map_references({"volumes": volumes})]
    return [each for each in found.of_kind("ConfigMap") if each.name in names]


def _ask_about_migration(draft: Draft, found: Rendered, container: _Container) -> None:
    if container.workload.kind != "Job" and found.runs_ours(container.fields):
        losses.ask_about_migration(_seen_from(draft, found, container), _start(draft, container))


def _seen_from(draft: Draft, found: Rendered, container: _Container) -> Draft:
    """Return the draft with the container's lasting volumes. Another image has none of the folder's scripts."""
    volumes, mounts = items(pods.spec(container.workload), "volumes"), items(container.fields, "volumeMounts")
    claims = [each.get("name") for each in volumes if "persistentVolumeClaim" in each]
    paths = [str(each.get("mountPath")) for each in mounts if each.get("name") in claims]
    seen = replace(draft, container={"volumes": dict.fromkeys(paths)})
    if not found.runs_ours(container.fields):
        seen = replace(seen, source=Source(draft.project.folder, ""), image=Image(str(container.fields.get("image"))))
    if folder := container.fields.get("workingDir"):
        seen = replace(seen, image=replace(seen.image, workdir=str(folder)))
    return seen


def _unknown_steps(draft: Draft, container: _Container) -> Iterator[str]:
    start = _start(draft, container)
    if not start and not container.lasts:
        yield f"{container.where} has an init container whose command only its image knows"
    yield from losses.unknown_steps(draft, start, container.lasts)
    for hook in ("postStart", "preStop"):
        words = _words(draft, below(container.fields, "lifecycle", hook, "exec").get("command"), container.where)
        yield from losses.unknown_steps(draft, words, serves=False)


def _start(draft: Draft, container: _Container) -> list[str]:
    """A `command` drops the image's arguments, too. Return nothing if only options of an unknown program show."""
    command, arguments = (_words(draft, container.fields.get(key), container.where) for key in ("command", "args"))
    words = [*command, *arguments] if command else [*draft.image.entrypoint, *(arguments or draft.image.command)]
    return [] if words and words[0].startswith("-") else words


def _words(draft: Draft, given: object, where: str) -> list[str]:
    words: list[str] = [Word(str(word), where) for word in given] if isinstance(given, list) else []
    commands.learn(draft.project.hidden, words)
    return words
