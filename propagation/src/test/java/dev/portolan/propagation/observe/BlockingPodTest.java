package dev.portolan.propagation.observe;

import static dev.portolan.members.MemberTestManifests.FEDERATION;
import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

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
                        {'metadata': {'name': 'db-1', 'labels': {'controller-revision-hash': '%s'}},
                         'status': {'conditions': [{'type': 'Ready', 'status': '%s'}]}}
                        """
                                .formatted(revision, ready));
        Document cached = CachedFields.reduce(ResourceType.PODS, pod, FEDERATION).orElseThrow();

        assertThat(
                        BlockingPod.find(copy, List.of(cached)).stream()
                                .map(found -> found.isAbandoned() ? "abandoned" : "current")
                                .collect(Collectors.joining()))
                .isEqualTo(result);
    }
}
