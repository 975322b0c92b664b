# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of features. Their mistakes appear in this order.

This is the only file of the core that imports add-ons, and it takes only their declarations.
"""

from __future__ import annotations

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import declaration as backups
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.velero import declaration as velero
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs import declaration as costs
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops import declaration as gitops
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.flagger import declaration as flagger
from ansible_collections.slipway.platform.plugins.module_utils._addons.init import declaration as init
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold import declaration as scaffold
from ansible_collections.slipway.platform.plugins.module_utils._addons.scan import declaration as scan
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship import declaration as ship
from ansible_collections.slipway.platform.plugins.module_utils._addons.sleep import declaration as sleep
from ansible_collections.slipway.platform.plugins.module_utils._addons.watch import declaration as watch
from ansible_collections.slipway.platform.plugins.module_utils._base.waivers import Danger
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres import declaration as postgres
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets import declaration as secrets
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed import declaration as admission
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import declaration as answers
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import declaration as promotion
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import declaration as patches
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import declaration as services
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.existing import declaration as existing
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates import declaration as certificates
from ansible_collections.slipway.platform.plugins.module_utils._infra.external_dns import declaration as dns
from ansible_collections.slipway.platform.plugins.module_utils._infra.gateway import declaration as gateway
from ansible_collections.slipway.platform.plugins.module_utils._infra.helm import declaration as charts
from ansible_collections.slipway.platform.plugins.module_utils._infra.mesh import declaration as mesh
from ansible_collections.slipway.platform.plugins.module_utils._infra.oidc import declaration as login
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability import declaration as stack

FEATURES = (
    login.FEATURE,
    sleep.FEATURE,
    admission.FEATURE,
    mesh.FEATURE,
    charts.FEATURE,
    stack.FEATURE,
    dns.FEATURE,
    velero.FEATURE,
    gateway.FEATURE,
    gitops.FEATURE,
    flagger.FEATURE,
    certificates.FEATURE,
    backups.FEATURE,
    promotion.FEATURE,
    scan.FEATURE,
    costs.FEATURE,
    secrets.FEATURE,
    patches.FEATURE,
    existing.FEATURE,
    postgres.FEATURE,
    answers.FEATURE,
    services.FEATURE,
    init.FEATURE,
    scaffold.FEATURE,
    ship.FEATURE,
    watch.FEATURE,
)
DOUBTFUL_SETTING = Danger(
    "doubtful_setting",
    "settings and files of the inventory, as the refusal names them",
    "A setting is overridden or empty, or is read in another way than it looks, or Ansible skips a file.",
)
"""It belongs to no feature, since the check of the inventory finds it in any."""
_OF_FEATURES = [danger for feature in FEATURES for danger in feature.dangers]
DANGERS = {danger.name: danger for danger in (DOUBTFUL_SETTING, *_OF_FEATURES)}
