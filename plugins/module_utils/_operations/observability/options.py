# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The argument specifications of observability_config and cloudwatch_config."""

from __future__ import annotations

from typing import Any

RECEIVER: dict[str, Any] = {
    "name": {"type": "str", "required": True},
    "type": {"type": "str", "required": True, "choices": ["webhook", "email", "pagerduty"]},
    "severities": {"type": "list", "elements": "str", "choices": ["page", "ticket"], "default": ["page", "ticket"]},
    "heartbeat": {"type": "bool", "default": False},
    "url": {"type": "str"},
    "to": {"type": "str"},
    "from": {"type": "str"},
    "smarthost": {"type": "str"},
    "username": {"type": "str"},
    "secret": {"type": "str", "no_log": False},
    "secret_file": {"type": "path", "no_log": False},
}

_METRICS_SERVER: dict[str, Any] = {
    "source": {"type": "path", "required": True},
    "profile": {"type": "str", "choices": ["minimal", "full"], "default": "minimal"},
    "kubernetes_compiled": {"type": "bool", "default": False},
}

_GRAFANA: dict[str, Any] = {"namespace": {"type": "str", "default": ""}, "labels": {"type": "dict", "default": {"grafana_dashboard": "1"}}}

_STACK: dict[str, Any] = {
    "labels": {"type": "dict", "default": {}},
    "programs": {"type": "list", "elements": "str", "default": ["objects"]},
    "grafana": {"type": "dict", "options": _GRAFANA},
}

OPTIONS: dict[str, Any] = {
    "environment": {"type": "str", "required": True},
    "namespace": {"type": "str", "required": True},
    "services": {"type": "dict", "default": {}},
    "metrics": {"type": "dict", "default": {}},
    "backups": {"type": "dict", "default": {}},
    "sleeps": {"type": "bool", "default": False},
    "kubeconfig": {"type": "path"},
    "hostnames": {"type": "list", "elements": "str", "default": []},
    "gateway_address": {"type": "str", "default": ""},
    "receivers": {"type": "list", "elements": "dict", "default": [], "options": RECEIVER},
    "monitoring_namespace": {"type": "str", "default": "observability"},
    "watched": {"type": "list", "elements": "str", "default": []},
    "verify_kubelets": {"type": "bool", "default": False},
    "sample_limit": {"type": "int", "default": 5000},
    "metrics_server": {"type": "dict", "options": _METRICS_SERVER},
    "stack": {"type": "dict", "options": _STACK},
}

_ADDRESS: dict[str, Any] = {
    **{key: {"type": "str"} for key in ("url", "username", "header", "tenant")},
    **{key: RECEIVER[key] for key in ("secret", "secret_file")},
    "ca_file": {"type": "path"},
}

OBSERVABILITY_STACK_INFO: dict[str, Any] = {
    "kubeconfig": OPTIONS["kubeconfig"],
    "namespace": OPTIONS["monitoring_namespace"],
    "store_namespace": {"type": "str", "default": "slipway-secrets"},
    "secret_files": {"type": "dict", "default": {}, "no_log": False},
    "services": OPTIONS["services"],
    "prometheus": {"type": "dict", "options": {**_ADDRESS, "namespace": {"type": "str", "default": "monitoring"}, "labels": {"type": "dict"}}},
    **{name: {"type": "dict", "options": _ADDRESS} for name in ("loki", "otlp", "jaeger")},
    "grafana": _STACK["grafana"],
    "targets": {"type": "list", "elements": "dict"},
    "timeout": {"type": "int", "default": 300},
}

_TOLERATION: dict[str, Any] = {
    "key": {"type": "str", "no_log": False},
    "operator": {"type": "str", "choices": ["Equal", "Exists"], "default": "Equal"},
    "value": {"type": "str"},
    "effect": {"type": "str", "choices": ["NoSchedule", "PreferNoSchedule", "NoExecute"]},
    "tolerationSeconds": {"type": "int"},
}

OBSERVABILITY_CLUSTER_INFO: dict[str, Any] = {
    "kubeconfig": {"type": "path", "required": True},
    "namespace": OPTIONS["monitoring_namespace"],
    "owner": {"type": "str", "default": ""},
    "stores": {"type": "list", "elements": "str", "default": []},
    "storage_class": {"type": "str", "default": ""},
    "own_class": {"type": "str", "default": ""},
    "grows": {"type": "bool", "default": False},
    "node_selector": {"type": "dict", "default": {}},
    "tolerations": {"type": "list", "elements": "dict", "default": [], "options": _TOLERATION},
}

AUTOSCALER_INFO: dict[str, Any] = {
    "kubeconfig": {"type": "path", "required": True},
    "namespace": {"type": "str", "required": True},
    "services": OPTIONS["services"],
    "cluster_provider": {"type": "str", "choices": ["kind", "eks", "existing"], "default": "existing"},
    "profile": {"type": "str", "choices": ["off", "minimal", "full"], "default": "off"},
}

SERVICE_RULES_INFO: dict[str, Any] = {"services": OPTIONS["services"], "vmalert": {"type": "path"}}

CLOUDWATCH_CONFIG: dict[str, Any] = {
    "cluster": {"type": "str", "required": True},
    "namespaces": {"type": "list", "elements": "str", "default": []},
    "namespace": {"type": "str", "default": ""},
    "load_balancer": {"type": "str", "default": ""},
    "certificate": {"type": "str", "default": ""},
    "database": {"type": "dict", "default": {}},
    "backups": OPTIONS["backups"],
    "services": {"type": "dict", "default": {}},
    "receivers": OPTIONS["receivers"],
}
