# A shop with eleven services and a database, as ordinary single-cluster manifests. The only addition is the annotation
# portolan.dev/calls, which lists the services that a workload calls, so that the scheduler can consider their latency.
apiVersion: v1
kind: ConfigMap
metadata:
  name: shop-settings
  namespace: boutique
data:
  SHOP_NAME: Harbour & Chart
  DEFAULT_CURRENCY: EUR
---
apiVersion: v1
kind: Secret
metadata:
  name: orders-credentials
  namespace: boutique
type: Opaque
stringData:
  username: orders
  password: only-for-the-demo
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: frontend
  namespace: boutique
  labels:
    app: frontend
    tier: edge
  annotations:
    portolan.dev/calls: catalog,cart,checkout,currency,recommendation,ads
spec:
  replicas: 6
  selector:
    matchLabels:
      app: frontend
  template:
    metadata:
      labels:
        app: frontend
    spec:
      containers:
        - name: server
          image: registry.example.org/boutique/frontend:1.4.2
          envFrom:
            - configMapRef:
                name: shop-settings
          ports:
            - name: http
              containerPort: 8080
          resources:
            requests:
              cpu: 200m
              memory: 128Mi
            limits:
              memory: 128Mi
---
apiVersion: v1
kind: Service
metadata:
  name: frontend
  namespace: boutique
  labels:
    app: frontend
spec:
  type: LoadBalancer
  selector:
    app: frontend
  ports:
    - name: http
      port: 80
      targetPort: 8080
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: catalog
  namespace: boutique
  labels:
    app: catalog
    tier: web
spec:
  replicas: 4
  selector:
    matchLabels:
      app: catalog
  template:
    metadata:
      labels:
        app: catalog
    spec:
      containers:
        - name: server
          image: registry.example.org/boutique/catalog:1.4.2
          envFrom:
            - configMapRef:
                name: shop-settings
          ports:
            - name: grpc
              containerPort: 3550
          resources:
            requests:
              cpu: 100m
              memory: 128Mi
            limits:
              memory: 128Mi
---
apiVersion: v1
kind: Service
metadata:
  name: catalog
  namespace: boutique
  labels:
    app: catalog
spec:
  selector:
    app: catalog
  ports:
    - name: grpc
      port: 3550
      targetPort: 3550
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: cart
  namespace: boutique
  labels:
    app: cart
    tier: web
  annotations:
    portolan.dev/calls: sessions
spec:
  replicas: 4
  selector:
    matchLabels:
      app: cart
  template:
    metadata:
      labels:
        app: cart
    spec:
      containers:
        - name: server
          image: registry.example.org/boutique/cart:1.4.2
          envFrom:
            - configMapRef:
                name: shop-settings
          ports:
            - name: grpc
              containerPort: 7070
          resources:
            requests:
              cpu: 200m
              memory: 128Mi
            limits:
              memory: 128Mi
---
apiVersion: v1
kind: Service
metadata:
  name: cart
  namespace: boutique
  labels:
    app: cart
spec:
  selector:
    app: cart
  ports:
    - name: grpc
      port: 7070
      targetPort: 7070
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: checkout
  namespace: boutique
  labels:
    app: checkout
    tier: core
  annotations:
    portolan.dev/calls: cart,payment,shipping,email,currency,orders
spec:
  replicas: 3
  selector:
    matchLabels:
      app: checkout
  template:
    metadata:
      labels:
        app: checkout
    spec:
      containers:
        - name: server
          image: registry.example.org/boutique/checkout:1.4.2
          envFrom:
            - configMapRef:
                name: shop-settings
          ports:
            - name: grpc
              containerPort: 5050
          resources:
            requests:
              cpu: 100m
              memory: 128Mi
            limits:
              memory: 128Mi
---
apiVersion: v1
kind: Service
metadata:
  name: checkout
  namespace: boutique
  labels:
    app: checkout
spec:
  selector:
    app: checkout
  ports:
    - name: grpc
      port: 5050
      targetPort: 5050
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: payment
  namespace: boutique
  labels:
    app: payment
    tier: core
spec:
  replicas: 2
  selector:
    matchLabels:
      app: payment
  template:
    metadata:
      labels:
        app: payment
    spec:
      containers:
        - name: server
          image: registry.example.org/boutique/payment:1.4.2
          envFrom:
            - configMapRef:
                name: shop-settings
          ports:
            - name: grpc
              containerPort: 50051
          resources:
            requests:
              cpu: 100m
              memory: 96Mi
            limits:
              memory: 96Mi
---
apiVersion: v1
kind: Service
metadata:
  name: payment
  namespace: boutique
  labels:
    app: payment
spec:
  selector:
    app: payment
  ports:
    - name: grpc
      port: 50051
      targetPort: 50051
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shipping
  namespace: boutique
  labels:
    app: shipping
    tier: core
spec:
  replicas: 2
  selector:
    matchLabels:
      app: shipping
  template:
    metadata:
      labels:
        app: shipping
    spec:
      containers:
        - name: server
          image: registry.example.org/boutique/shipping:1.4.2
          envFrom:
            - configMapRef:
                name: shop-settings
          ports:
            - name: grpc
              containerPort: 50051
          resources:
            requests:
              cpu: 100m
              memory: 96Mi
            limits:
              memory: 96Mi
---
apiVersion: v1
kind: Service
metadata:
  name: shipping
  namespace: boutique
  labels:
    app: shipping
