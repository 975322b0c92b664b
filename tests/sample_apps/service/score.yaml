apiVersion: score.dev/v1b1

metadata:
  name: shop
  slipway:
    build: {tests: unit}
    migrate: {args: [migrate], files: [shop]}
    processes:
      worker: {args: [work]}

service:
  ports:
    http: {port: 80, targetPort: 8000}

containers:
  app:
    image: .
    variables: {DATABASE_URL: "${resources.db.uri}"}

resources:
  db: {type: postgres}
  dns: {type: dns}
  web: {type: route, params: {host: "${resources.dns.host}", port: http}}
