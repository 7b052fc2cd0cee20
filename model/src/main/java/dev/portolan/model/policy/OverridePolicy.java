package dev.portolan.model.policy;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;

import dev.portolan.model.access.PolicyAuthor;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.schema.Defaulted;
import dev.portolan.model.schema.OpenApi;
import dev.portolan.model.schema.Required;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Rules that change the copies of objects, whichever policy places an object: an {@code
 * OverridePolicy} or a {@code ClusterOverridePolicy}.
 *
 * @param namespace {@link Namespace#NONE} for a ClusterOverridePolicy
 * @param spec the spec, in which each rule is named {@code KIND/POLICY/RULE}
 * @param bytes the size of the spec as JSON
 * @param selectedNames the names of all objects that it can select; empty if it can select any name
 */
public record OverridePolicy(
        Namespace namespace,
        String name,
        Spec spec,
        Optional<PolicyAuthor> author,
        int bytes,
        Set<String> selectedNames) {
    public static final String KIND = "OverridePolicy";
    public static final String CLUSTER_KIND = "ClusterOverridePolicy";

    /** The order of application. No namespace can outrank a cluster policy of the top priority. */
    static final Comparator<OverridePolicy> ORDER =
            Comparator.comparingInt((OverridePolicy policy) -> policy.spec().priority())
                    .thenComparing(policy -> policy.namespace().isNone())
                    .thenComparing(OverridePolicy::name);

    /** The results of {@link #tryRead}, by the identity of the stored document. */
    private static final Cache<Document, Optional<OverridePolicy>> DECODED =
            CacheBuilder.newBuilder().weakKeys().build();

    /**
     * The objects that a policy changes, and its rules.
     *
     * @param resourceSelectors the objects to change, whether a policy places them or they follow a
     *     workload. The entries are as in a placement policy of the same scope
     * @param excludeNamespaces the names of the namespaces whose objects do not change
     * @param priority the order among override policies. The highest priority applies last, and so
     *     wins. On a tie, cluster-wide policies come after namespaced ones, and then the order is
     *     by name
     * @param overrides the rules, which apply in list order, so a later rule wins
     */
    public record Spec(
            @Required List<ResourceSelector> resourceSelectors,
            @OpenApi(pattern = OpenApi.DNS_LABEL) Set<String> excludeNamespaces,
            @Defaulted int priority,
            @Required List<OverrideRule> overrides) {
        public Spec {
            resourceSelectors = List.copyOf(resourceSelectors);
            if (resourceSelectors.isEmpty()) {
                throw new IllegalArgumentException(
                        "a policy needs at least one entry in resourceSelectors");
            }

            excludeNamespaces = ImmutableCopy.of(excludeNamespaces);
            overrides = List.copyOf(overrides);
        }
    }

    public OverridePolicy {
        selectedNames = ImmutableCopy.of(selectedNames);
    }

    public static boolean isType(ResourceType type) {
        return type.equals(ResourceType.OVERRIDE_POLICIES)
                || type.equals(ResourceType.CLUSTER_OVERRIDE_POLICIES);
    }

    /**
     * Decodes and validates a policy.
     *
     * @throws DocumentException if a field is invalid or exceeds a limit
     */
    public static OverridePolicy read(Document document) {
        PolicyLimits.checkSize(document);
        Spec spec = document.read(Spec.class, "spec");
        Set<String> names = new HashSet<>();
        for (OverrideRule rule : spec.overrides()) {
            if (!names.add(rule.name())) {
                throw new DocumentException(
                        "spec.overrides[" + names.size() + "].name",
                        "another override is already named " + rule.name());
            }
        }
        PolicyLimits.checkCost(PolicyLimits.selectorCost(spec.overrides()));
        String prefix =
                (document.namespace().isNone() ? CLUSTER_KIND : KIND) + "/" + document.name() + "/";
        List<OverrideRule> rules =
                spec.overrides().stream().map(rule -> rule.withName(prefix + rule.name())).toList();
        List<ResourceSelector> selectors = ResourceSelector.readAll(document);
        return new OverridePolicy(
                document.namespace(),
                document.name(),
                new Spec(selectors, spec.excludeNamespaces(), spec.priority(), rules),
                PolicyAuthor.of(document),
                document.at("spec").toString().length(),
                namesIn(selectors));
    }

    /** Returns empty for an invalid policy. A repeated call costs one lookup. */
    public static Optional<OverridePolicy> tryRead(Document stored) {
        return DECODED.asMap()
                .computeIfAbsent(stored, _ -> ObjectFields.tryRead(stored, OverridePolicy::read));
    }

    /** Returns false if no object of this name is selected. It costs one lookup. */
    public boolean maySelect(String objectName) {
        return selectedNames.isEmpty() || selectedNames.contains(objectName);
    }

    public boolean selects(Document object) {
        Namespace in = object.namespace();
        return maySelect(object.name())
                && (namespace.isNone() || namespace.equals(in))
                && !spec.excludeNamespaces().contains(in.name())
                && spec.resourceSelectors().stream().anyMatch(selector -> selector.matches(object));
    }

    private static Set<String> namesIn(List<ResourceSelector> selectors) {
        return selectors.stream().allMatch(selector -> selector.name().isPresent())
                ? selectors.stream()
                        .flatMap(selector -> selector.name().stream())
                        .collect(Collectors.toSet())
                : Set.of();
    }

    /** Returns the kind and name, such as {@code OverridePolicy shop/mirror}. */
    public String display() {
        return namespace.isNone() ? CLUSTER_KIND + " " + name : KIND + " " + namespace + "/" + name;
    }
}
