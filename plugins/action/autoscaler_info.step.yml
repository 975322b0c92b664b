---
# The options of the private step in autoscaler_info.py.
description:
  - Finds the HorizontalPodAutoscalers that scale by processor time or memory in a cluster that does not serve these
    metrics. A warning names them and the remedy.
  - If the cluster can't be asked, the step warns of that and does not fail.
check_mode: Only reads.
extends_documentation_fragment: [slipway.platform.cluster]
options:
  namespace:
    description: >-
      Namespace of the services. The step looks only there if it may not list the autoscalers of all namespaces.
    type: str
    required: true
  services:
    description: >-
      Services as M(slipway.platform.score_info) returns them. Their autoscalers count even if the cluster does not have
      them yet.
    type: dict
    default: {}
  cluster_provider:
    description: Provider of the cluster, for the remedy.
    type: str
    choices: [kind, eks, existing]
    default: existing
  profile:
    description: Profile of the role observability, for the remedy.
    type: str
    choices: ["off", minimal, full]
    default: "off"
