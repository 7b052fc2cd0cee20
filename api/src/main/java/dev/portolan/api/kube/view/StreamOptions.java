package dev.portolan.api.kube.view;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Ascii;
import com.google.common.base.Splitter;

import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ResponseJson;
import dev.portolan.model.resource.Json;

import java.util.List;
import java.util.Map;

/** The query of an exec, attach or port-forward request, as the object that admission sees. */
final class StreamOptions {
    private static final Map<String, String> KINDS =
            Map.of(
                    "exec", "PodExecOptions",
                    "attach", "PodAttachOptions",
                    "portforward", "PodPortForwardOptions");

    private StreamOptions() {}

    static ObjectNode of(String subresource, Map<String, List<String>> query) {
        ObjectNode options =
                ResponseJson.newObject()
                        .put("kind", KINDS.get(subresource))
                        .put("apiVersion", "v1");
        query.forEach((name, values) -> {
            switch (name) {
                case "command" -> options.set(name, Json.array(values));
                case "container" -> options.put(name, values.getFirst());
                case "ports" ->
                        values.stream()
                                .flatMap(Splitter.on(',')::splitToStream)
                                .forEach(port -> options.withArrayProperty(name).add(port(port)));
                default -> {
                    // The member reads every other value as true, so a policy must see it as true.
                    if (!values.getFirst().equals("0")
                            && !Ascii.equalsIgnoreCase(values.getFirst(), "false")) {
                        options.put(name, true);
                    }
                }
            }
        });
        return options;
    }

    private static int port(String text) {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException _) {
            throw ApiErrors.badRequest("ports must be numbers, not \"" + text + "\"");
        }
    }
}
