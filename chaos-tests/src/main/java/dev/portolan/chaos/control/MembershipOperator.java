package dev.portolan.chaos.control;

import static dev.portolan.chaos.control.ChaosCluster.name;

import dev.portolan.control.engines.LogEngine;
import dev.portolan.model.net.HostPort;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Changes the cluster's membership as a human operator would: sends each request to a random node
 * and retries until it succeeds. Not thread-safe.
 */
final class MembershipOperator {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    private final ChaosCluster cluster;
    private final SplittableRandom random;

    MembershipOperator(ChaosCluster cluster, SplittableRandom random) {
        this.cluster = cluster;
        this.random = random;
    }

    /** Starts a node with an empty disk, adds it, and waits until it is a voter. */
    void add(int node) throws IOException, InterruptedException {
        cluster.prepareToJoin(node);
        cluster.start(node);
        HostPort raftAddress = cluster.network().raftAddress(node);
        callUntilDone(
                "add %s %s %d".formatted(name(node), raftAddress.host(), raftAddress.port()),
                node,
                "EXISTS");
        cluster.setMembership(node, true);
        awaitVoter(node);
    }

    /** Removes a node from the membership. Its process may still be running afterwards. */
    void remove(int node) throws InterruptedException {
        cluster.setMembership(node, false);
        callUntilDone("remove " + name(node), node, "UNKNOWN");
    }

    /**
     * Replaces a node whose disk is lost or corrupt, by removing it and adding it again. {@link
     * LogEngine#ATOMIX} has no membership changes, so there the node only restarts with an empty
     * disk.
     */
    void replace(int node) throws IOException, InterruptedException {
        cluster.process(node).kill();
        if (cluster.engine() == LogEngine.ATOMIX) {
            cluster.wipe(node);
            cluster.start(node);
        } else {
            remove(node);
            add(node);
        }
    }

    void transferLeadership(int to) throws InterruptedException {
        callUntilDone("transfer " + name(to), to, "none");
    }

    /**
     * Retries a membership request until it succeeds.
     *
     * @param subjectNode the node that the request concerns; never contacted, since it may be down
     * @param alreadyDoneReason the rejection reason that means success if an earlier response was
     *     lost
     */
    private void callUntilDone(String request, int subjectNode, String alreadyDoneReason)
            throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        String lastResponse = "no request was sent";
        boolean mayHaveSucceeded = false;
        while (System.nanoTime() < deadlineNanos) {
            List<Integer> others = cluster.nodesExcept(subjectNode);
            int contactNode = others.get(random.nextInt(others.size()));
            try {
                List<String> response = cluster.call(contactNode, request, REQUEST_TIMEOUT);
                if (response.getFirst().equals("done")
                        || (mayHaveSucceeded && response.get(1).equals(alreadyDoneReason))) {
                    return;
                }
                mayHaveSucceeded |= response.getFirst().equals("failed");
                lastResponse = String.join(" ", response);
            } catch (IOException e) {
                mayHaveSucceeded = true;
                lastResponse = e.toString();
            }
            Thread.sleep(100);
        }
        throw new ClusterStuckException(
                request + " did not succeed within " + TIMEOUT + ": " + lastResponse);
    }

    private void awaitVoter(int node) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        String lastResponse = "unknown";
        while (System.nanoTime() < deadlineNanos) {
            try {
                List<String> roles =
                        cluster.call(cluster.randomNode(random), "nodes", REQUEST_TIMEOUT);
                lastResponse = String.join(" ", roles);
                if (roles.contains(name(node) + ":VOTER")
                        || roles.contains(name(node) + ":LEADER")) {
                    return;
                }
            } catch (IOException e) {
                lastResponse = e.toString();
            }
            Thread.sleep(100);
        }
        throw new ClusterStuckException(
                name(node)
                        + " is not a voter after "
                        + TIMEOUT
                        + "; last response: "
                        + lastResponse);
    }
}
