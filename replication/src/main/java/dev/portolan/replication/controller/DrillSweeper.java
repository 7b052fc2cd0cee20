package dev.portolan.replication.controller;

import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberPort;
import dev.portolan.model.cluster.Removal;
import dev.portolan.model.cluster.RemovalCause;
import dev.portolan.model.cluster.TemplateRef;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.VolumeDrill;
import dev.portolan.replication.ReplicationOptions;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Deletes every VolumeDrill whose end the log has recorded, with the objects that it owns. No other
 * code cleans up after a drill, so a crash, a deletion or an outage needs no case of its own.
 *
 * <p>The key is the member. One that has a drill is checked at every step, and the others once a
 * minute.
 */
final class DrillSweeper implements Reconciler<ResourceKey> {

    private static final Duration FULL_SWEEP_INTERVAL = Duration.ofMinutes(1);

    /** The time after its deadline at which a drill goes without a record, as after a restore. */
    private static final Duration GRACE = Duration.ofHours(1);

    private final ReplicationControllers.Ports ports;
    private final MemberPort members;
    private final ReplicationOptions options;
    private final Term term;

    /** A step that is in flight while its operation changes may create objects until this time. */
    private final Map<ClusterName, Instant> activeUntil = new ConcurrentHashMap<>();

    DrillSweeper(ReplicationControllers.Ports ports, ReplicationOptions options, Term term) {
        this.ports = ports;
        members = ports.members();
        this.options = options;
        this.term = term;
    }

    @Override
    public List<ResourceType> types() {
        return List.of(ResourceType.MEMBER_CLUSTERS, ResourceType.RECOVERY_OPERATIONS);
    }

    @Override
    public void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
        StoredObject object = event.object();
        if (object.key().type().equals(ResourceType.RECOVERY_OPERATIONS)) {
            RecoveryOperation.read(object.content())
                    .drillMember()
                    .ifPresent(member -> {
                        activeUntil.put(
                                member,
                                ports.clock()
                                        .instant()
                                        .plus(options.memberTimeout().multipliedBy(2)));
                        enqueue.accept(MemberCluster.key(member));
                    });
        } else if (event.type() == WatchEvent.Type.ADDED) {
            enqueue.accept(object.key());
        }
    }

    @Override
    public ReconcileResult reconcile(ResourceKey key) {
        var member = new ClusterName(key.name());
        Optional<StoredObject> stored = ports.get(key);
        if (stored.isEmpty()) {
            activeUntil.remove(member);
            return ReconcileResult.DONE;
        }
        if (!members.isConnected(member)) {
            return ReconcileResult.after(options.statusInterval());
        }
        MemberCluster cluster = MemberCluster.read(stored.get().content());
        List<Document> drills =
                cluster.lacksApi(VolumeDrill.API)
                                || !members.mayHave(member, ResourceType.VOLUME_DRILLS, _ -> true)
                        ? List.of()
                        : members.list(
                                member, ResourceType.VOLUME_DRILLS, Namespace.NONE, Map.of());
        drills.forEach(
                drill -> causeOf(drill, member).ifPresent(cause -> remove(drill, member, cause)));
        boolean isActive =
                !drills.isEmpty()
                        || ports.clock()
                                .instant()
                                .isBefore(activeUntil.getOrDefault(member, Instant.MIN));
        return ReconcileResult.after(isActive ? options.reconcileInterval() : FULL_SWEEP_INTERVAL);
    }

    private Optional<RemovalCause> causeOf(Document drill, ClusterName member) {
        TemplateRef own = TemplateRef.of(ResourceType.VOLUME_DRILLS, drill);
        long deadline =
                drill.at("metadata", "annotations", VolumeDrill.DEADLINE).asLong(Long.MAX_VALUE);
        return deadline < ports.clock().instant().minus(GRACE).getEpochSecond()
                ? Optional.of(RemovalCause.Reason.Expired.of(own))
                : Removal.find(TemplateRef.named(own.key()), ports::get)
                        .flatMap(removal -> removal.causeIn(member));
    }

    /** Deletes the pods first, because the NetworkPolicy must outlast them. */
    private void remove(Document drill, ClusterName member, RemovalCause cause) {
        List<Document> pods =
                members.list(
                        member,
                        ResourceType.PODS,
                        drill.namespace(),
                        Map.of(VolumeDrill.LABEL, drill.name()));
        for (Document pod : pods) {
            members.delete(member, TemplateRef.of(ResourceType.PODS, pod).key(), cause, term);
        }
        if (pods.isEmpty()) {
            members.delete(
                    member, TemplateRef.of(ResourceType.VOLUME_DRILLS, drill).key(), cause, term);
        }
    }
}
