---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: hello
  namespace: hello
  labels:
    app.kubernetes.io/instance: hello
    app.kubernetes.io/name: hello
    app.kubernetes.io/component: service
    app.kubernetes.io/managed-by: slipway
    app.kubernetes.io/part-of: hello
automountServiceAccountToken: false
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: hello
  namespace: hello
  labels:
    app.kubernetes.io/instance: hello
    app.kubernetes.io/name: hello
    app.kubernetes.io/component: service
    app.kubernetes.io/managed-by: slipway
    app.kubernetes.io/part-of: hello
spec:
  egress:
  - ports:
    - port: 53
      protocol: UDP
    - port: 53
      protocol: TCP
    to:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: kube-system
      podSelector:
        matchLabels:
          k8s-app: kube-dns
  - ports:
    - port: 6379
      protocol: TCP
    to:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: redis
      podSelector:
        matchLabels:
          app.kubernetes.io/name: redis
  - ports:
    - port: 5432
      protocol: TCP
    to:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: postgres
      podSelector:
        matchLabels:
          app.kubernetes.io/name: postgres
  - ports:
    - port: 8080
      protocol: TCP
    to:
    - podSelector:
        matchLabels:
          app.kubernetes.io/instance: herald
          app.kubernetes.io/name: herald
          app.kubernetes.io/component: service
  ingress:
  - from:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: ingress
      podSelector:
        matchLabels:
          app.kubernetes.io/name: traefik
    ports:
    - port: 8080
      protocol: TCP
  - from:
    - namespaceSelector:
        matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: In
          values:
          - observability
    ports:
    - port: 9090
      protocol: TCP
  podSelector:
    matchLabels:
      app.kubernetes.io/instance: hello
      app.kubernetes.io/name: hello
      app.kubernetes.io/component: service
  policyTypes:
  - Ingress
  - Egress
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: hello-migrate
  namespace: hello
  labels:
    app.kubernetes.io/instance: hello
    app.kubernetes.io/name: hello
    app.kubernetes.io/component: migration
    app.kubernetes.io/managed-by: slipway
    app.kubernetes.io/part-of: hello
spec:
  egress:
  - ports:
    - port: 53
      protocol: UDP
    - port: 53
      protocol: TCP
    to:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: kube-system
      podSelector:
        matchLabels:
          k8s-app: kube-dns
  - ports:
    - port: 6379
      protocol: TCP
    to:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: redis
      podSelector:
        matchLabels:
          app.kubernetes.io/name: redis
  - ports:
    - port: 5432
      protocol: TCP
    to:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: postgres
      podSelector:
        matchLabels:
          app.kubernetes.io/name: postgres
  podSelector:
    matchLabels:
      app.kubernetes.io/instance: hello
      app.kubernetes.io/name: hello
      app.kubernetes.io/component: migration
  policyTypes:
  - Ingress
  - Egress
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: hello-fill-09a4fe30
  namespace: hello
  labels:
    app.kubernetes.io/instance: hello
    app.kubernetes.io/name: hello
    app.kubernetes.io/component: service
    app.kubernetes.io/managed-by: slipway
    app.kubernetes.io/part-of: hello
immutable: true
data:
  LEVEL: debug
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: hello-web-f088e4f0
  namespace: hello
  labels:
    app.kubernetes.io/instance: hello
    app.kubernetes.io/name: hello
    app.kubernetes.io/component: service
    app.kubernetes.io/managed-by: slipway
    app.kubernetes.io/part-of: hello
immutable: true
data:
  ADDRESS: https://hello.localhost:8443/
  DATABASE_HOST: postgres.postgres.svc
  HERALD: http://herald
  LEVEL: debug
  LITERAL: costs $5 and ${metadata.name}
  NAME: hello of greeters
  PORT: '8080'
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: hello-web-files-ba50342a
  namespace: hello
  labels:
    app.kubernetes.io/instance: hello
    app.kubernetes.io/name: hello
    app.kubernetes.io/component: service
    app.kubernetes.io/managed-by: slipway
    app.kubernetes.io/part-of: hello
