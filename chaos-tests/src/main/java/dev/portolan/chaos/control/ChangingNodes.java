package dev.portolan.chaos.control;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A fault that adds, removes and replaces nodes and transfers leadership, while clients write and nodes are killed.
 */
final class ChangingNodes {
    private static final int CHANGES = 5;
    private static final Duration LEAVING = Duration.ofMinutes(1);
    private static final Duration PROGRESS = Duration.ofMinutes(1);

    private final ChaosCluster cluster;
    private final Workload workload;
    private final SplittableRandom random;
    private final Operator operator;
    private final List<String> events;
    private final List<String> anomalies = new ArrayList<>();

    ChangingNodes(
            ChaosCluster cluster, Workload workload, SplittableRandom random, List<String> events) {
        this.cluster = cluster;
        this.workload = workload;
        this.random = random;
        this.operator = new Operator(cluster, random);
        this.events = events;
    }

    List<String> strike() throws IOException, InterruptedException {
        for (int change = 0; change < CHANGES; change++) {
            if (random.nextBoolean()) {
                int node = anyNode();
                events.add("node " + node + ": kill -9 and restart");
                cluster.process(node).kill();
                cluster.start(node);
            }
            change();
            workload.awaitMore(10, PROGRESS);
        }
        return anomalies;
    }

    /**
 * Makes one random change. A node of a two-node cluster is never replaced, because the other node alone has no quorum.
 */
    private void change() throws IOException, InterruptedException {
        int size = cluster.nodes().size();
        int chance = random.nextInt(4);
        if (chance == 0) {
            int node = anyNode();
            events.add("leadership is transferred to node " + node);
            operator.handOver(node);
        } else if (chance == 1 && size > 2) {
            int node = anyNode();
            events.add("node " + node + " is replaced");
            operator.replace(node);
        } else if (size == ChaosCluster.PLACES.size() || (size == 3 && random.nextInt(3) == 0)) {
            remove(anyNode());
        } else {
            add();
        }
    }

    private void add() throws IOException, InterruptedException {
        int node =
                ChaosCluster.PLACES.stream()
                        .filter(place -> !cluster.nodes().contains(place))
                        .findFirst()
                        .orElseThrow();
        events.add("node " + node + " is added");
        operator.add(node);
    }

    private void remove(int node) throws IOException, InterruptedException {
        events.add("node " + node + " is removed");
        operator.remove(node);
        String why = cluster.process(node).awaitEnd(LEAVING).orElse("the process is still running");
        if (!why.contains("was removed")) {
            anomalies.add("node " + node + " did not exit because of its removal: " + why);
        }
        cluster.process(node).kill();
    }

    private int anyNode() {
        List<Integer> nodes = cluster.nodes();
        return nodes.get(random.nextInt(nodes.size()));
    }
}
