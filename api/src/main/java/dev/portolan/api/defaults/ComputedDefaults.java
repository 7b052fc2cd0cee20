package dev.portolan.api.defaults;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;

import dev.portolan.model.net.ImageReference;
import dev.portolan.model.resource.Document;

import java.util.List;
import java.util.function.Consumer;

/** The defaults that depend on other fields. {@code defaults.yaml} refers to them by name. */
final class ComputedDefaults {
    private static final JsonNode SCALING_RULES =
            Document.parse(
                            """
                            {"scaleUp": {"stabilizationWindowSeconds": 0, "selectPolicy": "Max", "policies": [
                               {"type": "Pods", "value": 4, "periodSeconds": 15},
                               {"type": "Percent", "value": 100, "periodSeconds": 15}]},
                             "scaleDown": {"selectPolicy": "Max", "policies": [
                               {"type": "Percent", "value": 100, "periodSeconds": 15}]}}
                            """)
                    .node();

    private ComputedDefaults() {}

    static Consumer<ObjectNode> named(String name) {
        return switch (name) {
            case "pod" -> ComputedDefaults::pod;
            case "serviceAccountAlias" -> ComputedDefaults::serviceAccountAlias;
            case "imagePullPolicy" -> ComputedDefaults::imagePullPolicy;
            case "emptyDir" -> ComputedDefaults::emptyDir;
            case "claimTemplateKinds" -> ComputedDefaults::claimTemplateKinds;
            case "statefulSetStrategy" -> ComputedDefaults::statefulSetStrategy;
            case "replicationController" -> ComputedDefaults::replicationController;
            case "job" -> ComputedDefaults::job;
            case "scalingRules" -> ComputedDefaults::scalingRules;
            case "service" -> ComputedDefaults::service;
            case "targetPort" -> port -> setAbsent(port, "targetPort", port.path("port"));
            case "policyTypes" -> ComputedDefaults::policyTypes;
            case "containerLimits" -> ComputedDefaults::containerLimits;
            case "roleGroup" -> ComputedDefaults::roleGroup;
            default -> throw new IllegalArgumentException("unknown computed default " + name);
        };
    }

    /** Sets the defaults that a Pod has and a pod template has not. */
    private static void pod(ObjectNode pod) {
        JsonNode spec = pod.path("spec");
        setAbsent(spec, "enableServiceLinks", BooleanNode.TRUE);
        for (String list : List.of("containers", "initContainers")) {
            for (JsonNode container : spec.path(list)) {
                copyAbsentEntries(container.path("resources"), "limits", "requests");
                if (spec.path("hostNetwork").asBoolean()) {
                    container
                            .path("ports")
                            .forEach(port ->
                                    setAbsent(port, "hostPort", port.path("containerPort")));
                }
            }
        }
        setAbsent(pod.path("status"), "phase", "Pending");
    }

    private static void serviceAccountAlias(ObjectNode spec) {
        setAbsent(spec, "serviceAccountName", spec.path("serviceAccount"));
        if (spec.has("serviceAccountName")) {
            spec.set("serviceAccount", spec.get("serviceAccountName"));
        }
    }

    private static void imagePullPolicy(ObjectNode container) {
        if (!container.has("imagePullPolicy")) {
            boolean latest = ImageReference.meansLatest(container.path("image").asText());
            container.put("imagePullPolicy", latest ? "Always" : "IfNotPresent");
        }
    }

    private static void emptyDir(ObjectNode volume) {
        if (volume.size() == 1) {
            volume.putObject("emptyDir");
        }
    }

    private static void claimTemplateKinds(ObjectNode spec) {
        for (JsonNode claim : spec.path("volumeClaimTemplates")) {
            if (claim instanceof ObjectNode object) {
                object.put("kind", "PersistentVolumeClaim").put("apiVersion", "v1");
            }
        }
    }

    /** An explicit type, unlike the default type, gets no {@code rollingUpdate}. */
    private static void statefulSetStrategy(ObjectNode strategy) {
        if (!strategy.has("type")) {
            strategy.put("type", "RollingUpdate");
            setAbsent(strategy, "rollingUpdate", strategy.objectNode());
        }
        if (strategy.get("type").asText().equals("RollingUpdate")) {
            setAbsent(strategy.path("rollingUpdate"), "partition", IntNode.valueOf(0));
        }
    }

    private static void replicationController(ObjectNode controller) {
        JsonNode labels = controller.at("/spec/template/metadata/labels");
        setAbsent(controller.path("spec"), "selector", labels);
        setAbsent(controller.path("metadata"), "labels", labels);
    }

    /** Sets the defaults that a Job has and the job template of a CronJob has not. */
    private static void job(ObjectNode job) {
        JsonNode spec = job.path("spec");
        if (!spec.has("parallelism")) {
            setAbsent(spec, "completions", IntNode.valueOf(1));
            setAbsent(spec, "parallelism", IntNode.valueOf(1));
        }
        int backoffLimit = spec.has("backoffLimitPerIndex") ? Integer.MAX_VALUE : 6;
        setAbsent(spec, "backoffLimit", IntNode.valueOf(backoffLimit));
        setAbsent(spec, "completionMode", "NonIndexed");
        setAbsent(spec, "suspend", BooleanNode.FALSE);
        setAbsent(spec, "manualSelector", BooleanNode.FALSE);
        setAbsent(
                spec,
                "podReplacementPolicy",
                spec.has("podFailurePolicy") ? "Failed" : "TerminatingOrFailed");
        setAbsent(job.path("metadata"), "labels", spec.at("/template/metadata/labels"));
    }

    private static void scalingRules(ObjectNode behavior) {
        SCALING_RULES.forEachEntry((direction, rules) ->
                rules.forEachEntry(
                        (name, value) -> setAbsent(behavior.path(direction), name, value)));
    }

    private static void service(ObjectNode spec) {
        if (spec.path("sessionAffinity").asText().equals("None")) {
            spec.remove("sessionAffinityConfig");
        }
        if (spec.path("type").asText().equals("ExternalName")) {
            spec.remove("internalTrafficPolicy");
        } else if (spec.path("type").asText().equals("ClusterIP") && spec.has("externalIPs")) {
            setAbsent(spec, "externalTrafficPolicy", "Cluster");
        }
    }

    private static void policyTypes(ObjectNode spec) {
        if (!spec.has("policyTypes")) {
            ArrayNode types = spec.putArray("policyTypes").add("Ingress");
            if (spec.has("egress")) {
                types.add("Egress");
            }
        }
    }

    private static void containerLimits(ObjectNode item) {
        if (item.path("type").asText().equals("Container")) {
            copyAbsentEntries(item, "max", "default");
            copyAbsentEntries(item, "default", "defaultRequest");
            copyAbsentEntries(item, "min", "defaultRequest");
        }
    }

    private static void roleGroup(ObjectNode roleRef) {
        if (roleRef.path("apiGroup").asText().isEmpty()) {
            roleRef.put("apiGroup", "rbac.authorization.k8s.io");
        }
    }

    private static void copyAbsentEntries(JsonNode parent, String from, String to) {
        setAbsent(parent, to, parent.path(from));
        parent.path(from).forEachEntry((name, value) -> setAbsent(parent.path(to), name, value));
    }

    static void setAbsent(JsonNode parent, String field, String value) {
        setAbsent(parent, field, TextNode.valueOf(value));
    }

    static void setAbsent(JsonNode parent, String field, JsonNode value) {
        if (parent instanceof ObjectNode object && !object.has(field) && !value.isMissingNode()) {
            object.set(field, value.deepCopy());
        }
    }
}
