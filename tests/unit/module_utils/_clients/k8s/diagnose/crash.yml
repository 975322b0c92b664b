---
# yamllint disable rule:line-length
# Seen on a cluster (Kubernetes 1.35, containerd 1.6), cut to what decides.
expect:
  object: Pod apply-a/hello-58898fb67f-q6qt9
  reason: CrashLoop
  message: ended twice, last with exit code 3
  container: app
objects:
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: hello
      namespace: apply-a
      uid: 609bdf4e-0b6f-432b-baaf-5d7b9eef4515
      generation: 44
      creationTimestamp: '2026-11-21T12:50:46Z'
      annotations:
        deployment.kubernetes.io/revision: '44'
    spec:
      replicas: 1
    status:
      observedGeneration: 44
      replicas: 2
      updatedReplicas: 1
      readyReplicas: 1
      availableReplicas: 1
      unavailableReplicas: 1
      terminatingReplicas: 0
      conditions:
        - type: Available
          status: 'True'
          lastUpdateTime: '2026-11-21T13:01:07Z'
          lastTransitionTime: '2026-11-21T13:01:07Z'
          reason: MinimumReplicasAvailable
          message: Deployment has minimum availability.
        - type: Progressing
          status: 'True'
          lastUpdateTime: '2026-11-21T13:01:08Z'
          lastTransitionTime: '2026-11-21T12:50:46Z'
          reason: ReplicaSetUpdated
          message: ReplicaSet "hello-58898fb67f" is progressing.
pods:
  - apiVersion: v1
    kind: Pod
    metadata:
      name: hello-58898fb67f-q6qt9
      namespace: apply-a
      uid: d1783e31-09e1-4436-a86d-d4c82288a3fe
      generation: 1
      creationTimestamp: '2026-11-21T13:01:08Z'
      labels:
        app: hello
        pod-template-hash: 58898fb67f
        topology.kubernetes.io/zone: local-a
      ownerReferences:
        - kind: ReplicaSet
          name: hello-58898fb67f
          uid: 4b53b553-951d-49d8-a7e8-e1dc3988b0a4
    spec:
      containers:
        - name: app
          image: localhost/apply-test:1
          command:
            - sh
            - -c
            - 'echo starting; echo ''KeyError: DATABASE_URL''; exit 3'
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
              message: back-off 10s restarting failed container=app pod=hello-58898fb67f-q6qt9_apply-a(d1783e31-09e1-4436-a86d-d4c82288a3fe)
          lastState:
            terminated:
              exitCode: 3
              reason: Error
              startedAt: '2026-11-21T13:01:09Z'
              finishedAt: '2026-11-21T13:01:09Z'
              containerID: containerd://2aef7ba4af1dd5f61b9e92c66e6c7075c1385ac826a8ce6b36482ffd9e25e02e
          ready: false
          restartCount: 1
          image: localhost/apply-test:1
          imageID: sha256:a2cd149a0f365c9f21c02af4ce090ba59367b220ee6370f74d69d296cf468604
          containerID: containerd://2aef7ba4af1dd5f61b9e92c66e6c7075c1385ac826a8ce6b36482ffd9e25e02e
          started: false
replica_sets:
  - apiVersion: apps/v1
    kind: ReplicaSet
    metadata:
      name: hello-58898fb67f
      namespace: apply-a
      uid: 4b53b553-951d-49d8-a7e8-e1dc3988b0a4
      generation: 1
      creationTimestamp: '2026-11-21T13:01:08Z'
      annotations:
        deployment.kubernetes.io/desired-replicas: '1'
        deployment.kubernetes.io/max-replicas: '2'
        deployment.kubernetes.io/revision: '44'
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
      name: hello-58898fb67f-q6qt9.18ea10fa373da918
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-58898fb67f-q6qt9
      uid: d1783e31-09e1-4436-a86d-d4c82288a3fe
    reason: Scheduled
    message: Successfully assigned apply-a/hello-58898fb67f-q6qt9 to slipway-local-worker
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:01:08Z'
    lastTimestamp: '2026-11-21T13:01:08Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-58898fb67f-q6qt9.18ea10fa541cac25
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-58898fb67f-q6qt9
      uid: d1783e31-09e1-4436-a86d-d4c82288a3fe
      fieldPath: spec.containers{app}
    reason: Pulled
    message: Container image "localhost/apply-test:1" already present on machine and can be accessed by the pod
    type: Normal
    count: 2
    firstTimestamp: '2026-11-21T13:01:08Z'
    lastTimestamp: '2026-11-21T13:01:09Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-58898fb67f-q6qt9.18ea10fa562b3480
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-58898fb67f-q6qt9
      uid: d1783e31-09e1-4436-a86d-d4c82288a3fe
      fieldPath: spec.containers{app}
    reason: Created
    message: Container created
    type: Normal
    count: 2
    firstTimestamp: '2026-11-21T13:01:08Z'
    lastTimestamp: '2026-11-21T13:01:09Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-58898fb67f-q6qt9.18ea10fa60261167
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-58898fb67f-q6qt9
      uid: d1783e31-09e1-4436-a86d-d4c82288a3fe
      fieldPath: spec.containers{app}
    reason: Started
    message: Container started
    type: Normal
    count: 2
    firstTimestamp: '2026-11-21T13:01:09Z'
    lastTimestamp: '2026-11-21T13:01:09Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-58898fb67f-q6qt9.18ea10faabf8c80e
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-58898fb67f-q6qt9
      uid: d1783e31-09e1-4436-a86d-d4c82288a3fe
      fieldPath: spec.containers{app}
    reason: BackOff
    message: Back-off restarting failed container app in pod hello-58898fb67f-q6qt9_apply-a(d1783e31-09e1-4436-a86d-d4c82288a3fe)
    type: Warning
    count: 3
    firstTimestamp: '2026-11-21T13:01:10Z'
    lastTimestamp: '2026-11-21T13:01:12Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-58898fb67f.18ea10fa3646b75a
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-58898fb67f
      uid: 4b53b553-951d-49d8-a7e8-e1dc3988b0a4
    reason: SuccessfulCreate
    message: 'Created pod: hello-58898fb67f-q6qt9'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:01:08Z'
    lastTimestamp: '2026-11-21T13:01:08Z'
