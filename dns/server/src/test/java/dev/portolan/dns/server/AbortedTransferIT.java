package dev.portolan.dns.server;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.portolan.dns.fixture.DnsTcpClient;
import dev.portolan.dns.plugin.DnsExchange;
import dev.portolan.dns.plugin.ListenerOptions;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.ServerBlockOptions;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Checks that the server abandons a large zone transfer if the connection closes before the first
 * message is ready, instead of encoding the whole zone.
 */
@Timeout(60)
class AbortedTransferIT {
    private static final DomainName ZONE = DomainName.parse("large.");
    private static final int RECORDS = 400_000;

    /** A plugin that returns its zone only after the disconnect, and counts completed transfers. */
    private static final class LargeZonePlugin implements Plugin {
        private final CountDownLatch disconnected = new CountDownLatch(1);
        private final AtomicInteger completedTransfers = new AtomicInteger();

        @Override
        public String name() {
            return "large";
        }

        @Override
        public boolean observes() {
            return true;
        }

        @Override
        public void observe(DnsExchange exchange) {
            completedTransfers.incrementAndGet();
        }

        @Override
        public Reply serve(Request request, QueryHandler next) {
            try {
                disconnected.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            ResourceRecord record = ResourceRecord.address(ZONE, 60, new byte[] {10, 0, 0, 1});
            return Reply.answer(name(), Collections.nCopies(RECORDS, record), List.of());
        }
    }

    @Test
    void abortsTransferAfterDisconnect() throws Exception {
        LargeZonePlugin zone = new LargeZonePlugin();
        PluginChain chain = new PluginChain(List.of(zone), List.of(), ServerBlockOptions.DEFAULT);
        TcpListener listener = startListener(chain);
        try (DnsTcpClient client = DnsTcpClient.connect(listener.address().getPort())) {
            client.send(
                    Message.newQuery(
                            Record.newRecord(Name.fromString("large."), Type.AXFR, DClass.IN)));
            client.shutdownOutput();
            assertThatThrownBy(client::receive).isInstanceOf(EOFException.class);
        }
        zone.disconnected.countDown();

        // Encoding the whole zone would take about a tenth of this time.
        await().during(Duration.ofSeconds(1)).until(() -> zone.completedTransfers.get() == 0);
        listener.close();
    }

    private static TcpListener startListener(PluginChain chain) throws IOException {
        TcpListener listener =
                TcpListener.open(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        new PlainDnsListener.ListenerContext(
                                new QueryResponder(
                                        new ZoneRouter(
                                                "dns://:0",
                                                Map.of(
                                                        ZONE,
                                                        List.of(
                                                                new ZoneRouter.Candidate(
                                                                        chain, Optional.empty())))),
                                        StalledPlugin.newServices()),
                                new EncoderPool(),
                                Optional.empty()),
                        ListenerOptions.DEFAULT.withIdleTimeout(Duration.ofMillis(200)));
        listener.start();
        return listener;
    }
}
