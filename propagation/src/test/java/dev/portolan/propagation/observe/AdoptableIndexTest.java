package dev.portolan.propagation.observe;

import static dev.portolan.members.MemberTestManifests.FEDERATION;
import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.Optional;

class AdoptableIndexTest {
    private final AdoptableIndex index = new AdoptableIndex(FEDERATION, WorkloadRules.NONE);

    @Test
    void countsOrphanedPodsUntilTheyAreAdoptedOrGone() {
        index.onChanged(ResourceType.PODS, pod(0, "{'kind': 'StatefulSet'}"), pod(0, ""));
        index.onChanged(ResourceType.PODS, Optional.empty(), pod(1, ""));
        assertThat(index.replicas()).isEqualTo(Map.of("shop/db-statefulset", 2));

        index.onChanged(ResourceType.PODS, pod(0, ""), pod(0, "{'kind': 'StatefulSet'}"));
        assertThat(index.replicas())
                .isEqualTo(Map.of("shop/db-statefulset", 1, "shop/db-statefulset/firstOrdinal", 1));

        index.onChanged(ResourceType.PODS, pod(1, ""), Optional.empty());
        assertThat(index.replicas()).isEmpty();
    }

    @Test
    void anOrphaningWorkloadCountsInsteadOfItsPods() {
        Optional<Document> workload =
                Optional.of(
                        json(
                                """
                                {'kind': 'StatefulSet', 'spec': {'replicas': 3},
                                 'metadata': {'namespace': 'shop', 'name': 'db', 'finalizers': ['orphan'],
                                   'deletionTimestamp': '2026-01-01T00:00:00Z'}}
                                """));
        index.onChanged(ResourceType.STATEFUL_SETS, Optional.empty(), workload);
        index.onChanged(ResourceType.PODS, Optional.empty(), pod(0, ""));
        assertThat(index.replicas()).isEqualTo(Map.of("shop/db-statefulset", 3));

        index.onChanged(ResourceType.STATEFUL_SETS, workload, Optional.empty());
        assertThat(index.replicas()).isEqualTo(Map.of("shop/db-statefulset", 1));
    }

    private static Optional<Document> pod(int ordinal, String owner) {
        Document pod =
                json(
                        """
                        {'metadata': {'namespace': 'shop', 'name': 'db-%d', 'ownerReferences': [%s],
                          'labels': {'statefulset.kubernetes.io/pod-name': 'db-%1$d'}}}
                        """
                                .formatted(ordinal, owner));
        return TestCaches.orphan(pod);
    }
}
