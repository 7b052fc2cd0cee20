package dev.portolan.dns.plugin.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.DnsServer;
import dev.portolan.dns.fixture.Certificates;
import dev.portolan.dns.fixture.DnsOverGrpc;
import dev.portolan.dns.fixture.Servers;
import dev.portolan.dns.fixture.Tool;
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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Tests forwarding over gRPC end to end, with {@code dig} and {@code dnsperf} as clients.
 */
@Timeout(120)
class GrpcIT {
    private static final String UPSTREAM =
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

    private final List<AutoCloseable> open = new ArrayList<>();
    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    @TempDir private Path folder;

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable one : open.reversed()) {
            one.close();
        }
    }

    @Test
    void asksInPlainTextOverBothKindsOfAddresses() throws Exception {
        for (String address : List.of("127.0.0.1", "::1")) {
            int upstream = serve(UPSTREAM.formatted(address, ""));
            String to = address.contains(":") ? "[" + address + "]" : address;
            int port = forward("grpc . " + to + ":" + upstream);

            assertThat(Tool.dig(port, "+short", "www.example.org")).containsExactly("192.0.2.1");
        }
    }

    @Test
    void overTlsTheCertificateMustBeForTheName() throws Exception {
        new Certificates(folder).issue("server", "EC");
        int upstream =
                serve(
                        UPSTREAM.formatted(
                                "127.0.0.1",
                                "tls %1$s/server.pem %1$s/server.key".formatted(folder)));
        String directive = "grpc . 127.0.0.1:%d {\ntls %s/ca.pem\n%s\n}";

        for (String right : List.of("", "tls_servername localhost")) {
            int port = forward(directive.formatted(upstream, folder, right));
            assertThat(Tool.dig(port, "+short", "www.example.org")).containsExactly("192.0.2.1");
        }
        int wrong = forward(directive.formatted(upstream, folder, "tls_servername dns.example"));
        assertThat(String.join("\n", Tool.dig(wrong, "www.example.org")))
                .contains("status: SERVFAIL")
                .contains("EDE: 23 (Network Error)");
    }

    @Test
    void whatTheUpstreamDoesNotHaveIsHandedOnWhereTheCorefileSaysSo() throws Exception {
        int upstream = serve(UPSTREAM.formatted("127.0.0.1", ""));
        int port =
                forward(
                        """
                        grpc . 127.0.0.1:%d {
                            except local.example.org
                            fallthrough example.net
                        }
                        whoami
                        """
                                .formatted(upstream));

        assertThat(Tool.dig(port, "+short", "www.example.org")).containsExactly("192.0.2.1");
        assertThat(String.join("\n", Tool.dig(port, "www.example.com")))
                .contains("status: NXDOMAIN");
        for (String here : List.of("www.example.net", "www.local.example.org")) {
            assertThat(String.join("\n", Tool.dig(port, here)))
                    .contains("status: NOERROR")
                    .contains("_udp." + here);
        }
    }

    @Test
    void theNextIsAskedWhenOneDoesNotAnswer() throws Exception {
        int upstream = serve(UPSTREAM.formatted("127.0.0.1", ""));
        int port =
                forward(
                        """
                        grpc . 127.0.0.1:1 127.0.0.1:%d {
                            policy sequential
                            max_fails 1
                        }
                        """
                                .formatted(upstream));

        assertThat(Tool.dig(port, "+short", "www.example.org")).containsExactly("192.0.2.1");
        assertThat(registry.scrape())
                .contains("coredns_grpc_requests_total{to=\"127.0.0.1:1\"} 1.0")
                .contains(
                        "coredns_grpc_responses_total{rcode=\"NOERROR\",to=\"127.0.0.1:%d\"} 1.0"
                                .formatted(upstream))
                .contains("coredns_grpc_request_duration_seconds_bucket");
    }

    @Test
    void manyQuestionsAtOnceAreAllAnswered() throws Exception {
        int upstream = serve(UPSTREAM.formatted("127.0.0.1", ""));
        int port = forward("grpc . 127.0.0.1:" + upstream);
        Path questions = Files.writeString(folder.resolve("questions"), "www.example.org A\n");

        assertThat(
                        Tool.run(
                                "dnsperf",
                                "-s",
                                "127.0.0.1",
                                "-p",
                                Integer.toString(port),
                                "-d",
                                questions.toString(),
                                "-c",
                                "8",
                                "-q",
                                "400",
                                "-n",
                                "10000"))
                .containsPattern("Queries completed:\\s+10000 \\(100.00%\\)")
                .contains("NOERROR 10000");
    }

    /**
 * The upstream is a grpc-java server that reports a missing name with a gRPC status instead of a DNS response code.
 */
    @Test
    @EnabledOnOs(OS.LINUX)
    void aSocketOnThisMachineAndAStatusForWhatIsNotThere() throws Exception {
        Path socket = folder.resolve("grpc.sock");
        EventLoopGroup threads = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        open.add(() -> {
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
                                                    reply.onNext(DnsPacket.of(query.toWire()));
                                                    reply.onCompleted();
                                                }))
                                        .build())
                        .build()
                        .start();
        open.add(() -> server.shutdownNow().awaitTermination());
        int port = forward("grpc . unix://" + socket);

        assertThat(String.join("\n", Tool.dig(port, "www.example.org")))
                .contains("status: NOERROR");
        assertThat(String.join("\n", Tool.dig(port, "none.example.org")))
                .contains("status: NXDOMAIN");
    }

    private static Message message(byte[] packet) {
        try {
            return new Message(DnsPacket.read(packet));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private int forward(String directives) throws IOException {
        return serve(".:0 {\nbind 127.0.0.1\n" + directives + "\n}\n");
    }

    /**
 * Starts a DNS server and returns its port.
 */
    private int serve(String corefile) throws IOException {
        DnsServer server = Servers.start(corefile, registry);
        open.add(server);
        return server.addresses().values().iterator().next().getPort();
    }
}
