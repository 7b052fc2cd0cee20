package dev.portolan.benchmarks.dns;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The running servers of the DNS comparisons: three baselines and four Portolan configurations.
 *
 * @param file Portolan serving the same zone file as the baselines
 * @param chain Portolan serving the service catalog through a typical plugin chain
 * @param kubernetes the same chain with the {@code kubernetes} plugin
 * @param policy Portolan choosing addresses by client subnet
 */
record ComparedDnsServers(
        DnsServerProcess nsd,
        DnsServerProcess knot,
        DnsServerProcess bind,
        DnsServerProcess file,
        DnsServerProcess chain,
        DnsServerProcess kubernetes,
        DnsServerProcess policy)
        implements AutoCloseable {
    private static final int MAX_ADDRESSES = 5;

    private static final String ZONE_FILE_COREFILE =
            """
            clusterset.local:%1$d tls://clusterset.local:%3$d https://clusterset.local:%4$d {
                bind 127.0.0.1
                tls %5$s %6$s
                file %2$s/zone
            }
            """;

    /** The second and third server blocks reuse the DoH and DoT ports for plain DNS. */
    private static final String CATALOG_COREFILE =
            """
            clusterset.local:%1$d {
                bind 127.0.0.1
                errors
                cache
                prometheus 127.0.0.1:0
                loadbalance
                portolan clusterset.local
            }
            clusterset.local:%4$d {
                bind 127.0.0.1
                errors
                cache
                prometheus 127.0.0.1:0
                loadbalance
                kubernetes clusterset.local {
                    endpoint https://127.0.0.1
                }
            }
            clusterset.local:%3$d {
                bind 127.0.0.1
                portolan clusterset.local {
                    ecs
                    max_answers 2
                }
            }
            """;

    static ComparedDnsServers start(Path directory) throws IOException {
        Files.writeString(directory.resolve("zone"), zoneFile());
        List<DnsServerProcess> started = new ArrayList<>();
        try {
            for (DnsServerProcess.Baseline baseline : DnsServerProcess.BASELINES) {
                started.add(DnsServerProcess.start(baseline, directory));
            }
            started.add(DnsServerProcess.startPortolan("file", ZONE_FILE_COREFILE, directory));
            started.add(DnsServerProcess.startPortolan("chain", CATALOG_COREFILE, directory));
        } catch (IOException | RuntimeException e) {
            started.forEach(DnsServerProcess::close);
            throw e;
        }
        DnsServerProcess chain = started.get(4);
        return new ComparedDnsServers(
                started.get(0),
                started.get(1),
                started.get(2),
                started.get(3),
                chain,
                chain.alias("kubernetes", chain.ports().https()),
                chain.alias("policy", chain.ports().tls()));
    }

    @Override
    public void close() {
        List.of(nsd, knot, bind, file, chain).forEach(DnsServerProcess::close);
    }

    /** Generates a zone with one to five addresses per service. */
    static String zoneFile() {
        StringBuilder zone =
                new StringBuilder(
                        """
                        $ORIGIN clusterset.local.
                        $TTL 5
                        @ SOA ns hostmaster 1 7200 1800 86400 5
                        @ NS ns
                        ns A 127.0.0.1
                        """);
        for (int i = 0; i < SyntheticServices.SERVICES; i++) {
            String service = SyntheticServices.serviceName(i);
            for (int address = 0; address <= i % MAX_ADDRESSES; address++) {
                zone.append(
                        "%s.bench.svc A 10.%d.%d.%d\n"
                                .formatted(service, address, i / 250, 1 + i % 250));
            }
        }
        return zone.toString();
    }
}
