package dev.portolan.compat.migrate.karmada;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.compat.migrate.SourceField;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.override.ImageOverride;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The translation of Karmada's image and command overriders. */
final class ContainerOverriders {
    /** The kinds whose containers Karmada finds by itself. */
    private static final Set<String> KINDS =
            Set.of("Pod", "ReplicaSet", "Deployment", "DaemonSet", "StatefulSet", "Job");

    private static final Pattern IMAGE_PATH =
            Pattern.compile(
                    "(?:/spec/jobTemplate)?(?:/spec/template)?/spec/(?:initC|c)ontainers/\\d{1,4}/image");
    private static final Pattern IMAGE =
            Pattern.compile(
                    "(?:(?<registry>[^/]*[.:][^/]*|localhost)/)?(?<repository>[^:@]*)(?::(?<tag>[^@]*))?(?:@.*)?");

    private ContainerOverriders() {}

    static ArrayNode images(SourceField overriders, List<Document> selected) {
        ArrayNode images = Json.mapper().createArrayNode();
        Map<String, String> earlierParts = new HashMap<>();
        for (SourceField overrider : overriders.items()) {
            String part = overrider.get("component").text().toLowerCase(Locale.ROOT);
            if (!Set.of("registry", "repository", "tag").contains(part)) {
                overrider.lost("the component must be Registry, Repository or Tag");
                continue;
            }
            Overriders.operator(overrider, "add", "remove", "replace")
                    .flatMap(operator -> newPart(overrider, operator, part, earlierParts, selected))
                    .map(value -> {
                        earlierParts.put(part, value);
                        return imageChange(part, value);
                    })
                    .filter(change -> Overriders.isValid(change, ImageOverride.class, overrider))
                    .ifPresent(change -> images.addAll(forContainers(change, overrider, selected)));
        }
        return images;
    }

    /** Karmada's {@code add} appends to the present value, which only the template can tell. */
    private static Optional<String> newPart(
            SourceField overrider,
            String operator,
            String part,
            Map<String, String> earlierParts,
            List<Document> selected) {
        String value = overrider.get("value").text();
        if (!operator.equals("add")) {
            return Optional.of(operator.equals("remove") ? "" : value);
        }
        List<String> present =
                containers(overrider, selected).stream()
                        .map(container ->
                                earlierParts.getOrDefault(
                                        part, partOf(container.path("image").asText(), part)))
                        .distinct()
                        .toList();
        if (present.size() != 1) {
            overrider.lost(
                    "Portolan cannot append to the "
                            + part
                            + ", and the input does not show a single one to start from; use the"
                            + " operator replace");
            return Optional.empty();
        }
        overrider.changed(
                "now sets the %s to %s, also after the template's image has changed"
                        .formatted(part, present.getFirst() + value));
        return Optional.of(present.getFirst() + value);
    }

    private static String partOf(String image, String part) {
        Matcher parts = IMAGE.matcher(image);
        return parts.matches() && parts.group(part) != null ? parts.group(part) : "";
    }

    /** Karmada's component {@code Tag} is the tag or the digest. */
    private static ObjectNode imageChange(String part, String value) {
        ObjectNode change = Json.mapper().createObjectNode();
        return part.equals("tag") && (value.isEmpty() || value.contains(":"))
                ? change.put("tag", "").put("digest", value)
                : change.put(part, value);
    }

    /** Returns the containers of the templates that Karmada would change. */
    private static List<JsonNode> containers(SourceField overrider, List<Document> selected) {
        String path = overrider.get("predicate", "path").text();
        if (path.isEmpty()) {
            return selected.stream()
                    .filter(object -> KINDS.contains(object.kind()))
                    .flatMap(object ->
                            object.node().at(podSpecPath(object) + "/containers").valueStream())
                    .toList();
        }
        return selected.stream()
                .filter(_ -> IMAGE_PATH.matcher(path).matches())
                .map(object -> object.node().at(path.substring(0, path.lastIndexOf('/'))))
                .filter(JsonNode::isObject)
                .toList();
    }

