package dev.portolan.propagation.report;

import static dev.portolan.members.MemberTestManifests.json;
import static dev.portolan.members.MemberTestManifests.stored;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.policy.OverridePolicy;
import dev.portolan.model.policy.Overrides;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.propagation.apply.DesiredObject;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.observe.TestMemberViews;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tests how the status of a template, an object in the control cluster, is aggregated from its
 * copies in members. The field {@code shares} holds the replicas assigned to each member; by
 * default, both run the full count.
 */
class TemplateStatusAggregatorTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final ClusterName LON = new ClusterName("lon");
    private static final String ROLLED_OUT =
            "'replicas': 2, 'readyReplicas': 2, 'updatedReplicas': 2, 'availableReplicas': 2";
    private static final String COMPLETE =
            "'succeeded': 1, 'conditions': [{'type': 'Complete', 'status': 'True'}]";

    private final Map<ClusterName, MemberView> views = new HashMap<>();
    private Map<ClusterName, Integer> shares = Map.of(FRA, 2, LON, 2);
    private Overrides overrides = Overrides.NONE;
    private boolean allUpToDate = true;
    private StoredObject template;
    private Instant now = Instant.EPOCH;

    @Test
    void jobFailureOnFormerMemberDoesNotFailReplacement() {
        given(
                ResourceType.JOBS,
                "'conditions': [{'type': 'Failed', 'status': 'True'}]",
                "'active': 1");
        shares = Map.of(LON, 1);
        assertThat(conditions()).isEmpty();
        report(LON, COMPLETE);
        assertThat(conditions()).contains("Complete=True CompletionsReached");
    }

    @Test
    void sumsMemberStatusesAndWritesOnce() {
        given(ResourceType.DEPLOYMENTS, ROLLED_OUT, ROLLED_OUT);
        assertThat(status("/readyReplicas")).isEqualTo("4");
        assertThat(status("/observedGeneration")).isEqualTo("1");
        assertThat(conditions())
                .containsExactly(
                        "Available=True MinimumReplicasAvailable",
                        "Progressing=True NewReplicaSetAvailable");
        assertThat(next()).isEmpty();
    }

    @Test
    void overriddenCountsReplaceTheTemplatesCount() {
        given(ResourceType.DEPLOYMENTS, ROLLED_OUT, ROLLED_OUT);
        template =
                stored(
                        ResourceType.DEPLOYMENTS,
                        template.content()
                                .edit(root -> root.withObject("/spec").put("replicas", 9)),
                        5);
        assertThat(status("/unavailableReplicas")).isEqualTo("5");

        overrides =
                new Overrides(
                        OverridePolicy.read(
                                        PolicyFixture.aPolicy("p")
                                                .withOverride(
                                                        "{'name': 'two', 'jsonPatch': [{'op':"
                                                            + " 'replace', 'path':"
                                                            + " '/spec/replicas', 'value': 2}]}")
                                                .overridePolicy())
                                .spec()
                                .overrides());

        assertThat(conditions())
                .containsExactly(
                        "Available=True MinimumReplicasAvailable",
                        "Progressing=True NewReplicaSetAvailable");
    }

    @Test
    void anUnfinishedRolloutNamesItsMembers() {
        given(
                ResourceType.DEPLOYMENTS,
                ROLLED_OUT,
                "'replicas': 3, 'readyReplicas': 2, 'updatedReplicas': 1, 'availableReplicas': 2");
        assertThat(status("/conditions/1/message"))
                .isEqualTo("the rollout is still in progress in lon");
    }

    @Test
    void excludesUnreachableMember() {
        given(ResourceType.DEPLOYMENTS, ROLLED_OUT, ROLLED_OUT);
        views.put(LON, TestMemberViews.unreachable(views.get(LON)));
        assertThat(status("/readyReplicas")).isEqualTo("2");
        assertThat(status("/unavailableReplicas")).isEqualTo("2");
    }

    @Test
    void aNewLeaderWaitsForEveryMember() {
        given(ResourceType.DEPLOYMENTS, ROLLED_OUT, ROLLED_OUT);
        views.put(LON, TestMemberViews.ready(LON));
        assertThat(next()).isEmpty();
    }

    @Test
    void observedGenerationWaitsForAllMembers() {
        given(ResourceType.DAEMON_SETS, "'numberReady': 1", "'numberReady': 2");
        allUpToDate = false;
        assertThat(status("/numberReady")).isEqualTo("3");
        assertThat(status("/observedGeneration")).isEmpty();
    }

    /**
     * One member alone satisfies {@code spec.replicas}, so {@code observedGeneration} or a count is
     * held back to keep {@code kubectl rollout status} waiting.
     */
    @Test
    void duplicatedRolloutIsIncompleteUntilAllMembersFinish() {
        given(ResourceType.DEPLOYMENTS, ROLLED_OUT, "");
        assertThat(status("/observedGeneration")).isEmpty();
        given(ResourceType.STATEFUL_SETS, ROLLED_OUT, "'readyReplicas': 2, 'updatedReplicas': 1");
        assertThat(status("/observedGeneration")).isEqualTo("1");
        assertThat(status("/updatedReplicas")).isEqualTo("1");
        report(LON, "'readyReplicas': 1, 'updatedReplicas': 2");
        assertThat(status("/readyReplicas")).isEqualTo("1");
        report(LON, ROLLED_OUT);
        assertThat(status("/readyReplicas")).isEqualTo("2");
    }

    /** Helm 4 and Flux wait while {@code status.replicas} exceeds {@code spec.replicas}. */
    @Test
    void aFinishedDuplicatedRolloutReportsNoSurplusReplicas() {
        for (ResourceType type :
                new ResourceType[] {
                    ResourceType.DEPLOYMENTS, ResourceType.STATEFUL_SETS, ResourceType.REPLICA_SETS
                }) {
            given(type, ROLLED_OUT, "'replicas': 2");
            assertThat(status("/replicas")).isEqualTo("4");
            report(LON, ROLLED_OUT.replace('2', '3'));
            assertThat(status("/replicas")).isEqualTo("5");
            report(LON, ROLLED_OUT);
            assertThat(status("/replicas")).isEqualTo("2");
            assertThat(status("/readyReplicas"))
                    .isEqualTo(type.equals(ResourceType.STATEFUL_SETS) ? "2" : "4");
        }
    }

    @Test
    void aMissedDeadlineFailsTheRollout() {
        given(
                ResourceType.DEPLOYMENTS,
                ROLLED_OUT,
                "'conditions': [{'type': 'Progressing', 'reason': 'ProgressDeadlineExceeded'}]");
        assertThat(conditions()).contains("Progressing=False ProgressDeadlineExceeded");
        assertThat(status("/observedGeneration")).isEqualTo("1");
    }

    @Test
    void aJobCompletesWithItsLastMemberEvenIfAnEarlierCopyIsGone() {
        given(ResourceType.JOBS, COMPLETE, "'active': 1");
        assertThat(conditions()).containsExactly("portolan.dev/FinishedOn.fra=True Complete");
        views.put(FRA, TestMemberViews.withSyncedType(FRA, template.key()));
        report(LON, COMPLETE);
        assertThat(conditions()).contains("Complete=True CompletionsReached");
        report(LON, "'active': 1");
        assertThat(next()).isEmpty();
    }

    @Test
    void aJobFailsIfItFailsInOneMember() {
        given(
                ResourceType.JOBS,
                COMPLETE,
                "'conditions': [{'type': 'Failed', 'status': 'True', 'reason': 'Why'}]");
        assertThat(conditions())
                .contains("Failed=True Why")
                .noneMatch(text -> text.startsWith("Complete"));
    }

    @Test
    void jobResultFromFormerMemberCounts() {
        given(ResourceType.JOBS, COMPLETE, "");
        shares = Map.of(LON, 1);
        views.put(LON, TestMemberViews.withSyncedType(LON, template.key()));
        assertThat(conditions()).contains("Complete=True CompletionsReached");
    }

    /** The copies come from revision 5, so they predate a Job that is created at revision 6. */
    @Test
    void aRecreatedJobDoesNotInheritTheOldResult() {
        given(ResourceType.JOBS, COMPLETE, COMPLETE);
        template = stored(ResourceType.JOBS, template.content(), 6);
        assertThat(next()).isEmpty();
    }

    @Test
    void aCronJobShowsItsLatestRun() {
        given(
                ResourceType.CRON_JOBS,
                "'lastScheduleTime': '2026-01-01T00:00:00Z'",
                "'lastScheduleTime': '2026-01-02T00:00:00Z', 'active': [{'name': 'run'}]");
        assertThat(status("/lastScheduleTime")).startsWith("2026-01-02");
        assertThat(status("/active/0/name")).isEqualTo("run.lon");
    }

    @Test
    void aClaimIsBoundOnceEveryCopyIs() {
        given(
                ResourceType.VOLUME_CLAIMS,
                "'phase': 'Bound', 'capacity': {'storage': '1Gi'}",
                "'phase': 'Pending'");
        assertThat(status("/phase")).isEqualTo("Pending");
        report(LON, "'phase': 'Bound', 'capacity': {'storage': '900Mi'}");
        assertThat(status("/phase")).isEqualTo("Bound");
        assertThat(status("/capacity/storage")).isEqualTo("900Mi");
    }

    @Test
    void aLoadBalancerListsTheAddressesOfReadyMembers() {
        given(
                ResourceType.SERVICES,
                "'loadBalancer': {'ingress': [{'ip': 'a'}]}",
                "'loadBalancer': {'ingress': [{'ip': 'b'}]}");
        assertThat(status("/loadBalancer/ingress/1/ip")).isEqualTo("b");
        views.put(FRA, TestMemberViews.unreachable(views.get(FRA)));
        assertThat(status("/loadBalancer/ingress/0/ip")).isEqualTo("b");
    }

    @Test
    void aPodShowsItsSlowestCopyAndFinishesWithTheLast() {
        given(ResourceType.PODS, "'phase': 'Running', 'podIP': '10.0.0.1'", "'phase': 'Pending'");
        assertThat(status("/phase")).isEqualTo("Pending");
        report(LON, "'phase': 'Failed', 'reason': 'Evicted'");
        assertThat(status("/phase")).isEqualTo("Running");
        assertThat(status("/podIP")).isEqualTo("10.0.0.1");
        assertThat(conditions()).containsExactly("portolan.dev/FinishedOn.lon=True Evicted");
        assertThat(next()).isEmpty();
        report(FRA, "'phase': 'Succeeded'");
        assertThat(status("/phase")).isEqualTo("Failed");
        assertThat(status("/reason")).isEqualTo("Evicted");
        report(LON, "'phase': 'Running'");
        assertThat(next()).isEmpty();
    }

    @Test
    void aPodInAnUnreachableMemberIsUnknown() {
        given(ResourceType.PODS, "'phase': 'Running'", "");
        shares = Map.of(FRA, 1);
        assertThat(status("/phase")).isEqualTo("Running");
        views.put(FRA, TestMemberViews.unreachable(views.get(FRA)));
        assertThat(status("/phase")).isEqualTo("Unknown");
    }

    @Test
    void anApiServiceIsAvailableOnceItIsAvailableEverywhere() {
        var type = new ResourceType("apiregistration.k8s.io", "apiservices");
        String available = "'conditions': [{'type': 'Available', 'status': '%s'}]";
        assertThat(TemplateStatusAggregator.TYPES).contains(type);
        given(type, available.formatted("True"), available.formatted("False"));
        assertThat(status("/conditions/0/status")).isEqualTo("False");
        report(LON, available.formatted("True"));
        assertThat(status("/conditions/0/status")).isEqualTo("True");
    }

    @Test
    void aVolumeIsBoundOnceItIsBoundEverywhere() {
        given(ResourceType.VOLUMES, "'phase': 'Bound'", "'phase': 'Available'");
        assertThat(status("/phase")).isEqualTo("Available");
        report(LON, "'phase': 'Bound'");
        assertThat(status("/phase")).isEqualTo("Bound");
        report(FRA, "'phase': 'Released'");
        assertThat(status("/phase")).isEqualTo("Released");
    }

    @Test
    void aStatefulSetsRevisionsDifferWhileTheyDifferInAnyMember() {
        String status = "'currentRevision': '%s', 'updateRevision': 'new', 'currentReplicas': %d";
        given(ResourceType.STATEFUL_SETS, status.formatted("new", 2), status.formatted("old", 1));
        assertThat(
                        List.of(
                                status("/currentRevision"),
                                status("/updateRevision"),
                                status("/currentReplicas")))
                .containsExactly("old", "new", "1");

        report(LON, status.formatted("new", 2));
        assertThat(List.of(status("/currentRevision"), status("/currentReplicas")))
                .containsExactly("new", "4");
    }

    private void given(ResourceType type, String inFra, String inLon) {
        template =
                stored(
                        type,
                        json(
                                "{'metadata': {'name': 'x', 'generation': 1}, 'spec': {'replicas':"
                                        + " 2}}"),
                        5);
        report(FRA, inFra);
        report(LON, inLon);
    }

    private void report(ClusterName member, String status) {
        Document copy =
                json(
                        """
                        {'metadata': {'annotations': {'portolan.dev/revision': '5'}},
                         'spec': {'replicas': 2}, 'status': {%s}}
                        """
                                .formatted(status));
        views.put(member, TestMemberViews.withObject(member, template.key(), copy));
    }

    private Optional<Document> next() {
        now = now.plusSeconds(60);
        return TemplateStatusAggregator.next(
                new StatusAggregationInput(
                        new DesiredObject(template, 2, shares).withOverrides(overrides),
                        views,
                        allUpToDate,
                        now,
                        Optional.empty()));
    }

    private JsonNode status() {
        next().ifPresent(changed ->
                template = stored(template.key().type(), Document.parse(changed.toBytes()), 5));
        return template.content().at("status");
    }

    private String status(String pointer) {
        return status().at(pointer).asText();
    }

    private List<String> conditions() {
        return status().path("conditions")
                .valueStream()
                .map(node -> Json.read(node, Condition.class))
                .map(condition ->
                        condition.type() + "=" + condition.status() + " " + condition.reason())
                .toList();
    }
}
