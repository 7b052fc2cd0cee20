package dev.portolan.model.workload;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import java.util.List;
import java.util.Optional;

/** The place of the pod template in each built-in kind. A Pod is its own template. */
public final class PodTemplatePaths {
    private static final JsonPointer TEMPLATE = JsonPointer.compile("/spec/template");
    private static final List<Kind> KINDS =
            List.of(
                    new Kind(ResourceType.PODS, "Pod", JsonPointer.empty()),
                    new Kind(ResourceType.DEPLOYMENTS, "Deployment", TEMPLATE),
                    new Kind(ResourceType.STATEFUL_SETS, "StatefulSet", TEMPLATE),
                    new Kind(ResourceType.DAEMON_SETS, "DaemonSet", TEMPLATE),
                    new Kind(ResourceType.REPLICA_SETS, "ReplicaSet", TEMPLATE),
                    new Kind(
                            ResourceType.REPLICATION_CONTROLLERS,
                            "ReplicationController",
                            TEMPLATE),
                    new Kind(ResourceType.JOBS, "Job", TEMPLATE),
                    new Kind(
                            ResourceType.CRON_JOBS,
                            "CronJob",
                            JsonPointer.compile("/spec/jobTemplate/spec/template")));

    private record Kind(ResourceType type, String name, JsonPointer path) {}

    private PodTemplatePaths() {}

    public static Optional<JsonPointer> of(ResourceType type) {
        return KINDS.stream().filter(kind -> kind.type().equals(type)).findFirst().map(Kind::path);
    }

    /** Returns the path for an object's API group and kind. */
    public static Optional<JsonPointer> of(Document object) {
        String name = object.kind();
        return KINDS.stream()
                .filter(kind ->
                        kind.name().equals(name)
                                && kind.type()
                                        .group()
                                        .equals(ResourceType.groupOf(object.apiVersion())))
                .findFirst()
                .map(Kind::path);
    }

    /** Returns the pod template of an object, or a missing node. */
    public static JsonNode templateOf(Document object) {
        return of(object).map(path -> object.node().at(path)).orElse(MissingNode.getInstance());
    }
}
