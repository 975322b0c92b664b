# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the core of image_promote in a separate process, with the module's arguments on standard input and the result on standard output, as JSON.

The seconds do not include the start of Python, since Ansible's Python runs anyway.
"""

from __future__ import annotations

import json
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "collections"))

from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Access
from ansible_collections.slipway.platform.plugins.module_utils._images.copy import options
from ansible_collections.slipway.platform.plugins.module_utils._images.copy.promote import promote


def main() -> int:
    params = json.load(sys.stdin)
    request = options.request(params, Access.from_params(params, {}, Path.cwd()), False)
    started = time.monotonic()
    result = promote(request)
    seconds = time.monotonic() - started
    failed = [f"{image.destination}: {image.reason}: {image.msg}" for image in result.failed]
    print(json.dumps({"seconds": seconds, "requests": result.requests, "failed": failed}))
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
