# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules for all pods of the roles. The templates are read as text, so that no variant is left out."""

from __future__ import annotations

import re
from collections.abc import Iterable

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.values import number
from support.tree import CHECKOUT, relative

TEMPLATES = {
    relative(path): text for path in sorted(CHECKOUT.glob("roles/*/templates/*.j2")) if "resources:\n" in (text := path.read_text()) or "&resources" in text
}
LOGS = 512 * 2**20
# These programs have a single page about their health, which depends on nothing else.
ONE_PAGE = {"roles/observability/templates/probes.yml.j2", "roles/s3/templates/pod.yml.j2", "roles/secrets/templates/operator.yml.j2"}


def total(amounts: Iterable[str]) -> int:
    return sum(int(number(each) or 0) for each in amounts)


def test_each_pod_has_a_limit_on_disk_with_room_for_its_logs_and_folders() -> None:
    def fits(text: str) -> bool:
        limits, folders = re.findall(r"limits: \{.*ephemeral-storage: (\w+)", text), re.findall(r"emptyDir: \{sizeLimit: (\w+)", text)
        complete = len(limits) == text.count(" limits: {") == text.count('ephemeral-storage: "0"') and len(folders) == text.count("emptyDir:")
        return complete and total(limits) >= total(folders) + LOGS * len(limits)

    assert len(TEMPLATES) > 20
    assert [name for name, text in TEMPLATES.items() if not fits(text)] == []


def test_no_container_is_restarted_for_the_reason_that_makes_it_unready() -> None:
    def handlers(kind: str, text: str) -> set[str]:
        return set(re.findall(rf"{kind}Probe: \{{(.*), periodSeconds", text))

    assert {name for name, text in TEMPLATES.items() if handlers("readiness", text) & handlers("liveness", text)} == ONE_PAGE
