package dev.portolan.model.workload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Set;

final class CustomRunTest {
    private static final CustomRun FINISHED = new CustomRun(true, Set.of(new ClusterName("fra")));
    private static final Document RECORDED =
            FINISHED.recordIn(Document.parse("{\"metadata\": {\"uid\": \"first\"}}"));

    @Test
    void anExportedManifestRunsAgain() {
        Document copy = RECORDED.edit(root -> root.withObject("/metadata").put("uid", "second"));

        assertThat(CustomRun.of(RECORDED)).isEqualTo(FINISHED);
        assertThat(CustomRun.of(copy)).isEqualTo(new CustomRun(false, Set.of()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "first", "first started Not_A_Name", "first   "})
    void aMalformedAnnotationRecordsNothing(String text) {
        Document edited =
                RECORDED.edit(root ->
                        root.withObject("/metadata/annotations").put(CustomRun.ANNOTATION, text));

        assertThat(CustomRun.of(edited)).isEqualTo(new CustomRun(false, Set.of()));
    }
}
