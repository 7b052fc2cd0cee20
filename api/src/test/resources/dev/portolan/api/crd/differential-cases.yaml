# The requests of CrdDifferentialIT. The expected responses are those of a real kube-apiserver.
base:
  apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  spec:
    scope: Namespaced
    versions:
      - name: v1
        served: true
        storage: true
        schema:
          openAPIV3Schema:
            type: object
            properties:
              spec: {type: object, properties: {color: {type: string}, size: {type: number}}}

# Merge patches of the base definition.
definitions:
  - {}
  - {metadata: {name: other.example.com}}
  - {spec: null}
  - {spec: {group: null}}
  - {metadata: {name: trials.nodot}, spec: {group: nodot}}
  - {spec: {group: UPPER.example.com}}
  - {metadata: {name: trials.x.k8s.io}, spec: {group: x.k8s.io}}
  - {metadata: {name: trials.x.k8s.io, annotations: {api-approved.kubernetes.io: nonsense}}, spec: {group: x.k8s.io}}
  - {metadata: {name: trials.x.k8s.io, annotations: {api-approved.kubernetes.io: "https://example.com/1"}}, spec: {group: x.k8s.io}}
  - {metadata: {name: trials.x-k8s.io}, spec: {group: x-k8s.io}}
  - {spec: {scope: null}}
  - {spec: {scope: Global}}
  - {spec: {scope: Cluster}}
  - {spec: {scope: 1}}
  - {spec: {names: null}}
  - {spec: {names: {kind: null}}}
  - {spec: {names: {kind: a_b}}}
  - {spec: {names: {plural: null}}}
  - {spec: {names: {singular: Trial}}}
  - {spec: {names: {listKind: Ktrials}}}
  - {spec: {names: {shortNames: [ok, 1x], categories: [all, B]}}}
  - {spec: {names: {shortNames: [], categories: []}}}
  - {spec: {preserveUnknownFields: true}}
  - {spec: {preserveUnknownFields: false}}
  - {spec: {unknown: 1}}
  - {spec: {versions: []}}
  - {status: {storedVersions: [v9], acceptedNames: {kind: X, plural: xs}}}
  - {spec: {conversion: {strategy: Magic}}}
  - {spec: {conversion: {}}}
  - {spec: {conversion: {strategy: Webhook}}}
  - {spec: {conversion: {strategy: None, webhook: {conversionReviewVersions: [v1], clientConfig: {url: "https://a"}}}}}
  - {spec: {conversion: {strategy: Webhook, webhook: {conversionReviewVersions: [v1], clientConfig: {url: "https://a"}}}}}
  - {spec: {conversion: {strategy: Webhook, webhook: {conversionReviewVersions: [v1], clientConfig: {url: "http://a"}}}}}
  - {spec: {conversion: {strategy: Webhook, webhook: {conversionReviewVersions: [v7], clientConfig: {}}}}}
  - {spec: {conversion: {strategy: Webhook, webhook: {conversionReviewVersions: [v1], clientConfig: {service: {name: a, namespace: b}}}}}}
  - {spec: {conversion: {strategy: Webhook, webhook: {conversionReviewVersions: [v1], clientConfig: {service: {}}}}}}
  - {spec: {versions: [{name: v1, storage: true, schema: {openAPIV3Schema: {type: object}}}, {name: v1, schema: {openAPIV3Schema: {type: object}}}]}}
  - {spec: {versions: [{name: v1, storage: true, schema: {openAPIV3Schema: {type: object}}}, {name: v2, storage: true, schema: {openAPIV3Schema: {type: object}}}]}}
  - {spec: {versions: [{name: v1, storage: true, schema: {openAPIV3Schema: {type: object}}}, {name: v2, schema: {openAPIV3Schema: {type: string}}}]}}
  - {spec: {versions: [{name: v1, storage: true, schema: {openAPIV3Schema: {type: object}}}, {name: v2, subresources: {scale: {}}}]}}

# Merge patches of its version.
versions:
  - {name: V1}
  - {name: null}
  - {name: stable}
  - {served: false}
  - {storage: false}
  - {schema: null}
  - {deprecated: true}
  - {deprecationWarning: old}
  - {deprecated: true, deprecationWarning: ""}
  - {deprecated: true, deprecationWarning: "a\nb"}
  - {subresources: {status: {}}}
  - {subresources: {status: {}}, schema: {openAPIV3Schema: {minProperties: 1}}}
  - {subresources: {status: {}}, schema: {openAPIV3Schema: {required: [spec], description: fine}}}
  - {subresources: {scale: {}}}
  - {subresources: {scale: {specReplicasPath: spec.n, statusReplicasPath: .spec.n, labelSelectorPath: .metadata.x}}}
  - {subresources: {scale: {specReplicasPath: .spec.n, statusReplicasPath: .status.n, labelSelectorPath: .spec.x}}}
  - {additionalPrinterColumns: [{}]}
  - {additionalPrinterColumns: [{name: A, type: text, format: odd, jsonPath: spec}]}
  - {additionalPrinterColumns: [{name: A, type: string, priority: 0, jsonPath: ".spec[?("}]}
  - {selectableFields: [{jsonPath: .spec.color}]}
  - {selectableFields: [{jsonPath: .spec.color}, {jsonPath: .spec.color}]}
  - {selectableFields: [{jsonPath: .spec.size}, {jsonPath: .spec.none}, {jsonPath: ""}, {jsonPath: .metadata.name}]}

