# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replace the pods of the gateway under constant load and check that no request fails. Arguments: URL, CA file, kubeconfig."""

from __future__ import annotations

import sys
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import utc_now
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.load import Load
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.service import Subject
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import rollout
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.evidence import PASS
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.run import connect


def main(url: str, ca_file: str, kubeconfig: str) -> None:
    cluster = connect(Path(kubeconfig))
    gateway = Subject.of(cluster, "ingress", "gateway")
    judgement, seen = rollout.check(cluster, gateway, lambda: Load(url, Path(ca_file)), utc_now().isoformat(), print)
    print(judgement.reason)
    assert judgement.verdict == PASS, seen


if __name__ == "__main__":
    main(*sys.argv[1:4])
