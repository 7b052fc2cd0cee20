package dev.portolan.benchmarks.dns;

import dev.portolan.dns.socket.UdpSocket;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A single-threaded load generator that sends the query mix of {@link UdpLoadGenerator} at a fixed
 * rate to one or more servers.
 *
 * <p>Latency counts from the scheduled send time, which avoids coordinated omission. Queries that
 * were due or in flight while this thread stalled are marked, because their latency is not the
 * server's.
 */
final class FixedRateUdpGenerator {
    private static final Duration LOSS_TIMEOUT = Duration.ofSeconds(1);

    /** A longer loop iteration means that this thread was stalled. */
    private static final Duration STALL_THRESHOLD = Duration.ofNanos(200_000);

    private final byte[][] queries = UdpLoadGenerator.queryMix();
    private final byte[] response = new byte[UdpSocket.MAX_PACKET_BYTES];

    private long lastStallEndNanos;

    /** The response latencies of one server. */
    static final class Latencies {
        private final int[] micros;
        private final BitSet affectedByStall;

        private Latencies(int[] micros, BitSet affectedByStall) {
            this.micros = micros;
            this.affectedByStall = affectedByStall;
        }

        /**
         * Returns the latencies in query order, with one second for a lost query. The array is not
         * copied.
         */
        int[] allMicros() {
            return micros;
        }

        /** Returns the latencies that no stall of the generator affected, in ascending order. */
        int[] sortedMicros() {
            return IntStream.range(0, micros.length)
                    .filter(number -> !affectedByStall.get(number))
                    .map(number -> micros[number])
                    .sorted()
                    .toArray();
        }
    }

    /** The socket and the measurements for one server. */
    private final class ServerSession implements AutoCloseable {
        private final InetSocketAddress server;
        private final UdpSocket socket;
        private final int[] micros;
        private final BitSet affectedByStall = new BitSet();

        /** The sequence number plus one of each query in flight, by DNS message ID; 0 for none. */
        private final int[] inFlight = new int[queries.length];

        private int answered;

        ServerSession(int port, int count) throws IOException {
            server = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
            socket = UdpSocket.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            micros = new int[count];
            Arrays.fill(micros, (int) (LOSS_TIMEOUT.toNanos() / 1_000));
        }

        void send(int number) throws IOException {
            int id = number % queries.length;
            inFlight[id] = number + 1;
            socket.send(queries[id], queries[id].length, socket.address().getAddress(), server);
        }

        /** Records the responses that have arrived, and returns true if there were any. */
        boolean receive(long start, double perSecond) throws IOException {
            int received = socket.receive(false);
            long now = System.nanoTime();
            for (int i = 0; i < received; i++) {
                int length = socket.read(i, response);
                int id = (response[0] & 0xff) << 8 | (response[1] & 0xff);
                if (length > 1 && inFlight[id] != 0) {
                    int number = inFlight[id] - 1;
                    long due = scheduledNanos(number, start, perSecond);
                    micros[number] = (int) ((now - due) / 1_000);
                    affectedByStall.set(number, due <= lastStallEndNanos);
                    inFlight[id] = 0;
                    answered++;
                }
            }
            return received > 0;
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    /**
     * Sends the same queries to all ports simultaneously.
     *
     * @return the latencies for each port, in order
     */
    @SuppressWarnings("ThreadPriorityCheck") // Yielding lets the kernel deliver packets.
    List<Latencies> run(double perSecond, Duration duration, int... ports) throws IOException {
        int count = (int) (perSecond * duration.toNanos() / 1e9);
        List<ServerSession> sessions = new ArrayList<>();
        try {
            for (int port : ports) {
                sessions.add(new ServerSession(port, count));
            }
            long start = System.nanoTime();
            long end = start + duration.plus(LOSS_TIMEOUT).toNanos();
            lastStallEndNanos = start - 1;
            long previousIteration = start;
            int sent = 0;
            for (long now = start;
                    hasUnanswered(sessions, count) && now < end;
                    now = System.nanoTime()) {
                if (now - previousIteration > STALL_THRESHOLD.toNanos()) {
                    lastStallEndNanos = now;
                }
                previousIteration = now;
                for (; sent < count && scheduledNanos(sent, start, perSecond) <= now; sent++) {
                    for (ServerSession session : sessions) {
                        session.send(sent);
                    }
                }
                boolean received = false;
                for (ServerSession session : sessions) {
                    received |= session.receive(start, perSecond);
                }
                if (!received) {
                    Thread.yield();
                }
            }
            return sessions.stream()
                    .map(session -> new Latencies(session.micros, session.affectedByStall))
                    .toList();
        } finally {
            for (ServerSession session : sessions) {
                session.close();
            }
        }
    }

    private static long scheduledNanos(int number, long start, double perSecond) {
        return start + (long) (number * 1e9 / perSecond);
    }

    private static boolean hasUnanswered(List<ServerSession> sessions, int count) {
        return sessions.stream().anyMatch(session -> session.answered < count);
    }
}