immutable: true
data:
  ab159437-motd: ${HOME}
  187d5c8f-settings.toml: 'name = "hello"

    host = "hello.localhost"

    '
binaryData:
  85946f9d-logo.bin: AAECAw==
---
apiVersion: v1
kind: Service
metadata:
  name: hello
  namespace: hello
  labels:
    app.kubernetes.io/instance: hello
    app.kubernetes.io/name: hello
    app.kubernetes.io/component: service
    app.kubernetes.io/managed-by: slipway
    app.kubernetes.io/part-of: hello
spec:
  ports:
  - name: http
    port: 80
    protocol: TCP
    targetPort: 8080
  - name: metrics
    port: 9090
    protocol: TCP
    targetPort: 9090
  selector:
    app.kubernetes.io/instance: hello
    app.kubernetes.io/name: hello
    app.kubernetes.io/component: service
  type: ClusterIP
---
apiVersion: batch/v1
kind: Job
metadata:
  name: hello-migrate-52c3853e
  namespace: hello
  labels:
    app.kubernetes.io/instance: hello
    app.kubernetes.io/name: hello
    app.kubernetes.io/component: migration
    app.kubernetes.io/managed-by: slipway
    app.kubernetes.io/part-of: hello
spec:
  activeDeadlineSeconds: 120
  backoffLimit: 3
  template:
    metadata:
      labels:
        app.kubernetes.io/instance: hello
        app.kubernetes.io/name: hello
        app.kubernetes.io/component: migration
        app.kubernetes.io/managed-by: slipway
        app.kubernetes.io/part-of: hello
      annotations:
        karpenter.sh/do-not-disrupt: 'true'
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      imagePullSecrets:
      - name: registry-pull
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: hello
      containers:
      - name: migrate
        image: localhost:5001/hello@sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
        command:
        - hello
        - migrate
        envFrom:
        - configMapRef:
            name: hello-web-f088e4f0
        env:
        - name: IMAGE_DIGEST
          value: sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
        - name: POD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: ZONE
          valueFrom:
            fieldRef:
              fieldPath: metadata.labels['topology.kubernetes.io/zone']
        - name: SERVICE_BINDING_ROOT
          value: /bindings
        - name: SLIPWAY_HELLO_DB_DATABASE
          valueFrom:
            secretKeyRef:
              name: hello-db
              key: database
        - name: SLIPWAY_HELLO_DB_PASSWORD
          valueFrom:
            secretKeyRef:
              name: hello-db
              key: password
        - name: SLIPWAY_HELLO_DB_USERNAME
          valueFrom:
            secretKeyRef:
              name: hello-db
              key: username
        - name: CACHE_URI
          valueFrom:
            secretKeyRef:
              name: hello-cache
              key: uri
        - name: DATABASE_DSN
          value: postgresql://$(SLIPWAY_HELLO_DB_USERNAME):$(SLIPWAY_HELLO_DB_PASSWORD)@postgres.postgres.svc:5432/$(SLIPWAY_HELLO_DB_DATABASE)?$$(x)
        - name: DATABASE_PASSWORD
          valueFrom:
            secretKeyRef:
              name: hello-db
              key: password
        - name: SESSION_KEY
          valueFrom:
            secretKeyRef:
              name: hello-session
              key: value
        resources:
          limits:
            cpu: '2'
            memory: 512Mi
          requests:
            cpu: 100m
            memory: 512Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - name: tmp
          mountPath: /tmp
        - name: binding-cache
          mountPath: /bindings/cache
          readOnly: true
        - name: binding-db
          mountPath: /bindings/db
          readOnly: true
        - name: binding-session
          mountPath: /bindings/session
          readOnly: true
        - name: files-web
          mountPath: /etc/hello/logo.bin
          subPath: 85946f9d-logo.bin
          readOnly: true
        - name: files-web
          mountPath: /etc/hello/motd
          subPath: ab159437-motd
          readOnly: true
        - name: binding-db
          mountPath: /etc/hello/password
          subPath: password
          readOnly: true
        - name: files-web
          mountPath: /etc/hello/settings.toml
          subPath: 187d5c8f-settings.toml
          readOnly: true
      restartPolicy: Never
      volumes:
      - name: tmp
        emptyDir:
          sizeLimit: 64Mi
      - name: binding-cache
        secret:
          secretName: hello-cache
          defaultMode: 288
      - name: binding-db
        secret:
          secretName: hello-db
          defaultMode: 288
      - name: binding-session
        secret:
          secretName: hello-session
          defaultMode: 288
      - name: files-web
        configMap:
          name: hello-web-files-ba50342a
          items:
          - key: 85946f9d-logo.bin
            path: 85946f9d-logo.bin
            mode: 292
          - key: ab159437-motd
            path: ab159437-motd
            mode: 292
          - key: 187d5c8f-settings.toml
            path: 187d5c8f-settings.toml
            mode: 288
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: hello
  namespace: hello
  labels:
    app.kubernetes.io/instance: hello
    app.kubernetes.io/name: hello
    app.kubernetes.io/component: service
    app.kubernetes.io/managed-by: slipway
    app.kubernetes.io/part-of: hello
    app.kubernetes.io/version: sha-1234567
  annotations:
    example.org/team: greeters
