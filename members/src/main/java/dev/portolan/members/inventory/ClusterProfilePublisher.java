package dev.portolan.members.inventory;

import static dev.portolan.controller.Controller.Concurrency.PER_NAMESPACE;

import dev.portolan.controller.Controller;
import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.members.InventoryOptions;
import dev.portolan.members.MembersOptions;
import dev.portolan.members.connect.MemberAccess;
import dev.portolan.model.cluster.ConnectionMode;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The reconciler that keeps one ClusterProfile for each member. It is level-triggered, and every
 * write has a revision precondition. A change of only a member's Secret shows at the next resync.
 */
public final class ClusterProfilePublisher implements Reconciler<ResourceKey> {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterProfilePublisher.class);

    private static final List<ResourceType> WATCHED_TYPES =
            List.of(
                    ResourceType.MEMBER_CLUSTERS,
                    ResourceType.CLUSTER_PROFILES,
                    ResourceType.NAMESPACES);

    /** The key that stands for all profiles. */
    private static final ResourceKey INVENTORY = ResourceKey.of(ResourceType.CLUSTER_PROFILES, "*");

    private static final Duration BATCH_DELAY = Duration.ofMillis(500);

    private final ResourceStore store;

    private final EventSink events;
    private final InventoryOptions options;
    private final Duration resyncInterval;
    private final InstantSource clock;

    /** The endpoints of the last pass, which saves parsing every kubeconfig and CA again. */
    private Map<EndpointSource, Optional<PublicEndpoint>> endpoints = Map.of();

    private Set<ResourceKey> reportedAsBlocked = Set.of();

    private record EndpointSource(String endpoint, ResourceKey secret, Revision revision) {}

    private ClusterProfilePublisher(
            ResourceStore store, EventSink events, MembersOptions options, InstantSource clock) {
        this.store = store;

        this.events = events;
        this.options = options.inventory();
        this.resyncInterval = options.resyncInterval();
        this.clock = clock;
    }

    public static Controller<ResourceKey> of(
            ResourceStore store, EventSink events, MembersOptions options, InstantSource clock) {
        return Controller.of(
                        "cluster-profiles",
                        PER_NAMESPACE,
                        _ -> new ClusterProfilePublisher(store, events, options, clock))
                .withBatchDelay(BATCH_DELAY);
    }

    @Override
    public List<ResourceType> types() {
        return WATCHED_TYPES;
    }

    @Override
    public void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
        enqueue.accept(INVENTORY);
    }

    @Override
    public ReconcileResult reconcile(ResourceKey inventory) {
        var namespace = ResourceKey.of(ResourceType.NAMESPACES, options.namespace().name());
        var diff =
                ClusterProfileDiff.between(
                        readMembers(),
                        list(ResourceType.CLUSTER_PROFILES),
                        store.get(namespace, ReadConsistency.LOCAL),
                        options,
                        clock.instant());
        reportBlocked(diff.blocked());
        return ReconcileResult.write(diff.writes()).againAfter(resyncInterval);
    }

    private List<ClusterProfileDiff.Member> readMembers() {
        Map<EndpointSource, Optional<PublicEndpoint>> used = new HashMap<>();
        List<ClusterProfileDiff.Member> members = new ArrayList<>();
        for (StoredObject object : list(ResourceType.MEMBER_CLUSTERS)) {
            try {
                MemberCluster member = MemberCluster.read(object.content());
                members.add(
                        new ClusterProfileDiff.Member(
                                object, member, endpoint(member.spec(), used)));
            } catch (DocumentException e) {
                LOG.warn(
                        "event=object-unreadable object=\"{}\" reason=\"{}\"",
                        object.key(),
                        e.getMessage());
            }
        }
        endpoints = used;
        return members;
    }

    /** A member in pull mode has no address that works outside its tunnel. */
    private Optional<PublicEndpoint> endpoint(
            MemberCluster.Spec spec, Map<EndpointSource, Optional<PublicEndpoint>> used) {
        return spec.credentialsRef()
                .filter(_ -> spec.mode() == ConnectionMode.Push)
                .flatMap(reference -> store.get(reference.key(), ReadConsistency.LOCAL))
                .flatMap(secret ->
                        used.computeIfAbsent(
                                new EndpointSource(
                                        spec.endpoint(), secret.key(), secret.revision()),
                                source ->
                                        endpoints.containsKey(source)
                                                ? endpoints.get(source)
                                                : parse(spec, secret)));
    }

    private static Optional<PublicEndpoint> parse(MemberCluster.Spec spec, StoredObject secret) {
        try {
            return Optional.of(PublicEndpoint.of(MemberAccess.of(spec, secret.content())));
        } catch (IllegalArgumentException invalidSecret) {
            return Optional.empty(); // the member's Ready condition reports it
        }
    }

    private void reportBlocked(List<StoredObject> members) {
        Set<ResourceKey> blocked = new HashSet<>();
        for (StoredObject member : members) {
            blocked.add(member.key());
            if (!reportedAsBlocked.contains(member.key())) {
                events.record(
                        member,
                        EventSink.Severity.Warning,
                        "ClusterProfileConflict",
                        "ClusterProfile %s/%s belongs to another cluster manager, so this member has none; delete it, or change the setting inventory.namespace"
                                .formatted(options.namespace(), member.key().name()));
            }
        }
        reportedAsBlocked = blocked;
    }

    private List<StoredObject> list(ResourceType type) {
        return store.list(type, Namespace.NONE, ReadConsistency.LOCAL).items();
    }
}
