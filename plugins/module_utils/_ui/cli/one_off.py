# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Start a pod for a one-off command, and remove it, however the caller ends."""

from __future__ import annotations

import secrets
import shlex
from collections.abc import Iterator, Sequence
from contextlib import closing, contextmanager
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._base.command import afterwards
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import one_of
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, NotFound, NotReady
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kubectl import Kubectl, answer
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.pods import stuck, unschedulable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.ready import condition
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.refusals import is_forbidden
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli import pod

SECONDS = 12 * 3600
_START_SECONDS = 300
_DELETED = {"status": {"phase": "Failed", "message": "it was deleted"}}


@dataclass(frozen=True)
class Plan:
    """``template``: that of the process in the release. ``tools``: an image with BusyBox."""

    service: str
    template: Object
    tools: str

    @classmethod
    def of(cls, kubectl: Kubectl, service: str, process: str, tools: str, tools_namespace: str) -> Plan:
        found = kubectl.workloads(service)
        template = labels.template(found[one_of("process", process or labels.WEB, found)])
        return cls(service, template, tools or tools_image(kubectl, tools_namespace))

    @property
    def container(self) -> Object:
        found: Object = self.template["spec"]["containers"][0]
        return found

    def action(self, words: Sequence[str]) -> str:
        return f"run `{shlex.join(words)}` in {self.service}"


def tools_image(kubectl: Kubectl, namespace: str) -> str:
    """Return the image of PostgreSQL's server or client: it has BusyBox, and every environment has it in its registry."""
    try:
        found = kubectl.items("pods", labels.WITH_BUSYBOX, namespace)
    except CommandFailed as error:
        if not (is_forbidden(error) and (image := _image_from_published_state(kubectl, error))):
            raise
        return image
    if not found:
        raise NotFound(f"the namespace {namespace} has no pod of PostgreSQL, whose image has the tools for this: name an image with BusyBox as `tools`")
    return str(found[0]["spec"]["containers"][0]["image"])


def _image_from_published_state(kubectl: Kubectl, denial: CommandFailed) -> str:
    """Return PostgreSQL's image for a developer, who may not list the pods of its namespace. Empty if it is unknown.

    The result of the role postgres names the image, and developers may read a copy of that in their own namespace.
    """
    from ansible_collections.slipway.platform.plugins.module_utils._infra.state import cache, documents, published

    copies = published.Copies(kubectl.client(), kubectl.namespace).read(cache.GROUP, denial)
    results = cache.results_in({each.name: each.content for each in map(documents.parse, copies)})
    return str(results.get("postgres_result", {}).get("image", ""))


@contextmanager
def started(kubectl: Kubectl, plan: Plan, seconds: int, progress: Progress) -> Iterator[list[str]]:
    """Yield the arguments of ``kubectl exec`` that name the container. The pod is stopped after ``seconds`` in any case."""
    name = f"{plan.service[:45].rstrip('-')}-run-{secrets.token_hex(3)}"
    existing = kubectl.items("networkpolicies")
    refused = False  # then there is no pod to warn of
    with _deleted_afterwards(kubectl, name, lambda line: None if refused else progress(line)) as pipe:
        try:
            # kubectl holds the pipe, too. So if this process is killed, the deletion waits until the pod exists.
            created = kubectl.create("pods", pod.pod(name, plan.template, plan.tools, seconds), keep=[pipe])
        except CommandFailed as error:
            refused = is_forbidden(error)
            raise
        for policy in pod.policies(created, plan.template, existing):
            kubectl.create("networkpolicies", policy)
        _wait(kubectl, name, progress)
        yield [name, f"--container={plan.container['name']}"]


@contextmanager
def _deleted_afterwards(kubectl: Kubectl, name: str, progress: Progress) -> Iterator[int]:
    """Start a detached shell that waits on a pipe and then runs ``kubectl delete pod``. Yield the pipe's writing end.

    The pipe closes when the block ends or this process dies, so the pod is deleted even after SIGKILL.
    The shell first deletes earlier one-off pods that reached their deadline because their caller's machine went away.
    """
    delete = shlex.join(kubectl.argv("delete", "pod", "--ignore-not-found", "--timeout=120s"))
    ended = f"--selector={labels.selector('')},{labels.COMPONENT}={labels.RUN} --field-selector=status.phase=Failed --wait=false"
    left = f"the pod {name} may still exist; delete it with: {shlex.join(kubectl.argv('delete', 'pod', name))}"
    with afterwards(f"{delete} {name}", lambda: progress(left), first=f"{delete} {ended}") as pipe:
        yield pipe


def _wait(kubectl: Kubectl, name: str, progress: Progress) -> None:
    watch = kubectl.path("pods", watch="true", fieldSelector=f"metadata.name={name}", timeoutSeconds=str(_START_SECONDS))
    with closing(answer(kubectl.start(watch))) as events:
        for line in events:
            event = read_json(line, f"the state of {name}")
            live: Object = event["object"] if event["type"] in ("ADDED", "MODIFIED") else _DELETED
            if any("running" in each["state"] for each in live["status"].get("containerStatuses") or ()):
                return
            if why := stuck(live):
                raise NotReady(f"the pod {name} did not start, so the command did not run: {why}")
            if unschedulable(live):
                progress(f"waiting for a node: {condition(live, 'PodScheduled').get('message')}")
    said = [each["message"] for each in kubectl.get("events", fieldSelector=f"involvedObject.name={name}")["items"] if each["type"] != "Normal"]
    raise NotReady(f"the pod {name} did not start within {_START_SECONDS} s, so the command did not run: {said[-1] if said else 'the cluster gave no reason'}")
