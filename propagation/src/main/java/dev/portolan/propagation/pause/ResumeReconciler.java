package dev.portolan.propagation.pause;

import com.google.common.base.Stopwatch;
import com.google.common.base.Ticker;
import com.google.common.collect.Multimap;
import com.google.common.collect.Multimaps;

import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.cluster.ControlState.Blocker;
import dev.portolan.model.cluster.MemberPort;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceRanges;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WriteOutcome;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.ReportedPrimary;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.observe.LeaderContext;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Keeps the preview of a paused control cluster current, and grants or refuses the request of a
 * stale one to resume.
 */
public final class ResumeReconciler implements Reconciler<ResourceKey> {
    private static final Logger LOG = LoggerFactory.getLogger(ResumeReconciler.class);

    /**
     * The lead over the highest known term. It covers elections that only an overruled member has
     * seen.
     */
    static final long TERM_LEAD = 1L << 20;

    /** A term that is further ahead is forged, and could exhaust the range. */
    private static final long MAX_TERM_GAP = 1L << 40;

    private final LeaderContext leader;
    private final MemberPort members;
    private final LeaseSightings sightings;
    private final Term term;

    /** Runs while a request to resume waits. */
    private final Stopwatch waiting;

    public ResumeReconciler(
            LeaderContext leader,
            MemberPort members,
            LeaseSightings sightings,
            Ticker ticker,
            Term term) {
        this.leader = leader;
        this.members = members;
        this.sightings = sightings;
        this.term = term;
        waiting = Stopwatch.createUnstarted(ticker);
    }

    @Override
    public List<ResourceStore.Subscription> subscribe(Consumer<ResourceKey> enqueue) {
        return List.of(
                leader.feed()
                        .subscribe(change -> {
                            if (change.objects().contains(ControlState.KEY)) {
                                enqueue.accept(ControlState.KEY);
                            }
                        }));
    }

    @Override
    public ReconcileResult reconcile(ResourceKey key) {
        return leader.withSnapshot(snapshot -> {
            ControlState control = snapshot.intents().control();
            ControlState next = decide(control, snapshot);
            if (!next.equals(control)
                    && leader.store()
                                    .write(
                                            next.replacing(
                                                    snapshot.objects().find(key),
                                                    leader.clock().instant()))
                            instanceof WriteOutcome.Written
                    && !next.cause().equals(control.cause())) {
                LOG.info(
                        "event=control-resumed term={} overruled={}",
                        next.status().resumeTerm(),
                        control.spec().overrule());
            }
            return control.isPaused()
                    ? ReconcileResult.after(leader.options().probeInterval())
                    : ReconcileResult.DONE;
        });
    }

    private ControlState decide(ControlState control, FederationSnapshot snapshot) {
        List<Blocker> blockers = control.isStale() ? blockers(snapshot) : List.of();
        ControlState shown =
                control.withStatus(
                        control.status()
                                .withStale(control.status().stale().map(this::dated))
                                .withPreview(
                                        control.cause()
                                                .map(_ ->
                                                        ResumePreview.of(
                                                                leader, snapshot, blockers))));
        if (!control.isStale() || control.spec().paused() || !control.spec().takeOver().isEmpty()) {
            waiting.reset();
            return shown;
        }
        List<Blocker.Reason> reasons =
                blockers.stream()
                        .filter(blocker -> !control.spec().overrule().contains(blocker.member()))
                        .map(Blocker::reason)
                        .toList();
        if (reasons.isEmpty()) {
            return resumed(control);
        }
        if (!waiting.isRunning()) {
            waiting.start();
        }
        // A request that stayed open would let a rehearsal take over in production's next outage.
        boolean isRefused =
                reasons.contains(Blocker.Reason.OtherLeader)
                        || waiting.elapsed()
                                        .compareTo(
                                                leader.options().heartbeatTimeout().multipliedBy(3))
                                > 0;
        return isRefused ? shown.withSpec(ControlState.Spec.RUNNING.withPaused(true)) : shown;
    }

    private ControlState.Stale dated(ControlState.Stale stale) {
        Instant now = leader.clock().instant().truncatedTo(ChronoUnit.SECONDS);
        return new ControlState.Stale(
                stale.cause(), stale.knownRevision(), Optional.of(stale.since().orElse(now)));
    }