spec:
  minReadySeconds: 1
  progressDeadlineSeconds: 300
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      app.kubernetes.io/instance: hello
      app.kubernetes.io/name: hello
      app.kubernetes.io/component: service
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 2
      maxUnavailable: 0
  template:
    metadata:
      annotations:
        example.org/team: greeters
        slipway.platform/config-hash: a11ddd35fae15e06
        slipway.platform/secret-versions: hello-cache=22bb,hello-db=11aa,hello-session=33cc
      labels:
        app.kubernetes.io/instance: hello
        app.kubernetes.io/name: hello
        app.kubernetes.io/component: service
        app.kubernetes.io/managed-by: slipway
        app.kubernetes.io/part-of: hello
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      imagePullSecrets:
      - name: registry-pull
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: hello
      initContainers:
      - name: proxy
        image: registry.example.org/proxy@sha256:bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb
        resources:
          limits:
            cpu: '1'
            memory: 256Mi
          requests:
            cpu: 50m
            memory: 64Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - name: tmp
          mountPath: /tmp
        restartPolicy: Always
        startupProbe:
          exec:
            command:
            - proxy
            - check
          periodSeconds: 1
          timeoutSeconds: 2
          failureThreshold: 60
        readinessProbe:
          exec:
            command:
            - proxy
            - check
          periodSeconds: 3
          timeoutSeconds: 2
          failureThreshold: 2
      - name: fill
        image: localhost:5001/hello@sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
        command:
        - hello
        - fill
        envFrom:
        - configMapRef:
            name: hello-fill-09a4fe30
        env:
        - name: IMAGE_DIGEST
          value: sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
        - name: POD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: ZONE
          valueFrom:
            fieldRef:
              fieldPath: metadata.labels['topology.kubernetes.io/zone']
        - name: SERVICE_BINDING_ROOT
          value: /bindings
        resources:
          limits:
            cpu: '1'
            memory: 256Mi
          requests:
            cpu: 50m
            memory: 64Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - name: tmp
          mountPath: /tmp
        - name: binding-cache
          mountPath: /bindings/cache
          readOnly: true
        - name: binding-db
          mountPath: /bindings/db
          readOnly: true
        - name: binding-session
          mountPath: /bindings/session
          readOnly: true
        - name: volume-scratch
          mountPath: /scratch
      containers:
      - name: web
        image: localhost:5001/hello@sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
        args:
        - --port
        - $(PORT)
        envFrom:
        - configMapRef:
            name: hello-web-f088e4f0
        env:
        - name: IMAGE_DIGEST
          value: sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
        - name: POD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: ZONE
          valueFrom:
            fieldRef:
              fieldPath: metadata.labels['topology.kubernetes.io/zone']
        - name: SERVICE_BINDING_ROOT
          value: /bindings
        - name: SLIPWAY_HELLO_DB_DATABASE
          valueFrom:
            secretKeyRef:
              name: hello-db
              key: database
        - name: SLIPWAY_HELLO_DB_PASSWORD
          valueFrom:
            secretKeyRef:
              name: hello-db
              key: password
        - name: SLIPWAY_HELLO_DB_USERNAME
          valueFrom:
            secretKeyRef:
              name: hello-db
              key: username
        - name: CACHE_URI
          valueFrom:
            secretKeyRef:
              name: hello-cache
              key: uri
        - name: DATABASE_DSN
          value: postgresql://$(SLIPWAY_HELLO_DB_USERNAME):$(SLIPWAY_HELLO_DB_PASSWORD)@postgres.postgres.svc:5432/$(SLIPWAY_HELLO_DB_DATABASE)?$$(x)
        - name: DATABASE_PASSWORD
          valueFrom:
            secretKeyRef:
              name: hello-db
              key: password
        - name: SESSION_KEY
          valueFrom:
            secretKeyRef:
              name: hello-session
              key: value
        resources:
          limits:
            cpu: '2'
            memory: 512Mi
          requests:
            cpu: 100m
            memory: 512Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - name: tmp
          mountPath: /tmp
        - name: binding-cache
          mountPath: /bindings/cache
          readOnly: true
        - name: binding-db
          mountPath: /bindings/db
          readOnly: true
        - name: binding-session
          mountPath: /bindings/session
          readOnly: true
        - name: files-web
          mountPath: /etc/hello/logo.bin
          subPath: 85946f9d-logo.bin
          readOnly: true
        - name: files-web
          mountPath: /etc/hello/motd
          subPath: ab159437-motd
          readOnly: true
        - name: binding-db
          mountPath: /etc/hello/password
          subPath: password
          readOnly: true
        - name: files-web
          mountPath: /etc/hello/settings.toml
          subPath: 187d5c8f-settings.toml
          readOnly: true
        - name: volume-scratch
          mountPath: /scratch
          subPath: sub
          readOnly: true
        ports:
        - name: http
          containerPort: 8080
          protocol: TCP
        - name: metrics
          containerPort: 9090
          protocol: TCP
        startupProbe:
          httpGet:
            port: 8080
            path: /startupz
            httpHeaders:
            - name: Host
              value: hello.localhost
            - name: X-Forwarded-Proto
              value: https
          periodSeconds: 2
          timeoutSeconds: 2
          failureThreshold: 15
        readinessProbe:
          httpGet:
            port: 8080
            path: /readyz
            httpHeaders:
            - name: Host
              value: hello.localhost
            - name: X-Forwarded-Proto
              value: https
            - name: X-Probe
              value: '1'
          periodSeconds: 3
          timeoutSeconds: 2
          failureThreshold: 2
        livenessProbe:
          httpGet:
            port: 8080
            path: /livez
            httpHeaders:
            - name: Host
              value: hello.localhost
            - name: X-Forwarded-Proto
              value: https
          periodSeconds: 10
          timeoutSeconds: 3
          failureThreshold: 3
        lifecycle:
          preStop:
            sleep:
              seconds: 5
      terminationGracePeriodSeconds: 25
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/instance: hello
            app.kubernetes.io/name: hello
            app.kubernetes.io/component: service
        matchLabelKeys:
        - pod-template-hash
        maxSkew: 1
        nodeTaintsPolicy: Honor
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: DoNotSchedule
      - labelSelector:
          matchLabels:
            app.kubernetes.io/instance: hello
            app.kubernetes.io/name: hello
            app.kubernetes.io/component: service
        matchLabelKeys:
        - pod-template-hash
        maxSkew: 1
        nodeTaintsPolicy: Honor
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - name: tmp
        emptyDir:
          sizeLimit: 64Mi
      - name: binding-cache
        secret:
          secretName: hello-cache
          defaultMode: 288
      - name: binding-db
        secret:
          secretName: hello-db
          defaultMode: 288
      - name: binding-session
        secret:
          secretName: hello-session
          defaultMode: 288
      - name: files-web
        configMap:
          name: hello-web-files-ba50342a
          items:
          - key: 85946f9d-logo.bin
            path: 85946f9d-logo.bin
            mode: 292
          - key: ab159437-motd
            path: ab159437-motd
            mode: 292
          - key: 187d5c8f-settings.toml
            path: 187d5c8f-settings.toml
            mode: 288
      - name: volume-scratch
        emptyDir:
          sizeLimit: 100k
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: hello
  namespace: hello
  labels:
    app.kubernetes.io/instance: hello
    app.kubernetes.io/name: hello
    app.kubernetes.io/component: service
    app.kubernetes.io/managed-by: slipway
    app.kubernetes.io/part-of: hello
