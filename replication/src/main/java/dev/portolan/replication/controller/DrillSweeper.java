package dev.portolan.replication.controller;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.cluster.MemberPort;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.VolumeDrill;
import dev.portolan.replication.drill.DrillManifests;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Deletes every VolumeDrill whose operation is not running, with the objects that it owns. No other
 * code cleans up after a drill, so a crash, a deletion or an outage needs no case of its own.
 *
 * <p>A member that has a drill is checked on every call, and the others once a minute. Each has its
 * own thread. Thread-safe.
 */
final class DrillSweeper {
    private static final Logger LOG = LoggerFactory.getLogger(DrillSweeper.class);
    private static final Duration FULL_SWEEP_INTERVAL = Duration.ofMinutes(1);

    private final ResourceStore store;
    private final MemberPort members;
    private final Executor workers;
    private final InstantSource clock;
    private final Set<ClusterName> due = ConcurrentHashMap.newKeySet();
    private final Set<ClusterName> inFlight = ConcurrentHashMap.newKeySet();

    /** Owned by the thread that calls {@link #sweep}. */
    private Instant lastFullSweep = Instant.EPOCH;

    DrillSweeper(ResourceStore store, MemberPort members, Executor workers, InstantSource clock) {
        this.store = store;
        this.members = members;
        this.workers = workers;
        this.clock = clock;
    }

    /** Notes that the member may have a drill. */
    void watch(ClusterName member) {
        due.add(member);
    }

    void sweep(Term term) {
        Instant now = clock.instant();
        if (Duration.between(lastFullSweep, now).abs().compareTo(FULL_SWEEP_INTERVAL) > 0) {
            store
                    .list(ResourceType.MEMBER_CLUSTERS, Namespace.NONE, ReadConsistency.LOCAL)
                    .items()
                    .stream()
                    .filter(member ->
                            member.content().items("status", "apis").stream()
                                    .anyMatch(api -> api.asText().equals(VolumeDrill.API)))
                    .forEach(member -> watch(new ClusterName(member.key().name())));
            lastFullSweep = now;
        }
        for (ClusterName member : Set.copyOf(due)) {
            if (inFlight.add(member)) {
                due.remove(member);
                workers.execute(() -> sweep(member, term));
            }
        }
    }

    private void sweep(ClusterName member, Term term) {
        try {
            for (Document drill :
                    members.list(member, VolumeDrill.TYPE, Namespace.NONE, Map.of())) {
                watch(member);
                if (!isRunning(drill, member)) {
                    remove(drill, member, term);
                }
            }
        } catch (MemberException | StoreException e) {
            LOG.info("event=drill-sweep-failed member={} reason=\"{}\"", member, e.getMessage());
        } finally {
            inFlight.remove(member);
        }
    }

    private boolean isRunning(Document drill, ClusterName member) {
        return store
                .list(ResourceType.RECOVERY_OPERATIONS, drill.namespace(), ReadConsistency.LOCAL)
                .items()
                .stream()
                .map(StoredObject::content)
                .filter(operation -> operation.text("status", "phase").equals("Running"))
                .map(RecoveryOperation::read)
                .anyMatch(operation ->
                        operation.drillMember().equals(Optional.of(member))
                                && DrillManifests.nameOf(operation).equals(drill.name()));
    }

    /** Deletes the pods first, because the NetworkPolicy must outlast them. */
    private void remove(Document drill, ClusterName member, Term term) {
        List<Document> pods =
                members.list(
                        member,
                        ResourceType.PODS,
                        drill.namespace(),
                        Map.of(VolumeDrill.LABEL, drill.name()));
        for (Document pod : pods) {
            members.delete(
                    member, new ResourceKey(ResourceType.PODS, pod.namespace(), pod.name()), term);
        }
        if (pods.isEmpty()) {
            members.delete(
                    member,
                    new ResourceKey(VolumeDrill.TYPE, drill.namespace(), drill.name()),
                    term);
            LOG.info(
                    "event=drill-removed member={} drill={}/{}",
                    member,
                    drill.namespace(),
                    drill.name());
        }
    }
}
