package dev.portolan.model.policy;

import dev.portolan.model.access.PolicyAuthor;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** The override policies that can select the objects of one namespace. Immutable. */
public record OverridePolicies(List<OverridePolicy> policies) {
    public static final OverridePolicies NONE = new OverridePolicies(List.of());

    public OverridePolicies {
        policies = List.copyOf(policies);
    }

    /**
     * Reads the policies of a namespace and the cluster-wide ones. An invalid policy has no effect;
     * admission stores none.
     *
     * @param lister lists the stored objects of a type in a namespace
     */
    public static OverridePolicies in(
            Namespace namespace, BiFunction<ResourceType, Namespace, List<Document>> lister) {
        List<Document> stored =
                new ArrayList<>(
                        lister.apply(ResourceType.CLUSTER_OVERRIDE_POLICIES, Namespace.NONE));
        if (!namespace.isNone()) {
            stored.addAll(lister.apply(ResourceType.OVERRIDE_POLICIES, namespace));
        }
        return stored.isEmpty()
                ? NONE
                : new OverridePolicies(
                        stored.stream()
                                .flatMap(policy -> OverridePolicy.tryRead(policy).stream())
                                .toList());
    }

    /** Reads the policies from this node's state. */
    public static OverridePolicies in(Namespace namespace, ResourceStore store) {
        return in(namespace, store::localContents);
    }

    /** Returns the policies after one has been created or replaced. */
    public OverridePolicies with(OverridePolicy written) {
        return new OverridePolicies(
                Stream.concat(
                                policies.stream()
                                        .filter(other ->
                                                !other.display().equals(written.display())),
                                Stream.of(written))
                        .toList());
    }

    public boolean isEmpty() {
        return policies.isEmpty();
    }

    /** Returns the rules that select an object, in the order of application, with their authors. */
    public Overrides rulesFor(Document object) {
        List<OverrideRule> rules = new ArrayList<>();
        Map<String, PolicyAuthor> authors = new HashMap<>();
        for (OverridePolicy policy :
                policies.stream()
                        .filter(found -> found.selects(object))
                        .sorted(OverridePolicy.ORDER)
                        .toList()) {
            for (OverrideRule rule : policy.spec().overrides()) {
                if (rule.selects(object)) {
                    rules.add(rule);
                    policy.author()
                            .filter(author -> !author.inAdministratorsGroup())
                            .ifPresent(author -> authors.put(rule.name(), author));
                }
            }
        }
        return rules.isEmpty() ? Overrides.NONE : new Overrides(rules, authors);
    }
}
