package dev.portolan.dns;

import dev.portolan.dns.catalog.CatalogInformer;
import dev.portolan.dns.catalog.CatalogListWatcher;
import dev.portolan.dns.catalog.CatalogSource;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.corefile.CorefileProblem;
import dev.portolan.dns.kubernetes.KubernetesSource;
import dev.portolan.dns.plugin.PluginServices;
import dev.portolan.dns.server.CorefileReloader;
import dev.portolan.dns.server.CorefileServer;
import dev.portolan.dns.server.InProcessResponder;
import dev.portolan.model.resource.ResourceStore;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * The entry point of the DNS server. Serves a Corefile, and answers multi-cluster queries from the
 * service catalog: this node's in-memory copy of all exported services. Keeps answering from the
 * last catalog if the control cluster is unavailable.
 */
public final class DnsServer implements AutoCloseable {
    private final CorefileServer server;
    private final CatalogInformer informer;
    private final Optional<CorefileReloader> reloader;

    private DnsServer(
            CorefileServer server, CatalogInformer informer, Optional<CorefileReloader> reloader) {
        this.server = server;
        this.informer = informer;
        this.reloader = reloader;
    }

    /**
     * Opens all listeners and starts to watch the store. Cluster set queries get SERVFAIL until the
     * store has been read once. A Corefile that came from a file and has the {@code reload}
     * directive is reloaded when it changes.
     *
     * @throws dev.portolan.dns.corefile.CorefileException with all errors in the Corefile
     * @throws IOException if an address cannot be bound
     */
    public static DnsServer start(
            DnsOptions options,
            Corefile corefile,
            ResourceStore store,
            PrometheusMeterRegistry registry,
            InstantSource clock,
            RandomGenerator random)
            throws IOException {
        return start(
                options, corefile, CatalogListWatcher.forStore(store), registry, clock, random);
    }

    /**
     * Starts a server that builds its service catalog from {@code objects} instead of a local
     * store.
     */
    public static DnsServer start(
            DnsOptions options,
            Corefile corefile,
            CatalogListWatcher objects,
            PrometheusMeterRegistry registry,
            InstantSource clock,
            RandomGenerator random)
            throws IOException {
        return start(options, corefile, objects, KubernetesSource.NONE, registry, clock, random);
    }

    /** Starts a server whose {@code kubernetes} plugin reads its objects from {@code clusters}. */
    public static DnsServer start(
            DnsOptions options,
            Corefile corefile,
            CatalogListWatcher objects,
            KubernetesSource clusters,
            PrometheusMeterRegistry registry,
            InstantSource clock,
            RandomGenerator random)
            throws IOException {
        CatalogInformer informer = CatalogInformer.start(objects, options.slowStart(), clock);
        try {
            CorefileServer server =
                    CorefileServer.start(
                            corefile,
                            BuiltInDnsPlugins.ordered(
                                    informer, options.externalClientLocation(), clusters),
                            new PluginServices(registry, clock, random),
                            options.dnsPort(),
                            options.host(),
                            options.udp());
            registerGauges(registry, informer, server);
            return new DnsServer(
                    server, informer, CorefileReloader.start(corefile, server, registry, random));
        } catch (IOException | RuntimeException e) {
            informer.close();
            throw e;
        }
    }

    /**
     * Validates a Corefile without opening sockets. Returns all errors, or an empty list if it is
     * valid.
     */
    public static List<CorefileProblem> check(Corefile corefile, DnsOptions options) {
        var services =
                new PluginServices(
                        new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                        () -> Instant.EPOCH,
                        new SplittableRandom(1));
        return CorefileServer.check(
                corefile, BuiltInDnsPlugins.withoutSources(), services, options.dnsPort());
    }

    /**
     * Returns the bound addresses by listener label, such as {@code dns://:53} or {@code
     * tls://:853}.
     */
    public Map<String, InetSocketAddress> addresses() {
        return server.boundAddresses().entrySet().stream()
                .collect(
                        Collectors.toUnmodifiableMap(
                                e -> e.getKey().toString(), Map.Entry::getValue));
    }

    /** Returns the startup banner, with one line per zone: {@code example.org.:53 on 192.0.2.1}. */
    public String banner() {
        return server.banner();
    }

    /**
     * Returns a responder that answers like the given listener but bypasses its sockets.
     *
     * @param listener a key of {@link #addresses}
     * @throws IllegalArgumentException if there is no such listener
     */
    public InProcessResponder inProcessResponder(String listener) {
        return server.boundAddresses().keySet().stream()
                .filter(address -> address.toString().equals(listener))
                .findFirst()
                .flatMap(server::inProcessResponder)
                .orElseThrow(() -> new IllegalArgumentException("nothing listens on " + listener));
    }

    /**
     * Returns the HTTP addresses of {@code health}, {@code ready} and {@code prometheus} by plugin
     * name.
     */
    public Map<String, InetSocketAddress> httpAddresses() {
        return server.httpAddresses();
    }

    /** Returns the service catalog in use, to explain answers or to check this node's revision. */
    public CatalogSource catalog() {
        return informer;
    }

    /**
     * Returns true if a plugin of the active Corefile answers from the service catalog. If not, the
     * control cluster need not be watched.
     */
    public boolean isFederated() {
        return server.context().isFederated();
    }

    /** Returns the names of the plugins that are not ready. */
    public List<String> unreadyPlugins() {
        return server.context().unreadyPlugins();
    }

    /** Stops the server after the Corefile's {@code lameduck} period. */
    @Override
    public void close() {
        reloader.ifPresent(CorefileReloader::close);
        server.close();
        informer.close();
    }

    private static void registerGauges(
            PrometheusMeterRegistry registry, CatalogInformer informer, CorefileServer server) {
        Gauge.builder("portolan_dns_catalog_revision", informer, DnsServer::revision)
                .description("Revision of the service catalog in use.")
                .register(registry);
        Gauge.builder("portolan_dns_catalog_services", informer, DnsServer::serviceCount)
                .description("Number of exported services in the service catalog.")
                .register(registry);
        Gauge.builder(
                        "portolan_dns_catalog_stale_seconds",
                        () ->
                                server.context().isFederated()
                                        ? informer.staleness().toMillis() / 1000.0
                                        : 0)
                .description(
                        "Time since a quorum last confirmed the service catalog; 0 if it is current"
                                + " or the Corefile does not use it.")
                .register(registry);
    }

    private static double revision(CatalogInformer informer) {
        return informer.current().map(catalog -> (double) catalog.revision().value()).orElse(0.0);
    }

    private static double serviceCount(CatalogInformer informer) {
        return informer.current().map(catalog -> (double) catalog.size()).orElse(0.0);
    }
}
