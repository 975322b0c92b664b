# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Set the project's address in galaxy.yml, and in every file that needs a literal copy of it.

python scripts/address.py https://github.com/OWNER/slipway
python scripts/address.py https://HOST/GROUP/slipway --files https://HOST/GROUP/slipway/-/blob/main
"""

from __future__ import annotations

import argparse
import re
import sys
from dataclasses import dataclass
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests"))

from support import index
from support.tree import CHECKOUT, load_yaml, project_files, relative

# No character that a shell, YAML or Markdown would need quoted.
URL = re.compile(r"https://[\w.-]+(?::\d+)?(?:/[\w.-]*[\w-])+", re.ASCII)
END = r"(?![\w-]|\.\w)"


@dataclass(frozen=True)
class Address:
    """``files`` is the prefix under which the git host shows the files of the main branch."""

    repository: str
    files: str


def current() -> Address:
    return Address(load_yaml(CHECKOUT / "galaxy.yml")["repository"], index.browsable())


def parse(repository: str, files: str | None) -> Address:
    repository = repository.rstrip("/").removesuffix(".git")
    if not URL.fullmatch(repository):
        raise ValueError(f"{repository} is not a repository's web address: write it as https://HOST/OWNER/NAME")
    if "slipway" not in repository:
        raise ValueError(f"{repository} must contain 'slipway': upgrades find their entry in requirements.yml by it")
    if files is None and not repository.startswith("https://github.com/"):
        raise ValueError(f"add --files with the prefix for links to files; on GitLab, that is {repository}/-/blob/main")
    files = (files or f"{repository}/blob/main").rstrip("/")
    if not URL.fullmatch(files):
        raise ValueError(f"--files {files} is not a web address: write it as https://HOST/PATH")
    return Address(repository, files)


def rewritten(text: str, old: Address, new: Address) -> str:
    clones = [f"{each.repository} && cd {each.repository.rpartition('/')[2]}" for each in (old, new)]
    replacements = {
        f"{old.files}/": f"{new.files}/",
        f"{old.repository}/issues": f"{new.repository}/issues",
        clones[0]: clones[1],
        old.repository: new.repository,
    }
    # Replace the longest address first, and all in a single pass, since they are prefixes of each other.
    longest_first = sorted(replacements, key=len, reverse=True)
    pattern = "|".join(re.escape(each) + ("" if each.endswith("/") else END) for each in longest_first)
    return re.sub(pattern, lambda found: replacements[found[0]], text)


def changes(old: Address, new: Address) -> dict[Path, bytes]:
    """Return the new content of each file that has the old address."""
    changed = {}
    for path in project_files():
        content = path.read_bytes()
        if old.repository.encode() in content or old.files.encode() in content:
            changed[path] = rewritten(content.decode(), old, new).encode()
    return changed


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("repository", help="the repository's web address, which git can also clone")
    parser.add_argument("--files", help="the prefix for links to files of the main branch; optional for github.com")
    given = parser.parse_args()
    try:
        new = parse(given.repository, given.files)
    except ValueError as error:
        parser.error(str(error))
    for path, content in changes(current(), new).items():
        if content != path.read_bytes():
            path.write_bytes(content)
            print(f"{relative(path)} written")


if __name__ == "__main__":
    main()
