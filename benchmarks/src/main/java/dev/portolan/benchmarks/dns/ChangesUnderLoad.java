package dev.portolan.benchmarks.dns;

import dev.portolan.benchmarks.Load;
import dev.portolan.benchmarks.Row;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.ToDoubleFunction;

/**
 * A benchmark of a saturated single-core DNS server with and without {@link Changes}. It measures the loss of throughput, and the delay until a change appears in responses.
 */
final class ChangesUnderLoad {
    private static final String COREFILE =
            """
            clusterset.local:%1$d {
                bind 127.0.0.1
                portolan clusterset.local
            }
            """;

    private static final double MOST_MILLIS = 100;
    private static final double KEPT = 0.9;
    private static final int TIMEOUT_MILLIS = 500;

    private ChangesUnderLoad() {}

    static List<Row> measure(Path folder, boolean quick) throws Exception {
        Questions questions = new Questions();
        Duration time = Duration.ofSeconds(quick ? 3 : 6);
        int rounds = quick ? 3 : 7;
        List<Seen> quiet = new ArrayList<>();
        List<Seen> busy = new ArrayList<>();
        List<Long> lags = new ArrayList<>();
        try (NameServer server =
                        NameServer.startOurs(
                                "changing", COREFILE, folder, AnsweringProcess.CHANGING);
                ExecutorService watching = Executors.newSingleThreadExecutor()) {
            NameServer.stayOff();
            Path file = folder.resolve("changing.Corefile" + AnsweringProcess.CHANGES);
            Duration warming = Duration.ofSeconds(quick ? 10 : 20);
            var _ = questions.ask(server.sockets().plain(), warming);
            Files.createFile(file);
            var _ = questions.ask(server.sockets().plain(), warming);
            Files.delete(file);
            for (int round = 0; round < rounds; round++) {
                quiet.add(ask(questions, server, time));
                Files.createFile(file);
                Future<List<Long>> seen =
                        watching.submit(() -> lags(server.sockets().plain(), time));
                busy.add(ask(questions, server, time));
                lags.addAll(seen.get());
                Files.delete(file);
            }
        } finally {
            NameServer.goAnywhere();
        }
        lags.sort(null);
        String changes = "%,d changes/s".formatted(Changes.PER_SECOND);
        return List.of(
                new Row(
                        "change committed to change answered under full load, p99, " + changes,
                        new Load.Seen(0, lags).quantile(0.99),
                        "ms",
                        new Row.Goal.AtMost(MOST_MILLIS),
                        Optional.empty()),
                new Row(
                        "answers that are left of those without changes, " + changes,
                        median(busy, Seen::perSecond) / median(quiet, Seen::perSecond),
                        "x",
                        new Row.Goal.AtLeast(KEPT),
                        Optional.of("without" + describe(quiet) + "; with" + describe(busy))));
    }

    /**
 * The result of one round.
 * @param micros the CPU time per response, including the time spent on changes
 */
    private record Seen(double perSecond, double micros) {}

    private static Seen ask(Questions questions, NameServer server, Duration time)
            throws IOException {
        Duration before = server.process().cpuTime();
        long answers = questions.ask(server.sockets().plain(), time);
        double micros = server.process().cpuTime().minus(before).toNanos() / 1e3;
        return new Seen(answers * 1e9 / time.toNanos(), micros / answers);
    }

    private static String describe(List<Seen> seen) {
        return String.format(
                Locale.ROOT,
                " %,.0f/s at %.2f µs",
                median(seen, Seen::perSecond),
                median(seen, Seen::micros));
    }

    private static double median(List<Seen> seen, ToDoubleFunction<Seen> figure) {
        return seen.stream()
                .mapToDouble(figure)
                .sorted()
                .skip(seen.size() / 2)
                .findFirst()
                .orElseThrow();
    }

    /**
 * Polls the probe service, and returns the age of each change when it first appears.
 */
    private static List<Long> lags(int port, Duration time)
            throws IOException, InterruptedException {
        List<Long> lags = new ArrayList<>();
        byte[] query = Federation.query(1, Changes.WATCHED, Federation.A);
        DatagramPacket reply = new DatagramPacket(new byte[1232], 1232);
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(InetAddress.getLoopbackAddress(), port);
            byte[] last = new byte[0];
            long end = System.nanoTime() + time.toNanos();
            while (System.nanoTime() < end) {
                Thread.sleep(1); // Keep the probe from adding load.
                socket.send(new DatagramPacket(query, query.length));
                try {
                    socket.receive(reply);
                } catch (SocketTimeoutException e) {
                    continue; // Dropped under load; the next response includes the delay.
                }
                byte[] address = changing(reply);
                if (!Arrays.equals(address, last)) {
                    if (last.length > 0) {
                        lags.add(Changes.ageNanos(address).orElseThrow());
                    }
                    last = address;
                }
            }
        }
        return lags;
    }

    /**
 * Returns the address that encodes a timestamp, or an empty array before the first change. Each A record takes 16 bytes.
 */
    private static byte[] changing(DatagramPacket reply) {
        byte[] data = reply.getData();
        for (int end = reply.getLength(); end >= 16; end -= 16) {
            byte[] address = Arrays.copyOfRange(data, end - 4, end);
            if (Changes.ageNanos(address).isPresent()) {
                return address;
            }
        }
        return new byte[0];
    }
}
