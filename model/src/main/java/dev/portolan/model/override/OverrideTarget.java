package dev.portolan.model.override;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.interpreters.cel.CelBudget;
import dev.portolan.interpreters.cel.CelException;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The copy of a template for one member while overrides change it. It starts as the fields that the
 * author wrote, without status and server-generated metadata, so that a rule sees the same object
 * at admission, in the scheduler and in propagation. Not thread-safe.
 *
 * <p>All changes share one budget, which bounds both the time and the growth of the copy.
 */
public final class OverrideTarget {
    /** The budget in the units of {@link CelBudget}: one step, or ten characters. */
    private static final long MAX_UNITS = 20_000;

    private static final int CHARACTERS_PER_UNIT = 10;
    private static final String LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";
    private static final List<String> METADATA_MAPS = List.of("labels", "annotations");
    private static final List<String> CONTAINER_LISTS = List.of("initContainers", "containers");

    private final ObjectNode authored;
    private final ObjectNode copy;
    private final MemberVariables member;
    private final CelBudget budget = new CelBudget(MAX_UNITS);

    public OverrideTarget(Document template, MemberVariables member) {
        this.authored = authoredFields(template);
        this.copy = authored.deepCopy();
        this.member = member;
    }

    /**
     * Returns the fields that overrides see, as a view that must not be modified. Both metadata
     * maps exist in it.
     */
    public static ObjectNode authoredFields(Document template) {
        ObjectNode view = Json.mapper().createObjectNode();
        template.node().forEachEntry(view::set);
        view.remove("status");
        ObjectNode metadata = view.putObject("metadata");
        for (String field : List.of("name", "namespace")) {
            template.optionalText("metadata", field).ifPresent(text -> metadata.put(field, text));
        }
        for (String field : METADATA_MAPS) {
            template.at("metadata", field).forEachEntry(metadata.putObject(field)::set);
        }
        metadata.withObjectProperty("annotations").remove(LAST_APPLIED);
        return view;
    }

    /** Returns the changed object. The target must not be used afterwards. */
    public Document finish() {
        for (String field : METADATA_MAPS) {
            if (copy.path("metadata").path(field).isEmpty()) {
                copy.withObjectProperty("metadata").remove(field);
            }
        }
        return Document.wrap(copy);
    }

    ObjectNode root() {
        return copy;
    }

    /** Returns the labels or annotations of the copy, which a patch may have removed. */
    ObjectNode metadataMap(String field) {
        ObjectNode metadata = copy.withObjectProperty("metadata");
        return metadata.get(field) instanceof ObjectNode map ? map : metadata.putObject(field);
    }

    /** Checks a whole map of labels or annotations that a patch has written. */
    void checkMetadata() {
        for (String field : METADATA_MAPS) {
            JsonNode entries = copy.path("metadata").path(field);
            if (!entries.isObject() && !entries.isMissingNode()) {
                throw new OverrideException("metadata." + field + " must be a map");
            }
            charge(entries.size());
            for (Map.Entry<String, JsonNode> entry : entries.properties()) {
                JsonNode before = authored.path("metadata").path(field).path(entry.getKey());
                if (MetadataOverride.isReserved(entry.getKey())
                        && !entry.getValue().equals(before)) {
                    throw new OverrideException(MetadataOverride.reservedMessage(entry.getKey()));
                }
            }
        }
    }

    /**
     * Returns the containers and init containers, or only those of one name. A custom kind has some
     * if it keeps its pod template where the built-in kinds do.
     */
    List<ObjectNode> containers(Optional<String> name) {
        JsonNode podSpec = podSpec(copy);
        List<ObjectNode> found = new ArrayList<>();
        for (String list : CONTAINER_LISTS) {
            charge(podSpec.path(list).size());
            for (JsonNode entry : podSpec.path(list)) {
                if (entry instanceof ObjectNode container
                        && name.map(container.path("name").asText()::equals).orElse(true)) {
                    found.add(container);
                }
            }
        }
        return found;
    }

    /** Returns the names by which a rule can select containers of an object. */
    public static Set<String> containerNames(Document object) {
        return CONTAINER_LISTS.stream()
                .flatMap(list -> podSpec(object.node()).path(list).valueStream())
                .map(container -> container.path("name").asText())
                .collect(Collectors.toSet());
    }

    /** Returns true if the object's pods mount a claim, by name or from a claim template. */
    public static boolean mountsClaims(Document object) {
        return !object.at("spec", "volumeClaimTemplates").isEmpty()
                || podSpec(object.node())
                        .path("volumes")
                        .valueStream()
                        .anyMatch(volume -> volume.has("persistentVolumeClaim"));
    }

    private static JsonNode podSpec(JsonNode object) {
        JsonNode spec = object.path("spec");
        JsonNode owner = spec.has("jobTemplate") ? spec.path("jobTemplate").path("spec") : spec;
        return isCore(object, "Pod") ? spec : owner.path("template").path("spec");
    }

    JsonNode evaluate(ValueExpression expression) {
        try {
            return expression
                    .program()
                    .evaluateJson(
                            Map.of(
                                    ValueExpression.MEMBER,
                                    member.toCel(),
                                    ValueExpression.OBJECT,
                                    authored),
                            budget);
        } catch (CelException.BudgetExceeded e) {
            throw tooCostly();
        } catch (CelException e) {
            // The reason may quote a value, and the readers of a Placement may not read Secrets.
            throw new OverrideException(
                    "valueExpression failed"
                            + (isSecret() ? "" : " with \"" + e.getMessage() + "\"")
                            + ": "
                            + expression.text());
        }
    }

    /** Charges for one step that reads or adds the given number of characters or list entries. */
    void charge(long size) {
        try {
            budget.charge(1 + size / CHARACTERS_PER_UNIT);
        } catch (CelException.BudgetExceeded e) {
            throw tooCostly();
        }
    }

    boolean isSecret() {
        return isCore(copy, "Secret");
    }

    private static boolean isCore(JsonNode object, String kind) {
        return object.path("kind").asText().equals(kind)
                && object.path("apiVersion").asText().equals("v1");
    }

    private static OverrideException tooCostly() {
        return new OverrideException(
                "the overrides of this object exceed the cost limit of "
                        + MAX_UNITS
                        + "; use fewer changes, simpler expressions or smaller values");
    }
}
