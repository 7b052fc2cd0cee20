package dev.portolan.scheduler.loop.workload;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.workload.PodRequest;
import dev.portolan.model.workload.PodTemplatePaths;

import java.util.Map;

/** A view of the pod template in a workload's manifest. Fields are read on demand. */
public record PodTemplate(JsonNode metadata, JsonNode spec) {
    /** Returns true if the object is of a built-in kind that has a pod template. */
    static boolean existsIn(Document object) {
        return PodTemplatePaths.of(object).isPresent();
    }

    /** Returns the pod template of a manifest, or an empty template if there is none. */
    public static PodTemplate of(Document workload) {
        JsonNode template = PodTemplatePaths.templateOf(workload);
        return new PodTemplate(template.path("metadata"), template.path("spec"));
    }

    public Map<String, String> labels() {
        return ObjectFields.stringMap(metadata.path("labels"));
    }

    /** Returns {@code priorityClassName}, or an empty string if it is not set. */
    public String priorityClass() {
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
