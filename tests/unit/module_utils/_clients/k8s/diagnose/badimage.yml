---
# yamllint disable rule:line-length
# Seen on a cluster (Kubernetes 1.35, containerd 1.6), cut to what decides.
expect:
  object: Pod apply-a/hello-8546f669d8-8mdbl
  reason: ImageUnauthorized
  message: 'image localhost:5001/nothing@sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa cannot be pulled: the registry
    refused the credentials (unauthorized)'
  container: app
objects:
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: hello
      namespace: apply-a
      uid: 609bdf4e-0b6f-432b-baaf-5d7b9eef4515
      generation: 38
      creationTimestamp: '2026-11-21T12:50:46Z'
      annotations:
        deployment.kubernetes.io/revision: '38'
    spec:
      replicas: 1
    status:
      observedGeneration: 38
      replicas: 2
      updatedReplicas: 1
      readyReplicas: 1
      availableReplicas: 1
      unavailableReplicas: 1
      terminatingReplicas: 1
      conditions:
        - type: Available
          status: 'True'
          lastUpdateTime: '2026-11-21T12:54:58Z'
          lastTransitionTime: '2026-11-21T12:54:58Z'
          reason: MinimumReplicasAvailable
          message: Deployment has minimum availability.
        - type: Progressing
          status: 'True'
          lastUpdateTime: '2026-11-21T13:00:43Z'
          lastTransitionTime: '2026-11-21T12:50:46Z'
          reason: ReplicaSetUpdated
          message: ReplicaSet "hello-8546f669d8" is progressing.
pods:
  - apiVersion: v1
    kind: Pod
    metadata:
      name: hello-8546f669d8-8mdbl
      namespace: apply-a
      uid: 2c64632c-4758-4fa7-bd6f-a4ae3ccc9a95
      generation: 1
      creationTimestamp: '2026-11-21T13:00:43Z'
      labels:
        app: hello
        pod-template-hash: 8546f669d8
        topology.kubernetes.io/zone: local-a
      ownerReferences:
        - kind: ReplicaSet
          name: hello-8546f669d8
          uid: a589795d-5ef6-4825-bfc6-e2a272c335fb
    spec:
      containers:
        - name: app
          image: localhost:5001/nothing@sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
          command:
            - httpd
            - -f
            - -p
            - '8080'
            - -h
            - /www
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
      phase: Pending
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
              reason: ErrImagePull
              message: 'failed to pull and unpack image "localhost:5001/nothing@sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa":
                failed to resolve reference "localhost:5001/nothing@sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa":
                pulling from host slipway-local-registry:5002 failed with status code [manifests sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa]:
                401 Unauthorized'
          lastState: {}
          ready: false
          restartCount: 0
          image: localhost:5001/nothing@sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
          imageID: ''
          started: false
replica_sets:
  - apiVersion: apps/v1
    kind: ReplicaSet
    metadata:
      name: hello-8546f669d8
      namespace: apply-a
      uid: a589795d-5ef6-4825-bfc6-e2a272c335fb
      generation: 1
      creationTimestamp: '2026-11-21T13:00:43Z'
      annotations:
        deployment.kubernetes.io/desired-replicas: '1'
        deployment.kubernetes.io/max-replicas: '2'
        deployment.kubernetes.io/revision: '38'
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
      name: hello-8546f669d8-8mdbl.18ea10f47a9c33b8
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-8546f669d8-8mdbl
      uid: 2c64632c-4758-4fa7-bd6f-a4ae3ccc9a95
    reason: Scheduled
    message: Successfully assigned apply-a/hello-8546f669d8-8mdbl to slipway-local-worker
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:00:43Z'
    lastTimestamp: '2026-11-21T13:00:43Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-8546f669d8-8mdbl.18ea10f497a27adf
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-8546f669d8-8mdbl
      uid: 2c64632c-4758-4fa7-bd6f-a4ae3ccc9a95
      fieldPath: spec.containers{app}
    reason: Pulling
    message: Pulling image "localhost:5001/nothing@sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:00:44Z'
    lastTimestamp: '2026-11-21T13:00:44Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-8546f669d8-8mdbl.18ea10f4993589b6
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-8546f669d8-8mdbl
      uid: 2c64632c-4758-4fa7-bd6f-a4ae3ccc9a95
      fieldPath: spec.containers{app}
    reason: Failed
    message: 'Failed to pull image "localhost:5001/nothing@sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa": failed to
      pull and unpack image "localhost:5001/nothing@sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa": failed to resolve
      reference "localhost:5001/nothing@sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa": pulling from host slipway-local-registry:5002
      failed with status code [manifests sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa]: 401 Unauthorized'
    type: Warning
    count: 1
    firstTimestamp: '2026-11-21T13:00:44Z'
    lastTimestamp: '2026-11-21T13:00:44Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-8546f669d8-8mdbl.18ea10f4993776ac
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-8546f669d8-8mdbl
      uid: 2c64632c-4758-4fa7-bd6f-a4ae3ccc9a95
      fieldPath: spec.containers{app}
    reason: Failed
    message: 'Error: ErrImagePull'
    type: Warning
    count: 1
    firstTimestamp: '2026-11-21T13:00:44Z'
    lastTimestamp: '2026-11-21T13:00:44Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-8546f669d8-8mdbl.18ea10f4c747b056
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-8546f669d8-8mdbl
      uid: 2c64632c-4758-4fa7-bd6f-a4ae3ccc9a95
      fieldPath: spec.containers{app}
    reason: BackOff
    message: Back-off pulling image "localhost:5001/nothing@sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:00:44Z'
    lastTimestamp: '2026-11-21T13:00:44Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-8546f669d8-8mdbl.18ea10f4c748b00f
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-8546f669d8-8mdbl
      uid: 2c64632c-4758-4fa7-bd6f-a4ae3ccc9a95
      fieldPath: spec.containers{app}
    reason: Failed
    message: 'Error: ImagePullBackOff'
    type: Warning
    count: 1
    firstTimestamp: '2026-11-21T13:00:44Z'
    lastTimestamp: '2026-11-21T13:00:44Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-8546f669d8.18ea10f473572d4e
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-8546f669d8
      uid: a589795d-5ef6-4825-bfc6-e2a272c335fb
    reason: SuccessfulCreate
    message: 'Created pod: hello-8546f669d8-8mdbl'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:00:43Z'
    lastTimestamp: '2026-11-21T13:00:43Z'
