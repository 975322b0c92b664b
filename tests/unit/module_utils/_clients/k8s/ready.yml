# Objects as a cluster shows them, cut to what decides, each with the verdict that is expected of it.
- name: a deployment that rolled out
  state: ready
  object:
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: d, generation: 2}
    spec: {replicas: 2}
    status: {observedGeneration: 2, replicas: 2, updatedReplicas: 2, readyReplicas: 2, availableReplicas: 2}
- name: a deployment whose change nobody has seen
  state: waiting
  progress: starting
  object:
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: d, generation: 3}
    spec: {replicas: 2}
    status: {observedGeneration: 2, replicas: 2, updatedReplicas: 2, readyReplicas: 2, availableReplicas: 2}
- name: a deployment without status
  state: waiting
  object: {apiVersion: apps/v1, kind: Deployment, metadata: {name: d, generation: 1}, spec: {replicas: 1}}
- name: a deployment halfway
  state: waiting
  progress: 1/2 ready
  object:
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: d, generation: 2}
    spec: {replicas: 2}
    status: {observedGeneration: 2, replicas: 3, updatedReplicas: 1, readyReplicas: 3, availableReplicas: 3}
- name: a deployment whose old pods still run
  state: waiting
  progress: 1/2 ready
  object:
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: d, generation: 2}
    spec: {replicas: 2}
    status: {observedGeneration: 2, replicas: 3, updatedReplicas: 2, readyReplicas: 3, availableReplicas: 3}
- name: a deployment that is ready but not long enough (minReadySeconds)
  state: waiting
  object:
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: d, generation: 2}
    spec: {replicas: 2, minReadySeconds: 2}
    status: {observedGeneration: 2, replicas: 2, updatedReplicas: 2, readyReplicas: 2, availableReplicas: 1}
- name: a deployment of no replicas
  state: ready
  object: {apiVersion: apps/v1, kind: Deployment, metadata: {name: d, generation: 1}, spec: {replicas: 0}, status: {observedGeneration: 1}}
- name: a deployment past its deadline
  state: failed
  reason: ProgressDeadlineExceeded
  object:
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: d, generation: 2}
    spec: {replicas: 2}
    status:
      observedGeneration: 2
      conditions: [{type: Progressing, status: "False", reason: ProgressDeadlineExceeded, message: ReplicaSet d-1 has timed out progressing.}]
- name: a deployment that still replaces the pods of a version past its deadline
  state: waiting
  reason: replicas of the new version
  object:
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: d, generation: 3}
    spec: {replicas: 1, strategy: {type: Recreate}}
    status:
      observedGeneration: 3
      conditions: [{type: Progressing, status: "False", reason: ProgressDeadlineExceeded, message: ReplicaSet d-1 has timed out progressing.}]
- name: a stateful set that rolled out
  state: ready
  object:
    apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: s, generation: 2}
    spec: {replicas: 1}
    status: {observedGeneration: 2, replicas: 1, readyReplicas: 1, updatedReplicas: 1, currentRevision: s-2, updateRevision: s-2}
- name: a stateful set with a pod of the old version
  state: waiting
  progress: 1/2 ready
  object:
    apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: s, generation: 2}
    spec: {replicas: 2}
    status: {observedGeneration: 2, replicas: 2, readyReplicas: 2, updatedReplicas: 1, currentRevision: s-1, updateRevision: s-2}
- name: a stateful set that is rolled by partition
  state: ready
  object:
    apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: s, generation: 2}
    spec: {replicas: 2, updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 1}}}
    status: {observedGeneration: 2, replicas: 2, readyReplicas: 2, updatedReplicas: 1, currentRevision: s-1, updateRevision: s-2}
- name: a stateful set whose pods somebody else replaces
  state: ready
  object:
    apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: s, generation: 2}
    spec: {replicas: 1, updateStrategy: {type: OnDelete}}
    status: {observedGeneration: 2, replicas: 1, readyReplicas: 1, updatedReplicas: 0, currentRevision: s-1, updateRevision: s-2}
- name: a daemon set on every node
  state: ready
  object:
    apiVersion: apps/v1
    kind: DaemonSet
    metadata: {name: n, generation: 1}
    spec: {}
    status: {observedGeneration: 1, desiredNumberScheduled: 3, updatedNumberScheduled: 3, numberReady: 3}
- name: a daemon set on its way
  state: waiting
  progress: 2/3 ready
  object:
    apiVersion: apps/v1
    kind: DaemonSet
    metadata: {name: n, generation: 1}
    spec: {}
    status: {observedGeneration: 1, desiredNumberScheduled: 3, updatedNumberScheduled: 3, numberReady: 2}
