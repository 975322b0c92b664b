---
# The options of the private step in observability_cluster_info.py.
description:
  - Chooses the StorageClass of each store, and the nodes that can run images from this machine.
  - Fails with all obstacles at once, such as a namespace that others use, a missing StorageClass, or nodes that can't
    run the pods.
check_mode: Only reads.
extends_documentation_fragment: [slipway.platform.cluster, slipway.platform.target]
options:
  namespace:
    description: Namespace of the programs. That of the log agents has the suffix C(-agents).
    type: str
    default: observability
  owner:
    description: >-
      Value that the annotation C(slipway.platform/observes) of these namespaces must have, if they have it. If empty,
      any value will do.
    type: str
    default: ""
  stores:
    description: Names of the StatefulSets that need a volume.
    type: list
    elements: str
    default: []
  storage_class:
    description: >-
      StorageClass of the volumes. If empty, a store keeps its class, and a new one gets the cluster's default.
    type: str
    default: ""
  own_class:
    description: StorageClass that was created with the cluster. It applies if the cluster has no default.
    type: str
    default: ""
  grows:
    description: Whether the cluster starts nodes for pods that wait. Its present nodes then need not suit.
    type: bool
    default: false
  node_selector:
    description: Labels that the nodes of the programs must have.
    type: dict
    default: {}
  tolerations:
    description: Tolerations of the programs.
    type: list
    elements: dict
    default: []
    suboptions:
      key: {description: "Key of the taint. If omitted, all keys.", type: str}
      operator:
        description: With V(Exists) the value does not matter.
        type: str
        choices: [Equal, Exists]
        default: Equal
      value: {description: Value of the taint., type: str}
      effect:
        description: Effect of the taint. If omitted, all effects.
        type: str
        choices: [NoSchedule, PreferNoSchedule, NoExecute]
      tolerationSeconds: {description: Seconds for which a pod stays on a node with the effect V(NoExecute)., type: int}
