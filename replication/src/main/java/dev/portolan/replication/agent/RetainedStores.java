package dev.portolan.replication.agent;

import com.google.common.collect.ImmutableList;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.quantity.DurationParser;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.model.volume.RetainedCopy;
import dev.portolan.model.volume.Retention;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.generation.DurableFileOps;
import dev.portolan.replication.generation.GenerationId;
import dev.portolan.replication.generation.GenerationManifest;
import dev.portolan.replication.generation.GenerationStore;
import dev.portolan.replication.pages.NamespaceShares;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The generations of the groups that this node no longer hosts. If the group has moved to another
 * node, they are sent there and then deleted. If its protection has ended, they stay for the grace
 * period, as a {@link RetainedCopy}.
 *
 * <p>Each store is a directory below {@code retained/}, and takes no heap unless it is being sent.
 * One thread calls {@link #poll}, and another may call the other methods.
 */
final class RetainedStores {
    private static final Logger LOG = LoggerFactory.getLogger(RetainedStores.class);
    private static final String DIRECTORY = "retained";
    private static final String MARKER = "retained.json";
    private static final String GRACE_PERIOD = "grace-period";
    private static final String GRANT = "grant.json";
    private static final int MAX_NAME_PREFIX = 40;
    private static final Duration MIN_HANDOVER_TIME = Duration.ofDays(1);

    /**
     * The file that turns a group's directory into a retained store.
     *
     * @param home the name of the group's directory, in which its divergences stay
     * @param epoch the highest epoch that the node had seen
     * @param primary the primary of that epoch, if the node knew it
     * @param hostMoved true if the group went to another node, and false if its VolumeGroup was
     *     deleted
     */
    record Marker(
            String name,
            String home,
            Epoch epoch,
            Optional<ClusterName> primary,
            boolean hostMoved,
            RetainedCopy.Status copy) {
        Marker {
            if (name.isEmpty() || home.isEmpty() || epoch == null || copy == null) {
                throw new IllegalArgumentException(
                        "it lacks the name, the directory, the epoch or the copy");
            }
        }
    }

    /**
     * A store and the progress of sending it.
     *
     * @param delivered the generations that the new host has confirmed
     */
    private record Entry(
            Marker marker,
            BackgroundTransfer transfer,
            Set<GenerationId> delivered,
            AtomicBoolean handedOver,
            NamespaceShares.Account disk) {}

    private final GroupEnvironment environment;
    private final MemberVolumeApi api;
    private final Path dataDirectory;
    private final Map<String, Entry> entries = new ConcurrentHashMap<>();

    RetainedStores(GroupEnvironment environment, Path dataDirectory) {
        this.environment = environment;
        this.dataDirectory = dataDirectory;
        api = environment.api();
    }

    /** Stores the parts of a group's spec that are needed when the spec is gone. */
    static void remember(Path directory, String gracePeriod, RetainedCopy.SignedGrant grant) {
        try {
            DurableFileOps.replaceAtomically(
                    directory.resolve(GRANT), Json.document(grant).toBytes());
            DurableFileOps.replaceAtomically(
                    directory.resolve(GRACE_PERIOD), gracePeriod.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new ReplicationException("cannot write to " + directory, e);
        }
    }

    private static Optional<RetainedCopy.SignedGrant> grant(Path directory) {
        try {
            return Optional.of(
                    Document.parse(Files.readAllBytes(directory.resolve(GRANT)))
                            .read(RetainedCopy.SignedGrant.class));
        } catch (IOException | DocumentException e) {
            return Optional.empty(); // The node has not seen a spec of the group.
        }
    }

    private static Duration gracePeriod(Path directory) {
        try {
            return DurationParser.parse(Files.readString(directory.resolve(GRACE_PERIOD)));
        } catch (IOException | IllegalArgumentException e) {
            return Retention.DEFAULT.graceDuration(); // The node has not seen a spec of the group.
        }
    }

    /**
     * Loads the retained stores, and completes a {@link #retain} or a purge that a crash has cut
     * short.
     */
    void recover() throws IOException {
        Path root = dataDirectory.resolve(DIRECTORY);
        DurableFileOps.createDirectories(root);
        for (Path directory : list(root, "*")) {
            if (!Files.exists(directory.resolve(MARKER))) {
                DurableFileOps.deleteRecursively(directory);
            }
        }
        for (Path directory :
                Stream.concat(list(root, "*").stream(), list(dataDirectory, "*_*").stream())
                        .toList()) {
            try {
                if (Files.exists(directory.resolve(MARKER))) {
                    settle(
                            directory,
                            Document.parse(Files.readAllBytes(directory.resolve(MARKER)))
                                    .read(Marker.class));
                }
            } catch (IOException | DocumentException e) {
                LOG.error(
                        "event=retained-copy-unreadable folder={} reason=\"{}\"",
                        directory,
                        e.getMessage());
            }
        }
    }

    /**
     * Takes over a group's directory with its ledger and generations, and closes the store. Safe to
     * repeat.
     *
     * @param hostMoved true if the group went to another node
     */
    void retain(
            GenerationStore store,
            Path directory,
            Optional<EpochLedger> ledger,
            boolean hostMoved) {
        GroupName group = store.group();
        Duration keep =
                Collections.max(
                        List.of(
                                gracePeriod(directory),
                                hostMoved ? MIN_HANDOVER_TIME : Duration.ZERO));
        var copy =
                new RetainedCopy.Status(
                        environment.self(),
                        environment.node(),
                        group.toString(),
                        listedPoints(store),
                        store.storedBytes(),
                        environment.ages().latest().plus(keep).truncatedTo(ChronoUnit.SECONDS),
                        grant(directory));
        String prefix = (group.namespace() + "-" + group.application()).replace('.', '-');
        String name =
                prefix.substring(0, Math.min(prefix.length(), MAX_NAME_PREFIX))
                        + "-"
                        + UUID.randomUUID().toString().substring(0, 8);
        var marker =
                new Marker(
                        name,
                        String.valueOf(directory.getFileName()),
                        ledger.map(EpochLedger::epochSeen).orElse(Epoch.NONE),
                        ledger.flatMap(EpochLedger::primary),
                        hostMoved,
                        copy);
        store.close();
        try {
            DurableFileOps.replaceAtomically(
                    directory.resolve(MARKER), Json.document(marker).toBytes());
            settle(directory, marker);
        } catch (IOException e) {
            throw new ReplicationException("cannot retain the generations in " + directory, e);
        }
        LOG.info(
                "event=copy-retained group={} copy={} generations={} until={}",
                group,
                name,
                copy.points().size(),
                copy.keepUntil());
    }

    private static List<RestorePoint> listedPoints(GenerationStore store) {
        return VolumeRollback.listed(store.all(), store.beforeLosses(), Generation.NONE);
    }

    /**
     * Moves a marked directory below {@code retained/}, and its divergences back to the group's
     * own.
     */
    private void settle(Path directory, Marker marker) throws IOException {
        Path target = directoryOf(marker);
        if (!directory.equals(target)) {
            Files.move(directory, target, StandardCopyOption.ATOMIC_MOVE);
            DurableFileOps.sync(dataDirectory.resolve(DIRECTORY));
            DurableFileOps.sync(dataDirectory);
        }
        for (Path divergence : list(target, "divergence-e*")) {
            Path home = dataDirectory.resolve(marker.home());
            DurableFileOps.createDirectories(home);
            Files.setPosixFilePermissions(home, Files.getPosixFilePermissions(target));
            Files.move(
                    divergence,
                    home.resolve(divergence.getFileName()),
                    StandardCopyOption.ATOMIC_MOVE);
            DurableFileOps.sync(home);
        }
        NamespaceShares.Account disk =
                environment
                        .budget()
                        .disk()
                        .open(GroupName.parse(marker.copy().group()).namespace());
        disk.set(marker.copy().bytes());
        entries.put(
                marker.name(),
                new Entry(
                        marker,
                        new BackgroundTransfer(environment),
                        ConcurrentHashMap.newKeySet(),
                        new AtomicBoolean(),
                        disk));
    }

    boolean canRevive(GroupName group, VolumeGroup.Spec spec) {
        return revivable(group, spec).isPresent();
    }

    /**
     * The end of a protection raises the epoch. So under the same grant, only the VolumeGroup was
     * deleted. A restored control cluster may grant the same epoch to another member.
     */
    private Optional<Entry> revivable(GroupName group, VolumeGroup.Spec spec) {
        return entries.values().stream()
                .filter(entry ->
                        !entry.marker().hostMoved()
                                && entry.marker().copy().group().equals(group.toString())
                                && entry.marker().epoch().equals(spec.epoch())
                                && (entry.marker().primary().isEmpty()
                                        || entry.marker().primary().equals(spec.primary())))
                .findFirst();
    }

    /**
     * Gives a group its directory back, with ledger and generations, if its VolumeGroup has
     * returned in the same epoch.
     */
    synchronized void revive(GroupName group, VolumeGroup.Spec spec) {
        Optional<Entry> found = revivable(group, spec);
        if (found.isEmpty()) {
            return;
        }
        Marker marker = found.get().marker();
        if (found.get().transfer().isRunning()) {
            throw new ReplicationException("the copy " + marker.name() + " is being sent");
        }
        Path home = dataDirectory.resolve(marker.home());
        try {
            for (Path divergence :
                    Files.exists(home) ? list(home, "divergence-e*") : List.<Path>of()) {
                Files.move(
                        divergence,
                        directoryOf(marker).resolve(divergence.getFileName()),
                        StandardCopyOption.ATOMIC_MOVE);
            }
            Files.deleteIfExists(home);
            Files.move(directoryOf(marker), home, StandardCopyOption.ATOMIC_MOVE);
            Objects.requireNonNull(entries.remove(marker.name())).disk().close();
            DurableFileOps.sync(dataDirectory);
            Files.delete(home.resolve(MARKER));
            DurableFileOps.sync(home);
        } catch (IOException e) {
            throw new ReplicationException(
                    "cannot take back the generations in " + directoryOf(marker), e);
        }
        LOG.warn(
                "event=copy-revived group={} reason=\"its VolumeGroup was deleted and has"
                        + " returned\"",
                group);
    }

    /** Purges, sends and publishes the stores, and deletes the objects of those that are gone. */
    void poll() {
        Instant now = environment.ages().earliest();
        for (Entry entry : entries.values()) {
            RetainedCopy.Status copy = entry.marker().copy();
            if (entry.handedOver().get() || copy.points().isEmpty()) {
                purge(entry, "it has no generation that its group needs");
            } else if (!now.isBefore(copy.keepUntil())) {
                purge(entry, "its grace period has ended");
            }
        }
        Map<String, RetainedCopy> published =
                api.listRetainedCopies().stream()
                        .filter(copy -> copy.status().node().equals(environment.node()))
                        .collect(Collectors.toMap(RetainedCopy::name, copy -> copy));
        for (Entry entry : entries.values()) {
            follow(entry, Optional.ofNullable(published.get(entry.marker().name())));
        }
        published.keySet().stream()
                .filter(name -> !entries.containsKey(name))
                .forEach(api::deleteRetainedCopy);
    }

    private void follow(Entry entry, Optional<RetainedCopy> object) {
        RetainedCopy.Spec spec = object.map(RetainedCopy::spec).orElse(RetainedCopy.Spec.NONE);
        if (spec.purge()) {
            purge(entry, "a person asked for it");
            return;
        }
        Optional<VolumeGroup.Target> host = newHost(entry.marker());
        if (spec.send().isPresent()) {
            RetainedCopy.Transfer wanted = spec.send().get();
            start(
                    entry,
                    store ->
                            entry.transfer()
                                    .sendForRestore(store, wanted.generation(), wanted.to()));
        } else if (host.isPresent()) {
            start(entry, store -> handOver(entry, store, host.get()));
        }
        // The control cluster would delete the object of an overdue copy again.
        if (object.isEmpty()
                && environment.now().isBefore(entry.marker().copy().keepUntil())
                && (host.isEmpty() || entry.transfer().keepsFailing())) {
            api.createRetainedCopy(
                    new RetainedCopy(
                            entry.marker().name(), RetainedCopy.Spec.NONE, entry.marker().copy()));
        }
    }

    private Optional<VolumeGroup.Target> newHost(Marker marker) {
        return api.listGroups().stream()
                .filter(group ->
                        marker.hostMoved() && group.spec().group().equals(marker.copy().group()))
                .map(VolumeGroup::status)
                .map(status ->
                        new VolumeGroup.Target(
                                environment.self(), status.host().address(), status.receiverPort()))
                .findFirst();
    }

    private synchronized void start(Entry entry, Consumer<GenerationStore> work) {
        if (!entries.containsKey(entry.marker().name())) {
            return; // It was revived meanwhile.
        }
        entry.transfer()
                .tryStart(
                        entry.marker().copy().group(),
                        () -> {
                            GenerationStore store =
                                    GenerationStore.open(
                                            GroupName.parse(entry.marker().copy().group()),
                                            directoryOf(entry.marker()),
                                            environment.budget());
                            try {
                                work.accept(store);
                            } finally {
                                store.close();
                            }
                        });
    }

    /** Sends the newest generation first, because a host whose volume was replaced waits for it. */
    private static void handOver(Entry entry, GenerationStore store, VolumeGroup.Target host) {
        for (GenerationManifest manifest : store.all()) {
            if (!entry.delivered().contains(manifest.id())) {
                entry.transfer().send(store, manifest, host, entry.marker().epoch());
                entry.delivered().add(manifest.id());
            }
        }
        entry.handedOver().set(true);
    }

    /**
     * Deletes a store, unless it is being sent. Without its marker, a crash leaves nothing to be
     * found.
     */
    private synchronized void purge(Entry entry, String reason) {
        if (entry.transfer().isRunning() || !entries.containsKey(entry.marker().name())) {
            return;
        }
        Marker marker = entry.marker();
        try {
            Files.deleteIfExists(directoryOf(marker).resolve(MARKER));
            DurableFileOps.deleteRecursively(directoryOf(marker));
            DurableFileOps.sync(dataDirectory.resolve(DIRECTORY));
        } catch (IOException e) {
            throw new ReplicationException("cannot delete " + directoryOf(marker), e);
        }
        Objects.requireNonNull(entries.remove(marker.name())).disk().close();
        LOG.info(
                "event=copy-purged group={} copy={} reason=\"{}\"",
                marker.copy().group(),
                marker.name(),
                reason);
    }

    private Path directoryOf(Marker marker) {
        return dataDirectory.resolve(DIRECTORY).resolve(marker.name());
    }

    private static List<Path> list(Path directory, String glob) throws IOException {
        try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, glob)) {
            return ImmutableList.copyOf(found);
        }
    }
}
