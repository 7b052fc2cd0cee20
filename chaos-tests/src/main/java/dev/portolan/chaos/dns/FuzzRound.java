package dev.portolan.chaos.dns;

import dev.portolan.dns.plugin.Transport;
import dev.portolan.dns.server.PacketAnswers;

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
 * The fuzzing run of one seed. Most packets are passed to the server in process, and the rest go through its sockets. The seed determines the packets, but not the state that earlier packets left in the server.
 */
final class FuzzRound {
    /**
 * The number of packets that one thread generates from one random source and sends.
 */
    private static final int CHUNK = 100;

    /**
 * In each group of this many chunks, one is sent over a UDP socket and one over TCP.
 */
    private static final int SOCKET_SHARE = 50;

    /**
 * Enough senders that queries waiting for the upstream do not hold up the others.
 */
    private static final int THREADS = 64;

    private static final long MEMORY = 256L << 20;

    private final FuzzedServer server;
    private final PacketAnswers answers;
    private final SocketClient sockets;
    private final long seed;
    private final int packets;
    private final Findings findings = new Findings();
    private final AtomicLong replies = new AtomicLong();

    FuzzRound(FuzzedServer server, long seed, int packets) {
        this.server = server;
        this.answers = server.packets();
        this.sockets = new SocketClient(server.port());
        this.seed = seed;
        this.packets = packets;
    }

    /**
 * The result of one seed.
 * @param replies the number of responses to in-process packets
 * @param heap the heap in use after the round
 * @param findings the violations found; empty if the round passed
 */
    record Result(long seed, int packets, long replies, long heap, List<String> findings) {
        Result {
            findings = List.copyOf(findings);
        }
    }

    Result run() throws IOException, InterruptedException, ExecutionException {
        long failures = server.failures();
        var next = new AtomicInteger();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> senders = new ArrayList<>();
            for (int i = 0; i < THREADS; i++) {
                senders.add(threads.submit(() -> sendChunks(next)));
            }
            for (Future<?> sender : senders) {
                sender.get();
            }
        }
        if (server.failures() > failures) {
            findings.add("plugins failed on " + (server.failures() - failures) + " queries");
        }
        sockets.good().forEach(findings::add);
        long heap = heap();
        if (heap > MEMORY) {
            findings.add((heap >> 20) + " MiB of heap are in use after a garbage collection");
        }
        return new Result(seed, packets, replies.get(), heap, findings.all());
    }

    private void sendChunks(AtomicInteger next) {
        for (int chunk = next.getAndIncrement();
                chunk * CHUNK < packets;
                chunk = next.getAndIncrement()) {
            send(chunk);
        }
    }

    private void send(int chunk) {
        var random = new SplittableRandom(seed << 32 | chunk);
        var maker = new PacketMaker(FuzzedServer.names());
        List<byte[]> all = new ArrayList<>();
        for (int i = 0; i < Math.min(CHUNK, packets - chunk * CHUNK); i++) {
            all.add(maker.next(random));
        }
        try {
            switch (chunk % SOCKET_SHARE) {
                case 1 -> sockets.overUdp(all).forEach(findings::add);
                case 2 -> sockets.overTcp(all).forEach(findings::add);
                default -> {
                    for (byte[] packet : all) {
                        send(packet, random);
                    }
                }
            }
        } catch (IOException e) {
            findings.add("chunk " + chunk + ": " + e);
        }
    }

    private void send(byte[] packet, SplittableRandom random) {
        Transport transport = random.nextInt(4) == 0 ? Transport.TCP : Transport.UDP;
        byte[] address = new byte[random.nextInt(8) == 0 ? 16 : 4];
        random.nextBytes(address);
        List<byte[]> got = new ArrayList<>();
        try {
            answers.answer(
                    packet,
                    new InetSocketAddress(InetAddress.getByAddress(address), 4711),
                    transport,
                    (buffer, length) -> got.add(Arrays.copyOf(buffer, length)));
        } catch (IOException | RuntimeException | StackOverflowError e) {
            findings.add(Findings.describe("threw " + e, transport, packet));
            return;
        }
        replies.addAndGet(got.size());
        ReplyRules.broken(packet, transport, got)
                .ifPresent(what -> findings.add(Findings.describe(what, transport, packet)));
    }

    /**
 * Returns the heap in use after a garbage collection.
 */
    private static long heap() {
        System.gc();
        Runtime runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory();
    }
}
