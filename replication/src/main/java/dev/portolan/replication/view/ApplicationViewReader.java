package dev.portolan.replication.view;

import com.google.common.base.Throwables;
import com.google.common.base.Ticker;
import com.google.common.collect.Maps;

import dev.portolan.model.access.PlacePermission;
import dev.portolan.model.access.PolicyAuthor;
import dev.portolan.model.access.RuleResolver;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.cluster.FederationKey;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberPort;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.StoreState;
import dev.portolan.model.policy.CopyAdmission;
import dev.portolan.model.policy.OverrideResult;
import dev.portolan.model.policy.Overrides;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.volume.ClaimFinder;
import dev.portolan.model.volume.EpochStore;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.GroupReport;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.ProtectedWorkloads;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.ReplicationPolicy;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.model.volume.RetainedCopy;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroup.ClaimStorage;
import dev.portolan.model.workload.WorkloadRef;
import dev.portolan.replication.lease.VolumeLease;
import dev.portolan.replication.view.ApplicationView.GroupView;
import dev.portolan.replication.view.ApplicationView.ObservedLease;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads an {@link ApplicationView} from the store, the Raft log and the member clusters. The view
 * is the input for reconciling the volume replication of one ProtectedApplication.
 */
public final class ApplicationViewReader {
    private static final Logger LOG = LoggerFactory.getLogger(ApplicationViewReader.class);

    /**
     * The most applications that fail over in order. Each of them reads and sorts all the others.
     */
    private static final int MAX_COHORT = 64;

    private static final PlacePermission WITHOUT_POLICY =
            new PlacePermission(false, Set.of(), "no such policy exists");

    private final ResourceStore store;
    private final ProtectedWorkloads workloads;
    private final MemberClusterCache clusterCache;
    private final MemberPort members;
    private final VolumeGroupFetcher fetcher;
    private final EpochStore epochs;
    private final ExecutorService executor;
    private final PlacementVerdictCache verdictCache;
    private final RuleResolver rules;
    private final CopyPreview copies;
    private final OperatorCheck operators;
    private final CopyDenialCache denialCache;

    public ApplicationViewReader(
            ResourceStore store,
            Supplier<StoreState> states,
            MemberPort members,
            EpochStore epochs,
            PlacementVerdictCache verdictCache,
            CopyAdmission admission,
            ExecutorService executor,
            Ticker ticker,
            Duration memberTimeout) {
        this.store = store;
        this.members = members;
        this.epochs = epochs;
        this.executor = executor;
        this.verdictCache = verdictCache;
        workloads = ProtectedWorkloads.in(store);
        clusterCache = new MemberClusterCache(states);
        fetcher = new VolumeGroupFetcher(members, executor, ticker, memberTimeout);
        copies = new CopyPreview(store, members, admission);
        // A primary's request for a vote may already have waited a tenth of the timeout for a
        // member.
        denialCache = new CopyDenialCache(executor, ticker, memberTimeout.dividedBy(20));
        // An unreadable binding grants nothing, and the API's authorizer logs it.
        rules = RuleResolver.backedBy(store, (_, _) -> {});
        operators = new OperatorCheck(store, members, rules, ticker);
    }

    /**
     * The result of a read.
     *
     * @param surplus the groups of pods that a scale-down has removed, which are not in the view
     */
    public record Result(ApplicationView view, List<GroupView> surplus) {}

    /** Reads the VolumeGroups from the members. */
    public Result read(ProtectedApplication application) throws InterruptedException {
        Map<ClusterName, MemberCluster> clusters = clusterCache.current();
        return read(
                application,
                clusters,
                (names, layout, involved) -> readGroups(names, layout, clusters, involved));
    }

    /**
     * Takes the VolumeGroups from the members' watches, so the result {@linkplain MemberPort#cached
     * may be out of date}. Empty if a Ready member's watch is not in sync, or an object cannot be
     * read. Each call looks at every such watch, because no event announces all the ways in which
     * one stops being complete, and its member may then hide a VolumeGroup.
     */
    public Optional<Result> readCached(ProtectedApplication application)
            throws InterruptedException {
        Map<ClusterName, MemberCluster> clusters = clusterCache.current();
        Map<ClusterName, Map<ResourceKey, Document>> caches = new HashMap<>();
        for (MemberCluster member : clusters.values()) {
            if (member.isReady() && !member.lacksApi(VolumeGroup.API)) {
                Optional<Map<ResourceKey, Document>> cache =
                        members.cached(member.name(), ResourceType.VOLUME_GROUPS);
                if (cache.isEmpty()) {
                    return Optional.empty();
                }
                caches.put(member.name(), cache.get());
            }
        }
        try {
            return Optional.of(
                    read(
                            application,
                            clusters,
                            (names, layout, _) ->
                                    names.stream()
                                            .map(name -> cachedGroup(name, layout, caches))
                                            .toList()));
        } catch (DocumentException e) {
            return Optional.empty(); // A read from the members reports it.
        }
    }

