# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read YAML that people write: values with their positions, validation by schema, and errors that suggest a correction."""
