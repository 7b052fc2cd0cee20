package dev.portolan.compat.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.google.common.io.Resources;

import dev.portolan.compat.migrate.karmada.KarmadaMigration;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the tables {@code karmada.cases} and {@code kubefed.cases}. A case has these lines, in which
 * {@code WEB} stands for a reference to the Deployment {@code web}:
 *
 * <pre>
 * == TITLE
 * &lt; KIND [NAMESPACE/]NAME FIELDS          an input object, in YAML's flow style
 * &gt; KIND [NAMESPACE/]NAME POINTER VALUE   a part of the output; every object must occur
 * ! SEVERITY [FIELD]                      a finding; every finding must occur
 * </pre>
 */
class MigrationCasesTest {
    private static final YAMLMapper YAML = new YAMLMapper();
    private static final Pattern INPUT =
            Pattern.compile("(\\w+) (?:(\\S+)/)?(\\S+) (?:metadata\\.(labels: \\{.*?}),? ?)?(.*)");
    private static final Map<String, String> PLAIN_VERSIONS =
            Map.of(
                    "Deployment",
                    "apps/v1",
                    "ConfigMap",
                    "v1",
                    "Secret",
                    "v1",
                    "HorizontalPodAutoscaler",
                    "autoscaling/v2",
                    "ReplicaSchedulingPreference",
                    "scheduling.kubefed.io/v1alpha1");

    @TempDir Path directory;

    @TestFactory
    Stream<DynamicTest> karmada() throws IOException {
        return cases("karmada.cases", "policy.karmada.io/v1alpha1", KarmadaMigration::translate);
    }

    @TestFactory
    Stream<DynamicTest> kubefed() throws IOException {
        return cases("kubefed.cases", "types.kubefed.io/v1beta1", KubeFedMigration::translate);
    }

    private Stream<DynamicTest> cases(
            String table, String peerVersion, Consumer<Migration> translator) throws IOException {
        String text =
                Resources.toString(Resources.getResource(getClass(), table), StandardCharsets.UTF_8)
                        .replace("WEB", "{apiVersion: apps/v1, kind: Deployment, name: web}");
        return Stream.of(text.split("\n== ", -1))
                .skip(1)
                .map(entry -> entry.lines().toList())
                .map(lines ->
                        DynamicTest.dynamicTest(
                                lines.getFirst(), () -> run(lines, peerVersion, translator)));
    }

    private void run(List<String> lines, String peerVersion, Consumer<Migration> translator)
            throws IOException {
        Files.write(
                directory.resolve("case.yaml"),
                marked("<", lines).stream().map(line -> manifest(line, peerVersion)).toList());

        Migration.Result result = Migration.run(directory, Files::readString, translator);

        assertThat(result.findings().stream().map(MigrationCasesTest::summary))
                .as("%s", result.findings())
                .containsExactlyInAnyOrderElementsOf(marked("!", lines));
        Map<String, Document> objects =
                result.objects().stream()
                        .collect(Collectors.toMap(MigrationCasesTest::title, object -> object));
        List<String[]> expectations =
                marked(">", lines).stream().map(line -> line.split(" ", 4)).toList();
        assertThat(objects.keySet())
                .hasSameElementsAs(
                        expectations.stream().map(parts -> parts[0] + " " + parts[1]).toList());
        for (String[] parts : expectations) {
            assertThat(objects.get(parts[0] + " " + parts[1]).node().at(parts[2]))
                    .isEqualTo(YAML.readTree(parts[3]));
        }
    }

    private static List<String> marked(String mark, List<String> lines) {
        return lines.stream()
                .filter(line -> line.startsWith(mark + " "))
                .map(line -> line.substring(2))
                .toList();
    }

    private static String manifest(String line, String peerVersion) {
        Matcher parts = INPUT.matcher(line);
        assertThat(parts.matches()).as(line).isTrue();
        return "--- {apiVersion: %s, kind: %s, metadata: {name: %s, %s%s}, %s}"
                .formatted(
                        PLAIN_VERSIONS.getOrDefault(parts.group(1), peerVersion),
                        parts.group(1),
                        parts.group(3),
                        parts.group(2) == null ? "" : "namespace: " + parts.group(2) + ", ",
                        parts.group(4) == null ? "" : parts.group(4),
                        parts.group(5));
    }

    private static String summary(Finding finding) {
        return finding.severity().name().toLowerCase(Locale.ROOT)
                + finding.subject().replaceFirst("^[^,]*,?", "");
    }

    private static String title(Document object) {
        return object.kind()
                + " "
                + (object.namespace().isNone() ? "" : object.namespace() + "/")
                + object.name();
    }
}
