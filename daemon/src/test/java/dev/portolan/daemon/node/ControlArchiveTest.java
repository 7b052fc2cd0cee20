package dev.portolan.daemon.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.control.store.backup.BackupException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Tests archives that {@link ControlArchive} did not write. {@code scripts/backup-story} restores
 * one that it did.
 */
class ControlArchiveTest {
    @TempDir private Path root;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "../outside",
                "pki/../../outside",
                "pki/..",
                "pki/a/b",
                "pki/",
                "other",
                "pki/ca.crt"
            })
    void refusesAForeignEntryOrAMissingStateAndWritesNothingOutside(String entry)
            throws IOException {
        Path target = Files.createDirectory(root.resolve("target"));

        assertThatThrownBy(() -> ControlArchive.unpack(archive("pki/ca.key", entry), target))
                .hasMessageContaining("other content than this version writes");

        assertThat(root.toFile().list()).containsExactlyInAnyOrder("archive", "target");
        assertThat(target.toFile().list()).containsExactly(ControlArchive.PKI);
        assertThat(Files.getPosixFilePermissions(target.resolve("pki/ca.key")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void leavesNoStateThatIsNotABackup() throws IOException {
        Path target = Files.createDirectory(root.resolve("target"));

        assertThatThrownBy(() -> ControlArchive.unpack(archive(ControlArchive.STATE), target))
                .isInstanceOf(BackupException.class);

        assertThat(target).isEmptyDirectory();
    }

    private Path archive(String... entries) throws IOException {
        Path file = root.resolve("archive");
        try (var zip = new ZipOutputStream(Files.newOutputStream(file))) {
            for (String entry : entries) {
                zip.putNextEntry(new ZipEntry(entry));
                zip.write(1);
            }
        }
        return file;
    }
}
