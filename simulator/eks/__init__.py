# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""EKS: clusters, updates, access, add-ons and node groups, whose state changes with the clock. The simulator registers ``backend``."""
