# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""PostgreSQL in the cluster, saved by pgBackRest. The role postgres has the part that runs in the server's pod."""
