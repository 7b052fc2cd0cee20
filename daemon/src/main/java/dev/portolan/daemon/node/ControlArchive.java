package dev.portolan.daemon.node;

import dev.portolan.config.PortolanConfig;
import dev.portolan.control.store.backup.BackupFile;
import dev.portolan.control.store.backup.BackupMetadata;
import dev.portolan.model.control.BackupSource;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * The content of the control cluster's backup in a bucket: a ZIP archive of the state and of {@code
 * api.pki}. So the bucket and its key are enough for a restore.
 */
public final class ControlArchive {
    /** The entry with the state, as {@code portolan backup create} writes it. */
    public static final String STATE = "backup.portolan";

    /** The folder with the files of {@code api.pki}. */
    public static final String PKI = "pki";

    private static final Pattern FILE_NAME = Pattern.compile("\\w[\\w.-]*");

    private ControlArchive() {}

    /** Writes an archive, and leaves the stream open. */
    static void write(PortolanConfig config, BackupSource state, OutputStream target)
            throws IOException {
        Map<String, Path> files = new TreeMap<>();
        try (Stream<Path> listed = Files.list(config.api().pki())) {
            listed.forEach(file -> files.put(String.valueOf(file.getFileName()), file));
        }
        files.put("secrets.keyset", EncryptionKeyFile.path(config));
        var zip = new ZipOutputStream(target);
        zip.setLevel(0); // The repository compresses.
        for (var file : files.entrySet()) {
            if (FILE_NAME.matcher(file.getKey()).matches()
                    && Files.isRegularFile(file.getValue())) {
                zip.putNextEntry(new ZipEntry(PKI + "/" + file.getKey()));
                Files.copy(file.getValue(), zip);
            }
        }
        zip.putNextEntry(new ZipEntry(STATE));
        state.write(zip);
        zip.finish();
    }

    /**
     * Unpacks an archive into a directory, where only the owner can read the files, and returns the
     * state's metadata.
     */
    public static BackupMetadata unpack(Path archive, Path directory) throws IOException {
        try (var zip = new ZipInputStream(new BufferedInputStream(Files.newInputStream(archive)))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                String name = entry.getName();
                if (name.equals(STATE)) {
                    return BackupFile.write(directory.resolve(STATE), zip::transferTo);
                }
                if (!name.startsWith(PKI + "/")
                        || !FILE_NAME.matcher(name.substring(PKI.length() + 1)).matches()) {
                    break;
                }
                Files.createDirectories(
                        directory.resolve(PKI),
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rwx------")));
                Files.write(
                        Files.createFile(
                                directory.resolve(name),
                                PosixFilePermissions.asFileAttribute(
                                        PosixFilePermissions.fromString("rw-------"))),
                        zip.readAllBytes(),
                        StandardOpenOption.SYNC);
            }
        }
        throw new IOException(
                "the archive has other content than this version writes; use the version that wrote"
                        + " it");
    }
}
