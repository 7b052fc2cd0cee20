package dev.portolan.control.journal;

/**
 * The version check that keeps a node from using files written by a newer release.
 */
final class Formats {
    private Formats() {}

    /**
 * Throws {@link IllegalStateException} if this release cannot read the given format version.
 */
    static void check(String where, int found, int newest) {
        if (found < 1 || found > newest) {
            throw new IllegalStateException(
                    where
                            + " has format "
                            + found
                            + ", this version reads up to "
                            + newest
                            + ": start the version that wrote it, or a newer one");
        }
    }
}
