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

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Deletes the VolumeGroups that were left on members which were unreachable when their application
 * was deleted or scaled down. Only a released grant justifies that: a missing application alone
 * does not, because a control cluster that was restored from a backup may lack it.
 *
 * @param readyFor the time for which a member must have been ready. A former primary needs it to
 *     lose its copy of the workload, which would start on stale volumes without the fence.
 */
record ReleasedGroupSweeper(
        ReplicationControllers.Ports ports, Duration readyFor, Duration interval, Term term)
        implements Reconciler<ResourceKey> {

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
        ClusterName name = member.get().name();
        if (member.get().hasBeenReadyFor(readyFor, ports.clock().instant())
                && ports.members().isConnected(name)
                && ports.members().mayHave(name, ResourceType.VOLUME_GROUPS, this::isReleased)) {
            sweep(name);
        }
        return ReconcileResult.after(interval);
    }

    private void sweep(ClusterName member) {
        MemberPort members = ports.members();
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
