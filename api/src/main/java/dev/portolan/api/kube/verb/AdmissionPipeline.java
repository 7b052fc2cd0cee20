package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.access.ObjectWrite;
import dev.portolan.api.access.WriteAuthorizer;
import dev.portolan.api.admission.dynamic.ExpressionCheck;
import dev.portolan.api.body.FieldValidation;
import dev.portolan.api.body.RequestBodyParser;
import dev.portolan.api.flow.RequestCost;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ResponseWarnings;
import dev.portolan.api.protocol.StatusCause;
import dev.portolan.api.schema.KindLookup;
import dev.portolan.api.schema.SchemaDefaults;
import dev.portolan.api.schema.SchemaValidator;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.schema.ValidationReport;
import dev.portolan.api.schema.VersionConversion;
import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.api.validation.KindValidator;
import dev.portolan.model.resource.Document;
import dev.portolan.model.workload.NewerField;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The stages that an object passes before it is stored: pruning of unknown fields, defaulting,
 * metadata and schema validation, admission checks, authorization of its content, and a trial of
 * the overrides that it affects. Validation and admission each report their errors together.
 */
final class AdmissionPipeline {
    private final List<AdmissionCheck> admissionChecks;
    private final AdmissionCheck.ObjectLister objectLister;
    private final WriteAuthorizer authorizer;
    private final OverrideAdmission overrides;
    private final TranslationAdmission translation;
    private final KindLookup kinds;

    AdmissionPipeline(
            List<AdmissionCheck> admissionChecks,
            AdmissionCheck.ObjectLister objectLister,
            WriteAuthorizer authorizer,
            OverrideAdmission overrides,
            TranslationAdmission translation,
            KindLookup kinds) {
        this.kinds = kinds;
        this.overrides = overrides;
        this.admissionChecks = List.copyOf(admissionChecks);
        this.objectLister = objectLister;
        this.authorizer = authorizer;
        this.translation = translation;
    }

    /** A submitted object without its unknown fields. */
    record Decoded(ObjectNode object, List<String> unknownFields) {}

    /**
     * Parses the object of a create or an update. {@code fieldValidation} decides on repeated
     * fields.
     */
    static ObjectNode parse(ResourceRequest request) {
        List<String> duplicates = new ArrayList<>();
        ObjectNode body = RequestBodyParser.parseObject(request.request(), duplicates);
        if (request.kind().applied().isPresent()
                && (body.path("apiVersion").asText("").isEmpty()
                        || body.path("kind").asText("").isEmpty())) {
            throw ApiErrors.badRequest("a custom object must have an apiVersion and a kind");
        }
        if (!duplicates.isEmpty()) {
            // A strict error names the unknown fields too.
            List<String> unknown =
                    SchemaValidator.validateTypes(request.requestedKind().schema(), body)
                            .warnings();
            FieldValidation.report(
                    Stream.concat(unknown.stream(), duplicates.stream()).toList(),
                    request.request());
        }
        return body;
    }

    /**
     * Prunes the fields that the schema does not declare. Takes ownership of {@code object}.
     *
     * @throws ApiException if {@link FieldValidation} refuses an unknown field
     */
    static Decoded decode(ServedKind kind, ObjectNode object, ApiRequest request) {
        ObjectLimits.check(object);
        ObjectLimits.checkFieldManager(request);
        removeRepeatedOwners(object, request);
        RequestCost.lockIfLargeObject(() -> Document.wrap(object).weight());
        ValidationReport report =
                kind.applied()
                        .map(applied -> CustomResourceRules.prune(kind, applied, object))
                        .orElseGet(() -> SchemaValidator.validateTypes(kind.schema(), object));
        if (KindValidator.covers(kind)) {
            ObjectValidation.requireDecodable(kind, object, report, request);
        }
        if (report.unknownFields().isEmpty()) {
            return new Decoded(object, List.of());
        }
        FieldValidation.report(report.warnings(), request);
        return new Decoded(
                kind.applied().isPresent()
                        ? object
                        : SchemaDefaults.prune(kind, Document.wrap(object)).mutableCopy(),
                report.unknownFields());
    }

    private static void removeRepeatedOwners(ObjectNode object, ApiRequest request) {
        Set<JsonNode> seen = new HashSet<>();
        List<String> repeated = new ArrayList<>();
        if (object.at("/metadata/ownerReferences") instanceof ArrayNode owners) {
            owners.removeIf(owner -> !seen.add(owner) && repeated.add(owner.path("uid").asText()));
        }
        if (!repeated.isEmpty()) {
            ResponseWarnings.add(
                    ".metadata.ownerReferences contains duplicate entries"
                            + (request.method().equals("PATCH")
                                    ? " after mutating admission happens"
                                    : "")
                            + "; API server dedups owner references in 1.20+, and may reject such"
                            + " requests as early as 1.24; please fix your requests; duplicate"
                            + " UID(s) observed: "
                            + String.join(", ", repeated));
        }
    }

