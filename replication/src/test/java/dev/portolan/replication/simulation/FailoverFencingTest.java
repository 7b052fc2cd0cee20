package dev.portolan.replication.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.Term;
import dev.portolan.model.fixture.VolumeGroupFixture;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GrantCause;
import dev.portolan.model.volume.LeaseTerms;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroup.Role;
import dev.portolan.model.volume.VolumeGroupHost;
import dev.portolan.model.volume.VolumeGroupStatus;
import dev.portolan.replication.ReplicationOptions;
import dev.portolan.replication.controller.ReplicationReconciler;
import dev.portolan.replication.lease.VolumeLease;
import dev.portolan.replication.recovery.ReconcileTime;
import dev.portolan.replication.recovery.ReplicationEffect;
import dev.portolan.replication.view.ApplicationView.GroupView;
import dev.portolan.replication.view.ApplicationView.ObservedLease;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Steps the reconciler through failovers from the lost primary "a" to its replica "b". The lease
 * lasts 8 s, and the clock drift is 1 s.
 */
class FailoverFencingTest {
    private static final ClusterName A = new ClusterName("a");
    private static final ClusterName B = new ClusterName("b");
    private static final ClusterName C = new ClusterName("c");
    private static final Epoch FIRST = new Epoch(1);
    private static final Epoch SECOND = new Epoch(2);

    private final ReplicationReconciler reconciler =
            new ReplicationReconciler(ReplicationOptions.DEFAULTS);
    private final Map<ClusterName, MemberCluster> members =
            new HashMap<>(
                    Map.of(
                            A,
                            FencingFixture.member(A, false, false, -60_000),
                            B,
                            FencingFixture.member(B, true, true, 0)));
    private ReplicationReconciler.State state = ReplicationReconciler.State.INITIAL;
    private ProtectedApplication.Status status =
            ProtectedApplication.Status.EMPTY.withPrimary(Optional.of(A)).withEpoch(FIRST);
    private Grant grant =
            new Grant(FencingFixture.GROUP, FIRST, A, Generation.NONE, new GrantCause.First());
    private VolumeLease lease = lease(true, B);
    private boolean hasLease = true;
    private List<VolumeGroup.ClaimStorage> claims = FencingFixture.CLAIMS;
    private VolumeGroup.Spec specOfB =
            VolumeGroupFixture.spec(FencingFixture.GROUP, Role.Secondary, List.of(), FIRST);
    private VolumeGroup.Spec specOfA =
            VolumeGroupFixture.spec(FencingFixture.GROUP, Role.Secondary, List.of(), SECOND);
    private VolumeGroupStatus statusOfB =
            VolumeGroupStatus.EMPTY
                    .withEpochSeen(FIRST)
                    .withWritable(false)
                    .withGeneration(
                            FIRST, new Generation(5), Optional.of(FencingFixture.START), true);
    private Optional<ClusterName> attested = Optional.empty();
    private Optional<VolumeGroupStatus> statusOfA = Optional.empty();

    @Test
    void promotesOneLeaseAfterTheWitnessHasConfirmedTheEpoch() {
        reconcileAt(0, 1, 20);
        assertThat(specOfB.role()).isEqualTo(Role.Candidate);

        statusOfB = statusOfB.withEpochSeen(SECOND).withWritable(false);
        reconcileAt(21, 29);
        assertThat(specOfB.role()).isEqualTo(Role.Candidate);
        reconcileAt(30);
        assertThat(specOfB.role()).isEqualTo(Role.Primary);
        assertThat(lease.entries())
                .extracting(VolumeLease.Entry::terms)
                .containsExactly(specOfB.lease().orElseThrow());
    }

    @Test
    void noFailoverBeginsWhileTheClaimsAreUnknownAndABegunOneKeepsThem() {
        claims = List.of();
        reconcileAt(0, 600);
        assertThat(grant.epoch()).isEqualTo(FIRST);

        claims = FencingFixture.CLAIMS;
        reconcileAt(601, 602);
        claims = List.of();
        statusOfB = statusOfB.withEpochSeen(SECOND).withWritable(false);
        reconcileAt(603, 620);
        assertThat(specOfB.role()).isEqualTo(Role.Primary);
        assertThat(specOfB.claims()).containsExactly("data-orders-0");
    }

    @Test
    void stopsBeforeRaisingTheEpochIfPodsWereUnguarded() {
        lease = lease(false, B);
        reconcileAt(0, 600);
        assertThat(grant.epoch()).isEqualTo(FIRST);
        assertUnverified("has not confirmed that it stops every pod");
    }

