package dev.portolan.replication.agent;

import dev.portolan.model.resource.MessageText;
import dev.portolan.model.volume.Obstacle;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.generation.GenerationStore;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The volumes of one group in this member. A claim is only a name: if it is deleted and created
 * again, it has another volume. The ledger therefore records which volumes this member wrote, and
 * no pod starts on another, and no snapshot is taken of it. Thread-safe, except where noted.
 */
final class GroupVolumes {
    private static final Logger LOG = LoggerFactory.getLogger(GroupVolumes.class);

    /** The directories and the UIDs of a group's volumes at one moment, by claim. */
    record Mounted(Map<String, Path> directories, Map<String, String> uids) {}

    private final AgentPorts ports;
    private final DurableLedger ledger;
    private volatile Map<String, Optional<MemberVolumeApi.Claim>> claims = Map.of();

    /** The finding of the last {@link #checkIdentity} that saw all volumes. */
    private volatile Optional<Obstacle> replacement = Optional.empty();

    GroupVolumes(AgentPorts ports, DurableLedger ledger) {
        this.ports = ports;
        this.ledger = ledger;
    }

    /** Reads the claims from the API server. A user may have resized or deleted them. */
    void observeClaims() {
        EpochLedger current = ledger.get();
        claims =
                current.claims().stream()
                        .collect(
                                Collectors.toMap(
                                        claim -> claim,
                                        claim -> ports.member().claim(current.namespace(), claim)));
    }

    /** Returns the size that each claim requests, if this member is the writer. */
    Map<String, Long> claimBytes() {
        Map<String, Long> sizes = new HashMap<>();
        if (ledger.get().isWriter()) {
            claims.forEach((name, claim) ->
                    claim.ifPresent(found -> sizes.put(name, found.size().value())));
        }
        return sizes;
    }

    /** Returns the claims that a pod could still mount with their content. Reads the API server. */
    List<String> readableClaims() {
        EpochLedger current = ledger.get();
        return current.claims().stream()
                .filter(claim ->
                        ports.directories().directory(current.namespace(), claim).isPresent()
                                || ports.member()
                                        .claim(current.namespace(), claim)
                                        .filter(found -> found.bound() && !found.terminating())
                                        .isPresent())
                .toList();
    }

    /** Returns the directories of the {@link #readableClaims}, or throws if one is not mounted. */
    Map<String, Path> readableDirectories() {
        return ports.directories().forClaims(ledger.get().namespace(), readableClaims());
    }

    /**
     * Returns true unless a claim is mounted with another volume than the one that this member
     * wrote.
     */
    boolean areOwn() {
        return replacedAmong(mountedUids()).isEmpty();
    }

    /**
     * Records the volumes that a writer sees for the first time, and compares the others. The
     * caller holds the lock of the {@link GroupAgent}.
     *
     * @return the obstacle if a volume was replaced
     */
    Optional<Obstacle> checkIdentity() {
        Map<String, String> mounted = mountedUids();
        List<String> replaced = replacedAmong(mounted);
        if (!replaced.isEmpty()) {
            Obstacle found = describe(replaced);
            if (!replacement.equals(Optional.of(found))) {
                LOG.warn(
                        "event=volume-replaced group={} reason=\"{}\"",
                        ledger.get().group(),
                        found.message());
            }
            replacement = Optional.of(found);
        } else if (!mounted.isEmpty() && mounted.keySet().containsAll(ledger.get().claims())) {
            replacement = Optional.empty();
            ledger.update(ledger.get().withVolumes(mounted));
        }
        return replacement;
    }

    private Obstacle describe(List<String> replaced) {
        // A restore replaces all volumes of the group, so one with content needs a person's
        // decision.
        boolean empty =
                ledger.get().claims().stream()
                        .allMatch(claim ->
                                ports.directories()
                                        .directory(ledger.get().namespace(), claim)
                                        .filter(GenerationStore::isEmpty)
                                        .isPresent());
        return new Obstacle(
                empty ? Obstacle.Reason.VolumeEmpty : Obstacle.Reason.VolumeReplaced,
                (replaced.size() == 1 ? "claim " : "each of the claims ")
                        + MessageText.list(replaced)
                        + (empty
                                ? " has a new, empty volume"
                                : " has another volume than the one that was protected"));
    }

    /**
     * Returns the volumes from which to take a snapshot.
     *
     * @throws ReplicationException if one is not mounted or was replaced, or if there is none
     */
    Mounted requireOwn(VolumeGroup group) {
        if (group.spec().claims().isEmpty()) {
            throw new ReplicationException(
                    "the workload is gone, or uses no claim of this group; its snapshots are kept");
        }
        Mounted mounted = requireMounted(group);
        List<String> replaced = replacedAmong(mounted.uids());
        if (!replaced.isEmpty()) {
            throw new ReplicationException(describe(replaced).message());
        }
        return mounted;
    }

    /**
     * Fails if a volume was unmounted or replaced since {@code before}, because it may have been
     * read only in part.
     */
    void requireUnchanged(VolumeGroup group, Mounted before) {
        if (!requireMounted(group).equals(before)) {
            throw new ReplicationException("the claims were mounted anew meanwhile");
        }
    }

    /**
     * Fills the volumes, and makes this member their writer. The caller holds the lock of the
     * {@link GroupAgent}.
     */
    void restoreAndOwn(VolumeGroup group, Consumer<Map<String, Path>> restore) {
        Mounted mounted = requireMounted(group);
        restore.accept(mounted.directories());
        requireUnchanged(group, mounted);
        replacement = Optional.empty();
        ledger.update(ledger.get().withVolumes(mounted.uids()).markAsWriter());
    }

    /** Returns the volumes as they are mounted now, or throws {@link ReplicationException}. */
    Mounted requireMounted(VolumeGroup group) {
        // The UIDs come first, so that a replacement in between shows in the next call.
        Map<String, String> uids = mountedUids();
        return new Mounted(ports.directories().forGroup(group), uids);
    }

    private Map<String, String> mountedUids() {
        EpochLedger current = ledger.get();
        Map<String, String> uids = new HashMap<>();
        for (String claim : current.claims()) {
            ports.directories()
                    .volumeUid(current.namespace(), claim)
                    .ifPresent(uid -> uids.put(claim, uid));
        }
        return uids;
    }

    private List<String> replacedAmong(Map<String, String> mounted) {
        Map<String, String> written = ledger.get().volumes();
        return mounted.keySet().stream()
                .filter(claim ->
                        written.containsKey(claim)
                                && !written.get(claim).equals(mounted.get(claim)))
                .sorted()
                .toList();
    }

    /** Returns a replaced volume, or else a claim that is being deleted or is gone. */
    Optional<Obstacle> obstacle() {
        EpochLedger current = ledger.get();
        boolean wrote = current.writer().equals(current.epochSeen());
        return replacement
                .filter(_ -> wrote)
                .or(() ->
                        current.claims().stream()
                                .flatMap(name ->
                                        deletionOf(
                                                name, wrote && current.volumes().containsKey(name))
                                                .stream())
                                .findFirst());
    }

    private Optional<Obstacle> deletionOf(String name, boolean mustExist) {
        return Optional.ofNullable(claims.get(name))
                .filter(claim -> claim.map(MemberVolumeApi.Claim::terminating).orElse(mustExist))
                .map(claim ->
                        new Obstacle(
                                Obstacle.Reason.ClaimDeleted,
                                "claim "
                                        + name
                                        + (claim.isPresent()
                                                ? " is being deleted"
                                                : " was deleted")));
    }
}
