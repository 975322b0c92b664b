# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Settings of Sphinx for the web site. build.py starts it."""

from __future__ import annotations

from pathlib import Path

project = "Slipway"
html_title = project
html_show_copyright = False

extensions = ["myst_parser", "sphinx_antsibull_ext", "sphinx_copybutton"]
# Links lead to headings by the anchors that git hosts give them.
myst_heading_anchors = 4

html_theme = "furo"
html_static_path = ["style.css"]
html_css_files = ["style.css"]
html_search_scorer = str(Path(__file__).with_name("scorer.js"))
html_copy_source = False
html_show_sphinx = False
# style.css takes the colours of antsibull-docs' tables from the theme, which knows light and dark.
antsibull_ext_color_scheme = "none"

suppress_warnings = [
    # The menu has the pages that the start page lists. Others are only linked.
    "toc.not_included",
    # Pages by antsibull-docs refer to labels of Ansible's own documentation. `scripts/lint docs` checks references within the collection.
    "ref.ref",
    # Pygments reads only Terraform's HCL. It shows Vault's policies without colours.
    "misc.highlighting_failure",
]

# Copy commands without their prompt.
copybutton_prompt_text = r"[$#] "
copybutton_prompt_is_regexp = True