    @Test
    void anOldPrimaryThatRespondsIsNotStoppedWhileItHasUnguardedPods() {
        reconcileAt(0);
        assertThat(grant.epoch()).isEqualTo(SECOND);
        lease = lease(false, B);
        statusOfB = statusOfB.withEpochSeen(SECOND).withWritable(false);
        statusOfA =
                Optional.of(
                        statusOfB.withHost(
                                VolumeGroupHost.of(
                                        "n1", "", false, "pod debug lacks the gate", FIRST)));
        reconcileAt(1, 2, 20);
        assertUnverified("has not confirmed that it stops every pod");

        statusOfA = Optional.of(statusOfB);
        reconcileAt(21);
        assertThat(specOfB.role()).isEqualTo(Role.Primary);
    }

    @Test
    void stopsBeforeRaisingTheEpochIfTooFewWitnessesRespond() {
        lease = lease(true, C);
        reconcileAt(0, 600);
        assertThat(grant.epoch()).isEqualTo(FIRST);
        assertUnverified("through 1 witness that does not respond (c)");
    }

    @Test
    void asksForAPersonIfTheWitnessNeverConfirms() {
        reconcileAt(0, 1, 31);
        assertUnverified("have confirmed epoch 2");
    }

    @Test
    void attestationCoversOnlyTheMemberThatItNames() {
        lease = lease(false, C);
        attested = Optional.of(C);
        reconcileAt(0);
        assertThat(grant.epoch()).isEqualTo(FIRST);

        attested = Optional.of(A);
        reconcileAt(1, 2);
        statusOfB = statusOfB.withEpochSeen(SECOND).withWritable(false);
        reconcileAt(3);
        assertThat(specOfB.role()).isEqualTo(Role.Primary);
    }

    @Test
    void keepsAnUnreachablePrimaryAsLongAsItServesAndDeliversSnapshots() {
        members.put(A, FencingFixture.member(A, false, true, -60_000));
        reconcileAt(0, 5, 11);
        assertThat(grant.primary()).isEqualTo(A);
        assertThat(status.reason()).contains("the API server of a does not respond");
        reconcileAt(12, 13);
        assertThat(grant.primary()).isEqualTo(B);
    }

    @Test
    void namesTheTargetFromTheRequestForAPodUntilItIsPrimary() {
        reconcileAt(0, 1);
        statusOfB = statusOfB.withEpochSeen(SECOND).withWritable(false);
        reconcileAt(2, 11, 12);
        assertThat(status.workloadMember()).contains(A);

        statusOfB = statusOfB.withHost(VolumeGroupHost.of("n1", "", true, "", Epoch.NONE));
        reconcileAt(13);
        statusOfB = statusOfB.withHost(VolumeGroupHost.NONE);
        reconcileAt(14);
        assertThat(status.primary()).contains(A);
        assertThat(status.workloadMember()).contains(B);

        statusOfB = statusOfB.withEpochSeen(SECOND).withWritable(true);
        reconcileAt(15);
        assertThat(status.primary()).contains(B);
        assertThat(status.target()).isEmpty();
    }

    @Test
    void passesOverAReplicaWhoseStatusIsFromAnEarlierEpoch() {
        grant =
                new Grant(
                        FencingFixture.GROUP,
                        SECOND,
                        A,
                        new Generation(9),
                        new GrantCause.Failover("a"));
        reconcileAt(0, 1);
        assertThat(grant.primary()).isEqualTo(A);
        statusOfB = statusOfB.withEpochSeen(SECOND).withWritable(false);
        reconcileAt(2);
        assertThat(grant.primary()).isEqualTo(B);
    }

