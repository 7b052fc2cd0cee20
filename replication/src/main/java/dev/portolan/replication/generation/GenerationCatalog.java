package dev.portolan.replication.generation;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.Retention;
import dev.portolan.replication.pages.NamespaceShares;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The complete generations of a {@link GenerationStore}. A generation exists exactly if its
 * manifest file does, so one rename or deletion adds or removes it. Thread-safe.
 */
final class GenerationCatalog implements AutoCloseable {
    static final String STAGING_PREFIX = "staging-";

    private static final Logger LOG = LoggerFactory.getLogger(GenerationCatalog.class);
    private static final String MANIFEST_SUFFIX = ".manifest";
    private static final String DAMAGED_PREFIX = "damaged-";
    private static final Duration MAX_CLOCK_SKEW = Duration.ofHours(1);

    private final GroupName group;
    private final Path root;
    private final NamespaceShares.Account disk;

    // All guarded by this.
    private final TreeMap<GenerationId, GenerationManifest> complete = new TreeMap<>();
    private final Map<GenerationId, Integer> pinCounts = new HashMap<>();
    private final Map<ClusterName, GenerationId> transferBases = new HashMap<>();

    private volatile Optional<Retention> retention = Optional.empty();
    private volatile boolean pruningSuspended;
    private volatile InstantSource horizon = () -> Instant.MAX;
    private volatile Generation spared = Generation.NONE;

    GenerationCatalog(GroupName group, Path root, NamespaceShares.Account disk) {
        this.disk = disk;
        this.group = group;
        this.root = root;
    }

    /** Loads the manifests, quarantines the invalid ones, and deletes unfinished work. */
    synchronized void recover() throws IOException {
        for (Path path : list()) {
            String name = String.valueOf(path.getFileName());
            if (name.startsWith(STAGING_PREFIX)) {
                DurableFileOps.deleteRecursively(path);
            } else if (name.endsWith(MANIFEST_SUFFIX)) {
                Optional<GenerationId> id =
                        GenerationId.parse(
                                name.substring(0, name.length() - MANIFEST_SUFFIX.length()));
                if (id.isPresent()) {
                    load(id.get());
                }
            }
        }
        charge();
        // A process that was killed may have left a rename that is not durable yet.
        DurableFileOps.sync(root);
    }

    private void load(GenerationId id) throws IOException {
        try {
            GenerationManifest manifest = ManifestReader.summarize(file(id));
            if (!manifest.id().equals(id) || !manifest.group().equals(group)) {
                throw new DamagedGenerationException(
                        "the manifest belongs to " + manifest.id() + " of " + manifest.group());
            }
            complete.put(id, manifest);
        } catch (DamagedGenerationException e) {
            moveAside(id, String.valueOf(e.getMessage()));
        }
    }

    private List<Path> list() throws IOException {
        try (Stream<Path> paths = Files.list(root)) {
            return paths.toList();
        }
    }

    Path file(GenerationId id) {
        return root.resolve(id + MANIFEST_SUFFIX);
    }

    /** Returns the generations, newest first. */
    synchronized List<GenerationManifest> all() {
        return List.copyOf(complete.descendingMap().values());
    }

    synchronized Optional<GenerationManifest> newestThat(Predicate<GenerationManifest> filter) {
        return complete.descendingMap().values().stream().filter(filter).findFirst();
    }

    /** Protects the newest matching generation from pruning until {@link #unpin}. */
    synchronized Optional<GenerationManifest> pin(Predicate<GenerationManifest> filter) {
        Optional<GenerationManifest> found = newestThat(filter);
        found.ifPresent(manifest -> pinCounts.merge(manifest.id(), 1, Integer::sum));
        return found;
    }

    synchronized void unpin(GenerationId id) {
        pinCounts.computeIfPresent(id, (_, count) -> count == 1 ? null : count - 1);
    }

    synchronized void keepAsTransferBase(ClusterName peer, GenerationId id) {
        transferBases.put(peer, id);
    }

    void suspendPruning(boolean suspended) {
        pruningSuspended = suspended;
    }

    void spare(Generation number) {
        spared = number;
    }

    void distrustTimesAfter(InstantSource newHorizon) {
        horizon = newHorizon;
    }

    void retain(Retention newRetention) {
        retention = Optional.of(newRetention);
    }

