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
 * A {@link KubernetesSource} that watches clusters for the DNS server with fabric8 informers.
 * Thread-safe.
 */
public final class InformerKubernetesSource implements KubernetesSource {
    private static final Logger log = LoggerFactory.getLogger(InformerKubernetesSource.class);
    private static final Path SERVICE_ACCOUNT_DIRECTORY =
            Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

    private final InformerClientFactory clients;

    /**
     * Creates a source.
     *
     * @param vertx supplies a shared instance, which the caller closes; called only when a cluster
     *     is watched
     * @param registry receives the request metrics
     */
    public InformerKubernetesSource(Supplier<Vertx> vertx, MeterRegistry registry) {
        this(
                new InformerClientFactory(
                        vertx, System.getenv(), SERVICE_ACCOUNT_DIRECTORY, registry));
    }

    InformerKubernetesSource(InformerClientFactory clients) {
        this.clients = clients;
    }

    /**
     * Starts watching a cluster. If its connection settings are unusable, logs an error and never
     * calls the listener.
     */
    @Override
    public AutoCloseable watch(WatchRequest request, Listener listener) {
        KubernetesClient client;
        try {
            client = clients.open(request.access());
        } catch (IllegalArgumentException | UncheckedIOException e) {
            log.error("event=dns-kubernetes-no-access reason=\"{}\"", e.getMessage());
            return () -> {};
        }
        return ClusterInformers.start(client, request, listener);
    }
}
