---
apiVersion: v2
name: notes
description: A pod with a claim and a Secret, which Velero saves and restores
version: 1.0.0