spec:
  selector:
    app: shipping
  ports:
    - name: grpc
      port: 50051
      targetPort: 50051
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: email
  namespace: boutique
  labels:
    app: email
    tier: core
spec:
  replicas: 2
  selector:
    matchLabels:
      app: email
  template:
    metadata:
      labels:
        app: email
    spec:
      containers:
        - name: server
          image: registry.example.org/boutique/email:1.4.2
          envFrom:
            - configMapRef:
                name: shop-settings
          ports:
            - name: grpc
              containerPort: 5000
          resources:
            requests:
              cpu: 50m
              memory: 64Mi
            limits:
              memory: 64Mi
---
apiVersion: v1
kind: Service
metadata:
  name: email
  namespace: boutique
  labels:
    app: email
spec:
  selector:
    app: email
  ports:
    - name: grpc
      port: 5000
      targetPort: 5000
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: currency
  namespace: boutique
  labels:
    app: currency
    tier: web
spec:
  replicas: 4
  selector:
    matchLabels:
      app: currency
  template:
    metadata:
      labels:
        app: currency
    spec:
      containers:
        - name: server
          image: registry.example.org/boutique/currency:1.4.2
          envFrom:
            - configMapRef:
                name: shop-settings
          ports:
            - name: grpc
              containerPort: 7000
          resources:
            requests:
              cpu: 100m
              memory: 96Mi
            limits:
              memory: 96Mi
---
apiVersion: v1
kind: Service
metadata:
  name: currency
  namespace: boutique
  labels:
    app: currency
spec:
  selector:
    app: currency
  ports:
    - name: grpc
      port: 7000
      targetPort: 7000
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: recommendation
  namespace: boutique
  labels:
    app: recommendation
    tier: web
  annotations:
    portolan.dev/calls: catalog
spec:
  replicas: 3
  selector:
    matchLabels:
      app: recommendation
  template:
    metadata:
      labels:
        app: recommendation
    spec:
      containers:
        - name: server
          image: registry.example.org/boutique/recommendation:1.4.2
          envFrom:
            - configMapRef:
                name: shop-settings
          ports:
            - name: grpc
              containerPort: 8080
          resources:
            requests:
              cpu: 200m
              memory: 256Mi
            limits:
              memory: 256Mi
---
apiVersion: v1
kind: Service
metadata:
  name: recommendation
  namespace: boutique
  labels:
    app: recommendation
spec:
  selector:
    app: recommendation
  ports:
    - name: grpc
      port: 8080
      targetPort: 8080
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: ads
  namespace: boutique
  labels:
    app: ads
    tier: web
spec:
  replicas: 3
  selector:
    matchLabels:
      app: ads
  template:
    metadata:
      labels:
        app: ads
    spec:
      containers:
        - name: server
          image: registry.example.org/boutique/ads:1.4.2
          envFrom:
            - configMapRef:
                name: shop-settings
          ports:
            - name: grpc
              containerPort: 9555
          resources:
            requests:
              cpu: 200m
              memory: 192Mi
            limits:
              memory: 192Mi
---
apiVersion: v1
kind: Service
metadata:
  name: ads
  namespace: boutique
  labels:
    app: ads
spec:
  selector:
    app: ads
  ports:
    - name: grpc
      port: 9555
      targetPort: 9555
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: sessions
  namespace: boutique
  labels:
    app: sessions
    tier: web
spec:
  replicas: 2
  selector:
    matchLabels:
      app: sessions
  template:
    metadata:
      labels:
        app: sessions
    spec:
      containers:
        - name: cache
          image: registry.example.org/boutique/sessions:7.2
          ports:
            - name: cache
              containerPort: 6379
          resources:
            requests:
              cpu: 70m
              memory: 200Mi
---
apiVersion: v1
kind: Service
metadata:
  name: sessions
  namespace: boutique
  labels:
    app: sessions
spec:
  selector:
    app: sessions
  ports:
    - name: cache
      port: 6379
---
# The stateful database. The simulated pod appends a line to a journal on its volume every 20 ms. The demo uses it to check
# that no data was lost and that only the primary wrote.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: orders
  namespace: boutique
  labels:
    app: orders
    tier: data
spec:
  serviceName: orders
  replicas: 1
  selector:
    matchLabels:
      app: orders
  template:
    metadata:
      labels:
        app: orders
      annotations:
        simulator.portolan.dev/journal: data
        simulator.portolan.dev/journal-interval-ms: "20"
    spec:
      containers:
        - name: database
          image: registry.example.org/boutique/orders:16.4
          env:
            - name: DB_USER
              valueFrom:
                secretKeyRef:
                  name: orders-credentials
                  key: username
          ports:
            - name: sql
              containerPort: 5432
          resources:
            requests:
              cpu: 500m
              memory: 1Gi
          volumeMounts:
            - name: data
              mountPath: /var/lib/orders
  volumeClaimTemplates:
    - metadata:
        name: data
        labels:
          app: orders
      spec:
        accessModes: [ReadWriteOnce]
        storageClassName: fast
        resources:
          requests:
            storage: 1Gi
---
apiVersion: v1
kind: Service
metadata:
  name: orders
  namespace: boutique
  labels:
    app: orders
spec:
  clusterIP: None
  selector:
    app: orders
  ports:
    - name: sql
      port: 5432
