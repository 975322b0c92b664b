apiVersion: score.dev/v1b1

metadata:
  name: news
  slipway:
    build: {tests: unit}
    migrate: {command: [python3, -m, manage, migrate]}
    cron:
      digest: {schedule: "* * * * *", command: [python3, -m, manage, digest]}
    settleSeconds: 4

service:
  ports:
    http: {port: 80, targetPort: 8000}

containers:
  web:
    image: .
    variables:
      ALLOWED_HOST: ${resources.dns.host}
      DATABASE_URL: ${resources.db.uri}
      SECRET_KEY: ${resources.key.value}

resources:
  db: {type: postgres}
  key: {type: secret}
  dns: {type: dns}
  web: {type: route, params: {host: "${resources.dns.host}", port: http}}
