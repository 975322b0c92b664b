# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compute the configuration of metrics, alerts and dashboards from the services and roles of an environment. Only the task reads from a cluster."""