spec:
  behavior:
    scaleDown:
      stabilizationWindowSeconds: 300
  maxReplicas: 6
  metrics:
  - type: Resource
    resource:
      name: cpu
      target:
        type: Utilization
        averageUtilization: 60
  minReplicas: 3
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: hello
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: hello
  namespace: hello
  labels:
    app.kubernetes.io/instance: hello
    app.kubernetes.io/name: hello
    app.kubernetes.io/component: service
    app.kubernetes.io/managed-by: slipway
    app.kubernetes.io/part-of: hello
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/instance: hello
      app.kubernetes.io/name: hello
      app.kubernetes.io/component: service
  unhealthyPodEvictionPolicy: AlwaysAllow
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: hello-public
  namespace: hello
  labels:
    app.kubernetes.io/instance: hello
    app.kubernetes.io/name: hello
    app.kubernetes.io/component: service
    app.kubernetes.io/managed-by: slipway
    app.kubernetes.io/part-of: hello
spec:
  hostnames:
  - hello.localhost
  parentRefs:
  - name: gateway
    namespace: ingress
    sectionName: https
  rules:
  - backendRefs:
    - name: hello
      port: 80
    matches:
    - path:
        type: PathPrefix
        value: /
    timeouts:
      request: 30s
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: hello-api
  namespace: hello
  labels:
    app.kubernetes.io/instance: hello
    app.kubernetes.io/name: hello
    app.kubernetes.io/component: service
    app.kubernetes.io/managed-by: slipway
    app.kubernetes.io/part-of: hello
