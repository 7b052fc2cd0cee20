package dev.portolan.dns.server;

import static dev.portolan.dns.fixture.StreamClient.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.portolan.dns.fixture.StreamClient;
import dev.portolan.dns.plugin.Listening;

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
 * Tests DNS over TCP against RFC 7766.
 */
@Timeout(60)
class TcpListenerIT {
    private final StalledPlugin slow = new StalledPlugin();
    private TcpListener listener;
    private StreamClient client;

    @BeforeEach
    void connect() throws IOException {
        connect(Listening.DEFAULT);
    }

    private void connect(Listening how) throws IOException {
        listener =
                TcpListener.open(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        new Endpoint.Answering(slow.responder(), new Encoders(), Optional.empty()),
                        how);
        listener.start();
        client = StreamClient.to(listener.address().getPort());
    }

    private void connectAnew(Listening how) throws IOException {
        close();
        connect(how);
    }

    @AfterEach
    void close() throws IOException {
        slow.release();
        client.close();
        listener.close();
    }

    @Test
    void whatIsAskedTogetherIsAnsweredInOrderAndInOneWrite() throws IOException {
        client.send(query(1, "a.quick."), query(2, "b.quick."), query(3, "c.quick."));

        byte[] replies = new byte[1000];
        int length = client.readOnce(replies);

        int each = 2 + query(1, "a.quick.").toWire().length;
        assertThat(length).isEqualTo(3 * each);
        assertThat(new byte[] {replies[3], replies[3 + each], replies[3 + 2 * each]})
                .containsExactly(1, 2, 3);
    }

    @Test
    void aQueryThatWaitsDoesNotHoldUpTheNext() throws IOException {
        client.send(query(1, "a.slow."), query(2, "b.quick."));
        assertThat(client.receive().getHeader().getID()).isEqualTo(2);

        assertThat(client.ask(query(3, "c.quick.")).getHeader().getID()).isEqualTo(3);

        slow.release();
        assertThat(client.receive().getHeader().getID()).isEqualTo(1);
    }

    @Test
    void moreQueriesThanMayWaitAreReadLaterAndNoneIsLost() throws Exception {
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
    void saysForHowLongASilentConnectionStaysOpenWhenAsked() throws IOException {
        Message asks = query(1, "a.quick.");
        asks.addRecord(
                new OPTRecord(1232, 0, 0, 0, new TcpKeepaliveOption()),
                org.xbill.DNS.Section.ADDITIONAL);

        OPTRecord options = client.ask(asks).getOPT();

        assertThat(options.getOptions())
                .singleElement()
                .isInstanceOfSatisfying(
                        TcpKeepaliveOption.class,
                        option ->
                                assertThat(option.getTimeoutDuration())
                                        .contains(Listening.DEFAULT.idle()));
        assertThat(client.ask(query(2, "a.quick.")).getOPT()).isNull();
    }

    @Test
    void aClientThatHasSaidEverythingStillGetsItsAnswers() throws Exception {
        client.send(query(1, "a.slow."));
        client.endOfQueries();
        slow.awaitQueries(1);
        slow.release();

        assertThat(client.receive().getHeader().getID()).isEqualTo(1);
        assertThatThrownBy(client::receive).isInstanceOf(EOFException.class);
    }

    @Test
    void aListenerThatIsClosedAnswersWhatItHasTaken() throws Exception {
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
    void hangsUpOnWhatIsNoQuery() throws IOException {
        Message reply = query(1, "a.quick.");
        reply.getHeader().setFlag(Flags.QR);
        client.send(reply);

        assertThatThrownBy(client::receive).isInstanceOf(EOFException.class);
    }

    @Test
    void hangsUpOnClientsThatDoNotFetchTheirReplies() throws IOException {
        connectAnew(Listening.DEFAULT.withWrite(Duration.ofMillis(500)));
        Message[] many = new Message[1000];
        Arrays.fill(many, query(1, "a.quick."));

        // The server stops reading, so the client's write blocks until the connection is closed.
        assertThatThrownBy(
                        () -> {
                            while (true) {
                                client.send(many);
                            }
                        })
                .isInstanceOf(IOException.class);
    }

    @Test
    void hangsUpOnClientsThatSayNothing() throws IOException {
        connectAnew(Listening.DEFAULT.withRead(Duration.ofMillis(300)));
        assertThatThrownBy(client::receive).isInstanceOf(EOFException.class);

        connectAnew(Listening.DEFAULT.withIdle(Duration.ofMillis(300)));
        assertThat(client.ask(query(1, "a.quick.")).getHeader().getID()).isEqualTo(1);
        assertThatThrownBy(client::receive).isInstanceOf(EOFException.class);
    }

    @Test
    void answersNoMoreThanAConnectionMayAsk() throws IOException {
        connectAnew(Listening.DEFAULT.withTcpQueries(2));
        client.send(query(1, "a.quick."), query(2, "b.quick."), query(3, "c.quick."));

        assertThat(client.receive().getHeader().getID()).isEqualTo(1);
        assertThat(client.receive().getHeader().getID()).isEqualTo(2);
        assertThatThrownBy(client::receive).isInstanceOf(IOException.class);
    }

    @Test
    void allConnectionsShareOneLimitOnWaitingQueries() throws Exception {
        List<StreamClient> flood = new ArrayList<>();
        try {
            int places = WaitingQueries.maxPerClient(Responder.MAX_WAITING);
            for (int i = 0; i < places / TcpConnection.MAX_WAITING; i++) {
                flood.add(StreamClient.to(listener.address().getPort()));
                flood.getLast()
                        .send(
                                Collections.nCopies(TcpConnection.MAX_WAITING, query(1, "a.slow."))
                                        .toArray(Message[]::new));
            }
            slow.awaitQueries(places);
        } finally {
            for (StreamClient gone : flood) {
                gone.close();
            }
        }
        try (var other = StreamClient.to(listener.address().getPort())) {
            assertThat(other.ask(query(2, "a.slow.")).getRcode()).isEqualTo(Rcode.REFUSED);
            assertThat(other.ask(query(3, "a.quick.")).getRcode()).isZero();
            slow.release();
            await().until(() -> other.ask(query(4, "a.slow.")).getRcode() == Rcode.NOERROR);
        }
    }
}
