---
# yamllint disable rule:line-length
# Seen on a cluster (Kubernetes 1.35, containerd 1.6), cut to what decides.
expect:
  object: Pod apply-a/hello-9944c77c6-4vn9l
  reason: ContainerCannotRun
  message: 'cannot be started: failed to create containerd task: failed to create shim task: OCI runtime create failed: runc create failed: unable
    to start container process: exec: "/bin/nosuch": stat /bin/nosuch: no such file or directory: unknown'
  container: app
objects:
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: hello
      namespace: apply-a
      uid: 609bdf4e-0b6f-432b-baaf-5d7b9eef4515
      generation: 48
      creationTimestamp: '2026-11-21T12:50:46Z'
      annotations:
        deployment.kubernetes.io/revision: '48'
    spec:
      replicas: 1
    status:
      observedGeneration: 48
      replicas: 2
      updatedReplicas: 1
      readyReplicas: 1
      availableReplicas: 1
      unavailableReplicas: 1
      terminatingReplicas: 0
      conditions:
        - type: Available
          status: 'True'
          lastUpdateTime: '2026-11-21T13:01:29Z'
          lastTransitionTime: '2026-11-21T13:01:29Z'
          reason: MinimumReplicasAvailable
          message: Deployment has minimum availability.
        - type: Progressing
          status: 'True'
          lastUpdateTime: '2026-11-21T13:01:30Z'
          lastTransitionTime: '2026-11-21T12:50:46Z'
          reason: ReplicaSetUpdated
          message: ReplicaSet "hello-9944c77c6" is progressing.
pods:
  - apiVersion: v1
    kind: Pod
    metadata:
      name: hello-9944c77c6-4vn9l
      namespace: apply-a
      uid: 069a1e8a-03db-43d8-abe1-b39141d3580b
      generation: 1
      creationTimestamp: '2026-11-21T13:01:30Z'
      labels:
        app: hello
        pod-template-hash: 9944c77c6
        topology.kubernetes.io/zone: local-a
      ownerReferences:
        - kind: ReplicaSet
          name: hello-9944c77c6
          uid: eaa39c83-a90a-441d-a002-56dddfa1492a
    spec:
      containers:
        - name: app
          image: localhost/apply-test:1
          command:
            - /bin/nosuch
          ports:
            - name: http
              containerPort: 8080
              protocol: TCP
          resources:
            limits:
              memory: 32Mi
            requests:
              cpu: 10m
              memory: 16Mi
          readinessProbe:
            httpGet:
              path: /index.html
              port: http
              scheme: HTTP
            timeoutSeconds: 1
            periodSeconds: 1
            successThreshold: 1
            failureThreshold: 3
          imagePullPolicy: IfNotPresent
      restartPolicy: Always
      terminationGracePeriodSeconds: 1
      serviceAccountName: default
      securityContext: {}
    status:
      observedGeneration: 1
      phase: Running
      conditions:
        - type: PodReadyToStartContainers
          status: 'True'
        - type: Initialized
          status: 'True'
        - type: Ready
          status: 'False'
          reason: ContainersNotReady
          message: 'containers with unready status: [app]'
        - type: ContainersReady
          status: 'False'
          reason: ContainersNotReady
          message: 'containers with unready status: [app]'
        - type: PodScheduled
          status: 'True'
      containerStatuses:
        - name: app
          state:
            waiting:
              reason: CrashLoopBackOff
              message: back-off 10s restarting failed container=app pod=hello-9944c77c6-4vn9l_apply-a(069a1e8a-03db-43d8-abe1-b39141d3580b)
          lastState:
            terminated:
              exitCode: 128
              reason: StartError
              message: 'failed to create containerd task: failed to create shim task: OCI runtime create failed: runc create failed: unable to
                start container process: exec: "/bin/nosuch": stat /bin/nosuch: no such file or directory: unknown'
              startedAt: '1970-01-01T00:00:00Z'
              finishedAt: '2026-11-21T13:01:32Z'
              containerID: containerd://c50ba644f80d5b32184bfae30452cd9530361366e8369ebfbd4f756729380d3c
          ready: false
          restartCount: 1
          image: localhost/apply-test:1
          imageID: sha256:a2cd149a0f365c9f21c02af4ce090ba59367b220ee6370f74d69d296cf468604
          containerID: containerd://c50ba644f80d5b32184bfae30452cd9530361366e8369ebfbd4f756729380d3c
          started: false
