package dev.portolan.propagation.copies;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.agent.AgentObjects;
import dev.portolan.members.agent.LatencyPeer;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.control.NodeCertificates;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.propagation.desired.FederationSnapshot;

import java.util.List;
import java.util.Optional;

/**
 * The ConfigMap that lists the agents' probe targets, the control cluster's authorities and the
 * revoked volume certificates. All members get the same one, so it is built once for each change;
 * an agent skips its own entry. Thread-safe.
 */
final class PeersConfigMap {
    /** The objects that it is built from, beside the MemberClusters. */
    static final List<ResourceKey> SOURCES =
            List.of(AgentObjects.REVOCATIONS, NodeCertificates.KEY);

    private final FederationUid federation;
    private FederationSnapshot last = FederationSnapshot.EMPTY;
    private Document configMap;

    PeersConfigMap(FederationUid federation) {
        this.federation = federation;
        configMap = build(last);
    }

    synchronized Document of(FederationSnapshot snapshot) {
        if (SOURCES.stream()
                        .anyMatch(key ->
                                !last.objects().find(key).equals(snapshot.objects().find(key)))
                || PersistentMap.changedKeys(last.members(), snapshot.members()).stream()
                        .anyMatch(name ->
                                !last.members()
                                        .find(name)
                                        .flatMap(PeersConfigMap::targetOf)
                                        .equals(
                                                snapshot.members()
                                                        .find(name)
                                                        .flatMap(PeersConfigMap::targetOf)))) {
            configMap = build(snapshot);
        }
        last = snapshot;
        return configMap;
    }

    private Document build(FederationSnapshot snapshot) {
        List<LatencyPeer> peers =
                snapshot.members().values().stream()
                        .flatMap(member -> targetOf(member).stream())
                        .toList();
        var object = Json.object("v1", "ConfigMap");
        var metadata =
                object.withObject("/metadata")
                        .put("namespace", AgentObjects.PEERS.namespace().name())
                        .put("name", AgentObjects.PEERS.name());
        metadata.withObject("/labels").put(ManagedMetadata.DERIVED, "peers");
        ObjectNode data = object.withObject("/data");
        snapshot.objects()
                .find(AgentObjects.REVOCATIONS)
                .ifPresent(revocations -> revocations.content().textMap("data").forEach(data::put));
        data.put(AgentObjects.PEERS_KEY, Json.array(peers).toString());
        var nodes =
                NodeCertificates.of(
                        snapshot.objects().find(NodeCertificates.KEY).map(StoredObject::content));
        if (!nodes.nodes().isEmpty()) {
            data.put(AgentObjects.AUTHORITIES_KEY, nodes.authoritiesPem())
                    .put(AgentObjects.GENERATION_KEY, Integer.toString(nodes.generation()));
        }
        return ManagedMetadata.stamp(Document.wrap(object), federation);
    }

    private static Optional<LatencyPeer> targetOf(FederationSnapshot.Member member) {
        return LatencyPeer.of(member.cluster());
    }
}
