package dev.portolan.replication.kubernetes;

import dev.portolan.members.connect.ApiCatalog;
import dev.portolan.members.connect.MemberApi;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.replication.csi.SnapshotApi;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The volume agent's client for the objects of CSI snapshots. Thread-safe. */
public final class KubernetesSnapshotApi implements SnapshotApi {
    private static final int PAGE_SIZE = 50;
    private static final long MAX_LIST_BYTES = 32 << 20;

    private final KubernetesVolumeApi api;

    /** The served version of group snapshots. Each list of them discovers it again. */
    private volatile String groupSnapshotVersion = "v1";

    public KubernetesSnapshotApi(KubernetesVolumeApi api) {
        this.api = api;
    }

    @Override
    public Optional<Document> get(ResourceKey key) {
        return api.read(path(key));
    }

    @Override
    public List<Document> list(ResourceType type, Namespace namespace, String labelSelector) {
        if (type.group().equals(GROUP_SNAPSHOTS.group()) && !discoverGroupSnapshots()) {
            return List.of();
        }
        return api.list(resource(type), namespace, labelSelector, PAGE_SIZE, MAX_LIST_BYTES);
    }

    /**
     * The fields in use are equal in these versions. In v1alpha1, the members are found otherwise.
     */
    private boolean discoverGroupSnapshots() {
        List<String> served =
                api.read("apis/" + GROUP_SNAPSHOTS.group())
                        .map(group -> group.at("versions").findValuesAsText("version"))
                        .orElse(List.of());
        Optional<String> version =
                Stream.of("v1", "v1beta2", "v1beta1").filter(served::contains).findFirst();
        version.ifPresent(found -> groupSnapshotVersion = found);
        return version.isPresent();
    }

    @Override
    public Document create(ResourceKey key, Document object) {
        ApiCatalog.Resource resource = resource(key.type());
        MemberApi.Response created =
                api.send(
                        "POST",
                        resource.path(key.namespace().name(), ""),
                        object.edit(root -> root.put("apiVersion", resource.apiVersion())));
        return created.body();
    }

    @Override
    public void patch(ResourceKey key, Document patch) {
        api.send("PATCH", path(key), patch);
    }

    @Override
    public void delete(ResourceKey key, String uid) {
        api.delete(path(key), uid);
    }

    private String path(ResourceKey key) {
        return resource(key.type()).path(key.namespace().name(), key.name());
    }

    private ApiCatalog.Resource resource(ResourceType type) {
        String version =
                type.group().equals(GROUP_SNAPSHOTS.group())
                        ? groupSnapshotVersion
                        : type.equals(ResourceType.VOLUME_GROUPS) ? "v1alpha1" : "v1";
        return new ApiCatalog.Resource(type, version, "", true);
    }
}