    @Test
    void keepsReplacedTermsForOneLeaseAfterThePrimaryConfirmedTheirSuccessor() {
        members.put(A, FencingFixture.member(A, true, true, 0));
        VolumeLease.Entry old = lease(true, C).entries().getFirst();
        var successor = new LeaseTerms(FIRST, 2, A, List.of(), 2);
        lease =
                new VolumeLease(
                        FencingFixture.GROUP,
                        FIRST,
                        A,
                        List.of(old, new VolumeLease.Entry(successor, true)));
        VolumeGroupStatus writing = statusOfB.withEpochSeen(FIRST).withWritable(true);
        specOfA = VolumeGroupFixture.spec(FencingFixture.GROUP, Role.Primary, List.of(), FIRST);

        statusOfA = Optional.of(writing.withLease(new VolumeGroup.LeaseStatus(1, 8, 0, "")));
        reconcileAt(0, 100);
        assertThat(lease.entries()).as("while the primary still uses them").contains(old);

        statusOfA = Optional.of(writing.withLease(new VolumeGroup.LeaseStatus(2, 2, 0, "")));
        reconcileAt(101, 109);
        assertThat(lease.entries())
                .as("until their own duration and the drift have passed")
                .contains(old);

        reconcileAt(110);
        assertThat(lease.entries()).doesNotContain(old);
    }

    @Test
    void aFirstGrantYieldsToThePrimaryThatALostStateGaveTheSameEpoch() {
        grant = new Grant(FencingFixture.GROUP, FIRST, B, Generation.NONE, new GrantCause.First());
        status = ProtectedApplication.Status.EMPTY;
        hasLease = false;
        specOfB = specOfB.withPrimary(Optional.of(A));

        reconcileAt(0, 1, 2, 600);
        assertThat(specOfB.role()).isEqualTo(Role.Secondary);
        assertThat(grant.primary()).isEqualTo(A);

        statusOfB = statusOfB.withEpochSeen(SECOND);
        members.remove(A);
        reconcileAt(601, 602, 1200);
        assertUnverified("the record of its lease was lost");
    }

    @Test
    void leaseSurvivesItsEncoding() {
        assertThat(VolumeLease.read(lease.toDocument(Instant.EPOCH))).isEqualTo(lease);
    }

    private void assertUnverified(String problem) {
        assertThat(specOfB.role()).isNotEqualTo(Role.Primary);
        assertThat(status.phase()).isEqualTo("FencingUnverified");
        assertThat(status.reason())
                .contains(problem)
                .endsWith("portolan dr failover orders -n shop --attest-stopped a");
        assertThat(status.conditions())
                .anyMatch(condition ->
                        condition.type().equals("Fenced")
                                && !condition.isTrue()
                                && condition.reason().equals("FencingUnverified"));
    }

    private static VolumeLease lease(boolean guarded, ClusterName witness) {
        var terms =
                new LeaseTerms(
                        FIRST, 1, A, List.of(new VolumeGroup.Target(witness, "10.0.0.2", 7071)), 8);
        return new VolumeLease(
                FencingFixture.GROUP, FIRST, A, List.of(new VolumeLease.Entry(terms, guarded)));
    }

    private void reconcileAt(int... seconds) {
        for (int second : seconds) {
            Map<ClusterName, VolumeGroup> reports =
                    new HashMap<>(Map.of(B, volumeGroup(specOfB, statusOfB)));
            statusOfA.ifPresent(reported -> reports.put(A, volumeGroup(specOfA, reported)));
            var group =
                    new GroupView(
                            FencingFixture.GROUP,
                            claims,
                            Optional.of(grant),
                            Optional.of(new ObservedLease(lease, new Revision(1)))
                                    .filter(_ -> hasLease),
                            reports.keySet(),
                            reports);
            ReplicationReconciler.Result result =
                    reconciler.reconcile(
                            state,
                            FencingFixture.view(
                                    FencingFixture.policy(1, 8), status, members, group, attested),
                            new ReconcileTime(
                                    FencingFixture.START.plusSeconds(second),
                                    Duration.ofSeconds(second)),
                            new Term(1));
            state = result.state();
            result.effects().forEach(this::execute);
        }
    }

    private static VolumeGroup volumeGroup(VolumeGroup.Spec spec, VolumeGroupStatus reported) {
        return new VolumeGroup(FencingFixture.GROUP.namespace(), "orders-data", spec, reported);
    }

    private void execute(ReplicationEffect effect) {
        if (effect instanceof ReplicationEffect.RaiseEpoch raise) {
            grant =
                    new Grant(
                            raise.group(),
                            raise.expected().next(),
                            raise.primary(),
                            raise.floor(),
                            raise.cause());
        } else if (effect instanceof ReplicationEffect.UpdateLease update) {
            lease = update.lease();
            hasLease = true;
        } else if (effect instanceof ReplicationEffect.ApplySpec apply
                && apply.member().equals(B)) {
            specOfB = apply.spec();
        } else if (effect instanceof ReplicationEffect.UpdateStatus update) {
            status = update.status();
        }
    }
}
