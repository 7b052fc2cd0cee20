package dev.portolan.replication.controller;

import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.cluster.FederationKey;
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
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.EpochStore;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GrantCause;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.GroupReport;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.ProtectedWorkloads;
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
        if (!ControlState.in(ports.store()).isPaused()) {
            GroupReport.in(ports.members(), List.of(name))
                    .filter(this::isRolledBack)
                    .forEach(this::release);
        }
        if (member.get().hasBeenReadyFor(readyFor, ports.clock().instant())
                && ports.members().isConnected(name)
                && ports.members().mayHave(name, ResourceType.VOLUME_GROUPS, this::isReleased)) {
            sweep(name);
        }
        return ReconcileResult.after(interval);
    }

    /**
     * Returns true for the group of a pod that the workload lacks, and that only a lost state may
     * have protected.
     */
    private boolean isRolledBack(GroupReport report) {
        return report.name().belongsToFurtherPod()
                && ports.get(VolumeGroup.leaseKey(report.name())).isEmpty()
                && report.isSignedBy(FederationKey.in(ports.store()))
                && ports.get(report.application())
                        .flatMap(stored ->
                                ProtectedWorkloads.in(ports.store())
                                        .find(ProtectedApplication.read(stored.content())))
                        .map(workload -> workload.at("spec", "replicas").asInt(1))
                        .filter(replicas -> replicas > 0 && replicas <= report.name().podIndex())
                        .isPresent();
    }

    /** Records the end of the group in an epoch above the member's, unless the log protects it. */
    private void release(GroupReport report) {
        Optional<Grant> grant = ports.epochs().current(report.name());
        if (!grant.map(Grant::isReleased).orElse(true)) {
            return;
        }
        ClusterName primary = report.group().spec().primary().orElse(report.member());
        var cause = new GrantCause.Release("a restore has scaled the workload down");
        Epoch epoch = grant.map(Grant::epoch).orElse(Epoch.NONE);
        while (epoch.compareTo(report.epoch()) <= 0
                && ports.epochs().raise(report.name(), epoch, primary, Generation.NONE, cause, term)
                        instanceof EpochStore.Raised) {
            epoch = epoch.next();
        }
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
