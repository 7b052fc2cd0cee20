package dev.portolan.chaos.dns;

import dev.portolan.dns.plugin.DnsTransport;
import dev.portolan.dns.server.InProcessResponder;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The fuzzing run of one seed. Most packets are passed to the server in process, and the rest go
 * through its sockets. The seed determines the packets, but not the state that earlier packets left
 * in the server.
 */
final class DnsFuzzRound {
    /** The number of packets that one thread generates from one random source and sends. */
    private static final int CHUNK_PACKETS = 100;

    /** In each group of this many chunks, one is sent over a UDP socket and one over TCP. */
    private static final int SOCKET_CHUNK_INTERVAL = 50;

    /** Enough senders that queries waiting for the upstream do not hold up the others. */
    private static final int THREADS = 64;

    private static final long MAX_HEAP_BYTES = 256L << 20;

    private final FuzzedServer server;
    private final InProcessResponder handler;
    private final FuzzSocketClient socketClient;
    private final long seed;
    private final int packets;
    private final FuzzFindings findings = new FuzzFindings();
    private final AtomicLong responses = new AtomicLong();

    DnsFuzzRound(FuzzedServer server, long seed, int packets) {
        this.server = server;
        this.handler = server.packetHandler();
        this.socketClient = new FuzzSocketClient(server.port());
        this.seed = seed;
        this.packets = packets;
    }

    /**
     * The result of one seed.
     *
     * @param responses the number of responses to in-process packets
     * @param heapBytes the heap in use after the round
     * @param findings the violations found; empty if the round passed
     */
    record Result(long seed, int packets, long responses, long heapBytes, List<String> findings) {
        Result {
            findings = List.copyOf(findings);
        }
    }

    Result run() throws IOException, InterruptedException, ExecutionException {
        long failuresBefore = server.pluginFailures();
        var nextChunk = new AtomicInteger();
        try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> senders = new ArrayList<>();
            for (int i = 0; i < THREADS; i++) {
                senders.add(executor.submit(() -> sendChunks(nextChunk)));
            }
            for (Future<?> sender : senders) {
                sender.get();
            }
        }
        if (server.pluginFailures() > failuresBefore) {
            findings.add(
                    "plugins failed on " + (server.pluginFailures() - failuresBefore) + " queries");
        }
        socketClient.probe().forEach(findings::add);
        long heapBytes = usedHeapBytes();
        if (heapBytes > MAX_HEAP_BYTES) {
            findings.add((heapBytes >> 20) + " MiB of heap are in use after a garbage collection");
        }
        return new Result(seed, packets, responses.get(), heapBytes, findings.all());
    }

    private void sendChunks(AtomicInteger nextChunk) {
        for (int chunk = nextChunk.getAndIncrement();
                chunk * CHUNK_PACKETS < packets;
                chunk = nextChunk.getAndIncrement()) {
            sendChunk(chunk);
        }
    }

    private void sendChunk(int chunk) {
        var random = new SplittableRandom(seed << 32 | chunk);
        var generator = new QueryPacketGenerator(FuzzedServer.queryNames());
        List<byte[]> chunkPackets = new ArrayList<>();
        for (int i = 0; i < Math.min(CHUNK_PACKETS, packets - chunk * CHUNK_PACKETS); i++) {
            chunkPackets.add(generator.next(random));
        }
        try {
            switch (chunk % SOCKET_CHUNK_INTERVAL) {
                case 1 -> socketClient.sendOverUdp(chunkPackets).forEach(findings::add);
                case 2 -> socketClient.sendOverTcp(chunkPackets).forEach(findings::add);
                default -> {
                    for (byte[] packet : chunkPackets) {
                        sendInProcess(packet, random);
                    }
                }
            }
        } catch (IOException e) {
            findings.add("chunk " + chunk + ": " + e);
        }
    }

    private void sendInProcess(byte[] packet, SplittableRandom random) {
        DnsTransport transport = random.nextInt(4) == 0 ? DnsTransport.TCP : DnsTransport.UDP;
        byte[] address = new byte[random.nextInt(8) == 0 ? 16 : 4];
        random.nextBytes(address);
        List<byte[]> received = new ArrayList<>();
        try {
            handler.answer(
                    packet,
                    new InetSocketAddress(InetAddress.getByAddress(address), 4711),
                    transport,
                    (buffer, length) -> received.add(Arrays.copyOf(buffer, length)));
        } catch (IOException | RuntimeException | StackOverflowError e) {
            findings.add(FuzzFindings.describe("threw " + e, transport, packet));
            return;
        }
        responses.addAndGet(received.size());
        ResponseInvariants.findViolation(packet, transport, received)
                .ifPresent(violation ->
                        findings.add(FuzzFindings.describe(violation, transport, packet)));
    }

    /** Returns the heap in use after a garbage collection. */
    private static long usedHeapBytes() {
        System.gc();
        Runtime runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory();
    }
}
