package dev.portolan.model.volume;

/**
 * The part of a {@link ReplicationPolicy} that the agents apply to storing and sending generations.
 *
 * @param bytesPerSecond the limit for the transfers to each replica; zero for none
 */
public record MoverSettings(
        Retention retention, long bytesPerSecond, SnapshotMethod snapshotMethod) {
    public static final MoverSettings DEFAULT =
            new MoverSettings(Retention.DEFAULT, 0, SnapshotMethod.Auto);

    public MoverSettings {
        retention = retention == null ? Retention.DEFAULT : retention;
        snapshotMethod = snapshotMethod == null ? SnapshotMethod.Auto : snapshotMethod;
    }
}
