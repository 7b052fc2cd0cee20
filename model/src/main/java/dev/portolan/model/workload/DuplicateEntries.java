package dev.portolan.model.workload;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Document;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Rewrites lists whose entries repeat a key, without changing their effect. Kubernetes accepts such
 * lists in a create or update, but not in the server-side apply that reaches a member.
 */
public final class DuplicateEntries {
    /** An escaped dollar sign, or a reference to a variable. An unclosed one ends the search. */
    private static final Pattern REFERENCE = Pattern.compile("\\$\\$|\\$\\(([^)]*+)(\\))?");

    private DuplicateEntries() {}

    /** Resolves the repetitions in {@code copy}, which is a mutable copy of {@code object}. */
    public static void resolve(Document object, ObjectNode copy) {
        PodTemplatePaths.of(object).ifPresent(path -> resolve(copy.at(path).path("spec")));
        if (object.apiVersion().equals("v1") && object.kind().equals("ServiceAccount")) {
            merge(copy.path("secrets"), "name");
        }
    }

    /** Returns those of a container's ports that would remain repeated, such as {@code 53/UDP}. */
    public static List<String> unresolvablePorts(JsonNode ports) {
        return ports instanceof ArrayNode list && list.size() > 1
                ? resolvePorts(list.deepCopy())
                : List.of();
    }

    static void resolve(JsonNode podSpec) {
        merge(podSpec.path("imagePullSecrets"), "name");
        merge(podSpec.path("hostAliases"), "ip");

        for (String list : List.of("initContainers", "containers")) {
            for (JsonNode container : podSpec.path(list)) {
                if (container.get("env") instanceof ArrayNode variables && variables.size() > 1) {
                    resolveVariables(variables);
                }
                if (container.get("ports") instanceof ArrayNode ports && ports.size() > 1) {
                    resolvePorts(ports);
                }
            }
        }
    }

    /** Returns the names that a value refers to as {@code $(NAME)}. */
    public static List<String> references(String value) {
        List<String> names = new ArrayList<>();
        int start = value.indexOf("$(");
        for (int end; start >= 0 && (end = value.indexOf(')', start)) >= 0; ) {
            names.add(value.substring(value.lastIndexOf("$(", end) + 2, end));
            start = value.indexOf("$(", end);
        }
        return names;
    }

    /** Keeps the first entry of each key, which takes over the host names of the others. */
    private static void merge(JsonNode list, String key) {
        if (!(list instanceof ArrayNode entries)) {
            return;
        }
        Map<String, JsonNode> kept = new LinkedHashMap<>();
        for (JsonNode entry : entries) {
            if (kept.putIfAbsent(entry.path(key).asText(""), entry) instanceof ObjectNode first
                    && entry.get("hostnames") instanceof ArrayNode names) {
                first.withArrayProperty("hostnames").addAll(names);
            }
        }
        entries.removeAll().addAll(kept.values());
    }

    /**
     * The last definition wins. An earlier one is removed, or renamed if a value refers to it. Its
     * value can come from a Secret, so it cannot be inlined.
     */
    private static void resolveVariables(ArrayNode variables) {
        Map<String, Integer> last = new HashMap<>();
        for (int i = 0; i < variables.size(); i++) {
            last.put(variables.get(i).path("name").asText(), i);
        }
        BitSet unused = new BitSet();
        Map<String, Integer> renamed = new HashMap<>();
        int suffix = 0;
        for (int i = 0; i < variables.size(); i++) {
            if (!(variables.get(i) instanceof ObjectNode variable)) {
                continue;
            }
            if (!renamed.isEmpty() && variable.path("value").isTextual()) {
                variable.put(
                        "value",
                        REFERENCE
                                .matcher(variable.get("value").asText())
                                .replaceAll(reference -> {
                                    Integer earlier =
                                            reference.group(2) == null
                                                    ? null
                                                    : renamed.get(reference.group(1));
                                    if (earlier == null) {
                                        return "$0";
                                    }
                                    unused.clear(earlier);
                                    return Matcher.quoteReplacement(
                                            "$("
                                                    + variables.get(earlier).get("name").asText()
                                                    + ")");
                                }));
            }
            String name = variable.path("name").asText();
            renamed.remove(name);
            if (last.getOrDefault(name, i) != i) {
                do {
                    variable.put("name", "PORTOLAN_" + ++suffix + "_" + name);
                } while (last.containsKey(variable.get("name").asText()));
                renamed.put(name, i);
                unused.set(i);
            }
        }
        removeAll(variables, unused);
    }

    /** A Service or a probe may use a port's name, so two different names both have to stay. */
    private static List<String> resolvePorts(ArrayNode ports) {
        List<String> remaining = new ArrayList<>();
        BitSet repeated = new BitSet();
        Map<String, Integer> kept = new HashMap<>();
        for (int i = 0; i < ports.size(); i++) {
            JsonNode port = ports.get(i);
            String protocol = port.path("protocol").asText("");
            String number = port.path("containerPort").asText();
            String key = number + "/" + (protocol.isEmpty() ? "TCP" : protocol);
            Integer earlier = kept.putIfAbsent(key, i);
            if (earlier == null) {
                continue;
            }
            if (includes(ports.get(earlier), port)) {
                repeated.set(i);
            } else if (includes(port, ports.get(earlier))) {
                repeated.set(earlier);
                kept.put(key, i);
            } else if (key.endsWith("/TCP")
                    && kept.putIfAbsent(number, i) == null
                    && ports.get(earlier) instanceof ObjectNode first
                    && port instanceof ObjectNode second) {
                // An empty protocol is a key of its own in the apply, and then defaults to TCP.
                first.put("protocol", "TCP");
                second.put("protocol", "");
            } else {
                remaining.add(key);
            }
        }
        removeAll(ports, repeated);
        return remaining;
    }

    private static boolean includes(JsonNode port, JsonNode other) {
        return Stream.of("name", "hostPort", "hostIP")
                .allMatch(field ->
                        !other.hasNonNull(field) || other.get(field).equals(port.get(field)));
    }

    private static void removeAll(ArrayNode list, BitSet positions) {
        List<JsonNode> kept =
                IntStream.range(0, list.size())
                        .filter(i -> !positions.get(i))
                        .mapToObj(list::get)
                        .toList();
        list.removeAll().addAll(kept);
    }
}
