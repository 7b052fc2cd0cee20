package dev.portolan.model.volume;

/**
 * The part of a {@link ReplicationPolicy} that the agents apply to storing and sending generations.
 *
 * @param bytesPerSecond the limit for the transfers to each replica; zero for none
 */
public record MoverSettings(Retention retention, long bytesPerSecond) {
    public static final MoverSettings DEFAULT = new MoverSettings(Retention.DEFAULT, 0);

    public MoverSettings {
        retention = retention == null ? Retention.DEFAULT : retention;
    }
}
