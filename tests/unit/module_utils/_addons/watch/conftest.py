# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from support.k8s_fixtures import api, client, time  # noqa: F401 - fixtures
