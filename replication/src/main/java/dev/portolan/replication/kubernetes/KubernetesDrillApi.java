package dev.portolan.replication.kubernetes;

import dev.portolan.members.connect.ApiCatalog;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.informer.ObjectCache;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.VolumeDrill;
import dev.portolan.replication.agent.DrillRestorer;

import java.util.List;
import java.util.Optional;

/** The volume agent's client for the VolumeDrills of its member. Thread-safe. */
public final class KubernetesDrillApi implements DrillRestorer.Api, AutoCloseable {
    private static final ApiCatalog.Resource DRILLS =
            new ApiCatalog.Resource(ResourceType.VOLUME_DRILLS, "v1alpha1", VolumeDrill.KIND, true);

    private final KubernetesVolumeApi api;
    private final ObjectCache drills;

    /** Starts the informer in the background. */
    public KubernetesDrillApi(MemberConnection connection, KubernetesVolumeApi api) {
        this.api = api;
        drills = new ObjectCache(connection, DRILLS, Optional::of);
    }

    @Override
    public List<VolumeDrill> list() {
        return KubernetesVolumeApi.listed(
                drills, "VolumeDrills", VolumeDrill.class, VolumeDrill::read);
    }

    @Override
    public void report(VolumeDrill drill, String group, VolumeDrill.Restore outcome) {
        String path = DRILLS.path(drill.namespace().name(), drill.name()) + "/status";
        Document patch =
                Document.empty()
                        .edit(root ->
                                root.withObject("/status/groups").set(group, Json.tree(outcome)));
        api.send("PATCH", path, patch, 404);
    }

    @Override
    public void close() {
        drills.close();
    }
}
