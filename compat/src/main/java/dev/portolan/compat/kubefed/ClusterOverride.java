package dev.portolan.compat.kubefed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.interpreters.patch.JsonPatch;
import dev.portolan.interpreters.patch.PatchResult;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.SizeLimit;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One entry of {@code spec.overrides}, applied by KubeFed's rules.
 *
 * @param field the entry's path
 * @param result the normalized object for the member
 */
record ClusterOverride(String field, String cluster, ObjectNode result) {
    private static final int MAX_ENTRIES = 250;
    private static final int MAX_OPERATIONS = 100;

    /** Bounds the work of a translation, which copies the template for each entry. */
    private static final int MAX_COPIED_BYTES = 16 << 20;

    private static final List<String> IDENTITY =
            List.of("/kind", "/metadata/name", "/metadata/namespace", "/metadata/generateName");
    private static final Pattern LIST_POSITION = Pattern.compile("-|\\d+");

    /**
     * Applies each entry to the target.
     *
     * @throws DocumentException if an entry does not apply, or changes the object's identity
     */
    static List<ClusterOverride> allOf(
            Document source, ObjectNode target, List<Translation.Problem> problems) {
        List<JsonNode> entries =
                NativeManifests.items(
                        source.at("spec", "overrides"), "spec.overrides", MAX_ENTRIES);
        SizeLimit.require(
                "spec.overrides",
                entries.size() * Document.wrap(target).weight(),
                MAX_COPIED_BYTES,
                "bytes in all copies of the template");
        Set<String> seen = new HashSet<>();
        List<ClusterOverride> overrides = new ArrayList<>();
        for (int i = 0; i < entries.size(); i++) {
            String field = "spec.overrides[" + i + "]";
            String cluster = entries.get(i).path("clusterName").asText();
            if (!seen.add(cluster)) {
                throw new DocumentException(
                        field + ".clusterName",
                        "cluster \"" + cluster + "\" appears more than once");
            }
            ObjectNode result =
                    apply(
                            entries.get(i).path("clusterOverrides"),
                            target,
                            field + ".clusterOverrides",
                            problems);
            if (NativeManifests.checkMemberName(cluster, field + ".clusterName", problems)) {
                overrides.add(new ClusterOverride(field, cluster, result));
            }
        }
        return overrides;
    }

    private static ObjectNode apply(
            JsonNode list, ObjectNode target, String field, List<Translation.Problem> problems) {
        ArrayNode patch = target.arrayNode();
        for (JsonNode operation : NativeManifests.items(list, field, MAX_OPERATIONS)) {
            patch.add(toStandard(operation, field + "[" + patch.size() + "]"));
        }
        ObjectNode result =
                TargetObject.normalize(
                        JsonPatch.apply(target, patch)
                                        instanceof PatchResult.Patched(ObjectNode patched)
                                ? patched
                                : applyStepwise(target, patch, field));
        for (String path : Stream.concat(IDENTITY.stream(), Stream.of("/apiVersion")).toList()) {
            if (!result.at(path).equals(target.at(path))) {
                throw new DocumentException(field, "must not change " + path);
            }
        }
        ObjectNode metadata = result.withObject("/metadata");
        int fields = metadata.size();
        if (metadata.retain("name", "namespace", "labels", "annotations").size() < fields) {
            problems.add(
                    Translation.Problem.ignored(
                            field,
                            "of the metadata, only labels and annotations can differ between"
                                    + " members"));
        }
        return result;
    }

    /** Applies one operation at a time, which is slower but finds the one that fails. */
    private static ObjectNode applyStepwise(ObjectNode target, ArrayNode patch, String field) {
        ObjectNode current = target;
        for (int i = 0; i < patch.size(); i++) {
            current =
                    switch (JsonPatch.apply(current, patch.arrayNode().add(patch.get(i)))) {
                        case PatchResult.Patched(ObjectNode patched) -> patched;
                        case PatchResult.Rejected refused ->
                                throw new DocumentException(
                                        field + "[" + i + "].path", refused.message());
                    };
        }
        return current;
    }

    /**
     * Converts an operation to RFC 6902. In KubeFed, {@code op} defaults to {@code replace}, which
     * also creates a missing field of an existing object, and a missing value is null.
     */
    private static ObjectNode toStandard(JsonNode operation, String field) {
        String path = operation.path("path").asText("");
        String given = operation.path("op").asText("");
        String op = given.isEmpty() ? "replace" : given;
        if (!Set.of("add", "remove", "replace").contains(op)) {
            throw new DocumentException(field + ".op", "must be add, remove or replace");
        }
        if (!path.startsWith("/")) {
            throw new DocumentException(
                    field + ".path", "must be a JSON pointer, such as /spec/replicas");
        }
        if (IDENTITY.contains(path)) {
            throw new DocumentException(field + ".path", "must not change " + path);
        }
        boolean inList = LIST_POSITION.matcher(path.substring(path.lastIndexOf('/') + 1)).matches();
        return Json.mapper()
                .createObjectNode()
                .put("op", op.equals("replace") && !inList ? "add" : op)
                .put("path", path)
                .set("value", operation.get("value"));
    }
}
