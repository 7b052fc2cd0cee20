package dev.portolan.chaos.federation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;

import dev.portolan.api.admission.dynamic.DynamicAdmission;
import dev.portolan.api.kube.verb.TranslationAdmission;
import dev.portolan.api.kube.verb.VerbDispatcher;
import dev.portolan.api.schema.KindCatalog;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.control.store.InMemoryStore;
import dev.portolan.members.MembersOptions;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.simulator.SimulatedMetricsServer;
import dev.portolan.simulator.cluster.BootstrapObjects;
import dev.portolan.simulator.cluster.ControllerLoop;
import dev.portolan.simulator.cluster.SimulatedMemberSpec;
import dev.portolan.simulator.cluster.SimulatedMemberSpec.NodeGroup;
import dev.portolan.simulator.cluster.SimulatedMemberSpec.StorageClassSpec;
import dev.portolan.simulator.cluster.VolumePaths;
import dev.portolan.simulator.network.CloudRegion;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;

/** A member cluster in virtual time: the simulator's controllers behind the real API handlers. */
final class VirtualMember {
    enum Fault {
        /** Nothing runs, and the pods restart afterwards. */
        POWER_OFF,
        /** The member runs, but reaches neither the control cluster nor its peers. */
        ISOLATED,
        /** Only the control cluster cannot reach the member. */
        CUT_FROM_CONTROL,
        /** Writes take effect, but their responses are lost. */
        LOST_RESPONSES,
        /** For about half of the types, lists stop halfway and watches deliver nothing. */
        SLOW_LISTS
    }

    /** The types that change all the time, and that need no pass of the controllers. */
    private static final Set<ResourceType> AGENT_TYPES =
            Set.of(ResourceType.LEASES, ResourceType.VOLUME_GROUPS);

    final ClusterName name;
    final InMemoryStore store = new InMemoryStore();
    final VirtualApi api;

    /** This member's part of the round-trip time to each peer. */
    int latencyMillis = 5;

    private final FederationClock clock;
    private final ControllerLoop controllers;
    private final ChangeCursor changes = new ChangeCursor(store::state);
    private final Multiset<Fault> faults = HashMultiset.create();
    private Instant wakeAt = Instant.MIN;
    private Instant lastContact = Instant.MIN;

    VirtualMember(ClusterName name, int number, FederationClock clock, Path directory) {
        this.name = name;
        this.clock = clock;
        var spec =
                new SimulatedMemberSpec(
                        name,
                        number,
                        CloudRegion.parse("aws/eu-central-1"),
                        List.of("eu-central-1a"),
                        List.of(NodeGroup.of("m6i.4xlarge", 1, 16, 64)),
                        List.of(
                                new StorageClassSpec(
                                        "gp3", "ebs.csi.aws.com", true, false, Bytes.ofGibi(100))));
        // UIDs derive from the time of creation, and that of kube-system identifies the cluster.
        BootstrapObjects.of(
                        spec, VirtualApi.KUBERNETES_VERSION, clock.instant().minusSeconds(number))
                .forEach(store::write);
        controllers =
                new ControllerLoop(
                        spec,
                        store,
                        new VolumePaths(directory.resolve(name.value())),
                        "127.20." + number);
        var kinds = new KindCatalog(KindRegistry.member(), store);
        var verbs =
                new VerbDispatcher(
                        store,
                        List.of(),
                        new DynamicAdmission(store, kinds),
                        TranslationAdmission.NONE,
                        true,
                        clock,
                        new Random(number));
        api =
                new VirtualApi(
                        store,
                        kinds,
                        verbs,
                        new SimulatedMetricsServer(store, clock).routes(),
                        clock);
    }

    void step() {
        if (has(Fault.POWER_OFF)) {
            return;
        }
        boolean changed =
                changes.next().stream()
                        .anyMatch(event -> !AGENT_TYPES.contains(event.object().key().type()));
        if (changed || !clock.instant().isBefore(wakeAt)) {
            list(ResourceType.STATEFUL_SETS).forEach(this::applyClaimRetention);
            wakeAt = controllers.step(clock.instant()).orElse(Instant.MAX);
        }
    }

