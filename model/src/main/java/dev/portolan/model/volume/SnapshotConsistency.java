package dev.portolan.model.volume;

/** The state in which a snapshot caught its application. */
public enum SnapshotConsistency {
    /** Restoring the snapshot is like restarting after a crash. */
    Crash,
    /** The application had prepared for the snapshot, through its {@link SnapshotHooks}. */
    Application
}
