package dev.portolan.replication.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.connect.ApiCatalog;
import dev.portolan.members.connect.MemberApi;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.informer.ObjectCache;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.RetainedCopy;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroupStatus;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.agent.MemberVolumeApi;
import dev.portolan.replication.agent.PodCommand;
import dev.portolan.replication.csiaddons.StorageApi;
import dev.portolan.replication.node.NodeApi;

import io.fabric8.kubernetes.client.KubernetesClient;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The volume agent's client for the API server of its member. Thread-safe. */
public final class KubernetesVolumeApi implements MemberVolumeApi, NodeApi, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KubernetesVolumeApi.class);
    private static final ApiCatalog.Resource GROUPS =
            new ApiCatalog.Resource(ResourceType.VOLUME_GROUPS, "v1alpha1", VolumeGroup.KIND, true);
    private static final ApiCatalog.Resource PODS =
            new ApiCatalog.Resource(ResourceType.PODS, "v1", "Pod", true);
    private static final ApiCatalog.Resource RETAINED_COPIES =
            new ApiCatalog.Resource(
                    ResourceType.RETAINED_COPIES, "v1alpha1", RetainedCopy.KIND, false);
    private static final int MAX_CONFLICTS = 4;

    private final MemberApi api;
    private final KubernetesClient client;
    private final ObjectCache groups;
    private final ObjectCache retainedCopies;
    private final Optional<ObjectCache> pods;
    private final Optional<String> ownNode;

    /**
     * Starts the informers. It sends no request itself, so the agent starts while the API server is
     * down.
     *
     * @param node the node whose pods to watch; empty in a simulated member
     */
    public KubernetesVolumeApi(MemberConnection connection, Optional<String> node) {
        api = connection.api();
        client = connection.client();
        ownNode = node;
        groups =
                new ObjectCache(
                        connection,
                        GROUPS,
                        group -> ifReadable(group, VolumeGroup.class, VolumeGroup::read));
        retainedCopies =
                new ObjectCache(
                        connection,
                        RETAINED_COPIES,
                        copy -> ifReadable(copy, RetainedCopy.class, RetainedCopy::read));
        pods =
                node.map(name ->
                        new ObjectCache(
                                connection,
                                PODS,
                                Map.of("spec.nodeName", name),
                                NodeApi::reducePod,
                                NodeApi::isAcknowledged));
    }

    private static <T> Optional<Document> ifReadable(
            Document object, Class<T> type, Function<Document, T> reader) {
        try {
            var _ = object.decodeCached(type, reader);
            return Optional.of(object);
        } catch (DocumentException e) {
            LOG.warn(
                    "event=object-unreadable kind={} object={}/{} reason=\"{}\"",
                    type.getSimpleName(),
                    object.namespace(),
                    object.name(),
                    e.getMessage());
            return Optional.empty();
        }
    }

    static <T> List<T> listed(
            ObjectCache cache, String plural, Class<T> type, Function<Document, T> reader) {
        var objects = cache.objects();
        if (objects.isEmpty()) {
            throw new ReplicationException("the " + plural + " have not been listed yet");
        }
        return objects.get().stream().map(object -> object.decodeCached(type, reader)).toList();
    }

    @Override
    public List<VolumeGroup> listGroups() {
        return listed(groups, "VolumeGroups", VolumeGroup.class, VolumeGroup::read);
    }

    @Override
    public Optional<VolumeGroup> find(GroupName group) {
        return read(path(group))
                .map(KubernetesVolumeApi::parse)
                .filter(found -> found.spec().group().equals(group.toString()));
    }

    @Override
    public boolean updateStatus(
            GroupName group, Function<VolumeGroup, Optional<VolumeGroupStatus>> change) {
        for (int attempt = 1; ; attempt++) {
            Optional<Document> current = read(path(group));
            Optional<VolumeGroupStatus> status =
                    current.map(KubernetesVolumeApi::parse).flatMap(change);
            if (status.isEmpty()) {
                return false;
            }
            Document changed =
                    current.orElseThrow().edit(root -> root.set("status", Json.tree(status.get())));
            int conflict = attempt < MAX_CONFLICTS ? 409 : 0;
            if (send("PUT", path(group) + "/status", changed, conflict).isSuccess()) {
                return true;
            }
        }
    }

    @Override
    public Optional<Claim> claim(Namespace namespace, String name) {
        return get(new ResourceKey(ResourceType.VOLUME_CLAIMS, namespace, name))
                .map(claim ->
                        new Claim(
                                requestedSize(claim),
                                !claim.text("spec", "volumeName").isEmpty(),
                                ObjectFields.isTerminating(claim)));
    }

    private static Bytes requestedSize(Document claim) {
        return Bytes.parse(claim.text("spec", "resources", "requests", "storage"));
    }

    private void grow(ResourceKey key, Document claim, String size) {
        if (requestedSize(claim).compareTo(Bytes.parse(size)) >= 0) {
            return;
        }
        Document larger =
                claim.edit(
                        root -> root.withObject("/spec/resources/requests").put("storage", size));
        MemberApi.Response response = send("PUT", corePath(key, key.name()), larger, 403, 422);
        if (!response.isSuccess()) {
            LOG.warn(
                    "event=claim-not-grown claim=\"{}\" size={} reason=\"{}\"",
                    key,
                    size,
                    response.message());
        }
    }

    @Override
    public Optional<String> exec(ResourceKey pod, PodCommand command) {
        return PodExec.run(client, corePath(pod, pod.name()), command);
    }

    @Override
    public void ensureClaim(Namespace namespace, VolumeGroup.ClaimStorage storage) {
        var key = new ResourceKey(ResourceType.VOLUME_CLAIMS, namespace, storage.claim());
        Optional<Document> existing = get(key);
        if (existing.isPresent()) {
            grow(key, existing.get(), storage.size());
            return;
        }
        ObjectNode claim = ObjectSkeleton.of("v1", "PersistentVolumeClaim", key);
        claim.withObject("/metadata").set("labels", Json.tree(storage.labels()));
        create(key, Document.wrap(claim.set("spec", storage.toClaimSpec())));
    }

    @Override
    public List<RetainedCopy> listRetainedCopies() {
        return listed(retainedCopies, "RetainedCopies", RetainedCopy.class, RetainedCopy::read);
    }

    @Override
    public void createRetainedCopy(RetainedCopy copy) {
        send("POST", RETAINED_COPIES.path("", ""), copy.statusDocument(), 409);
    }

    @Override
    public void deleteRetainedCopy(String name) {
        send("DELETE", RETAINED_COPIES.path("", name), null, 404);
    }

    @Override
    public StorageApi storage() {
        return new KubernetesStorageApi(this);
    }

    @Override
    public Optional<Instant> nodeDownSince(String node) {
        Optional<Document> found = get(ResourceKey.of(ResourceType.NODES, node));
        if (found.isEmpty()
                || found.get()
                        .at("spec", "taints")
                        .findValuesAsText("key")
                        .contains("node.kubernetes.io/out-of-service")) {
            return Optional.of(NODE_GONE);
        }
        for (JsonNode condition : found.get().items("status", "conditions")) {
            if (condition.path("type").asText().equals("Ready")
                    && !condition.path("status").asText().equals("True")) {
                return Optional.of(Instant.parse(condition.path("lastTransitionTime").asText()));
            }
        }
        return Optional.empty();
    }

    @Override
    public void keepNode(boolean keep) {
        if (ownNode.isEmpty()) {
            return;
        }
        ResourceKey key = ResourceKey.of(ResourceType.NODES, ownNode.get());
        for (int attempt = 0; attempt < MAX_CONFLICTS; attempt++) {
            Optional<Document> patch = get(key).flatMap(node -> KeepNodePatch.of(node, keep));
            if (patch.isEmpty()
                    || send("PATCH", corePath(key, key.name()), patch.get(), 409).isSuccess()) {
                return;
            }
        }
        throw new ReplicationException("the Node " + key.name() + " keeps changing");
    }

    @Override
    public Optional<List<Document>> pods() {
        return pods.flatMap(ObjectCache::objects);
    }

    @Override
    public Optional<Document> get(ResourceKey key) {
        return read(corePath(key, key.name()));
    }

    @Override
    public void create(ResourceKey key, Document object) {
        send("POST", corePath(key, ""), object, 409);
    }

    @Override
    public void delete(ResourceKey key, String uid) {
        delete(corePath(key, key.name()), uid);
    }

    void delete(String path, String uid) {
        Document options =
                Document.empty().edit(root -> root.withObject("/preconditions").put("uid", uid));
        send("DELETE", path, options, 404, 409);
    }

    Optional<Document> read(String path) {
        return Optional.of(send("GET", path, null, 404))
                .filter(MemberApi.Response::isSuccess)
                .map(MemberApi.Response::body);
    }

    /** Lists a collection page by page, and fails if it is larger than {@code maxBytes}. */
    List<Document> list(
            ApiCatalog.Resource resource,
            Namespace namespace,
            String labelSelector,
            int pageSize,
            long maxBytes) {
        String query =
                "%s?limit=%d&labelSelector=%s&continue="
                        .formatted(
                                resource.path(namespace.name(), ""),
                                pageSize,
                                URLEncoder.encode(labelSelector, StandardCharsets.UTF_8));
        List<Document> objects = new ArrayList<>();
        long bytes = 0;
        String next = "";
        do {
            Document page =
                    read(query + URLEncoder.encode(next, StandardCharsets.UTF_8))
                            .orElseGet(Document::empty);
            bytes += page.treeBytes();
            if (bytes > maxBytes) {
                throw new ReplicationException(
                        "there are too many " + resource.type() + " to list");
            }
            for (JsonNode item : page.items("items")) {
                objects.add(Document.copyOf((ObjectNode) item));
            }
            next = page.text("metadata", "continue");
        } while (!next.isEmpty());
        return objects;
    }

    /** Returns a successful response, or one with an expected error code. */
    MemberApi.Response send(
            String method, String path, @Nullable Document body, Integer... expected) {
        String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
        try {
            MemberApi.Response response = api.send(method, path, body == null ? null : type, body);
            if (!response.isSuccess() && !List.of(expected).contains(response.code())) {
                throw new ReplicationException(
                        method + " " + path + " failed: " + response.message());
            }
            return response;
        } catch (MemberException e) {
            throw new ReplicationException(method + " " + path + " failed", e);
        }
    }

    private static VolumeGroup parse(Document group) {
        try {
            return VolumeGroup.read(group);
        } catch (DocumentException e) {
            throw new ReplicationException("VolumeGroup " + group.name() + " is unreadable", e);
        }
    }

    private static String path(GroupName group) {
        return GROUPS.path(group.namespace().name(), VolumeGroup.objectName(group));
    }

    private static String corePath(ResourceKey key, String name) {
        return new ApiCatalog.Resource(key.type(), "v1", "", true)
                .path(key.namespace().name(), name);
    }

    @Override
    public void close() {
        groups.close();
        retainedCopies.close();
        pods.ifPresent(ObjectCache::close);
    }
}
