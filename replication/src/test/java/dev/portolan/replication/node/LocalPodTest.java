package dev.portolan.replication.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Optional;

final class LocalPodTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    "volumeMounts": [{"name": "d"}]                   | true
                    "volumeDevices": [{"name": "d"}]                  | true
                    "volumeMounts": [{"name": "d", "readOnly": true}] | false
                    "volumeMounts": [{"name": "c"}, {"name": "tmp"}]  | false
                    """)
    void aContainerThatCanWriteTheClaimsBeforeTheGateIsUnguarded(String mounts, boolean unguarded) {
        Document pod =
                Document.parse(
                        """
                        {"metadata": {"name": "db-0"}, "spec": {
                         "initContainers": [{"name": "early", %s}, {"name": "portolan-gate"}, {"name": "late", "volumeMounts": [{"name": "d"}]}],
                         "volumes": [{"name": "tmp", "emptyDir": {}}, {"name": "c", "persistentVolumeClaim": {"claimName": "cache"}},
                          {"name": "d", "persistentVolumeClaim": {"claimName": "data"}}]}}
                        """
                                .formatted(mounts));
        var local =
                new LocalPod(
                        LocalPod.reduce(pod).orElseThrow(),
                        Optional.empty(),
                        false,
                        Optional.empty());

        assertThat(local.reasonUnguarded(List.of("data")))
                .isEqualTo(
                        Optional.of(
                                        "in pod db-0, the init container early can write the claims"
                                                + " before portolan-gate")
                                .filter(_ -> unguarded));
    }

    @Test
    void aPodOfAWorkloadThatIsNamedLikeAHolderIsNone() {
        assertThat(
                        HolderPod.is(
                                Document.parse(
                                        "{\"metadata\": {\"name\": \"portolan-holder-db-0\"}}")))
                .isFalse();
    }
}
