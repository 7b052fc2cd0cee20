package dev.portolan.replication.backup;

import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.model.volume.VolumeBackup;
import dev.portolan.replication.bucket.BackupIndex;
import dev.portolan.replication.bucket.BackupRepository;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Stores archives of the control cluster in a location's folder {@value BackupRepository#CONTROL}.
 * Each is complete by itself.
 */
public final class ControlArchives {
    /** A source of all that a new control cluster needs. */
    @FunctionalInterface
    public interface Source {
        /** Writes an archive, and leaves the stream open. */
        void writeTo(OutputStream archive) throws IOException;
    }

    private ControlArchives() {}

    /**
     * Takes and stores an archive.
     *
     * @param epoch a number that each restore changes, so that retention spares the last archive of
     *     the lost state
     */
    public static void upload(BackupRepository repository, Source source, long epoch, Instant now)
            throws IOException {
        var point = new RestorePoint(Generation.NONE, now);
        Path archive = repository.createScratchFile();
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(archive))) {
            source.writeTo(out);
        }
        String salt = VolumeBackup.objectName(point);
        List<String> content;
        try {
            content = repository.writeFile(archive, salt);
        } catch (IOException e) {
            try {
                repository.discardWritten();
            } catch (IOException second) {
                e.addSuppressed(second);
            }
            throw e;
        }
        repository.publish(
                point,
                new BackupIndex(
                        epoch,
                        Files.size(archive),
                        "",
                        salt,
                        repository.lockedUntil(),
                        content,
                        List.of(),
                        List.of()),
                Optional.empty());
    }

    /** Returns an archive as a file that lasts until the repository is closed. */
    public static Path download(BackupRepository repository, BackupRepository.Entry backup)
            throws IOException {
        return repository.readFile(repository.index(backup).content());
    }
}
