package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.body.ProtobufBody;
import dev.portolan.api.crd.CrdDefaults;
import dev.portolan.api.crd.CrdValidator;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ResponseWarnings;
import dev.portolan.api.schema.AppliedVersion;
import dev.portolan.api.schema.SchemaDefaults;
import dev.portolan.api.schema.SchemaValidator;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.schema.ValidationReport;
import dev.portolan.api.schema.structural.Defaulting;
import dev.portolan.api.schema.structural.FieldErrors;
import dev.portolan.api.schema.structural.ObjectValidator;
import dev.portolan.api.schema.structural.Pruning;
import dev.portolan.api.schema.structural.ValuePath;
import dev.portolan.api.schema.structural.WorkBudget;
import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The steps of a request that differ for CustomResourceDefinitions and for the objects of applied
 * definitions. For other kinds, they do nothing.
 */
final class CustomResourceRules {
    private CustomResourceRules() {}

    /** Returns true if {@link #validate} takes the place of the validation by the kind's schema. */
    static boolean governs(ServedKind kind) {
        return kind.applied().isPresent() || isDefinition(kind);
    }

    /** Checks the media type of a request, and adds the version's warnings to its response. */
    static void begin(ResourceRequest request) {
        Optional<AppliedVersion> applied = request.kind().applied();
        if (applied.isPresent()
                && request.request().contentType().startsWith(ProtobufBody.MEDIA_TYPE)
                && !request.method().equals("GET")) {
            throw ApiErrors.unsupportedMediaType("application/json, application/yaml");
        }
        applied.ifPresent(version -> version.warnings().forEach(ResponseWarnings::add));
    }

    /**
     * Prunes a custom object in place, and reports its unknown fields.
     *
     * @throws ApiException 400 if its metadata is malformed
     */
    static ValidationReport prune(ServedKind kind, AppliedVersion applied, ObjectNode object) {
        List<String> unknown = new ArrayList<>(Pruning.prune(applied.schema(), object));
        ObjectNode envelope = object.objectNode().set("metadata", object.get("metadata"));
        ValidationReport metadata = SchemaValidator.validate(kind.schema(), envelope);
        requireWellTyped(kind, metadata);
        if (!metadata.unknownFields().isEmpty()) {
            unknown.addAll(metadata.unknownFields());
            object.set(
                    "metadata", SchemaDefaults.prune(kind, Document.wrap(envelope)).at("metadata"));
        }
        return new ValidationReport(unknown, List.of());
    }

    private static void requireWellTyped(ServedKind kind, ValidationReport report) {
        for (ValidationReport.Problem problem : report.problems()) {
            if (problem.cause() == ValidationReport.Cause.FieldValueTypeInvalid) {
                throw ApiErrors.badRequest(
                        "%1$s in version \"%2$s\" cannot be handled as a %1$s: %3$s: %4$s"
                                .formatted(
                                        kind.kind(),
                                        kind.version(),
                                        problem.field(),
                                        problem.message()));
            }
        }
    }

    /**
     * Adds the defaults in place. Idempotent.
     *
     * @throws ApiException 413 if they make the object too large
     */
    static void addDefaults(ResourceRequest request, ObjectNode object) {
        ServedKind kind = request.kind();
        if (isDefinition(kind)) {
            requireWellTyped(kind, SchemaValidator.validate(kind.schema(), object));
            CrdDefaults.addTo(object);
            if (!request.isStatus()) {
                CrdDefaults.recordStorageVersion(object);
            }
        } else if (kind.applied().isPresent()) {
            try {
                // The result of a server-side apply has not been pruned yet.
                var _ = Pruning.prune(kind.applied().get().schema(), object);
                Defaulting.apply(kind.applied().get().schema(), object, new WorkBudget());
            } catch (WorkBudget.ExceededException e) {
                throw ApiErrors.tooLarge(String.valueOf(e.getMessage()));
            }
            ObjectLimits.check(object);
        }
    }

    /** Validates a definition or a custom object that has its defaults. */
    static AdmissionCheck.Review validate(
            ResourceRequest request, Document object, Optional<Document> old) {
        ServedKind kind = request.kind();
        if (isDefinition(kind)) {
            return CrdValidator.validate(object, old);
        }
        AppliedVersion applied = kind.applied().orElseThrow();
        if (old.isEmpty() && applied.definition().terminating()) {
            throw definitionIsTerminating(request.key(object.name()));
        }
        FieldErrors errors = new FieldErrors();
        kind.scale().ifPresent(paths -> checkScale(paths, object, errors));
        try {
            JsonNode before = old.map(Document::node).orElse(MissingNode.getInstance());
            List<String> warnings =
                    ObjectValidator.validate(applied.schema(), object.node(), before, errors);
            return new AdmissionCheck.Review(errors.causes(), warnings);
        } catch (WorkBudget.ExceededException e) {
            return AdmissionCheck.Review.forbidden("<nil>", String.valueOf(e.getMessage()));
        }
    }

    static ApiException definitionIsTerminating(ResourceKey object) {
        return ApiErrors.forbidden(
                object, "create not allowed while custom resource definition is terminating");
    }

    private static void checkScale(
            ServedKind.ScalePaths paths, Document object, FieldErrors errors) {
        for (String path : List.of(paths.specReplicas(), paths.statusReplicas())) {
            JsonNode replicas = object.node().at(path.replace('.', '/'));
            if (!replicas.isMissingNode()
                    && !(replicas.canConvertToExactIntegral()
                            && replicas.canConvertToInt()
                            && replicas.intValue() >= 0)) {
                errors.invalid(
                        ValuePath.ROOT.field(path), replicas, "should be a non-negative integer");
            }
        }
    }

    private static boolean isDefinition(ServedKind kind) {
        return kind.type().equals(ResourceType.CUSTOM_RESOURCE_DEFINITIONS);
    }
}
