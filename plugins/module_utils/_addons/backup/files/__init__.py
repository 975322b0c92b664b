# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Save and restore the data on volumes with restic: those of services, buckets, MariaDB and Redis."""
