package dev.portolan.propagation.observe;

import static dev.portolan.members.MemberTestManifests.FEDERATION;

import com.google.common.collect.Maps;

import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.members.informer.PodRecord;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The forms in which the informers cache a member's pods. */
final class TestCaches {
    private TestCaches() {}

    static PodRecord record(Document pod) {
        return CachedFields.reducePod(
                        new ResourceKey(ResourceType.PODS, pod.namespace(), pod.name()),
                        pod,
                        FEDERATION)
                .orElseThrow();
    }

    static MemberSnapshot snapshot(Map<ResourceType, Map<ResourceKey, Document>> objects) {
        Map<ResourceKey, PodRecord> pods = new HashMap<>();
        objects.getOrDefault(ResourceType.PODS, Map.of())
                .forEach((key, pod) ->
                        CachedFields.reducePod(key, pod, FEDERATION)
                                .ifPresent(record -> pods.put(key, record)));
        return new MemberSnapshot(
                Maps.filterKeys(objects, type -> !type.equals(ResourceType.PODS)),
                Optional.of(pods),
                true,
                Map.of());
    }
}
