package dev.portolan.scheduler.loop.whatif;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.Taint;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.StoreState;
import dev.portolan.model.placement.WhatIf;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.template.PlaceableObjects;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.workload.WorkloadRef;
import dev.portolan.scheduler.loop.SchedulingLoop;
import dev.portolan.scheduler.loop.status.UnselectedObjectReporter;
import dev.portolan.scheduler.loop.workload.PodTemplate;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Answers what-if queries with a {@link LoopSimulation} on a copy of this node's state. The loop
 * settles, the hypotheses are applied, the loop settles again, and the difference between the
 * placements is the result. A query costs as much as rescheduling every workload, unless it names
 * {@link OnlyNamespaces}.
 */
public final class SimulatedWhatIf implements WhatIf {
    /**
     * Virtual time for the loop to settle. Longer than new placements wait for their dependencies.
     */
    private static final Duration SETTLE_TIME = Duration.ofSeconds(5);

    private final PlacementDecider decider;
    private final Supplier<StoreState> stateSupplier;
    private final InstantSource clock;

    public SimulatedWhatIf(
            PlacementDecider decider, Supplier<StoreState> stateSupplier, InstantSource clock) {
        this.decider = decider;
        this.stateSupplier = stateSupplier;
        this.clock = clock;
    }

    /** A simulation's outcome, with the settled states before and after the hypotheses. */
    public record Run(StoreState before, StoreState after, Outcome outcome) {}

    @Override
    public Outcome simulate(List<Hypothesis> hypotheses) {
        return run(hypotheses).outcome();
    }

    /** Simulates as {@link #simulate} does. */
    public Run run(List<Hypothesis> hypotheses) {
        StoreState state = stateSupplier.get();
        Predicate<Namespace> isScheduled = _ -> true;
        for (Hypothesis hypothesis : hypotheses) {
            if (hypothesis instanceof OnlyNamespaces only) {
                isScheduled = isScheduled.and(only.namespaces()::contains);
            }
        }
        LoopSimulation simulation =
                new LoopSimulation(
                        new SchedulingLoop(decider, isScheduled),
                        state,
                        clock.instant(),
                        event -> {});
        simulation.advanceTime(SETTLE_TIME);
        StoreState settled = simulation.state();
        Map<WorkloadRef, Placement> before = placements(settled);
        simulation.writeAll(
                hypotheses.stream()
                        .<Function<StoreState, List<Write>>>map(
                                hypothesis -> current -> writesFor(hypothesis, current))
                        .toList());
        simulation.advanceTime(SETTLE_TIME);
        Map<WorkloadRef, Placement> after = placements(simulation.state());
        List<Change> changes = diff(before, after);
        hypotheses.stream()
                .flatMap(hypothesis -> changeIfUnselected(hypothesis, after).stream())
                .forEach(changes::add);
        return new Run(settled, simulation.state(), new Outcome(state.revision(), changes));
    }

    /** Reports a hypothetically applied workload as unplaced if no policy would select it. */
    private static Optional<Change> changeIfUnselected(
            Hypothesis hypothesis, Map<WorkloadRef, Placement> placements) {
        if (!(hypothesis instanceof ObjectApplied applied)
                || !PlaceableObjects.shouldWarnIfUnselected(applied.key())
                || PodTemplate.of(applied.object()).spec().isMissingNode()) {
            return Optional.empty();
        }
        WorkloadRef workload = WorkloadRef.of(applied.object());
        return placements.containsKey(workload)
                ? Optional.empty()
                : Optional.of(
                        new Change(
                                workload,
                                List.of(),
                                List.of(),
                                applied.object().at("spec", "replicas").asInt(1),
                                UnselectedObjectReporter.message(applied.object())));
    }

    private static SortedMap<WorkloadRef, Placement> placements(StoreState state) {
        TreeMap<WorkloadRef, Placement> placements = new TreeMap<>();
        for (StoredObject object : state.list(ResourceType.PLACEMENTS, Namespace.NONE)) {
            ObjectFields.tryRead(object.content(), Placement::read)
                    .ifPresent(placement -> placements.put(placement.workload(), placement));
        }
        return placements;
    }

    private static List<Change> diff(
            Map<WorkloadRef, Placement> before, Map<WorkloadRef, Placement> after) {
        List<Change> changes = new ArrayList<>();
        after.forEach((workload, placement) -> {
            Optional<Placement> previous = Optional.ofNullable(before.get(workload));
            Placement.Status status = placement.status();
            boolean isSame =
                    previous.filter(old ->
                                    old.spec().clusters().equals(placement.spec().clusters())
                                            && old.status().unplaced() == status.unplaced())
                            .isPresent();
            if (!isSame) {
                changes.add(
                        new Change(
                                workload,
                                previous.map(old -> old.spec().clusters()).orElse(List.of()),
                                placement.spec().clusters(),
                                status.unplaced(),
                                status.reason()));
            }
        });
        return changes;
    }

