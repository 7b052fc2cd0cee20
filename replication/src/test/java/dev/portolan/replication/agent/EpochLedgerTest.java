package dev.portolan.replication.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.fixture.VolumeGroupFixture;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.LeaseTerms;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroup.Role;
import dev.portolan.replication.lease.WitnessVote;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tests the rules that keep two member clusters from writing the same replicated volumes. A member
 * writes only as the primary of the highest epoch (fencing token) that it has seen, and only under
 * a valid lease.
 *
 * <p>The first primary and a re-appointed one keep their volumes ("in place"); any other restores a
 * snapshot (generation) first. A deposed primary saves its unreplicated writes (divergence).
 */
class EpochLedgerTest {
    private static final EpochLedger INITIAL =
            EpochLedger.initial("shop/orders/data", new Namespace("shop"));
    private static final Duration NO_MARGIN = Duration.ZERO;

    @Test
    void firstPrimaryIsPromotedInPlace() {
        EpochLedger primary = INITIAL.applySpec(spec(Role.Primary, 1));
        assertThat(primary.nextAction(Optional.empty()))
                .isEqualTo(new AgentAction.PromoteInPlace());
        assertThat(primary.markAsWriter().nextAction(Optional.empty()))
                .isEqualTo(new AgentAction.ServeAsPrimary());
    }

    @Test
    void laterPrimaryRestoresAGenerationFirst() {
        EpochLedger primary = INITIAL.applySpec(spec(Role.Primary, 4));
        assertThat(primary.nextAction(Optional.of(new Generation(41))))
                .isEqualTo(new AgentAction.PromoteFromSnapshot(new Generation(41)));
        assertThat(primary.nextAction(Optional.empty()))
                .isInstanceOf(AgentAction.PromoteInPlace.class);
    }

    @Test
    void ignoresSpecWithStaleEpoch() {
        EpochLedger secondary = INITIAL.applySpec(spec(Role.Secondary, 6));
        assertThat(secondary.applySpec(spec(Role.Primary, 5))).isSameAs(secondary);
    }

    @Test
    void stepDownIsIrrevocableWithinAnEpoch() {
        EpochLedger writer = INITIAL.applySpec(spec(Role.Primary, 1)).markAsWriter();
        EpochLedger stopped = writer.applySpec(spec(Role.Secondary, 1));
        assertThat(stopped.nextAction(Optional.empty())).isEqualTo(new AgentAction.StepDown());
        assertThat(stopped.applySpec(spec(Role.Primary, 1)).isWriter()).isFalse();
        assertThat(stopped.applySpec(spec(Role.Primary, 2)).nextAction(Optional.empty()))
                .isEqualTo(new AgentAction.PromoteInPlace());
    }

    @Test
    void deposedPrimaryPreservesDivergenceBeforeBecomingSecondary() {
        EpochLedger writer = INITIAL.applySpec(spec(Role.Primary, 1)).markAsWriter();
        EpochLedger deposed = writer.applySpec(spec(Role.Secondary, 2));
        assertThat(deposed.nextAction(Optional.empty()))
                .isEqualTo(new AgentAction.PreserveDivergence(new Epoch(1)));
        assertThat(deposed.clearWriter().nextAction(Optional.empty()))
                .isEqualTo(new AgentAction.ServeAsSecondary());
    }

    @Test
    void newerLeaseEpochStopsWrites() {
        EpochLedger writer = INITIAL.applySpec(spec(Role.Primary, 1)).markAsWriter();
        assertThat(writer.supersededBy(new Epoch(2)).isWriter()).isFalse();
        assertThat(writer.supersededBy(new Epoch(1))).isSameAs(writer);
    }

    @Test
    void leaseExpiresByWhicheverClockAdvancedFurther() {
        Instant wall = Instant.parse("2026-01-01T00:00:00Z");
        WriteFence fence =
                primaryWith()
                        .withControlRequestIfDue(7, new LeaseVotes.Moment(1_000, wall))
                        .withControlVote(primarySpec(1, 7));
        long nanosPerSecond = 1_000_000_000L;
        assertThat(fence.denialReason(1_000 + 3 * nanosPerSecond, wall.plusSeconds(3), NO_MARGIN))
                .isEmpty();
        assertThat(fence.denialReason(1_000 + 4 * nanosPerSecond, wall.plusSeconds(3), NO_MARGIN))
                .hasValueSatisfying(reason -> assertThat(reason).contains("4000 ms ago"));
        assertThat(fence.denialReason(1_000 + nanosPerSecond, wall.plusSeconds(60), NO_MARGIN))
                .as("suspended for a minute")
                .isPresent();
        assertThat(
                        fence.denialReason(
                                1_000 + 3 * nanosPerSecond,
                                wall.plusSeconds(3),
                                Duration.ofMillis(1_500)))
                .as("within the margin")
                .isPresent();
    }

