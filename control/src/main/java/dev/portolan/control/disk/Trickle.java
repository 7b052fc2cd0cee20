package dev.portolan.control.disk;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A writer for large files that syncs after every 2 MiB. A single fsync at the end would stall other fsyncs on the same disk, by about 250 ms per gigabyte. Not thread-safe.
 */
public final class Trickle {
    private static final long PART = 2 * 1024 * 1024;

    private final DiskFile file;
    private long unforced;

    public Trickle(DiskFile file) {
        this.file = file;
    }

    /**
 * Writes all remaining bytes at {@code position}. The caller must sync the file after the last write.
 */
    public void write(ByteBuffer bytes, long position) throws IOException {
        unforced += bytes.remaining();
        file.write(bytes, position);
        if (unforced >= PART) {
            file.force();
            unforced = 0;
        }
    }
}
