package dev.portolan.propagation.observe;

import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.informer.PodGroup;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.apply.PodEvidence;
import dev.portolan.propagation.apply.RollingUpdate;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.stream.Collectors;

/** Tests the pod {@code db-1}, as the informer cache holds it, in an update from r1 to r3. */
class BlockingPodTest {

    @ParameterizedTest
    @CsvSource({
        // policy,     strategy,      partition, revision, ready, result
        "OrderedReady, RollingUpdate, 0,         r2,       False, abandoned",
        "OrderedReady, RollingUpdate, 0,         r1,       False, current",
        "OrderedReady, RollingUpdate, 1,         r2,       False, current",
        "OrderedReady, RollingUpdate, 0,         r3,       False, ''",
        "OrderedReady, RollingUpdate, 0,         r2,       True,  ''",
        "OrderedReady, RollingUpdate, 2,         r2,       False, ''",
        "OrderedReady, OnDelete,      0,         r2,       False, ''",
        "Parallel,     RollingUpdate, 0,         r2,       False, ''"
    })
    void onlyAnUnreadyPodThatAwaitsItsUpdateBlocks(
            String policy,
            String strategy,
            int partition,
            String revision,
            String ready,
            String result) {
        Document copy =
                json(
                        """
                        {'spec': {'podManagementPolicy': '%s',
                                  'updateStrategy': {'type': '%s', 'rollingUpdate': {'partition': %d}}},
                         'status': {'currentRevision': 'r1', 'updateRevision': 'r3'}}
                        """
                                .formatted(policy, strategy, partition));
        Document pod =
                json(
                        """
                        {'metadata': {'name': 'db-1', 'ownerReferences': [{'kind': 'StatefulSet', 'controller': true}], 'labels': {'controller-revision-hash': '%s'}},
                         'status': {'conditions': [{'type': 'Ready', 'status': '%s'}]}}
                        """
                                .formatted(revision, ready));
        PodGroup cached = TestCaches.group(pod);

        assertThat(
                        BlockingPod.find(copy, List.of(cached)).stream()
                                .map(found -> found.isAbandoned() ? "abandoned" : "current")
                                .collect(Collectors.joining()))
                .isEqualTo(result);
    }

    /** The status counts two ready pods, of which one is updated. */
    @ParameterizedTest
    @CsvSource({"r1, r3, false, true", "r3, r1, false, false", "r3, r3, true, false"})
    void onlyAPodWithinTheOrdinalsKeepsAnUpdateGoing(
            String kept, String surplus, boolean terminates, boolean isUpdating) {
        Document copy =
                json(
                        """
                        {'spec': {'replicas': 1, 'podManagementPolicy': 'Parallel'},
                         'status': {'updateRevision': 'r3', 'replicas': 2, 'readyReplicas': 2, 'updatedReplicas': 1}}
                        """);
        String pod =
                "{'metadata': {'name': '%s', %s 'ownerReferences': [{'kind': 'StatefulSet',"
                        + " 'controller': true}], 'labels': {'controller-revision-hash': '%s'}}}";
        List<Document> pods =
                List.of(
                        json(pod.formatted("db-0", "", kept)),
                        json(
                                pod.formatted(
                                        "db-1",
                                        terminates
                                                ? "'deletionTimestamp': '2027-01-01T00:00:00Z',"
                                                : "",
                                        surplus)));

        var evidence =
                new PodEvidence(
                        BlockingPod.hasOldPod(copy, pods.stream().map(TestCaches::group).toList()),
                        /* isRunStuck= */ false);

        assertThat(RollingUpdate.mayHaveOldPods(ResourceType.STATEFUL_SETS, copy, evidence))
                .isEqualTo(isUpdating);
        assertThat(BlockingPod.hasOldPod(copy, List.of()))
                .as("if the status lags behind the pods")
                .isTrue();
    }
}
