package dev.portolan.api.kube.view;

import dev.portolan.api.access.RbacAuthorizer;
import dev.portolan.api.kube.verb.ResourceRequest;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.access.AccessRequest;
import dev.portolan.model.access.PlacePermission;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.policy.PlacementQuota;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;

import java.util.function.Predicate;

/**
 * The authorization of the federated view. RBAC on the control cluster covers only what the
 * federation manages. The members' own objects and system namespaces also need {@code place} on
 * {@code memberclusters/system}, whose holder can already run anything there.
 */
final class ViewAccess {
    private final RbacAuthorizer authorizer;

    ViewAccess(RbacAuthorizer authorizer) {
        this.authorizer = authorizer;
    }

    /**
     * Checks RBAC for a verb, and returns the test for the objects that the caller may see.
     *
     * @throws ApiException 403 if RBAC denies the verb
     */
    Predicate<ViewEntry> require(ResourceRequest request, String verb) {
        authorizer.require(request.caller(), request.accessRequest(verb));
        return visibleTo(request.caller());
    }

    /** Returns the members whose own objects the caller may see. */
    PlacePermission systemPermission(UserIdentity caller) {
        return authorizer.placePermission(caller, Namespace.SYSTEM);
    }

    Predicate<ViewEntry> visibleTo(UserIdentity caller) {
        PlacePermission system = systemPermission(caller);
        return entry ->
                entry.origin()
                        .map(origin ->
                                origin.key().namespace().isNone()
                                        || (origin.template().isPresent()
                                                && !origin.key().namespace().isSystem())
                                        || system.allows(origin.member()))
                        .orElse(true);
    }

    /**
     * Checks that the caller may act in a member, and not only look.
     *
     * @throws ApiException 403 without the verb {@code place} on the member
     */
    void requirePlace(ResourceRequest request, ClusterName member) {
        UserIdentity caller = request.caller();
        if (!mayPlace(request, member)) {
            throw ApiErrors.forbidden(
                    request.key(),
                    "it runs in member %s, but User \"%s\" lacks the verb \"%s\" on that MemberCluster; ask an administrator to grant it"
                            .formatted(member, caller.user(), PlacePermission.VERB));
        }
    }

    boolean mayPlace(ResourceRequest request, ClusterName member) {
        return authorizer.placePermission(request.caller(), request.namespace()).allows(member)
                || systemPermission(request.caller()).allows(member);
    }

    boolean mayBypass(ResourceRequest request, ResourceKey quota) {
        return authorizer.allows(
                request.caller(), AccessRequest.Resource.of(PlacementQuota.BYPASS_VERB, quota));
    }
}
