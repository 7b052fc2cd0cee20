package dev.portolan.replication.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.fixture.VolumeGroupFixture;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroupStatus;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Optional;

/** Tests a witness's vote on a request of the member "a" for epoch 5. */
class WitnessVoteTest {
    private static final GroupName GROUP = GroupName.parse("shop/eu-db/data");

    @ParameterizedTest
    @CsvSource({
        "5, 5, a, Granted",
        "4, 4, b, Granted",
        "6, 5, b, Superseded",
        "5, 6, a, Superseded",
        "5, 5, b, Refused"
    })
    void grantsOnlyIfItKnowsNoOtherPrimarySince(
            long specEpoch, long epochSeen, String primary, String vote) {
        assertThat(voteWith(GROUP, specEpoch, epochSeen, primary).getClass().getSimpleName())
                .isEqualTo(vote);
    }

    @Test
    void refusesWithoutAVolumeGroupOfThatGroup() {
        assertThat(WitnessVote.cast(Optional.empty(), GROUP, new ClusterName("a"), new Epoch(5)))
                .isInstanceOf(WitnessVote.Refused.class);
        assertThat(voteWith(GroupName.parse("shop/eu/db-data"), 5, 5, "a"))
                .isInstanceOf(WitnessVote.Refused.class);
    }

    private static WitnessVote voteWith(
            GroupName storedGroup, long specEpoch, long epochSeen, String primary) {
        var stored =
                new VolumeGroup(
                        GROUP.namespace(),
                        VolumeGroup.objectName(storedGroup),
                        VolumeGroupFixture.spec(
                                        storedGroup,
                                        VolumeGroup.Role.Secondary,
                                        List.of(),
                                        new Epoch(specEpoch))
                                .withPrimary(Optional.of(new ClusterName(primary))),
                        VolumeGroupStatus.EMPTY
                                .withEpochSeen(new Epoch(epochSeen))
                                .withWritable(false));
        return WitnessVote.cast(Optional.of(stored), GROUP, new ClusterName("a"), new Epoch(5));
    }
}
