package dev.portolan.chaos.control;

import dev.portolan.chaos.disk.PowerCut;
import dev.portolan.chaos.disk.PowerCut.Names;
import dev.portolan.control.Engine;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;

/**
 * Injects one fault, with random details, while the clients are running. The cluster may still be broken afterwards; {@link Round} recovers it. Use each instance once.
 */
final class Strike {
    private static final Duration ELECTION = Duration.ofMinutes(2);
    private static final Duration READY = Duration.ofMinutes(2);

    /**
 * The time within which a node must halt after its disk fails.
 */
    private static final Duration STOPPING = Duration.ofMinutes(1);

    private final ChaosCluster cluster;
    private final Workload workload;
    private final SplittableRandom random;
    private final List<String> events;

    /**
 * Creates an injector.
 * @param events receives a description of each action
 */
    Strike(ChaosCluster cluster, Workload workload, SplittableRandom random, List<String> events) {
        this.cluster = cluster;
        this.workload = workload;
        this.random = random;
        this.events = events;
    }

    /**
 * Injects the fault and returns the anomalies that show before recovery.
 */
    List<String> strike(Kind kind) throws IOException, InterruptedException {
        switch (kind) {
            case POWER_CUT -> powerCut(false);
            case POWER_CUT_LEADER_LAST -> powerCut(true);
            case KILL -> kill();
            case KILL_ALL -> killAll();
            case PAUSE -> pause();
            case PARTITION -> partition();
            case WIPE -> {
                int leader = leader();
                return new LostDisk(cluster, workload, random, events)
                        .strike(leader, followerOf(leader));
            }
            case LAG -> {
                return new Lag(cluster, events).strike(follower());
            }
            case ROLLING_RESTART -> rollingRestart();
            case SLOW_DISK -> slowDisk();
            case FULL_DISK -> {
                return fullDisk();
            }
            case SYNC_ERROR -> {
                return syncError();
            }
            case BIT_FLIP -> new BitFlip(cluster, random, events).strike(follower());
            case CLOCK_JUMP -> clockJump();
            case MEMBERSHIP -> {
                return new ChangingNodes(cluster, workload, random, events).strike();
            }
            case DEPOSED_BY_PARTITION, DEPOSED_BY_PAUSE -> {
                return new DeposedLeader(cluster, events).strike(kind);
            }
        }
        return List.of();
    }

    private void powerCut(boolean leaderLast) throws IOException, InterruptedException {
        sleep(100, 1_000);
        int leader = leader();
        List<Integer> order = shuffled();
        for (int node : order) {
            cluster.process(node).kill();
        }
        for (int node : cluster.nodes()) {
            boolean worst = random.nextInt(3) > 0;
            PowerCut cut =
                    worst
                            ? PowerCut.losingAll(Names.SYNCED_WITH_DIRECTORY)
                            : PowerCut.losingSome(Names.SYNCED_WITH_DIRECTORY, random);
            events.add(
                    "node %d: power cut, worst=%s, %s"
                            .formatted(node, worst, cluster.disk(node).cutPower(cut)));
        }
        Collections.rotate(order, random.nextInt(order.size()));
        if (leaderLast) {
            order.removeIf(node -> node == leader);
            order.add(leader);
        }
        for (int node : order) {
            if (leaderLast && node == leader) {
                cluster.awaitLeader(order.subList(0, 2), ELECTION);
            }
            events.add("node " + node + " starts");
            cluster.start(node);
            sleep(0, 300);
        }
    }

    private void kill() throws IOException, InterruptedException {
        int node = oftenTheLeader();
        events.add("node " + node + ": kill -9");
        cluster.process(node).kill();
        sleep(500, 3_000);
    }

    private void killAll() throws IOException, InterruptedException {
        List<Integer> order = shuffled();
        events.add("kill -9 of " + order);
        for (int node : order) {
            cluster.process(node).kill();
        }
    }

    private void pause() throws IOException, InterruptedException {
        int node = oftenTheLeader();
        events.add("node " + node + ": SIGSTOP");
        cluster.process(node).stop();
        sleep(1_500, 5_000);
        cluster.process(node).resume();
        sleep(200, 1_000);
    }

