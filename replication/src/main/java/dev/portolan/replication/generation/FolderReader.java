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
 * Scans a volume's directory into manifest entries. Hashes every byte: size and modification time do not prove that a file is unchanged.
 */
final class FolderReader {
    private FolderReader() {}

    /**
 * The destination to which files are copied while they are hashed.
 */
    @FunctionalInterface
    interface Copy {
        OutputStream open(String path) throws IOException;
    }

    static final Copy NOWHERE = path -> OutputStream.nullOutputStream();

    /**
 * Returns the entries sorted by path, so directories precede their contents.
 */
    static List<Entry> read(String claim, Path folder, Copy copy) throws IOException {
        List<Path> paths = new ArrayList<>();
        Files.walkFileTree(
                folder,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult preVisitDirectory(
                            Path path, BasicFileAttributes attributes) {
                        if (!path.equals(folder)) {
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
        List<Entry> entries = new ArrayList<>();
        for (Path path : paths) {
            entries.add(entry(claim, folder.relativize(path).toString(), path, copy));
        }
        return entries;
    }

    private static Entry entry(String claim, String name, Path path, Copy copy) throws IOException {
        if (Files.isSymbolicLink(path)) {
            return new Entry.Link(claim, name, Files.readSymbolicLink(path).toString());
        }
        if (Files.isDirectory(path)) {
            return new Entry.Folder(claim, name, Disk.permissions(path));
        }
        if (!Files.isRegularFile(path)) {
            throw new IOException(
                    "cannot snapshot " + claim + "/" + name + ": not a regular file, directory or symbolic link");
        }
        try (InputStream in = Files.newInputStream(path);
                OutputStream out = copy.open(name)) {
            return new Entry.Content(claim, name, Disk.permissions(path), pages(in, out));
        }
    }

    private static PageDigests pages(InputStream in, OutputStream out) throws IOException {
        var digests = new ByteArrayOutputStream();
        byte[] digest = new byte[PageDigests.WIDTH];
        byte[] run = new byte[PageFiles.RUN * PageDigests.PAGE];
        long size = 0;
        int length = in.readNBytes(run, 0, run.length);
        while (length > 0) {
            out.write(run, 0, length);
            for (int at = 0; at < length; at += PageDigests.PAGE) {
                PageDigests.digest(run, at, Math.min(PageDigests.PAGE, length - at), digest);
                digests.writeBytes(digest);
            }
            size += length;
            length = in.readNBytes(run, 0, run.length);
        }
        return new PageDigests(size, digests.toByteArray());
    }
}
