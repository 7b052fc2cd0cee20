package dev.portolan.scheduler.loop.workload;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.QuotaGrowth;
import dev.portolan.model.policy.OverridePolicies;
import dev.portolan.model.policy.OverridePolicy;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.CustomKind;
import dev.portolan.model.workload.MemberDemand;
import dev.portolan.model.workload.WorkloadRef;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Rejects a write to an OverridePolicy or a template if, with the overrides that then apply, the
 * running pods of the namespace would grow beyond a PlacementQuota. The scheduler holds back new
 * replicas, but never stops running ones for a quota. Reads this node's state; for one write.
 */
final class OverrideQuotaCheck {
    private final ResourceStore store;
    private final Namespace namespace;
    private final List<PlacementPolicy> policies = new ArrayList<>();
    private final Map<ClusterName, MemberCluster> members = new TreeMap<>();
    private OverridePolicies overridePolicies = OverridePolicies.NONE;
    private long spentBytes;

    private OverrideQuotaCheck(ResourceStore store, Namespace namespace) {
        this.store = store;
        this.namespace = namespace;
    }

    /**
     * Checks a policy or a workload as it would be stored.
     *
     * @throws DocumentException if a quota would be exceeded, or the check is too costly
     */
    static void check(ResourceStore store, ResourceType type, Document written) {
        if (!written.namespace().isNone()) {
            new OverrideQuotaCheck(store, written.namespace()).check(type, written);
        }
    }

    private void check(ResourceType type, Document written) {
        List<Document> quotas = store.localContents(ResourceType.PLACEMENT_QUOTAS, namespace);
        if (quotas.isEmpty()) {
            return;
        }

        List<Document> placements = store.localContents(ResourceType.PLACEMENTS, namespace);
        Optional<OverridePolicy> overriding =
                OverridePolicy.isType(type) ? OverridePolicy.tryRead(written) : Optional.empty();
        OverridePolicies before = OverridePolicies.in(namespace, store);
        overridePolicies = overriding.map(before::with).orElse(before);
        if (overridePolicies.isEmpty()
                && placements.stream().noneMatch(OverrideQuotaCheck::hasOwnRequests)) {
            return;
        }
        PlacementPolicy.inReachOf(namespace, store::localContents).forEach(this::addPolicy);
        policies.sort(PlacementPolicy.PRECEDENCE);
        store.localContents(ResourceType.MEMBER_CLUSTERS, Namespace.NONE).stream()
                .map(MemberCluster::read)
                .forEach(member -> members.put(member.name(), member));
        var growth = new QuotaGrowth();
        for (Document document : placements) {
            Placement placement = Placement.read(document);
            Optional<Document> template =
                    overriding.isPresent()
                            ? templateOf(placement).filter(object -> hasOtherRules(before, object))
                            : Optional.of(written)
                                    .filter(object ->
                                            WorkloadRef.of(object).equals(placement.workload()));
            add(growth, placement, template);
        }
        growth.violations(quotas, members.values()).stream()
                .findFirst()
                .ifPresent(violation -> {
                    throw new DocumentException("spec", "after overrides, " + violation);
                });
    }

    /** A share has requests of its own without overrides too, while larger ones do not fit. */
    private static boolean hasOwnRequests(Document placement) {
        return placement.items("spec", "clusters").stream()
                .anyMatch(share -> share.hasNonNull("request"));
    }

    private boolean hasOtherRules(OverridePolicies before, Document template) {
        return !before.rulesFor(template).equals(overridePolicies.rulesFor(template));
    }

    private void addPolicy(Document policy) {
        try {
            policies.add(policy.decodeCached(PlacementPolicy.class, PlacementPolicy::read));
        } catch (DocumentException e) {
            // An unreadable policy selects nothing, and the scheduler reports it.
        }
    }

    private void add(QuotaGrowth growth, Placement placement, Optional<Document> template) {
        Optional<OverrideEvaluator> evaluator =
                template.flatMap(object -> evaluatorFor(placement, object));
        if (evaluator.isEmpty()) {
            growth.addUnchanged(placement);
            return;
        }
        growth.addChanged(
                placement,
                share ->
                        requestOn(share.cluster(), evaluator.get())
                                .orElseGet(() -> placement.spec().requestOf(share)));
        spentBytes += evaluator.get().spentBytes();
        if (spentBytes > OverrideEvaluator.MAX_BYTES) {
            throw new DocumentException(
                    "spec",
                    "the namespace has too many different copies to check its overrides against its"
                            + " quotas; narrow the resourceSelectors of the overrides");
        }
    }

    /** Returns empty unless overrides affect the requests of the pods, now or after the write. */
    private Optional<OverrideEvaluator> evaluatorFor(Placement placement, Document template) {
        boolean isOverridden =
                placement.spec().clusters().stream().anyMatch(share -> share.request().isPresent());
        var reader =
                new WorkloadReader(
                        _ -> List.of(), _ -> Optional.empty(), List::of, this::customKind);
        return first(policy -> !policy.isFormer() && policy.selects(template))
                .or(() -> placement.policyKey().flatMap(named -> lastPolicy(named, template)))
                .filter(policy ->
                        isOverridden
                                || overridePolicies
                                        .rulesFor(template)
                                        .mayChangeScheduling(template))
                .map(policy ->
                        new OverrideEvaluator(
                                reader,
                                template,
                                reader.read(template),
                                policy,
                                overridePolicies.rulesFor(template)));
    }

    private Optional<PlacementPolicy> lastPolicy(ResourceKey named, Document template) {
        return first(policy -> policy.stillBinds(template, named))
                .or(() -> first(policy -> policy.isFormer() && policy.key().equals(named)));
    }

    private Optional<PlacementPolicy> first(Predicate<PlacementPolicy> test) {
        return policies.stream().filter(test).findFirst();
    }

    private Optional<ResourceVector> requestOn(ClusterName cluster, OverrideEvaluator evaluator) {
        return Optional.ofNullable(members.get(cluster))
                .map(evaluator::demandOn)
                .filter(demand -> demand.failure().isEmpty())
                .map(MemberDemand::request);
    }

    private Optional<Document> templateOf(Placement placement) {
        if (placement.spec().request().pods() == 0) {
            return Optional.empty();
        }
        Placement.Target target = placement.spec().workload();
        return typesOf(target.apiVersion())
                .flatMap(type ->
                        store
                                .localContent(new ResourceKey(type, namespace, target.name()))
                                .stream())
                .filter(object -> object.kind().equals(target.kind()))
                .findFirst();
    }

    private Optional<CustomKind> customKind(Document object) {
        return typesOf(object.apiVersion())
                .flatMap(type -> store.localContent(CustomKind.definitionKey(type)).stream())
                .filter(definition ->
                        definition.text("spec", "names", "kind").equals(object.kind()))
                .findFirst()
                .map(definition -> CustomKind.of(definition, store::localContent));
    }

    private Stream<ResourceType> typesOf(String apiVersion) {
        return store.types().stream()
                .filter(type -> type.group().equals(ResourceType.groupOf(apiVersion)));
    }
}
