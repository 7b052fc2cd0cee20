package dev.portolan.replication.agent;

import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.generation.GenerationManifest;
import dev.portolan.replication.generation.GenerationStore;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Prepares a member's volumes for a change of primary: preserves local writes that may not have
 * been replicated, and restores a snapshot generation on promotion. Callers hold the lock of the
 * {@link GroupAgent}.
 *
 * <p>The primary is the only member that writes the volumes, and each grant of that role starts a
 * new epoch. Writes that the next primary never received (divergence) are saved for manual recovery
 * and never merged.
 */
final class VolumeHandover {
    private static final Logger LOG = LoggerFactory.getLogger(VolumeHandover.class);

    private final AgentPorts ports;
    private final LocalGenerations generations;

    VolumeHandover(AgentPorts ports, LocalGenerations generations) {
        this.ports = ports;
        this.generations = generations;
    }

    /** Creates or grows the claims, except for those that arrive with the workload. */
    void createClaims(VolumeGroup volumeGroup) {
        for (VolumeGroup.ClaimStorage storage : volumeGroup.spec().storage()) {
            if (storage.source() != VolumeGroup.ClaimSource.Propagated) {
                ports.member().ensureClaim(volumeGroup.namespace(), storage);
            }
        }
    }

    /** Restores generation {@code from}, or a newer one of the same history, into the claims. */
    void promote(
            VolumeGroup volumeGroup,
            EpochLedger ledger,
            Generation from,
            Map<String, Path> directories) {
        if (!ledger.writer().equals(Epoch.NONE)) {
            preserveDivergence(volumeGroup, ledger, () -> directories);
        }
        GenerationManifest manifest =
                newerFromPreviousEpoch(ledger.epochSeen(), from)
                        .or(() -> generations.store().find(from))
                        .orElseThrow(() ->
                                new ReplicationException(
                                        "generation "
                                                + from
                                                + " of "
                                                + ledger.group()
                                                + " is not stored on this member"));
        generations.restore(manifest, directories);
        generations.markRestored(ledger.epochSeen(), manifest);
        LOG.info(
                "event=generation-installed group={} epoch={} generation={}",
                ledger.group(),
                ledger.epochSeen(),
                manifest.id());
    }

    /**
     * Returns a generation that the previous primary delivered after the leader chose {@code from}.
     * It is complete and from the previous epoch, so it extends the same history. If {@code from}
     * is older than that epoch, a rollback may lie between the two, which the reported loss would
     * not cover.
     */
    private Optional<GenerationManifest> newerFromPreviousEpoch(Epoch epoch, Generation from) {
        return generations
                .newest()
                .filter(newest -> newest.id().epoch().next().equals(epoch))
                .filter(newest ->
                        generations
                                .store()
                                .find(from)
                                .map(chosen -> chosen.id().epoch().equals(newest.id().epoch()))
                                .orElse(true))
                .filter(newest -> newest.id().number().compareTo(from) > 0);
    }

    /**
     * Copies the volumes to a divergence directory if they may hold unreplicated writes. Skips the
     * copy after a clean step-down, if they are empty or gone, or if they equal the generation that
     * the new primary starts from.
     */
    void preserveDivergence(
            VolumeGroup volumeGroup, EpochLedger ledger, Supplier<Map<String, Path>> volumes) {
        Epoch writerEpoch = ledger.writer();
        Generation floor = volumeGroup.spec().promote().orElse(Generation.NONE);
        if (ledger.handedOverCleanly(floor)) {
            return;
        }
        Map<String, Path> directories = volumes.get();
        if (directories.values().stream().allMatch(GenerationStore::isEmpty)) {
            return;
        }
        boolean fullyReplicated =
                writerEpoch.next().equals(ledger.epochSeen())
                        && generations
                                .store()
                                .find(floor)
                                .map(manifest ->
                                        generations.store().matchesVolumes(manifest, directories))
                                .orElse(false);
        if (!fullyReplicated) {
            Path divergenceDirectory =
                    generations
                            .store()
                            .preserveDivergence(
                                    writerEpoch, ports.clock().wall().instant(), directories);
            LOG.warn(
                    "event=divergence-kept group={} folder={}",
                    ledger.group(),
                    divergenceDirectory);
        }
    }
}
