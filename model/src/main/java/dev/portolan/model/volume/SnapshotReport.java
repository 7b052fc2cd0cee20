package dev.portolan.model.volume;

/**
 * A primary's report on how it takes snapshots.
 *
 * @param fallback whether it freezes because CSI snapshots failed, or are missing although the
 *     policy asks for them
 * @param reason the reason why it uses no CSI snapshots; empty if it does
 */
public record SnapshotReport(Source source, boolean fallback, String reason) {
    /** The origin of a generation's content. */
    public enum Source {
        Freeze,
        VolumeSnapshot,
        VolumeGroupSnapshot
    }
}
