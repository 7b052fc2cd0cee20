package dev.portolan.api.differential;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;

import dev.portolan.model.resource.Document;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** The manifests that the differential test sends and mutates. */
final class Manifests {
    private static final String DEPLOYMENT =
            """
            {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"},
             "spec": {"selector": {"matchLabels": {"app": "web"}},
                      "template": {"metadata": {"labels": {"app": "web"}},
                                   "spec": {"containers": [{"name": "web", "image": "web:1"}]}}}}
            """;

    private Manifests() {}

    /** Returns the manifests of this test's resource. */
    static List<ObjectNode> own() throws IOException {
        try (InputStream in = Manifests.class.getResourceAsStream("manifests.yaml")) {
            return new YAMLMapper()
                    .readerFor(ObjectNode.class).<ObjectNode>readValues(in).readAll().stream()
                            .map(Manifests::expand)
                            .toList();
        }
    }

    private static ObjectNode expand(ObjectNode document) {
        if (document.has("kind")) {
            return document;
        }
        ObjectNode deployment = Document.parse(DEPLOYMENT).mutableCopy();
        boolean isPod = document.has("pod");
        deployment
                .withObject(isPod ? "/spec/template/spec" : "/spec/template/spec/containers/0")
                .setAll((ObjectNode) document.get(isPod ? "pod" : "container"));
        return deployment;
    }
}
