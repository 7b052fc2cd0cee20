package dev.portolan.model.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.LabelSelector;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Optional;

/**
 * Tests the listing of a workload's PersistentVolumeClaims against hostile manifests. Agents use
 * claim names in file paths and URLs, and a StatefulSet has one claim per replica and claim
 * template.
 */
class ClaimFinderTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "'template':{'spec':{'volumes':[{'persistentVolumeClaim':{'claimName':'../bank/data'}}]}}",
                "'volumeClaimTemplates':[{'metadata':{'name':'x/../../bank/data'}}]"
            })
    void aClaimNameCannotLeaveItsNamespace(String spec) {
        Document statefulSet = Document.parse(("{'spec':{" + spec + "}}").replace('\'', '"'));
        assertThatThrownBy(() ->
                        new ClaimFinder(statefulSet, 200, _ -> Optional.empty())
                                .claimsOfPod(0, LabelSelector.EVERYTHING))
                .hasMessageContaining("is not a valid claim name");
    }

    @Test
    void refusesToListTheClaimsOfTwoBillionReplicas() {
        Document statefulSet =
                Document.parse(
                        "{\"spec\": {\"replicas\": 2147483647, \"volumeClaimTemplates\": [{},"
                                + " {}]}}");

        assertThatThrownBy(() ->
                        new ClaimFinder(statefulSet, 200, _ -> Optional.empty())
                                .claimsOfPod(0, LabelSelector.EVERYTHING))
                .hasMessageContaining("400 volumes; at most 256");
    }

    @Test
    void theFirstPodsClaimsIncludeThoseThatItsTemplateNames() {
        Document workload =
                Document.parse(
"""
{"metadata": {"name": "db"}, "spec": {"volumeClaimTemplates": [{"metadata": {"name": "data"}}],
 "template": {"spec": {"volumes": [{"persistentVolumeClaim": {"claimName": "a"}}]}}}}
""");

        assertThat(ClaimFinder.firstClaims(workload)).containsExactly("a", "data-db-0");
    }
}
