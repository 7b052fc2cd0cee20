package dev.portolan.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.fixture.DnsTcpClient;
import dev.portolan.dns.plugin.PluginServices;
import dev.portolan.dns.server.CorefileServer;
import dev.portolan.dns.server.UdpSettings;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Tests the UDP listener's cache of encoded responses, which is separate from the {@code cache}
 * plugin. An entry ignores TTLs and is valid until the data of its server block changes. A response
 * that needed an internal lookup, such as for a CNAME target, may depend on another block and must
 * not be cached.
 */
@Timeout(120)
class ResponseCacheIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir private Path directory;

    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private DatagramSocket client;
    private CorefileServer server;
    private int id;

    @BeforeEach
    void start() throws IOException {
        writeZone(1, "10.0.0.1");
        writeHosts("10.1.0.1");
        server =
                CorefileServer.start(
                        Corefile.parse(
                                """
                                example.org:0 {
                                    errors
                                    prometheus 127.0.0.1:0
                                    file %1$s/zone {
                                        reload 20ms
                                    }
                                }
                                example.net:0 {
                                    hosts %1$s/hosts {
                                        reload 20ms
                                    }
                                }
                                """
                                        .formatted(directory)),
                        BuiltInDnsPlugins.withoutSources(),
                        new PluginServices(registry, () -> Instant.EPOCH, new SplittableRandom(1)),
                        0,
                        "127.0.0.1",
                        UdpSettings.DEFAULT);
        client = new DatagramSocket();
        client.setSoTimeout(20_000);
        client.connect(server.boundAddresses().values().iterator().next());
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    @Test
    void cacheHitsUseQueryIdAndAreCounted() throws IOException {
        for (int i = 0; i < 10; i++) {
            assertThat(addresses("www.example.org.")).containsExactly("10.0.0.1");
            assertThat(query("none.example.org.").getRcode()).isEqualTo(Rcode.NXDOMAIN);
            assertThat(query("wWw.exAmple.org.").getQuestion().getName())
                    .hasToString("wWw.exAmple.org.");
        }
        assertThat(
                        registry.get("coredns_dns_requests")
                                .tag("zone", "example.org.")
                                .counter()
                                .count())
                .isEqualTo(30);
        assertThat(registry.get("coredns_dns_responses").tag("rcode", "NXDOMAIN").counter().count())
                .isEqualTo(10);
    }

    @Test
    void zoneReloadInvalidatesCache() throws IOException {
        for (int serial = 2; serial < 6; serial++) {
            String newAddress = "10.0.0." + serial;
            warmCache("www.example.org.");
            writeZone(serial, newAddress);
            await().atMost(TIMEOUT)
                    .until(() -> addresses("www.example.org.").equals(List.of(newAddress)));
        }
    }

    @Test
    void shortPacketsNeverHitCache() throws IOException {
        warmCache("www.example.org.");
        for (int length = 0; length < 12; length++) {
            client.send(new DatagramPacket(new byte[length], length));
            assertThat(addresses("www.example.org.")).containsExactly("10.0.0.1");
        }
    }

    @Test
    void doesNotCacheResponsesWithInternalLookups() throws IOException {
        warmCache("alias.example.org.");
        writeHosts("10.1.0.2");
        await().atMost(TIMEOUT)
                .until(() -> addresses("alias.example.org.").equals(List.of("10.1.0.2")));
    }

    private void warmCache(String name) throws IOException {
        for (int i = 0; i < 5; i++) {
            assertThat(addresses(name)).hasSize(1);
        }
    }

    private List<String> addresses(String name) throws IOException {
        return query(name).getSection(Section.ANSWER).stream()
                .filter(record -> record.getType() == Type.A)
                .map(Record::rdataToString)
                .toList();
    }

    private Message query(String name) throws IOException {
        id++;
        byte[] query = DnsTcpClient.query(id, name).toWire();
        client.send(new DatagramPacket(query, query.length));
        var packet = new DatagramPacket(new byte[512], 512);
        client.receive(packet);
        Message response = new Message(Arrays.copyOf(packet.getData(), packet.getLength()));
        assertThat(response.getHeader().getID()).isEqualTo(id);
        return response;
    }

    private void writeZone(int serial, String address) throws IOException {
        Files.writeString(
                directory.resolve("zone"),
                """
                $ORIGIN example.org.
                $TTL 5
                @ SOA ns hostmaster %d 7200 1800 86400 5
                @ NS ns
                ns A 10.0.0.53
                www A %s
                alias CNAME web.example.net.
                """
                        .formatted(serial, address));
    }

    private void writeHosts(String address) throws IOException {
        Files.writeString(directory.resolve("hosts"), address + " web.example.net\n");
    }
}
