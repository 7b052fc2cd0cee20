package dev.portolan.compat.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.compat.migrate.karmada.KarmadaMigration;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Tests how a migration reads files, and where its findings point. */
class MigrationTest {
    private static final String HEADER = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: c}\n";

    @TempDir Path directory;

    @Test
    void aFindingHasTheLineOfItsFieldAlsoInAListAndInJson() throws IOException {
        write(
                "a/list.yaml",
                """
                ---
                # nothing
                ---
                kind: List
                items:
                  - apiVersion: policy.karmada.io/v1alpha1
                    kind: PropagationPolicy
                    metadata: {name: p}
                    spec:
                      resourceSelectors:
                        - apiVersion: v1
                          kind: Service
                          nmae:
                            web
                """);
        write(
                "b.json",
                "{\n"
                    + "\t\"apiVersion\": \"v1\", \"kind\": \"ConfigMap\", \"metadata\": {\"name\":"
                    + " \"a\\/b\"},\n"
                    + "\t\"dta\": {}\n"
                    + "}");
        write("c.yml", "replicas: 3\n---\n" + HEADER + "data: {password: 'secret\n");
        write(".github/ci.yaml", "on: push");
        write("README.md", "# Manifests");

        assertThat(findings())
                .containsExactly(
                        "a/list.yaml:13: lost: PropagationPolicy p, spec.resourceSelectors[0].nmae:"
                                + " is an unknown field",
                        "b.json:3: lost: ConfigMap a/b, dta: Portolan would refuse the ConfigMap:"
                                + " unknown field",
                        "c.yml:1: lost: is skipped, because it lacks apiVersion or kind",
                        "c.yml:7: lost: the rest of the file is skipped, because it is not YAML:"
                                + " found unexpected end of stream");
    }

    @Test
    void expandsAliasesAndReadsScalarsAsKubectlDoes() throws IOException {
        write(
                "a.yaml",
                """
                apiVersion: example.com/v1
                kind: Widget
                metadata: {name: w}
                base: &base {mode: 0644, at: 12:30, day: 2026-01-02, up: yes, text: "010"}
                spec: {mode: 1, <<: *base, ratio: 0.5}
                """);
        assertThat(migrate().objects().getFirst().at("spec"))
                .hasToString(
                        "{\"mode\":1,\"at\":\"12:30\",\"day\":\"2026-01-02\",\"up\":true,\"text\":\"010\",\"ratio\":0.5}");
        assertThat(migrate().objects().getFirst().at("base", "mode").intValue()).isEqualTo(420);
    }

    @Test
    void cleansAnExportAndPutsNamespacesFirst() throws IOException {
        write(
                "a.yaml",
                """
                {apiVersion: v1, kind: Service, metadata: {name: s, uid: u, resourceVersion: "7"},
                 spec: {clusterIP: 10.0.0.1}, status: {loadBalancer: {}}}
                --- {apiVersion: v1, kind: Namespace, metadata: {name: shop}}
                """);
        assertThat(migrate().objects())
                .extracting(Document::toJson)
                .containsExactly(
                        "{\"apiVersion\":\"v1\",\"kind\":\"Namespace\",\"metadata\":{\"name\":\"shop\"}}",
                        "{\"apiVersion\":\"v1\",\"kind\":\"Service\",\"metadata\":{\"name\":\"s\"},\"spec\":{}}");
        assertThat(findings())
                .singleElement()
                .asString()
                .startsWith("a.yaml:2: changed: Service s, spec.clusterIP");
    }

    @Test
    void reportsRepeatedObjectsAndKeysAndRemovedVersions() throws IOException {
        write("a.yaml", HEADER + "data:\n  k: a\n  k: b\n");
        write(
                "b.yaml",
                HEADER
                        + "--- {apiVersion: extensions/v1beta1, kind: Ingress, metadata: {name:"
                        + " i}}");
        assertThat(findings())
                .containsExactly(
                        "a.yaml:1: lost: ConfigMap c: is replaced by the object of the same name at"
                                + " b.yaml:1",
                        "a.yaml:6: lost: the key k is repeated, and only its last value counts",
                        "b.yaml:4: lost: Ingress i, apiVersion: Portolan does not serve"
                                + " extensions/v1beta1 Ingress");
    }

    @Test
    void survivesCyclesDeepNestingAndLongLines() throws IOException {
        write("cycle.yaml", HEADER + "data: &a {self: *a}");
        write("deep.yaml", "[".repeat(100_000));
        write("list.yaml", "&a {kind: List, items: [*a]}");
        write("long.yaml", "a: " + "x".repeat(3 << 20));
        assertThat(findings()).hasSize(4).allMatch(finding -> finding.contains("is skipped"));
    }

    @Test
    void refusesAliasesThatExpandToABillionValues() throws IOException {
        var bomb = new StringBuilder(HEADER + "a0: &a0 [x]\n");
        for (int i = 1; i <= 9; i++) {
            bomb.append("a%d: &a%d [%s]\n".formatted(i, i, ("*a" + (i - 1) + ",").repeat(10)));
        }
        write("bomb.yaml", bomb.toString());
        assertThatThrownBy(this::migrate).hasMessageContaining("bomb.yaml are too large");
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(directory.resolve(name).getParent());
        Files.writeString(directory.resolve(name), text);
    }

    private Migration.Result migrate() throws IOException {
        return Migration.run(directory, Files::readString, KarmadaMigration::translate);
    }

    private List<String> findings() throws IOException {
        return migrate().findings().stream()
                .map(finding -> finding.toString().replace(directory + "/", ""))
                .toList();
    }
}
