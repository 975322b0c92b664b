# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Elastic Kubernetes Service (EKS): clusters with their access entries, add-ons, node groups and pod roles, and kubeconfigs without secrets."""
