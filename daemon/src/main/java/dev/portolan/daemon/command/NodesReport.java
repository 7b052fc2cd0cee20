package dev.portolan.daemon.command;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.grpc.v1.ControlNode;
import dev.portolan.api.grpc.v1.ControlNode.Role;
import dev.portolan.api.grpc.v1.ListNodesResponse;
import dev.portolan.api.grpc.v1.NodeProgress;
import dev.portolan.daemon.report.ExplainReport;
import dev.portolan.model.net.HostPort;
import dev.portolan.model.resource.Json;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The text and JSON output of {@code portolan nodes}. */
final class NodesReport {
    /**
     * A more recent contact is shown as "now", because heartbeats arrive several times per second.
     */
    private static final long RECENT_CONTACT_MILLIS = 1000;

    private NodesReport() {}

    /** Returns a table with one row per node, followed by the quorum size. */
    static String table(ListNodesResponse nodes) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("NODE", "ADDRESS", "ROLE", "BEHIND", "LAST CONTACT"));
        nodes.getNodesList().forEach(node -> rows.add(row(node, hasVotes(nodes))));
        return ExplainReport.table(rows) + "\n" + quorumSummary(nodes);
    }

    /**
     * Returns JSON of the form {@code {"seenBy": "a", "nodes": [{"name": "a", "address":
     * "10.0.0.1:7443", "role": "leader", "entriesBehind": 0, "silentMillis": 0}]}}. The last two
     * fields are omitted if unknown.
     */
    static ObjectNode json(ListNodesResponse nodes) {
        ObjectNode root = Json.mapper().createObjectNode().put("seenBy", nodes.getSeenBy());
        var list = root.putArray("nodes");
        for (ControlNode node : nodes.getNodesList()) {
            ObjectNode entry =
                    list.addObject()
                            .put("name", node.getName())
                            .put("address", address(node))
                            .put("role", role(node, hasVotes(nodes)));
            if (node.hasProgress()) {
                entry.put("entriesBehind", node.getProgress().getEntriesBehind())
                        .put("silentMillis", node.getProgress().getSilentMillis());
            }
        }
        return root;
    }

    /** Returns each node with its role, in one line. */
    static String oneLine(ListNodesResponse nodes) {
        return nodes.getNodesList().stream()
                        .map(node -> {
                            long silentMillis = node.getProgress().getSilentMillis();
                            return node.getName()
                                    + " ("
                                    + role(node, hasVotes(nodes))
                                    + (silentMillis < RECENT_CONTACT_MILLIS
                                            ? ""
                                            : ", last contact " + silentMillis / 1000 + " s ago")
                                    + ")";
                        })
                        .collect(Collectors.joining(", "))
                + "."
                + quorumSummary(nodes).substring(1);
    }

    /** Returns false for a current view without progress, which no Raft leader of ours reports. */
    private static boolean hasVotes(ListNodesResponse nodes) {
        return !isLeaderView(nodes)
                || nodes.getNodesList().stream().anyMatch(ControlNode::hasProgress);
    }

    private static boolean isLeaderView(ListNodesResponse nodes) {
        return nodes.getNodesList().stream()
                .anyMatch(node ->
                        node.getRole() == Role.ROLE_LEADER
                                && node.getName().equals(nodes.getSeenBy()));
    }

    private static String quorumSummary(ListNodesResponse nodes) {
        if (!hasVotes(nodes)) {
            return "  This engine reports neither votes nor progress.";
        }
        long voters =
                nodes.getNodesList().stream()
                        .filter(node -> node.getRole() != Role.ROLE_JOINING)
                        .count();

        return "  Writes need %d of %d votes.%s"
                .formatted(
                        voters / 2 + 1,
                        voters,
                        isLeaderView(nodes)
                                ? ""
                                : " Node "
                                        + nodes.getSeenBy()
                                        + " cannot reach a leader, so its view may be stale.");
    }

    private static List<String> row(ControlNode node, boolean hasVotes) {
        NodeProgress progress = node.getProgress();
        boolean isKnown = node.hasProgress();
        return List.of(
                node.getName(),
                address(node),
                role(node, hasVotes),
                isKnown ? Long.toString(progress.getEntriesBehind()) : "?",
                !isKnown
                        ? "?"
                        : progress.getSilentMillis() < RECENT_CONTACT_MILLIS
                                ? "now"
                                : progress.getSilentMillis() / 1000 + " s ago");
    }

    private static String address(ControlNode node) {
        return new HostPort(node.getHost(), node.getPort()).toString();
    }

    private static String role(ControlNode node, boolean hasVotes) {
        return switch (node.getRole()) {
            case ROLE_LEADER -> "leader";
            case ROLE_VOTER -> hasVotes ? "voter" : "follower";
            case ROLE_JOINING -> "joining";
            case ROLE_UNSPECIFIED, UNRECOGNIZED -> "unknown";
        };
    }
}
