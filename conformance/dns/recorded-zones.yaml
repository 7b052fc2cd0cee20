# The inputs are written by hand. scripts/record-conformance writes the sources and the expected values.
- source: recorded from CoreDNS-1.8.4
  recorder: answers
  kind: oracle-file
  fixture: file.harbor
  directives: file FIXTURE harbor.test
  cases:
  - {qname: harbor.test., qtype: SOA, rcode: NOERROR, aa: true, answer: [harbor.test. 600 IN SOA ns.harbor.test. admin.harbor.test. 7 7200 900 86400 600], ns: [harbor.test. 600 IN NS ns.harbor.test.], extra: []}
  - {qname: harbor.test., qtype: NS, rcode: NOERROR, aa: true, answer: [harbor.test. 600 IN NS ns.harbor.test.], ns: [], extra: [ns.harbor.test. 600 IN A 192.0.2.53]}
  - {qname: harbor.test., qtype: MX, rcode: NOERROR, aa: true, answer: [harbor.test. 600 IN MX 10 mail.harbor.test.], ns: [harbor.test. 600 IN NS ns.harbor.test.], extra: [mail.harbor.test. 600 IN A 192.0.2.25]}
  - {qname: harbor.test., qtype: A, rcode: NOERROR, aa: true, answer: [], ns: [harbor.test. 600 IN SOA ns.harbor.test. admin.harbor.test. 7 7200 900 86400 600], extra: []}
  - {qname: www.harbor.test., qtype: A, rcode: NOERROR, aa: true, answer: [www.harbor.test. 600 IN A 192.0.2.80, www.harbor.test. 600 IN A 192.0.2.81], ns: [harbor.test. 600 IN NS ns.harbor.test.], extra: []}
  - {qname: www.harbor.test., qtype: AAAA, rcode: NOERROR, aa: true, answer: ['www.harbor.test. 600 IN AAAA 2001:db8::80'], ns: [harbor.test. 600 IN NS ns.harbor.test.], extra: []}
  - {qname: www.harbor.test., qtype: MX, rcode: NOERROR, aa: true, answer: [], ns: [harbor.test. 600 IN SOA ns.harbor.test. admin.harbor.test. 7 7200 900 86400 600], extra: []}
  - {qname: note.harbor.test., qtype: TXT, rcode: NOERROR, aa: true, answer: [note.harbor.test. 30 IN TXT "one" "two"], ns: [harbor.test. 600 IN NS ns.harbor.test.], extra: []}
  - {qname: shop.harbor.test., qtype: A, rcode: NOERROR, aa: true, answer: [shop.harbor.test. 600 IN CNAME www.harbor.test., www.harbor.test. 600 IN A 192.0.2.80, www.harbor.test. 600 IN A 192.0.2.81], ns: [harbor.test. 600 IN NS ns.harbor.test.], extra: []}
  - {qname: shop.harbor.test., qtype: CNAME, rcode: NOERROR, aa: true, answer: [shop.harbor.test. 600 IN CNAME www.harbor.test.], ns: [harbor.test. 600 IN NS ns.harbor.test.], extra: []}
  - {qname: store.harbor.test., qtype: A, rcode: NOERROR, aa: true, answer: [shop.harbor.test. 600 IN CNAME www.harbor.test., store.harbor.test. 600 IN CNAME shop.harbor.test., www.harbor.test. 600 IN A 192.0.2.80, www.harbor.test. 600 IN A 192.0.2.81], ns: [harbor.test. 600 IN NS ns.harbor.test.], extra: []}
  - {qname: store.harbor.test., qtype: AAAA, rcode: NOERROR, aa: true, answer: [shop.harbor.test. 600 IN CNAME www.harbor.test., store.harbor.test. 600 IN CNAME shop.harbor.test., 'www.harbor.test. 600 IN AAAA 2001:db8::80'], ns: [harbor.test. 600 IN NS ns.harbor.test.], extra: []}
  - {qname: _smtp._tcp.harbor.test., qtype: SRV, rcode: NOERROR, aa: true, answer: [_smtp._tcp.harbor.test. 600 IN SRV 1 5 25 mail.harbor.test.], ns: [harbor.test. 600 IN NS ns.harbor.test.], extra: [mail.harbor.test. 600 IN A 192.0.2.25]}
  - {qname: _tcp.harbor.test., qtype: SRV, rcode: NOERROR, aa: true, answer: [], ns: [harbor.test. 600 IN SOA ns.harbor.test. admin.harbor.test. 7 7200 900 86400 600], extra: []}
  - {qname: pier.harbor.test., qtype: A, rcode: NOERROR, aa: true, answer: [], ns: [harbor.test. 600 IN SOA ns.harbor.test. admin.harbor.test. 7 7200 900 86400 600], extra: []}
  - {qname: crane.pier.harbor.test., qtype: A, rcode: NOERROR, aa: true, answer: [crane.pier.harbor.test. 600 IN A 192.0.2.9], ns: [harbor.test. 600 IN NS ns.harbor.test.], extra: []}
  - {qname: x.pier.harbor.test., qtype: A, rcode: NXDOMAIN, aa: true, answer: [], ns: [harbor.test. 600 IN SOA ns.harbor.test. admin.harbor.test. 7 7200 900 86400 600], extra: []}
  - {qname: missing.harbor.test., qtype: A, rcode: NXDOMAIN, aa: true, answer: [], ns: [harbor.test. 600 IN SOA ns.harbor.test. admin.harbor.test. 7 7200 900 86400 600], extra: []}
  - {qname: x.www.harbor.test., qtype: A, rcode: NXDOMAIN, aa: true, answer: [], ns: [harbor.test. 600 IN SOA ns.harbor.test. admin.harbor.test. 7 7200 900 86400 600], extra: []}
  - {qname: 7.berth.harbor.test., qtype: A, rcode: NOERROR, aa: true, answer: [7.berth.harbor.test. 600 IN A 192.0.2.100], ns: [harbor.test. 600 IN NS ns.harbor.test.], extra: []}
  - {qname: 7.berth.harbor.test., qtype: TXT, rcode: NOERROR, aa: true, answer: [], ns: [harbor.test. 600 IN SOA ns.harbor.test. admin.harbor.test. 7 7200 900 86400 600], extra: []}
  - {qname: a.b.berth.harbor.test., qtype: A, rcode: NOERROR, aa: true, answer: [a.b.berth.harbor.test. 600 IN A 192.0.2.100], ns: [harbor.test. 600 IN NS ns.harbor.test.], extra: []}
  - {qname: '*.berth.harbor.test.', qtype: A, rcode: NOERROR, aa: true, answer: ['*.berth.harbor.test. 600 IN A 192.0.2.100'], ns: [harbor.test. 600 IN NS ns.harbor.test.], extra: []}
  - {qname: berth.harbor.test., qtype: A, rcode: NOERROR, aa: true, answer: [], ns: [harbor.test. 600 IN SOA ns.harbor.test. admin.harbor.test. 7 7200 900 86400 600], extra: []}
  - {qname: fixed.berth.harbor.test., qtype: A, rcode: NOERROR, aa: true, answer: [], ns: [harbor.test. 600 IN SOA ns.harbor.test. admin.harbor.test. 7 7200 900 86400 600], extra: []}
  - {qname: fixed.berth.harbor.test., qtype: TXT, rcode: NOERROR, aa: true, answer: [fixed.berth.harbor.test. 600 IN TXT "fixed"], ns: [harbor.test. 600 IN NS ns.harbor.test.], extra: []}
  - {qname: x.alias.harbor.test., qtype: A, rcode: NOERROR, aa: true, answer: [www.harbor.test. 600 IN A 192.0.2.80, www.harbor.test. 600 IN A 192.0.2.81, x.alias.harbor.test. 600 IN CNAME www.harbor.test.], ns: [harbor.test. 600 IN NS ns.harbor.test.], extra: []}
  - {qname: quay.harbor.test., qtype: DNAME, rcode: NOERROR, aa: true, answer: [quay.harbor.test. 600 IN DNAME pier.harbor.test.], ns: [harbor.test. 600 IN NS ns.harbor.test.], extra: []}
  - {qname: quay.harbor.test., qtype: A, rcode: NOERROR, aa: true, answer: [], ns: [harbor.test. 600 IN SOA ns.harbor.test. admin.harbor.test. 7 7200 900 86400 600], extra: []}
  - {qname: crane.quay.harbor.test., qtype: A, rcode: NOERROR, aa: true, answer: [crane.pier.harbor.test. 600 IN A 192.0.2.9, crane.quay.harbor.test. 600 IN CNAME crane.pier.harbor.test., quay.harbor.test. 600 IN DNAME pier.harbor.test.], ns: [harbor.test. 600 IN NS ns.harbor.test.], extra: []}
  - {qname: island.harbor.test., qtype: A, rcode: NOERROR, aa: false, answer: [], ns: [island.harbor.test. 600 IN NS ns.island.harbor.test.], extra: [ns.island.harbor.test. 600 IN A 192.0.2.54]}
  - {qname: island.harbor.test., qtype: NS, rcode: NOERROR, aa: false, answer: [], ns: [island.harbor.test. 600 IN NS ns.island.harbor.test.], extra: [ns.island.harbor.test. 600 IN A 192.0.2.54]}
  - {qname: island.harbor.test., qtype: DS, rcode: NOERROR, aa: true, answer: [island.harbor.test. 600 IN DS 4711 13 2 00112233445566778899AABBCCDDEEFF00112233445566778899AABBCCDDEEFF], ns: [harbor.test. 600 IN NS ns.harbor.test.], extra: []}
  - {qname: x.island.harbor.test., qtype: A, rcode: NOERROR, aa: false, answer: [], ns: [island.harbor.test. 600 IN NS ns.island.harbor.test.], extra: [ns.island.harbor.test. 600 IN A 192.0.2.54]}
  - {qname: ns.island.harbor.test., qtype: A, rcode: NOERROR, aa: false, answer: [], ns: [island.harbor.test. 600 IN NS ns.island.harbor.test.], extra: [ns.island.harbor.test. 600 IN A 192.0.2.54]}
  - {qname: reef.harbor.test., qtype: NS, rcode: NOERROR, aa: false, answer: [], ns: [reef.harbor.test. 600 IN NS ns.elsewhere.test.], extra: []}
  - {qname: reef.harbor.test., qtype: DS, rcode: NOERROR, aa: true, answer: [], ns: [harbor.test. 600 IN SOA ns.harbor.test. admin.harbor.test. 7 7200 900 86400 600], extra: []}
  - {qname: x.reef.harbor.test., qtype: A, rcode: NOERROR, aa: false, answer: [], ns: [reef.harbor.test. 600 IN NS ns.elsewhere.test.], extra: []}
