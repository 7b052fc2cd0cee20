package dev.portolan.simulator.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import dev.portolan.model.cluster.ClusterName;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.Random;

/** Tests the simulated network with real connections through its proxies to an echo server. */
@Timeout(60)
class SimulatedNetworkIT {
    private static final ClusterName FRANKFURT = new ClusterName("frankfurt");
    private static final ClusterName OREGON = new ClusterName("oregon");
    private static final int TIMEOUT_MILLIS = 10_000;

    private SimulatedNetwork network;
    private ServerSocket echoServer;
    private InetSocketAddress oregon;

    @BeforeEach
    void start() throws IOException {
        network =
                new SimulatedNetwork(
                        RoundTripTable.ofCloudRegions(), CloudRegion.parse("azure/westeurope"));
        network.join(FRANKFURT, CloudRegion.parse("aws/eu-central-1"), "127.50.1");
        network.join(OREGON, CloudRegion.parse("aws/us-west-2"), "127.50.2");
        echoServer = new ServerSocket(0, 50, InetAddress.getByName("127.50.2.1"));
        Thread.ofVirtual().start(this::serve);
        oregon =
                network.expose(
                        OREGON,
                        new InetSocketAddress("127.50.2.1", 0),
                        new InetSocketAddress("127.50.2.1", echoServer.getLocalPort()));
    }

    @AfterEach
    void stop() throws IOException {
        network.close();
        echoServer.close();
    }

    @Test
    void sourceAddressDeterminesRoundTripTime() throws IOException {
        assertThat(network.roundTripMillis(FRANKFURT, OREGON)).isEqualTo(157.6, within(0.1));
        assertThat(measureRoundTripMillis("127.50.1.1")).isGreaterThanOrEqualTo(157.6);
        double controlMillis = network.roundTripMillis(SimulatedNetwork.CONTROL, OREGON);
        assertThat(measureRoundTripMillis("127.0.0.1")).isGreaterThanOrEqualTo(controlMillis);
    }

    @Test
    void addressCanBeReboundImmediately() throws IOException {
        var backend = new InetSocketAddress("127.50.2.1", echoServer.getLocalPort());
        for (int i = 0; i < 300; i++) {
            network.withdraw(oregon);
            assertThat(network.expose(OREGON, oregon, backend)).isEqualTo(oregon);
            network.setDown(OREGON, true);
            network.setDown(OREGON, false);
        }
        assertEchoes("127.50.2.1");
    }

    @Test
    void delayChangesApplyToOpenConnections() throws IOException {
        try (Socket socket = connect("127.50.1.1")) {
            network.setRoundTrip(FRANKFURT, OREGON, 20);
            assertThat(measureRoundTripMillis(socket)).isGreaterThanOrEqualTo(20);
            network.scaleDelay(OREGON, 10);
            assertThat(measureRoundTripMillis(socket)).isGreaterThanOrEqualTo(200);
            network.heal(OREGON);
            assertThat(network.roundTripMillis(FRANKFURT, OREGON)).isEqualTo(20);
        }
    }

    @Test
    void hangingPartitionStallsBytesUntilHealed() throws IOException {
        network.setRoundTrip(FRANKFURT, OREGON, 2);
        try (Socket socket = connect("127.50.1.1")) {
            measureRoundTripMillis(socket);
            network.partition(OREGON, PartitionMode.HANG);
            socket.getOutputStream().write(7);
            socket.setSoTimeout(200);
            assertThatThrownBy(() -> socket.getInputStream().read())
                    .isInstanceOf(SocketTimeoutException.class);
            network.heal(OREGON);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            assertThat(socket.getInputStream().read()).isEqualTo(7);
        }
    }

    @Test
    void refusingPartitionResetsAndRefusesConnectionsUntilHealed() throws IOException {
        network.setRoundTrip(FRANKFURT, OREGON, 2);
        try (Socket socket = connect("127.50.1.1")) {
            measureRoundTripMillis(socket);
            network.partition(OREGON, PartitionMode.REFUSE);
            assertThatThrownBy(() -> socket.getInputStream().read())
                    .isInstanceOf(SocketException.class);
        }
        assertThatThrownBy(() -> connect("127.50.1.1").close())
                .isInstanceOf(ConnectException.class);
        network.heal(OREGON);
        assertEchoes("127.50.1.1");
    }

    @Test
    void partitionAlsoBlocksOutgoingConnections() throws IOException {
        network.partition(FRANKFURT, PartitionMode.REFUSE);
        assertThatThrownBy(() -> measureRoundTripMillis("127.50.1.1"))
                .isInstanceOf(IOException.class);
        network.setRoundTrip(SimulatedNetwork.CONTROL, OREGON, 2);
        assertEchoes("127.0.0.1");
    }

    @Test
    void largeStreamArrivesCompleteAndInOrder() throws IOException {
        network.setRoundTrip(FRANKFURT, OREGON, 60);
        byte[] sent = new byte[8 << 20];
        new Random(42).nextBytes(sent);
        try (Socket socket = connect("127.50.1.1")) {
            OutputStream out = socket.getOutputStream();
            Thread.ofVirtual()
                    .start(() -> {
                        try {
                            out.write(sent);
                            socket.shutdownOutput();
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    });
            assertThat(socket.getInputStream().readAllBytes()).isEqualTo(sent);
        }
    }

    private void assertEchoes(String source) throws IOException {
        try (Socket socket = connect(source)) {
            socket.getOutputStream().write(7);
            assertThat(socket.getInputStream().read()).isEqualTo(7);
        }
    }

    private double measureRoundTripMillis(String source) throws IOException {
        try (Socket socket = connect(source)) {
            return measureRoundTripMillis(socket);
        }
    }

    /** Returns the minimum of two measurements, because the machine may be busy. */
    private static double measureRoundTripMillis(Socket socket) throws IOException {
        double minMillis = Double.MAX_VALUE;
        for (int i = 0; i < 2; i++) {
            long start = System.nanoTime();
            socket.getOutputStream().write(i);
            int echoed = new DataInputStream(socket.getInputStream()).readUnsignedByte();
            assertThat(echoed).isEqualTo(i);
            minMillis = Math.min(minMillis, (System.nanoTime() - start) / 1e6);
        }
        return minMillis;
    }

    private Socket connect(String source) throws IOException {
        Socket socket = new Socket();
        socket.bind(new InetSocketAddress(InetAddress.getByName(source), 0));
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.connect(oregon, TIMEOUT_MILLIS);
        return socket;
    }

    private void serve() {
        while (!echoServer.isClosed()) {
            try {
                Socket socket = echoServer.accept();
                socket.setTcpNoDelay(true);
                Thread.ofVirtual().start(() -> echo(socket));
            } catch (IOException e) {
                if (!echoServer.isClosed()) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }

    private static void echo(Socket socket) {
        try (socket) {
            socket.getInputStream().transferTo(socket.getOutputStream());
        } catch (IOException e) {
            // The test has reset the connection.
            assertThat(socket.isBound()).isTrue();
        }
    }
}
