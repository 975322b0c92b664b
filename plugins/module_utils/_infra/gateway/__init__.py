# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the Traefik of Slipway's gateway, or tell whether routes can attach to a team's own Gateway."""
