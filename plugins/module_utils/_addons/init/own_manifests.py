# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe a service that keeps its chart, overlay or manifests. The first check's own rules say what to omit."""

from __future__ import annotations

import posixpath
import shlex
from collections.abc import Sequence
from dataclasses import replace

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import (
    automation,
    building,
    builds,
    bundled,
    commands,
    exposure,
    images,
    ingresses,
    known_keys,
    manifest_files,
    own_commands,
    rendered,
    shared_manifests,
    steps,
    variables,
)
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.choices import NONE
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import SLIPWAY, Data, Draft, Project, lines
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.manifest_files import Candidate
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.rendered import Rendered
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.source import Source as Program
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import (
    advice,
    files,
    ingress_rules,
    load,
    parts,
    pods,
    selection,
    setting,
    shapes,
)
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.dangers import DROPPED_GUARD, EMPTY_LOOKUP, MISSING_FILE
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Finding, Found, below, items
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.setting import Source, Tool
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.questions import Answer, Topic

_OF_A_WORKLOAD = ("Service", "ConfigMap", "PersistentVolumeClaim", "HorizontalPodAutoscaler", "PodDisruptionBudget")
_REPLACED = ("Namespace", "PersistentVolume", "ServiceMonitor", "PodMonitor", "Certificate", "NetworkPolicy")
"""The platform does the work of these kinds, or its default is the stricter one."""


def describe(project: Project, name: str) -> Draft | None:
    """Return None if the folder has no manifests for its program."""
    candidate = _candidate(project, name)
    found = candidate and shared_manifests.read(project, candidate, name)
    if not candidate or not found:
        if path := project.choices.manifests:
            raise InvalidInput(f"{path} has no Deployment or StatefulSet; {rendered.OTHER_FILES}")
        return None
    project.choices = replace(project.choices, manifests=candidate.path)  # a command for a subfolder needs it
    builds.require_a_program(project, found.own_images)
    rendered.require_one_program(project, found)
    build = builds.of_folder(project, found.repository, [each for each in found.own_images if each != found.repository])
    is_built = "dockerfile" in build or Program(project.folder, ".").language
    name = project.choices.name or shared_manifests.service_name(found) or name
    draft = Draft(project, name, ".", Program(project.folder, "." if is_built else ""))
    draft.container_name = found.program["name"]
    ingresses.ports(draft, found)
    _image(draft, found, build)
    _objects(draft, found)
    _name_the_choice(draft, found, candidate)
    return draft


def _candidate(project: Project, name: str) -> Candidate | None:
    """Choose by the team's own evidence. A base or a library chart is read as a part of other files."""
    folder, choices = project.folder, project.choices
    candidates = manifest_files.named(folder, choices.manifests) if choices.manifests else manifest_files.find(folder)
    candidates = manifest_files.with_values(candidates, choices.values) if choices.values else candidates
    files_read = {each.path: manifest_files.taken(folder, each.usual) for each in candidates}

    def is_part_of_another(candidate: Candidate) -> bool:
        own = files_read[candidate.path]
        return bool(own) and any(own < other for other in files_read.values())

    if len(files_read) > 1:
        candidates = [each for each in candidates if not is_part_of_another(each)]
        candidates = [each for each in candidates if rendered.may_run_ours(project, each, name)]
    candidates = automation.narrowed(
        candidates,
        lambda each: not manifest_files.is_for_another_environment(each.path),
        lambda each: automation.deploys(folder, each.path),
        lambda each: each.usual.tool is Tool.HELM and posixpath.basename(each.path) == name,
    )
    by_command = {}
    for each in candidates:
        values = each.production.values or ([NONE] if each.values else [])
        by_command[project.command(manifests=each.path, values=values)] = each
    return project.choose("several files could describe production", by_command) if candidates else None


def _image(draft: Draft, found: Rendered, build: Data) -> None:
    if pods.PLACEHOLDER.search(found.image):
        _ask_about_placeholder(draft, found)
    if not draft.source.below:
        draft.container["image"] = found.program["image"]
        return
    targets = [str(port["targetPort"]) for port in draft.ports.values()]
    building.image(draft, {"build": build, "expose": targets[:1]}, [])
    if not any(below(each, "securityContext").get("runAsUser") for each in (found.program, pods.spec(found.main))):
        building.user(draft, {})
    draft.container = {"image": "."}  # the team's files have the probes and limits
    draft.ours = {key: value for key, value in draft.ours.items() if key in ("build", "user", "writable")}
    if draft.source.language == "Java" and "memory" not in below(found.program, "resources", "limits"):
        why = "is not set, and the usual 256Mi are too few for Java"
        line = "resources: {limits: {memory: 768Mi}} in the container of score.yaml, or in that of your files"
        draft.ask(found.main.file, "the limit of memory", why, line)
    sidecars = [each for each in _containers(found.main) if not found.runs_ours(each)]
    in_front = {port.get("containerPort") for each in sidecars for port in items(each, "ports")}
    if (exposed := building.exposed(draft)) and targets and (exposed | in_front).isdisjoint(map(int, targets)):
        why = f"is where the files send requests, but the image names {min(exposed)}"
        draft.ask(found.main.file, f"port {targets[0]}", why, "the program's port there, and under service.ports")


