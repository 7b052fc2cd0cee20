package dev.portolan.daemon.federation;

import static dev.portolan.daemon.federation.MirroredMember.CLAIM;
import static dev.portolan.daemon.federation.MirroredMember.DRIVER;
import static dev.portolan.daemon.federation.MirroredMember.SHOP;
import static dev.portolan.daemon.federation.MirroredMember.path;
import static dev.portolan.replication.csiaddons.StorageKind.NetworkFence;
import static dev.portolan.replication.csiaddons.StorageKind.PersistentVolume;
import static dev.portolan.replication.csiaddons.StorageKind.PersistentVolumeClaim;
import static dev.portolan.replication.csiaddons.StorageKind.VolumeAttachment;
import static dev.portolan.replication.csiaddons.StorageKind.VolumeReplication;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A test double of the csi-addons controllers in front of a {@link MirroredImage}, and of the parts
 * of Kubernetes that bind and attach the volume for one pod. It does whatever it is asked, as the
 * real ones would, and records each unsafe request.
 */
final class FakeMirroredStorage implements AutoCloseable {
    static final String VOLUME = "pvc-1";

    /** The duration of slow steps. It exceeds the agent's retry interval, so that haste shows. */
    private static final Duration DELAY = Duration.ofMillis(800);

    private static final String CLAIM_AND_VOLUME =
            """
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: %1$s, namespace: shop, labels: {app: db}}
            spec: {storageClassName: mirrored, volumeName: %2$s, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
            ---
            apiVersion: v1
            kind: PersistentVolume
            metadata: {name: %2$s}
            spec:
              storageClassName: mirrored
              accessModes: [ReadWriteOnce]
              capacity: {storage: 1Gi}
              persistentVolumeReclaimPolicy: Delete
              csi: {driver: %3$s, volumeHandle: image-1, volumeAttributes: {pool: fast}, nodeStageSecretRef: {name: first-key, namespace: storage}}
            """
                    .formatted(CLAIM, VOLUME, DRIVER);

    /** One member's side. Only the double's thread changes it, except for {@code isDown}. */
    static final class Site {
        final MirroredMember member;
        final MirroredImage image;

        /**
         * Whether the controllers have stopped, and the site is cut off. The pod goes on writing.
         */
        volatile boolean isDown;

        volatile List<String> writes = List.of();
        volatile boolean isPrimary;
        volatile boolean isFenced;
        volatile MirroredImage.Sync lastSync = new MirroredImage.Sync(Instant.EPOCH, Duration.ZERO);

        private boolean isAttached;
        private boolean isConnected = true;
        private boolean hasResynced;
        private Instant podSeen = Instant.EPOCH;
        private long requestGeneration;
        private Instant requested = Instant.EPOCH;

        private Site(MirroredMember member, MirroredImage image) {
            this.member = member;
            this.image = image;
        }
    }

    final Site first;
    final Site second;
    final Set<String> violations = new CopyOnWriteArraySet<>();

    /** Whether the storage takes snapshots, and its progress is reported. */
    volatile boolean mirrors = true;

    /** Whether a demotion reaches the status. csi-addons drops its report if the spec changed. */
    volatile boolean reportsDemotions = true;

    volatile boolean fencingWorks = true;
    volatile boolean mayResync;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final boolean isShared;
    private boolean isProvisioned;

