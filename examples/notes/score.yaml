# A web process with a database, a migration, a worker, a scheduled job and a canary.
apiVersion: score.dev/v1b1

metadata:
  name: notes
  slipway:
    build: {tests: unit}
    migrate: {args: [migrate], files: [migrations, requirements.lock]}
    processes:
      worker: {args: [work], settleSeconds: 5}
    cron:
      report: {schedule: "* * * * *", args: [report], timeoutSeconds: 120}
    # A single short step, for a try on one machine. The defaults find smaller faults.
    rollout: {strategy: canary, weights: [25], seconds: 30, requests: 50}

service:
  ports:
    http: {port: 80, targetPort: 8080}

containers:
  web:
    image: .
    args: [serve]
    readinessProbe:
      httpGet: {path: /readyz, port: 8080}
    resources:
      requests: {cpu: 25m, memory: 48Mi}
      limits: {memory: 128Mi}

resources:
  db: {type: postgres}
  dns: {type: dns}
  web: {type: route, params: {host: "${resources.dns.host}", port: http, verify: /health}}
