package dev.portolan.api.flow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.api.security.UserIdentity;

import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Tests that slow, idle or numerous connections cannot lock out other clients. A connection has 20
 * s to start its first request, and may then stay 100 to 120 s without an open one. Until it sends
 * an authenticated request, it counts as anonymous and can be evicted.
 */
class ConnectionLimitsTest {
    private static final UserIdentity ALICE = new UserIdentity("alice", List.of());
    private final ConnectionLimits limits = new ConnectionLimits();
    private final EmbeddedChannel channel = new EmbeddedChannel();

    @Test
    void closesAConnectionThatSendsHalfAHeader() {
        channel.freezeTime();
        limits.accept(channel, "a");
        assertThat(isOpenAfter(19)).isTrue();
        channel.writeInbound("GET / HTTP/1.1\r\nHo");
        assertThat(isOpenAfter(1)).isFalse();
    }

    @Test
    void closesAnIdleConnectionButNotAQuietWatch() {
        channel.freezeTime();
        ClientConnection connection = limits.accept(channel, "a");
        connection.beginRequest(ALICE);
        assertThat(isOpenAfter(3600)).isTrue();
        connection.endRequest();
        assertThat(isOpenAfter(100)).isTrue();
        assertThat(isOpenAfter(20)).isFalse();
    }

    @Test
    void evictsTheOldestAnonymousConnectionOfTheBusiestAddress() {
        var otherAddress = new EmbeddedChannel();
        var authenticated = new EmbeddedChannel();
        limits.accept(otherAddress, "b");
        limits.accept(authenticated, "a").beginRequest(ALICE);
        limits.accept(channel, "a");
        for (int i = 0; i < ConnectionLimits.MAX_ANONYMOUS; i++) {
            limits.accept(new EmbeddedChannel(), "a");
        }
        assertThat(List.of(channel, otherAddress, authenticated))
                .extracting(EmbeddedChannel::isOpen)
                .containsExactly(false, true, true);
    }

    @Test
    void boundsTheConnectionsOfOneUser() {
        ClientConnection first = limits.accept(channel, "a");
        first.beginRequest(ALICE);
        for (int i = 1; i < ConnectionLimits.MAX_PER_USER; i++) {
            assertThat(tryConnect(ALICE)).isTrue();
        }
        assertThat(tryConnect(ALICE)).isFalse();
        assertThat(tryConnect(new UserIdentity("bob", List.of()))).isTrue();
        first.abort();
        assertThat(tryConnect(ALICE)).isTrue();
    }

    @Test
    void countsAnIpv6NetworkAsOneClient() {
        assertThat(
                        List.of(
                                "2001:db8::1",
                                "2001:db8::f:0:0:2",
                                "2001:db8:0:1::1",
                                "::ffff:192.0.2.1"))
                .map(address -> ConnectionLimits.clientOf(InetAddress.ofLiteral(address)))
                .containsExactly(
                        "2001:db8:0:0::/64", "2001:db8:0:0::/64", "2001:db8:0:1::/64", "192.0.2.1");
    }

    private boolean tryConnect(UserIdentity user) {
        return limits.accept(new EmbeddedChannel(), "a").beginRequest(user);
    }

    private boolean isOpenAfter(int seconds) {
        for (int i = 0; i < seconds; i++) {
            channel.advanceTimeBy(1, TimeUnit.SECONDS);
            channel.runPendingTasks();
        }
        return channel.isOpen();
    }
}