replica_sets:
  - apiVersion: apps/v1
    kind: ReplicaSet
    metadata:
      name: hello-9944c77c6
      namespace: apply-a
      uid: eaa39c83-a90a-441d-a002-56dddfa1492a
      generation: 1
      creationTimestamp: '2026-11-21T13:01:30Z'
      annotations:
        deployment.kubernetes.io/desired-replicas: '1'
        deployment.kubernetes.io/max-replicas: '2'
        deployment.kubernetes.io/revision: '48'
      ownerReferences:
        - apiVersion: apps/v1
          kind: Deployment
          name: hello
          uid: 609bdf4e-0b6f-432b-baaf-5d7b9eef4515
          controller: true
          blockOwnerDeletion: true
    spec:
      replicas: 1
    status:
      replicas: 1
      fullyLabeledReplicas: 1
      terminatingReplicas: 0
      observedGeneration: 1
  - apiVersion: apps/v1
    kind: ReplicaSet
    metadata:
      name: hello-56c899b7d7
      namespace: apply-a
      uid: f018cbcf-6248-49fb-8f41-1b03002332b8
      generation: 4
      creationTimestamp: '2026-11-21T12:54:26Z'
      annotations:
        deployment.kubernetes.io/desired-replicas: '2'
        deployment.kubernetes.io/max-replicas: '3'
        deployment.kubernetes.io/revision: '34'
      ownerReferences:
        - apiVersion: apps/v1
          kind: Deployment
          name: hello
          uid: 609bdf4e-0b6f-432b-baaf-5d7b9eef4515
          controller: true
          blockOwnerDeletion: true
    spec:
      replicas: 0
    status:
      replicas: 0
      terminatingReplicas: 0
      observedGeneration: 4
events:
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-56c899b7d7.18ea109cc48bc0a2
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-56c899b7d7
      uid: f018cbcf-6248-49fb-8f41-1b03002332b8
    reason: SuccessfulCreate
    message: 'Created pod: hello-56c899b7d7-xzhrz'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T12:54:26Z'
    lastTimestamp: '2026-11-21T12:54:26Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-56c899b7d7.18ea109ec34dc701
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-56c899b7d7
      uid: f018cbcf-6248-49fb-8f41-1b03002332b8
    reason: SuccessfulCreate
    message: 'Created pod: hello-56c899b7d7-xzsrt'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T12:54:35Z'
    lastTimestamp: '2026-11-21T12:54:35Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-56c899b7d7.18ea109ec96814f6
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-56c899b7d7
      uid: f018cbcf-6248-49fb-8f41-1b03002332b8
    reason: SuccessfulDelete
    message: 'Deleted pod: hello-56c899b7d7-xzsrt'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T12:54:35Z'
    lastTimestamp: '2026-11-21T12:54:35Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-56c899b7d7.18ea109f32a8aa53
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-56c899b7d7
      uid: f018cbcf-6248-49fb-8f41-1b03002332b8
    reason: SuccessfulDelete
    message: 'Deleted pod: hello-56c899b7d7-xzhrz'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T12:54:37Z'
    lastTimestamp: '2026-11-21T12:54:37Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-9944c77c6-4vn9l.18ea10ff5a2a5bd6
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-9944c77c6-4vn9l
      uid: 069a1e8a-03db-43d8-abe1-b39141d3580b
    reason: Scheduled
    message: Successfully assigned apply-a/hello-9944c77c6-4vn9l to slipway-local-worker
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:01:30Z'
    lastTimestamp: '2026-11-21T13:01:30Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-9944c77c6-4vn9l.18ea10ff95d6b906
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-9944c77c6-4vn9l
      uid: 069a1e8a-03db-43d8-abe1-b39141d3580b
      fieldPath: spec.containers{app}
    reason: Pulled
    message: Container image "localhost/apply-test:1" already present on machine and can be accessed by the pod
    type: Normal
    count: 2
    firstTimestamp: '2026-11-21T13:01:31Z'
    lastTimestamp: '2026-11-21T13:01:32Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-9944c77c6-4vn9l.18ea10ff99e23827
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-9944c77c6-4vn9l
      uid: 069a1e8a-03db-43d8-abe1-b39141d3580b
      fieldPath: spec.containers{app}
    reason: Created
    message: Container created
    type: Normal
    count: 2
    firstTimestamp: '2026-11-21T13:01:31Z'
    lastTimestamp: '2026-11-21T13:01:32Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-9944c77c6-4vn9l.18ea10ffb3bc13c6
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-9944c77c6-4vn9l
      uid: 069a1e8a-03db-43d8-abe1-b39141d3580b
      fieldPath: spec.containers{app}
    reason: Failed
    message: 'Error: failed to create containerd task: failed to create shim task: OCI runtime create failed: runc create failed: unable to start
      container process: exec: "/bin/nosuch": stat /bin/nosuch: no such file or directory: unknown'
    type: Warning
    count: 2
    firstTimestamp: '2026-11-21T13:01:31Z'
    lastTimestamp: '2026-11-21T13:01:32Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-9944c77c6-4vn9l.18ea1100129308c4
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-9944c77c6-4vn9l
      uid: 069a1e8a-03db-43d8-abe1-b39141d3580b
      fieldPath: spec.containers{app}
    reason: BackOff
    message: Back-off restarting failed container app in pod hello-9944c77c6-4vn9l_apply-a(069a1e8a-03db-43d8-abe1-b39141d3580b)
    type: Warning
    count: 2
    firstTimestamp: '2026-11-21T13:01:33Z'
    lastTimestamp: '2026-11-21T13:01:34Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-9944c77c6.18ea10ff5a46682f
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-9944c77c6
      uid: eaa39c83-a90a-441d-a002-56dddfa1492a
    reason: SuccessfulCreate
    message: 'Created pod: hello-9944c77c6-4vn9l'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:01:30Z'
    lastTimestamp: '2026-11-21T13:01:30Z'
