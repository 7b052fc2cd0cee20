package dev.portolan.control.store.backup;

import dev.portolan.control.raft.disk.DataDirectories;
import dev.portolan.control.store.snapshot.SnapshotArchive;
import dev.portolan.control.store.snapshot.SnapshotDirectory;
import dev.portolan.control.store.snapshot.SnapshotException;
import dev.portolan.control.store.state.SnapshotCodec;
import dev.portolan.control.store.state.StateFormatException;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Reads, verifies and writes backup files. A file appears under its final name only when it is
 * complete and on disk.
 */
public final class BackupFile {
    private static final String REMEDY = "use another copy of it, or another backup";
    private static final String TEMP_SUFFIX = ".unfinished";

    private BackupFile() {}

    private interface ContentReader<T> {
        T read(InputStream content) throws IOException;
    }

    /**
     * Writes a backup to a temporary file, syncs and verifies it, and renames it. Only the owner
     * can read the file, because it holds every Secret.
     *
     * @param content the output of {@link Backup#write}
     * @throws BackupException if the file exists or cannot be written, or the content is
     *     incomplete; the temporary file is removed
     */
    public static BackupMetadata write(Path file, SnapshotDirectory.ContentWriter content) {
        Path target = file.toAbsolutePath();
        if (Files.exists(target)) {
            throw new BackupException(
                    file + " already exists and will not be overwritten: choose another name");
        }
        Path tempFile = target.resolveSibling(target.getFileName() + TEMP_SUFFIX);
        try {
            Files.deleteIfExists(tempFile);
            write(content, tempFile);
            BackupMetadata metadata = verifyWritten(tempFile, file);
            Files.move(tempFile, target, StandardCopyOption.ATOMIC_MOVE);
            DataDirectories.sync(target.getParent());
            return metadata;
        } catch (IOException e) {
            deleteAfterFailure(tempFile, e);
            throw new BackupException(
                    file + " cannot be written (" + e.getMessage() + "): choose another location",
                    e);
        } catch (RuntimeException e) {
            deleteAfterFailure(tempFile, e);
            throw e;
        }
    }

    /**
     * Reads a backup, which verifies every checksum and that this version can decode the state.
     *
     * @throws BackupException if the file is damaged, incomplete, not a backup, or in a newer
     *     format
     */
    public static Backup read(Path file) {
        return withContent(
                file,
                content ->
                        new Backup(
                                BackupMetadata.read(content, file), SnapshotCodec.read(content)));
    }

    /**
     * Verifies every checksum without loading the state into memory, and returns the metadata.
     *
     * @throws BackupException in the same cases as {@link #read}
     */
    public static BackupMetadata verify(Path file) {
        return withContent(
                file,
                content -> {
                    BackupMetadata metadata = BackupMetadata.read(content, file);
                    content.transferTo(OutputStream.nullOutputStream());
                    return metadata;
                });
    }

    private static void write(SnapshotDirectory.ContentWriter content, Path tempFile)
            throws IOException {
        Files.createFile(
                tempFile,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        try (FileChannel channel = FileChannel.open(tempFile, StandardOpenOption.WRITE);
                OutputStream out = new BufferedOutputStream(Channels.newOutputStream(channel))) {
            content.writeTo(out);
            out.flush();
            channel.force(true);
        }
    }

    private static BackupMetadata verifyWritten(Path tempFile, Path file) {
        try {
            return verify(tempFile);
        } catch (BackupException e) {
            throw new BackupException(
                    file
                            + " was not created because verification failed: try again, on another"
                            + " disk if this one is faulty ("
                            + e.getMessage()
                            + ")",
                    e);
        }
    }

    private static void deleteAfterFailure(Path tempFile, Exception cause) {
        try {
            Files.deleteIfExists(tempFile);
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }

    private static <T> T withContent(Path file, ContentReader<T> reader) {
        try (SnapshotArchive archive = SnapshotArchive.open(file, REMEDY);
                InputStream content = archive.content()) {
            return reader.read(content);
        } catch (SnapshotException e) {
            throw new BackupException(String.valueOf(e.getMessage()), e);
        } catch (StateFormatException e) {
            throw new BackupException(
                    file
                            + " contains data that this version cannot read ("
                            + e.getMessage()
                            + "): use the version that wrote it, or a newer one",
                    e);
        } catch (IllegalArgumentException e) {
            throw new BackupException(
                    file + " is inconsistent (" + e.getMessage() + "): " + REMEDY, e);
        } catch (NoSuchFileException e) {
            throw new BackupException(file + " does not exist", e);
        } catch (IOException e) {
            throw new BackupException(file + " cannot be read: " + e.getMessage(), e);
        }
    }
}
