package dev.portolan.replication.controller;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Maps;
import com.google.common.collect.Table;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.volume.ProtectedApplication;

import java.util.Collection;
import java.util.List;

/** The applications that wait for a change, and the changes that concern each. Thread-safe. */
final class RestingApplications {
    static final List<ResourceType> TYPES =
            List.of(
                    ResourceType.PROTECTED_APPLICATIONS,
                    ResourceType.RECOVERY_OPERATIONS,
                    ResourceType.REPLICATION_POLICIES,
                    ResourceType.BACKUP_LOCATIONS,
                    ResourceType.MEMBER_CLUSTERS,
                    ResourceType.PLACEMENTS,
                    ResourceType.VOLUME_CLAIMS);

    /** The key of each application's Placement. */
    private final Table<Namespace, ResourceKey, ResourceKey> placements = HashBasedTable.create();

    synchronized void add(ResourceKey key, ProtectedApplication application) {
        placements.put(key.namespace(), key, Placement.key(application.workloadRef()));
    }

    synchronized void remove(ResourceKey key) {
        placements.remove(key.namespace(), key);
    }

    /** Returns the applications to which a VolumeGroup's name may belong. */
    synchronized List<ResourceKey> ownersOf(ResourceKey volumeGroup) {
        return placements.row(volumeGroup.namespace()).keySet().stream()
                .filter(key -> volumeGroup.name().startsWith(key.name() + "-"))
                .toList();
    }

    /** Returns the applications that a change of one of the {@link #TYPES} concerns. */
    synchronized List<ResourceKey> affectedBy(WatchEvent event) {
        ResourceKey changed = event.object().key();
        ResourceType type = changed.type();
        Collection<ResourceKey> candidates;
        if (changed.namespace().isNone()) {
            candidates = placements.columnKeySet();
        } else if (type.equals(ResourceType.PLACEMENTS)) {
            candidates =
                    Maps.filterValues(placements.row(changed.namespace()), changed::equals)
                            .keySet();
        } else if (type.equals(ResourceType.PROTECTED_APPLICATIONS)) {
            candidates =
                    Maps.filterKeys(placements.row(changed.namespace()), changed::equals).keySet();
        } else {
            candidates = placements.row(changed.namespace()).keySet();
        }
        return !candidates.isEmpty() && matters(event) ? List.copyOf(candidates) : List.of();
    }

    /** Of all statuses, only the readiness of a member, a bucket or the pods is urgent. */
    private static boolean matters(WatchEvent event) {
        return event.changes(object ->
                List.of(object.at("spec"), object.at("metadata"), object.at("status", "accepted")))
                || (event.object().key().type().equals(ResourceType.MEMBER_CLUSTERS)
                        && event.changes(member -> MemberCluster.read(member).isReady()))
                || (event.object().key().type().equals(ResourceType.PLACEMENTS)
                        && event.changes(RestingApplications::hasReadyPods));
    }

    private static List<Boolean> hasReadyPods(Document placement) {
        return Placement.read(placement).status().clusters().stream()
                .map(report -> report.ready() > 0)
                .toList();
    }
}
