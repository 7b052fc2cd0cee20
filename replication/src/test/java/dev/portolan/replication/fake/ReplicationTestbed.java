package dev.portolan.replication.fake;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Ticker;
import com.google.common.collect.Maps;
import com.google.common.reflect.Reflection;

import dev.portolan.controller.Controller;
import dev.portolan.controller.ControllerRuntime;
import dev.portolan.members.FederationUid;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.Term;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.fixture.WorkloadFixture;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.policy.CopyAdmission;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.volume.BackupLocation;
import dev.portolan.model.volume.BucketAccess;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.RetainedCopy;
import dev.portolan.model.volume.VolumeBackup;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ReplicationOptions;
import dev.portolan.replication.agent.AgentClock;
import dev.portolan.replication.agent.AgentNode;
import dev.portolan.replication.agent.AgentPorts;
import dev.portolan.replication.agent.PauseBarrier;
import dev.portolan.replication.agent.PodFence;
import dev.portolan.replication.agent.VolumeAgent;
import dev.portolan.replication.agent.VolumeAgentOptions;
import dev.portolan.replication.controller.BackupLocationController;
import dev.portolan.replication.controller.ReplicationControllers;
import dev.portolan.replication.generation.DurableFileOps;
import dev.portolan.replication.lease.VolumeLease;
import dev.portolan.replication.mover.PeerAuthority;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A replication controller and fake member clusters in one process, with real agents, directories
 * and sockets. Protects one StatefulSet, {@code orders}, with one claim, {@code data-orders-0}.
 */
public final class ReplicationTestbed implements AutoCloseable {
    public static final Namespace SHOP = new Namespace("shop");
    public static final String CLAIM = "data-orders-0";
    private static final GroupName GROUP = new GroupName(SHOP, "orders", "data");
    public static final ResourceKey WORKLOAD =
            new ResourceKey(ResourceType.STATEFUL_SETS, SHOP, "orders");
    public static final ResourceKey APPLICATION =
            new ResourceKey(ResourceType.PROTECTED_APPLICATIONS, SHOP, "orders");
    public static final ResourceKey PLACEMENT_POLICY =
            new ResourceKey(ResourceType.PLACEMENT_POLICIES, SHOP, "all");

    private volatile Duration skipped = Duration.ZERO;
    private volatile Optional<String> deviceFailure = Optional.empty();
    private volatile CopyAdmission admission = CopyAdmission.NONE;
    private volatile Runnable beforeArchive = () -> {};
    private final InstantSource clock = () -> Instant.now().plus(skipped);
    private final PeerAuthority authority = PeerAuthority.create(clock.instant());
    private final FederationUid federation = new FederationUid(UUID.randomUUID().toString());
    private final Map<String, String> clusterIds = new ConcurrentHashMap<>();
    private final Path root;
    private final BreakableStore store = new BreakableStore();
    private final FakeEpochs epochs = new FakeEpochs();
    private final Map<ClusterName, FakeVolumeMember> members = new LinkedHashMap<>();
    private final Map<ClusterName, VolumeAgent> agents = new LinkedHashMap<>();
    private final Map<String, LoopbackAgentNetwork> networks = new HashMap<>();
    private final List<String> events = new ArrayList<>();
    private final Set<String> withoutDefaultClass = new HashSet<>();
    private final Map<ClusterName, String> refusals = new ConcurrentHashMap<>();
    private volatile boolean selected = true;
    private ControllerRuntime controller;

    public ReplicationTestbed(Path root, String... names) throws Exception {
        this.root = root;
        for (String name : names) {
            var cluster = new ClusterName(name);
            members.put(cluster, new FakeVolumeMember(root.resolve(name).resolve("claims")));
            setReady(name, true);
            startAgent(name);
        }
    }

    public FakeVolumeMember member(String name) {
        return members.get(new ClusterName(name));
    }

    public VolumeAgent agent(String name) {
        return agents.get(new ClusterName(name));
    }

