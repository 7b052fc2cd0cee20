package dev.portolan.model.policy;

import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;

import java.util.List;
import java.util.Map;

/**
 * The counterpart of Kubernetes' {@code PodAffinityTerm}, with workloads instead of pods and clusters instead of nodes.
 * @param labelSelector a selector over the labels of workload objects, not of their pods
 * @param namespaces the namespaces to search: {@link #EVERY_NAMESPACE} for all, or empty for that of the workload being scheduled
 * @param topologyKey the topology domain that counts as co-located, as in {@link SpreadRule}; {@code cluster} by default
 */
public record WorkloadTerm(
        LabelSelector labelSelector, List<Namespace> namespaces, String topologyKey) {
    public static final Namespace EVERY_NAMESPACE = new Namespace("*");

    public WorkloadTerm {
        if (labelSelector == null) {
            throw new IllegalArgumentException(
                    "needs a labelSelector; use {} to match all workloads");
        }
        namespaces = Json.listOrEmpty(namespaces);
        topologyKey =
                topologyKey == null || topologyKey.isEmpty() ? SpreadRule.CLUSTER : topologyKey;
    }

    /**
 * Returns the namespaces to search, which may include {@link #EVERY_NAMESPACE}.
 * @param home the namespace of the workload being scheduled
 */
    public List<Namespace> namespacesFrom(Namespace home) {
        return namespaces.isEmpty() ? List.of(home) : namespaces;
    }

    /**
 * Returns true if the term selects a workload with this namespace and these labels.
 * @param home the namespace of the workload being scheduled
 */
    public boolean matches(Namespace home, Namespace namespace, Map<String, String> labels) {
        List<Namespace> seen = namespacesFrom(home);
        return (seen.contains(namespace) || seen.contains(EVERY_NAMESPACE))
                && labelSelector.matches(labels);
    }

    /**
 * Returns the term for messages, such as {@code app=db} or {@code app=db in data}.
 */
    public String display() {
        String labels = labelSelector.display();
        return (labels.isEmpty() ? "any label" : labels)
                + (namespaces.isEmpty()
                        ? ""
                        : namespaces.contains(EVERY_NAMESPACE)
                                ? " in any namespace"
                                : " in "
                                        + String.join(
                                                " or ",
                                                namespaces.stream().map(Namespace::name).toList()));
    }
}