    /**
     * Starts the double, which pauses for {@code tick} between its rounds. If both images are the
     * same, the sites share their storage.
     */
    FakeMirroredStorage(
            MirroredMember one, MirroredMember other, List<MirroredImage> images, Duration tick) {
        first = new Site(one, images.getFirst());
        second = new Site(other, images.getLast());
        isShared = first.image.equals(second.image);
        first.isPrimary = isShared;
        second.isPrimary = isShared;
        var _ =
                thread.scheduleWithFixedDelay(
                        this::tick, 0, tick.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void tick() {
        try {
            require(
                    !first.member.isWritable() || !second.member.isWritable(),
                    "both members are writable");
            step(first, second);
            step(second, first);
        } catch (RuntimeException e) {
            violations.add(e.toString());
        }
    }

    private void step(Site site, Site peer) {
        MirroredMember member = site.member;
        if (site.isConnected == site.isDown) {
            site.isConnected = !site.isConnected;
            site.image.setConnected(site.isConnected);
        }
        if (member.isWritable()) {
            require(site.isPrimary, member.name + " is writable before its promotion");
            if (site.isAttached) {
                site.image.append(member.name + " " + Instant.now());
            }
        }
        site.writes = site.image.read();
        if (site.isDown) {
            site.podSeen = Instant.now();
        } else {
            bind(member);
            runPod(site, peer);
            releaseClaim(site);
        }
        if (!site.isDown && member.hasCsiAddons) {
            member.find(VolumeReplication, SHOP, CLAIM)
                    .ifPresent(request -> replicate(site, peer, request));
            member.find(NetworkFence, Namespace.NONE, "")
                    .ifPresent(list ->
                            list.items("items")
                                    .forEach(item ->
                                            fence(site, peer, Document.wrap(item.deepCopy()))));
        }
    }

    private void bind(MirroredMember member) {
        member.find(PersistentVolumeClaim, SHOP, CLAIM)
                .filter(claim -> claim.text("status", "phase").equals("Pending"))
                .filter(claim ->
                        member.find(PersistentVolume, Namespace.NONE, VOLUME)
                                .filter(volume ->
                                        volume.text("spec", "claimRef", "uid").equals(claim.uid()))
                                .isPresent())
                .ifPresent(_ ->
                        setStatus(
                                member,
                                path(PersistentVolumeClaim, SHOP, CLAIM),
                                Map.of("phase", "Bound")));
    }

    private void runPod(Site site, Site peer) {
        MirroredMember member = site.member;
        member.runWorkload();
        if (member.hasPod) {
            site.podSeen = Instant.now();
        }
        if (member.hasPod && !site.isAttached) {
            if (member.find(PersistentVolumeClaim, SHOP, CLAIM).isEmpty()) {
                provision(site);
            }
            require(site.isPrimary, member.name + " mounts a secondary volume");
            require(
                    !isShared || !peer.isAttached || peer.isFenced,
                    member.name + " mounts a volume that the peer can still write to");
            member.apply(
                    """
                    apiVersion: storage.k8s.io/v1
                    kind: VolumeAttachment
                    metadata: {name: one}
                    spec: {attacher: %s, nodeName: one, source: {persistentVolumeName: %s}}
                    """
                            .formatted(DRIVER, VOLUME));
            site.isAttached = true;
        } else if (site.isAttached && hasPassed(site.podSeen, DELAY)) {
            member.send("DELETE", path(VolumeAttachment, Namespace.NONE, "one"), "{}");
            site.isAttached = false;
        }
    }

    /** Ends the protection of a deleted claim that no pod uses. */
    private static void releaseClaim(Site site) {
        site.member
                .find(PersistentVolumeClaim, SHOP, CLAIM)
                .filter(claim ->
                        !site.isAttached && !claim.text("metadata", "deletionTimestamp").isEmpty())
                .ifPresent(_ ->
                        site.member.send(
                                "PATCH",
                                path(PersistentVolumeClaim, SHOP, CLAIM),
                                "{\"metadata\": {\"finalizers\": null}}"));
    }

    private void provision(Site site) {
        require(!isProvisioned, site.member.name + " got a new, empty volume");
        isProvisioned = true;
        site.image.create();
        site.isPrimary = true;
        site.member.apply(CLAIM_AND_VOLUME);
        String uid = site.member.find(PersistentVolumeClaim, SHOP, CLAIM).orElseThrow().uid();
        var claimRef = Map.of("namespace", SHOP.name(), "name", CLAIM, "uid", uid);
        site.member.send(
                "PATCH",
                path(PersistentVolume, Namespace.NONE, VOLUME),
                Json.document(Map.of("spec", Map.of("claimRef", claimRef))).toJson());
    }

    private void replicate(Site site, Site peer, Document request) {
        require(!isShared, "shared storage is asked to mirror a volume");
        long generation = request.at("metadata", "generation").asLong();
        if (generation != site.requestGeneration) {
            site.requestGeneration = generation;
            site.requested = Instant.now();
        }
        boolean wantsPrimary = request.text("spec", "replicationState").equals("primary");
        boolean autoResync = request.at("spec", "autoResync").asBoolean();
        require(!autoResync || mayResync, site.member.name + " may resync without a discard");
        Map<String, Object> status = new LinkedHashMap<>();
        boolean degraded = false;
        if (wantsPrimary) {
            // csi-addons trusts its own last report, and does not ask the storage.
            boolean isReported = request.text("status", "state").equals("Primary");
            if (!isReported && !site.isPrimary && !promote(site, peer)) {
                return;
            }
            mirror(site, status);
        } else {
            degraded = !demote(site, autoResync);
            if (!reportsDemotions) {
                return;
            }
        }
        status.put("state", wantsPrimary ? "Primary" : "Secondary");
        status.put("observedGeneration", generation);
        status.put(
                "conditions",
                List.of(
                        condition("Completed", true, generation),
                        condition("Degraded", degraded, generation),
                        condition("Resyncing", degraded, generation)));
        setStatus(site.member, path(VolumeReplication, SHOP, CLAIM), status);
    }

    /** Forces the promotion if it has to, and returns false while it is in progress. */
    private boolean promote(Site site, Site peer) {
        if (peer.isPrimary) {
            require(!peer.member.isWritable(), "a promotion is forced while the peer writes");
            require(peer.isFenced, "a promotion is forced before the NetworkFence has succeeded");
        } else {
            require(site.writes.containsAll(peer.writes), "a promotion overtakes the last copy");
        }
        if (hasPassed(site.requested, DELAY)) {
            site.image.promote();
            site.writes = site.image.read();
            site.isPrimary = true;
            site.hasResynced = false;
        }
        return site.isPrimary;
    }

    private void mirror(Site site, Map<String, Object> status) {
        if (mirrors) {
            site.image.mirror();
            site.image
                    .lastSync()
                    .ifPresent(sync -> {
                        site.lastSync = sync;
                        status.put("lastSyncTime", sync.time().toString());
                        status.put("lastSyncDuration", sync.duration().toMillis() / 1000.0 + "s");
                    });
        }
    }

    /** Returns true once the storage reports that the peer has the last write. */
    private boolean demote(Site site, boolean autoResync) {
        if (site.isPrimary) {
            require(!site.isAttached, "a volume is demoted while it is attached");
            site.image.demote();
            site.isPrimary = false;
        }
        if (autoResync && !site.hasResynced) {
            site.image.resync();
            site.hasResynced = true;
        }
        site.image.mirror();
        return site.image.reportsInSync();
    }

    private void fence(Site site, Site peer, Document fence) {
        boolean fenced =
                fence.text("spec", "fenceState").equals("Fenced")
                        && fence.at("spec", "cidrs").equals(Json.array(List.of(peer.member.cidr)));
        if (fencingWorks && fenced != peer.isFenced) {
            require(fenced || !peer.isAttached, "the fence is lifted while the volume is attached");
            site.image.setBlocked(peer.member.cidr, fenced);
            peer.isFenced = fenced;
        }
        setStatus(
                site.member,
                path(NetworkFence, Namespace.NONE, fence.name()),
                fencingWorks
                        ? Map.of("result", "Succeeded", "message", "done")
                        : Map.of("result", "Failed", "message", "no monitor responds"));
    }

    private static Map<String, Object> condition(String type, boolean isTrue, long generation) {
        return Map.of(
                "type",
                type,
                "status",
                isTrue ? "True" : "False",
                "observedGeneration",
                generation);
    }

    private static void setStatus(MirroredMember member, String path, Map<String, ?> status) {
        member.send("PATCH", path + "/status", Json.document(Map.of("status", status)).toJson());
    }

    private static boolean hasPassed(Instant since, Duration duration) {
        return since.plus(duration).isBefore(Instant.now());
    }

    private void require(boolean condition, String violation) {
        if (!condition) {
            violations.add(violation);
        }
    }

    @Override
    public void close() {
        thread.close();
    }
}
