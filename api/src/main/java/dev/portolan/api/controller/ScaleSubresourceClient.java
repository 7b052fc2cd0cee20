package dev.portolan.api.controller;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.kube.http.ApiHttpHandler;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.ResponseJson;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.KubeFedNames;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.schema.VersionConversion;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.autoscale.ScaleClient;
import dev.portolan.model.autoscale.ScaleClient.Scale;
import dev.portolan.model.autoscale.ScaleClient.ScaleException;
import dev.portolan.model.autoscale.ScaleTarget;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * The {@link ScaleClient} of a control node. It writes through the API in process, so admission,
 * field ownership and the generation are those of {@code kubectl scale}.
 *
 * @param api the API over the same store
 * @param kinds supplies the kinds that the API serves at the moment
 */
public record ScaleSubresourceClient(
        ResourceStore store, ApiHttpHandler.Router api, Supplier<KindRegistry> kinds)
        implements ScaleClient {
    private static final String FIELD_MANAGER = "portolan-autoscaler";
    private static final UserIdentity CALLER =
            UserIdentity.administrator("system:portolan:autoscaler");

    /** Status updates of a busy workload change its resourceVersion often. */
    private static final int MAX_ATTEMPTS = 5;

    @Override
    public Scale get(Namespace namespace, ScaleTarget target) throws ScaleException {
        ServedKind kind = scalableKind(target);
        return read(
                kind,
                new ResourceKey(kind.type(), namespace, target.name()),
                ReadConsistency.LOCAL);
    }

    @Override
    public void update(Scale current, int replicas) throws ScaleException {
        Document object = current.object().content();
        requireNotTranslated(object);
        ServedKind kind =
                scalableKind(new ScaleTarget(object.apiVersion(), object.kind(), object.name()));
        Scale latest = current;
        for (int attempt = 1; ; attempt++) {
            ApiResponse.Buffered response = send(kind, latest.object(), replicas);
            if (response.code() < 300) {
                return;
            }
            var refusal = new ScaleException(Document.parse(response.body()).text("message"));
            if (response.code() != 409 || attempt == MAX_ATTEMPTS) {
                throw refusal;
            }
            latest = read(kind, current.object().key(), ReadConsistency.LINEARIZABLE);
            if (latest.replicas() != current.replicas()
                    || !latest.object().content().uid().equals(object.uid())) {
                throw refusal;
            }
        }
    }

    /** The translator would undo each change, so the pods would start and stop without end. */
    private static void requireNotTranslated(Document object) throws ScaleException {
        for (JsonNode owner : object.items("metadata", "ownerReferences")) {
            if (ResourceType.groupOf(owner.path("apiVersion").asText())
                    .equals(KubeFedNames.TYPES_GROUP)) {
                throw new ScaleException(
                        "%s %s sets the replica count; scale the copies with an autoscaler in each member and retainReplicas, or convert it to native manifests"
                                .formatted(
                                        owner.path("kind").asText(), owner.path("name").asText()));
            }
        }
    }

    /** As in Kubernetes, the version of a reference need not be served. */
    private ServedKind scalableKind(ScaleTarget target) throws ScaleException {
        KindRegistry registry = kinds.get();
        ServedKind kind =
                registry.byKind(target.apiVersion(), target.kind())
                        .or(() ->
                                registry.kinds().stream()
                                        .filter(served -> served.kind().equals(target.kind()))
                                        .filter(served -> served.group().equals(target.group()))
                                        .findFirst())
                        .orElseThrow(() ->
                                new ScaleException(
                                        "no matches for kind \"%s\" in group \"%s\""
                                                .formatted(target.kind(), target.group())));
        if (!kind.namespaced() || kind.scale().isEmpty()) {
            throw new ScaleException("the server could not find the requested resource");
        }
        return kind;
    }

    private Scale read(ServedKind kind, ResourceKey key, ReadConsistency level)
            throws ScaleException {
        Optional<StoredObject> object = store.get(key, level);
        if (object.isEmpty()) {
            var type = new ResourceType(kind.group(), kind.plural() + "/scale");
            throw new ScaleException("%s \"%s\" not found".formatted(type, key.name()));
        }
        try {
            Document served = VersionConversion.served(kind, object.get()).content();
            if (kind.lacksReplicas(served)) {
                throw new ScaleException(key.name() + " has no replica count");
            }
            return new Scale(object.get(), kind.scale().orElseThrow().desiredReplicas(served));
        } catch (ApiException e) {
            throw new ScaleException(e.status().message());
        }
    }

    private ApiResponse.Buffered send(ServedKind kind, StoredObject object, int replicas) {
        ObjectNode patch = ResponseJson.newObject();
        patch.putObject("metadata").put("resourceVersion", object.revision().toString());
        patch.putObject("spec").put("replicas", replicas);
        String path = kind.pathOf(object.key()) + "/scale";
        var request = ApiRequest.json("PATCH", path, patch, FIELD_MANAGER, CALLER);
        return (ApiResponse.Buffered) api.handle(request, Optional.empty());
    }
}
