package dev.portolan.replication.controller;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Ticker;

import dev.portolan.controller.VirtualTimeDriver;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.cluster.MemberPort;
import dev.portolan.model.cluster.RemovalCause;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Term;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.DrillResult;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.EpochStore;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GrantCause;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.VolumeDrill;
import dev.portolan.replication.ReplicationOptions;
import dev.portolan.replication.drill.DrillObjects;
import dev.portolan.replication.fake.BreakableStore;
import dev.portolan.replication.fake.FakeEpochs;
import dev.portolan.replication.fake.ReplicationTestbed;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/**
 * A drill runner and sweeper on a manual clock, with members in memory. The StatefulSet {@code db}
 * has two pods with one volume group each. Its primary is fra, and lon has the groups on different
 * nodes.
 */
final class DrillTestbed implements MemberPort, AutoCloseable {
    static final Namespace SHOP = Namespace.of("shop");
    static final ResourceKey APPLICATION =
            new ResourceKey(ResourceType.PROTECTED_APPLICATIONS, SHOP, "db");
    static final ResourceKey WORKLOAD = new ResourceKey(ResourceType.STATEFUL_SETS, SHOP, "db");
    private static final ClusterName FRA = new ClusterName("fra");
    private static final ClusterName LON = new ClusterName("lon");

    private boolean selected = true;
    private static final Term TERM = new Term(1);

    final BreakableStore store = new BreakableStore();
    final List<String> events = new ArrayList<>();

    /** The kinds that lon was asked to create (+) and delete (-), in order. */
    final List<String> writes = new ArrayList<>();

    /** The members that have had a request. */
    final Set<ClusterName> asked = ConcurrentHashMap.newKeySet();

    Instant now = Instant.parse("2026-03-01T03:00:00Z");
    volatile boolean reachable = true;
    String refusedKind = "";
    Optional<String> denial = Optional.empty();

    private final Map<ResourceKey, Document> lon = new ConcurrentSkipListMap<>();
    private final FakeEpochs epochs = new FakeEpochs();
    private VirtualTimeDriver driver;

    DrillTestbed() {
        for (ClusterName member : List.of(FRA, LON)) {
            store.put(
                    MemberCluster.key(member),
                    MemberClusterFixture.aCluster(member.value())
                            .document()
                            .edit(root -> {
                                root.withObject("/spec").put("volumeGateImage", "gate:1");
                                root.withArray("/status/apis").add(VolumeDrill.API);
                            }));
        }
        store.put(
                WORKLOAD,
                json(
                        """
                        {'apiVersion': 'apps/v1', 'kind': 'StatefulSet', 'metadata': {'namespace': 'shop', 'name': 'db'},
                         'spec': {'replicas': 2, 'volumeClaimTemplates': [{'metadata': {'name': 'data'}}],
                          'template': {'metadata': {'labels': {'app': 'db'}}, 'spec': {'containers': [{'name': 'main'}]}}}}
                        """));
        store.put(
                APPLICATION,
                json(
                        """
                        {'metadata': {'namespace': 'shop', 'name': 'db'},
                         'spec': {'policy': 'p', 'workload': {'apiVersion': 'apps/v1', 'kind': 'StatefulSet', 'name': 'db'},
                          'groups': [{'name': 'data'}]},
                         'status': {'primary': 'fra', 'epoch': 1, 'replicas': [{'member': 'lon', 'generation': 7, 'verified': true}]}}
                        """));
        addGroup("data", 0);
        addGroup("data.1", 1);

        changeLeader();
    }

    private void addGroup(String group, int ordinal) {
        raise(group, Epoch.NONE, FRA);
        put(
                json(
                        """
                        {'kind': 'VolumeGroup', 'metadata': {'namespace': 'shop', 'name': 'db-%1$s'},
                         'spec': {'group': 'shop/db/%1$s', 'role': 'Secondary', 'epoch': 1, 'claims': ['data-db-%2$d'],
                          'storage': [{'claim': 'data-db-%2$d', 'storageClass': 'fast'}]},
                         'status': {'generation': 7, 'generationEpoch': 1, 'verified': true, 'host': {'node': 'node-%2$d'}}}
                        """
                                .formatted(group, ordinal)));
    }

    void failOver() {
        raise("data", new Epoch(1), LON);
    }

    private void raise(String group, Epoch expected, ClusterName primary) {
        assertThat(
                        epochs.raise(
                                new GroupName(SHOP, "db", group),
                                expected,
                                primary,
                                Generation.NONE,
                                new GrantCause.First(),
                                TERM))
                .isInstanceOf(EpochStore.Raised.class);
    }

    /** Lets no policy select the workload. */
    void deselect() {
        selected = false;
        changeLeader();
    }

    void changeLeader() {
        EventSink sink = (_, _, reason, _) -> events.add(reason);
        var ports =
                new ReplicationControllers.Ports(
                        store,
                        store::state,
                        this,
                        epochs,
                        _ ->
                                selected
                                        ? ReplicationTestbed.preview(Set.of(FRA, LON), Map.of())
                                        : new PlacementPreview.NotSelected("no policy"),
                        (_, _, _) -> denial,
                        sink,
                        () -> now);
        driver =
                new VirtualTimeDriver(
                        store,
                        TERM,
                        sink,
                        ReplicationControllers.of(
                                        ports,
                                        ReplicationOptions.DEFAULTS,
                                        Ticker.systemTicker(),
                                        Executors.newVirtualThreadPerTaskExecutor())
                                .stream()
                                .filter(controller -> controller.name().startsWith("drill"))
                                .toList());
    }

