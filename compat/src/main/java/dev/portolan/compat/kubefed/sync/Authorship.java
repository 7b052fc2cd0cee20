package dev.portolan.compat.kubefed.sync;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.FailureStatus;
import dev.portolan.api.schema.KubeFedNames;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.access.PlacePermission;
import dev.portolan.model.access.PolicyAuthor;
import dev.portolan.model.access.RuleResolver;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;

import java.util.stream.Stream;

/**
 * The user with whose permissions a KubeFed object is translated. Only the API server writes it. It
 * is an annotation, because the definition of a federated kind may come from {@code kubefedctl},
 * and then prunes the status.
 */
final class Authorship {
    static final String ANNOTATION = "portolan.dev/author";

    private Authorship() {}

    /**
     * Returns the author.
     *
     * @throws ApiException 403 for an object without a recorded author
     */
    static UserIdentity of(Document object) {
        String json = object.text("metadata", "annotations", ANNOTATION);
        if (json.isEmpty()) {
            throw new ApiException(
                    new FailureStatus(
                            403,
                            "Forbidden",
                            object.kind()
                                    + " "
                                    + object.name()
                                    + " has no author; to become it, set the annotation "
                                    + PolicyAuthor.TAKE_OVER_ANNOTATION
                                    + " to a new value"));
        }
        PolicyAuthor author = Document.parse(json).read(PolicyAuthor.class);
        return new UserIdentity(author.user(), author.groups());
    }

    /**
     * Returns the user who writes a policy that stems from a federated object and its preference:
     * the author who may use fewer members, so that neither borrows those of the other.
     *
     * @throws ApiException 403 if each may use a member that the other may not
     */
    static UserIdentity ofPolicy(Document object, Document preference, RuleResolver rules) {
        UserIdentity own = of(object);
        UserIdentity other = of(preference);
        PlacePermission ownMembers = PlacePermission.of(rules, own, object.namespace());
        PlacePermission otherMembers = PlacePermission.of(rules, other, object.namespace());
        if (ownMembers.covers(otherMembers)) {
            return other;
        }
        if (otherMembers.covers(ownMembers)) {
            return own;
        }
        throw new ApiException(
                new FailureStatus(
                        403,
                        "Forbidden",
                        "its author \"%s\" and the author \"%s\" of its ReplicaSchedulingPreference may use different clusters; as one user, set the annotation %s of both to a new value"
                                .formatted(
                                        own.user(),
                                        other.user(),
                                        PolicyAuthor.TAKE_OVER_ANNOTATION)));
    }

    /** Returns true if a write changes what is translated, and so makes the caller the author. */
    static boolean passesOn(Document before, Document after) {
        return !before.at("spec").equals(after.at("spec"))
                || Stream.of(KubeFedNames.ORPHAN_ANNOTATION, PolicyAuthor.TAKE_OVER_ANNOTATION)
                        .anyMatch(key ->
                                !before.at("metadata", "annotations", key)
                                        .equals(after.at("metadata", "annotations", key)))
                || (after.kind().equals("KubeFedCluster")
                        && !before.labels().equals(after.labels()));
    }

    static void set(ObjectNode object, UserIdentity author) {
        object.withObject("/metadata/annotations")
                .put(
                        ANNOTATION,
                        Json.document(new PolicyAuthor(author.user(), author.groups())).toJson());
    }

    /** Replaces whatever the client has sent by the author of the stored object. */
    static void retain(ObjectNode object, Document before) {
        JsonNode author = before.at("metadata", "annotations", ANNOTATION);
        if (author.isTextual()) {
            object.withObject("/metadata/annotations").set(ANNOTATION, author);
        } else if (object.at("/metadata/annotations") instanceof ObjectNode annotations) {
            annotations.remove(ANNOTATION);
        }
    }
}
