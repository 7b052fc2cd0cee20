package dev.portolan.api.admission;

import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.model.access.AccessRequest;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.policy.OverridePolicy;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.PropagationAnnotations;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.policy.ResourceSelector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An admission check that warns if a placement or override policy selects no object, names a
 * cluster that has not joined or sets a field that its mode ignores, or if a ResourceInterpreter
 * names no definition. Never denies a write.
 */
final class PolicyTargetWarnings implements AdmissionCheck {
    private final BiFunction<String, String, Optional<ResourceType>> typeResolver;

    /**
     * @param typeResolver maps an apiVersion and a kind to the resource type, if it is served
     */
    PolicyTargetWarnings(BiFunction<String, String, Optional<ResourceType>> typeResolver) {
        this.typeResolver = typeResolver;
    }

    @Override
    public Review review(Input input) {
        if (input.hasType(ResourceType.RESOURCE_INTERPRETERS)) {
            return reviewInterpreter(input);
        }
        if (OverridePolicy.isType(input.kind().type())) {
            return OverridePolicy.tryRead(input.object())
                    .map(policy ->
                            checkTargets(
                                    input,
                                    policy.display(),
                                    policy.spec().resourceSelectors(),
                                    policy.spec().overrides().stream()
                                            .flatMap(rule ->
                                                    Stream.concat(
                                                            rule.clusters().clusterNames().stream(),
                                                            rule.clusters().exclude().stream()))))
                    .map(Review::allowedWithWarnings)
                    .orElse(Review.ALLOWED);
        }
        if (!input.hasType(ResourceType.PLACEMENT_POLICIES)
                && !input.hasType(ResourceType.CLUSTER_PLACEMENT_POLICIES)) {
            return Review.ALLOWED;
        }
        PlacementPolicy policy;
        try {
            policy = PlacementPolicy.read(input.object());
        } catch (DocumentException e) {
            // ModelDecodingCheck denies the write and reports the problem.
            return Review.ALLOWED;
        }
        List<String> warnings =
                checkTargets(
                        input,
                        policy.display(),
                        policy.spec().resourceSelectors(),
                        policy.spec().namedClusters().stream());
        ignoredField(policy.spec().replicas()).ifPresent(warnings::add);
        return Review.allowedWithWarnings(warnings);
    }

    private static Optional<String> ignoredField(ReplicaRule rule) {
        if (rule.mode() == ReplicaRule.Mode.Duplicate) {
            return rule.perCluster().isEmpty()
                            && rule.division() == ReplicaRule.DUPLICATE.division()
                    ? Optional.empty()
                    : Optional.of(
                            "spec.replicas: division and perCluster have no effect without mode:"
                                    + " Divide");
        }
        return rule.division().usesWeights()
                        || rule.perCluster().stream().allMatch(entry -> entry.weight() == 1)
                ? Optional.empty()
                : Optional.of(
                        "spec.replicas.perCluster: weight has no effect with division: %s; use Weighted"
                                .formatted(rule.division()));
    }

    private List<String> checkTargets(
            Input input,
            String policy,
            List<ResourceSelector> selectors,
            Stream<ClusterName> clusters) {
        List<String> warnings = new ArrayList<>();
        boolean isGenerated =
                input.object().has("metadata", "ownerReferences")
                        || input.object()
                                .has(
                                        "metadata",
                                        "annotations",
                                        PropagationAnnotations.TRANSLATED_FROM);
        // A generated policy, or that of a whole namespace or release, precedes its objects.
        if (!isGenerated
                && input.object().items("spec", "resourceSelectors").stream()
                        .allMatch(entry -> entry.has("kind"))
                && selectors.stream().noneMatch(selector -> matchesAnyObject(selector, input))) {
            warnings.add(
                    policy
                            + " selects nothing yet: no object matches spec.resourceSelectors "
                            + selectors.stream()
                                    .map(PolicyTargetWarnings::describe)
                                    .collect(Collectors.joining(", ")));
        }
        unknownClusters(clusters, input)
                .forEach(cluster ->
                        warnings.add(
                                policy
                                        + " names cluster \""
                                        + cluster
                                        + "\", which has not joined the federation"));
        return warnings;
    }

    private static Review reviewInterpreter(Input input) {
        String name = input.object().name();
        return input.objectLister()
                        .find(ResourceType.CUSTOM_RESOURCE_DEFINITIONS, Namespace.NONE, name)
                        .isPresent()
                ? Review.ALLOWED
                : Review.allowedWithWarnings(
                        List.of(
                                "ResourceInterpreter "
                                        + name
                                        + " has no effect yet: no CustomResourceDefinition has that"
                                        + " name"));
    }

    /** Also returns true if the caller may not know. */
    private boolean matchesAnyObject(ResourceSelector selector, Input input) {
        return typeResolver
                .apply(selector.apiVersion(), selector.kind())
                .map(type ->
                        !mayList(type, input)
                                || input.inNamespace(type).stream().anyMatch(selector::matches))
                .orElse(false);
    }

    private static boolean mayList(ResourceType type, Input input) {
        return input.callerMay()
                .test(AccessRequest.Resource.of("list", type, input.object().namespace()));
    }

    private static Set<ClusterName> unknownClusters(Stream<ClusterName> named, Input input) {
        Set<ClusterName> unknown = named.collect(Collectors.toCollection(TreeSet::new));
        if (!unknown.isEmpty()) {
            input.all(ResourceType.MEMBER_CLUSTERS).stream()
                    .map(Document::name)
                    .forEach(member -> unknown.removeIf(name -> name.value().equals(member)));
        }
        return unknown;
    }

    private static String describe(ResourceSelector selector) {
        return selector.apiVersion()
                + " "
                + selector.kind()
                + selector.name().map(name -> " " + name).orElse("");
    }
}