- name: a job that runs
  state: waiting
  object: {apiVersion: batch/v1, kind: Job, metadata: {name: j}, spec: {}, status: {active: 1}}
- name: a job that completed
  state: ready
  object: {apiVersion: batch/v1, kind: Job, metadata: {name: j}, spec: {}, status: {conditions: [{type: Complete, status: "True"}]}}
- name: a job that failed
  state: failed
  reason: "BackoffLimitExceeded: Job has reached the specified backoff limit"
  object:
    apiVersion: batch/v1
    kind: Job
    metadata: {name: j}
    spec: {}
    status: {conditions: [{type: Failed, status: "True", reason: BackoffLimitExceeded, message: Job has reached the specified backoff limit}]}
- name: a job that waits for its start
  state: ready
  object: {apiVersion: batch/v1, kind: Job, metadata: {name: j}, spec: {suspend: true}}
- name: a pod that is ready
  state: ready
  object: {apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {}, status: {phase: Running, conditions: [{type: Ready, status: "True"}]}}
- name: a pod that is not
  state: waiting
  object: {apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {}, status: {phase: Running, conditions: [{type: Ready, status: "False"}]}}
- name: a pod that ended well
  state: ready
  object: {apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {}, status: {phase: Succeeded}}
- name: a pod that ended badly
  state: failed
  reason: Evicted
  object: {apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {}, status: {phase: Failed, reason: Evicted}}
- name: a claim with its volume
  state: ready
  object: {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: c}, spec: {}, status: {phase: Bound}}
- name: a claim without one
  state: waiting
  progress: unbound
  object: {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: c}, spec: {}, status: {phase: Pending}}
- name: a claim whose volume is gone
  state: failed
  object: {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: c}, spec: {}, status: {phase: Lost}}
- name: a namespace
  state: ready
  object: {apiVersion: v1, kind: Namespace, metadata: {name: n}, status: {phase: Active}}
- name: a namespace that goes
  state: waiting
  object: {apiVersion: v1, kind: Namespace, metadata: {name: n}, status: {phase: Terminating}}
- name: a definition that is served
  state: ready
  object:
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: {name: x}
    status: {conditions: [{type: NamesAccepted, status: "True"}, {type: Established, status: "True"}]}
- name: a definition whose name is taken
  state: failed
  reason: PluralConflict
  object:
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: {name: x}
    status: {conditions: [{type: NamesAccepted, status: "False", reason: PluralConflict, message: things is already in use}]}
- name: a service within the cluster
  state: ready
  object: {apiVersion: v1, kind: Service, metadata: {name: s}, spec: {type: ClusterIP}, status: {loadBalancer: {}}}
- name: a service without its load balancer
  state: waiting
  object: {apiVersion: v1, kind: Service, metadata: {name: s}, spec: {type: LoadBalancer}, status: {loadBalancer: {}}}
- name: a service with it
  state: ready
  object: {apiVersion: v1, kind: Service, metadata: {name: s}, spec: {type: LoadBalancer}, status: {loadBalancer: {ingress: [{ip: 192.0.2.1}]}}}
- name: a gateway that is programmed
  state: ready
  object:
    apiVersion: gateway.networking.k8s.io/v1
    kind: Gateway
    metadata: {name: g, generation: 2}
    spec: {}
    status: {conditions: [{type: Programmed, status: "True", observedGeneration: 2}]}
- name: a gateway that was, before the change
  state: waiting
  object:
    apiVersion: gateway.networking.k8s.io/v1
    kind: Gateway
    metadata: {name: g, generation: 3}
    spec: {}
    status: {conditions: [{type: Programmed, status: "True", observedGeneration: 2}]}
- name: a gateway whose change was refused
  state: waiting
  object:
    apiVersion: gateway.networking.k8s.io/v1
    kind: Gateway
    metadata: {name: g, generation: 2}
    spec: {}
    status:
      conditions:
        - {type: Accepted, status: "False", reason: Invalid, observedGeneration: 2}
        - {type: Programmed, status: "True", observedGeneration: 2}
- name: a route that is accepted
  state: ready
  object:
    apiVersion: gateway.networking.k8s.io/v1
    kind: HTTPRoute
    metadata: {name: r, generation: 1}
    spec: {parentRefs: [{name: g}]}
    status:
      parents:
        - parentRef: {name: g}
          conditions: [{type: Accepted, status: "True", observedGeneration: 1}, {type: ResolvedRefs, status: "True", observedGeneration: 1}]
- name: a route that nobody took
  state: waiting
  progress: no gateway
  object:
    apiVersion: gateway.networking.k8s.io/v1
    kind: HTTPRoute
    metadata: {name: r, generation: 1}
    spec: {parentRefs: [{name: g}]}
    status: {parents: []}
