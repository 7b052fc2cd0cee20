package dev.portolan.control.journal;

import dev.portolan.control.disk.Disk;
import dev.portolan.control.disk.DiskFile;
import dev.portolan.control.disk.Trickle;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The journal's next segment file, created in the background. The file is zero-filled and its directory entry is synced, so its space is reserved and appends do not have to extend it.
 */
final class NextFile implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NextFile.class);

    /**
 * A disk that takes longer to allocate a segment is treated as failed.
 */
    private static final long PATIENCE_SECONDS = 60;

    private final Disk disk;
    private final String name;
    private final int size;
    private final FutureTask<DiskFile> file = new FutureTask<>(this::make);

    NextFile(Disk disk, String name, int size, Executor background) {
        this.disk = disk;
        this.name = name;
        this.size = size;
        background.execute(file);
    }

    String name() {
        return name;
    }

    int size() {
        return size;
    }

    /**
 * Waits for the file and returns it. Retries once if the background allocation failed.
 */
    DiskFile take() throws IOException {
        try {
            return await();
        } catch (ExecutionException e) {
            LOG.warn("file={} made=false cause=\"{}\"", disk.describe(name), e.getMessage());
            return make();
        }
    }

    private DiskFile await() throws IOException, ExecutionException {
        try {
            return file.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new IOException(name + " was not allocated within " + PATIENCE_SECONDS + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while allocating " + name, e);
        }
    }

    private DiskFile make() throws IOException {
        DiskFile made = disk.create(name);
        try {
            Zeros.write(new Trickle(made)::write, 0, size);
            made.force();
            disk.forceNames();
            return made;
        } catch (IOException | RuntimeException e) {
            made.close();
            // A partial file would only waste space on a disk that may be full.
            disk.delete(name);
            throw e;
        }
    }

    /**
 * Closes the file if the journal shuts down without using it.
 */
    @Override
    public void close() throws IOException {
        try {
            await().close();
        } catch (ExecutionException e) {
            LOG.debug("file={} made=false cause=\"{}\"", disk.describe(name), e.getMessage());
        }
    }
}
