# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Provide the cluster and what surrounds it: network, certificates, charts, logins and the environment's state. Code
belongs here if it needs no knowledge of services.
"""
