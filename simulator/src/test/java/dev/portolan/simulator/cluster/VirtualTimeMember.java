package dev.portolan.simulator.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;
import dev.portolan.simulator.cluster.SimulatedMemberSpec.NodeGroup;
import dev.portolan.simulator.cluster.SimulatedMemberSpec.StorageClassSpec;
import dev.portolan.simulator.network.CloudRegion;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A test fixture that runs the controllers of a simulated member on the calling thread, in virtual
 * time.
 */
public final class VirtualTimeMember {
    static final Namespace SHOP = new Namespace("shop");
    private static final Instant START = Instant.parse("2026-03-01T08:00:00Z");
    private static final ObjectMapper YAML = new ObjectMapper(new YAMLFactory());
    private static final Map<String, ResourceType> TYPES =
            Map.ofEntries(
                    Map.entry("Namespace", ResourceType.NAMESPACES),
                    Map.entry("Deployment", ResourceType.DEPLOYMENTS),
                    Map.entry("StatefulSet", ResourceType.STATEFUL_SETS),
                    Map.entry("DaemonSet", ResourceType.DAEMON_SETS),
                    Map.entry("Job", ResourceType.JOBS),
                    Map.entry("Pod", ResourceType.PODS),
                    Map.entry("ConfigMap", ResourceType.CONFIG_MAPS),
                    Map.entry("Service", ResourceType.SERVICES),
                    Map.entry("PersistentVolumeClaim", ResourceType.VOLUME_CLAIMS),
                    Map.entry("VolumeSnapshot", ResourceType.VOLUME_SNAPSHOTS),
                    Map.entry("VolumeGroup", ResourceType.VOLUME_GROUPS));

    public final InMemoryStore store = new InMemoryStore();
    final VolumePaths paths;
    private final ControllerLoop loop;
    private Instant now;

    VirtualTimeMember(Path directory, NodeGroup... nodes) {
        this(
                new SimulatedMemberSpec(
                        new ClusterName("test"),
                        1,
                        CloudRegion.parse("aws/eu-central-1"),
                        List.of("eu-central-1a", "eu-central-1b"),
                        List.of(nodes),
                        List.of(
                                new StorageClassSpec(
                                        "gp3", "ebs.csi.aws.com", true, false, Bytes.ofGibi(100)),
                                new StorageClassSpec(
                                        "kept",
                                        "ebs.csi.aws.com",
                                        false,
                                        true,
                                        Bytes.ofGibi(100)))),
                directory,
                START);
        apply("{apiVersion: v1, kind: Namespace, metadata: {name: shop}}");
    }

    public VirtualTimeMember(SimulatedMemberSpec spec, Path directory, Instant createdAt) {
        now = createdAt;
        paths = new VolumePaths(directory);
        loop = new ControllerLoop(spec, store, paths, "127.20." + spec.index());
        BootstrapObjects.of(spec, "v1.34.3", now).forEach(store::write);
    }

    static VirtualTimeMember withTwoNodes(Path directory) {
        return new VirtualTimeMember(directory, NodeGroup.of("m6i.xlarge", 2, 4, 16));
    }

    /** Creates an object or replaces its spec, then runs the controllers until they converge. */
    void apply(String yaml) {
        try {
            ObjectNode root = (ObjectNode) YAML.readTree(yaml);
            ResourceType type = TYPES.get(root.path("kind").asText());
            ObjectNode metadata = root.withObject("/metadata");
            boolean namespaced = !type.equals(ResourceType.NAMESPACES);
            if (namespaced && !metadata.has("namespace")) {
                metadata.put("namespace", SHOP.name());
            }
            ResourceKey key =
                    new ResourceKey(
                            type,
                            namespaced ? SHOP : Namespace.NONE,
                            metadata.path("name").asText());
            Optional<StoredObject> existing = store.get(key, ReadConsistency.LOCAL);
            if (existing.isEmpty()) {
                metadata.put("uid", "uid-" + key.name() + "-" + store.revision());
                metadata.put("creationTimestamp", now.toString()).put("generation", 1);
                write(Write.create(key, Document.wrap(root)));
            } else {
                int generation = existing.get().content().at("metadata", "generation").asInt();
                Document changed = edited(existing.get(), it -> it.set("spec", root.get("spec")));
                Document next =
                        changed.edit(
                                it -> it.withObject("/metadata").put("generation", generation + 1));
                write(Write.update(key, next, existing.get().revision()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        converge();
    }

    void edit(StoredObject object, Consumer<ObjectNode> change) {
        write(Write.update(object.key(), edited(object, change), object.revision()));
        converge();
    }

    private static Document edited(StoredObject object, Consumer<ObjectNode> change) {
        Document changed = object.content().edit(change);
        if (changed.equals(object.content())) {
            throw new IllegalArgumentException("the edit does not change " + object.key());
        }
        return changed;
    }

    void delete(StoredObject object) {
        write(Write.delete(object.key(), object.revision()));
        converge();
    }

    /** Advances virtual time, and runs the controllers at each requeue time on the way. */
    void advance(Duration duration) {
        Instant end = now.plus(duration);
        Optional<Instant> next = step(now);
        while (next.isPresent() && next.get().isBefore(end)) {
            now = next.get();
            next = step(now);
        }
        now = end;
        step(now);
    }

    /** Runs the controllers at a time, and returns that of their next work. */
    public Optional<Instant> step(Instant time) {
        now = time;
        list(ResourceType.STATEFUL_SETS).forEach(this::applyClaimRetention);
        return loop.step(now);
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
                    Integer.parseInt(
                                    pod.content()
                                            .text(
                                                    "metadata",
                                                    "labels",
                                                    "apps.kubernetes.io/pod-index"))
                            - set.at("spec", "ordinals", "start").asInt();
            boolean isCondemned = index < 0 || index >= WorkloadCounts.desiredReplicas(statefulSet);
            ArrayNode owners = Json.mapper().createArrayNode();
            if (isCondemned && policy.path("whenScaled").asText().equals("Delete")) {
                addOwner(owners, pod.content());
            } else if (policy.path("whenDeleted").asText().equals("Delete")) {
                addOwner(owners, set);
            }
            for (JsonNode template : set.items("spec", "volumeClaimTemplates")) {
                String claim = template.at("/metadata/name").asText() + "-" + pod.key().name();
                store.state()
                        .get(new ResourceKey(ResourceType.VOLUME_CLAIMS, set.namespace(), claim))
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

    /** Changes an object in the store, which costs far less than a request. */
    public void update(StoredObject object, Consumer<ObjectNode> edit) {
        Document changed = object.content().edit(edit);
        if (!changed.equals(object.content())) {
            store.write(Write.update(object.key(), changed, object.revision()));
        }
    }

    public void afterPowerLoss(Instant time) {
        loop.afterPowerLoss(time);
    }

    void losePower() {
        loop.afterPowerLoss(now);
        converge();
    }

    StoredObject get(ResourceType type, String name) {
        Namespace namespace = type.equals(ResourceType.NAMESPACES) ? Namespace.NONE : SHOP;
        return store.get(new ResourceKey(type, namespace, name), ReadConsistency.LOCAL)
                .orElseThrow();
    }

    List<StoredObject> list(ResourceType type) {
        return store.list(type, Namespace.NONE, ReadConsistency.LOCAL).items();
    }

    List<String> names(ResourceType type) {
        return list(type).stream().map(object -> object.key().name()).toList();
    }

    private void converge() {
        step(now);
    }

    private void write(Write write) {
        if (!(store.write(write) instanceof WriteOutcome.Written)) {
            throw new IllegalStateException("write failed: " + write);
        }
    }
}