- source: recorded from CoreDNS-1.8.4
  recorder: answers
  kind: query
  fixture: dnssec.harbor
  directives: "file FIXTURE harbor.test\ndnssec harbor.test {\nkey file KEY\n}"
  flags: {do: true}
  cases:
  - {qname: harbor.test., qtype: DNSKEY, rcode: NOERROR, aa: true, answer: [harbor.test. 3600 IN DNSKEY 257 3 13 vOoU3zoxR96cIJGKJcDzrtoiNjQ90ApWC7mgDBQMTreo0ZfA7xUO1JjC46I56FbBLzKnsSx2pVZV+8pUsQLmpg==, harbor.test. 3600 IN RRSIG DNSKEY 13 2 3600 20270102105236 20261225075236 45629 harbor.test. CbCuilwnoZiwY3z3Bt2Jwcuoj0fRS8UcFpnwNRaYjEuzvtl4nrGFb37Urz0m50jUMV/oe7wYcbIxhpko2hZfJg==], ns: [], extra: []}
  - {qname: harbor.test., qtype: SOA, rcode: NOERROR, aa: true, answer: [harbor.test. 600 IN RRSIG SOA 13 2 3600 20270102105236 20261225075236 45629 harbor.test. uunEIhJixm4dl+C0paA+Wmx0oRDsUruK2vAeVpWxyO+hspVlpdFFO/29yycyTI//9fBs1gUHTMuQA75C/oNrmw==, harbor.test. 600 IN SOA ns.harbor.test. admin.harbor.test. 7 7200 900 86400 600], ns: [harbor.test. 600 IN NS ns.harbor.test., harbor.test. 600 IN RRSIG NS 13 2 3600 20270102105236 20261225075236 45629 harbor.test. /Au7S1cT0LMgAjyn1T75fkq+wjZG/EBZpwAGBlvmsG5652i+JHFZsnqsAaLu3kgeODLMip9JkwLtTmpJhvIRxw==], extra: []}
  - {qname: www.harbor.test., qtype: A, rcode: NOERROR, aa: true, answer: [www.harbor.test. 600 IN A 192.0.2.80, www.harbor.test. 600 IN A 192.0.2.81, www.harbor.test. 600 IN RRSIG A 13 3 3600 20270102105236 20261225075236 45629 harbor.test. 41xwF8dPV2XGKSxgt6U9dknd7eGr5/HYYYNxVpB8RCubIxhGFPPRfgrsNU2V+XNixdwClwsYdjjlI1lcD5DmPA==], ns: [harbor.test. 600 IN NS ns.harbor.test., harbor.test. 600 IN RRSIG NS 13 2 3600 20270102105236 20261225075236 45629 harbor.test. /Au7S1cT0LMgAjyn1T75fkq+wjZG/EBZpwAGBlvmsG5652i+JHFZsnqsAaLu3kgeODLMip9JkwLtTmpJhvIRxw==], extra: []}
  - {qname: www.harbor.test., qtype: AAAA, rcode: NOERROR, aa: true, answer: ['www.harbor.test. 600 IN AAAA 2001:db8::80', www.harbor.test. 600 IN RRSIG AAAA 13 3 3600 20270102105236 20261225075236 45629 harbor.test. jJED/EI2TFvnuusC/VFAfrP1TBUrs/pv5l8uXmsyXmtJB1sDqP3fuCUlB4wHLg/jJFWZ6/xwII5iEYKllbY8WQ==], ns: [harbor.test. 600 IN NS ns.harbor.test., harbor.test. 600 IN RRSIG NS 13 2 3600 20270102105236 20261225075236 45629 harbor.test. /Au7S1cT0LMgAjyn1T75fkq+wjZG/EBZpwAGBlvmsG5652i+JHFZsnqsAaLu3kgeODLMip9JkwLtTmpJhvIRxw==], extra: []}
  - {qname: shop.harbor.test., qtype: A, rcode: NOERROR, aa: true, answer: [shop.harbor.test. 600 IN CNAME www.harbor.test., shop.harbor.test. 600 IN RRSIG CNAME 13 3 3600 20270102105236 20261225075236 45629 harbor.test. yQlZWZWtAzCpeAyUCaDCOmPtIiwt7rnOK94tITMt/fHm84otuZbi38YBnMHTi/vtNoNtzsOfZmBy40KrZN1iHA==, www.harbor.test. 600 IN A 192.0.2.80, www.harbor.test. 600 IN A 192.0.2.81, www.harbor.test. 600 IN RRSIG A 13 3 3600 20270102105236 20261225075236 45629 harbor.test. 41xwF8dPV2XGKSxgt6U9dknd7eGr5/HYYYNxVpB8RCubIxhGFPPRfgrsNU2V+XNixdwClwsYdjjlI1lcD5DmPA==], ns: [harbor.test. 600 IN NS ns.harbor.test., harbor.test. 600 IN RRSIG NS 13 2 3600 20270102105236 20261225075236 45629 harbor.test. /Au7S1cT0LMgAjyn1T75fkq+wjZG/EBZpwAGBlvmsG5652i+JHFZsnqsAaLu3kgeODLMip9JkwLtTmpJhvIRxw==], extra: []}
  - {qname: 7.berth.harbor.test., qtype: A, rcode: NOERROR, aa: true, answer: [7.berth.harbor.test. 600 IN A 192.0.2.100, 7.berth.harbor.test. 600 IN RRSIG A 13 4 3600 20270102105236 20261225075236 45629 harbor.test. K2Lxmc+SGswouQ9lMQ9vsdoOGDRlaBtREp/pA8bTRRJoJ8OsiKyef3u29QYFggm8k7pQ8R/10fXMmTd3EwG2mQ==], ns: [harbor.test. 600 IN NS ns.harbor.test., harbor.test. 600 IN RRSIG NS 13 2 3600 20270102105236 20261225075236 45629 harbor.test. /Au7S1cT0LMgAjyn1T75fkq+wjZG/EBZpwAGBlvmsG5652i+JHFZsnqsAaLu3kgeODLMip9JkwLtTmpJhvIRxw==], extra: []}
