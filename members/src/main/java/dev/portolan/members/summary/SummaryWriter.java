package dev.portolan.members.summary;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;

import dev.portolan.members.informer.PodGroup;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Encodes successive summaries in the {@link SummaryFormat}, and only the parts that have changed.
 * No I/O; not thread-safe.
 */
public final class SummaryWriter {
    private final List<Map<ResourceKey, PodGroup>> groups =
            Stream.<Map<ResourceKey, PodGroup>>generate(TreeMap::new)
                    .limit(SummaryFormat.SHARDS)
                    .toList();
    private final Map<Integer, Document> shards = new TreeMap<>();
    private MemberSummary last = MemberSummary.EMPTY;

    private SummaryFormat.Head head = new SummaryFormat.Head(last.nodes(), Set.of());
    private Document headContent = SummaryFormat.configMap(SummaryFormat.HEAD, head);

    /** The namespaces that each shard leaves out. */
    private final SetMultimap<Integer, Namespace> omitted = HashMultimap.create();

    private final String agent;
    private long heartbeats;
    private int pods;

    /**
     * @param agent an ID that no other process has
     */
    public SummaryWriter(String agent) {
        this.agent = agent;
    }

    /** Follows a later summary, and returns true if it differs. */
    public boolean update(MemberSummary summary) {
        Set<Integer> outdated = new HashSet<>();
        for (ResourceKey key : PersistentMap.changedKeys(last.groups(), summary.groups())) {
            PodGroup before = last.groups().get(key);
            if (before != null) {
                outdated.add(SummaryFormat.shardOf(before));
                groups.get(SummaryFormat.shardOf(before)).remove(key);
                pods -= before.count();
            }
            PodGroup after = summary.groups().get(key);
            if (after != null) {
                outdated.add(SummaryFormat.shardOf(after));
                groups.get(SummaryFormat.shardOf(after)).put(key, after);
                pods += after.count();
            }
        }
        outdated.forEach(this::encode);
        last = summary;
        var nextHead =
                new SummaryFormat.Head(
                        summary.nodes(),
                        Set.copyOf(
                                Sets.union(
                                        summary.truncatedNamespaces(),
                                        Set.copyOf(omitted.values()))));
        if (nextHead.equals(head)) {
            return !outdated.isEmpty();
        }
        head = nextHead;
        headContent = SummaryFormat.configMap(SummaryFormat.HEAD, head);
        return true;
    }

    /**
     * Leaves out the largest namespaces until the rest fits, so that no tenant hides the others.
     */
    private void encode(int index) {
        omitted.removeAll(index);
        shards.remove(index);
        List<PodGroup> content = new ArrayList<>(groups.get(index).values());
        while (!content.isEmpty()) {
            Optional<Document> shard = SummaryFormat.shard(index, content);
            if (shard.isPresent()) {
                shards.put(index, shard.get());
                return;
            }
            Map<Namespace, List<PodGroup>> byNamespace =
                    content.stream()
                            .collect(Collectors.groupingBy(group -> group.key().namespace()));
            Namespace largest =
                    Collections.max(
                                    byNamespace.entrySet(),
                                    Map.Entry.comparingByValue(
                                            Comparator.comparingDouble(SummaryFormat::fillOf)))
                            .getKey();
            omitted.put(index, largest);
            content.removeIf(group -> group.key().namespace().equals(largest));
        }
    }

    /**
     * Returns the ConfigMaps to apply, in order.
     *
     * @param live the member's ConfigMaps, which another agent or a person may have changed
     */
    public List<Document> writes(Map<ResourceKey, Document> live) {
        List<Document> writes = new ArrayList<>();
        List<String> digests = new ArrayList<>();
        for (int index = 0; index < SummaryFormat.SHARDS; index++) {
            Optional<Document> shard = Optional.ofNullable(shards.get(index));
            Document stored =
                    live.getOrDefault(SummaryFormat.SHARD_KEYS.get(index), Document.empty());
            shard.filter(wanted ->
                            !wanted.at("data").equals(stored.at("data"))
                                    || !wanted.at("binaryData").equals(stored.at("binaryData")))
                    .ifPresent(writes::add);
            digests.add(shard.map(SummaryFormat::digestOf).orElse(""));
        }
        writes.add(SummaryFormat.head(headContent, digests, pods, agent + "/" + ++heartbeats));
        return writes;
    }
}
