# An ordinary PostgreSQL StatefulSet, which postgres-protection.yaml protects. Its image is for the lab; load it into each member with:
#   scripts/lab load MEMBER "$(scripts/postgres-image)"
# Elsewhere, use postgres:18 and set POSTGRES_PASSWORD. With an official image up to 17, mount the claim at /var/lib/postgresql/data
# and set PGDATA to a directory in it; otherwise the data lies outside the claim.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: postgres}
spec:
  serviceName: postgres
  selector: {matchLabels: {app: postgres}}
  template:
    metadata: {labels: {app: postgres}}
    spec:
      containers:
        - name: postgres
          image: localhost/postgres:15
          readinessProbe: {exec: {command: [pg_isready]}, periodSeconds: 2, timeoutSeconds: 5}
          resources: {requests: {cpu: 100m, memory: 128Mi}}
          volumeMounts: [{name: data, mountPath: /var/lib/postgresql}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Service
metadata: {name: postgres}
spec:
  selector: {app: postgres}
  ports: [{name: sql, port: 5432}]
---
apiVersion: portolan.dev/v1alpha1
kind: PlacementPolicy
metadata: {name: postgres}
spec:
  resourceSelectors: [{apiVersion: apps/v1, kind: StatefulSet, name: postgres}]
  replicas: {mode: Divide, division: Pack}
---
# Gives the Service the name postgres.NAMESPACE.svc.clusterset.local in every member.
apiVersion: multicluster.x-k8s.io/v1beta1
kind: ServiceExport
metadata: {name: postgres}
