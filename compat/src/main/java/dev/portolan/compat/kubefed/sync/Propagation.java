package dev.portolan.compat.kubefed.sync;

import static dev.portolan.api.protocol.ResponseJson.putUnlessEmpty;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.protocol.ResponseJson;
import dev.portolan.interpreters.patch.JsonEquality;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.CopyProblem;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.ClusterAffinity;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.workload.JobOutcome;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The state of a federated object in KubeFed's terms. Pure.
 *
 * @param reason empty if every chosen member has the object
 * @param clusters KubeFed's code for each member; empty for one without a problem
 */
record Propagation(String reason, String message, Map<String, String> clusters) {
    static final String NOT_READY = "ClusterNotReady";
    static final Propagation NOWHERE = new Propagation("", "", Map.of());
    static final Propagation IN_PROGRESS =
            of("Propagating", "the members do not have the latest change yet");

    static Propagation of(String reason, String message) {
        return new Propagation(reason, MessageText.abbreviate(message), Map.of());
    }

    /** Returns a failure that concerns every chosen member alike. */
    static Propagation failed(
            String code, String message, Document policy, List<MemberCluster> members) {
        Map<String, String> codes = new TreeMap<>();
        allowed(policy, members).forEach(member -> codes.put(member.name().value(), code));
        return new Propagation("CheckClusters", MessageText.abbreviate(message), codes);
    }

    /** Returns the state of a finished Job, which has no Placement any more. */
    static Propagation ofFinished(Document job) {
        return new Propagation(
                "",
                "",
                JobOutcome.byMember(job).keySet().stream()
                        .collect(Collectors.toMap(name -> name, _ -> "")));
    }

    /**
     * Reads the state from the Placement.
     *
     * @param policy the stored policy
     */
    static Propagation observe(
            Document policy, Optional<Placement> found, List<MemberCluster> members) {
        List<MemberCluster> allowed = allowed(policy, members);
        if (found.isEmpty()) {
            return allowed.isEmpty() ? NOWHERE : IN_PROGRESS;
        }
        Placement placement = found.get();
        Optional<Condition> applied =
                placement.status().conditions().stream()
                        .filter(condition -> condition.type().equals(Placement.APPLIED))
                        .findFirst();
        Set<ClusterName> placed =
                placement.spec().clusters().stream()
                        .map(ClusterReplicas::cluster)
                        .collect(Collectors.toSet());
        boolean isDivided = policy.text("spec", "replicas", "mode").equals("Divide");
        Map<String, String> codes = new TreeMap<>();
        for (MemberCluster member : members) {
            Optional<Placement.ClusterStatus> report =
                    placement.status().clusters().stream()
                            .filter(status -> status.cluster().equals(member.name()))
                            .findFirst();
            String name = member.name().value();
            if (placed.contains(member.name())) {
                codes.put(
                        name,
                        member.isReady() ? report.map(Propagation::codeOf).orElse("") : NOT_READY);
            } else if (!isDivided && allowed.contains(member)) {
                codes.put(name, member.isReady() ? "CreationFailed" : NOT_READY);
            } else if (report.flatMap(Placement.ClusterStatus::applied).isPresent()) {
                codes.put(name, "WaitingForRemoval");
            }
        }
        boolean isApplied = placed.isEmpty() || applied.filter(Condition::isTrue).isPresent();
        if (codes.values().stream().anyMatch(code -> !code.isEmpty())
                || (placement.status().unplaced() > 0 && !allowed.isEmpty())) {
            return new Propagation(
                    "CheckClusters",
                    MessageText.abbreviate(
                            (isApplied
                                            ? placement.status().reason()
                                            : applied.map(Condition::message).orElse(""))
                                    + "; see Placement "
                                    + placement.name()),
                    codes);
        }
        return isApplied ? new Propagation("", "", codes) : IN_PROGRESS;
    }

    private static List<MemberCluster> allowed(Document policy, List<MemberCluster> members) {
        ClusterAffinity affinity = policy.read(ClusterAffinity.class, "spec", "clusterAffinity");
        return members.stream().filter(affinity::allows).toList();
    }

    private static String codeOf(Placement.ClusterStatus report) {
        return switch (report.notApplied().orElse(CopyProblem.Reason.Waiting)) {
            case Waiting -> "";
            case AlreadyExists -> "AlreadyExists";
            case OverrideFailed -> "ApplyOverridesFailed";
            case Invalid, Refused, WriteFailed ->
                    report.applied().isPresent() ? "UpdateFailed" : "CreationFailed";
        };
    }

    boolean isInProgress() {
        return equals(IN_PROGRESS);
    }

    /** Returns the object's next status, which equals the stored one if nothing has changed. */
    ObjectNode toStatus(Document object, String digest, Instant now) {
        JsonNode before = object.at("status");
        JsonNode earlier = before.at("/conditions/0");
        ObjectNode status =
                ResponseJson.newObject()
                        .set("observedGeneration", object.at("metadata", "generation"));
        status.put(KubeFedReconciler.DIGEST, digest);
        if (isInProgress() && before.has("clusters")) {
            status.set("clusters", before.get("clusters"));
        }
        new TreeMap<>(clusters)
                .forEach((name, code) ->
                        putUnlessEmpty(
                                status.withArrayProperty("clusters").addObject().put("name", name),
                                "status",
                                code));
        ObjectNode condition =
                status.putArray("conditions")
                        .addObject()
                        .put("type", "Propagation")
                        .put(
                                "status",
                                isInProgress() ? "Unknown" : reason.isEmpty() ? "True" : "False");
        putUnlessEmpty(condition, "reason", reason);
        putUnlessEmpty(condition, "message", message);
        boolean isSameState =
                earlier.has("lastTransitionTime") && earlier.path("reason").asText().equals(reason);
        condition.put(
                "lastTransitionTime",
                isSameState
                        ? earlier.get("lastTransitionTime").asText()
                        : now.truncatedTo(ChronoUnit.SECONDS).toString());
        condition.put("lastUpdateTime", earlier.path("lastUpdateTime").asText());
        if (!JsonEquality.equal(status, before)) {
            condition.put("lastUpdateTime", now.truncatedTo(ChronoUnit.SECONDS).toString());
        }
        return status;
    }
}
