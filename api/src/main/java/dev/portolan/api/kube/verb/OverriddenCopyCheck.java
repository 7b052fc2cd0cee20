package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.access.ObjectWrite;
import dev.portolan.api.access.WriteAuthorizer;
import dev.portolan.api.admission.dynamic.AdmissionPlugin;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.access.PolicyAuthor;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.policy.CopyAdmission;
import dev.portolan.model.policy.OverrideResult;
import dev.portolan.model.policy.Overrides;
import dev.portolan.model.resource.Document;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Checks the copy that overrides make of a template as if a user created it in a dry run.
 * Thread-safe.
 */
final class OverriddenCopyCheck implements CopyAdmission {
    private final WriteAuthorizer authorizer;
    private final DynamicAdmissionStage dynamic;

    OverriddenCopyCheck(WriteAuthorizer authorizer, DynamicAdmissionStage dynamic) {
        this.authorizer = authorizer;
        this.dynamic = dynamic;
    }

    /** Returns the validation errors of the copy, including its unknown fields. */
    Optional<String> defect(
            ResourceRequest write, ServedKind kind, Document template, Document copy) {
        ResourceRequest create = dryRunCreate(write.caller(), kind, copy);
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
     * {@inheritDoc} A denial that the template gets too counts as well, because it may hide
     * another.
     */
    @Override
    public Optional<String> denial(Document template, Overrides overrides, MemberCluster member) {
        ServedKind kind =
                dynamic.kinds().byKind(template.apiVersion(), template.kind()).orElse(null);
        if (kind == null) {
            return Optional.of("admission cannot check it, because its kind is not served");
        }
        if (!(overrides.apply(template, member) instanceof OverrideResult.Applied(Document copy))) {
            return Optional.empty();
        }
        return exceedsAuthors(kind, template, copy, overrides, member)
                .or(() -> refusal(() -> dynamic.plugin().validateCopy(template, copy)))
                .or(() ->
                        overrides.authors().values().stream()
                                .distinct()
                                .flatMap(author ->
                                        policyDenial(identityOf(author), kind, template, copy)
                                                .stream())
                                .findFirst())
                .map(message ->
                        kind.type().holdsSecrets() ? "admission denies the result" : message);
    }

    /** Returns the reason why an admission policy or a validating webhook denies the copy. */
    Optional<String> policyDenial(
            UserIdentity user, ServedKind kind, Document template, Document copy) {
        return refusal(() -> validate(user, kind, template, copy));
    }

    Optional<String> pluginDenial(
            Document template, Supplier<Optional<AdmissionPlugin.Copy>> previous, Document copy) {
        return refusal(() -> dynamic.plugin().validateChangedCopy(template, previous, copy));
    }

    private void validate(UserIdentity user, ServedKind kind, Document template, Document copy) {

        if (dynamic.validatesAnything()) {
            dynamic.validate(
                    dryRunCreate(user, kind, copy),
                    Document.wrap(withIdentity(template, copy)),
                    Optional.empty());
        }
    }

    /**
     * Returns the permission that an author of the rules lacks. Those who may not write the whole
     * copy answer for all that their rules add to those of the others, so nobody borrows a right or
     * is blamed for another's rule.
     */
    Optional<String> exceedsAuthors(
            ServedKind kind,
            Document template,
            Document copy,
            Overrides overrides,
            MemberCluster member) {
        Set<PolicyAuthor> limited =
                overrides.authors().values().stream()
                        .distinct()
                        .filter(author ->
                                unauthorized(identityOf(author), kind, template, copy).isPresent())
                        .collect(Collectors.toCollection(LinkedHashSet::new));
        if (limited.isEmpty()) {
            return Optional.empty();
        }
        var ofOthers =
                new Overrides(
                        overrides.rules().stream()
                                .filter(rule ->
                                        !limited.contains(overrides.authors().get(rule.name())))
                                .toList());
        Document base =
                ofOthers.apply(template, member) instanceof OverrideResult.Applied(Document partial)
                        ? Document.wrap(withIdentity(template, partial))
                        : template;
        return limited.stream()
                .flatMap(author -> unauthorized(identityOf(author), kind, base, copy).stream())
                .findFirst();
    }

    private static UserIdentity identityOf(PolicyAuthor author) {
        return new UserIdentity(author.user(), author.groups());
    }

    private Optional<String> unauthorized(
            UserIdentity user, ServedKind kind, Document template, Document copy) {
        return refusal(() -> {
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
    private ResourceRequest dryRunCreate(UserIdentity user, ServedKind kind, Document copy) {
        var request =
                new ApiRequest(
                        "POST",
                        "/",
                        Map.of("dryRun", List.of("All"), "fieldValidation", List.of("Strict")),
                        "",
                        "",
                        "",
                        new byte[0],
                        user);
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
