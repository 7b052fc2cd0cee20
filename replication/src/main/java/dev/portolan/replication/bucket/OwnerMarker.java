package dev.portolan.replication.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.portolan.members.FederationUid;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.volume.BackupProblem;
import dev.portolan.model.volume.BucketAccess;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/**
 * The object {@code owner.json}, which keeps a second federation and a second key out of a prefix.
 *
 * @param format the version of the layout
 * @param keyCheck a value that only the key yields
 */
public record OwnerMarker(int format, String federation, String keyCheck) {
    private static final String KEY = "owner.json";
    private static final int FORMAT = 2;
    private static final int MAX_BYTES = 4096;

    /**
     * Checks that a key opens a location.
     *
     * @param writer the federation that is to write there, and claims an unused prefix; empty to
     *     read only
     * @param scratch a directory as for {@link BackupRepository}
     * @throws BucketException with the reason {@code WrongKey} or {@code PrefixInUse}, among others
     */
    public static void check(
            ObjectStore store,
            BucketAccess access,
            Optional<FederationUid> writer,
            Path scratch,
            Instant now)
            throws IOException {
        try (var files = new BackupRepository(store, access, "", scratch, now, () -> true)) {
            Path file = files.createScratchFile();
            Optional<OwnerMarker> marker = read(store, file);
            if (marker.isEmpty()) {
                checkKeyOnAnyBackup(store, access);
                if (writer.isEmpty()) {
                    return;
                }
                Files.write(
                        file,
                        Json.mapper()
                                .writeValueAsBytes(
                                        new OwnerMarker(
                                                FORMAT,
                                                writer.get().value(),
                                                access.derive("key check"))));
                store.putIfAbsent(KEY, file);
                marker = read(store, file);
            }
            marker.orElseThrow(() ->
                            new IOException(
                                    access + " does not list the object that was just written"))
                    .check(access, writer);
            // Otherwise a member could replace the marker, and so shut everybody out.
            if (writer.isPresent() && files.lockedUntil().isPresent()) {
                for (ObjectStore.Item item : store.list(KEY, KEY::equals)) {
                    store.extendLock(item, files.lockedUntil().get());
                }
            }
        }
    }

    private void check(BucketAccess access, Optional<FederationUid> writer) throws IOException {
        if (format != FORMAT) {
            throw new IOException(
                    "%s has backups of format %d, and this version reads %d; use the version that wrote them"
                            .formatted(access, format, FORMAT));
        }
        if (writer.filter(own -> !own.value().equals(federation)).isPresent()) {
            throw new BucketException(
                    BackupProblem.Reason.PrefixInUse,
                    "%s belongs to the federation %s; choose another prefix, or set readOnly to restore its backups"
                            .formatted(access, federation));
        }
        if (!keyCheck.equals(access.derive("key check"))) {
            throw wrongKey(access);
        }
    }

    private static Optional<OwnerMarker> read(ObjectStore store, Path file) throws IOException {
        Optional<ObjectStore.Item> item = store.list(KEY, KEY::equals).stream().findFirst();
        if (item.isEmpty()) {
            return Optional.empty();
        }
        String altered = "the object " + KEY + " was altered; delete it, and it is written again";
        if (item.get().bytes() > MAX_BYTES) {
            throw BucketException.damaged(altered);
        }
        store.get(item.get(), file);
        try {
            return Optional.of(
                    Document.parse(new String(Files.readAllBytes(file), UTF_8))
                            .read(OwnerMarker.class));
        } catch (DocumentException e) {
            throw new BucketException(BackupProblem.Reason.BackupDamaged, altered, e);
        }
    }

    /** Without a marker, the backups themselves show whether the key is theirs. */
    private static void checkKeyOnAnyBackup(ObjectStore store, BucketAccess access)
            throws IOException {
        var indexes = BackupRepository.Indexes.in(store, "", access::forFolder);
        if (indexes.backups().isEmpty() && !indexes.unknown().isEmpty()) {
            throw wrongKey(access);
        }
    }

    private static BucketException wrongKey(BucketAccess access) {
        return new BucketException(
                BackupProblem.Reason.WrongKey,
                "the backups in "
                        + access
                        + " have another key; use that key, or choose another prefix");
    }
}
