package dev.portolan.replication.controller;

import static dev.portolan.controller.Controller.Concurrency.PER_KEY;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Ticker;

import dev.portolan.controller.Controller;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberPort;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Term;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.placement.StoreState;
import dev.portolan.model.policy.CopyAdmission;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;
import dev.portolan.model.volume.EpochStore;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ReplicationOptions;
import dev.portolan.replication.view.ApplicationViewReader;
import dev.portolan.replication.view.PlacementVerdictCache;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The leader's controllers of volume replication. */
public final class ReplicationControllers {
    private ReplicationControllers() {}

    /**
     * The collaborators of the controllers.
     *
     * @param states returns the state from which {@code store} serves local reads
     * @param placements finds the clusters where a workload could run, and thus where a replica is
     *     useful
     */
    public record Ports(
            ResourceStore store,
            Supplier<StoreState> states,
            MemberPort members,
            EpochStore epochs,
            PlacementPreview placements,
            CopyAdmission admission,
            EventSink events,
            InstantSource clock) {
        Optional<StoredObject> get(ResourceKey key) {
            return store.getLocal(key);
        }

        Optional<MemberCluster> member(ResourceKey key) {
            return get(key).map(stored -> MemberCluster.read(stored.content()));
        }

        List<StoredObject> list(ResourceType type, Namespace namespace) {
            return store.listLocal(type, namespace);
        }

        Stream<MemberCluster> allMembers() {
            return list(ResourceType.MEMBER_CLUSTERS, Namespace.NONE).stream()
                    .map(stored -> MemberCluster.read(stored.content()));
        }

        /** Writes a spec to a member's VolumeGroup. */
        void apply(ClusterName member, VolumeGroup.Spec spec, Term term) {
            ResourceKey key = ApplicationViewReader.volumeGroupKey(GroupName.parse(spec.group()));
            ObjectNode object =
                    ObjectSkeleton.of(ResourceType.INTERNAL_API_VERSION, VolumeGroup.KIND, key);
            object.set("spec", Json.tree(spec));
            members.apply(member, Document.wrap(object), term);
        }

        /**
         * Writes a change, and returns false if the object has changed since it was read. The next
         * reconciliation then starts from the newer version.
         */
        boolean update(StoredObject stored, Consumer<ObjectNode> change) {
            Write write = Write.edit(stored, change);
            return store.write(write) instanceof WriteOutcome.Written;
        }
    }

    /**
     * Returns the controllers. Each key has its own worker, so a slow member delays only the work
     * that needs it.
     *
     * @param ticker the monotonic clock
     * @param requests runs the requests to several members at once
     */
    public static List<Controller<ResourceKey>> of(
            Ports ports, ReplicationOptions options, Ticker ticker, ExecutorService requests) {
        Duration step = options.reconcileInterval();
        Duration mirror = options.statusInterval();
        Duration sweep = mirror.multipliedBy(4);
        Supplier<ApplicationViewReader> readers =
                () ->
                        new ApplicationViewReader(
                                ports.store(),
                                ports.states(),
                                ports.members(),
                                ports.epochs(),
                                new PlacementVerdictCache(ports.placements(), ticker),
                                ports.admission(),
                                requests,
                                ticker,
                                options.memberTimeout());
        return List.of(
                Controller.of(
                                "protected-applications",
                                PER_KEY,
                                term ->
                                        new ReplicationController(
                                                ports,
                                                readers.get(),
                                                options,
                                                ticker,
                                                requests,
                                                term))
                        .withBatchDelay(step.dividedBy(4))
                        .withMaxBackoff(step),
                Controller.of(
                                "stale-protection",
                                PER_KEY,
                                term -> new StaleProtection(ports, step, term))
                        .withMaxBackoff(step),
                Controller.of(
                                "drills",
                                PER_KEY,
                                term -> new DrillRunner(ports, readers.get(), step, term))
                        .withBatchDelay(step)
                        .withMaxBackoff(step),
                Controller.of(
                        "drill-schedule",
                        Controller.Concurrency.PER_NAMESPACE,
                        _ -> new DrillScheduler(ports)),
                Controller.of(
                        "operation-sweep",
                        Controller.Concurrency.PER_NAMESPACE,
                        _ -> new OperationSweeper(ports)),
                Controller.of(
                                "drill-sweep",
                                PER_KEY,
                                term -> new DrillSweeper(ports, options, term))
                        .withBatchDelay(step)
                        .withMaxBackoff(mirror),
                Controller.of(
                                "released-groups",
                                PER_KEY,
                                term ->
                                        new ReleasedGroupSweeper(
                                                ports, options.failbackDelay(), sweep, term))
                        .withBatchDelay(sweep),
                Controller.of(
                                "retained-copies",
                                PER_KEY,
                                term -> new RetainedCopyMirror(ports, readers.get(), mirror, term))
                        .withBatchDelay(step)
                        .withMaxBackoff(mirror));
    }
}
