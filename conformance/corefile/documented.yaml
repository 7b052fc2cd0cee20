# The expected values are derived by hand from each group's source.
- source: corefile(5) and coredns-import(7); each token is [line, text]
  kind: grammar-probe
  cases:
  - input: "a.test b.test:54 {\n  errors # a comment\n}\n. {\n  whoami\n}"
    parse:
      blocks:
      - {keys: [a.test, "b.test:54"], directives: {errors: [[2, errors]]}}
      - {keys: [.], directives: {whoami: [[5, whoami]]}}
  - input: ". {\n  log . \"one # token\"\n}"
    parse: {blocks: [{keys: [.], directives: {log: [[2, log], [2, .], [2, "one # token"]]}}]}
  - input: "{$ZONE} {\n  cache {$TTL}\n}"
    env: {ZONE: harbor.test, TTL: "40"}
    parse: {blocks: [{keys: [harbor.test], directives: {cache: [[2, cache], [2, "40"]]}}]}
  - input: "(common) {\n  errors\n}\n. {\n  import common\n}"
    parse: {blocks: [{keys: [.], directives: {errors: [[2, errors]]}}]}
  - input: ". {\n  import testdata/monitoring.conf\n}"
    parse: {blocks: [{keys: [.], directives: {errors: [[1, errors]], log: [[2, log]]}}]}
- source: corefile(5), reverse zones; RFC 1035 section 3.5; RFC 3596 section 2.5
  kind: zone-normalize
  cases:
  - {input: "Harbor.Test:5300", expected: {zones: [harbor.test.]}}
  - {input: 172.20.0.0/16, expected: {zones: [20.172.in-addr.arpa.]}}
  - {input: 198.18.0.0/15, expected: {zones: [18.198.in-addr.arpa., 19.198.in-addr.arpa.]}}
  - {input: "fd12::/16", expected: {zones: [2.1.d.f.ip6.arpa.]}}
- source: corefile(5); default ports from RFC 1035, RFC 7858 and RFC 8484
  kind: serverblock-keys
  cases:
  - input_keys: [[a.test, "tls://a.test", "https://a.test"]]
    expected: {expectedZoneAddrs: {"dns://a.test.:53": {}, "tls://a.test.:853": {}, "https://a.test.:443": {}}}
- source: coredns-forward(7)
  kind: host-port-or-file
  cases:
  - {input: 192.0.2.4, expected: "192.0.2.4:53"}
  - {input: "[2001:db8::4]:54", expected: "[2001:db8::4]:54"}
- source: RFC 1035 section 2.3.1
  kind: zone-name-syntax-1035
  cases:
  - {input: pier-7.test., expected: {match: true}}
  - {input: pier-.test., expected: {match: false}}
  - {input: pier_7.test., expected: {match: false}}
- source: the lines that CoreDNS prints at startup
  kind: startup-banner
  cases:
  - {input: {addr: "127.0.0.1:5300", zones: {harbor.test.: null}}, expected: {output: "harbor.test.:5300 on 127.0.0.1\n"}}
- source: corefile(5); a zone can be served once per address and port
  kind: zone-overlap
  cases:
  - sequence:
    - {zone: {Transport: dns, Zone: a.test., Port: 5300}}
    - {zone: {Transport: dns, Zone: a.test., Port: 5301}}
    - {zone: {Transport: dns, Zone: b.test., Port: 5300}}
    - {zone: {Transport: dns, Zone: a.test., Port: 5300}, same: true}
- source: coredns-bind(7)
  kind: listen-grouping
  cases:
  - configs:
    - {Transport: dns, Zone: a.test., Port: 5300, ListenHosts: [127.0.0.2, 127.0.0.3]}
    - {Transport: dns, Zone: b.test., Port: 5300, ListenHosts: [127.0.0.3]}
    expected: ["dns://127.0.0.2:5300", "dns://127.0.0.3:5300"]
