package dev.portolan.scheduler.loop.workload;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.scheduler.loop.SchedulingManifests.cpuOverride;
import static dev.portolan.scheduler.loop.SchedulingManifests.deployment;
import static dev.portolan.scheduler.loop.SchedulingManifests.quota;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;
import dev.portolan.scheduler.Scheduler;
import dev.portolan.scheduler.loop.SchedulingLoopHarness;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.Optional;

/** Two members run two pods of one core each, under a quota of 8 cores. */
final class OverrideQuotaCheckTest {
    private static final Document WEB = deployment("web", 2, "1");

    private final InMemoryStore store = new InMemoryStore();
    private final WorkloadAdmissionCheck admission = new WorkloadAdmissionCheck(store);

    @BeforeEach
    void placeWeb() {
        new SchedulingLoopHarness(Scheduler.standard())
                .with(aCluster("fra"), aCluster("lon"))
                .with(aPolicy("p"))
                .with(
                        aPolicy("large")
                                .selectingLabelled("apps/v1", "Deployment", "size", "large")
                                .withOverride(cpuOverride("lon", "4")))
                .apply(quota("8"), WEB)
                .state()
                .listAll()
                .forEach(object -> store.write(Write.create(object.key(), object.content())));
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void aPolicyCannotEnlargeRunningPodsBeyondTheQuota() {
        check(aPolicy("p").withOverride(cpuOverride("lon", "3")));

        assertThatThrownBy(() -> check(aPolicy("p").withOverride(cpuOverride("lon", "4"))))
                .hasMessageContaining(
                        "after overrides, quota team of namespace shop allows 8 cpu, but 4 replicas"
                                + " ask for 10");
    }

    @Test
    void theOverridesOfADeselectedWorkloadCount() {

        try (var deselected = new InMemoryStore()) {
            new SchedulingLoopHarness(Scheduler.standard())
                    .with(aCluster("fra"), aCluster("lon"))
                    .with(aPolicy("p").withOverride(cpuOverride("lon", "3")))
                    .apply(quota("8"), WEB)
                    .apply(aPolicy("p").selecting("v1", "Secret").document())
                    .state()
                    .listAll()
                    .forEach(object ->
                            deselected.write(Write.create(object.key(), object.content())));

            assertThatThrownBy(() ->
                            new WorkloadAdmissionCheck(deselected)
                                    .check(
                                            ResourceType.DEPLOYMENTS,
                                            deployment("web", 2, "2"),
                                            Optional.of(WEB)))
                    .hasMessageContaining("ask for 10");
        }
    }

    @Test
    void aTemplateCannotSwitchToAPolicyWithLargerPods() {
        Document relabelled =
                WEB.edit(root -> root.withObject("/metadata/labels").put("size", "large"));

        assertThatThrownBy(() ->
                        admission.check(ResourceType.DEPLOYMENTS, relabelled, Optional.of(WEB)))
                .hasMessageContaining("ask for 10");
    }

    @Test
    void podsThatHaveOutgrownTheirMemberStillCountAgainstTheQuota() {
        Document enlarged = deployment("web", 2, "3");
        try (var held = new InMemoryStore()) {
            new SchedulingLoopHarness(Scheduler.standard())
                    .with(aCluster("fra").withCores(4))
                    .with(aPolicy("p"))
                    .apply(quota("8"), WEB)
                    .apply(enlarged)
                    .state()
                    .listAll()
                    .forEach(object -> held.write(Write.create(object.key(), object.content())));

            assertThatThrownBy(() ->
                            new WorkloadAdmissionCheck(held)
                                    .check(
                                            ResourceType.DEPLOYMENTS,
                                            deployment("web", 2, "5"),
                                            Optional.of(enlarged)))
                    .hasMessageContaining("ask for 10");
        }
    }

    private void check(PolicyFixture policy) {
        admission.check(ResourceType.OVERRIDE_POLICIES, policy.overridePolicy(), Optional.empty());
    }
}
