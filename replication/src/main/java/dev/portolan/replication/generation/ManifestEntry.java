package dev.portolan.replication.generation;

import dev.portolan.replication.linux.FileType;
import dev.portolan.replication.pages.PageDigest;

/** One name in a snapshot, with its inode's metadata and content. */
record ManifestEntry(EntryPath path, FileMetadata metadata, Content content) {
    static final int SEGMENT_PAGES = 4096;
    static final long SEGMENT_BYTES = (long) SEGMENT_PAGES * PageDigest.PAGE_BYTES;

    ManifestEntry {
        FileType type = metadata.type();
        boolean isRoot = path.depth() == 0;
        boolean valid =
                switch (content) {
                    case Directory _ -> type == FileType.DIRECTORY;
                    case Data data ->
                            type == (isRoot ? FileType.BLOCK_DEVICE : FileType.REGULAR)
                                    && isWithin(data.pages(), path.segment());
                    case Symlink(String target) ->
                            !isRoot
                                    && type == FileType.SYMLINK
                                    && !target.isEmpty()
                                    && target.indexOf(0) < 0;
                    case HardLink(EntryPath first) ->
                            !isRoot
                                    && first.depth() > 0
                                    && first.compareTo(path) < 0
                                    && first.names().getFirst().equals(path.names().getFirst());
                    case Node _ ->
                            !isRoot
                                    && type != FileType.DIRECTORY
                                    && type != FileType.REGULAR
                                    && type != FileType.SYMLINK;
                };
        if (!valid) {
            throw new IllegalArgumentException(path + " is not a valid entry of type " + type);
        }
    }

    private static boolean isWithin(PageDigests pages, long segment) {
        return segment >= 0
                && segment <= pages.sizeBytes() / SEGMENT_BYTES
                && (pages.count() == 0
                        || (pages.pageNumber(0) / SEGMENT_PAGES == segment
                                && pages.pageNumber(pages.count() - 1) / SEGMENT_PAGES == segment));
    }

    /**
     * Returns the entry of a file's segment. Only the first has metadata, and the last has the size
     * that counts.
     */
    static ManifestEntry ofSegment(
            EntryPath path, FileMetadata metadata, PageDigests pages, boolean sparse) {
        return path.segment() == 0
                ? new ManifestEntry(path, metadata, new Data(pages, sparse))
                : new ManifestEntry(
                        path, FileMetadata.none(metadata.type()), new Data(pages, false));
    }

    /** The content of an entry. */
    sealed interface Content {}

    /** A directory, whose entries follow it in the manifest. */
    record Directory() implements Content {}

    /**
     * A segment of a regular file or, at a volume's root, of a raw block volume.
     *
     * @param sparse true if the file has holes; a restore then allocates no block of zeros
     */
    record Data(PageDigests pages, boolean sparse) implements Content {}

    /** A symbolic link, which is never followed. */
    record Symlink(String target) implements Content {}

    /** A further name of an earlier entry in the same volume. */
    record HardLink(EntryPath first) implements Content {}

    /** A FIFO, a socket or a device node. */
    record Node(long deviceNumber) implements Content {}

    /** Returns the entry's pages, which are empty unless it is a file. */
    PageDigests pages() {
        return content instanceof Data data ? data.pages() : PageDigests.EMPTY;
    }

    /** Returns true if the entries differ at most in how their zeros are stored. */
    boolean isEquivalentTo(ManifestEntry other) {
        return (content instanceof Data && other.content instanceof Data)
                ? path.equals(other.path)
                        && metadata.equals(other.metadata)
                        && pages().equals(other.pages())
                : equals(other);
    }
}
