package dev.portolan.replication.agent;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.volume.CsiAddons;
import dev.portolan.model.volume.Divergence;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.ExternalStorage;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.SharedStorage;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.csiaddons.MirrorRecord;
import dev.portolan.replication.csiaddons.MirroredClaims;
import dev.portolan.replication.csiaddons.NetworkFences;
import dev.portolan.replication.csiaddons.SharedVolumes;
import dev.portolan.replication.csiaddons.StorageApi;
import dev.portolan.replication.csiaddons.StorageKind;
import dev.portolan.replication.csiaddons.VolumeReplication;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One attempt of the {@link ExternalStorageEngine} at an action. Each action starts from stored
 * state, so it can be repeated after any crash, and returns the reason to wait or an empty string.
 */
final class MirrorPass {
    private final GroupEnvironment environment;
    private final GroupParts parts;
    private final MirrorRecords records;
    private final VolumeGroup group;
    private final VolumeGroup.Spec spec;
    private final ExternalStorage settings;
    private final EpochLedger ledger;
    private final StorageApi api;
    private final MirroredClaims claims;
    private final NetworkFences fences;

    /**
     * The state of a secondary.
     *
     * @param obstacle the reason why it could not take over now
     */
    record Standby(Optional<String> obstacle, List<Divergence> divergences) {}

    MirrorPass(
            GroupEnvironment environment,
            GroupParts parts,
            MirrorRecords records,
            VolumeGroup group) {
        this.environment = environment;
        this.parts = parts;
        this.records = records;
        this.group = group;
        spec = group.spec();
        settings = spec.mover().externalStorage().orElseThrow();
        ledger = parts.ledger().get();
        api = environment.api().storage();
        claims = new MirroredClaims(api, group.namespace(), this::unusable);
        fences = new NetworkFences(api, GroupName.parse(spec.group()));
    }

    /** Starts mirroring on the first primary, or resumes after an abandoned move. */
    String promoteInPlace() {
        var _ = describeVolumes(); // A volume of another driver gets no VolumeReplication.
        return promote(replications())
                .orElseGet(() -> {
                    parts.generations().dropDiverged(spec);
                    parts.ledger().update(ledger.markAsWriter());
                    return "";
                });
    }

    /** Fences the former primary, binds the claims to the mirrored volumes, and promotes them. */
    String takeOver() {
        MirrorRecords.Stored from =
                records.newest()
                        .orElseThrow(() ->
                                new ReplicationException(
                                        "this node has no record of the primary's volumes"));
        return awaitLease()
                .or(() -> settings.networkFenceClass().flatMap(name -> fence(from, name)))
                .or(() -> bindClaims(from.content()))
                .or(() -> promote(replications()))
                .orElseGet(() -> {
                    dropStaleCache(from.content());
                    parts.generations().markRestored(ledger.epochSeen(), from.manifest());
                    parts.ledger().update(ledger.markAsWriter());
                    return "";
                });
    }

    /**
     * A hostPath mount outlives its pods. Gluster's client then keeps pages that the peer has
     * overwritten meanwhile, and the application would read those.
     */
    private void dropStaleCache(MirrorRecord shared) {
        if (shared.volumes().stream()
                .anyMatch(volume -> volume.driver().equals(MirrorRecord.Volume.HOST_PATH))) {
            environment.ports().directories().dropPageCache();
        }
    }

    private Optional<String> fence(MirrorRecords.Stored from, String className) {
        MirrorRecord last = from.content();
        boolean isOwn = last.primary().equals(environment.self());
        if (!isOwn
                && last.demoted()
                && from.manifest().id().epoch().next().equals(ledger.epochSeen())) {
            return Optional.empty();
        }
        ClusterName peer = isOwn ? settings.peerOf(environment.self()) : last.primary();
        return fences.hold(peer, isOwn ? List.of() : last.cidrs(), className);
    }

    private Optional<String> bindClaims(MirrorRecord mirrored) {
        requireClasses();
        boolean bound = true;
        for (VolumeGroup.ClaimStorage template : spec.storage()) {
            bound &= claims.bind(template, volumeOf(mirrored, template));
        }
        return bound ? Optional.empty() : Optional.of("waiting for the claims to be bound");
    }

    private static MirrorRecord.Volume volumeOf(
            MirrorRecord mirrored, VolumeGroup.ClaimStorage template) {
        return mirrored.volumes().stream()
                .filter(volume -> volume.claim().equals(template.claim()))
                .findFirst()
                .orElseThrow(() ->
                        new ReplicationException(
                                "claim "
                                        + template.claim()
                                        + " is not in the primary's record yet"));
    }