    public Path dataDirectory(String name) {
        return root.resolve(name).resolve("agent");
    }

    public void startAgent(String name) throws Exception {
        var cluster = new ClusterName(name);
        FakeVolumeMember member = members.get(cluster);
        agents.put(
                cluster,
                VolumeAgent.start(
                        cluster,
                        new AgentPorts(
                                member,
                                member,
                                new AgentNode(
                                        "", "", podFence(), Optional.empty(), Optional.empty()),
                                network(name),
                                new AgentClock(System::nanoTime, clock),
                                PauseBarrier.NEVER_PAUSED),
                        dataDirectory(name),
                        new VolumeAgentOptions(
                                Duration.ofMillis(50),
                                Duration.ofMillis(100),
                                Duration.ofSeconds(5),
                                Duration.ofSeconds(3),
                                authority.issue(cluster, Instant.now()).tls())));
    }

    private PodFence podFence() {
        return Reflection.newProxy(
                PodFence.class,
                (_, method, arguments) ->
                        method.getName().equals("deviceFailure")
                                ? deviceFailure
                                : method.invoke(PodFence.COOPERATIVE, arguments));
    }

    /** Breaks or repairs the hardware watchdog of every member. */
    public void setDeviceFailure(Optional<String> failure) {
        deviceFailure = failure;
    }

    private LoopbackAgentNetwork network(String name) {
        return networks.computeIfAbsent(name, _ -> new LoopbackAgentNetwork());
    }

    /** Runs an action before a member's next agent opens its port for transfers. */
    public void beforeListening(String name, Runnable action) {
        network(name).beforeListening(action);
    }

    public void removeDefaultStorageClass(String name) {
        withoutDefaultClass.add(name);
        setReady(name, true);
    }

    public void scale(int replicas) {
        editSpec(WORKLOAD, spec -> spec.put("replicas", replicas));
    }

    /** Stores the MemberCluster with the given Ready condition. */
    public void setReady(String name, boolean ready) {
        MemberClusterFixture member =
                aCluster(name)
                        .withMemberStorageClass(
                                "standard", !withoutDefaultClass.contains(name), Bytes.ofGibi(100))
                        .withGateway("127.0.0.1", 1);
        Instant now = clock.instant();
        store.put(
                MemberCluster.key(member.name()),
                (ready ? member.readySince(now) : member.notReadySince(now))
                        .document()
                        .edit(object ->
                                object.withObject("/status")
                                        .put("clusterId", clusterIds.getOrDefault(name, name))));
    }

    /** Lets a new, empty cluster take a member's name. */
    public void replaceCluster(String name) throws Exception {
        agent(name).close();
        DurableFileOps.deleteRecursively(dataDirectory(name));
        member(name).deleteClaim(CLAIM);
        clusterIds.put(name, "another");
        setReady(name, true);
        member(name).delete(VolumeGroup.objectName(GROUP));
        startAgent(name);
    }

    /**
     * Makes a member unreachable and not ready. Its agent keeps running without API access or
     * peers.
     */
    public void isolate(String name) {
        member(name).setReachable(false);
        network(name).setIsolated(true);
        setReady(name, false);
    }

    /** Keeps a member's agent from reaching its peers. Its API server stays reachable. */
    public void cutTransfers(String name) {
        network(name).setIsolated(true);
    }

    /**
     * Makes the control cluster's next list of a type throw an exception that no caller expects.
     */
    public void breakNextList(ResourceType type) {
        store.breakNextList(type);
    }

    public void heal(String name) {
        member(name).setReachable(true);
        network(name).setIsolated(false);
        setReady(name, true);
    }

