package dev.portolan.replication.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeGroup.Role;
import dev.portolan.replication.generation.GenerationId;
import dev.portolan.replication.mover.TransferHello;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that a member accepts a volume snapshot (generation) only as a secondary, and only from
 * the primary of its current epoch (fencing token). Otherwise a deposed primary could replace newer
 * data.
 */
class TransferAdmissionTest {
    private static final GroupName GROUP = new GroupName(new Namespace("shop"), "orders", "data");
    private static final ClusterName SELF = new ClusterName("ams");
    private static final ClusterName PRIMARY = new ClusterName("fra");

    @Test
    void secondaryAcceptsTransferFromPrimaryOfItsEpoch() {
        assertThat(admission(Role.Secondary, 0, 40).rejectionReason(hello(5, PRIMARY, 41)))
                .isEmpty();
    }

    @Test
    void rejectsOlderAndNewerEpochs() {
        TransferAdmission admission = admission(Role.Secondary, 0, 40);
        assertThat(admission.rejectionReason(hello(4, PRIMARY, 41)))
                .contains("epoch 4 is stale: ams has seen epoch 5");
        assertThat(admission.rejectionReason(hello(6, PRIMARY, 41)))
                .contains("ams has not seen epoch 6 yet");
    }

    @Test
    void rejectsSenderThatIsNotThePrimary() {
        assertThat(
                        admission(Role.Secondary, 0, 40)
                                .rejectionReason(hello(5, new ClusterName("dub"), 41)))
                .contains("dub is not the primary of epoch 5");
    }

    @Test
    void rejectsTransfersWhilePrimaryOrHoldingUnpreservedWrites() {
        assertThat(admission(Role.Primary, 0, 40).rejectionReason(hello(5, PRIMARY, 41)))
                .contains("ams is not a secondary in epoch 5");
        assertThat(admission(Role.Secondary, 4, 40).rejectionReason(hello(5, PRIMARY, 41)))
                .contains("ams has not yet preserved its own unreplicated writes");
    }

    @Test
    void rejectsGenerationOlderThanTheNewestStored() {
        assertThat(admission(Role.Secondary, 0, 42).rejectionReason(hello(5, PRIMARY, 41)))
                .contains("ams already has the newer generation e5-g42");
    }

    /**
     * Returns the rules of a receiver in epoch 5.
     *
     * @param writerEpoch the epoch of its own writes that it has yet to save, or 0 if there are
     *     none
     */
    private static TransferAdmission admission(Role role, long writerEpoch, long newestGeneration) {
        return new TransferAdmission(
                SELF,
                new EpochLedger(
                        GROUP.toString(),
                        new Namespace("shop"),
                        List.of(),
                        new Epoch(5),
                        Optional.of(PRIMARY),
                        Optional.of(role),
                        new Epoch(writerEpoch),
                        Map.of(),
                        Optional.empty(),
                        Optional.empty()),
                Optional.of(PRIMARY),
                Optional.of(new GenerationId(new Epoch(5), new Generation(newestGeneration))));
    }

    private static TransferHello hello(long epoch, ClusterName sender, long number) {
        return new TransferHello(
                GROUP,
                new Epoch(epoch),
                sender,
                new GenerationId(new Epoch(epoch), new Generation(number)));
    }

    @Test
    void acceptsAFormerHostsGenerationsOnlyIfTheyAreKnownToBeHistory() {
        TransferAdmission admission = admission(Role.Primary, 5, 42);
        var kept = new GenerationId(new Epoch(4), new Generation(40));

        assertThat(admission.historyRejectionReason(hello(5, SELF, 7), List.of())).isEmpty();
        assertThat(admission.historyRejectionReason(hello(4, SELF, 39), List.of(kept))).isEmpty();
        assertThat(
                        admission.historyRejectionReason(
                                hello(4, SELF, 41),
                                List.of(kept, admission.newest().orElseThrow())))
                .contains("e4-g41 may not be part of the history of epoch 5");
    }
}
