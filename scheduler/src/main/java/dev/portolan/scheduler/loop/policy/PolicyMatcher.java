package dev.portolan.scheduler.loop.policy;

import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.SetMultimap;

import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.PolicyLimits;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the placement policy that applies to an object. If several select it, the highest priority
 * wins, then a namespaced policy over a cluster-scoped one, then the first by name. Not
 * thread-safe.
 */
public final class PolicyMatcher {
    private final SetMultimap<Namespace, PlacementPolicy> byNamespace =
            MultimapBuilder.hashKeys().treeSetValues(PlacementPolicy.PRECEDENCE).build();

    /** Filled on demand, which is at a namespace's turn in the fair queue. */
    private final Map<Namespace, Long> expressionCosts = new HashMap<>();

    /** Adds a policy whose earlier version, if any, has been removed. */
    public void add(PlacementPolicy policy) {

        byNamespace.put(policy.namespace(), policy);
        expressionCosts.remove(policy.namespace());
    }

    public void remove(PlacementPolicy policy) {

        byNamespace.remove(policy.namespace(), policy);
        expressionCosts.remove(policy.namespace());
    }

    public Optional<PlacementPolicy> match(Document object) {
        return Stream.concat(
                        firstMatch(object.namespace(), object).stream(),
                        firstMatch(Namespace.NONE, object).stream())
                .min(PlacementPolicy.PRECEDENCE);
    }

    /** Returns the highest estimated CEL cost among a namespace's policies. */
    public long highestExpressionCost(Namespace namespace) {
        if (!byNamespace.containsKey(namespace)) {
            return 0;
        }
        return expressionCosts.computeIfAbsent(
                namespace,
                _ ->
                        byNamespace.get(namespace).stream()
                                .mapToLong(policy -> PolicyLimits.expressionCost(policy.spec()))
                                .max()
                                .orElseThrow());
    }

    private Optional<PlacementPolicy> firstMatch(Namespace namespace, Document object) {
        return byNamespace.get(namespace).stream()
                .filter(policy -> !policy.isFormer() && policy.selects(object))
                .findFirst();
    }
}