    /**
     * Stores the workload, placement, policy and ProtectedApplication, and starts the controller.
     */
    public void protect(String placedOn, String preferred) {
        put(
                WORKLOAD,
                """
                {"apiVersion": "apps/v1", "kind": "StatefulSet",
                 "metadata": {"namespace": "shop", "name": "orders"},
                 "spec": {"replicas": 1, "selector": {"matchLabels": {"app": "orders"}},
                  "volumeClaimTemplates": [{"metadata": {"name": "data"},
                   "spec": {"accessModes": ["ReadWriteOnce"],
                    "resources": {"requests": {"storage": "1Gi"}}}}]}}
                """);
        place(placedOn);
        put(
                ResourceKey.of(ResourceType.REPLICATION_POLICIES, "tight"),
                """
                {"metadata": {"name": "tight"},
                 "spec": {"rpo": "3s", "replicas": 1, "topologyKey": "region",
                  "retention": {"latest": 3}, "bandwidthLimit": "10Mi",
                  "fencing": {"leaseTtl": "2s"},
                  "autoFailover": {"enabled": true, "after": "1s"}}}
                """);
        put(
                APPLICATION,
                """
                {"metadata": {"namespace": "shop", "name": "orders"},
                 "spec": {"policy": "tight", "preferredMember": "%s",
                  "workload": {"apiVersion": "apps/v1", "kind": "StatefulSet", "name": "orders"},
                  "groups": [{"name": "data",
                   "pvcSelector": {"matchLabels": {"app": "orders"}}}]}}
                """
                        .formatted(preferred));
        startLeader(1);
    }

    /** Simulates an outage of the control cluster, until {@link #startLeader}. */
    public void stopLeader() {
        controller.close();
    }

    /** Simulates a leader change by replacing the controller, which loses its in-memory state. */
    public void startLeader(long term) {
        if (controller != null) {
            controller.close();
        }
        EventSink sink = (_, _, reason, message) -> recordEvent(reason + ": " + message);
        var ports =
                new ReplicationControllers.Ports(
                        store,
                        store::state,
                        new FakeVolumeMemberPort(members),
                        epochs,
                        _ -> preview(),
                        (template, rules, member) -> admission.denial(template, rules, member),
                        sink,
                        clock);
        var options =
                new ReplicationOptions(
                        Duration.ofMillis(200),
                        Duration.ofMillis(50),
                        Duration.ofMillis(200),
                        Duration.ofSeconds(2),
                        Duration.ofSeconds(5),
                        Duration.ofMillis(500),
                        Duration.ofSeconds(30));
        controller =
                ControllerRuntime.start(
                        new ControllerRuntime.Ports(store, Leadership.always(new Term(term)), sink),
                        Stream.concat(
                                        ReplicationControllers.of(
                                                ports,
                                                options,
                                                Ticker.systemTicker(),
                                                Executors.newVirtualThreadPerTaskExecutor())
                                                .stream(),
                                        Stream.of(
                                                BackupLocationController.of(
                                                        ports,
                                                        new BackupLocationController.ControlCluster(
                                                                federation,
                                                                this::writeArchive,
                                                                root))))
                                .<Controller<?>>map(each -> each)
                                .toList());
    }

    /** Makes a scheduler filter reject a member. A new leader sees that at once. */
    public void refuse(String member, String filter) {
        refusals.put(new ClusterName(member), filter);
    }

    /** Lets no policy select the workload. A new leader sees that at once. */
    public void deselect() {
        selected = false;
    }

    private PlacementPreview.Result preview() {
        return selected
                ? preview(members.keySet(), refusals)
                : new PlacementPreview.NotSelected("no policy");
    }

