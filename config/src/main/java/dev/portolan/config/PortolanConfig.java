package dev.portolan.config;

import dev.portolan.model.access.DefaultUserShare;
import dev.portolan.model.net.HostPort;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * All settings of one daemon, with components named after the keys of the settings file. Immutable.
 * {@link ConfigReader} creates it and validates every value.
 */
public record PortolanConfig(
        Node node,
        Control control,
        Storage storage,
        Api api,
        Grpc grpc,
        Console console,
        Xds xds,
        Fairness fairness,
        SecurityConfig security,
        Dns dns,
        Members members,
        Inventory inventory,
        Alerts alerts,
        Volumes volumes,
        Telemetry telemetry) {

    /**
     * The identity and data directory of this control node.
     *
     * @param name a DNS label, unique in the control cluster
     * @param dataDir the directory for all files of this node: its state, and by default {@code
     *     api.pki}
     */
    public record Node(String name, Path dataDir) {}

    /**
     * The limits on what API clients may store in one namespace and in total.
     *
     * @param namespace the storage limit of each namespace
     * @param total the storage limit of the whole store; by default 100,000 objects and 192 MiB for
     *     each GiB of heap, up to 4 GiB
     */
    public record Storage(StorageLimit namespace, StorageLimit total) {
        /**
         * The heap above which the defaults stop growing, because each snapshot writes the whole
         * store.
         */
        private static final long MAX_SCALED_HEAP_MEBIBYTES = 4_096;

        /** Returns the default limits. */
        public static Storage forHeap(long heapBytes) {
            long heapMebibytes = Math.min(heapBytes >> 20, MAX_SCALED_HEAP_MEBIBYTES);
            return new Storage(
                    new StorageLimit(10_000, 32),
                    new StorageLimit(
                            (int) (100_000 * heapMebibytes / 1_024),
                            (int) (192 * heapMebibytes / 1_024)));
        }
    }

    /**
     * A number of objects, and their size in MiB.
     *
     * @param objects the maximum number of objects
     * @param megabytes the maximum size of all objects, in MiB
     */
    public record StorageLimit(int objects, int megabytes) {}

    /**
     * The control cluster's settings. The leader's {@code history}, {@code historyMegabytes} and
     * {@code requestsPerClient} apply to all nodes.
     *
     * @param engine the implementation that replicates the state. Only a backup moves a federation
     *     to another engine
     * @param etcd the location of the state; required for the engine {@code etcd}, and refused for
     *     the others
     * @param raft this node's address for Raft traffic
     * @param peers the 1, 3 or 5 initial nodes, this one included; empty for a single node. Later
     *     membership changes are recorded in the log
     * @param join whether a node without data waits to be added to a running cluster instead of
     *     bootstrapping one; {@code peers} then lists this node and some running ones
     * @param electionTimeout the time without a heartbeat after which a follower starts an election
     * @param heartbeat the interval between the leader's heartbeats; at most a third of the
     *     election timeout
     * @param history the number of past changes from which a watch can resume
     * @param historyMegabytes the approximate size limit of the watch history, in MiB
     * @param requestsPerClient the number of recent writes per node that are remembered to
     *     deduplicate retries
     * @param tls this node's credentials for mutual TLS; empty to use the certificate authority in
     *     {@code api.pki}
     */
    public record Control(
            Engine engine,
            Optional<Etcd> etcd,
            HostPort raft,
            List<Peer> peers,
            boolean join,
            Duration electionTimeout,
            Duration heartbeat,
            int history,
            int historyMegabytes,
            int requestsPerClient,
            Optional<NodeTls> tls) {
        public Control {
            peers = List.copyOf(peers);
        }
    }

    /**
     * The implementations that can replicate the state. {@link #toString} returns the setting's
     * value.
     */
    public enum Engine {
        EMBEDDED,
        ETCD,
        ATOMIX;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The etcd cluster that holds the state.
     *
     * @param endpoints the client URLs of the members of one etcd cluster, all https or all http;
     *     required
     * @param prefix the path under which all keys lie; {@code /portolan} by default. Each
     *     federation needs its own
     * @param tls the PEM files for https endpoints; empty to trust the system's certificate
     *     authorities
     */
    public record Etcd(List<URI> endpoints, String prefix, Optional<EtcdTls> tls) {
        public static final String DEFAULT_PREFIX = "/portolan";

        public Etcd {
            endpoints = List.copyOf(endpoints);
        }
    }

    /**
     * The PEM files for TLS to etcd.
     *
     * @param authority the CA certificates that verify etcd; required
     * @param certificate the client certificate, if etcd requires one
     * @param key the private key of the client certificate
     */
    public record EtcdTls(Path authority, Optional<Path> certificate, Optional<Path> key) {}

    /**
     * The PEM files for mutual TLS between control nodes.
     *
     * @param certificate this node's certificate, with the subject alternative name {@code
     *     portolan://portolan/NAME}, followed by any intermediates
     * @param key the private key, in PKCS#8
     * @param authority the trusted CA certificates
     */
    public record NodeTls(Path certificate, Path key, Path authority) {}

    /**
     * One node of the control cluster.
     *
     * @param name the peer's {@code node.name}
     * @param address the peer's address for Raft traffic
     */
    public record Peer(String name, HostPort address) {}

    /**
     * The Kubernetes API server's settings.
     *
     * @param listen the listen address of the Kubernetes API
     * @param pki the directory with the certificate authority, {@code secrets.keyset} and {@code
     *     admin.token}, which all control nodes share; {@code pki} in {@code node.dataDir} by
     *     default. It may be read-only
     * @param names additional subject alternative names for the serving certificate
     * @param tokens the accepted static bearer tokens; if empty, the node accepts {@code
     *     admin.token} in {@code api.pki}
     */
    public record Api(HostPort listen, Path pki, List<String> names, List<Token> tokens) {
        public Api {
            names = List.copyOf(names);
            tokens = List.copyOf(tokens);
        }
    }

    /**
     * A static bearer token. It is read from a file, so that the settings contain no secret.
     *
     * @param tokenFile the file that contains the token
     * @param user the user that the token authenticates
     * @param groups the user's groups
     */
    public record Token(Path tokenFile, String user, List<String> groups) {
        public Token {
            groups = List.copyOf(groups);
        }
    }

    /**
     * The share of this node that each user outside {@code system:masters} gets.
     *
     * @param cpuPercent the limit on the CPU time of a user's costly requests while other users are
     *     active, as a percentage of all cores
     * @param cpuBurst the CPU time that a user can save up
     * @param watches the maximum number of concurrent watches of a user
     */
    public record Fairness(int cpuPercent, Duration cpuBurst, int watches) {
        public static final Fairness DEFAULT =
                new Fairness(
                        DefaultUserShare.CPU_PERCENT,
                        DefaultUserShare.CPU_BURST,
                        DefaultUserShare.WATCHES);
    }

    /**
     * The gRPC placement API's settings.
     *
     * @param listen the listen address of the gRPC API
     */
    public record Grpc(HostPort listen) {}

    /**
     * The web console's settings.
     *
     * @param listen the listen address of the web console, or {@code off}. By default it is port
     *     8445 on the host of {@code api.listen} if the API uses port 8443, and off otherwise
     */
    public record Console(Optional<HostPort> listen) {}

    /**
     * The xDS server's settings.
     *
     * @param listen the listen address for gRPC clients that find services by xDS, or {@code off}
     */
    public record Xds(Optional<HostPort> listen) {}

    /**
     * The DNS server's settings.
     *
     * @param corefile the Corefile; empty for the built-in one, which serves {@code
     *     clusterset.local}
     * @param near the member cluster closest to this node; its latencies order the responses to
     *     clients outside all members
     * @param listen the listen address of the built-in Corefile
     * @param health the address of {@code /health} in the built-in Corefile
     * @param ready the address of {@code /ready} in the built-in Corefile
     * @param metrics the address of {@code /metrics} in the built-in Corefile
     * @param udp the defences against UDP queries with a spoofed source address
     * @param slowStart the time over which a new or recovered member ramps up to its full share of
     *     responses; zero disables the ramp
     * @param globalZones the zones in which the built-in Corefile serves GlobalNames
     */
    public record Dns(
            Optional<Path> corefile,
            Optional<String> near,
            HostPort listen,
            HostPort health,
            HostPort ready,
            HostPort metrics,
            DnsUdp udp,
            Duration slowStart,
            List<String> globalZones) {
        public Dns {
            globalZones = List.copyOf(globalZones);
        }
    }

    /**
     * The defences against UDP queries with a spoofed source address. All are off by default.
     *
     * @param cookies whether the server issues and checks DNS cookies
     * @param cookieSecretFile a file with 32 hexadecimal digits, identical on all nodes behind one
     *     address; empty to generate a secret on each node
     * @param repliesPerSecond the response rate limit per client network, for queries without a
     *     cookie; 0 for no limit
     */
    public record DnsUdp(boolean cookies, Optional<Path> cookieSecretFile, int repliesPerSecond) {}

    /**
     * The health checks of member clusters.
     *
     * @param unreachableAfter the time for which a member's API server may fail before the member
     *     stops being Ready
     * @param observe the interval between probes of a member's API server; its objects arrive by
     *     watch
     */
    public record Members(Duration unreachableAfter, Duration observe) {}

    /**
     * The names under which members appear in SIG Multicluster's inventory APIs.
     *
     * @param namespace the namespace for the members' ClusterProfiles; created if it is missing
     * @param clusterSet the name of the cluster set that all members form
     * @param accessProvider the name by which readers of a ClusterProfile choose their credential
     *     plugin
     */
    public record Inventory(String namespace, String clusterSet, String accessProvider) {
        public static final Inventory DEFAULTS =
                new Inventory("portolan-system", "portolan", "secretreader");
    }

    /**
     * The limit on what AlertPolicies do.
     *
     * @param maxMembersPercent the share of the usable members that alerts may taint or divert
     *     traffic from, rounded down
     */
    public record Alerts(int maxMembersPercent) {
        public static final Alerts DEFAULTS = new Alerts(50);
    }

    /**
     * The settings of volume replication. A member may write a replicated volume only while it
     * holds a lease, so a failover waits for the lease duration plus the drift.
     *
     * @param drift the maximum clock drift between two machines during one lease
     */
    public record Volumes(Duration drift) {}

    /**
     * The settings for traces and logs.
     *
     * @param traces the OTLP/HTTP endpoint, such as {@code http://HOST:4318/v1/traces}, or a Zipkin
     *     endpoint that ends in {@code /api/v2/spans}; empty to turn tracing off
     * @param logFormat {@code text}, or {@code json} for one object per line with the fields of the
     *     Elastic Common Schema
     * @param history whether every write, decision, apply and event is logged with its object and
     *     trace ID
     */
    public record Telemetry(Optional<URI> traces, LogFormat logFormat, boolean history) {
        public static final Telemetry DEFAULTS =
                new Telemetry(Optional.empty(), LogFormat.TEXT, false);
    }
}
