package dev.portolan.api.admission;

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
import dev.portolan.model.policy.FormerPolicy;
import dev.portolan.model.policy.OverridePolicies;
import dev.portolan.model.policy.OverridePolicy;
import dev.portolan.model.policy.OverrideResult;
import dev.portolan.model.policy.OverrideRule;
import dev.portolan.model.policy.Overrides;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
    private static final int BYTES_PER_UNIT = 10;

    private enum Effect {
        DESELECTED("no policy would select %s any more; the copies stay where they are"),
        EXCLUDED("this takes %s out of members that are no longer allowed"),
        REDUCED("this reduces the copies of %s"),
        OVERRIDES_CHANGED("this changes the overrides of %s; pods may restart"),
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
        boolean changesRules =
                input.hasType(ResourceType.MEMBER_CLUSTERS)
                        ? input.oldObject().isPresent()
                                && !(input.keeps("spec") && input.keeps("metadata", "labels"))
                        : isPolicy(input) && !input.keeps("spec");
        return changesRules
                ? Review.allowedWithWarnings(
                        new Survey(input, kinds, Optional.of(input.object())).run())
                : Review.ALLOWED;
    }

    @Override
    public List<String> warnOfDeletion(Input input) {
        return isPolicy(input)
                        || input.hasType(ResourceType.MEMBER_CLUSTERS)
                        || input.hasType(ResourceType.CUSTOM_RESOURCE_DEFINITIONS)
                ? new Survey(input, kinds, Optional.empty()).run()
                : List.of();
    }

    private static boolean isPolicy(Input input) {
        return PlacementPolicy.isType(input.kind().type())
                || OverridePolicy.isType(input.kind().type());
    }

    private static Optional<PlacementPolicy> decode(Document policy) {
        return ObjectFields.tryRead(
                policy, _ -> policy.decodeCached(PlacementPolicy.class, PlacementPolicy::read));
    }

    /** The policies and members before or after a request. Other checks report invalid ones. */
    private static final class Rules {
        private final ObjectLister objects;
        private final Map<ClusterName, Optional<MemberCluster>> members = new HashMap<>();

        private final Map<Namespace, OverridePolicies> overrides = new HashMap<>();
        private final Table<String, ClusterName, Boolean> admitted = HashBasedTable.create();
        private long cost;

        Rules(ObjectLister objects) {
            this.objects = objects;
        }

        Optional<PlacementPolicy> policyFor(Document template) {
            return PlacementPolicy.inReachOf(template.namespace(), objects::list)
                    .flatMap(stored -> decode(stored).stream())
                    .filter(policy -> !policy.isFormer() && selects(policy, template))
                    .min(PlacementPolicy.PRECEDENCE);
        }

        Optional<PlacementPolicy> policy(ResourceKey key) {
            return objects.find(key.type(), key.namespace(), key.name())
                    .flatMap(RemovalWarnings::decode);
        }

        /** Returns the rules of a deselected object, which follow a policy that still binds it. */
        PlacementPolicy successorOf(PlacementPolicy former, Document template) {
            return policy(FormerPolicy.originOf(former.key()))
                    .filter(origin -> origin.stillBinds(template, former.key()))
                    .map(origin ->
                            new PlacementPolicy(former.namespace(), former.name(), origin.spec()))
                    .orElse(former);
        }

        boolean selects(PlacementPolicy policy, Document template) {
            cost += policy.spec().resourceSelectors().size();
            return policy.selects(template);
        }

        /** A deselected object stays in a member whatever its labels are. */
        boolean admits(PlacementPolicy policy, ClusterName name) {
            return admitted.row(policy.display())
                    .computeIfAbsent(
                            name,
                            _ -> {
                                cost += 1 + PolicyLimits.expressionCost(policy.spec());
                                return member(name)
                                        .filter(member ->
                                                policy.isFormer() || policy.spec().allows(member))
                                        .filter(member -> !policy.spec().isEvictedFrom(member))
                                        .isPresent();
                            });
        }

        /** Returns the override rules of a member's copy. */
        List<OverrideRule> rulesFor(Document template, ClusterName name) {
            OverridePolicies others =
                    overrides.computeIfAbsent(
                            template.namespace(),
                            scope -> OverridePolicies.in(scope, objects::list));
            Overrides all = others.rulesFor(template);
            cost +=
                    others.policies().size()
                            + all.rules().size()
                            + PolicyLimits.selectorCost(all.rules());
            return all.variantFor(member(name).orElseThrow()).rules();
        }

        int replicasUnder(List<OverrideRule> rules, Document template, ClusterName name) {
            var all = new Overrides(rules);
            Document copy = template;
            if (all.mayChangeReplicas(template)) {
                cost += all.bytesPerCopy(template) / BYTES_PER_UNIT;
                if (all.apply(template, member(name).orElseThrow())
                        instanceof OverrideResult.Applied(Document result)) {
                    copy = result;
                }
            }
            return copy.at("spec", "replicas").asInt(1);
        }

        Optional<MemberCluster> member(ClusterName name) {
            return members.computeIfAbsent(
                    name,
                    _ ->
                            objects.find(ResourceType.MEMBER_CLUSTERS, Namespace.NONE, name.value())
                                    .flatMap(stored ->
                                            ObjectFields.tryRead(stored, MemberCluster::read)));
        }
    }

    /** One pass over the Placements that a request can affect. Not thread-safe. */
    private static final class Survey {
        private final Input input;
        private final KindLookup kinds;
        private final Optional<PlacementPolicy> edited;
        private final Rules before;
        private final Rules after;
        private final Map<Effect, Count> counts = new EnumMap<>(Effect.class);

        /**
         * @param written empty for a deletion
         */
        Survey(Input input, KindLookup kinds, Optional<Document> written) {
            this.input = input;
            this.kinds = kinds;
            edited =
                    PlacementPolicy.isType(input.kind().type())
                            ? decode(input.object())
                            : Optional.empty();
            before = new Rules(input.objectLister());
            after =
                    new Rules((type, scope) ->
                            input.hasType(type) && scope.equals(input.object().namespace())
                                    ? Stream.concat(input.siblings(), written.stream()).toList()
                                    : input.objectLister().list(type, scope));
        }

        List<String> run() {
            if (!input.callerMay()
                    .test(
                            AccessRequest.Resource.of(
                                    "list", ResourceType.PLACEMENTS, input.object().namespace()))) {
                return List.of();
            }
            List<Document> placements = input.inNamespace(ResourceType.PLACEMENTS);
            int visited = 0;
            try {
                for (; visited < placements.size() && !isExhausted(); visited++) {
                    after.cost += PLACEMENT_COST;
                    ObjectFields.tryRead(placements.get(visited), Placement::read)
                            .ifPresent(this::visit);
                }
            } catch (ExpressionCostException e) {
                // The last warning reports the rest as unchecked.
            }
            List<String> warnings = new ArrayList<>();
            counts.forEach(
                    (effect, count) -> warnings.add(effect.message.formatted(count.describe())));
            if (visited < placements.size()) {
                warnings.add(
                        "only %d of %d placed objects were checked for removals"
                                .formatted(visited, placements.size()));
            }
            return List.copyOf(warnings);
        }

        private boolean isExhausted() {
            return before.cost + after.cost >= MAX_COST;
        }

        private void visit(Placement placement) {
            Placement.Target target = placement.spec().workload();
            if (input.hasType(ResourceType.CUSTOM_RESOURCE_DEFINITIONS)) {
                if (CustomKind.defines(input.object(), target.apiVersion(), target.kind())) {
                    count(Effect.DELETED, placement, placement.spec().clusters());
                }
                return;
            }
            Document template =
                    kinds.byKind(target.apiVersion(), target.kind())
                            .flatMap(kind ->
                                    input.objectLister()
                                            .find(
                                                    kind.type(),
                                                    placement.namespace(),
                                                    target.name()))
                            .orElse(null);
            if (template == null) {
                return;
            }
            Optional<PlacementPolicy> old = placement.policyKey().flatMap(before::policy);
            if (edited.filter(policy -> !mayGovern(policy, placement, template)).isPresent()) {
                return;
            }
            Optional<PlacementPolicy> next =
                    edited.isPresent()
                            ? after.policyFor(template)
                                    .or(() ->
                                            old.filter(PlacementPolicy::isFormer)
                                                    .map(former ->
                                                            after.successorOf(former, template)))
                            : old;
            Map<Effect, List<ClusterReplicas>> affected = new EnumMap<>(Effect.class);
            for (ClusterReplicas share : placement.spec().clusters()) {
                if (before.member(share.cluster()).isPresent() && !isExhausted()) {
                    effectIn(share.cluster(), placement, template, old, next)
                            .ifPresent(effect ->
                                    affected.computeIfAbsent(effect, _ -> new ArrayList<>())
                                            .add(share));
                }
            }
            affected.forEach((effect, shares) -> count(effect, placement, shares));
        }

        private boolean mayGovern(PlacementPolicy policy, Placement placement, Document template) {
            return placement
                            .policyKey()
                            .map(FormerPolicy::originOf)
                            .equals(Optional.of(policy.key()))
                    || after.selects(policy, template);
        }

        private Optional<Effect> effectIn(
                ClusterName member,
                Placement placement,
                Document template,
                Optional<PlacementPolicy> old,
                Optional<PlacementPolicy> next) {
            if (after.member(member).isEmpty()) {
                return Optional.of(Effect.UNMANAGED);
            }
            if (next.isEmpty()) {
                return old.map(_ -> Effect.DESELECTED);
            }
            if (!after.admits(next.get(), member)
                    && (old.isEmpty() || before.admits(old.get(), member))) {
                return Optional.of(Effect.EXCLUDED);
            }

            boolean isSelected = !next.get().isFormer();
            if (isSelected
                    && allowsFewerCopies(next.get().spec(), placement)
                    && (old.isEmpty()
                            || old.get().isFormer()
                            || !old.get().spec().replicas().equals(next.get().spec().replicas())
                            || old.get().spec().maxClusters() != next.get().spec().maxClusters())) {
                return Optional.of(Effect.REDUCED);
            }
            if (old.isEmpty() || placement.spec().request().pods() == 0) {
                return Optional.empty();
            }
            List<OverrideRule> had = before.rulesFor(template, member);
            List<OverrideRule> has = after.rulesFor(template, member);
            if (isSelected
                    && !had.equals(has)
                    && next.get().spec().replicas().mode() == ReplicaRule.Mode.Duplicate
                    && after.replicasUnder(has, template, member)
                            < before.replicasUnder(had, template, member)) {
                return Optional.of(Effect.REDUCED);
            }
            boolean affectsPods =
                    has.size() < had.size()
                            || (!had.equals(has)
                                    && new Overrides(has).mayChangeScheduling(template));
            return affectsPods ? Optional.of(Effect.OVERRIDES_CHANGED) : Optional.empty();
        }

        private static boolean allowsFewerCopies(PlacementPolicy.Spec policy, Placement placement) {
            Placement.Spec spec = placement.spec();
            return spec.replicas() > 0
                    && (policy.replicas().mode() == ReplicaRule.Mode.Divide
                            ? !spec.workload().kind().equals("DaemonSet")
                                    && ClusterReplicas.total(spec.clusters()) > spec.replicas()
                            : policy.maxClusters() > 0
                                    && spec.clusters().size() > policy.maxClusters());
        }

        private void count(Effect effect, Placement placement, List<ClusterReplicas> shares) {
            if (!shares.isEmpty()) {
                counts.merge(
                        effect,
                        placement.spec().request().pods() > 0
                                ? new Count(1, ClusterReplicas.total(shares), 0)
                                : new Count(0, 0, 1),
                        Count::plus);
            }
        }
    }
}
