package dev.portolan.simulator.cluster;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A running simulated pod that is annotated to append a journal to one of its volumes, as a
 * database would.
 *
 * @param uid the pod's UID
 * @param claim the claim that backs the volume
 * @param interval the time between lines
 */
public record JournalingPod(String uid, Namespace namespace, String claim, Duration interval) {
    /** The annotation that names the volume or claim template to write to. */
    public static final String VOLUME_ANNOTATION = "simulator.portolan.dev/journal";

    /**
     * The annotation that sets the milliseconds between lines. The default is {@link
     * #DEFAULT_INTERVAL}.
     */
    public static final String INTERVAL_ANNOTATION = "simulator.portolan.dev/journal-interval-ms";

    static final Duration DEFAULT_INTERVAL = Duration.ofMillis(50);

    /** Returns all journaling pods in a member's store. */
    public static List<JournalingPod> listFrom(ResourceStore store) {
        return store.listLocal(ResourceType.PODS, Namespace.NONE).stream()
                .filter(pod -> PodFields.isRunning(pod) && PodFields.isActive(pod))
                .flatMap(pod -> of(pod).stream())
                .toList();
    }

    private static Optional<JournalingPod> of(StoredObject pod) {
        Map<String, String> annotations = pod.content().annotations();
        String claim =
                PodFields.claimsByVolume(pod).get(annotations.getOrDefault(VOLUME_ANNOTATION, ""));
        if (claim == null) {
            return Optional.empty();
        }
        Duration interval = PodFields.annotatedDuration(pod, INTERVAL_ANNOTATION, DEFAULT_INTERVAL);
        return Optional.of(
                new JournalingPod(pod.content().uid(), pod.key().namespace(), claim, interval));
    }
}