- name: a route that has moved to another gateway
  state: ready
  object:
    apiVersion: gateway.networking.k8s.io/v1
    kind: HTTPRoute
    metadata: {name: r, generation: 2}
    spec: {parentRefs: [{name: g, namespace: theirs}]}
    status:
      parents:
        - parentRef: {name: g, namespace: ours}
          conditions: [{type: Accepted, status: "True", observedGeneration: 1}, {type: ResolvedRefs, status: "True", observedGeneration: 1}]
        - parentRef: {name: g, namespace: theirs}
          conditions: [{type: Accepted, status: "True", observedGeneration: 2}, {type: ResolvedRefs, status: "True", observedGeneration: 2}]
- name: a route to nothing
  state: waiting
  reason: "condition ResolvedRefs is not true (BackendNotFound: service hello not found)"
  object:
    apiVersion: gateway.networking.k8s.io/v1
    kind: HTTPRoute
    metadata: {name: r, generation: 1}
    spec: {parentRefs: [{name: g}]}
    status:
      parents:
        - parentRef: {name: g}
          conditions:
            - {type: Accepted, status: "True", observedGeneration: 1}
            - {type: ResolvedRefs, status: "False", observedGeneration: 1, reason: BackendNotFound, message: service hello not found}
- name: a route of OpenShift that the router serves
  state: ready
  object:
    apiVersion: route.openshift.io/v1
    kind: Route
    metadata: {name: r}
    spec: {host: hello.apps.example.com}
    status: {ingress: [{routerName: default, conditions: [{type: Admitted, status: "True"}]}]}
- name: a route of OpenShift that no router has seen
  state: waiting
  progress: no router
  object: {apiVersion: route.openshift.io/v1, kind: Route, metadata: {name: r}, spec: {host: hello.apps.example.com}}
- name: a route of OpenShift that was admitted with its former host
  state: waiting
  progress: no router
  object:
    apiVersion: route.openshift.io/v1
    kind: Route
    metadata: {name: r}
    spec: {host: new.apps.example.com}
    status: {ingress: [{host: old.apps.example.com, conditions: [{type: Admitted, status: "True"}]}]}
- name: a route of OpenShift whose host belongs to another one
  state: waiting
  reason: "condition Admitted is not true (HostAlreadyClaimed: route shop already exposes hello.apps.example.com)"
  object:
    apiVersion: route.openshift.io/v1
    kind: Route
    metadata: {name: r}
    spec: {host: hello.apps.example.com}
    status:
      ingress:
        - conditions: [{type: Admitted, status: "False", reason: HostAlreadyClaimed, message: route shop already exposes hello.apps.example.com}]
- name: an autoscaler without metrics
  state: ready
  object:
    apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    metadata: {name: h}
    spec: {}
    status: {conditions: [{type: AbleToScale, status: "True"}, {type: ScalingActive, status: "False", reason: FailedGetResourceMetric}]}
- name: an autoscaler without target
  state: waiting
  object:
    apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    metadata: {name: h}
    spec: {}
    status: {conditions: [{type: AbleToScale, status: "False", reason: FailedGetScale, message: deployments hello not found}]}
- name: a kind that nobody judges
  state: ready
  object: {apiVersion: example.com/v1, kind: Deployment, metadata: {name: x, generation: 1}}

- name: external secret, delivered
  state: ready
  object: &external_secret
    apiVersion: external-secrets.io/v1
    kind: ExternalSecret
    metadata: {name: session, namespace: hello, generation: 2}
    status:
      syncedResourceVersion: 2-0a1b
      conditions: [{type: Ready, status: "True", reason: SecretSynced, message: secret synced}]
- name: external secret, of the version before
  state: waiting
  reason: that of the previous specification
  progress: not delivered
  object:
    <<: *external_secret
    metadata: {name: session, namespace: hello, generation: 3}
- name: external secret that may not be read says why
  state: waiting
  reason: "SecretSyncedError: could not get secret data from provider: AccessDeniedException"
  progress: not ready
  object:
    <<: *external_secret
    status:
      conditions:
        - {type: Ready, status: "False", reason: SecretSyncedError, message: "could not get secret data from provider: AccessDeniedException"}
- name: external secret that nobody has looked at
  state: waiting
  reason: condition Ready is not true
  object: {apiVersion: external-secrets.io/v1, kind: ExternalSecret, metadata: {name: session, generation: 1}}
- name: secret store that was tried
  state: ready
  object:
    apiVersion: external-secrets.io/v1
    kind: SecretStore
    metadata: {name: secrets-manager, generation: 1}
    status: {conditions: [{type: Ready, status: "True", reason: Valid, message: store validated}]}
