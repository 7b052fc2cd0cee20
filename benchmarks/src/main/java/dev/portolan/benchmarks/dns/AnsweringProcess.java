package dev.portolan.benchmarks.dns;

import dev.portolan.control.MemoryStore;
import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.catalog.CatalogObjects;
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
 * The main class of Portolan's DNS server under test, which serves {@link Federation} and {@link Cluster}. DNS cookies and response rate limiting are on, with a limit that is never reached. It exits when its standard input closes.
 * 
 * <p>Arguments: a Corefile, and optionally {@link #CHANGING} to enable {@link Changes}.
 */
public final class AnsweringProcess {
    /**
 * Endpoints change while a file exists at the Corefile's path plus this suffix.
 */
    static final String CHANGES = ".changes";

    /**
 * Churn is opt-in, because polling for its file would disturb other servers on the same core.
 */
    static final String CHANGING = "changing";

    private static final int NO_REAL_LIMIT = 100_000_000;

    private AnsweringProcess() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        MemoryStore store = new MemoryStore();
        Federation.writeTo(store);
        if (List.of(arguments).contains(CHANGING)) {
            Changes.whileThere(Path.of(arguments[0] + CHANGES), store);
        }
        DnsServer server =
                DnsServer.start(
                        new DnsOptions(
                                53,
                                "",
                                Optional.empty(),
                                new UdpSettings(true, Optional.empty(), NO_REAL_LIMIT)),
                        Corefile.parse(Files.readString(Path.of(arguments[0]))),
                        CatalogObjects.in(store),
                        Cluster.source(),
                        new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                        InstantSource.system(),
                        new SplittableRandom(1));
        Federation.await(server.catalog());
        System.in.transferTo(OutputStream.nullOutputStream());
        Runtime.getRuntime().halt(0);
    }
}