    /** Returns a plan in which the members have room, unless a filter refuses them. */
    public static PlacementPreview.Result preview(
            Set<ClusterName> members, Map<ClusterName, String> refusals) {
        PlacementRequest request =
                WorkloadFixture.aStatefulSet("orders").requestWith(PolicyFixture.aPolicy("all"));
        List<PlacementVerdict> verdicts =
                members.stream()
                        .map(name ->
                                new PlacementVerdict(
                                        name,
                                        0,
                                        Optional.of(100),
                                        0,
                                        List.of(),
                                        refusals.getOrDefault(name, ""),
                                        "the scheduler refuses " + name))
                        .toList();
        return new PlacementPreview.Planned(
                new Plan(
                        request.workload(),
                        request.policy(),
                        Revision.ZERO,
                        List.of(),
                        0,
                        0,
                        false,
                        List.of(),
                        verdicts,
                        verdicts,
                        Map.of(),
                        "",
                        "",
                        Map.of(),
                        false,
                        List.of(),
                        List.of()));
    }

    /**
     * Returns the grant, the record of the volume's writer and fencing token, that a backup of the
     * control cluster would contain now.
     */
    public Optional<Grant> backup() {
        return epochs.current(GROUP);
    }

    /** Simulates the loss of all control nodes and a restore from the given backup. */
    public void restore(Optional<Grant> backup, long term) {
        controller.close();
        epochs.restore(GROUP, backup.map(Grant::restored));
        store.remove(VolumeGroup.leaseKey(GROUP));
        startLeader(term);
    }

    private synchronized void recordEvent(String event) {
        events.add(event);
    }

    public synchronized List<String> events() {
        return List.copyOf(events);
    }

    public ProtectedApplication.Status status() {
        return ProtectedApplication.read(
                        store.get(APPLICATION, ReadConsistency.LOCAL).orElseThrow().content())
                .status();
    }

    /** Stores the workload's placement, as the scheduler would. */
    public void place(String placedOn) {
        put(
                new ResourceKey(ResourceType.PLACEMENTS, SHOP, "orders-statefulset"),
                """
                {"metadata": {"namespace": "shop", "name": "orders-statefulset"},
                 "spec": {"workload": {"apiVersion": "apps/v1", "kind": "StatefulSet",
                   "name": "orders"}, "replicas": 1,
                  "clusters": [{"cluster": "%s", "replicas": 1}]}}
                """
                        .formatted(placedOn));
    }

    /** Reports the workload's ready pods in the only member that has it. */
    public void reportPods(String member, int ready, int wanted) {
        var key = new ResourceKey(ResourceType.PLACEMENTS, SHOP, "orders-statefulset");
        store.put(
                key,
                store.get(key, ReadConsistency.LOCAL)
                        .orElseThrow()
                        .content()
                        .edit(placement -> {
                            placement.withObject("/spec").put("replicas", wanted);
                            placement
                                    .withObject("/status")
                                    .putArray("clusters")
                                    .addObject()
                                    .put("cluster", member)
                                    .put("ready", ready);
                        }));
    }

    /**
     * Marks the application as deleted, as the API server does with an object that has finalizers.
     */
    public void deleteApplication() {
        synchronized (store) {
            store.put(
                    APPLICATION,
                    store.get(APPLICATION, ReadConsistency.LOCAL)
                            .orElseThrow()
                            .content()
                            .edit(object ->
                                    object.withObject("/metadata")
                                            .put("deletionTimestamp", now().toString())));
        }
    }

    /** Changes the spec of the ReplicationPolicy. */
    public void editPolicy(Consumer<ObjectNode> change) {
        editSpec(ResourceKey.of(ResourceType.REPLICATION_POLICIES, "tight"), change);
    }

    public void editSpec(ResourceKey key, Consumer<ObjectNode> change) {
        store.put(
                key,
                store.get(key, ReadConsistency.LOCAL)
                        .orElseThrow()
                        .content()
                        .edit(object -> change.accept(object.withObject("/spec"))));
    }

    /** Stores another application with this primary. It has no workload, so it never fails over. */
    public void addStuckApplication(String namespace, String name, String primary, int priority) {
        put(
                new ResourceKey(
                        ResourceType.PROTECTED_APPLICATIONS, new Namespace(namespace), name),
                """
                {"metadata": {"namespace": "%s", "name": "%s"}, "status": {"primary": "%s"},
                 "spec": {"policy": "tight", "priority": %d, "workload": {"apiVersion": "apps/v1", "kind": "StatefulSet", "name": "none"}}}
                """
                        .formatted(namespace, name, primary, priority));
    }

