package dev.portolan.api.security;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/** Writes files that hold secrets, atomically and with owner-only permissions. */
public final class PrivateFiles {
    private PrivateFiles() {}

    /**
     * Replaces the file durably, keeps its owner, and creates missing directories with mode 0700.
     *
     * @throws CertificateAuthorityException naming the file, if it cannot be written
     */
    public static void write(Path file, String text) {
        publish(file, text, true);
    }

    /**
     * Like {@link #write}, but keeps a file that exists, even if another process has just created
     * it.
     */
    public static void writeIfAbsent(Path file, String text) {
        publish(file, text, false);
    }

    private static void publish(Path file, String text, boolean replace) {
        Path parent = file.toAbsolutePath().getParent();
        if (parent == null) {
            throw new CertificateAuthorityException(file + ": is not the name of a file");
        }
        try {
            Files.createDirectories(parent, mode("rwx------"));
            Path temporaryFile =
                    Files.createTempFile(
                            parent, "." + file.getFileName(), ".new", mode("rw-------"));
            Files.write(
                    temporaryFile, text.getBytes(StandardCharsets.UTF_8), StandardOpenOption.SYNC);
            if (replace) {
                if (Files.exists(file)
                        && !Files.getOwner(file).equals(Files.getOwner(temporaryFile))) {
                    Files.setOwner(
                            temporaryFile, Files.getOwner(file)); // The command runs under sudo.
                }
                Files.move(
                        temporaryFile,
                        file,
                        StandardCopyOption.ATOMIC_MOVE,
                        StandardCopyOption.REPLACE_EXISTING);
            } else {
                linkIfAbsent(file, temporaryFile);
            }
            try (FileChannel directory = FileChannel.open(parent)) {
                directory.force(true);
            }
        } catch (IOException e) {
            throw new CertificateAuthorityException(file + ": cannot be written", e);
        }
    }

    private static FileAttribute<?> mode(String permissions) {
        return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
    }

    /** Uses a hard link, because a rename cannot atomically refuse to replace its target. */
    private static void linkIfAbsent(Path file, Path temporaryFile) throws IOException {
        try {
            Files.createLink(file, temporaryFile);
        } catch (FileAlreadyExistsException e) {
            // The first writer wins.
        } finally {
            Files.delete(temporaryFile);
        }
    }

    public static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (NoSuchFileException e) {
            throw new CertificateAuthorityException(file + ": cannot be read: no such file", e);
        } catch (IOException e) {
            throw new CertificateAuthorityException(file + ": cannot be read: " + e, e);
        }
    }
}
