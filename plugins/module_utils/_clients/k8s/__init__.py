# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Kubernetes client: name kinds and labels, and apply, wait for and diagnose objects."""
