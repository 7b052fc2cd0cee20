package dev.portolan.control.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Locale;

/**
 * Fail-stop handling of disk errors: stops the process with a message that tells the operator what to do. There is no retry, because a disk's content is unknown after an I/O error even if later calls succeed. Thread-safe.
 */
public final class DiskFailure {
    private static final long MEBIBYTE = 1024 * 1024;

    private final Disk disk;
    private final FatalHandler fatal;
    private volatile boolean isStopped;

    public DiskFailure(Disk disk, FatalHandler fatal) {
        this.disk = disk;
        this.fatal = fatal;
    }

    /**
 * Marks the disk as failed and calls the fatal handler.
 * @param what the failed operation, which starts the message
 * @return an exception for the caller to throw, in case the process does not exit immediately
 */
    public UncheckedIOException stop(String what, IOException cause) {
        isStopped = true;
        fatal.stop(what + ": " + advice(cause), cause);
        return new UncheckedIOException(what, cause);
    }

    /**
 * Throws {@link IllegalStateException} if the disk has failed before.
 */
    public void check() {
        if (isStopped) {
            throw new IllegalStateException(disk.describe("") + " has failed before");
        }
    }

    /**
 * Describes the cause and the remedy.
 */
    private String advice(IOException cause) {
        String folder = disk.describe("");
        String reason = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        return isFull(reason)
                ? "%s. %s is left for %s: free some space, then restart this node"
                        .formatted(reason, free(), folder)
                : ("%s. The content of %s is now unknown: check the system log for disk errors, and restart this node once the disk is healthy")
                        .formatted(reason, folder);
    }

    private String free() {
        try {
            return disk.free() / MEBIBYTE + " MiB";
        } catch (IOException e) {
            return "Little";
        }
    }

    /**
 * Matches on the message, because Java has no exception type for ENOSPC or EDQUOT.
 */
    private static boolean isFull(String reason) {
        String words = reason.toLowerCase(Locale.ROOT);
        return words.contains("no space left") || words.contains("quota exceeded");
    }
}
