package dev.portolan.chaos.federation;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.net.URI;
import java.util.List;
import java.util.Optional;

/**
 * Records the operator's requests, and makes the manifests fit for real clusters. Both sides of a
 * comparison use it, so both get the same manifests.
 */
record RecordingEndpoint(ControlEndpoint target, List<Request> requests)
        implements ControlEndpoint {
    record Request(String method, String path, Document body, int status) {
        String outcome() {
            return method + " " + path + ": " + status;
        }
    }

    @Override
    public Optional<StoredObject> get(ResourceKey key) {
        return target.get(key);
    }

    @Override
    public List<StoredObject> list(ResourceType type, Namespace namespace) {
        return target.list(type, namespace);
    }

    @Override
    public List<ResourceType> types() {
        return target.types();
    }

    @Override
    public String pathOf(ResourceKey key) {
        return target.pathOf(key);
    }

    @Override
    public ApiResponse.Buffered send(String method, URI uri, String contentType, String body) {
        Document object = Document.parse(body).edit(RecordingEndpoint::adapt);
        ApiResponse.Buffered response = target.send(method, uri, contentType, object.toJson());
        requests.add(new Request(method, uri.getPath(), object, response.code()));
        return response;
    }

    private static void adapt(ObjectNode object) {
        if (object.path("kind").asText().endsWith("PlacementPolicy")) {
            // The lab's members differ in size, and their free capacity depends on the machine.
            object.withObject("/spec/scoreWeights").put("capacity", 0);
        }
        if (object.at("/spec/template/spec/containers/0") instanceof ObjectNode container) {
            boolean isProtected =
                    object.at("/metadata/name").asText().equals(Manifests.PROTECTED.name());
            container
                    .putArray("command")
                    .add("sh")
                    .add("-c")
                    .add(isProtected ? LabVolumes.WRITER : "sleep 99999");
            object.withObject("/spec/template/spec").put("terminationGracePeriodSeconds", 1);
        }
    }
}
