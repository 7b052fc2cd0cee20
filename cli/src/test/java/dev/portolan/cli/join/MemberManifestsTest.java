package dev.portolan.cli.join;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.Stream;

/** Tests the objects that {@code portolan join} installs in a member. */
final class MemberManifestsTest {
    /** The Cluster Autoscaler removes no node with an emptyDir on disk, unless the pod lists it. */
    @Test
    void noDeploymentKeepsTheClusterAutoscalerFromRemovingItsNode() {
        assertThat(
                        Stream.of(
                                        MemberManifests.agent(),
                                        MemberManifests.gateway(),
                                        MemberManifests.standbyDns())
                                .flatMap(List::stream))
                .filteredOn(object -> object.kind().equals("Deployment"))
                .hasSize(3)
                .allSatisfy(deployment ->
                        assertThat(disposableVolumes(deployment))
                                .containsExactlyInAnyOrderElementsOf(volumesOnDisk(deployment)));
    }

    private static String[] disposableVolumes(Document deployment) {
        return deployment
                .textMap("spec", "template", "metadata", "annotations")
                .getOrDefault("cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes", "")
                .split(",", -1);
    }

    private static List<String> volumesOnDisk(Document deployment) {
        return deployment.items("spec", "template", "spec", "volumes").stream()
                .filter(volume -> volume.has("emptyDir") && !volume.path("emptyDir").has("medium"))
                .map(volume -> volume.path("name").asText())
                .toList();
    }
}
