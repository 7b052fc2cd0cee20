package dev.portolan.control.backup;

import dev.portolan.control.disk.Directories;
import dev.portolan.control.snapshot.SnapshotArchive;
import dev.portolan.control.snapshot.SnapshotException;
import dev.portolan.control.snapshot.SnapshotFiles;
import dev.portolan.control.state.FormatException;
import dev.portolan.control.state.SnapshotCodec;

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
 * Reads, verifies and writes backup files. A file appears under its final name only when it is complete and on disk.
 */
public final class BackupFile {
    private static final String REMEDY = "use another copy of it, or another backup";
    private static final String UNFINISHED = ".unfinished";

    private BackupFile() {}

    private interface Reader<T> {
        T read(InputStream content) throws IOException;
    }

    /**
 * Writes a backup to a temporary file, syncs and verifies it, and renames it. Only the owner can read the file, because it holds every Secret.
 * @param content the output of {@link Backup#write}
 * @throws BackupException if the file exists or cannot be written, or the content is incomplete; the temporary file is removed
 */
    public static BackupLabel write(Path file, SnapshotFiles.Content content) {
        Path whole = file.toAbsolutePath();
        if (Files.exists(whole)) {
            throw new BackupException(
                    file + " already exists and will not be overwritten: choose another name");
        }
        Path unfinished = whole.resolveSibling(whole.getFileName() + UNFINISHED);
        try {
            Files.deleteIfExists(unfinished);
            write(content, unfinished);
            BackupLabel label = readBack(unfinished, file);
            Files.move(unfinished, whole, StandardCopyOption.ATOMIC_MOVE);
            Directories.force(whole.getParent());
            return label;
        } catch (IOException e) {
            delete(unfinished, e);
            throw new BackupException(
                    file + " cannot be written (" + e.getMessage() + "): choose another location", e);
        } catch (RuntimeException e) {
            delete(unfinished, e);
            throw e;
        }
    }

    /**
 * Reads a backup, which verifies every checksum and that this version can decode the state.
 * @throws BackupException if the file is damaged, incomplete, not a backup, or in a newer format
 */
    public static Backup read(Path file) {
        return with(
                file,
                content ->
                        new Backup(BackupLabel.read(content, file), SnapshotCodec.read(content)));
    }

    /**
 * Verifies every checksum without loading the state into memory, and returns the metadata.
 * @throws BackupException in the same cases as {@link #read}
 */
    public static BackupLabel check(Path file) {
        return with(
                file,
                content -> {
                    BackupLabel label = BackupLabel.read(content, file);
                    content.transferTo(OutputStream.nullOutputStream());
                    return label;
                });
    }

    private static void write(SnapshotFiles.Content content, Path unfinished) throws IOException {
        Files.createFile(
                unfinished,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        try (FileChannel channel = FileChannel.open(unfinished, StandardOpenOption.WRITE);
                OutputStream out = new BufferedOutputStream(Channels.newOutputStream(channel))) {
            content.writeTo(out);
            out.flush();
            channel.force(true);
        }
    }

    private static BackupLabel readBack(Path unfinished, Path file) {
        try {
            return check(unfinished);
        } catch (BackupException e) {
            throw new BackupException(
                    file + " was not created because verification failed: try again, on another disk if this one is faulty (" + e.getMessage() + ")",
                    e);
        }
    }

    private static void delete(Path unfinished, Exception cause) {
        try {
            Files.deleteIfExists(unfinished);
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }

    private static <T> T with(Path file, Reader<T> reader) {
        try (SnapshotArchive archive = SnapshotArchive.open(file, REMEDY);
                InputStream content = archive.content()) {
            return reader.read(content);
        } catch (SnapshotException e) {
            throw new BackupException(String.valueOf(e.getMessage()), e);
        } catch (FormatException e) {
            throw new BackupException(
                    file + " contains data that this version cannot read (" + e.getMessage() + "): use the version that wrote it, or a newer one",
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
