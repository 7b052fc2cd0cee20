package dev.portolan.api.admission;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;

import dev.portolan.api.schema.KindLookup;
import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.model.access.AccessRequest;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.ExpressionCostException;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.PolicyLimits;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.CustomKind;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * An admission check that counts the placed objects which the write or deletion of a policy, a
 * member or a CRD would deselect or remove. It evaluates selectors and does not run the scheduler.
 * Never denies a write.
 */
record RemovalWarnings(KindLookup kinds) implements AdmissionCheck {
    /** Bounds one request, in units of about one selector match. */
    private static final long MAX_COST = 200_000;

    private static final int PLACEMENT_COST = 20;

    /** The decoded policies, by the identity of their documents; empty if one is invalid. */
    private static final Cache<Document, Optional<PlacementPolicy>> POLICIES =
            CacheBuilder.newBuilder().weakKeys().build();

    private enum Effect {
        DESELECTED(
                "no policy would select %s any more; the copies stay as they are, without updates"
                        + " or failover"),
        EXCLUDED("this takes %s out of members that are no longer allowed"),
        REDUCED("this reduces the copies of %s"),
        UNMANAGED("%s would no longer be managed in this member"),
        DELETED("this deletes %s in the members");

        private final String message;

        Effect(String message) {
            this.message = message;
        }
    }

    private record Count(int workloads, long replicas, int others) {
        Count plus(Count other) {
            return new Count(
                    workloads + other.workloads, replicas + other.replicas, others + other.others);
        }

        String describe() {
            String running =
                    MessageText.count(workloads, "workload")
                            + " ("
                            + MessageText.count(replicas, "replica")
                            + ")";
            if (others == 0) {
                return running;
            }
            return workloads == 0
                    ? MessageText.count(others, "object")
                    : running + " and " + MessageText.count(others, "other object");
        }
    }

    @Override
    public Review review(Input input) {
        if (isPolicy(input) && !input.keeps("spec")) {
            return Review.allowedWithWarnings(
                    decode(input.object())
                            .map(policy -> new Survey(input, kinds).ofPolicy(Optional.of(policy)))
                            .orElse(List.of()));
        }
        if (input.hasType(ResourceType.MEMBER_CLUSTERS)
                && !(input.keeps("spec") && input.keeps("metadata", "labels"))) {
            // ModelDecodingCheck reports an invalid member.
            return Review.allowedWithWarnings(
                    input.oldObject()
                            .flatMap(RemovalWarnings::member)
                            .flatMap(before ->
                                    member(input.object())
                                            .map(after ->
                                                    new Survey(input, kinds)
                                                            .ofMember(before, after)))
                            .orElse(List.of()));
        }
        return Review.ALLOWED;
    }

    @Override
    public List<String> warnOfDeletion(Input input) {
        var survey = new Survey(input, kinds);
        if (input.hasType(ResourceType.MEMBER_CLUSTERS)) {
            return survey.run(placement ->
                    survey.count(
                            Effect.UNMANAGED,
                            placement,
                            member -> member.value().equals(input.object().name())));
        }
        if (input.hasType(ResourceType.CUSTOM_RESOURCE_DEFINITIONS)) {
            return survey.run(placement ->
                    survey.count(
                            Effect.DELETED,
                            placement,
                            _ ->
                                    CustomKind.defines(
                                            input.object(),
                                            placement.workload().apiVersion(),
                                            placement.workload().kind())));
        }
        return isPolicy(input) ? survey.ofPolicy(Optional.empty()) : List.of();
    }

    private static boolean isPolicy(Input input) {
        return input.hasType(ResourceType.PLACEMENT_POLICIES)
                || input.hasType(ResourceType.CLUSTER_PLACEMENT_POLICIES);
    }

    private static Optional<PlacementPolicy> decode(Document policy) {
        return POLICIES.asMap()
                .computeIfAbsent(policy, _ -> ObjectFields.tryRead(policy, PlacementPolicy::read));
    }

    private static Optional<MemberCluster> member(Document member) {
        return ObjectFields.tryRead(member, MemberCluster::read);
    }

    /** One pass over the Placements that a request can affect. Not thread-safe. */
    private static final class Survey {
        private final Input input;
        private final KindLookup kinds;
        private final Map<Effect, Count> counts = new EnumMap<>(Effect.class);
        private final Table<String, ClusterName, Boolean> excluded = HashBasedTable.create();
        private long cost;

        Survey(Input input, KindLookup kinds) {
            this.input = input;
            this.kinds = kinds;
        }

        List<String> ofMember(MemberCluster before, MemberCluster after) {
            return run(placement ->
                    policyOf(placement)
                            .ifPresent(policy ->
                                    count(
                                            Effect.EXCLUDED,
                                            placement,
                                            name ->
                                                    name.equals(after.name())
                                                            && excluded.row(policy.display())
                                                                    .computeIfAbsent(
                                                                            name,
                                                                            _ ->
                                                                                    admits(
                                                                                                    policy,
                                                                                                    before)
                                                                                            && !admits(
                                                                                                    policy,
                                                                                                    after)))));
        }

