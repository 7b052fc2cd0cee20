package dev.portolan.model.volume;

/** A policy's choice of how a primary takes snapshots. Freezing is the fallback of the others. */
public enum SnapshotMethod {
    /** Uses CSI snapshots if the member has them and the interval is at least a minute. */
    Auto,
    /** Uses CSI snapshots at any interval, and reports it if the member has none. */
    CSI,
    /** Freezes the pods, and reads their volumes directly. */
    Freeze
}
