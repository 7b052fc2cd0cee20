package dev.portolan.api.query;

import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** A Kubernetes field selector. An object matches if it satisfies all terms. */
public record FieldSelector(List<Term> terms) {
    public static final FieldSelector EVERYTHING = new FieldSelector(List.of());

    private static final Set<String> COMMON_FIELDS = Set.of("metadata.name", "metadata.namespace");

    /** Additional selectable fields of particular resources, as in Kubernetes. */
    private static final Map<ResourceType, Set<String>> FIELDS_BY_TYPE =
            Map.of(
                    ResourceType.EVENTS,
                    Set.of(
                            "involvedObject.kind",
                            "involvedObject.namespace",
                            "involvedObject.name",
                            "involvedObject.uid",
                            "involvedObject.apiVersion",
                            "involvedObject.resourceVersion",
                            "involvedObject.fieldPath",
                            "reason",
                            "reportingComponent",
                            "source",
                            "type"),
                    ResourceType.PODS,
                    Set.of(
                            "spec.nodeName",
                            "spec.restartPolicy",
                            "spec.schedulerName",
                            "spec.serviceAccountName",
                            "status.phase",
                            "status.podIP",
                            "status.nominatedNodeName"),
                    ResourceType.NODES,
                    Set.of("spec.unschedulable"),
                    ResourceType.NAMESPACES,
                    Set.of("status.phase"),
                    ResourceType.SECRETS,
                    Set.of("type"),
                    ResourceType.JOBS,
                    Set.of("status.successful"),
                    ResourceType.REPLICA_SETS,
                    Set.of("status.replicas"));

    /**
     * A term {@code path=value} or {@code path!=value}.
     *
     * @param reader returns the field's value in an object
     */
    public record Term(
            List<String> path, boolean equal, String value, Function<Document, String> reader) {
        public Term {
            path = List.copyOf(path);
        }

        boolean matches(Document object) {
            return value.equals(reader.apply(object)) == equal;
        }
    }

    public FieldSelector {
        terms = List.copyOf(terms);
    }

    /** Returns true if a term reads a field that may differ between the versions of a kind. */
    public boolean dependsOnVersion() {
        return terms.stream().anyMatch(term -> !term.path().getFirst().equals("metadata"));
    }

    /**
     * Parses a {@code fieldSelector} parameter.
     *
     * @throws ApiException 400 if it is malformed or uses a field that the type does not support
     */
    public static FieldSelector parse(String text, ResourceType type) {
        return parse(
                text,
                type,
                FIELDS_BY_TYPE.getOrDefault(
                        type.equals(ResourceType.EVENTS_V1) ? ResourceType.EVENTS : type,
                        Set.of()));
    }

    /** Like {@link #parse(String, ResourceType)}, with a definition's {@code selectableFields}. */
    static FieldSelector parse(String text, ServedKind kind) {
        return kind.applied()
                .map(applied -> parse(text, kind.type(), applied.selectableFields()))
                .orElseGet(() -> parse(text, kind.type()));
    }

    private static FieldSelector parse(String text, ResourceType type, Set<String> selectable) {
        List<Term> terms = new ArrayList<>();
        for (String part : ListSelector.requireWithinTermLimit(List.of(text.split(",")))) {
            if (!part.isBlank()) {
                terms.add(parseTerm(part.trim(), type, selectable));
            }
        }
        return new FieldSelector(terms);
    }

    /** Returns the value of a {@code metadata.name=...} term, if there is one. */
    public Optional<String> requiredName() {
        return terms.stream()
                .filter(term -> term.equal() && term.path().equals(List.of("metadata", "name")))
                .map(Term::value)
                .findFirst();
    }

    public boolean matches(Document object) {
        for (Term term : terms) {
            if (!term.matches(object)) {
                return false;
            }
        }
        return true;
    }

    private static Term parseTerm(String part, ResourceType type, Set<String> selectable) {
        String[] pair = part.split("!=|==|=", 2);
        if (pair.length != 2) {
            throw ApiErrors.badRequest(
                    "invalid field selector \"" + part + "\": write field=value or field!=value");
        }
        String field =
                type.equals(ResourceType.EVENTS_V1)
                        ? pair[0].trim()
                                .replaceFirst("^regarding\\.", "involvedObject.")
                                .replaceFirst("^reportingController$", "reportingComponent")
                        : pair[0].trim();
        if (!COMMON_FIELDS.contains(field) && !selectable.contains(field)) {
            throw ApiErrors.badRequest(
                    "field label not supported: " + field + " (of " + type + ")");
        }
        return new Term(
                List.of(field.split("\\.")),
                !part.startsWith("!=", pair[0].length()),
                pair[1].trim(),
                readerOf(type, field));
    }

    /**
     * A missing field is the empty string, unless it is a number or a boolean. Two fields are not
     * named by their path.
     */
    private static Function<Document, String> readerOf(ResourceType type, String field) {
        String[] path = field.split("\\.", -1);
        return switch (type + " " + field) {
            case "jobs.batch status.successful" ->
                    job -> job.optionalText("status", "succeeded").orElse("0");
            case "replicasets.apps status.replicas" -> set -> set.optionalText(path).orElse("0");
            case "nodes spec.unschedulable" -> node -> node.optionalText(path).orElse("false");
            case "events source" ->
                    event ->
                            event.optionalText("source", "component")
                                    .orElse(event.text("reportingComponent"));
            default -> object -> object.text(path);
        };
    }
}