def _ask_about_placeholder(draft: Draft, found: Rendered) -> None:
    """The folder's build takes its place. A pipeline may have filled each file with another image."""
    if not draft.source.below:
        raise rendered.unnamed_image(found.main, found.program)
    if len(places := dict.fromkeys(each.file for each in found.production if found.is_ours(each))) > 1:
        evidence = f"{', '.join(places)} have that placeholder, and all get the folder's build"
        other = Answer("No", do="write the name of each other image into its file")
        draft.question(Topic.PROCESSES, f"Is {found.image} one image in all files?", evidence, Answer("Yes"), other)


def _objects(draft: Draft, found: Rendered) -> None:
    key: Data = _source(found.sources[""]) | {"image": found.image} | _release(draft, found)
    draft.ours = {setting.KEY: key, **draft.ours}
    if len({each.name for each in found.production if each.kind in pods.LASTING and found.is_ours(each)}) > 1:
        key["main"] = found.main.name
    omitted = _refused(draft, found)
    for each in omitted:
        _replace(draft, each, found)
    _ask_about_others(draft, omitted)
    workloads = [each for each in found.of_kind(*pods.WORKLOADS) if each.title not in {one.title for one in omitted}]
    kept = _kept(draft, found, workloads)
    omitted += [each for each in workloads if each not in kept]
    without_secrets = replace(_setting(draft), omit=("Secret",))
    bundled.connect(draft, found, kept, without_secrets)
    secrets = bundled.ask_about_secrets(draft, found, kept, without_secrets)
    ingresses.describe(draft, found)
    accounts = {str(pods.spec(each).get("serviceAccountName", "default")) for each in kept}
    accounts -= {"default", draft.name, *(each.name for each in found.of_kind("ServiceAccount"))}
    names = [*(each.title for each in omitted), *(f"Secret/{name}" for name in secrets)]
    key["omit"] = list(dict.fromkeys([*names, *(f"ServiceAccount/{name}" for name in sorted(accounts))]))
    if variants := {name: _source(source, True) for name, source in found.sources.items() if name}:
        key["variants"] = variants
    _settle(draft, found, key)
    _make_safe(draft, found, list(filter(found.is_ours, kept)))


def _kept(draft: Draft, found: Rendered, workloads: Sequence[Found]) -> list[Found]:
    """Keep each workload, unless a resource takes its place, or it may belong to another service of the team."""
    choices = draft.project.choices
    names = {each.name for each in workloads} - {found.main.name}
    for name in {*choices.keep, *choices.skip} - names:
        hint = did_you_mean(name, names) or "for a service of a compose file, add --manifests none"
        raise InvalidInput(f"{choices.manifests} has no further workload `{name}`; {hint}")
    wanted = [each for each in workloads if each.name not in choices.skip]
    others = [each for each in wanted if not (found.is_ours(each) or bundled.server_in(each))]
    apart = _of_other_services(draft, found, others)
    wanted = [each for each in wanted if each not in apart]
    servers = bundled.replace_servers(draft, found, wanted, is_shared=bool(apart))
    kept = [each for each in wanted if each not in servers]
    for each in [each for each in kept if not found.is_ours(each)]:
        draft.note(each.file, each.title, "runs its published image", "its name under `omit` leaves it out")
    return kept


def _of_other_services(draft: Draft, found: Rendered, workloads: Sequence[Found]) -> list[Found]:
    """Return the workloads that another service of the team may build or run, and ask about them."""
    project = draft.project
    built = {image for image in found.own_images if builds.meant_for(project, image)}
    apart = [each for each in workloads if found.is_shared or built.intersection(rendered.repositories(each))]
    apart = [each for each in apart if each.name not in project.choices.keep]
    if apart:
        titles = ", ".join(dict.fromkeys(each.title for each in apart))
        own = Answer("Yes, built", do="give each a score.yaml: ./slipway init ITS-FOLDER --manifests PATH")
        keep = Answer("Yes, as published", do=f"in one of the services, {project.for_workloads('keep', 'NAME')}")
        evidence = "another service of yours may build or run them, so they are omitted"
        draft.question(Topic.PROCESSES, f"Does production need {titles}?", evidence, Answer("No"), own, keep)
    return apart


