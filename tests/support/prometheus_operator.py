# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Prometheus operator for tests: its published schemas, the files that it writes for Prometheus, and promtool to check them."""

from __future__ import annotations

import functools
import re
import subprocess
from collections.abc import Iterable
from pathlib import Path
from typing import Any

import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import fetch
from ansible_collections.slipway.platform.plugins.module_utils._images.go import go
from support.relabelling import META

Config = dict[str, Any]

_KINDS = {"ServiceMonitor": ("endpoints", "endpoints"), "PodMonitor": ("podMetricsEndpoints", "pod")}
_SETTINGS = {"interval": "scrape_interval", "path": "metrics_path", "scheme": "scheme", "honorLabels": "honor_labels"}


@functools.cache
def definitions(*kinds: str) -> list[Config]:
    """The CustomResourceDefinitions from the operator's Go module; without ``kinds``, those of monitors and rules."""
    module = go.module_folder(go.find(build_cache.cache_dir()), Path(__file__).with_name("operator"), "github.com/prometheus-operator/prometheus-operator")
    plurals = [re.sub("ss$", "ses", f"{kind.lower()}s") for kind in kinds or (*_KINDS, "PrometheusRule")]
    return [yaml.load((module / f"example/prometheus-operator-crd/monitoring.coreos.com_{name}.yaml").read_text(), yaml.CSafeLoader) for name in plurals]


def promtool(*arguments: str | Path) -> subprocess.CompletedProcess[str]:
    program = fetch.program("promtool", build_cache.cache_dir(), Ticker(print))
    return subprocess.run([program, *arguments], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=300, check=False)


def configuration(objects: Iterable[Config]) -> list[Config]:
    """The scrape jobs for the monitors among these objects, as in pkg/prometheus/promcfg.go of the operator. It knows only the keys that we write."""
    return [_job(each, number, endpoint) for each in objects if each["kind"] in _KINDS for number, endpoint in enumerate(each["spec"][_KINDS[each["kind"]][0]])]


def _job(monitor: Config, number: int, endpoint: Config) -> Config:
    kind, spec, name = monitor["kind"], monitor["spec"], "{namespace}/{name}".format(**monitor["metadata"])
    assert not spec["selector"]
    assert set(endpoint) <= {*_SETTINGS, "relabelings", "metricRelabelings"}
    copied = {"namespace": "namespace", "pod": "pod_name", "container": "pod_container_name"}
    copied |= {"service": "service_name", "job": "service_name"} if kind == "ServiceMonitor" else {}
    added = [
        {"action": "drop", "source_labels": [f"{META}pod_phase"], "regex": "(Failed|Succeeded)"},
        {"target_label": "job", "replacement": name},
        *({"source_labels": [META + source], "target_label": label} for label, source in copied.items()),
    ]
    return {
        "job_name": f"{kind[0].lower()}{kind[1:]}/{name}/{number}",
        "kubernetes_sd_configs": [{"role": _KINDS[kind][1], "namespaces": {"names": spec["namespaceSelector"]["matchNames"]}}],
        **{ours: endpoint[theirs] for theirs, ours in _SETTINGS.items() if theirs in endpoint},
        "sample_limit": spec["sampleLimit"],
        "label_limit": spec["labelLimit"],
        "relabel_configs": [*added, *map(_relabeling, endpoint["relabelings"])],
        "metric_relabel_configs": [_relabeling(rule) for rule in endpoint.get("metricRelabelings", ())],
    }


def _relabeling(rule: Config) -> Config:
    return {{"sourceLabels": "source_labels", "targetLabel": "target_label"}.get(key, key): value for key, value in rule.items()}
