# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An environment as one value: its settings, the results of its roles, and everything that the playbooks derive from both."""