    /**
     * Sets the owner of each pod's claims, as Kubernetes does (KEP-1847) and the simulator does
     * not.
     */
    private void applyClaimRetention(StoredObject statefulSet) {
        Document set = statefulSet.content();
        JsonNode policy = set.at("spec", "persistentVolumeClaimRetentionPolicy");
        for (StoredObject pod : list(ResourceType.PODS)) {
            if (!pod.content()
                    .at("metadata", "ownerReferences")
                    .findValuesAsText("uid")
                    .contains(set.uid())) {
                continue;
            }
            int index =
                    Manifests.ordinalOf(pod.key()) - set.at("spec", "ordinals", "start").asInt();
            boolean isCondemned = index < 0 || index >= Manifests.replicasOf(set);
            ArrayNode owners = Json.mapper().createArrayNode();
            if (isCondemned && policy.path("whenScaled").asText().equals("Delete")) {
                addOwner(owners, pod.content());
            } else if (policy.path("whenDeleted").asText().equals("Delete")) {
                addOwner(owners, set);
            }
            for (JsonNode template : set.items("spec", "volumeClaimTemplates")) {
                String claim = template.at("/metadata/name").asText() + "-" + pod.key().name();
                get(new ResourceKey(ResourceType.VOLUME_CLAIMS, set.namespace(), claim))
                        .ifPresent(found ->
                                update(
                                        found,
                                        root ->
                                                root.withObject("/metadata")
                                                        .set("ownerReferences", owners)));
            }
        }
    }

    private static void addOwner(ArrayNode owners, Document owner) {
        owners.addObject()
                .put("apiVersion", owner.apiVersion())
                .put("kind", owner.kind())
                .put("name", owner.name())
                .put("uid", owner.uid());
    }

    void suffer(Fault fault, Duration duration) {
        faults.add(fault);
        clock.after(
                duration,
                () -> {
                    faults.remove(fault);
                    if (fault == Fault.POWER_OFF) {
                        controllers.afterPowerLoss(clock.instant());
                    }
                });
    }

    boolean has(Fault fault) {
        return faults.contains(fault);
    }

    void recordContact() {
        lastContact = clock.instant();
    }

    /** Returns false if no control node probes the member, as without its credentials. */
    boolean isProbed() {
        return lastContact
                .plus(MembersOptions.DEFAULTS.probeInterval().multipliedBy(2))
                .isAfter(clock.instant());
    }

    boolean isHealthy() {
        return faults.isEmpty();
    }

    boolean reachesPeers() {
        return !has(Fault.POWER_OFF) && !has(Fault.ISOLATED);
    }

    boolean reachesControl() {
        return reachesPeers() && !has(Fault.CUT_FROM_CONTROL);
    }

    Optional<StoredObject> get(ResourceKey key) {
        return store.state().get(key);
    }

    List<StoredObject> list(ResourceType type) {
        return store.state().list(type, Namespace.NONE);
    }

    /** Changes an object in the store, which costs far less than a request. */
    void update(StoredObject object, Consumer<ObjectNode> edit) {
        Document changed = object.content().edit(edit);
        if (!changed.equals(object.content())) {
            store.write(Write.update(object.key(), changed, object.revision()));
        }
    }

    /** Like {@link #update}, but creates the object if it is missing. */
    void put(ResourceKey key, Consumer<ObjectNode> edit) {
        get(key).ifPresentOrElse(
                        object -> update(object, edit),
                        () -> {
                            ServedKind kind =
                                    KindRegistry.member().byType(key.type()).orElseThrow();
                            ObjectNode object =
                                    ObjectSkeleton.of(kind.apiVersion(), kind.kind(), key);
                            object.withObject("/metadata")
                                    .put("uid", name + "-" + store.revision())
                                    .put("creationTimestamp", clock.instant().toString());
                            edit.accept(object);
                            store.write(Write.create(key, Document.wrap(object)));
                        });
    }

    /** Deletes an object through the API, so that its finalizers apply. */
    void delete(ResourceKey key) {
        api.send(
                "DELETE",
                URI.create(KindRegistry.member().byType(key.type()).orElseThrow().pathOf(key)),
                "",
                "",
                "");
    }

    boolean reaches(VirtualMember peer) {
        return reachesPeers() && peer.reachesPeers();
    }
}
