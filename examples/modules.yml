---
- name: Try the two main modules
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Promote a candidate to its version, with its signatures and SBOM
      slipway.platform.image_promote:
        images:
          - source: localhost:5000/dev/shop:v1.4.0-rc.1
            destination: localhost:5000/prod/shop:v1.4.0
        plain_http: [localhost:5000]

    - name: Check when certificates expire
      slipway.platform.certificate_expiry_info:
        files: [/etc/ssl/certs/ISRG_Root_*.pem]
        show: true
