package dev.portolan.dns.server;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.portolan.dns.fixture.StreamClient;
import dev.portolan.dns.plugin.BlockTerms;
import dev.portolan.dns.plugin.Exchange;
import dev.portolan.dns.plugin.Handler;
import dev.portolan.dns.plugin.Listening;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.Request;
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
 * Tests a large zone transfer whose connection closes before the first message is ready.
 */
@Timeout(60)
class TransferToGoneClientIT {
    private static final DomainName ZONE = DomainName.parse("large.");
    private static final int RECORDS = 400_000;

    /**
 * A plugin that returns its zone only after the disconnect, and counts completed transfers.
 */
    private static final class LargeZone implements Plugin {
        private final CountDownLatch gone = new CountDownLatch(1);
        private final AtomicInteger sent = new AtomicInteger();

        @Override
        public String name() {
            return "large";
        }

        @Override
        public boolean observes() {
            return true;
        }

        @Override
        public void observe(Exchange exchange) {
            sent.incrementAndGet();
        }

        @Override
        public Reply serve(Request request, Handler next) {
            try {
                gone.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            ResourceRecord record = ResourceRecord.address(ZONE, 60, new byte[] {10, 0, 0, 1});
            return Reply.answer(name(), Collections.nCopies(RECORDS, record), List.of());
        }
    }

    @Test
    void isGivenUp() throws Exception {
        LargeZone zone = new LargeZone();
        Block block = new Block(List.of(zone), List.of(), BlockTerms.DEFAULT);
        TcpListener listener = serving(block);
        try (StreamClient client = StreamClient.to(listener.address().getPort())) {
            client.send(
                    Message.newQuery(
                            Record.newRecord(Name.fromString("large."), Type.AXFR, DClass.IN)));
            client.endOfQueries();
            assertThatThrownBy(client::receive).isInstanceOf(EOFException.class);
        }
        zone.gone.countDown();

        // Encoding the whole zone would take about a tenth of this time.
        await().during(Duration.ofSeconds(1)).until(() -> zone.sent.get() == 0);
        listener.close();
    }

    private static TcpListener serving(Block block) throws IOException {
        TcpListener listener =
                TcpListener.open(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        new Endpoint.Answering(
                                new Responder(
                                        new ZoneRouter(
                                                "dns://:0",
                                                Map.of(
                                                        ZONE,
                                                        List.of(
                                                                new ZoneRouter.Served(
                                                                        block,
                                                                        Optional.empty()))))),
                                new Encoders(),
                                Optional.empty()),
                        Listening.DEFAULT.withIdle(Duration.ofMillis(200)));
        listener.start();
        return listener;
    }
}
