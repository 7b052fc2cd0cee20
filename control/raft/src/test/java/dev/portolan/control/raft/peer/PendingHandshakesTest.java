package dev.portolan.control.raft.peer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/**
 * Tests the limits on unauthenticated peer connections. One address may hold a quarter of them,
 * here one of four, so that a single client cannot lock out the other control nodes.
 */
final class PendingHandshakesTest {
    @Test
    void limitsEachAddressAndClosesOnlyUnfinishedHandshakesAtTheDeadline() throws IOException {
        List<Runnable> deadlines = new ArrayList<>();
        var handshakes = new PendingHandshakes(4, deadlines::add);
        InetAddress attacker = InetAddress.ofLiteral("192.0.2.1");
        try (var slow = new Socket();
                var second = new Socket();
                var peer = new Socket()) {
            assertThat(handshakes.tryAcquire(slow, attacker)).isTrue();
            assertThat(handshakes.tryAcquire(second, attacker)).isFalse();
            assertThat(handshakes.tryAcquire(peer, InetAddress.ofLiteral("192.0.2.2"))).isTrue();
            handshakes.release(peer, InetAddress.ofLiteral("192.0.2.2"));

            deadlines.forEach(Runnable::run);

            assertThat(slow.isClosed()).isTrue();
            assertThat(peer.isClosed()).isFalse();
            assertThat(handshakes.tryAcquire(second, attacker)).isTrue();
        }
    }

    @Test
    void aPeerOutlastsSilentCallersThatKeepReconnecting() throws IOException {
        var handshakes = new PendingHandshakes(16, _ -> {});
        List<Socket> silent = new ArrayList<>();
        Runnable flood =
                () -> {
                    for (int i = 0; i < 100; i++) {
                        var socket = new Socket();
                        if (handshakes.tryAcquire(
                                socket, InetAddress.ofLiteral("192.0.2." + i % 8))) {
                            silent.add(socket);
                        }
                    }
                };
        try (var peer = new Socket()) {
            flood.run();
            assertThat(handshakes.tryAcquire(peer, InetAddress.ofLiteral("10.0.0.1"))).isTrue();
            flood.run();

            assertThat(peer.isClosed()).isFalse();
            assertThat(silent).filteredOn(socket -> !socket.isClosed()).hasSize(15);
        }
    }
}
