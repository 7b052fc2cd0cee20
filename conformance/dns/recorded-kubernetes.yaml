# The inputs are written by hand. scripts/record-conformance writes the sources and the expected values.
- source: recorded from CoreDNS-1.8.4
  recorder: answers
  kind: oracle-kubernetes
  fixture: kubernetes.harbor
  directives: "kubernetes cluster.local {\nkubeconfig kubeconfig test\nnamespaces testns podns\n\n}"
  mode: default
  cases:
  - {qname: cluster.local., qtype: SOA, rcode: NOERROR, aa: true, answer: [cluster.local. 5 IN SOA ns.dns.cluster.local. hostmaster.cluster.local. 1798195949 7200 1800 86400 5], ns: [], extra: []}
  - {qname: cluster.local., qtype: A, rcode: NOERROR, aa: true, answer: [], ns: [cluster.local. 5 IN SOA ns.dns.cluster.local. hostmaster.cluster.local. 1798195949 7200 1800 86400 5], extra: []}
  - {qname: dns-version.cluster.local., qtype: TXT, rcode: NOERROR, aa: true, answer: [dns-version.cluster.local. 28800 IN TXT "1.1.0"], ns: [], extra: []}
  - {qname: svc.cluster.local., qtype: A, rcode: NOERROR, aa: true, answer: [], ns: [cluster.local. 5 IN SOA ns.dns.cluster.local. hostmaster.cluster.local. 1798195949 7200 1800 86400 5], extra: []}
  - {qname: testns.svc.cluster.local., qtype: A, rcode: NOERROR, aa: true, answer: [], ns: [cluster.local. 5 IN SOA ns.dns.cluster.local. hostmaster.cluster.local. 1798195949 7200 1800 86400 5], extra: []}
  - {qname: nowhere.svc.cluster.local., qtype: A, rcode: NXDOMAIN, aa: true, answer: [], ns: [cluster.local. 5 IN SOA ns.dns.cluster.local. hostmaster.cluster.local. 1798195949 7200 1800 86400 5], extra: []}
  - {qname: kubernetes.default.svc.cluster.local., qtype: A, rcode: NXDOMAIN, aa: true, answer: [], ns: [cluster.local. 5 IN SOA ns.dns.cluster.local. hostmaster.cluster.local. 1798195949 7200 1800 86400 5], extra: []}
  - {qname: web.testns.svc.cluster.local., qtype: A, rcode: NOERROR, aa: true, answer: [web.testns.svc.cluster.local. 5 IN A 10.96.1.1], ns: [], extra: []}
  - {qname: web.testns.svc.cluster.local., qtype: AAAA, rcode: NOERROR, aa: true, answer: [], ns: [cluster.local. 5 IN SOA ns.dns.cluster.local. hostmaster.cluster.local. 1798195949 7200 1800 86400 5], extra: []}
  - {qname: web.testns.svc.cluster.local., qtype: SRV, rcode: NOERROR, aa: true, answer: [web.testns.svc.cluster.local. 5 IN SRV 0 50 80 web.testns.svc.cluster.local., web.testns.svc.cluster.local. 5 IN SRV 0 50 8125 web.testns.svc.cluster.local.], ns: [], extra: [web.testns.svc.cluster.local. 5 IN A 10.96.1.1]}
  - {qname: web.testns.svc.cluster.local., qtype: MX, rcode: NOERROR, aa: true, answer: [], ns: [cluster.local. 5 IN SOA ns.dns.cluster.local. hostmaster.cluster.local. 1798195949 7200 1800 86400 5], extra: []}
  - {qname: WEB.testns.svc.cluster.local., qtype: A, rcode: NOERROR, aa: true, answer: [WEB.testns.svc.cluster.local. 5 IN A 10.96.1.1], ns: [], extra: []}
  - {qname: _http._tcp.web.testns.svc.cluster.local., qtype: SRV, rcode: NOERROR, aa: true, answer: [_http._tcp.web.testns.svc.cluster.local. 5 IN SRV 0 100 80 web.testns.svc.cluster.local.], ns: [], extra: [web.testns.svc.cluster.local. 5 IN A 10.96.1.1]}
  - {qname: _stats._udp.web.testns.svc.cluster.local., qtype: SRV, rcode: NOERROR, aa: true, answer: [_stats._udp.web.testns.svc.cluster.local. 5 IN SRV 0 100 8125 web.testns.svc.cluster.local.], ns: [], extra: [web.testns.svc.cluster.local. 5 IN A 10.96.1.1]}
  - {qname: _http._udp.web.testns.svc.cluster.local., qtype: SRV, rcode: NXDOMAIN, aa: true, answer: [], ns: [cluster.local. 5 IN SOA ns.dns.cluster.local. hostmaster.cluster.local. 1798195949 7200 1800 86400 5], extra: []}
  - {qname: db.testns.svc.cluster.local., qtype: A, rcode: NOERROR, aa: true, answer: [db.testns.svc.cluster.local. 5 IN A 10.244.0.5, db.testns.svc.cluster.local. 5 IN A 10.244.0.6], ns: [], extra: []}
  - {qname: db.testns.svc.cluster.local., qtype: AAAA, rcode: NOERROR, aa: true, answer: [], ns: [cluster.local. 5 IN SOA ns.dns.cluster.local. hostmaster.cluster.local. 1798195949 7200 1800 86400 5], extra: []}
  - {qname: db.testns.svc.cluster.local., qtype: SRV, rcode: NOERROR, aa: true, answer: [db.testns.svc.cluster.local. 5 IN SRV 0 50 5432 10-244-0-6.db.testns.svc.cluster.local., db.testns.svc.cluster.local. 5 IN SRV 0 50 5432 db-0.db.testns.svc.cluster.local.], ns: [], extra: [10-244-0-6.db.testns.svc.cluster.local. 5 IN A 10.244.0.6, db-0.db.testns.svc.cluster.local. 5 IN A 10.244.0.5]}
  - {qname: _sql._tcp.db.testns.svc.cluster.local., qtype: SRV, rcode: NOERROR, aa: true, answer: [_sql._tcp.db.testns.svc.cluster.local. 5 IN SRV 0 50 5432 10-244-0-6.db.testns.svc.cluster.local., _sql._tcp.db.testns.svc.cluster.local. 5 IN SRV 0 50 5432 db-0.db.testns.svc.cluster.local.], ns: [], extra: [10-244-0-6.db.testns.svc.cluster.local. 5 IN A 10.244.0.6, db-0.db.testns.svc.cluster.local. 5 IN A 10.244.0.5]}
  - {qname: db-0.db.testns.svc.cluster.local., qtype: A, rcode: NOERROR, aa: true, answer: [db-0.db.testns.svc.cluster.local. 5 IN A 10.244.0.5], ns: [], extra: []}
  - {qname: db-0.db.testns.svc.cluster.local., qtype: SRV, rcode: NOERROR, aa: true, answer: [db-0.db.testns.svc.cluster.local. 5 IN SRV 0 100 5432 db-0.db.testns.svc.cluster.local.], ns: [], extra: [db-0.db.testns.svc.cluster.local. 5 IN A 10.244.0.5]}
  - {qname: 10-244-0-6.db.testns.svc.cluster.local., qtype: A, rcode: NOERROR, aa: true, answer: [10-244-0-6.db.testns.svc.cluster.local. 5 IN A 10.244.0.6], ns: [], extra: []}
  - {qname: 10-244-0-5.db.testns.svc.cluster.local., qtype: A, rcode: NXDOMAIN, aa: true, answer: [], ns: [cluster.local. 5 IN SOA ns.dns.cluster.local. hostmaster.cluster.local. 1798195949 7200 1800 86400 5], extra: []}
  - {qname: db-2.db.testns.svc.cluster.local., qtype: A, rcode: NXDOMAIN, aa: true, answer: [], ns: [cluster.local. 5 IN SOA ns.dns.cluster.local. hostmaster.cluster.local. 1798195949 7200 1800 86400 5], extra: []}
  - {qname: idle.testns.svc.cluster.local., qtype: A, rcode: NXDOMAIN, aa: true, answer: [], ns: [cluster.local. 5 IN SOA ns.dns.cluster.local. hostmaster.cluster.local. 1798195949 7200 1800 86400 5], extra: []}
  - {qname: legacy.testns.svc.cluster.local., qtype: A, rcode: NOERROR, aa: true, answer: [legacy.testns.svc.cluster.local. 5 IN CNAME web.testns.svc.cluster.local., web.testns.svc.cluster.local. 5 IN A 10.96.1.1], ns: [], extra: []}
  - {qname: legacy.testns.svc.cluster.local., qtype: CNAME, rcode: NOERROR, aa: true, answer: [legacy.testns.svc.cluster.local. 5 IN CNAME web.testns.svc.cluster.local.], ns: [], extra: []}
  - {qname: missing.testns.svc.cluster.local., qtype: A, rcode: NXDOMAIN, aa: true, answer: [], ns: [cluster.local. 5 IN SOA ns.dns.cluster.local. hostmaster.cluster.local. 1798195949 7200 1800 86400 5], extra: []}
  - {qname: 10-1-2-3.testns.pod.cluster.local., qtype: A, rcode: NXDOMAIN, aa: true, answer: [], ns: [cluster.local. 5 IN SOA ns.dns.cluster.local. hostmaster.cluster.local. 1798195949 7200 1800 86400 5], extra: []}
