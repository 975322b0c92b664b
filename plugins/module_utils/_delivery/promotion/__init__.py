# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Promotions between environments: plans, signed statements, the ledger, and the status of each environment."""
