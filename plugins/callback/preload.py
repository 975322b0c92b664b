# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Load code once for a whole run, so that the processes of tasks need not."""

from __future__ import annotations

DOCUMENTATION = r"""
name: preload
type: aggregate
short_description: Load code once for a whole run
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Ansible starts a new process for each task, which loads all filters, tests and lookups again. This plugin loads them in the process that starts the others,
    which then have them from the beginning. It does the same with boto3 after the first task on AWS,
    and with the machine's CAs before the first task that asks a registry.
  - It keeps the bytecode of the collection in C(__pycache__).
  - It also lets Python look for unused objects less often.
requirements:
  - Enabled in C(ansible.cfg) with C(callbacks_enabled = slipway.platform.preload).
"""

import gc
import importlib
import ssl
from contextlib import suppress
from typing import Any

from ansible.executor.task_result import CallbackTaskResult
from ansible.playbook import Playbook
from ansible.playbook.task import Task
from ansible.plugins.callback import CallbackBase
from ansible.plugins.loader import action_loader, connection_loader, filter_loader, lookup_loader, shell_loader, test_loader
from ansible_collections.slipway.platform.plugins.module_utils._base.collection import PACKAGE
from ansible_collections.slipway.platform.plugins.module_utils._clients.http import verifying
from ansible_collections.slipway.platform.plugins.plugin_utils import _bytecode

_bytecode.keep()
# By default, Python searches all objects for cycles again and again while code is loaded, or a large result is copied.
gc.set_threshold(100_000)

_ON_AWS = (f"{PACKAGE}._infra.aws.", f"{PACKAGE}._data.secrets.aws.")
_WITH_REGISTRIES = (f"{PACKAGE}._images.", f"{PACKAGE}._delivery.promotion.")
_LOOKUPS = (
    *(f"ansible.builtin.{name}" for name in ("env", "file", "template")),
    *(f"slipway.platform.{name}" for name in ("environment", "promotion", "template")),
)


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "slipway.platform.preload"
    CALLBACK_NEEDS_ENABLED = True
    _last_action = ""

    def v2_playbook_on_start(self, playbook: Playbook) -> None:  # noqa: ARG002 - Ansible passes it by name
        ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)  # OpenSSL loads its algorithms at their first use
        # Getting one of Ansible's loads all that belong to it or lie beside the playbook. For one of Jinja's, Ansible searches further.
        for loader, name in (
            (filter_loader, "default"),
            (filter_loader, "length"),
            (test_loader, "defined"),
            (test_loader, "string"),
        ):
            loader.get(name)
        for name in _LOOKUPS:
            lookup_loader.get(name, class_only=True)
        connection_loader.get("local", class_only=True)
        shell_loader.get("sh", class_only=True)
        with suppress(ImportError):  # the task that needs it says how to install it
            importlib.import_module("jsonschema")

    def v2_runner_on_skipped(self, result: CallbackTaskResult) -> None:  # noqa: ARG002
        self._last_action = ""

    def v2_playbook_on_task_start(self, task: Task, is_conditional: bool) -> None:  # noqa: ARG002
        """Load AWS's library only in runs that use it. Each of their tasks would need half a second for that.

        This looks at the task before, because Ansible would copy every result for ``v2_runner_on_ok``.
        """
        last_action, self._last_action = self._last_action, task.action
        if _code_of(last_action).startswith(_ON_AWS):
            with suppress(ImportError):  # the task that needs it says how to install it
                importlib.import_module(f"{PACKAGE}._clients.aws.connection").preload()
        if _code_of(task.action).startswith(_WITH_REGISTRIES):
            verifying.prepare()


def _code_of(name: str) -> str:
    """Return the Python module that does the work of an action; empty if it is none of Slipway's."""
    action: Any = action_loader.get(name, class_only=True) if name.startswith("slipway.platform.") else None
    return action.work.__module__ if action else ""
