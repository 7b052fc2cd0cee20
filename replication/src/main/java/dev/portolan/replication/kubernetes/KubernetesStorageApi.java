package dev.portolan.replication.kubernetes;

import dev.portolan.members.connect.ApiCatalog;
import dev.portolan.members.connect.MemberApi;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.replication.csiaddons.StorageApi;
import dev.portolan.replication.csiaddons.StorageKind;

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
        return api.list(resource(kind), Namespace.NONE, labelSelector, PAGE_SIZE, Long.MAX_VALUE);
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

    @Override
    public void deleteClaim(Document claim) {
        api.delete(
                path(StorageKind.PersistentVolumeClaim, claim.namespace(), claim.name()),
                claim.uid());
    }

    private static String path(StorageKind kind, Namespace namespace, String name) {
        return resource(kind).path(namespace.name(), name);
    }

    private static ApiCatalog.Resource resource(StorageKind kind) {
        return new ApiCatalog.Resource(kind.type(), kind.version(), kind.name(), true);
    }
}
