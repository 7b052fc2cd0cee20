package dev.portolan.propagation.copies;

import com.google.common.collect.Sets;

import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.members.connect.ApiCatalog;
import dev.portolan.members.credentials.MemberAuthority;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore.Subscription;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.desired.FederationChange;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.observe.LeaderContext;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.observe.ViewChange;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Publishes a member's {@link DerivedObjects} in its view, from where the {@link CopyReconciler}
 * writes them.
 */
public final class DerivedObjectsReconciler implements Reconciler<ClusterName> {
    private final LeaderContext leader;
    private final Function<ClusterName, ApiCatalog> catalogs;
    private final PeersConfigMap peers;
    private final Set<ClusterName> profileReaders = ConcurrentHashMap.newKeySet();
    private final Map<ClusterName, DerivedObjects> members = new ConcurrentHashMap<>();

    public DerivedObjectsReconciler(
            LeaderContext leader, Function<ClusterName, ApiCatalog> catalogs) {
        this.leader = leader;
        this.catalogs = catalogs;
        peers = new PeersConfigMap(leader.federation());
    }

    @Override
    public List<Subscription> subscribe(Consumer<ClusterName> enqueue) {
        return List.of(
                leader.feed().subscribe(change -> affectedBy(change).forEach(enqueue)),
                leader.views()
                        .subscribe(change -> {
                            if (affectsMember(change)) {
                                enqueue.accept(change.member());
                            }
                        }));
    }

    private Set<ClusterName> affectedBy(FederationChange change) {
        for (ClusterName name : change.members()) {
            if (change.after()
                    .members()
                    .find(name)
                    .filter(DerivedObjects::wantsProfiles)
                    .isPresent()) {
                profileReaders.add(name);
            } else {
                profileReaders.remove(name);
            }
        }
        if (affectsAllMembers(change)) {
            return leader.views().all().keySet();
        }
        Set<ClusterName> readers =
                change.objects().stream().anyMatch(DerivedObjectsReconciler::isInventory)
                        ? profileReaders
                        : Set.of();
        Set<ClusterName> affected = new HashSet<>(readers);
        affected.addAll(
                Sets.filter(
                        change.members(),
                        member -> change.changes(member, DerivedObjects::fieldsOf)));
        change.objects()
                .forEach(key -> MemberAuthority.VOLUMES.memberOf(key).ifPresent(affected::add));
        return affected;
    }

    private static boolean affectsAllMembers(FederationChange change) {
        Function<FederationSnapshot.Member, ?> sharedFields =
                change.after().services().exported().isEmpty()
                        ? DerivedObjects::addressesOf
                        : DerivedObjects::fieldsOf;
        return !change.services().isEmpty()
                || PeersConfigMap.SOURCES.stream().anyMatch(change.objects()::contains)
                || change.objects().stream()
                        .anyMatch(key -> MemberAuthority.GATEWAYS.memberOf(key).isPresent())
                || change.members().stream()
                        .anyMatch(member -> change.changes(member, sharedFields))
                || change.desired().stream().anyMatch(DerivedObjectsReconciler::isInventory);
    }

    private static boolean isInventory(ResourceKey key) {
        return key.type().equals(ResourceType.CLUSTER_PROFILES)
                || key.type().equals(ResourceType.CLUSTER_PROPERTIES);
    }

    private static boolean affectsMember(ViewChange change) {
        return change.changes(view ->
                List.of(view.observed(), view.namespaces(), DerivedObjects.apisOf(view)))
                || !change.types().isEmpty()
                || change.changedKeys(MemberView::localObjects).stream()
                        .anyMatch(DerivedObjectsReconciler::isInventory)
                || change.objects().stream()
                        .anyMatch(key ->
                                DerivedObjects.importsOf(key, change.before(), change.after())
                                        .findAny()
                                        .isPresent());
    }

    @Override
    public ReconcileResult reconcile(ClusterName member) {
        MemberView view = leader.views().view(member);
        Optional<FederationSnapshot> snapshot =
                leader.feed()
                        .current()
                        .filter(current ->
                                view.observed() && current.members().containsKey(member));
        if (snapshot.isEmpty()) {
            members.remove(member);
            return ReconcileResult.DONE;
        }
        Map<ResourceKey, Document> objects =
                members.computeIfAbsent(member, _ -> new DerivedObjects(view, leader, peers))
                        .next(snapshot.get(), view, catalogs.apply(member));
        leader.views().updateIfPresent(member, current -> current.withDerivedObjects(objects));
        // The next run releases the old versions that this one has compared with.
        return ReconcileResult.after(leader.options().resyncInterval());
    }
}
