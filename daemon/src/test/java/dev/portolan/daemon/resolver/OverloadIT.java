package dev.portolan.daemon.resolver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.common.io.Closer;
import com.google.common.io.Resources;

import dev.portolan.control.engines.LocalPorts;
import dev.portolan.daemon.CpuLock;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.EDNSOption;
import org.xbill.DNS.Flags;
import org.xbill.DNS.GenericEDNSOption;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Floods a resolver that has the heap of {@code deploy/cluster-dns} and a silent upstream. It must
 * go on answering local and cached names.
 */
@Timeout(180)
@Tag("slow")
@ExtendWith(CpuLock.class)
class OverloadIT {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final String CACHED = "cached.example.";

    @TempDir private Path directory;
    private final Closer closer = Closer.create();
    private final List<Integer> ports = LocalPorts.findFree(4);
    private final InetSocketAddress dns = new InetSocketAddress(LOOPBACK, ports.get(0));
    private final InetSocketAddress http = new InetSocketAddress(LOOPBACK, ports.get(1));
    private DatagramSocket upstream;
    private Process resolver;
    private int probes;
    private String compilerOption = SmallHeapIT.QUICK_COMPILER;
    private Duration cpuTime = Duration.ZERO;

    @BeforeEach
    void openUpstream() throws IOException {
        upstream = closer.register(new DatagramSocket(ports.get(2), LOOPBACK));
        upstream.setSoTimeout(60_000);
        closer.register(new ServerSocket(ports.get(2), 4_096, LOOPBACK));
    }

    @AfterEach
    void stop() throws IOException {
        closer.close();
    }

    @ParameterizedTest
    @CsvSource({"dns", "tls"})
    void manyNamesForASilentUpstream(String scheme) throws Exception {
        start(scheme, "read_timeout 60s");
        List<DatagramSocket> pods = new ArrayList<>();
        for (int pod = 2; pod < 22; pod++) {
            pods.add(
                    closer.register(
                            new DatagramSocket(0, InetAddress.ofLiteral("127.0.0." + pod))));
        }

        for (int name = 0; name < 12_000; name++) {
            byte[] packet = query(name + ".example.").toWire();
            pods.get(name % pods.size()).send(new DatagramPacket(packet, packet.length, dns));
            if (name % 100 == 0) {
                assertAnswers(false); // Also keeps the socket's buffer from overflowing.
            }
        }

        assertSurvives();
    }

    @ParameterizedTest
    @CsvSource({"1, 60000", "15000, 0"})
    void largeQueriesForASilentUpstream(int options, int optionBytes) throws Exception {
        start("dns", "max_concurrent 1000");
        Message large = query("large.example.");
        List<EDNSOption> padding =
                Collections.nCopies(options, new GenericEDNSOption(65_001, new byte[optionBytes]));
        large.addRecord(new OPTRecord(1232, 0, 0, 0, padding), Section.ADDITIONAL);

        flood(dns, 4, framed(large, 128));
    }

    @Test
    void transfersFromASilentUpstream() throws Exception {
        start("dns", "read_timeout 60s");

        flood(
                dns,
                20,
                framed(Message.newQuery(Record.newRecord(Name.root, Type.AXFR, DClass.IN)), 128));
    }

    @ParameterizedTest
    @CsvSource({"'', 1", "'\\r\\n', 100"})
    void httpRequestsWithManyHeaders(String end, int requests) throws Exception {
        start("dns", "read_timeout 60s");
        String path =
                "/dns-query?dns="
                        + Base64.getUrlEncoder().encodeToString(query("slow.example.").toWire());
        String request =
                "GET " + path + " HTTP/1.1\r\n" + "a:b\r\n".repeat(1_300) + end.translateEscapes();

        flood(http, 1_000, request.repeat(requests).getBytes(US_ASCII));
    }

    @Test
    void httpRequestsThatPileUpBeforeASlowResolver() throws Exception {
        compilerOption = "-Xint";
        start("dns", "");
        byte[] request = ("GET / HTTP/1.1\r\n" + "a:b\r\n".repeat(1_300)).getBytes(US_ASCII);

        signal("-STOP");
        for (int i = 0; i < 3_000; i++) {
            SocketChannel channel = closer.register(SocketChannel.open());
            channel.bind(new InetSocketAddress("127.0.0.2", 0)).connect(http);
            channel.write(ByteBuffer.wrap(request));
        }
        signal("-CONT");

        assertSurvives();
    }

    private void signal(String name) throws Exception {
        assertThat(
                        new ProcessBuilder("kill", name, Long.toString(resolver.pid()))
                                .start()
                                .waitFor())
                .isZero();
    }

    @Test
    void unfinishedQueriesOnManyConnections() throws Exception {
        start("dns", "");

        flood(dns, 1_500, ByteBuffer.allocate(60_000).putShort((short) -1).array());
    }

    @Test
    void unreadAnswersOnManyConnections() throws Exception {
        start("dns", "");

        flood(dns, 400, framed(query("huge.local."), 4_000));
    }

    @Test
    void unfinishedHttp2Requests() throws Exception {
        start("dns", "");
        var frames = new ByteArrayOutputStream();
        frames.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
        frames.write(frame(4, 0, 0, ""));
        // POST, http, the path, the authority, and a user agent of 4,223 bytes (RFC 7541).
        String headers = "\203\206\4\12/dns-query\1\1a\17\53\177\200\40" + "x".repeat(4_223);
        for (int stream = 1; stream < 200; stream += 2) {
            frames.write(frame(1, 4, stream, headers));
            frames.write(frame(0, 0, stream, "x".repeat(600)));
        }

        flood(http, 190, frames.toByteArray());
    }

