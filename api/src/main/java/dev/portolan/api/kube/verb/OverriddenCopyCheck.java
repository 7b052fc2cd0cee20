package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.access.ObjectWrite;
import dev.portolan.api.access.WriteAuthorizer;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.access.PolicyAuthor;
import dev.portolan.model.resource.Document;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks the copy that overrides make of a template as if the caller created it in a dry run.
 * Thread-safe.
 */
final class OverriddenCopyCheck {
    private final WriteAuthorizer authorizer;
    private final DynamicAdmissionStage dynamic;

    OverriddenCopyCheck(WriteAuthorizer authorizer, DynamicAdmissionStage dynamic) {
        this.authorizer = authorizer;
        this.dynamic = dynamic;
    }

    /** Returns the validation errors of the copy, including its unknown fields. */
    Optional<String> defect(
            ResourceRequest write, ServedKind kind, Document template, Document copy) {
        ResourceRequest create = dryRunCreate(write, kind, copy);
        Runnable validate =
                () -> {
                    var named = withIdentity(template, copy);
                    ObjectNode object =
                            AdmissionPipeline.decode(
                                            create.requestedKind(), named, create.request())
                                    .object();
                    KindNormalizer.normalize(kind, object);
                    var _ = AdmissionPipeline.validate(create, object, Optional.empty());
                };
        return refusal(validate)
                .map(message ->
                        kind.kind().equals("Secret")
                                ? "the result is not a valid Secret"
                                : message);
    }

    /**
     * Returns the reason why the copy is forbidden: by an admission policy, a validating webhook,
     * or because the caller may not write its content. For a write of the template, the rights of
     * the policy's author count too.
     */
    Optional<String> denial(
            ResourceRequest write,
            ServedKind kind,
            Document template,
            Document copy,
            Optional<PolicyAuthor> author) {
        Optional<String> unauthorized = unauthorized(write.caller(), kind, template, copy);
        boolean writesTemplate = write.kind().type().equals(kind.type());
        if (unauthorized.isPresent()
                && author.filter(_ -> writesTemplate)
                        .map(user -> new UserIdentity(user.user(), user.groups()))
                        .filter(user -> unauthorized(user, kind, template, copy).isEmpty())
                        .isEmpty()) {
            return unauthorized;
        }
        return dynamic.validatesAnything()
                ? refusal(() ->
                        dynamic.validate(
                                dryRunCreate(write, kind, copy),
                                Document.wrap(withIdentity(template, copy)),
                                Optional.empty()))
                : Optional.empty();
    }

    private Optional<String> unauthorized(
            UserIdentity user, ServedKind kind, Document template, Document copy) {
        return user.inAdministratorsGroup()
                ? Optional.empty()
                : refusal(() -> {
                    var change =
                            new ObjectWrite(
                                    user,
                                    kind.type(),
                                    Document.wrap(withIdentity(template, copy)),
                                    Optional.of(template));
                    var _ = authorizer.authorize(change, _ -> {});
                });
    }

    /** Adds the metadata from which defaults are derived, such as the UID for a Job's selector. */
    private static ObjectNode withIdentity(Document template, Document copy) {
        ObjectNode object = copy.mutableCopy();
        for (String field : List.of("uid", "generation", "creationTimestamp", "ownerReferences")) {
            if (template.has("metadata", field)) {
                object.withObjectProperty("metadata")
                        .set(field, template.at("metadata", field).deepCopy());
            }
        }
        return object;
    }

    /** A custom object is stored in one version, whichever a request or a selector names. */
    private ResourceRequest dryRunCreate(ResourceRequest write, ServedKind kind, Document copy) {
        var request =
                new ApiRequest(
                        "POST",
                        write.request().path(),
                        Map.of("dryRun", List.of("All"), "fieldValidation", List.of("Strict")),
                        "",
                        "",
                        "",
                        new byte[0],
                        write.caller());
        ServedKind own =
                kind.applied()
                        .flatMap(_ -> dynamic.kinds().byKind(copy.apiVersion(), kind.kind()))
                        .orElse(kind);
        return new ResourceRequest(own, copy.namespace(), copy.name(), "", request);
    }

    private static Optional<String> refusal(Runnable check) {
        try {
            check.run();
            return Optional.empty();
        } catch (ApiException e) {
            return Optional.of(e.status().message());
        }
    }
}
