package dev.portolan.api.controller;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.kube.InProcessApiClient;
import dev.portolan.api.kube.verb.TranslationAdmission;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

final class PolicyReferenceCheckerTest {
    private final InProcessApiClient api = new InProcessApiClient(false, TranslationAdmission.NONE);

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    replicationpolicies     | 'rpo': '1m'                                | True  | InForce
                    replicationpolicies     | 'backup': {'location': 'typo'}             | False | UnknownLocation
                    replicationpolicies     | 'sharedStorage': {'members': ['a', 'b']}   | False | UnknownCluster
                    clusteroverridepolicies | 'resourceSelectors': [{'apiVersion': 'v1', 'kind': 'ConfigMap'}], 'overrides': [{'name': 'r', 'clusters': {'exclude': ['a']}, 'labels': {'remove': ['x']}}] | True | UnknownCluster
                    """)
    void reportsWhatAPolicyNamesInVainOnce(
            String plural, String spec, String status, String reason) {
        String path = "/apis/portolan.dev/v1alpha1/" + plural;
        api.expect(
                201, "root", "POST", path, "{'metadata': {'name': 'p'}, 'spec': {" + spec + "}}");
        var key = ResourceKey.of(new ResourceType(ResourceType.PORTOLAN_GROUP, plural), "p");
        var checker = new PolicyReferenceChecker(api.store(), InstantSource.fixed(Instant.EPOCH));

        checker.reconcile(key).writes().forEach(api.store()::write);

        JsonNode accepted = api.get(path + "/p").json().at("status", "conditions").path(0);
        assertThat(accepted.path("status").asText()).isEqualTo(status);
        assertThat(accepted.path("reason").asText()).isEqualTo(reason);
        assertThat(accepted.path("observedGeneration").asInt()).isOne();
        assertThat(checker.reconcile(key).writes()).isEmpty();
    }

    @Test
    void aNewMemberWakesOnlyThePoliciesThatNameIt() {
        api.expect(
                201,
                "root",
                "POST",
                "/apis/portolan.dev/v1alpha1/replicationpolicies",
                "{'metadata': {'name': 'p'}, 'spec': {'sharedStorage': {'members': ['a', 'b']}}}");
        var key = ResourceKey.of(ResourceType.REPLICATION_POLICIES, "p");
        StoredObject policy = api.store().getLocal(key).orElseThrow();
        var checker = new PolicyReferenceChecker(api.store(), InstantSource.fixed(Instant.EPOCH));
        checker.observe(added(policy), _ -> {});
        List<ResourceKey> woken = new ArrayList<>();

        for (String name : List.of("a", "other")) {
            checker.observe(
                    added(
                            StoredObject.derived(
                                    ResourceKey.of(ResourceType.MEMBER_CLUSTERS, name),
                                    policy.revision(),
                                    Document.empty())),
                    woken::add);
        }

        assertThat(woken).containsExactly(key);
    }

    private static WatchEvent added(StoredObject object) {
        return new WatchEvent(WatchEvent.Type.ADDED, object.revision(), object, Optional.empty());
    }
}
