package dev.portolan.propagation.report;

import com.fasterxml.jackson.databind.node.ArrayNode;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.DriftRule;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.propagation.apply.ControlFinding;
import dev.portolan.propagation.apply.KeepMark;
import dev.portolan.propagation.apply.PropagationControls;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.observe.MemberView;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the conditions that report the {@link PropagationControls}. A Placement has each only
 * while its control is in use. One instance serves one reconciliation.
 */
final class ControlConditions {
    private static final Set<String> TYPES =
            Set.of(
                    Placement.SUSPENDED,
                    Placement.DRIFTED,
                    Placement.KEPT_ON_DELETE,
                    Placement.STARTED);

    private final PropagationControls controls;
    private final Map<ClusterName, MemberView> views;
    private final StartCondition start;
    private final Instant now;
    private final boolean isPaused;

    ControlConditions(
            FederationSnapshot snapshot, Map<ClusterName, MemberView> views, Instant now) {
        this.controls = snapshot.controls();
        this.views = views;
        this.start = new StartCondition(snapshot);
        this.now = now;
        isPaused = snapshot.intents().control().isPaused();
    }

    /** Returns those of a Placement's conditions that this class builds. */
    static List<Condition> among(Placement placement) {
        return placement.status().conditions().stream()
                .filter(condition -> TYPES.contains(condition.type()))
                .toList();
    }

    /** Returns the condition of a suspended member; empty for any other. */
    static Optional<Condition> ofMember(MemberCluster member, MemberView view, Instant now) {
        if (!member.spec().suspend()) {
            return Optional.empty();
        }
        boolean changesWait =
                view.findings().values().stream()
                        .anyMatch(finding -> finding.kind() == ControlFinding.Kind.Suspended);
        List<String> waiting = changesWait ? List.of("this member") : List.of();
        return member.condition(Placement.SUSPENDED)
                .filter(_ -> !view.planned())
                .or(() -> Optional.of(suspended("spec.suspend is set", waiting, now)));
    }

    /**
     * Returns the Placement with its new conditions, or empty if they are unchanged.
     *
     * @param content the Placement, with any other change
     */
    Optional<Document> next(Document content, Placement placement, StoredObject template) {
        ResourceKey workload = template.key();
        List<Condition> before = among(placement);
        if (before.isEmpty()
                && controls.uses().isEmpty()
                && controls.suspendedMembers().isEmpty()
                && !controls.awaitingStart().contains(workload)) {
            return Optional.empty();
        }
        boolean isPlanned = placement.members().stream().allMatch(this::isPlanned);
        List<Condition> after =
                Stream.of(
                                suspension(placement, workload),
                                isPlanned
                                        ? drift(placement, workload)
                                        : Condition.find(before, Placement.DRIFTED),
                                isPlanned
                                        ? keep(placement, workload)
                                        : Condition.find(before, Placement.KEPT_ON_DELETE),
                                controls.awaitingStart().contains(workload)
                                        ? Optional.of(start.decide(placement, template, now))
                                        : Condition.find(before, Placement.STARTED)
                                                .filter(Condition::isTrue))
                        .flatMap(Optional::stream)
                        .map(condition -> condition.mergeInto(before).getLast())
                        .toList();
        if (Set.copyOf(after).equals(Set.copyOf(before))) {
            return Optional.empty();
        }
        return Optional.of(
                content.edit(root -> {
                    ArrayNode conditions = root.withArray("/status/conditions");
                    conditions.removeIf(
                            condition -> TYPES.contains(condition.path("type").asText()));
                    after.forEach(condition -> conditions.add(Json.tree(condition)));
                }));
    }

    /** Returns false until this leader has compared a member's copies, or found it not Ready. */
    private boolean isPlanned(ClusterName member) {
        MemberView view = views.get(member);
        return view != null && (view.planned() || !view.health().ready().orElse(true));
    }

