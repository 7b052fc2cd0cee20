package dev.portolan.chaos.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.List;

/** Tests the proxies with an echo server as node 1 and its client as node 2. */
class ProxyNetworkIT {
    private static final int READ_TIMEOUT_MILLIS = 30_000;
    private static final int SILENCE_MILLIS = 300;

    private ProxyNetwork network;
    private ServerSocket echoServer;
    private Socket client;

    @BeforeEach
    void connect() throws IOException {
        network = new ProxyNetwork(List.of());
        echoServer =
                new ServerSocket(
                        network.raftAddress(1).port(), 1, InetAddress.getLoopbackAddress());
        Thread.ofVirtual().start(this::echo);
        client = new Socket();
        client.connect(
                new InetSocketAddress(
                        network.peerAddress(2, 1).host(), network.peerAddress(2, 1).port()));
        client.setSoTimeout(READ_TIMEOUT_MILLIS);
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        echoServer.close();
        network.close();
    }

    @Test
    void forwardsBytesInBothDirections() throws IOException {
        assertThat(roundTrip(1)).isEqualTo(1);
    }

    @Test
    void holdsBytesBackUntilHealed() throws IOException {
        roundTrip(1);
        network.block(2, 1);
        assertNoEcho(2);
        network.heal();

        assertThat(client.getInputStream().read()).isEqualTo(2);
    }

    @Test
    void blocksOnlyTheGivenDirection() throws IOException {
        roundTrip(1);
        network.block(1, 2);
        assertNoEcho(2);
        network.heal();
        assertThat(client.getInputStream().read()).isEqualTo(2);

        network.block(3, 1);
        assertThat(roundTrip(3)).isEqualTo(3);
    }

    @Test
    void connectionOpenedDuringPartitionHangs() throws IOException {
        client.close();
        network.block(1, 2);
        client = new Socket();
        client.connect(
                new InetSocketAddress(
                        network.peerAddress(2, 1).host(), network.peerAddress(2, 1).port()));
        client.setSoTimeout(READ_TIMEOUT_MILLIS);

        assertNoEcho(1);
    }

    private void assertNoEcho(int value) throws IOException {
        client.setSoTimeout(SILENCE_MILLIS);
        assertThatThrownBy(() -> roundTrip(value)).isInstanceOf(SocketTimeoutException.class);
        client.setSoTimeout(READ_TIMEOUT_MILLIS);
    }

    private int roundTrip(int value) throws IOException {
        client.getOutputStream().write(value);
        return client.getInputStream().read();
    }

    private void echo() {
        while (!echoServer.isClosed()) {
            try (Socket socket = echoServer.accept()) {
                socket.getInputStream().transferTo(socket.getOutputStream());
            } catch (IOException e) {
                if (!echoServer.isClosed()) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }
}
