# The settings of one control node. Every key is optional. Active lines show the defaults; commented lines are examples.
# Validate with `portolan config check FILE`. Override a key with --set api.listen=… or PORTOLAN_API_LISTEN=…
node:
  name: portolan-1                  # a DNS label; must appear in control.peers if that is set
  dataDir: /var/lib/portolan        # holds all files of the node
control:
  engine: embedded                  # or etcd, atomix; see docs/guides/engines.md
  # etcd:                             # only for the engine etcd
  #   endpoints: ["https://etcd-0.example.org:2379"]
  #   prefix: /portolan
  #   tls: {authority: /etc/etcd/ca.crt, certificate: /etc/etcd/client.crt, key: /etc/etcd/client.key}
  raft: 127.0.0.1:7443              # this node's address for Raft traffic
  peers: []                         # 1, 3 or 5 entries {name, address}, including this node; empty for a single node
  join: false                       # true: a node without data waits to be added to a running cluster; see docs/guides/operating.md
  # tls:                              # mutual TLS between nodes; default: certificates from the CA in api.pki
  #   certificate: /etc/portolan/node.crt   # with portolan://portolan/NAME as a subject alternative name (URI)
  #   key: /etc/portolan/node.key           # PKCS#8
  #   authority: /etc/portolan/nodes-ca.crt
  electionTimeout: 1500ms
  heartbeat: 250ms                  # at most a third of the election timeout
  history: 100000                   # number of past changes from which a watch can resume
  historyMegabytes: 64              # approximate size limit of that history
  requestsPerClient: 1024           # recent writes per node that are remembered to deduplicate retries
api:
  listen: 0.0.0.0:8443
  # pki: /etc/portolan/pki            # the keys that all control nodes share; default: pki in node.dataDir
  # tls: {certificate: /etc/portolan/tls.crt, key: /etc/portolan/tls.key}   # served for its DNS names; reloaded when it changes
  # oidc: {issuerUrl: "https://id.example.org", clientId: portolan}         # all keys: docs/guides/security.md
  names: []                         # additional subject alternative names for the serving certificate
  tokens: []                        # static bearer tokens: {tokenFile, user, groups}
  maxTokenLifetime: 8760h       # of ServiceAccount tokens
grpc:
  listen: 0.0.0.0:8444
console:
  listen: 0.0.0.0:8445              # the web console, or off
xds:
  listen: "off"                     # for gRPC clients; see docs/guides/service-meshes.md
fairness:                           # each user's share of this node; see docs/reference/limits.md
  cpuPercent: 3                     # for costly requests while users compete; a percentage of all cores
  cpuBurst: 10s                     # CPU time that a user can save up
  watches: 500
dns:
  # corefile: /etc/portolan/Corefile    # default: serve clusterset.local on dns.listen
  # globalZones: [example.org]          # zones in which the built-in Corefile serves GlobalNames
  # near: aws-frankfurt                  # the closest member; its latencies order responses to clients outside all members
  listen: 0.0.0.0:1053
  health: 0.0.0.0:8080
  ready: 0.0.0.0:8181
  metrics: 127.0.0.1:9153
  udp:                              # defences against spoofed source addresses
    cookies: false                  # DNS cookies for clients that support them
    # cookieSecretFile: /etc/portolan/dns-cookies   # 32 hexadecimal digits, the same on all nodes behind one address
    repliesPerSecond: 0             # response rate limit per client network without a cookie; 0: no limit
  slowStart: 30s                    # time over which a recovered member ramps up to its full share of responses; 0s: off
encryption: {}
  # keyFile: /etc/portolan/secrets.keyset   # the keys that encrypt Secrets; default: secrets.keyset in api.pki
vault: {}                           # see docs/guides/vault.md
  # address: https://vault.example.org:8200
  # tokenFile: /run/vault/token
  # transitKey: transit/portolan    # encrypts the key file
audit: {}
  # path: /var/log/portolan/audit.log       # without it there is no audit log
  # policyFile: /etc/portolan/audit.yaml    # audit.k8s.io/v1 Policy; default: the metadata of every request
  # maxMegabytes: 100
  # maxBackups: 10
members:
  unreachableAfter: 30s             # a member whose API server fails for this long is not Ready
  observe: 10s                      # interval between probes of a member's API server
inventory:                          # see docs/guides/cluster-inventory.md
  namespace: portolan-system        # holds a ClusterProfile for each member
  clusterSet: portolan              # the members' ClusterProperty clusterset.k8s.io
  accessProvider: secretreader      # the credential plugin that readers of a profile use
alerts:                             # see docs/guides/alert-policies.md
  maxMembersPercent: 50             # the share of the usable members that alerts may take out
storage:                            # storage limits for API clients; see docs/reference/limits.md
  namespace: {objects: 10000, megabytes: 32}
  # total: {objects: 100000, megabytes: 192}   # by default, this much for each GiB of heap
volumes:
  drift: 1s                         # maximum clock drift between two machines during one lease
telemetry:
  logFormat: text                             # or json, with the fields of the Elastic Common Schema
  history: false                              # logs every write, decision, apply and event with its trace ID
  # traces: http://collector:4318/v1/traces   # OTLP/HTTP endpoint that receives the spans of writes, placements and propagation
