package dev.portolan.replication.agent;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;

import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.model.volume.Rollback;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.generation.GenerationManifest;
import dev.portolan.replication.generation.GenerationStore;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Rolls the primary's volumes back to an older generation. No generation is deleted: the next
 * snapshot has the old content under a new number. Callers hold the lock of the {@link GroupAgent},
 * except for {@link #report}.
 */
final class VolumeRollback {
    private static final Logger LOG = LoggerFactory.getLogger(VolumeRollback.class);

    private final AgentPorts ports;
    private final DurableLedger ledger;
    private final LocalGenerations generations;
    private final GroupVolumes volumes;
    private final GroupPods pods;
    private final ImportedGeneration imported;
    private volatile Generation prepared = Generation.NONE;
    private Optional<TrialRunner.Subject> subject = Optional.empty();
    private volatile Optional<GenerationManifest> withOtherClaims = Optional.empty();

    VolumeRollback(AgentPorts ports, GroupParts parts) {
        this.ports = ports;
        ledger = parts.ledger();
        generations = parts.generations();
        volumes = parts.volumes();
        pods = parts.pods();
        imported = parts.imported();
    }

    /**
     * Verifies the generation while the application still runs. A damaged one is quarantined, and
     * so leaves the report, as does one that has other claims than the group.
     */
    void prepare(VolumeGroup.Spec spec) {
        Optional<Generation> wanted = generationOf(spec, Rollback.Stage.Prepare);
        // A pod that restarts on another node would take the group there, and the generation would
        // follow only later.
        pods.holdMounts(
                wanted.isPresent()
                        || (generationOf(spec, Rollback.Stage.Apply).isPresent()
                                && !ledger.get().isWriter()));
        GenerationStore store = storeOf(spec.rollback());
        Optional<GenerationManifest> manifest = wanted.flatMap(store::find);
        if (manifest.isEmpty()) {
            prepared = Generation.NONE;
        } else if (!prepared.equals(wanted.orElseThrow())
                && !manifest.equals(withOtherClaims)
                && LocalGenerations.isIntact(store, manifest.get())) {
            subject =
                    claimsFor(store, manifest.get(), spec)
                            .map(claims ->
                                    new TrialRunner.Subject(
                                            () -> store.sampleForTrial(manifest.orElseThrow()),
                                            claims));
            prepared = subject.isPresent() ? wanted.orElseThrow() : Generation.NONE;
            withOtherClaims = manifest.filter(_ -> subject.isEmpty());
        }
    }

    /** Returns the generation that has been prepared, for as long as the application runs. */
    Optional<TrialRunner.Subject> trialSubject(VolumeGroup.Spec spec) {
        return subject.filter(_ ->
                spec.role() == VolumeGroup.Role.Primary
                        && generationOf(spec, Rollback.Stage.Prepare)
                                .equals(Optional.of(prepared)));
    }

    private GenerationStore storeOf(Optional<Rollback> rollback) {
        return imported.follow(rollback).orElse(generations.store());
    }

    /**
     * Returns the group's claim for each claim of a generation, or empty if they do not correspond.
     * A claim of another application corresponds by its name, or else as the only one left, or else
     * by the part of its name before the first hyphen, which is the name of a StatefulSet's
     * template.
     */
    private static Optional<Map<String, String>> claimsFor(
            GenerationStore store, GenerationManifest manifest, VolumeGroup.Spec spec) {
        Set<String> saved = store.claims(manifest);
        Set<String> own = Set.copyOf(spec.claims());
        boolean isForeign =
                spec.rollback()
                        .flatMap(Rollback::source)
                        .filter(source -> !source.copy().isEmpty())
                        .isPresent();
        return (isForeign || saved.equals(own)) ? pairClaims(saved, own) : Optional.empty();
    }

    static Optional<Map<String, String>> pairClaims(Set<String> saved, Set<String> own) {
        Set<String> renamed = Sets.difference(own, saved);
        Map<String, String> pairs = new HashMap<>();
        for (String claim : saved) {
            List<String> matches =
                    own.contains(claim)
                            ? List.of(claim)
                            : renamed.stream()
                                    .filter(other ->
                                            renamed.size() == 1
                                                    || other.replaceFirst("-.*", "")
                                                            .equals(claim.replaceFirst("-.*", "")))
                                    .toList();
            if (matches.size() != 1 || pairs.containsValue(matches.getFirst())) {
                return Optional.empty();
            }
            pairs.put(claim, matches.getFirst());
        }
        return Optional.of(pairs).filter(_ -> pairs.size() == own.size());
    }

    /** Returns true if the volumes must be rolled back before this member may write. */
    boolean isDue(VolumeGroup.Spec spec) {
        EpochLedger current = ledger.get();
        return generationOf(spec, Rollback.Stage.Apply).isPresent()
                && spec.epoch().equals(current.epochSeen())
                && current.role().equals(Optional.of(VolumeGroup.Role.Primary))
                && !current.isWriter();
    }

    /** Saves and replaces the volumes, which are mounted. Safe to repeat after a crash. */
    void apply(VolumeGroup volumeGroup) {
        Generation number = generationOf(volumeGroup.spec(), Rollback.Stage.Apply).orElseThrow();
        GenerationStore store = storeOf(volumeGroup.spec().rollback());
        GenerationManifest manifest =
                store.find(number)
                        .orElseThrow(() ->
                                new ReplicationException(
                                        "generation " + number + " is not stored on this member"));
        EpochLedger current = ledger.get();
        Map<String, String> claims =
                claimsFor(store, manifest, volumeGroup.spec())
                        .orElseThrow(() ->
                                new ReplicationException(
                                        "generation "
                                                + number
                                                + " has other claims than the workload"));
        store.skipOwners(volumeGroup.spec().mover().skipOwners());
        volumes.restoreAndOwn(
                volumeGroup,
                directories -> {
                    setAside(directories);
                    store.restore(
                            manifest,
                            Maps.transformValues(
                                    claims,
                                    claim -> Objects.requireNonNull(directories.get(claim))));
                });
        LOG.info(
                "event=rolled-back group={} epoch={} generation={}",
                current.group(),
                current.epochSeen(),
                manifest.id());
    }

    /** Copies the volumes to a divergence directory, and marks their content as obsolete. */
    private void setAside(Map<String, Path> directories) {
        EpochLedger current = ledger.get();
        if (!current.writer().equals(Epoch.NONE)
                && !directories.values().stream().allMatch(GenerationStore::isEmpty)) {
            generations
                    .store()
                    .preserveDivergence(
                            current.writer(), ports.clock().wall().instant(), directories);
        }
        // From here on, no later epoch may take the volumes for complete.
        ledger.update(current.clearWriter());
    }

    /** Returns the retained generations. The one that the spec names is never thinned out. */
    RestorePoint.Report report(Optional<Rollback> rollback) {
        GenerationStore store = generations.store();
        List<GenerationManifest> beforeLosses = store.beforeLosses();
        List<RestorePoint> points =
                new ArrayList<>(
                        listed(
                                fitting(store).toList(),
                                beforeLosses,
                                rollback.map(Rollback::generation).orElse(Generation.NONE)));
        Optional<RestorePoint.Source> source = rollback.flatMap(Rollback::source);
        if (source.isPresent()) {
            fitting(storeOf(rollback))
                    .forEach(manifest -> points.add(manifest.restorePoint().heldBy(source.get())));
        }
        return new RestorePoint.Report(
                points,
                prepared,
                beforeLosses.stream().map(GenerationManifest::restorePoint).toList());
    }

    private Stream<GenerationManifest> fitting(GenerationStore store) {
        return store.all().stream()
                .filter(manifest -> !withOtherClaims.equals(Optional.of(manifest)));
    }

    /**
     * Returns the points for a status, with room for one more. It keeps the pinned ones and one
     * number.
     */
    static List<RestorePoint> listed(
            List<GenerationManifest> all, List<GenerationManifest> pinned, Generation number) {
        List<RestorePoint> points = all.stream().map(GenerationManifest::restorePoint).toList();
        Set<RestorePoint> kept =
                new HashSet<>(
                        RestorePoint.thin(points, RestorePoint.MAX_LISTED - 2 - pinned.size()));
        pinned.forEach(manifest -> kept.add(manifest.restorePoint()));
        return points.stream()
                .filter(point -> kept.contains(point) || point.generation().equals(number))
                .toList();
    }

    /** Returns a description of a received generation that cannot be restored. */
    Optional<String> problem(VolumeGroup.Spec spec) {
        return withOtherClaims
                .filter(manifest ->
                        spec.rollback().flatMap(Rollback::source).isPresent()
                                && storeOf(spec.rollback()).all().contains(manifest))
                .map(manifest ->
                        "generation "
                                + manifest.id().number()
                                + " of "
                                + manifest.group()
                                + " has other claims than the workload");
    }

    private static Optional<Generation> generationOf(VolumeGroup.Spec spec, Rollback.Stage stage) {
        return spec.rollback()
                .filter(rollback -> rollback.stage() == stage)
                .map(Rollback::generation);
    }
}