    /**
     * Without a container's name, Portolan also changes init containers, which Karmada does not.
     */
    private static List<ObjectNode> forContainers(
            ObjectNode change, SourceField overrider, List<Document> selected) {
        List<String> names =
                containers(overrider, selected).stream()
                        .map(container -> container.path("name").asText())
                        .distinct()
                        .toList();
        if (overrider.get("predicate").isSet()) {
            if (names.size() != 1) {
                overrider.lost(
                        "the predicate must lead to one container of a pod template in the input;"
                                + " name the container in images, or use jsonPatch");
                return List.of();
            }
        } else if (names.isEmpty()
                || selected.stream().anyMatch(ContainerOverriders::hasPodsUnknownToKarmada)) {
            overrider.changed(
                    "now also changes init containers, and the pod templates of CronJobs and custom"
                            + " kinds");
            return List.of(change);
        } else if (selected.stream()
                .allMatch(object ->
                        object.node().at(podSpecPath(object) + "/initContainers").isEmpty())) {
            return List.of(change);
        } else {
            overrider.changed(
                    "now names the containers "
                            + names
                            + ", so that init containers keep their images");
        }
        return names.stream()
                .map(name -> change.objectNode().put("container", name).<ObjectNode>setAll(change))
                .toList();
    }

    private static boolean hasPodsUnknownToKarmada(Document object) {
        return !KINDS.contains(object.kind())
                && (object.has("spec", "jobTemplate")
                        || object.has("spec", "template", "spec", "containers"));
    }

    private static String podSpecPath(Document object) {
        return object.kind().equals("Pod") ? "/spec" : "/spec/template/spec";
    }

    /** Returns a JSON patch for each template, because Portolan has no override of commands. */
    static Map<Document, ArrayNode> commandPatches(
            SourceField overriders, List<Document> selected) {
        Map<Document, ArrayNode> patches = new LinkedHashMap<>();
        Map<Document, ObjectNode> copies = new HashMap<>();
        for (SourceField overrider : Overriders.withOperator(overriders, "add", "remove")) {
            String name = overrider.get("containerName").text();
            boolean found = false;
            for (Document object :
                    selected.stream()
                            .filter(candidate -> KINDS.contains(candidate.kind()))
                            .toList()) {
                String list = podSpecPath(object) + "/containers";
                JsonNode containers =
                        copies.computeIfAbsent(object, Document::mutableCopy).at(list);
                for (int i = 0; i < containers.size(); i++) {
                    if (containers.get(i) instanceof ObjectNode container
                            && container.path("name").asText().equals(name)) {
                        found = true;
                        patchCommand(
                                overrider,
                                container,
                                list + "/" + i,
                                patches.computeIfAbsent(object, _ -> container.arrayNode()));
                    }
                }
            }
            if (!found) {
                overrider.lost(
                        "no selected workload of the input has the container "
                                + name
                                + "; patch its command with jsonPatch");
            }
        }
        return patches;
    }

    private static void patchCommand(
            SourceField overrider, ObjectNode container, String path, ArrayNode patch) {
        List<String> values = overrider.get("value").texts();
        List<String> command = new ArrayList<>(ObjectFields.strings(container.path("command")));
        boolean adds = overrider.get("operator").text().equals("add");
        boolean appends = adds && !command.isEmpty();
        if (adds) {
            command.addAll(values);
        } else {
            command.removeAll(values);
        }
        container.set("command", Json.array(command));
        addOperation(patch, "test", path + "/name").set("value", container.get("name"));
        if (appends) {
            values.forEach(
                    value -> addOperation(patch, "add", path + "/command/-").put("value", value));
        } else {
            addOperation(patch, "add", path + "/command").set("value", Json.array(command));
        }
        overrider.changed(
                appends
                        ? "now applies only to the workloads of the input"
                        : "now sets the whole command, and only of the workloads of the input");
    }

    private static ObjectNode addOperation(ArrayNode patch, String op, String path) {
        return patch.addObject().put("op", op).put("path", path);
    }
}