    private GroupView cachedGroup(
            GroupName name,
            VolumeGroupLayout layout,
            Map<ClusterName, Map<ResourceKey, Document>> caches) {
        ResourceKey key = volumeGroupKey(name);
        Map<ClusterName, VolumeGroup> found = new HashMap<>();
        caches.forEach((member, cache) ->
                Optional.ofNullable(cache.get(key))
                        .ifPresent(object ->
                                found.put(member, VolumeGroupFetcher.read(name, object))));
        return new GroupView(
                name,
                layout.claims().getOrDefault(name, List.of()),
                epochs.current(name),
                leaseOf(name),
                caches.keySet(),
                found);
    }

    private interface GroupSource {
        List<GroupView> read(
                Collection<GroupName> names, VolumeGroupLayout layout, Set<ClusterName> involved)
                throws InterruptedException;
    }

    private Result read(
            ProtectedApplication application,
            Map<ClusterName, MemberCluster> clusters,
            GroupSource source)
            throws InterruptedException {
        WorkloadRef ref = application.workloadRef();
        ResourceKey key = workloads.keyOf(application);
        Optional<Document> workload = store.localContent(key);
        VolumeGroupLayout layout =
                VolumeGroupLayout.of(
                        application,
                        workloads.find(application),
                        claim -> claim(application.namespace(), claim),
                        group -> isProtected(application, group));

        List<RecoveryOperation> unfinished = unfinishedExceptDrills(application);
        List<RecoveryOperation> operations =
                unfinished.stream()
                        .filter(operation -> !operation.concernsBackups() && !operation.isDiscard())
                        .toList();
        Set<ClusterName> involved = involvedIn(application, operations);
        List<GroupView> groups =
                given(source.read(layout.claims().keySet(), layout, involved), application);
        List<GroupView> surplus =
                given(source.read(layout.surplus(), layout, involved), application);
        // The decision to stop the application must not rest on an old verdict.
        boolean mayStopSoon = !operations.isEmpty() && application.status().recovery().isEmpty();
        Optional<Placement> placement =
                store.getLocal(Placement.key(ref))
                        .flatMap(stored -> parse(stored, Placement::read));
        Optional<ReplicationPolicy> policy = policyOf(application);
        Map<ClusterName, CopyCheck> copyChecks =
                workload.isEmpty()
                        ? Map.of()
                        : denialCache.get(
                                key,
                                successors(application, operations, groups, clusters),
                                mayStopSoon,
                                member ->
                                        denial(
                                                application,
                                                key,
                                                workload.get(),
                                                placement,
                                                member));
        var view =
                new ApplicationView(
                        application,
                        policy,
                        placement,
                        workload.map(document -> verdictCache.get(key, document, mayStopSoon))
                                .orElse(Map.of()),
                        clusters,
                        groups,
                        ApplicationView.running(operations)
                                .flatMap(operation -> operation.spec().attestStopped()),
                        operations,
                        cohort(application, clusters),
                        retainedCopies(application, operations),
                        workload.map(found -> otherClaims(application, layout, found, clusters))
                                .orElse(Map.of()),
                        copyChecks,
                        hookPermission(application, placement),
                        BackupView.read(store, policy, unfinished, groups),
                        unfinished.stream().filter(RecoveryOperation::isDiscard).toList(),
                        FederationKey.in(store),
                        ControlState.in(store));
        return new Result(view, surplus);
    }

    private Optional<CopyDenial> denial(
            ProtectedApplication application,
            ResourceKey key,
            Document workload,
            Optional<Placement> placement,
            MemberCluster member) {
        Optional<CopyDenial> denial = copies.denial(key, workload, placement, member);
        return denial.isPresent() || application.spec().workload().isBuiltIn()
                ? denial
                : operators
                        .problem(key, workload, member)
                        .map(reason -> new CopyDenial(reason, false));
    }

    private List<RecoveryOperation> unfinishedExceptDrills(ProtectedApplication application) {
        return unfinishedOperations(application.namespace()).stream()
                .filter(operation -> operation.spec().application().equals(application.name()))
                .filter(operation -> !operation.isDrill())
                .toList();
    }

