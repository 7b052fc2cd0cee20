# The expected values are derived by hand from each group's source.
- source: RFC 1034 section 3.1
  cases:
  - {kind: name-join, fields: {in: [crane, pier, test.], out: crane.pier.test.}}
  - {kind: trim-zone, fields: {qname: crane.pier.TEST., zone: test., expected: crane.pier, err: null}}
  - {kind: trim-zone, fields: {qname: contest., zone: test., err: outside the zone}}
- source: RFC 1035 section 3.5 and RFC 3596 section 2.5
  kind: reverse-name
  cases:
  - fields: {reverseName: 7.113.0.203.in-addr.arpa., expectedAddress: 203.0.113.7}
  - fields: {reverseName: 113.0.203.in-addr.arpa., expectedAddress: ""}
  - fields: {reverseName: 256.113.0.203.in-addr.arpa., expectedAddress: ""}
  - fields: {reverseName: b.a.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.2.1.d.f.ip6.arpa., expectedAddress: "fd12::ab"}
- source: corefile(5), reverse zones
  kind: reverse-zone-routing
  key: "203.0.113.64/29:0"
  cases:
  - {fields: {addr: 203.0.113.63}, rcode: REFUSED}
  - {fields: {addr: 203.0.113.64}, rcode: NOERROR}
  - {fields: {addr: 203.0.113.71}, rcode: NOERROR}
  - {fields: {addr: 203.0.113.72}, rcode: REFUSED}
- source: RFC 6672 section 2.2
  kind: dname-substitution
  cases:
  - fields: {qname: a.b.quay.test., owner: quay.test., target: pier.example., expected: a.b.pier.example.}
  - fields: {qname: quay.test., owner: quay.test., target: pier.example., expected: ""}
  - fields: {qname: a.torquay.test., owner: quay.test., target: pier.example., expected: ""}
- source: RFC 1034 section 3.6.2; a CNAME loop is an error
  kind: file-loop
  fixture: loops
  rcode: SERVFAIL
  cases: [{qname: ping.example.com.}, {qname: self.example.com.}]
- source: RFC 6604 section 3; the last query of a CNAME chain sets the response code
  kind: external-cname
  qtype: A
  cases:
  - {qname: nxdomain.example.org., rcode: NXDOMAIN, answer: [nxdomain.example.org. 3600 IN CNAME nxdomain.example.net.]}
  - {qname: nodata.example.org., rcode: NOERROR, answer: [nodata.example.org. 3600 IN CNAME nodata.example.net.]}
- source: RFC 1035 section 7.4 and RFC 2308 section 5
  kind: cache-message
  qname: a.test.
  qtype: A
  cases:
  - {cached: true, rcode: NOERROR, answer: [a.test. 90 IN A 192.0.2.1]}
  - {cached: false, rcode: NOERROR, answer: [a.test. 90 IN A 192.0.2.1], flags: {tc: true}}
  - {cached: true, rcode: NXDOMAIN, ns: [test. 90 IN SOA ns.test. admin.test. 1 2 3 4 90]}
  - {cached: true, rcode: NOERROR, ns: [test. 90 IN SOA ns.test. admin.test. 1 2 3 4 90]}
  - {cached: false, rcode: NXDOMAIN}
- source: RFC 8945 section 5.2
  kind: tsig
  table: TestServeDNSTsigErrors
  cases:
  - fields: {tsigErr: dns.ErrSecret, expectRcode: NotAuth, expectError: BadKey}
  - fields: {tsigErr: dns.ErrSig, expectRcode: NotAuth, expectError: BadSig}
  - fields: {tsigErr: dns.ErrTime, expectRcode: NotAuth, expectError: BadTime, expectOtherLength: 6, expectTimeSigned: $clientNow}
