package dev.portolan.api.access;

import com.google.common.collect.MapMaker;

import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.AuditAnnotations;
import dev.portolan.api.protocol.FailureStatus;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.access.AccessRequest;
import dev.portolan.model.access.PlacePermission;
import dev.portolan.model.access.RuleResolver;
import dev.portolan.model.access.RuleResolver.Grant;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The RBAC authorizer. Decides requests by the roles and bindings in this node's local copy of the
 * store, including those that a policy also propagates to member clusters. Thread-safe.
 */
public final class RbacAuthorizer {
    private static final Logger LOG = LoggerFactory.getLogger(RbacAuthorizer.class);

    /** The versions of bindings that any authorizer has logged as unreadable, by identity. */
    private static final Set<Document> LOGGED =
            Collections.newSetFromMap(new MapMaker().weakKeys().makeMap());

    private final RuleResolver ruleResolver;

    private RbacAuthorizer(RuleResolver ruleResolver) {
        this.ruleResolver = ruleResolver;
    }

    public static RbacAuthorizer backedBy(ResourceStore store) {
        return new RbacAuthorizer(RuleResolver.backedBy(store, RbacAuthorizer::logUnreadable));
    }

    /**
     * Checks that the caller has the permission for a request, and records that for the audit log.
     *
     * @throws ApiException 403 with the same message as kube-apiserver
     */
    public void require(UserIdentity caller, AccessRequest accessRequest) {
        AccessTrail.addRequired(accessRequest);
        requireUnaudited(caller, accessRequest);
        AuditAnnotations.add(AuditAnnotations.DECISION, "allow");
    }

    /** Checks a permission that precedes the decision on the request itself. */
    void requireUnaudited(UserIdentity caller, AccessRequest accessRequest) {
        if (!allows(caller, accessRequest)) {
            throw forbidden(caller, accessRequest);
        }
    }

    /**
     * Checks a permission that a write needs in addition to its own verb.
     *
     * @param reason the reason that the write needs the permission, for the error message
     * @throws ApiException 403 if the permission is missing
     */
    public void require(
            UserIdentity caller,
            AccessRequest.Resource attempt,
            ResourceKey objectKey,
            String reason) {
        if (!allows(caller, attempt)) {
            throw ApiErrors.forbidden(
                    objectKey, reason + ", but User \"" + caller.user() + "\" cannot " + attempt);
        }
    }

    /** Returns true if the caller has a permission. */
    public boolean allows(UserIdentity caller, AccessRequest accessRequest) {
        BooleanSupplier isGranted = () -> findGrant(caller, accessRequest).isPresent();
        if (!isGranted.getAsBoolean()) {
            return false;
        }
        AccessTrail.addGrant(isGranted);
        return true;
    }

    /**
     * Returns the first grant that allows the request. The Secrets of {@code portolan-system} hold
     * the members' credentials, so a ClusterRoleBinding covers them only for a caller who can
     * already run anything in every member.
     */
    public Optional<Grant> findGrant(UserIdentity caller, AccessRequest accessRequest) {
        Stream<Grant> grants =
                isForSystemSecrets(accessRequest)
                                && findGrant(caller, PlacePermission.IN_SYSTEM_NAMESPACES).isEmpty()
                        ? ruleResolver.localGrants(caller, accessRequest.namespace())
                        : grants(caller, accessRequest.namespace());
        return grants.filter(grant -> grant.rule().allows(accessRequest)).findFirst();
    }

    private static boolean isForSystemSecrets(AccessRequest request) {
        return Namespace.WITH_CREDENTIALS.contains(request.namespace())
                && request instanceof AccessRequest.Resource target
                && target.group().isEmpty()
                && target.resource().equals(ResourceType.SECRETS.plural());
    }

    /** Returns the caller's rules in a namespace, or at the cluster scope. */
    public Stream<Grant> grants(UserIdentity caller, Namespace namespace) {
        return ruleResolver.grants(caller, namespace);
    }

    /** Returns the members on which the caller may place the objects of a namespace. */
    public PlacePermission placePermission(UserIdentity caller, Namespace namespace) {
        PlacePermission granted = PlacePermission.of(ruleResolver, caller, namespace);
        AccessTrail.addGrant(
                () -> PlacePermission.of(ruleResolver, caller, namespace).covers(granted));
        return granted;
    }

    public RuleResolver ruleResolver() {
        return ruleResolver;
    }

    private static void logUnreadable(Document binding, DocumentException problem) {
        if (LOGGED.add(binding)) {
            LOG.warn(
                    "event=binding-unreadable name={} reason=\"{}\"",
                    binding.name(),
                    problem.getMessage());
        }
    }

    private static ApiException forbidden(UserIdentity caller, AccessRequest accessRequest) {
        String denial = "User \"" + caller.user() + "\" cannot " + accessRequest;
        if (!(accessRequest instanceof AccessRequest.Resource object)) {
            return new ApiException(403, "Forbidden", "forbidden: " + denial);
        }
        if (isForSystemSecrets(object)) {
            denial +=
                    "; these Secrets need a RoleBinding in that namespace, or also the verb"
                            + " \"place\" on memberclusters/system";
        }
        String plural = object.resource().split("/", 2)[0];
        String subject =
                new ResourceType(object.group(), plural)
                        + (object.name().isEmpty() ? "" : " \"" + object.name() + "\"");
        return new ApiException(
                new FailureStatus(403, "Forbidden", subject + " is forbidden: " + denial)
                        .withSubject(
                                new FailureStatus.Subject(object.group(), plural, object.name())));
    }
}
