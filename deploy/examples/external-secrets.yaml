# Each member's External Secrets Operator creates the Secret `database` from Vault. See docs/guides/vault.md.
apiVersion: external-secrets.io/v1
kind: SecretStore
metadata: {name: vault}
spec:
  provider:
    vault:
      server: https://vault.example.org:8200
      path: secret
      auth:
        kubernetes: {mountPath: kubernetes, role: shop, serviceAccountRef: {name: default}}
---
apiVersion: external-secrets.io/v1
kind: ExternalSecret
metadata: {name: database}
spec:
  secretStoreRef: {name: vault}
  data:
    - {secretKey: password, remoteRef: {key: shop/database, property: password}}
---
apiVersion: portolan.dev/v1alpha1
kind: OverridePolicy
metadata: {name: external-secrets}
spec:
  resourceSelectors: [{apiVersion: external-secrets.io/v1, kind: SecretStore}]
  overrides:
    - name: auth-mount # Vault has one mount of its Kubernetes authentication for each cluster
      jsonPatch:
        - {op: replace, path: /spec/provider/vault/auth/kubernetes/mountPath, valueExpression: "'kubernetes-' + cluster.name"}
---
apiVersion: portolan.dev/v1alpha1
kind: PlacementPolicy
metadata: {name: external-secrets}
spec:
  resourceSelectors:
    - {apiVersion: external-secrets.io/v1, kind: SecretStore}
    - {apiVersion: external-secrets.io/v1, kind: ExternalSecret}
