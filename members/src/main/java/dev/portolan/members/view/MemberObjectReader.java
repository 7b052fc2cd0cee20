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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists, watches and changes members' objects, and finds the template behind each. */
final class MemberObjectReader implements MemberObjectSource {
    private static final int PAGE_SIZE = 500;

    /** Portolan's own field manager would let a user's pod pass for a copy. */
    private static final String USER_MANAGER = "portolan-user";

    /** The memory of a page that a request holds. It has room for the largest object. */
    private static final long MAX_PAGE_BYTES = 8 << 20;

    /** The time until the next list, which also refreshes the owners. */
    private static final Duration WATCH_DURATION = Duration.ofMinutes(10);

    private static final Map<ResourceType, ApiCatalog.Resource> RESOURCES =
            Stream.of(
                            new ApiCatalog.Resource(ResourceType.PODS, "v1", "Pod", true),
                            new ApiCatalog.Resource(ResourceType.JOBS, "v1", "Job", true),
                            new ApiCatalog.Resource(
                                    ResourceType.STATEFUL_SETS, "v1", "StatefulSet", true),
                            new ApiCatalog.Resource(
                                    ResourceType.DAEMON_SETS, "v1", "DaemonSet", true),
                            new ApiCatalog.Resource(
                                    ResourceType.REPLICATION_CONTROLLERS,
                                    "v1",
                                    "ReplicationController",
                                    true),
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
                object -> listener.onObject(owners.resolve(resource(type).withKind(object)));
        String resourceVersion = listAll(link, path, listener, objects);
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
    private static String listAll(
            MemberLink link, String path, Listener listener, JsonResponse.ObjectConsumer objects)
            throws InterruptedException {
        long deadlineNanos = System.nanoTime() + WATCH_DURATION.toNanos();
        String continueToken = "";
        while (System.nanoTime() - deadlineNanos < 0) {
            try (JsonResponse page = link.get(path + pageQuery(PAGE_SIZE, continueToken))) {
                link.requireSuccess(page);
                listener.onPage();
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

    private static String pageQuery(int limit, String continueToken) {
        return "?limit="
                + limit
                + (continueToken.isEmpty() ? "" : "&continue=" + encode(continueToken));
    }

    @Override
    public Page list(ClusterName member, PageRequest request) throws InterruptedException {
        MemberLink link = links.to(member);
        int limit = Math.min(request.limit(), PAGE_SIZE);
        while (limit > 0) {
            List<Document> items = new ArrayList<>();
            try (JsonResponse page = requestPage(link, request, limit)) {
                link.requireSuccess(page);
                try {
                    String next = readPage(page, resource(request.type()), limit, items);
                    return new Page(withTemplates(link, request, items), next);
                } catch (MemberException e) {
                    // The member has answered, so it must not count as down.
                    throw e.withReason(MemberException.Reason.SERVER_ERROR);
                }
            } catch (PageTooLarge _) {
                limit = Math.min(items.size(), limit / 2);
            }
        }
        throw MemberException.refused(member, "its API server ignores the limit of a list");
    }

    private static JsonResponse requestPage(MemberLink link, PageRequest request, int limit)
            throws InterruptedException {
        return link.get(
                resource(request.type()).path(request.namespace().name(), "")
                        + pageQuery(limit, request.after())
                        + "&labelSelector="
                        + encode(request.labelSelector()));
    }

    /** Adds the objects of a page to a list, and returns the token for the next. */
    private static String readPage(
            JsonResponse page, ApiCatalog.Resource resource, int limit, List<Document> items)
            throws InterruptedException {
        var bytes = new AtomicLong();
        JsonResponse.ObjectConsumer collect =
                item -> {
                    Document content = resource.withKind(item).pack();
                    if (bytes.addAndGet(content.memoryBytes()) > MAX_PAGE_BYTES
                            || items.size() == limit) {
                        throw new PageTooLarge();
                    }
                    items.add(content);
                };
        return page.withDeadline()
                .forEachItem("items", Set.of("metadata"), collect)
                .text("metadata", "continue");
    }

    private static List<MemberObject> withTemplates(
            MemberLink link, PageRequest request, List<Document> items)
            throws InterruptedException {
        // A list of the owners pays only for a full page of one namespace.
        var owners =
                new OwnerChains(
                        link,
                        Optional.of(request.namespace())
                                .filter(one -> !one.isNone() && items.size() == PAGE_SIZE));
        List<MemberObject> objects = new ArrayList<>();
        for (Document item : items) {
            objects.add(
                    request.findsTemplatesIn().test(item.namespace())
                            ? owners.resolve(item)
                            : new MemberObject(link.member(), item, Optional.empty()));
        }
        return objects;
    }

    private static final class PageTooLarge extends RuntimeException {}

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
                    owners.resolve(
                            resource(key.type()).withKind(response.document().mutableCopy())));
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
                        + "?fieldManager="
                        + USER_MANAGER
                        + (dryRun ? "&dryRun=All" : "");
        return links.to(member).write("PATCH", path, "application/merge-patch+json", patch);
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