rootSchemas:
  - {}
  - {type: object}
  - {type: array, items: {type: string}}
  - {type: object, nullable: true}
  - {type: object, unknown: 1}
  - {x-kubernetes-preserve-unknown-fields: true}
  - {type: object, additionalProperties: {type: string}}
  - {type: object, properties: {kind: {type: integer}, apiVersion: {type: string}}}
  - {type: object, properties: {kind: {type: string, default: A}}}
  - {type: object, properties: {metadata: {type: string}}}
  - {type: object, properties: {metadata: {type: object, properties: {name: {type: string, maxLength: 5}}}}}
  - {type: object, properties: {metadata: {type: object, properties: {labels: {type: object}}}}}
  - {type: object, properties: {metadata: {type: object, description: text}}}
  - {type: object, properties: {metadata: {type: object, properties: {name: {type: string, default: a}}}}}
  - {type: object, anyOf: [{properties: {a: {minimum: 1}}}]}
  - {type: object, properties: {a: {type: integer}}, anyOf: [{properties: {a: {minimum: 1}}}]}
  - {type: object, properties: {metadata: {type: object}}, allOf: [{properties: {metadata: {minProperties: 1}}}]}
  - {type: object, x-kubernetes-validations: [{rule: "self.metadata.name.size() < 9 && self.kind != ''"}]}
  - {type: object, x-kubernetes-validations: [{rule: "self.metadata.labels.size() < 9"}]}

