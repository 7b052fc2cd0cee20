package dev.portolan.propagation.copies;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.agent.AgentObjects;
import dev.portolan.members.agent.LatencyPeer;
import dev.portolan.members.connect.ApiCatalog;
import dev.portolan.members.credentials.MemberAuthority;
import dev.portolan.members.gateway.GatewaySecret;
import dev.portolan.members.summary.MemberInventory;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.GatewayStatus;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.collection.PersistentSet;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.SkippedObjectReporter;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceRanges;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.workload.ServiceRef;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.imports.ImportNames;
import dev.portolan.propagation.imports.ImportPlanner;
import dev.portolan.propagation.observe.LeaderContext;
import dev.portolan.propagation.observe.MemberView;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The objects that Portolan generates for one member: its imports, its agent's list of peers, its
 * certificates, and its inventory. No I/O; not thread-safe.
 */
final class DerivedObjects {
    private final ClusterName name;
    private final LeaderContext leader;
    private final PeersConfigMap peers;
    private final ImportPlanner importPlanner;
    private PersistentMap<ResourceKey, Document> imports = PersistentMap.empty();
    private Set<ResourceKey> inventoryKeys = Set.of();
    private Set<MemberInventoryPlan.Warning> inventoryWarnings = Set.of();
    private PersistentMap<ResourceKey, Document> objects = PersistentMap.empty();
    private FederationSnapshot lastSnapshot = FederationSnapshot.EMPTY;
    private MemberView lastView;

    DerivedObjects(MemberView view, LeaderContext leader, PeersConfigMap peers) {
        this.peers = peers;
        this.leader = leader;
        name = view.member();
        lastView = view;
        importPlanner =
                new ImportPlanner(
                        leader.federation(),
                        FederationSnapshot.MEMORY_PER_NAMESPACE_BYTES,
                        namespace ->
                                warn(
                                        SkippedObjectReporter.REASON,
                                        "the imports of namespace "
                                                + namespace
                                                + " exceed its share of the control node's memory"
                                                + " and are not updated; export less, or raise the"
                                                + " Java heap size"));
    }

    /** Returns all of a MemberCluster that the derived objects of any member read. */
    static List<Object> fieldsOf(FederationSnapshot.Member member) {
        MemberCluster cluster = member.cluster();
        return List.of(
                member.object().content().at("metadata", "annotations"),
                cluster.labels(),
                cluster.spec(),
                cluster.isServing(),
                cluster.divertsTraffic(),
                cluster.status().unreachable(),
                cluster.status().clusterId(),
                cluster.gatewayStatus().map(GatewayStatus::addresses),
                LatencyPeer.of(cluster));
    }

    /** Returns the part of {@link #fieldsOf} that other members read if nothing is exported. */
    static List<Object> addressesOf(FederationSnapshot.Member member) {
        return List.of(
                LatencyPeer.of(member.cluster()), member.cluster().managedGatewayAddresses());
    }

    static boolean wantsProfiles(FederationSnapshot.Member member) {
        Document content = member.object().content();
        return content.has("metadata", "annotations", MemberInventoryPlan.COPY_ANNOTATION);
    }

    static Set<String> apisOf(MemberView view) {
        return view.inventory().map(MemberInventory::apis).orElse(Set.of());
    }

    /** Returns the services of whose imports an object is or was a part. */
    static Stream<ServiceRef> importsOf(ResourceKey key, MemberView before, MemberView after) {
        return ImportPlanner.TYPES.contains(key.type())
                ? Stream.of(before, after)
                        .flatMap(view -> Stream.ofNullable(view.managedObjects().get(key)))
                        .flatMap(copy -> ImportNames.importedBy(copy).stream())
                : Stream.empty();
    }

    /** Returns the objects for a later state. */
    Map<ResourceKey, Document> next(
            FederationSnapshot snapshot, MemberView view, ApiCatalog catalog) {
        FederationSnapshot.Member member = snapshot.members().find(name).orElseThrow();
        var importer =
                new ImportPlanner.Importer(
                        member.cluster(),
                        view.namespaces(),
                        view.inventory()
                                .map(MemberInventory::apis)
                                .orElse(member.cluster().status().apis()),
                        view.managedObjects());
        Map<ClusterName, MemberCluster> members =
                Maps.transformValues(snapshot.members(), FederationSnapshot.Member::cluster);
        var input =
                new ImportPlanner.Input(
                        importer,
                        snapshot.services().exported(),
                        members,
                        leader.clock().instant());
        var planned = importPlanner.plan(input, outdatedServices(input, snapshot, view));
        PersistentMap.changedKeys(imports, planned)
                .forEach(key -> objects = objects.updated(key, planned.find(key)));
        imports = planned;
        objects = objects.with(AgentObjects.PEERS, peers.of(snapshot));
        for (MemberAuthority authority : MemberAuthority.values()) {
            objects =
                    objects.updated(
                            authority.keyInMember(),
                            secretFrom(authority, members.values(), snapshot, view));
        }
        inventoryKeys = replace(inventoryKeys, inventoryObjects(snapshot, member, view, catalog));
        lastSnapshot = snapshot;
        lastView = view;
        return objects;
    }

