package dev.portolan.chaos.control;

import dev.portolan.control.Engine;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Changes the cluster's membership as a human operator would: sends each request to a random node and retries until it succeeds. Not thread-safe.
 */
final class Operator {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration ASKING = Duration.ofSeconds(30);

    private final ChaosCluster cluster;
    private final SplittableRandom random;

    Operator(ChaosCluster cluster, SplittableRandom random) {
        this.cluster = cluster;
        this.random = random;
    }

    /**
 * Starts a node with an empty disk, adds it, and waits until it is a voter.
 */
    void add(int node) throws IOException, InterruptedException {
        cluster.prepareToJoin(node);
        cluster.start(node);
        Network.Address own = cluster.network().own(node);
        carryOut("add %s %s %d".formatted(name(node), own.host(), own.port()), node, "EXISTS");
        cluster.belongs(node, true);
        awaitVoter(node);
    }

    /**
 * Removes a node from the membership. Its process may still be running afterwards.
 */
    void remove(int node) throws InterruptedException {
        cluster.belongs(node, false);
        carryOut("remove " + name(node), node, "UNKNOWN");
    }

    /**
 * Replaces a node whose disk is lost or corrupt, by removing it and adding it again. {@link Engine#ATOMIX} has no membership changes, so there the node only restarts with an empty disk.
 */
    void replace(int node) throws IOException, InterruptedException {
        cluster.process(node).kill();
        if (cluster.engine() == Engine.ATOMIX) {
            cluster.wipe(node);
            cluster.start(node);
        } else {
            remove(node);
            add(node);
        }
    }

    void handOver(int to) throws InterruptedException {
        carryOut("transfer " + name(to), to, "none");
    }

    /**
 * Retries a membership request until it succeeds.
 * @param about the node that the request concerns; never contacted, since it may be down
 * @param doneAlready the rejection reason that means success if an earlier response was lost
 */
    private void carryOut(String request, int about, String doneAlready)
            throws InterruptedException {
        long end = System.nanoTime() + PATIENCE.toNanos();
        String last = "no request was sent";
        boolean inDoubt = false;
        while (System.nanoTime() < end) {
            List<Integer> others = cluster.nodes().stream().filter(one -> one != about).toList();
            int asked = others.get(random.nextInt(others.size()));
            try (DoorClient client = new DoorClient(cluster.door(asked), ASKING)) {
                List<String> answer = client.ask(request);
                if (answer.getFirst().equals("done")
                        || (inDoubt && answer.get(1).equals(doneAlready))) {
                    return;
                }
                inDoubt |= answer.getFirst().equals("failed");
                last = String.join(" ", answer);
            } catch (IOException e) {
                inDoubt = true;
                last = e.toString();
            }
            Thread.sleep(100);
        }
        throw new StuckException(request + " did not succeed within " + PATIENCE + ": " + last);
    }

    private void awaitVoter(int node) throws InterruptedException {
        long end = System.nanoTime() + PATIENCE.toNanos();
        String last = "unknown";
        while (System.nanoTime() < end) {
            try (DoorClient client = new DoorClient(cluster.anyDoor(random), ASKING)) {
                List<String> roles = client.ask("nodes");
                last = String.join(" ", roles);
                if (roles.contains(name(node) + ":VOTER")
                        || roles.contains(name(node) + ":LEADER")) {
                    return;
                }
            } catch (IOException e) {
                last = e.toString();
            }
            Thread.sleep(100);
        }
        throw new StuckException(
                name(node) + " is not a voter after " + PATIENCE + "; last response: " + last);
    }

    private static String name(int node) {
        return ChaosCluster.name(node);
    }
}