    /**
     * Drops the VolumeGroups of members that were never given one. Until an application has its
     * first primary, all count, because a former federation has signed them with another key.
     */
    private List<GroupView> given(List<GroupView> groups, ProtectedApplication application) {
        if (application.status().primary().isEmpty()) {
            return groups;
        }
        FederationKey key = FederationKey.in(store);
        return groups.stream().map(group -> given(group, key)).toList();
    }

    private static GroupView given(GroupView group, FederationKey key) {
        Optional<Grant> grant = group.grant().or(group::released);
        Map<ClusterName, VolumeGroup> given = new HashMap<>();
        Set<ClusterName> reachable = new HashSet<>(group.reachable());
        group.volumeGroups()
                .forEach((member, object) -> {
                    var report = new GroupReport(member, object);
                    if (grant.map(Grant::primary).equals(Optional.of(member))
                            || report.isSignedBy(key)) {
                        given.put(member, object);
                    } else if (grant.map(Grant::epoch)
                            .filter(report::knowsEpochAfter)
                            .isPresent()) {
                        // Its spec may be the only record of a later writer.
                        reachable.remove(member);
                    }
                });
        return new GroupView(
                group.name(),
                group.claims(),
                group.grant(),
                group.lease(),
                reachable,
                given,
                group.released());
    }

    /**
     * * Returns the members that could take over. The primary has its copy, unless an operation has
     * only just promoted it.
     */
    private static List<MemberCluster> successors(
            ProtectedApplication application,
            List<RecoveryOperation> operations,
            List<GroupView> groups,
            Map<ClusterName, MemberCluster> clusters) {
        Set<ClusterName> names = involvedIn(application, operations);
        groups.forEach(group -> names.addAll(group.volumeGroups().keySet()));
        if (operations.isEmpty()) {
            application.status().primary().ifPresent(names::remove);
        }
        return names.stream()
                .flatMap(name -> Stream.ofNullable(clusters.get(name)))
                .filter(MemberCluster::isReady)
                .toList();
    }

    /**
     * Hooks are code, so they go only where the workload's policy may place. Pods can outlive that
     * policy, and deleting it must not lift the limit.
     */
    private PlacePermission hookPermission(
            ProtectedApplication application, Optional<Placement> placement) {
        if (application.spec().hooks().isEmpty()) {
            return PlacePermission.EVERYWHERE;
        }
        return placement
                .flatMap(Placement::policyKey)
                .flatMap(store::getLocal)
                .flatMap(policy -> parse(policy, PolicyAuthor::of))
                .map(author ->
                        author.map(user -> PlacePermission.of(rules, user, application.namespace()))
                                .orElse(PlacePermission.EVERYWHERE))
                .orElse(WITHOUT_POLICY);
    }

    /** Returns {@link ApplicationView#otherClaims}. */
    private Map<ClusterName, String> otherClaims(
            ProtectedApplication application,
            VolumeGroupLayout layout,
            Document workload,
            Map<ClusterName, MemberCluster> clusters) {
        Optional<String> refusal = workloads.refusalOf(application);
        if (refusal.isPresent()) {
            return Maps.toMap(clusters.keySet(), _ -> refusal.get());
        }
        Overrides all = copies.overridesOf(workload);
        if (!all.mayChangeScheduling(workload)) {
            return Map.of();
        }
        Set<String> protectedClaims =
                layout.claims().values().stream()
                        .flatMap(List::stream)
                        .map(VolumeGroup.ClaimStorage::claim)
                        .collect(Collectors.toSet());
        Map<ClusterName, String> reasons = new HashMap<>();
        clusters.forEach((name, member) -> {
            if (all.apply(workload, member) instanceof OverrideResult.Applied(Document copy)) {
                changeOfClaims(application, protectedClaims, workload, copy, name)
                        .ifPresent(reason -> reasons.put(name, reason));
            }
        });
        return Map.copyOf(reasons);
    }

    private Optional<String> changeOfClaims(
            ProtectedApplication application,
            Set<String> protectedClaims,
            Document workload,
            Document copy,
            ClusterName member) {
        try {
            List<String> mounted = ClaimFinder.firstClaims(workloads.asBuiltIn(application, copy));
            return ClaimFinder.firstClaims(workloads.asBuiltIn(application, workload)).stream()
                    .filter(claim -> protectedClaims.contains(claim) && !mounted.contains(claim))
                    .findFirst()
                    .map(claim ->
                            "an override changes the claims or ordinals in %s, so its first pod would not mount %s; make that change in the workload instead"
                                    .formatted(member, claim));
        } catch (DocumentException e) {
            return Optional.of("with the overrides for " + member + ", " + e.problem());
        }
    }

