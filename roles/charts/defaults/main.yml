---
charts_wanted: []
charts_namespace: charts
charts_client_namespaces: []
charts_only: []
charts_helm: ""
charts_timeout: 300
