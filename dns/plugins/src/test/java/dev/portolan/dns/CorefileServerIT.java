package dev.portolan.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.plugin.PluginServices;
import dev.portolan.dns.plugin.ServerContext;
import dev.portolan.dns.server.CorefileServer;
import dev.portolan.dns.server.UdpSettings;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** Tests the listeners and HTTP endpoints across reloads and shutdown. */
@Timeout(60)
class CorefileServerIT {
    private CorefileServer server;

    @BeforeEach
    void start() throws IOException {
        var services =
                new PluginServices(
                        new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                        () -> Instant.EPOCH,
                        new SplittableRandom(1));
        server =
                CorefileServer.start(
                        corefile("whoami"),
                        BuiltInDnsPlugins.withoutSources(),
                        services,
                        0,
                        "127.0.0.1",
                        UdpSettings.DEFAULT);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void changingUdpSocketCountKeepsAddress() throws IOException {
        var bound = server.boundAddresses();
        for (int sockets : new int[] {3, 1, 2}) {
            server.reload(corefile("whoami\nmultisocket " + sockets));
            assertThat(server.boundAddresses()).isEqualTo(bound);
            for (int client = 0; client < 20; client++) {
                assertThat(queryRcode()).isZero();
            }
        }
    }

    @Test
    void readinessReflectsReloadedCorefile() throws IOException {
        var endpoint = server.httpAddresses().get("ready");
        assertThat(readinessStatus()).isEqualTo(200);

        server.reload(corefile("portolan"));

        assertThat(server.httpAddresses()).containsEntry("ready", endpoint);
        assertThat(readinessStatus()).isEqualTo(503);
    }

    @Test
    void failedReloadRestoresHttpEndpoints() throws IOException {
        try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Corefile unbindable = Corefile.parse(".:" + taken.getLocalPort() + " {\nwhoami\n}\n");

            assertThatThrownBy(() -> server.reload(unbindable))
                    .hasMessageContaining("cannot listen");
        }

        assertThat(readinessStatus()).isEqualTo(200);
    }

    @Test
    void reportsStateButRefusesReloadsDuringLameduck() throws Exception {
        ServerContext context = server.context();
        context.setLameduck(Duration.ofSeconds(30));
        Thread closing = Thread.startVirtualThread(server::close);
        try {
            await().until(context::isStopping);

            assertThat(server.boundAddresses()).hasSize(1);
            assertThatThrownBy(() -> server.reload(corefile("whoami")))
                    .hasMessageContaining("stopping");
        } finally {
            closing.interrupt();
            closing.join();
            context.setLameduck(Duration.ZERO);
        }
    }

    @Test
    void backgroundTasksStartAfterTheOldOnesEvenIfOneFails() throws IOException {
        List<String> calls = new ArrayList<>();
        var setups = new LinkedHashMap<>(BuiltInDnsPlugins.withoutSources());
        setups.put(
                "whoami",
                input -> {
                    input.context()
                            .addTask(() -> {
                                throw new IllegalStateException("broken");
                            });
                    input.context()
                            .addTask(() -> {
                                calls.add("start");
                                return () -> calls.add("stop");
                            });
                    return Optional.empty();
                });
        var services =
                new PluginServices(
                        new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                        () -> Instant.EPOCH,
                        new SplittableRandom(1));
        try (var other =
                CorefileServer.start(
                        corefile("whoami"),
                        setups,
                        services,
                        0,
                        "127.0.0.1",
                        UdpSettings.DEFAULT)) {
            other.reload(corefile("whoami"));

            assertThat(calls).containsExactly("start", "stop", "start");
        }
    }

    private static Corefile corefile(String directives) {
        return Corefile.parse(".:0 {\nready 127.0.0.1:0\n" + directives + "\n}\n");
    }

    private int queryRcode() throws IOException {
        var resolver = new SimpleResolver("127.0.0.1");
        resolver.setPort(server.boundAddresses().values().iterator().next().getPort());
        resolver.setTimeout(Duration.ofSeconds(10));
        return resolver.send(
                        Message.newQuery(
                                Record.newRecord(
                                        Name.fromString("example.org."), Type.A, DClass.IN)))
                .getRcode();
    }

    private int readinessStatus() throws IOException {
        var endpoint =
                URI.create(
                        "http://127.0.0.1:"
                                + server.httpAddresses().get("ready").getPort()
                                + "/ready");
        return ((HttpURLConnection) endpoint.toURL().openConnection()).getResponseCode();
    }
}
