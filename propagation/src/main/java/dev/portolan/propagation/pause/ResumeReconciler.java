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
import dev.portolan.model.cluster.ControlState.Blocker.Reason;
import dev.portolan.model.cluster.ControlState.Preview;
import dev.portolan.model.cluster.FederationKey;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberPort;
import dev.portolan.model.control.Term;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceRanges;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;
import dev.portolan.model.volume.BackupLocation;
import dev.portolan.model.volume.BackupTask;
import dev.portolan.model.volume.GroupReport;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.ProtectedWorkloads;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.observe.LeaderContext;
import dev.portolan.propagation.observe.MemberView;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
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

    /** A copy's term that is further ahead of the leases is forged, and could exhaust the range. */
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
        return List.of(leader.feed().subscribe(ControlState.KEY, enqueue));
    }

    @Override
    public ReconcileResult reconcile(ResourceKey key) {
        return leader.withSnapshot(snapshot -> {
            ControlState control = snapshot.intents().control();
            ControlState next = decide(control, snapshot);
            Write write = next.replacing(snapshot.objects().find(key), leader.clock().instant());
            if (!next.equals(control)
                    && leader.store().write(write) instanceof WriteOutcome.Written
                    && !next.cause().equals(control.cause())) {
                LOG.info(
                        "event=control-resumed term={} overruled={}",
                        next.status().resumeTerm(),
                        control.spec().overrule());
            }
            return control.isPaused()
                            || !control.status().unheard().isEmpty()
                            || !control.status().unchecked().isEmpty()
                    ? ReconcileResult.after(leader.options().probeInterval())
                    : ReconcileResult.DONE;
        });
    }

    private ControlState decide(ControlState control, FederationSnapshot snapshot) {

        Preview last = control.status().preview().orElse(Preview.EMPTY);
        // Planning every copy is costly, so it needs a request.
        boolean plans = control.spec().preview() || (control.isStale() && !control.spec().paused());
        Preview planned = plans && control.isPaused() ? ResumePreview.of(leader, snapshot) : last;
        List<Blocker> blockers = control.isStale() ? blockers(snapshot, planned) : List.of();
        List<Blocker> listed = blockers.stream().limit(ResumePreview.MAX_LISTED).toList();
        Optional<Preview> preview = control.cause().map(_ -> planned.withBlockers(listed));
        var shown =
                new ControlState(
                        control.spec().withPreview(false),
                        control.status()
                                .withStale(control.status().stale().map(this::dated))
                                .withPreview(preview)
                                .withUnchecked(unchecked(control, snapshot))
                                .withUnheard(unheard(control.status().unheard(), snapshot)));
        if (!control.isStale() || control.spec().paused() || !control.spec().takeOver().isEmpty()) {
            waiting.reset();
            return shown;
        }
        List<Reason> reasons =
                blockers.stream()
                        .filter(blocker -> !control.spec().overrule().contains(blocker.member()))
                        .map(Blocker::reason)
                        .toList();
        if (reasons.isEmpty()) {
            return resumed(control, snapshot);
        }
        if (!waiting.isRunning()) {
            waiting.start();
        }
        // A request that stayed open would let a rehearsal take over in production's next outage.
        Duration patience = leader.options().heartbeatTimeout().multipliedBy(3);
        boolean isRefused =
                reasons.contains(Reason.OtherLeader)
                        || reasons.contains(Reason.EndangersData)
                        || waiting.elapsed().compareTo(patience) > 0;
        return isRefused ? shown.withSpec(ControlState.Spec.RUNNING.withPaused(true)) : shown;
    }

    private ControlState.Stale dated(ControlState.Stale stale) {
        Instant now = leader.clock().instant().truncatedTo(ChronoUnit.SECONDS);
        return new ControlState.Stale(
                stale.cause(), stale.knownRevision(), Optional.of(stale.since().orElse(now)));
    }

    private ControlState resumed(ControlState control, FederationSnapshot snapshot) {
        long announced = sightings.newest().map(lease -> lease.leader().term()).orElse(0L);
        long proven = Math.clamp(announced, control.memberTerm(term).value(), Long.MAX_VALUE / 2);
        long highest =
                snapshot.members().keySet().stream()
                        .flatMap(member ->
                                Stream.of(
                                        leader.views().view(member).managedObjects(),
                                        volumeGroupsIn(member).orElse(Map.of())))
                        .flatMap(objects -> objects.values().stream())
                        .flatMap(object -> ManagedMetadata.term(object).stream())
                        .mapToLong(Term::value)
                        .filter(known -> known - proven < MAX_TERM_GAP)
                        .reduce(proven, Math::max);
        return ControlState.INITIAL.withStatus(
                ControlState.INITIAL
                        .status()
                        .withUnheard(unheard(control.spec().overrule(), snapshot))
                        .withResumeTerm(highest + TERM_LEAD)
                        .withTermOffset(highest + TERM_LEAD - term.value()));
    }

    /** Returns those members that may have a volume group of which the log has no lease. */
    private List<ClusterName> unheard(List<ClusterName> names, FederationSnapshot snapshot) {
        return names.stream()
                .filter(snapshot.members()::containsKey)
                .filter(name -> !isListed(name, snapshot) || hasUnknownGroup(name))
                .toList();
    }

    /** A member is observed only after its lease has been checked. */
    private List<ClusterName> unchecked(ControlState control, FederationSnapshot snapshot) {
        List<ClusterName> names =
                control.status().unchecked().stream()
                        .filter(name -> !leader.views().view(name).observed())
                        .toList();
        // A removed primary still counts beside a silent member.
        return Collections.disjoint(snapshot.members().keySet(), names) ? List.of() : names;
    }

    private boolean hasUnknownGroup(ClusterName name) {
        return GroupReport.in(members, List.of(name))
                .map(report -> VolumeGroup.leaseKey(report.name()))
                .anyMatch(lease -> leader.store().getLocal(lease).isEmpty());
    }

    private boolean isListed(ClusterName name, FederationSnapshot snapshot) {
        MemberCluster member = snapshot.members().find(name).orElseThrow().cluster();
        MemberView view = leader.views().view(name);
        return view.observed()
                && TakeOverReconciler.isListed(view, snapshot)
                && (member.lacksApi(VolumeGroup.API) || volumeGroupsIn(name).isPresent());
    }

    private Optional<Map<ResourceKey, Document>> volumeGroupsIn(ClusterName member) {
        return members.cached(member, ResourceType.VOLUME_GROUPS);
    }

    private List<Blocker> blockers(FederationSnapshot snapshot, Preview planned) {
        List<Blocker> blockers = new ArrayList<>();
        Set<ClusterName> names = snapshot.members().keySet();
        for (ClusterName name : names) {
            // A member that has joined during the pause has no lease yet.
            boolean hasCopies = !leader.views().view(name).managedObjects().isEmpty();
            sightings
                    .objectionOf(name)
                    .filter(reason -> hasCopies || reason != Reason.NoLease)
                    .or(() -> Optional.of(Reason.Silent).filter(_ -> !isListed(name, snapshot)))
                    .ifPresent(reason -> blockers.add(new Blocker(name, reason, "")));
        }
        sightings.newest().stream()
                .flatMap(LeaderLease::members)
                .filter(name -> !names.contains(name))
                .forEach(name -> blockers.add(new Blocker(name, Reason.NotJoined, "")));
        Multimap<ResourceKey, GroupReport> reports =
                Multimaps.index(GroupReport.in(members, names).toList(), GroupReport::application);
        var applications = new TreeSet<>(reports.keySet());
        applications.addAll(
                ResourceRanges.ofType(
                        snapshot.objects().keySet(), ResourceType.PROTECTED_APPLICATIONS));
        for (ResourceKey key : applications) {
            String name = key.namespace() + "/" + key.name();
            objections(key, reports.get(key), snapshot)
                    .forEach((member, reason) -> blockers.add(new Blocker(member, reason, name)));
        }
        planned.blockers().stream()
                .filter(blocker -> blocker.reason() == Reason.EndangersData)
                .forEach(blockers::add);
        return blockers;
    }

    /**
     * A resume must not return an application to old data. The newest grant is proven if its
     * primary and all replicas report, because the next one would have gone to one of them.
     */
    private Map<ClusterName, Reason> objections(
            ResourceKey key, Collection<GroupReport> reports, FederationSnapshot snapshot) {
        Map<ClusterName, Reason> objections = new TreeMap<>();
        List<GroupReport> signed = new ArrayList<>();
        for (GroupReport report : reports) {
            if (report.isSignedBy(FederationKey.in(leader.store()))) {
                signed.add(report);
            } else {
                objections.put(report.member(), Reason.Unsigned);
            }
        }
        Optional<Document> stored = snapshot.objects().find(key).map(StoredObject::content);
        Optional<ProtectedApplication> application = stored.map(ProtectedApplication::read);
        Set<ClusterName> missing = new HashSet<>();
        application
                .flatMap(found -> found.status().primary())
                .filter(primary -> !signed.isEmpty() || snapshot.members().containsKey(primary))
                .ifPresent(missing::add);
        for (GroupReport newest : GroupReport.newest(signed.stream())) {
            newest.group().spec().primary().ifPresent(missing::add);
            newest.group().spec().sendTo().forEach(replica -> missing.add(replica.member()));
            if (newest.isOfPrimary()) {
                application
                        .filter(found -> found.declares(newest.name()))
                        .map(found -> objectionOf(newest, found, snapshot))
                        .orElse(Optional.of(Reason.UnknownApplication))
                        .ifPresent(reason -> objections.put(newest.member(), reason));
            }
        }
        if (stored.isPresent() && !ObjectFields.isTerminating(stored.get())) {
            signed.forEach(report -> missing.remove(report.member()));
            missing.forEach(member -> objections.putIfAbsent(member, Reason.PrimaryUnconfirmed));
        } else {
            objections.values().removeIf(Reason.PrimaryUnconfirmed::equals);
        }
        return objections;
    }

    /** A resume must not move a running primary's workload to where the backup had it. */
    private Optional<Reason> objectionOf(
            GroupReport primary, ProtectedApplication application, FederationSnapshot snapshot) {
        if (primary.knowsEpochAfter(primary.epoch())) {
            return Optional.of(Reason.PrimaryUnconfirmed);
        }
        Set<ClusterName> placed =
                snapshot.intents()
                        .membersOf(ProtectedWorkloads.in(leader.store()).keyOf(application));
        ProtectedApplication.Status status = application.status();
        boolean isPlaced =
                placed.isEmpty() || status.workloadMember().map(placed::contains).orElse(true);
        return Optional.of(Reason.PrimaryNotPlaced)
                .filter(_ -> primary.isNewsTo(status) || !isPlaced)
                .or(() -> unknownLocation(primary))
                .or(() ->
                        Optional.of(Reason.NoWitness).filter(_ -> snapshot.members().size() == 1));
    }

    /** A resume would take the credentials from the primary, and so end its backups. */
    private Optional<Reason> unknownLocation(GroupReport primary) {
        return primary.group()
                .spec()
                .backup()
                .flatMap(BackupTask::rule)
                .map(rule -> BackupLocation.key(rule.location()))
                .filter(key -> leader.store().getLocal(key).isEmpty())
                .map(_ -> Reason.UnknownLocation);
    }
}
