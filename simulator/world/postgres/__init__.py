# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parts of database.py: find the machine's PostgreSQL, configure it as RDS does, and run its servers."""
