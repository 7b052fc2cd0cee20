package dev.portolan.benchmarks.dns;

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
 * A closed-loop DNS load generator over UDP: each response triggers the next query. In the default mix, 80 % of the queries find an address, 10 % get NXDOMAIN and 10 % NODATA. It uses one thread and batched I/O, so that it costs less than any server under test.
 */
final class Questions {
    private static final int COUNT = 0x10000;
    private static final int SOCKETS = 4;

    /**
 * The queries in flight per socket. All windows together fit into a server's default receive buffer.
 */
    private static final int WINDOW = 48;

    private static final Duration LOST = Duration.ofMillis(100);
    static final int NO_SUCH_NAME = 3;

    private final byte[][] queries;
    private final byte[] answer = new byte[UdpSocket.MAX_PACKET];
    private int next;

    Questions() {
        this(mixed());
    }

    /**
 * Creates a generator with custom queries.
 * @param queries one query for each DNS message ID
 */
    Questions(byte[][] queries) {
        this.queries = queries;
    }

    /**
 * Returns the default mix, with one query per message ID. The mix is the same in every run.
 */
    static byte[][] mixed() {
        byte[][] queries = new byte[COUNT][];
        SplittableRandom random = new SplittableRandom(1);
        for (int id = 0; id < COUNT; id++) {
            int kind = random.nextInt(10);
            String name = Federation.name(random.nextInt(Federation.SERVICES));
            queries[id] =
                    withEdns(
                            kind == 0
                                    ? Federation.query(id, "missing-" + name, Federation.A)
                                    : Federation.query(
                                            id, name, kind == 1 ? Federation.AAAA : Federation.A));
        }
        return queries;
    }

    /**
 * Generates load and returns the number of responses.
 * @throws IOException on an RCODE other than NOERROR and NXDOMAIN
 */
    long ask(int port, Duration time) throws IOException {
        var server = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        List<UdpSocket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < SOCKETS; i++) {
                sockets.add(
                        UdpSocket.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)));
            }
            return ask(sockets, server, time);
        } finally {
            for (UdpSocket socket : sockets) {
                socket.close();
            }
        }
    }

    @SuppressWarnings("ThreadPriorityCheck") // Yielding lets the kernel deliver packets.
    private long ask(List<UdpSocket> sockets, InetSocketAddress server, Duration time)
            throws IOException {
        long answers = 0;
        long now = System.nanoTime();
        long end = now + time.toNanos();
        long heard = now - LOST.toNanos();
        while (now < end) {
            if (now - heard >= LOST.toNanos()) {
                begin(sockets, server);
                heard = now;
            }
            int count = 0;
            for (UdpSocket socket : sockets) {
                count += goOn(socket);
            }
            if (count == 0) {
                Thread.yield();
            }
            answers += count;
            now = System.nanoTime();
            heard = count > 0 ? now : heard;
        }
        return answers;
    }

    private void begin(List<UdpSocket> sockets, InetSocketAddress server) throws IOException {
        for (UdpSocket socket : sockets) {
            for (int i = 0; i < WINDOW; i++) {
                byte[] query = next();
                socket.send(query, query.length, socket.address().getAddress(), server);
            }
        }
    }

    private int goOn(UdpSocket socket) throws IOException {
        int count = socket.receive(false);
        for (int i = 0; i < count; i++) {
            int length = socket.read(i, answer);
            int code = answer[3] & 0xf;
            if (length < 12 || (code != 0 && code != NO_SUCH_NAME)) {
                throw new IOException("unexpected response with RCODE " + code);
            }
            byte[] query = next();
            socket.reply(i, query, query.length);
        }
        socket.flush();
        return count;
    }

    private byte[] next() {
        next = (next + 1) % COUNT;
        return queries[next];
    }

    /**
 * Appends an OPT record with a UDP payload size of 1232 bytes (RFC 6891).
 */
    private static byte[] withEdns(byte[] query) {
        byte[] longer = Arrays.copyOf(query, query.length + 11);
        longer[11] = 1;
        longer[query.length + 2] = 41;
        longer[query.length + 3] = (byte) (1232 >> 8);
        longer[query.length + 4] = (byte) 1232;
        return longer;
    }
}
