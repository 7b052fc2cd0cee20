package dev.portolan.config;

import dev.portolan.model.net.HostPort;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * All settings of one daemon. Immutable; made by {@link ConfigReader}, which has checked every
 * value.
 */
public record PortolanConfig(
        Node node,
        Control control,
        Storage storage,
        Api api,
        Grpc grpc,
        Fairness fairness,
        SecurityConfig security,
        Dns dns,
        Members members,
        Volumes volumes,
        Telemetry telemetry) {

    /**
     * This daemon.
     *
     * @param name among the nodes of the control cluster: a DNS label
     * @param dataDir where the log, snapshots and certificates are kept
     */
    public record Node(String name, Path dataDir) {}

    /** The limits on what API clients may store in one namespace and in total. */
    public record Storage(StorageLimit namespace, StorageLimit total) {
        /** Limits for the default heap of 1 GiB. */
        public static final Storage DEFAULTS =
                new Storage(new StorageLimit(10_000, 32), new StorageLimit(100_000, 192));
    }

    /** A number of objects, and their size in MiB. */
    public record StorageLimit(int objects, int megabytes) {}

    /**
     * The control cluster.
     *
     * @param raft where this node talks to the others
     * @param peers all nodes with this one: 1, 3 or 5; empty for a single node. They found the
     *     cluster; who belongs to it later is in its log
     * @param join whether an empty node waits until a running cluster adds it, and founds none;
     *     {@code peers} are then this one and some that run
     * @param electionTimeout without a heartbeat for this long a follower stands for election
     * @param heartbeat between the leader's messages
     * @param history how many changes can be watched back
     * @param historyMegabytes about how much of their content is kept for that
     * @param requestsPerClient how many of a node's newest writes are told from repetitions; these
     *     three of the node that leads hold for all
     * @param tls with what this node shows the others who it is; empty for a certificate of the
     *     authority in {@link Api#pki}
     */
    public record Control(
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
     * PEM files for the connections between nodes.
     *
     * @param certificate of this node, with {@code portolan://portolan/NAME} as a subject
     *     alternative name, followed by those between it and the authority
     * @param key of the certificate, in PKCS#8
     * @param authority whose certificates are believed
     */
    public record NodeTls(Path certificate, Path key, Path authority) {}

    /** One node of the control cluster. */
    public record Peer(String name, HostPort address) {}

    /**
     * The Kubernetes API.
     *
     * @param pki the folder of its certificate authority; the nodes of a control cluster share one
     * @param names further names and addresses for its certificate
     * @param tokens who may enter with a bearer token
     */
    public record Api(HostPort listen, Path pki, List<String> names, List<Token> tokens) {
        public Api {
            names = List.copyOf(names);
            tokens = List.copyOf(tokens);
        }
    }

    /**
     * A static bearer token. The token itself comes from a file, so that it stands in no settings.
     */
    public record Token(Path tokenFile, String user, List<String> groups) {
        public Token {
            groups = List.copyOf(groups);
        }
    }

    /**
     * The share of this node that each user outside {@code system:masters} gets.
     *
     * @param cpuPercent of all cores, on average
     * @param cpuBurst CPU time that a user can save up
     * @param watches open at once
     */
    public record Fairness(int cpuPercent, Duration cpuBurst, int watches) {
        public static final Fairness DEFAULT = new Fairness(5, Duration.ofSeconds(10), 500);
    }

    /** The placement API. */
    public record Grpc(HostPort listen) {}

    /**
     * The resolver.
     *
     * @param corefile empty for the built-in one: {@code clusterset.local} on {@code listen}
     * @param listen where the built-in Corefile listens
     * @param near the member whose measured distances stand for clients inside no member: the one
     *     that this node runs beside
     * @param slowStart until a member that has just come back, or just begun to serve, is in all
     *     the answers that it should be in; zero for at once
     * @param globalZones the zones in which the built-in Corefile answers GlobalNames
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
     * How the resolver guards UDP against queries with a false sender. All of it is off by default.
     *
     * @param cookies whether DNS cookies are given and checked
     * @param cookieSecretFile with 32 hexadecimal digits, the same on all nodes behind one address;
     *     empty for a secret of its own
     * @param repliesPerSecond to one client network without a cookie; 0 for no limit
     */
    public record DnsUdp(boolean cookies, Optional<Path> cookieSecretFile, int repliesPerSecond) {}

    /**
     * Watching over members.
     *
     * @param unreachableAfter a member whose API server fails for this long is not Ready
     * @param observe between probes of a member's API server; its objects arrive by watch
     */
    public record Members(Duration unreachableAfter, Duration observe) {}

    /**
     * Moving volumes.
     *
     * @param drift how far the clocks of two machines may drift apart during a lease
     */
    public record Volumes(Duration drift) {}

    /**
     * What is told to others of this daemon's work.
     *
     * @param traces where spans are sent by OTLP over HTTP, as {@code http://HOST:4318/v1/traces};
     *     empty for nowhere
     */
    public record Telemetry(Optional<URI> traces) {}
}
