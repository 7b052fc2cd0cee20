package dev.portolan.compat.kubefed.sync;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.access.ObjectWrite;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.FailureStatus;
import dev.portolan.api.schema.KubeFedNames;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.access.AccessRequest;
import dev.portolan.model.access.PlacePermission;
import dev.portolan.model.access.PolicyAuthor;
import dev.portolan.model.access.RuleResolver;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The user with whose permissions a KubeFed object is translated. Only the API server writes it. It
 * is an annotation, because the definition of a federated kind may come from {@code kubefedctl},
 * and then prunes the status.
 */
final class Authorship {
    static final String ANNOTATION = "portolan.dev/author";

    /**
     * Names an earlier author who still writes the policy, because the author may use more members.
     */
    private static final String PLACER_ANNOTATION = "portolan.dev/policy-author";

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
        return parse(json);
    }

    private static UserIdentity parse(String json) {
        PolicyAuthor author = Document.parse(json).read(PolicyAuthor.class);
        return new UserIdentity(author.user(), author.groups());
    }

    /** Returns the user whose members an object may use. */
    static UserIdentity placerOf(Document object) {
        return object.optionalText("metadata", "annotations", PLACER_ANNOTATION)
                .map(Authorship::parse)
                .orElseGet(() -> of(object));
    }

    /**
     * Returns the user whose members an object may use after a write. As for a PlacementPolicy, an
     * edit by another user adds no members, unless it sets the take-over annotation to a new value.
     *
     * @throws ApiException 403 if each user may use a member that the other may not
     */
    static UserIdentity placerAfter(ObjectWrite write, RuleResolver rules) {
        boolean places =
                write.type().group().equals(KubeFedNames.TYPES_GROUP)
                        || write.type().equals(KubeFedNames.PREFERENCES);
        Namespace namespace = write.object().namespace();
        if (!places || namespace.isNone() || write.takesOver()) {
            return write.caller();
        }
        return write.oldObject()
                .filter(old -> old.has("metadata", "annotations", ANNOTATION))
                .map(Authorship::placerOf)
                .filter(earlier -> !earlier.user().equals(write.caller().user()))
                .map(earlier ->
                        (lendsRightsToOverrides(write, earlier, rules)
                                        ? withFewerMembers(
                                                write.caller(), earlier, namespace, rules)
                                        : withFewerMembers(
                                                earlier, write.caller(), namespace, rules))
                                .orElseThrow(() ->
                                        new ApiException(
                                                403,
                                                "Forbidden",
                                                "you and its author \"%s\" may use different clusters; to use yours, set the annotation %s to a new value"
                                                        .formatted(
                                                                earlier.user(),
                                                                PolicyAuthor
                                                                        .TAKE_OVER_ANNOTATION))))
                .orElse(write.caller());
    }

    /** Returns true if an administrator edits an object that has another user's overrides. */
    private static boolean lendsRightsToOverrides(
            ObjectWrite write, UserIdentity earlier, RuleResolver rules) {
        return write.oldObject().filter(old -> !old.at("spec", "overrides").isEmpty()).isPresent()
                && !earlier.inAdministratorsGroup()
                && (write.caller().inAdministratorsGroup()
                        || rules.grants(write.caller(), Namespace.NONE)
                                .anyMatch(grant ->
                                        grant.rule().allows(AccessRequest.Resource.EVERYTHING)));
    }

    /**
     * Returns the user who writes a policy that stems from a federated object and its preference:
     * the author who may use fewer members, so that neither borrows those of the other. Between
     * equals it is the object's.
     *
     * @throws ApiException 403 if each may use a member that the other may not
     */
    static UserIdentity ofPolicy(Document object, Document preference, RuleResolver rules) {
        UserIdentity own = placerOf(object);
        UserIdentity other = placerOf(preference);
        return withFewerMembers(other, own, object.namespace(), rules)
                .orElseThrow(() ->
                        new ApiException(
                                403,
                                "Forbidden",
                                "its author \"%s\" and the author \"%s\" of its ReplicaSchedulingPreference may use different clusters; as one user, set the annotation %s of both to a new value"
                                        .formatted(
                                                own.user(),
                                                other.user(),
                                                PolicyAuthor.TAKE_OVER_ANNOTATION)));
    }

    /** Returns the user whose members the other may use too; the second if they are equal. */
    private static Optional<UserIdentity> withFewerMembers(
            UserIdentity first, UserIdentity second, Namespace namespace, RuleResolver rules) {
        PlacePermission ofFirst = PlacePermission.of(rules, first, namespace);
        PlacePermission ofSecond = PlacePermission.of(rules, second, namespace);
        if (ofFirst.covers(ofSecond)) {
            return Optional.of(second);
        }
        return ofSecond.covers(ofFirst) ? Optional.of(first) : Optional.empty();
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

    static void set(ObjectNode object, UserIdentity author, UserIdentity placer) {
        ObjectNode annotations =
                object.withObject("/metadata/annotations").put(ANNOTATION, toJson(author));
        if (placer.equals(author)) {
            annotations.remove(PLACER_ANNOTATION);
        } else {
            annotations.put(PLACER_ANNOTATION, toJson(placer));
        }
    }

    private static String toJson(UserIdentity user) {
        return Json.document(new PolicyAuthor(user.user(), user.groups())).toJson();
    }

    /** Replaces whatever the client has sent by the author of the stored object. */
    static void retain(ObjectNode object, Document before) {
        for (String key : List.of(ANNOTATION, PLACER_ANNOTATION)) {
            JsonNode author = before.at("metadata", "annotations", key);
            if (author.isTextual()) {
                object.withObject("/metadata/annotations").set(key, author);
            } else if (object.at("/metadata/annotations") instanceof ObjectNode annotations) {
                annotations.remove(key);
            }
        }
    }
}
