package dev.portolan.replication.generation;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;

/**
 * Scans a volume's directory into manifest entries. Hashes every byte: size and modification time
 * do not prove that a file is unchanged.
 */
final class VolumeScanner {
    private VolumeScanner() {}

    /** The destination to which files are copied while they are hashed. */
    @FunctionalInterface
    interface CopyTarget {
        OutputStream open(String path) throws IOException;
    }

    static final CopyTarget NO_COPY = path -> OutputStream.nullOutputStream();

    /** Returns the entries sorted by path, so directories precede their contents. */
    static List<ManifestEntry> scan(String claim, Path directory, CopyTarget copyTarget)
            throws IOException {
        List<Path> paths = new ArrayList<>();
        Files.walkFileTree(
                directory,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult preVisitDirectory(
                            Path path, BasicFileAttributes attributes) {
                        if (!path.equals(directory)) {
                            paths.add(path);
                        }
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFile(Path path, BasicFileAttributes attributes) {
                        paths.add(path);
                        return FileVisitResult.CONTINUE;
                    }
                });
        paths.sort(null);
        List<ManifestEntry> entries = new ArrayList<>();
        for (Path path : paths) {
            entries.add(scanEntry(claim, directory.relativize(path).toString(), path, copyTarget));
        }
        return entries;
    }

    private static ManifestEntry scanEntry(
            String claim, String name, Path path, CopyTarget copyTarget) throws IOException {
        if (Files.isSymbolicLink(path)) {
            return new ManifestEntry.Symlink(claim, name, Files.readSymbolicLink(path).toString());
        }
        if (Files.isDirectory(path)) {
            return new ManifestEntry.Directory(claim, name, DurableFileOps.permissions(path));
        }
        if (!Files.isRegularFile(path)) {
            throw new IOException(
                    "cannot snapshot "
                            + claim
                            + "/"
                            + name
                            + ": not a regular file, directory or symbolic link");
        }
        try (InputStream in = Files.newInputStream(path);
                OutputStream out = copyTarget.open(name)) {
            return new ManifestEntry.RegularFile(
                    claim, name, DurableFileOps.permissions(path), digestAndCopy(in, out));
        }
    }

    private static PageDigests digestAndCopy(InputStream in, OutputStream out) throws IOException {
        var digests = new ByteArrayOutputStream();
        byte[] digest = new byte[PageDigests.DIGEST_BYTES];
        byte[] buffer = new byte[PageFiles.BATCH_PAGES * PageDigests.PAGE_BYTES];
        long size = 0;
        int length = in.readNBytes(buffer, 0, buffer.length);
        while (length > 0) {
            out.write(buffer, 0, length);
            for (int offset = 0; offset < length; offset += PageDigests.PAGE_BYTES) {
                PageDigests.digest(
                        buffer, offset, Math.min(PageDigests.PAGE_BYTES, length - offset), digest);
                digests.writeBytes(digest);
            }
            size += length;
            length = in.readNBytes(buffer, 0, buffer.length);
        }
        return new PageDigests(size, digests.toByteArray());
    }
}