spec:
  hostnames:
  - api.hello.localhost
  parentRefs:
  - name: gateway
    namespace: ingress
    sectionName: https
  rules:
  - backendRefs:
    - name: hello
      port: 80
    matches:
    - path:
        type: PathPrefix
        value: /v1
    timeouts:
      request: 5s
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: herald
  namespace: hello
  labels:
    app.kubernetes.io/instance: herald
    app.kubernetes.io/name: herald
    app.kubernetes.io/component: service
    app.kubernetes.io/managed-by: slipway
    app.kubernetes.io/part-of: hello
automountServiceAccountToken: false
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: herald
  namespace: hello
  labels:
    app.kubernetes.io/instance: herald
    app.kubernetes.io/name: herald
    app.kubernetes.io/component: service
    app.kubernetes.io/managed-by: slipway
    app.kubernetes.io/part-of: hello
spec:
  egress:
  - ports:
    - port: 53
      protocol: UDP
    - port: 53
      protocol: TCP
    to:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: kube-system
      podSelector:
        matchLabels:
          k8s-app: kube-dns
  ingress:
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/instance: hello
          app.kubernetes.io/name: hello
          app.kubernetes.io/component: service
    ports:
    - port: 8080
      protocol: TCP
  podSelector:
    matchLabels:
      app.kubernetes.io/instance: herald
      app.kubernetes.io/name: herald
      app.kubernetes.io/component: service
  policyTypes:
  - Ingress
  - Egress
