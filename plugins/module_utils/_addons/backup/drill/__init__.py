# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prove the backups: restore them into a closed namespace, compare them with their source, and start the released services on them."""
