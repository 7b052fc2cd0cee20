package dev.portolan.api.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;

import dev.portolan.model.fixture.ConformanceData;
import dev.portolan.model.resource.Document;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The manifests that the differential test sends and mutates. */
final class Manifests {
    private static final YAMLMapper YAML = new YAMLMapper();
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
            return read(in).stream().map(Manifests::expand).toList();
        }
    }

    /** Returns the manifests of public projects, or none if that data is absent. */
    static List<ObjectNode> published() throws IOException {
        Optional<Path> directory = ConformanceData.sharedPath("data/manifests");
        if (directory.isEmpty()) {
            return List.of();
        }
        List<ObjectNode> manifests = new ArrayList<>();
        try (Stream<Path> files = Files.walk(directory.get())) {
            for (Path file :
                    files.filter(path -> path.toString().matches(".*\\.ya?ml")).sorted().toList()) {
                try (InputStream in = Files.newInputStream(file)) {
                    read(in).stream().filter(object -> object.has("kind")).forEach(manifests::add);
                }
            }
        }
        return manifests;
    }

    private static List<ObjectNode> read(InputStream in) throws IOException {
        return YAML.readerFor(JsonNode.class).<JsonNode>readValues(in).readAll().stream()
                .flatMap(document ->
                        document.path("kind").asText().equals("List")
                                ? document.path("items").valueStream()
                                : Stream.of(document))
                .filter(JsonNode::isObject)
                .map(ObjectNode.class::cast)
                .toList();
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
