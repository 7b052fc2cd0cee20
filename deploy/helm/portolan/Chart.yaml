apiVersion: v2
name: portolan
description: Portolan's control cluster, which places workloads, volumes and DNS names across Kubernetes clusters
type: application
# Both versions are generated from the root pom; see CONTRIBUTING.md.
version: 0.1.0
appVersion: 0.1.0
# The pods use the sleep action of the preStop hook.
kubeVersion: ">=1.30.0-0"
keywords: [multi-cluster, federation, dns]
