package dev.portolan.dns.plugin.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.dns.DnsServer;
import dev.portolan.dns.fixture.DnsOverGrpc;
import dev.portolan.dns.fixture.DnsTestCertificates;
import dev.portolan.dns.fixture.DnsTestServers;
import dev.portolan.dns.fixture.DnsTools;
import dev.portolan.dns.wire.DnsPacket;

import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.unix.DomainSocketAddress;
import io.grpc.stub.ServerCalls;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Tests forwarding over gRPC end to end, with {@code dig} and {@code dnsperf} as clients. */
@Timeout(120)
@Tag("slow")
class GrpcPluginIT {
    private static final String UPSTREAM_COREFILE =
            """
            grpc://.:0 {
                bind %s
                %s
                template IN A example.org {
                    answer "{{ .Name }} 60 IN A 192.0.2.1"
                }
                template ANY ANY {
                    rcode NXDOMAIN
                }
            }
            """;

    /** In a cold JVM, the first call can exceed the plugin's timeout of 2 s, so tests retry it. */
    private static final Duration FIRST_ANSWER_TIMEOUT = Duration.ofSeconds(30);

    private final List<AutoCloseable> resources = new ArrayList<>();
    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    @TempDir private Path directory;

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable resource : resources.reversed()) {
            resource.close();
        }
    }

    @Test
    void forwardsInPlaintextOverIpv4AndIpv6() throws Exception {
        for (String address : List.of("127.0.0.1", "::1")) {
            int upstreamPort = startServer(UPSTREAM_COREFILE.formatted(address, ""));
            String host = address.contains(":") ? "[" + address + "]" : address;
            int port = startForwarder("grpc . " + host + ":" + upstreamPort);

            awaitUpstreamAnswer(port);
        }
    }

    @Test
    void tlsCertificateMustMatchServerName() throws Exception {
        new DnsTestCertificates(directory).issue("server", "EC");
        int upstreamPort =
                startServer(
                        UPSTREAM_COREFILE.formatted(
                                "127.0.0.1",
                                "tls %1$s/server.pem %1$s/server.key".formatted(directory)));
        String directive = "grpc . 127.0.0.1:%d {\ntls %s/ca.pem\n%s\n}";

        for (String validOption : List.of("", "tls_servername localhost")) {
            int port = startForwarder(directive.formatted(upstreamPort, directory, validOption));
            awaitUpstreamAnswer(port);
        }
        int wrongNamePort =
                startForwarder(
                        directive.formatted(upstreamPort, directory, "tls_servername dns.example"));
        assertThat(String.join("\n", DnsTools.dig(wrongNamePort, "www.example.org")))
                .contains("status: SERVFAIL")
                .contains("EDE: 23 (Network Error)");
    }

    @Test
    void exceptAndFallthroughPassQueriesToNextPlugin() throws Exception {
        int upstreamPort = startServer(UPSTREAM_COREFILE.formatted("127.0.0.1", ""));
        int port =
                startForwarder(
                        """
                        grpc . 127.0.0.1:%d {
                            except local.example.org
                            fallthrough example.net
                        }
                        whoami
                        """
                                .formatted(upstreamPort));

        awaitUpstreamAnswer(port);
        assertThat(String.join("\n", DnsTools.dig(port, "www.example.com")))
                .contains("status: NXDOMAIN");
        for (String localName : List.of("www.example.net", "www.local.example.org")) {
            assertThat(String.join("\n", DnsTools.dig(port, localName)))
                    .contains("status: NOERROR")
                    .contains("_udp." + localName);
        }
    }

    @Test
    void failsOverToNextUpstream() throws Exception {
        // The counters must show one attempt each, so other servers load the gRPC classes first.
        int warmUpPort = startServer(UPSTREAM_COREFILE.formatted("127.0.0.1", ""));
        awaitUpstreamAnswer(startForwarder("grpc . 127.0.0.1:" + warmUpPort));
        int upstreamPort = startServer(UPSTREAM_COREFILE.formatted("127.0.0.1", ""));
        int port =
                startForwarder(
                        """
                        grpc . 127.0.0.1:1 127.0.0.1:%d {
                            policy sequential
                            max_fails 1
                        }
                        """
                                .formatted(upstreamPort));

        awaitUpstreamAnswer(port);
        assertThat(registry.scrape())
                .contains("coredns_grpc_requests_total{to=\"127.0.0.1:1\"} 1.0")
                .contains(
                        "coredns_grpc_responses_total{rcode=\"NOERROR\",to=\"127.0.0.1:%d\"} 1.0"
                                .formatted(upstreamPort))
                .contains("coredns_grpc_request_duration_seconds_bucket");
    }

    @Test
    void answersConcurrentQueriesOverOneConnection() throws Exception {
        int upstreamPort = startServer(UPSTREAM_COREFILE.formatted("127.0.0.1", ""));
        int port = startForwarder("grpc . 127.0.0.1:" + upstreamPort);
        awaitUpstreamAnswer(port);
        // In a cold, busy JVM, 400 queries at once take longer than the plugin's timeout of 2 s.
        var _ = dnsperf(port, 40, 3_000);

        assertThat(dnsperf(port, 400, 10_000))
                .containsPattern("Queries completed:\\s+10000 \\(100.00%\\)")
                .contains("NOERROR 10000");
    }

    private String dnsperf(int port, int outstanding, int queries) throws Exception {
        Path queryFile = Files.writeString(directory.resolve("questions"), "www.example.org A\n");
        return DnsTools.run(
                "dnsperf",
                "-s",
                "127.0.0.1",
                "-p",
                Integer.toString(port),
                "-d",
                queryFile.toString(),
                "-c",
                "8",
                "-q",
                Integer.toString(outstanding),
                "-n",
                Integer.toString(queries));
    }

    /**
     * The upstream is a grpc-java server that reports a missing name with a gRPC status instead of
     * a DNS response code.
     */
    @Test
    @EnabledOnOs(OS.LINUX)
    void forwardsOverUnixSocketAndMapsNotFoundToNxdomain() throws Exception {
        Path socket = directory.resolve("grpc.sock");
        EventLoopGroup threads = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        resources.add(() -> {
            var _ = threads.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
        });
        Server server =
                NettyServerBuilder.forAddress(new DomainSocketAddress(socket.toFile()))
                        .channelType(EpollServerDomainSocketChannel.class)
                        .bossEventLoopGroup(threads)
                        .workerEventLoopGroup(threads)
                        .addService(
                                ServerServiceDefinition.builder(DnsOverGrpc.SERVICE)
                                        .addMethod(
                                                DnsOverGrpc.method("Query"),
                                                ServerCalls.asyncUnaryCall((packet, reply) -> {
                                                    Message query = message(packet);
                                                    if (query.getQuestion()
                                                            .getName()
                                                            .toString()
                                                            .startsWith("none")) {
                                                        reply.onError(
                                                                Status.NOT_FOUND.asException());
                                                        return;
                                                    }
                                                    query.getHeader().setFlag(Flags.QR);
                                                    reply.onNext(DnsPacket.wrap(query.toWire()));
                                                    reply.onCompleted();
                                                }))
                                        .build())
                        .build()
                        .start();
        resources.add(() -> server.shutdownNow().awaitTermination());
        int port = startForwarder("grpc . unix://" + socket);

        await().atMost(FIRST_ANSWER_TIMEOUT)
                .untilAsserted(() ->
                        assertThat(String.join("\n", DnsTools.dig(port, "www.example.org")))
                                .contains("status: NOERROR"));
        assertThat(String.join("\n", DnsTools.dig(port, "none.example.org")))
                .contains("status: NXDOMAIN");
    }

    private static void awaitUpstreamAnswer(int port) {
        await().atMost(FIRST_ANSWER_TIMEOUT)
                .untilAsserted(() ->
                        assertThat(DnsTools.dig(port, "+short", "www.example.org"))
                                .containsExactly("192.0.2.1"));
    }

    private static Message message(byte[] packet) {
        try {
            return new Message(DnsPacket.unwrap(packet));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private int startForwarder(String directives) throws IOException {
        return startServer(".:0 {\nbind 127.0.0.1\n" + directives + "\n}\n");
    }

    /** Starts a DNS server and returns its port. */
    private int startServer(String corefile) throws IOException {
        DnsServer server = DnsTestServers.start(corefile, registry);
        resources.add(server);
        return server.addresses().values().iterator().next().getPort();
    }
}
