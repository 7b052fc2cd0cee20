package dev.portolan.replication.agent;

import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.model.volume.Rollback;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.generation.DurableFileOps;
import dev.portolan.replication.generation.GenerationStore;
import dev.portolan.replication.mover.ReceiverPolicy;
import dev.portolan.replication.mover.TransferHello;
import dev.portolan.replication.pages.StoreBudget;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;

/**
 * The generation that a primary receives for a Restore, from a replica, a retained copy or a
 * bucket. It has a store of its own, because it may belong to another group, whose numbers mean
 * nothing here. Thread-safe.
 */
final class ImportedGeneration {
    private static final String PREFIX = "import-";

    private record Open(Path directory, GenerationStore store) {}

    private final Path groupDirectory;
    private final StoreBudget budget;

    // All guarded by this. An earlier process may have left a store.
    private Optional<Open> open = Optional.empty();
    private boolean mayHaveLeftovers = true;
    private boolean closed;

    ImportedGeneration(Path groupDirectory, StoreBudget budget) {
        this.groupDirectory = groupDirectory;
        this.budget = budget;
    }

    /**
     * Returns the store for a rollback's generation, or empty if it names no source. Deletes any
     * other.
     */
    synchronized Optional<GenerationStore> follow(Optional<Rollback> rollback) {
        Optional<RestorePoint.Source> source = rollback.flatMap(Rollback::source);
        Optional<Path> wanted =
                source.map(from -> from + " " + rollback.orElseThrow().generation())
                        .map(id -> UUID.nameUUIDFromBytes(id.getBytes(StandardCharsets.UTF_8)))
                        .map(digest -> groupDirectory.resolve(PREFIX + digest));
        if (!closed && (mayHaveLeftovers || !wanted.equals(open.map(Open::directory)))) {
            open.ifPresent(current -> current.store().close());
            open = Optional.empty();
            mayHaveLeftovers = true;
            deleteAllBut(wanted);
            if (wanted.isPresent()) {
                GroupName group = GroupName.parse(source.orElseThrow().group());
                GenerationStore store = GenerationStore.open(group, wanted.get(), budget);
                open = Optional.of(new Open(wanted.get(), store));
            }
            mayHaveLeftovers = false;
        }
        return open.map(Open::store);
    }

    /**
     * Admits the generation that a primary is preparing, if this is it and it has not arrived yet.
     */
    Optional<ReceiverPolicy.Decision> admit(TransferHello hello, Optional<Rollback> rollback) {
        return rollback.filter(wanted ->
                        wanted.stage() == Rollback.Stage.Prepare
                                && wanted.generation().equals(hello.generation().number()))
                .flatMap(Rollback::source)
                .filter(source ->
                        !source.isBackup()
                                && source.member().equals(hello.sender())
                                && source.group().equals(hello.group().toString()))
                .flatMap(_ -> follow(rollback))
                .filter(store -> store.newest().isEmpty())
                .map(store ->
                        new ReceiverPolicy.Admitted(
                                store,
                                staged -> {
                                    staged.commit();
                                    return Optional.empty();
                                }));
    }

    private void deleteAllBut(Optional<Path> wanted) {
        try (DirectoryStream<Path> stores =
                Files.newDirectoryStream(groupDirectory, PREFIX + "*")) {
            for (Path store : stores) {
                if (!wanted.equals(Optional.of(store))) {
                    DurableFileOps.deleteRecursively(store);
                }
            }
        } catch (IOException e) {
            throw new ReplicationException(
                    "cannot delete an imported generation in " + groupDirectory, e);
        }
    }

    /** Ends all changes to the group's directory. */
    synchronized void close() {
        closed = true;
        open.ifPresent(current -> current.store().close());
    }
}
