package dev.portolan.propagation.report;

import static dev.portolan.members.MemberTestManifests.json;
import static dev.portolan.members.MemberTestManifests.stored;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.apply.DesiredObject;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.observe.TestMemberViews;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

class CustomStatusAggregatorTest {
    private static final ResourceType PROXIES = new ResourceType("example.com", "proxies");
    private static final ClusterName FRA = new ClusterName("fra");
    private static final ClusterName LON = new ClusterName("lon");
    private static final String READY = "'conditions': [{'type': 'Ready', 'status': 'True'}]";

    private Document template = json("{'metadata': {'name': 'edge', 'generation': 7}}");
    private boolean allUpToDate = true;

    @Test
    void keepsTheFieldsOnWhichAllCopiesAgree() {
        assertThat(
                        status(
                                "'phase': 'Up', 'net': {'ip': 'a', 'port': 80}",
                                "'phase': 'Up', 'net': {'ip': 'b', 'port': 80}"))
                .isEqualTo(json("{'phase': 'Up', 'net': {'port': 80}}").node());
        assertThat(status("'phase': 'Up'", "")).isEmpty();
    }

    @Test
    void aConditionIsAsBadAsItsWorstReport() {
        assertThat(status(READY, READY).at("/conditions/0/status").asText()).isEqualTo("True");
        assertThat(status(READY, "").at("/conditions/0/status").asText()).isEqualTo("Unknown");
        assertThat(
                        status(
                                        READY,
                                        "'conditions': [{'type': 'Ready', 'status': 'False',"
                                                + " 'message': 'no disk'}]")
                                .at("/conditions/0/message")
                                .asText())
                .isEqualTo("lon: no disk");
        assertThat(
                        status(
                                        "'conditions': [{'type': 'Stalled', 'status': 'False'}]",
                                        "'conditions': [{'type': 'Stalled', 'status': 'True'}]")
                                .at("/conditions/0/status")
                                .asText())
                .isEqualTo("True");
    }

    @Test
    void theObservedGenerationIsTheTemplatesOnceEveryCopyIsObserved() {
        String current =
                "'observedGeneration': 2, 'conditions': [{'type': 'Ready', 'status': 'True',"
                        + " 'observedGeneration': 2}]";
        assertThat(status(current, current).findValuesAsText("observedGeneration"))
                .containsExactly("7", "7");
        template = template.edit(root -> root.withObject("/metadata").put("generation", 8));
        assertThat(
                        status(current, current.replace('2', '1'))
                                .findValuesAsText("observedGeneration"))
                .containsExactly("7", "7");
        allUpToDate = false;
        assertThat(status(current, current).findValuesAsText("observedGeneration"))
                .containsExactly("7", "7");
    }

    @Test
    void leavesAStatusThatAControllerWrites() {
        template =
                json(
                        "{'metadata': {'name': 'edge', 'managedFields': [{'subresource':"
                                + " 'status'}]}, 'status': {'phase': 'Mine'}}");
        assertThat(status(READY, READY)).isEqualTo(json("{'phase': 'Mine'}").node());
    }

    private JsonNode status(String inFra, String inLon) {
        var desired = new DesiredObject(stored(PROXIES, template, 5), 0, Map.of(FRA, 0, LON, 0));
        Map<ClusterName, MemberView> views = new HashMap<>();
        Map.of(FRA, inFra, LON, inLon)
                .forEach((member, status) ->
                        views.put(
                                member,
                                TestMemberViews.withObject(
                                        member,
                                        desired.key(),
                                        json(
                                                "{'metadata': {'generation': 2}, 'status': {"
                                                        + status
                                                        + "}}"))));
        template =
                TemplateStatusAggregator.next(
                                new StatusAggregationInput(
                                        desired,
                                        views,
                                        allUpToDate,
                                        Instant.EPOCH,
                                        Optional.empty()))
                        .orElse(template);
        return template.at("status");
    }
}
