package dev.portolan.replication.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.connect.ApiCatalog;
import dev.portolan.members.connect.MemberApi;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.replication.csiaddons.StorageApi;
import dev.portolan.replication.csiaddons.StorageKind;

import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The storage objects in the API server of a volume agent's member. Thread-safe. */
record KubernetesStorageApi(KubernetesVolumeApi api) implements StorageApi {
    private static final int PAGE_SIZE = 500;

    @Override
    public Optional<Document> get(StorageKind kind, Namespace namespace, String name) {
        return api.read(path(kind, namespace, name));
    }

    @Override
    public List<Document> list(StorageKind kind, String labelSelector) {
        List<Document> objects = new ArrayList<>();
        String next = "";
        do {
            Document page =
                    api.read(
                                    "%s?limit=%d&labelSelector=%s&continue=%s"
                                            .formatted(
                                                    path(kind, Namespace.NONE, ""),
                                                    PAGE_SIZE,
                                                    URLEncoder.encode(labelSelector, UTF_8),
                                                    URLEncoder.encode(next, UTF_8)))
                            .orElse(Document.empty());
            page.items("items").forEach(item -> objects.add(Document.wrap((ObjectNode) item)));
            next = page.text("metadata", "continue");
        } while (!next.isEmpty());
        return objects;
    }

    @Override
    public Document save(StorageKind kind, Document object) {
        MemberApi.Response response =
                object.has("metadata", "resourceVersion")
                        ? api.send("PUT", path(kind, object.namespace(), object.name()), object)
                        : api.send("POST", path(kind, object.namespace(), ""), object);
        return response.body();
    }

    @Override
    public Document saveStatus(StorageKind kind, Document object) {
        return api.send("PUT", path(kind, object.namespace(), object.name()) + "/status", object)
                .body();
    }

    private static String path(StorageKind kind, Namespace namespace, String name) {
        return new ApiCatalog.Resource(kind.type(), kind.version(), kind.name(), true)
                .path(namespace.name(), name);
    }
}
