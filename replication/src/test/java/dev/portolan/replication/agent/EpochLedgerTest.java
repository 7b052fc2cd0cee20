package dev.portolan.replication.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroup.Role;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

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
        assertThat(primary.nextAction(Optional.empty())).isInstanceOf(AgentAction.Wait.class);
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
        EpochLedger writer = INITIAL.applySpec(spec(Role.Primary, 1)).markAsWriter();
        WriteFence fence =
                WriteFence.closed(writer)
                        .withRenewal(
                                new WriteFence.Lease(
                                        new Epoch(1), 1_000, wall, Duration.ofSeconds(4)));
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

    @Test
    void leaseOfAnotherEpochDoesNotPermitWrites() {
        EpochLedger writer = INITIAL.applySpec(spec(Role.Primary, 2)).markAsWriter();
        WriteFence fence =
                WriteFence.closed(writer)
                        .withRenewal(
                                new WriteFence.Lease(
                                        new Epoch(1), 0, Instant.EPOCH, Duration.ofSeconds(4)));
        assertThat(fence.denialReason(0, Instant.EPOCH, NO_MARGIN)).isPresent();
    }

    @Test
    void survivesJsonRoundTrip() {
        EpochLedger ledger =
                INITIAL.applySpec(spec(Role.Primary, 3))
                        .markAsWriter()
                        .withStepDown(new Generation(9));
        assertThat(
                        Json.read(
                                Document.parse(Json.document(ledger).toBytes()).node(),
                                EpochLedger.class))
                .isEqualTo(ledger);
    }

    private static VolumeGroup.Spec spec(Role role, long epoch) {
        return VolumeGroup.Spec.of(
                GroupName.parse("shop/orders/data"),
                role,
                List.of("data-orders-0"),
                new Epoch(epoch));
    }
}
