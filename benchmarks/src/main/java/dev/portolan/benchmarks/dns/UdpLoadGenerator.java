package dev.portolan.benchmarks.dns;

import com.google.common.io.Closer;

import dev.portolan.dns.socket.UdpSocket;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A closed-loop DNS load generator over UDP: each response triggers the next query. In the default
 * mix, 80 % of the queries find an address, 10 % get NXDOMAIN and 10 % NODATA. It uses one thread
 * and batched I/O, so that it costs less than any server under test. dnsperf cannot replace it: on
 * one core, dnsperf saturates before Portolan does.
 */
final class UdpLoadGenerator implements InterleavedRounds.Load {
    private static final int QUERY_COUNT = 0x10000;
    private static final int SOCKET_COUNT = 4;

    /**
     * The queries in flight per socket. All windows together fit into a server's default receive
     * buffer.
     */
    private static final int WINDOW = 48;

    private static final Duration LOSS_TIMEOUT = Duration.ofMillis(100);
    private static final int NXDOMAIN = 3;

    private final byte[][] queries;
    private final byte[] response = new byte[UdpSocket.MAX_PACKET_BYTES];
    private int next;

    UdpLoadGenerator() {
        this(queryMix());
    }

    /**
     * Creates a generator with custom queries.
     *
     * @param queries one query for each DNS message ID
     */
    UdpLoadGenerator(byte[][] queries) {
        this.queries = queries;
    }

    /** Returns the default mix, with one query per message ID. The mix is the same in every run. */
    static byte[][] queryMix() {
        byte[][] queries = new byte[QUERY_COUNT][];
        SplittableRandom random = new SplittableRandom(1);
        for (int id = 0; id < QUERY_COUNT; id++) {
            int kind = random.nextInt(10);
            String name = SyntheticServices.serviceName(random.nextInt(SyntheticServices.SERVICES));
            String service = kind == 0 ? "missing-" + name : name;
            int type = kind == 1 ? SyntheticServices.TYPE_AAAA : SyntheticServices.TYPE_A;
            queries[id] = withEdns(SyntheticServices.query(id, service, type));
        }
        return queries;
    }

    @Override
    public ResponseCount run(DnsServerProcess server, Duration duration) throws IOException {
        return run(server.ports().plain(), duration);
    }

    /**
     * Generates load.
     *
     * @throws IOException on an RCODE other than NOERROR and NXDOMAIN
     */
    ResponseCount run(int port, Duration duration) throws IOException {
        var server = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        List<UdpSocket> sockets = new ArrayList<>();
        try (var closer = Closer.create()) {
            for (int i = 0; i < SOCKET_COUNT; i++) {
                var socket = UdpSocket.open(new InetSocketAddress(server.getAddress(), 0));
                closer.register(socket::close);
                sockets.add(socket);
            }
            return run(sockets, server, duration);
        }
    }

    @SuppressWarnings("ThreadPriorityCheck") // Yielding lets the kernel deliver packets.
    private ResponseCount run(List<UdpSocket> sockets, InetSocketAddress server, Duration duration)
            throws IOException {
        long responses = 0;
        long start = System.nanoTime();
        long now = start;
        long end = now + duration.toNanos();
        long lastResponseAt = now - LOSS_TIMEOUT.toNanos();
        while (now < end) {
            if (now - lastResponseAt >= LOSS_TIMEOUT.toNanos()) {
                fillWindows(sockets, server);
                lastResponseAt = now;
            }
            int count = 0;
            for (UdpSocket socket : sockets) {
                count += receiveAndRefill(socket);
            }
            if (count == 0) {
                Thread.yield();
            }
            responses += count;
            now = System.nanoTime();
            lastResponseAt = count > 0 ? now : lastResponseAt;
        }
        return ResponseCount.since(start, responses);
    }

    private void fillWindows(List<UdpSocket> sockets, InetSocketAddress server) throws IOException {
        for (UdpSocket socket : sockets) {
            for (int i = 0; i < WINDOW; i++) {
                byte[] query = nextQuery();
                socket.send(query, query.length, socket.address().getAddress(), server);
            }
        }
    }

    private int receiveAndRefill(UdpSocket socket) throws IOException {
        int count = socket.receive(false);
        for (int i = 0; i < count; i++) {
            int length = socket.read(i, response);
            int rcode = response[3] & 0xf;
            if (length < 12 || (rcode != 0 && rcode != NXDOMAIN)) {
                throw new IOException("unexpected response with RCODE " + rcode);
            }
            byte[] query = nextQuery();
            socket.reply(i, query, query.length);
        }
        socket.flush();
        return count;
    }

    private byte[] nextQuery() {
        next = (next + 1) % QUERY_COUNT;
        return queries[next];
    }

    /** Appends an OPT record with a UDP payload size of 1232 bytes (RFC 6891). */
    private static byte[] withEdns(byte[] query) {
        byte[] extended = Arrays.copyOf(query, query.length + 11);
        extended[11] = 1;
        extended[query.length + 2] = 41;
        extended[query.length + 3] = (byte) (1232 >> 8);
        extended[query.length + 4] = (byte) 1232;
        return extended;
    }
}
