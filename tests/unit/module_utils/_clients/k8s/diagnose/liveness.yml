---
# yamllint disable rule:line-length
# Seen on a cluster (Kubernetes 1.35, containerd 1.6), cut to what decides.
expect:
  object: Pod apply-a/hello-68b99f7f95-dkn5n
  reason: LivenessProbeFailed
  message: 'was restarted twice because its liveness probe failed: HTTP probe failed with statuscode: 404'
  container: app
objects:
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: hello
      namespace: apply-a
      uid: 609bdf4e-0b6f-432b-baaf-5d7b9eef4515
      generation: 72
      creationTimestamp: '2026-11-21T12:50:46Z'
      annotations:
        deployment.kubernetes.io/revision: '72'
    spec:
      replicas: 1
    status:
      observedGeneration: 72
      replicas: 2
      updatedReplicas: 1
      readyReplicas: 1
      availableReplicas: 1
      unavailableReplicas: 1
      terminatingReplicas: 0
      conditions:
        - type: Available
          status: 'True'
          lastUpdateTime: '2026-11-21T13:04:02Z'
          lastTransitionTime: '2026-11-21T13:04:02Z'
          reason: MinimumReplicasAvailable
          message: Deployment has minimum availability.
        - type: Progressing
          status: 'True'
          lastUpdateTime: '2026-11-21T13:04:03Z'
          lastTransitionTime: '2026-11-21T12:50:46Z'
          reason: ReplicaSetUpdated
          message: ReplicaSet "hello-68b99f7f95" is progressing.
pods:
  - apiVersion: v1
    kind: Pod
    metadata:
      name: hello-68b99f7f95-dkn5n
      namespace: apply-a
      uid: 4b7c1fbe-4feb-4545-8697-7b47dda09904
      generation: 1
      creationTimestamp: '2026-11-21T13:04:02Z'
      labels:
        app: hello
        pod-template-hash: 68b99f7f95
        topology.kubernetes.io/zone: local-a
      ownerReferences:
        - kind: ReplicaSet
          name: hello-68b99f7f95
          uid: 5d37bff9-bc3b-425b-b87d-7695d6c016e2
    spec:
      containers:
        - name: app
          image: localhost/apply-test:1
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
          livenessProbe:
            httpGet:
              path: /nosuch
              port: http
              scheme: HTTP
            timeoutSeconds: 1
            periodSeconds: 1
            successThreshold: 1
            failureThreshold: 2
          readinessProbe:
            httpGet:
              path: /nosuch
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
            running:
              startedAt: '2026-11-21T13:04:13Z'
          lastState:
            terminated:
              exitCode: 137
              reason: Error
              startedAt: '2026-11-21T13:04:08Z'
              finishedAt: '2026-11-21T13:04:12Z'
              containerID: containerd://b9ca7642e4fe51c8ca52674bdaf840924a170580292c2f9e5b8e8f226bd87dd6
          ready: false
          restartCount: 2
          image: localhost/apply-test:1
          imageID: sha256:a2cd149a0f365c9f21c02af4ce090ba59367b220ee6370f74d69d296cf468604
          containerID: containerd://14082eba257e0e56a5e145fbc23e7a7bdbd06d171fb2f5915b4a7eac3fc33a3d
          started: true
