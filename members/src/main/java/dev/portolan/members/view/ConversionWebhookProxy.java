package dev.portolan.members.view;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.view.MemberConversionWebhooks;

import java.time.Duration;

/**
 * Calls conversion webhooks through the service proxy of a member's API server. The port and the
 * path come from the member's own definition, so the author of a definition in the control cluster
 * reaches nothing that the member does not call itself.
 */
public final class ConversionWebhookProxy implements MemberConversionWebhooks {
    private static final Duration MAX_PATH_AGE = Duration.ofSeconds(30);

    private record Target(ClusterName member, ResourceType type, ResourceKey service) {}

    private final MemberLink.Source links;

    /** Spares each call the read of a definition, which can have a megabyte. */
    private final Cache<Target, String> paths =
            CacheBuilder.newBuilder().expireAfterWrite(MAX_PATH_AGE).build();

    public ConversionWebhookProxy(MemberLink.Source links) {
        this.links = links;
    }

    @Override
    public Document review(
            ClusterName member, ResourceType type, ResourceKey service, Document review)
            throws InterruptedException {
        MemberLink link = links.to(member);
        var target = new Target(member, type, service);
        String path = paths.getIfPresent(target);
        if (path == null) {
            try (JsonResponse definition =
                    link.get("apis/apiextensions.k8s.io/v1/customresourcedefinitions/" + type)) {
                link.requireSuccess(definition);
                path = proxyPath(member, definition.document(), service);
            }
            paths.put(target, path);
        }
        try (JsonResponse response = link.send("POST", path, "application/json", review)) {
            link.requireSuccess(response);
            return response.document();
        }
    }

    /** The definition comes from the member, so nothing in it may lead out of the proxy. */
    static String proxyPath(ClusterName member, Document definition, ResourceKey service) {
        JsonNode own = definition.at("spec", "conversion", "webhook", "clientConfig", "service");
        String namespace = service.namespace().name();
        if (!own.path("namespace").asText().equals(namespace)
                || !own.path("name").asText().equals(service.name())
                || !(namespace + service.name()).matches("[a-z0-9-]+")) {
            throw MemberException.refused(
                    member,
                    "its CustomResourceDefinition does not convert through a Service %s/%s"
                            .formatted(namespace, service.name()));
        }
        String path = own.path("path").asText("/");
        if (!path.matches("(/[a-z0-9./-]{0,1024})?") || path.contains("..")) {
            throw MemberException.refused(member, "its conversion webhook has an invalid path");
        }
        return "api/v1/namespaces/%s/services/https:%s:%d/proxy%s"
                .formatted(namespace, service.name(), own.path("port").asInt(443), path);
    }
}
