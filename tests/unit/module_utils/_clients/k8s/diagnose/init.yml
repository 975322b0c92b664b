---
# yamllint disable rule:line-length
# Seen on a cluster (Kubernetes 1.35, containerd 1.6), cut to what decides.
expect:
  object: Pod apply-a/hello-757968d9dc-wxdjl
  reason: CrashLoop
  message: init container ended twice, last with exit code 2
  container: prepare
objects:
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: hello
      namespace: apply-a
      uid: 609bdf4e-0b6f-432b-baaf-5d7b9eef4515
      generation: 60
      creationTimestamp: '2026-11-21T12:50:46Z'
      annotations:
        deployment.kubernetes.io/revision: '60'
    spec:
      replicas: 1
    status:
      observedGeneration: 60
      replicas: 2
      updatedReplicas: 1
      readyReplicas: 1
      availableReplicas: 1
      unavailableReplicas: 1
      terminatingReplicas: 0
      conditions:
        - type: Available
          status: 'True'
          lastUpdateTime: '2026-11-21T13:02:26Z'
          lastTransitionTime: '2026-11-21T13:02:26Z'
          reason: MinimumReplicasAvailable
          message: Deployment has minimum availability.
        - type: Progressing
          status: 'True'
          lastUpdateTime: '2026-11-21T13:02:27Z'
          lastTransitionTime: '2026-11-21T12:50:46Z'
          reason: ReplicaSetUpdated
          message: ReplicaSet "hello-757968d9dc" is progressing.
pods:
  - apiVersion: v1
    kind: Pod
    metadata:
      name: hello-757968d9dc-wxdjl
      namespace: apply-a
      uid: 2a85f438-0a28-4a13-bd03-62a468e8bac8
      generation: 1
      creationTimestamp: '2026-11-21T13:02:27Z'
      labels:
        app: hello
        pod-template-hash: 757968d9dc
        topology.kubernetes.io/zone: local-a
      ownerReferences:
        - kind: ReplicaSet
          name: hello-757968d9dc
          uid: ce010e49-dfd2-4c50-b37b-785d004680b5
    spec:
      initContainers:
        - name: prepare
          image: localhost/apply-test:1
          command:
            - sh
            - -c
            - echo no schema; exit 2
          resources:
            requests:
              memory: 16Mi
          volumeMounts:
            - name: kube-api-access-t5x6g
              readOnly: true
              mountPath: /var/run/secrets/kubernetes.io/serviceaccount
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
          imagePullPolicy: IfNotPresent
          securityContext:
            capabilities:
              drop:
                - ALL
            runAsUser: 65532
            runAsNonRoot: true
            allowPrivilegeEscalation: false
            seccompProfile:
              type: RuntimeDefault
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
          status: 'False'
          reason: ContainersNotInitialized
          message: 'containers with incomplete status: [prepare]'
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
      initContainerStatuses:
        - name: prepare
          state:
            waiting:
              reason: CrashLoopBackOff
              message: back-off 10s restarting failed container=prepare pod=hello-757968d9dc-wxdjl_apply-a(2a85f438-0a28-4a13-bd03-62a468e8bac8)
          lastState:
            terminated:
              exitCode: 2
              reason: Error
              startedAt: '2026-11-21T13:02:31Z'
              finishedAt: '2026-11-21T13:02:31Z'
              containerID: containerd://069da41ee37f896058b0d5e37c78a6366cd10a25084aa49f29660aa026d6c1d3
          ready: false
          restartCount: 1
          image: localhost/apply-test:1
          imageID: sha256:a2cd149a0f365c9f21c02af4ce090ba59367b220ee6370f74d69d296cf468604
          containerID: containerd://069da41ee37f896058b0d5e37c78a6366cd10a25084aa49f29660aa026d6c1d3
          started: false
      containerStatuses:
        - name: app
          state:
            waiting:
              reason: PodInitializing
          lastState: {}
          ready: false
          restartCount: 0
          image: localhost/apply-test:1
          imageID: ''
          started: false