    private static List<Write> writesFor(Hypothesis hypothesis, StoreState state) {
        return switch (hypothesis) {
            case OnlyNamespaces _ -> List.of();
            case ClusterLost lost -> simulateLoss(lost.cluster(), state);
            case ClusterDrained drained -> {
                ObjectNode taint = Json.tree(new Taint(Taint.DRAINED, "", Taint.Effect.NoExecute));
                StoredObject member = requireMember(drained.cluster(), state);
                yield List.of(
                        Write.edit(member, root -> root.withArray("/spec/taints").add(taint)));
            }
            case ClusterJoined joined -> {
                MemberCluster member = MemberCluster.read(joined.member());
                ResourceKey key = MemberCluster.key(member.name());
                if (state.get(key).isPresent()) {
                    throw new IllegalArgumentException(
                            "member cluster " + member.name() + " already exists");
                }
                yield List.of(Write.create(key, joined.member()));
            }
            case ObjectApplied applied ->
                    List.of(
                            state.get(applied.key()).isPresent()
                                    ? new Write.Update(
                                            applied.key(), applied.object(), Optional.empty())
                                    : Write.create(applied.key(), applied.object()));
            case WorkloadScaled scaled ->
                    List.of(
                            Write.edit(
                                    requireTemplate(scaled.workload(), state),
                                    root ->
                                            root.withObject("/spec")
                                                    .put("replicas", scaled.replicas())));
        };
    }

    /**
     * Returns the writes that mark a cluster as long unreachable, and fail its protected
     * applications over to the ready copy with the least lag.
     */
    private static List<Write> simulateLoss(ClusterName cluster, StoreState state) {
        List<Write> writes = new ArrayList<>();
        Condition unreachable =
                new Condition(
                        MemberCluster.READY,
                        "Unknown",
                        "WhatIf",
                        "simulated loss of the cluster",
                        Instant.EPOCH);
        StoredObject member = requireMember(cluster, state);
        List<Condition> conditions = List.of(unreachable);
        writes.add(
                Write.edit(
                        member,
                        root ->
                                root.withObject("/status")
                                        .set("conditions", Json.array(conditions))));
        for (StoredObject object :
                state.list(ResourceType.PROTECTED_APPLICATIONS, Namespace.NONE)) {
            ObjectFields.tryRead(object.content(), ProtectedApplication::read)
                    .map(ProtectedApplication::status)
                    .filter(status -> status.primary().equals(Optional.of(cluster)))
                    .flatMap(status -> freshestCopy(status, cluster, state))
                    .ifPresent(target -> writes.add(promote(object, target)));
        }
        return writes;
    }

    private static Optional<ClusterName> freshestCopy(
            ProtectedApplication.Status status, ClusterName lost, StoreState state) {
        return status.replicas().stream()
                .filter(replica ->
                        !replica.member().equals(lost) && isReady(replica.member(), state))
                .min(Comparator.comparing(replica -> replica.lagSeconds().orElse(Long.MAX_VALUE)))
                .map(replica -> replica.member());
    }

    private static Write promote(StoredObject application, ClusterName primary) {
        return Write.edit(
                application, root -> root.withObject("/status").put("primary", primary.value()));
    }

    /**
     * Reads the simulated state, so a cluster that an earlier hypothesis declared lost is not
     * ready.
     */
    private static boolean isReady(ClusterName cluster, StoreState state) {
        return state.get(MemberCluster.key(cluster))
                .filter(object -> MemberCluster.read(object.content()).isReady())
                .isPresent();
    }

    private static StoredObject requireMember(ClusterName cluster, StoreState state) {
        Optional<StoredObject> member = state.get(MemberCluster.key(cluster));
        if (member.isEmpty()) {
            var members = state.list(ResourceType.MEMBER_CLUSTERS, Namespace.NONE);
            List<String> names = members.stream().map(object -> object.key().name()).toList();
            throw new IllegalArgumentException(
                    "there is no member "
                            + cluster
                            + "; the federation has "
                            + MessageText.list(names));
        }
        return member.get();
    }

    /**
     * Finds a workload's template. All resource types are searched, because the reference has only
     * a kind.
     */
    private static StoredObject requireTemplate(WorkloadRef workload, StoreState state) {
        return state.types().stream()
                .map(type -> new ResourceKey(type, workload.namespace(), workload.name()))
                .filter(PlaceableObjects::canBePlaced)
                .flatMap(key -> state.get(key).stream())
                .filter(object -> object.content().kind().equalsIgnoreCase(workload.kind()))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                workload + " not found in namespace " + workload.namespace()));
    }
}
