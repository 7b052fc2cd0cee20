package dev.portolan.members.view;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.connect.ApiCatalog;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.view.MemberObject;
import dev.portolan.model.view.MemberObjectSource;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists, watches and changes members' objects, and finds the template behind each. */
final class MemberObjectReader implements MemberObjectSource {
    private static final int PAGE_SIZE = 500;

    /** The time until the next list, which also refreshes the owners. */
    private static final Duration WATCH_DURATION = Duration.ofMinutes(10);

    private static final Map<ResourceType, ApiCatalog.Resource> RESOURCES =
            Stream.of(
                            new ApiCatalog.Resource(ResourceType.PODS, "v1", "Pod", true),
                            new ApiCatalog.Resource(ResourceType.NODES, "v1", "Node", false),
                            new ApiCatalog.Resource(ResourceType.EVENTS, "v1", "Event", true),
                            new ApiCatalog.Resource(
                                    ResourceType.DISRUPTION_BUDGETS,
                                    "v1",
                                    "PodDisruptionBudget",
                                    true),
                            new ApiCatalog.Resource(
                                    ResourceType.REPLICA_SETS, "v1", "ReplicaSet", true),
                            new ApiCatalog.Resource(
                                    ResourceType.ENDPOINT_SLICES, "v1", "EndpointSlice", true))
                    .collect(
                            Collectors.toUnmodifiableMap(
                                    ApiCatalog.Resource::type, resource -> resource));

    private final MemberLink.Source links;

    MemberObjectReader(MemberLink.Source links) {
        this.links = links;
    }

    @Override
    public void listAndWatch(
            ClusterName member, ResourceType type, Namespace namespace, Listener listener)
            throws InterruptedException {
        MemberLink link = links.to(member);
        var owners = new OwnerChains(link, Optional.of(namespace));
        String path = resource(type).path(namespace.name(), "");
        JsonResponse.ObjectConsumer objects =
                object -> listener.onObject(resolve(member, type, object, owners));
        String resourceVersion = list(link, path, objects);
        listener.onListed();
        String query = "?watch=true&timeoutSeconds=" + WATCH_DURATION.toSeconds();
        try (JsonResponse watch =
                link.get(path + query + "&resourceVersion=" + encode(resourceVersion))) {
            link.requireSuccess(watch);
            watch.forEachEvent(
                    WATCH_DURATION.plusMinutes(1),
                    event -> {
                        ObjectNode object = event.withObject("/object");
                        switch (event.path("type").asText()) {
                            case "ADDED", "MODIFIED" -> objects.accept(object);
                            case "DELETED" -> {
                                Document deleted = Document.wrap(object);
                                listener.onDeleted(
                                        new ResourceKey(type, deleted.namespace(), deleted.name()));
                            }
                            default -> {
                                // The member ends the watch after an ERROR event, and the caller
                                // lists again.
                            }
                        }
                    });
        }
    }

    /** Reads all pages, and returns the list's resourceVersion. */
    private static String list(MemberLink link, String path, JsonResponse.ObjectConsumer objects)
            throws InterruptedException {
        long deadlineNanos = System.nanoTime() + WATCH_DURATION.toNanos();
        String continueToken = "";
        while (System.nanoTime() - deadlineNanos < 0) {
            String next = continueToken.isEmpty() ? "" : "&continue=" + encode(continueToken);
            try (JsonResponse page = link.get(path + "?limit=" + PAGE_SIZE + next)) {
                link.requireSuccess(page);
                Document list = page.forEachItem("items", Set.of("metadata"), objects);
                continueToken = list.text("metadata", "continue");
                if (continueToken.isEmpty()) {
                    return list.text("metadata", "resourceVersion");
                }
            }
        }
        throw MemberException.unreachable(
                link.member(),
                "the list did not end within " + WATCH_DURATION.toMinutes() + " minutes");
    }

    @Override
    public Optional<MemberObject> get(ClusterName member, ResourceKey key)
            throws InterruptedException {
        MemberLink link = links.to(member);
        try (JsonResponse response = link.get(path(key))) {
            if (response.status() == 404) {
                return Optional.empty();
            }
            link.requireSuccess(response);
            var owners = new OwnerChains(link, Optional.empty());
            return Optional.of(
                    resolve(member, key.type(), response.document().mutableCopy(), owners));
        }
    }

    @Override
    public void delete(ClusterName member, ResourceKey key, Document options)
            throws InterruptedException {
        MemberLink link = links.to(member);
        try (JsonResponse response = link.send("DELETE", path(key), "application/json", options)) {
            if (!response.isSuccess() && response.status() != 404) {
                throw link.refusal(response);
            }
        }
    }

    @Override
    public Reply evict(ClusterName member, ResourceKey pod, Document eviction)
            throws InterruptedException {
        return links.to(member)
                .write("POST", path(pod) + "/eviction", "application/json", eviction);
    }

    @Override
    public Reply patch(
            ClusterName member, ResourceKey key, String subresource, Document patch, boolean dryRun)
            throws InterruptedException {
        String path =
                path(key)
                        + (subresource.isEmpty() ? "" : "/" + subresource)
                        + (dryRun ? "?dryRun=All" : "");
        return links.to(member).write("PATCH", path, "application/merge-patch+json", patch);
    }

    private static MemberObject resolve(
            ClusterName member, ResourceType type, ObjectNode object, OwnerChains owners)
            throws InterruptedException {
        Document content = resource(type).withKind(object);
        return new MemberObject(member, content, owners.templateOf(content));
    }

    static String path(ResourceKey key) {
        return resource(key.type()).path(key.namespace().name(), key.name());
    }

    static String encode(String queryValue) {
        return URLEncoder.encode(queryValue, StandardCharsets.UTF_8);
    }

    private static ApiCatalog.Resource resource(ResourceType type) {
        return Objects.requireNonNull(
                RESOURCES.get(type), () -> type + " is not part of the federated view");
    }
}
