package dev.portolan.model.access;

import dev.portolan.model.policy.LabelSelector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A Kubernetes Role or ClusterRole.
 * @param aggregationRule selects other ClusterRoles whose rules this ClusterRole includes
 */
public record Role(List<Rule> rules, Optional<Aggregation> aggregationRule) {
    public Role {
        rules = Json.listOrEmpty(rules);
    }

    public static Role read(Document object) {
        return object.as(Role.class, role -> role.read(Role.class));
    }

    /**
 * Selects the ClusterRoles whose labels match any of the selectors.
 */
    public record Aggregation(List<LabelSelector> clusterRoleSelectors) {
        public Aggregation {
            clusterRoleSelectors = Json.listOrEmpty(clusterRoleSelectors);
        }

        boolean selects(Map<String, String> labels) {
            return clusterRoleSelectors.stream().anyMatch(selector -> selector.matches(labels));
        }
    }
}
