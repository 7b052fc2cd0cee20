package dev.portolan.dns.plugin.forward;

import static dev.portolan.dns.plugin.forward.ForwardFixture.resolve;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.fixture.PluginSetupRunner;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.ServerContext;
import dev.portolan.dns.upstream.UpstreamQuery;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.Query;

import org.junit.jupiter.api.Test;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Tests {@code forward} against an upstream whose responses do not match the query. */
class BadUpstreamIT {
    private static final int CLIENTS = 8;
    private static final int ATTEMPTS = 2;

    /**
     * Unlike a closed connection, a mismatched response must not cause a retry on every pooled
     * connection.
     */
    @Test
    void sendsOneQueryPerAttemptWhenResponseDoesNotMatch() throws IOException {
        var barrier = new CyclicBarrier(CLIENTS);
        try (FakeUpstream upstream =
                FakeUpstream.answering(query -> {
                    await(barrier);
                    return query.map(message -> FakeUpstream.addressResponse(message, 1));
                })) {
            Plugin forward =
                    PluginSetupRunner.plugin(
                            "forward",
                            new ForwardSetup(),
                            "forward . " + upstream.address() + " {\nforce_tcp\nmax_fails 0\n}",
                            () -> Instant.EPOCH,
                            new ServerContext());
            try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
                for (int i = 0; i < CLIENTS; i++) {
                    threads.execute(() -> resolve(forward));
                }
            }
            assertThat(upstream.clientSocketCount()).isEqualTo(CLIENTS);

            upstream.answerWith(query -> query.map(BadUpstreamIT::mismatchedResponse));

            assertThat(resolve(forward).error()).contains("does not match the query");
            assertThat(upstream.queryCount()).isEqualTo(CLIENTS + ATTEMPTS);
        }
    }

    @Test
    void triesTheNextUpstreamWhenResponseDoesNotMatch() throws Exception {
        try (var fixture = new ForwardFixture();
                var bad =
                        FakeUpstream.answering(
                                query -> query.map(BadUpstreamIT::mismatchedResponse));
                var good = FakeUpstream.withAddress(2)) {
            Plugin forward =
                    fixture.startPlugin(
                            "forward . %s %s {\npolicy sequential\n}"
                                    .formatted(bad.address(), good.address()));

            assertThat(ForwardFixture.lastOctet(resolve(forward))).isEqualTo(2);
        }
    }

    @Test
    void sharesNoAnswerWhoseSubnetScopeIsUnreadable() throws IOException {
        var subnet = new EdnsOption(EdnsOption.CLIENT_SUBNET, new byte[] {0, 1, 8, 0, 10});
        var edns = new Query.Edns(1232, 0, false, List.of(subnet));
        var query = UpstreamQuery.of(ForwardFixture.sampleQuery().withEdns(Optional.of(edns)), 1);
        Message response = FakeUpstream.addressResponse(new Message(query.bytes()), 1);
        response.addRecord(new Message(query.bytes()).getOPT(), Section.ADDITIONAL);
        byte[] wire = response.toWire();

        assertThat(query.parseResponse(wire, wire.length, "").isClientSpecific()).isFalse();
        assertThat(query.parseResponse(wire, wire.length - 1, "").isClientSpecific()).isTrue();
    }

    private static void await(CyclicBarrier barrier) {
        try {
            barrier.await(20, TimeUnit.SECONDS);
        } catch (InterruptedException | BrokenBarrierException | TimeoutException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Message mismatchedResponse(Message query) {
        var response = Message.newQuery(Record.newRecord(Name.root, Type.TXT, DClass.IN));
        response.getHeader().setID(query.getHeader().getID());
        response.getHeader().setFlag(Flags.QR);
        return response;
    }
}
