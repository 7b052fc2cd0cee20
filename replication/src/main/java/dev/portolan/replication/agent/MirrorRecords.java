package dev.portolan.replication.agent;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.csiaddons.MirrorRecord;
import dev.portolan.replication.generation.DurableFileOps;
import dev.portolan.replication.generation.GenerationId;
import dev.portolan.replication.generation.GenerationManifest;
import dev.portolan.replication.generation.StagedGeneration;
import dev.portolan.replication.generation.WritePause;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Stores each {@link MirrorRecord} as a generation with one file. The record thus reaches the
 * replica's disk under the same rules as a snapshot, and the controller needs to know no engine.
 * Callers hold the lock of the {@link GroupAgent}.
 */
final class MirrorRecords {
    private static final long MAX_BYTES = 4 << 20;

    /** No claim can have this name, so the native engine never restores a record into one. */
    private static final String VOLUME = "_mirror";

    /** A record, and the generation that holds it. */
    record Stored(GenerationManifest manifest, MirrorRecord content) {}

    private final LocalGenerations generations;
    private final Path directory;
    private final Path file;

    private Optional<Stored> lastRead = Optional.empty();

    MirrorRecords(LocalGenerations generations, Path groupDirectory) {
        this.generations = generations;
        directory = groupDirectory.resolve("staging-mirror");
        file = directory.resolve("record.json");
    }

    Optional<Stored> newest() {
        Optional<GenerationManifest> newest = generations.newest();
        if (!newest.equals(lastRead.map(Stored::manifest))) {
            lastRead = newest.map(this::read);
        }
        return lastRead;
    }

    private Stored read(GenerationManifest manifest) {
        try {
            generations.store().restore(manifest, volumes());
            if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                    || Files.size(file) > MAX_BYTES) {
                throw new IOException("its file is missing or too large");
            }
            return new Stored(
                    manifest, Document.parse(Files.readAllBytes(file)).read(MirrorRecord.class));
        } catch (IOException | DocumentException e) {
            throw new ReplicationException(
                    "generation " + manifest.id() + " does not describe mirrored volumes", e);
        }
    }

    /**
     * Stores a record as the next generation, and returns its number.
     *
     * @param copyTime a time such that the peer's storage has every earlier write
     */
    Generation add(VolumeGroup group, MirrorRecord content, Instant copyTime) {
        Generation number =
                Collections.max(
                                List.of(
                                        generations
                                                .newest()
                                                .map(manifest -> manifest.id().number())
                                                .orElse(Generation.NONE),
                                        group.spec().promote().orElse(Generation.NONE),
                                        group.status().host().usedGenerations()))
                        .next();
        try {
            Map<String, Path> volumes = volumes();
            DurableFileOps.replaceAtomically(file, Json.document(content).toBytes());
            var id = new GenerationId(group.spec().epoch(), number);
            try (StagedGeneration staged =
                    generations
                            .store()
                            .stageSnapshot(id, volumes, WritePause.stoppedAt(copyTime))) {
                generations.commit(staged);
            }
            return number;
        } catch (IOException e) {
            throw new ReplicationException("cannot write " + file, e);
        }
    }

    private Map<String, Path> volumes() throws IOException {
        return Map.of(VOLUME, Files.createDirectories(directory));
    }
}
