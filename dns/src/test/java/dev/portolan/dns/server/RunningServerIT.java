package dev.portolan.dns.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.discovery.ClientLocation;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.plugin.Services;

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
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Checks that reloads keep the bound addresses.
 */
@Timeout(60)
class RunningServerIT {
    private RunningServer server;

    @BeforeEach
    void start() throws IOException {
        var services =
                new Services(
                        Optional::empty,
                        new ClientLocation.Outside(Optional.empty()),
                        new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                        () -> Instant.EPOCH,
                        new SplittableRandom(1));
        server =
                RunningServer.start(
                        corefile("whoami"), services, 0, "127.0.0.1", UdpSettings.DEFAULT);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void socketsAreAddedAndTakenAwayWithoutLosingTheAddress() throws IOException {
        var bound = server.bound();
        for (int sockets : new int[] {3, 1, 2}) {
            server.change(corefile("whoami\nmultisocket " + sockets));
            assertThat(server.bound()).isEqualTo(bound);
            for (int client = 0; client < 20; client++) {
                assertThat(ask()).isZero();
            }
        }
    }

    @Test
    void pagesSpeakOfTheCorefileInForce() throws IOException {
        var page = server.pages().get("ready");
        assertThat(status()).isEqualTo(200);

        server.change(corefile("portolan"));

        assertThat(server.pages()).containsEntry("ready", page);
        assertThat(status()).isEqualTo(503);
    }

    private static Corefile corefile(String directives) {
        return Corefile.parse(".:0 {\nready 127.0.0.1:0\n" + directives + "\n}\n");
    }

    private int ask() throws IOException {
        var resolver = new SimpleResolver("127.0.0.1");
        resolver.setPort(server.bound().values().iterator().next().getPort());
        resolver.setTimeout(Duration.ofSeconds(10));
        return resolver.send(
                        Message.newQuery(
                                Record.newRecord(
                                        Name.fromString("example.org."), Type.A, DClass.IN)))
                .getRcode();
    }

    private int status() throws IOException {
        var page =
                URI.create("http://127.0.0.1:" + server.pages().get("ready").getPort() + "/ready");
        return ((HttpURLConnection) page.toURL().openConnection()).getResponseCode();
    }
}
