package dev.portolan.members.pull;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.Term;
import dev.portolan.model.net.HostPort;
import dev.portolan.model.net.TlsIdentity;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.WebSocket;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketClientOptions;
import io.vertx.core.http.WebSocketConnectOptions;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.PemTrustOptions;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The means by which a follower reaches a member in pull mode, whose tunnels end at the leader. The
 * follower opens a WebSocket to the leader, which joins it to a tunnel; TLS to the member runs
 * inside. The leader publishes its API address in a Lease once an agent connects, because Raft
 * knows only the peers' ports. Thread-safe.
 */
public final class LeaderRelay {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderRelay.class);
    private static final ResourceKey LEASE = ControlState.TUNNEL_LEASE;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_CONNECTIONS = 4096;

    /** Annotation of the Lease: the leader's {@link NodeIdentity#peerHost}. */
    private static final String PEER_HOST = "portolan.dev/peer-host";

    /** The identity of control nodes towards each other. */
    public interface NodeIdentity {
        /** Returns this node's current certificate and key. */
        TlsIdentity certificate();

        /** Returns the certificate authority of all nodes, as PEM. */
        String authorityPem();

        /** Returns the host at which the other nodes reach this one, if the settings name it. */
        Optional<String> peerHost();

        /** Returns true if a verified certificate is that of a control node. */
        boolean isControlNode(X509Certificate certificate);
    }

    private final ResourceStore store;
    private final Leadership leadership;
    private final NodeIdentity identity;
    private final WebSocketClient client;

    /** The TLS options, by the authorities that they trust. */
    private final LoadingCache<String, ClientSSLOptions> tls =
            CacheBuilder.newBuilder()
                    .maximumSize(1)
                    .expireAfterWrite(Duration.ofHours(1))
                    .build(CacheLoader.from(this::tlsOptions));

    private final AtomicBoolean publishing = new AtomicBoolean();
    private volatile Optional<Term> publishedIn = Optional.empty();

    /**
     * @param vertx owns the connections
     */
    LeaderRelay(Vertx vertx, ResourceStore store, Leadership leadership, NodeIdentity identity) {
        this.store = store;
        this.leadership = leadership;
        this.identity = identity;
        this.client =
                vertx.createWebSocketClient(
                        new WebSocketClientOptions()
                                .setMaxConnections(MAX_CONNECTIONS)
                                .setConnectTimeout((int) CONNECT_TIMEOUT.toMillis())
                                .setTcpKeepAlive(true));
    }

    boolean isFollower() {
        return leadership.leaderTerm().isEmpty();
    }

    boolean isControlNode(List<X509Certificate> chain) {
        return !chain.isEmpty() && identity.isControlNode(chain.getFirst());
    }

    /**
     * Publishes the address at which this leader accepts tunnels, once in each term. Does not
     * block.
     */
    void publish(HostPort address) {
        Optional<Term> term = leadership.leaderTerm();
        if (term.isEmpty() || term.equals(publishedIn) || !publishing.compareAndSet(false, true)) {
            return;
        }
        Thread.ofVirtual()
                .name("tunnel-address")
                .start(() -> {
                    try {
                        if (write(address)) {
                            publishedIn = term;
                        }
                    } catch (StoreException e) {
                        LOG.warn(
                                "event=tunnel-address-not-published reason=\"{}\"", e.getMessage());
                    } finally {
                        publishing.set(false);
                    }
                });
    }

    private boolean write(HostPort address) {
        ObjectNode lease = ObjectSkeleton.of("coordination.k8s.io/v1", "Lease", LEASE);
        lease.putObject("spec").put("holderIdentity", address.toString());
        identity.peerHost()
                .filter(host -> !host.equals(address.host()))
                .ifPresent(host -> lease.withObject("/metadata/annotations").put(PEER_HOST, host));
        Optional<StoredObject> existing = store.getLocal(LEASE);
        return store.write(Write.createOrUpdate(LEASE, Document.wrap(lease), existing))
                instanceof WriteOutcome.Written;
    }

    /** Opens a connection that the leader joins to a tunnel of the member. Does not block. */
    Future<WebSocket> connect(ClusterName member) {
        return Future.succeededFuture()
                .compose(_ -> {
                    Optional<StoredObject> lease = store.getLocal(LEASE);
                    if (lease.isEmpty()) {
                        throw new IllegalStateException("no agent has connected to the leader");
                    }
                    Document content = lease.get().content();
                    HostPort leader = HostPort.parse(content.text("spec", "holderIdentity"));
                    // Agents may arrive at an address that only they can reach. But the API need
                    // not listen on the peers' network.
                    return content.optionalText("metadata", "annotations", PEER_HOST)
                            .map(host ->
                                    connect(member, new HostPort(host, leader.port()))
                                            .recover(_ -> connect(member, leader)))
                            .orElseGet(() -> connect(member, leader));
                });
    }

    private Future<WebSocket> connect(ClusterName member, HostPort leader) {
        return client.connect(
                new WebSocketConnectOptions()
                        .setHost(HostPort.urlHost(leader.host()))
                        .setPort(leader.port())
                        .setURI(PullProtocol.path(member, PullProtocol.RELAY))
                        .setTimeout(CONNECT_TIMEOUT.toMillis())
                        .setSsl(true)
                        .setSslOptions(tls.getUnchecked(identity.authorityPem())));
    }

    /**
     * The leader's address need not be in its certificate, because the authority issues server
     * certificates only to nodes.
     */
    private ClientSSLOptions tlsOptions(String authorities) {
        return new ClientSSLOptions()
                .setHostnameVerificationAlgorithm("")
                .setTrustOptions(new PemTrustOptions().addCertValue(Buffer.buffer(authorities)))
                .setKeyCertOptions(KeyCertOptions.wrap(identity.certificate().keyManagers()));
    }
}
