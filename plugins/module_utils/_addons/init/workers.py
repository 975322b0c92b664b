# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask about work that no process does. The site would serve, and its jobs would wait for ever."""

from __future__ import annotations

import re
from collections.abc import Sequence

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import steps
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import SLIPWAY, Draft, lines
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.questions import Answer, Topic

_QUEUES = {
    "celery": "celery -A MODULE worker",
    "django-rq": "python manage.py rqworker",
    "rq": "rq worker",
    "dramatiq": "dramatiq MODULE",
    "huey": "huey_consumer MODULE.huey",
    "arq": "arq MODULE.WorkerSettings",
    "django-q2?": "python manage.py qcluster",
    "sidekiq": "bundle exec sidekiq",
    "solid_queue": "bin/jobs",
    "good_job": "bundle exec good_job start",
    "resque": "bundle exec rake resque:work",
    "delayed_job": "bundle exec rake jobs:work",
    "laravel/horizon": "php artisan horizon",
}
"""The packages whose jobs need a process of their own, each with its usual command."""
_WORKER = re.compile(r"(?:start:)?(?:workers?|queue|jobs|consumer|scheduler)(?::(?:start|prod))?")
_NONE = Answer("No, the program does that work itself, or has none")


def ask(drafts: Sequence[Draft]) -> None:
    """Any process of the application, and any service without a port, may be the worker."""
    has_process = any(draft.may_have("processes") for draft in drafts)  # a question about one stands for this one
    has_service_without_port = len(drafts) > 1 and any(not draft.listens for draft in drafts)
    if has_process or has_service_without_port:
        return
    for draft in drafts:
        if re.search(r"worker(?!s|[_-])|supervisor|honcho|foreman|sidekiq", " ".join(steps.of_start(draft))):
            continue
        packages = [names for names in _QUEUES if draft.source.needs(names)]
        packages = [names for names in packages if names != "solid_queue" or not _works_in_puma(draft)]
        if packages:
            _question(draft, f"the source needs {packages[0].removesuffix('2?')}", _QUEUES[packages[0]])
        for name in filter(_WORKER.fullmatch, draft.source.scripts()):
            _question(draft, f"package.json has the script {name}", f"npm run {name}")


def _works_in_puma(draft: Draft) -> bool:
    """Tell whether the variable is set by which the server loads Solid Queue. An application may have renamed it."""
    switches = re.findall(r"\w*SOLID_QUEUE_IN_PUMA", draft.source.text("config/puma.rb")) or ["SOLID_QUEUE_IN_PUMA"]
    return any(draft.variables.get(name, "").lower() not in ("", "false", "0") for name in switches)


def _question(draft: Draft, sign: str, command: str) -> None:
    process = lines((*SLIPWAY, "processes", "worker"), {"command": command.split()})
    if draft.has("volume"):
        process["metadata"]["slipway"]["processes"]["worker"]["volumes"] = False
    by_hand = f"add metadata.slipway.processes: {{worker: {{command: [{', '.join(command.split())}]}}}}"
    add = Answer("Yes", do=by_hand) if "MODULE" in command else Answer("Yes", process)
    text = f"Does {draft.name} need a worker?"
    draft.question(Topic.PROCESSES, text, f"{sign}, but no file starts such a process", add, _NONE)
