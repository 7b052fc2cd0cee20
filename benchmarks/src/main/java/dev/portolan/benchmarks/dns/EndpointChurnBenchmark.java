package dev.portolan.benchmarks.dns;

import static dev.portolan.benchmarks.dns.InterleavedRounds.formatMedians;
import static dev.portolan.benchmarks.dns.InterleavedRounds.median;
import static dev.portolan.benchmarks.dns.InterleavedRounds.runRound;

import dev.portolan.benchmarks.LoadGenerator;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.dns.InterleavedRounds.RoundResult;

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
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * A benchmark of a saturated single-core DNS server with and without {@link EndpointChurn}. It
 * measures the loss of throughput, and the delay until a change appears in responses.
 *
 * <p>The server process changes endpoints only while a marker file exists. It also writes the
 * current time into the address of one probe service, so that a response reveals its own age.
 */
final class EndpointChurnBenchmark {
    private static final String COREFILE =
            """
            clusterset.local:%1$d {
                bind 127.0.0.1
                portolan clusterset.local
            }
            """;

    private static final double GOAL_P99_MILLIS = 100;
    private static final double GOAL_THROUGHPUT_RATIO = 0.9;
    private static final int TIMEOUT_MILLIS = 500;

    private EndpointChurnBenchmark() {}

    static List<ResultRow> measure(Path directory, boolean quick) throws Exception {
        var load = new UdpLoadGenerator();
        Duration duration = Duration.ofSeconds(quick ? 1 : 6);
        int rounds = quick ? 1 : 7;
        List<RoundResult> withoutChurn = new ArrayList<>();
        List<RoundResult> withChurn = new ArrayList<>();
        List<Long> lags = new ArrayList<>();
        try (DnsServerProcess server =
                        DnsServerProcess.startPortolan(
                                "changing", COREFILE, directory, BenchmarkDnsMain.CHURN_ARGUMENT);
                ExecutorService probeExecutor = Executors.newSingleThreadExecutor()) {
            DnsServerProcess.pinLoadGenerator();
            Path churnFile =
                    directory.resolve("changing.Corefile" + BenchmarkDnsMain.CHURN_FILE_SUFFIX);
            Duration warmUp = Duration.ofSeconds(quick ? 2 : 20);
            var _ = load.run(server, warmUp);
            Files.createFile(churnFile);
            var _ = load.run(server, warmUp);
            Files.delete(churnFile);
            for (int round = 0; round < rounds; round++) {
                withoutChurn.add(runRound(server, duration, load));
                Files.createFile(churnFile);
                Future<List<Long>> roundLags =
                        probeExecutor.submit(() -> probeLagNanos(server.ports().plain(), duration));
                withChurn.add(runRound(server, duration, load));
                lags.addAll(roundLags.get());
                Files.delete(churnFile);
            }
        } finally {
            DnsServerProcess.unpinLoadGenerator();
        }
        lags.sort(null);
        String changes = "%,d changes/s".formatted(EndpointChurn.PER_SECOND);
        String throughput = "throughput as a share of that without changes, " + changes;
        double ratio =
                median(withChurn, RoundResult::perSecond)
                        / median(withoutChurn, RoundResult::perSecond);
        String medians =
                "without" + formatMedians(withoutChurn) + "; with" + formatMedians(withChurn);
        return List.of(
                ResultRow.atMost(
                        "change committed to change answered under full load, p99, " + changes,
                        new LoadGenerator.Result(0, lags).quantileMillis(0.99),
                        "ms",
                        GOAL_P99_MILLIS),
                ResultRow.atLeast(throughput, ratio, "x", GOAL_THROUGHPUT_RATIO).withPeer(medians));
    }

    /** Polls the probe service, and returns the age of each change when it first appears. */
    private static List<Long> probeLagNanos(int port, Duration duration)
            throws IOException, InterruptedException {
        List<Long> lags = new ArrayList<>();
        byte[] query =
                SyntheticServices.query(1, EndpointChurn.PROBE_SERVICE, SyntheticServices.TYPE_A);
        DatagramPacket response = new DatagramPacket(new byte[1232], 1232);
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(InetAddress.getLoopbackAddress(), port);
            byte[] last = new byte[0];
            long end = System.nanoTime() + duration.toNanos();
            while (System.nanoTime() < end) {
                Thread.sleep(1); // Keep the probe from adding load.
                socket.send(new DatagramPacket(query, query.length));
                try {
                    socket.receive(response);
                } catch (SocketTimeoutException e) {
                    continue; // Dropped under load; the next response includes the delay.
                }
                byte[] address = timestampAddress(response);
                if (!Arrays.equals(address, last)) {
                    if (last.length > 0) {
                        lags.add(EndpointChurn.ageNanos(address).orElseThrow());
                    }
                    last = address;
                }
            }
        }
        return lags;
    }

    /**
     * Returns the address that encodes a timestamp, or an empty array before the first change. Each
     * A record takes 16 bytes.
     */
    private static byte[] timestampAddress(DatagramPacket response) {
        byte[] data = response.getData();
        for (int end = response.getLength(); end >= 16; end -= 16) {
            byte[] address = Arrays.copyOfRange(data, end - 4, end);
            if (EndpointChurn.ageNanos(address).isPresent()) {
                return address;
            }
        }
        return new byte[0];
    }
}
