package dev.portolan.members.summary;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.members.informer.PodGroup;
import dev.portolan.members.informer.PodRecord;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.version.VersionRange;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Tests a summary on its way from a member's pods, through its ConfigMaps, to the leader. */
class SummaryTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");

    private PersistentMap<ResourceKey, Document> nodes = PersistentMap.empty();
    private PersistentMap<ResourceKey, PodRecord> pods = PersistentMap.empty();
    private PersistentMap<ResourceKey, Document> configMaps = PersistentMap.empty();
    private int agents;
    private final Agent agent = new Agent();
    private final ReportedSummary leader = new ReportedSummary(TIMEOUT, START);

    private final class Agent {
        private final SummaryCollector collector = new SummaryCollector();
        private final SummaryWriter writer = new SummaryWriter("agent-" + ++agents);

        MemberSummary collect() {
            return collector.next(
                    new MemberSnapshot(Map.of(ResourceType.NODES, nodes), true), pods, Set.of());
        }

        List<Document> writes() {
            var _ = writer.update(collect());
            return writer.writes(configMaps);
        }
    }

    SummaryTest() {
        putNode("n0", false);
        leader.onChanged(configMaps);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void theLeaderGetsWhatANewCollectorWouldCount(long seed) {
        var random = new Random(seed);
        List<Agent> writers = List.of(agent, new Agent());
        for (int step = 0; step < 200; step++) {
            String name = "p-" + random.nextInt(30);
            switch (random.nextInt(8)) {
                case 0 -> putNode("n" + random.nextInt(3), random.nextBoolean());
                case 1 ->
                        nodes =
                                nodes.without(
                                        ResourceKey.of(
                                                ResourceType.NODES, "n" + random.nextInt(3)));
                case 2 -> pods = pods.without(podKey(name));
                default ->
                        putPod(
                                name,
                                List.of("ReplicaSet", "StatefulSet", "Pod", "")
                                        .get(random.nextInt(4)),
                                "p-" + random.nextInt(2),
                                List.of("", "n0", "n1", "n2").get(random.nextInt(4)),
                                random.nextInt(20),
                                random.nextInt(5) == 0);
            }
            // During an upgrade, two agents write in turn.
            Agent writing = writers.get(random.nextInt(10) / 9);
            publish(writing);

            assertThat(leader.advance(START)).as(leader.status(START).message()).isTrue();
            MemberSummary received = leader.lastGood().orElseThrow();
            assertThat(received).isEqualTo(writing.collect());
            MemberSummary expected = new Agent().collect();
            assertThat(received.nodes().shapes()).isEqualTo(expected.nodes().shapes());
            assertThat(withoutKeys(received))
                    .containsExactlyInAnyOrderElementsOf(withoutKeys(expected));
            assertThat(PodGroup.count(received.groups().values())).isEqualTo(pods.size());
        }
    }

    private static List<Object> withoutKeys(MemberSummary summary) {
        return summary.groups().values().stream()
                .<Object>map(group ->
                        List.of(
                                group.traits(),
                                group.count(),
                                group.lastCreatedAt(),
                                group.readySince()))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "startup-taint.cluster-autoscaler.kubernetes.io/cni, NoSchedule, 0",
        "node.kubernetes.io/not-ready, NoExecute, 0",
        "node.cloudprovider.kubernetes.io/uninitialized, NoSchedule, 0",
        "node.cilium.io/agent-not-ready, NoSchedule, 0",
        "node.cilium.io/agent-not-ready, PreferNoSchedule, 1",
        "nvidia.com/gpu, NoSchedule, 1"
    })
    void aReadyNodeCountsOnlyOnceItHasLostItsStartupTaints(String key, String effect, int count) {
        ResourceKey node = ResourceKey.of(ResourceType.NODES, "n0");
        nodes =
                nodes.with(
                        node,
                        requireNonNull(nodes.get(node))
                                .edit(root ->
                                        root.withArray("/spec/taints")
                                                .addObject()
                                                .put("key", key)
                                                .put("effect", effect)));

        assertThat(agent.collect().nodes().shapes()).hasSize(count);
    }

    @Test
    void itsSizeFollowsTheWorkloadsAndAChangeRewritesOneShard() {
        for (int pod = 0; pod < 5_000; pod++) {
            putPod("p-" + pod, "ReplicaSet", "web-" + pod % 50, "n0", pod, false);
        }
        publish(agent);
        assertThat(agent.collect().groups()).hasSize(50);
        assertThat(configMaps.values().stream().mapToInt(SummaryFormat::encodedBytes).sum())
                .isLessThan(20_000);

        pods = pods.without(podKey("p-7"));

        assertThat(agent.writes()).hasSize(2);
    }

    @Test
    void aSummaryThatWasAlreadyThereOrIsHalfWrittenDoesNotCount() {
        putPod("a", "ReplicaSet", "web", "n0", 0, false);
        publish(agent);
        var newLeader = new ReportedSummary(TIMEOUT, START);
        newLeader.onChanged(configMaps);
        assertThat(newLeader.advance(START)).isFalse();
        assertThat(newLeader.statedPods()).isEqualTo(1);
        assertThat(newLeader.status(START.plus(TIMEOUT)).reason())
                .isEqualTo(SummaryStatus.Reason.SummaryStale);

        assertThat(leader.advance(START)).isTrue();
        putPod("b", "ReplicaSet", "web", "n0", 0, false);
        store(agent.writes().getLast()); // the head without its shard

        assertThat(leader.advance(START)).isFalse();
        assertThat(PodGroup.count(leader.lastGood().orElseThrow().groups().values())).isEqualTo(1);
    }

    @Test
    void aTenantThatFillsAShardHidesOnlyItsOwnPods() {
        putPod("a", "ReplicaSet", "web", "n0", 0, false);
        for (int number = 0; number < 5_000; number++) {
            var key = new ResourceKey(ResourceType.PODS, Namespace.of("flood"), "p-" + number);
            pods =
                    pods.updated(
                            key,
                            PodRecord.of(
                                    key,
                                    json(
                                            "{'metadata': {'namespace': 'flood'}, 'spec': {'serviceAccountName': 's-%d'}}"
                                                    .formatted(number)),
                                    false));
        }
        publish(agent);

        assertThat(leader.advance(START)).isTrue();
        MemberSummary summary = leader.lastGood().orElseThrow();
        assertThat(summary.truncatedNamespaces()).containsExactly(Namespace.of("flood"));
        assertThat(summary.groups()).hasSize(1);
    }

    @Test
    void onlyTwoSummariesOfOneAgentProveThatTimeHasPassed() {
        var successor = new Agent();
        List<Boolean> follows = new ArrayList<>();
        for (Agent writing : List.of(agent, agent, successor, agent, successor, successor)) {
            publish(writing);
            follows.add(leader.advance(START) && leader.followsSameAgent());
        }

        assertThat(follows).containsExactly(false, true, false, false, false, true);
    }

    @Test
    void theAgentRestoresADeletedShard() {
        putPod("a", "ReplicaSet", "web", "n0", 0, false);
        publish(agent);
        configMaps = PersistentMap.empty();

        assertThat(agent.writes()).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"257, 1", "1, 400"})
    void tooManyOrTooLongResourceNamesAreRefused(int count, int length) {
        assertRefused(
                true,
                root ->
                        IntStream.range(0, count)
                                .forEach(i ->
                                        root.withObject("/nodes/allocatable")
                                                .put("a.io/" + "x".repeat(length) + i, "1")),
                SummaryStatus.Reason.SummaryInvalid,
                "extended resources");
    }

    @ParameterizedTest(name = "{0} = {1}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    /groups/0/count               | -1                | SummaryInvalid  | has -1 pods
                    /groups/0/count               | 2000000           | SummaryTooLarge | more than 250,000 pods
                    /groups/0/traits/usage/cpu    | '-1'              | SummaryInvalid  | requests
                    /groups/0/traits/usage/memory | '4Ei'             | SummaryInvalid  | requests
                    /groups/0/traits/spec         | null              | SummaryInvalid  | spec
                    /groups/0/traits/spec/uses    | [{'name': 'x'}]   | SummaryInvalid  | missing
                    /groups/0/traits/binding      | 'SIDEWAYS'        | SummaryInvalid  | does not parse
                    /groups/0/key/type/plural     | 'secrets'         | SummaryInvalid  | is no pod
                    /groups/0/key                 | null              | SummaryInvalid  | missing
                    /nodes/shapes/0/pool          | 7                 | SummaryInvalid  | pool 7 does not exist
                    /nodes/shapes/0/count         | 1000              | SummaryInvalid  | more than their total
                    /nodes/shapes/0/free/cpu      | '100'             | SummaryInvalid  | cannot have
                    /nodes                        | null              | SummaryInvalid  | missing
                    """)
    void anImpossibleSummaryIsRefusedAndTheLastGoodOneStays(
            String pointer, String value, SummaryStatus.Reason reason, String message) {
        int slash = pointer.lastIndexOf('/');
        assertRefused(
                pointer.startsWith("/nodes"),
                root ->
                        ((ObjectNode) root.at(pointer.substring(0, slash)))
                                .set(
                                        pointer.substring(slash + 1),
                                        json("{'v': " + value + "}").at("v")),
                reason,
                message);
    }

    @Test
    void aCompressionBombIsRefused() {
        assertRefused(
                false,
                root -> root.put("padding", " ".repeat(10 << 20)),
                SummaryStatus.Reason.SummaryTooLarge,
                "exceeds");
    }

    @Test
    void aLaterLeaderReadsTheSummaryUntilItDropsItsVersion() {
        putPod("a", "ReplicaSet", "web", "n0", 0, false);
        publish(agent);
        int written = SummaryFormat.VERSIONS.newest();
        var next = new SummaryReader(new VersionRange(written, written + 1));
        var tooNew = new SummaryReader(new VersionRange(written + 1, written + 2));

        assertThat(next.read(configMaps)).isEqualTo(agent.collect());
        assertThat(next.isComplete(configMaps)).isTrue();
        assertThat(next.isComplete(Map.of(SummaryFormat.HEAD, head()))).isFalse();
        assertThatThrownBy(() -> tooNew.read(configMaps)).hasMessageEndingWith("upgrade the peer");
    }

    @ParameterizedTest
    @CsvSource({
        "format, 255, 'version 255 of the summary protocol, and this process version'",
        "format, 0, its format is no version",
        "format, '', its format is no version",
        "shards, a, does not name 16 shards"
    })
    void anUnreadableFormatIsRefusedWithoutWaitingForItsShards(
            String key, String value, String message) {
        putPod("a", "ReplicaSet", "web", "n0", 0, false);
        store(agent.writes().getLast().edit(root -> root.withObject("/data").put(key, value)));

        assertThat(leader.advance(START)).isFalse();
        assertThat(leader.status(START).reason()).isEqualTo(SummaryStatus.Reason.SummaryInvalid);
        assertThat(leader.status(START).message()).contains(message);
    }

    private Document head() {
        return requireNonNull(configMaps.get(SummaryFormat.HEAD));
    }

    private void assertRefused(
            boolean isHead,
            Consumer<ObjectNode> forgery,
            SummaryStatus.Reason reason,
            String message) {
        putPod("a", "ReplicaSet", "web", "n0", 0, false);
        publish(agent);
        assertThat(leader.advance(START)).isTrue();
        MemberSummary good = leader.lastGood().orElseThrow();

        ObjectNode head = Json.tree(new SummaryFormat.Head(good.nodes(), Set.of()));
        ObjectNode shard = Json.tree(new SummaryFormat.Shard(List.copyOf(good.groups().values())));
        forgery.accept(isHead ? head : shard);
        Document forged = SummaryFormat.configMap(SummaryFormat.SHARD_KEYS.getFirst(), shard);
        store(forged);
        String digests = SummaryFormat.digestOf(forged) + ",".repeat(SummaryFormat.SHARDS - 1);
        store(
                SummaryFormat.head(
                        SummaryFormat.configMap(SummaryFormat.HEAD, head),
                        List.of(digests),
                        1,
                        "forged"));

        assertThat(leader.advance(START)).isFalse();
        assertThat(leader.lastGood()).contains(good);
        assertThat(leader.status(START).reason()).isEqualTo(reason);
        assertThat(leader.status(START).message()).contains(message);

        publish(agent);
        assertThat(leader.advance(START)).isTrue();
        assertThat(leader.lastGood()).contains(good);
        assertThat(leader.status(START).reason()).isEqualTo(SummaryStatus.Reason.AgentCounts);
    }

    private void publish(Agent writing) {
        writing.writes().forEach(this::store);
    }

    private void store(Document configMap) {
        configMaps =
                configMaps.with(
                        new ResourceKey(
                                ResourceType.CONFIG_MAPS, Namespace.SYSTEM, configMap.name()),
                        configMap);
        leader.onChanged(configMaps);
    }

    private void putNode(String name, boolean isCordoned) {
        nodes =
                nodes.with(
                        ResourceKey.of(ResourceType.NODES, name),
                        SummaryCollector.reduceNode(
                                json(
                                        """
                                        {'metadata': {'name': '%s', 'labels': {'zone': 'a'}}, 'spec': {'unschedulable': %s},
                                         'status': {'allocatable': {'cpu': '8', 'pods': '110'}, 'conditions': [{'type': 'Ready', 'status': 'True'}]}}
                                        """
                                                .formatted(name, isCordoned))));
    }

    /** A pod without an owner is one that a StatefulSet has left. */
    private void putPod(
            String name,
            String ownerKind,
            String owner,
            String node,
            int second,
            boolean isTerminating) {
        Document pod =
                json("""
                {'metadata': {'namespace': 'shop', 'name': '%1$s', 'uid': 'uid-%1$s', 'creationTimestamp': '%3$s',
                              'labels': {'statefulset.kubernetes.io/pod-name': '%1$s'}},
                 'spec': {'nodeName': '%2$s', 'containers': [{'resources': {'requests': {'cpu': '1'}}, 'envFrom': [{'secretRef': {'name': 'key'}}]}]},
                 'status': {'conditions': [{'type': 'Ready', 'status': '%4$s', 'lastTransitionTime': '%3$s'},
                                           {'type': 'PodScheduled', 'reason': 'Unschedulable'}]}}
                """
                                .formatted(
                                        name,
                                        node,
                                        START.plusSeconds(second),
                                        node.isEmpty() ? "False" : "True"))
                        .edit(root -> {
                            ObjectNode metadata = root.withObject("/metadata");
                            if (!ownerKind.isEmpty()) {
                                metadata.putArray("ownerReferences")
                                        .addObject()
                                        .put("kind", ownerKind)
                                        .put("name", owner)
                                        .put("controller", true);
                            }
                            if (isTerminating) {
                                metadata.put("deletionTimestamp", START.toString());
                            }
                        });
        pods = pods.updated(podKey(name), PodRecord.of(podKey(name), pod, false));
    }

    private static ResourceKey podKey(String name) {
        return new ResourceKey(ResourceType.PODS, Namespace.of("shop"), name);
    }

    private static Document json(String text) {
        return Document.parse(text.replace('\'', '"'));
    }
}
