# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Start ansible-playbook so that a playbook that only reads runs in a single process: python -P _direct_start.py ansible-playbook ARGUMENT...

Ansible reads its settings, the vault's passwords and the inventory as always. The collection can be imported only after that.
"""

from __future__ import annotations

import gc
import sys
from typing import Any


def main() -> None:
    gc.set_threshold(100_000)  # the run is mostly imports, which leave no garbage
    from ansible.cli.playbook import PlaybookCLI

    class Direct(PlaybookCLI):
        def _play_prereqs(self) -> Any:
            """Take over before Ansible starts its workers. The name is private: if a release lacks it, the playbook runs as usual."""
            found = super()._play_prereqs()  # type: ignore[no-untyped-call]
            from ansible_collections.slipway.platform.plugins.plugin_utils import _bytecode

            _bytecode.keep()
            from ansible_collections.slipway.platform.plugins.plugin_utils import _direct

            _direct.run(sys.argv, found)
            return found

    del sys.argv[0]
    Direct.cli_executor(sys.argv)  # type: ignore[no-untyped-call]


if __name__ == "__main__":
    main()
