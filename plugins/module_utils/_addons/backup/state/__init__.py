# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Save the secrets, records and images of an environment, notice absent data, and rebuild the whole environment."""
