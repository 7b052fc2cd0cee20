package dev.portolan.propagation.observe;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Ticker;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import com.google.common.collect.ImmutableMap;
import com.google.common.primitives.Ints;
import com.google.common.util.concurrent.MoreExecutors;

import dev.portolan.interpreters.quantity.Quantity;
import dev.portolan.members.connect.MemberClientFactory;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.connect.MemoryAllowance;
import dev.portolan.members.informer.PodGroup;
import dev.portolan.members.informer.PodRecord;
import dev.portolan.model.autoscale.ObservedPod;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads the single pods of a copy for an autoscaler, because a summary only counts them. It asks
 * the member again when their groups have changed, and has one request in flight for each
 * namespace. Thread-safe.
 */
final class CopyPodReader {
    /** A pod can be replaced within a second, which no group shows. */
    private static final Duration MAX_AGE = Duration.ofMinutes(5);

    private record Read(List<PodGroup> groups, CompletableFuture<List<ObservedPod>> pods) {
        boolean answers(List<PodGroup> current) {
            return !pods.isDone() || (!pods.isCompletedExceptionally() && groups.equals(current));
        }

        int bytes() {
            return pods.state() != Future.State.SUCCESS
                    ? 0
                    : Ints.saturatedCast(
                            pods.resultNow().stream()
                                    .flatMap(pod ->
                                            Stream.concat(
                                                    Stream.of(pod.name()),
                                                    pod.containerRequests().keySet().stream()))
                                    .mapToLong(MemoryAllowance::entryBytes)
                                    .sum());
        }
    }

    private final MemberConnection connection;
    private final LoadingCache<Namespace, Executor> queues;
    private final Cache<ResourceKey, Read> reads;

    CopyPodReader(MemberConnection connection, Executor executor, InstantSource clock) {
        this.connection = connection;
        queues =
                CacheBuilder.newBuilder()
                        .weakValues()
                        .build(
                                CacheLoader.from(
                                        () -> MoreExecutors.newSequentialExecutor(executor)));
        var ticker =
                new Ticker() {
                    @Override
                    public long read() {
                        return TimeUnit.MILLISECONDS.toNanos(clock.millis());
                    }
                };
        reads =
                CacheBuilder.newBuilder()
                        .ticker(ticker)
                        .expireAfterWrite(MAX_AGE)
                        .concurrencyLevel(1)
                        .maximumWeight(MemberClientFactory.MEMORY_PER_MEMBER_BYTES / 4)
                        .weigher((ResourceKey _, Read read) -> read.bytes())
                        .build();
    }

    /**
     * @param groups the copy's pods in the member's summary; not empty
     */
    synchronized CompletableFuture<List<ObservedPod>> read(
            ResourceKey key, Document copy, List<PodGroup> groups) {
        Read read = reads.getIfPresent(key);
        if (read != null && read.answers(groups)) {
            return read.pods();
        }
        var next =
                new Read(
                        groups,
                        CompletableFuture.supplyAsync(
                                () -> list(copy, groups), queues.getUnchecked(key.namespace())));
        reads.put(key, next);
        // The cache weighs an entry only when it is written.
        var _ = next.pods().thenRun(() -> reads.asMap().replace(key, next, next));
        return next.pods();
    }

    private List<ObservedPod> list(Document copy, List<PodGroup> groups) {
        Set<PodRecord.Owner> controllers =
                groups.stream()
                        .flatMap(group -> group.spec().owner().stream())
                        .collect(Collectors.toSet());
        // The selector of a custom kind need not be that of its pods.
        Map<String, String> labels =
                copy.apiVersion().equals("apps/v1")
                        ? copy.textMap("spec", "selector", "matchLabels")
                        : Map.of();
        return connection
                .list(ResourceType.PODS, groups.getFirst().key().namespace(), labels)
                .stream()
                .filter(pod ->
                        PodRecord.Owner.of(pod).filter(controllers::contains).isPresent()
                                && !PodRecord.hasEnded(pod))
                .map(CopyPodReader::observe)
                .toList();
    }

    static ObservedPod observe(Document pod) {
        JsonNode spec = pod.at("spec");
        return new ObservedPod(
                pod.name(),
                ObjectFields.isTerminating(pod),
                pod.optionalText("status", "phase").orElse("Pending").equals("Pending"),
                Optional.of(PodRecord.timeOf(pod.at("status", "startTime")))
                        .filter(Instant.EPOCH::isBefore),
                ObjectFields.conditionStatus(pod, "Ready").equals("False"),
                Optional.of(PodRecord.readyChangedAt(pod)).filter(Instant.EPOCH::isBefore),
                containerRequests(spec),
                spec.path("resources").has("requests") ? measuredRequests(spec) : Map.of());
    }

    private static Map<String, Map<String, Long>> containerRequests(JsonNode spec) {
        var containers = ImmutableMap.<String, Map<String, Long>>builder();
        Stream.concat(
                        spec.path("containers").valueStream(),
                        spec.path("initContainers")
                                .valueStream()
                                .filter(init ->
                                        init.path("restartPolicy").asText().equals("Always")))
                .forEach(container ->
                        containers.put(
                                container.path("name").asText(), measuredRequests(container)));
        return containers.buildKeepingLast();
    }

    private static Map<String, Long> measuredRequests(JsonNode podOrContainer) {
        JsonNode resources = podOrContainer.path("resources");
        Map<String, Long> amounts = new HashMap<>();
        for (String resource : List.of("cpu", "memory")) {
            String quantity =
                    resources
                            .path("requests")
                            .path(resource)
                            .asText(resources.path("limits").path(resource).asText());
            if (!quantity.isEmpty()) {
                amounts.put(resource, Quantity.parseMilli(quantity));
            }
        }
        return Map.copyOf(amounts);
    }
}