    private static byte[] frame(int type, int flags, int stream, String payload) {
        ByteBuffer frame = ByteBuffer.allocate(9 + payload.length());
        frame.putInt(payload.length() << 8 | type).put((byte) flags).putInt(stream);
        payload.chars().forEach(character -> frame.put((byte) character));
        return frame.array();
    }

    private void start(String scheme, String forwardOptions) throws Exception {
        var zone =
                new StringBuilder(
                        "@ 60 SOA ns hostmaster 1 7200 1800 86400 60\n* 60 A 192.0.2.1\n");
        IntStream.range(0, 3_000)
                .forEach(i -> zone.append("huge 60 A 10.0.%d.%d\n".formatted(i / 256, i % 256)));
        Path corefile =
                Files.writeString(
                        directory.resolve("Corefile"),
                        """
                        .:%d https://.:%d {
                            bind 127.0.0.1
                            cache 600
                            prometheus 127.0.0.1:%d
                            timeouts {
                                read 60s
                            }
                            file %s local
                            forward %s 127.0.0.1:%d
                            forward . %s://127.0.0.1:%6$d {
                                %s
                            }
                        }
                        """
                                .formatted(
                                        dns.getPort(),
                                        http.getPort(),
                                        ports.get(3),
                                        Files.writeString(directory.resolve("zone"), zone),
                                        CACHED,
                                        upstream.getLocalPort(),
                                        scheme,
                                        forwardOptions));
        Matcher heap =
                Pattern.compile("- (-Xmx\\w+)")
                        .matcher(Files.readString(Path.of("../deploy/cluster-dns/patch.yaml")));
        assertThat(heap.find()).isTrue();
        resolver =
                SmallHeapIT.start(
                        heap.group(1), compilerOption, corefile, directory.resolve("log"));
        closer.register(() -> resolver.destroyForcibly().onExit().join());
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() ->
                        assertThat(directory.resolve("log"))
                                .content()
                                .contains(".:" + dns.getPort()));
        fillCache();
    }

    /** The upstream answers once, and never again. */
    private void fillCache() throws IOException {
        try (var client = new DatagramSocket()) {
            byte[] wire = query(CACHED).toWire();
            client.send(new DatagramPacket(wire, wire.length, dns));
            var packet = new DatagramPacket(new byte[512], 512);
            upstream.receive(packet);
            var answer = new Message(Arrays.copyOf(packet.getData(), packet.getLength()));
            answer.getHeader().setFlag(Flags.QR);
            answer.addRecord(
                    new ARecord(Name.fromString(CACHED), DClass.IN, 600, LOOPBACK), Section.ANSWER);
            packet.setData(answer.toWire());
            upstream.send(packet);
            client.receive(packet);
        }
    }

    /**
     * Sends the bytes on each connection for as long as the resolver takes them, and reads nothing.
     */
    private void flood(InetSocketAddress server, int connections, byte[] bytes) throws Exception {
        Map<SocketChannel, ByteBuffer> unsent = new HashMap<>();
        for (int round = 0; round < connections + 200; round++) {
            if (round < connections) {
                SocketChannel channel = closer.register(SocketChannel.open());
                channel.socket().setReceiveBufferSize(4_096);
                channel.bind(new InetSocketAddress("127.0.0.2", 0)).connect(server);
                channel.configureBlocking(false);
                unsent.put(channel, ByteBuffer.wrap(bytes));
            }
            unsent.entrySet()
                    .removeIf(entry -> !hasMoreAfterWrite(entry.getKey(), entry.getValue()));
            if (round >= connections) {
                assertAnswers(true);
            }
        }
        assertSurvives();
    }

    /** Waits until the resolver has taken in the whole flood. */
    private void assertSurvives() throws IOException {
        await().atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(500))
                .until(this::hasBeenIdle);

        assertAnswers(true);
        assertThat(
                        Resources.toString(
                                URI.create("http://127.0.0.1:" + ports.get(3) + "/metrics").toURL(),
                                US_ASCII))
                .containsPattern("portolan_dns_shed_total\\S+ [1-9]");
    }

    private boolean hasBeenIdle() {
        Duration before = cpuTime;
        cpuTime = resolver.info().totalCpuDuration().orElse(before);
        return cpuTime.minus(before).toMillis() < 100;
    }

    private static boolean hasMoreAfterWrite(SocketChannel channel, ByteBuffer bytes) {
        try {
            channel.write(bytes);
            return bytes.hasRemaining();
        } catch (IOException _) {
            return false; // The resolver may close a connection of the flood.
        }
    }

    private void assertAnswers(boolean overTcp) throws IOException {
        var client = new SimpleResolver(dns);
        client.setTCP(overTcp);
        client.setTimeout(Duration.ofSeconds(30));
        for (String name : List.of("new-" + probes++ + ".local.", CACHED)) {
            try {
                assertThat(client.send(query(name)).getSection(Section.ANSWER)).as(name).hasSize(1);
            } catch (IOException e) {
                throw new AssertionError(Files.readString(directory.resolve("log")), e);
            }
        }
    }

    private static Message query(String name) throws IOException {
        return Message.newQuery(Record.newRecord(Name.fromString(name), Type.A, DClass.IN));
    }

    private static byte[] framed(Message query, int times) {
        byte[] wire = query.toWire();
        ByteBuffer all = ByteBuffer.allocate((2 + wire.length) * times);
        while (all.hasRemaining()) {
            all.putShort((short) wire.length).put(wire);
        }
        return all.array();
    }
}
