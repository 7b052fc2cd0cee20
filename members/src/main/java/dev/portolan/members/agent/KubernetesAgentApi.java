package dev.portolan.members.agent;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.connect.MemberApi;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.model.cluster.AgentStatus;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.GatewayStatus;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The {@link MemberAgentApi} that uses the Kubernetes API of the agent's own member cluster. */
public final class KubernetesAgentApi implements MemberAgentApi {
    private static final Logger LOG = LoggerFactory.getLogger(KubernetesAgentApi.class);
    private static final String FIELD_MANAGER = "portolan-agent";
    private static final int LEASE_SECONDS = 30;

    /** The format of a Kubernetes MicroTime, which always has six fractional digits. */
    private static final DateTimeFormatter MICRO_TIME =
            new DateTimeFormatterBuilder().appendInstant(6).toFormatter(Locale.ROOT);

    private final ClusterName self;
    private final MemberApi api;

    /**
     * @param connection the connection to the agent's own cluster; the caller closes it
     */
    public KubernetesAgentApi(MemberConnection connection) {
        this.self = connection.member();
        this.api = connection.api();
    }

    @Override
    public void renewHeartbeat(Instant now) {
        ObjectNode lease =
                ObjectSkeleton.of("coordination.k8s.io/v1", "Lease", AgentObjects.HEARTBEAT);
        lease.withObject("/spec")
                .put("holderIdentity", "portolan-agent")
                .put("leaseDurationSeconds", LEASE_SECONDS)
                .put("renewTime", MICRO_TIME.format(now));
        apply("apis/coordination.k8s.io/v1", AgentObjects.HEARTBEAT, lease, FIELD_MANAGER);
    }

    @Override
    public List<LatencyPeer> readPeers() {
        MemberApi.Response response = api.get(path("api/v1", AgentObjects.PEERS));
        if (response.code() == 404) {
            return List.of();
        }
        api.requireSuccess("read " + AgentObjects.PEERS, response);
        return parsePeers(response.body().text("data", AgentObjects.PEERS_KEY), self);
    }

    /** Parses {@code peers.json} and omits {@code self} and invalid entries. */
    static List<LatencyPeer> parsePeers(String json, ClusterName self) {
        List<LatencyPeer> peers = new ArrayList<>();
        try {
            for (JsonNode entry : Json.mapper().readTree(json.isEmpty() ? "[]" : json)) {
                parsePeer(entry).filter(peer -> !peer.name().equals(self)).ifPresent(peers::add);
            }
        } catch (JsonProcessingException e) {
            LOG.warn("event=peers-unreadable member={} reason=\"{}\"", self, e.getMessage());
        }
        return peers;
    }

    private static Optional<LatencyPeer> parsePeer(JsonNode entry) {
        try {
            return Optional.of(Json.read(entry, LatencyPeer.class));
        } catch (RuntimeException e) {
            LOG.warn("event=peer-unreadable reason=\"{}\"", e.getMessage());
            return Optional.empty();
        }
    }

    @Override
    public void writeReport(AgentReport report) {
        ObjectNode object = ObjectSkeleton.of("v1", "ConfigMap", AgentObjects.REPORT);
        object.withObject("/data")
                .put(AgentObjects.LATENCY_KEY, Json.array(report.latency()).toString())
                .put(AgentObjects.UNREACHABLE_KEY, Json.array(report.unreachable()).toString());
        apply("api/v1", AgentObjects.REPORT, object, FIELD_MANAGER);
    }

    public void writeStatus(AgentStatus status) {
        writeKey(AgentObjects.STATUS_KEY, status, "-status");
    }

    /** Adds the managed gateway's status to the report. */
    public void writeGatewayStatus(GatewayStatus status) {
        writeKey(AgentObjects.GATEWAY_KEY, status, "-gateway");
    }

    /** Writes one of the ConfigMaps that hold the summary of nodes and pods. */
    public void writeSummary(Document configMap) {
        var key =
                new ResourceKey(ResourceType.CONFIG_MAPS, configMap.namespace(), configMap.name());
        apply("api/v1", key, configMap.mutableCopy(), FIELD_MANAGER);
    }

    /** Each key has a field manager of its own, so that its apply does not remove the others. */
    private void writeKey(String key, Object value, String managerSuffix) {
        ObjectNode object = ObjectSkeleton.of("v1", "ConfigMap", AgentObjects.REPORT);
        object.withObject("/data").put(key, Json.tree(value).toString());
        apply("api/v1", AgentObjects.REPORT, object, FIELD_MANAGER + managerSuffix);
    }

    /** Reads the node port of the agent's Service; 0 if it has none. */
    int readNodePort() {
        MemberApi.Response response = api.get(path("api/v1", AgentObjects.SERVICE));
        api.requireSuccess("read " + AgentObjects.SERVICE, response);
        return response.body().at("spec", "ports").path(0).path("nodePort").asInt();
    }

    private void apply(String prefix, ResourceKey key, ObjectNode object, String fieldManager) {
        String path = path(prefix, key) + "?force=true&fieldManager=" + fieldManager;
        api.requireSuccess(
                "write " + key,
                api.send("PATCH", path, "application/apply-patch+yaml", Document.wrap(object)));
    }

    private static String path(String prefix, ResourceKey key) {
        return prefix
                + "/namespaces/"
                + key.namespace()
                + "/"
                + key.type().plural()
                + "/"
                + key.name();
    }
}
