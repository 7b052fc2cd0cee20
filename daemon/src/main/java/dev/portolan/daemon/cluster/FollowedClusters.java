package dev.portolan.daemon.cluster;

import dev.portolan.dns.kubernetes.KubernetesSource;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Vertx;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.function.Supplier;

/**
 * A {@link KubernetesSource} that watches clusters for the DNS server with fabric8 informers. Thread-safe.
 */
public final class FollowedClusters implements KubernetesSource {
    private static final Logger log = LoggerFactory.getLogger(FollowedClusters.class);
    private static final Path SERVICE_ACCOUNT =
            Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

    private final ClusterClients clients;

    /**
 * Creates a source.
 * @param vertx supplies a shared instance, which the caller closes; called only when a cluster is watched
 * @param registry receives the request metrics
 */
    public FollowedClusters(Supplier<Vertx> vertx, MeterRegistry registry) {
        this(new ClusterClients(vertx, System.getenv(), SERVICE_ACCOUNT, registry));
    }

    FollowedClusters(ClusterClients clients) {
        this.clients = clients;
    }

    /**
 * Starts watching a cluster. If its connection settings are unusable, logs an error and never calls the listener.
 */
    @Override
    public AutoCloseable follow(Wanted wanted, Listener listener) {
        KubernetesClient client;
        try {
            client = clients.open(wanted.access());
        } catch (IllegalArgumentException | UncheckedIOException e) {
            log.error("event=dns.kubernetes.no-access reason=\"{}\"", e.getMessage());
            return () -> {};
        }
        return FollowedCluster.start(client, wanted, listener);
    }
}
