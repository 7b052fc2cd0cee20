# Zones, clusters and files that the cases in dns/ and corefile/ refer to. All are written for this project.
file.harbor:
  origin: harbor.test.
  zone_text: &harbor |
    $ORIGIN harbor.test.
    $TTL 600
    @            SOA   ns admin 7 7200 900 86400 600
    @            NS    ns
    @            MX    10 mail
    ns           A     192.0.2.53
    mail         A     192.0.2.25
    www          A     192.0.2.80
    www          A     192.0.2.81
    www          AAAA  2001:db8::80
    note      30 TXT   "one" "two"
    shop         CNAME www
    store        CNAME shop
    _smtp._tcp   SRV   1 5 25 mail
    crane.pier   A     192.0.2.9
    *.berth      A     192.0.2.100
    fixed.berth  TXT   "fixed"
    *.alias      CNAME www
    quay         DNAME pier
    island       NS    ns.island
    island       DS    4711 13 2 00112233445566778899AABBCCDDEEFF00112233445566778899AABBCCDDEEFF
    ns.island    A     192.0.2.54
    reef         NS    ns.elsewhere.test.
dnssec.harbor:
  origin: harbor.test.
  zone_text: *harbor
loops:
  zone_text: |
    $TTL 60
    @    SOA   ns admin 1 7200 900 86400 60
    ping CNAME pong
    pong CNAME ping
    self CNAME self
hosts.harbor:
  zones: [.]
  hosts_text: |
    192.0.2.1   tug.harbor.test pilot.harbor.test # an alias
    192.0.2.2   Ferry.harbor.test
    2001:db8::2 ferry.harbor.test
imports:
  monitoring.conf: "errors\nlog\n"
kubernetes.harbor:
  manifests:
  - {apiVersion: v1, kind: Namespace, metadata: {name: testns}}
  - apiVersion: v1
    kind: Service
    metadata: {name: web, namespace: testns}
    spec:
      clusterIP: 10.96.1.1
      clusterIPs: [10.96.1.1]
      externalIPs: [203.0.113.7]
      ports: [{name: http, protocol: TCP, port: 80}, {name: stats, protocol: UDP, port: 8125}]
  - apiVersion: v1
    kind: Service
    metadata: {name: db, namespace: testns}
    spec: {clusterIP: None, clusterIPs: [None], ports: [{name: sql, protocol: TCP, port: 5432}]}
  - apiVersion: discovery.k8s.io/v1
    kind: EndpointSlice
    metadata: {name: db-a, namespace: testns, labels: {kubernetes.io/service-name: db}}
    addressType: IPv4
    ports: [{name: sql, protocol: TCP, port: 5432}]
    endpoints:
    - {addresses: [10.244.0.5], hostname: db-0, conditions: {ready: true}}
    - {addresses: [10.244.0.6], conditions: {ready: true}}
    - {addresses: [10.244.0.7], hostname: db-2, conditions: {ready: false}}
  - apiVersion: v1
    kind: Service
    metadata: {name: idle, namespace: testns}
    spec: {clusterIP: None, clusterIPs: [None]}
  - apiVersion: v1
    kind: Service
    metadata: {name: legacy, namespace: testns}
    spec: {type: ExternalName, externalName: web.testns.svc.cluster.local}
