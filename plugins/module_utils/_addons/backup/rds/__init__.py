# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups of the databases in Amazon RDS: by RDS itself, and as dumps in the store, which outlive the account."""
