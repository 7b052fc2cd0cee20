package dev.portolan.scheduler.loop.queue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.fixture.MemberClusterFixture;

import org.junit.jupiter.api.Test;

import java.util.Optional;

/**
 * Tests the comparison of member summaries (digests) that decides whether placed workloads are
 * rescheduled. A cluster that only gets fuller triggers nothing, because running replicas need no
 * free capacity.
 */
class ClusterDigestTest {
    private static final ClusterDigest EMPTY = digest(cluster(8_000));
    private static final ClusterDigest FULL = digest(cluster(100));

    @Test
    void shrinkingFreeCapacityDoesNotTriggerRescheduling() {
        assertThat(FULL).isNotEqualTo(EMPTY);
        assertThat(FULL.differsOnlyInCapacityFrom(EMPTY)).isTrue();
        assertThat(FULL.hasMoreCapacityThan(EMPTY)).isFalse();
    }

    @Test
    void freedCapacityOrAnotherChangeTriggersRescheduling() {
        assertThat(EMPTY.hasMoreCapacityThan(FULL)).isTrue();
        assertThat(digest(cluster(100).withLabel("tier", "edge")).differsOnlyInCapacityFrom(EMPTY))
                .isFalse();
    }

    private static MemberClusterFixture cluster(long freeMillicores) {
        return MemberClusterFixture.aCluster("fra").withFreeCpu(1, 8, freeMillicores);
    }

    private static ClusterDigest digest(MemberClusterFixture cluster) {
        return ClusterDigest.of(cluster.build(), Optional.empty());
    }
}
