package dev.portolan.propagation.apply;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.model.cluster.AdoptionScope;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.cluster.WorkloadAdoption;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.workload.WorkloadInterpreter;

import java.util.Optional;
import java.util.Set;

/**
 * Decides whether an apply may overwrite an existing object in a member cluster. An object of this
 * federation (this control cluster and its members) is overwritten unless it has a newer revision.
 * Any other object must be released for adoption by an annotation, except that fields may be added
 * to a Namespace or default ServiceAccount that no federation manages. Pure.
 *
 * @param adoption the objects that the MemberCluster allows adopting
 */
record ApplyGuard(
        CopyPlan.Apply apply,
        AdoptionScope adoption,
        WhenScaledRule whenScaled,
        ControlState control)
        implements MemberConnection.WriteGuard {
    private static final String ADOPTION_HINT =
            WorkloadAdoption.ANNOTATION + "=true to take it over";

    ApplyGuard(CopyPlan.Apply apply, AdoptionScope adoption) {
        this(apply, adoption, WhenScaledRule.RETAIN_ALL, ControlState.INITIAL);
    }

    @Override
    public Optional<String> reasonToRefuse(Document existing) {
        if (isPod() && ObjectFields.isTerminating(existing)) {
            return Optional.of("waits until an earlier Pod of the same name has terminated");
        }
        if (apply.key().type().equals(ResourceType.VOLUME_CLAIMS)
                && ObjectFields.isTerminating(existing)) {
            return Optional.of(
                    "the claim has been deleted, and loses its data when its pods stop; copy the"
                            + " data out of them first");
        }
        if (CronJobMoveRule.forgetsRun(apply.body(), existing)) {
            return Optional.of("has just started a run");
        }
        boolean hasOurLabel = ManagedMetadata.haveSameFederation(existing, apply.body());
        if (!isForeign(existing)) {
            return ManagedMetadata.revision(apply.body())
                    .flatMap(own -> checkRevision(existing, own, control));
        }
        String owner = hasOurLabel ? null : existing.labels().get(ManagedMetadata.FEDERATION);
        if (WorkloadAdoption.isAllowedBy(existing)
                || (owner == null ? adoption.selects(existing) : adoption.otherFederations())) {
            return Optional.empty();
        }
        if (owner != null) {
            return Optional.of(
                    "exists and belongs to federation "
                            + owner
                            + "; annotate the MemberCluster with "
                            + ADOPTION_HINT);
        }
        if (!ManagedMetadata.isShared(apply.key())) {
            return Optional.of(
                    "exists and is not managed by this federation; annotate " + ADOPTION_HINT);
        }
        Set<String> conflicts = DriftDetector.conflictingPaths(apply.body(), existing);
        return conflicts.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "has its own value at "
                                + MessageText.list(conflicts)
                                + "; annotate it in the member with "
                                + ADOPTION_HINT);
    }

    @Override
    public boolean isForeign(Document existing) {
        return !ManagedMetadata.haveSameFederation(existing, apply.body())
                || ManagedMetadata.isWrittenOnlyByOthers(existing);
    }

    /**
     * Forces a shared object, such as a Namespace, only if it is released for adoption. The
     * federation label alone does not transfer its ownership.
     */
    @Override
    public boolean mayForce(Document existing) {
        return !ManagedMetadata.isShared(apply.key())
                || WorkloadAdoption.isAllowedBy(existing)
                || adoption.selects(existing);
    }

    @Override
    public Optional<String> adoptionLabel(Document existing) {
        return adoption.selects(existing)
                        && !existing.has("metadata", "labels", ManagedMetadata.FEDERATION)
                ? Optional.of(adoption.labelKey())
                : Optional.empty();
    }

    /** A revision of a lost state is not comparable. */
    static Optional<String> checkRevision(Document existing, Revision own, ControlState control) {
        return ManagedMetadata.revision(existing)
                .filter(live ->
                        live.isAfter(own)
                                && !control.isStale()
                                && !ManagedMetadata.mayBeOfLostState(existing, control))
                .map(live -> "the member has revision " + live + ", which is newer than " + own);
    }

    /**
     * Keeps the replica count of an autoscaler. Omitting the field would reset it to 1 while
     * Portolan is its only manager. A count of 0 is replaced, because it turns the autoscaler off.
     * If the member's share (the replicas that the scheduler assigns to it) grows above the count,
     * it replaces the count once, so that moved replicas start here. The {@link WhenScaledRule}
     * comes last, because it must see the final count, and no ignored field may undo it.
     */
    @Override
    public Document retainMemberFields(Document body, Document existing) {
        Document manifest =
                IgnoredFields.retain(
                        retainReplicasOrPodSpec(BudgetShare.retain(body, existing), existing),
                        existing,
                        apply.ignored());
        return apply.key().type().equals(ResourceType.STATEFUL_SETS)
                ? whenScaled.applyTo(manifest, existing)
                : manifest;
    }

    private Document retainReplicasOrPodSpec(Document body, Document existing) {
        if (isPod()) {
            return PodUpdates.over(existing, body);
        }
        int replicas = apply.replicasIn(existing).asInt();
        int share = apply.replicasIn(body).asInt();
        boolean shareGrew =
                share > replicas && share > ManagedMetadata.share(existing).orElse(share);
        return apply.autoscaled() && replicas > 0 && !shareGrew
                ? body.edit(
                        root -> WorkloadInterpreter.putCount(root, apply.replicasPath(), replicas))
                : body;
    }

    private boolean isPod() {
        return apply.key().type().equals(ResourceType.PODS);
    }
}