    private ControlState resumed(ControlState control) {
        long own = control.memberTerm(term).value();
        Stream<Document> copies =
                leader.views().all().values().stream()
                        .flatMap(view ->
                                Stream.concat(
                                        view.managedObjects().values().stream(),
                                        members
                                                .cached(view.member(), ResourceType.VOLUME_GROUPS)
                                                .orElse(Map.of())
                                                .values()
                                                .stream()));
        long next =
                TERM_LEAD
                        + Stream.concat(sightings.leases(), copies)
                                .flatMap(object -> ManagedMetadata.term(object).stream())
                                .mapToLong(Term::value)
                                .filter(known -> known - own < MAX_TERM_GAP)
                                .reduce(own, Math::max);
        return ControlState.INITIAL.withStatus(
                ControlState.INITIAL
                        .status()
                        .withResumeTerm(next)
                        .withTermOffset(next - term.value()));
    }

    private List<Blocker> blockers(FederationSnapshot snapshot) {
        List<Blocker> blockers = new ArrayList<>();
        snapshot.members()
                .forEach((name, member) -> {
                    boolean isListed =
                            leader.views().view(name).observed()
                                    && (member.cluster().lacksApi(VolumeGroup.API)
                                            || members.cached(name, ResourceType.VOLUME_GROUPS)
                                                    .isPresent());
                    // A member that has joined during the pause has no lease yet.
                    boolean hasCopies = !leader.views().view(name).managedObjects().isEmpty();
                    sightings
                            .objectionOf(name)
                            .filter(reason -> hasCopies || reason != Blocker.Reason.NoLease)
                            .or(() -> Optional.of(Blocker.Reason.Silent).filter(_ -> !isListed))
                            .ifPresent(reason -> blockers.add(new Blocker(name, reason, "")));
                });
        List<ReportedPrimary> primaries =
                ReportedPrimary.in(members, snapshot.members().keySet(), Namespace.NONE);
        for (ReportedPrimary primary : primaries) {
            ResourceKey application = primary.application();
            objectionOf(primary, snapshot)
                    .ifPresent(reason ->
                            blockers.add(
                                    new Blocker(
                                            primary.member(),
                                            reason,
                                            application.namespace() + "/" + application.name())));
        }
        blockers.addAll(unconfirmedPrimaries(primaries, snapshot));
        return blockers.stream().distinct().toList();
    }

    /** The lost state may have moved an application, and then deleted it or used a new member. */
    private static List<Blocker> unconfirmedPrimaries(
            List<ReportedPrimary> primaries, FederationSnapshot snapshot) {
        Multimap<ResourceKey, ReportedPrimary> reported =
                Multimaps.index(primaries, ReportedPrimary::application);
        List<Blocker> blockers = new ArrayList<>();
        for (ResourceKey key :
                ResourceRanges.ofType(
                        snapshot.objects().keySet(), ResourceType.PROTECTED_APPLICATIONS)) {
            ProtectedApplication application =
                    ProtectedApplication.read(snapshot.objects().find(key).orElseThrow().content());
            List<ClusterName> confirmed =
                    reported.get(key).stream().map(ReportedPrimary::member).toList();
            application
                    .status()
                    .primary()
                    .filter(snapshot.members()::containsKey)
                    .filter(member -> !confirmed.contains(member))
                    .map(member ->
                            new Blocker(
                                    member,
                                    Blocker.Reason.PrimaryUnconfirmed,
                                    application.qualifiedName()))
                    .ifPresent(blockers::add);
        }
        return blockers;
    }

    /** A resume must not move a running primary's workload to where the backup had it. */
    private static Optional<Blocker.Reason> objectionOf(
            ReportedPrimary primary, FederationSnapshot snapshot) {
        Optional<StoredObject> stored = snapshot.objects().find(primary.application());
        if (stored.isEmpty()) {
            return Optional.of(Blocker.Reason.UnknownApplication);
        }
        ProtectedApplication application = ProtectedApplication.read(stored.get().content());
        // A resume would return to its old data, and report no loss.
        if (primary.isSuperseded()) {
            return Optional.of(Blocker.Reason.PrimaryUnconfirmed);
        }
        Set<ClusterName> placed = snapshot.intents().membersOf(application.workloadKey());
        boolean agrees =
                !primary.isNewsTo(application.status())
                        && (placed.isEmpty()
                                || application
                                        .status()
                                        .workloadMember()
                                        .map(placed::contains)
                                        .orElse(true));
        return Optional.of(Blocker.Reason.PrimaryNotPlaced).filter(_ -> !agrees);
    }
}
