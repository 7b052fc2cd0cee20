package dev.portolan.benchmarks.dns;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.catalog.CatalogListWatcher;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.server.UdpSettings;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * The main class of Portolan's DNS server under test, which serves {@link SyntheticServices} and
 * {@link SyntheticKubernetesServices}. DNS cookies and response rate limiting are on, with a limit
 * that is never reached. It exits when its standard input closes.
 *
 * <p>Arguments: a Corefile, and optionally {@link #CHURN_ARGUMENT} to enable {@link EndpointChurn}.
 */
public final class BenchmarkDnsMain {
    /** Endpoints change while a file exists at the Corefile's path plus this suffix. */
    static final String CHURN_FILE_SUFFIX = ".changes";

    /**
     * Churn is opt-in, because polling for its file would disturb other servers on the same core.
     */
    static final String CHURN_ARGUMENT = "changing";

    private static final int UNREACHABLE_RATE_LIMIT = 100_000_000;

    private BenchmarkDnsMain() {}

    public static void main(String[] arguments) throws IOException {
        InMemoryStore store = new InMemoryStore();
        SyntheticServices.writeTo(store);
        if (List.of(arguments).contains(CHURN_ARGUMENT)) {
            EndpointChurn.runWhileFileExists(Path.of(arguments[0] + CHURN_FILE_SUFFIX), store);
        }
        var udp = new UdpSettings(true, Optional.empty(), UNREACHABLE_RATE_LIMIT);
        DnsServer server =
                DnsServer.start(
                        new DnsOptions(53, "", Optional.empty(), udp),
                        Corefile.parse(Files.readString(Path.of(arguments[0]))),
                        CatalogListWatcher.forStore(store),
                        SyntheticKubernetesServices.source(),
                        new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                        InstantSource.system(),
                        new SplittableRandom(1));
        SyntheticServices.awaitCatalog(server.catalog());
        System.in.transferTo(OutputStream.nullOutputStream());
        Runtime.getRuntime().halt(0);
    }
}
