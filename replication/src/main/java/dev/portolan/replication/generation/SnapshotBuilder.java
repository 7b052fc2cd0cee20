package dev.portolan.replication.generation;

import dev.portolan.model.volume.GroupName;
import dev.portolan.replication.pages.PageStore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * Takes one snapshot in two steps. The pre-copy stores the changed pages while the application
 * runs. The final pass, during the pause, lists the volumes again and reads or clones only the
 * files that may have changed since. Not thread-safe.
 */
final class SnapshotBuilder {
    private static final int MAX_PRE_COPIES = 3;

    /** A pre-copy that stores this much took long enough to be worth another. */
    private static final long REPEAT_PRE_COPY_BYTES = 64 << 20;

    /** The manifest file of the previous pass, if there is one, and the stamps of its entries. */
    record Base(Optional<Path> manifestFile, ChangeStamps stamps) {}

    /** A finished manifest, and the stamps of its entries. */
    record Snapshot(GenerationManifest manifest, ChangeStamps stamps) {}

    private final GroupName group;
    private final GenerationId id;
    private final Map<String, Path> volumes;
    private final PageStore pages;
    private final BusyFiles busy = new BusyFiles();

    SnapshotBuilder(GroupName group, GenerationId id, Map<String, Path> volumes, PageStore pages) {
        this.group = group;
        this.id = id;
        this.volumes = volumes;
        this.pages = pages;
    }

    /** Writes the manifest into a staged generation, and its pages into the store. */
    Snapshot build(Base newest, StagedGeneration staged, WritePause pause) throws IOException {
        try (busy;
                var digester = new FileDigester(pages)) {
            if (pause instanceof WritePause.Copied) {
                var unstamped = new Base(newest.manifestFile(), new ChangeStamps());
                return finalPass(digester, unstamped, staged, pause);
            }
            Base base = newest;
            for (int pass = 0; pass < MAX_PRE_COPIES; pass++) {
                long addedBytes = pages.addedBytes();
                base = preCopy(digester, base, staged.createScratchFile());
                if (pages.addedBytes() - addedBytes < REPEAT_PRE_COPY_BYTES) {
                    break;
                }
                // The pause must not wait for the disk to absorb the pre-copy.
                pages.sync();
            }
            return finalPass(digester, base, staged, pause);
        }
    }

    private Base preCopy(FileDigester digester, Base base, Path file) throws IOException {
        busy.close();
        try (ManifestReader previous = ManifestReader.open(base.manifestFile());
                var manifest = new ManifestWriter(file)) {
            manifest.writeHeader(new ManifestReader.Header(group, id, Instant.EPOCH, false));
            ChangeStamps stamps =
                    new VolumeScanner(digester, previous, base.stamps(), manifest, busy, null)
                            .scan(volumes);
            manifest.endEntries();
            return new Base(Optional.of(file), stamps);
        }
    }

    private Snapshot finalPass(
            FileDigester digester, Base base, StagedGeneration staged, WritePause pause)
            throws IOException {
        try (ManifestReader previous = ManifestReader.open(base.manifestFile());
                var manifest = new ManifestWriter(staged.manifestFile());
                var clones = new FileClones()) {
            ManifestReader.Header header;
            ChangeStamps stamps;
            busy.flush();
            try (WritePause.Paused paused = pause.begin()) {
                busy.startWriteback();
                header =
                        new ManifestReader.Header(
                                group, id, paused.since(), paused.applicationConsistent());
                manifest.writeHeader(header);
                stamps =
                        new VolumeScanner(digester, previous, base.stamps(), manifest, busy, clones)
                                .scan(volumes);
            }
            manifest.endEntries();
            return new Snapshot(
                    clones.isEmpty()
                            ? manifest.finish(header)
                            : withClones(digester, clones, staged, header),
                    stamps);
        }
    }

    /** Replaces the staged manifest with one that has the pages of the cloned files. */
    private static GenerationManifest withClones(
            FileDigester digester,
            FileClones clones,
            StagedGeneration staged,
            ManifestReader.Header header)
            throws IOException {
        Path completed = staged.createScratchFile();
        try (ManifestReader draft = ManifestReader.open(staged.manifestFile());
                var manifest = new ManifestWriter(completed)) {
            manifest.writeHeader(header);
            clones.complete(digester, draft, manifest);
            manifest.endEntries();
            GenerationManifest summary = manifest.finish(header);
            Files.move(completed, staged.manifestFile(), StandardCopyOption.ATOMIC_MOVE);
            return summary;
        }
    }
}
