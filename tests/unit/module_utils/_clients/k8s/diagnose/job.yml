---
# yamllint disable rule:line-length
# Seen on a cluster (Kubernetes 1.35, containerd 1.6), cut to what decides.
expect:
  object: Job apply-a/migrate
  reason: JobFailed
  message: failed twice, last with exit code 1
  container: app
objects:
  - apiVersion: batch/v1
    kind: Job
    metadata:
      name: migrate
      namespace: apply-a
      uid: 49963c12-10e3-4ea8-9f20-844f0a8e8191
      generation: 1
      creationTimestamp: '2026-11-21T13:02:50Z'
    spec:
      parallelism: 1
      completions: 1
      backoffLimit: 1
      manualSelector: false
      completionMode: NonIndexed
      suspend: false
      podReplacementPolicy: TerminatingOrFailed
    status:
      startTime: '2026-11-21T13:02:50Z'
      active: 1
      failed: 1
      terminating: 0
      uncountedTerminatedPods: {}
      ready: 0
pods:
  - apiVersion: v1
    kind: Pod
    metadata:
      name: migrate-kxrsb
      namespace: apply-a
      uid: cb3573e5-2b0e-4806-9407-fa6ed64ebb26
      generation: 1
      creationTimestamp: '2026-11-21T13:03:01Z'
      labels:
        batch.kubernetes.io/controller-uid: 49963c12-10e3-4ea8-9f20-844f0a8e8191
        batch.kubernetes.io/job-name: migrate
        controller-uid: 49963c12-10e3-4ea8-9f20-844f0a8e8191
        job-name: migrate
        topology.kubernetes.io/zone: local-a
      ownerReferences:
        - kind: Job
          name: migrate
          uid: 49963c12-10e3-4ea8-9f20-844f0a8e8191
      finalizers:
        - batch.kubernetes.io/job-tracking
    spec:
      containers:
        - name: app
          image: localhost/apply-test:1
          command:
            - sh
            - -c
            - echo migrating; echo relation exists; exit 1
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
      restartPolicy: Never
      terminationGracePeriodSeconds: 1
      serviceAccountName: default
      securityContext: {}
    status:
      observedGeneration: 1
      phase: Failed
      conditions:
        - type: PodReadyToStartContainers
          status: 'False'
        - type: Initialized
          status: 'True'
        - type: Ready
          status: 'False'
          reason: PodFailed
        - type: ContainersReady
          status: 'False'
          reason: PodFailed
        - type: PodScheduled
          status: 'True'
      containerStatuses:
        - name: app
          state:
            terminated:
              exitCode: 1
              reason: Error
              startedAt: '2026-11-21T13:03:01Z'
              finishedAt: '2026-11-21T13:03:01Z'
              containerID: containerd://2211a264195ce0e8c35958972109be11c449a2c4d9d0f733b2216417cdc19088
          lastState: {}
          ready: false
          restartCount: 0
          image: localhost/apply-test:1
          imageID: sha256:a2cd149a0f365c9f21c02af4ce090ba59367b220ee6370f74d69d296cf468604
          containerID: containerd://2211a264195ce0e8c35958972109be11c449a2c4d9d0f733b2216417cdc19088
          started: false
  - apiVersion: v1
    kind: Pod
    metadata:
      name: migrate-sk9l6
      namespace: apply-a
      uid: 9ebff992-94de-47f6-8f44-22aaa40c1760
      generation: 1
      creationTimestamp: '2026-11-21T13:02:50Z'
      labels:
        batch.kubernetes.io/controller-uid: 49963c12-10e3-4ea8-9f20-844f0a8e8191
        batch.kubernetes.io/job-name: migrate
        controller-uid: 49963c12-10e3-4ea8-9f20-844f0a8e8191
        job-name: migrate
        topology.kubernetes.io/zone: local-a
      ownerReferences:
        - kind: Job
          name: migrate
          uid: 49963c12-10e3-4ea8-9f20-844f0a8e8191
    spec:
      containers:
        - name: app
          image: localhost/apply-test:1
          command:
            - sh
            - -c
            - echo migrating; echo relation exists; exit 1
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
      restartPolicy: Never
      terminationGracePeriodSeconds: 1
      serviceAccountName: default
      securityContext: {}
    status:
      observedGeneration: 1
      phase: Failed
      conditions:
        - type: PodReadyToStartContainers
          status: 'False'
        - type: Initialized
          status: 'True'
        - type: Ready
          status: 'False'
          reason: PodFailed
        - type: ContainersReady
          status: 'False'
          reason: PodFailed
        - type: PodScheduled
          status: 'True'
      containerStatuses:
        - name: app
          state:
            terminated:
              exitCode: 1
              reason: Error
              startedAt: '2026-11-21T13:02:51Z'
              finishedAt: '2026-11-21T13:02:51Z'
              containerID: containerd://8478510262862dac1e0753aee2c9e340716cd95b101b76ebc73a8468b7ad26a4
          lastState: {}
          ready: false
          restartCount: 0
          image: localhost/apply-test:1
          imageID: sha256:a2cd149a0f365c9f21c02af4ce090ba59367b220ee6370f74d69d296cf468604
          containerID: containerd://8478510262862dac1e0753aee2c9e340716cd95b101b76ebc73a8468b7ad26a4
          started: false
