# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The environment of `make stack-test`, a team's stack beside it, and a thread that does the work of the Prometheus operator."""

from __future__ import annotations

import json
import shutil
import threading
from contextlib import contextmanager
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import execute
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.selectors import selects
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring.server import Address, Server
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca.ca import ensure
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca.ca_spec import Leaf, Request
from support import prometheus_operator
from support.playbooks import ansible_playbook
from support.standing import Standing
from support.tree import CHECKOUT
from support.waiting import until

HERE = Path(__file__).parent
API, NAMESPACE = "monitoring.coreos.com/v1", "team-monitoring"
PASSWORD, HASHED = "planted-password", "$2b$04$lNxKfX40HJMC5MieWdz1oeXsN4leOhEIUAdzHC76NJWTMWFN4ZlDS"
SELECTOR = {"matchLabels": {"release": "kube-prometheus-stack"}}
# The gateway forgets the series of a canary when it is rolled back.
RULE = """
groups:
  - name: planted
    rules:
      - {alert: SuspectFails, expr: 'sum(max_over_time(traefik_router_requests_total{code="500"}[1h])) > 0', labels: {severity: page}}
"""


class World(Standing):
    def __init__(self, inventory: Path, state: Path, cluster: Path) -> None:
        super().__init__(inventory, state, cluster)
        self.folder, self.rule = state / "stack", state / "suspect/observability/planted.rules.yml"

    def install(self) -> None:
        ensure(Request(self.folder, (Leaf("tls", (f"stack.{NAMESPACE}.svc",), (), 30),), "team", 60, permitted=()))
        (self.folder / "password").touch(0o600)
        (self.folder / "password").write_text(PASSWORD)
        shutil.copytree(CHECKOUT / "tests/rollouts/suspect", self.state / "suspect", dirs_exist_ok=True)
        self.rule.parent.mkdir(exist_ok=True)
        self.rule.write_text(RULE)
        registry = json.loads((self.cluster / "results/registry_result.json").read_text())["registry_result"]
        given = {"kubeconfig": str(self.kubeconfig), "registry": registry, "folder": str(self.folder), "hashed": HASHED}
        done = ansible_playbook(HERE / "stack.yml", extra=given, seconds=1800)
        assert done.returncode == 0, done.stdout

    def install_operator(self) -> None:
        """Apply the operator's kinds, and a Prometheus object with the selectors of kube-prometheus-stack."""
        for each in [*prometheus_operator.definitions(), *prometheus_operator.definitions("Prometheus")]:
            self.apply(each)
        until(lambda: self.client.forget_kinds() or bool(self.client.kind(API, "Prometheus")))
        spec = {
            f"{kind}{key}": value for kind in ("serviceMonitor", "podMonitor", "rule") for key, value in (("Selector", SELECTOR), ("NamespaceSelector", {}))
        }
        self.apply({"apiVersion": API, "kind": "Prometheus", "metadata": {"name": "stack", "namespace": NAMESPACE}, "spec": spec})

    def run(self, *arguments: str, **extra):
        done = super().run(*arguments, **extra)
        assert PASSWORD not in done.stdout
        return done

    def ask(self, port: int, path: str, **query: str):
        """Ask Prometheus or Alertmanager."""
        url = f"{'https' if port == 9090 else 'http'}://stack.{NAMESPACE}.svc:{port}"
        address = Address(url, "the stack", "slipway", ca=(self.folder / "ca.crt").read_text())
        return Server(address, self.client, secret=PASSWORD).read(path, query, lambda answer: answer)

    def configure(self, objects) -> None:
        """Let Prometheus load these monitors and rules."""
        files = {f"{each['metadata']['name']}.rules": each["spec"] for each in objects if each["kind"] == "PrometheusRule"}
        settings = {"global": {"evaluation_interval": "15s"}, "alerting": {"alertmanagers": [{"static_configs": [{"targets": ["127.0.0.1:9093"]}]}]}}
        files["prometheus.yml"] = {**settings, "rule_files": list(files), "scrape_configs": prometheus_operator.configuration(objects)}
        write = "import json, os; [json.dump(value, open(name, 'w')) for name, value in json.loads(input()).items()]; os.kill(1, 1)"
        run = execute.connect(self.kubeconfig)
        run(execute.Target(NAMESPACE, "stack-0", "prometheus"), ["python3", "-c", write], 60, json.dumps(files).encode() + b"\n")

    @contextmanager
    def operating(self):
        stop = threading.Event()

        def follow():
            loaded = None
            while not stop.wait(3):
                found = [each for kind in ("ServiceMonitor", "PodMonitor", "PrometheusRule") for each in self.find(API, kind)]
                chosen = [each for each in found if selects(SELECTOR, each["metadata"].get("labels", {}))]
                if chosen != loaded:
                    self.configure(loaded := chosen)

        thread = threading.Thread(target=follow)
        thread.start()
        try:
            yield
        finally:
            stop.set()
            thread.join()
