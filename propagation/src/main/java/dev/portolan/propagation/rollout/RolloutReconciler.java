package dev.portolan.propagation.rollout;

import dev.portolan.model.cluster.AlertActions;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.SkippedObjectReporter;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.RolloutRule;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.rollout.StagedRollout;
import dev.portolan.model.rollout.WorkloadVersion;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.rollout.RolloutInput.Edit;
import dev.portolan.propagation.staging.StagedWorkload;
import dev.portolan.propagation.staging.StoredVersion;
import dev.portolan.propagation.staging.VersionContent;
import dev.portolan.propagation.staging.VersionSnapshots;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Takes one staged workload through one step: turns an edit into a version, asks {@link
 * RolloutDecider}, and stores the result. It lasts for one term of leadership. Thread-safe for
 * different namespaces.
 */
final class RolloutReconciler {
    private static final Logger LOG = LoggerFactory.getLogger(RolloutReconciler.class);

    /** The state of the federation that one step works from. */
    record Pass(FederationSnapshot snapshot, Map<ClusterName, MemberView> views, Instant now) {}

    /**
     * @param attemptedWrite whether the step's view of the StagedRollout is now out of date
     */
    record Result(boolean attemptedWrite, Optional<Instant> wakeAt) {
        static final Result IDLE = new Result(false, Optional.empty());
    }

    private final RolloutWriter writer;
    private final CopyInspector inspector;
    private final QueryGates gates;
    private final EventSink events;
    private final SkippedObjectReporter setAside;
    private final Instant leaderSince;
    private final EditTracker edits = new EditTracker();

    RolloutReconciler(
            RolloutWriter writer,
            CopyInspector inspector,
            QueryGates gates,
            EventSink events,
            SkippedObjectReporter setAside,
            Instant leaderSince) {
        this.writer = writer;
        this.inspector = inspector;
        this.gates = gates;
        this.events = events;
        this.setAside = setAside;
        this.leaderSince = leaderSince;
    }

    /** Drops what is known of a workload that is no longer staged. */
    void forget(ResourceKey workload) {
        edits.forget(workload);
        gates.forget(workload);
    }

    Result reconcile(StagedWorkload workload, RolloutRule rule, Pass pass) {
        return workload.rollout()
                .filter(rollout -> !hasEndedInLostState(workload, rollout, pass))
                .map(rollout -> advance(workload, rollout, rule, pass))
                .orElseGet(() -> create(workload, rule, pass));
    }

    /**
     * Returns true if the members have passed waves that a stale state would repeat, from the old
     * version.
     */
    private boolean hasEndedInLostState(StagedWorkload workload, StagedRollout rollout, Pass pass) {
        long stable =
                workload.stable()
                        .map(good -> good.content().workload().revision().value())
                        .orElse(0L);
        return pass.snapshot()
                        .intents()
                        .control()
                        .status()
                        .stale()
                        .filter(stale -> stable <= stale.knownRevision())
                        .isPresent()
                && (workload.isEdited()
                        || rollout.status().phase() == StagedRollout.Phase.Progressing)
                && RunningVersion.isKnowable(workload, pass.views())
                && runningVersion(workload, pass).isWrittenEverywhere();
    }

    private RunningVersion runningVersion(StagedWorkload workload, Pass pass) {
        return new RunningVersion(
                workload, pass.snapshot(), pass.views(), writer.store(), inspector);
    }

    private Result create(StagedWorkload workload, RolloutRule rule, Pass pass) {
        if (!RunningVersion.isKnowable(workload, pass.views())) {
            return Result.IDLE;
        }
        int number = workload.rollout().map(old -> old.status().targetVersion() + 1).orElse(1);
        Optional<WorkloadVersion> stable =
                runningVersion(workload, pass)
                        .find()
                        .map(found ->
                                VersionSnapshots.capture(
                                        number, found.content(), List.of(), found.dependencies()))
                        .map(version -> save(workload, version, pass));
        StagedRollout.Status initial = RolloutDecider.initial(stable);
        var requests =
                new StagedRollout.Spec(
                        workload.placement().spec().workload(),
                        Optional.empty(),
                        StagedRollout.NO_VERSION);
        StagedRollout.Status status =
                step(workload, rule, initial, requests, new Edit.None(), false, pass).status();
        var _ = writer.write(workload, status, pass.now());
        return new Result(true, Optional.empty());
    }