    /** Every group of a Protected application has a Lease, which spares it a read of the log. */
    private boolean isProtected(ProtectedApplication application, GroupName group) {
        return leaseOf(group).isPresent()
                || (!application.status().isTrue(ProtectedApplication.Status.PROTECTED)
                        && epochs.current(group).filter(grant -> !grant.isReleased()).isPresent());
    }

    /**
     * Reads the groups at once, so that a hanging member costs one timeout and not one for each.
     */
    private List<GroupView> readGroups(
            Collection<GroupName> names,
            VolumeGroupLayout layout,
            Map<ClusterName, MemberCluster> clusters,
            Set<ClusterName> involved)
            throws InterruptedException {
        List<Callable<GroupView>> reads = new ArrayList<>();
        for (GroupName name : names) {
            reads.add(() ->
                    readGroup(
                            name,
                            layout.claims().getOrDefault(name, List.of()),
                            clusters,
                            involved));
        }
        List<GroupView> groups = new ArrayList<>();
        for (Future<GroupView> read : executor.invokeAll(reads)) {
            try {
                groups.add(read.get());
            } catch (ExecutionException e) {
                Throwables.throwIfUnchecked(Objects.requireNonNull(e.getCause()));
                throw new InterruptedException("a read of the volume groups was interrupted");
            }
        }
        return groups;
    }

    /**
     * Returns {@link ApplicationView#cohort}. Other namespaces are left out, so that no tenant
     * delays another.
     */
    private List<ProtectedApplication> cohort(
            ProtectedApplication application, Map<ClusterName, MemberCluster> clusters) {
        Optional<String> lost =
                application
                        .status()
                        .primary()
                        .filter(primary ->
                                Optional.ofNullable(clusters.get(primary))
                                        .filter(MemberCluster::isReady)
                                        .isEmpty())
                        .map(ClusterName::value);
        if (lost.isEmpty()) {
            return List.of();
        }
        List<StoredObject> found =
                list(ResourceType.PROTECTED_APPLICATIONS, application.namespace())
                        .filter(stored ->
                                stored.content().text("status", "primary").equals(lost.get())
                                        || stored.content()
                                                .text("status", "lastRecovery", "from")
                                                .equals(lost.get()))
                        .limit(MAX_COHORT + 1)
                        .toList();
        return found.size() > MAX_COHORT
                ? List.of()
                : found.stream()
                        .flatMap(stored ->
                                parse(stored, ProtectedApplication::readWithinLimits).stream())
                        .filter(other ->
                                policyOf(other)
                                        .filter(policy -> policy.spec().autoFailover().enabled())
                                        .isPresent())
                        .toList();
    }

    private List<RetainedCopy> retainedCopies(
            ProtectedApplication application, List<RecoveryOperation> operations) {
        if (operations.stream()
                .allMatch(operation ->
                        operation
                                .spec()
                                .restore()
                                .flatMap(RestorePoint.Choice::retainedFrom)
                                .isEmpty())) {
            return List.of();
        }
        return list(ResourceType.RETAINED_COPIES, Namespace.NONE)
                .flatMap(stored -> parse(stored, RetainedCopy::read).stream())
                .filter(copy -> copy.group().namespace().equals(application.namespace()))
                .toList();
    }

    private Optional<ReplicationPolicy> policyOf(ProtectedApplication application) {
        return store.getLocal(
                        ResourceKey.of(
                                ResourceType.REPLICATION_POLICIES, application.spec().policy()))
                .flatMap(stored -> parse(stored, ReplicationPolicy::read));
    }

    /** Returns the pending and running operations of one namespace or of all, oldest first. */
    public List<RecoveryOperation> unfinishedOperations(Namespace namespace) {
        return list(ResourceType.RECOVERY_OPERATIONS, namespace)
                .filter(stored -> !stored.content().has("status", "completionTime"))
                .sorted(Comparator.comparing(StoredObject::created))
                .flatMap(stored -> parse(stored, RecoveryOperation::read).stream())
                .toList();
    }

