# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from support import score

PROBE = "{exec: {command: [check]}}"


def spec(folder, ours="", container=""):
    text = f"apiVersion: score.dev/v1b1\nmetadata: {{name: hello, slipway: {{{ours}}}}}\ncontainers: {{main: {{image: ., {container}}}}}\n"
    return score.only(score.render([score.write(folder, text)]), "Deployment")["spec"]


@pytest.mark.parametrize(
    ("ours", "container", "seconds"),
    [
        ("", "", 15),
        ("settleSeconds: 240", "", 240),
        ("", f"readinessProbe: {PROBE}", 1),
        ("", f"livenessProbe: {PROBE}", 1),
        (f"startupProbe: {PROBE}", "", 1),
        ("settleSeconds: 30", f"readinessProbe: {PROBE}", 30),
    ],
)
def test_a_pod_without_a_probe_must_stay_up(tmp_path, ours, container, seconds):
    found = spec(tmp_path, ours, container)
    assert found["minReadySeconds"] == seconds < found["progressDeadlineSeconds"]


def test_another_settling_time_restarts_no_pod(tmp_path):
    assert spec(tmp_path)["template"] == spec(tmp_path, "settleSeconds: 60")["template"]


@pytest.mark.parametrize("value", ["0", "241", "10s"])
def test_a_settling_time_that_no_release_can_wait_for_is_refused(tmp_path, value):
    with pytest.raises(InvalidInput, match="settleSeconds"):
        spec(tmp_path, f"settleSeconds: {value}")
