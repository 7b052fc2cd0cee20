package dev.portolan.propagation.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.collect.Maps;
import com.google.common.math.IntMath;
import com.google.common.primitives.Ints;

import dev.portolan.members.UpdateLimits;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.StatefulSetOrdinals;

import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps the members of a divided workload, together, within the {@code maxUnavailable} and {@code
 * maxSurge} of the whole. Pure.
 *
 * <p>Each member's own controller replaces the pods. Its <i>allowance</i> is the number of
 * available pods that it may stop. A member takes what the others leave, for as long as it has old
 * pods. If that equals what the template's strategy gives it anyway, its manifest is unchanged.
 *
 * @param counts the counts that pace a move
 * @param progress the state of each member, except those whose missing pods must not block this
 *     update
 */
record RollingUpdateRule(
        DesiredObject desired,
        ClusterName member,
        Map<ClusterName, MemberReplicaCounts> counts,
        Map<ClusterName, UpdateProgress> progress) {

    /**
     * Returns the manifest with the {@link UpdateLimits} under which the member may update its copy
     * now.
     */
    Document limit(Document manifest, Document copy) {
        ResourceType type = desired.key().type();
        UpdateProgress own = progress.get(member);
        int replicas = replicasIn(member);
        int total =
                Math.max(
                        replicas,
                        IntMath.saturatedAdd(totalReplicas(), desired.limits().pending()));
        RollingUpdate local = RollingUpdate.of(type, manifest, replicas).orElse(null);
        if (own == null || local == null) {
            return manifest;
        }
        RollingUpdate whole = RollingUpdate.of(type, manifest, total).orElseThrow();
        // A percentage of a small share rounds down to 0, with which a full member could never
        // start.
        boolean borrows =
                own.lacksRoom()
                        || (!UpdateLimits.recordedOn(copy).isEmpty()
                                && RollingUpdate.allowanceOf(type, copy) > 0);
        int wanted =
                Math.min(Math.max(local.maxUnavailable(), borrows ? 1 : 0), whole.maxUnavailable());
        int allowance =
                own.available() == 0 ? wanted : Math.clamp(leftByOthers(whole, own), 0, wanted);

        // A pause also stops the progress deadline of a full member. It must not keep a broken old
        // pod.
        if (allowance == 0
                && wanted > 0
                && (local.maxSurge() == 0 || (own.lacksRoom() && own.broken() == 0))) {
            return UpdateLimits.impose(manifest, hold(manifest, replicas));
        }
        Map<UpdateLimits.Field, JsonNode> limits = new EnumMap<>(UpdateLimits.Field.class);
        if (allowance != local.maxUnavailable()) {
            limits.put(UpdateLimits.Field.MAX_UNAVAILABLE, IntNode.valueOf(allowance));
        }
        int surge = (int) Math.ceilDiv((long) whole.maxSurge() * replicas, total);
        if (surge < local.maxSurge()) {
            limits.put(UpdateLimits.Field.MAX_SURGE, IntNode.valueOf(surge));
        }
        return UpdateLimits.impose(manifest, limits);
    }

    /**
     * Under {@code OnDelete}, a pod that restarts gets the new version, as on one cluster. That
     * would break a user's partition.
     */
    private Map<UpdateLimits.Field, JsonNode> hold(Document manifest, int replicas) {
        if (desired.key().type().equals(ResourceType.DEPLOYMENTS)) {
            return Map.of(UpdateLimits.Field.PAUSED, BooleanNode.TRUE);
        }
        return StatefulSetOrdinals.partition(manifest) > 0
                ? Map.of(UpdateLimits.Field.PARTITION, IntNode.valueOf(replicas))
                : Map.of(UpdateLimits.Field.STRATEGY_TYPE, TextNode.valueOf("OnDelete"));
    }

    /**
     * Returns the largest allowance that is safe if all other members use theirs. It may be
     * negative.
     */
    private long leftByOthers(RollingUpdate whole, UpdateProgress own) {
        long unclaimed = whole.maxUnavailable();
        long spare =
                (long) replicasIn(member)
                        + whole.maxUnavailable()
                        - shareOf(member)
                        - desired.limits().pending();
        boolean isPreceded = false;
        boolean mayRise = true;
        for (var entry : Maps.filterKeys(progress, name -> !name.equals(member)).entrySet()) {
            ClusterName name = entry.getKey();
            UpdateProgress other = entry.getValue();
            unclaimed -= other.allowance();
            mayRise &= !other.hasUnseenLimits();
            spare +=
                    Math.clamp((long) replicasIn(name) - other.allowance(), 0, other.available())
                            - shareOf(name);
            isPreceded |= other.isDue() && firstOrdinalIn(name) > firstOrdinalIn(member);
        }
        // Broken pods may be what the others wait for, so they go first.
        int repairs = Math.min(own.broken(), replicasIn(member) - own.available());
        long left = Math.min(unclaimed, Math.max(repairs, isPreceded ? 0 : spare));
        return mayRise ? left : Math.min(left, own.allowance());
    }

    private int totalReplicas() {
        return Ints.saturatedCast(
                desired.shares().keySet().stream().mapToLong(this::shareOf).sum());
    }

    private int shareOf(ClusterName name) {
        return autoscaledIn(name).orElse(desired.shares().getOrDefault(name, 0));
    }

    /** Includes the replicas that stand in for those of a move's target. */
    private int replicasIn(ClusterName name) {
        return autoscaledIn(name)
                .orElseGet(() -> WorkloadMoveRule.replicasToRun(desired, name, counts));
    }

    private Optional<Integer> autoscaledIn(ClusterName name) {
        return Optional.ofNullable(progress.get(name)).flatMap(UpdateProgress::autoscaled);
    }

    private long firstOrdinalIn(ClusterName name) {
        return desired.ordinals().getOrDefault(name, 0L);
    }
}
