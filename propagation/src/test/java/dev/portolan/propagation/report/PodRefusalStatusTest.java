package dev.portolan.propagation.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.PodRefusal;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.observe.TestMemberViews;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.Optional;

/**
 * Tests the stored record that a member refuses to create a workload's pods. The record stays for
 * five minutes after the replicas have moved away, so that the scheduler does not move them
 * straight back.
 */
class PodRefusalStatusTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final ResourceKey WEB =
            new ResourceKey(ResourceType.DEPLOYMENTS, Namespace.of("shop"), "web");

    private Optional<PodRefusal> stored = Optional.empty();

    @Test
    void keepsRefusalAfterMoveUntilRetryTime() {
        step(TestMemberViews.refusing(FRA, WEB, 0, "quota"), 2, 0);
        step(TestMemberViews.refusing(FRA, WEB, 0, "quota"), 0, 15);
        step(TestMemberViews.ready(FRA), 0, 20);
        step(TestMemberViews.ready(FRA), 0, 319);
        assertThat(stored)
                .contains(
                        new PodRefusal(
                                0,
                                "quota",
                                Instant.EPOCH,
                                Optional.of(Instant.ofEpochSecond(320))));
        step(TestMemberViews.ready(FRA), 0, 320);
        assertThat(stored).isEmpty();
    }

    @Test
    void clearsRefusalWhenMemberAcceptsMorePods() {
        step(TestMemberViews.refusing(FRA, WEB, 1, "quota"), 2, 0);
        step(TestMemberViews.running(FRA, WEB, 2), 1, 16);
        assertThat(stored).isEmpty();
    }

    /**
     * Updates the stored refusal from one observation.
     *
     * @param share the replicas assigned to the member
     */
    private void step(MemberView view, int share, int second) {
        stored =
                PodRefusalStatus.next(
                        stored,
                        Optional.ofNullable(view.workloads().get(WEB)),
                        share,
                        Instant.ofEpochSecond(second));
    }
}