    /** Lets time pass, and runs the controller until it has nothing left to do. */
    void run(int seconds) {
        now = now.plusSeconds(seconds);
        driver.skip(Duration.ofSeconds(seconds));
        driver.advance(ReplicationOptions.DEFAULTS.reconcileInterval().multipliedBy(5));
    }

    /** Stores an operation with further spec fields in single quotes, and runs the controller. */
    void request(String name, String fields) {
        store.put(
                operationKey(name),
                json(
                        "{'metadata': {'namespace': 'shop', 'name': '%s'}, 'spec': {'application': 'db', %s}}"
                                .formatted(name, fields)));
        run(0);
    }

    static ResourceKey operationKey(String name) {
        return new ResourceKey(ResourceType.RECOVERY_OPERATIONS, SHOP, name);
    }

    RecoveryOperation.Status operation(String name) {
        return RecoveryOperation.read(stored(operationKey(name))).status();
    }

    Optional<DrillResult> lastDrill() {
        return ProtectedApplication.read(stored(APPLICATION)).status().lastDrill();
    }

    void edit(ResourceKey key, Consumer<ObjectNode> change) {
        store.put(key, stored(key).edit(change));
    }

    private Document stored(ResourceKey key) {
        return store.get(key, ReadConsistency.LOCAL).orElseThrow().content();
    }

    /** Reports a group's restore, as its agent does. */
    void restored(String group, long ageSeconds, String failure) {
        var restore =
                new VolumeDrill.Restore(now, Optional.of(now.minusSeconds(ageSeconds)), failure);
        put(
                objects("VolumeDrill")
                        .getFirst()
                        .edit(root ->
                                root.withObject("/status/groups").set(group, Json.tree(restore))));
        run(0);
    }

    void setStatus(Document pod, String status) {
        put(pod.edit(root -> root.set("status", json(status).node())));
    }

    List<Document> objects(String kind) {
        return lon.values().stream().filter(object -> object.kind().equals(kind)).toList();
    }

    List<Document> drillObjects() {
        return lon.values().stream()
                .filter(object -> object.labels().containsKey(VolumeDrill.LABEL))
                .toList();
    }

    void put(Document object) {
        ResourceType type =
                switch (object.kind()) {
                    case "VolumeGroup" -> ResourceType.VOLUME_GROUPS;
                    case "VolumeDrill" -> ResourceType.VOLUME_DRILLS;
                    case "NetworkPolicy" -> DrillObjects.NETWORK_POLICIES;
                    default -> new ResourceType("", object.kind().toLowerCase(Locale.ROOT) + "s");
                };
        lon.put(new ResourceKey(type, object.namespace(), object.name()), object);
    }

    static Document json(String singleQuoted) {
        return Document.parse(singleQuoted.replace('\'', '"'));
    }

    @Override
    public Optional<Document> get(ClusterName member, ResourceKey key) {
        return Optional.ofNullable(objectsOf(member).get(key));
    }

    @Override
    public List<Document> list(
            ClusterName member,
            ResourceType type,
            Namespace namespace,
            Map<String, String> labels) {
        return objectsOf(member).entrySet().stream()
                .filter(entry -> entry.getKey().type().equals(type))
                .map(Map.Entry::getValue)
                .filter(object -> object.labels().entrySet().containsAll(labels.entrySet()))
                .toList();
    }

    @Override
    public Document apply(ClusterName member, Document object, Term term) {
        assertThat(member).isEqualTo(LON);
        if (object.kind().equals(refusedKind)) {
            throw new MemberException(member, MemberException.Reason.REFUSED, "exceeded quota");
        }
        writes.add("+" + object.kind());
        put(object.edit(root -> root.withObject("/metadata").put("uid", "uid-" + object.name())));
        return object;
    }

    /** Also deletes the object's dependents, as the garbage collector does. */
    @Override
    public void delete(ClusterName member, ResourceKey key, RemovalCause cause, Term term) {
        Document deleted = objectsOf(member).remove(key);
        writes.add("-" + deleted.kind());
        lon.values()
                .removeIf(object ->
                        object.at("metadata", "ownerReferences")
                                .findValuesAsText("uid")
                                .contains(deleted.uid()));
    }

    private Map<ResourceKey, Document> objectsOf(ClusterName member) {
        asked.add(member);
        if (!reachable) {
            throw new MemberException(member, MemberException.Reason.UNREACHABLE, "no response");
        }
        return member.equals(LON) ? lon : Map.of();
    }

    @Override
    public void close() {
        store.close();
    }

    @Override
    public Optional<Map<ResourceKey, Document>> cached(ClusterName member, ResourceType type) {
        return Optional.empty();
    }

    @Override
    public ResourceStore.Subscription subscribe(Consumer<ResourceKey> listener) {
        return () -> {};
    }

    @Override
    public boolean isConnected(ClusterName member) {
        return true;
    }
}
