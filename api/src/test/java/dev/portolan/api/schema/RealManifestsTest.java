package dev.portolan.api.schema;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;

import dev.portolan.api.schema.Schema.ArraySchema;
import dev.portolan.api.schema.Schema.ObjectSchema;
import dev.portolan.model.fixture.ConformanceData;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Validates real-world Kubernetes manifests from {@code shared/data/manifests}. Skipped if that
 * directory is absent.
 */
class RealManifestsTest {
    private static final YAMLMapper YAML = new YAMLMapper();
    private static final List<Document> OBJECTS = new ArrayList<>();

    @BeforeAll
    static void readManifests() throws IOException {
        Path directory = ConformanceData.requireShared("data/manifests");
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file :
                    files.filter(path -> path.toString().matches(".*\\.ya?ml")).sorted().toList()) {
                try (MappingIterator<JsonNode> documents =
                        YAML.readerFor(JsonNode.class).readValues(file.toFile())) {
                    documents.forEachRemaining(RealManifestsTest::add);
                }
            }
        }
    }

    private static void add(JsonNode document) {
        if (document.path("kind").asText().equals("List")) {
            document.path("items").forEach(RealManifestsTest::add);
        } else if (document instanceof ObjectNode object && object.has("kind")) {
            OBJECTS.add(Document.copyOf(object));
        }
    }

    @Test
    void allManifestsPassValidation() {
        List<String> failures = new ArrayList<>();
        int checked = 0;
        for (Document object : OBJECTS) {
            Optional<ServedKind> kind =
                    KindRegistry.federation()
                            .byKind(object.apiVersion(), object.kind())
                            .or(() ->
                                    KindRegistry.member()
                                            .byKind(object.apiVersion(), object.kind()));
            if (kind.isPresent()) {
                checked++;
                ValidationReport report =
                        SchemaValidator.validate(kind.get().schema(), object.node());
                if (!report.isClean()) {
                    failures.add(object.kind() + " " + object.name() + " " + report);
                }
            }
        }
        System.out.printf("real manifests ran=%d passed=%d%n", checked, checked - failures.size());
        assertThat(failures).isEmpty();
        assertThat(checked).isGreaterThan(50);
    }

    @Test
    void allCrdsCanBeServed() {
        List<ServedKind> kinds = new ArrayList<>();
        for (Document definition : crds()) {
            kinds.addAll(CrdParser.parse(definition));
        }
        assertThat(kinds).extracting(ServedKind::kind).contains("Certificate", "ServiceExport");
        OpenApiDocuments documents =
                OpenApiDocuments.of(KindRegistry.of(List.of()).withKinds(kinds));
        assertThat(documents.document("apis/cert-manager.io/v1")).isPresent();
    }

    @Test
    void bundledMcsCrdsHaveAllUpstreamFields() {
        for (Document definition : crds()) {
            if (definition.text("spec", "group").equals("multicluster.x-k8s.io")) {
                ServedKind upstream =
                        CrdParser.parse(definition).stream()
                                .filter(kind -> kind.version().equals("v1alpha1"))
                                .findFirst()
                                .orElseThrow();
                ServedKind bundled =
                        KindRegistry.federation()
                                .byKind(upstream.apiVersion(), upstream.kind())
                                .orElseThrow();
                List<String> missing = new ArrayList<>();
                compare(upstream.schema(), bundled.schema(), upstream.kind(), missing);
                assertThat(missing).isEmpty();
                assertThat(bundled.names()).isEqualTo(withCategory(upstream.names()));
            }
        }
    }

    private static ServedKind.Names withCategory(ServedKind.Names names) {
        return new ServedKind.Names(
                names.singular(),
                names.shortNames(),
                List.of("portolan", "multicluster"),
                names.listKind());
    }

    private static void compare(
            Schema upstream, Schema bundled, String path, List<String> missing) {
        switch (upstream.resolved()) {
            case ObjectSchema objectSchema -> {
                ObjectSchema bundledSchema = (ObjectSchema) bundled.resolved();
                objectSchema
                        .fields()
                        .forEach((name, field) ->
                                bundledSchema
                                        .field(name)
                                        .ifPresentOrElse(
                                                bundledField ->
                                                        compare(
                                                                field.schema(),
                                                                bundledField,
                                                                path + "." + name,
                                                                missing),
                                                () -> missing.add(path + "." + name)));
            }
            case ArraySchema arraySchema -> {
                ArraySchema bundledSchema = (ArraySchema) bundled.resolved();
                if (bundledSchema.listType() != arraySchema.listType()) {
                    missing.add(path + " is " + arraySchema.listType());
                }
                compare(arraySchema.items(), bundledSchema.items(), path + "[]", missing);
            }
            default -> {}
        }
    }

    private static List<Document> crds() {
        return OBJECTS.stream()
                .filter(object -> object.kind().equals("CustomResourceDefinition"))
                .filter(object -> object.apiVersion().equals("apiextensions.k8s.io/v1"))
                .toList();
    }
}
