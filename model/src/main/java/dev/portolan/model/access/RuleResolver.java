package dev.portolan.model.access;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds the RBAC rules that apply to a user. As thread-safe as its source.
 *
 * @see <a href="https://kubernetes.io/docs/reference/access-authn-authz/rbac/">Kubernetes RBAC</a>
 */
public final class RuleResolver {
    /** The API group of roles and bindings. */
    public static final String RBAC_GROUP = ResourceType.ROLES.group();

    private final BiFunction<ResourceType, Namespace, List<Document>> lister;
    private final Function<ResourceKey, Optional<Document>> getter;
    private final BiConsumer<Document, DocumentException> onUnreadable;
    private volatile Aggregations aggregations =
            new Aggregations(List.of(), new ConcurrentHashMap<>());

    /**
     * The rules that have been aggregated from one version of the ClusterRoles. The default roles
     * aggregate, so most requests need them.
     */
    private record Aggregations(
            List<Document> clusterRoles, Map<RbacRole.AggregationRule, List<RbacRule>> rules) {}

    /**
     * Creates a resolver over stored roles and bindings.
     *
     * @param lister returns the objects of a type in a namespace
     * @param onUnreadable receives each binding that grants nothing because it or its role is
     *     malformed
     */
    public RuleResolver(
            BiFunction<ResourceType, Namespace, List<Document>> lister,
            Function<ResourceKey, Optional<Document>> getter,
            BiConsumer<Document, DocumentException> onUnreadable) {
        this.lister = lister;
        this.getter = getter;
        this.onUnreadable = onUnreadable;
    }

    /** Creates a resolver over this node's copy of the store. */
    public static RuleResolver backedBy(
            ResourceStore store, BiConsumer<Document, DocumentException> onUnreadable) {
        return new RuleResolver(store::localContents, store::localContent, onUnreadable);
    }

    /**
     * A rule that a user holds.
     *
     * @param description names the binding that grants it; most checks never ask
     */
    public record Grant(RbacRule rule, Supplier<String> description) {
        public String source() {
            return description.get();
        }
    }

    /** Returns the rules in a namespace, or at the cluster scope for {@link Namespace#NONE}. */
    public Stream<Grant> grants(UserInfo user, Namespace namespace) {
        if (user.inAdministratorsGroup()) {
            return Stream.of(
                    new Grant(
                            RbacRule.EVERYTHING,
                            () -> "the group \"" + UserInfo.ADMINISTRATORS + "\""));
        }
        List<Document> bindings =
                new ArrayList<>(lister.apply(ResourceType.CLUSTER_ROLE_BINDINGS, Namespace.NONE));
        if (!namespace.isNone()) {
            bindings.addAll(lister.apply(ResourceType.ROLE_BINDINGS, namespace));
        }
        return grants(user, bindings);
    }

    /** Returns the rules that the RoleBindings of a namespace grant, without cluster-wide ones. */
    public Stream<Grant> localGrants(UserInfo user, Namespace namespace) {
        return grants(user, lister.apply(ResourceType.ROLE_BINDINGS, namespace));
    }

    private Stream<Grant> grants(UserInfo user, List<Document> bindings) {
        // Read each role once, so that repeated bindings of one large role do not multiply the
        // work.
        Set<ResourceKey> seenRoles = new HashSet<>();
        return bindings.stream().flatMap(binding -> grantedBy(binding, user, seenRoles));
    }

    /**
     * Returns a role's rules or, if it aggregates, those of the ClusterRoles that it selects at any
     * depth.
     *
     * @return empty if the role does not exist
     * @throws DocumentException if a role is malformed
     */
    public Optional<List<RbacRule>> rulesOf(ResourceKey role) {
        return role(role).map(this::aggregatedRules);
    }

    /**
     * Returns the rules of one version of a role or a binding, which need not be the stored one.
     *
     * @throws DocumentException if it or a role that it refers to is malformed
     */
    List<RbacRule> rulesOf(StoredObject version) {
        ResourceKey key = version.key();
        return key.type().equals(ResourceType.ROLE_BINDINGS)
                        || key.type().equals(ResourceType.CLUSTER_ROLE_BINDINGS)
                ? rulesOf(RbacBinding.read(version.content()).roleRef().key(key.namespace()))
                        .orElse(List.of())
                : aggregatedRules(RbacRole.read(version.content()));
    }

    /**
     * Returns a role without aggregated rules; empty if it does not exist.
     *
     * @throws DocumentException if it is malformed
     */
    public Optional<RbacRole> role(ResourceKey key) {
        return getter.apply(key).map(RbacRole::read);
    }

    private List<RbacRule> aggregatedRules(RbacRole role) {
        if (role.aggregationRule().isEmpty()) {
            return role.rules();
        }
        List<Document> clusterRoles = lister.apply(ResourceType.CLUSTER_ROLES, Namespace.NONE);
        Aggregations known = aggregations;
        if (!known.clusterRoles().equals(clusterRoles)) {
            known = new Aggregations(List.copyOf(clusterRoles), new ConcurrentHashMap<>());
            aggregations = known;
        }
        return known.rules()
                .computeIfAbsent(role.aggregationRule().get(), _ -> aggregate(role, clusterRoles));
    }

    private static List<RbacRule> aggregate(RbacRole role, List<Document> clusterRoles) {
        List<Map<String, String>> labels = clusterRoles.stream().map(Document::labels).toList();
        List<RbacRole> found = new ArrayList<>(List.of(role));
        Set<String> seen = new HashSet<>();
        for (int i = 0; i < found.size(); i++) {
            Optional<RbacRole.AggregationRule> aggregation = found.get(i).aggregationRule();
            for (int j = 0; aggregation.isPresent() && j < clusterRoles.size(); j++) {
                Document other = clusterRoles.get(j);
                if (aggregation.get().selects(labels.get(j)) && seen.add(other.name())) {
                    found.add(RbacRole.read(other));
                }
            }
        }
        return found.stream().flatMap(part -> part.ownRules().stream()).toList();
    }

    private Stream<Grant> grantedBy(Document object, UserInfo user, Set<ResourceKey> seenRoles) {
        try {
            RbacBinding binding = RbacBinding.read(object);
            Namespace namespace = object.namespace();
            Optional<RbacBinding.Subject> subject =
                    binding.subjects().stream()
                            .filter(candidate -> candidate.matches(user, namespace))
                            .findFirst();
            if (subject.isEmpty() || !seenRoles.add(binding.roleRef().key(namespace))) {
                return Stream.of();
            }
            Supplier<String> source =
                    () ->
                            "%s \"%s\"%s of %s \"%s\" to %s"
                                    .formatted(
                                            object.kind(),
                                            object.name(),
                                            namespace.isNone() ? "" : " in \"" + namespace + "\"",
                                            binding.roleRef().kind(),
                                            binding.roleRef().name(),
                                            subject.get());
            return rulesOf(binding.roleRef().key(namespace)).orElse(List.of()).stream()
                    .map(rule -> new Grant(rule, source));
        } catch (DocumentException e) {
            onUnreadable.accept(object, e);
            return Stream.of();
        }
    }
}
