---
# A plain Traefik, as a team would install it. test_gateway.py fills in the image, and adds the Secrets.
apiVersion: v1
kind: ServiceAccount
metadata: {name: traefik, namespace: edge}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: edge}
rules:
  - {apiGroups: [""], resources: [namespaces, services, secrets, configmaps], verbs: [list, watch]}
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch]}
  - {apiGroups: [gateway.networking.k8s.io], resources: ["*"], verbs: [list, watch, update]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: edge}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: edge}
subjects: [{kind: ServiceAccount, name: traefik, namespace: edge}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: traefik, namespace: edge}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: traefik}}
  template:
    metadata: {labels: {app.kubernetes.io/name: traefik}}
    spec:
      serviceAccountName: traefik
      imagePullSecrets: [{name: pull}]
      containers:
        - name: traefik
          image: IMAGE
          resources: {requests: {cpu: 100m}}
          args:
            - --global.checkNewVersion=false
            - --global.sendAnonymousUsage=false
            - --entryPoints.websecure.address=:8443
            - --providers.kubernetesGateway.labelSelector=team=edge
            - --providers.kubernetesGateway.namespaces=edge,shop-guest,observability-guest
---
apiVersion: v1
kind: Service
metadata: {name: traefik, namespace: edge}
spec:
  type: NodePort
  selector: {app.kubernetes.io/name: traefik}
  ports: [{port: 443, targetPort: 8443}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: edge, labels: {team: edge}}
spec: {controllerName: traefik.io/gateway-controller}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: public, namespace: edge}
spec:
  gatewayClassName: edge
  listeners:
    - name: apps
      hostname: "*.guest.localhost"
      port: 8443
      protocol: HTTPS
      tls: {certificateRefs: [{name: tls}]}
      allowedRoutes: {namespaces: {from: Selector, selector: {matchLabels: {edge: public}}}}
    - name: pages
      hostname: observe.guest.localhost
      port: 8443
      protocol: HTTPS
      tls: {certificateRefs: [{name: tls}]}
      allowedRoutes: {namespaces: {from: Selector, selector: {matchLabels: {kubernetes.io/metadata.name: observability-guest}}}}
