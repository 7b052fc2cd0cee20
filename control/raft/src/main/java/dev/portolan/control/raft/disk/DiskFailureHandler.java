package dev.portolan.control.raft.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Locale;

/**
 * Fail-stop handling of disk errors: stops the process with a message that tells the operator what
 * to do. There is no retry, because a disk's content is unknown after an I/O error even if later
 * calls succeed. Thread-safe.
 */
public final class DiskFailureHandler {
    private static final long MEBIBYTE = 1024 * 1024;

    private final Disk disk;
    private final FatalHandler fatalHandler;
    private volatile boolean hasFailed;

    public DiskFailureHandler(Disk disk, FatalHandler fatalHandler) {
        this.disk = disk;
        this.fatalHandler = fatalHandler;
    }

    /**
     * Marks the disk as failed and calls the fatal handler.
     *
     * @param description the failed operation, which starts the message
     * @return an exception for the caller to throw, in case the process does not exit immediately
     */
    public UncheckedIOException stop(String description, IOException cause) {
        hasFailed = true;
        fatalHandler.stop(description + ": " + advice(cause), cause);
        return new UncheckedIOException(description, cause);
    }

    /** Throws {@link IllegalStateException} if the disk has failed before. */
    public void checkNotFailed() {
        if (hasFailed) {
            throw new IllegalStateException(disk.describe("") + " has failed before");
        }
    }

    /** Describes the cause and the remedy. */
    private String advice(IOException cause) {
        String directory = disk.describe("");
        String reason = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        return isDiskFull(reason)
                ? "%s. %s is left for %s: free some space, then restart this node"
                        .formatted(reason, describeFreeSpace(), directory)
                : ("%s. The content of %s is now unknown: check the system log for disk errors, and"
                                + " restart this node once the disk is healthy")
                        .formatted(reason, directory);
    }

    private String describeFreeSpace() {
        try {
            return disk.freeBytes() / MEBIBYTE + " MiB";
        } catch (IOException e) {
            return "Little";
        }
    }

    /** Matches on the message, because Java has no exception type for ENOSPC or EDQUOT. */
    private static boolean isDiskFull(String reason) {
        String lowerCase = reason.toLowerCase(Locale.ROOT);
        return lowerCase.contains("no space left") || lowerCase.contains("quota exceeded");
    }
}