    /**
     * Reads the state of one volume group. Ready members are queried once the group has a grant,
     * the log entry that names its writer. Under a lease, those that have no part in the group and
     * lately had no object are left out; to the deciders they are unreachable, which is always
     * safe. After a restore from backup, all members are queried until a lease exists again,
     * because any of them may know of a newer grant.
     */
    private GroupView readGroup(
            GroupName name,
            List<ClaimStorage> claims,
            Map<ClusterName, MemberCluster> clusters,
            Set<ClusterName> involved)
            throws InterruptedException {

        Optional<ObservedLease> lease = leaseOf(name);
        Optional<Grant> grantWithoutLease =
                lease.isEmpty() ? epochs.current(name) : Optional.empty();
        ControlState control = ControlState.in(store);
        // Even a first grant may be the second, if a resume has not heard every member.
        boolean queryAllMembers =
                grantWithoutLease
                        .filter(found ->
                                found.isRestored() || !control.status().unheard().isEmpty())
                        .isPresent();
        Set<ClusterName> skipped = new HashSet<>();
        if (lease.isPresent()) {
            skipped.addAll(fetcher.recentlyWithoutObject(name));
            skipped.removeAll(involved);
            skipped.remove(lease.get().lease().holder());
            for (VolumeLease.Entry entry : lease.get().lease().entries()) {
                skipped.remove(entry.terms().primary());
                entry.terms().witnesses().forEach(witness -> skipped.remove(witness.member()));
            }
        }
        List<ClusterName> queried =
                lease.isEmpty() && grantWithoutLease.isEmpty()
                        ? List.of()
                        : clusters.values().stream()
                                .filter(member -> queryAllMembers || member.isReady())
                                .map(MemberCluster::name)
                                .filter(member -> !skipped.contains(member))
                                .toList();
        VolumeGroupFetcher.Responses responses =
                fetcher.fetch(name, queried, lease.map(observed -> observed.lease().holder()));
        // The control cluster may vote on a lease request only with a grant that it read
        // afterwards.
        Optional<Grant> grant =
                lease.isEmpty() && grantWithoutLease.isEmpty()
                        ? Optional.empty()
                        : epochs.current(name)
                                .map(found -> queryAllMembers ? found.restored() : found);
        Set<ClusterName> reachable = new HashSet<>(responses.reachable());
        responses
                .volumeGroups()
                .forEach((member, group) -> {
                    if (grant.isPresent()
                            && isForged(new GroupReport(member, group), grant.get())) {
                        reachable.remove(member);
                    }
                });
        return new GroupView(
                name,
                claims,
                grant,
                lease,
                reachable,
                Maps.filterKeys(responses.volumeGroups(), reachable::contains));
    }

    /** Only a signed report may overrule a restored grant. Any other counts as no answer. */
    private boolean isForged(GroupReport report, Grant grant) {
        boolean contradicts =
                report.knowsEpochAfter(grant.epoch())
                        || (report.epoch().equals(grant.epoch())
                                && !report.group()
                                        .spec()
                                        .primary()
                                        .equals(Optional.of(grant.primary())));
        return report.knowsEpochAfter(grant.epoch().horizon())
                || (grant.isRestored()
                        && contradicts
                        && !report.isSignedBy(FederationKey.in(store)));
    }

    /**
     * Returns a group's Lease. One that records another group counts as absent, so every decision
     * that needs it fails to create it, and has no effect.
     */
    private Optional<ObservedLease> leaseOf(GroupName group) {
        return store.getLocal(VolumeGroup.leaseKey(group))
                .flatMap(stored ->
                        parse(stored, VolumeLease::read)
                                .filter(lease -> lease.group().equals(group))
                                .map(lease -> new ObservedLease(lease, stored.revision())));
    }

    /**
     * Returns the members that have or may get a part in an application, whatever they last
     * answered.
     */
    private static Set<ClusterName> involvedIn(
            ProtectedApplication application, List<RecoveryOperation> operations) {
        Set<ClusterName> members = new HashSet<>();
        application.status().replicas().forEach(replica -> members.add(replica.member()));
        application.spec().preferredMember().ifPresent(members::add);
        for (RecoveryOperation operation : operations) {
            operation.status().target().or(operation.spec()::target).ifPresent(members::add);
        }
        return members;
    }

    public static ResourceKey volumeGroupKey(GroupName name) {
        return new ResourceKey(
                ResourceType.VOLUME_GROUPS, name.namespace(), VolumeGroup.objectName(name));
    }

    private Optional<Document> claim(Namespace namespace, String name) {
        return store.getLocal(new ResourceKey(ResourceType.VOLUME_CLAIMS, namespace, name))
                .map(StoredObject::content);
    }

    private Stream<StoredObject> list(ResourceType type, Namespace namespace) {
        return store.listLocal(type, namespace).stream();
    }

    /**
     * Parses an object, and treats an invalid one as absent. Reporting it to its author is left to
     * admission.
     */
    static <T> Optional<T> parse(StoredObject stored, Function<Document, T> reader) {
        try {
            return Optional.of(reader.apply(stored.content()));
        } catch (DocumentException e) {
            LOG.warn("event=unreadable object=\"{}\" reason=\"{}\"", stored.key(), e.getMessage());
            return Optional.empty();
        }
    }
}
