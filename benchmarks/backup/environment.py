# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Delete the cluster and the state folder, or only a volume, and bring them back with restore.yml."""

from __future__ import annotations

from bench import Bench, cost

_BACK_SECONDS = 300
_RESTORE = ("playbooks/restore.yml", "--extra-vars=confirm=local")


def whole(bench: Bench) -> None:
    before = _seen(bench)
    bench.playbook("playbooks/teardown.yml", "--extra-vars=save=false slipway_purge=true")
    with cost() as spent:
        bench.playbook(*_RESTORE)
    differ, bound = [name for name, value in _seen(bench).items() if value != before[name]], _BACK_SECONDS * max(1, bench.gigabytes)
    result = f"{spent}; " + (f"DIFFERENT {', '.join(differ)}" if differ else f"equal {', '.join(before)}")
    bench.tell("the whole environment back, with its first new backup", result, f"{bound:g} s", not differ and spent.seconds <= bound)


def volume(bench: Bench) -> None:
    before = bench.digest()
    bench.kubectl("delete", "persistentvolumeclaim/data-postgres-0", "pod/postgres-0")
    with cost() as spent:
        bench.playbook(*_RESTORE)
    equal = bench.digest() == before
    bench.tell("restore.yml after the loss of PostgreSQL's volume", f"{spent}; {'equal' if equal else 'DIFFERENT'} rows", kept=equal)


def _seen(bench: Bench) -> dict[str, str]:
    return {
        "rows": bench.digest(),
        "secrets": bench.kubectl("get", "secrets", "--namespace=slipway-secrets", "--output=jsonpath={.items[*].data}"),
        "CA": (bench.checkout / ".slipway/local/tls/ca.crt").read_text(),
        "versions": bench.kubectl("get", "deployments", "--namespace=hello", "--output=jsonpath={.items[*].spec.template.spec.containers[*].image}"),
    }
