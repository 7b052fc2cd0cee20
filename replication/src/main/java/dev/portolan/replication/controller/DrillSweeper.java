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
import dev.portolan.model.volume.VolumeDrill;
import dev.portolan.replication.ReplicationOptions;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Deletes every VolumeDrill whose end the log has recorded, with the objects that it owns. No other
 * code cleans up after a drill, so a crash, a deletion or an outage needs no case of its own.
 *
 * <p>The key is the member. One that has a drill is checked at every step, and the others once a
 * minute.
 */
record DrillSweeper(ReplicationControllers.Ports ports, ReplicationOptions options, Term term)
        implements Reconciler<ResourceKey> {

    private static final Duration FULL_SWEEP_INTERVAL = Duration.ofMinutes(1);

    /** The time after its deadline at which a drill goes without a record, as after a restore. */
    private static final Duration GRACE = Duration.ofMinutes(5);

    @Override
    public List<ResourceType> types() {
        return List.of(ResourceType.MEMBER_CLUSTERS, ResourceType.REMOVALS);
    }

    @Override
    public void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
        StoredObject object = event.object();
        if (object.key().type().equals(ResourceType.REMOVALS)) {
            if (object.content()
                    .text("spec", "template", "resource")
                    .equals(ResourceType.VOLUME_DRILLS.toString())) {
                Removal.read(object.content()).members().keySet().stream()
                        .map(MemberCluster::key)
                        .forEach(enqueue);
            }
        } else if (event.type() == WatchEvent.Type.ADDED) {
            enqueue.accept(object.key());
        }
    }

    @Override
    public ReconcileResult reconcile(ResourceKey key) {
        var member = new ClusterName(key.name());
        MemberPort members = ports.members();
        Optional<MemberCluster> cluster = ports.member(key);
        if (cluster.isEmpty()) {
            return ReconcileResult.DONE;
        }
        // The APIs of a member that has never been Ready are unknown, and it may lack this one.
        if (!cluster.get().isReady() || !members.isConnected(member)) {
            return ReconcileResult.after(options.statusInterval());
        }

        List<Document> drills =
                cluster.get().lacksApi(VolumeDrill.API)
                                || !members.mayHave(member, ResourceType.VOLUME_DRILLS, _ -> true)
                        ? List.of()
                        : members.list(
                                member, ResourceType.VOLUME_DRILLS, Namespace.NONE, Map.of());
        drills.forEach(
                drill -> causeOf(drill, member).ifPresent(cause -> remove(drill, member, cause)));
        return ReconcileResult.after(
                drills.isEmpty() ? FULL_SWEEP_INTERVAL : options.reconcileInterval());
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
        Map<String, String> labels = Map.of(VolumeDrill.LABEL, drill.name());
        List<Document> pods =
                ports.members().list(member, ResourceType.PODS, drill.namespace(), labels);
        ResourceType type = pods.isEmpty() ? ResourceType.VOLUME_DRILLS : ResourceType.PODS;
        for (Document object : pods.isEmpty() ? List.of(drill) : pods) {
            ports.members().delete(member, TemplateRef.of(type, object).key(), cause, term);
        }
    }
}
