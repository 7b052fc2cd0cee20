package dev.portolan.replication.kubernetes;

import dev.portolan.members.connect.ApiCatalog;
import dev.portolan.members.connect.MemberApi;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.informer.ObjectCache;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.VolumeDrill;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.agent.DrillRestorer;

import java.util.List;
import java.util.Optional;

/** The volume agent's client for the VolumeDrills of its member. Thread-safe. */
public final class KubernetesDrillApi implements DrillRestorer.Api, AutoCloseable {
    private static final ApiCatalog.Resource DRILLS =
            new ApiCatalog.Resource(ResourceType.VOLUME_DRILLS, "v1alpha1", VolumeDrill.KIND, true);

    private final MemberApi api;
    private final ObjectCache drills;

    /** Starts the informer in the background. */
    public KubernetesDrillApi(MemberConnection connection) {
        api = connection.api();
        drills = new ObjectCache(connection, DRILLS, Optional::of);
    }

    @Override
    public List<VolumeDrill> list() {
        return drills
                .objects()
                .orElseThrow(
                        () -> new ReplicationException("the VolumeDrills have not been listed yet"))
                .stream()
                .map(drill -> drill.decodeCached(VolumeDrill.class, VolumeDrill::read))
                .toList();
    }

    @Override
    public void report(VolumeDrill drill, String group, VolumeDrill.Restore outcome) {
        String path = DRILLS.path(drill.namespace().name(), drill.name()) + "/status";
        Document patch =
                Document.empty()
                        .edit(root ->
                                root.withObject("/status/groups").set(group, Json.tree(outcome)));
        try {
            MemberApi.Response response =
                    api.send("PATCH", path, "application/merge-patch+json", patch);
            if (!response.isSuccess() && response.code() != 404) {
                throw new ReplicationException("PATCH " + path + " failed: " + response.message());
            }
        } catch (MemberException e) {
            throw new ReplicationException("PATCH " + path + " failed", e);
        }
    }

    @Override
    public void close() {
        drills.close();
    }
}
