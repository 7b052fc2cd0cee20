package dev.portolan.compat.kubefed.sync;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.protocol.ResponseJson;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** Builds the status of a KubeFedCluster from its MemberCluster. Pure. */
final class KubeFedClusterStatus {
    private final ObjectNode status = ResponseJson.newObject();
    private final Document cluster;
    private final Instant now;

    private KubeFedClusterStatus(Document cluster, Instant now) {
        this.cluster = cluster;
        this.now = now;
    }

    /**
     * Returns the next status.
     *
     * @param failure the reason why the MemberCluster could not be written
     */
    static ObjectNode of(
            Document cluster,
            Optional<MemberCluster> member,
            Optional<String> failure,
            Instant now) {
        var next = new KubeFedClusterStatus(cluster, now);
        boolean isReady = member.filter(MemberCluster::isReady).isPresent();
        String message =
                member.flatMap(MemberCluster::readiness)
                        .map(Condition::message)
                        .orElse("the member has not been probed yet");
        next.add("Ready", isReady, isReady ? "ClusterReady" : "ClusterNotReady", message);
        if (member.filter(found -> found.notReadySince().isPresent() && !found.isServing())
                .isPresent()) {
            next.add("Offline", true, "ClusterNotReachable", message);
        }
        failure.ifPresent(text ->
                next.add(
                        "ConfigMalformed",
                        true,
                        "ClusterConfigMalformed",
                        MessageText.abbreviate(text)));
        member.ifPresent(next::describe);
        return next.status;
    }

    private void add(String type, boolean isTrue, String reason, String message) {
        String time =
                cluster.items("status", "conditions").stream()
                        .filter(old ->
                                old.path("type").asText().equals(type)
                                        && old.path("reason").asText().equals(reason))
                        .map(old -> old.path("lastTransitionTime").asText())
                        .findFirst()
                        .orElse(now.truncatedTo(ChronoUnit.SECONDS).toString());
        status.withArrayProperty("conditions")
                .addObject()
                .put("type", type)
                .put("status", isTrue ? "True" : "False")
                .put("reason", reason)
                .put("message", message)
                .put("lastProbeTime", time)
                .put("lastTransitionTime", time);
    }

    private void describe(MemberCluster member) {
        if (!member.status().kubernetesVersion().isEmpty()) {
            status.put("kubernetesVersion", member.status().kubernetesVersion());
        }
        if (!member.spec().region().isEmpty()) {
            status.put("region", member.spec().region());
        }
        member.spec().zones().forEach(zone -> status.withArrayProperty("zones").add(zone));
    }
}