- source: recorded from CoreDNS-1.8.4
  recorder: answers
  kind: oracle-kubernetes
  fixture: kubernetes.harbor
  directives: "kubernetes cluster.local {\nkubeconfig kubeconfig test\nnamespaces testns podns\npods insecure\n}"
  mode: pods-insecure
  cases:
  - {qname: 10-1-2-3.testns.pod.cluster.local., qtype: A, rcode: NOERROR, aa: true, answer: [10-1-2-3.testns.pod.cluster.local. 5 IN A 10.1.2.3], ns: [], extra: []}
  - {qname: 10-1-2-3.testns.pod.cluster.local., qtype: AAAA, rcode: NOERROR, aa: true, answer: [], ns: [cluster.local. 5 IN SOA ns.dns.cluster.local. hostmaster.cluster.local. 1798195951 7200 1800 86400 5], extra: []}
  - {qname: 10-1-2-3.nowhere.pod.cluster.local., qtype: A, rcode: NXDOMAIN, aa: true, answer: [], ns: [cluster.local. 5 IN SOA ns.dns.cluster.local. hostmaster.cluster.local. 1798195951 7200 1800 86400 5], extra: []}
  - {qname: fd00--7.testns.pod.cluster.local., qtype: AAAA, rcode: NOERROR, aa: true, answer: ['fd00--7.testns.pod.cluster.local. 5 IN AAAA fd00::7'], ns: [], extra: []}
