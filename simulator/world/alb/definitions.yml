# Definitions that EKS Auto Mode installs for its load balancers: the kinds of the AWS Load Balancer Controller, with the fields that the simulator supports.
# A strict apply refuses all other fields of AWS.
# Source: https://docs.aws.amazon.com/eks/latest/userguide/auto-configure-gateway-api.html
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: loadbalancerconfigurations.gateway.k8s.aws}
spec:
  group: gateway.k8s.aws
  scope: Namespaced
  names: {kind: LoadBalancerConfiguration, plural: loadbalancerconfigurations, singular: loadbalancerconfiguration, listKind: LoadBalancerConfigurationList}
  versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                scheme: {type: string, enum: [internal, internet-facing]}
                ipAddressType: {type: string, enum: [ipv4, dualstack, dualstack-without-public-ipv4]}
                loadBalancerSubnetsSelector: {type: object, additionalProperties: {type: array, items: {type: string}}}
                loadBalancerSubnets:
                  type: array
                  items: {type: object, properties: {identifier: {type: string}}}
                # Accepted, without effect.
                wafV2: {type: object, required: [webACL], properties: {webACL: {type: string}}}
                sourceRanges: {type: array, items: {type: string}}
                tags: {type: object, additionalProperties: {type: string}}
                loadBalancerAttributes: &attributes
                  type: array
                  items: {type: object, required: [key, value], properties: {key: {type: string}, value: {type: string}}}
                listenerConfigurations:
                  type: array
                  items:
                    type: object
                    required: [protocolPort]
                    properties:
                      protocolPort:
                        type: string
                        pattern: "^(HTTP|HTTPS|TLS|TCP|UDP)?:(6553[0-5]|655[0-2]\\d|65[0-4]\\d{2}|6[0-4]\\d{3}|[1-5]\\d{4}|[1-9]\\d{0,3})?$"
                      defaultCertificate: {type: string}
                      certificates: {type: array, items: {type: string}}
                      sslPolicy: {type: string}
                      listenerAttributes: *attributes
                defaultTargetGroupConfiguration: {type: object, required: [name], properties: {name: {type: string}}}
            status: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: targetgroupconfigurations.gateway.k8s.aws}
spec:
  group: gateway.k8s.aws
  scope: Namespaced
  names: {kind: TargetGroupConfiguration, plural: targetgroupconfigurations, singular: targetgroupconfiguration, listKind: TargetGroupConfigurationList}
  versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                defaultConfiguration:
                  type: object
                  properties:
                    targetType: {type: string, enum: [instance, ip]}
                    healthCheckConfig:
                      type: object
                      properties:
                        healthCheckPath: {type: string}
                        healthCheckInterval: {type: integer}
                        healthyThresholdCount: {type: integer}
                        unhealthyThresholdCount: {type: integer}
                        matcher: {type: object, properties: {httpCode: {type: string}}}
                    targetGroupAttributes:
                      type: array
                      items: {type: object, required: [key, value], properties: {key: {type: string}, value: {type: string}}}
            status: {type: object, x-kubernetes-preserve-unknown-fields: true}
