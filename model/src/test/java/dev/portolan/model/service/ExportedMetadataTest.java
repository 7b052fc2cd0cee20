package dev.portolan.model.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;

/**
 * Checks which labels and annotations a ServiceExport may pass to its ServiceImports. Entries with
 * invalid Kubernetes syntax or the reserved prefix {@code portolan.dev/} are dropped and reported.
 */
class ExportedMetadataTest {
    @ParameterizedTest
    @CsvSource({
        "tier, gold, true, true",
        "tier, '', true, true",
        "example.org/tier, 9_a.B-c, true, true",
        "example.org/tier, two words, false, true",
        "example.org/tier, ends-, false, true",
        "example.org/, gold, false, false",
        "Example.org/tier, gold, false, false",
        "a/b/c, gold, false, false",
        "_tier, gold, false, false",
        "portolan.dev/federation, mine, false, false",
        "t234567890t234567890t234567890t234567890t234567890t234567890123, gold, true, true",
        "t234567890t234567890t234567890t234567890t234567890t2345678901234, gold, false, false"
    })
    void keepsValidEntriesAndReportsTheRest(
            String key, String value, boolean isLabel, boolean isAnnotation) {
        Document export =
                Document.empty()
                        .edit(root -> {
                            root.withObject("/spec/exportedLabels").put(key, value);
                            root.withObject("/spec/exportedAnnotations").put(key, value);
                        });

        ExportedMetadata metadata = ExportedMetadata.of(export);

        assertThat(metadata.labels()).isEqualTo(isLabel ? Map.of(key, value) : Map.of());
        assertThat(metadata.annotations()).isEqualTo(isAnnotation ? Map.of(key, value) : Map.of());
        assertThat(ExportedMetadata.rejectedEntries(export))
                .hasSize((isLabel ? 0 : 1) + (isAnnotation ? 0 : 1));
    }
}