    /** Stores a BackupLocation with its Secret, or replaces only the Secret. */
    public void putLocation(BucketAccess access, String name) {
        store.put(
                new ResourceKey(ResourceType.SECRETS, Namespace.SYSTEM, name),
                Json.document(
                        Map.of(
                                "data",
                                Maps.transformValues(
                                        Map.of(
                                                "accessKeyId",
                                                access.accessKeyId(),
                                                "secretAccessKey",
                                                access.secretAccessKey(),
                                                "key",
                                                access.key()),
                                        text ->
                                                Base64.getEncoder()
                                                        .encodeToString(text.getBytes(UTF_8))))));
        if (store.get(BackupLocation.key(name), ReadConsistency.LOCAL).isEmpty()) {
            store.put(
                    BackupLocation.key(name),
                    Json.document(
                            Map.of(
                                    "metadata",
                                    Map.of("name", name, "uid", name),
                                    "spec",
                                    Map.of(
                                            "s3",
                                            access.s3(),
                                            "credentialsRef",
                                            Map.of("namespace", "portolan-system", "name", name),
                                            "controlCluster",
                                            Map.of("interval", "1h")))));
        }
    }

    public List<VolumeBackup> backups() {
        return store
                .list(ResourceType.VOLUME_BACKUPS, Namespace.NONE, ReadConsistency.LOCAL)
                .items()
                .stream()
                .map(stored -> VolumeBackup.read(stored.content()))
                .toList();
    }

    /** Returns the control cluster's RetainedCopies. */
    public List<RetainedCopy> retainedCopies() {
        return store
                .list(ResourceType.RETAINED_COPIES, Namespace.NONE, ReadConsistency.LOCAL)
                .items()
                .stream()
                .map(stored -> RetainedCopy.read(stored.content()))
                .toList();
    }

    /** Lets an override start the workload's ordinals at 100 in one member. */
    public void renumberIn(String member) {
        put(
                new ResourceKey(ResourceType.OVERRIDE_POLICIES, SHOP, "numbers"),
                """
                {"metadata": {"namespace": "shop", "name": "numbers"},
                 "spec": {"resourceSelectors": [{"apiVersion": "apps/v1", "kind": "StatefulSet"}],
                  "overrides": [{"name": "r", "clusters": {"clusterNames": ["%s"]},
                   "jsonPatch": [{"op": "add", "path": "/spec/ordinals", "value": {"start": 100}}]}]}}
                """
                        .formatted(member));
    }

    /**
     * Gives the workload a ConfigMap, and has a tenant's override of both checked by an admission.
     */
    public void admitOverridesWith(CopyAdmission check) {
        admission = check;
        put(
                new ResourceKey(ResourceType.CONFIG_MAPS, SHOP, "settings"),
                """
                {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"namespace": "shop", "name": "settings"}}
                """);
        ResourceKey placement =
                store.list(ResourceType.PLACEMENTS, SHOP, ReadConsistency.LOCAL)
                        .items()
                        .getFirst()
                        .key();
        var dependency = new Placement.Dependency("", "configmaps", "settings", List.of());
        editSpec(placement, spec -> spec.putArray("dependencies").add(Json.tree(dependency)));
        put(
                new ResourceKey(ResourceType.OVERRIDE_POLICIES, SHOP, "labels"),
                """
                {"metadata": {"namespace": "shop", "name": "labels"}, "status": {"author": {"user": "ann"}},
                 "spec": {"resourceSelectors": [{"apiVersion": "apps/v1", "kind": "StatefulSet"}, {"apiVersion": "v1", "kind": "ConfigMap"}],
                  "overrides": [{"name": "r", "labels": {"set": {"a": "b"}}}]}}
                """);
    }

