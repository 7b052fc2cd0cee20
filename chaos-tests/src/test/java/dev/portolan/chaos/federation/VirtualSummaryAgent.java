package dev.portolan.chaos.federation;

import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.members.informer.PodRecord;
import dev.portolan.members.summary.SummaryCollector;
import dev.portolan.members.summary.SummaryWriter;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The agent's real collector and encoder, fed from the store of a simulated member. */
final class VirtualSummaryAgent {
    static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(5);

    private final VirtualMember member;
    private final ChangeCursor changes;
    private final SummaryCollector collector = new SummaryCollector();
    private final SummaryWriter writer = new SummaryWriter("agent");
    private final Map<ResourceKey, Document> published = new HashMap<>();
    private PersistentMap<ResourceKey, Document> nodes = PersistentMap.empty();
    private PersistentMap<ResourceKey, PodRecord> pods = PersistentMap.empty();
    private Instant heartbeatDue = Instant.MIN;
    private int quickHeartbeats;

    VirtualSummaryAgent(VirtualMember member) {
        this.member = member;
        changes = new ChangeCursor(member.store::state);
        member.list(ResourceType.NODES).forEach(node -> observe(node, true));
        member.list(ResourceType.PODS).forEach(pod -> observe(pod, true));
    }

    void step() {
        if (member.has(VirtualMember.Fault.POWER_OFF)
                || member.has(VirtualMember.Fault.SLOW_LISTS)
                || !member.publishesSummary) {
            return;
        }
        changes.next()
                .forEach(event -> observe(event.object(), event.type() != WatchEvent.Type.DELETED));
        Instant now = member.clock.instant();
        var objects = new MemberSnapshot(Map.of(ResourceType.NODES, nodes), true);
        if (writer.update(collector.next(objects, pods, Set.of()))) {
            quickHeartbeats = 4;
        }
        if (quickHeartbeats > 0 || !now.isBefore(heartbeatDue)) {
            quickHeartbeats = Math.max(0, quickHeartbeats - 1);
            heartbeatDue = now.plus(HEARTBEAT_INTERVAL);
            writer.writes(published).forEach(this::publish);
        }
    }

    private void observe(StoredObject object, boolean exists) {
        ResourceKey key = object.key();
        Optional<Document> content = Optional.of(object.content()).filter(_ -> exists);
        if (key.type().equals(ResourceType.NODES)) {
            nodes = nodes.updated(key, content.map(SummaryCollector::reduceNode));
        } else if (key.type().equals(ResourceType.PODS)) {
            pods = pods.updated(key, content.flatMap(pod -> PodRecord.of(key, pod, false)));
        }
    }

    private void publish(Document configMap) {
        var key = new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.SYSTEM, configMap.name());
        published.put(key, configMap);
        member.put(
                key,
                root -> {
                    root.withObject("/metadata").set("labels", configMap.at("metadata", "labels"));
                    root.set("data", configMap.at("data"));
                    root.set("binaryData", configMap.at("binaryData"));
                });
    }
}
