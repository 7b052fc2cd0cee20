package dev.portolan.dns.plugin.dnstap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.fixture.DnsTestRequests;
import dev.portolan.dns.fixture.DnsTestStore;
import dev.portolan.dns.fixture.DnsTools;
import dev.portolan.dns.fixture.PluginUnderTest;
import dev.portolan.dns.plugin.DnsExchange;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.fixture.LoopbackPorts;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * Tests interoperability with real tools: {@code fstrm_capture} collects the messages and BIND's
 * {@code dnstap-read} decodes them.
 */
@Timeout(120)
class DnstapIT {
    private static final Instant NOW = Instant.parse("2026-03-04T05:06:07.5Z");

    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final List<AutoCloseable> resources = new ArrayList<>();

    private Process collector;

    @TempDir Path directory;

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : resources.reversed()) {
            resource.close();
        }
    }

    @Test
    void logsClientAndForwarderExchanges() throws Exception {
        int upstreamPort = port(startServer(".", "whoami"));
        Path socket = directory.resolve("tap.sock");
        Path file = startCollector("-u", socket.toString());
        await().until(() -> Files.exists(socket));

        DnsServer server =
                startServer(
                        "example.org",
                        """
                        dnstap %s full {
                            identity fra-1
                            extra "{name}"
                        }
                        forward . 127.0.0.1:%d
                        """
                                .formatted(socket, upstreamPort));
        DnsTools.dig(port(server), "WWW.example.org");
        DnsTools.dig(port(server), "+tcp", "www.example.org", "AAAA");
        server.close();

        // Exchanges are logged on completion, so the upstream exchange precedes the client
        // exchange.
        List<String> lines = stopAndReadCapture(file, "-p");
        assertThat(lines.stream().filter(line -> line.startsWith("04-Mar-2026 ")))
                .hasSize(8)
                .satisfiesExactly(
                        line -> assertThat(line).contains(" FQ ").contains(" UDP "),
                        line -> assertThat(line).contains(" FR ").contains("WWW.example.org/IN/A"),
                        line -> assertThat(line).contains(" CQ ").contains("WWW.example.org/IN/A"),
                        line -> assertThat(line).contains(" CR ").contains(" UDP "),
                        line -> assertThat(line).contains(" FQ ").contains(" TCP "),
                        line -> assertThat(line).contains(" FR ").contains("/IN/AAAA"),
                        line -> assertThat(line).contains(" CQ ").contains(" TCP "),
                        line -> assertThat(line).contains(" CR ").contains("/IN/AAAA"));
        assertThat(lines).anyMatch(line -> line.contains(";; ADDITIONAL SECTION"));
        assertThat(stopAndReadCapture(file, "-y"))
                .contains("identity: fra-1", "version: Portolan")
                .contains("response_address: \"127.0.0.1\"", "response_port: " + upstreamPort);
        // dnstap-read does not print the extra field, so search the raw file.
        assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
                .contains("www.example.org.");
    }

    @Test
    void sendsOnlyConfiguredMessageTypesOverTcp() throws Exception {
        int port = LoopbackPorts.allocate();
        Path file = startCollector("-a", "127.0.0.1", "-p", Integer.toString(port));
        await().until(() -> isOpen(port));

        DnsServer server =
                startServer(
                        ".",
                        "whoami\ndnstap tcp://127.0.0.1:%d {\nmessage_types CLIENT_QUERY\n}"
                                .formatted(port));
        DnsTools.dig(port(server), "www.example.org");
        server.close();

        assertThat(stopAndReadCapture(file, "-y"))
                .containsOnlyOnce("type: CLIENT_QUERY")
                .doesNotContain("type: CLIENT_RESPONSE")
                .noneMatch(line -> line.contains("query_message"));
    }

    /**
     * The collector never completes the handshake, so the default queue of 10,000 exchanges fills
     * up and the rest are dropped.
     */
    @Test
    void stalledCollectorDoesNotBlockQueries() throws Exception {
        try (var stalledCollector = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var dnstap =
                    PluginUnderTest.of("dnstap tcp://127.0.0.1:" + stalledCollector.getLocalPort());
            resources.add(dnstap.context().tasks().getFirst().get());
            var exchange =
                    new DnsExchange(
                            DnsTestRequests.of(Query.of(DomainName.ROOT, RecordType.A)),
                            Reply.drop(""),
                            0,
                            0,
                            0);

            for (int i = 0; i < 10_050; i++) {
                dnstap.plugin().observe(exchange);
            }

            assertThat(dnstap.registry().get("portolan_dns_dnstap_dropped").counter().count())
                    .isEqualTo(50);
        }
    }

    /**
     * Starts {@code fstrm_capture} and returns its output file, which is complete once {@link
     * #stopAndReadCapture} stops the process.
     */
    private Path startCollector(String... listenArgs) throws IOException {

        Path file = directory.resolve("queries.dnstap");
        List<String> command =
                new ArrayList<>(
                        List.of(
                                ExternalPrograms.require("fstrm_capture").toString(),
                                "-t",
                                "protobuf:dnstap.Dnstap",
                                "-w",
                                file.toString()));
        command.addAll(List.of(listenArgs));
        collector =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("collector.log").toFile())
                        .start();
        resources.add(collector::destroyForcibly);
        return file;
    }

    private List<String> stopAndReadCapture(Path file, String formatFlag)
            throws IOException, InterruptedException {
        collector.destroy();
        assertThat(collector.waitFor(20, TimeUnit.SECONDS)).isTrue();
        return DnsTools.run("dnstap-read", formatFlag, file.toString())
                .lines()
                .map(String::strip)
                .toList();
    }

    private static boolean isOpen(int port) {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    private static int port(DnsServer server) {
        return server.addresses().values().iterator().next().getPort();
    }

    private DnsServer startServer(String zone, String directives) throws IOException {
        DnsServer server =
                DnsServer.start(
                        new DnsOptions(0, "127.0.0.1", Optional.empty()),
                        Corefile.parse(zone + ":0 {\n" + directives + "\n}\n"),
                        new DnsTestStore(),
                        registry,
                        () -> NOW,
                        new SplittableRandom(1));
        resources.add(server);
        return server;
    }
}
