package dev.portolan.replication.drill;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.DrillOptions;
import dev.portolan.model.volume.GateContainer;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.VolumeDrill;
import dev.portolan.model.volume.VolumeGroup;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Builds the objects of one drill. Their names start with the drill's, and they have only its
 * label, so that no Service or controller of the real application selects them. Pure.
 */
public final class DrillManifests {
    /** No more can be protected. An override may ask for any number. */
    private static final int MAX_PODS = 256;

    /** The copy then starts anyway, since another policy may open it on purpose. */
    private static final Duration ISOLATION_TIMEOUT = Duration.ofSeconds(30);

    private static final String ISOLATION_CONTAINER = "portolan-isolation";

    private final RecoveryOperation drill;
    private final String name;
    private final Document workload;
    private final List<VolumeGroup> groups;
    private final String gateImage;

    /**
     * @param groups the application's VolumeGroups in the drill's member
     */
    DrillManifests(
            RecoveryOperation drill,
            Document workload,
            List<VolumeGroup> groups,
            String gateImage) {
        this.drill = drill;
        this.workload = workload;
        this.groups = groups.stream().filter(group -> !group.spec().claims().isEmpty()).toList();
        this.gateImage = gateImage;
        name = VolumeDrill.keyOf(drill).name();
    }

    Map<String, String> labels() {
        return Map.of(VolumeDrill.LABEL, name);
    }

    VolumeDrill.Spec spec() {
        return new VolumeDrill.Spec(
                drill.spec().application(),
                groups.stream()
                        .collect(
                                Collectors.toMap(
                                        DrillManifests::groupName,
                                        group -> group.spec().claims())));
    }

    Document owner() {
        DrillOptions options = DrillDecider.options(drill);
        long deadline =
                drill.status().startTime().orElseThrow().getEpochSecond()
                        + options.timeoutSeconds()
                        + options.keepSeconds();
        return object(ResourceType.INTERNAL_API_VERSION, VolumeDrill.KIND, name, Json.tree(spec()))
                .edit(root ->
                        root.withObject("/metadata/annotations")
                                .put(VolumeDrill.DEADLINE, Long.toString(deadline)));
    }

    Document policy() {
        ObjectNode spec = Json.mapper().createObjectNode();
        spec.withObject("/podSelector").set("matchLabels", Json.tree(labels()));
        spec.putArray("policyTypes").add("Ingress").add("Egress");
        return object("networking.k8s.io/v1", "NetworkPolicy", name, spec);
    }

    List<Document> claims() {
        return groups.stream()
                .flatMap(group -> group.spec().storage().stream())
                .map(this::claim)
                .toList();
    }

    private Document claim(VolumeGroup.ClaimStorage storage) {
        String claim = VolumeDrill.claimName(name, storage.claim());
        return object("v1", "PersistentVolumeClaim", claim, storage.toClaimSpec());
    }

    /**
     * Returns one idle pod per group, which mounts the new claims on the node with the snapshots.
     */
    List<Document> restorePods() {
        return groups.stream().map(this::restorePod).toList();
    }

    private Document restorePod(VolumeGroup group) {
        ObjectNode spec = Json.mapper().createObjectNode();
        // With nodeName, the pod would bypass the scheduler, which binds WaitForFirstConsumer
        // claims.
        spec.withArray(
                        "/affinity/nodeAffinity/requiredDuringSchedulingIgnoredDuringExecution/nodeSelectorTerms")
                .addObject()
                .putArray("matchFields")
                .addObject()
                .put("key", "metadata.name")
                .put("operator", "In")
                .putArray("values")
                .add(group.status().host().node());
        spec.putArray("tolerations").addObject().put("operator", "Exists");
        ObjectNode container = GateContainer.of(gateImage);
        spec.putArray("containers").add(container);
        List<VolumeGroup.ClaimStorage> claims = group.spec().storage();
        for (int i = 0; i < claims.size(); i++) {
            spec.withArray("/volumes")
                    .addObject()
                    .put("name", "claim-" + i)
                    .putObject("persistentVolumeClaim")
                    .put("claimName", VolumeDrill.claimName(name, claims.get(i).claim()));
            boolean isBlock = claims.get(i).volumeMode().equals("Block");
            container
                    .withArray(isBlock ? "/volumeDevices" : "/volumeMounts")
                    .addObject()
                    .put("name", "claim-" + i)
                    .put(isBlock ? "devicePath" : "mountPath", "/claims/" + i);
        }
        return pod(name + "-restore-" + groupName(group), spec);
    }

    /**
     * Returns every pod of a StatefulSet with claim templates, and one pod of any other workload.
     */
    List<Document> copyPods() {
        Map<String, String> claims =
                groups.stream()
                        .flatMap(group -> group.spec().claims().stream())
                        .distinct()
                        .collect(
                                Collectors.toMap(
                                        claim -> claim,
                                        claim -> VolumeDrill.claimName(name, claim)));
        int count =
                workload.items("spec", "volumeClaimTemplates").isEmpty()
                        ? 1
                        : Math.clamp(workload.at("spec", "replicas").asInt(1), 1, MAX_PODS);
        long first = workload.at("spec", "ordinals", "start").asLong();
        return LongStream.range(first, first + count)
                .mapToObj(ordinal -> copyPod(ordinal, claims))
                .toList();
    }

    /**
     * A CNI plugin may apply a NetworkPolicy to a pod only after the pod has started, as
     * kube-router does. The first init container holds the application back until then.
     */
    private Document copyPod(long ordinal, Map<String, String> claims) {
        ObjectNode wait = GateContainer.of(gateImage).put("name", ISOLATION_CONTAINER);
        wait.putArray("command")
                .add(GateContainer.COMMAND.getFirst())
                .add("await-isolation")
                .add(Long.toString(ISOLATION_TIMEOUT.toSeconds()));
        ObjectNode spec = IsolatedPodSpec.of(workload, ordinal, claims);
        spec.withArray("/initContainers").insert(0, wait);
        return pod(name + "-" + ordinal, spec);
    }

    /** Returns the termination message of {@code fence await-isolation}, or the empty string. */
    static String isolationReport(Document pod) {
        return pod.items("status", "initContainerStatuses").stream()
                .filter(container -> container.path("name").asText().equals(ISOLATION_CONTAINER))
                .map(container -> container.at("/state/terminated/message").asText())
                .findFirst()
                .orElse("");
    }

    private Document pod(String podName, ObjectNode spec) {
        DrillOptions options = DrillDecider.options(drill);
        // The kubelet enforces this limit, even if the control cluster cannot reach the member.
        spec.put("activeDeadlineSeconds", options.timeoutSeconds() + options.keepSeconds());
        spec.put("automountServiceAccountToken", false).put("terminationGracePeriodSeconds", 1);
        return object("v1", "Pod", podName, spec);
    }

    private Document object(String apiVersion, String kind, String objectName, ObjectNode spec) {
        ObjectNode root = ObjectSkeleton.of(apiVersion, kind, drill.namespace(), objectName);
        root.withObject("/metadata").set("labels", Json.tree(labels()));
        return Document.wrap(root.set("spec", spec));
    }

    /**
     * Lets the member's garbage collector delete the object with its owner, and no controller adopt
     * it.
     */
    static Document ownedBy(Document object, Document owner) {
        return object.edit(root -> ObjectSkeleton.addOwner(root, owner).put("controller", true));
    }

    private static String groupName(VolumeGroup group) {
        return GroupName.parse(group.spec().group()).group();
    }
}
