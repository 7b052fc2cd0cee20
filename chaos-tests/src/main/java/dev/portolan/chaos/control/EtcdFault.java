package dev.portolan.chaos.control;

import dev.portolan.control.engines.LocalEtcdCluster;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** The faults of the etcd under the nodes. Each leaves all etcd members running again. */
final class EtcdFault {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int WRITES_DURING_FAULT = 50;

    /**
     * Enough for the leader to write two snapshots, each of which trims the log and compacts etcd.
     */
    private static final long BYTES_FOR_TWO_SNAPSHOTS = 40L << 20;

    private final ChaosCluster cluster;
    private final LocalEtcdCluster etcd;
    private final ClientWorkload workload;
    private final SplittableRandom random;
    private final List<String> events;

    EtcdFault(
            ChaosCluster cluster,
            ClientWorkload workload,
            SplittableRandom random,
            List<String> events) {
        this.cluster = cluster;
        this.etcd = cluster.etcd();
        this.workload = workload;
        this.random = random;
        this.events = events;
    }

    void killMember() throws InterruptedException {
        int member = pickMember();
        events.add("etcd member " + member + ": kill -9");
        etcd.kill(member);
        workload.awaitMoreWrites(WRITES_DURING_FAULT, TIMEOUT);
        etcd.start(member);
    }

    void pauseMember() throws IOException, InterruptedException {
        int member = pickMember();
        long pid = etcd.process(member).orElseThrow().pid();
        events.add("etcd member " + member + ": SIGSTOP");
        ChaosNodeProcess.signal("-STOP", pid);
        Thread.sleep(random.nextInt(1_500, 5_000));
        workload.awaitMoreWrites(WRITES_DURING_FAULT, TIMEOUT);
        ChaosNodeProcess.signal("-CONT", pid);
    }

    void loseQuorum() throws InterruptedException {
        int first = pickMember();
        List<Integer> members =
                IntStream.range(0, random.nextInt(2, etcd.size() + 1))
                        .mapToObj(i -> (first + i) % etcd.size())
                        .toList();
        events.add("etcd members " + members + ": kill -9");
        members.forEach(etcd::kill);
        Thread.sleep(random.nextInt(500, 4_000));
        members.forEach(etcd::start);
    }

    void compactBehind(int node) throws IOException, InterruptedException {
        List<Integer> others = cluster.nodesExcept(node);
        events.add(
                "node %d: SIGSTOP while %d MiB are written"
                        .formatted(node, BYTES_FOR_TWO_SNAPSHOTS >> 20));
        cluster.process(node).pause();
        try (BulkWriter writer =
                new BulkWriter(() -> cluster.clientAddress(cluster.awaitLeader(others, TIMEOUT)))) {
            writer.write(BYTES_FOR_TWO_SNAPSHOTS);
        }
    }

    /** Returns etcd's leader two times out of three, and otherwise any member. */
    private int pickMember() {
        return random.nextInt(3) > 0 ? etcd.awaitLeader() : random.nextInt(etcd.size());
    }
}
