package dev.portolan.propagation.pause;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Ticker;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ControlState.Blocker.Reason;
import dev.portolan.model.cluster.FederationKey;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Random;

final class LeaseSightingsTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final LeaderLease LEASE =
            new LeaderLease(Document.parse("{\"spec\": {\"leaseDurationSeconds\": 30}}"));

    private Duration now = Duration.ZERO;
    private final Ticker ticker =
            new Ticker() {
                @Override
                public long read() {
                    return now.toNanos();
                }
            };
    private final LeaseSightings sightings = new LeaseSightings(ticker, Duration.ofSeconds(30));

    @Test
    void aFailedReadStopsTheClockWithoutResettingIt() {
        assertThat(readAt(0)).contains(Reason.LeaseNotExpired);
        assertThat(readAt(20)).contains(Reason.LeaseNotExpired);
        sightings.recordFailure(FRA);
        assertThat(sightings.objectionOf(FRA)).contains(Reason.Silent);
        assertThat(readAt(40)).contains(Reason.LeaseNotExpired);
        assertThat(readAt(50)).isEmpty();
        sightings.recordFailure(FRA);
        assertThat(readAt(52)).isEmpty();
    }

    @Test
    void aMemberCannotMakeItsLeaseTheNewest() {
        var key =
                new FederationKey(
                        Optional.of(
                                new SecretData(
                                        FederationKey.newSecret(new Random(1), Instant.EPOCH))));
        Document renewed = LEASE.renewal(FRA, key, Instant.ofEpochSecond(1, 123_456_789));
        Document forged =
                renewed.edit(root ->
                        root.withObject("/spec").put("renewTime", "2999-01-01T00:00:00.000000Z"));

        assertThat(LeaderLease.verified(Optional.of(renewed), FRA, key)).isPresent();
        assertThat(LeaderLease.verified(Optional.of(forged), FRA, key)).isEmpty();
    }

    private Optional<Reason> readAt(int second) {
        now = Duration.ofSeconds(second);
        sightings.record(FRA, Optional.of(LEASE));
        return sightings.objectionOf(FRA);
    }
}
