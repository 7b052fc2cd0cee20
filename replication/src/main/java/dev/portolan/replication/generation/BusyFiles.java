package dev.portolan.replication.generation;

import dev.portolan.replication.linux.OpenFile;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The open files that a pre-copy has left to the final pass, which clones them. A reflink first
 * writes its file's dirty pages, so this class does as much of that as it can before the pause. Not
 * thread-safe.
 */
final class BusyFiles implements AutoCloseable {
    private static final int MAX_FLUSHES = 5;

    /** The writers dirty few pages during a flush that is this short. */
    private static final Duration SHORT_FLUSH = Duration.ofMillis(20);

    private final List<OpenFile> files = new ArrayList<>();

    boolean isFull() {
        return files.size() == FileClones.MAX_CLONES;
    }

    /** Takes ownership of a file. */
    void add(OpenFile file) {
        files.add(file);
    }

    /** Writes the dirty pages, and then those that were dirtied meanwhile, until few are left. */
    void flush() throws IOException {
        for (int i = 0; i < MAX_FLUSHES; i++) {
            long startNanos = System.nanoTime();
            startWriteback();
            for (OpenFile file : files) {
                file.writeBack();
            }
            if (System.nanoTime() - startNanos < SHORT_FLUSH.toNanos()) {
                return;
            }
        }
    }

    /** Starts to write all files at once. Each reflink would otherwise wait for its own in turn. */
    void startWriteback() throws IOException {
        for (OpenFile file : files) {
            file.startWriteback();
        }
    }

    /** Closes the files. The list can be filled again. */
    @Override
    public void close() throws IOException {
        while (!files.isEmpty()) {
            files.removeLast().close();
        }
    }
}
