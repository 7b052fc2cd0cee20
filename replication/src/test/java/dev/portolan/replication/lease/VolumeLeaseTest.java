package dev.portolan.replication.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.LeaseTerms;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Checks for which failovers the recorded terms prove that an RPO was enforced. */
class VolumeLeaseTest {
    private static final Epoch EPOCH = new Epoch(3);
    private static final ClusterName FRA = new ClusterName("fra");
    private static final ClusterName LON = new ClusterName("lon");
    private static final Instant SNAPSHOT = Instant.EPOCH.plusSeconds(100);

    @Test
    void theTermsSinceTheLastPermittedWriteMustAllCoverTheReplica() {
        assertThat(rpo(entry(LON, 90), entry(LON, -1))).contains(5L);
        assertThat(rpo(entry(FRA, 10), entry(LON, 104))).contains(5L);

        assertThat(rpo(entry(LON, -1))).as("never confirmed").isEmpty();
        assertThat(rpo(entry(FRA, 10), entry(LON, 106))).as("confirmed too late").isEmpty();
        assertThat(rpo(entry(LON, 90), entry(FRA, -1)))
                .as("the replica may have been dropped")
                .isEmpty();
        assertThat(
                        rpo(
                                new VolumeLease.Entry(
                                        entry(LON, 90).terms(), false, Optional.of(Instant.EPOCH))))
                .as("a pod lacks its gate")
                .isEmpty();
    }

    private static Optional<Long> rpo(VolumeLease.Entry... entries) {
        return new VolumeLease(GroupName.parse("shop/db/data"), EPOCH, FRA, List.of(entries))
                .enforcedRpo(EPOCH, LON, SNAPSHOT);
    }

    private static VolumeLease.Entry entry(ClusterName replica, long confirmedSecond) {
        return new VolumeLease.Entry(
                new LeaseTerms(
                        EPOCH,
                        1,
                        FRA,
                        List.of(),
                        30,
                        Optional.of(new LeaseTerms.EnforcedRpo(5, List.of(replica)))),
                true,
                Optional.of(Instant.ofEpochSecond(confirmedSecond))
                        .filter(_ -> confirmedSecond >= 0));
    }
}
