# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Estimate the monthly cost of an environment on AWS from a dated table of prices, without calling AWS."""