    private Set<ServiceRef> outdatedServices(
            ImportPlanner.Input input, FederationSnapshot snapshot, MemberView view) {
        boolean affectsAll =
                !apisOf(view).equals(apisOf(lastView))
                        || PersistentMap.changedKeys(lastSnapshot.members(), snapshot.members())
                                .stream()
                                .anyMatch(member ->
                                        !fieldsIn(lastSnapshot, member)
                                                .equals(fieldsIn(snapshot, member)));
        Set<ServiceRef> services =
                new HashSet<>(
                        PersistentMap.changedKeys(
                                lastSnapshot.services().exported(), input.exported()));
        PersistentSet.changedElements(lastView.namespaces(), view.namespaces())
                .forEach(namespace -> services.addAll(input.exportedIn(namespace)));
        PersistentMap.changedKeys(lastView.managedObjects(), view.managedObjects()).stream()
                .flatMap(key -> importsOf(key, lastView, view))
                .forEach(services::add);
        if (affectsAll) {
            services.addAll(input.exported().keySet());
        }
        return services;
    }

    private static Optional<List<Object>> fieldsIn(FederationSnapshot snapshot, ClusterName name) {
        return snapshot.members().find(name).map(DerivedObjects::fieldsOf);
    }

    private Set<ResourceKey> replace(Set<ResourceKey> before, Map<ResourceKey, Document> after) {
        Sets.difference(before, after.keySet()).forEach(key -> objects = objects.without(key));
        after.forEach((key, object) -> objects = objects.with(key, object));
        return ImmutableCopy.of(after.keySet());
    }

    private Map<ResourceKey, Document> inventoryObjects(
            FederationSnapshot snapshot,
            FederationSnapshot.Member member,
            MemberView view,
            ApiCatalog catalog) {
        List<Document> properties =
                ResourceRanges.ofType(view.localObjects().keySet(), ResourceType.CLUSTER_PROPERTIES)
                        .stream()
                        .map(view.localObjects()::get)
                        .toList();
        List<StoredObject> profiles =
                wantsProfiles(member)
                        ? ResourceRanges.ofType(
                                        snapshot.objects().keySet(), ResourceType.CLUSTER_PROFILES)
                                .stream()
                                .map(snapshot.objects()::get)
                                .toList()
                        : List.of();
        var plan =
                MemberInventoryPlan.of(
                        new MemberInventoryPlan.Input(
                                member.object().content(),
                                catalog,
                                view.facts(),
                                properties,
                                profiles,
                                leader.options().inventory(),
                                leader.federation()));
        Sets.difference(plan.warnings(), inventoryWarnings)
                .forEach(warning -> warn(warning.reason(), warning.message()));
        inventoryWarnings = plan.warnings();
        // A user's template of the same name wins.
        return Maps.filterKeys(plan.objects(), key -> snapshot.desired(key).isEmpty());
    }

    private Optional<Document> secretFrom(
            MemberAuthority authority,
            Collection<MemberCluster> members,
            FederationSnapshot snapshot,
            MemberView view) {
        Function<ResourceKey, Optional<Document>> stored =
                key -> snapshot.objects().find(key).map(StoredObject::content);
        // A volume agent that the state does not know keeps its certificate, or its pods would
        // stop.
        Document own =
                stored.apply(authority.secretOf(name))
                        .or(() ->
                                Optional.ofNullable(
                                                view.managedObjects().get(authority.keyInMember()))
                                        .filter(_ ->
                                                authority == MemberAuthority.VOLUMES
                                                        && apisOf(view).contains(VolumeGroup.API)))
                        .orElseGet(Document::empty);
        return MemberAuthority.certificateIn(own)
                .map(certificate -> {
                    Document secret =
                            switch (authority) {
                                case GATEWAYS ->
                                        GatewaySecret.of(name, members, stored)
                                                .orElseThrow()
                                                .toSecret();
                                case VOLUMES ->
                                        SecretData.create(
                                                authority.keyInMember(),
                                                Maps.toMap(
                                                        List.of("ca.crt", "tls.crt", "tls.key"),
                                                        key ->
                                                                new SecretData(own)
                                                                        .value(key)
                                                                        .orElse("")));
                            };
                    return secret.edit(root -> {
                        root.withObject("/metadata/labels")
                                .put(ManagedMetadata.DERIVED, authority.toString());
                        root.withObject("/metadata/annotations")
                                .put(
                                        MemberAuthority.SERIAL,
                                        certificate.getSerialNumber().toString());
                        ManagedMetadata.stampInPlace(root, leader.federation());
                    });
                });
    }

    private void warn(String reason, String message) {
        leader.recordOnMember(name, EventSink.Severity.Warning, reason, message);
    }
}
