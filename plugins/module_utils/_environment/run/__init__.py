# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A run of a playbook on this machine: the checks before it, the results that it keeps, and its summary."""
