package dev.portolan.propagation.disruption;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.autoscale.Autoscaler;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.OverrideResult;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.DisruptionBudget;
import dev.portolan.propagation.apply.BudgetShare;
import dev.portolan.propagation.apply.DesiredObject;
import dev.portolan.propagation.apply.ManifestCache;
import dev.portolan.propagation.apply.OverrideFailure;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.observe.MemberView;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Reads a {@link FederatedBudget} from the leader's caches. Pure.
 *
 * @param workloads the workloads whose pods the budget selects
 * @param views the members that have or should have a copy
 */
record BudgetReader(
        StoredObject template,
        DisruptionBudget spec,
        List<DesiredObject> workloads,
        FederationSnapshot snapshot,
        Map<ClusterName, MemberView> views) {
    /**
     * Returns true until this leader has listed the budgets of each member, or knows that it
     * cannot.
     */
    boolean awaitsMembers() {
        ResourceType type = template.key().type();
        return snapshot.intents().membersOf(template.key()).stream()
                .filter(snapshot.members()::containsKey)
                .map(views::get)
                .anyMatch(view ->
                        view == null
                                || view.health().ready().isEmpty()
                                || (view.isReady()
                                        && !view.facts().syncedTypes().contains(type)
                                        && !view.facts().unwatchableTypes().containsKey(type)));
    }

    /**
     * @param unconfirmed the members whose watch does not show the outcome of a write yet
     */
    FederatedBudget read(Set<ClusterName> unconfirmed) {
        Map<ClusterName, Long> expected = new TreeMap<>();
        Map<ClusterName, Long> duplicated = new HashMap<>();
        long unplaced = 0;
        for (DesiredObject workload : workloads) {
            Optional<Placement> placement = snapshot.placementOf(workload.key());
            unplaced +=
                    placement
                            .map(found ->
                                    Math.max(
                                            0,
                                            found.spec().replicas()
                                                    - ClusterReplicas.total(
                                                            found.spec().clusters())))
                            .orElse(0);
            boolean isDuplicated = placement.filter(this::divides).isEmpty();
            workload.shares()
                    .forEach((member, share) -> {
                        long replicas =
                                Optional.ofNullable(views.get(member))
                                        .flatMap(view -> view.autoscaledReplicas(workload.key()))
                                        .orElse(share);
                        expected.merge(member, replicas, Long::sum);
                        duplicated.merge(member, isDuplicated ? replicas : 0, Long::sum);
                    });
        }
        List<BudgetCopy> copies =
                views.values().stream()
                        .filter(MemberView::isReady)
                        .flatMap(view ->
                                copyIn(
                                        view,
                                        !unconfirmed.contains(view.member()),
                                        duplicated.getOrDefault(view.member(), 0L))
                                        .stream())
                        .toList();
        Set<ClusterName> uncounted = new TreeSet<>(expected.keySet());
        for (BudgetCopy copy : copies) {
            expected.merge(copy.member(), copy.expected(), Math::max);
            uncounted.remove(copy.member());
        }
        return new FederatedBudget(
                template.content(),
                spec,
                isDivided(),
                copies,
                unplaced + expected.values().stream().mapToLong(Long::longValue).sum(),
                List.copyOf(uncounted));
    }

    /**
     * Returns true while a member that takes writes has yet to enforce a new generation, so that
     * the status must not claim it.
     */
    boolean awaitsEdit(FederatedBudget budget, ManifestCache manifests) {
        Document content = template.content();
        return content.at("status", "observedGeneration").asLong()
                        < content.at("metadata", "generation").asLong()
                && budget.copies().stream()
                        .filter(BudgetCopy::isWritable)
                        .anyMatch(copy -> !hasObservedManifest(copy, manifests));
    }

    private boolean hasObservedManifest(BudgetCopy copy, ManifestCache manifests) {
        Document live = copy.live();
        try {
            return live.at("status", "observedGeneration").asLong()
                            >= live.at("metadata", "generation").asLong(1)
                    && snapshot.desired(template.key())
                            .flatMap(desired ->
                                    snapshot.members()
                                            .find(copy.member())
                                            .map(member ->
                                                    manifests.isSourceOf(
                                                            live,
                                                            desired.in(copy.member()),
                                                            member.cluster())))
                            .orElse(true);
        } catch (OverrideFailure _) {
            return true; // Propagation reports the failure.
        }
    }

    /** Without a policy, the shares tell: those of a duplicated workload exceed its count. */
    private boolean divides(Placement placement) {
        return placement
                .policyKey()
                .flatMap(snapshot.objects()::find)
                .map(policy ->
                        policy.content()
                                .text("spec", "replicas", "mode")
                                .equals(ReplicaRule.Mode.Divide.name()))
                .orElseGet(() ->
                        placement.members().size() > 1
                                && ClusterReplicas.total(placement.spec().clusters())
                                        <= placement.spec().replicas());
    }

    private Optional<BudgetCopy> copyIn(MemberView view, boolean isConfirmed, long duplicatedPods) {
        ResourceKey key = template.key();
        boolean isWritable =
                view.health().acceptsWrites()
                        && snapshot.desired(key).isPresent()
                        && snapshot.controls().suspendedBy(key).isEmpty()
                        && !snapshot.controls().isRevoked(key, view.member())
                        && !snapshot.controls().suspendedMembers().contains(view.member());
        // A duplicate may be a quorum of its own, so it also meets the budget by itself, as far as
        // a drain stays possible.
        long reserved =
                Math.max(0, Math.min(spec.desiredHealthy(duplicatedPods), duplicatedPods - 1));
        return Optional.ofNullable(view.managedObjects().get(key))
                .map(live ->
                        new BudgetCopy(
                                view.member(),
                                live,
                                isConfirmed
                                        && live.at("status", "observedGeneration").asLong()
                                                >= live.at("metadata", "generation").asLong(1),
                                isWritable && !ManagedMetadata.isWrittenOnlyByOthers(live),
                                reserved));
    }

    private boolean isDivided() {
        Document content = template.content();
        return views.size() > 1
                && !workloads.isEmpty()
                && spec.hasAmount()
                && !Autoscaler.isPerMember(content)
                && views.keySet().stream()
                        .allMatch(member ->
                                BudgetShare.restore(manifestIn(member))
                                        .isSameJson(BudgetShare.restore(content)));
    }

    /**
     * Returns the template with a member's overrides. Propagation reports an override that fails.
     */
    Document manifestIn(ClusterName name) {
        OverrideResult result =
                snapshot.members()
                        .find(name)
                        .flatMap(member ->
                                snapshot.desired(template.key())
                                        .map(desired ->
                                                desired.overrides()
                                                        .apply(
                                                                template.content(),
                                                                member.cluster())))
                        .orElse(null);
        return result instanceof OverrideResult.Applied(Document content)
                ? content
                : template.content();
    }

    /** Returns the members that have a selected pod on a cordoned node. */
    Set<ClusterName> draining() {
        return views.values().stream()
                .filter(view ->
                        workloads.stream()
                                .map(DesiredObject::key)
                                .anyMatch(view.onCordonedNodes()::contains))
                .map(MemberView::member)
                .collect(Collectors.toSet());
    }
}
