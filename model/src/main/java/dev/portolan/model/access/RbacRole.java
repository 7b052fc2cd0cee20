package dev.portolan.model.access;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.LabelSelector;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A Kubernetes Role or ClusterRole.
 *
 * @param aggregationRule selects other ClusterRoles whose rules this ClusterRole includes
 */
public record RbacRole(List<RbacRule> rules, Optional<AggregationRule> aggregationRule) {
    public RbacRole {
        rules = List.copyOf(rules);
    }

    /**
     * Returns the rules, unless they are only a copy of aggregated ones, which may be out of date.
     */
    public List<RbacRule> ownRules() {
        return aggregationRule.isPresent() ? List.of() : rules;
    }

    public static RbacRole read(Document object) {
        return object.decodeCached(RbacRole.class, role -> role.read(RbacRole.class));
    }

    /** Selects the ClusterRoles whose labels match any of the selectors. */
    public record AggregationRule(List<LabelSelector> clusterRoleSelectors) {
        public AggregationRule {
            clusterRoleSelectors = List.copyOf(clusterRoleSelectors);
        }

        boolean selects(Map<String, String> labels) {
            return clusterRoleSelectors.stream().anyMatch(selector -> selector.matches(labels));
        }
    }
}
