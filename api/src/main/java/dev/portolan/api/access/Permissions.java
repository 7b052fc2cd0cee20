package dev.portolan.api.access;

import dev.portolan.api.kube.protocol.ApiException;
import dev.portolan.api.kube.protocol.Failure;
import dev.portolan.api.kube.protocol.Failures;
import dev.portolan.api.security.Identity;
import dev.portolan.model.access.Attempt;
import dev.portolan.model.access.RuleResolver;
import dev.portolan.model.access.RuleResolver.Grant;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadLevel;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * The RBAC authorizer. Decides requests by the roles and bindings in this node's local copy of the store, including those that a policy also propagates to member clusters. Thread-safe.
 */
public final class Permissions {
    private static final Logger LOG = LoggerFactory.getLogger(Permissions.class);

    private final RuleResolver rules;

    private Permissions(RuleResolver rules) {
        this.rules = rules;
    }

    public static Permissions in(ResourceStore store) {
        return new Permissions(
                new RuleResolver(
                        (type, namespace) ->
                                store.list(type, namespace, ReadLevel.LOCAL).items().stream()
                                        .map(StoredObject::content)
                                        .toList(),
                        key -> store.get(key, ReadLevel.LOCAL).map(StoredObject::content),
                        Permissions::logUnreadable));
    }

    /**
 * Checks that the caller has a permission.
 * @throws ApiException 403 with the same message as kube-apiserver
 */
    public void require(Identity caller, Attempt attempt) {
        if (!allows(caller, attempt)) {
            throw refusal(caller, attempt);
        }
    }

    /**
 * Checks a permission that a write needs in addition to its own verb.
 * @param why the reason that the write needs the permission, for the error message
 * @throws ApiException 403 if the permission is missing
 */
    void require(Identity caller, Attempt.OnResource attempt, ResourceKey written, String why) {
        if (!allows(caller, attempt)) {
            throw Failures.forbidden(
                    written, why + ", but User \"" + caller.user() + "\" cannot " + attempt);
        }
    }

    boolean allows(Identity caller, Attempt attempt) {
        return find(caller, attempt).isPresent();
    }

    /**
 * Returns the first grant that allows the request.
 */
    public Optional<Grant> find(Identity caller, Attempt attempt) {
        return grants(caller, attempt.namespace())
                .filter(grant -> grant.rule().allows(attempt))
                .findFirst();
    }

    /** Returns the caller's rules in a namespace, or at the cluster scope. */
    public Stream<Grant> grants(Identity caller, Namespace namespace) {
        return rules.grants(caller, namespace);
    }

    RuleResolver rules() {
        return rules;
    }

    private static void logUnreadable(Document binding, DocumentException problem) {
        LOG.warn(
                "event=binding_unreadable name={} reason=\"{}\"",
                binding.name(),
                problem.getMessage());
    }

    private static ApiException refusal(Identity caller, Attempt attempt) {
        String who = "User \"" + caller.user() + "\" cannot " + attempt;
        return new ApiException(
                switch (attempt) {
                    case Attempt.OnPath path -> new Failure(403, "Forbidden", "forbidden: " + who);
                    case Attempt.OnResource object -> {
                        String plural = object.resource().split("/", 2)[0];
                        ResourceType type = new ResourceType(object.group(), plural);
                        yield new Failure(
                                        403,
                                        "Forbidden",
                                        type
                                                + (object.name().isEmpty()
                                                        ? ""
                                                        : " \"" + object.name() + "\"")
                                                + " is forbidden: "
                                                + who)
                                .about(new Failure.Subject(object.group(), plural, object.name()));
                    }
                });
    }
}
