# Commits ten numbered rows a second to whichever PostgreSQL runs in the client's own cluster, ready or not. It needs no API server,
# DNS or other cluster, so it keeps writing to an isolated primary for as long as that answers.
apiVersion: v1
kind: Service
metadata: {name: nearest}
spec:
  selector: {app: postgres}
  publishNotReadyAddresses: true
  ports: [{port: 5432}]
---
apiVersion: v1
kind: Pod
metadata: {name: client}
spec:
  terminationGracePeriodSeconds: 0
  containers:
    - name: client
      image: localhost/postgres:15
      env: [{name: NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}]
      command:
        - bash
        - -uc
        - |
          server="host=$NEAREST_SERVICE_HOST connect_timeout=2 tcp_user_timeout=3000 keepalives_idle=2 keepalives_interval=1"
          while sleep 0.5; do
            psql -qAt "$server" 2>/dev/null <<<'insert into commits (n) select coalesce(max(n), 0) + 1 from commits returning token \watch 0.1'
          done | while read -r token; do
            [[ -z "$token" ]] || echo "${EPOCHREALTIME/./} $token"
          done >>"/log/$NAMESPACE"
      volumeMounts: [{name: log, mountPath: /log}]
  volumes: [{name: log, hostPath: {path: /tmp/commits, type: DirectoryOrCreate}}]
