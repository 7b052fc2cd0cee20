package dev.portolan.replication.linux;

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

    private static final long serialVersionUID = 1L;

    ErrnoException(String operation, String path, int errno) {
        super("cannot " + operation + " " + path + ": " + SystemCall.describe(errno));
    }
}
