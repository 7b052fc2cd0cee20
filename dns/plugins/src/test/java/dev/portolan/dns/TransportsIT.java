package dev.portolan.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.fixture.DnsOverGrpc;
import dev.portolan.dns.fixture.DnsTestCertificates;
import dev.portolan.dns.fixture.DnsTestStore;
import dev.portolan.dns.fixture.DnsTools;
import dev.portolan.model.fixture.ExternalPrograms;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Tests DNS over TLS, HTTPS and gRPC with real clients. */
@Timeout(90)
@Tag("slow")
class TransportsIT {
    @TempDir Path directory;

    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private DnsTestCertificates certificates;
    private DnsServer server;

    @BeforeEach
    void start() throws Exception {
        certificates = new DnsTestCertificates(directory);
        certificates.issue("server", "EC");
        server = startServer("nocert");
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void answersKdigOverTls() throws Exception {
        assertThat(kdig("+tls", "tls")).isEqualTo("192.0.2.1\n");
    }

    @Test
    void answersKdigOverHttps() throws Exception {
        assertThat(kdig("+https", "https")).isEqualTo("192.0.2.1\n");
        assertThat(kdig("+https-get", "https")).isEqualTo("192.0.2.1\n");
    }

    @Test
    void curlGetsAndPostsOverBothVersionsOfHttp() throws Exception {
        byte[] query = query().toWire();
        Path file = Files.write(directory.resolve("query"), query);
        String queryString =
                "?dns=" + Base64.getUrlEncoder().withoutPadding().encodeToString(query);

        assertThat(curl("/dns-query" + queryString, "--http1.1"))
                .isEqualTo("1.1 200 application/dns-message max-age=77");
        assertThat(curl("/dns-query" + queryString, "--http2"))
                .isEqualTo("2 200 application/dns-message max-age=77");
        assertThat(curl("/dns-query", "--http2", "--data-binary", "@" + file))
                .isEqualTo("2 200 application/dns-message max-age=77");
        assertAnswer(new Message(Files.readAllBytes(directory.resolve("reply"))));
    }

    @Test
    void invalidHttpRequestsGetCoreDnsStatusCodes() throws Exception {
        assertThat(curl("/")).startsWith("2 404");
        assertThat(curl("/dns-query")).startsWith("2 400");
        assertThat(curl("/dns-query?dns=AAAA")).startsWith("2 400");
        assertThat(curl("/dns-query?dns=AAAA&dns=AAAA")).startsWith("2 400");
        assertThat(curl("/dns-query", "-X", "DELETE")).startsWith("2 400");

        assertThat(registry.scrape())
                .contains(
                        "coredns_dns_https_responses_total{server=\"https://127.0.0.1:0\",status=\"404\"}"
                            + " 1.0")
                .contains("status=\"400\"} 4.0");
    }

    @Test
    void servesCoreDnsGrpcService() throws Exception {
        assertAnswer(new Message(call("Query", packet(query().toWire()))));

        assertThatThrownBy(() -> call("Query", packet(new byte[] {1, 2, 3})))
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        e ->
                                assertThat(e.getStatus().getCode())
                                        .isEqualTo(Status.Code.INVALID_ARGUMENT));
        assertThatThrownBy(() -> call("Query", new byte[5000]))
                .hasMessageContaining("RESOURCE_EXHAUSTED");
        assertThatThrownBy(() ->
                        call(
                                "Query",
                                packet(query().toWire()),
                                CallOptions.DEFAULT.withCompression("gzip")))
                .as("a message is never inflated")
                .hasMessageContaining("INVALID_ARGUMENT");
        assertThatThrownBy(() -> call("Other", new byte[0])).hasMessageContaining("UNIMPLEMENTED");
    }

    @Test
    void countsRequestsPerListener() throws Exception {
        kdig("+tls", "tls");
        kdig("+https", "https");

        assertThat(registry.scrape())
                .contains(
                        "coredns_dns_requests_total{family=\"1\",proto=\"tcp\",server=\"tls://127.0.0.1:0\"")
                .contains(
                        "coredns_dns_requests_total{family=\"1\",proto=\"tcp\",server=\"https://127.0.0.1:0\"");
    }

    @Test
    void aRenewedCertificateIsUsedWithoutARestart() throws Exception {
        assertThat(certificateSerial("tls")).isEqualTo("02");
        assertThat(certificateSerial("https")).isEqualTo("02");

        certificates.issue("server", "RSA");

        await().atMost(Duration.ofSeconds(30)).until(() -> certificateSerial("tls").equals("03"));
        await().atMost(Duration.ofSeconds(30)).until(() -> certificateSerial("https").equals("03"));
        assertThat(kdig("+https", "https")).isEqualTo("192.0.2.1\n");
    }

