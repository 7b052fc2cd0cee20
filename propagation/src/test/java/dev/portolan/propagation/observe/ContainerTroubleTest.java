package dev.portolan.propagation.observe;

import static dev.portolan.members.MemberTestManifests.FEDERATION;
import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.members.informer.PodGroup;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tests the trouble of pods as the informer cache holds them. Revision 2 is the current one. */
class ContainerTroubleTest {
    private static final Document COPY =
            json(
                    """
                    {'metadata': {'annotations': {'deployment.kubernetes.io/revision': '2',
                                                  'deprecated.daemonset.template.generation': '2'}},
                     'status': {'updateRevision': '2'}}
                    """);

    @ParameterizedTest
    @CsvSource({"ReplicaSet", "StatefulSet", "DaemonSet"})
    void onlyLivePodsOfTheCurrentTemplateCount(String owner) {
        Document terminating =
                pod(owner, 2, 100, "ImagePullBackOff")
                        .edit(root ->
                                root.withObject("/metadata")
                                        .put("deletionTimestamp", "2026-03-02T12:00:00Z"));

        assertThat(
                        trouble(
                                pod(owner, 1, 10, "ImagePullBackOff"),
                                pod(owner, 2, 1, ""),
                                terminating))
                .isEqualTo(new ContainerTrouble(2, "", List.of()));
    }

    @ParameterizedTest
    @CsvSource({
        "ImagePullBackOff,  image app:2 cannot be pulled (ImagePullBackOff)",
        "InvalidImageName,  image app:2 cannot be pulled (InvalidImageName)",
        "ErrImagePull,      ''",
        "ContainerCreating, ''"
    })
    void onlyALastingPullFailureIsAFailure(String reason, String failure) {
        assertThat(trouble(pod("ReplicaSet", 2, 0, reason)).failure()).isEqualTo(failure);
    }

    @Test
    void theFailureAloneLeavesOutTheRestarts() {
        PodGroup pod = TestCaches.group(pod("StatefulSet", 2, 3, "InvalidImageName"));

        assertThat(
                        ContainerTrouble.failureOf(
                                COPY, List.of(pod), new MemberSnapshot(Map.of(), true)))
                .isEqualTo(
                        new ContainerTrouble(
                                0, "image app:2 cannot be pulled (InvalidImageName)", List.of()));
    }

    @Test
    void forgedRestartCountsNeitherOverflowNorCancelOthers() {
        assertThat(
                        trouble(
                                        pod("ReplicaSet", 2, Integer.MAX_VALUE, ""),
                                        pod("ReplicaSet", 2, -5, "ImagePullBackOff"))
                                .restarts())
                .isEqualTo(Integer.MAX_VALUE);
    }

    private static ContainerTrouble trouble(Document... pods) {
        Map<ResourceKey, Document> replicaSets =
                Stream.of(1, 2)
                        .map(ContainerTroubleTest::replicaSet)
                        .collect(
                                Collectors.toMap(
                                        set ->
                                                new ResourceKey(
                                                        ResourceType.REPLICA_SETS,
                                                        Namespace.of("shop"),
                                                        set.name()),
                                        set -> cached(ResourceType.REPLICA_SETS, set)));
        return ContainerTrouble.of(
                COPY,
                Arrays.stream(pods).map(TestCaches::group).toList(),
                new MemberSnapshot(Map.of(ResourceType.REPLICA_SETS, replicaSets), true));
    }

    private static Document cached(ResourceType type, Document object) {
        return CachedFields.reduce(type, object, FEDERATION).orElseThrow();
    }

    private static Document replicaSet(int revision) {
        return json(
                """
                {'metadata': {'namespace': 'shop', 'name': 'web-%d',
                  'labels': {'pod-template-hash': 'h'},
                  'annotations': {'deployment.kubernetes.io/revision': '%1$d'}}}
                """
                        .formatted(revision));
    }

    /** Returns a pod whose container and init container have each restarted so many times. */
    private static Document pod(String owner, int revision, int restarts, String waiting) {
        return json(
                """
                {'metadata': {'namespace': 'shop', 'name': 'pod',
                  'labels': {'controller-revision-hash': '%2$d', 'pod-template-generation': '%2$d'},
                  'ownerReferences': [{'kind': '%1$s', 'name': 'web-%2$d', 'controller': true}]},
                 'status': {'initContainerStatuses': [{'restartCount': %3$d}],
                  'containerStatuses': [{'image': 'app:2', 'restartCount': %3$d,
                                         'state': {'waiting': {'reason': '%4$s'}}}]}}
                """
                        .formatted(owner, revision, restarts, waiting));
    }
}
