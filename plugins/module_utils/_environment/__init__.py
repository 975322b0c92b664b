# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Put the features together to one environment, from an inventory and the results of its roles. A feature's own
settings and checks belong in its package; this folder only collects them.
"""
