package dev.portolan.replication.agent.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.agent.MemberVolumeApi;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The HTTPS implementation of {@link MemberVolumeApi}. */
public final class HttpMemberVolumeApi implements MemberVolumeApi, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HttpMemberVolumeApi.class);
    private static final String API_PREFIX = "/apis/portolan.dev/v1alpha1";
    private final JsonHttpClient http;

    public HttpMemberVolumeApi(ApiEndpoint member) {
        http = new JsonHttpClient(member);
    }

    @Override
    public List<VolumeGroup> listGroups() {
        JsonHttpClient.Response response = http.get(API_PREFIX + "/volumegroups");
        requireSuccess("read the volume groups", response);
        List<VolumeGroup> groups = new ArrayList<>();
        for (JsonNode item : response.body().items("items")) {
            try {
                groups.add(VolumeGroup.read(Document.copyOf((ObjectNode) item)));
            } catch (DocumentException e) {
                LOG.warn("event=volume-group-unreadable reason=\"{}\"", e.getMessage());
            }
        }
        return groups;
    }

    @Override
    public Optional<VolumeGroup> find(GroupName group) {
        String path =
                API_PREFIX
                        + "/namespaces/"
                        + group.namespace()
                        + "/volumegroups/"
                        + VolumeGroup.objectName(group);
        JsonHttpClient.Response response = http.get(path);
        if (response.statusCode() == 404) {
            return Optional.empty();
        }
        requireSuccess("read " + path, response);
        return Optional.of(VolumeGroup.read(response.body()));
    }

    @Override
    public void writeStatus(VolumeGroup group, VolumeGroup.Status status) {
        String path =
                API_PREFIX + "/namespaces/" + group.namespace() + "/volumegroups/" + group.name();
        JsonHttpClient.Response current = http.get(path);
        requireSuccess("read " + path, current);
        Document changed = current.body().edit(root -> root.set("status", Json.tree(status)));
        requireSuccess(
                "write the status of " + path,
                http.send("PUT", path + "/status", Optional.of(changed)));
    }

    @Override
    public void ensureClaim(Namespace namespace, VolumeGroup.ClaimStorage storage) {
        String claimsPath = "/api/v1/namespaces/" + namespace + "/persistentvolumeclaims";
        JsonHttpClient.Response current = http.get(claimsPath + "/" + storage.claim());
        if (current.isSuccess()) {
            return;
        }
        if (current.statusCode() != 404) {
            requireSuccess("read claim " + storage.claim(), current);
        }
        JsonHttpClient.Response created =
                http.send("POST", claimsPath, Optional.of(claimManifest(namespace, storage)));
        if (created.statusCode() != 409) {
            requireSuccess("create claim " + storage.claim(), created);
        }
    }

    private static Document claimManifest(Namespace namespace, VolumeGroup.ClaimStorage storage) {
        ObjectNode claim =
                Json.mapper()
                        .createObjectNode()
                        .put("apiVersion", "v1")
                        .put("kind", "PersistentVolumeClaim");
        ObjectNode metadata = claim.putObject("metadata");
        metadata.put("namespace", namespace.name()).put("name", storage.claim());
        storage.labels().forEach(metadata.putObject("labels")::put);
        ObjectNode spec = claim.putObject("spec");
        ArrayNode modes = spec.putArray("accessModes");
        storage.accessModes().forEach(modes::add);
        spec.putObject("resources").putObject("requests").put("storage", storage.size());
        if (!storage.storageClass().isEmpty()) {
            spec.put("storageClassName", storage.storageClass());
        }
        return Document.wrap(claim);
    }

    static void requireSuccess(String operation, JsonHttpClient.Response response) {
        if (!response.isSuccess()) {
            throw new ReplicationException("cannot " + operation + ": " + response.errorMessage());
        }
    }

    @Override
    public void close() {
        http.close();
    }
}
