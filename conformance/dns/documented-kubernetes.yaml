# The expected values are derived by hand from each group's source.
- source: Kubernetes DNS-Based Service Discovery 1.1.0, sections 2.3 and 2.4
  cases:
  - {kind: spec, qname: kubernetes.default.svc.cluster.local., qtype: A, rcode: NOERROR, answer: [kubernetes.default.svc.cluster.local. A 10.3.0.1], ttl_free: true}
  - {kind: spec, qname: 1.0.3.10.in-addr.arpa., qtype: PTR, rcode: NOERROR, answer: [1.0.3.10.in-addr.arpa. PTR kubernetes.default.svc.cluster.local.], ttl_free: true}
  # `expected` is port.protocol.endpoint.cluster.service.namespace.kind, and absent for an invalid name.
  - {kind: kubernetes-name-parse, fields: {query: _sql._tcp.db.shop.svc.inter.webs.tests., expected: sql.tcp...db.shop.svc}}
  - {kind: kubernetes-name-parse, fields: {query: db-0.db.shop.svc.inter.webs.tests., expected: ..db-0..db.shop.svc}}
  - {kind: kubernetes-name-parse, fields: {query: db.shop.job.inter.webs.tests.}}
  - kind: kubernetes-services
    cluster: kubernetes.harbor
    qname: db.testns.svc.interwebs.test.
    qtype: A
    answer:
    - {host: 10.244.0.5, key: /c/test/interwebs/svc/testns/db/db-0}
    - {host: 10.244.0.6, key: /c/test/interwebs/svc/testns/db/10-244-0-6}
- source: coredns-kubernetes(7), endpoint_pod_names
  kind: kubernetes-endpoint-hostname
  cases:
  - fields: {ip: 10.244.3.4, podName: db-x, expected: 10-244-3-4}
  - fields: {ip: 10.244.3.4, podName: db-x, endpointNameMode: true, expected: db-x}
  - fields: {ip: 10.244.3.4, podName: db-x, hostname: db-0, endpointNameMode: true, expected: db-0}
- source: coredns-kubernetes(7), metadata
  kind: kubernetes-metadata
  cases:
  - qname: _sql._tcp.db.shop.svc.cluster.local.
    fields: {Md: {kubernetes/port-name: sql, kubernetes/protocol: tcp, kubernetes/service: db, kubernetes/namespace: shop, kubernetes/kind: svc}}
- source: coredns-k8s_external(7)
  kind: kubernetes-external
  cluster: kubernetes.harbor
  cases:
  - {fields: {Qname: web.testns.example.com., Msg: [{Host: 203.0.113.7}]}, rcode: NOERROR}
  - {fields: {Qname: missing.testns.example.com.}, rcode: NXDOMAIN}
- source: KEP-1645, multicluster DNS specification
  kind: spec
  ttl_free: true
  qtype: A
  cases:
  - {qname: myservice.test.svc.clusterset.local., rcode: NOERROR, answer: [myservice.test.svc.clusterset.local. A 10.42.42.42]}
  - {qname: headless.test.svc.clusterset.local., rcode: NOERROR, answer: [headless.test.svc.clusterset.local. A 10.3.0.100]}
  - {qname: my-pet.clustera.headless.test.svc.clusterset.local., rcode: NOERROR, answer: [my-pet.clustera.headless.test.svc.clusterset.local. A 10.3.0.100]}
  - {qname: my-pet.clusterb.headless.test.svc.clusterset.local., rcode: NXDOMAIN, answer: []}
  - {qname: unexported.test.svc.clusterset.local., rcode: NXDOMAIN, answer: []}
- source: Submariner's service discovery guide; the local cluster is preferred, and a prefix selects a cluster
  kind: query-lighthouse
  qtype: A
  ttl_free: true
  state:
    local_cluster: west
    connected: [east, west]
    service_imports: [{namespace: shop, name: web, type: ClusterSetIP}]
    endpoint_slices:
    - {namespace: shop, service: web, cluster: east, endpoints: [{ip: 10.1.0.1, ready: true}]}
    - {namespace: shop, service: web, cluster: west, endpoints: [{ip: 10.2.0.1, ready: true}]}
  cases:
  - {qname: web.shop.svc.clusterset.local., rcode: NOERROR, answer: [web.shop.svc.clusterset.local. A 10.2.0.1]}
  - {qname: east.web.shop.svc.clusterset.local., rcode: NOERROR, answer: [east.web.shop.svc.clusterset.local. A 10.1.0.1]}
  - {qname: db.shop.svc.clusterset.local., rcode: NXDOMAIN, answer: []}