schemasOfSpec:
  - {}
  - {type: text}
  - {type: "null"}
  - {type: 1}
  - {type: string, nullable: false, description: "", enum: [], exclusiveMinimum: false}
  - {type: string, format: odd}
  - {type: integer, format: int32}
  - {type: integer, format: uint8}
  - {type: number, format: int64}
  - {type: string, $ref: "#/a"}
  - {type: string, id: a}
  - {type: object, patternProperties: {a: {type: string}}}
  - {type: object, definitions: {a: {type: string}}}
  - {type: object, dependencies: {a: [b]}}
  - {type: array}
  - {type: array, items: {}}
  - {type: array, items: [{type: string}]}
  - {type: array, items: {type: string, maxLength: long}}
  - {type: array, items: {type: string, unknown: 1}}
  - {type: object, properties: {a: {type: string, unknown: 1}}}
  - {type: array, items: {type: string}, additionalItems: false}
  - {type: array, items: {type: string}, uniqueItems: true}
  - {type: object, additionalProperties: {}}
  - {type: object, additionalProperties: false}
  - {type: object, properties: {a: {type: string}}, additionalProperties: true}
  - {type: object, properties: {a: {type: string}}, additionalProperties: false}
  - {type: object, properties: {a: {type: string}}, additionalProperties: {type: string}}
  - {type: object, properties: {}}
  - {type: object, x-kubernetes-preserve-unknown-fields: false}
  - {x-kubernetes-preserve-unknown-fields: true}
  - {x-kubernetes-int-or-string: true}
  - {x-kubernetes-int-or-string: true, x-kubernetes-preserve-unknown-fields: true}
  - {x-kubernetes-int-or-string: true, anyOf: [{type: integer}, {type: string}]}
  - {x-kubernetes-int-or-string: true, allOf: [{anyOf: [{type: integer}, {type: string}]}, {pattern: a}]}
  - {x-kubernetes-int-or-string: true, anyOf: [{type: string}, {type: integer}]}
  - {type: object, x-kubernetes-embedded-resource: true}
  - {type: string, x-kubernetes-embedded-resource: true, x-kubernetes-preserve-unknown-fields: true}
  - {x-kubernetes-embedded-resource: true, x-kubernetes-preserve-unknown-fields: true}
  - {type: object, x-kubernetes-embedded-resource: true, properties: {kind: {type: integer}}}
  - {type: object, x-kubernetes-embedded-resource: true, additionalProperties: {type: string}}
  - {type: string, x-kubernetes-map-type: atomic}
  - {type: object, x-kubernetes-map-type: odd}
  - {type: string, x-kubernetes-list-type: set}
  - {type: array, items: {type: string}, x-kubernetes-list-type: odd}
  - {type: array, items: {type: string, nullable: true}, x-kubernetes-list-type: set}
  - {type: array, items: {type: object}, x-kubernetes-list-type: set}
  - {type: array, items: {type: object, x-kubernetes-map-type: atomic}, x-kubernetes-list-type: set}
  - {type: array, items: {type: array, items: {type: string}, x-kubernetes-list-type: set}, x-kubernetes-list-type: set}
  - {type: array, items: {type: object}, x-kubernetes-list-type: map}
  - {type: array, items: {type: object}, x-kubernetes-list-map-keys: [a]}
  - {type: array, items: {type: string}, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [a]}
  - {type: array, items: {type: object}, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [a]}
  - {type: array, items: {type: object, properties: {a: {type: string}}}, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [a]}
  - {type: array, items: {type: object, required: [a], properties: {a: {type: object, nullable: true}}}, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [a, a]}
  - {type: string, oneOf: [{type: string, description: a, default: b, title: c, nullable: true}]}
  - {type: object, not: {x-kubernetes-map-type: atomic, x-kubernetes-preserve-unknown-fields: true}}
  - {type: object, allOf: [{additionalProperties: {maxLength: 1}}]}
  - {type: object, anyOf: [{properties: {a: {minimum: 1}}}]}
  - {type: string, anyOf: [{x-kubernetes-validations: [{rule: "true"}]}]}
  - {type: string, pattern: "("}
  - {type: string, pattern: "(?=a)"}
  - {type: string, pattern: "(?i)^[а-яé]\\pL$", default: Жa}
  - {type: string, pattern: "^(?P<name>[[:alpha:]]+)\\z"}
  - {type: string, not: {pattern: "a{2000}"}}
  - {type: string, default: 1}
  - {type: string, default: c, enum: [a, b]}
  - {type: string, default: "", minLength: 1}
  - {type: boolean, default: false}
  - {type: object, default: {a: 1}}
  - {type: object, default: {}, required: [a], properties: {a: {type: string}}}
  - {type: object, default: {}, required: [a], properties: {a: {type: string, default: b}}}
  - {type: object, default: {a: x}, properties: {a: {type: integer}}}
  - {type: array, items: {type: integer, default: x}}
  - {type: object, additionalProperties: {type: integer, default: x}}
  - {type: integer, default: 1, x-kubernetes-validations: [{rule: self > 1}]}
  - {type: integer, x-kubernetes-validations: [{rule: ""}]}
  - {type: integer, x-kubernetes-validations: [{rule: "self >"}]}
  - {type: integer, x-kubernetes-validations: [{rule: "[self, 'a'].size() > 0"}]}
  - {type: integer, x-kubernetes-validations: [{rule: "[self, 1].sort() == [1, 1]"}]}
  - {type: string, x-kubernetes-validations: [{rule: "self.matches('(')"}]}
  - {type: integer, x-kubernetes-validations: [{rule: self}]}
  - {type: integer, x-kubernetes-validations: [{rule: "self == 'a'"}]}
  - {type: integer, x-kubernetes-validations: [{rule: self > 1}, {rule: self > 1}]}
  - {type: integer, x-kubernetes-validations: [{rule: "self\n> 1"}]}
  - {type: integer, x-kubernetes-validations: [{rule: self > 1, message: "a\nb"}]}
  - {type: integer, x-kubernetes-validations: [{rule: self > 1, message: " "}]}
  - {type: integer, x-kubernetes-validations: [{rule: self > 1, messageExpression: self}]}
  - {type: integer, x-kubernetes-validations: [{rule: self > 1, messageExpression: " "}]}
  - {type: integer, x-kubernetes-validations: [{rule: self > 1, messageExpression: "nothing()"}]}
  - {type: integer, x-kubernetes-validations: [{rule: self > 1, reason: Odd}]}
  - {type: integer, x-kubernetes-validations: [{rule: self > 1, fieldPath: .a}]}
  - {type: integer, x-kubernetes-validations: [{rule: self > 1, optionalOldSelf: true}]}
  - {type: integer, x-kubernetes-validations: [{rule: self > 1, optionalOldSelf: false}]}
  - {type: integer, x-kubernetes-validations: [{rule: self > oldSelf, optionalOldSelf: true}]}
  - {type: object, properties: {a: {type: string}}, x-kubernetes-validations: [{rule: has(self.b)}]}
  - {type: object, x-kubernetes-preserve-unknown-fields: true, x-kubernetes-validations: [{rule: has(self.b)}]}
  - {type: array, maxItems: 9, items: {type: integer, x-kubernetes-validations: [{rule: self == oldSelf}]}}

