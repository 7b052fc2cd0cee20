package dev.portolan.replication.controller;

import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberPort;
import dev.portolan.model.cluster.RemovalCause;
import dev.portolan.model.cluster.TemplateRef;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.volume.BackupCredentials;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.view.ApplicationViewReader;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Deletes the VolumeGroups that were left on members which were unreachable when their application
 * was deleted or scaled down. Only a released grant justifies that: a missing application alone
 * does not, because a control cluster that was restored from a backup may lack it.
 */
final class ReleasedGroupSweeper implements Reconciler<ResourceKey> {
    private static final Logger LOG = LoggerFactory.getLogger(ReleasedGroupSweeper.class);

    private final ReplicationControllers.Ports ports;
    private final MemberPort members;
    private final Duration readyFor;
    private final Duration interval;
    private final Term term;

    /**
     * @param readyFor the time for which a member must have been ready. A former primary needs it
     *     to lose its copy of the workload, which would start on stale volumes without the fence.
     */
    ReleasedGroupSweeper(
            ReplicationControllers.Ports ports, Duration readyFor, Duration interval, Term term) {
        this.ports = ports;
        members = ports.members();
        this.readyFor = readyFor;
        this.interval = interval;
        this.term = term;
    }

    @Override
    public List<ResourceType> types() {
        return List.of(ResourceType.MEMBER_CLUSTERS);
    }

    @Override
    public void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
        enqueue.accept(event.object().key());
    }

    @Override
    public ReconcileResult reconcile(ResourceKey key) {
        Optional<MemberCluster> member = ports.member(key);
        if (member.isEmpty() || member.get().lacksApi(VolumeGroup.API)) {
            return ReconcileResult.DONE;
        }
        if (member.get().hasBeenReadyFor(readyFor, ports.clock().instant())
                && members.isConnected(member.get().name())
                && members.mayHave(
                        member.get().name(), ResourceType.VOLUME_GROUPS, this::isReleased)) {
            sweep(member.get().name());
        }
        return ReconcileResult.after(interval);
    }

    private void sweep(ClusterName member) {
        for (Document object :
                members.list(member, ResourceType.VOLUME_GROUPS, Namespace.NONE, Map.of())) {
            if (isReleased(object)) {
                GroupName group = GroupName.parse(object.text("spec", "group"));
                RemovalCause cause =
                        RemovalCause.Reason.ProtectionEnded.of(
                                TemplateRef.of(ResourceType.VOLUME_GROUPS, object));
                if (object.has("spec", "backup")) {
                    members.delete(member, BackupCredentials.secretKey(group), cause, term);
                }
                members.delete(member, ApplicationViewReader.volumeGroupKey(group), cause, term);
                LOG.info("event=volume-group-swept member={} group={}", member, group);
            }
        }
    }

    private boolean isReleased(Document object) {
        VolumeGroup.Spec spec = VolumeGroup.read(object).spec();
        GroupName group = GroupName.parse(spec.group());
        var application =
                new ResourceKey(
                        ResourceType.PROTECTED_APPLICATIONS,
                        group.namespace(),
                        group.application());
        return (group.belongsToFurtherPod() || ports.get(application).isEmpty())
                && ports.epochs()
                        .current(group)
                        .filter(Grant::isReleased)
                        .filter(grant -> spec.epoch().compareTo(grant.epoch()) < 0)
                        .isPresent();
    }
}