---
apiVersion: v1
kind: Service
metadata:
  name: herald
  namespace: hello
  labels:
    app.kubernetes.io/instance: herald
    app.kubernetes.io/name: herald
    app.kubernetes.io/component: service
    app.kubernetes.io/managed-by: slipway
    app.kubernetes.io/part-of: hello
spec:
  ports:
  - name: http
    port: 80
    protocol: TCP
    targetPort: 8080
  selector:
    app.kubernetes.io/instance: herald
    app.kubernetes.io/name: herald
    app.kubernetes.io/component: service
  type: ClusterIP
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: herald
  namespace: hello
  labels:
    app.kubernetes.io/instance: herald
    app.kubernetes.io/name: herald
    app.kubernetes.io/component: service
    app.kubernetes.io/managed-by: slipway
    app.kubernetes.io/part-of: hello
    app.kubernetes.io/version: sha-1234567
spec:
  minReadySeconds: 1
  progressDeadlineSeconds: 300
  replicas: 2
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      app.kubernetes.io/instance: herald
      app.kubernetes.io/name: herald
      app.kubernetes.io/component: service
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 2
      maxUnavailable: 0
  template:
    metadata:
      annotations:
        slipway.platform/config-hash: 4f53cda18c2baa0c
      labels:
        app.kubernetes.io/instance: herald
        app.kubernetes.io/name: herald
        app.kubernetes.io/component: service
        app.kubernetes.io/managed-by: slipway
        app.kubernetes.io/part-of: hello
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      imagePullSecrets:
      - name: registry-pull
      securityContext:
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: herald
      containers:
      - name: web
        image: localhost:5001/herald@sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
        env:
        - name: IMAGE_DIGEST
          value: sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
        - name: POD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: ZONE
          valueFrom:
            fieldRef:
              fieldPath: metadata.labels['topology.kubernetes.io/zone']
        resources:
          limits:
            cpu: '1'
            memory: 256Mi
          requests:
            cpu: 50m
            memory: 64Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - name: tmp
          mountPath: /tmp
        ports:
        - name: http
          containerPort: 8080
          protocol: TCP
        readinessProbe:
          httpGet:
            port: 8080
            path: /readyz
          periodSeconds: 3
          timeoutSeconds: 2
          failureThreshold: 2
        lifecycle:
          preStop:
            sleep:
              seconds: 5
      terminationGracePeriodSeconds: 30
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/instance: herald
            app.kubernetes.io/name: herald
            app.kubernetes.io/component: service
        matchLabelKeys:
        - pod-template-hash
        maxSkew: 1
        nodeTaintsPolicy: Honor
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: DoNotSchedule
      - labelSelector:
          matchLabels:
            app.kubernetes.io/instance: herald
            app.kubernetes.io/name: herald
            app.kubernetes.io/component: service
        matchLabelKeys:
        - pod-template-hash
        maxSkew: 1
        nodeTaintsPolicy: Honor
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - name: tmp
        emptyDir:
          sizeLimit: 64Mi
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: herald
  namespace: hello
  labels:
    app.kubernetes.io/instance: herald
    app.kubernetes.io/name: herald
    app.kubernetes.io/component: service
    app.kubernetes.io/managed-by: slipway
    app.kubernetes.io/part-of: hello
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/instance: herald
      app.kubernetes.io/name: herald
      app.kubernetes.io/component: service
  unhealthyPodEvictionPolicy: AlwaysAllow