# For each kind: the schema of its spec, specs to create, and merge patches of a stored spec.
objects:
  scalars:
    schema:
      type: object
      properties:
        s: {type: string, minLength: 2, maxLength: 4, pattern: "^[a-zé]+$"}
        i: {type: integer, minimum: 2, maximum: 10, multipleOf: 2}
        i32: {type: integer, format: int32}
        x: {type: number, minimum: 0, exclusiveMinimum: true, maximum: 1, exclusiveMaximum: true, multipleOf: 0.1}
        b: {type: boolean}
        e: {type: string, enum: [a, b]}
        ie: {type: integer, enum: [1, 2]}
        ios: {x-kubernetes-int-or-string: true, pattern: "%$"}
        maybe: {type: string, nullable: true}
        maybeEnum: {type: string, nullable: true, enum: [a]}
    specs: [{}, null, 1, [], text, {s: ab}, {s: a}, {s: abcde}, {s: éééé}, {s: AB}, {s: ABCDE}, {s: "ab\n"}, {s: 1}, {s: null}, {s: {}},
            {i: 2}, {i: 0}, {i: 12}, {i: 3}, {i: 11}, {i: 4.5}, {i: "4"}, {i32: 2147483647}, {i32: 2147483648}, {i32: 1.5},
            {x: 0}, {x: 1}, {x: 0.3}, {x: 0.35}, {x: true}, {b: true}, {b: "true"}, {b: 0}, {e: a}, {e: c}, {e: 1}, {ie: 2}, {ie: 3},
            {ios: 1}, {ios: "1%"}, {ios: "1"}, {ios: true}, {ios: 1.5}, {maybe: null}, {maybe: 1}, {maybeEnum: null}, {other: 1, more: {a: 1}}]
  formats:
    schema:
      type: object
      properties:
        bsonobjectid: {type: string, format: bsonobjectid}
        uri: {type: string, format: uri}
        email: {type: string, format: email}
        hostname: {type: string, format: hostname}
        ipv4: {type: string, format: ipv4}
        ipv6: {type: string, format: ipv6}
        cidr: {type: string, format: cidr}
        mac: {type: string, format: mac}
        uuid: {type: string, format: uuid}
        uuid4: {type: string, format: uuid4}
        isbn: {type: string, format: isbn}
        creditcard: {type: string, format: creditcard}
        ssn: {type: string, format: ssn}
        hexcolor: {type: string, format: hexcolor}
        rgbcolor: {type: string, format: rgbcolor}
        byte: {type: string, format: byte}
        password: {type: string, format: password}
        date: {type: string, format: date}
        duration: {type: string, format: duration}
        time: {type: string, format: date-time}
        short: {type: string, format: k8s-short-name}
        long: {type: string, format: k8s-long-name}
    specs:
      - {bsonobjectid: 507f1f77bcf86cd799439011, uri: "https://a/b?c", email: a@b.c, hostname: a.example.com, ipv4: 10.0.0.1, ipv6: "::1", cidr: 10.0.0.0/8,
         mac: "00:11:22:33:44:55", uuid: a8098c1a-f86e-11da-bd1a-00112444be1e, uuid4: 025b0d74-00a2-4048-bf57-227c5111bb34, isbn: "0321751043",
         creditcard: 4111-1111-1111-1111, ssn: 111-11-1111, hexcolor: "#fff", rgbcolor: "rgb(1, 2,255)", byte: YQ==, password: x, date: "2026-02-28",
         duration: 1h30m, time: "2026-01-31T12:00:00Z", short: a-1, long: a.b}
      - {bsonobjectid: "", uri: "", email: "", hostname: "", ipv4: "", ipv6: "", cidr: "", mac: "", uuid: "", uuid4: "", isbn: "", creditcard: "", ssn: "",
         hexcolor: "", rgbcolor: "", byte: "", password: "", date: "", duration: "", time: "", short: "", long: ""}
      - {bsonobjectid: 507f, uri: a/b, email: a, hostname: -a, ipv4: "::1", ipv6: 10.0.0.1, cidr: 10.0.0.0/33, mac: "00:11", uuid: a8098c1a,
         uuid4: a8098c1a-f86e-11da-bd1a-00112444be1e, isbn: "0321751044", creditcard: 4111-1111-1111-1112, ssn: "11", hexcolor: "#ffff", rgbcolor: "rgb(1,2,256)",
         byte: YQ, date: "2026-02-30", duration: soon, time: "2026-01-31 12:00:00", short: a.b, long: A}
      - {uri: /path, email: "A <a@b.c>", hostname: localhost, ipv4: 10.0.0.256, ipv6: "2001:db8::", cidr: "::/0", mac: 0011.2233.4455, isbn: 978-0321751041,
         uuid: A8098C1AF86E11DABD1A00112444BE1E, duration: 3 days, time: "2026-01-31t12:00:00.5+01:00"}
      - {hostname: my-host-1, duration: "0", time: "2026-01-31T25:00:00Z", ipv4: 010.0.0.1, uri: "mailto:a@b"}
      - {hostname: a_b.example.com, duration: "10", time: "2026-01-31T12:00:00", date: "2026-1-1"}
      - {hostname: 10.0.0.1, duration: 1.5s, time: "2026-01-31"}
      - {time: 1, date: true}
  containers:
    schema:
      type: object
      required: [need]
      properties:
        need: {type: string}
        list: {type: array, minItems: 1, maxItems: 2, items: {type: integer}}
        map: {type: object, minProperties: 1, maxProperties: 2, additionalProperties: {type: object, required: [a], properties: {a: {type: integer}}}}
        closed: {type: object, additionalProperties: false}
        open: {type: object, additionalProperties: true}
        empty: {type: object}
        set: {type: array, x-kubernetes-list-type: set, items: {type: string}}
        keyed:
          type: array
          x-kubernetes-list-type: map
          x-kubernetes-list-map-keys: [port, protocol]
          items: {type: object, required: [port], properties: {port: {type: integer}, protocol: {type: string, default: TCP}}}
        raw: {type: object, x-kubernetes-preserve-unknown-fields: true, properties: {typed: {type: object, properties: {a: {type: integer}}}}}
        any: {x-kubernetes-preserve-unknown-fields: true}
        embedded: {type: object, x-kubernetes-embedded-resource: true, properties: {spec: {type: string}}}
    specs: [{}, {need: null}, {need: a, list: []}, {need: a, list: [1, 2, 3]}, {need: a, list: [a, null]}, {need: a, list: {}},
            {need: a, map: {}}, {need: a, map: {k: {a: 1, b: 2}}}, {need: a, map: {k: {}, l: {a: x}}}, {need: a, map: {k: {a: 1}, l: {a: 1}, m: {}}},
            {need: a, map: {k: null, l: {a: 1}}}, {need: a, closed: {a: 1}}, {need: a, open: {a: 1, b: {c: 1}}}, {need: a, empty: {a: 1}},
            {need: a, set: [a, b]}, {need: a, set: [a, b, a, a, b]}, {need: a, keyed: [{port: 1}, {port: 1, protocol: UDP}]},
            {need: a, keyed: [{port: 1}, {port: 1, protocol: TCP}]}, {need: a, keyed: [{}, {}]}, {need: a, keyed: [{port: 1, other: 1}]},
            {need: a, raw: {x: {z: null}, typed: {a: 1, b: 2}}}, {need: a, raw: 1}, {need: a, any: [1, {a: null}]}, {need: a, any: null},
            {need: a, embedded: {}}, {need: a, embedded: {apiVersion: v1, kind: Pod, spec: a, other: 1, metadata: {name: a, other: 1}}},
            {need: a, embedded: {apiVersion: a/b/c, kind: a_b}}, {need: a, embedded: {apiVersion: "", kind: ""}},
            {need: a, embedded: {apiVersion: v1, kind: Pod, metadata: {name: a/b, labels: {"a b": c}}}}]
  defaults:
    schema:
      type: object
      default: {}
      properties:
        a: {type: integer, default: 1}
        maybe: {type: integer, nullable: true, default: 2}
        nested: {type: object, default: {}, properties: {b: {type: string, default: x}}}
        optional: {type: object, properties: {b: {type: string, default: x}}}
        list: {type: array, items: {type: object, default: {}, properties: {c: {type: boolean, default: false}}}}
        map: {type: object, additionalProperties: {type: integer, default: 7}}
    specs: [{}, null, {a: 0}, {a: null, maybe: null}, {nested: null}, {optional: {}}, {optional: null}, {list: [{}, null, {c: true}]}, {map: {k: null, l: 1}}]
    stored: {a: 1}
    patches: [{a: null}, {nested: {b: null}}, {a: 2}]
  junctors:
    schema:
      type: object
      properties:
        one: {type: object, properties: {a: {type: integer}, b: {type: integer}}, oneOf: [{required: [a]}, {required: [b]}]}
        any: {type: integer, anyOf: [{maximum: 1}, {minimum: 9}]}
        all: {type: string, allOf: [{minLength: 2}, {pattern: ^a}]}
        none: {type: string, not: {enum: [bad]}}
        address: {type: string, anyOf: [{format: ipv4}, {format: ipv6}]}
        quantity: {x-kubernetes-int-or-string: true, anyOf: [{type: integer}, {type: string}], pattern: "^[0-9]+m?$"}
    specs: [{one: {}}, {one: {a: 1}}, {one: {a: 1, b: 1}}, {any: 0}, {any: 5}, {any: 9}, {all: ab}, {all: a}, {all: b}, {none: good}, {none: bad},
            {address: "::1"}, {address: a}, {quantity: 1}, {quantity: 1m}, {quantity: x}, {quantity: true}]
  rules:
    schema:
      type: object
      x-kubernetes-validations:
        - {rule: "!has(self.min) || !has(self.max) || self.min <= self.max"}
        - {rule: "!has(self.min) || self.min != 13", message: unlucky, reason: FieldValueForbidden, fieldPath: .min}
        - {rule: "!has(self.min) || self.min != 14", messageExpression: "'not ' + (self.min == 14 ? 'fourteen' : '')", reason: FieldValueRequired, fieldPath: ".labels['a.b']"}
        - {rule: "!has(self.min) || self.min != 15", messageExpression: "self.fixed == 'a' ? 'a' : 'b'", message: fallback}
        - {rule: "!has(self.min) || self.min != 16", reason: FieldValueDuplicate}
        - {rule: "!has(self.min) || self.min != 17 || self.max > 0"}
        - {rule: "!has(self.x__dash__y) || self.x__dash__y != self.__namespace__"}
      properties:
        min: {type: integer}
        max: {type: integer, maximum: 100}
        x-y: {type: integer}
        namespace: {type: integer}
        fixed: {type: string, maxLength: 9, x-kubernetes-validations: [{rule: self == oldSelf, message: is immutable}]}
        counter: {type: integer, x-kubernetes-validations: [{rule: "self >= oldSelf.orValue(5)", optionalOldSelf: true}]}
        ratio: {type: number, x-kubernetes-validations: [{rule: self < 1.5}]}
        wait: {type: string, format: duration, x-kubernetes-validations: [{rule: "self < duration('1h')"}]}
        at: {type: string, format: date-time, x-kubernetes-validations: [{rule: "self > timestamp('2020-01-01T00:00:00Z')"}]}
        port: {x-kubernetes-int-or-string: true, x-kubernetes-validations: [{rule: "type(self) == string ? self == 'http' : self > 0"}]}
        maybe: {type: string, nullable: true, maxLength: 9, x-kubernetes-validations: [{rule: "self.startsWith('a')"}]}
        labels: {type: object, maxProperties: 9, additionalProperties: {type: string, maxLength: 9, x-kubernetes-validations: [{rule: "self.matches('^[a-z]+$')"}]}}
        tags: {type: array, maxItems: 9, x-kubernetes-list-type: set, items: {type: integer}, x-kubernetes-validations: [{rule: self == oldSelf}, {rule: "self.all(t, t > 0)"}]}
        disks:
          type: array
          maxItems: 9
          x-kubernetes-list-type: map
          x-kubernetes-list-map-keys: [name]
          items: {type: object, required: [name], properties: {name: {type: string}, size: {type: integer, x-kubernetes-validations: [{rule: self >= oldSelf}]}}}
    specs: [{}, {min: 1, max: 2}, {min: 2, max: 1}, {min: 13}, {min: 14}, {min: 15}, {min: 16}, {min: 17}, {min: a}, {min: 200, max: 101},
            {x-y: 1, namespace: 1}, {x-y: 1, namespace: 2}, {fixed: a}, {fixed: abcdefghijk, min: 13}, {counter: 4}, {counter: 5}, {ratio: 1}, {ratio: 2},
            {wait: 30m}, {wait: 2h}, {at: "2019-01-01T00:00:00Z"}, {at: "2021-01-01T00:00:00Z"}, {port: http}, {port: ftp}, {port: 0}, {port: 1},
            {maybe: null}, {maybe: b}, {labels: {a: b, c: D}}, {tags: [1, 0]}]
    stored: {fixed: a, counter: 7, tags: [1, 2], disks: [{name: a, size: 5}, {name: b, size: 1}]}
    patches: [{fixed: b}, {fixed: null}, {counter: 6}, {counter: 8}, {tags: [2, 1]}, {tags: [1]}, {disks: [{name: b, size: 1}, {name: a, size: 4}]},
              {disks: [{name: c, size: 0}, {name: a, size: 6}]}]