    @Test
    void requiresClientCertificateIfConfigured() throws Exception {
        certificates.issue("client", "EC");
        server.close();
        server = startServer("require_and_verify");

        assertThat(kdig("+tls", "tls")).doesNotContain("192.0.2.1");
        assertThat(
                        kdig(
                                "+tls",
                                "tls",
                                "+tls-certfile=" + directory.resolve("client.pem"),
                                "+tls-keyfile=" + directory.resolve("client.key")))
                .isEqualTo("192.0.2.1\n");
        assertThat(curl("/dns-query?dns=AAAA")).startsWith("0 000");
        assertThat(
                        curl(
                                "/dns-query?dns=AAAA",
                                "--cert",
                                directory.resolve("client.pem").toString(),
                                "--key",
                                directory.resolve("client.key").toString()))
                .startsWith("2 400");
    }

    private DnsServer startServer(String clientAuth) throws IOException {
        return DnsServer.start(
                new DnsOptions(0, "127.0.0.1", Optional.empty()),
                corefile(clientAuth),
                new DnsTestStore(),
                registry,
                () -> Instant.EPOCH,
                new SplittableRandom(1));
    }

    private Corefile corefile(String clientAuth) {
        return Corefile.parse(
                """
                tls://.:0 https://.:0 grpc://.:0 {
                    bind 127.0.0.1
                    prometheus 127.0.0.1:0
                    tls %1$s/server.pem %1$s/server.key %1$s/ca.pem {
                        client_auth %2$s
                    }
                    hosts %1$s/none {
                        192.0.2.1 www.example.org
                        ttl 77
                    }
                }
                """
                        .formatted(directory, clientAuth));
    }

    private int port(String scheme) {
        return server.addresses().get(scheme + "://127.0.0.1:0").getPort();
    }

    private String kdig(String transport, String scheme, String... extra) throws Exception {
        String[] args = {
            "@127.0.0.1",
            "-p",
            Integer.toString(port(scheme)),
            transport,
            "+tls-ca=" + certificates.caFile(),
            "+tls-hostname=localhost",
            "+time=5",
            "+retry=0",
            "+short",
            "www.example.org"
        };
        return DnsTools.run("kdig", concat(extra, args));
    }

    /**
     * Runs curl and returns the HTTP version, status, content type and cache control. Saves the
     * body in the file {@code reply}.
     */
    private String curl(String path, String... extra) throws Exception {
        String[] args = {
            "--silent",
            "--cacert",
            certificates.caFile().toString(),
            "--output",
            directory.resolve("reply").toString(),
            "--header",
            "content-type: application/dns-message",
            "--write-out",
            "%{http_version} %{http_code} %{content_type} %header{cache-control}",
            "https://localhost:" + port("https") + path
        };
        return DnsTools.run("curl", concat(args, extra));
    }

    private static String[] concat(String[] first, String[] extra) {
        return Stream.concat(Arrays.stream(first), Arrays.stream(extra)).toArray(String[]::new);
    }

    /**
     * Returns the serial number of a listener's certificate. The test CA counts up from its own
     * serial, 01.
     */
    private String certificateSerial(String scheme) throws Exception {
        ExternalPrograms.require("openssl");

        String output =
                DnsTools.run(
                        "sh",
                        "-c",
                        "openssl s_client -connect 127.0.0.1:"
                                + port(scheme)
                                + " </dev/null 2>/dev/null | openssl x509 -noout -serial");
        return output.strip().replace("serial=", "");
    }

    private static Message query() throws IOException {
        return Message.newQuery(
                Record.newRecord(Name.fromString("www.example.org."), Type.A, DClass.IN));
    }

    private static void assertAnswer(Message reply) {
        assertThat(reply.getSection(Section.ANSWER))
                .extracting(Record::rdataToString)
                .containsExactly("192.0.2.1");
    }

    /**
     * Encodes a {@code DnsPacket} by hand: the tag of field 1, a one-byte length, and the message.
     */
    private static byte[] packet(byte[] message) {
        byte[] packet = new byte[message.length + 2];
        packet[0] = 10;
        packet[1] = (byte) message.length;
        System.arraycopy(message, 0, packet, 2, message.length);
        return packet;
    }

    /** Calls a gRPC method and returns the DNS message in its response. */
    private byte[] call(String method, byte[] packet) throws Exception {
        return call(method, packet, CallOptions.DEFAULT);
    }

    private byte[] call(String method, byte[] packet, CallOptions options) throws Exception {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress("localhost", port("grpc"))
                        .sslContext(
                                GrpcSslContexts.forClient()
                                        .trustManager(certificates.caFile().toFile())
                                        .build())
                        .build();
        try {
            byte[] reply =
                    ClientCalls.blockingUnaryCall(
                            channel,
                            DnsOverGrpc.method(method),
                            options.withDeadlineAfter(20, TimeUnit.SECONDS),
                            packet);
            assertThat(reply[0]).isEqualTo((byte) 10);
            assertThat(reply[1]).isEqualTo((byte) (reply.length - 2));
            return Arrays.copyOfRange(reply, 2, reply.length);
        } finally {
            channel.shutdownNow();
        }
    }
}