    private Result advance(
            StagedWorkload workload, StagedRollout rollout, RolloutRule rule, Pass pass) {
        StagedRollout.Status before = rollout.status();
        Optional<Instant> settlesAt = edits.settlesAt(workload, pass.now());
        StagedRollout.Status status =
                new OlderDependencies(inspector)
                        .complete(
                                workload,
                                withStableDependencies(workload, before),
                                pass.snapshot());
        Edit edit = new Edit.None();
        if (settlesAt.filter(time -> !time.isAfter(pass.now())).isPresent()
                && !workload.isPaused()) {
            try {
                if (workload.isEdited()) {
                    edit = toEdit(workload, before, pass);
                } else {
                    status = status.withVersion(amendedTarget(workload, pass));
                }
            } catch (StoreException | DocumentException e) {
                if (e instanceof StoreException failure && !failure.isRefusal()) {
                    throw e;
                }
                // The version that is under way must still be judged, and rolled back.
                setAside.report(workload.template(), e);
            }
        }
        boolean mayStartWave =
                !workload.isPaused() && (settlesAt.isEmpty() || !(edit instanceof Edit.None));
        RolloutDecider.Step step =
                step(workload, rule, status, rollout.spec(), edit, mayStartWave, pass);
        boolean changed = !step.status().equals(before) || rollout.spec().hasRequests();
        if (changed && writer.write(workload, step.status(), pass.now())) {
            RolloutEvent.between(before, step.status()).forEach(event -> record(workload, event));
        }
        return new Result(
                changed,
                Stream.of(
                                step.wakeAt(),
                                settlesAt,
                                gates.wakeAt(workload.template().key(), pass.now()))
                        .flatMap(Optional::stream)
                        .filter(pass.now()::isBefore)
                        .min(Comparator.naturalOrder()));
    }

    private RolloutDecider.Step step(
            StagedWorkload workload,
            RolloutRule rule,
            StagedRollout.Status status,
            StagedRollout.Spec requests,
            Edit edit,
            boolean mayStartWave,
            Pass pass) {
        Map<ClusterName, MemberObservation> observations =
                inspector.observe(workload, rule, status, pass.snapshot(), pass.views());
        return RolloutDecider.step(
                status,
                new RolloutInput(
                        rule,
                        requests,
                        edit,
                        gates.judge(workload, rule, status, observations, pass.now()),
                        workload.shares(),
                        mayStartWave,
                        holdingAlert(workload, pass.snapshot()),
                        leaderSince,
                        pass.now()));
    }

    private static Optional<String> holdingAlert(
            StagedWorkload workload, FederationSnapshot snapshot) {
        return workload.shares().keySet().stream()
                .sorted()
                .flatMap(name ->
                        snapshot
                                .members()
                                .find(name)
                                .flatMap(member ->
                                        member.cluster().alertThat(AlertActions::holdRollouts))
                                .map(alert -> alert.display() + " fires for " + name)
                                .stream())
                .findFirst();
    }

    private Edit toEdit(StagedWorkload workload, StagedRollout.Status status, Pass pass) {
        VersionContent written = workload.written();
        if (workload.stable().filter(good -> written.isSame(good.content())).isPresent()) {
            return new Edit.Undone();
        }
        List<StoredVersion> earlier =
                workload.versions().values().stream()
                        .sorted(Comparator.comparingInt(known -> known.version().number()))
                        .toList();
        int number = status.targetVersion() + 1;
        return new Edit.Changed(saveWritten(workload, number, earlier, pass));
    }

    /**
     * Configuration that the target names, and that is created before it has run, completes the
     * target.
     */
    private WorkloadVersion amendedTarget(StagedWorkload workload, Pass pass) {
        StoredVersion target = workload.target().orElseThrow();
        return saveWritten(workload, target.version().number(), List.of(target), pass);
    }

    private WorkloadVersion saveWritten(
            StagedWorkload workload, int number, List<StoredVersion> earlier, Pass pass) {
        VersionContent written = workload.written();
        var version = VersionSnapshots.capture(number, written, earlier, dependencies(workload));
        return save(workload, version, pass);
    }

    /** Follows the Placement's dependencies for as long as it describes the stable version. */
    private static StagedRollout.Status withStableDependencies(
            StagedWorkload workload, StagedRollout.Status status) {
        return workload.stable()
                .map(StoredVersion::version)
                .filter(good ->
                        good.number() == status.targetVersion()
                                && !good.dependencies().equals(dependencies(workload))
                                && !workload.isEdited())
                .map(good -> status.withVersion(good.withDependencies(dependencies(workload))))
                .orElse(status);
    }

    private static List<Placement.Dependency> dependencies(StagedWorkload workload) {
        return workload.placement().spec().dependencies();
    }

    private WorkloadVersion save(StagedWorkload workload, VersionSnapshots version, Pass pass) {
        writer.save(workload.placement().namespace(), version, pass.now());
        return version.version();
    }

    private void record(StagedWorkload workload, RolloutEvent event) {
        LOG.info(
                "event=rollout workload=\"{}\" reason={} message=\"{}\"",
                workload.template().key(),
                event.reason(),
                event.message());
        events.record(workload.template(), event.severity(), event.reason(), event.message());
    }
}
