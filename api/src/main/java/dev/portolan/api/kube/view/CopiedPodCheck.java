package dev.portolan.api.kube.view;

import dev.portolan.api.body.RequestBodyParser;
import dev.portolan.api.flow.RequestCost;
import dev.portolan.api.kube.verb.ResourceRequest;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.ResponseWarnings;
import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;

import java.util.ArrayList;
import java.util.function.Supplier;

/**
 * Checks a new Pod that a client has made from objects of the view, as {@code kubectl debug} does.
 * Such a client would wait forever for a Pod that cannot start.
 */
record CopiedPodCheck(
        MemberDirectory members, ViewCaches caches, ViewAccess access, PlacementPreview preview) {
    /** The volume that a member adds to its pods, and that no manifest has. */
    private static final String TOKEN_VOLUME_PREFIX = "kube-api-access-";

    ApiResponse create(ResourceRequest request, Supplier<ApiResponse> stored)
            throws InterruptedException {
        var _ = access.require(request, "create");
        Document pod =
                Document.wrap(RequestBodyParser.parseObject(request.request(), new ArrayList<>()));
        String node = pod.text("spec", "nodeName");
        if (members.exists(QualifiedNames.suffix(node))
                && caches.open(ResourceType.NODES, Namespace.NONE, request.caller())
                        .cache()
                        .find(ResourceKey.of(ResourceType.NODES, node))
                        .isPresent()) {
            throw ApiErrors.badRequest(
                    "spec.nodeName: only the control cluster knows a node as \"%s\"; to start a pod on that node, use the kubeconfig of member %s"
                            .formatted(node, QualifiedNames.suffix(node)));
        }
        ApiResponse response = stored.get();
        if (response instanceof ApiResponse.Buffered created
                && created.code() == 201
                && pod.items("spec", "volumes").stream()
                        .anyMatch(volume ->
                                volume.path("name").asText().startsWith(TOKEN_VOLUME_PREFIX))) {
            warnUnlessSelected(Document.parse(created.body()));
        }
        return response;
    }

    private void warnUnlessSelected(Document pod) {
        try {
            if (RequestCost.chargeElapsedTime(() -> preview.preview(pod))
                    instanceof PlacementPreview.NotSelected) {
                ResponseWarnings.add(
                        "pod "
                                + pod.name()
                                + " starts once a PlacementPolicy selects it; add one for v1 Pod"
                                + " with replicas.mode Divide");
            }
        } catch (DocumentException | StoreException e) {
            ResponseWarnings.add("cannot tell whether a policy selects the pod: " + e.getMessage());
        }
    }
}
