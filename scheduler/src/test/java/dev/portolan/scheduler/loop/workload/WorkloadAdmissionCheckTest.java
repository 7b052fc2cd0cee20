package dev.portolan.scheduler.loop.workload;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.scheduler.loop.SchedulingManifests.deployment;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;
import dev.portolan.model.workload.WorkloadGang;
import dev.portolan.scheduler.loop.FirstFitDecider;
import dev.portolan.scheduler.loop.SchedulingLoopHarness;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Tests that admission rejects oversized workloads, and growth that would escape quotas. The
 * scheduler skips a workload that is invalid or exceeds a limit, and no longer updates the capacity
 * reserved in its Placement. Such a workload must therefore not get more replicas or larger
 * requests than that Placement records.
 *
 * <p>{@code deployment} takes a name, a replica count and a CPU request.
 */
final class WorkloadAdmissionCheckTest {
    private static final Document WEB = deployment("web", 3, "1");
    private final InMemoryStore store = new InMemoryStore();
    private final WorkloadAdmissionCheck admission = new WorkloadAdmissionCheck(store);

    @AfterEach
    void close() {
        store.close();
    }

    @ParameterizedTest(name = "{1}")
    @MethodSource("dev.portolan.scheduler.loop.TenantIsolationTest#oversizedWorkloads")
    void refusesAnOversizedWorkloadUnlessItIsAlreadyStored(Document oversized, String message) {
        assertRefused(oversized, message);
        admission.check(ResourceType.DEPLOYMENTS, oversized, Optional.of(oversized));
    }

    @Test
    void refusesTheSameKindAndNameInAnotherApiGroup() {
        create(new ResourceType("example.com", "deployments"), WEB);

        admission.check(ResourceType.DEPLOYMENTS, deployment("api", 1, "1"), Optional.empty());
        assertThatThrownBy(() -> admission.check(ResourceType.DEPLOYMENTS, WEB, Optional.empty()))
                .hasMessageContaining(
                        "deployments.example.com shop/web has the same kind and name");
    }

    /** The invalid CPU request of -1 makes the scheduler skip the workload. */
    @Test
    void skippedWorkloadCannotGrow() {
        storePlacementAfter(deployment("web", 3, "-1"));

        assertRefused(deployment("web", 3, "2"), "while the scheduler skips it");
        assertRefused(deployment("web", 4, "1"), "while the scheduler skips it");
        admission.check(ResourceType.DEPLOYMENTS, deployment("web", 3, "500m"), Optional.of(WEB));
    }

    /**
     * The scheduler would skip a workload beyond the gang size limit, so its growth would go
     * unaccounted. Counting a gang is expensive, so admission does it only for workloads that grow.
     */
    @Test
    void aWorkloadCannotGrowIntoAFullGang() {
        storePlacementAfter(WEB);
        Document grown = inGang(deployment("web", 3, "2"));
        create(ResourceType.DEPLOYMENTS, inGang(WEB));
        for (int i = 1; i < WorkloadLimits.MAX_GANG_SIZE; i++) {
            create(ResourceType.DEPLOYMENTS, inGang(deployment("d" + i, 1, "1")));
        }
        admission.check(ResourceType.DEPLOYMENTS, grown, Optional.of(WEB));

        create(ResourceType.DEPLOYMENTS, inGang(deployment("last", 1, "1")));
        assertRefused(grown, "257 workloads");
    }

    @Test
    void aWorkloadCannotGrowWhileOtherObjectsGiveItTooManyDependencies() {
        storePlacementAfter(WEB);
        create(
                ResourceType.SERVICE_ACCOUNTS,
                Document.empty()
                        .edit(root -> {
                            root.put("kind", "ServiceAccount")
                                    .putObject("metadata")
                                    .put("name", "default")
                                    .put("namespace", WEB.namespace().name());
                            IntStream.range(0, 600)
                                    .forEach(i ->
                                            root.withArray("/secrets")
                                                    .addObject()
                                                    .put("name", "s" + i));
                        }));

        assertRefused(deployment("web", 3, "2"), "dependencies");
    }

    /**
     * Stores the Placement that results from scheduling web and then the update. Admission reads
     * its reserved size, and whether it is marked as skipped.
     */
    private void storePlacementAfter(Document update) {
        SchedulingLoopHarness harness =
                new SchedulingLoopHarness(new FirstFitDecider())
                        .with(aCluster("fra"))
                        .with(aPolicy("all").selecting("apps/v1", "Deployment"))
                        .apply(WEB)
                        .apply(update);
        create(
                ResourceType.PLACEMENTS,
                harness.stored("Placement", "web-deployment").orElseThrow().content());
    }

    private void create(ResourceType type, Document object) {
        store.write(Write.create(new ResourceKey(type, object.namespace(), object.name()), object));
    }

    private static Document inGang(Document workload) {
        return workload.edit(root ->
                root.withObject("/metadata/annotations").put(WorkloadGang.NAME_ANNOTATION, "gang"));
    }

    private void assertRefused(Document update, String message) {
        assertThatThrownBy(
                        () -> admission.check(ResourceType.DEPLOYMENTS, update, Optional.of(WEB)))
                .isInstanceOf(DocumentException.class)
                .hasMessageContaining(message);
    }
}
