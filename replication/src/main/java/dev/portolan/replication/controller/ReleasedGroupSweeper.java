package dev.portolan.replication.controller;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.cluster.MemberPort;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.volume.EpochStore;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.view.ApplicationViewReader;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/**
 * Deletes the VolumeGroups that were left on members which were unreachable when their application
 * was deleted or scaled down. Only a released grant justifies that: a missing application alone
 * does not, because a control cluster that was restored from a backup may lack it.
 */
final class ReleasedGroupSweeper {
    private static final Logger LOG = LoggerFactory.getLogger(ReleasedGroupSweeper.class);

    private final ResourceStore store;
    private final MemberPort members;
    private final EpochStore epochs;
    private final Duration readyFor;

    /**
     * @param readyFor the time for which a member must have been ready. A former primary needs it
     *     to lose its copy of the workload, which would start on stale volumes without the fence.
     */
    ReleasedGroupSweeper(
            ResourceStore store, MemberPort members, EpochStore epochs, Duration readyFor) {
        this.store = store;
        this.members = members;
        this.epochs = epochs;
        this.readyFor = readyFor;
    }

    /** Sweeps all members, one after another. A failure waits for the next sweep. */
    void sweep(Term term, Instant now) {
        for (StoredObject stored :
                store.list(ResourceType.MEMBER_CLUSTERS, Namespace.NONE, ReadConsistency.LOCAL)
                        .items()) {
            try {
                MemberCluster member = MemberCluster.read(stored.content());
                if (!member.lacksApi(VolumeGroup.API) && member.hasBeenReadyFor(readyFor, now)) {
                    sweep(member.name(), term);
                }
            } catch (MemberException
                    | StoreException
                    | DocumentException
                    | IllegalArgumentException e) {
                LOG.info(
                        "event=sweep-failed member={} reason=\"{}\"",
                        stored.key().name(),
                        e.getMessage());
            }
        }
    }

    private void sweep(ClusterName member, Term term) {
        for (Document object :
                members.list(member, ResourceType.VOLUME_GROUPS, Namespace.NONE, Map.of())) {
            VolumeGroup.Spec spec = VolumeGroup.read(object).spec();
            GroupName group = GroupName.parse(spec.group());
            var application =
                    new ResourceKey(
                            ResourceType.PROTECTED_APPLICATIONS,
                            group.namespace(),
                            group.application());
            if ((group.belongsToFurtherPod()
                            || store.get(application, ReadConsistency.LOCAL).isEmpty())
                    && epochs.current(group)
                            .filter(Grant::isReleased)
                            .filter(grant -> spec.epoch().compareTo(grant.epoch()) < 0)
                            .isPresent()) {
                members.delete(member, ApplicationViewReader.volumeGroupKey(group), term);
                LOG.info("event=volume-group-swept member={} group={}", member, group);
            }
        }
    }
}
