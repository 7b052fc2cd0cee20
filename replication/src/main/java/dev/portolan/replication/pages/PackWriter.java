package dev.portolan.replication.pages;

import com.google.common.util.concurrent.Uninterruptibles;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * Writes one {@link Pack} under a temporary name, and seals it in the background: a pack gets its
 * final name only after its fsync. The {@link PageStore}'s lock guards all but the waiting.
 */
final class PackWriter {
    static final String UNSEALED_SUFFIX = ".unsealed";

    /** A sealed pack is backdated, so that an edit changes its time however coarse the clock is. */
    private static final long BACKDATE_MILLIS = 10_000;

    private final Path target;
    private final Path unsealed;
    private final Pack pack;
    private final PackTable table = new PackTable();
    private final FileChannel file;
    private final ByteBuffer buffer;
    private final FutureTask<Pack> sealing = new FutureTask<>(this::syncAndPublish);

    /** Creates the file. The writer uses {@code buffer} until {@link #seal} returns. */
    PackWriter(Path target, ByteBuffer buffer) throws IOException {
        this.target = target;
        this.buffer = buffer.clear();
        unsealed = target.resolveSibling(target.getFileName() + UNSEALED_SUFFIX);
        pack = new Pack(unsealed);
        file = FileChannel.open(unsealed, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    }

    Pack pack() {
        return pack;
    }

    /** Appends a page without consuming it. */
    void append(PageDigest digest, ByteBuffer page) throws IOException {
        if (buffer.remaining() < page.remaining()) {
            flush();
        }
        buffer.put(page.duplicate());
        pack.verified.set(table.count());
        table.append(digest, page.remaining());
    }

    boolean isFull() {
        return pack.dataBytes() >= Pack.TARGET_BYTES || pack.count() == Pack.MAX_PAGES;
    }

    /** Makes the appended pages readable from the file. */
    void flush() throws IOException {
        write(buffer.flip());
        buffer.clear();
    }

    private void write(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            file.write(bytes);
        }
    }

    void seal() throws IOException {
        flush();
        write(table.encode());
        Thread.ofPlatform().daemon().name("pack-sync").start(sealing);
    }

    private Pack syncAndPublish() throws IOException {
        try (file) {
            long written = Files.getLastModifiedTime(unsealed).toMillis();
            Files.setLastModifiedTime(unsealed, FileTime.fromMillis(written - BACKDATE_MILLIS));
            file.force(true);
        }
        pack.publish(target);
        return pack;
    }

    /** Waits until the pack is synced and renamed. The caller still has to sync the directory. */
    void awaitSealed() throws IOException {
        try {
            Uninterruptibles.getUninterruptibly(sealing);
        } catch (ExecutionException e) {
            throw new IOException("cannot sync " + target + ": " + e.getCause(), e);
        }
    }

    /** Closes and deletes the file after a failure. */
    void abandon() throws IOException {
        try (file) {
            pack.delete();
        }
    }
}
