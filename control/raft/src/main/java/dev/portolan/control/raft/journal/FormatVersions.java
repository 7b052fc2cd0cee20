package dev.portolan.control.raft.journal;

/** The version check that keeps a node from using files written by a newer release. */
final class FormatVersions {
    private FormatVersions() {}

    /**
     * Throws {@link IllegalStateException} if this release cannot read the given format version.
     */
    static void checkSupported(String fileName, int version, int maxVersion) {
        if (version < 1 || version > maxVersion) {
            throw new IllegalStateException(
                    fileName
                            + " has format "
                            + version
                            + ", this version reads up to "
                            + maxVersion
                            + ": start the version that wrote it, or a newer one");
        }
    }
}
