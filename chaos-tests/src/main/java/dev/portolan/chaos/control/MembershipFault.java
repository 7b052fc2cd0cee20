package dev.portolan.chaos.control;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A fault that adds, removes and replaces nodes and transfers leadership, while clients write and
 * nodes are killed.
 */
final class MembershipFault {
    private static final int CHANGES = 5;
    private static final Duration EXIT_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration PROGRESS_TIMEOUT = Duration.ofMinutes(1);

    private final ChaosCluster cluster;
    private final ClientWorkload workload;
    private final SplittableRandom random;
    private final MembershipOperator operator;
    private final List<String> events;
    private final List<String> anomalies = new ArrayList<>();

    MembershipFault(
            ChaosCluster cluster,
            ClientWorkload workload,
            SplittableRandom random,
            List<String> events) {
        this.cluster = cluster;
        this.workload = workload;
        this.random = random;
        this.operator = new MembershipOperator(cluster, random);
        this.events = events;
    }

    List<String> inject() throws IOException, InterruptedException {
        for (int change = 0; change < CHANGES; change++) {
            if (random.nextBoolean()) {
                int node = cluster.randomNode(random);
                events.add("node " + node + ": kill -9 and restart");
                cluster.process(node).kill();
                cluster.start(node);
            }
            makeRandomChange();
            workload.awaitMoreWrites(10, PROGRESS_TIMEOUT);
        }
        return anomalies;
    }

    /**
     * Makes one random change. A node of a two-node cluster is never replaced, because the other
     * node alone has no quorum.
     */
    private void makeRandomChange() throws IOException, InterruptedException {
        int size = cluster.nodes().size();
        int choice = random.nextInt(4);
        if (choice == 0) {
            int node = cluster.randomNode(random);
            events.add("leadership is transferred to node " + node);
            operator.transferLeadership(node);
        } else if (choice == 1 && size > 2) {
            int node = cluster.randomNode(random);
            events.add("node " + node + " is replaced");
            operator.replace(node);
        } else if (size == ChaosCluster.ALL_NODES.size() || (size == 3 && random.nextInt(3) == 0)) {
            remove(cluster.randomNode(random));
        } else {
            add();
        }
    }

    private void add() throws IOException, InterruptedException {
        int node =
                ChaosCluster.ALL_NODES.stream()
                        .filter(candidate -> !cluster.nodes().contains(candidate))
                        .findFirst()
                        .orElseThrow();
        events.add("node " + node + " is added");
        operator.add(node);
    }

    private void remove(int node) throws IOException, InterruptedException {
        events.add("node " + node + " is removed");
        operator.remove(node);
        String cause =
                cluster.process(node)
                        .awaitExit(EXIT_TIMEOUT)
                        .orElse("the process is still running");
        if (!cause.contains("was removed")) {
            anomalies.add("node " + node + " did not exit because of its removal: " + cause);
        }
        cluster.process(node).kill();
    }
}