def _release(draft: Draft, found: Rendered) -> Data:
    """By default, a chart's release has the name of the service."""
    is_chart = found.sources[""].tool is Tool.HELM
    return {"release": found.release} if is_chart and found.release != draft.name else {}


def _containers(workload: Found) -> list[Data]:
    return list(map(dict, items(pods.spec(workload), "containers")))


def _source(source: Source, is_variant: bool = False) -> Data:
    values = {"values": list(source.values)} if source.values else {}
    places = {source.tool.value: source.paths[0] if len(source.paths) == 1 else list(source.paths)}
    return values if values and is_variant else places | values


def _setting(draft: Draft) -> setting.Setting:
    written = setting.read({"name": draft.name, "slipway": draft.ours})
    assert written is not None
    return written


def _refused(draft: Draft, found: Rendered) -> list[Found]:
    """Return the objects that no release takes, and the hooks that are no known migration."""
    refused: dict[str, Found] = {}
    for rendering in found.renderings.values():
        selected = selection.select(rendering, _setting(draft), ())
        subjects = {finding.subject for finding in selected.findings if finding.refuses}
        refused |= {each.title: each for each in selected.others if each.title in subjects}
        # Such an object would be refused if the lookup found something. An Ingress then has routes to write.
        known = (*shapes.KINDS, *ingress_rules.KINDS)
        refused |= {each.title: each for each in rendering.by_lookup if each.kind not in known}
        hooks = [each for each in selected.kept if each.kind == "Job"]
        refused |= {each.title: each for each in hooks if hooks[1:] or not _migrates(draft, each)}
    return [each for each in refused.values() if each.name]


def _command(container: Data) -> dict[str, list[str]]:
    return {key: list(map(str, words)) for key in ("command", "args") if isinstance(words := container.get(key), list)}


def _migrates(draft: Draft, job: Found) -> bool:
    container, *others = pods.containers(pods.spec(job)) or [{}]
    command = _command(dict(container))
    words = [*command.get("command", draft.image.entrypoint), *command.get("args", [])]
    return not others and steps.is_migration(draft, words)


def _replace(draft: Draft, omitted: Found, found: Rendered) -> None:
    if omitted.kind == "Job":
        _ask_about_job(draft, omitted, found)
    elif omitted.kind in _REPLACED:
        tell = draft.ask if omitted.kind == "NetworkPolicy" else draft.note
        tell(omitted.file, omitted.title, "is omitted", advice.instead_of(omitted.kind))


def _ask_about_job(draft: Draft, job: Found, found: Rendered) -> None:
    container = next(iter(_containers(job)), {})
    command = _command(container)
    words = [word for part in command.values() for word in part]
    if found.runs_ours(container) and words and not commands.has_password(draft, words):
        run = Answer("Yes, as the migration, with the service's variables", lines((*SLIPWAY, "migrate"), command))
    else:
        run = Answer("Yes", do="write a command of the service's image as metadata.slipway.migrate")
    evidence = f"{job.file} has it, but a service's only Job is its migration, so it is omitted"
    draft.question(Topic.DATA, f"Should each release run {job.title}?", evidence, Answer("No"), run)


def _ask_about_others(draft: Draft, omitted: Sequence[Found]) -> None:
    handled = ("Job", "Secret", *ingress_rules.KINDS, *_REPLACED)
    if rest := [each.title for each in omitted if each.kind not in handled]:
        evidence = "a service's files can't have such objects, so they are omitted; they may grant or restrict access"
        install = Answer("Yes", do="let an administrator install them with slipway_charts")
        draft.question(Topic.EXPOSURE, f"Does production need {', '.join(rest)}?", evidence, Answer("No"), install)


def _findings(draft: Draft) -> Sequence[Finding]:
    ports = {(each["port"], each["targetPort"], each.get("protocol", "TCP")) for each in draft.ports.values()}
    offered = () if "dns" in draft.resources else ("/",)  # the answer that adds this route needs its waiver
    declared = parts.Declared(set(draft.variables), ports, set(draft.resources), (), migrates=False, routed=offered)
    declared = replace(declared, files=dict.fromkeys(draft.container.get("files", ()), ""))
    root = draft.project.folder.root
    findings = load.load(_setting(draft), root, rendered.NAMESPACE, declared).findings
    return [replace(each, file=each.file and posixpath.relpath(each.file, root)) for each in findings]


