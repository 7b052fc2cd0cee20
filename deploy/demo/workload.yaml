# A sample workload. Preview its placement with `portolan place -f deploy/demo/workload.yaml --dry-run`.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: reviews
  namespace: boutique
  labels:
    app: reviews
    tier: web
  annotations:
    portolan.dev/calls: catalog
spec:
  replicas: 4
  selector:
    matchLabels:
      app: reviews
  template:
    metadata:
      labels:
        app: reviews
    spec:
      containers:
        - name: server
          image: registry.example.org/boutique/reviews:0.9.0
          resources:
            requests:
              cpu: 250m
              memory: 256Mi