    private void partition() throws IOException, InterruptedException {
        int leader = leader();
        int follower = follower();
        int node = random.nextBoolean() ? leader : follower;
        switch (random.nextInt(6)) {
            case 0 -> {
                cut(node, true, true);
                events.add("node " + node + " is isolated");
            }
            case 1 -> {
                cut(node, true, false);
                events.add("node " + node + ": outgoing traffic is blocked");
            }
            case 2 -> {
                cut(node, false, true);
                events.add("node " + node + ": incoming traffic is blocked");
            }
            case 3 -> {
                cluster.network().cut(leader, follower);
                cluster.network().cut(follower, leader);
                events.add("traffic between nodes " + leader + " and " + follower + " is blocked");
            }
            case 4 -> {
                boolean fromLeader = random.nextBoolean();
                int from = fromLeader ? leader : follower;
                int to = fromLeader ? follower : leader;
                cluster.network().cut(from, to);
                events.add("traffic to node " + to + " from node " + from + " is blocked");
            }
            default -> {
                for (int one : cluster.nodes()) {
                    cut(one, true, true);
                }
                events.add("all nodes are isolated");
            }
        }
        sleep(1_500, 5_000);
        cluster.network().heal();
        events.add("healed");
        sleep(200, 1_000);
    }

    private void rollingRestart() throws IOException, InterruptedException {
        for (int node : shuffled()) {
            events.add("node " + node + ": kill -9 and restart");
            cluster.process(node).kill();
            sleep(0, 1_000);
            cluster.start(node);
            cluster.awaitReady(node, READY);
        }
    }

    private void slowDisk() throws InterruptedException {
        int node = oftenTheLeader();
        int millis = random.nextInt(20, 400);
        events.add("node " + node + ": every fsync takes " + millis + " ms");
        cluster.disk(node).slowSyncs(Duration.ofMillis(millis));
        sleep(2_000, 5_000);
    }

    private List<String> fullDisk() throws IOException, InterruptedException {
        int node = oftenTheLeader();
        events.add("node " + node + ": disk full");
        cluster.disk(node).fill();
        List<String> anomalies = stopsByItself(node);
        sleep(0, 2_000);
        return anomalies;
    }

    /**
 * Fails fsync on one node, and discards the node's unsynced data once it has exited.
 */
    private List<String> syncError() throws IOException, InterruptedException {
        int node = oftenTheLeader();
        events.add("node " + node + ": fsync fails");
        cluster.disk(node).failSyncs();
        List<String> anomalies = stopsByItself(node);
        cluster.process(node).kill();
        cluster.disk(node).mend();
        events.add(
                "node %d: %s"
                        .formatted(
                                node,
                                cluster.disk(node)
                                        .cutPower(
                                                PowerCut.losingAll(Names.SYNCED_WITH_DIRECTORY))));
        return anomalies;
    }

    private List<String> stopsByItself(int node) throws IOException, InterruptedException {
        boolean must = cluster.engine() == Engine.PORTOLAN;
        Optional<String> why =
                cluster.process(node).awaitEnd(must ? STOPPING : STOPPING.dividedBy(12));
        events.add("node " + node + why.map(" stopped: "::concat).orElse(" is still running"));
        return must && why.isEmpty()
                ? List.of("node " + node + " keeps running although its disk fails")
                : List.of();
    }

    private void clockJump() throws InterruptedException {
        for (int jump = 0; jump < 4; jump++) {
            int node = cluster.nodes().get(random.nextInt(cluster.nodes().size()));
            Duration ahead = Duration.ofSeconds(random.nextLong(-100_000, 100_000));
            events.add("node " + node + ": clock offset is " + ahead);
            cluster.disk(node).moveClock(ahead);
            sleep(200, 1_000);
        }
    }

    private void cut(int node, boolean outgoing, boolean incoming)
            throws IOException, InterruptedException {
        for (int other : cluster.nodes()) {
            if (other != node && outgoing) {
                cluster.network().cut(node, other);
            }
            if (other != node && incoming) {
                cluster.network().cut(other, node);
            }
        }
    }

    private int leader() throws InterruptedException {
        return cluster.awaitLeader(cluster.nodes(), ELECTION);
    }

    private int follower() throws InterruptedException {
        return followerOf(leader());
    }

    private int followerOf(int leader) {
        List<Integer> followers = cluster.nodes().stream().filter(node -> node != leader).toList();
        return followers.get(random.nextInt(followers.size()));
    }

/**
 * Returns the leader two times out of three, and otherwise a random follower.
 */
    private int oftenTheLeader() throws InterruptedException {
        return random.nextInt(3) > 0 ? leader() : follower();
    }

    private List<Integer> shuffled() {
        List<Integer> order = new ArrayList<>(cluster.nodes());
        Collections.shuffle(order, new Random(random.nextLong()));
        return order;
    }

    private void sleep(int leastMillis, int mostMillis) throws InterruptedException {
        Thread.sleep(random.nextInt(leastMillis, mostMillis + 1));
    }
}
