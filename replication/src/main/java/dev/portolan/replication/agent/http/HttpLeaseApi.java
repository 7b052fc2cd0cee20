package dev.portolan.replication.agent.http;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.agent.LeaseApi;
import dev.portolan.replication.lease.VolumeLease;

import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The HTTPS implementation of {@link LeaseApi}. A renewal is an update with the last known
 * resourceVersion, so it conflicts if the leader has overwritten the Lease.
 */
public final class HttpLeaseApi implements LeaseApi, AutoCloseable {
    private final JsonHttpClient http;
    private final InstantSource clock;

    /** The last version of each Lease, so that a renewal preserves fields set by other clients. */
    private final Map<GroupName, Document> lastSeen = new ConcurrentHashMap<>();

    public HttpLeaseApi(ApiEndpoint control, InstantSource clock) {
        http = new JsonHttpClient(control);
        this.clock = clock;
    }

    @Override
    public Optional<VersionedLease> find(GroupName group) {
        JsonHttpClient.Response response = http.get(path(group));
        if (response.statusCode() == 404) {
            return Optional.empty();
        }
        HttpMemberVolumeApi.requireSuccess("read the lease of " + group, response);
        return Optional.of(parseAndCache(group, response.body()));
    }

    @Override
    public Optional<VersionedLease> renew(VersionedLease current, VolumeLease lease) {
        Document object =
                lease.mergeInto(
                                lastSeen.getOrDefault(
                                        lease.group(), lease.toDocument(clock.instant())),
                                clock.instant())
                        .edit(root ->
                                root.withObject("/metadata")
                                        .put("resourceVersion", current.resourceVersion()));
        JsonHttpClient.Response response =
                http.send("PUT", path(lease.group()), Optional.of(object));
        if (response.statusCode() == 409 || response.statusCode() == 404) {
            return Optional.empty();
        }
        HttpMemberVolumeApi.requireSuccess("renew the lease of " + lease.group(), response);
        return Optional.of(parseAndCache(lease.group(), response.body()));
    }

    private VersionedLease parseAndCache(GroupName group, Document object) {
        try {
            VersionedLease parsed =
                    new VersionedLease(
                            VolumeLease.read(object), object.text("metadata", "resourceVersion"));
            lastSeen.put(group, object);
            return parsed;
        } catch (DocumentException e) {
            throw new ReplicationException("the lease of " + group + " is unreadable", e);
        }
    }

    private static String path(GroupName group) {
        ResourceKey key = VolumeGroup.leaseKey(group);
        return "/apis/coordination.k8s.io/v1/namespaces/"
                + key.namespace()
                + "/leases/"
                + key.name();
    }

    @Override
    public void close() {
        http.close();
    }
}