def _settle(draft: Draft, found: Rendered, key: Data) -> None:
    """Omit what the first check wants omitted, and name what only the team can change."""
    refusals = [finding for finding in _findings(draft) if finding.refuses]
    for each in found.of_kind(*_OF_A_WORKLOAD):
        about = [finding for finding in refusals if finding.subject.partition(" ")[0] == each.title]
        is_replaced = each in found.services
        if each.title in key["omit"] or not any(is_replaced or each.omission in finding.hint for finding in about):
            continue
        key["omit"].append(each.title)
        if is_replaced:
            draft.note(each.file, each.title, "is omitted, and `service.ports` takes its place")
        else:
            draft.ask(each.file, each.title, f"is omitted: {about[0].message}")
    _tell_findings(draft, found)
    if not key["omit"]:
        del key["omit"]


def _tell_findings(draft: Draft, found: Rendered) -> None:
    findings = _findings(draft)
    dropped = [each for each in findings if each.danger == DROPPED_GUARD.name]
    ingresses.ask_who(draft, found, dropped)
    for finding in findings:
        is_asked = finding in dropped and draft.ports
        if finding.refuses or (finding.file and not is_asked):
            why = f"{finding.message}, so the first check refuses it" if finding.refuses else finding.message
            way = finding.hint
            if finding.danger in (EMPTY_LOOKUP.name, MISSING_FILE.name):
                waiver = f"{finding.danger}: [{', '.join(finding.waivable)}]"
                way += f". Until then, a release stops; to accept this, write `{waiver}` in metadata.slipway.waivers"
            draft.ask(rendered.place(finding, found.sources[""].tool), finding.subject or "the file", why, way)
            draft.awaits_changes |= finding.refuses


def _make_safe(draft: Draft, found: Rendered, own: Sequence[Found]) -> None:
    """An environment that names no variant gets the usual one, so its values count like production's."""
    usual = [each for each in found.renderings[""].objects if each.kind in pods.LASTING]
    of_usual = replace(found, production=found.renderings[""].objects)
    given = dict(draft.given)
    for workload in usual:
        for container in filter(found.runs_ours, _containers(workload)):
            values, _ = bundled.environment(container, of_usual, workload.file)
            given |= {name: value for name, value in values.items() if variables.is_unsafe(name, value)}
    draft.given = {**draft.image.variables, **given}
    if names := [name for name, value in draft.given.items() if variables.is_unsafe(name, value)]:
        change = Answer("No", do="set production's values in your files, and choose its `variant` in the inventory")
        evidence = "the files or the image have values that switch a protection off, or are for development"
        text = f"Should production get {', '.join(names)} as set?"
        draft.question(Topic.DEBUG, text, evidence, change, Answer("Yes"))
    exposure.ask_about_headers(draft)
    if draft.source.below:
        known_keys.ask(draft)
    own_commands.ask(draft, found, own)


def _name_the_choice(draft: Draft, found: Rendered, candidate: Candidate) -> None:
    source, project = found.sources[""], draft.project
    project.used |= manifest_files.taken(project.folder, *found.sources.values())
    folders = {posixpath.dirname(path) for path in source.paths if source.tool is Tool.PLAIN} - {""}
    for file in [file for file in project.folder.of_operations if posixpath.dirname(file) in folders]:
        if file.endswith(files.ENDINGS) and not manifest_files.has_objects(project.folder, file):
            draft.ask(file, "the file", "is left out, because init finds no object of Kubernetes in it")
    values = {file for each in (*found.sources.values(), *candidate.variants.values()) for file in each.values}
    for file in [file for file in candidate.values if file not in values]:
        project.pass_over([file], "may have values for the chart, but is not read", f"--values {shlex.quote(file)}")
    why = "describes the pods, so no compose file or Procfile is read"
    draft.note("", source.paths[0], why, "--manifests none describes the service in score.yaml alone")
    if draft.source.below and draft.name not in images.name_of(found.image):
        draft.guess((*setting.PATH, "image"), "the image", f"the folder's build takes the place of {found.image}")
    if variants := [name for name in found.sources if name]:
        usual, production = (", ".join(each.values or each.paths) for each in (source, candidate.production))
        why = f"the routes follow {production}, and an environment that names none gets {usual}"
        draft.ask("", f"the variants {', '.join(variants)}", why, "variant: NAME in the item of each inventory")
