package dev.portolan.dns.plugin.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;

/**
 * Builds the Corefile for a conformance case. An {@code oracle} case was recorded from a running
 * CoreDNS and gets the configuration of that recording. Other cases come from CoreDNS's test tables
 * and get the equivalent of the test's setup.
 */
final class ConformanceCorefiles {
    private ConformanceCorefiles() {}

    static String forCase(JsonNode json) {
        return json.path("fixture").asText().equals("k8s_external")
                ? """
                . {
                    bind 127.0.0.1
                    k8s_external example.com in-addr.arpa {
                        headless
                    }
                    kubernetes cluster.local
                }
                """
                : json.path("kind").asText().startsWith("oracle")
                        ? forRecordedMode(json.path("mode").asText())
                        : fromTable(json.path("config"));
    }

    private static String forRecordedMode(String mode) {
        String option =
                switch (mode) {
                    case "default" -> "";
                    case "multicluster" -> "multicluster cluster.local";
                    case "pods-insecure" -> "pods insecure";
                    case "pods-verified" -> "pods verified";
                    case "ignore-empty-service" -> "ignore empty_service";
                    case "fallthrough" -> "fallthrough";
                    case "not-synced" -> "startup_timeout 0s";
                    default -> throw new IllegalArgumentException(mode);
                };
        return kubernetes("cluster.local", List.of("namespaces testns podns", option));
    }

    private static String fromTable(JsonNode config) {
        List<String> lines = new ArrayList<>();
        if (config.has("namespaces")) {
            lines.add("namespaces " + joinWithSpaces(config.path("namespaces")));
        }
        if (config.has("multicluster_zones")) {
            lines.add("multicluster " + joinWithSpaces(config.path("multicluster_zones")));
        }
        if (config.has("pods")) {
            lines.add("pods " + config.path("pods").asText());
        }
        if (config.path("zonal").asBoolean()) {
            lines.add("zonal");
        }
        return kubernetes(joinWithSpaces(config.path("zones")), lines);
    }

    private static String kubernetes(String zones, List<String> lines) {
        return ". {\nbind 127.0.0.1\nkubernetes %s {\n%s\n}\n}\n"
                .formatted(zones, String.join("\n", lines));
    }

    private static String joinWithSpaces(JsonNode array) {
        List<String> words = new ArrayList<>();
        array.forEach(token -> words.add(token.asText()));
        return String.join(" ", words);
    }
}