    private Optional<Condition> suspension(Placement placement, ResourceKey workload) {
        List<String> causes = new ArrayList<>();
        controls.suspendedBy(workload).ifPresent(source -> causes.add("suspended by " + source));
        if (causes.isEmpty()) {
            for (ResourceKey key : placement.objects(workload).toList()) {
                controls.suspendedBy(key)
                        .ifPresent(source -> causes.add(key + " is suspended by " + source));
            }
        }
        if (isPaused) {
            causes.add("the control cluster is paused");
        } else {
            membersOf(placement)
                    .filter(controls.suspendedMembers()::contains)
                    .forEach(member -> causes.add("member " + member + " is suspended"));
        }
        membersOf(placement)
                .filter(member -> controls.isRevoked(workload, member))
                .forEach(member ->
                        causes.add("the policy's author lacks the verb \"place\" on " + member));
        if (causes.isEmpty()) {
            return Optional.empty();
        }
        List<String> waitingMembers =
                membersOf(placement)
                        .filter(member ->
                                placement
                                        .objects(workload)
                                        .anyMatch(key ->
                                                finding(member, key, ControlFinding.Kind.Suspended)
                                                        .isPresent()))
                        .map(ClusterName::value)
                        .toList();
        return Optional.of(suspended(String.join("; ", causes), waitingMembers, now));
    }

    private static Condition suspended(String cause, List<String> waitingMembers, Instant now) {
        if (waitingMembers.isEmpty()) {
            String message = cause + "; no changes are waiting";
            return Condition.of(Placement.SUSPENDED, true, "NoChanges", message, now);
        }
        String message = cause + "; changes are waiting for " + MessageText.list(waitingMembers);
        return Condition.of(Placement.SUSPENDED, true, "ChangesWaiting", message, now);
    }

    private Optional<Condition> drift(Placement placement, ResourceKey workload) {
        if (controls.drift(workload).mode() != DriftRule.Mode.Report) {
            return Optional.empty();
        }
        List<String> changes = new ArrayList<>();
        for (ClusterName member : membersOf(placement).toList()) {
            for (ResourceKey key : placement.objects(workload).toList()) {
                finding(member, key, ControlFinding.Kind.Drifted)
                        .map(paths ->
                                member + ": " + key.type() + " " + key.name() + " at " + paths)
                        .ifPresent(changes::add);
            }
        }
        String drift = String.join("; ", changes);
        if (drift.isEmpty()) {
            String message = "no copy was changed in its member";
            return Optional.of(Condition.of(Placement.DRIFTED, false, "NoDrift", message, now));
        }
        return Optional.of(Condition.of(Placement.DRIFTED, true, "ChangedInMember", drift, now));
    }

    private Optional<Condition> keep(Placement placement, ResourceKey workload) {
        List<ClusterName> keeping =
                membersOf(placement)
                        .filter(member -> !controls.keptFor(workload, member).isEmpty())
                        .toList();
        if (keeping.isEmpty() || !KeepMark.appliesTo(workload)) {
            return Optional.empty();
        }
        String unmarked =
                keeping.stream()
                        .filter(member -> !isMarked(member, placement, workload))
                        .map(ClusterName::value)
                        .collect(Collectors.joining(", "));
        if (unmarked.isEmpty()) {
            String message = "the copies stay if the template is deleted";
            return Optional.of(
                    Condition.of(Placement.KEPT_ON_DELETE, true, "Marked", message, now));
        }
        String message = "the copies are not yet marked in: " + unmarked;
        return Optional.of(
                Condition.of(Placement.KEPT_ON_DELETE, false, "NotMarked", message, now));
    }

    private boolean isMarked(ClusterName member, Placement placement, ResourceKey workload) {
        MemberView view = views.get(member);
        return view != null
                && view.managedObjects().containsKey(workload)
                && placement
                        .objects(workload)
                        .filter(key ->
                                KeepMark.appliesTo(key) && !controls.keptFor(key, member).isEmpty())
                        .flatMap(key -> Stream.ofNullable(view.managedObjects().get(key)))
                        .noneMatch(copy -> KeepMark.of(copy).isEmpty());
    }

    private Optional<String> finding(
            ClusterName member, ResourceKey key, ControlFinding.Kind kind) {
        return Optional.ofNullable(views.get(member))
                .map(view -> view.findings().get(key))
                .filter(finding -> finding.kind() == kind)
                .map(ControlFinding::message);
    }

    /** Returns the members that have, or should have, a copy. */
    static Stream<ClusterName> membersOf(Placement placement) {
        return Stream.concat(
                        placement.members().stream(),
                        placement.status().clusters().stream()
                                .map(Placement.ClusterStatus::cluster))
                .distinct()
                .sorted();
    }
}