    private Optional<String> promote(List<VolumeReplication> replications) {
        for (VolumeReplication replication : replications) {
            Optional<String> noLease = awaitLease();
            if (noLease.isPresent()) {
                return noLease;
            }
            replication.promote(ledger.epochSeen(), environment.now());
        }
        return await(replications, VolumeReplication::isPrimary, "promote");
    }

    /** A promotion is forced, so an agent that acts on an outdated spec must not ask for one. */
    private Optional<String> awaitLease() {
        return parts.gate().holdsLease()
                ? Optional.empty()
                : Optional.of("waiting for the lease of epoch " + ledger.epochSeen());
    }

    /** Keeps the volumes primary, and records each advance of the storage's copy. */
    String serveAsPrimary() {
        Optional<MirrorRecords.Stored> previous = records.newest();
        // The replica accepts a record only after it has unmounted the volumes.
        previous.filter(this::isCurrent).stream().flatMap(this::holdersOf).forEach(fences::release);
        List<MirrorRecord.Volume> volumes = describeVolumes();
        List<VolumeReplication> replications = replications();
        Optional<String> waiting = promote(replications);
        if (waiting.isPresent()) {
            return waiting.get();
        }
        List<String> handles = volumes.stream().map(MirrorRecord.Volume::handle).toList();
        Optional<Instant> recorded =
                previous.filter(stored -> stored.content().handles().equals(handles))
                        .map(stored -> stored.manifest().snapshotTime());
        Optional<Instant> advanced =
                copyTime(replications).filter(time -> recorded.map(time::isAfter).orElse(true));
        advanced.or(() -> recorded.filter(_ -> previous.filter(this::isCurrent).isEmpty()))
                .ifPresent(time -> addRecord(volumes, /* demoted= */ false, time));
        return await(replications, each -> each.copyTime().isPresent(), "copy").orElse("");
    }

    private boolean isCurrent(MirrorRecords.Stored stored) {
        return stored.manifest().id().epoch().equals(ledger.epochSeen());
    }

    private Stream<ClusterName> holdersOf(MirrorRecords.Stored stored) {
        return parts.replicator().acknowledged().stream()
                .filter(peer -> peer.generation().equals(stored.manifest().id().number()))
                .map(VolumeGroup.TargetProgress::member);
    }

    /** Returns the time of the oldest volume's copy, unless a clock puts it in the future. */
    private Optional<Instant> copyTime(List<VolumeReplication> replications) {
        if (settings instanceof SharedStorage) {
            // The peer has every write. One record per interval shows that the primary works.
            long now = environment.now().getEpochSecond();
            return Optional.of(
                    Instant.ofEpochSecond(now - now % Math.max(1, spec.intervalSeconds())));
        }
        List<Instant> times =
                replications.stream().flatMap(each -> each.copyTime().stream()).toList();
        return times.isEmpty() || times.size() < replications.size()
                ? Optional.empty()
                : Optional.of(Collections.min(times))
                        .filter(time -> !time.isAfter(environment.now()));
    }

    /** Demotes the unmounted volumes, and steps down once the peer has their last write. */
    String stepDown() {
        if (ledger.hasSteppedDown()) {
            return "";
        }
        List<VolumeReplication> replications = replications();
        return awaitUnmount()
                .or(() -> await(replications, each -> !each.awaitsFirstCopy(), "copy"))
                .or(() -> {
                    replications.forEach(VolumeReplication::demote);
                    return await(replications, VolumeReplication::isDemotedAndInSync, "demote");
                })
                .orElseGet(() -> {
                    Generation last =
                            addRecord(describeVolumes(), /* demoted= */ true, environment.now());
                    parts.ledger().update(ledger.withStepDown(last));
                    return "";
                });
    }

    /** Other nodes that have pods ask for the group, so the request stands for their pods. */
    private Optional<String> awaitUnmount() {
        PodFence.Pods pods = environment.ports().node().pods().inspect(GroupClaims.of(group));
        if (pods.present() || !pods.idle() || group.status().host().request().isPresent()) {
            return Optional.of("waiting until no pod uses the claims");
        }
        return claims.isAnyAttached(spec.claims())
                ? Optional.of("waiting until the volumes are detached")
                : Optional.empty();
    }

