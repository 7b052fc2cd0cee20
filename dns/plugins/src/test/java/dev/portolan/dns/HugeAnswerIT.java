package dev.portolan.dns;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.fixture.DnsTcpClient;
import dev.portolan.dns.fixture.DnsTestStore;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Section;
import org.xbill.DNS.ZoneTransferIn;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Tests a name with 100,000 addresses. A response holds as many as fit, and a zone transfer holds
 * all.
 */
@Timeout(120)
class HugeAnswerIT {
    private static final int RECORDS = 100_000;

    @TempDir private Path directory;

    @Test
    void truncatesTcpResponseButTransfersAllRecords() throws Exception {
        writeZone();
        try (DnsServer server = startServer()) {
            int port = server.addresses().values().iterator().next().getPort();
            try (var client = DnsTcpClient.connect(port)) {
                Message reply = client.exchange(DnsTcpClient.query(1, "all.example.org."));

                assertThat(reply.getHeader().getFlag(Flags.TC)).isTrue();
                assertThat(reply.numBytes()).isBetween(60_000, 65_535);
                assertThat(reply.getSection(Section.ANSWER)).hasSizeGreaterThan(4000);
            }
            var transfer =
                    ZoneTransferIn.newAXFR(
                            Name.fromString("example.org."),
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                            null);
            transfer.run();
            // An AXFR starts and ends with the SOA record.
            assertThat(transfer.getAXFR()).hasSize(RECORDS + 2);
        }
    }

    private void writeZone() throws IOException {
        var zone = new StringBuilder("@ 60 IN SOA ns hostmaster 1 2 3 4 5\n");
        for (int i = 0; i < RECORDS; i++) {
            zone.append("all 60 IN A 10.%d.%d.%d\n".formatted(i >> 16, i >> 8 & 0xff, i & 0xff));
        }
        Files.writeString(directory.resolve("zone"), zone);
    }

    private DnsServer startServer() throws IOException {
        return DnsServer.start(
                new DnsOptions(0, "127.0.0.1", Optional.empty()),
                Corefile.parse(
                        """
                        example.org:0 {
                            cache
                            loadbalance
                            transfer {
                                to *
                            }
                            file %s/zone
                        }
                        """
                                .formatted(directory)),
                new DnsTestStore(),
                new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                () -> Instant.EPOCH,
                new SplittableRandom(1));
    }
}
