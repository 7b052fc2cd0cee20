package dev.portolan.replication.agent;

import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.generation.Manifest;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Prepares a member's volumes for a change of primary: preserves local writes that may not have been replicated, and restores a snapshot generation on promotion. Callers hold the lock of the {@link GroupAgent}.
 */
final class Handover {
    private static final Logger LOG = LoggerFactory.getLogger(Handover.class);

    private final AgentPorts ports;
    private final Holdings holdings;
    private volatile String divergence = "";

    Handover(AgentPorts ports, Holdings holdings) {
        this.ports = ports;
        this.holdings = holdings;
    }

    /**
 * Returns a status message about the most recently preserved writes, or an empty string.
 */
    String divergence() {
        return divergence;
    }

    /**
 * Creates missing claims and restores generation {@code from}, or a newer one of the same history, into them.
 */
    void promote(VolumeGroup order, Ledger ledger, Generation from) {
        for (VolumeGroup.ClaimStorage storage : order.spec().storage()) {
            ports.member().ensureClaim(order.namespace(), storage);
        }
        Map<String, Path> folders = ports.folders().of(order);
        if (!ledger.writer().equals(Epoch.NONE)) {
            keepWhatMayBeLost(order, ledger);
        }
        Manifest manifest =
                newerOfTheLine(ledger.epochSeen(), from)
                        .or(() -> holdings.store().find(from))
                        .orElseThrow(() ->
                                new ReplicationException(
                                        "generation " + from + " of " + ledger.group() + " is not stored on this member"));
        holdings.store().install(manifest, folders);
        holdings.installed(ledger.epochSeen(), manifest);
        LOG.info(
                "event=generation-installed group={} epoch={} generation={}",
                ledger.group(),
                ledger.epochSeen(),
                manifest.id());
    }

    /**
 * Returns a generation that the previous primary delivered after the leader chose {@code from}. It is complete and from the previous epoch, so it extends the same history.
 */
    private Optional<Manifest> newerOfTheLine(Epoch epoch, Generation from) {
        return holdings.newest()
                .filter(newest -> newest.id().epoch().next().equals(epoch))
                .filter(newest -> newest.id().number().compareTo(from) > 0);
    }

    /**
 * Copies the volumes to a divergence directory if they may hold unreplicated writes. Skips the copy after a clean step-down, or if they equal the generation that the new primary starts from.
 */
    void keepWhatMayBeLost(VolumeGroup order, Ledger ledger) {
        Epoch wrote = ledger.writer();
        Generation floor = order.spec().promote().orElse(Generation.NONE);
        if (ledger.handedOver(floor)) {
            return;
        }
        Map<String, Path> folders = ports.folders().of(order);
        boolean nothingMore =
                wrote.next().equals(ledger.epochSeen())
                        && holdings.store()
                                .find(floor)
                                .map(manifest -> holdings.store().isLive(manifest, folders))
                                .orElse(false);
        if (!nothingMore) {
            Path kept =
                    holdings.store().keepDivergence(wrote, ports.clock().wall().instant(), folders);
            divergence =
                    "unreplicated writes of epoch " + wrote + " are preserved in " + kept.getFileName();
            LOG.warn("event=divergence-kept group={} folder={}", ledger.group(), kept);
        }
    }
}
