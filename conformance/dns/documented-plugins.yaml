# The expected values are derived by hand from each group's source. `table` selects a scenario of the test.
- source: coredns-tsig(7)
  kind: tsig
  table: TestServeDNS
  cases:
  - fields: {zones: [example.], reqTypes: {dns.TypeTXT: true}, opcode: dns.OpcodeQuery, qType: dns.TypeTXT, expectRcode: Refused}
  - fields: {zones: [example.], reqTypes: {dns.TypeTXT: true}, opcode: dns.OpcodeQuery, qType: dns.TypeMX, expectRcode: Success}
  - fields: {zones: [example.], allTypes: true, opcode: dns.OpcodeQuery, qTsig: true, expectRcode: Success, expectTsig: true}
- source: coredns-cache(7)
  kind: cache
  cases:
  - {table: TestServeFromStaleCache, fields: {name: cached.org., futureMinutes: 59, expectedResult: 0}}
  - {table: TestServeFromStaleCache, fields: {name: cached.org., futureMinutes: 62, expectedResult: 2}}
  - {table: TestCacheKeepTTL, fields: {name: cached.org., futureSeconds: 41}}
  - {table: TestComputeTTL, fields: {msgTTL: 2 * time.Minute, minTTL: 3 * time.Minute, maxTTL: 7 * time.Minute, expectedTTL: 3 * time.Minute}}
  - {table: TestComputeTTL, fields: {msgTTL: 9 * time.Minute, minTTL: 3 * time.Minute, maxTTL: 7 * time.Minute, expectedTTL: 7 * time.Minute}}
- source: coredns-auto(7)
  kind: auto
  cases:
  - fields: {names: [harbor.test.], origins: [test.], qname: www.harbor.test., hasZone: true}
  - fields: {names: [harbor.test.], origins: [example.], qname: www.harbor.test., hasZone: false}
- source: coredns-autopath(7); `b` is true if the server walks the search path
  cases:
  - {kind: autopath, qname: web.shop.default.svc.cluster.local., fields: {b: true}}
  - {kind: autopath, qname: web.shop.svc.cluster.local., fields: {b: false}}
  - fixture: autopath
    qname: a.example.example.org.
    qtype: A
    rcode: NOERROR
    answer: [a.example.example.org. 3600 IN CNAME a.example.com., a.example.com. 3600 IN A 127.0.0.53]
- source: coredns-log(7)
  kind: log-format
  cases:
  - fields:
      Format: "{rcode} from {/forward/upstream}"
      Expected: [{typ: $typeLabel, value: "{rcode}"}, {typ: $typeLiteral, value: " from "}, {typ: $typeMetadata, value: forward/upstream}]
- source: coredns-rewrite(7)
  kind: rewrite
  table: TestRewriteNamePrefixSuffixAutoAnswer
  cases:
  - fields: {next: stop, args: [suffix, .old.test, .new.test, answer, auto], question: a.old.test., rewrite: a.new.test., expected: a.old.test.}
  - fields: {next: stop, args: [prefix, dev, prod, answer, auto], question: dev.a.test., rewrite: prod.a.test., expected: dev.a.test.}
  - fields: {next: stop, args: [prefix, dev, prod, answer, auto], question: a.dev.b.test., rewrite: a.dev.b.test., expected: a.dev.b.test.}
- source: coredns-template(7)
  kind: template
  qname: a.test.
  cases:
  - fields: {config: "template IN A test {\nanswer \"{{ .Name }} 8 {{ .Class }} {{ .Type }} {{ .Remote }}\"\n}", expectedAnswer: [a.test. 8 IN A 10.240.0.1]}
  - fields: {config: "template IN A test {\nmatch ^b\n}", expectedCode: dns.RcodeServerFailure}
