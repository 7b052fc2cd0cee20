apiVersion: v2
name: operator
description: An operator with a webhook. The value shape adds what is typical of ingress-nginx, cert-manager or kube-prometheus-stack.
version: 1.0.0
dependencies: [{name: definitions, version: 1.0.0, condition: definitions.enabled}]