replica_sets:
  - apiVersion: apps/v1
    kind: ReplicaSet
    metadata:
      name: hello-757968d9dc
      namespace: apply-a
      uid: ce010e49-dfd2-4c50-b37b-785d004680b5
      generation: 1
      creationTimestamp: '2026-11-21T13:02:27Z'
      annotations:
        deployment.kubernetes.io/desired-replicas: '1'
        deployment.kubernetes.io/max-replicas: '2'
        deployment.kubernetes.io/revision: '60'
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
      name: hello-58898fb67f
      namespace: apply-a
      uid: 4b53b553-951d-49d8-a7e8-e1dc3988b0a4
      generation: 4
      creationTimestamp: '2026-11-21T13:01:08Z'
      annotations:
        deployment.kubernetes.io/desired-replicas: '2'
        deployment.kubernetes.io/max-replicas: '3'
        deployment.kubernetes.io/revision: '44'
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
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-58898fb67f.18ea10fc0e7cfdae
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-58898fb67f
      uid: 4b53b553-951d-49d8-a7e8-e1dc3988b0a4
    reason: SuccessfulCreate
    message: 'Created pod: hello-58898fb67f-7v5ln'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:01:16Z'
    lastTimestamp: '2026-11-21T13:01:16Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-58898fb67f.18ea10fc1a29eb5f
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-58898fb67f
      uid: 4b53b553-951d-49d8-a7e8-e1dc3988b0a4
    reason: SuccessfulDelete
    message: 'Deleted pod: hello-58898fb67f-7v5ln'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:01:16Z'
    lastTimestamp: '2026-11-21T13:01:16Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-58898fb67f.18ea10fc64221d7a
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-58898fb67f
      uid: 4b53b553-951d-49d8-a7e8-e1dc3988b0a4
    reason: SuccessfulDelete
    message: 'Deleted pod: hello-58898fb67f-q6qt9'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:01:17Z'
    lastTimestamp: '2026-11-21T13:01:17Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-757968d9dc-wxdjl.18ea110cb927d5ee
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-757968d9dc-wxdjl
      uid: 2a85f438-0a28-4a13-bd03-62a468e8bac8
    reason: Scheduled
    message: Successfully assigned apply-a/hello-757968d9dc-wxdjl to slipway-local-worker
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:02:27Z'
    lastTimestamp: '2026-11-21T13:02:27Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-757968d9dc-wxdjl.18ea110cec4628bf
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-757968d9dc-wxdjl
      uid: 2a85f438-0a28-4a13-bd03-62a468e8bac8
      fieldPath: spec.initContainers{prepare}
    reason: Pulled
    message: Container image "localhost/apply-test:1" already present on machine and can be accessed by the pod
    type: Normal
    count: 2
    firstTimestamp: '2026-11-21T13:02:28Z'
    lastTimestamp: '2026-11-21T13:02:30Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-757968d9dc-wxdjl.18ea110cf31907d4
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-757968d9dc-wxdjl
      uid: 2a85f438-0a28-4a13-bd03-62a468e8bac8
      fieldPath: spec.initContainers{prepare}
    reason: Created
    message: Container created
    type: Normal
    count: 2
    firstTimestamp: '2026-11-21T13:02:28Z'
    lastTimestamp: '2026-11-21T13:02:30Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-757968d9dc-wxdjl.18ea110d086ec47b
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-757968d9dc-wxdjl
      uid: 2a85f438-0a28-4a13-bd03-62a468e8bac8
      fieldPath: spec.initContainers{prepare}
    reason: Started
    message: Container started
    type: Normal
    count: 2
    firstTimestamp: '2026-11-21T13:02:29Z'
    lastTimestamp: '2026-11-21T13:02:31Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-757968d9dc-wxdjl.18ea110dadb2073a
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-757968d9dc-wxdjl
      uid: 2a85f438-0a28-4a13-bd03-62a468e8bac8
      fieldPath: spec.initContainers{prepare}
    reason: BackOff
    message: Back-off restarting failed container prepare in pod hello-757968d9dc-wxdjl_apply-a(2a85f438-0a28-4a13-bd03-62a468e8bac8)
    type: Warning
    count: 2
    firstTimestamp: '2026-11-21T13:02:31Z'
    lastTimestamp: '2026-11-21T13:02:32Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-757968d9dc.18ea110cb8a01340
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-757968d9dc
      uid: ce010e49-dfd2-4c50-b37b-785d004680b5
    reason: SuccessfulCreate
    message: 'Created pod: hello-757968d9dc-wxdjl'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:02:27Z'
    lastTimestamp: '2026-11-21T13:02:27Z'
