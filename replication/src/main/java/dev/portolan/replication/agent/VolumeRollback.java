package dev.portolan.replication.agent;

import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.model.volume.Rollback;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.generation.GenerationManifest;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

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
    private final GroupPods pods;
    private volatile Generation prepared = Generation.NONE;
    private volatile Generation withOtherClaims = Generation.NONE;

    VolumeRollback(
            AgentPorts ports, DurableLedger ledger, LocalGenerations generations, GroupPods pods) {
        this.ports = ports;
        this.ledger = ledger;
        this.generations = generations;
        this.pods = pods;
    }

    /**
     * Verifies the generation while the application still runs. A damaged one is quarantined, and
     * so leaves the report, as does one that has other claims than the group.
     */
    void prepare(VolumeGroup.Spec spec) {
        Optional<Generation> wanted = generationOf(spec, Rollback.Stage.Prepare);
        // A pod that restarts on another node would take the group there, without its older
        // generations.
        pods.holdMounts(
                wanted.isPresent()
                        || (generationOf(spec, Rollback.Stage.Apply).isPresent()
                                && !ledger.get().isWriter()));
        Optional<GenerationManifest> manifest = wanted.flatMap(generations.store()::find);
        if (manifest.isEmpty()) {
            prepared = Generation.NONE;
        } else if (!prepared.equals(wanted.orElseThrow()) && generations.isIntact(manifest.get())) {
            boolean fits =
                    generations.store().claims(manifest.get()).equals(Set.copyOf(spec.claims()));
            prepared = fits ? wanted.orElseThrow() : Generation.NONE;
            withOtherClaims = fits ? Generation.NONE : wanted.orElseThrow();
        }
    }

    /** Returns true if the volumes must be rolled back before this member may write. */
    boolean isDue(VolumeGroup.Spec spec) {
        EpochLedger current = ledger.get();
        return generationOf(spec, Rollback.Stage.Apply).isPresent()
                && spec.epoch().equals(current.epochSeen())
                && current.role().equals(Optional.of(VolumeGroup.Role.Primary))
                && !current.isWriter();
    }

    /**
     * Saves and replaces the volumes, and returns the status message. Safe to repeat after a crash.
     */
    String apply(VolumeGroup volumeGroup) {
        Generation number = generationOf(volumeGroup.spec(), Rollback.Stage.Apply).orElseThrow();
        Optional<GenerationManifest> manifest = generations.store().find(number);
        if (manifest.isEmpty()) {
            return "generation " + number + " is not stored on this member";
        }
        Optional<String> unmounted = pods.awaitForRestore();
        if (unmounted.isPresent()) {
            return unmounted.get();
        }
        Map<String, Path> directories = ports.directories().forGroup(volumeGroup);
        EpochLedger current = ledger.get();
        if (!current.writer().equals(Epoch.NONE)) {
            generations
                    .store()
                    .preserveDivergence(
                            current.writer(), ports.clock().wall().instant(), directories);
            // From here on, no later epoch may take the volumes for complete.
            ledger.update(current.clearWriter());
        }
        generations.store().restore(manifest.get(), directories);
        ledger.update(ledger.get().markAsWriter());
        LOG.info(
                "event=rolled-back group={} epoch={} generation={}",
                current.group(),
                current.epochSeen(),
                manifest.get().id());
        return "";
    }

    /** Returns the retained generations. The one that the spec names is never thinned out. */
    RestorePoint.Report report(Optional<Rollback> rollback) {
        List<RestorePoint> all =
                generations.store().all().stream()
                        .filter(manifest -> !manifest.id().number().equals(withOtherClaims))
                        .map(manifest ->
                                new RestorePoint(manifest.id().number(), manifest.snapshotTime()))
                        .toList();
        Set<RestorePoint> listed = Set.copyOf(RestorePoint.thin(all, RestorePoint.MAX_LISTED - 1));
        return new RestorePoint.Report(
                all.stream()
                        .filter(point ->
                                listed.contains(point)
                                        || rollback.map(Rollback::generation)
                                                .equals(Optional.of(point.generation())))
                        .toList(),
                prepared);
    }

    private static Optional<Generation> generationOf(VolumeGroup.Spec spec, Rollback.Stage stage) {
        return spec.rollback()
                .filter(rollback -> rollback.stage() == stage)
                .map(Rollback::generation);
    }
}