    /** Lets a policy place the workload whose author has the verb {@code place} on one member. */
    public void permitOnly(String member) {
        put(
                ResourceKey.of(ResourceType.CLUSTER_ROLES, "place"),
                """
                {"metadata": {"name": "place"}, "rules": [{"verbs": ["place"], "apiGroups": ["portolan.dev"],
                 "resources": ["memberclusters"], "resourceNames": ["%s"]}]}
                """
                        .formatted(member));
        put(
                new ResourceKey(ResourceType.ROLE_BINDINGS, SHOP, "place"),
                """
                {"metadata": {"namespace": "shop", "name": "place"}, "subjects": [{"kind": "User", "name": "edda"}],
                 "roleRef": {"kind": "ClusterRole", "name": "place"}}
                """);
        put(
                PLACEMENT_POLICY,
                """
                {"metadata": {"namespace": "shop", "name": "all"}, "status": {"author": {"user": "edda"}},
                 "spec": {"resourceSelectors": [{"apiVersion": "apps/v1", "kind": "StatefulSet"}]}}
                """);
        editSpec(
                new ResourceKey(ResourceType.PLACEMENTS, SHOP, "orders-statefulset"),
                spec -> spec.put("policy", "PlacementPolicy shop/all"));
    }

    public void remove(ResourceKey key) {
        store.remove(key);
    }

    public void removeApplication(Namespace namespace, String name) {
        store.remove(new ResourceKey(ResourceType.PROTECTED_APPLICATIONS, namespace, name));
    }

    public List<String> conditionReasons() {
        return status().conditions().stream().map(Condition::reason).toList();
    }

    public boolean applicationExists() {
        return store.get(APPLICATION, ReadConsistency.LOCAL).isPresent();
    }

    /** Removes the record of the lease terms, without which fencing cannot be proved. */
    public void loseLease() {
        store.remove(VolumeGroup.leaseKey(GROUP));
    }

    /** Stores a Lease under the name of the application's first one. */
    public void putLease(VolumeLease lease) {
        store.put(VolumeGroup.leaseKey(GROUP), lease.toDocument(Instant.EPOCH));
    }

    public VolumeLease lease() {
        return VolumeLease.read(
                store.get(VolumeGroup.leaseKey(GROUP), ReadConsistency.LOCAL)
                        .orElseThrow()
                        .content());
    }

    public boolean leaseExists() {
        return store.get(VolumeGroup.leaseKey(GROUP), ReadConsistency.LOCAL).isPresent();
    }

    /**
     * Stores a RecoveryOperation for the application, with further spec fields in single quotes.
     */
    public void request(String name, String fields) {
        put(
                new ResourceKey(ResourceType.RECOVERY_OPERATIONS, SHOP, name),
                "{'metadata': {'namespace': 'shop', 'name': '%s'}, 'spec': {'application': 'orders', %s}}"
                        .formatted(name, fields)
                        .replace('\'', '"'));
    }

    public RecoveryOperation.Status operation(String name) {
        var key = new ResourceKey(ResourceType.RECOVERY_OPERATIONS, SHOP, name);
        return RecoveryOperation.read(store.get(key, ReadConsistency.LOCAL).orElseThrow().content())
                .status();
    }

    /** Runs an action at the start of each backup of the control cluster. */
    public void beforeArchive(Runnable action) {
        beforeArchive = action;
    }

    private void writeArchive(OutputStream archive) throws IOException {
        beforeArchive.run();
        archive.write(1);
    }

    /** Moves the wall clock forward. */
    public synchronized void skip(Duration time) {
        skipped = skipped.plus(time);
    }

    public Instant now() {
        return clock.instant();
    }

    private void put(ResourceKey key, String json) {
        store.put(key, Document.parse(json));
    }

    @Override
    public void close() {
        if (controller != null) {
            controller.close();
        }
        agents.values().forEach(VolumeAgent::close);
        store.close();
    }
}
