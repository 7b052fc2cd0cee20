package dev.portolan.model.access;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The member clusters that a policy may use, by the RBAC verb {@value #VERB} (decision record
 * 0012). A placement policy acts with the permissions of the user recorded as its author, so a
 * tenant can use only the MemberClusters on which it holds that verb.
 *
 * @param everywhere whether all clusters are allowed
 * @param clusters the names of the allowed clusters otherwise
 * @param denial the reason why another cluster is not allowed, for the policy's author
 */
public record PlacePermission(boolean everywhere, Set<String> clusters, String denial) {
    public static final String VERB = "place";

    public static final PlacePermission EVERYWHERE = new PlacePermission(true, Set.of(), "");

    /**
     * The permission to use the members' system namespaces. Only a ClusterRoleBinding can grant it.
     */
    public static final AccessRequest.Resource IN_SYSTEM_NAMESPACES =
            new AccessRequest.Resource(
                    VERB, ResourceType.PORTOLAN_GROUP, "memberclusters/system", Namespace.NONE, "");

    public PlacePermission {
        clusters = ImmutableCopy.of(clusters);
    }

    /** Returns the clusters on which a user may place the objects of a namespace. */
    public static PlacePermission of(RuleResolver rules, UserInfo author, Namespace namespace) {
        AccessRequest.Resource request =
                namespace.isSystem()
                        ? IN_SYSTEM_NAMESPACES
                        : AccessRequest.Resource.of(VERB, ResourceType.MEMBER_CLUSTERS, namespace);
        List<RbacRule> granting =
                rules.grants(author, request.namespace())
                        .map(RuleResolver.Grant::rule)
                        .filter(rule -> rule.allowsSomeName(request))
                        .toList();
        if (granting.stream().anyMatch(rule -> rule.resourceNames().isEmpty())) {
            return EVERYWHERE;
        }
        return new PlacePermission(
                false,
                granting.stream()
                        .flatMap(rule -> rule.resourceNames().stream())
                        .collect(Collectors.toSet()),
                "its author \"%s\" lacks the verb \"%s\" on %s; ask an administrator to grant it"
                        .formatted(author.user(), VERB, request.resource()));
    }

    public boolean allows(ClusterName cluster) {
        return everywhere || clusters.contains(cluster.value());
    }

    /** Returns true if this allows every cluster that {@code other} allows. */
    public boolean covers(PlacePermission other) {
        return everywhere || (!other.everywhere && clusters.containsAll(other.clusters));
    }

    /** Returns true if a rule lets its holder use at least one cluster. */
    public static boolean isGrantedBy(RbacRule rule) {
        return rule.allowsSomeName(
                AccessRequest.Resource.of(VERB, ResourceType.MEMBER_CLUSTERS, Namespace.NONE));
    }

    /**
     * Returns true if an object is a role or a binding that may grant the verb. A change alters a
     * permission only if this holds for its old or its new version.
     */
    public static boolean mayDependOn(RuleResolver rules, StoredObject version) {
        try {
            return version.key().type().group().equals(RuleResolver.RBAC_GROUP)
                    && rules.rulesOf(version).stream()
                            .anyMatch(rule ->
                                    isGrantedBy(rule) || rule.allowsSomeName(IN_SYSTEM_NAMESPACES));
        } catch (DocumentException malformed) {
            return true; // It also voids the roles that aggregate it.
        }
    }

    public boolean allowsNoCluster() {
        return !everywhere && clusters.isEmpty();
    }
}
