package dev.portolan.replication.controller;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Comparators;

import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.cluster.ControlState.Blocker;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.control.Term;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.volume.ExternalStorage;
import dev.portolan.model.volume.LeaseTerms;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.ReportedPrimary;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroupStatus;
import dev.portolan.replication.lifecycle.StaleVolumeCheck;
import dev.portolan.replication.recovery.ProtectionPhase;
import dev.portolan.replication.view.ApplicationViewReader;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Stands in for the {@link ReplicationController} while the control cluster is stale. It grants
 * nothing. It copies the members' primaries into the status, so that placement follows them, and
 * votes on their leases where that is safe. The key is an application, which the state may lack.
 */
record StaleProtection(ReplicationControllers.Ports ports, Duration interval, Term term)
        implements Reconciler<ResourceKey> {
    @Override
    public List<ResourceType> types() {
        return List.of(ResourceType.CONTROL_STATES, ResourceType.PROTECTED_APPLICATIONS);
    }

    @Override
    public void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
        if (!ControlState.in(ports.store()).isStale()) {
            return;
        }
        if (event.object().key().equals(ControlState.KEY)) {
            keysOf(ResourceType.PROTECTED_APPLICATIONS).forEach(enqueue);
            primariesIn(Namespace.NONE).map(ReportedPrimary::application).forEach(enqueue);
        } else {
            enqueue.accept(event.object().key());
        }
    }

    @Override
    public ReconcileResult reconcile(ResourceKey key) {
        ControlState control = ControlState.in(ports.store());
        if (!control.isStale()) {
            return ReconcileResult.DONE;
        }
        failPendingOperations(key);
        List<ReportedPrimary> primaries =
                primariesIn(key.namespace())
                        .filter(primary -> primary.application().equals(key))
                        .toList();
        List<String> obstacles = new ArrayList<>();
        for (ReportedPrimary primary : primaries) {
            long request = primary.group().status().lease().request();
            if (request != 0 && request != primary.group().spec().renewed()) {
                vote(primary, control).ifPresent(obstacles::add);
            }
        }
        if (primaries.isEmpty()) {
            obstacles.add("no member that answers is its primary");
        }
        ports.get(key)
                .ifPresent(stored -> {
                    ProtectedApplication application = ProtectedApplication.read(stored.content());
                    ProtectedApplication.Status status =
                            statusOf(application, primaries, obstacles);
                    if (!status.equals(application.status())) {
                        ports.update(stored, root -> root.set("status", Json.tree(status)));
                    }
                });
        return ReconcileResult.after(interval);
    }

    /**
     * Grants a primary's request, or returns the reason not to. Another control cluster may fail
     * over at any time, but must seal witnesses and then wait for one lease. So a vote is safe if
     * too few of them can have been sealed before the request. The members are therefore read after
     * it.
     */
    private Optional<String> vote(ReportedPrimary primary, ControlState control) {
        if (control.status()
                .preview()
                .filter(preview -> !mayHaveLeader(primary.member(), preview.blockers()))
                .isEmpty()) {
            return Optional.of("another control cluster may be alive");
        }
        VolumeGroup.Spec spec = primary.group().spec();
        VolumeGroupStatus status = primary.group().status();
        LeaseTerms terms =
                spec.lease()
                        .filter(found ->
                                found.version() == status.lease().version()
                                        && spec.epoch().equals(status.epochSeen()))
                        .orElse(null);
        if (terms == null
                || ports.epochs()
                        .current(primary.name())
                        .filter(grant -> grant.epoch().compareTo(spec.epoch()) > 0)
                        .isPresent()) {
            return Optional.of("a change of its primary or its lease has begun");
        }
        ResourceKey key = ApplicationViewReader.volumeGroupKey(primary.name());
        List<ClusterName> unsure = new ArrayList<>();
        // Without witnesses, any member may have taken over.
        for (ClusterName other :
                terms.witnesses().isEmpty()
                        ? members()
                        : terms.witnesses().stream().map(VolumeGroup.Target::member).toList()) {
            try {
                Optional<VolumeGroup> found =
                        ports.members().get(other, key).map(VolumeGroup::read);
                if (found.filter(
                                group ->
                                        Comparators.max(
                                                                group.spec().epoch(),
                                                                group.status().epochSeen())
                                                        .compareTo(spec.epoch())
                                                > 0)
                        .isPresent()) {
                    return Optional.of(other + " knows a later epoch");
                }
                if (found.isEmpty() && !terms.witnesses().isEmpty()) {
                    unsure.add(other);
                }
            } catch (MemberException _) {
                unsure.add(other);
            }
        }
        if (unsure.size() >= Math.max(1, terms.sealsNeeded())) {
            return Optional.of(
                    MessageText.list(unsure)
                            + " cannot confirm that no other member has taken over");
        }
        ObjectNode object =
                ObjectSkeleton.of(ResourceType.PORTOLAN_GROUP + "/v1alpha1", VolumeGroup.KIND, key);
        object.set("spec", Json.tree(spec.withRenewed(status.lease().request())));
        ports.members().apply(primary.member(), Document.wrap(object), term);
        return Optional.empty();
    }

    /** Members can forge their leases, so the others count only if the primary's is unknown. */
    private static boolean mayHaveLeader(ClusterName primary, List<Blocker> blockers) {
        boolean isUnknown =
                blockers.contains(new Blocker(primary, Blocker.Reason.Silent, ""))
                        || blockers.contains(new Blocker(primary, Blocker.Reason.NoLease, ""));
        return blockers.stream()
                .filter(blocker -> isUnknown || blocker.member().equals(primary))
                .map(Blocker::reason)
                .anyMatch(
                        Set.of(Blocker.Reason.OtherLeader, Blocker.Reason.LeaseNotExpired)
                                ::contains);
    }

    /**
     * The lost state may have run them. A second Restore would discard the writes since the first.
     */
    private void failPendingOperations(ResourceKey application) {
        for (StoredObject stored :
                ports.store()
                        .list(
                                ResourceType.RECOVERY_OPERATIONS,
                                application.namespace(),
                                ReadConsistency.LOCAL)
                        .items()) {
            ObjectFields.tryRead(stored.content(), RecoveryOperation::read)
                    .filter(operation ->
                            operation.applicationKey().equals(application)
                                    && operation.status().phase()
                                            == RecoveryOperation.Phase.Pending)
                    .map(operation ->
                            operation
                                    .status()
                                    .failed(
                                            "ControlRestored",
                                            "the control cluster's state was rolled back, so this"
                                                + " may have run already; request it again if you"
                                                + " still want it",
                                            ports.clock().instant()))
                    .ifPresent(status ->
                            ports.update(stored, root -> root.set("status", Json.tree(status))));
        }
    }

    private ProtectedApplication.Status statusOf(
            ProtectedApplication application,
            List<ReportedPrimary> primaries,
            List<String> obstacles) {
        ProtectedApplication.Status status = application.status();
        List<Condition> conditions = status.conditions();
        Instant now = ports.clock().instant();
        for (ReportedPrimary primary : primaries) {
            if (primary.isNewsTo(status)) {
                // The lost state may have had a reason to leave the preferred member.
                status =
                        status.withPrimary(Optional.of(primary.member()))
                                .withEpoch(primary.group().spec().epoch())
                                .withTarget(Optional.empty())
                                .withPrimaryClusterId(
                                        ports.member(MemberCluster.key(primary.member()))
                                                .map(member -> member.status().clusterId())
                                                .orElse(""))
                                .withRecoveries(
                                        Optional.empty(),
                                        status.lastRecovery(),
                                        application
                                                .spec()
                                                .preferredMember()
                                                .filter(preferred ->
                                                        !preferred.equals(primary.member())));
                if (primary.group().spec().mover().externalStorage().isPresent()) {
                    conditions =
                            Condition.of(
                                            ExternalStorage.SUSPENDED,
                                            false,
                                            "OnPrimary",
                                            "the workload may run on the primary",
                                            now)
                                    .mergeInto(conditions);
                }
            }
        }
        String reason =
                obstacles.isEmpty()
                        ? "the control cluster is paused, so nothing fails over"
                        : "waits for the paused control cluster, which does not renew its lease: "
                                + obstacles.getFirst();
        conditions =
                Condition.of(
                                "Protected",
                                false,
                                obstacles.isEmpty()
                                        ? "ControlPaused"
                                        : ProtectedApplication.Status.AWAITS_RESUME,
                                reason,
                                now)
                        .mergeInto(conditions);
        // The hold is recorded in the condition.
        return StaleVolumeCheck.isOnHold(status)
                ? status
                : status.withPhase(ProtectionPhase.Degraded.name(), reason)
                        .withConditions(conditions);
    }

    private Stream<ReportedPrimary> primariesIn(Namespace namespace) {
        return ReportedPrimary.in(ports.members(), members(), namespace).stream();
    }

    private List<ClusterName> members() {
        return keysOf(ResourceType.MEMBER_CLUSTERS)
                .flatMap(key -> ports.member(key).stream())
                .filter(member -> !member.lacksApi(VolumeGroup.API))
                .map(MemberCluster::name)
                .toList();
    }

    private Stream<ResourceKey> keysOf(ResourceType type) {
        return ports.store().list(type, Namespace.NONE, ReadConsistency.LOCAL).items().stream()
                .map(StoredObject::key);
    }
}
