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
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.SystemObjects;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.Write;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The reconciler that keeps one ClusterProfile for each member. It is level-triggered, and every
 * write has a revision precondition. A change of only a member's Secret shows at the next resync.
 */
public final class ClusterProfilePublisher implements Reconciler<ResourceKey> {
    private static final List<ResourceType> WATCHED_TYPES =
            List.of(
                    ResourceType.MEMBER_CLUSTERS,
                    ResourceType.CLUSTER_PROFILES,
                    ResourceType.NAMESPACES);

    private static final Duration BATCH_DELAY = Duration.ofMillis(500);

    private final ResourceStore store;

    private final EventSink events;
    private final InventoryOptions options;
    private final Duration resyncInterval;
    private final InstantSource clock;

    /** The Namespace of the profiles. */
    private final ResourceKey inventory;

    /** The last endpoint of each profile, which saves parsing its kubeconfig and CA again. */
    private final Map<ResourceKey, ParsedEndpoint> endpoints = new ConcurrentHashMap<>();

    private final Set<ResourceKey> reportedAsBlocked = ConcurrentHashMap.newKeySet();

    private record ParsedEndpoint(
            String address, Revision secret, Optional<PublicEndpoint> value) {}

    private ClusterProfilePublisher(
            ResourceStore store, EventSink events, MembersOptions options, InstantSource clock) {
        this.store = store;

        this.events = events;
        this.options = options.inventory();
        this.resyncInterval = options.resyncInterval();
        this.clock = clock;
        inventory = ResourceKey.of(ResourceType.NAMESPACES, this.options.namespace().name());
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
        ResourceKey key = event.object().key();
        if (key.type().equals(ResourceType.CLUSTER_PROFILES)) {
            enqueue.accept(key);
        } else if (key.type().equals(ResourceType.MEMBER_CLUSTERS)) {
            enqueue.accept(profileOf(key));
        } else if (key.equals(inventory)) {
            store.listLocal(ResourceType.MEMBER_CLUSTERS, Namespace.NONE)
                    .forEach(member -> enqueue.accept(profileOf(member.key())));
        }
    }

    private ResourceKey profileOf(ResourceKey member) {
        return new ResourceKey(ResourceType.CLUSTER_PROFILES, options.namespace(), member.name());
    }

    /**
     * A profile in another namespace has no member, so a change of the setting leaves none behind.
     */
    @Override
    public ReconcileResult reconcile(ResourceKey key) {
        Optional<StoredObject> namespace = store.getLocal(inventory);
        if (namespace.filter(ClusterProfilePublisher::isTerminating).isPresent()) {
            return ReconcileResult.after(resyncInterval);
        }
        Instant now = clock.instant();
        Optional<StoredObject> profile = store.getLocal(key);
        Optional<StoredObject> member =
                store.getLocal(ResourceKey.of(ResourceType.MEMBER_CLUSTERS, key.name()));
        List<Write> writes = new ArrayList<>();
        if (member.isEmpty() || !key.namespace().equals(options.namespace())) {
            endpoints.remove(key);
            reportedAsBlocked.remove(key);
            profile.filter(left -> ClusterProfiles.isOurs(left.content()) && !isTerminating(left))
                    .ifPresent(left -> writes.add(delete(left, now)));
            return ReconcileResult.write(writes);
        }
        namespaceWrite(namespace, now).ifPresent(writes::add);
        if (profile.isEmpty()) {
            reportedAsBlocked.remove(key);
            Document blank =
                    SystemObjects.create(
                            ClusterProfiles.API_VERSION, ClusterProfiles.KIND, key, now);
            writes.add(Write.create(key, fill(blank, member.get())));
        } else if (ClusterProfiles.isOurs(profile.get().content())) {
            update(profile.get(), fill(profile.get().content(), member.get()))
                    .ifPresent(writes::add);
        } else if (reportedAsBlocked.add(key)) {
            events.record(
                    member.get(),
                    EventSink.Severity.Warning,
                    "ClusterProfileConflict",
                    "ClusterProfile %s/%s belongs to another cluster manager, so this member has none; delete it, or change the setting inventory.namespace"
                            .formatted(key.namespace(), key.name()));
        }
        return ReconcileResult.write(writes).againAfter(resyncInterval);
    }

