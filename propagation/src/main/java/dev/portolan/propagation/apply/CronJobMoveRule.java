package dev.portolan.propagation.apply;

import com.fasterxml.jackson.databind.node.BooleanNode;

import dev.portolan.members.UpdateLimits;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;

import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Moves a CronJob without killing or doubling a run. The old copy is suspended, and goes when its
 * Jobs have ended. The new one starts after the suspension or, unless runs may overlap, after that
 * end. Under {@code Replace}, only the next run may end the present one, so the old copy is
 * suspended between two runs. Pure.
 */
public final class CronJobMoveRule {
    private CronJobMoveRule() {}

    /** Returns true if a copy that moves away keeps its successor from starting. */
    public static boolean blocksSuccessor(Document copy) {
        return !isSuspended(copy) || (isRunning(copy) && !concurrencyOf(copy).equals("Allow"));
    }

    static Optional<String> reasonNotToStart(
            DesiredObject cronJob, Optional<Document> copy, Set<ClusterName> blocking) {
        return blocking.stream()
                .filter(member -> !cronJob.shares().containsKey(member))
                .min(Comparator.naturalOrder())
                .filter(_ -> copy.map(CronJobMoveRule::isSuspended).orElse(true))
                .map(member -> "waits until the runs in " + member + " have ended");
    }

    static boolean mayDelete(Document copy) {
        return isSuspended(copy) && !isRunning(copy);
    }

    static boolean maySuspend(Document copy) {
        return isSuspended(copy) || !(isRunning(copy) && concurrencyOf(copy).equals("Replace"));
    }

    static Document suspended(Document manifest) {
        return isSuspended(manifest)
                ? manifest
                : UpdateLimits.impose(
                        manifest, Map.of(UpdateLimits.Field.SUSPEND, BooleanNode.TRUE));
    }

    /** The annotation suffices, because a policy may leave the field to the member. */
    private static boolean isSuspended(Document copy) {
        return copy.at("spec", "suspend").asBoolean() || !UpdateLimits.recordedOn(copy).isEmpty();
    }

    private static boolean isRunning(Document copy) {
        return !copy.at("status", "active").isEmpty();
    }

    private static String concurrencyOf(Document copy) {
        return copy.optionalText("spec", "concurrencyPolicy").orElse("Allow");
    }
}