    @ParameterizedTest
    @CsvSource({
        "b, b, true",
        "b, c, false",
        "b c, b, false",
        "b c, b c, true",
        "b c, b control, true",
        "b c, control, false",
        "b c d, b b, false",
        "b c d, c d, true"
    })
    void renewalNeedsAMajorityOfTheVoters(String witnesses, String voters, boolean renewed) {
        WriteFence fence = primaryWith(witnesses.split(" ", -1));
        for (String voter : voters.split(" ", -1)) {
            fence =
                    voter.equals("control")
                            ? fence.withControlRequestIfDue(7, at(0))
                                    .withControlVote(primarySpec(1, 7))
                            : granted(fence, voter, 1, 0);
        }
        assertThat(fence.lease().isPresent()).isEqualTo(renewed);
    }

    @Test
    void theControlClusterIsAskedOnlyWhileAWitnessIsLate() {
        WriteFence fence = granted(granted(primaryWith("b", "c"), "b", 1, 0), "c", 1, 0);
        long late = fence.terms().orElseThrow().duration().toNanos() / 4;
        assertThat(fence.withControlRequestIfDue(7, at(late - 1)).leaseStatus("").request())
                .isZero();

        WriteFence withoutC = granted(fence, "b", 1, late).withControlRequestIfDue(7, at(late));
        assertThat(withoutC.leaseStatus("").request()).isEqualTo(7);
        assertThat(
                        granted(withoutC, "b", 1, 2 * late)
                                .withControlVote(primarySpec(1, 7))
                                .lease()
                                .orElseThrow()
                                .startNanos())
                .isEqualTo(late);
    }

    @Test
    void leaseStartsWithTheOldestVoteOfTheMajority() {
        WriteFence fence =
                granted(
                        granted(granted(primaryWith("b", "c", "d"), "b", 1, 10), "c", 1, 30),
                        "d",
                        1,
                        20);
        assertThat(fence.lease().orElseThrow().startNanos()).isEqualTo(20);
    }

    @Test
    void ignoresVotesOfAnotherEpochOrProcess() {
        assertThat(granted(primaryWith("b"), "b", 2, 0).lease()).isEmpty();
        assertThat(
                        primaryWith()
                                .withControlRequestIfDue(7, at(0))
                                .withControlVote(primarySpec(1, 8))
                                .lease())
                .isEmpty();
    }

    @Test
    void aWitnessCannotClaimAnEpochThatTheLogCouldNeverReach() {
        var claim = new WitnessVote.Superseded(new Epoch(1).horizon().next());

        assertThat(
                        granted(primaryWith("b"), "b", 1, 0)
                                .withWitnessVote(new ClusterName("b"), new Epoch(1), at(1), claim)
                                .lease())
                .isPresent();
    }

    @Test
    void laterEpochAtAWitnessEndsTheLeaseForGood() {
        WriteFence deposed =
                granted(primaryWith("b"), "b", 1, 0)
                        .withWitnessVote(
                                new ClusterName("b"),
                                new Epoch(1),
                                at(1),
                                new WitnessVote.Superseded(new Epoch(2)));
        assertThat(deposed.lease()).isEmpty();
        assertThat(granted(deposed, "b", 1, 2).lease()).isEmpty();
    }

    @Test
    void delayedSpecsUndoNeitherTermsNorPromotion() {
        EpochLedger primary = INITIAL.applySpec(primarySpec(5, 0, "b"));
        assertThat(primary.applySpec(primarySpec(4, 0, "c"))).isEqualTo(primary);
        assertThat(primary.applySpec(spec(Role.Candidate, 1))).isEqualTo(primary);
    }

    private static WriteFence granted(
            WriteFence fence, String witness, long epoch, long askedNanos) {
        return fence.withWitnessVote(
                new ClusterName(witness),
                new Epoch(epoch),
                at(askedNanos),
                new WitnessVote.Granted());
    }

    private static LeaseVotes.Moment at(long nanos) {
        return new LeaseVotes.Moment(nanos, Instant.EPOCH);
    }

    private static WriteFence primaryWith(String... witnesses) {
        return WriteFence.closed(INITIAL.applySpec(primarySpec(1, 0, witnesses)).markAsWriter());
    }

    private static VolumeGroup.Spec primarySpec(
            long version, long controlVote, String... witnesses) {
        List<VolumeGroup.Target> targets =
                Stream.of(witnesses)
                        .map(name -> new VolumeGroup.Target(new ClusterName(name), name, 7071))
                        .toList();
        return spec(Role.Primary, 1)
                .withLease(
                        Optional.of(
                                new LeaseTerms(
                                        new Epoch(1), version, new ClusterName("a"), targets, 4)))
                .withRenewed(controlVote);
    }

    @Test
    void survivesJsonRoundTrip() {
        EpochLedger ledger =
                INITIAL.applySpec(primarySpec(3, 0, "b"))
                        .markAsWriter()
                        .withStepDown(new Generation(9));
        assertThat(
                        Json.read(
                                Document.parse(Json.document(ledger).toBytes()).node(),
                                EpochLedger.class))
                .isEqualTo(ledger);
    }

    private static VolumeGroup.Spec spec(Role role, long epoch) {
        return VolumeGroupFixture.spec(
                GroupName.parse("shop/orders/data"),
                role,
                List.of("data-orders-0"),
                new Epoch(epoch));
    }
}
