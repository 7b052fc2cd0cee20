package dev.portolan.replication.agent;

import dev.portolan.replication.mover.PeerTls;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.time.Duration;

/**
 * Options of a volume agent.
 *
 * @param pollInterval the time between reads of the cached VolumeGroup objects
 * @param writeMargin the time before lease expiry in which no write may start
 * @param freezeTimeout the time that a write waits for a snapshot before it is denied
 * @param transferTimeout the idle timeout of a transfer
 * @param tls the credentials with which this member's agents authenticate to their peers
 */
@RecordBuilder
public record VolumeAgentOptions(
        Duration pollInterval,
        Duration writeMargin,
        Duration freezeTimeout,
        Duration transferTimeout,
        PeerTls tls)
        implements VolumeAgentOptionsBuilder.With {
    public static VolumeAgentOptions defaults(PeerTls tls) {
        return new VolumeAgentOptions(
                Duration.ofMillis(300),
                Duration.ofMillis(500),
                Duration.ofSeconds(30),
                Duration.ofSeconds(20),
                tls);
    }

    /** Returns the timings for the demo: the agent polls five times per second. */
    public static VolumeAgentOptions demo(PeerTls tls) {
        return new VolumeAgentOptions(
                Duration.ofMillis(200),
                Duration.ofMillis(200),
                Duration.ofSeconds(10),
                Duration.ofSeconds(5),
                tls);
    }
}
