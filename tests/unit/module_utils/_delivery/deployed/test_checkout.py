# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Line ends, which git changes on Windows, make no difference between a checkout and a verified description."""

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.checkout import listed

SCORE = b"metadata: {name: shop}\ncontainers:\n  web:\n    image: .\n    files: {/etc/a: {source: a}}\n"


@pytest.mark.parametrize(
    ("verified", "here", "differs", "differs_if_released"),
    [
        (b"a\nb\n", b"a\nb\n", [], []),
        (b"a\nb\n", b"a\r\nb\r\n", [], ["a"]),
        (b"a\r\nb\n", b"a\nb\n", [], ["a"]),
        (b"a\nb\n", b"a\r\nc\r\n", ["a"], ["a"]),
        (b"\0\n", b"\0\r\n", ["a"], ["a"]),
    ],
)
def test_line_ends_count_only_in_binary_and_released_files(tmp_path, verified, here, differs, differs_if_released):
    for name, score, content in (("verified", SCORE, verified), ("here", SCORE.replace(b"\n", b"\r\n"), here)):
        (tmp_path / name).mkdir()
        (tmp_path / name / "score.yaml").write_bytes(score)
        (tmp_path / name / "a").write_bytes(content)
    before, checkout = listed([{"source": "verified"}, {"source": "here"}], tmp_path)
    assert checkout.differences(before.description()) == differs
    assert checkout.differences(before.description(), released=True) == differs_if_released
