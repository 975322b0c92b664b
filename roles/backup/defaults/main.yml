---
backup_namespace: backup
backup_files: true
backup_history: ""
backup_new_store: false
backup_image: ""
backup_image_generation: "1"
backup_chart_namespaces: []
backup_velero_required: true