    /**
     * Defaults, validates and authorizes the object to be stored. Takes ownership of {@code
     * object}.
     *
     * @throws ApiException 422 with the validation errors, or 403 if the content needs permissions
     *     that the caller lacks
     */
    AdmittedObject admit(
            ResourceRequest resourceRequest, ObjectNode object, Optional<Document> old) {
        ServedKind kind = resourceRequest.kind();
        markNewestField(kind, object);
        AdmittedObject valid = validate(resourceRequest, object, old);
        Document document = valid.content();
        List<StatusCause> causes = new ArrayList<>();

        List<String> warnings = new ArrayList<>(valid.warnings());
        var written =
                new AdmissionCheck.Input(
                        kind,
                        document,
                        old,
                        objectLister,
                        access -> authorizer.allows(resourceRequest.caller(), access));
        Optional<AdmissionCheck.Input> converted = inStorageVersion(written);
        for (AdmissionCheck admission : admissionChecks) {
            AdmissionCheck.Review review = admission.review(converted.orElse(written));
            causes.addAll(review.causes());
            warnings.addAll(review.warnings());
        }
        rejectIfInvalid(kind, document, causes);
        converted
                .filter(stored -> !stored.object().apiVersion().equals(document.apiVersion()))
                .ifPresent(stored ->
                        authorizer.authorize(
                                new ObjectWrite(
                                        resourceRequest.caller(),
                                        kind.type(),
                                        stored.object(),
                                        stored.oldObject()),
                                warnings::add));
        Document authorized =
                authorizer.authorize(
                        new ObjectWrite(resourceRequest.caller(), kind.type(), document, old),
                        warnings::add);
        warnings.addAll(
                overrides.check(
                        resourceRequest,
                        converted.map(AdmissionCheck.Input::object).orElse(authorized),
                        converted.orElse(written).oldObject()));
        Document admitted =
                translation.admit(
                        new ObjectWrite(resourceRequest.caller(), kind.type(), authorized, old),
                        warnings::add);
        return new AdmittedObject(admitted, warnings);
    }

    /** Records for the scheduler which members know all fields of the object. */
    private void markNewestField(ServedKind kind, ObjectNode object) {
        Optional<NewerField> newest = kinds.newestField(kind, object);
        if (newest.isPresent()) {
            object.withObject("/metadata/annotations")
                    .put(NewerField.ANNOTATION, newest.get().toString());
        } else if (object.at("/metadata/annotations") instanceof ObjectNode annotations) {
            annotations.remove(NewerField.ANNOTATION);
        }
    }

    List<String> warnOfDeletion(ResourceRequest request, Document object) {
        var input =
                new AdmissionCheck.Input(
                        request.kind(),
                        object,
                        Optional.of(object),
                        objectLister,
                        access -> authorizer.allows(request.caller(), access));
        return admissionChecks.stream()
                .flatMap(check -> check.warnOfDeletion(input).stream())
                .toList();
    }

    /**
     * Returns a write as quotas, interpreters and overrides will read it, if a webhook converts it.
     */
    private Optional<AdmissionCheck.Input> inStorageVersion(AdmissionCheck.Input written) {
        ServedKind kind = written.kind();
        if (kind.conversionWebhook().isEmpty()) {
            return Optional.empty();
        }
        Document stored = VersionConversion.stored(kind, written.object());
        rejectIfInvalid(kind, stored, MetadataValidator.validate(kind, stored.at("metadata")));
        return Optional.of(
                new AdmissionCheck.Input(
                        kinds.byKind(stored.apiVersion(), kind.kind()).orElse(kind),
                        stored,
                        written.oldObject().map(old -> VersionConversion.stored(kind, old)),
                        objectLister,
                        written.callerMay()));
    }

    /**
     * Defaults and validates an object by itself. Takes ownership of {@code object}.
     *
     * @throws ApiException 422 with the validation errors
     */
    static AdmittedObject validate(
            ResourceRequest resourceRequest, ObjectNode object, Optional<Document> old) {
        ServedKind kind = resourceRequest.kind();
        List<StatusCause> causes =
                new ArrayList<>(MetadataValidator.validate(kind, object.path("metadata")));
        CustomResourceRules.addDefaults(resourceRequest, object);
        Document document = SchemaDefaults.apply(kind, Document.wrap(object));
        if (!KindValidator.covers(kind)) {
            causes.addAll(KindValidator.validate(kind, document, old).causes());
        }
        boolean isCustom = CustomResourceRules.governs(kind);
        AdmissionCheck.Review validation =
                isCustom
                        ? CustomResourceRules.validate(resourceRequest, document, old)
                        : ObjectValidation.validate(resourceRequest, document, old);
        List<String> reported =
                causes.stream().map(cause -> cause.reason() + cause.field()).toList();
        validation.causes().stream()
                .filter(cause -> isCustom || !reported.contains(cause.reason() + cause.field()))
                .forEach(causes::add);
        causes.addAll(ExpressionCheck.causes(kind.type(), document, old));
        rejectIfInvalid(kind, document, causes);
        return new AdmittedObject(document, validation.warnings());
    }

    private static void rejectIfInvalid(
            ServedKind kind, Document document, List<StatusCause> causes) {
        if (!causes.isEmpty()) {
            throw ApiErrors.invalid(kind.group(), kind.kind(), document.name(), causes);
        }
    }
}