    /** Durably adds a generation whose manifest file and pages are synced, and prunes old ones. */
    synchronized void publish(Path manifestFile, GenerationManifest manifest) throws IOException {
        disk.take(0);
        Files.move(manifestFile, file(manifest.id()), StandardCopyOption.ATOMIC_MOVE);
        complete.remove(manifest.id());
        DurableFileOps.sync(root);
        complete.put(manifest.id(), manifest);
        transferBases.values().removeIf(id -> id.epoch().compareTo(manifest.id().epoch()) < 0);
        charge();
        prune();
    }

    synchronized List<DataLoss> losses() {
        return DataLoss.find(
                all(), retention.orElse(Retention.DEFAULT).graceDuration(), horizon.instant());
    }

    /**
     * Deletes the generations that nothing retains. A failure is logged, and left to the next call.
     */
    synchronized void prune() {
        Optional<Retention> rules = retention;
        if (rules.isEmpty() || pruningSuspended) {
            return;
        }
        List<GenerationManifest> all = all();
        BitSet kept =
                rules.get().select(all.stream().map(GenerationManifest::snapshotTime).toList());
        // Generations with wrong dates would otherwise use up the days and hours of the rules.
        List<GenerationManifest> plausible = withPlausibleTimes(all);
        rules
                .get()
                .select(plausible.stream().map(GenerationManifest::snapshotTime).toList())
                .stream()
                .forEach(i -> kept.set(all.indexOf(plausible.get(i))));
        losses().stream().flatMap(DataLoss::generations).map(all::indexOf).forEach(kept::set);
        IntStream.range(0, all.size())
                .filter(i -> all.get(i).id().number().compareTo(spared) <= 0)
                .findFirst()
                .ifPresent(kept::set);
        List<GenerationId> surplus =
                IntStream.range(0, all.size())
                        .filter(i -> !kept.get(i))
                        .mapToObj(i -> all.get(i).id())
                        .filter(id ->
                                !pinCounts.containsKey(id) && !transferBases.containsValue(id))
                        .toList();
        try {
            drop(surplus);
        } catch (IOException e) {

            LOG.warn("event=prune-failed group={} reason=\"{}\"", group, e.toString());
        }
    }

    /** Leaves out the generations that are dated in the future, or long before an earlier one. */
    private List<GenerationManifest> withPlausibleTimes(List<GenerationManifest> all) {
        Instant latest = horizon.instant();
        List<GenerationManifest> plausible = new ArrayList<>();
        for (GenerationManifest next : all.reversed()) {
            if (!next.snapshotTime().isAfter(latest)
                    && (plausible.isEmpty()
                            || next.snapshotTime()
                                    .plus(MAX_CLOCK_SKEW)
                                    .isAfter(plausible.getLast().snapshotTime()))) {
                plausible.add(next);
            }
        }
        return plausible.reversed();
    }

    synchronized void dropDiverged(Epoch epoch, Generation floor) throws IOException {
        List<GenerationId> diverged =
                complete.keySet().stream()
                        .filter(id ->
                                id.epoch().compareTo(epoch) < 0 && id.number().compareTo(floor) > 0)
                        .toList();
        drop(diverged);
        diverged.forEach(id ->
                LOG.info("event=generation-dropped group={} id={} floor={}", group, id, floor));
    }

    private void drop(List<GenerationId> ids) throws IOException {
        for (GenerationId id : ids) {
            Files.deleteIfExists(file(id));
        }
        if (!ids.isEmpty()) {
            DurableFileOps.sync(root);
            ids.forEach(complete::remove);
            charge();
        }
    }

    /** Moves a generation's manifest aside for inspection, in place of any earlier damaged one. */
    synchronized void quarantine(GenerationManifest manifest, String reason) throws IOException {
        if (complete.remove(manifest.id(), manifest)) {
            moveAside(manifest.id(), reason);
        }
    }

    private void moveAside(GenerationId id, String reason) throws IOException {
        LOG.error("event=generation-quarantined group={} id={} reason=\"{}\"", group, id, reason);
        if (!Files.exists(file(id))) {
            return;
        }
        for (Path path : list()) {
            if (String.valueOf(path.getFileName()).startsWith(DAMAGED_PREFIX)) {
                DurableFileOps.deleteRecursively(path);
            }
        }
        Files.move(
                file(id),
                root.resolve(DAMAGED_PREFIX + id + MANIFEST_SUFFIX),
                StandardCopyOption.ATOMIC_MOVE);
        DurableFileOps.sync(root);
    }

    private void charge() {
        disk.set(complete.keySet().stream().mapToLong(id -> file(id).toFile().length()).sum());
    }

    @Override
    public void close() {
        disk.close();
    }
}
