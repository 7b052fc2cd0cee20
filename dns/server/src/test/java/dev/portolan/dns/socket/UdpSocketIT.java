package dev.portolan.dns.socket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.portolan.dns.fixture.DnsTools;
import dev.portolan.model.fixture.ExternalPrograms;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/** Tests both {@link UdpSocket} implementations against JDK clients. */
@Timeout(60)
@EnabledOnOs(OS.LINUX)
class UdpSocketIT {
    private static final InetSocketAddress ANY_PORT =
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private final byte[] packet = new byte[UdpSocket.MAX_PACKET_BYTES];

    enum SocketKind {
        BATCH {
            @Override
            UdpSocket open(InetSocketAddress address) throws IOException {
                return new BatchUdpSocket(LinuxUdpDescriptor.open(address));
            }
        },
        CHANNEL {
            @Override
            UdpSocket open(InetSocketAddress address) throws IOException {
                return NioUdpSocket.open(address);
            }
        };

        abstract UdpSocket open(InetSocketAddress address) throws IOException;
    }

    @Test
    void usesBatchingOnLinux() throws IOException {
        try (UdpSocket socket = UdpSocket.open(ANY_PORT)) {
            assertThat(socket).isInstanceOf(BatchUdpSocket.class);
        }
    }

    @ParameterizedTest
    @EnumSource
    void eachPacketGetsItsOwnReply(SocketKind kind) throws IOException {
        try (UdpSocket socket = kind.open(ANY_PORT);
                DatagramSocket first = client(socket.address());
                DatagramSocket second = client(socket.address())) {
            int packets = 3 * UdpSocket.BATCH_SIZE / 2;
            for (int i = 0; i < packets; i++) {
                send(i % 2 == 0 ? first : second, "query " + i);
            }
            for (int answered = 0; answered < packets; ) {
                int count = socket.receive(true);
                assertThat(count).isPositive();
                for (int i = 0; i < count; i++) {
                    int length = socket.read(i, packet);
                    byte[] reply =
                            ("reply to " + new String(packet, 0, length, US_ASCII))
                                    .getBytes(US_ASCII);
                    socket.reply(i, reply, reply.length);
                }
                socket.flush();
                answered += count;
            }
            assertThat(socket.receive(false)).isZero();
            Set<String> firstReplies = new HashSet<>();
            Set<String> secondReplies = new HashSet<>();
            for (int i = 0; i < packets; i += 2) {
                firstReplies.add(receive(first));
                secondReplies.add(receive(second));
                assertThat(firstReplies).contains("reply to query " + i);
                assertThat(secondReplies).contains("reply to query " + (i + 1));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "BATCH, 127.0.0.1, 127.0.0.1", "BATCH, 0.0.0.0, 127.0.0.1", "BATCH, ::, ::1",
        "BATCH, ::1, ::1", "CHANNEL, 0.0.0.0, 127.0.0.1", "CHANNEL, ::1, ::1",
    })
    void reportsSenderAndSendsLargeReplies(SocketKind kind, String address, String from)
            throws IOException {
        InetAddress localAddress = InetAddress.ofLiteral(from);
        try (UdpSocket socket = kind.open(new InetSocketAddress(address, 0));
                DatagramSocket client =
                        client(new InetSocketAddress(localAddress, socket.address().getPort()))) {
            send(client, "?");
            assertThat(socket.receive(true)).isOne();
            assertThat(socket.read(0, packet)).isOne();
            assertThat(socket.sender(0)).isEqualTo(client.getLocalSocketAddress());

            byte[] large = "x".repeat(20_000).getBytes(US_ASCII);
            socket.send(large, large.length, socket.localAddress(0), socket.sender(0));
            assertThat(receive(client)).hasSize(large.length);
            socket.reply(0, large, large.length);
            socket.flush();
            assertThat(receive(client)).hasSize(large.length);
        }
    }

    /** A connected client accepts packets only from the address that it queried. */
    @ParameterizedTest
    @CsvSource({
        "IPV6, 127.0.0.7",
        "IPV6, 127.0.0.1",
        "IPV6, ::1",
        "IPV4, 127.0.0.7",
        "IPV4, 127.0.0.1",
    })
    void repliesComeFromQueriedAddress(String family, String destination) throws IOException {
        InetAddress localAddress = InetAddress.ofLiteral(destination);
        var wildcard = new InetSocketAddress("0.0.0.0", 0);
        int addressFamily = family.equals("IPV4") ? SockaddrCodec.AF_INET : SockaddrCodec.AF_INET6;
        try (UdpSocket socket =
                        new BatchUdpSocket(LinuxUdpDescriptor.open(wildcard, addressFamily));
                DatagramSocket client = new DatagramSocket()) {
            client.setSoTimeout(20_000);
            client.connect(localAddress, socket.address().getPort());
            for (int i = 0; i < 2; i++) {
                send(client, "?");
                assertThat(socket.receive(true)).isOne();
                assertThat(socket.localAddress(0)).isEqualTo(localAddress);

                socket.send(new byte[] {'a'}, 1, socket.localAddress(0), socket.sender(0));
                assertThat(receive(client)).isEqualTo("a");
                socket.reply(0, new byte[] {'b'}, 1);
                socket.flush();
                assertThat(receive(client)).isEqualTo("b");
                socket.reply(0, new byte[20_000], 20_000);
                assertThat(receive(client)).hasSize(20_000);
            }
        }
    }

    /** Uses Ethernet's MTU of 1500 bytes. */
    @Test
    void fragmentsReplyLargerThanMtu() throws Exception {
        assertThat(runInNetworkNamespace("ip link set lo mtu 1500 up", LargeReplies.class))
                .isEqualTo(BatchUdpSocket.class.getSimpleName() + ": 3000 1200 3000\n");
    }

    /** Needs a network namespace, because loopback normally has only one IPv6 address. */
    @Test
    void ipv6RepliesComeFromQueriedAddress() throws Exception {
        String addresses =
                "ip link set lo up && ip addr add 2001:db8::1/128 dev lo"
                        + " && ip addr add 2001:db8::2/128 dev lo";
        assertThat(runInNetworkNamespace(addresses, ReplyFromSecondAddress.class))
                .isEqualTo("/2001:db8:0:0:0:0:0:2 was asked\nab\n");
    }

    /** Runs a main class in a new network namespace and returns its output. */
    private static String runInNetworkNamespace(String setUp, Class<?> program) throws Exception {
        ExternalPrograms.require("bash");
        ExternalPrograms.require("ip");

        assumeTrue(
                System.getProperty("user.name").equals("root"),
                "needs root, for a network namespace");
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return DnsTools.run(
                "unshare",
                "--net",
                "bash",
                "-c",
                setUp + " && exec \"$@\"",
                "bash",
                java,
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                program.getName());
    }

    /** A program that sends a packet between two local addresses and prints the responses. */
    static final class ReplyFromSecondAddress {
        public static void main(String[] arguments) throws IOException {
            var from = new InetSocketAddress("2001:db8::1", 0);
            try (UdpSocket socket = UdpSocket.open(new InetSocketAddress("::", 0));
                    DatagramSocket client = new DatagramSocket(from)) {
                client.setSoTimeout(20_000);
                client.connect(new InetSocketAddress("2001:db8::2", socket.address().getPort()));
                send(client, "?");
                socket.receive(true);
                System.out.println(socket.localAddress(0) + " was asked");
                socket.send(new byte[] {'a'}, 1, socket.localAddress(0), socket.sender(0));
                socket.reply(0, new byte[] {'b'}, 1);
                socket.flush();
                System.out.println(receive(client) + receive(client));
            }
        }
    }

    /** A program that sends large and small responses to itself and prints the received sizes. */
    static final class LargeReplies {
        public static void main(String[] arguments) throws IOException {
            try (UdpSocket socket = UdpSocket.open(ANY_PORT);
                    DatagramSocket client = client(socket.address())) {
                send(client, "?");
                send(client, "?");
                for (int received = 0; received < 2; ) {
                    int count = socket.receive(true);
                    for (int i = 0; i < count; i++) {
                        socket.reply(i, new byte[3000], received + i == 0 ? 3000 : 1200);
                    }
                    socket.flush();
                    received += count;
                }
                socket.send(
                        new byte[3000],
                        3000,
                        socket.address().getAddress(),
                        (InetSocketAddress) client.getLocalSocketAddress());
                System.out.printf(
                        "%s: %d %d %d%n",
                        socket.getClass().getSimpleName(),
                        receive(client).length(),
                        receive(client).length(),
                        receive(client).length());
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void truncatesOversizedPacket(SocketKind kind) throws IOException {
        try (UdpSocket socket = kind.open(ANY_PORT);
                DatagramSocket client = client(socket.address())) {
            send(client, "y".repeat(UdpSocket.MAX_PACKET_BYTES + 1));
            assertThat(socket.receive(true)).isOne();
            assertThat(socket.read(0, packet)).isEqualTo(UdpSocket.MAX_PACKET_BYTES);
        }
    }

    @ParameterizedTest
    @EnumSource
    void closeWakesBlockedReceiver(SocketKind kind) throws Exception {
        UdpSocket socket = kind.open(ANY_PORT);
        AtomicReference<Throwable> failure =
                new AtomicReference<>(new AssertionError("receive did not throw"));
        Thread reader =
                Thread.ofPlatform()
                        .daemon()
                        .start(() -> {
                            try {
                                socket.receive(true);
                            } catch (IOException e) {
                                failure.set(e);
                            }
                        });
        Thread.sleep(50); // Lets the reader block first; either order must work.
        socket.close();
        reader.join();

        assertThat(failure.get()).isInstanceOf(ClosedChannelException.class);
        assertThatThrownBy(() -> socket.send(new byte[1], 1, ANY_PORT.getAddress(), ANY_PORT))
                .isInstanceOf(ClosedChannelException.class);
        socket.close();
    }

    @ParameterizedTest
    @EnumSource
    void bindErrorIncludesReason(SocketKind kind) {
        assertThatThrownBy(() -> kind.open(new InetSocketAddress("192.0.2.1", 0)).close())
                .isInstanceOf(IOException.class)
                .hasMessageContaining("Cannot assign requested address");
    }

    @ParameterizedTest
    @EnumSource
    void socketsCanShareAddress(SocketKind kind) throws IOException {
        try (UdpSocket socket = kind.open(ANY_PORT);
                UdpSocket another = kind.open(socket.address())) {
            assertThat(another.address()).isEqualTo(socket.address());
        }
    }

    private static DatagramSocket client(InetSocketAddress to) throws IOException {
        var client = new DatagramSocket(new InetSocketAddress(to.getAddress(), 0));
        client.setSoTimeout(20_000);
        client.connect(to);
        return client;
    }

    private static void send(DatagramSocket client, String text) throws IOException {
        client.send(new DatagramPacket(text.getBytes(US_ASCII), text.length()));
    }

    private static String receive(DatagramSocket client) throws IOException {
        var reply = new DatagramPacket(new byte[32_768], 32_768);
        client.receive(reply);
        return new String(reply.getData(), 0, reply.getLength(), US_ASCII);
    }
}
