# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
name: promotion
author: Slipway maintainers (@slipway)
version_added: 0.1.0
short_description: Return the settings of promotions, or a part of the running one
description:
  - Reads the inventory's C(promotion_*), the options of the command line and the results of the tasks so far.
  - The terms V(settings), V(scope), V(ledger), V(signer), V(checks) and V(verdicts) serve every playbook.
    The others serve C(promote.yml) and C(ship).
  - Only Slipway's own playbooks use it, so its terms and values may change with each release.
# Without this key, Ansible parses this text again at each use.
options: {}
"""

EXAMPLES = r"""
- name: Show the registry that receives promoted images
  ansible.builtin.debug:
    msg: "{{ lookup('slipway.platform.promotion', 'settings').to }}"
"""

RETURN = r"""
_value:
  description: The options of a module, or the values for the next tasks.
  type: raw
"""

import os
from collections.abc import Callable, Mapping, Sequence
from functools import partial
from typing import Any

from ansible import constants
from ansible.errors import AnsibleLookupError
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._environment.model import promotion_settings, ship_needs, verification
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.promotion import Progress, Promotion, Request
from ansible_collections.slipway.platform.plugins.plugin_utils._environment import EnvironmentLookup
from ansible_collections.slipway.platform.plugins.plugin_utils._started import started


class LookupModule(EnvironmentLookup):
    def run(self, terms: Sequence[str], variables: Mapping[str, Any], **given: Any) -> list[Any]:
        try:
            return [self._part(term, variables, given) for term in terms]
        except SlipwayError as error:
            raise AnsibleLookupError(error.message) from None

    def _part(self, term: str, variables: Mapping[str, Any], given: Mapping[str, Any]) -> Any:
        value = partial(self.value, variables)
        if term == "person":  # attest.yml may have no inventory
            return promotion_settings.typed_signer(value, False, os.environ)
        if term == "signer":
            return promotion_settings.signer(value, given.get("owner", ""), os.environ)
        settings = promotion_settings.PromotionSettings(self.environment(variables), value)

        def promotion() -> Promotion:
            return Promotion(Request.read(value), settings, Progress.read(value))

        def planning() -> dict[str, Any]:
            signer = promotion_settings.signer(value, "environment", os.environ)
            return promotion().planning(signer, value("__user_name"))

        callbacks = constants.CALLBACKS_ENABLED  # type: ignore[attr-defined]
        parts: dict[str, Callable[[], Any]] = {
            "settings": settings.view,
            "scope": partial(_scope, settings, **given),
            "ready_images": partial(settings.ready_images, **given),
            "approved": lambda: Request.read(value).named() | {"requester": ""},
            "questions": settings.about_questions,
            "ledger": settings.ledger_options,
            "first": lambda: promotion().checks(callbacks),
            "mistakes": lambda: promotion().mistakes(started().command),
            "planning": planning,
            "release": lambda: promotion().release(),
            "judging": lambda: planning() | promotion().changes(given["infrastructure"]),
            "course": lambda: promotion().course(),
            "evidence": lambda: promotion().evidence(),
            "attestations": lambda: promotion().attestations(),
            "checks": lambda: verification.options(settings.environment, dict.fromkeys(given["services"], given["checks"])),
            "verdicts": lambda: verification.attestations(settings.environment, given["verdicts"]),
            "ship_secrets": lambda: ship_needs.secrets(settings.environment, str(value("deploy_service") or "")),
            "ship_needs": lambda: ship_needs.answer(settings.environment, value),
            "ending": lambda: promotion().ending(),
        }
        return parts[term]()


def _scope(settings: promotion_settings.PromotionSettings, purpose: str = "", tag: str = "") -> dict[str, Any]:
    request = Request.read(settings.value).scope(settings) if purpose == "promote" else {}
    return settings.scope(request, purpose, tag)
