package dev.portolan.members.summary;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.Hashing;

import dev.portolan.members.informer.PodGroup;
import dev.portolan.members.informer.ResourceWatch;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.version.VersionRange;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The ConfigMaps in which an agent publishes its {@link MemberSummary}, as compressed JSON. The pod
 * groups are spread over shards, so that a change rewrites a small part. The agent writes the head
 * last; it names the digest of each shard, so the leader never mixes two summaries. Pure.
 */
public final class SummaryFormat {
    /**
     * The leader reads all of these versions, and an agent writes the newest. That needs no reply,
     * because the permitted skew lets no agent be newer than a control node.
     */
    static final VersionRange VERSIONS = new VersionRange(1, 1);

    static final int SHARDS = 16;

    /** The limit of one ConfigMap's JSON, before compression. */
    static final int MAX_JSON_BYTES = 4 << 20;

    /** The limit of the leader's memory for one shard. It exceeds the size of the JSON. */
    private static final int MAX_SHARD_BYTES = 4 << 20;

    /** The limit of a ConfigMap is 1 MiB, after decoding. */
    private static final int MAX_ENCODED_BYTES = 1 << 20;

    private static final int MAX_RESOURCE_NAMES = 64;

    static final ResourceKey HEAD = keyOf("portolan-summary");
    static final List<ResourceKey> SHARD_KEYS =
            IntStream.range(0, SHARDS).mapToObj(shard -> keyOf(HEAD.name() + "-" + shard)).toList();

    /** The keys of all ConfigMaps of a summary. */
    public static final List<ResourceKey> KEYS =
            Stream.concat(Stream.of(HEAD), SHARD_KEYS.stream()).toList();

    private static final String LABEL = "portolan.dev/summary";
    private static final String CONTENT = "content.json.gz";

    /** The ConfigMaps of the summary, without the metadata that the API server adds. */
    static final ResourceWatch.Scope SCOPE =
            new ResourceWatch.Scope(
                    Namespace.SYSTEM, Map.of(LABEL, "true"), Map.of(), SummaryFormat::reduce);

    /** The content of the head. */
    record Head(NodeSummary nodes, Set<Namespace> truncatedNamespaces) {}

    /** The content of a shard. */
    record Shard(List<PodGroup> groups) {}

    /** The failure for content beyond the limits of the format. */
    static final class TooLargeException extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        TooLargeException(String message) {
            super(message);
        }
    }

    private SummaryFormat() {}

    private static ResourceKey keyOf(String name) {
        return new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.SYSTEM, name);
    }

    private static Optional<Document> reduce(Document configMap) {
        ResourceKey key = keyOf(configMap.name());
        return Optional.of(configMap)
                .filter(_ -> KEYS.contains(key))
                .map(found -> found.edit(root -> root.retain("data", "binaryData")));
    }

    /** The groups of one controller share a shard, unless each of its pods has its own. */
    static int shardOf(PodGroup group) {
        String subject =
                group.traits().name() + group.spec().owner().map(Object::toString).orElse("");
        return Math.floorMod((group.key().namespace() + subject).hashCode(), SHARDS);
    }

    /** Returns the ConfigMap of a shard; empty if the groups do not fit. */
    static Optional<Document> shard(int shard, List<PodGroup> groups) {
        return Optional.of(groups)
                .filter(_ -> fillOf(groups) <= 1)
                .map(_ -> configMap(SHARD_KEYS.get(shard), new Shard(groups)))
                .filter(configMap -> encodedBytes(configMap) <= MAX_ENCODED_BYTES);
    }

    /** Returns the fraction of a shard that groups take, by their memory or by their resources. */
    static double fillOf(List<PodGroup> groups) {
        long names =
                groups.stream()
                        .flatMap(group -> group.usage().extended().keySet().stream())
                        .distinct()
                        .count();
        long bytes = groups.stream().mapToLong(PodGroup::bytes).sum();
        return Math.max((double) bytes / MAX_SHARD_BYTES, (double) names / MAX_RESOURCE_NAMES);
    }

    /**
     * @param digests of each shard; empty for one without groups, whose ConfigMap does not count
     * @param heartbeat the ID of the agent's process, a slash, and a number that rises
     */
    static Document head(Document content, List<String> digests, int pods, String heartbeat) {
        return content.edit(root ->
                root.withObject("/data")
                        .put("format", Integer.toString(VERSIONS.newest()))
                        .put("shards", String.join(",", digests))
                        .put("pods", Integer.toString(pods))
                        .put("heartbeat", heartbeat));
    }

    static Document configMap(ResourceKey key, Object content) {
        var compressed = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(compressed)) {
            Json.mapper().writeValue(out, content);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        byte[] bytes = compressed.toByteArray();
        ObjectNode root = ObjectSkeleton.of("v1", "ConfigMap", key);
        root.withObject("/metadata/labels").put(LABEL, "true");
        root.putObject("data").put("digest", Hashing.sha256().hashBytes(bytes).toString());
        root.putObject("binaryData").put(CONTENT, Base64.getEncoder().encodeToString(bytes));
        return Document.wrap(root);
    }

    static String digestOf(Document configMap) {
        return configMap.text("data", "digest");
    }

    static List<String> shardDigestsOf(Document head) {
        return List.of(head.text("data", "shards").split(",", SHARDS));
    }

    /** Returns the size of a ConfigMap's content, as it is sent. */
    static int encodedBytes(Document configMap) {
        return configMap.text("binaryData", CONTENT).length();
    }

    /**
     * @throws IllegalArgumentException if the content is malformed or too large
     */
    static <T> T read(Document configMap, Class<T> type, int maxBytes) {
        byte[] compressed = Base64.getDecoder().decode(configMap.text("binaryData", CONTENT));
        try (var in = new GZIPInputStream(new ByteArrayInputStream(compressed))) {
            byte[] json = in.readNBytes(maxBytes + 1);
            if (json.length > maxBytes) {
                throw new TooLargeException("a part exceeds %d KiB".formatted(maxBytes >> 10));
            }
            return Json.mapper().readValue(json, type);
        } catch (IOException e) {
            throw new IllegalArgumentException("a part does not parse: " + e.getMessage(), e);
        }
    }
}
