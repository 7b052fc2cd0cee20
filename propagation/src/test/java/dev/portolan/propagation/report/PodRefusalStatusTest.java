package dev.portolan.propagation.report;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.summary.MemberInventory;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.PodAdmission;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.placement.CopyProblem;
import dev.portolan.model.placement.PodRefusal;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.propagation.apply.DesiredObject;
import dev.portolan.propagation.apply.PodLimits;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.observe.TestMemberViews;
import dev.portolan.propagation.observe.WorkloadReport;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Tests when a member's refusal of pods is believed, and for how long it is remembered. */
final class PodRefusalStatusTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final ResourceKey WEB =
            new ResourceKey(ResourceType.DEPLOYMENTS, Namespace.of("shop"), "web");
    private static final ResourceVector NODE = MemberClusterFixture.nodeCapacity(4, 8);

    private MemberClusterFixture member = aCluster("fra").withNodes(1, 4, 8);
    private Document template =
            Document.parse(
                    """
                    {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"}, "spec": {"replicas": 2,
                     "template": {"spec": {"containers": [{"resources": {"requests": {"cpu": "2"}}}]}}}}
                    """);
    private Optional<PodRefusal> stored = Optional.empty();
    private Instant unhealthySince = Instant.EPOCH;

    @Test
    void aRefusalHoldsUntilMoreNodesHaveRoom() {
        refuseAndLeave();

        step(TestMemberViews.ready(FRA), 0, 9_000);
        assertThat(stored.orElseThrow().retryAt()).contains(Instant.ofEpochSecond(320));

        member = aCluster("fra").withNodes(2, 4, 8);
        step(TestMemberViews.ready(FRA), 0, 9_001);
        assertThat(stored).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0, 15", "400, 115", "9000, 320"})
    void aChangeOfTheNodesAllowsARetryThatBacksOff(int waited, int retry) {
        unhealthySince = Instant.EPOCH.minusSeconds(waited);
        refuseAndLeave();
        member = aCluster("fra").withNodes(1, 16, 8);
        step(TestMemberViews.ready(FRA), 0, 30);
        assertThat(stored.orElseThrow().retryAt()).contains(Instant.ofEpochSecond(retry));
    }

    @Test
    void aRefusalEndsWithAChangeOfThePodsButNotOfTheirNumber() {
        refuseAndLeave();
        template = template.edit(root -> root.withObject("/spec").put("replicas", 9));
        step(TestMemberViews.ready(FRA), 0, 30);
        assertThat(stored).isPresent();

        template =
                template.edit(root -> root.withObject("/spec/template/spec").put("hostPID", false));
        step(TestMemberViews.ready(FRA), 0, 31);
        assertThat(stored).isEmpty();
    }

    @Test
    void aRefusalEndsWhenTheMemberAcceptsMorePods() {
        step(TestMemberViews.refusing(FRA, WEB, 1, "quota"), 2, 0);
        step(TestMemberViews.running(FRA, WEB, 2), 1, 16);
        assertThat(stored).isEmpty();
    }

    @Test
    void aFullMemberIsBelievedSoonerThanOneThatSeemsToHaveRoom() {
        assertThat(graceSeconds(pending(1, false))).isEqualTo(15);
        member = aCluster("fra").withNodes(1, 1, 8);
        assertThat(graceSeconds(pending(1, false))).isEqualTo(3);
    }

    @Test
    void aPodWaitsForANominatedNodeAndThenGetsAFullGracePeriod() {
        assertThat(graceSeconds(pending(1, true))).isEqualTo(300);
        step(pending(1, false), 2, 100);
        step(pending(1, false), 2, 110);
        assertThat(stored.orElseThrow().movesAt().getEpochSecond()).isEqualTo(115);
    }

    @Test
    void aPodWaitsForANodeAutoscalerOnlyIfItFitsANewNode() {
        member.withNodeGroup("small", 5, MemberClusterFixture.nodeCapacity(1, 8));
        assertThat(graceSeconds(pending(1, false))).isEqualTo(15);
        member.withNodeGroup("large", 5, NODE);
        assertThat(graceSeconds(pending(1, false))).isEqualTo(300);
    }

    @Test
    void aPodWaitsForItsClaim() {
        template =
                template.edit(root ->
                        root.withArray("/spec/template/spec/volumes")
                                .addObject()
                                .putObject("ephemeral"));
        assertThat(graceSeconds(pending(1, false))).isEqualTo(300);
        assertThat(stored.orElseThrow().stalled()).isFalse();
        step(pending(1, false), 2, 15);
        assertThat(stored.orElseThrow().stalled()).isTrue();

        member = aCluster("fra").withNodes(1, 1, 8);
        assertThat(graceSeconds(pending(1, false))).as("if no node has room anyway").isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({"1, 3", "2, 300"})
    void aPodWaitsForTerminatingPodsOnlyIfTheyMakeRoom(int cores, long seconds) {
        var release =
                new MemberInventory.Release(
                        ResourceVector.ZERO, MemberClusterFixture.nodeCapacity(cores, 8), Set.of());
        var inventory =
                new MemberInventory(
                        "",
                        Set.of(),
                        List.of(),
                        List.of(),
                        NODE,
                        ResourceVector.ZERO,
                        List.of(),
                        PodAdmission.UNKNOWN,
                        Optional.empty(),
                        List.of(release));
        assertThat(graceSeconds(pending(1, false).withInventory(Optional.of(inventory))))
                .isEqualTo(seconds);
    }

    @Test
    void aSurgePodMovesAReplicaOnlyIfTheUpdateMayStopNone() {
        step(pending(2, false), 2, 0);
        assertThat(stored.orElseThrow().accepted()).isOne();

        template =
                template.edit(root ->
                        root.withObject("/spec/strategy/rollingUpdate").put("maxUnavailable", 1));
        step(pending(2, false), 2, 1);
        assertThat(stored).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReplicaThatHasMadeWayReturnsOnlyAfterTheUpdate(boolean seesPodStillPending) {
        member = aCluster("fra").withNodes(1, 1, 8);
        step(pending(2, false), 2, 0);
        if (seesPodStillPending) {
            MemberView view = pending(1, false);
            step(view.withWorkloads(Map.of(WEB, view.workloads().get(WEB).withDesired(1))), 1, 16);
        }
        Document updating = template.edit(root -> root.withObject("/status").put("replicas", 2));

        step(TestMemberViews.running(FRA, WEB, 2).withManagedObjects(Map.of(WEB, updating)), 1, 16);
        assertThat(stored).isPresent();

        member = aCluster("fra").withNodes(1, 4, 8);
        step(TestMemberViews.running(FRA, WEB, 1), 1, 17);
        assertThat(stored).isEmpty();
    }

    /** The old pod has gone, the extra pod has no node yet, and the copy's status lags behind. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void theRoomThatAReplicaHasMadeDoesNotCallItBack(int podsAtTheScaleDown) {
        member = aCluster("fra").withNodes(1, 1, 8);
        step(pending(2, false), 2, 0);
        step(scaledDown(podsAtTheScaleDown, podsAtTheScaleDown), 1, 16);

        member = aCluster("fra").withNodes(1, 2, 8);
        step(scaledDown(1, 2), 1, 16);

        assertThat(stored).map(PodRefusal::accepted).contains(1);
    }

    @Test
    void noSecondReplicaMakesWayBeforeTheFirstHasStopped() {
        member = aCluster("fra").withNodes(1, 1, 8);
        step(pending(2, false), 2, 0);
        step(scaledDown(2, 2), 1, 16);

        assertThat(stored).map(PodRefusal::accepted).contains(1);
    }

    private MemberView scaledDown(int pods, int readyByStatus) {
        MemberView view = pending(pods, false);
        Document updating = template.edit(root -> root.withObject("/status").put("replicas", 2));
        return view.withWorkloads(
                        Map.of(
                                WEB,
                                view.workloads().get(WEB).withDesired(1).withReady(readyByStatus)))
                .withManagedObjects(Map.of(WEB, updating));
    }

    @Test
    void aSurgePodThatGetsANewNodeLeavesNoRefusal() {
        step(pending(2, false), 2, 0);
        Document updating = template.edit(root -> root.withObject("/status").put("replicas", 3));

        step(TestMemberViews.running(FRA, WEB, 2).withManagedObjects(Map.of(WEB, updating)), 2, 1);

        assertThat(stored).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aBarePodIsNotRefusedIfATruncatedListMayHideIt(boolean isTruncated) {
        var pod = new ResourceKey(ResourceType.PODS, WEB.namespace(), "debug");
        MemberView view =
                TestMemberViews.ready(FRA)
                        .withOutcome(
                                pod,
                                Optional.of(new CopyProblem(CopyProblem.Reason.Refused, "denied")),
                                Optional.empty())
                        .withTruncatedNamespaces(isTruncated ? Set.of(pod.namespace()) : Set.of());
        var object =
                new StoredObject(
                        pod,
                        Revision.ZERO,
                        Revision.ZERO,
                        Document.parse(
                                "{\"apiVersion\": \"v1\", \"kind\": \"Pod\", \"spec\": {}}"));

        var status =
                new PodRefusalStatus(
                        new DesiredObject(object, 1, Map.of(FRA, 1)),
                        member.build(),
                        view,
                        1,
                        Instant.EPOCH,
                        Instant.EPOCH);

        assertThat(status.next(Optional.empty()).isEmpty()).isEqualTo(isTruncated);
    }

    private void refuseAndLeave() {
        step(TestMemberViews.refusing(FRA, WEB, 0, "quota"), 2, 0);
        step(TestMemberViews.ready(FRA), 0, 20);
    }

    private long graceSeconds(MemberView view) {
        stored = Optional.empty();
        step(view, 2, 0);
        return stored.orElseThrow().movesAt().getEpochSecond();
    }

    /** Returns a copy of two replicas, with one unschedulable pod beside the ready ones. */
    private static MemberView pending(int ready, boolean isNominated) {
        MemberView view = TestMemberViews.running(FRA, WEB, ready);
        var pods = new WorkloadReport.UnschedulablePods(1, ready, isNominated, "no node");
        return view.withWorkloads(
                Map.of(
                        WEB,
                        view.workloads()
                                .get(WEB)
                                .withDesired(2)
                                .withUnschedulable(Optional.of(pods))));
    }

    private void step(MemberView view, int share, int second) {
        DesiredObject desired =
                new DesiredObject(
                                new StoredObject(WEB, Revision.ZERO, Revision.ZERO, template),
                                2,
                                Map.of(FRA, share))
                        .withLimits(
                                new PodLimits(
                                        false,
                                        Optional.empty(),
                                        Optional.empty(),
                                        true,
                                        0,
                                        Set.of(),
                                        Set.of()));
        stored =
                new PodRefusalStatus(
                                desired,
                                member.build(),
                                view,
                                share,
                                unhealthySince,
                                Instant.ofEpochSecond(second))
                        .next(stored);
    }
}
