package dev.portolan.propagation.disruption;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.workload.DisruptionBudget;
import dev.portolan.propagation.apply.BudgetShare;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * One PodDisruptionBudget over all members. Pure.
 *
 * @param isDivided false if each member enforces its whole manifest
 * @param copies the copies in Ready members, by member name
 * @param expectedPods the pods that should run, also those that are unplaced or in a lost member
 * @param uncounted the members that should run pods, but are not Ready or have no copy
 */
record FederatedBudget(
        Document template,
        DisruptionBudget spec,
        boolean isDivided,
        List<BudgetCopy> copies,
        long expectedPods,
        List<ClusterName> uncounted) {
    private static final String CONDITION = "DisruptionAllowed";
    private static final String SYNC_FAILED = "SyncFailed";

    long sum(ToLongFunction<BudgetCopy> count) {
        return copies.stream().mapToLong(count).sum();
    }

    long desiredHealthy() {
        return isDivided ? spec.desiredHealthy(expectedPods) : sum(BudgetCopy::floor);
    }

    /** Returns the healthy pods beyond those that must stay; negative if some are missing. */
    long spare() {
        return sum(BudgetCopy::healthy) - desiredHealthy();
    }

    /** Returns the spare pods, less those that a copy holds which may not be written. */
    long movable() {
        return spare() - sum(copy -> copy.isWritable() ? 0 : copy.healthy() - copy.guaranteed());
    }

    /** Returns true if there are disruptions, but too few for each member to get one. */
    boolean needsTurns() {
        return isDivided
                && movable() > 0
                && movable() < sum(copy -> copy.isWritable() ? Math.min(1, copy.evictable()) : 0);
    }

    /**
     * Returns the patches that move the copies towards their shares. A relative budget stays
     * relative, so that it follows a member's scale without the control cluster.
     *
     * @param takers see {@link BudgetDivision#floors}
     */
    Map<ClusterName, Document> patches(List<BudgetCopy> takers) {
        Map<ClusterName, Long> floors = BudgetDivision.floors(this, takers);
        boolean isShort = spare() < 0;
        long desired = desiredHealthy();
        Map<ClusterName, Document> patches = new HashMap<>();
        for (BudgetCopy copy : takers) {
            Long floor = floors.get(copy.member());
            boolean changesForm =
                    BudgetShare.isSetOn(copy.live())
                            && copy.live().has("spec", "maxUnavailable") != spec.isRelative();
            Optional<Document> patch = Optional.empty();
            if (changesForm || (floor != null && isShort)) {
                patch = assign(copy, spec.isRelative() ? 0 : desired, /* evictsUnhealthy= */ false);
            } else if (floor != null) {
                // A budget that is met lets unready pods go, but Kubernetes skips that rule at a
                // floor of 0.
                patch =
                        assign(
                                copy,
                                spec.isRelative() ? copy.expected() - floor : floor,
                                floor == 0);
            }
            patch.ifPresent(found -> patches.put(copy.member(), found));
        }
        return patches;
    }

    private Optional<Document> assign(BudgetCopy copy, long amount, boolean evictsUnhealthy) {
        return BudgetShare.assign(
                copy.live(), template, spec.isRelative(), toCount(amount), evictsUnhealthy);
    }

    /**
     * Returns the template with its new status; empty if that is unchanged, or the members that
     * should report one have not yet.
     */
    Optional<Document> withStatus(Instant now, boolean awaitsEdit) {
        if (!template.has("status", "conditions")
                && !(copies.isEmpty() && uncounted.isEmpty())
                && copies.stream().noneMatch(copy -> copy.live().has("status", "conditions"))) {
            return Optional.empty();
        }
        int allowed =
                toCount(
                        isDivided
                                ? Math.min(spare(), sum(BudgetCopy::evictable))
                                : sum(BudgetCopy::allowed));
        long generation =
                (awaitsEdit
                                ? template.at("status", "observedGeneration")
                                : template.at("metadata", "generation"))
                        .asLong();
        Condition condition = condition(allowed > 0, now.truncatedTo(ChronoUnit.SECONDS));
        ObjectNode entry = Json.tree(condition);
        ObjectFields.condition(template, CONDITION)
                .filter(old -> old.path("status").asText().equals(condition.status()))
                .ifPresent(old -> entry.set("lastTransitionTime", old.get("lastTransitionTime")));
        Document next =
                template.edit(root ->
                        root.putObject("status")
                                .put("observedGeneration", generation)
                                .put("disruptionsAllowed", allowed)
                                .put("currentHealthy", toCount(sum(BudgetCopy::healthy)))
                                .put("desiredHealthy", toCount(desiredHealthy()))
                                .put(
                                        "expectedPods",
                                        toCount(
                                                isDivided
                                                        ? expectedPods
                                                        : sum(BudgetCopy::expected)))
                                .putArray("conditions")
                                .add(entry.put("observedGeneration", generation)));
        return next.isSameJson(template) ? Optional.empty() : Optional.of(next);
    }

    private Condition condition(boolean isAllowed, Instant now) {
        for (BudgetCopy copy : copies) {
            Optional<JsonNode> failure =
                    ObjectFields.condition(copy.live(), CONDITION)
                            .filter(found -> found.path("reason").asText().equals(SYNC_FAILED));
            if (failure.isPresent()) {
                return Condition.of(
                        CONDITION,
                        isAllowed,
                        SYNC_FAILED,
                        "member " + copy.member() + ": " + failure.get().path("message").asText(),
                        now);
            }
        }
        String message =
                uncounted.isEmpty()
                        ? ""
                        : uncounted.stream()
                                .map(ClusterName::value)
                                .collect(
                                        Collectors.joining(
                                                ", ",
                                                "pods do not count as healthy in members that are"
                                                    + " not Ready or have no copy of this budget: ",
                                                ""));
        return Condition.of(
                CONDITION,
                isAllowed,
                isAllowed ? "SufficientPods" : "InsufficientPods",
                message,
                now);
    }

    private static int toCount(long value) {
        return Math.clamp(value, 0, Integer.MAX_VALUE);
    }
}
