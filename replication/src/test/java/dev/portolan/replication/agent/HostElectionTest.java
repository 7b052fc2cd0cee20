package dev.portolan.replication.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.HostRequest;
import dev.portolan.model.volume.VolumeGroupHost;
import dev.portolan.model.volume.VolumeGroupStatus;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Instant;
import java.util.Optional;

class HostElectionTest {
    private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");
    private static final HostRequest SELF = new HostRequest("b", "10.0.0.2", 7070, "");

    @ParameterizedTest(name = "host {0}, writer {1}, request {2}, pods {3}, down {4} s: {5}")
    @CsvSource({
        "'', 0,  , false,    , host b",
        "a,  0,  , false,    , nothing",
        "a,  3,  , true,     , host a requested by b",
        "a,  3, b, true,     , nothing",
        "a,  3, b, false,    , host a",
        "a,  3, c, false,    , nothing",
        "a,  3, b, true,  999, nothing",
        "a,  3,  , false, 999, nothing",
        "a,  0, b, true,  299, nothing",
        "a,  0,  , false, 301, host b"
    })
    void theHostFollowsThePodsAndKeepsItsReplicaThroughAShortOutage(
            String host,
            long writer,
            String requester,
            boolean hasPods,
            Long downSeconds,
            String expected) {
        Optional<HostRequest> request =
                Optional.ofNullable(requester)
                        .map(node -> new HostRequest(node, "10.0.0.2", 7070, ""));

        String decision =
                HostElection.decide(
                                status(host, writer, request),
                                SELF,
                                hasPods,
                                Optional.ofNullable(downSeconds).map(NOW::minusSeconds),
                                NOW)
                        .map(next ->
                                "host "
                                        + next.host().node()
                                        + next.host()
                                                .request()
                                                .map(other -> " requested by " + other.node())
                                                .orElse(""))
                        .orElse("nothing");

        assertThat(decision).isEqualTo(expected);
    }

    @Test
    void aWriterOnADeletedNodeIsReplaced() {
        assertThat(
                        HostElection.decide(
                                        status("a", 3, Optional.empty()),
                                        SELF,
                                        false,
                                        Optional.of(MemberVolumeApi.NODE_GONE),
                                        NOW)
                                .map(next -> next.host().node()))
                .contains("b");
    }

    @Test
    void aTakeoverKeepsTheLedgerAndSkipsTheNumbersThatTheLostWriterMayHaveUsed() {
        VolumeGroupStatus next =
                HostElection.decide(
                                status("a", 3, Optional.empty()),
                                SELF,
                                true,
                                Optional.of(MemberVolumeApi.NODE_GONE),
                                NOW)
                        .orElseThrow();

        assertThat(next.epochSeen()).isEqualTo(new Epoch(3));
        assertThat(next.host().writer()).isEqualTo(new Epoch(3));
        assertThat(next.writable()).isFalse();
        assertThat(next.generation()).isEqualTo(Generation.NONE);
        assertThat(next.host().usedGenerations()).isGreaterThan(new Generation(40 + 1_000));
    }

    private static VolumeGroupStatus status(
            String host, long writer, Optional<HostRequest> request) {
        return VolumeGroupStatus.EMPTY
                .withEpochSeen(new Epoch(3))
                .withWritable(true)
                .withGeneration(
                        new Epoch(3),
                        new Generation(40),
                        Optional.of(NOW.minusSeconds(1_000)),
                        true)
                .withHost(
                        VolumeGroupHost.of(host, "10.0.0.1", false, "", new Epoch(writer))
                                .withRequest(request));
    }
}