    /** Demotes what a failover has left primary, and resyncs it once a person has discarded it. */
    Standby serveAsSecondary() {
        List<VolumeReplication> replications = replications();
        boolean deposed =
                !ledger.writer().equals(Epoch.NONE)
                        && !ledger.handedOverCleanly(spec.promote().orElse(Generation.NONE));
        // A promotion that was cut short has no writes, but the storage's histories have forked.
        if (deposed || replications.stream().anyMatch(each -> each.promotedIn().isPresent())) {
            Optional<String> mounted = awaitUnmount();
            if (mounted.isPresent()) {
                return new Standby(mounted, List.of());
            }
            for (VolumeReplication each : replications) {
                (deposed ? Optional.of(ledger.writer()) : each.promotedIn())
                        .ifPresent(each::demoteDiverged);
            }
        }
        parts.ledger().update(ledger.clearWriter());
        parts.generations().dropDiverged(spec);
        spec.primary().ifPresent(fences::release);
        replications.forEach(this::resyncIfDiscarded);
        if (settings instanceof SharedStorage) {
            releaseClaims();
        }
        List<Divergence> kept =
                replications.stream()
                        .filter(each -> each.resyncSince().isEmpty())
                        .flatMap(each -> each.divergedIn().stream())
                        .distinct()
                        .map(Divergence::inClaims)
                        .toList();
        return new Standby(
                kept.isEmpty()
                        ? await(replications, each -> each.divergedIn().isEmpty(), "resync")
                                .or(this::obstacleToTakeOver)
                        : Optional.of(
                                "its volumes hold unreplicated writes, and receive no copy until"
                                        + " you run `portolan dr discard`"),
                kept);
    }

    private void releaseClaims() {
        records.newest()
                .filter(stored ->
                        isCurrent(stored) && !stored.content().primary().equals(environment.self()))
                .ifPresent(stored -> stored.content().volumes().forEach(claims::release));
    }

    /** The secondary's status does not show the end of a resync; a later copy time does. */
    private void resyncIfDiscarded(VolumeReplication replication) {
        Optional<Instant> since = replication.resyncSince();
        if (since.isEmpty()) {
            if (replication.divergedIn().filter(spec.discardDivergences()::contains).isPresent()) {
                replication.startResync(environment.now());
            }
        } else if (replication.isSecondary()
                && records.newest()
                        .filter(stored -> stored.manifest().snapshotTime().isAfter(since.get()))
                        .isPresent()) {
            replication.finishResync();
        }
    }

    private Optional<String> obstacleToTakeOver() {
        try {
            requireClasses();
            return records.newest().stream()
                    .flatMap(stored ->
                            spec.storage().stream()
                                    .flatMap(template ->
                                            claims
                                                    .obstacle(
                                                            template,
                                                            volumeOf(stored.content(), template))
                                                    .stream()))
                    .findFirst();
        } catch (ReplicationException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private Generation addRecord(
            List<MirrorRecord.Volume> volumes, boolean demoted, Instant copyTime) {
        List<String> cidrs = settings.networkFenceClass().map(fences::ownCidrs).orElse(List.of());
        return records.add(
                group, new MirrorRecord(environment.self(), volumes, cidrs, demoted), copyTime);
    }

    private List<MirrorRecord.Volume> describeVolumes() {
        requireClasses();
        return spec.claims().stream().map(claims::retainAndDescribe).toList();
    }

    private void requireClasses() {
        var _ = spec.mover().csiAddons().map(this::driver);
        settings.networkFenceClass()
                .ifPresent(name -> requireClass(StorageKind.NetworkFenceClass, name));
    }

    private String driver(CsiAddons mirrored) {
        return requireClass(StorageKind.VolumeReplicationClass, mirrored.volumeReplicationClass())
                .text("spec", "provisioner");
    }

    /**
     * Returns the reason why this engine cannot hand a volume over, to follow the volume's name.
     */
    private Optional<String> unusable(MirrorRecord.Volume volume) {
        return switch (settings) {
            case CsiAddons mirrored ->
                    Optional.of(driver(mirrored))
                            .filter(driver -> !driver.equals(volume.driver()))
                            .map(driver ->
                                    "does not belong to "
                                            + driver
                                            + ", the driver of the VolumeReplicationClass");
            case SharedStorage shared ->
                    SharedVolumes.unusable(
                            shared, volume, environment.ports().directories()::hasSharedDirectory);
        };
    }

    private Document requireClass(StorageKind kind, String name) {
        return api.get(kind, Namespace.NONE, name)
                .orElseThrow(() ->
                        new ReplicationException(
                                "%s has no %s %s; install csi-addons there, and create the class"
                                        .formatted(environment.self(), kind, name)));
    }

    /** Shared storage has none, so it is promoted and demoted at once. */
    private List<VolumeReplication> replications() {
        GroupName name = GroupName.parse(spec.group());
        return spec.mover().csiAddons().stream()
                .flatMap(mirrored ->
                        spec.claims().stream()
                                .map(claim ->
                                        VolumeReplication.read(
                                                api,
                                                name,
                                                claim,
                                                mirrored.volumeReplicationClass())))
                .toList();
    }

    private static Optional<String> await(
            List<VolumeReplication> replications,
            Predicate<VolumeReplication> done,
            String action) {
        return replications.stream()
                .filter(done.negate())
                .findFirst()
                .map(pending -> pending.waitingTo(action));
    }
}
