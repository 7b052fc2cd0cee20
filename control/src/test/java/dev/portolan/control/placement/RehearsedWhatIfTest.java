package dev.portolan.control.placement;

import static dev.portolan.control.placement.Manifests.deployment;
import static dev.portolan.control.placement.Manifests.protectedApplication;
import static dev.portolan.control.placement.Manifests.statefulSet;
import static dev.portolan.model.fixture.ClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.WhatIf;
import dev.portolan.model.placement.WhatIf.Applied;
import dev.portolan.model.placement.WhatIf.Drained;
import dev.portolan.model.placement.WhatIf.Joined;
import dev.portolan.model.placement.WhatIf.Lost;
import dev.portolan.model.placement.WhatIf.Scaled;
import dev.portolan.model.placement.WhatIf.Supposition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.WorkloadRef;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;

/**
 * Tests that what-if queries predict placement changes without modifying the real state.
 */
final class RehearsedWhatIfTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final WorkloadRef WEB =
            new WorkloadRef("apps/v1", "Deployment", new Namespace("shop"), "web");

    private final Story story = new Story(new Nearest());
    private final WhatIf whatIf = new RehearsedWhatIf(new Nearest(), story::state, story::now);

    @BeforeEach
    void place() {
        story.with(aCluster("fra").withCores(8), aCluster("lon").withCores(4))
                .with(aPolicy("all"))
                .apply(deployment("web", 3, "1"));
        assertThat(story.shares("web-deployment")).containsEntry("fra", 3);
    }

    private List<String> suppose(Supposition... suppositions) {
        return whatIf.suppose(Arrays.asList(suppositions)).changes().stream()
                .map(change ->
                        change.workload()
                                + " "
                                + change.before().stream().map(share -> share.cluster()).toList()
                                + " "
                                + change.after().stream().map(share -> share.cluster()).toList()
                                + " "
                                + change.unplaced())
                .toList();
    }

    @Test
    void saysWhereWorkWouldGoIfAClusterWereLostAndChangesNothing() {
        var revision = story.state().revision();
        assertThat(suppose(new Lost(FRA))).containsExactly("deployment/web [fra] [lon] 0");
        assertThat(story.state().revision()).isEqualTo(revision);
        assertThat(story.shares("web-deployment")).containsEntry("fra", 3);
    }

    @Test
    void saysWhatWouldFitNowhere() {
        assertThat(suppose(new Lost(FRA), new Scaled(WEB, 6)))
                .containsExactly("deployment/web [fra] [] 6");
    }

    @Test
    void saysWhatANewClusterWouldTake() {
        assertThat(
                        suppose(
                                new Joined(aCluster("big").withCores(64).document()),
                                new Scaled(WEB, 40),
                                new Lost(FRA)))
                .containsExactly("deployment/web [fra] [big] 0");
    }

    @Test
    void goesOnFromACopyOfTheVolumesThatIsNotLostAsWell() {
        story.with(aCluster("ams"))
                .with(aPolicy("state").selecting("apps/v1", "StatefulSet"))
                .apply(
                        protectedApplication("orders", "fra", "fra")
                                .edit(root ->
                                        root.withObject("/status")
                                                .withArray("replicas")
                                                .add(copy("lon", 1))
                                                .add(copy("ams", 60))))
                .apply(statefulSet("orders", "std"));

        assertThat(suppose(new Lost(FRA))).contains("statefulset/orders [fra] [lon] 0");
        assertThat(suppose(new Lost(FRA), new Lost(new ClusterName("lon"))))
                .contains("statefulset/orders [fra] [ams] 0");
    }

    private static JsonNode copy(String member, int lagSeconds) {
        return Json.mapper()
                .createObjectNode()
                .put("member", member)
                .put("lagSeconds", lagSeconds)
                .put("verified", true);
    }

    @Test
    void saysNothingWhereNothingWouldChange() {
        assertThat(suppose()).isEmpty();
        assertThat(suppose(new Lost(new ClusterName("lon")))).isEmpty();
    }

    @Test
    void saysWhatNoPolicyWouldSelect() {
        Document batch = statefulSet("batch", "std");
        assertThat(
                        whatIf.suppose(
                                        List.of(
                                                new Applied(
                                                        new ResourceKey(
                                                                ResourceType.STATEFUL_SETS,
                                                                batch.namespace(),
                                                                batch.name()),
                                                        batch)))
                                .changes())
                .singleElement()
                .satisfies(change -> {
                    assertThat(change.workload()).hasToString("statefulset/batch");
                    assertThat(change.unplaced()).isEqualTo(1);
                    assertThat(change.reason()).startsWith("no policy selects this StatefulSet");
                });
    }

    @Test
    void refusesWhatDoesNotExistAndNamesWhatDoes() {
        assertThatThrownBy(() -> suppose(new Drained(new ClusterName("ams"))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("there is no member ams; there are [fra, lon]");
        assertThatThrownBy(() ->
                        suppose(
                                new Scaled(
                                        new WorkloadRef(
                                                "apps/v1",
                                                "Deployment",
                                                new Namespace("shop"),
                                                "nobody"),
                                        1)))
                .hasMessage("deployment/nobody not found in namespace shop");
        assertThatThrownBy(() -> suppose(new Joined(aCluster("fra").document())))
                .hasMessage("member cluster fra already exists");
    }
}