        /**
         * @param written empty for a deletion
         */
        List<String> ofPolicy(Optional<PlacementPolicy> written) {
            String name =
                    PlacementPolicy.display(input.object().namespace(), input.object().name());
            return run(placement -> {
                Placement.Target target = placement.spec().workload();
                Document template =
                        kinds.byKind(target.apiVersion(), target.kind())
                                .flatMap(kind ->
                                        find(
                                                new ResourceKey(
                                                        kind.type(),
                                                        placement.namespace(),
                                                        target.name())))
                                .orElse(null);
                if (template == null) {
                    return;
                }
                Optional<PlacementPolicy> selecting =
                        written.filter(policy -> selects(policy, template));
                if (selecting.isPresent()
                        || (!placement.lostItsPolicy() && placement.spec().policy().equals(name))) {
                    Stream.concat(
                                    selecting.stream(),
                                    policiesFor(placement.namespace())
                                            .filter(other ->
                                                    !other.display().equals(name)
                                                            && selects(other, template)))
                            .min(PlacementPolicy.PRECEDENCE)
                            .ifPresentOrElse(
                                    next -> countChange(placement, next),
                                    () -> count(Effect.DESELECTED, placement, _ -> true));
                }
            });
        }

        private void countChange(Placement placement, PlacementPolicy next) {
            Optional<PlacementPolicy> previous = policyOf(placement);
            count(
                    Effect.EXCLUDED,
                    placement,
                    member ->
                            excluded.row(next.display())
                                    .computeIfAbsent(
                                            member,
                                            _ ->
                                                    find(MemberCluster.key(member))
                                                            .flatMap(RemovalWarnings::member)
                                                            .filter(found -> !admits(next, found))
                                                            .isPresent()));
            ReplicaRule rule = next.spec().replicas();
            boolean hasFewerCopies =
                    rule.mode() == ReplicaRule.Mode.Divide
                            ? !placement.workload().kind().equals("DaemonSet")
                                    && ClusterReplicas.total(placement.spec().clusters())
                                            > placement.spec().replicas()
                            : rule.maxClusters() > 0
                                    && placement.members().size() > rule.maxClusters();
            if (hasFewerCopies
                    && placement.spec().replicas() > 0
                    && previous.filter(old -> old.spec().replicas().equals(rule)).isEmpty()) {
                count(Effect.REDUCED, placement, _ -> true);
            }
        }

        List<String> run(Consumer<Placement> visitor) {
            if (!input.callerMay()
                    .test(
                            AccessRequest.Resource.of(
                                    "list", ResourceType.PLACEMENTS, input.object().namespace()))) {
                return List.of();
            }
            List<Document> placements = input.inNamespace(ResourceType.PLACEMENTS);
            int visited = 0;
            for (; visited < placements.size() && cost < MAX_COST; visited++) {
                cost += PLACEMENT_COST;
                ObjectFields.tryRead(placements.get(visited), Placement::read).ifPresent(visitor);
            }
            List<String> warnings = new ArrayList<>();
            counts.forEach(
                    (effect, count) -> warnings.add(effect.message.formatted(count.describe())));
            if (visited < placements.size()) {
                warnings.add(
                        "only %d of %d placed objects were checked for removals"
                                .formatted(visited, placements.size()));
            }
            return warnings;
        }

        void count(Effect effect, Placement placement, Predicate<ClusterName> isAffected) {
            List<ClusterReplicas> shares =
                    placement.spec().clusters().stream()
                            .filter(share -> isAffected.test(share.cluster()))
                            .toList();
            if (!shares.isEmpty()) {
                counts.merge(
                        effect,
                        placement.spec().request().pods() > 0
                                ? new Count(1, ClusterReplicas.total(shares), 0)
                                : new Count(0, 0, 1),
                        Count::plus);
            }
        }

        private boolean selects(PlacementPolicy policy, Document template) {
            cost += policy.spec().resourceSelectors().size();
            return policy.selects(template);
        }

        private boolean admits(PlacementPolicy policy, MemberCluster member) {
            cost += 1 + PolicyLimits.expressionCost(policy.spec());
            try {
                return policy.spec().allows(member) && !policy.spec().isEvictedFrom(member);
            } catch (ExpressionCostException e) {
                cost = MAX_COST;
                return true; // The scheduler sets such workloads aside, and so removes nothing.
            }
        }

        private Stream<PlacementPolicy> policiesFor(Namespace namespace) {
            return Stream.concat(
                            input.all(ResourceType.CLUSTER_PLACEMENT_POLICIES).stream(),
                            namespace.isNone()
                                    ? Stream.empty()
                                    : input
                                            .objectLister()
                                            .list(ResourceType.PLACEMENT_POLICIES, namespace)
                                            .stream())
                    .flatMap(policy -> decode(policy).stream());
        }

        private Optional<PlacementPolicy> policyOf(Placement placement) {
            return placement
                    .policyKey()
                    .filter(_ -> !placement.lostItsPolicy())
                    .flatMap(this::find)
                    .flatMap(RemovalWarnings::decode);
        }

        private Optional<Document> find(ResourceKey key) {
            return input.objectLister().find(key.type(), key.namespace(), key.name());
        }
    }
}
