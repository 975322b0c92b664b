# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A simulated AWS in a local process. moto answers most calls, our own backends the rest, and botocore's models check every message. See README.md."""

import os

# Load AWS's managed policies, but not its AMIs: creating those takes a second.
os.environ.setdefault("MOTO_IAM_LOAD_MANAGED_POLICIES", "true")
os.environ.setdefault("MOTO_EC2_LOAD_DEFAULT_AMIS", "false")
