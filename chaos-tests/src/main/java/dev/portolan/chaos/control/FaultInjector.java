package dev.portolan.chaos.control;

import dev.portolan.chaos.disk.PowerCut;
import dev.portolan.chaos.disk.PowerCut.EntryDurability;
import dev.portolan.control.engines.LogEngine;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;

/**
 * Injects one fault, with random details, while the clients are running. The cluster may still be
 * broken afterwards; {@link ChaosRound} recovers it. Use each instance once.
 */
final class FaultInjector {
    private static final Duration ELECTION_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);

    /** The time within which a node must halt after its disk fails. */
    private static final Duration HALT_TIMEOUT = Duration.ofMinutes(1);

    private final ChaosCluster cluster;
    private final ClientWorkload workload;
    private final SplittableRandom random;
    private final List<String> events;

    /**
     * Creates an injector.
     *
     * @param events receives a description of each action
     */
    FaultInjector(
            ChaosCluster cluster,
            ClientWorkload workload,
            SplittableRandom random,
            List<String> events) {
        this.cluster = cluster;
        this.workload = workload;
        this.random = random;
        this.events = events;
    }

    /** Injects the fault and returns the anomalies that show before recovery. */
    List<String> inject(FaultKind kind) throws IOException, InterruptedException {
        switch (kind) {
            case POWER_CUT -> powerCut(false);
            case POWER_CUT_LEADER_LAST -> powerCut(true);
            case KILL -> kill();
            case KILL_ALL -> killAll();
            case PAUSE -> pause();
            case PARTITION -> partition();
            case WIPE -> {
                int leader = leader();
                return new LostDiskFault(cluster, workload, random, events)
                        .inject(leader, followerOf(leader));
            }
            case LAG -> {
                return new LaggingFollowerFault(cluster, events).inject(follower());
            }
            case ROLLING_RESTART -> rollingRestart();
            case SLOW_DISK -> slowDisk();
            case FULL_DISK -> {
                return fullDisk();
            }
            case SYNC_ERROR -> {
                return syncError();
            }
            case BIT_FLIP -> new BitFlipFault(cluster, random, events).inject(follower());
            case CLOCK_JUMP -> clockJump();
            case MEMBERSHIP -> {
                return new MembershipFault(cluster, workload, random, events).inject();
            }
            case DEPOSED_BY_PARTITION, DEPOSED_BY_PAUSE -> {
                return new DeposedLeaderFault(cluster, events).inject(kind);
            }
            case ETCD_KILL -> etcdFault().killMember();
            case ETCD_PAUSE -> etcdFault().pauseMember();
            case ETCD_QUORUM_LOSS -> etcdFault().loseQuorum();
            case ETCD_COMPACTION -> etcdFault().compactBehind(pickTarget());
        }
        return List.of();
    }

    private EtcdFault etcdFault() {
        return new EtcdFault(cluster, workload, random, events);
    }

    private void powerCut(boolean leaderLast) throws IOException, InterruptedException {
        sleepBetween(100, 1_000);
        int leader = leader();
        List<Integer> order = shuffledNodes();
        for (int node : order) {
            cluster.process(node).kill();
        }
        for (int node : cluster.nodes()) {
            boolean loseAll = random.nextInt(3) > 0;
            PowerCut powerCut =
                    loseAll
                            ? PowerCut.losingAll(EntryDurability.SYNCED_WITH_DIRECTORY)
                            : PowerCut.losingSome(EntryDurability.SYNCED_WITH_DIRECTORY, random);
            events.add(
                    "node %d: power cut, worst=%s, %s"
                            .formatted(node, loseAll, cluster.disk(node).cutPower(powerCut)));
        }
        Collections.rotate(order, random.nextInt(order.size()));
        if (leaderLast) {
            order.removeIf(node -> node == leader);
            order.add(leader);
        }
        for (int node : order) {
            if (leaderLast && node == leader) {
                cluster.awaitLeader(order.subList(0, 2), ELECTION_TIMEOUT);
            }
            events.add("node " + node + " starts");
            cluster.start(node);
            sleepBetween(0, 300);
        }
    }

    private void kill() throws IOException, InterruptedException {
        int node = pickTarget();
        events.add("node " + node + ": kill -9");
        cluster.process(node).kill();
        sleepBetween(500, 3_000);
    }

    private void killAll() throws IOException, InterruptedException {
        List<Integer> order = shuffledNodes();
        events.add("kill -9 of " + order);
        for (int node : order) {
            cluster.process(node).kill();
        }
    }

    private void pause() throws IOException, InterruptedException {
        int node = pickTarget();
        events.add("node " + node + ": SIGSTOP");
        cluster.process(node).pause();
        sleepBetween(1_500, 5_000);
        cluster.process(node).resume();
        sleepBetween(200, 1_000);
    }

    private void partition() throws IOException, InterruptedException {
        int leader = leader();
        int follower = follower();
        int node = random.nextBoolean() ? leader : follower;
        int partner =
                cluster.engine() == LogEngine.ETCD
                        ? cluster.partnersOf(leader).get(random.nextInt(cluster.etcd().size()))
                        : follower;
        switch (random.nextInt(6)) {
            case 0 -> {
                isolate(node, true, true);
                events.add("node " + node + " is isolated");
            }
            case 1 -> {
                isolate(node, true, false);
                events.add("node " + node + ": outgoing traffic is blocked");
            }
            case 2 -> {
                isolate(node, false, true);
                events.add("node " + node + ": incoming traffic is blocked");
            }
            case 3 -> {
                cluster.network().block(leader, partner);
                cluster.network().block(partner, leader);
                events.add("traffic between nodes " + leader + " and " + partner + " is blocked");
            }
            case 4 -> {
                boolean fromLeader = random.nextBoolean();
                int from = fromLeader ? leader : partner;
                int to = fromLeader ? partner : leader;
                cluster.network().block(from, to);
                events.add("traffic to node " + to + " from node " + from + " is blocked");
            }
            default -> {
                for (int isolated : cluster.nodes()) {
                    isolate(isolated, true, true);
                }
                events.add("all nodes are isolated");
            }
        }
        sleepBetween(1_500, 5_000);
        cluster.network().heal();
        events.add("healed");
        sleepBetween(200, 1_000);
    }

    private void rollingRestart() throws IOException, InterruptedException {
        for (int node : shuffledNodes()) {
            events.add("node " + node + ": kill -9 and restart");
            cluster.process(node).kill();
            sleepBetween(0, 1_000);
            cluster.start(node);
            cluster.awaitReady(node, READY_TIMEOUT);
        }
    }

    private void slowDisk() throws InterruptedException {
        int node = pickTarget();
        int millis = random.nextInt(20, 400);
        events.add("node " + node + ": every fsync takes " + millis + " ms");
        cluster.disk(node).slowSyncs(Duration.ofMillis(millis));
        sleepBetween(2_000, 5_000);
    }

    private List<String> fullDisk() throws IOException, InterruptedException {
        int node = pickTarget();
        events.add("node " + node + ": disk full");
        cluster.disk(node).simulateFull();
        List<String> anomalies = expectHalt(node);
        sleepBetween(0, 2_000);
        return anomalies;
    }

    /** Fails fsync on one node, and discards the node's unsynced data once it has exited. */
    private List<String> syncError() throws IOException, InterruptedException {
        int node = pickTarget();
        events.add("node " + node + ": fsync fails");
        cluster.disk(node).failSyncs();
        List<String> anomalies = expectHalt(node);
        cluster.process(node).kill();
        cluster.disk(node).clearFaults();
        PowerCut powerCut = PowerCut.losingAll(EntryDurability.SYNCED_WITH_DIRECTORY);
        events.add("node %d: %s".formatted(node, cluster.disk(node).cutPower(powerCut)));
        return anomalies;
    }

    private List<String> expectHalt(int node) throws IOException, InterruptedException {
        boolean mustHalt = cluster.engine() == LogEngine.EMBEDDED;
        Optional<String> cause =
                cluster.process(node)
                        .awaitExit(mustHalt ? HALT_TIMEOUT : HALT_TIMEOUT.dividedBy(12));
        events.add("node " + node + cause.map(" stopped: "::concat).orElse(" is still running"));
        return mustHalt && cause.isEmpty()
                ? List.of("node " + node + " keeps running although its disk fails")
                : List.of();
    }

    private void clockJump() throws InterruptedException {
        for (int jump = 0; jump < 4; jump++) {
            int node = cluster.randomNode(random);
            Duration offset = Duration.ofSeconds(random.nextLong(-100_000, 100_000));
            events.add("node " + node + ": clock offset is " + offset);
            cluster.disk(node).setClockOffset(offset);
            sleepBetween(200, 1_000);
        }
    }

    private void isolate(int node, boolean outgoing, boolean incoming)
            throws IOException, InterruptedException {
        for (int other : cluster.partnersOf(node)) {
            if (outgoing) {
                cluster.network().block(node, other);
            }
            if (incoming) {
                cluster.network().block(other, node);
            }
        }
    }

    private int leader() throws InterruptedException {
        return cluster.awaitLeader(cluster.nodes(), ELECTION_TIMEOUT);
    }

    private int follower() throws InterruptedException {
        return followerOf(leader());
    }

    private int followerOf(int leader) {
        List<Integer> followers = cluster.nodesExcept(leader);
        return followers.get(random.nextInt(followers.size()));
    }

    /** Returns the leader two times out of three, and otherwise a random follower. */
    private int pickTarget() throws InterruptedException {
        return random.nextInt(3) > 0 ? leader() : follower();
    }

    private List<Integer> shuffledNodes() {
        List<Integer> order = new ArrayList<>(cluster.nodes());
        Collections.shuffle(order, new Random(random.nextLong()));
        return order;
    }

    private void sleepBetween(int minMillis, int maxMillis) throws InterruptedException {
        Thread.sleep(random.nextInt(minMillis, maxMillis + 1));
    }
}
