package dev.portolan.compat.kubefed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;

import dev.portolan.model.resource.Document;

import java.io.IOException;
import java.io.UncheckedIOException;

/** Builds KubeFed's objects for tests, from YAML in flow style. */
final class KubeFedManifests {
    static final YAMLMapper YAML = new YAMLMapper();
    static final String EVERYWHERE = "placement: {clusterSelector: {}}";

    private KubeFedManifests() {}

    static Document preference(String spec) {
        return object(
                "scheduling",
                "ReplicaSchedulingPreference",
                "web",
                "targetKind: FederatedDeployment, totalReplicas: 50, " + spec);
    }

    static Document overridden(String kind, String template, String operations) {
        return federated(
                kind,
                template
                        + ", "
                        + EVERYWHERE
                        + ", overrides: [{clusterName: b, clusterOverrides: ["
                        + operations
                        + "]}]");
    }

    static Document federated(String kind, String spec) {
        return object("types", "Federated" + kind, "web", spec);
    }

    static Document object(String group, String kind, String name, String spec) {
        return Document.wrap(
                (ObjectNode)
                        yaml(
                                "{apiVersion: %s.kubefed.io/v1beta1, kind: %s, metadata: {name: %s, namespace: shop}, spec: {%s}}"
                                        .formatted(group, kind, name, spec)));
    }

    static JsonNode yaml(String text) {
        try {
            return YAML.readTree(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