# Requests in sequence. $v1 is the collection in that version, and $CRD the definition. A step with
# `until` is repeated until both responses contain the text. `compare` selects a part of the response.
stories:
  scalables:
    definition:
      spec:
        names: {shortNames: [scl], categories: [things]}
        versions:
          - name: v1
            served: true
            storage: true
            subresources: {status: {}, scale: {specReplicasPath: .spec.count, statusReplicasPath: .status.count, labelSelectorPath: .status.selector}}
            selectableFields: [{jsonPath: .spec.color}, {jsonPath: .spec.count}]
            additionalPrinterColumns:
              - {name: Count, type: integer, jsonPath: .spec.count, description: The count.}
              - {name: Text, type: string, jsonPath: .spec.count, priority: 1}
              - {name: Wrong, type: integer, jsonPath: .spec.color}
              - {name: Tags, type: string, jsonPath: .spec.tags}
              - {name: First, type: string, jsonPath: ".spec.tags[*]"}
              - {name: Flag, type: boolean, jsonPath: .spec.none}
              - {name: Ready, type: string, jsonPath: '.status.checks[?(@.type=="Ready")].status'}
              - {name: Other, type: string, jsonPath: '.status.checks[?(@.type!="Ready")].type'}
              - {name: Last, type: string, jsonPath: ".status.checks[-1:].type"}
              - {name: Beyond, type: string, jsonPath: ".spec.tags[0:5]"}
              - {name: Union, type: string, jsonPath: ".spec['none','color']"}
              - {name: Deep, type: string, jsonPath: .status..type}
              - {name: Exists, type: string, jsonPath: ".status.checks[?(@.status)].type"}
              - {name: Before, type: string, jsonPath: '.status.checks[?(@.type < "P")].type'}
              - {name: Broken, type: string, jsonPath: ".spec[?("}
              - {name: Lost, type: string, jsonPath: .spec.color}
            schema:
              openAPIV3Schema:
                type: object
                properties:
                  metadata: {type: object, properties: {name: {type: string, maxLength: 5}}}
                  spec: {type: object, description: The spec., properties: {count: {type: integer, maximum: 9}, color: {type: string, nullable: true, maxLength: 9}, tags: {type: array, items: {type: string}}}}
                  status: {type: object, x-kubernetes-preserve-unknown-fields: true, properties: {count: {type: integer}, phase: {type: string, enum: [Up]}}}
    steps:
      - {do: GET $CRD}
      - {do: POST $v1, body: {apiVersion: $GROUP/v1, kind: Kscalables, metadata: {name: a, other: 1}, spec: {count: 2, color: red, tags: [x, z]}, status: {count: 1}}}
      - {do: POST $v1, body: {apiVersion: $GROUP/v1, kind: Kscalables, metadata: {name: b}, spec: {count: 3}}}
      - {do: POST $v1, body: {apiVersion: $GROUP/v1, kind: Kscalables, metadata: {name: b}}}
      - {do: POST $v1, body: {apiVersion: $GROUP/v1, kind: Kscalables, metadata: {name: toolong}}}
      - {do: POST $v1, body: {apiVersion: $GROUP/v1, kind: Kscalables, metadata: {name: A_}}}
      - {do: POST $v1, body: {apiVersion: $GROUP/v1, kind: Kscalables, metadata: {name: c, labels: {a: 1}}}}
      - {do: POST $v1, body: {apiVersion: $GROUP/v1, kind: Kscalables, metadata: {name: c}, spec: {count: -1}}}
      - {do: POST $v1, body: {apiVersion: $GROUP/v2, kind: Kscalables, metadata: {name: c}}}
      - {do: "POST $v1?fieldValidation=Strict", body: {apiVersion: $GROUP/v1, kind: Kscalables, metadata: {name: c}, other: 1}}
      - {do: "POST $v1?fieldValidation=Ignore&dryRun=All", body: {apiVersion: $GROUP/v1, kind: Kscalables, metadata: {name: c}, other: 1}}
      - {do: PATCH $v1/a, type: application/strategic-merge-patch+json, body: {}}
      - {do: PATCH $v1/a/status, body: {spec: {count: 7}, status: {count: 2, selector: a=b, checks: [{type: Ready, status: "True"}, {type: Old}]}}}
      - {do: PATCH $v1/a/status, body: {status: {phase: Down}}}
      - {do: PATCH $v1/a, body: {status: {count: 5}, metadata: {labels: {a: b}}}}
      - {do: GET $v1/a/scale}
      - {do: PATCH $v1/a/scale, body: {spec: {replicas: 4}}}
      - {do: PATCH $v1/a/scale, body: {spec: {replicas: 10}}}
      - {do: PATCH $v1/a, type: application/json-patch+json, body: [{op: add, path: /spec/other, value: 1}]}
      - {do: "PATCH $v1/b?fieldManager=m", type: application/apply-patch+yaml, body: {apiVersion: $GROUP/v1, kind: Kscalables, metadata: {name: b}, spec: {color: null, tags: [t]}}}
      - {do: "PATCH $v1/b?fieldManager=m", type: application/apply-patch+yaml, body: {apiVersion: $GROUP/v1, kind: Kscalables, metadata: {name: b}, spec: {count: 1}}}
      - {do: "GET $v1?fieldSelector=spec.color=red"}
      - {do: "GET $v1?fieldSelector=spec.count!=4,spec.color="}
      - {do: "GET $v1?fieldSelector=spec.tags=x"}
      - {do: GET $v1, accept: "application/json;as=Table;v=v1;g=meta.k8s.io", compare: /rows}
      - {do: GET $v1, accept: "application/json;as=Table;v=v1;g=meta.k8s.io", compare: /columnDefinitions/2}
      - {do: GET $v1, accept: "application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io"}
      - {do: GET $v1/a, accept: application/vnd.kubernetes.protobuf}
      - {do: GET /openapi/v3/apis/$GROUP/v1, until: Kscalables, compare: /components/schemas/com.example.crd-differential.v1.Kscalables/properties/spec}
      - {do: POST $v1, body: {apiVersion: $GROUP/v1, kind: Kscalables, metadata: {name: d}}}
      - {do: PATCH $v1/d/scale, body: {}}
      - {do: GET $v1/d}
      - {do: POST $v1, body: {kind: Kscalables, metadata: {name: e}}}
      - {do: POST $v1, body: {apiVersion: $GROUP/v1, metadata: {name: e}}}
      - {do: PUT $v1/d, body: {apiVersion: $GROUP/v1, kind: Kscalables, metadata: {name: d}}}
      - {do: PUT $v1/d/status, body: {apiVersion: $GROUP/v1, kind: Kscalables, metadata: {name: d}}}
      - {do: PUT $v1/d/scale, body: {apiVersion: autoscaling/v1, kind: Scale, metadata: {name: d}, spec: {replicas: 1}}}
      - {do: PATCH $v1/d, body: {spec: {count: 10, other: 1}}}
      - {do: "PATCH $v1/d?fieldValidation=Strict", body: {spec: {other: 1}}}
      - {do: DELETE $v1/b}
      - {do: GET $v1/b}
  versioneds:
    definition:
      spec:
        versions:
          - {name: v1alpha1, served: true, deprecated: true, deprecationWarning: Move on., schema: {openAPIV3Schema: {type: object}}}
          - {name: v1beta1, served: true, deprecated: true, schema: {openAPIV3Schema: {type: object, properties: {both: {type: integer}, old: {type: integer}}}}}
          - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {both: {type: integer}, new: {type: integer, default: 1}, status: {type: string}}}}}
          - {name: v2, served: false, schema: {openAPIV3Schema: {type: object}}}
    steps:
      - {do: GET /apis/$GROUP, until: v1alpha1}
      - {do: GET /apis/$GROUP/v1beta1, compare: /resources/0/singularName}
      - {do: POST $v1beta1, body: {apiVersion: $GROUP/v1beta1, kind: Kversioneds, metadata: {name: a}, both: 1, old: 2}}
      - {do: GET $v1/a}
      - {do: GET $v1alpha1}
      - {do: GET $v1beta1/none}
      # Without a resourceVersion, kube-apiserver waits until its cache is current, which can outlast the watch.
      - {do: "GET $v1alpha1?watch=true&resourceVersion=0&timeoutSeconds=1&labelSelector=none"}
      - {do: GET $v2/a}
      - {do: PATCH $v1beta1/a, body: {metadata: {labels: {a: b}}}}
      - {do: PATCH $v1/a, body: {status: changes the generation}}
      - {do: "PATCH $v1beta1/a?fieldManager=m&force=true", type: application/apply-patch+yaml, body: {apiVersion: $GROUP/v1beta1, kind: Kversioneds, metadata: {name: a}, both: 5}}
      - {do: GET $v1/a}
      - {do: PATCH $CRD, body: {spec: {scope: Cluster, names: {kind: Other}}}}
      - {do: PATCH $CRD, type: application/json-patch+json, body: [{op: add, path: /spec/versions/1/storage, value: true}, {op: add, path: /spec/versions/2/storage, value: false}], compare: /status}
      - {do: PATCH $CRD, type: application/json-patch+json, body: [{op: remove, path: /spec/versions/2}]}
      - {do: PATCH $CRD/status, body: {status: {storedVersions: [v1beta1]}}, compare: /status}
      - {do: PATCH $CRD, type: application/json-patch+json, body: [{op: remove, path: /spec/versions/3}], compare: /metadata}
  ratchets:
    definition:
      spec:
        versions:
          - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
    steps:
      - {do: POST $v1, body: {apiVersion: $GROUP/v1, kind: Kratchets, metadata: {name: a}, long: abcd, low: 1, gone: 1, plain: [abcd], keyed: [{k: a, v: abcd}]}}
      - do: PATCH $CRD
        body:
          spec:
            versions:
              - name: v1
                served: true
                storage: true
                schema:
                  openAPIV3Schema:
                    type: object
                    properties:
                      added: {type: string, default: later}
                      long: {type: string, maxLength: 2}
                      low: {type: integer, x-kubernetes-validations: [{rule: self > 5, message: too low}]}
                      plain: {type: array, items: {type: string, maxLength: 2}}
                      keyed:
                        type: array
                        x-kubernetes-list-type: map
                        x-kubernetes-list-map-keys: [k]
                        items: {type: object, required: [k], properties: {k: {type: string}, v: {type: string, maxLength: 2}}}
      - {do: GET $v1/a, until: later}
      - {do: PATCH $v1/a, body: {metadata: {labels: {a: b}}}}
      - {do: PATCH $v1/a, body: {long: abcde}}
      - {do: PATCH $v1/a, body: {low: 2}}
      - {do: PATCH $v1/a, body: {plain: [abcd, a]}}
      - {do: PATCH $v1/a, body: {keyed: [{k: b, v: a}, {k: a, v: abcd}]}}
      - {do: PATCH $v1/a, body: {keyed: [{k: c, v: abcd}]}}
  doomeds:
    definition: {spec: {names: {shortNames: [dm]}}}
    steps:
      - do: POST $ALL
        body:
          apiVersion: apiextensions.k8s.io/v1
          kind: CustomResourceDefinition
          metadata: {name: rivals.$GROUP}
          spec: {group: $GROUP, scope: Cluster, names: {plural: rivals, kind: Rival, shortNames: [dm]}, versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}
      - {do: GET $ALL/rivals.$GROUP, until: NotAccepted}
      - {do: GET /apis/$GROUP/v1/rivals}
      - {do: POST $v1, body: {apiVersion: $GROUP/v1, kind: Kdoomeds, metadata: {name: held, finalizers: [example.com/hold]}}}
      - {do: DELETE $CRD, compare: /metadata}
      - {do: GET $v1/held, until: deletionTimestamp}
      - {do: GET $CRD, until: InstanceDeletionInProgress, compare: /status}
      - {do: POST $v1, body: {apiVersion: $GROUP/v1, kind: Kdoomeds, metadata: {name: late}}}
      - {do: PATCH $v1/held, body: {metadata: {finalizers: null}}, compare: /kind}
      - {do: GET $CRD, until: NotFound}
      - {do: GET $ALL/rivals.$GROUP, until: InitialNamesAccepted}
      - {do: DELETE $ALL/rivals.$GROUP, compare: /kind}