replica_sets: []
events:
  - apiVersion: v1
    kind: Event
    metadata:
      name: migrate-kxrsb.18ea11147a45fcab
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: migrate-kxrsb
      uid: cb3573e5-2b0e-4806-9407-fa6ed64ebb26
    reason: Scheduled
    message: Successfully assigned apply-a/migrate-kxrsb to slipway-local-worker
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:03:01Z'
    lastTimestamp: '2026-11-21T13:03:01Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: migrate-kxrsb.18ea1114989e2f04
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: migrate-kxrsb
      uid: cb3573e5-2b0e-4806-9407-fa6ed64ebb26
      fieldPath: spec.containers{app}
    reason: Pulled
    message: Container image "localhost/apply-test:1" already present on machine and can be accessed by the pod
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:03:01Z'
    lastTimestamp: '2026-11-21T13:03:01Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: migrate-kxrsb.18ea11149d4ff1e5
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: migrate-kxrsb
      uid: cb3573e5-2b0e-4806-9407-fa6ed64ebb26
      fieldPath: spec.containers{app}
    reason: Created
    message: Container created
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:03:01Z'
    lastTimestamp: '2026-11-21T13:03:01Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: migrate-kxrsb.18ea1114ab606453
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: migrate-kxrsb
      uid: cb3573e5-2b0e-4806-9407-fa6ed64ebb26
      fieldPath: spec.containers{app}
    reason: Started
    message: Container started
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:03:01Z'
    lastTimestamp: '2026-11-21T13:03:01Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: migrate-kxrsb.18ea1114bdc92719
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: migrate-kxrsb
      uid: cb3573e5-2b0e-4806-9407-fa6ed64ebb26
      fieldPath: spec.containers{app}
    reason: Unhealthy
    message: 'Readiness probe failed: Get "http://10.244.1.60:8080/index.html": dial tcp 10.244.1.60:8080: connect: connection refused'
    type: Warning
    count: 2
    firstTimestamp: '2026-11-21T13:03:02Z'
    lastTimestamp: '2026-11-21T13:03:03Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: migrate-sk9l6.18ea1111eefff6dd
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: migrate-sk9l6
      uid: 9ebff992-94de-47f6-8f44-22aaa40c1760
    reason: Scheduled
    message: Successfully assigned apply-a/migrate-sk9l6 to slipway-local-worker
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:02:50Z'
    lastTimestamp: '2026-11-21T13:02:50Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: migrate-sk9l6.18ea111212d0fe22
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: migrate-sk9l6
      uid: 9ebff992-94de-47f6-8f44-22aaa40c1760
      fieldPath: spec.containers{app}
    reason: Pulled
    message: Container image "localhost/apply-test:1" already present on machine and can be accessed by the pod
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:02:50Z'
    lastTimestamp: '2026-11-21T13:02:50Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: migrate-sk9l6.18ea111214364fa4
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: migrate-sk9l6
      uid: 9ebff992-94de-47f6-8f44-22aaa40c1760
      fieldPath: spec.containers{app}
    reason: Created
    message: Container created
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:02:50Z'
    lastTimestamp: '2026-11-21T13:02:50Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: migrate-sk9l6.18ea111228b047c5
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: migrate-sk9l6
      uid: 9ebff992-94de-47f6-8f44-22aaa40c1760
      fieldPath: spec.containers{app}
    reason: Started
    message: Container started
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:02:51Z'
    lastTimestamp: '2026-11-21T13:02:51Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: migrate.18ea1111ee8624b4
      namespace: apply-a
    involvedObject:
      kind: Job
      name: migrate
      uid: 49963c12-10e3-4ea8-9f20-844f0a8e8191
    reason: SuccessfulCreate
    message: 'Created pod: migrate-sk9l6'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:02:50Z'
    lastTimestamp: '2026-11-21T13:02:50Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: migrate.18ea11147654e24a
      namespace: apply-a
    involvedObject:
      kind: Job
      name: migrate
      uid: 49963c12-10e3-4ea8-9f20-844f0a8e8191
    reason: SuccessfulCreate
    message: 'Created pod: migrate-kxrsb'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:03:01Z'
    lastTimestamp: '2026-11-21T13:03:01Z'
