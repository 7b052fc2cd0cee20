# The inputs are written by hand. scripts/record-conformance writes the sources and the expected values.
- source: recorded from CoreDNS-1.8.4
  recorder: answers
  kind: query
  fixture: hosts.harbor
  directives: hosts FIXTURE
  cases:
  - {qname: tug.harbor.test., qtype: A, rcode: NOERROR, aa: true, answer: [tug.harbor.test. 3600 IN A 192.0.2.1], ns: [], extra: []}
  - {qname: tug.harbor.test., qtype: AAAA, rcode: NOERROR, aa: true, answer: [], ns: [], extra: []}
  - {qname: tug.harbor.test., qtype: MX, rcode: NOERROR, aa: true, answer: [], ns: [], extra: []}
  - {qname: pilot.harbor.test., qtype: A, rcode: NOERROR, aa: true, answer: [pilot.harbor.test. 3600 IN A 192.0.2.1], ns: [], extra: []}
  - {qname: ferry.harbor.test., qtype: A, rcode: NOERROR, aa: true, answer: [ferry.harbor.test. 3600 IN A 192.0.2.2], ns: [], extra: []}
  - {qname: ferry.harbor.test., qtype: AAAA, rcode: NOERROR, aa: true, answer: ['ferry.harbor.test. 3600 IN AAAA 2001:db8::2'], ns: [], extra: []}
  - {qname: 1.2.0.192.in-addr.arpa., qtype: PTR, rcode: NOERROR, aa: true, answer: [1.2.0.192.in-addr.arpa. 3600 IN PTR pilot.harbor.test., 1.2.0.192.in-addr.arpa. 3600 IN PTR tug.harbor.test.], ns: [], extra: []}
  - {qname: 2.2.0.192.in-addr.arpa., qtype: PTR, rcode: NOERROR, aa: true, answer: [2.2.0.192.in-addr.arpa. 3600 IN PTR ferry.harbor.test.], ns: [], extra: []}
- source: recorded from CoreDNS-1.8.4
  recorder: answers
  kind: served
  fixture: file.harbor
  directives: "rewrite name exact old.harbor.test www.harbor.test\nfile FIXTURE harbor.test"
  cases:
  - {qname: old.harbor.test., qtype: A, rcode: NOERROR, aa: true, answer: [old.harbor.test. 600 IN A 192.0.2.80, old.harbor.test. 600 IN A 192.0.2.81], ns: [harbor.test. 600 IN NS ns.harbor.test.], extra: []}
  - {qname: old.harbor.test., qtype: AAAA, rcode: NOERROR, aa: true, answer: ['old.harbor.test. 600 IN AAAA 2001:db8::80'], ns: [harbor.test. 600 IN NS ns.harbor.test.], extra: []}
  - {qname: x.old.harbor.test., qtype: A, rcode: NXDOMAIN, aa: true, answer: [], ns: [harbor.test. 600 IN SOA ns.harbor.test. admin.harbor.test. 7 7200 900 86400 600], extra: []}
- source: recorded from CoreDNS-1.8.4
  recorder: answers
  kind: served
  fixture: file.harbor
  directives: "rewrite stop {\nname regex (.*)-v2[.]harbor[.]test {1}.harbor.test\nanswer name (.+)[.]harbor[.]test {1}-v2.harbor.test\n}\nfile FIXTURE harbor.test"
  cases:
  - {qname: mail-v2.harbor.test., qtype: A, rcode: NOERROR, aa: true, answer: [mail-v2.harbor.test. 600 IN A 192.0.2.25], ns: [harbor.test. 600 IN NS ns.harbor.test.], extra: []}
  - {qname: mail.harbor.test., qtype: A, rcode: NOERROR, aa: true, answer: [mail.harbor.test. 600 IN A 192.0.2.25], ns: [harbor.test. 600 IN NS ns.harbor.test.], extra: []}
- source: recorded from CoreDNS-1.8.4
  recorder: answers
  kind: served
  fixture: file.harbor
  directives: "rewrite ttl prefix miss 9\nrewrite ttl exact harbor.test 7\nfile FIXTURE harbor.test"
  cases:
  - {qname: harbor.test., qtype: NS, rcode: NOERROR, aa: true, answer: [harbor.test. 7 IN NS ns.harbor.test.], ns: [], extra: [ns.harbor.test. 7 IN A 192.0.2.53]}
  - {qname: mail.harbor.test., qtype: A, rcode: NOERROR, aa: true, answer: [mail.harbor.test. 600 IN A 192.0.2.25], ns: [harbor.test. 600 IN NS ns.harbor.test.], extra: []}
- source: recorded from CoreDNS-1.8.4
  recorder: answers
  kind: served
  fixture: file.harbor
  directives: "template IN A ip.harbor.test {\nmatch ^n(?P<host>[0-9]+)[.]\nanswer \"{{ .Name }} 20 IN A 198.51.100.{{ .Group.host }}\"\nfallthrough\n}\nfile FIXTURE harbor.test"
  cases:
  - {qname: n4.ip.harbor.test., qtype: A, rcode: NOERROR, aa: true, answer: [n4.ip.harbor.test. 20 IN A 198.51.100.4], ns: [], extra: []}
  - {qname: n4.ip.harbor.test., qtype: AAAA, rcode: NXDOMAIN, aa: true, answer: [], ns: [harbor.test. 600 IN SOA ns.harbor.test. admin.harbor.test. 7 7200 900 86400 600], extra: []}
  - {qname: other.ip.harbor.test., qtype: A, rcode: NXDOMAIN, aa: true, answer: [], ns: [harbor.test. 600 IN SOA ns.harbor.test. admin.harbor.test. 7 7200 900 86400 600], extra: []}
