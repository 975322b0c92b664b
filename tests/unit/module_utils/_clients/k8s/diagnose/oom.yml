---
# yamllint disable rule:line-length
# Seen on a cluster (Kubernetes 1.35, containerd 1.6), cut to what decides.
expect:
  object: Pod apply-a/hello-798747b6f9-bw27m
  reason: OOMKilled
  message: was killed twice, because it used more memory than its limit of 32Mi
  container: app
objects:
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: hello
      namespace: apply-a
      uid: 609bdf4e-0b6f-432b-baaf-5d7b9eef4515
      generation: 46
      creationTimestamp: '2026-11-21T12:50:46Z'
      annotations:
        deployment.kubernetes.io/revision: '46'
    spec:
      replicas: 1
    status:
      observedGeneration: 46
      replicas: 2
      updatedReplicas: 1
      readyReplicas: 1
      availableReplicas: 1
      unavailableReplicas: 1
      terminatingReplicas: 0
      conditions:
        - type: Available
          status: 'True'
          lastUpdateTime: '2026-11-21T13:01:17Z'
          lastTransitionTime: '2026-11-21T13:01:17Z'
          reason: MinimumReplicasAvailable
          message: Deployment has minimum availability.
        - type: Progressing
          status: 'True'
          lastUpdateTime: '2026-11-21T13:01:19Z'
          lastTransitionTime: '2026-11-21T12:50:46Z'
          reason: ReplicaSetUpdated
          message: ReplicaSet "hello-798747b6f9" is progressing.
pods:
  - apiVersion: v1
    kind: Pod
    metadata:
      name: hello-798747b6f9-bw27m
      namespace: apply-a
      uid: 501d2b68-5e2b-4b82-a41a-9644a199abac
      generation: 1
      creationTimestamp: '2026-11-21T13:01:19Z'
      labels:
        app: hello
        pod-template-hash: 798747b6f9
        topology.kubernetes.io/zone: local-a
      ownerReferences:
        - kind: ReplicaSet
          name: hello-798747b6f9
          uid: d81f8390-89bc-4590-adcd-085caccff3c5
    spec:
      containers:
        - name: app
          image: localhost/apply-test:1
          command:
            - sh
            - -c
            - tail /dev/zero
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
              message: back-off 10s restarting failed container=app pod=hello-798747b6f9-bw27m_apply-a(501d2b68-5e2b-4b82-a41a-9644a199abac)
          lastState:
            terminated:
              exitCode: 137
              reason: OOMKilled
              startedAt: '2026-11-21T13:01:21Z'
              finishedAt: '2026-11-21T13:01:21Z'
              containerID: containerd://72fa0534a1357751edb82ffa424405c4cec7d93d8c8c54b5efc11bc7bf1d3a53
          ready: false
          restartCount: 1
          image: localhost/apply-test:1
          imageID: sha256:a2cd149a0f365c9f21c02af4ce090ba59367b220ee6370f74d69d296cf468604
          containerID: containerd://72fa0534a1357751edb82ffa424405c4cec7d93d8c8c54b5efc11bc7bf1d3a53
          started: false
replica_sets:
  - apiVersion: apps/v1
    kind: ReplicaSet
    metadata:
      name: hello-798747b6f9
      namespace: apply-a
      uid: d81f8390-89bc-4590-adcd-085caccff3c5
      generation: 1
      creationTimestamp: '2026-11-21T13:01:19Z'
      annotations:
        deployment.kubernetes.io/desired-replicas: '1'
        deployment.kubernetes.io/max-replicas: '2'
        deployment.kubernetes.io/revision: '46'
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
      name: hello-798747b6f9-bw27m.18ea10fcd3fc3240
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-798747b6f9-bw27m
      uid: 501d2b68-5e2b-4b82-a41a-9644a199abac
    reason: Scheduled
    message: Successfully assigned apply-a/hello-798747b6f9-bw27m to slipway-local-worker
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:01:19Z'
    lastTimestamp: '2026-11-21T13:01:19Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-798747b6f9-bw27m.18ea10fcfd7c637e
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-798747b6f9-bw27m
      uid: 501d2b68-5e2b-4b82-a41a-9644a199abac
      fieldPath: spec.containers{app}
    reason: Pulled
    message: Container image "localhost/apply-test:1" already present on machine and can be accessed by the pod
    type: Normal
    count: 2
    firstTimestamp: '2026-11-21T13:01:20Z'
    lastTimestamp: '2026-11-21T13:01:21Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-798747b6f9-bw27m.18ea10fd03858c75
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-798747b6f9-bw27m
      uid: 501d2b68-5e2b-4b82-a41a-9644a199abac
      fieldPath: spec.containers{app}
    reason: Created
    message: Container created
    type: Normal
    count: 2
    firstTimestamp: '2026-11-21T13:01:20Z'
    lastTimestamp: '2026-11-21T13:01:21Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-798747b6f9-bw27m.18ea10fd170b1a6f
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-798747b6f9-bw27m
      uid: 501d2b68-5e2b-4b82-a41a-9644a199abac
      fieldPath: spec.containers{app}
    reason: Started
    message: Container started
    type: Normal
    count: 2
    firstTimestamp: '2026-11-21T13:01:20Z'
    lastTimestamp: '2026-11-21T13:01:21Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-798747b6f9-bw27m.18ea10fd7c03580e
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-798747b6f9-bw27m
      uid: 501d2b68-5e2b-4b82-a41a-9644a199abac
      fieldPath: spec.containers{app}
    reason: BackOff
    message: Back-off restarting failed container app in pod hello-798747b6f9-bw27m_apply-a(501d2b68-5e2b-4b82-a41a-9644a199abac)
    type: Warning
    count: 3
    firstTimestamp: '2026-11-21T13:01:22Z'
    lastTimestamp: '2026-11-21T13:01:24Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-798747b6f9.18ea10fcd2650306
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-798747b6f9
      uid: d81f8390-89bc-4590-adcd-085caccff3c5
    reason: SuccessfulCreate
    message: 'Created pod: hello-798747b6f9-bw27m'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:01:19Z'
    lastTimestamp: '2026-11-21T13:01:19Z'
