package dev.portolan.members.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import io.vertx.core.Vertx;
import io.vertx.core.dns.DnsClientOptions;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

@Timeout(30)
class AgentSelfCheckIT {
    private static final int LOOKUPS = 4;

    @Test
    void lookupsUseNewSourcePortsAndFreeThem() throws Exception {
        Vertx vertx = Vertx.vertx();
        try (var server = new DatagramSocket(0, InetAddress.getLoopbackAddress());
                var executor = Executors.newVirtualThreadPerTaskExecutor()) {
            var options =
                    new DnsClientOptions()
                            .setHost(server.getLocalAddress().getHostAddress())
                            .setPort(server.getLocalPort());
            Set<Integer> ports = new HashSet<>();
            for (int i = 0; i < LOOKUPS; i++) {
                Future<String> error =
                        executor.submit(() ->
                                AgentSelfCheck.dnsError(
                                        vertx, options, "dns-version.clusterset.local"));
                ports.add(refuseOneQuery(server));
                assertThat(error.get()).startsWith("the cluster DNS answers REFUSED");
            }

            assertThat(ports).hasSizeGreaterThan(1);
            for (int port : ports) {
                await().ignoreException(BindException.class)
                        .untilAsserted(() -> new DatagramSocket(port).close());
            }
        } finally {
            vertx.close().await();
        }
    }

    @Test
    void anUnansweredLookupLogsNoStackTrace() throws Exception {
        var netty = (Logger) LoggerFactory.getLogger("io.netty");
        var log = new ListAppender<ILoggingEvent>();
        log.start();
        netty.addAppender(log);
        Vertx vertx = Vertx.vertx();
        try (var server = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            var options =
                    new DnsClientOptions()
                            .setHost(server.getLocalAddress().getHostAddress())
                            .setPort(server.getLocalPort());

            assertThat(AgentSelfCheck.dnsError(vertx, options, "dns-version.clusterset.local"))
                    .startsWith("the cluster DNS does not answer");

            await().during(Duration.ofSeconds(1))
                    .until(() -> log.list.stream().noneMatch(AgentSelfCheckIT::isOfDnsClient));
        } finally {
            netty.detachAppender(log);
            vertx.close().await();
        }
    }

    private static boolean isOfDnsClient(ILoggingEvent event) {
        return event.getFormattedMessage().contains("DnsClient");
    }

    /** Returns the query's source port. */
    private static int refuseOneQuery(DatagramSocket server) throws IOException {
        var packet = new DatagramPacket(new byte[512], 512);
        server.receive(packet);
        packet.getData()[2] |= (byte) 0x80; // QR
        packet.getData()[3] = 5; // REFUSED
        server.send(packet);
        return packet.getPort();
    }
}
