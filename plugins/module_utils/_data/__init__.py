# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Provide what services keep their data in: secrets, databases and servers. Code belongs here if a service binds to
what it makes.
"""
