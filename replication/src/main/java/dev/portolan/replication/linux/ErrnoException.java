package dev.portolan.replication.linux;

import com.google.common.base.Throwables;

import java.io.IOException;

/** A failed system call. */
public final class ErrnoException extends IOException {
    static final int EPERM = 1;
    static final int ENOENT = 2;
    static final int EINTR = 4;
    static final int ENXIO = 6;
    static final int EAGAIN = 11;
    static final int ENOSYS = 38;
    static final int ENODATA = 61;
    static final int EOPNOTSUPP = 95;
    static final int ESTALE = 116;

    private static final int ENOSPC = 28;
    private static final int EDQUOT = 122;

    private final int errno;

    ErrnoException(String operation, String path, int errno) {
        super("cannot " + operation + " " + path + ": " + SystemCall.describe(errno));
        this.errno = errno;
    }

    /** Returns true if a failure was caused by a full file system or quota. */
    public static boolean isOutOfSpace(IOException failure) {
        return Throwables.getCausalChain(failure).stream()
                .anyMatch(cause ->
                        cause instanceof ErrnoException call
                                && (call.errno == ENOSPC || call.errno == EDQUOT));
    }
}
