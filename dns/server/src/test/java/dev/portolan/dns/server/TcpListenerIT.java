package dev.portolan.dns.server;

import static dev.portolan.dns.fixture.DnsTcpClient.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.portolan.dns.fixture.DnsTcpClient;
import dev.portolan.dns.plugin.ListenerOptions;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.TcpKeepaliveOption;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Tests DNS over TCP against RFC 7766. Queries under {@code slow.} block in a plugin until the test
 * releases them; queries under {@code quick.} are answered at once.
 */
@Timeout(60)
class TcpListenerIT {
    private final StalledPlugin slow = new StalledPlugin();
    private TcpListener listener;
    private DnsTcpClient client;

    @BeforeEach
    void connect() throws IOException {
        connect(ListenerOptions.DEFAULT);
    }

    private void connect(ListenerOptions options) throws IOException {
        listener =
                TcpListener.open(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        new PlainDnsListener.ListenerContext(
                                slow.responder(), new EncoderPool(), Optional.empty()),
                        options);
        listener.start();
        client = DnsTcpClient.connect(listener.address().getPort());
    }

    private void restartWith(ListenerOptions options) throws IOException {
        close();
        connect(options);
    }

    @AfterEach
    void close() throws IOException {
        slow.release();
        client.close();
        listener.close();
    }

    @Test
    void answersPipelinedQueriesInOrderAndInOneWrite() throws IOException {
        client.send(query(1, "a.quick."), query(2, "b.quick."), query(3, "c.quick."));

        byte[] replies = new byte[1000];
        int length = client.readOnce(replies);

        int frameLength = 2 + query(1, "a.quick.").toWire().length;
        assertThat(length).isEqualTo(3 * frameLength);
        assertThat(new byte[] {replies[3], replies[3 + frameLength], replies[3 + 2 * frameLength]})
                .containsExactly(1, 2, 3);
    }

    @Test
    void blockingQueryDoesNotDelayLaterOnes() throws IOException {
        client.send(query(1, "a.slow."), query(2, "b.quick."));
        assertThat(client.receive().getHeader().getID()).isEqualTo(2);

        assertThat(client.exchange(query(3, "c.quick.")).getHeader().getID()).isEqualTo(3);

        slow.release();
        assertThat(client.receive().getHeader().getID()).isEqualTo(1);
    }

    @Test
    void defersQueriesBeyondInFlightLimitWithoutLoss() throws Exception {
        int count = TcpConnection.MAX_WAITING + 50;
        for (int id = 0; id < count; id++) {
            client.send(query(id, "a.slow."));
        }
        slow.awaitQueries(TcpConnection.MAX_WAITING);
        slow.release();

        boolean[] answered = new boolean[count];
        for (int i = 0; i < count; i++) {
            answered[client.receive().getHeader().getID()] = true;
        }
        assertThat(answered).doesNotContain(false);
    }

    @Test
    void sendsKeepaliveTimeoutOnRequest() throws IOException {
        Message keepaliveQuery = query(1, "a.quick.");
        keepaliveQuery.addRecord(
                new OPTRecord(1232, 0, 0, 0, new TcpKeepaliveOption()),
                org.xbill.DNS.Section.ADDITIONAL);

        OPTRecord options = client.exchange(keepaliveQuery).getOPT();

        assertThat(options.getOptions())
                .singleElement()
                .isInstanceOfSatisfying(
                        TcpKeepaliveOption.class,
                        option ->
                                assertThat(option.getTimeoutDuration())
                                        .contains(ListenerOptions.DEFAULT.idleTimeout()));
        assertThat(client.exchange(query(2, "a.quick.")).getOPT()).isNull();
    }

    @Test
    void answersAfterClientHalfCloses() throws Exception {
        client.send(query(1, "a.slow."));
        client.shutdownOutput();
        slow.awaitQueries(1);
        slow.release();

        assertThat(client.receive().getHeader().getID()).isEqualTo(1);
        assertThatThrownBy(client::receive).isInstanceOf(EOFException.class);
    }

    @Test
    void closeWaitsForQueriesInFlight() throws Exception {
        client.send(query(1, "a.slow."));
        slow.awaitQueries(1);
        Thread closing =
                Thread.startVirtualThread(() -> {
                    try {
                        listener.close();
                    } catch (IOException e) {
                        throw new IllegalStateException(e);
                    }
                });
        assertThat(closing.join(Duration.ofMillis(100))).isFalse();
        slow.release();

        assertThat(client.receive().getHeader().getID()).isEqualTo(1);
        assertThatThrownBy(client::receive).isInstanceOf(EOFException.class);
        assertThat(closing.join(Duration.ofSeconds(10))).isTrue();
    }

    @Test
    void closesConnectionOnNonQueryMessage() throws IOException {
        Message reply = query(1, "a.quick.");
        reply.getHeader().setFlag(Flags.QR);
        client.send(reply);

        assertThatThrownBy(client::receive).isInstanceOf(EOFException.class);
    }

    @Test
    void disconnectsClientThatDoesNotRead() throws IOException {
        restartWith(ListenerOptions.DEFAULT.withWriteTimeout(Duration.ofMillis(500)));
        Message[] batch = new Message[1000];
        Arrays.fill(batch, query(1, "a.quick."));

        // The server stops reading, so the client's write blocks until the connection is closed.
        assertThatThrownBy(
                        () -> {
                            while (true) {
                                client.send(batch);
                            }
                        })
                .isInstanceOf(IOException.class);
    }

    @Test
    void enforcesReadAndIdleTimeouts() throws IOException {
        restartWith(ListenerOptions.DEFAULT.withReadTimeout(Duration.ofMillis(300)));
        assertThatThrownBy(client::receive).isInstanceOf(EOFException.class);

        restartWith(ListenerOptions.DEFAULT.withIdleTimeout(Duration.ofMillis(300)));
        assertThat(client.exchange(query(1, "a.quick.")).getHeader().getID()).isEqualTo(1);
        assertThatThrownBy(client::receive).isInstanceOf(EOFException.class);
    }

    @Test
    void closesConnectionAfterMaxQueries() throws IOException {
        restartWith(ListenerOptions.DEFAULT.withMaxTcpQueries(2));
        client.send(query(1, "a.quick."), query(2, "b.quick."), query(3, "c.quick."));

        assertThat(client.receive().getHeader().getID()).isEqualTo(1);
        assertThat(client.receive().getHeader().getID()).isEqualTo(2);
        assertThatThrownBy(client::receive).isInstanceOf(IOException.class);
    }

    @Test
    void allConnectionsShareOneLimitOnWaitingQueries() throws Exception {
        List<DnsTcpClient> flood = new ArrayList<>();
        try {
            for (int i = 0; i < 2; i++) {
                flood.add(DnsTcpClient.connect(listener.address().getPort()));
                flood.getLast()
                        .send(
                                Collections.nCopies(
                                                StalledPlugin.MAX_WAITING / 2, query(1, "a.slow."))
                                        .toArray(Message[]::new));
            }
            slow.awaitQueries(StalledPlugin.MAX_WAITING);
        } finally {
            for (DnsTcpClient flooder : flood) {
                flooder.close();
            }
        }
        try (var other = DnsTcpClient.connect(listener.address().getPort())) {
            assertThat(other.exchange(query(2, "a.slow.")).getRcode()).isEqualTo(Rcode.REFUSED);
            assertThat(other.exchange(query(3, "a.quick.")).getRcode()).isZero();
            slow.release();
            await().until(() -> other.exchange(query(4, "a.slow.")).getRcode() == Rcode.NOERROR);
        }
    }
}
