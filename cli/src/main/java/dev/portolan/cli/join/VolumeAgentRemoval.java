package dev.portolan.cli.join;

import com.fasterxml.jackson.databind.node.ArrayNode;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.recovery.RecoveryClient;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.BackupCredentials;
import dev.portolan.model.volume.MemberHoldings;
import dev.portolan.model.volume.RetainedCopy;
import dev.portolan.model.volume.VolumeGroup;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The steps before a member loses its volume agent, in {@code unjoin} and {@code join
 * --volumes=false}. Without the agent, protected pods are killed and nothing ever deletes the
 * nodes' snapshots.
 *
 * @param destroyCopies true if the user has agreed to lose the member's copies
 */
public record VolumeAgentRemoval(
        ClusterName member,
        MemberRegistry registry,
        boolean destroyCopies,
        Consumer<String> progress) {
    static final String FLAG = "--destroy-copies";

    private static final String PURGE = "--purge";
    private static final Duration PURGE_TIMEOUT = Duration.ofMinutes(5);

    /**
     * Names the protected data that the removal gives up. It changes nothing.
     *
     * @param cluster the member, if it responds; its own objects are newer than the control
     *     cluster's
     * @param stopPrimaries true if the user has agreed to stop the member's workloads
     * @throws ClientException if the user has not agreed to the loss
     */
    void check(Optional<ClusterClient> cluster, boolean stopPrimaries) {
        RecoveryClient recovery = registry.recovery();
        List<RetainedCopy> retained = new ArrayList<>(recovery.retainedCopies(Namespace.NONE));
        retained.addAll(list(cluster, ResourceType.RETAINED_COPIES, RetainedCopy::read));
        MemberHoldings holdings =
                MemberHoldings.of(
                        member,
                        recovery.applications(Namespace.NONE),
                        retained,
                        list(cluster, ResourceType.VOLUME_GROUPS, VolumeGroup::read));
        if (!holdings.primaries().isEmpty() && !stopPrimaries) {
            throw new ClientException(
                    "%s is the primary of %s; first move them with `portolan dr`, or delete the ProtectedApplications. Nothing was changed."
                            .formatted(member, String.join(", ", holdings.primaries())));
        }
        if (holdings.describe().isEmpty()) {
            return;
        }
        String held = member + " holds:\n  " + String.join("\n  ", holdings.describe());
        if (!destroyCopies) {
            throw new ClientException(
                    held
                            + "\nTo delete its snapshots for good, add "
                            + FLAG
                            + ". Nothing was changed.");
        }
        progress.accept(held);
    }

    /** Deletes the Secrets with which the member's agents reach buckets. */
    static void deleteBackupCredentials(ClusterClient cluster) {
        for (Document secret :
                cluster.connection()
                        .list(ResourceType.SECRETS, Namespace.SYSTEM, BackupCredentials.LABELS)) {
            cluster.delete(new ResourceKey(ResourceType.SECRETS, Namespace.SYSTEM, secret.name()));
        }
    }

    private static <T> List<T> list(
            Optional<ClusterClient> cluster, ResourceType type, Function<Document, T> reader) {
        return cluster
                .filter(client ->
                        client.connection().discover().preferredVersions().containsKey(type))
                .stream()
                .flatMap(client -> client.list(type).stream())
                .map(reader)
                .toList();
    }

    /**
     * Empties the agent's directory on every node, if the user has asked for it. Each agent is
     * replaced by a pod that deletes the files and then turns ready, so this needs no control
     * cluster, and also reaches the files that no object lists.
     *
     * @throws ClientException if a node has not finished in time
     */
    void purge(ClusterClient cluster) throws InterruptedException {
        if (!destroyCopies) {
            return;
        }
        Optional<Document> agent = cluster.get(MemberManifests.VOLUME_AGENT);
        if (agent.isEmpty()) {
            progress.accept(
                    "there is no volume agent to delete copies; if there was one, delete"
                            + " /var/lib/portolan-volumes on the nodes");
            return;
        }
        cluster.patch(
                MemberManifests.VOLUME_AGENT,
                patch -> patch.set("spec", purging(agent.get()).at("spec")));
        Optional<String> blocker =
                BlockerPoller.awaitCleared(
                        () -> AgentRollout.findVolumeAgentBlocker(cluster),
                        PURGE_TIMEOUT,
                        progress);
        if (blocker.isPresent()) {
            throw new ClientException(
                    ClientException.Reason.UNFINISHED,
                    "not every node has deleted its copies: "
                            + blocker.get()
                            + "\nRepair or delete that node, and run the same command again.");
        }
        progress.accept("deleted all snapshots and unreplicated writes from the nodes");
    }

    /** Returns the agent's DaemonSet with pods that purge, and that replace all agents at once. */
    public static Document purging(Document daemonSet) {
        return daemonSet.edit(root -> {
            root.withObject("/spec/updateStrategy")
                    .put("type", "RollingUpdate")
                    .withObject("/rollingUpdate")
                    .put("maxSurge", 0)
                    .put("maxUnavailable", "100%");
            ArrayNode arguments =
                    root.withObject("/spec/template/spec/containers/0").withArray("/args");
            arguments.removeIf(argument -> argument.asText().equals(PURGE));
            arguments.add(PURGE);
        });
    }
}
