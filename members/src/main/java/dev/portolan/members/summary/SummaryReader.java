package dev.portolan.members.summary;

import com.google.common.primitives.Ints;

import dev.portolan.members.informer.PodGroup;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.version.VersionRange;

import java.net.ProtocolException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Decodes successive summaries in the {@link SummaryFormat}, and only the parts that have changed.
 * A member may lie, so each part is bounded and checked. No I/O; not thread-safe.
 */
final class SummaryReader {
    /** Kubernetes supports 150,000. With more, sums of requests could overflow. */
    static final int MAX_PODS = 250_000;

    /** The nodes become part of the MemberCluster's status. */
    private static final int MAX_HEAD_BYTES = 1 << 20;

    private record Shard(String digest, List<PodGroup> groups) {
        static final Shard EMPTY = new Shard("", List.of());
    }

    private final VersionRange versions;
    private final Map<Integer, Shard> shards = new HashMap<>();
    private MemberSummary summary = MemberSummary.EMPTY;
    private String headDigest = "";
    private long pods;

    SummaryReader(VersionRange versions) {
        this.versions = versions;
    }

    /**
     * Returns true if there is a head, and all shards are those that it names or its format is
     * unreadable. Any thread may call this.
     */
    boolean isComplete(Map<ResourceKey, Document> configMaps) {
        Document head = configMaps.get(SummaryFormat.HEAD);
        if (head == null || formatProblem(head).isPresent()) {
            return head != null;
        }
        List<String> digests = SummaryFormat.shardDigestsOf(head);
        return IntStream.range(0, digests.size())
                .filter(shard -> !digests.get(shard).isEmpty())
                .allMatch(shard ->
                        SummaryFormat.digestOf(shardIn(configMaps, shard))
                                .equals(digests.get(shard)));
    }

    private Optional<String> formatProblem(Document head) {
        try {
            int written = Integer.parseInt(head.text("data", "format"));
            versions.negotiate("summary", new VersionRange(written, written));
        } catch (ProtocolException e) {
            return Optional.of("the leader cannot read it: " + e.getMessage());
        } catch (IllegalArgumentException e) {
            return Optional.of("its format is no version: " + e.getMessage());
        }
        return SummaryFormat.shardDigestsOf(head).size() == SummaryFormat.SHARDS
                ? Optional.empty()
                : Optional.of("it does not name " + SummaryFormat.SHARDS + " shards");
    }

    private static Document shardIn(Map<ResourceKey, Document> configMaps, int shard) {
        return configMaps.getOrDefault(SummaryFormat.SHARD_KEYS.get(shard), Document.empty());
    }

    /** Returns the number of pods that a head states, however old it is. */
    static int statedPods(Document head) {
        return Math.clamp(
                Optional.ofNullable(Ints.tryParse(head.text("data", "pods"))).orElse(0),
                0,
                MAX_PODS);
    }

    /**
     * Returns the summary in {@link #isComplete complete} ConfigMaps.
     *
     * @throws IllegalArgumentException if it is malformed, impossible or too large; the reader is
     *     then unchanged
     */
    MemberSummary read(Map<ResourceKey, Document> configMaps) {
        try {
            return decode(
                    configMaps, configMaps.getOrDefault(SummaryFormat.HEAD, Document.empty()));
        } catch (NullPointerException | ArithmeticException e) {
            // Jackson passes null for a missing record, and the member chooses the amounts.
            throw new IllegalArgumentException(
                    "a value is missing or out of range: " + e.getMessage(), e);
        }
    }

    private MemberSummary decode(Map<ResourceKey, Document> configMaps, Document head) {
        formatProblem(head)
                .ifPresent(problem -> {
                    throw new IllegalArgumentException(problem);
                });
        var content = new SummaryFormat.Head(summary.nodes(), summary.truncatedNamespaces());
        if (!SummaryFormat.digestOf(head).equals(headDigest)) {
            content = SummaryFormat.read(head, SummaryFormat.Head.class, MAX_HEAD_BYTES);
            content.nodes().validate();
        }
        List<String> digests = SummaryFormat.shardDigestsOf(head);
        Map<Integer, Shard> changed = new HashMap<>();
        Set<ResourceKey> removed = new HashSet<>();
        long newPods = pods;
        var groups = PersistentMap.copyOf(summary.groups());
        for (int index = 0; index < SummaryFormat.SHARDS; index++) {
            Shard before = shards.getOrDefault(index, Shard.EMPTY);
            if (!before.digest().equals(digests.get(index))) {
                Shard after =
                        digests.get(index).isEmpty()
                                ? Shard.EMPTY
                                : readShard(shardIn(configMaps, index));
                changed.put(index, after);
                newPods += podsIn(after) - podsIn(before);
                before.groups().forEach(group -> removed.add(group.key()));
            }
        }
        for (Shard shard : changed.values()) {
            for (PodGroup group : shard.groups()) {
                removed.remove(group.key());
                groups = groups.with(group.key(), group);
            }
        }
        for (ResourceKey key : removed) {
            groups = groups.without(key);
        }
        if (newPods > MAX_PODS) {
            throw new SummaryFormat.TooLargeException(
                    "it has more than %,d pods".formatted(MAX_PODS));
        }
        summary = new MemberSummary(content.nodes(), groups, content.truncatedNamespaces());
        headDigest = SummaryFormat.digestOf(head);
        shards.putAll(changed);
        pods = newPods;
        return summary;
    }

    private Shard readShard(Document configMap) {
        List<PodGroup> groups =
                SummaryFormat.read(
                                configMap, SummaryFormat.Shard.class, SummaryFormat.MAX_JSON_BYTES)
                        .groups();
        groups.forEach(PodGroup::validate);
        if (SummaryFormat.fillOf(groups) > 1) {
            throw new SummaryFormat.TooLargeException(
                    "a part has too many pod groups or resources");
        }
        // An unchanged group stays the same object, so that it is kept once and compared at once.
        return new Shard(
                SummaryFormat.digestOf(configMap),
                groups.stream()
                        .map(group ->
                                Optional.ofNullable(summary.groups().get(group.key()))
                                        .filter(group::equals)
                                        .orElse(group))
                        .toList());
    }

    private static long podsIn(Shard shard) {
        return shard.groups().stream().mapToLong(PodGroup::count).sum();
    }
}
