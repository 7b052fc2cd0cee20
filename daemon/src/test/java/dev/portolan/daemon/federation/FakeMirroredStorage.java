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
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A test double of one volume that two storage systems mirror, of the csi-addons controllers in
 * front of them, and of the parts of Kubernetes that bind and attach the volume for one pod. It
 * does whatever it is asked, as the real ones would, and records each unsafe request.
 */
final class FakeMirroredStorage implements AutoCloseable {
    static final String VOLUME = "pvc-1";
    static final Duration SYNC_DURATION = Duration.ofMillis(1500);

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

        /** Whether the controllers and the mirroring have stopped. The pod goes on writing. */
        volatile boolean isDown;

        volatile List<String> writes = List.of();
        volatile boolean isPrimary;
        volatile boolean isFenced;
        volatile Instant lastSync = Instant.EPOCH;

        private boolean isAttached;
        private boolean hasForked;
        private boolean isResyncing;
        private Instant podSeen = Instant.EPOCH;
        private long requestGeneration;
        private Instant requested = Instant.EPOCH;

        private Site(MirroredMember member) {
            this.member = member;
        }
    }

    final Site first;
    final Site second;
    final Set<String> violations = new CopyOnWriteArraySet<>();

    volatile boolean mirrors = true;
    volatile boolean fencingWorks = true;
    volatile boolean mayResync;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private boolean isProvisioned;

    FakeMirroredStorage(MirroredMember one, MirroredMember other) {
        first = new Site(one);
        second = new Site(other);
        var _ = thread.scheduleWithFixedDelay(this::tick, 0, 150, TimeUnit.MILLISECONDS);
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
        if (member.isWritable()) {
            require(site.isPrimary, member.name + " is writable before its promotion");
            if (site.isAttached) {
                var writes = new ArrayList<>(site.writes);
                writes.add(member.name + " " + Instant.now());
                site.writes = List.copyOf(writes);
            }
        }
        if (site.isDown) {
            site.podSeen = Instant.now();
        } else {
            bind(member);
            runPod(site);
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

    private void runPod(Site site) {
        MirroredMember member = site.member;
        member.hasPod =
                member.find("/apis/apps/v1/namespaces/shop/statefulsets/db")
                        .filter(workload -> workload.at("spec", "replicas").asInt() > 0)
                        .isPresent();
        if (member.hasPod) {
            site.podSeen = Instant.now();
        }
        if (member.hasPod && !site.isAttached) {
            if (member.find(PersistentVolumeClaim, SHOP, CLAIM).isEmpty()) {
                provision(site);
            }
            require(site.isPrimary, member.name + " mounts a secondary volume");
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

    private void provision(Site site) {
        require(!isProvisioned, site.member.name + " got a new, empty volume");
        isProvisioned = true;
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
            if (!site.isPrimary && !promote(site, peer)) {
                return;
            }
            mirror(site, peer, status);
        } else {
            degraded = !demote(site, peer, autoResync);
        }
        status.put("state", wantsPrimary ? "Primary" : "Secondary");
        status.put("observedGeneration", generation);
        status.put(
                "conditions",
                List.of(
                        condition("Completed", true, generation),
                        condition("Degraded", degraded, generation),
                        condition("Resyncing", site.isResyncing, generation)));
        setStatus(site.member, path(VolumeReplication, SHOP, CLAIM), status);
    }

    /** Forces the promotion if it has to, and returns false while it is in progress. */
    private boolean promote(Site site, Site peer) {
        if (peer.isPrimary) {
            require(!peer.member.isWritable(), "a promotion is forced while the peer writes");
            require(peer.isFenced, "a promotion is forced before the NetworkFence has succeeded");
            peer.hasForked = true;
        } else {
            require(site.writes.containsAll(peer.writes), "a promotion overtakes the last copy");
        }
        site.isPrimary = hasPassed(site.requested, DELAY);
        site.isResyncing = false;
        return site.isPrimary;
    }

    private void mirror(Site site, Site peer, Map<String, Object> status) {
        if (mirrors && !peer.isDown && !peer.isPrimary && !peer.hasForked) {
            peer.writes = site.writes;
            site.lastSync = Instant.now().truncatedTo(ChronoUnit.SECONDS);
            status.put("lastSyncTime", site.lastSync.toString());
            status.put("lastSyncDuration", SYNC_DURATION.toMillis() / 1000.0 + "s");
        }
    }

    /** Returns true once neither side is primary, and both have the same content. */
    private boolean demote(Site site, Site peer, boolean autoResync) {
        require(!site.isPrimary || !site.isAttached, "a volume is demoted while it is attached");
        site.isPrimary = false;
        if (autoResync && site.hasForked) {
            site.writes = List.of();
            site.hasForked = false;
            site.isResyncing = true;
        }
        boolean inSync =
                mirrors && !peer.isPrimary && !site.hasForked && hasPassed(site.requested, DELAY);
        if (inSync && site.writes.size() > peer.writes.size()) {
            peer.writes = site.writes;
        }
        return inSync;
    }

    private void fence(Site site, Site peer, Document fence) {
        if (fencingWorks) {
            boolean wasFenced = peer.isFenced;
            peer.isFenced =
                    fence.text("spec", "fenceState").equals("Fenced")
                            && fence.at("spec", "cidrs")
                                    .equals(Json.array(List.of(peer.member.cidr)));
            require(
                    peer.isFenced || !wasFenced || !peer.isAttached,
                    "the fence is lifted while the volume is attached");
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
