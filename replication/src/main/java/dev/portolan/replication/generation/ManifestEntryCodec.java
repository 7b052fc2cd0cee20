package dev.portolan.replication.generation;

import com.google.common.collect.ImmutableSortedMap;

import dev.portolan.replication.generation.ManifestEntry.Content;
import dev.portolan.replication.generation.ManifestEntry.Data;
import dev.portolan.replication.generation.ManifestEntry.Directory;
import dev.portolan.replication.generation.ManifestEntry.HardLink;
import dev.portolan.replication.generation.ManifestEntry.Node;
import dev.portolan.replication.generation.ManifestEntry.Symlink;
import dev.portolan.replication.linux.FileType;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The binary encoding of a {@link ManifestEntry}, which the module's README specifies. */
final class ManifestEntryCodec {
    private static final byte DIRECTORY = 1;
    private static final byte DENSE_DATA = 2;
    private static final byte SPARSE_DATA = 3;
    private static final byte SYMLINK = 4;
    private static final byte HARD_LINK = 5;
    private static final byte NODE = 6;
    private static final byte FURTHER_DATA = 7;

    private static final int FIXED_BYTES = 35;
    private static final int MAX_ATTRIBUTE_VALUE_BYTES = 64 << 10;

    private ManifestEntryCodec() {}

    /** Returns the entry's bytes, which begin with their number and end with the page digests. */
    static byte[] encode(ManifestEntry entry) {
        FileMetadata metadata = entry.metadata();
        long segment = entry.path().segment();
        int length =
                FIXED_BYTES
                        + entry.path().name().length()
                        + contentBytes(entry.content())
                        + (segment == 0 ? 0 : Long.BYTES);
        for (var attribute : metadata.attributes().entrySet()) {
            length += 8 + attribute.getKey().length() + attribute.getValue().length();
        }
        ByteBuffer out =
                ByteBuffer.allocate(length).putInt(length).putChar((char) entry.path().depth());
        putText(out, entry.path().name());
        out.putChar((char) (metadata.type().bits() | metadata.permissions()))
                .putInt(metadata.uid())
                .putInt(metadata.gid())
                .putLong(metadata.modifiedSeconds())
                .putInt(metadata.modifiedNanos())
                .putChar((char) metadata.attributes().size());
        metadata.attributes().forEach((name, value) -> putText(putText(out, name), value));
        switch (entry.content()) {
            case Directory _ -> out.put(DIRECTORY);
            case Data(PageDigests pages, boolean sparse) ->
                    (segment == 0
                                    ? out.put(sparse ? SPARSE_DATA : DENSE_DATA)
                                    : out.put(FURTHER_DATA).putLong(segment))
                            .putLong(pages.sizeBytes())
                            .putInt(pages.runs().limit() / PageDigests.RUN_BYTES)
                            .put(pages.runs().duplicate())
                            .put(pages.digests().duplicate());
            case Symlink(String target) -> putText(out.put(SYMLINK), target);
            case HardLink(EntryPath first) -> putText(out.put(HARD_LINK), first.encoded());
            case Node(long deviceNumber) -> out.put(NODE).putLong(deviceNumber);
        }
        return out.array();
    }

    private static int contentBytes(Content content) {
        return switch (content) {
            case Directory _ -> 0;
            case Data data ->
                    Long.BYTES
                            + Integer.BYTES
                            + data.pages().runs().limit()
                            + data.pages().digests().limit();
            case Symlink(String target) -> Integer.BYTES + target.length();
            case HardLink(EntryPath first) -> Integer.BYTES + first.encoded().length();
            case Node _ -> Long.BYTES;
        };
    }

    private static ByteBuffer putText(ByteBuffer out, String text) {
        return out.putInt(text.length()).put(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    /**
     * Decodes an entry, which keeps a reference to {@code bytes}.
     *
     * @param directories the directories that may contain the entry, by depth
     * @throws IllegalArgumentException if the entry is invalid
     * @throws java.nio.BufferUnderflowException if it is truncated
     */
    static ManifestEntry decode(byte[] bytes, List<EntryPath> directories) {
        ByteBuffer in = ByteBuffer.wrap(bytes).position(Integer.BYTES);
        int depth = in.getChar();
        String name = text(in, 255);
        if (depth > directories.size()) {
            throw new IllegalArgumentException(EntryPath.root(name) + " is not below a directory");
        }
        EntryPath path = depth == 0 ? EntryPath.root(name) : directories.get(depth - 1).child(name);
        int mode = in.getChar();
        var metadata =
                new FileMetadata(
                        FileType.of(mode),
                        mode & 07777,
                        in.getInt(),
                        in.getInt(),
                        in.getLong(),
                        in.getInt(),
                        attributes(in));
        byte kind = in.get();
        long segment = kind == FURTHER_DATA ? in.getLong() : 0;
        Content content =
                switch (kind) {
                    case DIRECTORY -> new Directory();
                    case DENSE_DATA, SPARSE_DATA, FURTHER_DATA ->
                            new Data(pages(in), kind == SPARSE_DATA);
                    case SYMLINK -> new Symlink(text(in, GenerationLimits.MAX_PATH_BYTES));
                    case HARD_LINK ->
                            new HardLink(
                                    EntryPath.decode(text(in, GenerationLimits.MAX_PATH_BYTES)));
                    case NODE -> new Node(in.getLong());
                    default ->
                            throw new IllegalArgumentException(
                                    path + " has the unknown kind " + kind);
                };
        return new ManifestEntry(path.withSegment(segment), metadata, content);
    }

    private static PageDigests pages(ByteBuffer in) {
        long sizeBytes = in.getLong();
        int runCount = in.getInt();
        if (runCount < 0 || runCount > in.remaining() / PageDigests.RUN_BYTES) {
            throw new IllegalArgumentException("a file has the invalid run count " + runCount);
        }
        ByteBuffer runs = in.slice(in.position(), runCount * PageDigests.RUN_BYTES);
        return new PageDigests(sizeBytes, runs, in.position(in.position() + runs.limit()).slice());
    }

    private static ImmutableSortedMap<String, String> attributes(ByteBuffer in) {
        int count = in.getChar();
        if (count == 0) {
            return ImmutableSortedMap.of();
        }
        var attributes = ImmutableSortedMap.<String, String>naturalOrder();
        for (int i = 0; i < count; i++) {
            attributes.put(text(in, 255), text(in, MAX_ATTRIBUTE_VALUE_BYTES));
        }
        return attributes.buildOrThrow();
    }

    private static String text(ByteBuffer in, int maxBytes) {
        int length = in.getInt();
        if (length < 0 || length > Math.min(maxBytes, in.remaining())) {
            throw new IllegalArgumentException("a text has the invalid length " + length);
        }
        String text =
                new String(
                        in.array(),
                        in.arrayOffset() + in.position(),
                        length,
                        StandardCharsets.ISO_8859_1);
        in.position(in.position() + length);
        return text;
    }
}
