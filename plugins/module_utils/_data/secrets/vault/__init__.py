# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A team's Vault or OpenBao: log in, and keep the secrets of an environment in its KV store."""
