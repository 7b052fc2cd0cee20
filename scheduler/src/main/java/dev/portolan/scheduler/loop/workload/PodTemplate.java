package dev.portolan.scheduler.loop.workload;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.PodRequest;

import java.util.Map;

/** A view of the pod template in a workload's manifest. Fields are read on demand. */
public record PodTemplate(JsonNode metadata, JsonNode spec) {
    private static final String[] TEMPLATE_PATH = {"spec", "template"};
    private static final String[] CRON_JOB_TEMPLATE_PATH = {
        "spec", "jobTemplate", "spec", "template"
    };
    private static final Map<String, String[]> PATH_BY_KIND =
            Map.of(
                    "/Pod", new String[0],
                    "apps/Deployment", TEMPLATE_PATH,
                    "apps/StatefulSet", TEMPLATE_PATH,
                    "apps/DaemonSet", TEMPLATE_PATH,
                    "apps/ReplicaSet", TEMPLATE_PATH,
                    "batch/Job", TEMPLATE_PATH,
                    "batch/CronJob", CRON_JOB_TEMPLATE_PATH);

    /** Returns true if the object is of a built-in kind that has a pod template. */
    static boolean existsIn(Document object) {
        return PATH_BY_KIND.containsKey(groupKind(object));
    }

    /** Returns the pod template of a manifest, or an empty template if there is none. */
    public static PodTemplate of(Document workload) {
        String[] path = PATH_BY_KIND.get(groupKind(workload));
        JsonNode template = path == null ? MissingNode.getInstance() : workload.at(path);
        return new PodTemplate(template.path("metadata"), template.path("spec"));
    }

    private static String groupKind(Document object) {
        return ResourceType.groupOf(object.apiVersion()) + "/" + object.kind();
    }

    public Map<String, String> labels() {
        return ObjectFields.stringMap(metadata.path("labels"));
    }

    /** Returns {@code priorityClassName}, or an empty string if it is not set. */
    String priorityClass() {
        return spec.path("priorityClassName").asText();
    }

    /**
     * Returns the resource requests of one pod.
     *
     * @throws dev.portolan.model.resource.DocumentException if a quantity is invalid; the message
     *     names the container
     */
    ResourceVector request() {
        return PodRequest.of(spec);
    }
}
