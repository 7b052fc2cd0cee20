package dev.portolan.chaos.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * The unsynced changes to one file's content and size, which a simulated power cut may roll back.
 * They are collected per page from the undo log, which records the bytes that each write replaced.
 * A sync covers the changes before the log position {@code upTo}.
 */
final class UnsyncedFileChanges {
    private static final int PAGE_BYTES = 4096;

    /** The bytes that one change overwrote within a page. */
    private record Fragment(long logPosition, long offset, ByteBuffer oldBytes) {}

    private record SizeChange(long logPosition, long oldSize) {}

    /**
     * The changes to one page since it was last synced. A failed sync marks the page clean without
     * persisting it, so later syncs skip it until it is written again.
     */
    private static final class Page {
        final List<Fragment> fragments = new ArrayList<>();
        long cleanUpTo = -1;

        void syncTo(long upTo) {
            boolean dirty =
                    fragments.stream()
                            .anyMatch(fragment ->
                                    fragment.logPosition() < upTo
                                            && fragment.logPosition() >= cleanUpTo);
            if (dirty) {
                fragments.removeIf(fragment -> fragment.logPosition() < upTo);
            }
        }
    }

    private final TreeMap<Long, Page> pages = new TreeMap<>();
    private final List<SizeChange> sizeChanges = new ArrayList<>();

    void add(UndoRecord.Write write) {
        addFragments(write.position(), write.offset(), write.length(), write.oldBytes());
        if (write.offset() + write.length() > write.sizeBefore()) {
            sizeChanges.add(new SizeChange(write.position(), write.sizeBefore()));
        }
    }

    void add(UndoRecord.Resize resize) {
        long truncatedBytes = Math.max(0, resize.sizeBefore() - resize.size());
        addFragments(resize.position(), resize.size(), truncatedBytes, resize.truncatedBytes());
        sizeChanges.add(new SizeChange(resize.position(), resize.sizeBefore()));
    }

    void sync(long upTo) {
        pages.values().forEach(page -> page.syncTo(upTo));
        pages.values().removeIf(page -> page.fragments.isEmpty());
        sizeChanges.removeIf(size -> size.logPosition() < upTo);
    }

    /** Syncs the pages of a range, and as much of the file's growth as is needed to read them. */
    void syncRange(long upTo, long offset, long length) {
        while (!sizeChanges.isEmpty()
                && sizeChanges.getFirst().logPosition() < upTo
                && sizeChanges.getFirst().oldSize() < offset + length) {
            sizeChanges.removeFirst();
        }
        pages.subMap(offset / PAGE_BYTES, (offset + length + PAGE_BYTES - 1) / PAGE_BYTES)
                .values()
                .forEach(page -> page.syncTo(upTo));
        pages.values().removeIf(page -> page.fragments.isEmpty());
    }

    void syncFailed(long upTo) {
        pages.values().forEach(page -> page.cleanUpTo = upTo);
    }

    boolean isEmpty() {
        return pages.isEmpty() && sizeChanges.isEmpty();
    }

    /**
     * Rolls back the lost changes.
     *
     * @param isLost decides once for the file size and once for each page
     * @return the number of pages rolled back
     */
    int undo(Path file, BooleanSupplier isLost) throws IOException {
        int undonePages = 0;
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long size = channel.size();
            if (!sizeChanges.isEmpty() && isLost.getAsBoolean()) {
                size = sizeChanges.getFirst().oldSize();
            }
            for (Page page : pages.values()) {
                if (isLost.getAsBoolean()) {
                    undonePages++;
                    for (Fragment fragment : page.fragments.reversed()) {
                        write(channel, fragment);
                    }
                }
            }
            resize(channel, size);
        }
        return undonePages;
    }

    private void addFragments(long logPosition, long offset, long length, ByteBuffer oldBytes) {
        long end = offset + length;
        for (long fragmentStart = offset; fragmentStart < end; ) {
            long fragmentEnd = Math.min(end, (fragmentStart / PAGE_BYTES + 1) * PAGE_BYTES);
            int from = (int) Math.min(oldBytes.limit(), fragmentStart - offset);
            int to = (int) Math.min(oldBytes.limit(), fragmentEnd - offset);
            byte[] bytes = new byte[(int) (fragmentEnd - fragmentStart)];
            oldBytes.get(from, bytes, 0, to - from);
            pages.computeIfAbsent(fragmentStart / PAGE_BYTES, number -> new Page())
                    .fragments
                    .add(new Fragment(logPosition, fragmentStart, ByteBuffer.wrap(bytes)));
            fragmentStart = fragmentEnd;
        }
    }

    private static void write(FileChannel channel, Fragment fragment) throws IOException {
        ByteBuffer bytes = fragment.oldBytes().duplicate();
        while (bytes.hasRemaining()) {
            channel.write(bytes, fragment.offset() + bytes.position());
        }
    }

    private static void resize(FileChannel channel, long size) throws IOException {
        if (channel.size() > size) {
            channel.truncate(size);
        } else if (channel.size() < size) {
            channel.write(ByteBuffer.allocate(1), size - 1);
        }
    }
}