replica_sets:
  - apiVersion: apps/v1
    kind: ReplicaSet
    metadata:
      name: hello-68b99f7f95
      namespace: apply-a
      uid: 5d37bff9-bc3b-425b-b87d-7695d6c016e2
      generation: 1
      creationTimestamp: '2026-11-21T13:04:02Z'
      annotations:
        deployment.kubernetes.io/desired-replicas: '1'
        deployment.kubernetes.io/max-replicas: '2'
        deployment.kubernetes.io/revision: '72'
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
      uid: 57674b25-d0b8-4c35-b307-8ce309f0ac3f
      generation: 4
      creationTimestamp: '2026-11-21T13:03:51Z'
      annotations:
        deployment.kubernetes.io/desired-replicas: '2'
        deployment.kubernetes.io/max-replicas: '3'
        deployment.kubernetes.io/revision: '70'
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
      name: hello-56c899b7d7.18ea11204c9cc3ba
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-56c899b7d7
      uid: 57674b25-d0b8-4c35-b307-8ce309f0ac3f
    reason: SuccessfulCreate
    message: 'Created pod: hello-56c899b7d7-bpwhf'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:03:51Z'
    lastTimestamp: '2026-11-21T13:03:51Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-56c899b7d7.18ea1122533e4e23
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-56c899b7d7
      uid: 57674b25-d0b8-4c35-b307-8ce309f0ac3f
    reason: SuccessfulCreate
    message: 'Created pod: hello-56c899b7d7-hbtvz'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:04:00Z'
    lastTimestamp: '2026-11-21T13:04:00Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-56c899b7d7.18ea112257901c3d
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-56c899b7d7
      uid: 57674b25-d0b8-4c35-b307-8ce309f0ac3f
    reason: SuccessfulDelete
    message: 'Deleted pod: hello-56c899b7d7-hbtvz'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:04:00Z'
    lastTimestamp: '2026-11-21T13:04:00Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-56c899b7d7.18ea1122be915dc4
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-56c899b7d7
      uid: 57674b25-d0b8-4c35-b307-8ce309f0ac3f
    reason: SuccessfulDelete
    message: 'Deleted pod: hello-56c899b7d7-bpwhf'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:04:02Z'
    lastTimestamp: '2026-11-21T13:04:02Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-68b99f7f95-dkn5n.18ea1122e4bcd3d4
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-68b99f7f95-dkn5n
      uid: 4b7c1fbe-4feb-4545-8697-7b47dda09904
    reason: Scheduled
    message: Successfully assigned apply-a/hello-68b99f7f95-dkn5n to slipway-local-worker
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:04:03Z'
    lastTimestamp: '2026-11-21T13:04:03Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-68b99f7f95-dkn5n.18ea112302137ca2
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-68b99f7f95-dkn5n
      uid: 4b7c1fbe-4feb-4545-8697-7b47dda09904
      fieldPath: spec.containers{app}
    reason: Pulled
    message: Container image "localhost/apply-test:1" already present on machine and can be accessed by the pod
    type: Normal
    count: 3
    firstTimestamp: '2026-11-21T13:04:03Z'
    lastTimestamp: '2026-11-21T13:04:13Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-68b99f7f95-dkn5n.18ea112303007e07
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-68b99f7f95-dkn5n
      uid: 4b7c1fbe-4feb-4545-8697-7b47dda09904
      fieldPath: spec.containers{app}
    reason: Created
    message: Container created
    type: Normal
    count: 3
    firstTimestamp: '2026-11-21T13:04:03Z'
    lastTimestamp: '2026-11-21T13:04:13Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-68b99f7f95-dkn5n.18ea11230cc4ba4b
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-68b99f7f95-dkn5n
      uid: 4b7c1fbe-4feb-4545-8697-7b47dda09904
      fieldPath: spec.containers{app}
    reason: Started
    message: Container started
    type: Normal
    count: 3
    firstTimestamp: '2026-11-21T13:04:03Z'
    lastTimestamp: '2026-11-21T13:04:13Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-68b99f7f95-dkn5n.18ea11231942bd43
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-68b99f7f95-dkn5n
      uid: 4b7c1fbe-4feb-4545-8697-7b47dda09904
      fieldPath: spec.containers{app}
    reason: Unhealthy
    message: 'Readiness probe failed: HTTP probe failed with statuscode: 404'
    type: Warning
    count: 17
    firstTimestamp: '2026-11-21T13:04:03Z'
    lastTimestamp: '2026-11-21T13:04:13Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-68b99f7f95-dkn5n.18ea112333c76553
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-68b99f7f95-dkn5n
      uid: 4b7c1fbe-4feb-4545-8697-7b47dda09904
      fieldPath: spec.containers{app}
    reason: Unhealthy
    message: 'Liveness probe failed: HTTP probe failed with statuscode: 404'
    type: Warning
    count: 5
    firstTimestamp: '2026-11-21T13:04:04Z'
    lastTimestamp: '2026-11-21T13:04:14Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-68b99f7f95-dkn5n.18ea11239162b86d
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-68b99f7f95-dkn5n
      uid: 4b7c1fbe-4feb-4545-8697-7b47dda09904
      fieldPath: spec.containers{app}
    reason: Killing
    message: Container app failed liveness probe, will be restarted
    type: Normal
    count: 2
    firstTimestamp: '2026-11-21T13:04:05Z'
    lastTimestamp: '2026-11-21T13:04:10Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-68b99f7f95.18ea1122e35ba053
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-68b99f7f95
      uid: 5d37bff9-bc3b-425b-b87d-7695d6c016e2
    reason: SuccessfulCreate
    message: 'Created pod: hello-68b99f7f95-dkn5n'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:04:03Z'
    lastTimestamp: '2026-11-21T13:04:03Z'
