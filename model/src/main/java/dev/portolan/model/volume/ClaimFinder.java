package dev.portolan.model.volume;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.LabelSelector;
import dev.portolan.model.resource.SizeLimit;
import dev.portolan.model.volume.VolumeGroup.ClaimSource;
import dev.portolan.model.volume.VolumeGroup.ClaimStorage;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Lists the PersistentVolumeClaims of a workload under the names they have in a member cluster.
 *
 * <p>The list has the claims that the pod template references, and one {@code
 * TEMPLATE-STATEFULSET-ORDINAL} claim for each StatefulSet claim template and replica. The latter
 * also get the labels of the StatefulSet's selector. Pure.
 */
public final class ClaimFinder {
    private static final int MAX_CLAIMS = 256;

    /**
     * Size limit of the claim templates and of the selector, whose labels are copied into every
     * claim.
     */
    private static final int MAX_TEMPLATE_BYTES = 8 * 1024;

    private final Document workload;
    private final Function<String, Optional<Document>> claimLookup;

    /**
     * @param claimLookup looks up a stored PersistentVolumeClaim by name
     * @throws dev.portolan.model.resource.DocumentException if the workload exceeds a limit
     */
    public ClaimFinder(
            Document workload, int maxPods, Function<String, Optional<Document>> claimLookup) {
        SizeLimit.require(
                workload.kind() + " " + workload.name(),
                (long) Math.clamp(workload.at("spec", "replicas").asInt(1), 1, maxPods)
                                * workload.at("spec", "volumeClaimTemplates").size()
                        + workload.at("spec", "template", "spec", "volumes").size(),
                MAX_CLAIMS,
                "volumes");
        SizeLimit.requireWeight(
                "spec.volumeClaimTemplates",
                workload.at("spec", "volumeClaimTemplates"),
                MAX_TEMPLATE_BYTES);
        SizeLimit.requireWeight(
                "spec.selector", workload.at("spec", "selector"), MAX_TEMPLATE_BYTES);
        this.workload = workload;
        this.claimLookup = claimLookup;
    }

    /**
     * Returns one pod's claims that match the selector, sorted by name, with federation-level
     * storage class names. The claims that all pods share count as those of the first.
     *
     * @param index the pod's position, from 0
     */
    public List<ClaimStorage> claimsOfPod(int index, LabelSelector selector) {
        return Stream.concat(fromTemplates(index), index == 0 ? shared() : Stream.empty())
                .filter(claim -> selector.matches(claim.labels()))
                .sorted(Comparator.comparing(ClaimStorage::claim))
                .toList();
    }

    /** Returns the sorted names of all claims that a StatefulSet's first pod mounts. */
    public static List<String> firstClaims(Document statefulSet) {
        return Stream.concat(
                        statefulSet.items("spec", "volumeClaimTemplates").stream()
                                .map(template -> claimName(statefulSet, template, 0)),
                        sharedNames(statefulSet))
                .sorted()
                .toList();
    }

    private static Stream<String> sharedNames(Document workload) {
        return workload.items("spec", "template", "spec", "volumes").stream()
                .map(volume -> volume.at("/persistentVolumeClaim/claimName").asText())
                .filter(name -> !name.isEmpty())
                .distinct();
    }

    private static String claimName(Document statefulSet, JsonNode template, int index) {
        long ordinal = statefulSet.at("spec", "ordinals", "start").asLong() + index;
        return template.at("/metadata/name").asText() + "-" + statefulSet.name() + "-" + ordinal;
    }

    private Stream<ClaimStorage> fromTemplates(int index) {
        return workload.items("spec", "volumeClaimTemplates").stream()
                .map(template -> {
                    Map<String, String> labels = labels(template);
                    labels.putAll(workload.textMap("spec", "selector", "matchLabels"));
                    return toClaimStorage(
                            claimName(workload, template, index),
                            template.path("spec"),
                            labels,
                            ClaimSource.Template);
                });
    }

    private Stream<ClaimStorage> shared() {
        return sharedNames(workload)
                .map(name -> {
                    JsonNode claim =
                            claimLookup
                                    .apply(name)
                                    .map(Document::node)
                                    .orElse(MissingNode.getInstance());
                    return toClaimStorage(
                            name,
                            claim.path("spec"),
                            labels(claim),
                            claim.isMissingNode() ? ClaimSource.Member : ClaimSource.Propagated);
                });
    }

    private static Map<String, String> labels(JsonNode object) {
        return ObjectFields.stringMap(object.path("metadata").path("labels"));
    }

    private static ClaimStorage toClaimStorage(
            String name, JsonNode spec, Map<String, String> labels, ClaimSource source) {
        List<String> accessModes = ObjectFields.strings(spec.path("accessModes"));
        return new ClaimStorage(
                name,
                spec.path("storageClassName").asText(),
                spec.path("resources").path("requests").path("storage").asText("1Gi"),
                accessModes,
                labels,
                spec.path("volumeMode").asText("Filesystem"),
                source);
    }
}
