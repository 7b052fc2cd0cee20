package dev.portolan.propagation.pause;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.cluster.ControlState.Action;
import dev.portolan.model.cluster.ControlState.Blocker;
import dev.portolan.model.cluster.ControlState.Change;
import dev.portolan.model.policy.CopyAdmission;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.apply.ApplyContext;
import dev.portolan.propagation.apply.ApplyStateMachine;
import dev.portolan.propagation.apply.ClaimRetention;
import dev.portolan.propagation.apply.ContentPins;
import dev.portolan.propagation.apply.ControlFinding;
import dev.portolan.propagation.apply.CopyPlan;
import dev.portolan.propagation.apply.CopyState;
import dev.portolan.propagation.apply.DependencyHold;
import dev.portolan.propagation.apply.PropagationControls;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.observe.LeaderContext;
import dev.portolan.propagation.observe.MemberView;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Plans every copy as if the pause had ended, and writes nothing. A removal that takes several
 * steps is shown by its end.
 */
final class ResumePreview {
    /** Bounds each list in the status. */
    static final int MAX_LISTED = 500;

    private ResumePreview() {}

    static ControlState.Preview of(LeaderContext leader, FederationSnapshot snapshot) {
        Set<ClusterName> suspended =
                Maps.filterValues(snapshot.members(), member -> member.cluster().spec().suspend())
                        .keySet();
        PropagationControls controls = snapshot.controls().withSuspendedMembers(suspended);
        Instant now = leader.clock().instant();
        List<Change> changes = new ArrayList<>();
        List<Blocker> blockers = new ArrayList<>();
        for (FederationSnapshot.Member member : snapshot.members().values()) {
            ClusterName name = member.cluster().name();
            MemberView view = leader.views().view(name);
            if (!view.observed()) {
                continue;
            }
            var context =
                    new ApplyContext(
                            member.cluster(),
                            snapshot.intents(),
                            Map.of(),
                            view.managedObjects(),
                            leader.views().replicaCounts(),
                            view.facts(),
                            member.adoption(),
                            controls,
                            view::evidenceOf,
                            _ -> Map.of());
            var planner =
                    new ApplyStateMachine(
                            leader.federation(), leader.options(), CopyAdmission.NONE);
            Set<ResourceKey> placed = snapshot.intents().byMember().get(name);
            for (ResourceKey key : Sets.union(placed, view.managedObjects().keySet())) {
                CopyPlan plan = planner.plan(key, CopyState.EMPTY, context, Set.of(), now).plan();
                Optional<Action> action = actionOf(key, plan, context);
                action.ifPresent(found -> changes.add(new Change(found, key.toString(), name)));
                if (action.equals(Optional.of(Action.RollBack))
                        && endangersData(plan.apply().orElseThrow(), context)) {
                    blockers.add(new Blocker(name, Blocker.Reason.EndangersData, key.toString()));
                }
            }
        }
        changes.sort(Comparator.comparing(Change::action).thenComparing(Change::object));
        int listed = Math.min(changes.size(), MAX_LISTED);
        return new ControlState.Preview(
                blockers, changes.subList(0, listed), changes.size() - listed);
    }

    private static Optional<Action> actionOf(ResourceKey key, CopyPlan plan, ApplyContext context) {
        Document copy = context.liveObjects().get(key);
        if (copy == null) {
            return Optional.of(Action.Create).filter(_ -> plan.writes());
        }
        if (copy.has("metadata", "labels", ManagedMetadata.DERIVED)) {
            return Optional.empty();
        }
        // A departing copy that is written first may be rolled back, which can endanger data.
        if (plan.deletes() || (!plan.writes() && plan.holds().contains(DependencyHold.DRAINING))) {
            return Optional.of(Action.Delete);
        }
        if (plan.apply().map(CopyPlan.Apply::body).filter(ClaimRetention::isStopped).isPresent()) {
            return Optional.of(
                    context.desiredState().templates().apply(key).isPresent()
                            ? Action.Stop
                            : Action.Delete);
        }
        if (plan.writes()) {
            return Optional.of(
                    CopyTemplate.isNewer(copy, context.desiredState().control())
                                    && !isTakenOver(key, context)
                            ? Action.RollBack
                            : Action.Update);
        }
        boolean isStray = plan.finding().filter(ControlFinding::isStray).isPresent();
        return Optional.of(isStray ? Action.LeaveAlone : Action.Retain)
                .filter(_ ->
                        !ManagedMetadata.isShared(key)
                                && !context.desiredState().isPrerequisite(key, context.member())
                                && !context.desiredState()
                                        .membersOf(key)
                                        .contains(context.member()));
    }

    /** A staged rollout may still give the member an older version. */
    private static boolean isTakenOver(ResourceKey key, ApplyContext context) {
        return CopyTemplate.isTakenOver(key, context.desiredState())
                && context.desiredState()
                        .byKey()
                        .find(key)
                        .filter(desired -> desired.pins().equals(ContentPins.NONE))
                        .isPresent();
    }

    /**
     * Returns true if something in the member may answer a rollback by deleting data: the
     * provisioner of a released volume, the API server that prunes fields, an autoscaler's
     * StatefulSet, or an operator.
     */
    private static boolean endangersData(CopyPlan.Apply rollback, ApplyContext context) {
        ResourceKey key = rollback.key();
        Document body = rollback.body();
        Document copy = rollback.cached().orElseThrow();
        if (ManagedMetadata.contentDigest(body).equals(ManagedMetadata.contentDigest(copy))
                || body.at("spec").equals(copy.at("spec"))
                || rollback.verb() != CopyPlan.Verb.APPLY) {
            return false;
        }
        if (key.type().equals(ResourceType.VOLUMES)) {
            String field = "persistentVolumeReclaimPolicy";
            return body.text("spec", field).equals("Delete")
                    && !copy.text("spec", field).equals("Delete");
        }
        if (key.type().equals(ResourceType.AUTOSCALERS)) {
            Document target =
                    context.liveObjects()
                            .get(
                                    new ResourceKey(
                                            ResourceType.STATEFUL_SETS,
                                            key.namespace(),
                                            body.text("spec", "scaleTargetRef", "name")));
            return target != null
                    && target.text("spec", "persistentVolumeClaimRetentionPolicy", "whenScaled")
                            .equals("Delete");
        }
        return key.type().equals(ResourceType.CUSTOM_RESOURCE_DEFINITIONS)
                || (context.desiredState().customKinds().containsKey(key.type())
                        && !context.cluster().status().claimsIn(key.namespace()).isEmpty());
    }
}
