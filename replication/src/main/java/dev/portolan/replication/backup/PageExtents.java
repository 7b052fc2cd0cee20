package dev.portolan.replication.backup;

import dev.portolan.replication.bucket.BackupIndex;
import dev.portolan.replication.bucket.BucketException;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The file that locates each page of a manifest, in the manifest's order. An extent is {@code u32
 * pages, u32 pack, u32 first slot}, where the pack is a position in the backup's index.
 */
final class PageExtents {
    /** A page's place. */
    record Slot(int pack, int index) {}

    private PageExtents() {}

    /** Joins adjacent slots into extents. Not thread-safe. */
    static final class Writer implements AutoCloseable {
        private final DataOutputStream out;
        private Slot first = new Slot(0, 0);
        private int pages;

        Writer(Path file) throws IOException {
            out = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file)));
        }

        void add(Slot slot) throws IOException {
            if (slot.pack() != first.pack() || slot.index() != first.index() + pages) {
                flush();
                first = slot;
            }
            pages++;
        }

        private void flush() throws IOException {
            if (pages > 0) {
                out.writeInt(pages);
                out.writeInt(first.pack());
                out.writeInt(first.index());
            }
            pages = 0;
        }

        @Override
        public void close() throws IOException {
            try (out) {
                flush();
            }
        }
    }

    /** A forward cursor. Not thread-safe. */
    static final class Reader implements AutoCloseable {
        private final DataInputStream in;
        private final List<BackupIndex.Pack> packs;
        private Slot first = new Slot(0, 0);
        private long start;
        private long end;

        Reader(InputStream extents, List<BackupIndex.Pack> packs) {
            in = new DataInputStream(new BufferedInputStream(extents));
            this.packs = packs;
        }

        /** Returns the place of a page whose number is not lower than that of the previous call. */
        Slot advanceTo(long page) throws IOException {
            while (page >= end) {
                if (in.available() < 3 * Integer.BYTES) {
                    throw BucketException.damaged("the backup does not locate all of its pages");
                }
                int pages = in.readInt();
                first = new Slot(in.readInt(), in.readInt());
                if (pages < 1
                        || first.pack() < 0
                        || first.pack() >= packs.size()
                        || first.index() < 0
                        || (long) first.index() + pages
                                > Math.min(
                                        packs.get(first.pack()).pages(),
                                        GenerationUpload.PACK_PAGES)) {
                    throw BucketException.damaged("the backup locates pages outside its packs");
                }
                start = end;
                end += pages;
            }
            return new Slot(first.pack(), first.index() + (int) (page - start));
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
