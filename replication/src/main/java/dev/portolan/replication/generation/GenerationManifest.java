package dev.portolan.replication.generation;

import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GroupName;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeSet;

/**
 * The table of contents of a snapshot generation. The encoding includes the digest of every page,
 * so {@link #digest} identifies the whole content. The same versioned encoding is used on disk and
 * on the wire.
 *
 * @param snapshotTime the time at which writes were frozen, on the primary's wall clock
 * @param applicationConsistent true if the application flushed its state before the snapshot
 * @param entries the entries, with directories before their contents
 */
public record GenerationManifest(
        GroupName group,
        GenerationId id,
        Instant snapshotTime,
        boolean applicationConsistent,
        List<ManifestEntry> entries) {
    /** The version of the binary encoding. */
    static final int VERSION = 2;

    /** The maximum size of an encoded manifest, enough for about 256 GiB of content. */
    public static final int MAX_BYTES = 256 << 20;

    private static final int MAGIC = 0x50_47_45_4e; // PGEN
    private static final int DIGEST_BYTES = 32;

    public GenerationManifest {
        entries = List.copyOf(entries);
        validatePaths(entries);
    }

    /** Restoring an entry at or below a symbolic link would write outside the volume. */
    private static void validatePaths(List<ManifestEntry> entries) {
        TreeSet<String> paths = new TreeSet<>();
        for (ManifestEntry entry : entries) {
            if (!paths.add(fullPath(entry))) {
                throw new IllegalArgumentException(fullPath(entry) + " is listed twice");
            }
        }
        for (ManifestEntry entry : entries) {
            if (entry instanceof ManifestEntry.Symlink) {
                String prefix = fullPath(entry) + "/";
                String next = paths.ceiling(prefix);
                if (next != null && next.startsWith(prefix)) {
                    throw new IllegalArgumentException(next + " is below a symbolic link");
                }
            }
        }
    }

    private static String fullPath(ManifestEntry entry) {
        return entry.claim() + "/" + entry.path();
    }

    /** Returns the total size of all files. */
    public long contentBytes() {
        return entries.stream()
                .mapToLong(entry ->
                        entry instanceof ManifestEntry.RegularFile file
                                ? file.pages().sizeBytes()
                                : 0)
                .sum();
    }

    /** Encodes the manifest, followed by the SHA-256 of the encoding. */
    public byte[] toBytes() {
        var buffer = new ByteArrayOutputStream();
        try (var out = new DataOutputStream(buffer)) {
            out.writeInt(MAGIC);
            out.writeByte(VERSION);
            out.writeUTF(group.toString());
            out.writeLong(id.epoch().value());
            out.writeLong(id.number().value());
            out.writeLong(snapshotTime.toEpochMilli());
            out.writeBoolean(applicationConsistent);
            out.writeInt(PageDigests.PAGE_BYTES);
            out.writeInt(entries.size());
            for (ManifestEntry entry : entries) {
                write(out, entry);
            }
            out.write(sha256(buffer.toByteArray()));
        } catch (IOException e) {
            throw new IllegalStateException("unexpected I/O error on an in-memory stream", e);
        }
        return buffer.toByteArray();
    }

    private static void write(DataOutputStream out, ManifestEntry entry) throws IOException {
        out.writeByte(
                switch (entry) {
                    case ManifestEntry.Directory directory -> 1;
                    case ManifestEntry.Symlink link -> 2;
                    case ManifestEntry.RegularFile content -> 3;
                });
        out.writeUTF(entry.claim());
        out.writeUTF(entry.path());
        switch (entry) {
            case ManifestEntry.Directory directory -> out.writeShort(directory.permissions());
            case ManifestEntry.Symlink link -> out.writeUTF(link.target());
            case ManifestEntry.RegularFile content -> {
                out.writeShort(content.permissions());
                out.writeLong(content.pages().sizeBytes());
                out.write(content.pages().bytes());
            }
        }
    }

    /**
     * Decodes the output of {@link #toBytes}.
     *
     * @throws IOException if the bytes are truncated, corrupt or of an unsupported version
     */
    public static GenerationManifest parse(byte[] bytes) throws IOException {
        if (bytes.length < DIGEST_BYTES || bytes.length > MAX_BYTES) {
            throw new IOException("invalid manifest size: " + bytes.length + " bytes");
        }
        byte[] content = Arrays.copyOf(bytes, bytes.length - DIGEST_BYTES);
        byte[] expected = Arrays.copyOfRange(bytes, content.length, bytes.length);
        if (!MessageDigest.isEqual(sha256(content), expected)) {
            throw new IOException("the manifest is damaged: its digest does not match");
        }
        try (var in = new DataInputStream(new ByteArrayInputStream(content))) {
            if (in.readInt() != MAGIC) {
                throw new IOException("not a manifest: wrong magic number");
            }
            int version = in.readUnsignedByte();
            if (version != VERSION) {
                throw new IOException(
                        "unsupported manifest version " + version + "; expected " + VERSION);
            }
            GroupName group = GroupName.parse(in.readUTF());
            var id = new GenerationId(new Epoch(in.readLong()), new Generation(in.readLong()));
            Instant snapshotTime = Instant.ofEpochMilli(in.readLong());
            boolean applicationConsistent = in.readBoolean();
            int pageBytes = in.readInt();
            if (pageBytes != PageDigests.PAGE_BYTES) {
                throw new IOException("unsupported page size in manifest: " + pageBytes + " bytes");
            }
            int count = in.readInt();
            List<ManifestEntry> entries = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                entries.add(readEntry(in));
            }
            return new GenerationManifest(group, id, snapshotTime, applicationConsistent, entries);
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new IOException("invalid manifest: " + e.getMessage(), e);
        }
    }

    private static ManifestEntry readEntry(DataInputStream in) throws IOException {
        int kind = in.readUnsignedByte();
        String claim = in.readUTF();
        String path = in.readUTF();
        return switch (kind) {
            case 1 -> new ManifestEntry.Directory(claim, path, in.readUnsignedShort());
            case 2 -> new ManifestEntry.Symlink(claim, path, in.readUTF());
            case 3 -> {
                int permissions = in.readUnsignedShort();
                long size = in.readLong();
                long digestBytes = PageDigests.pageCount(size) * (long) PageDigests.DIGEST_BYTES;
                if (size < 0 || digestBytes > in.available()) {
                    throw new IOException(
                            "invalid size of " + path + " in manifest: " + size + " bytes");
                }
                yield new ManifestEntry.RegularFile(
                        claim,
                        path,
                        permissions,
                        new PageDigests(size, in.readNBytes((int) digestBytes)));
            }
            default -> throw new IOException("entry of unknown kind " + kind);
        };
    }

    /** Returns the SHA-256 of the encoding, in hexadecimal. */
    public String digest() {
        byte[] bytes = toBytes();
        return HexFormat.of().formatHex(bytes, bytes.length - DIGEST_BYTES, bytes.length);
    }

    private static byte[] sha256(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }
}
