package dev.portolan.replication.node;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.GateContainer;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Deletes the pods that wait at their gate although no volume group has their claims, as when the
 * protection has ended meanwhile. No agent would ever admit them, and a StatefulSet does not
 * replace a pod that is not ready.
 *
 * <p>Admitting such a pod would be unsafe, because its VolumeGroup may have been deleted by
 * mistake. Its replacement comes from the current template, and has a gate only if the workload is
 * still protected. Not thread-safe.
 */
public final class OrphanedGates {
    private static final Logger LOG = LoggerFactory.getLogger(OrphanedGates.class);

    /** The time that a new pod's VolumeGroup gets to arrive. */
    static final Duration PATIENCE = Duration.ofSeconds(30);

    private final NodeApi api;
    private final LongSupplier nanos;

    /** The time at which each pod was first found without a group, by its UID. */
    private Map<String, Long> sinceNanos = Map.of();

    public OrphanedGates(NodeApi api, LongSupplier nanos) {
        this.api = api;
        this.nanos = nanos;
    }

    /** Deletes the pods that have had no group for {@link #PATIENCE}. */
    public void poll() {
        long now = nanos.getAsLong();
        List<Document> orphans =
                api.pods().orElse(List.of()).stream().filter(this::isOrphaned).toList();
        sinceNanos =
                orphans.stream()
                        .collect(
                                Collectors.toMap(
                                        Document::uid,
                                        pod -> sinceNanos.getOrDefault(pod.uid(), now)));
        for (Document pod : orphans) {
            if (now - sinceNanos.getOrDefault(pod.uid(), now) >= PATIENCE.toNanos()) {
                api.delete(
                        new ResourceKey(ResourceType.PODS, pod.namespace(), pod.name()), pod.uid());
                LOG.info(
                        "event=pod-replaced pod={}/{} reason=\"no volume group can admit it\"",
                        pod.namespace(),
                        pod.name());
            }
        }
    }

    private boolean isOrphaned(Document pod) {
        return GateContainer.isIn(pod)
                && !GateContainer.hasAdmitted(pod)
                && !pod.has("metadata", "deletionTimestamp")
                && api.listGroups().stream()
                        .noneMatch(group ->
                                LocalPod.usesAny(pod, group.namespace(), group.spec().claims()));
    }
}
