# Five member clusters in three clouds. The demo creates their credential Secrets in portolan-system when it starts them.
apiVersion: portolan.dev/v1alpha1
kind: MemberCluster
metadata:
  name: aws-frankfurt
  labels:
    area: emea
    environment: production
spec:
  endpoint: https://127.20.1.1:6443
  credentialsRef:
    namespace: portolan-system
    name: member-aws-frankfurt
  provider: aws
  region: eu-central-1
  zones: [eu-central-1a, eu-central-1b, eu-central-1c]
  storageClasses:
    fast: io2
  gateway:
    address: 127.20.1.1
    port: 8080
  networks:
    - 127.20.1.0/24
---
apiVersion: portolan.dev/v1alpha1
kind: MemberCluster
metadata:
  name: gcp-london
  labels:
    area: emea
    environment: production
spec:
  endpoint: https://127.20.2.1:6443
  credentialsRef:
    namespace: portolan-system
    name: member-gcp-london
  provider: gcp
  region: europe-west2
  zones: [europe-west2-a, europe-west2-b, europe-west2-c]
  storageClasses:
    fast: premium-rwo
  gateway:
    address: 127.20.2.1
    port: 8080
  networks:
    - 127.20.2.0/24
---
apiVersion: portolan.dev/v1alpha1
kind: MemberCluster
metadata:
  name: azure-virginia
  labels:
    area: americas
    environment: production
spec:
  endpoint: https://127.20.3.1:6443
  credentialsRef:
    namespace: portolan-system
    name: member-azure-virginia
  provider: azure
  region: eastus
  zones: [eastus-1, eastus-2, eastus-3]
  storageClasses:
    fast: managed-csi-premium
  gateway:
    address: 127.20.3.1
    port: 8080
  networks:
    - 127.20.3.0/24
---
apiVersion: portolan.dev/v1alpha1
kind: MemberCluster
metadata:
  name: aws-oregon
  labels:
    area: americas
    environment: production
spec:
  endpoint: https://127.20.4.1:6443
  credentialsRef:
    namespace: portolan-system
    name: member-aws-oregon
  provider: aws
  region: us-west-2
  zones: [us-west-2a, us-west-2b, us-west-2c]
  storageClasses:
    fast: io2
  gateway:
    address: 127.20.4.1
    port: 8080
  networks:
    - 127.20.4.0/24
---
apiVersion: portolan.dev/v1alpha1
kind: MemberCluster
metadata:
  name: gcp-tokyo
  labels:
    area: apac
    environment: production
spec:
  endpoint: https://127.20.5.1:6443
  credentialsRef:
    namespace: portolan-system
    name: member-gcp-tokyo
  provider: gcp
  region: asia-northeast1
  zones: [asia-northeast1-a, asia-northeast1-b, asia-northeast1-c]
  storageClasses:
    fast: premium-rwo
  gateway:
    address: 127.20.5.1
    port: 8080
  networks:
    - 127.20.5.0/24