- source: recorded from CoreDNS-1.8.4
  recorder: answers
  kind: served
  fixture: file.harbor
  directives: "template ANY ANY ads.test {\nrcode NXDOMAIN\nauthority \"{{ .Zone }} 9 IN SOA ns.{{ .Zone }} admin.{{ .Zone }} 1 2 3 4 5\"\n}\nfile FIXTURE harbor.test"
  cases:
  - {qname: x.ads.test., qtype: A, rcode: NXDOMAIN, aa: true, answer: [], ns: [ads.test. 9 IN SOA ns.ads.test. admin.ads.test. 1 2 3 4 5], extra: []}
  - {qname: x.ads.test., qtype: TXT, rcode: NXDOMAIN, aa: true, answer: [], ns: [ads.test. 9 IN SOA ns.ads.test. admin.ads.test. 1 2 3 4 5], extra: []}
- source: recorded from CoreDNS-1.8.4
  recorder: answers
  kind: served
  fixture: file.harbor
  directives: "acl {\nallow type A net 127.0.0.0/8\nfilter type AAAA\nblock type TXT net 192.0.2.0/24\nblock type A MX\n}\nfile FIXTURE harbor.test"
  cases:
  - {qname: www.harbor.test., qtype: A, rcode: NOERROR, aa: true, answer: [www.harbor.test. 600 IN A 192.0.2.80, www.harbor.test. 600 IN A 192.0.2.81], ns: [harbor.test. 600 IN NS ns.harbor.test.], extra: []}
  - {qname: www.harbor.test., qtype: AAAA, rcode: NOERROR, aa: false, answer: [], ns: [], extra: []}
  - {qname: www.harbor.test., qtype: MX, rcode: REFUSED, aa: false, answer: [], ns: [], extra: []}
  - {qname: note.harbor.test., qtype: TXT, rcode: NOERROR, aa: true, answer: [note.harbor.test. 30 IN TXT "one" "two"], ns: [harbor.test. 600 IN NS ns.harbor.test.], extra: []}
- source: recorded from CoreDNS-1.8.4
  recorder: answers
  kind: served
  fixture: file.harbor
  directives: "any\nfile FIXTURE harbor.test"
  cases:
  - {qname: www.harbor.test., qtype: ANY, rcode: NOERROR, aa: false, answer: [www.harbor.test. 8482 IN HINFO "ANY obsoleted" "See RFC 8482"], ns: [], extra: []}
  - {qname: www.harbor.test., qtype: AAAA, rcode: NOERROR, aa: true, answer: ['www.harbor.test. 600 IN AAAA 2001:db8::80'], ns: [harbor.test. 600 IN NS ns.harbor.test.], extra: []}
- source: recorded from CoreDNS-1.8.4
  recorder: answers
  kind: served
  fixture: file.harbor
  directives: "minimal\nfile FIXTURE harbor.test"
  cases:
  - {qname: harbor.test., qtype: MX, rcode: NOERROR, aa: true, answer: [harbor.test. 600 IN MX 10 mail.harbor.test.], ns: [], extra: []}
  - {qname: missing.harbor.test., qtype: A, rcode: NXDOMAIN, aa: true, answer: [], ns: [harbor.test. 600 IN SOA ns.harbor.test. admin.harbor.test. 7 7200 900 86400 600], extra: []}
  - {qname: x.island.harbor.test., qtype: A, rcode: NOERROR, aa: false, answer: [], ns: [island.harbor.test. 600 IN NS ns.island.harbor.test.], extra: [ns.island.harbor.test. 600 IN A 192.0.2.54]}
- source: recorded from CoreDNS-1.8.4
  recorder: answers
  kind: served
  fixture: file.harbor
  directives: "local\nfile FIXTURE harbor.test"
  cases:
  - {qname: localhost., qtype: A, rcode: NOERROR, aa: false, answer: [localhost. 604800 IN A 127.0.0.1], ns: [], extra: []}
  - {qname: localhost., qtype: AAAA, rcode: NOERROR, aa: false, answer: ['localhost. 604800 IN AAAA ::1'], ns: [], extra: []}
  - {qname: localhost., qtype: MX, rcode: NOERROR, aa: false, answer: [], ns: [localhost. 604800 IN SOA localhost. root.localhost. 1 0 0 0 604800], extra: []}
  - {qname: 1.0.0.127.in-addr.arpa., qtype: PTR, rcode: NOERROR, aa: false, answer: [1.0.0.127.in-addr.arpa. 604800 IN PTR localhost.], ns: [], extra: []}
  - {qname: 9.0.in-addr.arpa., qtype: PTR, rcode: NXDOMAIN, aa: false, answer: [], ns: [0.in-addr.arpa. 604800 IN SOA localhost. root.localhost. 1 0 0 0 604800], extra: []}
- source: recorded from CoreDNS-1.8.4
  recorder: answers
  kind: served
  fixture: file.harbor
  directives: "rewrite name prefix dev- w\nfile FIXTURE harbor.test"
  cases:
  - {qname: dev-ww.harbor.test., qtype: A, rcode: NXDOMAIN, aa: true, answer: [], ns: [harbor.test. 600 IN SOA ns.harbor.test. admin.harbor.test. 7 7200 900 86400 600], extra: []}
