# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Under a policy, a change of data needs the environment's name, and a record."""

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import confirmation, state, task
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.backend import StateBackend
from support.kube_api import Fault, running


@pytest.fixture
def prod(tmp_path):
    with running() as api:
        api.put("/api/v1/namespaces/kube-system", {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "kube-system"}})
        (tmp_path / "policy.yml").touch()
        home = {"environment": "prod", "provider": "existing", "kubeconfig": api.kubeconfig(tmp_path), "state_dir": tmp_path, "namespace": "kube-system"}
        yield api, StateBackend.of(home), {"state_backend": home, "policy": tmp_path / "policy.yml", "change": "load a dump", "answer": "prod", "by": "ada"}


def test_nothing_is_recorded_without_a_policy_in_check_mode_or_after_another_answer(prod, tmp_path):
    api, _, params = prod
    assert task.consent(params | {"policy": tmp_path / "none", "answer": ""}, False, print) == task.Consented()
    assert "load a dump" in task.consent(params | {"answer": ""}, True, print).question
    for answer in ("", "yes", "stage"):
        with pytest.raises(Denied, match="-e confirm=prod"):
            task.consent(params | {"answer": answer}, False, print)
    assert api.log == []


def test_records_survive_a_race_and_a_teardown_and_the_status_shows_them(prod):
    api, home, params = prod
    first = task.consent(params, False, print).record
    api.faults += [Fault(method, "/secrets", 409) for method in ("PUT", "POST")]
    second = task.consent(params | {"change": "run `\x1b[2J`"}, False, print).record
    state.forget(home)
    assert confirmation.recorded(home.store()) == task.lease(params | {"state": "held"}, True, print).lines == [first, second]
    assert (", as test, " in first, second.endswith(r"began to run `\x1b[2J`")) == (True, True)


def test_a_change_that_cannot_be_recorded_is_refused(prod):
    api, _, params = prod
    api.faults.append(Fault("POST", "/secrets", 403))
    with pytest.raises(Denied, match="nothing was changed"):
        task.consent(params, False, print)
