package dev.portolan.propagation.observe;

import static dev.portolan.members.MemberTestManifests.FEDERATION;

import com.google.common.collect.Iterables;

import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.members.informer.PodGroup;
import dev.portolan.members.informer.PodRecord;
import dev.portolan.members.summary.MemberSummary;
import dev.portolan.members.summary.SummaryCollector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The forms in which the informers cache a member's pods, and the collector counts them. */
final class TestCaches {
    private TestCaches() {}

    static PodRecord record(Document pod) {
        return PodRecord.of(keyOf(pod), pod, true).orElseThrow();
    }

    private static ResourceKey keyOf(Document pod) {
        return new ResourceKey(ResourceType.PODS, pod.namespace(), pod.name());
    }

    static Optional<Document> orphan(Document pod) {
        return snapshot(Map.of(ResourceType.PODS, Map.of(keyOf(pod), pod))).find(keyOf(pod));
    }

    static PodGroup group(Document pod) {
        return Iterables.getOnlyElement(
                snapshot(Map.of(ResourceType.PODS, Map.of(keyOf(pod), pod))).pods().values());
    }

    static MemberSummary summarize(
            SummaryCollector collector, Map<ResourceType, Map<ResourceKey, Document>> objects) {
        Map<ResourceKey, PodRecord> pods = new HashMap<>();
        objects.getOrDefault(ResourceType.PODS, Map.of())
                .forEach((key, pod) ->
                        PodRecord.of(key, pod, true).ifPresent(record -> pods.put(key, record)));
        return collector.next(new MemberSnapshot(objects, true), pods, Set.of());
    }

    static MemberSnapshot snapshot(Map<ResourceType, Map<ResourceKey, Document>> objects) {
        return snapshot(objects, summarize(new SummaryCollector(), objects));
    }

    static MemberSnapshot snapshot(
            Map<ResourceType, Map<ResourceKey, Document>> objects, MemberSummary summary) {
        Map<ResourceKey, Document> copies = new HashMap<>();
        objects.getOrDefault(ResourceType.PODS, Map.of())
                .forEach((key, pod) ->
                        CachedFields.reduce(ResourceType.PODS, pod, FEDERATION)
                                .ifPresent(copy -> copies.put(key, copy)));
        var cached = new HashMap<>(objects);
        cached.put(ResourceType.PODS, copies);
        return new MemberSnapshot(cached, true).withPods(summary.groups());
    }
}