    /** A member in pull mode has no address that works outside its tunnel. */
    private Document fill(Document profile, StoredObject member) {
        MemberCluster cluster = MemberCluster.read(member.content());
        MemberCluster.Spec spec = cluster.spec();
        Optional<PublicEndpoint> endpoint =
                spec.credentialsRef()
                        .filter(_ -> spec.mode() == ConnectionMode.Push)
                        .flatMap(reference -> store.getLocal(reference.key()))
                        .flatMap(secret -> endpoint(profileOf(member.key()), spec, secret));
        Instant joinedAt = member.content().createdAt().orElse(Instant.EPOCH);
        return ClusterProfiles.fill(profile, cluster, endpoint, options, joinedAt);
    }

    private Optional<PublicEndpoint> endpoint(
            ResourceKey profile, MemberCluster.Spec spec, StoredObject secret) {
        ParsedEndpoint last = endpoints.get(profile);
        if (last == null
                || !last.address().equals(spec.endpoint())
                || !last.secret().equals(secret.revision())) {
            last = new ParsedEndpoint(spec.endpoint(), secret.revision(), parse(spec, secret));
            endpoints.put(profile, last);
        }
        return last.value();
    }

    private static Optional<PublicEndpoint> parse(MemberCluster.Spec spec, StoredObject secret) {
        try {
            return Optional.of(PublicEndpoint.of(MemberAccess.of(spec, secret.content())));
        } catch (IllegalArgumentException invalidSecret) {
            return Optional.empty(); // the member's Ready condition reports it
        }
    }

    /** KEP-4322 marks an inventory as a cluster set by a label on its namespace. */
    private Optional<Write> namespaceWrite(Optional<StoredObject> stored, Instant now) {
        if (stored.isPresent()) {
            return update(stored.get(), withClusterSet(stored.get().content()));
        }
        Document created =
                SystemObjects.create("v1", "Namespace", inventory, now)
                        .edit(root -> {
                            root.withObject("/metadata/labels")
                                    .put("kubernetes.io/metadata.name", inventory.name());
                            root.putObject("status").put("phase", "Active");
                        });
        return Optional.of(Write.create(inventory, withClusterSet(created)));
    }

    private Document withClusterSet(Document namespace) {
        return namespace.edit(root ->
                root.withObject("/metadata/labels")
                        .put(ClusterProfiles.CLUSTER_SET_LABEL, options.clusterSet()));
    }

    private static Optional<Write> update(StoredObject stored, Document desired) {
        Document before = stored.content();
        if (desired.equals(before)) {
            return Optional.empty();
        }
        long generation = before.at("metadata", "generation").asLong();
        Document after =
                desired.at("spec").equals(before.at("spec"))
                        ? desired
                        : desired.edit(root ->
                                root.withObject("/metadata").put("generation", generation + 1));
        return Optional.of(Write.replace(stored, after));
    }

    /** A consumer's finalizer holds the profile until the consumer has forgotten the cluster. */
    private static Write delete(StoredObject profile, Instant now) {
        if (profile.content().at("metadata", "finalizers").isEmpty()) {
            return Write.delete(profile.key(), profile.revision());
        }
        String time = now.truncatedTo(ChronoUnit.SECONDS).toString();
        return Write.edit(
                profile,
                root ->
                        root.withObject("/metadata")
                                .put("deletionTimestamp", time)
                                .put("deletionGracePeriodSeconds", 0));
    }

    private static boolean isTerminating(StoredObject object) {
        return object.content().has("metadata", "deletionTimestamp");
    }
}
