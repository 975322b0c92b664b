# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write the documentation as web pages to .slipway/site. A broken link, or another warning of Sphinx, is an error.

python scripts/site/build.py            write the pages, with a reference by antsibull-docs
python scripts/site/build.py --check    write nothing, and only check the links between all Markdown pages

The pages are the project's Markdown files, as a git host shows them. Sphinx reads copies, in which docs/README.md is the start page.
"""

from __future__ import annotations

import posixpath
import re
import shutil
import subprocess
import sys
from pathlib import Path
from tempfile import TemporaryDirectory

CHECKOUT = Path(__file__).resolve().parents[2]
SITE = CHECKOUT / ".slipway/site"
START, DESIGN = "docs/README.md", "docs/design/README.md"
PROGRAMS = Path(sys.executable).parent
# Fixtures are no documentation, and the README of a new project has links to files of that project.
EXCLUDED = ("tests/", "examples/project/")
# The target of a Markdown link to another file, without its anchor.
LINK = re.compile(r"(?<=\]\()(?![a-z]+:)[^)#\s]+")
TITLE = re.compile(r"^# (.+)$", re.MULTILINE)

sys.path.insert(0, str(CHECKOUT / "tests"))

from support import index  # noqa: E402  # needs the path that the line above adds
from support.tree import project_files, relative  # noqa: E402


def pages() -> dict[str, str]:
    """Return the text of each page by its path below the checkout. Linked folders without a page get one."""
    files = [path for path in project_files() if path.suffix == ".md" and not relative(path).startswith(EXCLUDED)]
    found = {relative(path): index.with_relative_links(path.read_text(), relative(path)) for path in files}
    others = {target(page, link) for page, text in found.items() for link in LINK.findall(text) if not link.endswith(".md")}
    found |= {path: listing(path) for path in others - set(found) if path.endswith("/README.md")}
    for section, guides in index.sections().items():
        found[START] += menu([f"{name} <{entry(target(START, link))}>" for name, link in guides.items()], section)
    topics = {page: TITLE.findall(text)[0] for page, text in sorted(found.items()) if page.startswith("docs/design/") and page != DESIGN}
    found[DESIGN] += menu([f"{title} <{entry(page)}>" for page, title in topics.items()])
    # A result of the search shows only the title, and some guides have the same one.
    found |= {page: TITLE.sub(r"# Design: \1", found[page], count=1) for page in topics}
    return found


def target(page: str, link: str) -> str:
    """Return the path of a linked file below the checkout, or of the page about a linked folder."""
    path = posixpath.normpath(posixpath.join(posixpath.dirname(page), link))
    return f"{path}/README.md" if (CHECKOUT / path).is_dir() else path


def listing(page: str) -> str:
    """Return a page that links to all pages and files of its folder."""
    folder = CHECKOUT / posixpath.dirname(page)
    entries = [path / "README.md" if path.is_dir() else path for path in sorted(folder.iterdir())]
    titles = {path: TITLE.search(path.read_text()) for path in entries if path.is_file()}
    links = [f"- [{title[1] if title and path.suffix == '.md' else path.name}]({path.relative_to(folder)})" for path, title in titles.items()]
    return "\n".join([f"# {folder.name.capitalize()}", "", *links, menu([entry(relative(path)) for path in titles if path.suffix == ".md"])])


def menu(entries: list[str], caption: str = "") -> str:
    """Return a part of the site's menu, to add to the page that it belongs to."""
    options = [":hidden:", *([f":caption: {caption}"] if caption else [])]
    return "\n".join(["", "```{toctree}", *options, "", *entries, "```", ""])


def entry(path: str) -> str:
    return "/" + posixpath.splitext(place(path))[0]


def place(path: str) -> str:
    """Return the path of a page on the site. Pages of the reference have the names that antsibull-docs gives them."""
    path = re.sub(r"^docs/reference/(module|role)s/(\w+)\.md$", r"docs/reference/\2_\1.md", path)
    moved = {START: "index.md", "docs/reference/README.md": "reference/index.md"}
    return moved.get(path, path.removeprefix("docs/"))


def write(sources: Path, texts: dict[str, str]) -> None:
    """Write the pages that antsibull-docs has not written, and copies of the other files that they link to."""

    def moved(page: str, link: str) -> str:
        path = target(page, link)
        if path not in texts and not (CHECKOUT / path).is_file():
            return link  # Sphinx reports it
        to = sources / place(path)
        if path not in texts:
            to.parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(CHECKOUT / path, to)
        elif to.with_suffix(".rst").exists():
            to = to.with_suffix(".rst")
        return posixpath.relpath(to, (sources / place(page)).parent)

    for page, text in texts.items():
        to = sources / place(page)
        if not to.with_suffix(".rst").exists():
            to.parent.mkdir(parents=True, exist_ok=True)
            to.write_text(LINK.sub(lambda link, page=page: moved(page, link[0]), text))


def reference(folder: Path) -> None:
    """Let antsibull-docs write a page for each plugin, module and role."""
    folder.mkdir(mode=0o755, parents=True)
    options = ["--use-current", "--squash-hierarchy", "--fail-on-error", "--dest-dir", folder]
    subprocess.run([PROGRAMS / "antsibull-docs", "collection", *options, "slipway.platform"], cwd=CHECKOUT, check=True)
    for page in folder.glob("docsite/*.rst"):
        # Ansible's site links to the published guides. Here, they are beside it.
        page.write_text(re.sub(rf"<{re.escape(index.published())}/(\S+)\.md>", r"<../../\1.html>", page.read_text()))
    for page in folder.glob("*.rst"):
        # The theme has a table of contents of its own, and refuses others.
        page.write_text(re.sub(r"^\.\. contents::\n(?: +:.+\n)*", "", page.read_text(), flags=re.MULTILINE))


def main(check: bool) -> int:
    texts = pages()
    with TemporaryDirectory() as folder:
        sources = Path(folder, "pages")
        if not check:
            reference(sources / "reference")
        write(sources, texts)
        options = ["--conf-dir", Path(__file__).parent, "--doctree-dir", Path(folder, "doctrees"), "--jobs", "auto", "--quiet", "--fail-on-warning"]
        if check:
            options += ["--builder", "dummy", sources, Path(folder, "unused")]
        else:
            shutil.rmtree(SITE, ignore_errors=True)
            options += ["--builder", "html", sources, SITE]
        done = subprocess.run([PROGRAMS / "sphinx-build", *options], stderr=subprocess.PIPE, text=True, check=False)
    # Name the files of the checkout, not their copies.
    originals = {place(path): path for path in texts}
    print(re.sub(rf"{re.escape(str(sources))}/([^:\s]+)", lambda copy: originals.get(copy[1], copy[1]), done.stderr), file=sys.stderr, end="")
    if not (check or done.returncode):
        print(f"{SITE.relative_to(CHECKOUT)}/index.html")
    return done.returncode


if __name__ == "__main__":
    sys.exit(main("--check" in sys.argv[1:]))
