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
 * A single-threaded load generator that sends the query mix of {@link Questions} at a fixed rate to one or more servers.
 * 
 * <p>Latency counts from the scheduled send time, which avoids coordinated omission. Queries that were due or in flight while this thread stalled are marked, because their latency is not the server's.
 */
final class PacedQuestions {
    private static final Duration LOST = Duration.ofSeconds(1);

    /**
 * A longer loop iteration means that this thread was stalled.
 */
    private static final Duration INTERRUPTED = Duration.ofNanos(200_000);

    private final byte[][] queries = Questions.mixed();
    private final byte[] answer = new byte[UdpSocket.MAX_PACKET];

    private long resumed;

    /**
 * The response latencies of one server.
 */
    static final class Latencies {
        private final int[] micros;
        private final BitSet heldUp;

        private Latencies(int[] micros, BitSet heldUp) {
            this.micros = micros;
            this.heldUp = heldUp;
        }

        /**
 * Returns the latencies in query order, with one second for a lost query. The array is not copied.
 */
        int[] all() {
            return micros;
        }

        /**
 * Returns the latencies that no stall of the generator affected, in ascending order.
 */
        int[] sorted() {
            return IntStream.range(0, micros.length)
                    .filter(number -> !heldUp.get(number))
                    .map(number -> micros[number])
                    .sorted()
                    .toArray();
        }
    }

    /**
 * The socket and the measurements for one server.
 */
    private final class Line implements AutoCloseable {
        private final InetSocketAddress server;
        private final UdpSocket socket;
        private final int[] micros;
        private final BitSet heldUp = new BitSet();

        /**
 * The sequence number plus one of each query in flight, by DNS message ID; 0 for none.
 */
        private final int[] underWay = new int[queries.length];

        private int answered;

        Line(int port, int count) throws IOException {
            server = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
            socket = UdpSocket.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            micros = new int[count];
            Arrays.fill(micros, (int) (LOST.toNanos() / 1_000));
        }

        void ask(int number) throws IOException {
            int id = number % queries.length;
            underWay[id] = number + 1;
            socket.send(queries[id], queries[id].length, socket.address().getAddress(), server);
        }

        /**
 * Records the responses that have arrived, and returns true if there were any.
 */
        boolean hear(long start, double perSecond) throws IOException {
            int came = socket.receive(false);
            long now = System.nanoTime();
            for (int i = 0; i < came; i++) {
                int length = socket.read(i, answer);
                int id = (answer[0] & 0xff) << 8 | (answer[1] & 0xff);
                if (length > 1 && underWay[id] != 0) {
                    int number = underWay[id] - 1;
                    long due = due(number, start, perSecond);
                    micros[number] = (int) ((now - due) / 1_000);
                    heldUp.set(number, due <= resumed);
                    underWay[id] = 0;
                    answered++;
                }
            }
            return came > 0;
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    /**
 * Sends the same queries to all ports simultaneously.
 * @return the latencies for each port, in order
 */
    @SuppressWarnings("ThreadPriorityCheck") // Yielding lets the kernel deliver packets.
    List<Latencies> ask(double perSecond, Duration time, int... ports) throws IOException {
        int count = (int) (perSecond * time.toNanos() / 1e9);
        List<Line> lines = new ArrayList<>();
        try {
            for (int port : ports) {
                lines.add(new Line(port, count));
            }
            long start = System.nanoTime();
            long end = start + time.plus(LOST).toNanos();
            resumed = start - 1;
            long before = start;
            int asked = 0;
            for (long now = start; isOpen(lines, count) && now < end; now = System.nanoTime()) {
                if (now - before > INTERRUPTED.toNanos()) {
                    resumed = now;
                }
                before = now;
                for (; asked < count && due(asked, start, perSecond) <= now; asked++) {
                    for (Line line : lines) {
                        line.ask(asked);
                    }
                }
                boolean came = false;
                for (Line line : lines) {
                    came |= line.hear(start, perSecond);
                }
                if (!came) {
                    Thread.yield();
                }
            }
            return lines.stream().map(line -> new Latencies(line.micros, line.heldUp)).toList();
        } finally {
            for (Line line : lines) {
                line.close();
            }
        }
    }

    private static long due(int number, long start, double perSecond) {
        return start + (long) (number * 1e9 / perSecond);
    }

    private static boolean isOpen(List<Line> lines, int count) {
        return lines.stream().anyMatch(line -> line.answered < count);
    }
}
