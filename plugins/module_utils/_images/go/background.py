# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the step ``go_program`` as a program of its own. It reads the options as JSON from standard input."""

from __future__ import annotations

import os
import sys

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._images.go import task


def main() -> None:
    os.nice(19)  # it takes only the time that the run's own steps leave
    try:
        task.go_program(read_json(sys.stdin.read(), "the options"), False, lambda _line: None)
    except SlipwayError as error:
        sys.exit(error.message)


if __name__ == "__main__":
    main()
