package dev.portolan.replication.agent;

import dev.portolan.replication.mover.SharedKey;

import java.time.Duration;
import java.util.Optional;

/**
 * Options of a volume agent.
 *
 * @param pollInterval the time between reads of the VolumeGroup objects
 * @param writeMargin the time before lease expiry in which no write may start
 * @param freezeTimeout the time that a write waits for a snapshot before it is denied
 * @param transferTimeout the idle timeout of a transfer
 * @param key the key with which agents authenticate each other; if empty, any client that reaches
 *     the port is trusted
 */
public record VolumeAgentOptions(
        Duration pollInterval,
        Duration writeMargin,
        Duration freezeTimeout,
        Duration transferTimeout,
        Optional<SharedKey> key) {
    public static final VolumeAgentOptions DEFAULTS =
            new VolumeAgentOptions(
                    Duration.ofSeconds(1),
                    Duration.ofMillis(500),
                    Duration.ofSeconds(30),
                    Duration.ofSeconds(20),
                    Optional.empty());

    /** Timings for the demo: the agent polls five times per second. */
    public static final VolumeAgentOptions DEMO =
            new VolumeAgentOptions(
                    Duration.ofMillis(200),
                    Duration.ofMillis(200),
                    Duration.ofSeconds(10),
                    Duration.ofSeconds(5),
                    Optional.empty());

    public VolumeAgentOptions withKey(SharedKey newKey) {
        return new VolumeAgentOptions(
                pollInterval, writeMargin, freezeTimeout, transferTimeout, Optional.of(newKey));
    }
}
