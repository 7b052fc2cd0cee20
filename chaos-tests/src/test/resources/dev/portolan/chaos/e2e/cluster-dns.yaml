# The objects that ClusterDnsIT looks up, a client with this machine's dig and dnsperf, and an upstream name server.
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{name: http, port: 80}, {name: syslog, port: 514, protocol: UDP}]}
---
apiVersion: v1
kind: Service
metadata: {name: headless}
spec: {clusterIP: None, selector: {app: web}, ports: [{name: http, port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: empty}
spec: {clusterIP: None, selector: {app: none}, ports: [{name: http, port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: alias}
spec: {type: ExternalName, externalName: www.example.org}
---
apiVersion: v1
kind: Pod
metadata: {name: client, labels: {app: web}}
spec:
  hostname: client
  subdomain: headless
  terminationGracePeriodSeconds: 0
  containers:
    - name: main
      image: busybox:1
      command: [sleep, "9999"]
      volumeMounts:
        - {name: usr, mountPath: /usr, readOnly: true}
        - {name: lib, mountPath: /lib, readOnly: true}
        - {name: lib64, mountPath: /lib64, readOnly: true}
  volumes:
    - {name: usr, hostPath: {path: /usr}}
    - {name: lib, hostPath: {path: /lib}}
    - {name: lib64, hostPath: {path: /lib64}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: upstream}
data:
  Corefile: |
    example.org {
        file /etc/upstream/zone
    }
  zone: |
    $TTL 300
    @ SOA ns hostmaster 1 7200 1800 86400 300
    @ NS ns
    @ MX 10 host
    ns A 192.0.2.53
    host A 192.0.2.1
    host AAAA 2001:db8::1
    www CNAME host
    *.new A 192.0.2.2
    *.large TXT LARGE_TEXT
---
apiVersion: v1
kind: Pod
metadata: {name: upstream, labels: {app: web}}
spec:
  hostname: upstream
  subdomain: headless
  terminationGracePeriodSeconds: 0
  containers:
    - name: main
      image: busybox:1
      command: [/coredns, -conf, /etc/upstream/Corefile]
      volumeMounts: [{name: config, mountPath: /etc/upstream}, {name: program, mountPath: /coredns}]
  volumes:
    - {name: config, configMap: {name: upstream}}
    - {name: program, hostPath: {path: /run/coredns}}
