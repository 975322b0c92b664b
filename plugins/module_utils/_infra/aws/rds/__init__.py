# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Relational Database Service (RDS): a PostgreSQL instance with its subnet group and its parameter group."""
