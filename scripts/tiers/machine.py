# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell whether the suites can start their clusters."""

from __future__ import annotations

import sys

from .suites import CHECKOUT


def obstacles_to_clusters() -> list[str]:
    """Return the reasons for which no cluster can start, each with its remedy.

    If the toolbox takes the job, the Makefile has entered it already, and this examines the toolbox.
    """
    sys.path.append(str(CHECKOUT / "collections"))
    from ansible_collections.slipway.platform.plugins.module_utils._environment.run import preflight

    return preflight.obstacles_to_a_cluster(preflight.this_machine())
