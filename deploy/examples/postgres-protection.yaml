# Protects the database of postgres.yaml. The times are short, for the lab.
apiVersion: portolan.dev/v1alpha1
kind: ReplicationPolicy
metadata: {name: ten-seconds}
spec:
  rpo: 10s
  fencing: {leaseTtl: 8s}
  autoFailover: {enabled: true, after: 0s}
---
apiVersion: portolan.dev/v1alpha1
kind: ProtectedApplication
metadata: {name: postgres}
spec:
  policyRef: ten-seconds
  workload: {apiVersion: apps/v1, kind: StatefulSet, name: postgres}
