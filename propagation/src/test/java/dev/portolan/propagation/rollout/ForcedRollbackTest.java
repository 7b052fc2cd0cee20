package dev.portolan.propagation.rollout;

import static dev.portolan.members.MemberTestManifests.FEDERATION;
import static dev.portolan.propagation.rollout.StagedFederation.SETTINGS;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.observe.BlockingPod;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;

/** Tests which blocking pods are deleted in a canary that is unhealthy on its new version. */
class ForcedRollbackTest {
    private static final BlockingPod ABANDONED = new BlockingPod("db-0", "u", true);
    private static final BlockingPod ONCE_READY = new BlockingPod("db-0", "u", false);

    private final StagedFederation federation = new StagedFederation();
    private final ForcedRollback planner = new ForcedRollback(FEDERATION);

    @BeforeEach
    void breakTheCanary() {
        federation.deployment("db", "app:1");
        federation.place("db", 2, SETTINGS);
        federation.settle();
        federation.unavailable.add("db");
        federation.deployment("db", "app:2");
        federation.settle();
    }

    @AfterEach
    void close() {
        federation.close();
    }

    @Test
    void anUpdateSparesThePodsOfTheVersionThatItStartsFrom() {
        assertThat(deletions(ONCE_READY)).isEmpty();
        assertThat(deletions(ABANDONED)).hasSize(1);
    }

    @Test
    void aRollbackDeletesAPodOnceAndOnlyAfterTheCopyHasReturned() {
        federation.passAfter(600);
        assertThat(deletions(ONCE_READY)).isEmpty();

        federation.applyCopies();
        planner.onDeleted(new ClusterName("a"), deletions(ONCE_READY).getFirst());
        assertThat(deletions(new BlockingPod("db-0", "recreated", false))).isEmpty();
    }

    @Test
    void aSuspensionPreventsTheDeletion() {
        federation.edit(
                ResourceType.PLACEMENT_POLICIES,
                "all",
                root -> root.withObject("/spec/propagation").put("suspend", true));

        assertThat(deletions(ABANDONED)).isEmpty();
    }

    private List<ForcedRollback.Deletion> deletions(BlockingPod pod) {
        return federation.deletions(planner, "db", pod);
    }
}