- source: recorded from CoreDNS-1.8.4
  recorder: answers
  kind: oracle-kubernetes
  fixture: kubernetes.harbor
  directives: "kubernetes cluster.local {\nkubeconfig kubeconfig test\nnamespaces testns podns\npods verified\n}"
  mode: pods-verified
  cases:
  - {qname: 10-1-2-3.testns.pod.cluster.local., qtype: A, rcode: NXDOMAIN, aa: true, answer: [], ns: [cluster.local. 5 IN SOA ns.dns.cluster.local. hostmaster.cluster.local. 1798195952 7200 1800 86400 5], extra: []}
- source: recorded from CoreDNS-1.8.4
  recorder: answers
  kind: oracle-kubernetes
  fixture: kubernetes.harbor
  directives: "kubernetes cluster.local {\nkubeconfig kubeconfig test\nnamespaces testns podns\nignore empty_service\n}"
  mode: ignore-empty-service
  cases:
  - {qname: web.testns.svc.cluster.local., qtype: A, rcode: NXDOMAIN, aa: true, answer: [], ns: [cluster.local. 5 IN SOA ns.dns.cluster.local. hostmaster.cluster.local. 1798195952 7200 1800 86400 5], extra: []}
  - {qname: db.testns.svc.cluster.local., qtype: A, rcode: NOERROR, aa: true, answer: [db.testns.svc.cluster.local. 5 IN A 10.244.0.5, db.testns.svc.cluster.local. 5 IN A 10.244.0.6], ns: [], extra: []}
- source: recorded from CoreDNS-1.8.4
  recorder: answers
  kind: kubernetes-transfer
  fixture: kubernetes.harbor
  directives: "kubernetes cluster.local {\nkubeconfig kubeconfig test\nnamespaces testns podns\n\n}\ntransfer {\nto *\n}"
  mode: default
  cases:
  - {qname: cluster.local., qtype: AXFR, answer: [10-244-0-6.db.testns.svc.cluster.local. 5 IN A 10.244.0.6, _http._tcp.web.testns.svc.cluster.local. 5 IN SRV 0 100 80 web.testns.svc.cluster.local., _sql._tcp.db.testns.svc.cluster.local. 5 IN SRV 0 50 5432 10-244-0-6.db.testns.svc.cluster.local., _sql._tcp.db.testns.svc.cluster.local. 5 IN SRV 0 50 5432 db-0.db.testns.svc.cluster.local., _stats._udp.web.testns.svc.cluster.local. 5 IN SRV 0 100 8125 web.testns.svc.cluster.local., cluster.local. 5 IN SOA ns.dns.cluster.local. hostmaster.cluster.local. 1798195953 7200 1800 86400 5, cluster.local. 5 IN SOA ns.dns.cluster.local. hostmaster.cluster.local. 1798195953 7200 1800 86400 5, db-0.db.testns.svc.cluster.local. 5 IN A 10.244.0.5, db.testns.svc.cluster.local. 5 IN A 10.244.0.5, db.testns.svc.cluster.local. 5 IN A 10.244.0.6, legacy.testns.svc.cluster.local. 5 IN CNAME web.testns.svc.cluster.local., web.testns.svc.cluster.local. 5 IN A 10.96.1.1, web.testns.svc.cluster.local. 5 IN SRV 0 100 80 web.testns.svc.cluster.local., web.testns.svc.cluster.local. 5 IN SRV 0 100 8125 web.testns.svc.cluster.local.]}
